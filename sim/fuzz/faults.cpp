// The adversary: draws the `chaos` lines of every scenario. A seed has only a few kinds of faults,
// so that one kind does not keep destroying the state in which another would hurt. They strike at
// random times, around the steps of the operator, and after events. In a strict run, the gate
// refuses those that would leave Kafka's promises, so nothing here needs to know them.

#include "core/metadata/image/features.hpp"
#include "core/metadata/image/releases.hpp"
#include "core/runtime/rare_paths.hpp"
#include "sim/faults/file_kinds.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/fuzz/workable.hpp"
#include "sim/language/event_words.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/fault_parser.hpp"
#include "sim/language/setup.hpp"
#include "sim/run/chaos.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>
#include <variant>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

using FaultKinds = std::vector<const FaultKind*>;

// A fault that is over at once still needs a duration.
constexpr Duration instant_fault_time = Duration::milliseconds(1);

// Much code of these features runs only on these paths, which would seldom be drawn with them.
constexpr std::pair<Feature, runtime::RarePath> feature_paths[]{
    {Feature::transactions, runtime::RarePath::late_request_copy},
    {Feature::compaction, runtime::RarePath::full_offset_map},
    {Feature::compaction, runtime::RarePath::evicted_tail},
    {Feature::retention, runtime::RarePath::evicted_tail},
    {Feature::retention, runtime::RarePath::slow_lookup},
    {Feature::tiers, runtime::RarePath::evicted_tail},
    {Feature::tiers, runtime::RarePath::slow_lookup},
    {Feature::tiers, runtime::RarePath::small_store_blocks},
    {Feature::deleted_records, runtime::RarePath::evicted_tail},
    {Feature::deleted_records, runtime::RarePath::slow_lookup},
    {Feature::deleted_records, runtime::RarePath::early_checkpoint},
    {Feature::classic_groups, runtime::RarePath::lost_first_response},
    {Feature::consumer_groups, runtime::RarePath::lost_first_response},
    {Feature::streams_groups, runtime::RarePath::lost_first_response},
    {Feature::share_groups, runtime::RarePath::lost_first_response},
    {Feature::share_groups, runtime::RarePath::late_request_copy},
    {Feature::share_groups, runtime::RarePath::dropped_share_session},
    {Feature::transactions, runtime::RarePath::lost_first_response},
    {Feature::voters, runtime::RarePath::early_snapshot},
    {Feature::zookeeper_mode, runtime::RarePath::late_broker_list},
    {Feature::zookeeper_clients, runtime::RarePath::slow_apply}};

// With these features, these events begin work that leaves files half changed if it is interrupted.
constexpr std::pair<Feature, std::string_view> file_work_events[]{
    {Feature::replication, "leader-changed"},
    {Feature::replication, "node-started"},
    {Feature::compaction, "compaction"},
    {Feature::retention, "segment-rolled"},
    {Feature::retention, "segment-deleted"},
    {Feature::tiers, "segment-deleted"},
    {Feature::deleted_records, "segment-deleted"},
    {Feature::snapshots, "quorum-snapshot"}};

// How often a fault of this part is chosen, among those that fit.
std::size_t weight_of(FaultPart part) {
    switch (part) {
        case FaultPart::process:
            return 8;
        case FaultPart::network:
        case FaultPart::security:
        case FaultPart::store:
            return 4;
        case FaultPart::disk:
            return 3;
        case FaultPart::server:
        case FaultPart::clock:
            return 2;
        case FaultPart::code:
            return 0;  // see force_rare_paths()
    }
    return 0;
}

bool has_protection(SecurityNeed need, const SecuritySpec& spec) {
    if (need == SecurityNeed::tls) return spec.has_tls;
    if (need == SecurityNeed::acls) return spec.has_acls;
    return need == SecurityNeed::nothing || spec.is_given;
}

template <FaultPart part>
bool is_of(const FaultKind& kind) {
    return kind.part == part;
}

bool needs_directories(const FaultKind& kind) {
    return kind.operation == FaultOperation::move_replicas ||
           kind.parameters.front().type == FaultParameter::Type::directory;
}

// The fault `upgrade` starts the default release, which cannot read the log of a later one.
bool can_upgrade(const Scenario& scenario) {
    return scenario.release.empty() ||
           metadata::find_release(scenario.release)->level <= metadata::default_metadata_version;
}

bool can_strike(const FaultKind& kind, const Scenario& scenario, ChaosTargets targets) {
    const bool are_servers = !are_loads(targets) && targets != ChaosTargets::all;
    if (kind.in_chaos == nullptr || !has_protection(kind.security, scenario.security)) return false;
    // Without TLS, an attacker can change any record.
    if (kind.sort == FaultSort::meddler)
        return scenario.security.has_tls && scenario.security.plaintext.empty();
    if (kind.is_damage()) return false;                          // see damage_files()
    if (kind.operation == FaultOperation::backup) return false;  // see add_backups()
    if (kind.operation == FaultOperation::change_acl) return are_loads(targets);
    if (needs_directories(kind))
        return targets == ChaosTargets::brokers && scenario.directories > 1;
    if (kind.operation == FaultOperation::upgrade || kind.operation == FaultOperation::clone)
        return are_servers && !scenario.controllers.empty() && can_upgrade(scenario);
    if (kind.part == FaultPart::store) return are_servers && has_store(scenario);
    if (kind.part == FaultPart::disk || kind.part == FaultPart::server) return are_servers;
    return are_servers || kind.harm != FaultHarm::data_loss;
}

// Returns an empty name if the type of the step is its kind.
std::string_view name_of_kind(const Step& step) {
    if (const auto* const request = std::get_if<AdminStep>(&step)) return request->kind->name;
    if (const auto* const fault = std::get_if<FaultStep>(&step)) return fault->kind->name;
    return {};
}

FaultKinds brief_process_faults(bool may_lose_data) {
    FaultKinds kinds{&sim::kind_of(Crash{}),
                     &sim::kind_of(CrashAt{}),
                     &sim::kind_of(FaultOperation::stop),
                     &sim::kind_of(Pause{}),
                     &sim::kind_of(Busy{})};
    if (may_lose_data)
        kinds.insert(kinds.end(), {&sim::kind_of(PowerLoss{}), &sim::kind_of(PowerLossAt{})});
    return kinds;
}

FaultKinds brief_link_faults() {
    return {&sim::kind_of(HoldMessage{}),
            &sim::kind_of(HoldMessage{}),
            &sim::kind_of(StallConnections{}),
            &sim::kind_of(Clog{}),
            &sim::kind_of(Cut{}),
            &sim::kind_of(CutOneWay{}),
            &sim::kind_of(Reset{})};
}

// Returns the roles of servers, each as often as loads depend on it.
std::vector<std::string> server_roles(const Scenario& scenario) {
    std::vector<std::string> roles;
    if (!scenario.ensemble.empty()) roles.emplace_back("ensemble-leader");
    if (scenario.is_zookeeper_mode) roles.insert(roles.end(), 3, "controller");
    if (!scenario.controllers.empty())
        roles.insert(roles.end(), scenario.controllers.size(), "controller");
    for (const LoadSpec& load : scenario.loads) {
        if (const auto* const member = std::get_if<MemberLoad>(&load.work))
            roles.push_back("coordinator(" + member->group + ")");
        if (transactions_of(load) != nullptr)
            roles.push_back("transaction-coordinator(" + load.client + ")");
        if (std::holds_alternative<ProduceLoad>(load.work) ||
            std::holds_alternative<WorkerLoad>(load.work))
            roles.push_back("leader(" + load.topic + "-0)");
    }
    return roles;
}

// Returns the loads that a server must fence when they have been away for too long.
std::vector<std::string> fenced_loads(const Scenario& scenario) {
    std::vector<std::string> names;
    for (const LoadSpec& load : scenario.loads) {
        if (transactions_of(load) != nullptr || !group_of_load(load).empty() ||
            std::holds_alternative<SessionLoad>(load.work))
            names.push_back(load.client);
    }
    return names;
}

class Adversary {
public:
    Adversary(const Plan& plan, Dice& dice, Scenario& scenario)
        : plan_(plan),
          dice_(dice),
          scenario_(scenario),
          servers_(all_server_names(scenario)),
          may_lose_data_(plan.has(Feature::durable_acks) ||
                         dice.percent(plan.is_strict ? 60 : 90)) {}

    // In a dense run, a fault begins about once in each timeout. Some bugs need steady progress, so
    // a mixed run can be calm.
    void strike_at_random(const Phase& phase) {
        const std::int64_t rounds = phase.length().milliseconds() / plan_.patience.milliseconds();
        const std::int64_t count =
            dice_.magnitude(plan_.subject ? rounds / 2 + 1 : 1, rounds * 3 / 2);
        std::vector<std::string> targets = server_roles(scenario_);
        targets.insert(targets.end(), servers_.begin(), servers_.end());
        FaultKinds kinds = dice_.some(kinds_for(ChaosTargets::servers), 2 + dice_.below(5));
        kinds.push_back(&ending());
        for (std::int64_t left = count; left > 0; --left)
            strike_repeatedly(phase, kinds, targets);
        const std::vector<std::string> loads = fenced_loads(scenario_);
        kinds = dice_.some(kinds_for(ChaosTargets::clients), 2 + dice_.below(4));
        for (std::int64_t left = loads.empty() ? 0 : dice_.between(0, count); left > 0; --left)
            strike_repeatedly(phase, kinds, loads);
    }

    // These faults have a budget of their own, because few kinds of a seed would belong to them.
    void strike_features(const Phase& phase) {
        if (scenario_.directories > 1)
            add_own_line(phase, ChaosTargets::brokers, needs_directories);
        if (scenario_.security.is_given && dice_.percent(70))
            add_own_line(phase,
                         dice_.percent(70) ? ChaosTargets::clients : ChaosTargets::servers,
                         is_of<FaultPart::security>);
        if (has_store(scenario_) && dice_.percent(70))
            add_own_line(phase, ChaosTargets::brokers, is_of<FaultPart::store>);
        if (dice_.percent(40))
            add_own_line(phase, ChaosTargets::clients, [](const FaultKind&) { return true; });
        if (plan_.has(Feature::storms)) strike_all(dice_.between(phase.from, phase.to));
        if (plan_.has(Feature::durable_acks))
            strike_all(plan_.draw_late_moment(dice_), &sim::kind_of(PowerLoss{}));
        // What a server forgets to store, or loads wrongly, shows only after a restart.
        if (dice_.percent(30)) strike_all(plan_.draw_late_moment(dice_));
    }

    // A transition takes a few round trips, so a fault at a random time hardly ever falls into one.
    // These faults are short, so that many fit into a run, and each causes further transitions.
    void strike_after_events(const Phase& phase) {
        for (int left = dice_.pick({0, 0, 1, 1, 2}); left > 0; --left) {
            const FaultKind& kind =
                dice_.percent(40) ? ending() : *dice_.pick(kinds_for(ChaosTargets::servers));
            if (kind.nodes == FaultNodes::none) continue;
            const std::string event = draw_event();
            add_event_line(phase, event, {with_duration(kind, plan_.fault_time_max())}).percent =
                dice_.magnitude(6, 100);
        }
        for (const auto& [feature, event] : file_work_events) {
            if (!plan_.has(feature) || !dice_.percent(kind_of(feature).percent > 30 ? 10 : 35))
                continue;
            add_event_line(phase, event, {with_duration(interruption(), plan_.patience / 2)})
                .percent = dice_.between(30, 100);
        }
        if (dice_.percent(50)) return;
        if (dice_.percent(80))
            add_rare_line(phase, ChaosTargets::servers, brief_process_faults(may_lose_data_));
        if (dice_.percent(75))
            add_rare_line(phase,
                          dice_.percent(60) ? ChaosTargets::all : ChaosTargets::servers,
                          brief_link_faults());
        if (dice_.percent(30))
            add_rare_line(phase, ChaosTargets::clients, brief_process_faults(false));
    }

    // A server that holds what a step changes is away meanwhile, ends amid the change, or ends
    // before a later change has covered a mistake. Each kind of step has the same chance.
    void strike_around_steps() {
        std::map<std::pair<std::size_t, std::string_view>, std::vector<const Branch*>> by_kind;
        for (const Branch& branch : scenario_.branches) {
            if (branch.time >= plan_.patience && !holders_of(scenario_, branch.step).empty())
                by_kind[{branch.step.index(), name_of_kind(branch.step)}].push_back(&branch);
        }
        for (const auto& [kind, branches] : by_kind) {
            if (!dice_.percent(50)) continue;
            const Branch& branch = *(dice_.percent(50) ? branches.back() : dice_.pick(branches));
            const std::vector<std::string> holders = holders_of(scenario_, branch.step);
            const std::string& holder = dice_.pick(holders);
            const std::size_t choice = dice_.below(4);
            const Duration gap =
                dice_.magnitude(plan_.patience / (choice == 0 ? 2 : 64), plan_.patience);
            if (choice == 0) {
                const Duration absence = gap + dice_.magnitude(plan_.patience / 8, plan_.patience);
                strike(branch.time - gap, ending(), holder, absence);
            } else if (choice == 1) {
                interrupt(branch.time + instant_fault_time, holder);
            } else {
                end_briefly(branch.time + gap / 2, ending(), holder);
            }
        }
    }

    // A race of one round trip is then so wide that chance hits it. The end of the run is quick
    // again.
    void slow_down(const Phase& phase) {
        for (const std::string& name : servers_) {
            if (dice_.percent(75)) {
                FaultStep step = random_fault(sim::kind_of(SlowLink{}), name, phase.length());
                step.values = {dice_.magnitude(plan_.patience / 128, plan_.patience / 24)};
                scenario_.timed_faults.push_back({phase.from, std::move(step)});
            }
        }
    }

    // Each path has a line of its own, so that the shrinker can tell which of them is needed. The
    // paths of one feature are switched on together, because one can lead to the next.
    void force_rare_paths() {
        const FaultKind& kind = sim::kind_of(ForceRarePath{});
        for (std::int64_t left = plan_.has(Feature::rare_paths) ? dice_.magnitude(2, 16) : 0;
             left > 0;
             --left)
            strike(Duration(), kind, "", plan_.end());
        std::set<runtime::RarePath> paths;
        for (const Feature feature : plan_.features) {
            if (!dice_.percent(40)) continue;
            for (const auto& [owner, path] : feature_paths) {
                if (owner == feature) paths.insert(path);
            }
        }
        for (const runtime::RarePath path : paths) {
            const std::int64_t word = ForceRarePath::first_named + static_cast<std::int64_t>(path);
            strike(Duration(), kind, "", plan_.end()).values = {word, dice_.between(1, 2)};
        }
    }

    // A server reads most of its files only when it starts, and its damage does most harm when the
    // others then fail, so that it has to lead. The run chooses among the files that exist.
    void damage_files() {
        FaultKinds kinds(2, &sim::kind_of(BitRot{}));
        for (const FaultKind& kind : fault_kinds()) {
            if (kind.is_damage()) kinds.push_back(&kind);
        }
        for (int left = dice_.pick({1, 2, 3}) * (plan_.subject == Feature::damage ? 2 : 1);
             left > 0;
             --left) {
            const std::string& victim = dice_.pick(servers_);
            const Duration time = plan_.draw_moment(dice_);
            const Duration gap = dice_.magnitude(plan_.patience / 16, plan_.patience / 2);
            FaultStep damage = random_fault(*dice_.pick(kinds), victim, instant_fault_time);
            if (std::ranges::count(scenario_.brokers, victim) > 0 && dice_.percent(35))
                damage.values.front() = FileChoice{find_file_kind("segment")};
            scenario_.timed_faults.push_back({time, std::move(damage)});
            if (dice_.percent(25)) continue;
            const Duration from = dice_.percent(70) ? time - std::min(time, gap) : time + gap / 2;
            strike(from, ending(), victim, gap * 2);
            if (dice_.percent(40)) strike_all(from + dice_.between(Duration(), gap * 4));
        }
    }

    // A `restore` is skipped until its server has a backup.
    void add_backups() {
        const FaultKind* const restore = &sim::kind_of(FaultOperation::restore);
        const auto restores = [restore](const TimedFault& fault) {
            return fault.step.kind == restore;
        };
        if (std::ranges::none_of(scenario_.timed_faults, restores)) return;
        const Phase& phase = plan_.busy.front();
        for (const std::string& name : servers_)
            strike(dice_.between(phase.from / 2, phase.from + phase.length() / 3),
                   sim::kind_of(FaultOperation::backup),
                   name,
                   instant_fault_time);
    }

private:
    // Returns the step, for the caller to adjust before the next strike.
    FaultStep& strike(Duration time,
                      const FaultKind& kind,
                      const std::string& node,
                      Duration lasting) {
        FaultStep step =
            random_fault(kind,
                         node,
                         kind.ends_by == FaultEnding::nothing ? instant_fault_time : lasting);
        step.values = drawn_values(kind, dice_.next());
        const std::string& peer = dice_.pick(servers_);
        if (kind.has_two_nodes() && (kind.others == OthersAllowed::never || dice_.percent(50)))
            step.nodes.back() = peer;
        return scenario_.timed_faults.emplace_back(TimedFault{time, std::move(step)}).step;
    }

    // Often the node is struck again, or its successor, while that is still taking over. A request
    // that a link holds back then outlives the process that has sent it.
    void strike_repeatedly(const Phase& phase,
                           const FaultKinds& kinds,
                           const std::vector<std::string>& nodes) {
        Duration time = dice_.between(phase.from, phase.to);
        const FaultKind& kind = *dice_.pick(kinds);
        const std::string& node = dice_.pick(nodes);
        const bool is_long = dice_.percent(45);
        const Duration lasting = is_long ? dice_.between(plan_.patience, plan_.fault_time_max())
                                         : dice_.magnitude(plan_.patience / 32, plan_.patience);
        strike(time, kind, node, lasting);
        const bool is_load = find_load(scenario_, node) != nullptr;
        while (dice_.percent(30)) {
            time = time + dice_.magnitude(lasting / 8, lasting + plan_.patience / 4);
            if (!is_load && dice_.percent(25)) return interrupt(time, node);
            end_briefly(time, is_load ? sim::kind_of(Crash{}) : ending(), node);
        }
    }

    void end_briefly(Duration time, const FaultKind& kind, const std::string& node) {
        strike(time, kind, node, dice_.magnitude(plan_.patience / 32, plan_.patience));
    }

    // All servers end in the same way, at once or one after the other.
    void strike_all(Duration time, const FaultKind* given = nullptr) {
        const FaultKind& kind = given == nullptr ? ending() : *given;
        const bool is_at_once = dice_.percent(60);
        for (const std::string& name : dice_.some(servers_, SIZE_MAX)) {
            end_briefly(time, kind, name);
            if (!is_at_once) time = time + dice_.between(Duration(), plan_.patience / 2);
        }
    }

    // The server ends between two of the next few changes of its files.
    void interrupt(Duration time, const std::string& server) {
        std::vector<FaultArgument>& values =
            strike(time, interruption(), server, plan_.patience / 2).values;
        values.at(0) = static_cast<std::int64_t>(CountedStep::disk_change);
        values.at(1) = dice_.magnitude(1, 32);
    }

    const FaultKind& ending() {
        if (may_lose_data_ && dice_.percent(40)) return sim::kind_of(PowerLoss{});
        return dice_.percent(55) ? sim::kind_of(FaultOperation::stop) : sim::kind_of(Crash{});
    }

    const FaultKind& interruption() {
        return may_lose_data_ && dice_.percent(60) ? sim::kind_of(PowerLossAt{})
                                                   : sim::kind_of(CrashAt{});
    }

    // Returns each kind that fits the targets, as often as its weight says.
    FaultKinds kinds_for(ChaosTargets targets) const {
        FaultKinds kinds;
        for (const FaultKind& kind : fault_kinds()) {
            const bool is_wanted = may_lose_data_ || kind.harm != FaultHarm::data_loss;
            if (is_wanted && can_strike(kind, scenario_, targets))
                kinds.insert(kinds.end(), weight_of(kind.part), &kind);
        }
        return kinds;
    }

    ChaosKind with_duration(const FaultKind& fault, Duration longest) {
        const bool is_instant = fault.ends_by == FaultEnding::nothing;
        return {
            .fault = &fault,
            .lasting_max = is_instant ? instant_fault_time : dice_.magnitude(longest / 8, longest)};
    }

    Chaos& add_event_line(const Phase& phase,
                          std::string_view event,
                          std::vector<ChaosKind> kinds) {
        return scenario_.chaos.emplace_back(Chaos{.from = phase.from,
                                                  .to = phase.to,
                                                  .is_varied = true,
                                                  .event = std::string(event),
                                                  .kinds = std::move(kinds),
                                                  .at_most = dice_.pick({1, 2, 2, 3})});
    }

    // A few faults outlast a timeout, because only then do the others move on.
    void add_rare_line(const Phase& phase, ChaosTargets targets, const FaultKinds& choices) {
        std::vector<ChaosKind> kinds;
        for (const FaultKind* const fault : dice_.some(choices, 2 + dice_.below(4)))
            kinds.push_back(
                with_duration(*fault,
                              dice_.percent(20) ? plan_.fault_time_max() : plan_.patience / 3));
        Chaos& line = add_event_line(phase, rare_event_word, std::move(kinds));
        line.percent = dice_.magnitude(3, 24);
        line.targets = targets;
    }

    void add_own_line(const Phase& phase, ChaosTargets targets, bool (*belongs)(const FaultKind&)) {
        FaultKinds kinds = kinds_for(targets);
        std::erase_if(kinds, [&](const FaultKind* kind) { return !belongs(*kind); });
        Chaos& line = add_event_line(phase, "", {});
        line.targets = targets;
        for (const FaultKind* const fault : dice_.some(kinds, 1 + dice_.below(3))) {
            if (std::ranges::count(line.kinds, fault, &ChaosKind::fault) > 0) continue;
            line.kinds.push_back(with_duration(*fault, plan_.fault_time_max()));
            line.kinds.back().per_thousand_seconds =
                1 + dice_.between(1, 3) * 1'000'000 / phase.length().milliseconds();
        }
    }

    std::string draw_event() {
        std::vector<std::string_view> own;
        for (const Feature feature : plan_.features)
            std::ranges::copy_if(kind_of(feature).events,
                                 std::back_inserter(own),
                                 [](std::string_view word) { return !word.empty(); });
        return !own.empty() && dice_.percent(80) ? std::string(dice_.pick(own))
                                                 : dice_.pick(event_words());
    }

    const Plan& plan_;
    Dice& dice_;
    Scenario& scenario_;
    const std::vector<std::string> servers_;
    const bool may_lose_data_;
};

}  // namespace

void draw_faults(const Plan& plan, Dice& dice, Scenario& scenario) {
    Adversary adversary(plan, dice, scenario);
    adversary.force_rare_paths();
    for (const Phase& phase : plan.busy) {
        if (plan.subject && dice.percent(50)) adversary.slow_down(phase);
        adversary.strike_at_random(phase);
        adversary.strike_features(phase);
        adversary.strike_after_events(phase);
    }
    adversary.strike_around_steps();
    if (plan.has(Feature::damage)) adversary.damage_files();
    adversary.add_backups();
    std::erase_if(scenario.chaos, [&](const Chaos& line) {
        return line.kinds.empty() || targets_of(line, scenario).empty();
    });
    std::erase_if(scenario.timed_faults, [&](const TimedFault& one) {
        return one.time >= plan.end() ||
               (one.step.nodes.size() == 2 && one.step.nodes[0] == one.step.nodes[1]);
    });
    std::ranges::stable_sort(scenario.timed_faults, {}, &TimedFault::time);
}

// One voter and one broker are dead, paused, deaf or mute, or have a hung disk or reactor. The
// table of docs/reference/settling.md has the faults that are left out, because they are known
// outages.
void draw_frozen_faults(const Plan& plan, Dice& dice, Scenario& scenario) {
    if (!plan.is_frozen) return;
    const FaultKinds kinds{&sim::kind_of(Crash{}),
                           &sim::kind_of(Pause{}),
                           &sim::kind_of(CutOff{}),
                           &sim::kind_of(CutOff{}),
                           &sim::kind_of(StallDisk{}),
                           &sim::kind_of(Busy{})};
    const bool may_lose_only_brokers = !scenario.is_zookeeper_mode && scenario.release.empty() &&
                                       !plan.has_any({Feature::transactions,
                                                      Feature::share_groups,
                                                      Feature::tiers,
                                                      Feature::combined_nodes});
    const auto freeze = [&](const std::string& node, bool is_broker) {
        FaultStep step = random_fault(*dice.pick(kinds), node, plan.patience * 2);
        if (step.kind != &sim::kind_of(CutOff{})) return scenario.frozen_faults.push_back(step);
        using enum CutDirection;
        const bool is_partial = is_broker && may_lose_only_brokers && dice.percent(40);
        const bool may_have_replicas = is_broker || plan.has(Feature::combined_nodes);
        const bool may_be_deaf = is_partial || !may_have_replicas || outlasts_session(scenario);
        const auto direction = static_cast<std::int64_t>(
            dice.pick({both_ways, may_be_deaf ? inbound : both_ways, outbound}));
        for (const PeerRole peers : {PeerRole::brokers, PeerRole::controllers, PeerRole::clients}) {
            step.values = {static_cast<std::int64_t>(peers), direction};
            if (!is_partial || peers == PeerRole::brokers) scenario.frozen_faults.push_back(step);
        }
    };
    const bool has_failover = scenario.controllers.size() > 2 && dice.percent(50);
    if (scenario.controllers.size() > 2) freeze(has_failover ? "controller" : "follower", false);
    if (scenario.ensemble.size() > 2)
        freeze(dice.pick({"ensemble-leader", "ensemble-follower"}), false);
    if (scenario.brokers.size() > 1 && (!has_failover || outlasts_failover(scenario)))
        freeze(dice.pick(scenario.brokers), true);
}

}  // namespace glasslog::sim::fuzz
