#pragma once

// A member's side of the consumer protocol: ConsumerGroupHeartbeat joins, receives assignments,
// acknowledges revocations and leaves. Sources: KIP-848, 1082.

#include "core/client/group/membership.hpp"
#include "core/protocol/messages/groups/consumer_group_heartbeat.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace glasslog::client {

class ConsumerProtocol {
public:
    explicit ConsumerProtocol(Membership& membership)
        : group_(membership), state_(membership.state) {}

    void advance(Joining joining);

    // Prepares the next join of a removed member, which keeps its member id.
    void reset();

private:
    using Request = protocol::ConsumerGroupHeartbeatRequest;
    using Response = Expected<protocol::ConsumerGroupHeartbeatResponse, ClientError>;
    using PartitionsById = std::map<Uuid, std::set<PartitionIndex>>;

    Request request_with(std::int32_t epoch) const;
    void heartbeat();
    void answered(const Response& response);
    void resolve_names();
    void leave();

    Membership& group_;
    MemberState& state_;
    bool is_waiting_ = false;  // a request is in flight
    Instant not_before_;
    Instant heartbeat_at_;
    std::uint64_t metadata_version_ = 0;
    std::optional<Subscription> sent_;  // empty: the next heartbeat has all fields

    PartitionsById assigned_;
    std::map<Uuid, std::string> names_;  // the name of each topic in assigned_

    // What heartbeats report as owned: assigned_, and earlier assignments until they are revoked.
    // It includes partitions that the application has yet to take, since it may do so at any time.
    PartitionsById held_;

    runtime::Gate gate_;
};

}  // namespace glasslog::client
