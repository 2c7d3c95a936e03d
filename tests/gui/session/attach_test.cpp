// A session that is attached to a real broker process.

#include "gui/session/session.hpp"
#include "gui/window/sources/cluster_source.hpp"
#include "tests/gui/window/window_lab.hpp"

#include <QElapsedTimer>
#include <QProcess>
#include <QRegularExpression>
#include <QTableView>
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
        session_.emplace(attach(*read_cluster_access(address.toStdString())));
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
            if (node->role.text() == role) return node->name;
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

// A window that is attached to node 1 of three.
class AttachedWindowTest : public WindowLab {
protected:
    // The nodes need a range of ports, so the system cannot choose them.
    void SetUp() override {
        for (int port = 21'000; port < 21'500 && address_.empty(); port += 10)
            start_cluster(QString::number(port));
        ASSERT_FALSE(address_.empty());
        ASSERT_EQ(run("topic create orders --replication-factor 3 -b " + shown(address_)), 0);
        window_ = std::make_unique<MainWindow>(attach(*read_cluster_access(address_)),
                                               Input{.address = address_},
                                               test_simulator());
        window_->show();
        ASSERT_TRUE(tick_until([this] { return session().run().all().replicas->size() >= 3; }));
    }

    void TearDown() override {
        cluster_.terminate();
        cluster_.waitForFinished();
    }

    void start_cluster(const QString& port) {
        data_ = directory_.filePath(port);
        cluster_.start(GLASSLOG_BINARY,
                       {"up", "--json", "--port", port, "--stop-timeout", "1", "--data", data_});
        QByteArray log;
        while (!log.contains(R"("event":"ready")") && cluster_.waitForReadyRead(60'000))
            log += cluster_.readAll();
        if (cluster_.state() == QProcess::Running) address_ = "127.0.0.1:" + port.toStdString();
    }

    static int run(const QString& command) {
        return QProcess::execute(GLASSLOG_BINARY, command.split(' '));
    }

    bool tick_until(const auto& is_done) {
        return QTest::qWaitFor(
            [&] {
                window_->tick();
                return is_done();
            },
            15'000);
    }

    bool lists_topic() {
        const auto tables = window_->docks().pane("browser").findChildren<QTableView*>();
        return std::ranges::any_of(tables, [](const QTableView* table) {
            return table->model()->index(0, 0).data() == "orders";
        });
    }

    QTemporaryDir directory_;
    QString data_;
    QProcess cluster_;
    std::string address_;
};

TEST_F(AttachedWindowTest, TheBrowserUsesAnotherBrokerIfTheFirstOneIsDown) {
    ASSERT_EQ(run("up --kill 1 --data " + data_), 0);

    window_->action("only-browser")->trigger();

    EXPECT_TRUE(tick_until([this] { return lists_topic(); }));
}

}  // namespace
}  // namespace glasslog::gui
