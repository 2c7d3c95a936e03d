#pragma once

// A fetch session belongs to the broker, and a consumer may continue it on any connection. It stays
// on the reactor that has opened it, its home, which its id names. A Fetch that arrives on another
// reactor visits the home before it reads, and again before it responds.

#include "core/broker/call.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"

namespace glasslog::broker {

class Reactor;

// A positive id whose home is this reactor. It is random, so that a consumer that continues its
// session after a restart of the broker does not meet the session of another.
std::int32_t draw_session_id(const runtime::Runtime& runtime);

using ReadPartitions = void (*)(Reactor&, Call<protocol::FetchRequest>&&);

// Begins, continues or ends the session of the request. Then responds with the error of the
// session, or calls `read` with all partitions in the request (ConsumerSessions::expand).
void expand_in_session(Reactor& reactor, Call<protocol::FetchRequest>&& call, ReadPartitions read);

// Responds with the partitions that have changed, or with all if the request has no session.
void answer_in_session(Reactor& reactor,
                       Call<protocol::FetchRequest>&& call,
                       protocol::FetchResponse&& response);

// Ends the session that the request names, if it has one.
void end_session(Reactor& reactor, const Call<protocol::FetchRequest>& call);

}  // namespace glasslog::broker
