#pragma once

// A direct world: Raft machines that exchange typed messages, without bytes, files or a scheduler.
// Every change is caused by a Command. The world executes the effects of a machine like the driver,
// in the order of docs/explanation/architecture.md. Changes of the log and of quorum-state are
// visible at once, but survive a crash only after a sync, which is a separate command. Messages
// that must wait for the sync are sent then, or dropped if a truncation removes the records that
// they depend on.
//
// A world can be copied, to continue the same run in different ways.

#include "core/raft/machine/raft.hpp"
#include "sim/direct/raft/command.hpp"
#include "sim/direct/raft/coverage.hpp"
#include "sim/direct/raft/node_disk.hpp"
#include "sim/mistakes/planted_rules.hpp"
#include "sim/properties/quorum.hpp"
#include "sim/specification/catalogue.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace glasslog::sim::kraft {

inline constexpr std::size_t nodes_max = 12;

struct WorldOptions {
    int voters = 3;
    int spares = 0;     // controllers that are not voters at the start
    int observers = 0;  // brokers
    std::int16_t kraft_version = 1;
    bool has_endpoints = true;
    bool joins_by_itself = false;
    bool begins_asking = false;         // otherwise the nodes have already found that all are new
    std::uint32_t snapshot_chunks = 2;  // requests needed to fetch a snapshot
    bool is_checked = true;             // check local_sanity after every step
    raft::Timing timing;
    PlantedRules rules;
    std::uint64_t seed = 1;
    PropertySet watched;

    int nodes() const { return voters + spares + observers; }
};

// A message in flight. `due` is the time at which the Pacer delivers it; the world ignores it.
struct Flight {
    MessageName name;
    std::uint32_t body = 0;         // an index into World::bodies_
    std::uint32_t sender_life = 0;  // number of restarts of the sender
    std::uint32_t target_life = 0;  // for a response, the restarts of the node that asked
    Instant due;
};

// `fold` is the hash of the state machine, and `chain` that of the log below the snapshot's end.
struct Snapshot {
    raft::SnapshotId id;
    std::uint64_t fold = 0;
    std::uint64_t chain = 0;
    raft::VotersAt voters;
};

// A sync, or the installation of a snapshot, that is not complete yet; and the messages that wait
// for it.
struct PendingSync {
    NodeDisk::Point point;
    Offset upto;
    Offset appended_end = no_offset;  // the end of what the same step has appended, if anything
    std::vector<raft::Send> sends;
    std::vector<raft::Reply> replies;
    std::optional<Snapshot> installs;
    Instant due;  // as in Flight
};

struct Node {
    NodeId id;
    raft::ReplicaKey key;
    bool can_vote = true;
    std::optional<raft::Raft> machine;  // while it runs
    bool is_paused = false;
    std::uint32_t life = 0;
    std::uint32_t wipes = 0;
    Instant clock;
    Instant wake_at = Instant::never();
    NodeDisk disk;
    bool may_have_forgotten = false;  // with an empty disk, it asks the others
    NodeDisk lost_disk;               // the disk before the last `wipe` or `empty`
    Uuid lost_directory;
    raft::VotersAt configured;  // in its configuration files
    std::vector<PendingSync> pending;
    std::vector<Snapshot> snapshots;  // durable, at most the last two
    std::int64_t partial = 0;         // bytes of the snapshot that is being fetched
    Offset applied{0};
    std::uint64_t fold = 0;  // hash of the state machine at `applied`
    VisibleState visible;

    bool is_up() const { return machine.has_value(); }

    bool can_run() const { return machine.has_value() && !is_paused; }

    const raft::State& state() const { return machine->state(); }
};

class World {
public:
    explicit World(const WorldOptions& options);

    // Returns false if the command does not apply. Verbs from `run` on are for Pacer::apply().
    bool apply(const Command& command);

    // Like apply() with the verb deliver, for the message with this index in flights().
    bool deliver(std::size_t flight, Instant at);

    const WorldOptions& options() const { return options_; }

    std::span<const Node> nodes() const { return nodes_; }

    Node& node(std::size_t number) { return nodes_[number - 1]; }  // from 1

    const Node& node(std::size_t number) const { return nodes_[number - 1]; }

    std::vector<Flight>& flights() { return flights_; }

    const std::vector<Flight>& flights() const { return flights_; }

    bool is_cut(std::size_t from, std::size_t to) const {
        return (cuts_[from - 1] & 1U << (to - 1)) != 0;
    }

    // Returns the number of the leader with the highest epoch, or 0 if no node leads.
    std::size_t leader() const;

    // False if a majority might find only empty logs after the command `empty`, and so found a new
    // cluster; or if some voter may be the only one.
    bool can_lose_a_disk() const;

    const std::optional<Finding>& finding() const { return finding_; }

    // Records the first violation of a watched property.
    void note(const Property& property, std::optional<std::string>&& violation) {
        if (!violation || finding_ || !options_.watched.contains(property)) return;
        finding_ = Finding{&property, std::move(*violation), steps_};
    }

    const CommittedPrefix& committed() const { return committed_; }

    std::uint64_t steps() const { return steps_; }

    const FaultEffects& fault_effects() const { return fault_effects_; }

    FaultEffects& fault_effects() { return fault_effects_; }

    const Coverage& coverage() const { return coverage_; }

    // Returns a hash of the results of all steps, which is equal for equal runs.
    std::uint64_t digest() const { return digest_.value(); }

    // Returns a hash of everything that determines the future (world_fingerprint.cpp).
    std::uint64_t fingerprint() const;

private:
    struct Body {
        std::variant<raft::Request, raft::Response> content;
        raft::RequestId id;
        std::optional<Snapshot> snapshot;  // what a FetchSnapshot response carries
    };

    // --- world.cpp: commands
    bool apply_to_message(const Command& command);
    bool apply_to_node(Node& node, const Command& command);
    std::optional<std::size_t> find(const MessageName& name) const;
    Body& take(std::size_t flight);
    bool tick(Node& node, Instant at);
    bool complete_sync(Node& node, Instant at);
    bool crash(Node& node, NodeDisk::Kept kept);
    bool start(Node& node, Instant at);
    bool wipe(Node& node);
    bool empty(Node& node);
    bool refuse(Node& node, const Command& command);
    bool reset(Node& node, const Command& command);
    bool request_voter_change(Node& node, const Command& command);
    bool take_snapshot(Node& node);
    bool set_cut(const Command& command);
    raft::Opened open(const Node& node) const;

    // --- world_effects.cpp: one step and its effects
    void step(Node& node, const raft::Event& event);
    bool change_log(Node& node, const raft::Effects& effects, const raft::Event& event);
    LoggedBatch batch_of(const Node& node, const raft::Append& append, const raft::Event& event);
    void truncate(Node& node, Offset to);
    static void drop_waiting(Node& node, Offset to);
    static void queue_sync(Node& node, raft::Effects& effects);
    void send(Node& node, raft::Send&& send);
    void reply(Node& node, raft::Reply&& reply);
    void answer(Node& node,
                raft::RequestToken packed,
                raft::Response&& response,
                std::optional<Snapshot>&& snapshot);
    void reply_from_log(Node& node, raft::ReplyFromLog& reply);
    void reply_from_snapshot(Node& node, raft::ReplyFromSnapshot& reply);
    void write_snapshot(Node& node, const raft::WriteSnapshot& write);
    void install(Node& node, const Snapshot& snapshot);
    void apply_records(Node& node, Offset upto);
    Body& put(Flight flight);
    std::uint32_t config_of(const std::optional<raft::VoterSet>& voters,
                            std::optional<std::int16_t> kraft_version);
    raft::Batch batch_from(const LoggedBatch& logged) const;

    // --- world_checks.cpp
    void check_vote(const Node& node, LeaderEpoch epoch, NodeId candidate);
    void check_durable_vote(const Node& node);
    void check_leader(const Node& node);
    void check_high_watermark(const Node& node, const raft::Mark& before);
    void check_voters(const Node& node);
    void check_added_voter(const Node& leader, const raft::Voter& voter);
    void check_step(Node& node, const raft::Mark& before, const raft::Effects& effects);
    VoterMask mask_of(const raft::VoterSet& voters) const;
    ConfigHolder holder(const Node& node) const;

    struct Config {
        std::optional<raft::VoterSet> voters;
        std::optional<std::int16_t> kraft_version;
    };

    WorldOptions options_;
    std::vector<Node> nodes_;
    std::vector<Flight> flights_;  // oldest first
    std::vector<Body> bodies_;
    std::vector<std::uint32_t> free_bodies_;
    std::array<std::uint32_t, nodes_max> cuts_{};  // for each sender, a bit per receiver
    std::vector<std::uint32_t> sent_;              // counts messages by link and kind
    std::vector<Offset> reads_;         // by operation: committed end when the read began
    std::vector<Config> configs_;       // index: LoggedBatch::config - 1
    std::optional<Snapshot> arriving_;  // in the response being delivered
    std::uint64_t operations_ = 0;      // number of client requests
    std::uint64_t steps_ = 0;
    std::optional<Finding> finding_;
    CommittedPrefix committed_;
    ElectionSafety elections_;
    NeverTwoLeadersInSameEpoch beliefs_;
    VoteOnce votes_;
    VoteOnce sent_votes_;  // outlasts the command `empty`
    LogMatching logs_;
    EpochOffsetUnique sent_batches_;
    FaultEffects fault_effects_{};
    Coverage coverage_;
    StableHash digest_;
};

}  // namespace glasslog::sim::kraft
