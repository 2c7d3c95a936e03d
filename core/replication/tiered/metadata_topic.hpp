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

    // `listener` is inter.broker.listener.name.
    MetadataTopic(const runtime::Runtime& runtime, const std::string& listener);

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
    void fetch(PartitionIndex index);
    Expected<void, IoError> take(Reading& reading, const Fetched& answer);
    void replay(const protocol::BatchView& batch);
    void fail_later(Done done);

    const runtime::Runtime& runtime_;
    metadata::BrokerChannel reads_;
    metadata::BrokerChannel writes_;  // they wait for followers, and must not delay reads
    metadata::ImagePtr image_;
    const metadata::Topic* topic_ = nullptr;  // in image_
    std::map<PartitionIndex, Reading> readings_;
    std::map<PartitionId, RemoteLog> logs_;
    runtime::Gate gate_;  // closed when the topic is deleted
    runtime::Gate life_;
};

}  // namespace glasslog::replication
