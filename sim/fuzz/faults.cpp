// Draws the `chaos` lines. A line has only a few kinds of faults, so that one kind does not keep
// destroying the state in which another would hurt.

#include "core/metadata/image/features.hpp"
#include "core/metadata/image/releases.hpp"
#include "core/runtime/rare_paths.hpp"
#include "sim/fuzz/stages.hpp"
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
            return 0;  // see add_rare_paths()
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
    if (kind.is_damage()) return false;                          // see disasters.cpp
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

// A negative number counts from the end of the log, and no number stands for that end.
bool trims_near_end(const Step& step) {
    const auto* const request = std::get_if<AdminStep>(&step);
    if (request == nullptr || request->kind->operation != AdminOperation::delete_records)
        return false;
    return !request->number || (*request->number < 0 && *request->number >= -8);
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

class FaultDrawer {
public:
    FaultDrawer(const Plan& plan, Dice& dice, Scenario& scenario)
        : plan_(plan),
          dice_(dice),
          scenario_(scenario),
          may_lose_data_(dice.percent(plan.has(Feature::deleted_records) ? 70 : 55)) {}

    // Some bugs need a cluster that makes steady progress, so a calm run has only aimed faults.
    void add_faults(const Phase& phase) {
        if (dice_.percent(75)) add_random_lines(phase);
        add_lines_of_features(phase);
        for (int left = dice_.pick({0, 0, 1, 1, 2, 3}); left > 0; --left)
            add_triggered_line(phase);
        for (int left = dice_.pick({0, 0, 1, 1, 2}); left > 0; --left)
            add_failover(phase);
        if (dice_.percent(40)) add_zombie(phase, server_roles());
        if (dice_.percent(plan_.has_brokers ? 15 : 60)) add_deposed_leader(phase);
        if (dice_.percent(scenario_.is_zookeeper_mode ? 50 : 10)) add_quick_return(phase);
        for (int left = dice_.pick({0, 1, 1, 2}); left > 0; --left)
            add_zombie(phase, fenced_loads());
    }

    // Each path has a line of its own, so that the shrinker can tell which of them is needed.
    void add_rare_paths(const Phase& phase) {
        const FaultKind& kind = sim::kind_of(ForceRarePath{});
        const Duration from = &phase == &plan_.busy.front() ? Duration() : phase.from;
        for (std::int64_t left = dice_.magnitude(2, 16); left > 0; --left) {
            FaultStep step{.kind = &kind,
                           .values = drawn_values(kind, dice_.next()),
                           .lasting = phase.to - from};
            scenario_.timed_faults.push_back({from, std::move(step)});
        }
    }

    // Such work takes milliseconds, so a fault at a random time hardly ever interrupts it. The
    // server returns soon, so that one run can try several steps.
    void add_interruptions(const Phase& phase) {
        for (const auto& [feature, event] : file_work_events) {
            const bool is_basic = kind_of(feature).percent > 30;
            if (!plan_.has(feature) || !dice_.percent(is_basic ? 10 : 35)) continue;
            const bool loses_power = may_lose_data_ && dice_.percent(60);
            Chaos line{.from = phase.from, .to = phase.to};
            line.event = event;
            line.is_varied = true;
            line.percent = dice_.between(30, 100);
            line.kinds = {
                {.fault = loses_power ? &sim::kind_of(PowerLossAt{}) : &sim::kind_of(CrashAt{}),
                 .lasting_max = dice_.between(plan_.patience / 6, plan_.patience / 2)}};
            line.at_most = dice_.between(1, 3);
            add(std::move(line));
        }
    }

    // The paths of one feature are switched on together, because one can lead to the next.
    void add_paths_of_features() {
        std::set<runtime::RarePath> paths;
        for (const Feature feature : plan_.features) {
            // A feature that few scenarios have needs its paths more often.
            if (!dice_.percent(kind_of(feature).percent > 15 ? 35 : 55)) continue;
            for (const auto& [owner, path] : feature_paths) {
                if (owner == feature) paths.insert(path);
            }
        }
        for (const runtime::RarePath path : paths) {
            const std::int64_t word = ForceRarePath::first_named + static_cast<std::int64_t>(path);
            scenario_.timed_faults.push_back({Duration(),
                                              FaultStep{.kind = &sim::kind_of(ForceRarePath{}),
                                                        .values = {word, dice_.between(1, 2)},
                                                        .lasting = plan_.end()}});
        }
    }

    // A member of the quorum, or a broker, misses so much that it needs a snapshot.
    void add_long_absence() {
        const std::vector<std::string>& voters =
            scenario_.ensemble.empty() ? scenario_.controllers : scenario_.ensemble;
        std::vector<std::string> names = voters.size() > 2 ? voters : std::vector<std::string>();
        if (scenario_.brokers.size() > 1) names.push_back(scenario_.brokers.front());
        const Duration from = plan_.busy.back().from;
        const Duration back = plan_.draw_late_moment(dice_);
        if (names.empty()) return;
        const std::string& name = dice_.pick(names);
        add_at(from, sim::kind_of(Crash{}), name, back - from);
        if (dice_.percent(40)) return;
        // The snapshot replaces the log in several steps, and recovery must complete any of them.
        const bool loses_power = may_lose_data_ && dice_.percent(50);
        const FaultKind& kind = loses_power ? sim::kind_of(PowerLossAt{}) : sim::kind_of(CrashAt{});
        add_at(back + instant_fault_time, kind, name, plan_.patience / 2);
        std::vector<FaultArgument>& values = scenario_.timed_faults.back().step.values;
        values.at(0) = static_cast<std::int64_t>(CountedStep::disk_change);
        values.at(1) = dice_.between(1, 40);
    }

    // What a server forgets to store, or loads wrongly, shows only after a restart.
    void add_late_restarts() {
        const FaultKind& kind = stop_or_crash();
        const Duration gap_max = dice_.percent(50) ? Duration() : plan_.patience / 2;
        Duration time = plan_.draw_late_moment(dice_);
        for (const std::string& name : dice_.some(all_server_names(scenario_), SIZE_MAX)) {
            if (time >= plan_.end()) return;
            add_at(time, kind, name, dice_.magnitude(plan_.patience / 32, plan_.patience / 4));
            time = time + dice_.between(Duration(), gap_max);
        }
    }

    // A follower copies a log whose beginning has changed or is gone, and may then lead it.
    void add_rebuilt_replica() {
        const TopicSpec& topic = dice_.pick(scenario_.topics);
        if (topic.replicas == 1) return;
        const Duration back = plan_.draw_late_moment(dice_) - plan_.patience / 2;
        const std::string follower = "follower(" + topic.name + "-0)";
        if (dice_.percent(60)) {
            add_at(back, sim::kind_of(FaultOperation::wipe), follower, instant_fault_time);
        } else {
            const Duration time = std::clamp(back / 2,
                                             plan_.busy.front().from,
                                             plan_.busy.back().from + plan_.patience / 2);
            add_at(time, sim::kind_of(Crash{}), follower, back - time);
        }
        add_at(back + dice_.between(plan_.patience / 4, plan_.patience),
               sim::kind_of(FaultOperation::stop),
               "leader(" + topic.name + "-0)",
               plan_.patience);
    }

    // A broker is away while an operator changes something, and must then make sense of the result.
    void add_absentee() {
        const std::vector<Duration> times = times_of_operator();
        if (times.empty()) return;
        const Duration time = dice_.pick(times);
        const Duration before =
            dice_.between(plan_.patience / 2, std::min(time, plan_.patience * 2));
        const Duration after = dice_.between(plan_.patience / 8, plan_.patience / 2);
        const FaultKind& kind = stop_or_crash();
        const std::string& broker = dice_.pick(scenario_.brokers);
        add_at(time - before, kind, broker, before + after);
    }

    // A transition takes a few round trips, so a fault at a random time hardly ever falls into one.
    // These faults are short, so that many fit into a run, and each causes further transitions.
    void add_lines_of_rare_events(const Phase& phase) {
        const bool has_process_faults = dice_.percent(80);
        if (has_process_faults)
            add_rare_line(phase, ChaosTargets::servers, brief_process_faults(may_lose_data_));
        if (!has_process_faults || dice_.percent(70))
            add_rare_line(phase,
                          dice_.percent(60) ? ChaosTargets::all : ChaosTargets::servers,
                          brief_link_faults());
        if (dice_.percent(30))
            add_rare_line(phase, ChaosTargets::clients, brief_process_faults(false));
    }

    // The holder of a role loses it again and again, so some terms get no record. A leader that
    // is first cut off leaves records that it must truncate when it returns.
    void add_short_terms() {
        const std::vector<std::string> roles = server_roles();
        const std::string& role = dice_.pick(roles);
        const FaultKinds kinds = dice_.some(ending_faults(), 2);
        const bool do_logs_diverge = dice_.percent(40);
        const Duration term = dice_.magnitude(plan_.patience / 10, plan_.patience);
        const Phase& phase = dice_.pick(plan_.busy);
        Duration time = dice_.between(phase.from, phase.to - plan_.routine_time_max());
        for (std::int64_t left = dice_.between(3, 8); left > 0; --left) {
            const Duration lead = dice_.between(term / 2, term * 3 / 2);
            if (time + lead >= phase.to) return;
            if (do_logs_diverge) cut_off_from_followers(time + lead / 3, role, lead * 3 / 4);
            time = time + lead;
            const FaultKind& kind = *dice_.pick(kinds);
            add_at(time, kind, role, dice_.magnitude(term / 8, term * 2));
        }
    }

    // The server that carries out a step of the operator ends while it does so.
    void add_failovers_amid_steps() {
        std::vector<std::string> roles = server_roles();
        if (!scenario_.controllers.empty()) roles.insert(roles.end(), 2, "controller");
        const FaultKinds kinds = ending_faults();
        for (const Duration time : dice_.some(times_of_operator(), 1 + dice_.below(3))) {
            const Duration delay = dice_.magnitude(instant_fault_time, plan_.patience / 12);
            const Duration lasting = dice_.magnitude(plan_.patience / 16, plan_.patience * 2);
            const FaultKind& kind = *dice_.pick(kinds);
            if (time + delay < plan_.end()) add_at(time + delay, kind, dice_.pick(roles), lasting);
        }
    }

    // The server that holds what a step has changed ends soon afterwards. Its successor, or its
    // next process, must find the change before a later one has covered a mistake. Each kind of
    // step has the same chance, however many steps it has.
    void add_sequels() {
        std::map<std::pair<std::size_t, std::string_view>, std::vector<const Branch*>> by_kind;
        for (const Branch& branch : scenario_.branches) {
            if (branch.time < plan_.patience || holders_of(scenario_, branch.step).empty())
                continue;
            by_kind[{branch.step.index(), name_of_kind(branch.step)}].push_back(&branch);
        }
        std::vector<const Branch*> chosen;
        for (const auto& [kind, branches] : by_kind)
            chosen.push_back(dice_.percent(50) ? branches.back() : dice_.pick(branches));
        for (const Branch* const branch : dice_.some(chosen, 1 + dice_.below(3))) {
            const bool loses_power = may_lose_data_ && dice_.percent(60);
            dice_.percent(35) ? interrupt(*branch, loses_power) : add_sequel(*branch, loses_power);
        }
    }

    // A request for one partition changes several files, which are synced at different times.
    void add_power_losses_after_requests() {
        if (!may_lose_data_) return;
        std::vector<const Branch*> requests;
        for (const Branch& branch : scenario_.branches) {
            const auto* const request = std::get_if<AdminStep>(&branch.step);
            if (request != nullptr && request->partition &&
                !holders_of(scenario_, branch.step).empty())
                requests.push_back(&branch);
        }
        for (const Branch* const branch : dice_.some(requests, 1 + dice_.below(3)))
            add_sequel(*branch, true);
    }

    // The log start moves over records that are not synced yet. A checkpoint saves it, and then the
    // power loss takes these records, so that the log ends below its start.
    void add_power_losses_after_trims() {
        if (!may_lose_data_) return;
        std::map<std::pair<std::string, std::int32_t>, const Branch*> last_trims;
        for (const Branch& branch : scenario_.branches) {
            if (!trims_near_end(branch.step) || holders_of(scenario_, branch.step).empty())
                continue;
            const auto& request = std::get<AdminStep>(branch.step);
            if (branch.time + plan_.patience / 4 < plan_.end())
                last_trims[{request.topic, *request.partition}] = &branch;
        }
        std::vector<const Branch*> trims;
        for (const auto& [partition, branch] : last_trims)
            trims.push_back(branch);
        for (const Branch* const branch : dice_.some(trims, 1 + dice_.below(2))) {
            const Duration delay = dice_.between(plan_.patience / 8, plan_.patience / 2);
            strike_holder(*branch, delay, sim::kind_of(PowerLoss{}));
        }
    }

    // A `restore` is skipped until its server has a backup.
    void add_backups() {
        const auto restores = [](const Chaos& line) {
            const FaultKind* const restore = &sim::kind_of(FaultOperation::restore);
            return std::ranges::count(line.kinds, restore, &ChaosKind::fault) > 0;
        };
        if (std::ranges::none_of(scenario_.chaos, restores)) return;
        const Phase& phase = plan_.busy.front();
        for (const std::string& name : all_server_names(scenario_)) {
            const Duration time = dice_.between(phase.from / 2, phase.from + phase.length() / 3);
            scenario_.timed_faults.push_back(
                {time,
                 random_fault(sim::kind_of(FaultOperation::backup), name, instant_fault_time)});
        }
    }

private:
    // The change is in memory after milliseconds, and in a checkpoint only much later.
    void add_sequel(const Branch& branch, bool loses_power) {
        const Duration delay = dice_.percent(30)
                                   ? dice_.magnitude(instant_fault_time, plan_.patience / 16)
                                   : dice_.between(plan_.patience / 16, plan_.patience / 2);
        strike_holder(branch, delay, loses_power ? sim::kind_of(PowerLoss{}) : stop_or_crash());
    }

    // The server ends between two of the next few changes of its files.
    void interrupt(const Branch& branch, bool loses_power) {
        const FaultKind& kind = loses_power ? sim::kind_of(PowerLossAt{}) : sim::kind_of(CrashAt{});
        if (!strike_holder(branch, instant_fault_time, kind)) return;
        std::vector<FaultArgument>& values = scenario_.timed_faults.back().step.values;
        values.at(0) = static_cast<std::int64_t>(CountedStep::disk_change);
        values.at(1) = dice_.magnitude(1, 16);
    }

    // A client acts when it is back. The server mostly returns soon, and so gets its role again.
    // Returns false if the scenario ends first.
    bool strike_holder(const Branch& branch, Duration delay, const FaultKind& kind) {
        Duration time = branch.time + delay;
        if (const auto* const fault = std::get_if<FaultStep>(&branch.step))
            time = time + fault->lasting.value_or(Duration());
        if (time >= plan_.end()) return false;
        const Duration lasting = dice_.magnitude(plan_.patience / 32, plan_.patience);
        const std::vector<std::string> roles = holders_of(scenario_, branch.step);
        add_at(time, kind, dice_.pick(roles), lasting);
        return true;
    }

    std::vector<Duration> times_of_operator() const {
        std::vector<Duration> times;
        for (const Branch& branch : scenario_.branches) {
            const bool is_of_operator = !std::holds_alternative<FaultStep>(branch.step) &&
                                        !std::holds_alternative<AddLoadStep>(branch.step) &&
                                        !std::holds_alternative<SetLoadStep>(branch.step) &&
                                        !std::holds_alternative<SendStep>(branch.step);
            if (is_of_operator && branch.time > plan_.patience) times.push_back(branch.time);
        }
        return times;
    }

    // After a clean stop the successor takes over at once, so it is the most frequent.
    FaultKinds ending_faults() const {
        FaultKinds kinds(3, &sim::kind_of(FaultOperation::stop));
        kinds.insert(kinds.end(), 2, &sim::kind_of(Crash{}));
        if (may_lose_data_) kinds.push_back(&sim::kind_of(PowerLoss{}));
        return kinds;
    }

    void cut_off_from_followers(Duration time, const std::string& role, Duration lasting) {
        const bool is_of_quorum = role == "controller" || role == "ensemble-leader";
        FaultStep step = random_fault(sim::kind_of(CutOff{}), role, lasting);
        step.values.at(0) =
            static_cast<std::int64_t>(is_of_quorum ? PeerRole::controllers : PeerRole::brokers);
        scenario_.timed_faults.push_back({time, std::move(step)});
    }

    void add_rare_line(const Phase& phase, ChaosTargets targets, const FaultKinds& choices) {
        Chaos line{.from = phase.from, .to = phase.to};
        line.event = rare_event_word;
        line.is_varied = true;
        line.percent = dice_.magnitude(3, 24);
        line.targets = targets;
        line.at_most = dice_.pick({1, 2, 2, 3});
        for (const FaultKind* const fault : dice_.some(choices, 2 + dice_.below(4))) {
            // A few faults outlast a timeout, because only then do the others move on.
            const Duration longest = dice_.percent(20)
                                         ? dice_.between(plan_.patience, plan_.patience * 2)
                                         : dice_.magnitude(plan_.patience / 32, plan_.patience / 3);
            const bool is_instant = fault->ends_by == FaultEnding::nothing;
            line.kinds.push_back(
                {.fault = fault, .lasting_max = is_instant ? instant_fault_time : longest});
        }
        add(std::move(line));
    }

    const FaultKind& stop_or_crash() {
        return dice_.percent(60) ? sim::kind_of(FaultOperation::stop) : sim::kind_of(Crash{});
    }

    void add_random_lines(const Phase& phase) {
        const ChaosTargets main_targets =
            plan_.has_brokers ? ChaosTargets::brokers : ChaosTargets::ensemble;
        if (dice_.percent(85))
            add_line(phase, dice_.percent(75) ? main_targets : ChaosTargets::servers);
        if (dice_.percent(35))
            add_line(
                phase,
                scenario_.ensemble.empty() ? ChaosTargets::controllers : ChaosTargets::ensemble);
        if (dice_.percent(50)) add_line(phase, ChaosTargets::members);
        if (dice_.percent(45))
            add_line(phase, dice_.percent(85) ? ChaosTargets::clients : ChaosTargets::all);
    }

    void add_lines_of_features(const Phase& phase) {
        if (scenario_.directories > 1)
            add_own_line(phase, ChaosTargets::brokers, needs_directories);
        if (scenario_.security.is_given && dice_.percent(70))
            add_own_line(phase,
                         dice_.percent(70) ? ChaosTargets::clients : ChaosTargets::servers,
                         is_of<FaultPart::security>);
        if (has_store(scenario_) && dice_.percent(70))
            add_own_line(phase, ChaosTargets::brokers, is_of<FaultPart::store>);
        if (plan_.has(Feature::storms)) add_storm(phase);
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

    ChaosKind with_duration(const FaultKind& fault) {
        ChaosKind kind{.fault = &fault};
        if (fault.ends_by == FaultEnding::nothing) {
            kind.lasting_max = instant_fault_time;
        } else if (dice_.percent(15)) {
            kind.is_past_timeout = true;
        } else if (dice_.percent(40)) {
            kind.lasting_max = dice_.magnitude(plan_.patience / 32, plan_.patience / 2);
        } else {
            kind.lasting_max = dice_.between(plan_.patience, plan_.fault_time_max());
        }
        return kind;
    }

    // The line attempts about `count` faults, of up to `kind_count` kinds.
    Chaos line_of(const Phase& phase,
                  const FaultKinds& choices,
                  std::size_t kind_count,
                  std::int64_t count) {
        Chaos line{.from = phase.from, .to = phase.to};
        line.is_varied = true;
        for (const FaultKind* const fault : dice_.some(choices, kind_count)) {
            if (std::ranges::count(line.kinds, fault, &ChaosKind::fault) == 0)
                line.kinds.push_back(with_duration(*fault));
        }
        const std::int64_t rate =
            count * 1'000'000 / phase.length().milliseconds() / std::ssize(line.kinds);
        for (ChaosKind& kind : line.kinds)
            kind.per_thousand_seconds = std::max<std::int64_t>(rate, 1);
        return line;
    }

    void add(Chaos line) {
        if (!targets_of(line, scenario_).empty()) scenario_.chaos.push_back(std::move(line));
    }

    void add_line(const Phase& phase, ChaosTargets targets) {
        const std::size_t kind_count = 1 + dice_.below(6);
        const std::int64_t at_most = dice_.pick({1, 1, 2, 2, 3});
        // The limit lets about this many faults through.
        const std::int64_t fitting = 1 + at_most * phase.length().milliseconds() /
                                             (plan_.patience + settling_time).milliseconds();
        const std::int64_t count = dice_.between(2, fitting + 1);
        Chaos line = line_of(phase, kinds_for(targets), kind_count, count);
        line.targets = targets;
        line.at_most = at_most;
        line.is_paired = dice_.percent(20);
        add(std::move(line));
    }

    // Gives the faults of one feature a budget of their own.
    void add_own_line(const Phase& phase, ChaosTargets targets, bool (*belongs)(const FaultKind&)) {
        FaultKinds kinds = kinds_for(targets);
        std::erase_if(kinds, [&](const FaultKind* kind) { return !belongs(*kind); });
        const std::size_t kind_count = 1 + dice_.below(3);
        Chaos line = line_of(phase, kinds, kind_count, dice_.magnitude(2, 6));
        line.targets = targets;
        line.at_most = dice_.pick({1, 2, 3});
        add(std::move(line));
    }

    // In a part of the phase, any number of servers may be down or cut off at once.
    void add_storm(const Phase& phase) {
        const Duration from = dice_.between(phase.from, phase.from + phase.length() / 2);
        const Phase storm{from, dice_.between(from + plan_.patience, phase.to)};
        FaultKinds kinds = kinds_for(ChaosTargets::servers);
        std::erase_if(kinds, [](const FaultKind* kind) {
            return kind->part != FaultPart::process && kind->part != FaultPart::network;
        });
        const std::size_t kind_count = 2 + dice_.below(5);
        const bool is_together = dice_.percent(40);
        Chaos line = line_of(storm,
                             kinds,
                             kind_count,
                             is_together ? dice_.between(2, 4) : dice_.between(4, 12));
        line.is_together = is_together;
        line.at_most = dice_.between(2, std::ssize(all_server_names(scenario_)));
        add(std::move(line));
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

    void add_triggered_line(const Phase& phase) {
        FaultKinds kinds = kinds_for(ChaosTargets::servers);
        const bool are_of_processes = dice_.percent(40);
        std::erase_if(kinds, [&](const FaultKind* kind) {
            return are_of_processes ? kind->part != FaultPart::process
                                    : kind->nodes == FaultNodes::none;
        });
        Chaos line{.from = phase.from, .to = phase.to};
        line.event = draw_event();
        line.is_varied = true;
        line.percent = dice_.magnitude(6, 100);
        line.kinds = {with_duration(*dice_.pick(kinds))};
        line.at_most = dice_.pick({1, 1, 2});
        add(std::move(line));
    }

    // Returns the roles of servers, each as often as loads depend on it.
    std::vector<std::string> server_roles() const {
        std::vector<std::string> roles;
        if (!scenario_.ensemble.empty()) roles.emplace_back("ensemble-leader");
        if (scenario_.is_zookeeper_mode) roles.insert(roles.end(), 3, "controller");
        if (!scenario_.controllers.empty()) roles.emplace_back("controller");
        for (const LoadSpec& load : scenario_.loads) {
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
    std::vector<std::string> fenced_loads() const {
        std::vector<std::string> names;
        for (const LoadSpec& load : scenario_.loads) {
            if (transactions_of(load) != nullptr || !group_of_load(load).empty() ||
                std::holds_alternative<SessionLoad>(load.work))
                names.push_back(load.client);
        }
        return names;
    }

    void add_at(Duration time, const FaultKind& kind, const std::string& node, Duration lasting) {
        FaultStep step = random_fault(kind, node, lasting);
        step.values = drawn_values(kind, dice_.next());
        scenario_.timed_faults.push_back({time, std::move(step)});
    }

    // A random target seldom is the one node whose loss matters most. Often its successor is struck
    // too, while that is still taking over.
    void add_failover(const Phase& phase) {
        FaultKinds kinds = kinds_for(ChaosTargets::servers);
        std::erase_if(kinds, [](const FaultKind* kind) {
            const bool is_plain =
                kind->part == FaultPart::process || kind->part == FaultPart::network;
            return !is_plain || kind->others == OthersAllowed::never;
        });
        const std::vector<std::string> roles = server_roles();
        const std::string& role = dice_.pick(roles);
        Duration time = dice_.between(phase.from, phase.to);
        for (int left = dice_.pick({1, 1, 2, 3}); left > 0 && time < phase.to; --left) {
            const Duration lasting = dice_.magnitude(plan_.patience / 16, plan_.fault_time_max());
            add_at(time, *dice_.pick(kinds), role, lasting);
            time = time + dice_.magnitude(plan_.patience / 16, plan_.patience * 2);
        }
    }

    // The server loses the quorum, but keeps its clients, while its successor already works.
    void add_deposed_leader(const Phase& phase) {
        if (scenario_.controllers.empty() && scenario_.ensemble.empty()) return;
        const Duration lasting = dice_.between(plan_.patience, plan_.fault_time_max());
        const Duration time = dice_.between(phase.from, phase.to - plan_.patience);
        const std::vector<std::string> roles = server_roles();
        scenario_.timed_faults.push_back(
            {time, random_fault(sim::kind_of(CutOff{}), dice_.pick(roles), lasting)});
    }

    // The broker is back before its session has ended, so that it may never seem to be gone.
    void add_quick_return(const Phase& phase) {
        if (!plan_.has_brokers) return;
        const bool loses_power = may_lose_data_ && dice_.percent(80);
        const FaultKind& kind = loses_power ? sim::kind_of(PowerLoss{}) : sim::kind_of(Crash{});
        const Duration time = dice_.between(phase.from, phase.to - plan_.patience);
        add_at(time, kind, dice_.pick(scenario_.brokers), plan_.patience / 32);
    }

    // The node, or one of its requests, comes back when the others have gone on without it.
    void add_zombie(const Phase& phase, const std::vector<std::string>& nodes) {
        if (nodes.empty()) return;
        const FaultKind* const kind = dice_.pick({&sim::kind_of(Pause{}),
                                                  &sim::kind_of(Pause{}),
                                                  &sim::kind_of(CutOff{}),
                                                  &sim::kind_of(Clog{}),
                                                  &sim::kind_of(StallConnections{}),
                                                  &sim::kind_of(StallConnections{}),
                                                  &sim::kind_of(HoldMessage{})});
        const Duration lasting = dice_.between(plan_.patience, plan_.fault_time_max());
        const Duration time = dice_.between(phase.from, phase.to - lasting);
        const std::string& node = dice_.pick(nodes);
        add_at(time, *kind, node, lasting);
        // A request that is held back can also outlive the process that has sent it.
        const bool is_held =
            kind == &sim::kind_of(StallConnections{}) || kind == &sim::kind_of(HoldMessage{});
        if (!is_held || dice_.percent(50)) return;
        const Duration delay = dice_.between(lasting / 8, lasting / 2);
        add_at(time + delay,
               sim::kind_of(Crash{}),
               node,
               dice_.magnitude(lasting / 64, lasting / 2));
    }

    const Plan& plan_;
    Dice& dice_;
    Scenario& scenario_;
    const bool may_lose_data_;  // without such faults, no loss is excused
};

}  // namespace

void draw_faults(const Plan& plan, Dice& dice, Scenario& scenario) {
    FaultDrawer drawer(plan, dice, scenario);
    for (const Phase& phase : plan.busy) {
        if (plan.has(Feature::rare_paths)) drawer.add_rare_paths(phase);
        drawer.add_faults(phase);
        drawer.add_interruptions(phase);
    }
    if (plan.has_any({Feature::snapshots, Feature::voters}) && dice.percent(30))
        drawer.add_long_absence();
    if (dice.percent(25)) drawer.add_late_restarts();
    if (plan.has_cleanup() && dice.percent(35)) drawer.add_rebuilt_replica();
    const bool has_replicas = plan.has(Feature::replication);
    if (has_replicas && dice.percent(plan.has(Feature::deleted_records) ? 60 : 25))
        drawer.add_absentee();
    drawer.add_paths_of_features();
    drawer.add_backups();
    if (dice.percent(25)) drawer.add_short_terms();
    if (plan.has_brokers && dice.percent(30)) drawer.add_failovers_amid_steps();
    // The other scenarios keep the steady progress that some bugs need.
    const bool strikes_transitions = dice.percent(50);
    for (const Phase& phase : plan.busy) {
        if (strikes_transitions) drawer.add_lines_of_rare_events(phase);
    }
    if (dice.percent(60)) drawer.add_sequels();
    if (dice.percent(70)) drawer.add_power_losses_after_requests();
    if (dice.percent(80)) drawer.add_power_losses_after_trims();
    std::ranges::stable_sort(scenario.timed_faults, {}, &TimedFault::time);
}

}  // namespace glasslog::sim::fuzz
