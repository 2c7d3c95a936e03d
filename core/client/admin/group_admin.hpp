#pragma once

// Admin client for groups of all types, and their offsets.

#include "core/client/group/committed_offsets.hpp"
#include "core/client/retries.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::client {

struct GroupSummary {
    std::string group_id;
    std::string type;   // "classic", "consumer", "share", "streams"
    std::string state;  // "Stable", "Empty", ...
};

struct MemberDescription {
    std::string member_id;
    std::optional<std::string> instance_id;
    std::string client_id;
    std::string host;
    PartitionSet partitions;
};

struct GroupDescription {
    GroupSummary summary;
    std::string assignor;
    std::vector<MemberDescription> members;
    CoordinatorAddress coordinator = {};
};

// The progress of a share group in one partition. `lag` counts the unfinished records, and is -1 if
// that is unknown.
struct ShareOffset {
    Offset start;
    std::int64_t lag = -1;
};

using ShareOffsets = std::map<TopicPartition, ShareOffset>;

// The groups that one broker coordinates. The broker must be in the view of the cluster.
void list_groups(Retries& retries, NodeId broker, ClientDone<std::vector<GroupSummary>> done);

// The calls for one group. They are retried like those of Admin.
class GroupAdmin {
public:
    GroupAdmin(Cluster& cluster, const std::string& group_id)
        : timeout_(cluster.config().request_timeout), retries_(cluster), link_(cluster, group_id) {}

    // A group of any type. The members of a streams group have the partitions of their active
    // tasks. Error: GROUP_ID_NOT_FOUND.
    void describe(ClientDone<GroupDescription> done);

    // Empty for a group that does not exist.
    void list_offsets(ClientDone<CommittedOffsets> done);

    // Creates the group if necessary. UNKNOWN_MEMBER_ID: the group has members.
    void alter_offsets(const CommittedOffsets& offsets, ClientDone<void> done);

    // Errors: GROUP_SUBSCRIBED_TO_TOPIC, GROUP_ID_NOT_FOUND.
    void delete_offsets(const PartitionSet& partitions, ClientDone<void> done);

    // Also deletes the offsets. Errors: NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND.
    void delete_group(ClientDone<void> done);

    // These three list, alter and delete the start offsets of a share group. Partitions without a
    // start offset are left out. NON_EMPTY_GROUP means that the group has members.
    void list_share_offsets(ClientDone<ShareOffsets> done);
    void alter_share_offsets(const CommittedOffsets& offsets, ClientDone<void> done);
    void delete_share_offsets(const std::vector<std::string>& topics, ClientDone<void> done);

private:
    template <typename Request, typename... Others>
    void describe_with(ClientDone<GroupDescription> done);

    template <typename Out, typename Request>
    void ask(const Request& request, ClientDone<Out> done);

    Duration timeout_;
    Retries retries_;
    CoordinatorLink link_;
};

}  // namespace glasslog::client
