#pragma once

// LetterWriter: writes the dead letters of the partitions that one reactor leads, like a producer
// with acks=all. Its caller retries. A letter whose write has failed may still be in the topic.

#include "core/coordinator/share/machine/dead_letters.hpp"
#include "core/metadata/driver/broker_channel.hpp"
#include "core/replication/requests.hpp"

namespace glasslog::replication {
class ReplicaManager;
}

namespace glasslog::coordinator::share {

class LetterWriter {
public:
    // `file` must outlive the writer. `listener` is inter.broker.listener.name. `create_topic` is
    // called while a topic is missing that the broker may create.
    struct Setup {
        NodeId node;
        const metadata::StaticConfigs& file;
        std::string listener;
        UniqueFunction<void(const std::string& topic)> create_topic;
    };

    // Receives the records that may be archived, because their letters are written or can never be.
    // The list is empty after an error that may pass.
    using Done = UniqueFunction<void(std::vector<OffsetRange>)>;

    LetterWriter(const runtime::Runtime& runtime,
                 replication::ReplicaManager& replicas,
                 Setup setup);

    void apply(metadata::ImagePtr image) { image_ = std::move(image); }

    // Writes one batch, with the first of the letters. Calls `done` once, never from inside this
    // call. `epoch` is the leader epoch of the partition that has the originals.
    void write(const ShareKey& key, LeaderEpoch epoch, std::vector<DeadLetters> due, Done done);

private:
    struct Job {
        ShareKey key;
        std::string topic;  // for the letters
        std::vector<DeadLetters> due;
        Done done;
        LogRead originals = {};
        std::int64_t letter_count_max = INT64_MAX;
    };

    void read_originals(Job job, LeaderEpoch epoch);
    void produce(Job job);
    void on_produced(Job job, LetterBatch batch, protocol::WireError error);
    void postpone(Job job, std::string_view why);
    void drop(Job job, std::string_view why);
    void finish(Done done, std::vector<OffsetRange> finished);
    void warn(const Job& job, std::string_view consequence, std::string_view why);

    runtime::Runtime runtime_;
    replication::ReplicaManager& replicas_;
    Setup setup_;
    metadata::ImagePtr image_ = std::make_shared<const metadata::Image>();
    metadata::BrokerChannel channel_;
    std::map<std::string, Instant> warned_until_;  // by group and consequence
    runtime::Gate gate_;
};

}  // namespace glasslog::coordinator::share
