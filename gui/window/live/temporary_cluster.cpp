#include "gui/window/live/temporary_cluster.hpp"

#include <QDir>
#include <QJsonDocument>
#include <QJsonObject>

namespace glasslog::gui {
namespace {

// A class should see a fail-over and a rebalance within seconds, and the last broker should still
// accept records.
constexpr const char* classroom_settings[] = {"broker.heartbeat.interval.ms=500",
                                              "broker.session.timeout.ms=3000",
                                              "group.initial.rebalance.delay.ms=0",
                                              "offsets.topic.num.partitions=3",
                                              "min.insync.replicas=1"};

}  // namespace

TemporaryCluster::TemporaryCluster(const std::string& program, int port) {
    QStringList arguments{"up", "--temporary", "--json", "--controllers", "1"};
    arguments << "--brokers" << QString::number(broker_count) << "--port" << QString::number(port);
    for (const char* const setting : classroom_settings)
        arguments << "--set" << setting;
    process_.start(QString::fromStdString(program), arguments);
}

TemporaryCluster::~TemporaryCluster() {
    constexpr int wait_ms_max = 5'000;
    process_.closeWriteChannel();
    if (process_.state() == QProcess::NotRunning || process_.waitForFinished(wait_ms_max)) return;

    // A process that hangs cannot delete the data. Its nodes end with it.
    process_.kill();
    process_.waitForFinished(wait_ms_max);
    if (!directory_.isEmpty()) QDir(directory_).removeRecursively();
}

void TemporaryCluster::poll() {
    if (failure_) return;
    process_.waitForReadyRead(0);
    while (process_.canReadLine()) {
        const QJsonObject event = QJsonDocument::fromJson(process_.readLine()).object();
        if (event["event"] != "ready") continue;
        address_ = event["bootstrap_servers"].toString().toStdString();
        directory_ = event["data"].toString();
    }
    if (process_.state() != QProcess::NotRunning) return;
    // If the process was killed, its nodes have ended with it, but their data is still there.
    if (!directory_.isEmpty()) QDir(directory_).removeRecursively();
    const std::string reason = process_.readAllStandardError().simplified().toStdString();
    if (process_.error() == QProcess::FailedToStart) {
        failure_ = phrase("Cannot start %1. Install it beside glasslog-gui, or in PATH.",
                          process_.program().toStdString());
    } else if (address_.empty()) {
        failure_ = phrase("The cluster could not start: %1", reason);
    } else {
        failure_ = phrase("The cluster was stopped from outside the window. Start a new one.");
    }
}

}  // namespace glasslog::gui
