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

// The partition of __share_group_state that stores a key, and its leader.
struct StateHome {
    replication::PartitionId partition;
    NodeId leader = no_node;
};

// Returns nullopt while the topic does not exist.
std::optional<StateHome> find_state_home(const metadata::Image& image, const ShareKey& key);

class StateHost;
struct StateSurroundings;

class StateService {
public:
    // `replicas` belongs to the same reactor. It and the options must outlive the service.
    StateService(const runtime::Runtime& runtime,
                 NodeId node,
                 replication::ReplicaManager& replicas,
                 const Options& options);
    ~StateService();

    void apply(metadata::ImagePtr image);

    // Calls `done` once, never from inside this call, when all that the result depends on is
    // committed. In addition to the errors of StateResult, it can fail with NOT_COORDINATOR and
    // COORDINATOR_LOAD_IN_PROGRESS. After these or COORDINATOR_NOT_AVAILABLE, a retry is safe.
    void ask(StateRequest request, UniqueFunction<void(StateResult)> done);

    // Fails all waiting and later requests with NOT_COORDINATOR.
    void stop();

    // Returns nullptr unless the partition is loaded. The state is valid until the next task.
    const StateCoordinator::State* state(PartitionIndex partition) const;
    std::vector<const StateCoordinator::State*> states() const;

private:
    std::unique_ptr<StateSurroundings> surroundings_;
    Hosts<StateHost> hosts_;
};

}  // namespace glasslog::coordinator::share
