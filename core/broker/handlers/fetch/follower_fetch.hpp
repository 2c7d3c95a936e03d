#pragma once

// Fetch requests of followers, with fetch sessions (KIP-227). The partitions of a session stay in
// the feeds of their reactors (core/replication/fetch/follower_feeds.hpp).

#include "core/broker/call.hpp"
#include "core/broker/handlers/fetch/follower_sessions.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"

namespace glasslog::broker {

class Reactor;

// The broker that fetches as a follower; negative for a consumer.
NodeId follower_of(const Call<protocol::FetchRequest>& call);

// Like follower_of, but the id of this broker if the named one is not registered, or cannot be the
// sender. No partition has its leader as a follower, so each one rejects such a Fetch.
NodeId verified_follower_of(Reactor& reactor, const Call<protocol::FetchRequest>& call);

// False for a consumer, also if it names a replica id.
bool is_from_broker(Reactor& reactor, const Call<protocol::FetchRequest>& call);

// The memory for the records of a Fetch. Waiting Produce requests do not reduce it for a follower,
// because they wait for its Fetch.
std::size_t answer_bytes_left(Reactor& reactor, const Call<protocol::FetchRequest>& call);

// Prepares a Fetch that may wait: frees the lists and long texts of the body, and stops counting
// its memory.
void release_request(Reactor& reactor, Call<protocol::FetchRequest>& call);

// Requires version 13 or later of Fetch.
void fetch_as_follower(Reactor& reactor, Call<protocol::FetchRequest> call);

// The waiting Fetch of the session gets its response now.
void interrupt_feeds(Reactor& reactor, const FollowerSession& session);

// Called when the connection has closed, or the follower has begun a new session.
void close_feeds(Reactor& reactor, const FollowerSession& session);

}  // namespace glasslog::broker
