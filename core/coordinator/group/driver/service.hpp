#pragma once

// Service: the group coordinators of one reactor, one for each partition of __consumer_offsets that
// the reactor leads. A new leader reads the whole partition before it handles requests.

#include "core/base/internal_topics.hpp"
#include "core/base/tenants.hpp"
#include "core/base/unique_function.hpp"
#include "core/coordinator/group/machine/options.hpp"
#include "core/coordinator/group/machine/requests.hpp"
#include "core/coordinator/hosts.hpp"
#include "core/metadata/image/image.hpp"
#include "core/runtime/runtime.hpp"
#include "core/trace/limits.hpp"

#include <memory>
#include <string_view>

namespace glasslog::metadata {
class Authorizer;
}

namespace glasslog::replication {
class ReplicaManager;
}

namespace glasslog::coordinator {

// The groups of a request are handled in one task. A request with more closes its connection.
inline constexpr std::size_t groups_per_request_max = 50'000;

// The partition that stores a group: Java's String.hashCode() of its id, without the sign, modulo
// the number of partitions.
PartitionIndex partition_of(std::string_view group, std::size_t partition_count);

class GroupShard;
struct State;
struct Surroundings;

class Service {
public:
    // `replicas` and `authorizer` belong to the same reactor, and must outlive the service. The
    // authorizer may be null.
    Service(const runtime::Runtime& runtime,
            NodeId node,
            replication::ReplicaManager& replicas,
            Options options,
            const metadata::Authorizer* authorizer);
    ~Service();

    // The cost is proportional to the difference from the previous image.
    void apply(metadata::ImagePtr image);

    // Calls `done` once, never from inside this call. Fails with NOT_COORDINATOR unless this
    // reactor leads the partition, and with COORDINATOR_LOAD_IN_PROGRESS while it reads the log,
    // or if the response would be large while many large ones wait.
    void ask(PartitionIndex partition, Request request, UniqueFunction<void(Response)> done);

    // Fails all waiting and later requests with NOT_COORDINATOR.
    void stop();

    // Returns the states of the partitions that are loaded. They are valid until the next task.
    std::vector<const State*> states() const;

    // Returns one of them, or nullptr.
    const State* state(PartitionIndex partition) const;

    // That of the fullest partition, or a quarter of that of all together if this is more.
    trace::LimitUse memory_use() const;

private:
    TenantUse use_of(std::string_view tenant) const;
    std::int64_t reactor_bytes_max() const;

    replication::ReplicaManager& replicas_;
    std::unique_ptr<Surroundings> surroundings_;
    Hosts<Host<GroupShard>> hosts_;
    std::int64_t copied_bytes_ = 0;  // an estimate for all responses that wait
};

}  // namespace glasslog::coordinator
