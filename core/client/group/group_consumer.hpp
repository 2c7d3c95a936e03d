#pragma once

// Consumer that shares the partitions of its topics with the other members of a group, and starts
// at the offsets that the group has committed.

#include "core/base/expected.hpp"
#include "core/base/unique_function.hpp"
#include "core/client/consumer/consumer.hpp"
#include "core/client/group/group_config.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::client {

// Is called only while a poll() or close() is waiting, so never while the application processes
// records, and never with an empty set. Each function is optional.
struct RebalanceListener {
    // The partitions that were added. May call seek().
    UniqueFunction<void(const PartitionSet&)> assigned;

    // May call commit(): the member releases the partitions when all commits have completed.
    UniqueFunction<void(const PartitionSet&)> revoked;

    // The member was removed from the group; other members may have the partitions already.
    UniqueFunction<void(const PartitionSet&)> lost;
};

// A callback may call any function of the consumer, but must not destroy it. The destructor sends
// nothing: without close(), the coordinator removes the member after the session timeout.
class GroupConsumer {
public:
    GroupConsumer(const runtime::Runtime& runtime,
                  const ClusterConfig& cluster,
                  const GroupConfig& config,
                  RebalanceListener listener = {});
    ~GroupConsumer();
    GroupConsumer(const GroupConsumer&) = delete;
    GroupConsumer& operator=(const GroupConsumer&) = delete;

    // Replaces the subscription. The member joins during the next poll(), which also reports an
    // invalid pattern.
    void subscribe(Subscription subscription);

    // Like Consumer::poll. The call marks all records of earlier polls as processed: automatic
    // commits cover them. After an error the member tries again during the next poll, except after
    // FENCED_INSTANCE_ID, which means that another process has taken its instance id.
    void poll(std::size_t records_max,
              Duration timeout,
              ClientDone<std::vector<ConsumedRecord>> done);

    // Commits are sent one at a time, in the order of the calls, and retried for
    // ClusterConfig::request_timeout. `done` may be empty. Errors:
    //   UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, STALE_MEMBER_EPOCH   a partition is not ours now
    //   REBALANCE_IN_PROGRESS                                       poll, then commit again
    //   full                                                        queued_commit_count_max
    // An attempt without a response may have been stored, whichever error the last attempt has.
    void commit(const GroupOffsets& offsets, ClientDone<void> done);

    // Commits positions().
    void commit(ClientDone<void> done);

    // The argument of Producer::send_offsets, which commits the offsets in a transaction. Error:
    // ILLEGAL_GENERATION if a partition is not ours now.
    Expected<GroupCommit, ClientError> prepare_commit(const GroupOffsets& offsets) const;

    // Has no effect on a partition that is not assigned.
    void seek(const TopicPartition& partition, StartAt start);

    // Reads each of these partitions again from its committed offset, but not from below the given
    // one. Waits for transactions that have sent an offset.
    void seek_to_committed(const GroupOffsets& lowest);

    // Ends a waiting poll with Cause::closed, revokes all partitions and leaves the group; a static
    // member keeps its place until its session expires. Returns the error of the last automatic
    // commit. Call it once.
    void close(ClientDone<void> done);

    const PartitionSet& assignment() const;

    // Returns the position in each assigned partition whose start offset is known.
    GroupOffsets positions() const;

    // Empty before the first join.
    const std::string& member_id() const;

    // The generation (classic protocol) or the member epoch; -1 before a join, and after `lost`.
    std::int32_t generation() const;

    // Returns the last error of a request to join or to stay in the group, even if a retry has
    // succeeded.
    const std::optional<ClientError>& last_failure() const;

    // Gives access to high watermarks and counters.
    const Consumer& consumer() const;

private:
    class Member;
    std::unique_ptr<Member> member_;
};

}  // namespace glasslog::client
