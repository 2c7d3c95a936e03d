#pragma once

// GroupShard: the group Coordinator in the form that a Host runs (core/coordinator/host.hpp). It
// supplies the context of each step, encodes the records, and writes the events to the trace once
// the log has accepted the records.

#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/group/machine/coordinator.hpp"
#include "core/coordinator/group/machine/log_format.hpp"
#include "core/replication/maintenance/retention_clock.hpp"
#include "core/replication/shard_log.hpp"
#include "core/runtime/runtime.hpp"
#include "core/shard/shard.hpp"

namespace glasslog::coordinator {

// What all shards of a reactor share.
struct Surroundings {
    runtime::Runtime runtime;
    Options options;
    metadata::ImagePtr image;
    const metadata::Authorizer* authorizer = nullptr;
    std::uint64_t topics_version = 0;
    replication::RetentionClock wall_clock = {};
    bool is_full = false;  // the tenant of the last request may not grow in all shards together
};

class GroupShard {
public:
    using Surroundings = coordinator::Surroundings;
    using Request = coordinator::Request;
    using Response = coordinator::Response;
    using Reply = coordinator::Reply;
    using Batch = replication::ShardBatch;
    using Decision = shard::Decision<GroupShard>;

    static constexpr std::string_view topic = offsets_topic;
    static shard::ShardOptions shard_options(const Surroundings& surroundings);

    explicit GroupShard(Surroundings& surroundings);

    Expected<void, DecodeError> load(const protocol::BatchView& batch) {
        return loaded_.add(batch);
    }

    void end_load(Offset log_end);
    Decision begin(Instant now);

    // Empties a JoinGroup or SyncGroup, because the shard keeps the request while it waits.
    Decision handle(Request& request, Token token, Instant now, Offset log_end);
    Decision on_timer(Instant now, Offset log_end);
    void replay(const Batch& batch, const shard::Appended& appended);
    Decision roll_back(Instant now);
    static Response refuse(const Request& request, shard::Refusal why);

    Coordinator& coordinator() { return coordinator_; }

private:
    Context context(Instant now);
    Decision decide(Outcome outcome, const Context& context, const BatchProducer& producer = {});
    void emit_events();

    Surroundings& surroundings_;
    LogReplay loaded_;  // until end_load()
    Coordinator coordinator_;
    // These two belong to the last step, and wait until its batch is appended.
    std::vector<GroupEvent> events_;
    std::optional<CompleteOffsets> marker_;
};

}  // namespace glasslog::coordinator
