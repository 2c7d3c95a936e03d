#pragma once

// A RealCluster whose frames a test plays, and commands of glasslog as its clients.

#include "gui/window/live/live_cluster.hpp"
#include "tests/gui/window/browser/broker_process.hpp"

#include <QElapsedTimer>
#include <fmt/format.h>

#include <list>
#include <set>

namespace glasslog::gui {

class LiveLab {
public:
    // The documentation's tests may be using 9092.
    static constexpr int first_port = 22'000;

    ~LiveLab() {
        for (QProcess& client : clients_) {
            client.kill();
            client.waitForFinished();
        }
    }

    bool start() {
        cluster = start_local_cluster(GLASSLOG_BINARY, first_port);
        const auto has_all_logs = [](const StageBroker& broker) { return broker.logs.size() == 3; };
        return runs() && until([&] { return std::ranges::all_of(model().brokers, has_all_logs); });
    }

    bool runs() {
        return until([this] { return cluster->state() == RealCluster::State::running; });
    }

    bool until(const std::function<bool()>& condition) {
        return eventually([&] {
            play();
            return condition();
        });
    }

    Progress play() {
        const Progress progress =
            cluster->advance(Duration::milliseconds(clock_.isValid() ? clock_.restart() : 0));
        clock_.start();
        for (const Flight& flight : model().flights)
            flights.insert(fmt::format("{} {}>{}",
                                       flight.content.value,
                                       name_of(flight.from),
                                       name_of(flight.to)));
        return progress;
    }

    const StageModel& model() const { return cluster->model(); }

    QProcess& start_client(const QString& command) {
        QProcess& client = clients_.emplace_back();
        client.start(GLASSLOG_BINARY,
                     command.split(' ') << "-b" << QString::fromStdString(cluster->address()));
        return client;
    }

    QProcess& start_kcat(const QString& command) {
        QProcess& client = clients_.emplace_back();
        client.start(
            "kcat",
            QStringList{"-b", QString::fromStdString(cluster->address())} << command.split(' '));
        return client;
    }

    void run_client(const QString& command, const QByteArray& input = {}) {
        QProcess& client = start_client(command);
        client.write(input);
        client.closeWriteChannel();
        ASSERT_TRUE(until([&] { return client.state() == QProcess::NotRunning; }));
        EXPECT_EQ(client.exitCode(), 0) << client.readAllStandardError().toStdString();
    }

    static std::set<std::string> tiles_of(const StageBroker& broker, const StageLog& log) {
        std::set<std::string> readable;
        for (const Tile& tile : log.tiles) {
            if (tile.state != TileState::readable) continue;
            readable.insert(fmt::format("{} {}@{} {}={}",
                                        broker.node.name,
                                        log.partition.text(),
                                        tile.offset,
                                        tile.content.key,
                                        tile.content.value));
        }
        return readable;
    }

    // Returns the readable tiles of all replicas, as in "b1 orders-0@0 ana=pizza".
    std::set<std::string> tiles() const {
        std::set<std::string> all;
        for (const StageBroker& broker : model().brokers) {
            for (const StageLog& log : broker.logs)
                all.merge(tiles_of(broker, log));
        }
        return all;
    }

    const StagePartition& partition(std::size_t index) const {
        return model().topics.at(0).partitions.at(index);
    }

    std::string leader(std::size_t index) const { return name_of(partition(index).leader); }

    std::vector<StageConsumer> consumers() const {
        std::vector<StageConsumer> all;
        for (const StageGroup& group : model().groups)
            all.insert(all.end(), group.consumers.begin(), group.consumers.end());
        return all;
    }

    std::string name_of(NodeId id) const {
        for (const StageBroker& broker : model().brokers) {
            if (broker.node.id == id) return broker.node.name;
        }
        for (const StageProducer& producer : model().producers) {
            if (producer.node.id == id) return producer.node.name;
        }
        for (const StageConsumer& consumer : consumers()) {
            if (consumer.node.id == id) return consumer.node.name;
        }
        return "?";
    }

    std::unique_ptr<RealCluster> cluster;
    std::set<std::string> flights;  // all that were seen, as in "pizza you>b1"

private:
    QElapsedTimer clock_;
    std::list<QProcess> clients_;
};

}  // namespace glasslog::gui
