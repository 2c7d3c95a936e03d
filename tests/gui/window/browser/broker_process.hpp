#pragma once

// A real broker for one test, and the commands that prepare its topics and groups.

#include "gui/window/sources/cluster_access.hpp"

#include <QCoreApplication>
#include <QDeadlineTimer>
#include <QFile>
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
    // The second listener of a secure broker needs TLS, and the user ana, who has no rights.
    enum class Listeners : std::uint8_t { plain, also_secure };

    explicit BrokerProcess(Listeners listeners = Listeners::plain) {
        const bool is_secure = listeners == Listeners::also_secure;
        QStringList arguments{"broker", "--data", directory_.filePath("data")};
        arguments << (is_secure ? secure_arguments() : QStringList{"--listen", "127.0.0.1:0"});
        QProcess& broker = processes_.emplace_back();
        broker.setProcessChannelMode(QProcess::MergedChannels);
        broker.start(GLASSLOG_BINARY, arguments);
        const QRegularExpression listening("listening on ([0-9.]+:[0-9]+)\n");
        QString log;
        while (log.count(listening) < (is_secure ? 2 : 1) && broker.waitForReadyRead())
            log += broker.readAll();
        for (const QRegularExpressionMatch& match : listening.globalMatch(log))
            (address_.isEmpty() ? address_ : secure_address_) = match.captured(1);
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

    ClusterAccess access() const { return ClusterAccess({endpoint()}); }

    // `trusted` is a file of tests/golden/security; ca.pem has signed the broker's certificate.
    ClusterAccess secure_access(const QString& password, const QString& trusted = "ca.pem") const {
        QFile file(directory_.filePath("client.properties"));
        EXPECT_TRUE(file.open(QIODevice::WriteOnly));
        file.write(QString("security.protocol=SASL_SSL\nssl.truststore.location=%1%2\n"
                           "sasl.mechanism=PLAIN\nsasl.username=ana\nsasl.password=%3\n")
                       .arg(stores, trusted, password)
                       .toUtf8());
        file.close();
        return *read_cluster_access(secure_address(), file.fileName().toStdString());
    }

    std::string secure_address() const { return secure_address_.toStdString(); }

private:
    static constexpr const char* stores = GLASSLOG_SOURCE_DIR "/tests/golden/security/";

    static QStringList secure_arguments() {
        const QStringList settings{
            "listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
            "inter.broker.listener.name=PLAINTEXT",
            QString("ssl.keystore.location=%1server.p12").arg(stores),
            "ssl.keystore.password=secret",
            "sasl.enabled.mechanisms=PLAIN",
            "listener.name.sasl_ssl.plain.sasl.jaas.config="
            "org.apache.kafka.common.security.plain.PlainLoginModule required user_ana=\"right\";",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS"};
        QStringList arguments;
        for (const QString& setting : settings)
            arguments << "--set" << setting;
        return arguments;
    }

    QTemporaryDir directory_;
    std::list<QProcess> processes_;
    QProcess* registry_ = nullptr;
    QString address_;
    QString secure_address_;
};

}  // namespace glasslog::gui
