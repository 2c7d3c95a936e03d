#pragma once

// ReplicaFetcher copies the partitions of this reactor from one leader. It sends one Fetch request
// after the other, in a fetch session (KIP-227): each request names only the partitions whose
// position has changed. The leader answers when it has new records. If a partition is added while a
// request waits there, the next request is sent at once, which ends the wait (rpc/server.hpp).

#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/replication/fetch/throttle.hpp"
#include "core/replication/replica.hpp"
#include "core/rpc/client.hpp"
#include "core/runtime/gate.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

namespace glasslog::replication {

class RemoteReads;
struct LeaderTiers;

// The throttle limits the partitions that their topics list.
struct FetcherServices {
    Throttle& throttle;
    RemoteReads& remote;
};

class ReplicaFetcher {
public:
    // Says where the leader is, and who fetches.
    struct Peers {
        NodeId leader;
        runtime::Endpoint endpoint;
        NodeId self;
        BrokerEpoch epoch;  // the epoch of this broker
        Uuid incarnation;   // the incarnation of this broker
        std::string cluster_id;
    };

    // `find` returns the replica of a partition, or nullptr.
    ReplicaFetcher(const runtime::Runtime& runtime,
                   Peers peers,
                   const FetcherOptions& options,
                   FetcherServices services,
                   UniqueFunction<Replica*(const PartitionId&)> find);
    ~ReplicaFetcher();

    const Peers& peers() const { return peers_; }

    // Begins to fetch the partition, or looks at its replica again after a change.
    void update(const PartitionId& id);
    void remove(const PartitionId& id);

    bool is_idle() const { return partitions_.empty(); }

    // When the first Fetch after the leader's last response was sent; never() without such a Fetch.
    Instant unanswered_since() const { return unanswered_since_; }

private:
    // What the leader knows about a partition.
    struct Position {
        Requested requested;
        LeaderEpoch last_epoch = no_leader_epoch;
        Offset log_start;

        friend bool operator==(const Position&, const Position&) = default;
    };

    struct Followed {
        std::optional<Position> sent;          // with the last request; empty: not in the session
        std::optional<Position> confirmed;     // with the last request that was answered
        bool is_busy = false;                  // writes, or asks for the range of the leader's log
        LeaderEpoch fenced = no_leader_epoch;  // rejected by the leader: wait for a newer one
        Instant not_before;
        std::uint32_t failure_count = 0;
    };

    struct Sent {
        std::uint64_t session = 0;  // number of the local session
        std::map<PartitionId, Position> positions;
    };

    using Listed = std::optional<log::EpochStart>;  // an offset of the leader, and its epoch
    using Answer = Expected<rpc::Answered<protocol::FetchResponse>, rpc::RpcError>;

    void pump_soon();
    void pump();
    std::optional<Position> position_of(const PartitionId& id, const Followed& followed);
    bool add_changes(protocol::FetchRequest& request, Sent& sent);
    void send(protocol::FetchRequest request, Sent sent);
    void answered(const Answer& answer);
    void restart_session(Duration wait);
    void take(const PartitionId& id, const protocol::FetchResponse::Partition& answer);
    void replicate(const PartitionId& id,
                   Replica& replica,
                   const protocol::FetchResponse::Partition& answer);
    void reject(const PartitionId& id, const Replica& replica, const std::string& why);
    void written(const PartitionId& id, std::uint64_t round);
    void stop_awaiting_writes();
    void ask_range(const PartitionId& id, const Requested& requested);
    void start_from_store(const PartitionId& id, const Requested& requested);
    void read_history(const PartitionId& id, const Requested& requested, const LeaderTiers& leader);
    Replica* resume(const PartitionId& id, const std::optional<std::string>& problem);
    void ask_offset(const PartitionId& id,
                    std::int64_t timestamp,
                    UniqueFunction<void(Listed)> done);
    void back_off(const PartitionId& id, const std::string& why);
    bool is_slowed(const Replica& replica) const;
    void wake_at(Instant when);

    const runtime::Runtime& runtime_;
    Peers peers_;
    const FetcherOptions& options_;
    FetcherServices services_;
    UniqueFunction<Replica*(const PartitionId&)> find_;
    std::map<PartitionId, Followed> partitions_;
    std::set<PartitionId> changed_;    // to be compared with what the leader knows
    std::set<PartitionId> forgotten_;  // to be removed from the session

    std::unique_ptr<rpc::Client> client_;
    std::deque<Sent> sent_;             // unanswered requests
    std::uint64_t session_number_ = 1;  // raised when a session ends
    std::int32_t session_id_ = 0;       // 0: none
    std::int32_t session_epoch_ = 0;    // for the next request
    bool is_session_refused_ = false;   // the leader has no room for sessions
    std::vector<PartitionId> writing_;  // partitions that write the last response
    std::size_t writing_count_ = 0;     // those of them that have not finished
    std::uint64_t write_round_ = 0;     // raised when the next request stops waiting for them
    runtime::Timer write_timer_;
    Instant not_before_;  // after a failed request
    Instant unanswered_since_ = Instant::never();
    std::uint32_t failure_count_ = 0;
    bool is_pump_posted_ = false;
    runtime::Timer wake_timer_;
    Instant wake_at_ = Instant::never();
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
