#pragma once

// StateShard: the StateCoordinator in the form that a Host runs (core/coordinator/host.hpp).

#include "core/coordinator/group/machine/options.hpp"
#include "core/coordinator/share/machine/state_coordinator.hpp"
#include "core/replication/shard_log.hpp"
#include "core/runtime/runtime.hpp"
#include "core/shard/decision.hpp"
#include "core/shard/options.hpp"

namespace glasslog::coordinator::share {

// What all share coordinators of a reactor have in common.
struct StateSurroundings {
    runtime::Runtime runtime;
    const Options& options;
    metadata::ImagePtr image;
};

class StateShard {
public:
    using Surroundings = StateSurroundings;
    using Request = StateRequest;
    using Response = StateResult;
    using Token = Strong<struct StateTokenTag, std::uint64_t>;
    using Batch = replication::ShardBatch;
    using Decision = shard::Decision<StateShard>;

    struct Reply {
        Token token;
        Response response;
    };

    static constexpr std::string_view topic = share_state_topic;
    static shard::ShardOptions shard_options(const Surroundings& surroundings);

    explicit StateShard(const Surroundings& surroundings);

    Expected<void, DecodeError> load(const protocol::BatchView& batch);

    void end_load(Offset /*log_end*/) {}

    Decision begin(Instant /*now*/) const { return {}; }

    Decision on_timer(Instant /*now*/, Offset /*log_end*/) const { return {}; }

    Decision handle(const Request& request, Token token, Instant now, Offset log_end) const;
    void replay(const Batch& batch, const shard::Appended& appended);
    static Response refuse(const Request& request, shard::Refusal why);

    const StateCoordinator& coordinator() const { return coordinator_; }

private:
    const Surroundings& surroundings_;
    StateCoordinator coordinator_;
};

}  // namespace glasslog::coordinator::share
