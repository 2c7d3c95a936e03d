#pragma once

// A consumer and producers in a thread of their own. The trace of a node has nothing of its
// records, so the stage reads them as any client would, with the rights of its user.

#include "core/client/consumer/consumer.hpp"
#include "core/client/producer/producer.hpp"
#include "gui/window/live/records.hpp"
#include "gui/window/sources/cluster_access.hpp"

#include <map>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

namespace glasslog::gui {

// Returns the beginning of a key or a value in one line. Binary data is shown as hex.
std::string tile_text(ByteView bytes);

// No function waits for the cluster.
class RecordClients {
public:
    struct News {
        std::vector<FetchedRecord> records;
        std::vector<SendResult> results;
        std::optional<client::ClientError> send_error;
        std::optional<client::ClientError> read_error;  // it lasts until a poll succeeds
    };

    explicit RecordClients(const ClusterAccess& access);
    ~RecordClients();

    // Reads a partition from this offset on. If it grows fast, all but its newest records are
    // skipped.
    void follow(const PartitionName& partition, Offset from);
    void drop(const PartitionName& partition);

    void send(const OwnRecord& record);

    News take();

private:
    void post(runtime::Task task);
    void poll();
    void keep(const std::vector<client::ConsumedRecord>& records);
    void produce(const OwnRecord& record);
    client::Producer& producer_for(Acks acks);

    ClusterAccess access_;
    ClientReactor reactor_;
    client::Consumer consumer_;
    std::map<Acks, client::Producer> producers_;
    runtime::Timer pause_;
    std::mutex mutex_;  // guards news_
    News news_;
    std::thread thread_;
};

}  // namespace glasslog::gui
