#pragma once

// StateCheck: keeps a new session from getting records until the stored state is known to be the
// one that the leader of the partition has loaded.
//
// Suppose that the last member of a group is expelled, but its connection stays open, so the leader
// keeps its SharePartition, which is at offset 100. An operator resets the empty group to offset 0,
// and starts a new member. That member must get record 0, not record 100. The share coordinator
// would fence the leader only at its next write, so the leader queries it for each new session. The
// test `TheSessionOfAFormerMemberDoesNotDefeatAReset` checks it.

#include "core/coordinator/share/machine/share_partition.hpp"
#include "core/coordinator/share/machine/state_coordinator.hpp"

#include <map>

namespace glasslog::coordinator::share {

class StateCheck {
public:
    StateCheck() = default;

    // `state_epoch` is the one that the leader has loaded.
    StateCheck(std::int32_t state_epoch, ShareMistake mistake)
        : state_epoch_(state_epoch), mistake_(mistake) {}

    // Holds the session back until a query succeeds that is sent after this call. Returns true if
    // the driver must send one now; otherwise one is in flight, or is about to be repeated.
    bool hold(SessionId session);

    void end_session(SessionId session) { awaited_by_.erase(session); }

    // The driver sends a query, also to repeat one that has failed. Only one may be in flight.
    void on_sent() { ++sent_; }

    // Takes the successful response. Returns false if the leader's state is obsolete.
    bool on_summary(const StateResult& stored);

    // True while a query is needed that has not succeeded yet.
    bool is_due() const { return awaited_ > passed_; }

    bool is_held(SessionId session) const;

private:
    std::int32_t state_epoch_ = -1;
    ShareMistake mistake_ = ShareMistake::none;

    // Queries are numbered from 1.
    std::uint64_t sent_ = 0;
    std::uint64_t passed_ = 0;
    std::uint64_t awaited_ = 0;  // the highest that any session has waited for
    std::map<SessionId, std::uint64_t> awaited_by_;
};

}  // namespace glasslog::coordinator::share
