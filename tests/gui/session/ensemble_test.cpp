// A session that is attached to ZooKeeper.

#include "gui/model/zookeeper/ensemble.hpp"

#include "core/os/os_node.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"
#include "core/zookeeper/client/client.hpp"
#include "gui/session/session.hpp"
#include "gui/window/sources/zookeeper/ensemble_source.hpp"
#include "gui/window/sources/zookeeper/server_sample.hpp"

#include <QElapsedTimer>
#include <QFile>
#include <QProcess>
#include <QRegularExpression>
#include <QTemporaryDir>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

TEST(ServerSampleTest, ReadsTheTimeLeftInAnyTimeZone) {
    const WallTime now = WallTime::from_milliseconds((18 * 3600 + 29 * 60 + 58) * 1000);
    ServerSample sample;

    sample.read("dump",
                "SessionTracker dump:\nSession Sets (2)/(2):\n"
                "1 expire at Sat Dec 19 00:14:57 NPT 2026:\n\t0x1a\n"
                "1 expire at Sat Dec 19 00:15:03 NPT 2026:\n\t0x1b\n"
                "ephemeral nodes dump:\nSessions with Ephemerals (1):\n0x1c:\n\t/a\n",
                now);

    ASSERT_EQ(sample.sessions.size(), 2U);
    EXPECT_EQ(sample.sessions[0x1a].left, Duration());
    EXPECT_EQ(sample.sessions[0x1b].left, Duration::milliseconds(5'500));
}

TEST(ServerSampleTest, ReadsRoleConnectionsAndWatches) {
    ServerSample sample;

    sample.read("srvr", "Zxid: 0x3000000a5\nMode: follower\n", {});
    sample.read("cons",
                " /[::1]:5[1](sent=4,sid=0x1a,lop=PING,to=9000)\n /[::1]:6[0](sent=0)\n",
                {});
    sample.read("wchc", "0x1a\n\t/a\n\t/b\n", {});

    EXPECT_EQ(sample.role, "follower");
    EXPECT_EQ(sample.epoch, 3);
    ASSERT_EQ(sample.sessions.size(), 1U);
    EXPECT_EQ(sample.sessions[0x1a].timeout_ms, 9'000);
    EXPECT_EQ(sample.watches.size(), 2U);
}

// One server, and a client that has registered as broker 7 and is the controller.
class EnsembleTest : public ::testing::Test {
protected:
    void start(const std::string& whitelist) {
        QFile config(directory_.filePath("zoo.cfg"));
        ASSERT_TRUE(config.open(QIODevice::WriteOnly));
        config.write(fmt::format("dataDir={}\nclientPort=0\nclientPortAddress=127.0.0.1\n"
                                 "4lw.commands.whitelist={}\n",
                                 directory_.filePath("data").toStdString(),
                                 whitelist)
                         .c_str());
        config.close();
        server_.setProcessChannelMode(QProcess::MergedChannels);
        server_.start(GLASSLOG_BINARY, {"zookeeper", config.fileName()});
        const QRegularExpression listening("listening on ([0-9.]+:[0-9]+) for clients");
        QString log;
        while (!log.contains(listening) && server_.waitForReadyRead())
            log += server_.readAll();
        const std::string address = listening.match(log).captured(1).toStdString();
        ASSERT_NE(address, "") << log.toStdString();
        broker_.emplace(node_.runtimes().front(),
                        zookeeper::ClientOptions{*zookeeper::parse_ensemble(address)},
                        zookeeper::ClientListener{[](auto) {}, [](const auto&) {}});
        for (const char* path : {"/brokers", "/brokers/ids", "/controller_epoch"})
            send(zookeeper::create(path, "3"));
        for (const char* path : {"/brokers/ids/7", "/controller"})
            send(zookeeper::create(path, "", zookeeper::CreateMode::ephemeral));
        send(zookeeper::exists("/controller", zookeeper::Watch::yes));
        session_.emplace(std::move(*attach_to_ensemble(address)));
    }

    void TearDown() override {
        server_.kill();
        server_.waitForFinished();
    }

    void send(zookeeper::Request request) {
        broker_->send(std::move(request), [](const zookeeper::Reply&) {});
    }

    bool receive_until(const auto& is_done) {
        QElapsedTimer timer;
        for (timer.start(); !timer.hasExpired(30'000);) {
            node_.run_until([] { return false; }, Duration::milliseconds(10));
            if (session_->receive(50) && is_done(session_->run().all())) return true;
        }
        return false;
    }

    static bool has_controller(const trace::Snapshot& now) {
        const auto role = role_of(now, NodeId(7), {});
        return role && role->label == "controller, epoch 3";
    }

    QTemporaryDir directory_;
    QProcess server_;
    os::OsNode node_{{.reactors = 1, .worker_threads = 1}};
    std::optional<zookeeper::Client> broker_;
    std::optional<Session> session_;
};

TEST_F(EnsembleTest, FollowsAControllerUntilItsSessionEnds) {
    ASSERT_NO_FATAL_FAILURE(start("*"));
    ASSERT_TRUE(receive_until([](const trace::Snapshot& now) {
        const std::vector<std::int64_t> watchers = watchers_of(now, "/controller");
        return has_controller(now) && watchers.size() == 1 &&
               now.zookeeper->session(watchers[0])->expires;
    }));
    EXPECT_EQ(session_->problem(), "");

    broker_->close([] {});

    EXPECT_TRUE(receive_until([this](const trace::Snapshot& now) {
        return now.zookeeper->root->find("/controller") == nullptr && !has_controller(now) &&
               now.zookeeper->session(broker_->session().value())->has_ended();
    }));
}

TEST_F(EnsembleTest, ShowsTheTreeAndANoticeWithoutFourLetterWords) {
    ASSERT_NO_FATAL_FAILURE(start("srvr"));

    EXPECT_TRUE(receive_until([this](const trace::Snapshot& now) {
        return has_controller(now) && session_->problem().find("whitelist") != std::string::npos;
    }));
}

}  // namespace
}  // namespace glasslog::gui
