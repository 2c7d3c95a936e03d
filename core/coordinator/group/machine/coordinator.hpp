#pragma once

// Coordinator: the machine for the groups of one partition of __consumer_offsets. It divides
// partitions among the members of each group, and stores the offsets that they commit.
//
// Each step concerns one group. It returns records, which are appended as one batch, and replies,
// which are sent when the log is committed up to its end. The records are already applied; if the
// log refuses them, roll_back() undoes them.
//
// Whatever the protocol, a partition changes hands in these steps (a share group has no owners):
//
//            assigned            the target or the            the owner lets go,
//            in an epoch         generation is to change      leaves or is expelled
//   free ─────────────> owned ──────────────────────> revoking ───────────────────> free
//                         └────────── the owner leaves or is expelled ───────────────^
//
// Its offset has these states, beside which an open transaction can have a pending one:
//
//            OffsetCommit, or the commit marker of a pending offset
//   none ───────────────────────────────────────────────────────────> committed
//     ^────────── it expires, or it or its topic is deleted ──────────────┘
//
// A group has one of four types. The file of each type has its own states and argument:
//
//                       ┌<──> consumer   consumer_group.cpp, migration.cpp
//   (absent) ──> classic┤
//       │               └<──> streams    streams_group.cpp; converts only while empty
//       └─────> share                    share_group.cpp, share_topics.cpp
//
// An absent group counts as an empty classic one (classic_rebalance.cpp). Three things must never
// happen:
// - Two members own a partition at once, except in a share group. A partition moves only after its
//   owner has let go or was expelled (continue_rebalance, reconcile, reconcile_tasks).
// - An expelled member, which may only have been paused, overwrites the offsets of its successor. A
//   commit must name a current member and a valid epoch (check_committer, check_producer).
// - A client acts on an offset or an assignment that a fail-over takes back. Both are written
//   (Step::write) before the reply, and the shard holds the reply until they are committed.
//
// Sources: KIP-345, KIP-394, KIP-447, KIP-848; docs/explanation/groups.md.

#include "core/base/tenants.hpp"
#include "core/coordinator/group/machine/group.hpp"
#include "core/coordinator/group/machine/options.hpp"
#include "core/coordinator/group/machine/requests.hpp"
#include "core/metadata/image/image.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/transaction.hpp"

namespace glasslog::metadata {
class Authorizer;
}

namespace glasslog::coordinator {

// What a step reads besides the state.
struct Context {
    Instant now;
    WallTime wall;
    const metadata::Image& image;
    std::uint64_t topics_version = 0;  // changes with the topics, their sizes, and the ACLs
    Uuid random;                       // for the id of a new member
    bool is_reactor_full = false;      // the tenant may not grow in its partitions together
    const metadata::Authorizer* authorizer = nullptr;  // null: everybody may see every topic
};

struct Reply {
    Token token;
    Response response;
};

using GroupEvent = std::variant<trace::kinds::GroupChanged,
                                trace::kinds::GroupLoaded,
                                trace::kinds::MemberJoined,
                                trace::kinds::MemberAssigned,
                                trace::kinds::MemberRemoved,
                                trace::kinds::OffsetCommitted,
                                trace::kinds::OffsetPending,
                                trace::kinds::CommitRefused>;

struct Outcome {
    std::string group;  // to which the records belong
    std::vector<Record> records;
    std::vector<Reply> replies;
    std::vector<GroupEvent> events;  // for the trace, if the records are appended
    bool has_hit_limit = false;      // something was refused for lack of memory
};

struct State {
    std::map<std::string, Group> groups;
    Deadlines<std::string> timers;       // the earliest of each group
    std::set<std::string> with_pending;  // the groups that have offsets of open transactions
    TenantLedger memory;                 // in bytes; an estimate

    // The highest epoch of any share group. A new group continues from it. Otherwise
    // a leader that still has the state of a deleted group with that name would have the higher
    // state epoch, and its next write would make the new group skip records. The test
    // `AGroupWithTheNameOfADeletedOneHasHigherStateEpochs` checks it. The tombstone of a group
    // keeps it for the next coordinator.
    std::int32_t share_epoch = 1;
};

struct Step;

// True if handling the request may use Context::random.
bool may_need_member_id(const Request& request);

class Coordinator {
public:
    explicit Coordinator(Options options) : options_(std::move(options)) {}

    // Takes over a group from the log, and returns only events. Its members get a whole session
    // timeout, because their last heartbeats went to the previous coordinator. Any of its rows may
    // be missing.
    Outcome load(const std::string& id, StoredGroup stored, const Context& context);

    // Takes over the highest epoch of the deleted share groups.
    void load_share_epoch(std::int32_t epoch);

    // Every request gets one reply; that of JoinGroup or SyncGroup can come in a later step.
    Outcome handle(const Request& request, Token token, const Context& context);

    // Applies a marker that the log has accepted, and returns only events. For a CompleteOffsets,
    // handle() only replies.
    Outcome complete(const CompleteOffsets& marker, const Context& context);

    // Handles one timer that is due.
    Outcome on_timer(const Context& context);

    // Undoes the records of the last step, whose replies must be replaced by errors. A classic
    // group begins a rebalance. Returns no records, and first those of the `refused` events of that
    // step which stay true.
    Outcome roll_back(const Context& context, std::vector<GroupEvent> refused = {});

    // Makes the next calls of on_timer() delete the offsets of topics that no longer exist.
    void on_topics_deleted(Instant now);

    Instant wake_at() const { return state_.timers.next(); }

    const State& state() const { return state_; }

private:
    Step begin_step(const std::string& id, const Context& context, const Client& client = {});
    Outcome finish_step(Step& step);

    Options options_;
    State state_;
    std::string last_group_;
    std::vector<Record> undo_;  // undoes the last step if applied in reverse order
};

// Both return the name of a violated invariant, or nullopt. `before` and `after` must not have a
// roll_back() between them. The unit tests call them after every step; the simulator does not.
std::optional<std::string_view> check_invariants(const State& state);
std::optional<std::string_view> check_step(const State& before, const State& after);

}  // namespace glasslog::coordinator
