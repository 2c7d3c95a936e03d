// The steps of the laboratory on a Raft quorum. In each step, one node exchanges messages with its
// peers, and all other messages are lost. So there is no step for a cut or for a node that stays
// down: that is a node which takes part in nothing. Each node has its own clock, which advances
// only while the node waits for a timeout.

#include "sim/direct/exhibits/script_trace.hpp"
#include "sim/direct/exhibits/stage.hpp"
#include "sim/lab/machines.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

namespace glasslog::sim::lab {
namespace {

class QuorumMachines final : public Machines {
public:
    explicit QuorumMachines(const kraft::WorldOptions& options);

    std::unique_ptr<Machines> clone() const override {
        return std::make_unique<QuorumMachines>(*this);
    }

    std::string_view obstacle_to(const Step& step) const override;
    void take(const Step& step) override;
    void look(Cluster& cluster) const override;
    void add_hidden_state(StableHash& hash) const override;

    void add_clocks(StableHash& hash) const override {
        for (const kraft::Node& one : world_.nodes()) {
            const Instant timer = one.is_up() ? one.wake_at : one.clock;
            add_numbers(hash, {one.clock.nanoseconds(), timer.nanoseconds()});
        }
    }

    const std::optional<Finding>& finding() const override { return world_.finding(); }

    void show_on(Stage& stage) override {
        stage_ = &stage;
        show_world(stage, world_);
    }

private:
    using Verb = kraft::Verb;
    using Condition = std::function<bool()>;

    static constexpr int timers_max = 100;    // until a node gives up its role
    static constexpr int messages_max = 500;  // in one exchange

    const kraft::Node& node(int id) const { return world_.node(static_cast<std::size_t>(id)); }

    const raft::State& state(int id) const { return node(id).state(); }

    int count() const { return world_.options().voters; }

    // A node stops if a leader makes it truncate committed records.
    bool is_up(int id) const { return node(id).is_up(); }

    bool has_role(int id, raft::Role role) const { return is_up(id) && state(id).role == role; }

    bool leads(int id) const { return has_role(id, raft::Role::leader); }

    NodeSet others(int id) const {
        return static_cast<NodeSet>(only_node(count() + 1) - only_node(1) - only_node(id));
    }

    bool follows(int id, int leader) const {
        return id != leader && is_up(id) && state(id).epoch == state(leader).epoch &&
               state(id).leader == NodeId(leader);
    }

    // A leader keeps its high watermark to itself until it has committed in its own epoch.
    Offset announced_commit(int leader) const {
        return state(leader).leading.has_committed ? state(leader).high_watermark : no_offset;
    }

    bool has_copied(int id, int leader, Offset committed) const;
    bool apply(const kraft::Command& command);
    bool apply(Verb verb, int id);
    void finish_syncs();
    void lose_messages();
    void wait_while(int id, const Condition& condition);
    void exchange(int id, NodeSet peers, const Condition& is_done);
    void write(int id);
    void copy(int id, int leader);
    void campaign(int id, NodeSet voters);
    void contest(NodeSet members);

    kraft::World world_;
    std::vector<std::pair<LeaderEpoch, Offset>> written_;  // the places of r1, r2, …
    Stage* stage_ = nullptr;
};

// The second round of copies carries the high watermark.
QuorumMachines::QuorumMachines(const kraft::WorldOptions& options) : world_(options) {
    campaign(1, others(1));
    CHECK(leads(1), "Raft's own rule elects the first leader");
    for (int round = 0; round < 2; ++round) {
        for (const int id : ids_in(others(1)))
            copy(id, 1);
    }
    lose_messages();
}

std::string_view QuorumMachines::obstacle_to(const Step& step) const {
    constexpr std::string_view stopped = "a node has stopped, so as not to drop committed records";
    const int id = step.node;
    const std::vector<int> peers = ids_in(step.peers);
    const auto is_running = [&](int peer) { return is_up(peer); };
    const auto is_follower = [&](int other) { return follows(other, id); };
    switch (step.action) {
        case Action::replicate:
            if (!leads(id)) return "that node is not a leader";
            return std::ranges::any_of(ids_in(others(id)), is_follower) ? "" : "no node follows it";
        case Action::write:
            return leads(id) ? "" : "that node is not a leader";
        case Action::copy:
            if (!is_up(id)) return stopped;
            if (!leads(peers[0])) return "the second node is not a leader";
            if (state(id).epoch > state(peers[0]).epoch)
                return "the first node is in a later epoch";
            if (has_copied(id, peers[0], announced_commit(peers[0])))
                return "there is nothing to copy";
            return "";
        case Action::campaign:
            return is_up(id) && std::ranges::all_of(peers, is_running) ? "" : stopped;
        case Action::contest:
            return std::ranges::all_of(world_.nodes(), &kraft::Node::is_up) ? "" : stopped;
        case Action::outage:
            return std::ranges::all_of(peers, is_running) ? "" : stopped;
        case Action::reboot:
            return "";
        default:
            return "a quorum has no such step";
    }
}

// True if the leader knows that the node has its whole log, and the node knows of `committed`.
bool QuorumMachines::has_copied(int id, int leader, Offset committed) const {
    if (!follows(id, leader) || state(id).high_watermark < committed) return false;
    return std::ranges::any_of(state(leader).leading.voters, [&](const raft::Progress& voter) {
        return voter.key.id == NodeId(id) && voter.end == state(leader).log_end;
    });
}

void QuorumMachines::take(const Step& step) {
    const int id = step.node;
    switch (step.action) {
        case Action::replicate:
            write(id);
            for (const int other : ids_in(others(id))) {
                if (follows(other, id)) copy(other, id);
            }
            break;
        case Action::write:
            write(id);
            break;
        case Action::copy:
            copy(id, ids_in(step.peers).front());
            break;
        case Action::campaign:
            campaign(id, step.peers);
            break;
        case Action::contest:
            contest(others(1) | only_node(1));
            break;
        case Action::outage:
            contest(step.peers);
            break;
        case Action::reboot:
            apply(Verb::crash, id);
            apply(Verb::restart, id);
            break;
        default:
            UNREACHABLE("a quorum has no step '{}'", kind_of(step.action).name);
    }
    lose_messages();
}

bool QuorumMachines::apply(const kraft::Command& command) {
    if (stage_ == nullptr) return world_.apply(command);
    const kraft::World before = world_;
    if (!world_.apply(command)) return false;
    show_command(*stage_, before, command, world_);
    return true;
}

bool QuorumMachines::apply(Verb verb, int id) {
    return apply({.verb = verb, .node = static_cast<std::uint8_t>(id)});
}

void QuorumMachines::finish_syncs() {
    for (int id = 1; id <= count(); ++id) {
        while (!node(id).pending.empty())
            apply(Verb::sync, id);
    }
}

// A sync can release messages, so the syncs come first.
void QuorumMachines::lose_messages() {
    finish_syncs();
    while (!world_.flights().empty())
        world_.apply({.verb = Verb::drop, .message = world_.flights().front().name});
}

// Lets the node's timers expire. Only the messages of the last one stay in flight.
void QuorumMachines::wait_while(int id, const Condition& condition) {
    for (int timers = 0; is_up(id) && condition(); ++timers) {
        CHECK(timers < timers_max, "node {} waits in vain", id);
        lose_messages();
        apply(Verb::tick, id);
    }
}

// Delivers the node's requests to its peers, and their responses.
void QuorumMachines::exchange(int id, NodeSet peers, const Condition& is_done) {
    const auto takes_part = [&](const kraft::Flight& flight) {
        const bool is_response = flight.name.kind >= kraft::first_answer_kind;
        const int asker = is_response ? flight.name.to : flight.name.from;
        const int asked = is_response ? flight.name.from : flight.name.to;
        return asker == id && (peers & only_node(asked)) != 0;
    };
    for (int messages = 0;; ++messages) {
        CHECK(messages < messages_max, "the exchange of node {} does not end", id);
        finish_syncs();
        const auto next = std::ranges::find_if(world_.flights(), takes_part);
        if (next == world_.flights().end() || is_done()) return;
        apply({.verb = Verb::deliver, .message = next->name});
    }
}

void QuorumMachines::write(int id) {
    written_.emplace_back(state(id).epoch, state(id).log_end);
    apply(Verb::propose, id);
    lose_messages();
}

// A node that does not know the leader finds it by its next pre-vote. The exchange ends with the
// Fetch that confirms the records, because a follower learns of a commit later than the leader.
void QuorumMachines::copy(int id, int leader) {
    const Offset committed = announced_commit(leader);
    const auto is_done = [&] { return has_copied(id, leader, committed); };
    wait_while(id, [&] {
        exchange(id, only_node(leader), is_done);
        return !is_done();
    });
}

// Voters refuse pre-votes while they hear a leader, so they time out first. A candidate whose epoch
// is behind learns a later one from the responses, and stands again.
void QuorumMachines::campaign(int id, NodeSet voters) {
    wait_while(id, [&] { return leads(id); });
    LeaderEpoch newest(0);
    for (const int voter : ids_in(voters)) {
        wait_while(voter, [&] { return state(voter).has_live_leader(); });
        newest = std::max(newest, state(voter).epoch);
    }
    bool is_behind = true;
    for (int attempt = 0; attempt < count() && is_behind && !leads(id); ++attempt) {
        wait_while(id, [&] { return has_role(id, raft::Role::prospective); });
        wait_while(id, [&] { return !has_role(id, raft::Role::prospective); });
        is_behind = state(id).epoch < newest;
        exchange(id, voters, [] { return false; });
    }
}

// Goes on until the patience is over on the clock of every member, so that their leases can expire.
void QuorumMachines::contest(NodeSet members) {
    std::map<int, Instant> deadlines;
    for (const int id : ids_in(members))
        deadlines[id] = node(id).clock + Duration::milliseconds(patience_ms);
    const auto has_time = [this](const auto& one) {
        return is_up(one.first) && node(one.first).clock < one.second;
    };
    while (std::ranges::any_of(deadlines, has_time)) {
        for (const int id : ids_in(members)) {
            campaign(id, members & others(id));
            if (leads(id)) return;
        }
    }
}

void QuorumMachines::look(Cluster& cluster) const {
    cluster.replicas = {};
    cluster.leader = nobody;
    for (int id = 1; id <= count(); ++id) {
        const Offset committed = is_up(id) ? state(id).high_watermark : no_offset;
        Replica seen{.id = id,
                     .is_alive = is_up(id),
                     .is_leading = leads(id),
                     .log_end = static_cast<int>(node(id).disk.log_end().value()),
                     .high_watermark = std::max(static_cast<int>(committed.value()), 0)};
        for (const LoggedBatch& batch : node(id).disk.log()) {
            const auto place = std::ranges::find(written_, std::pair(batch.epoch, batch.base));
            const auto number = place == written_.end() ? 0 : place - written_.begin() + 1;
            seen.last_epoch = batch.epoch.value();
            seen.log.push_back({static_cast<int>(number), seen.last_epoch});
        }
        CHECK(seen.log.size() == seen.log_end, "each batch has one record");
        cluster.replicas.push_back(seen);
        if (!leads(id) || state(id).epoch.value() < cluster.epoch) continue;
        cluster.leader = id;
        cluster.epoch = state(id).epoch.value();
    }
}

// Timers are left out, because a step waits for each of them that it needs.
void QuorumMachines::add_hidden_state(StableHash& hash) const {
    hash.add(written_.size());
    for (int id = 1; id <= count(); ++id) {
        if (!is_up(id)) {
            const raft::QuorumState& saved = node(id).disk.durable_quorum();
            add_numbers(hash, {saved.epoch.value(), saved.leader.value()});
            continue;
        }
        add_numbers(hash,
                    {state(id).epoch.value(),
                     state(id).leader.value(),
                     has_role(id, raft::Role::resigned)});
        for (const raft::Progress& voter : state(id).leading.voters)
            add_numbers(hash, {voter.end.value()});
    }
}

}  // namespace

std::unique_ptr<Machines> quorum_machines(const Setup& setup, raft::VoteJudge& judge) {
    kraft::WorldOptions options;
    options.voters = setup.nodes;
    options.kraft_version = 0;  // Dynamic voters would add records of their own to the log.
    options.has_endpoints = false;
    options.rules.quorum.judge = &judge;
    // These hold with every rule. The other properties of this world assume Raft's.
    options.watched = {&property::local_sanity, &property::election_safety};
    return std::make_unique<QuorumMachines>(options);
}

}  // namespace glasslog::sim::lab
