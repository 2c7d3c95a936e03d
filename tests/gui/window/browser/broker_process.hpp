#pragma once

// A real broker for one test, and the commands that prepare its topics and groups.

#include "core/runtime/transport.hpp"

#include <QCoreApplication>
#include <QDeadlineTimer>
#include <QProcess>
#include <QRegularExpression>
#include <QTemporaryDir>
#include <QTimer>
#include <gtest/gtest.h>

#include <functional>
#include <list>

namespace glasslog::gui {

// Runs the event loop until the condition holds; false after 15 s.
inline bool eventually(const std::function<bool()>& condition) {
    QTimer waker;
    waker.start(10);
    for (const QDeadlineTimer deadline(15'000); !deadline.hasExpired();) {
        if (condition()) return true;
        QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
    }
    return false;
}

class BrokerProcess {
public:
    BrokerProcess() {
        QProcess& broker = processes_.emplace_back();
        broker.setProcessChannelMode(QProcess::MergedChannels);
        broker.start(GLASSLOG_BINARY,
                     {"broker", "--data", directory_.path(), "--listen", "127.0.0.1:0"});
        const QRegularExpression listening("listening on ([0-9.]+:[0-9]+)");
        QString log;
        while (!log.contains(listening) && broker.waitForReadyRead())
            log += broker.readAll();
        address_ = listening.match(log).captured(1);
        EXPECT_FALSE(address_.isEmpty()) << log.toStdString();
    }

    ~BrokerProcess() {
        for (QProcess& process : processes_) {
            process.kill();
            process.waitForFinished();
        }
    }

    // Starts a command of glasslog with the address of this broker.
    QProcess& start(const QString& command) {
        QProcess& process = processes_.emplace_back();
        process.start(GLASSLOG_BINARY, command.split(' ') << "-b" << address_);
        return process;
    }

    // Runs it to its end, and returns its output.
    std::string run(const QString& command, const QByteArray& input = {}) {
        QProcess& process = start(command);
        process.write(input);
        process.closeWriteChannel();
        process.waitForFinished();
        EXPECT_EQ(process.exitCode(), 0) << process.readAllStandardError().toStdString();
        return process.readAllStandardOutput().toStdString();
    }

    // Starts the registry of the tests, and returns its URL.
    QString start_registry() {
        registry_ = &processes_.emplace_back();
        registry_->start("python3", {GLASSLOG_SOURCE_DIR "/tests/system/harness/fake_registry.py"});
        EXPECT_TRUE(eventually([this] { return registry_->canReadLine(); }));
        return QString::fromUtf8(registry_->readLine()).trimmed();
    }

    QProcess& registry() { return *registry_; }

    QProcess& process() { return processes_.front(); }

    runtime::Endpoint endpoint() const {
        return {.host = "127.0.0.1", .port = address_.section(':', 1).toUShort()};
    }

private:
    QTemporaryDir directory_;
    std::list<QProcess> processes_;
    QProcess* registry_ = nullptr;
    QString address_;
};

}  // namespace glasslog::gui
