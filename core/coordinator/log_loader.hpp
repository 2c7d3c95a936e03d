#pragma once

// LogLoader: reads the partition of a coordinator for its new leader.
//
// It reads to the end of the log, not to the high watermark, which can be stale on a new leader.
// Suppose that the previous leader confirmed the record at offset 9, and this one has a high
// watermark of 7. Stopping there would lose a confirmed change. Reading too much is harmless: this
// leader either commits those records or resigns, and all replies wait for the commit. The property
// `offsets-survive-failover` checks it for groups.

#include "core/base/errors.hpp"
#include "core/base/unique_function.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/replication/shard_log.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

namespace glasslog::replication {
class ReplicaManager;
struct ReadResult;
}  // namespace glasslog::replication

namespace glasslog::coordinator {

class LogLoader {
public:
    // `topic` is the name for log messages, and must outlive the loader.
    struct Source {
        replication::ReplicaManager& replicas;
        const replication::ShardLog& log;
        std::string_view topic;
        replication::PartitionId partition;
        LeaderEpoch epoch;
    };

    // The log has verified each batch, so this fails only for one that a client has written to the
    // topic. Such a batch is the same on all replicas and no coordinator's, so it is logged and
    // passed over. Otherwise one Produce could stop the partition's groups for ever.
    using Apply = UniqueFunction<Expected<void, DecodeError>(const protocol::BatchView&)>;

    // Starts reading. `done` is not called if the leader epoch ends first; for an empty log it is
    // called at once. A part of the log that cannot be read is logged once, and tried again every
    // second. It is never skipped, because the error may pass, or another replica may have that
    // part.
    LogLoader(const runtime::Runtime& runtime, Source source, Apply apply, runtime::Task done);

private:
    void read();
    void replay(const replication::ReadResult& result);
    void report(const protocol::BatchView& batch, const DecodeError& error) const;
    void report_unreadable() const;

    runtime::Runtime runtime_;
    Source source_;
    Apply apply_;
    runtime::Task done_;
    Offset next_{0};
    Offset unreadable_ = no_offset;  // the offset that was last reported as unreadable
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::coordinator
