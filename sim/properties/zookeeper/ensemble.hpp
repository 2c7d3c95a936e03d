#pragma once

// Decides the properties of an ensemble and its sessions, which sim/specification/zookeeper.hpp
// states. A result describes a violation, and is empty while the property holds.

#include "core/base/time.hpp"
#include "core/zookeeper/tree/tree.hpp"
#include "sim/properties/zookeeper/tree_model.hpp"

namespace glasslog::sim::zk {

// --- history-contiguous

std::optional<std::string> history_contiguous(Zxid previous, Zxid next);

// --- replies-match-model

// Compares errors, sequence numbers, data, every field of the Stat, and every part of a multi.
std::optional<std::string> replies_match_model(const Request& request,
                                               const Reply& actual,
                                               const Reply& expected);

// --- ephemeral-iff-session

// actual: the ephemeral znodes in the tree of a server that has applied `at`.
std::optional<std::string> ephemeral_iff_session(const TreeModel& model,
                                                 Zxid at,
                                                 const Ephemerals& actual);

// A client with the right password has received the answer to its attempt to resume `session`.
// requested_at: the newest transaction when it sent the request.
std::optional<std::string> resumed_iff_open(const TreeModel& model,
                                            SessionId session,
                                            Zxid requested_at,
                                            const zookeeper::ConnectResponse& response);

// A client that receives replies believes that its ephemeral znodes exist.
std::optional<std::string> served_while_open(const TreeModel& model,
                                             SessionId session,
                                             const Reply& reply);

// --- session-monotonic

// Watches one session.
class SessionMonotonic {
public:
    std::optional<std::string> see_reply(const Reply& reply);

    // The write with this xid is committed. Clients number their requests in increasing order.
    std::optional<std::string> see_committed(std::int32_t xid);

private:
    Zxid seen_;
    std::int32_t committed_xid_ = 0;
};

// --- no-early-expiry

// Without this rule, a fail-over would end the sessions of running clients.
// All times are those of the current leader.
class NoEarlyExpiry {
public:
    void see_leader(Instant now);

    void see_active(SessionId session, Instant now) { last_active_[session] = now; }

    std::optional<std::string> see_expiry(SessionId session, Instant now, Duration timeout) const;

private:
    Instant leads_since_;
    std::map<SessionId, Instant> last_active_;
};

// --- the input of the model

// `tree` has just applied the command. If the command has not taken a zxid, the result repeats an
// earlier one, and EnsembleChecks ignores it.
Transaction transaction_of(const zookeeper::Command& command,
                           const zookeeper::Stamp& stamp,
                           const zookeeper::TreeState& tree);

// Walks the tree, because its index of ephemeral znodes may be what is wrong.
Ephemerals ephemerals_of(const zookeeper::TreeState& tree);

// For trees-equal. It omits what changes without a zxid: the connections of sessions, and the
// configuration.
std::uint64_t digest_of(const zookeeper::TreeState& tree);

}  // namespace glasslog::sim::zk
