#include "sim/run/settling.hpp"

#include "core/broker/reactor.hpp"
#include "core/metadata/configs/configs.hpp"
#include "sim/checkers/queue_checks.hpp"
#include "sim/faults/fault_kind.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/setup.hpp"
#include "sim/run/guest_ending.hpp"
#include "sim/workloads/workload.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

// An operator looks after a cluster that has not settled by itself at these intervals.
constexpr Duration help_interval = Duration::seconds(10);

// An operator who wants to resume the work looks sooner. A backlog would cost most of the run.
constexpr Duration resuming_help_delay = Duration::seconds(2);

// In a wild run, each wait gets this long once two helps have changed nothing.
constexpr Duration wild_patience = Duration::seconds(2);

// Conditions that are costly to evaluate are tested this often.
constexpr Duration settling_step = Duration::milliseconds(50);

// A backlog can outlast any limit, so readers that make progress get their time again.
constexpr std::int64_t reading_rounds_max = 5;

// The end of a run waits only for the chores that begin this soon, so that it stays short.
constexpr Duration chore_delay_max = Duration::seconds(3);
constexpr Duration chore_step = Duration::milliseconds(200);

// A timer may still run with the default of a setting that an operator has lowered.
constexpr Duration former_timer_max = Duration::seconds(60);

constexpr Duration leader_limit = Duration::seconds(10);  // a late timer can cause an election

// A deposed leader stays in the ISR, and keeps its uncommitted records until its first fetch.
bool have_followers_truncated(const ConditionEvaluator& conditions) {
    return std::ranges::all_of(conditions.partitions(), [](const auto& entry) {
        const ReplicatedPartition& partition = entry.second;
        const auto leader = partition.replicas.find(partition.leader);
        if (leader == partition.replicas.end()) return true;
        return std::ranges::none_of(partition.isr, [&](NodeId node) {
            const auto follower = partition.replicas.find(node);
            return follower != partition.replicas.end() &&
                   follower->second.log_end > leader->second.log_end;
        });
    });
}

// An error of the disk usually ends the broker. But if it has struck only a further log directory,
// the broker goes on, and keeps that offline until it is restarted (KIP-112).
bool has_left_replicas_offline(World& world, const Fault& fault) {
    const FaultKind& kind = kind_of(fault);
    if (kind.needs_restart()) return true;
    if (kind.part != FaultPart::disk || kind.harm == FaultHarm::none || kind.is_damage() ||
        kind.is_outlived)
        return false;
    auto* const program = dynamic_cast<BrokerProgram*>(world.program(nodes_of(fault).front()));
    return program != nullptr && program->is_ready() &&
           std::ranges::any_of(program->reactor(0).directories(),
                               &broker::DirectoryHealth::has_failed);
}

// The name is empty if the load asks no registry for schemas.
std::string registry_of(const LoadSpec& load) {
    const auto of_work = [](const auto& work) {
        if constexpr (requires { work.schema.registry; }) return work.schema.registry;
        return std::string();
    };
    return std::visit(of_work, load.work);
}

// True if the load runs, but its registry does not.
bool lacks_its_registry(World& world, const LoadSpec& load) {
    const auto is_running = [&world](const std::string& name) {
        const std::optional<NodeId> node = world.find_node(name);
        return node && world.is_running(*node);
    };
    const std::string registry = registry_of(load);
    return !registry.empty() && is_running(load.client) && !is_running(registry);
}

// A member that cannot work keeps its partitions, and can write and abort its results for ever.
bool can_hold_up(const LoadSpec& other, const LoadSpec& load) {
    if (other.client == load.client || other.client == registry_of(load)) return true;
    const std::string group = group_of_load(other);
    const auto* const member = std::get_if<MemberLoad>(&other.work);
    return (!group.empty() && group == group_of_load(load)) ||
           (member != nullptr && !member->output.empty() && member->output == load.topic);
}

}  // namespace

Settling::Settling(Context context)
    : context_(std::move(context)),
      cluster_(context_.cluster),
      world_(cluster_.world()),
      checkers_(context_.checkers),
      promises_(context_.conditions.history().promises()),
      next_help_(world_.now() +
                 (context_.scenario.is_resumed ? resuming_help_delay : help_interval)) {}

std::vector<Problem> Settling::settle() {
    heal();
    wait_for_servers();
    if (has_guests(context_.scenario)) end_guests();
    wait_for_replicas();
    const bool was_in_sync = cluster_.are_replicas_in_sync();
    const bool had_leader = checkers_.quorum != nullptr && checkers_.quorum->has_common_leader();
    const bool had_ensemble = checkers_.zookeeper != nullptr && checkers_.zookeeper->has_settled();
    if (const Marks* const marks = context_.marks)
        context_.run_until([marks] { return marks->time_left() == Duration(); },
                           marks->time_left());
    wait_for_transactions();
    wait_for_consumers();
    if (context_.scenario.is_resumed) resume();
    wait_for_groups();
    freeze();
    if (checkers_.groups && checkers_.transactions) {  // members may have written more
        cluster_.stop_writing_members();
        poll([this] { return cluster_.are_loads_idle(); }, patience_.requests);
        wait_for_transactions();
        wait_for_consumers();
    }
    wait_for_queues();
    if (!context_.is_aborted && !context_.scenario.brokers.empty()) audit();
    wait_for_repairs();
    const bool was_repaired = are_repairs_done();
    if (are_chores_owed()) wait_for_chores();
    // The end of a fault can restart a server this late, and it has to load its metadata again.
    const bool owes_metadata = context_.expectations.problems().empty() && !promises_.is_wild();
    // Automatic commits continue, so replicas are compared between two of them. And a leader may
    // still remove a follower from the ISR for a fault that has just been healed, or resign. A
    // server can also be the first to read damage this late, as in a compaction.
    wait(
        [&] {
            return are_records_committed(true) && have_followers_truncated(context_.conditions) &&
                   (!was_in_sync || cluster_.are_replicas_in_sync()) &&
                   (!had_leader || checkers_.quorum->has_common_leader()) &&
                   (!had_ensemble || checkers_.zookeeper->has_settled()) &&
                   (!owes_metadata || cluster_.is_metadata_quiet()) &&
                   (!was_repaired || are_repairs_done());
        },
        patience_.servers);
    return std::move(late_problems_);
}

// --- healing ------------------------------------------------------------------------------------

void Settling::heal() {
    for (const FaultReport& fault : world_.faults())
        world_.heal(fault.id);
    cluster_.security().heal_all();
    cluster_.end_clones();
    cluster_.start_brokers();
    cluster_.finish_loads();
}

// Some faults outlast their healing: an application is too slow for its timeouts or its backlog, a
// broker keeps the partitions of a failed disk offline, or it ends because of such a failure.
void Settling::help() {
    next_help_ = world_.now() + help_interval;
    if (is_frozen_) return;
    cluster_.start_brokers();
    if (++help_count_ > 1) return;
    // A broken broker can keep a fast load busy for ever, and its run has failed anyway.
    if (std::ranges::all_of(context_.expectations.violations(), &Violation::is_expected))
        cluster_.speed_up_loads();
    std::set<NodeId> impaired;
    for (const FaultReport& report : world_.faults()) {
        if (report.effects > 0 && has_left_replicas_offline(world_, report.fault))
            impaired.insert(nodes_of(report.fault).front());
    }
    if (impaired.empty()) return;
    for (const NodeId node : impaired) {
        if (world_.is_running(node) && !cluster_.is_stopping(node)) cluster_.stop(node);
    }
    const auto is_stopping = [this](NodeId node) { return cluster_.is_stopping(node); };
    context_.run_until(
        [&] { return std::ranges::none_of(impaired, is_stopping) && cluster_.are_brokers_ready(); },
        patience_.servers);
}

// --- waiting ------------------------------------------------------------------------------------

// A wild run may never settle, so it gets only the time until the second help.
bool Settling::wait(const Condition& is_done, Duration limit) {
    for (Duration left = limit;;) {
        const Duration slice = std::clamp(next_help_ - world_.now(), Duration(), left);
        if (context_.run_until(is_done, slice)) return true;
        left = left - slice;
        if (left == Duration()) return false;
        help();
        if (help_count_ <= 1 || !promises_.is_wild()) continue;
        next_help_ = world_.now() + wild_patience;
        return false;
    }
}

// Works like wait(), but does not test the condition after every event.
bool Settling::poll(const Condition& is_done, Duration limit) {
    Instant next = world_.now();
    const auto is_due_and_done = [&] {
        if (world_.now() < next) return false;
        next = world_.now() + settling_step;
        return is_done();
    };
    return is_done() || wait(is_due_and_done, limit) || is_done();
}

bool Settling::poll_while_reading(const Condition& is_done, Duration limit) {
    for (std::int64_t round = 0; round < reading_rounds_max; ++round) {
        const std::int64_t before = read_count();
        if (poll(is_done, limit)) return true;
        if (read_count() == before || !obstacle_of_readers().empty()) break;
    }
    return false;
}

// Groups with an obstacle get a short time. The others then get all of theirs.
void Settling::poll_groups(const Condition& have_all_settled,
                           const AreGroupsDone& are_others_done) {
    if (obstacles_of_groups().is_empty()) {
        poll_while_reading(have_all_settled, patience_.groups);
    } else if (!poll(have_all_settled, help_interval)) {
        poll_while_reading([&] { return are_others_done(obstacles_of_groups()); },
                           patience_.groups);
    }
}

std::int64_t Settling::read_count() const {
    const ConditionEvaluator& conditions = context_.conditions;
    std::int64_t count = conditions.share_history().processed_count();
    for (const auto& [name, consumer] : conditions.history().consumers())
        count += consumer.consumed;
    for (const auto& [id, group] : conditions.group_history().groups()) {
        for (const auto& [node, application] : group.applications)
            count += application.processed;
    }
    return count;
}

void Settling::demand(bool has_settled,
                      const std::string& name,
                      Duration limit,
                      std::string detail) {
    if (has_settled || context_.is_aborted || promises_.is_wild()) return;
    if (!detail.empty()) detail.insert(0, ": ");
    context_.expectations.problem(
        {.text = fmt::format("{} {} after the end{}", name, limit, detail), .name = name});
}

// --- obstacles ----------------------------------------------------------------------------------

std::string Settling::own_obstacle(const LoadSpec& load) const {
    const auto* const session = std::get_if<SessionLoad>(&load.work);
    if (is_frozen_ && session != nullptr && !session->servers.empty())
        return load.client + " may know only a faulty server";
    if (checkers_.access != nullptr && !checkers_.access->may_complete(load))
        return load.client + " lacks a permission";
    return lacks_its_registry(world_, load) ? "the registry of " + load.client + " is down" : "";
}

std::string Settling::obstacle_of(const LoadSpec& load) const {
    for (const LoadSpec& other : cluster_.setup().loads) {
        if (!can_hold_up(other, load)) continue;
        if (std::string obstacle = own_obstacle(other); !obstacle.empty()) return obstacle;
    }
    return {};
}

const std::string& Settling::obstacle_of_readers() const {
    return context_.conditions.history().transactions().obstacle();
}

std::string Settling::obstacle_of_transactions() const {
    std::string obstacle;
    for (const LoadSpec& load : cluster_.setup().loads) {
        if (obstacle.empty() && transactions_of(load) != nullptr) obstacle = obstacle_of(load);
    }
    return obstacle;
}

GroupObstacles Settling::obstacles_of_groups() const {
    GroupObstacles obstacles{obstacle_of_readers(), {}};
    for (const LoadSpec& load : cluster_.setup().loads) {
        const std::string group = group_of_load(load);
        if (group.empty() || !obstacles.of(group).empty()) continue;
        if (std::string own = obstacle_of(load); !own.empty()) obstacles.own[group] = own;
    }
    return obstacles;
}

// Returns a load that still waits for a response, although nothing is in its way.
const LoadSpec* Settling::waiting_load() const {
    for (const LoadSpec& load : cluster_.setup().loads) {
        if (!cluster_.is_idle(load) && obstacle_of(load).empty()) return &load;
    }
    return nullptr;
}

// --- servers ------------------------------------------------------------------------------------

// Only a running broker knows the settings of a group, so the patience is computed again.
void Settling::wait_for_servers() {
    BrokerFacts& brokers = context_.conditions.group_history().brokers();
    patience_ = patience_for(context_.scenario, cluster_, brokers);
    wait([this] { return cluster_.are_brokers_ready() && cluster_.are_topics_created(); },
         patience_.readers);
    patience_ = patience_for(context_.scenario, cluster_, brokers);
    if (!wait([this] { return cluster_.open_change_count() == 0; }, patience_.changes))
        demand(false, "a change is unfinished", patience_.changes, cluster_.oldest_change_text());
    wait_for_responses();
    demand(wait([this] { return cluster_.is_metadata_quiet(); }, patience_.servers),
           "controllers and brokers have different metadata",
           patience_.servers);
    if (checkers_.quorum)
        wait([this] { return checkers_.quorum->has_common_leader(); }, leader_limit);
    if (checkers_.zookeeper)
        wait([this] { return checkers_.zookeeper->has_settled(); }, patience_.servers);
}

// Loads with an obstacle may be busy at all times, and the others may be so now and then.
void Settling::wait_for_responses() {
    if (wait([this] { return cluster_.are_loads_idle(); }, patience_.requests)) return;
    if (poll([this] { return waiting_load() == nullptr; }, help_interval)) return;
    demand(false, "clients still wait for responses", patience_.requests, waiting_load()->client);
}

void Settling::wait_for_replicas() {
    const Scenario& scenario = context_.scenario;
    if (scenario.brokers.size() < 2 ||
        (scenario.controllers.empty() && !scenario.is_zookeeper_mode))
        return;
    wait([this] { return cluster_.are_replicas_in_sync() && are_records_committed(false); },
         patience_.servers);
    demand(cluster_.are_replicas_in_sync(), "some replicas are not in sync", patience_.servers);
}

// The audit can be the first to read damage, and a repair can take a replica out of the ISR.
void Settling::wait_for_repairs() {
    if (context_.is_aborted || are_repairs_done()) return;
    poll([this] { return are_repairs_done(); }, patience_.servers);
    wait_for_replicas();
}

bool Settling::are_repairs_done() const {
    return checkers_.damage == nullptr || checkers_.damage->are_repairs_done();
}

bool Settling::has_failed() const {
    return context_.is_aborted || !late_problems_.empty() ||
           !context_.expectations.problems().empty();
}

// The auditor reads up to the high watermark. A record with acks=1 can be above it for as long as a
// follower that receives nothing stays in the ISR, and is not lost.
bool Settling::are_records_committed(bool of_internal_topics) const {
    return std::ranges::all_of(context_.conditions.partitions(), [&](const auto& entry) {
        const auto& [name, partition] = entry;
        if (name.starts_with("__") != of_internal_topics || name.starts_with(metadata_topic))
            return true;
        const auto leader = partition.replicas.find(partition.leader);
        return leader == partition.replicas.end() ||
               std::max({leader->second.high_watermark, leader->second.log_start}) >=
                   leader->second.log_end;
    });
}

// --- clients ------------------------------------------------------------------------------------

// The loads have stopped writing by now. Those that read go on afterwards.
void Settling::end_guests() {
    const auto wait_for = [this](const Condition& is_done, Duration limit) {
        return poll(is_done, limit) && !context_.is_aborted;
    };
    const auto obstacle = [this] {
        return promises_.is_wild() ? excuse_for(promises_.breach()->reason) : obstacle_of_readers();
    };
    const Reporter report = context_.expectations.reporter();
    GuestEnding ending(
        {cluster_, context_.conditions, *checkers_.promises, report, wait_for, obstacle});
    if (!context_.is_aborted) ending.drain_applications();
    if (!context_.is_aborted) ending.run_checkers();
}

// A transaction of a stopped producer ends by its timeout.
void Settling::wait_for_transactions() {
    TransactionChecks* const transactions = checkers_.transactions;
    if (transactions == nullptr) return;
    const bool have_ended =
        poll_while_reading([&] { return transactions->have_all_ended(); },
                           obstacle_of_readers().empty() ? patience_.transactions : help_interval);
    if (!have_ended && !obstacle_of_transactions().empty()) {
        transactions->make_due();
        poll([&] { return transactions->have_due_ended(); }, patience_.transactions);
    }
    if (!context_.is_aborted) transactions->check_hanging(obstacle_of_transactions());
}

bool Settling::has_caught_up(const LoadSpec& consumer) const {
    const auto& work = std::get<ConsumeLoad>(consumer.work);
    const auto& consumers = context_.conditions.history().consumers();
    const auto own = consumers.find(consumer.client);
    for (const TopicPartition& partition : context_.conditions.partitions_of(consumer.client)) {
        Offset next(0);
        if (own != consumers.end() && own->second.next.contains(partition))
            next = own->second.next.at(partition);
        const Offset end(context_.conditions.partition(partition.text()).log_end);
        if (promises_.first_due(partition, next, end, work.is_read_committed)) return false;
    }
    return true;
}

const LoadSpec* Settling::lagging_consumer(bool includes_stopped) const {
    for (const LoadSpec& load : cluster_.setup().loads) {
        if (!std::holds_alternative<ConsumeLoad>(load.work)) continue;
        const bool is_running = world_.is_running(*world_.find_node(load.client));
        const bool lags = includes_stopped ? context_.conditions.behind(load.client) > 0
                                           : is_running && !has_caught_up(load);
        if (lags && obstacle_of(load).empty()) return &load;
    }
    return nullptr;
}

// An expectation may count on a consumer that a fault with `for` is about to start again.
void Settling::wait_for_consumers() {
    if (!context_.scenario.expects.empty())
        wait([this] { return lagging_consumer(true) == nullptr; }, help_interval);
    poll_while_reading([this] { return lagging_consumer(false) == nullptr; },
                       obstacle_of_readers().empty() ? patience_.readers : help_interval);
    const LoadSpec* const behind = lagging_consumer(false);
    if (behind == nullptr || promises_.is_wild() || !obstacle_of_readers().empty() ||
        !late_problems_.empty() || !context_.expectations.violations().empty())
        return;
    const std::string name = "a consumer has not caught up";
    late_problems_.push_back(
        {.text = fmt::format("{} {} after the end: {}", name, patience_.readers, behind->client),
         .name = name,
         .affected = {.client = behind->client}});
}

bool Settling::awaits_acknowledgements(const LoadSpec& load) {
    const auto* const work = std::get_if<ProduceLoad>(&load.work);
    return work != nullptr && work->acks != Acks::none;
}

// Gives each producer a record, and returns a load that is not served.
// With acks=0 nothing is acknowledged, and a finished registry accepts no schema.
const LoadSpec* Settling::resume_producers() {
    std::vector<std::string> producers;
    for (const LoadSpec& load : cluster_.setup().loads) {
        if (!registry_of(load).empty() || !obstacle_of(load).empty()) continue;
        const bool is_due = awaits_acknowledgements(load);
        if (is_due) producers.push_back(load.client);
        if (is_due || cluster_.waits_for_topics(load.client))
            world_.restart(*world_.find_node(load.client));
    }
    context_.run_until([] { return false; }, Duration::milliseconds(1));
    for (const std::string& name : producers)
        cluster_.send({name});
    if (!poll([this] { return waiting_load() == nullptr; }, patience_.requests))
        return waiting_load();
    poll([this] { return are_records_committed(false); }, patience_.servers);
    return nullptr;
}

// This comes after the waits for transactions and consumers, because a new record or a restart can
// end what would hang otherwise.
void Settling::resume() {
    if (has_failed() || context_.scenario.brokers.empty() || !obstacle_of_readers().empty()) return;
    if (const LoadSpec* const load = resume_producers())
        return demand(false,
                      "the healed cluster does not serve a client",
                      patience_.requests,
                      load->client);
    wait_for_transactions();
    wait_for_consumers();
}

// The offsets of a transaction count when its markers are written, which is after its response.
void Settling::wait_for_groups() {
    const GroupChecks* const groups = checkers_.groups;
    if (groups == nullptr) return;
    const bool is_blocked = !obstacle_of_readers().empty();
    const auto have_settled = [&] {
        return groups->have_converged() && cluster_.are_loads_idle() &&
               (!checkers_.transactions || is_blocked || checkers_.transactions->have_all_ended());
    };
    poll_groups(have_settled,
                [&](const GroupObstacles& obstacles) { return groups->have_converged(obstacles); });
    if (!context_.is_aborted) groups->check_convergence(obstacles_of_groups());
}

void Settling::wait_for_queues() {
    if (context_.conditions.share_history().is_empty()) return;
    const QueueChecks queues(cluster_, context_.conditions, context_.expectations.reporter());
    poll_groups([&] { return queues.have_drained(); },
                [&](const GroupObstacles& obstacles) { return queues.have_drained(obstacles); });
    if (!context_.is_aborted) queues.conclude(obstacles_of_groups());
}

void Settling::audit() {
    bool is_done = false;
    std::optional<std::string> problem;
    cluster_.audit([&](std::optional<std::string> found) {
        is_done = true;
        problem = std::move(found);
    });
    if (!wait([&] { return is_done; }, patience_.readers)) {
        // Uploads may have added to what the brokers must read within their quota.
        const Duration before = patience_.readers;
        patience_ = patience_for(context_.scenario,
                                 cluster_,
                                 context_.conditions.group_history().brokers());
        if (patience_.readers > before) wait([&] { return is_done; }, patience_.readers - before);
    }
    if (!is_done) {
        problem = fmt::format("the log could not be read within {}: {}",
                              patience_.readers,
                              cluster_.audit_progress());
        world_.crash(*world_.find_node("auditor"));  // its callback refers to this call
    }
    if (!problem || promises_.is_wild()) return;
    const Phrase summary = phrase("the log cannot be read");
    late_problems_.insert(late_problems_.begin(),
                          {.text = *problem, .name = summary.text(), .summary = summary});
}

// --- chores -------------------------------------------------------------------------------------

// An `expect` describes the state at the end, which further chores would change, so they are then
// awaited only for an `always` line. And many chores need a healthy cluster, whose absence is
// reported elsewhere.
bool Settling::are_chores_owed() const {
    const auto is_named = [this](const Property* one) {
        return std::ranges::count(context_.scenario.always, one->name, &Always::name) > 0;
    };
    const bool are_wanted = context_.scenario.expects.empty() ||
                            std::ranges::any_of(chore_subject.properties, is_named);
    return are_wanted && !has_failed() && context_.expectations.violations().empty() &&
           !promises_.is_wild() &&
           (context_.scenario.brokers.size() < 2 || cluster_.are_replicas_in_sync());
}

// This comes after the audit, which would otherwise find fewer records to compare. Chores that
// become due meanwhile are left out, because time alone can keep bringing new ones.
void Settling::wait_for_chores() {
    const Reporter report = context_.expectations.reporter();
    std::vector<Chore> open = checkers_.list_chores();
    std::erase_if(open, [](const Chore& one) { return one.within > chore_delay_max; });
    for (const Chore& chore : open)
        report.compared(*chore.property);
    std::erase_if(open, [](const Chore& one) { return one.is_done; });
    const Duration limit = patience_.servers + former_timer_max;
    for (const Instant end = world_.now() + limit; !open.empty() && world_.now() < end;) {
        context_.run_until([] { return false; }, chore_step);
        if (context_.is_aborted) return;
        std::vector<Chore> listed = checkers_.list_chores();
        // A setting that is changed just before the end may only now arrive, and put a chore off.
        std::erase_if(listed, [](const Chore& one) { return one.within > chore_delay_max; });
        std::erase_if(open, [&](const Chore& one) {
            return std::ranges::count(listed, one.text, &Chore::text) == 0;
        });
    }
    for (const Chore& chore : open) {
        report.violated(*chore.property,
                        {.text = fmt::format("{}, {} after the end", chore.text, limit),
                         .affected = {.partition = chore.partition}});
    }
}

}  // namespace glasslog::sim
