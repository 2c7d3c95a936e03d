#pragma once

// A fetch session belongs to the broker, and a consumer may continue it on any connection. It stays
// on the reactor that has opened it, its home, which its id names. A Fetch that arrives on another
// reactor visits the home before it reads, and again before it responds.

#include "core/broker/call.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/replication/requests.hpp"

namespace glasslog::broker {

class Reactor;

// A positive id whose home is this reactor. It is random, so that a consumer that continues its
// session after a restart of the broker does not meet the session of another.
std::int32_t draw_session_id(const runtime::Runtime& runtime);

using ReadPartitions = void (*)(Reactor&, Call<protocol::FetchRequest>&&);

// Begins, continues or ends the session of the request. Then responds with the error of the
// session, or calls `read` with the partitions to read (ConsumerSessions::expand).
void expand_in_session(Reactor& reactor, Call<protocol::FetchRequest>&& call, ReadPartitions read);

// Responds with the partitions that have changed, or with all if the request has no session.
void answer_in_session(Reactor& reactor,
                       Call<protocol::FetchRequest>&& call,
                       protocol::FetchResponse&& response);

// Since KIP-392 a consumer may also read from a follower.
replication::Reader reader_of(Reactor& reactor, const Call<protocol::FetchRequest>& call);

// Lets the replicas of this reactor wake the idle partitions of all sessions. Called once.
void connect_idle_watches(Reactor& reactor);

// Wakes the idle partitions of this reactor's sessions if the ACLs have changed.
void review_sessions(Reactor& reactor, const metadata::Image& before);

// Ends the session that the request names, if it has one.
void end_session(Reactor& reactor, const Call<protocol::FetchRequest>& call);

}  // namespace glasslog::broker
