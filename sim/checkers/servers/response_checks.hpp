#pragma once

// The checks of single APIs, which api_table.cpp assigns. A `note` function is called when the
// request arrives, and a `check` function when the response leaves. An `is_absurd` function is
// true for the requests that Kafka can answer with UNKNOWN_SERVER_ERROR.

#include "sim/checkers/servers/exchange.hpp"

namespace glasslog::sim::servers {

// --- partition_responses.cpp
bool is_absurd_produce(const Asked& asked);
bool is_absurd_listing(const Asked& asked);
void note_produce(ServerView& server, Asked& asked);
void check_produce(const Exchange& exchange);
void check_list_offsets(const Exchange& exchange);
void check_epoch_ends(const Exchange& exchange);
void check_delete_records(const Exchange& exchange);

// Complains about an error that sends a client elsewhere, although nothing was wrong with its
// request. It judges no other error. `current` is the leader epoch in the request, or -1.
Judgement judge_redirection(const Exchange& exchange,
                            const ReplicaMirror& mirror,
                            protocol::WireError error,
                            LeaderEpoch current);

// --- fetch_responses.cpp
bool is_absurd_fetch(const Asked& asked);
void check_fetch(const Exchange& exchange);

// --- metadata_responses.cpp
bool is_absurd_metadata(const Asked& asked);
void check_metadata(const Exchange& exchange);
void check_described_partitions(const Exchange& exchange);
void check_described_cluster(const Exchange& exchange);
void check_described_configs(const Exchange& exchange);
void check_find_coordinator(const Exchange& exchange);

// Checks the leader that a response suggests after an error, if it suggests one (KIP-951).
void check_leader_hint(const Exchange& exchange,
                       const NamedPartition& named,
                       NodeId leader,
                       LeaderEpoch epoch);

// --- controller_responses.cpp
void check_alter_partition(const Exchange& exchange);
void check_broker_registration(const Exchange& exchange);
void note_broker_heartbeat(ServerView& server, Asked& asked);
void check_broker_heartbeat(const Exchange& exchange);
void check_producer_id_block(const Exchange& exchange);
void check_create_topics(const Exchange& exchange);
void check_delete_topics(const Exchange& exchange);
void check_create_partitions(const Exchange& exchange);
void check_config_changes(const Exchange& exchange);
void check_reassignments(const Exchange& exchange);
void check_listed_reassignments(const Exchange& exchange);
void check_elections(const Exchange& exchange);
void check_create_acls(const Exchange& exchange);
void check_delete_acls(const Exchange& exchange);
void check_feature_updates(const Exchange& exchange);
void check_vote(const Exchange& exchange);

// --- group_responses.cpp
void note_offset_commit(ServerView& server, Asked& asked);
void check_offset_commit(const Exchange& exchange);
void note_pending_offsets(ServerView& server, Asked& asked);
void check_pending_offsets(const Exchange& exchange);
void check_offset_fetch(const Exchange& exchange);
void check_offset_delete(const Exchange& exchange);
void check_delete_groups(const Exchange& exchange);
void check_join_group(const Exchange& exchange);
void note_sync_group(ServerView& server, Asked& asked);
void check_sync_group(const Exchange& exchange);
void note_heartbeat(ServerView& server, Asked& asked);
void check_heartbeat(const Exchange& exchange);
void check_leave_group(const Exchange& exchange);
void check_described_groups(const Exchange& exchange);
void check_consumer_heartbeat(const Exchange& exchange);
void check_share_heartbeat(const Exchange& exchange);
void check_streams_heartbeat(const Exchange& exchange);
void check_described_consumers(const Exchange& exchange);
void check_described_workers(const Exchange& exchange);

// --- transaction_responses.cpp
void check_init_producer(const Exchange& exchange);
void check_add_partitions(const Exchange& exchange);
void check_add_offsets(const Exchange& exchange);
void check_end_transaction(const Exchange& exchange);
void check_markers(const Exchange& exchange);
void check_described_transactions(const Exchange& exchange);
void check_described_producers(const Exchange& exchange);

// --- share_responses.cpp
void check_share_fetch(const Exchange& exchange);
void check_share_acknowledge(const Exchange& exchange);
void check_share_state_read(const Exchange& exchange);
void check_share_state_write(const Exchange& exchange);

}  // namespace glasslog::sim::servers
