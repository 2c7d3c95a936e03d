#pragma once

// Says for each kind of request whether a server has a reason not to respond yet. A client hides a
// lost response by its timeout and a retry, so only the server's side shows it.

#include "sim/checkers/servers/exchange.hpp"

namespace glasslog::sim::servers {

// The oldest request of a connection.
struct Unanswered {
    const ServerView& server;
    const ServerLine& line;
    const FetchSession& session;
    const Asked& asked;
    Duration waited;  // since it became the oldest, or since the server was last slowed down
};

// The server responds from its memory or its disk.
bool never_waits(const Unanswered& request);

// A voter saves its epoch and vote before it responds, which a full disk delays.
bool waits_for_room(const Unanswered& request);

// A coordinator waits until its records are committed.
bool waits_for_coordinator_log(const Unanswered& request);

// AddOffsetsToTxn also waits for the creation of __consumer_offsets.
bool add_offsets_waits(const Unanswered& request);

// The end of a transaction also waits for a new producer id, if it uses up the epochs.
bool end_transaction_waits(const Unanswered& request);

// A controller waits for its quorum, for as long as it is the active one.
bool waits_for_quorum(const Unanswered& request);

// A search in a tiered log waits for the store and its metadata.
bool list_offsets_waits(const Unanswered& request);

// A marker waits until it is committed.
bool markers_wait(const Unanswered& request);

// These wait for the other members, for as long as the broker coordinates the group.
bool join_waits(const Unanswered& request);
bool sync_waits(const Unanswered& request);

// These wait for replicas or for records, but not beyond the time that the request names.
bool produce_waits(const Unanswered& request);
bool delete_records_waits(const Unanswered& request);
bool fetch_waits(const Unanswered& request);
bool share_fetch_waits(const Unanswered& request);

// Returns how long the rare path slow-lookup can delay the response.
Duration lookup_pauses_max(const Unanswered& request);

}  // namespace glasslog::sim::servers
