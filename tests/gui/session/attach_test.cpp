// A session that is attached to a real broker process.

#include "gui/session/session.hpp"
#include "gui/sources/cluster_source.hpp"

#include <QElapsedTimer>
#include <QProcess>
#include <QRegularExpression>
#include <QTemporaryDir>
#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

// The Fetch of a consumer is pending when the session begins.
class AttachTest : public ::testing::Test {
protected:
    void SetUp() override {
        broker_.setProcessChannelMode(QProcess::MergedChannels);
        broker_.start(GLASSLOG_BINARY,
                      {"broker", "--data", directory_.path(), "--listen", "127.0.0.1:0"});
        const QRegularExpression listening("listening on ([0-9.]+:[0-9]+)");
        QString log;
        while (!log.contains(listening) && broker_.waitForReadyRead())
            log += broker_.readAll();
        const QString address = listening.match(log).captured(1);
        ASSERT_EQ(QProcess::execute(GLASSLOG_BINARY, {"topic", "create", "t", "-b", address}), 0);
        producer_.start(GLASSLOG_BINARY, {"produce", "t", "-b", address});
        producer_.write("first\n");
        ASSERT_TRUE(producer_.waitForBytesWritten());
        consumer_.start(GLASSLOG_BINARY, {"consume", "t", "--from-beginning", "-b", address});
        ASSERT_TRUE(consumer_.waitForReadyRead());
        session_.emplace(std::move(*attach(address.toStdString())));
        ASSERT_TRUE(receive_until([this] { return !name_of("consumer").empty(); }));
    }

    void TearDown() override {
        for (QProcess* process : {&consumer_, &producer_, &broker_}) {
            process->kill();
            process->waitForFinished();
        }
    }

    bool receive_until(const auto& is_done) {
        QElapsedTimer timer;
        for (timer.start(); !timer.hasExpired(15'000);) {
            if (session_->receive(50) && is_done()) return true;
        }
        return false;
    }

    // Empty if no node has that role.
    std::string name_of(const std::string& role) const {
        const trace::Snapshot all = session_->run().all();
        for (const auto& [id, node] : *all.nodes) {
            if (node->role == role) return node->name;
        }
        return {};
    }

    QTemporaryDir directory_;
    QProcess broker_;
    QProcess producer_;
    QProcess consumer_;
    std::optional<Session> session_;
};

TEST_F(AttachTest, ClientsThatConnectedEarlierHaveTheirNames) {
    producer_.write("second\n");
    ASSERT_TRUE(producer_.waitForBytesWritten());

    ASSERT_TRUE(receive_until([this] { return !name_of("producer").empty(); }));
    EXPECT_EQ(name_of("producer"), "console-producer");
    EXPECT_EQ(name_of("consumer"), "console-consumer");
}

TEST_F(AttachTest, AKilledNodeHasAMarkOnTheTimeAxis) {
    broker_.kill();

    EXPECT_TRUE(receive_until([this] {
        return std::ranges::any_of(session_->run().marks(), [](const Mark& mark) {
            return mark.text.en == "node 1 crashed";
        });
    }));
}

}  // namespace
}  // namespace glasslog::gui
