#pragma once

// StateService: the share coordinators of one reactor, one for each partition of
// __share_group_state that the reactor leads. A new leader reads the whole partition first.

#include "core/base/unique_function.hpp"
#include "core/coordinator/group/machine/options.hpp"
#include "core/coordinator/hosts.hpp"
#include "core/coordinator/share/machine/state_coordinator.hpp"

namespace glasslog::replication {
class ReplicaManager;
}

namespace glasslog::coordinator::share {

// The partition of __share_group_state for a key, and its leader. nullopt without the topic.
struct StateHome {
    replication::PartitionId partition;
    NodeId leader = no_node;
};

std::optional<StateHome> find_state_home(const metadata::Image& image, const ShareKey& key);

class StateHost;
struct StateSurroundings;

class StateService {
public:
    // replicas: of the same reactor. It and the options must outlive the service.
    StateService(const runtime::Runtime& runtime,
                 NodeId node,
                 replication::ReplicaManager& replicas,
                 const Options& options);
    ~StateService();

    void apply(metadata::ImagePtr image);

    // Calls `done` once, never from inside this call, when all that the result depends on is
    // committed. Further errors: NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS,
    // COORDINATOR_NOT_AVAILABLE.
    void ask(StateRequest request, UniqueFunction<void(StateResult)> done);

    // Fails all waiting and later requests with NOT_COORDINATOR.
    void stop();

private:
    std::unique_ptr<StateSurroundings> surroundings_;
    Hosts<StateHost> hosts_;
};

}  // namespace glasslog::coordinator::share
