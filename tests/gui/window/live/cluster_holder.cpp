// cluster_holder PROGRAM PORT: holds a temporary cluster as the window does, so that a test can
// kill it. It prints "running" when the cluster is ready, and gives up after five minutes.

#include "gui/window/live/temporary_cluster.hpp"

#include <QCoreApplication>
#include <QDeadlineTimer>
#include <QThread>

#include <cstdio>

int main(int argc, char** argv) {
    const QCoreApplication application(argc, argv);
    const QStringList arguments = QCoreApplication::arguments();
    if (arguments.size() != 3) return 2;

    glasslog::gui::TemporaryCluster cluster(arguments[1].toStdString(), arguments[2].toInt());
    bool has_reported = false;
    for (const QDeadlineTimer deadline(300'000); !deadline.hasExpired() && !cluster.failure();) {
        cluster.poll();
        if (!has_reported && !cluster.address().empty()) {
            std::puts("running");
            std::fflush(stdout);
            has_reported = true;
        }
        QThread::msleep(20);
    }
    return 1;
}
