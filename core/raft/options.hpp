#pragma once

// Constructor arguments of the Raft machine: configuration, and the state found on the disk.

#include "core/config/settings/controllers.hpp"
#include "core/config/settings/internal.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/raft/machine/quorum.hpp"
#include "core/raft/rules.hpp"
#include "core/raft/types.hpp"

namespace glasslog::raft {

// The timeouts of elections and of requests within the quorum.
struct Timing {
    // The actual timeout is random between this value and twice this value.
    Duration election_timeout = settings::controller_quorum_election_timeout.default_value;
    Duration fetch_timeout = settings::controller_quorum_fetch_timeout.default_value;
    Duration request_timeout = settings::controller_quorum_request_timeout.default_value;
    Duration retry_backoff = settings::controller_quorum_retry_backoff.default_value;
    Duration election_backoff_max = settings::controller_quorum_election_backoff_max.default_value;
    Duration fetch_wait_max = Duration::milliseconds(500);
    // After event Refused, a follower starts an election after a random delay of at most this time.
    // Zero: as in Kafka, it waits for the fetch timeout.
    Duration fast_election_delay_max = settings::glasslog_quorum_fast_election.default_value;
    Duration change_voter_timeout = Duration::milliseconds(30'000);
    Duration observer_session = settings::glasslog_quorum_observer_session.default_value;
};

struct Limits {
    std::size_t parked_max = 1'000;      // waiting fetches; also the limit of waiting reads
    std::size_t observers_max = 10'000;  // tracked by the leader
};

struct Options {
    ReplicaKey self;
    // True for a controller. A broker is always an observer.
    bool can_vote = true;
    std::vector<Endpoint> endpoints;  // this node's controller listeners
    KraftRange kraft_version{0, 1};
    std::size_t bootstrap_server_count = 0;  // see Send::to
    bool joins_by_itself = false;            // controller.quorum.auto.join.enable
    Timing timing;
    Limits limits;
    Rules rules;
    std::uint64_t seed = 0;  // for random timeouts; it differs after each restart
};

// The end of a lost tail whose length nobody knows.
inline constexpr Offset unknown_end{INT64_MAX};

// Damage, or an emptied directory, has taken records that this node may have acknowledged.
struct Loss {
    LogTail tail;  // the log was at most this up to date
    // The other voter, if the quorum has had exactly two since a committed record.
    NodeId partner = no_node;
    // The records below it were committed, so a partner without them has lost records, too.
    Offset committed_end{0};

    friend bool operator==(const Loss&, const Loss&) = default;
};

// State found on the disk. voters: first the voters of the snapshot or the configuration, then each
// voter set in the log.
struct Opened {
    QuorumState quorum;
    Offset log_start{0};
    Offset log_end{0};
    log::EpochCache epochs;
    std::optional<SnapshotId> snapshot;  // the newest
    std::vector<VotersAt> voters;
    std::optional<Loss> loss = {};
    bool is_empty = false;  // no epoch and no record: the node is new, or has forgotten everything
};

}  // namespace glasslog::raft
