#pragma once

// What the parts of a group consumer share. Each part has a function advance(), which sends the
// requests that are due. Responses only change the state and call wake(); the next task then
// advances all parts. So no part calls another from within a callback.

#include "core/base/text/pattern.hpp"
#include "core/client/group/coordinator_link.hpp"
#include "core/client/group/group_config.hpp"
#include "core/runtime/gate.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace glasslog::client {

enum class Standing : std::uint8_t {
    active,    // in the group, or about to join
    leaving,   // the protocol notifies the coordinator, then the member is `removed`
    removed,   // the next poll reports the partitions as lost, and joins again
    replaced,  // by another process with the same instance id; final
};

// A member joins only while the application polls, and no commit is under way.
enum class Joining : std::uint8_t { allowed, deferred };

struct MemberState {
    Standing standing = Standing::active;
    std::string member_id;
    std::int32_t generation = -1;      // stays after the removal, so that late commits are rejected
    PartitionSet target;               // what the protocol wants the application to own
    PartitionSet owned;                // what the application owns; follows `target` during polls
    bool needs_join = false;           // classic protocol: a rebalance waits for this member
    bool is_joining = false;           // from JoinGroup to the response to SyncGroup
    std::optional<ClientError> error;  // for the next poll
    std::optional<ClientError> last_failure;
};

class Membership {
public:
    // advance_all: runs all parts.
    Membership(const runtime::Runtime& runtime,
               const ClusterConfig& cluster_config,
               GroupConfig group_config,
               UniqueFunction<void()> advance_all);

    void wake();

    // If `when` is in the future, arranges a wake() at that time.
    bool is_due(Instant when);

    // Handles an error that is common to all requests: updates the standing, or stores the error
    // for the application. Returns the time for the next attempt.
    Instant fail(const ClientError& error);

    // Updates the standing if the error means that the member is not in the group.
    void notice_removal(const ClientError& error);

    // Handles the response to a request to leave. Returns the time for the next attempt.
    Instant finish_leaving(const Expected<void, ClientError>& result);

    void subscribe(Subscription wanted);

    // Refreshes the metadata when it is due.
    void advance();
    void refresh(ClientDone<void> done);

    // Requests metadata as soon as the last response has this age.
    void limit_metadata_age(Duration age);

    Instant now() const { return cluster.runtime().clock.now(); }

    // The timeout for requests that the coordinator answers without waiting for other members.
    Duration short_timeout() const { return cluster.config().request_timeout; }

    const Subscription& subscription() const { return subscription_; }

    // The named topics, and the known ones that match the pattern.
    std::set<std::string> subscribed_topics() const;

    // Counts successful refreshes, of which each new subscription causes one.
    std::uint64_t metadata_version() const { return metadata_version_; }

    const GroupConfig config;
    const Duration request_timeout;
    Cluster cluster;  // separate from the fetcher's, whose long polls would delay requests
    CoordinatorLink link;
    MemberState state;

private:
    UniqueFunction<void()> advance_;
    Subscription subscription_;
    std::optional<Pattern> pattern_;
    std::uint64_t metadata_version_ = 0;
    bool is_refreshing_ = false;
    Instant refreshed_at_;
    Instant refresh_at_ = Instant::never();
    std::size_t leave_attempt_count_ = 0;

    bool is_wake_posted_ = false;
    Instant wake_at_ = Instant::never();
    runtime::Timer timer_;
    runtime::Gate gate_;
};

// How often a member repeats a request whose failure someone else has to fix, such as a missing
// topic or a full group.
inline constexpr Duration slow_retry_interval = Duration::seconds(1);

// Converts a duration to the milliseconds in a field of a request.
std::int32_t wire_milliseconds(Duration duration);

}  // namespace glasslog::client
