#pragma once

// MetadataTopic reads and writes __remote_log_metadata like a client, and keeps the RemoteLog of
// each partition that belongs to this reactor, also of those on other brokers. So a new replica
// does not need to read the topic again (KAFKA-16105). It reads only when it is asked to.

#include "core/metadata/driver/broker_channel.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/replication/tiered/remote_log.hpp"
#include "core/runtime/gate.hpp"

#include <map>
#include <vector>

namespace glasslog::replication {

class MetadataTopic {
public:
    using Done = runtime::IoDone<void>;

    // Whose segments are kept.
    enum class Scope : std::uint8_t { reactor, cluster };

    // `listener` is inter.broker.listener.name.
    MetadataTopic(const runtime::Runtime& runtime,
                  const std::string& listener,
                  Scope scope = Scope::reactor);

    void apply(metadata::ImagePtr image);

    bool exists() const { return topic_ != nullptr; }

    // Reads the records of `partition` up to the high watermark. A new or a deposed leader of the
    // topic can report one that is too low, so only append() proves that all earlier records were
    // read.
    void refresh(const PartitionId& partition, Done done);

    // Succeeds when the record is committed, and replayed here. After an error it may be committed.
    void append(const RemoteRecord& record, Done done);

    // The reference is valid until the next task.
    RemoteLog& log_of(const PartitionId& partition) { return logs_[partition]; }

    // Grows whenever what was read is dropped, because the topic has been cleaned or deleted.
    std::uint64_t load_count() const { return load_count_; }

    // The rest is for MetadataCleaner, and names a partition of the topic itself.
    void read_all(PartitionIndex index, Done done) {
        read_upto(index, {Offset(0), std::move(done)});
    }

    Offset position(PartitionIndex index) const { return readings_.at(index).position; }

    // The segments that are not deleted, by the offset of the last batch that describes each whole.
    std::multimap<Offset, const RemoteSegment*> live_segments() const;

    // Describes these segments again. That has no effect if another record comes in between.
    void repeat(PartitionIndex index, const std::vector<const RemoteSegment*>& segments, Done done);

private:
    struct Waiting {
        Offset upto;
        Done done;
    };

    // One partition of the topic. A Fetch is in flight while something waits.
    struct Reading {
        Offset position{0};
        std::vector<Waiting> waiting;
        Uuid topic;  // the topic to which `position` belongs
    };

    using Fetched = Expected<rpc::Answered<protocol::FetchResponse>, rpc::RpcError>;

    void read_upto(PartitionIndex index, Waiting waiting);
    void write(PartitionIndex index, const Bytes& batch, bool is_repeatable, Done done);
    void fetch(PartitionIndex index);
    void find_start(PartitionIndex index, std::size_t count);
    void serve(PartitionIndex index, std::size_t count, const Expected<void, IoError>& outcome);
    Expected<void, IoError> take(Reading& reading, const Fetched& answer);
    void replay(const protocol::BatchView& batch);
    void fail_later(Done done);

    const runtime::Runtime& runtime_;
    metadata::BrokerChannel reads_;
    metadata::BrokerChannel writes_;  // they wait for followers, and must not delay reads
    Scope scope_;
    metadata::ImagePtr image_;
    const metadata::Topic* topic_ = nullptr;  // in image_
    std::map<PartitionIndex, Reading> readings_;
    std::map<PartitionId, RemoteLog> logs_;
    std::map<Uuid, Offset> origins_;  // for live_segments(), so only with Scope::cluster
    std::uint64_t load_count_ = 0;
    runtime::Gate gate_;  // closed when the topic is deleted
    runtime::Gate life_;
};

}  // namespace glasslog::replication
