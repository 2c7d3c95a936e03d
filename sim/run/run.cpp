#include "sim/run/run.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/timeline/query/diff.hpp"
#include "core/trace/file/writer.hpp"
#include "sim/checkers/checkers.hpp"
#include "sim/checkers/cluster_facts.hpp"
#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/expectations.hpp"
#include "sim/language/head.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/parser/scenario_parser.hpp"
#include "sim/language/setup.hpp"
#include "sim/run/marks.hpp"
#include "sim/run/settling.hpp"
#include "sim/run/step_runner.hpp"
#include "sim/run/stored_metadata.hpp"
#include "sim/run/testbed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <list>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t reported_guest_lines_max = 10;

GuestSummary summary_of(const Scenario& setup,
                        const std::string& name,
                        const GuestActivity& activity) {
    const GuestLoad* const load = find_guest(setup, name);  // A step may have removed it.
    GuestSummary guest{name,
                       load == nullptr ? GuestRole::application : load->role,
                       activity.wanted_topics,
                       activity.created_topics,
                       activity.request_counts};
    guest.acked = std::ranges::count(activity.records, true, &GuestRecord::is_acked);
    for (const auto& [partition, reading] : activity.readings)
        guest.fetched += std::ssize(reading.records);
    guest.active_at = activity.active_at;
    guest.is_reader = activity.is_reader();
    guest.own_exit_code = activity.own_exit_code;
    const auto lines =
        std::span(activity.lines).last(std::min(activity.lines.size(), reported_guest_lines_max));
    guest.last_lines.assign(lines.begin(), lines.end());
    return guest;
}

}  // namespace

struct Run::Parts {
    Parts(const Scenario& given, std::uint64_t seed_given, RunOptions options_given)
        : scenario(given),
          first(given),
          declared(with_additions(given)),
          seed(seed_given),
          options(std::move(options_given)),
          conditions(history),
          cluster(scenario, seed, history, conditions.ensemble_history()),
          expectations(scenario, options.checks_only_named ? CheckScope::named : CheckScope::all),
          steps(scenario, cluster, conditions, expectations) {
        conditions.measure_in(cluster);
        conditions.group_history().consult(facts);
        conditions.share_history().watch(facts, expectations.reporter());
        for (const LoadSpec& load : scenario.loads)
            add_application(load);
        // The checks of transactions must see the logs from their beginning.
        for (const LoadSpec& load : declared.loads) {
            if (transactions_of(load) != nullptr) declare_transactions(load);
        }
        history.guests().are_declared = has_guests(scenario);
        checkers.emplace(Checkers::Context{scenario,
                                           cluster,
                                           history,
                                           conditions,
                                           expectations,
                                           options.on_operation});
        if (has_marks(scenario)) {
            marks.emplace(Marks::Context{scenario,
                                         cluster,
                                         conditions,
                                         steps,
                                         expectations,
                                         checkers->replicas});
        }
        steps.limit_chaos(*checkers->promises);
        checkers->start_timers();
        reports_metadata = draws_quorum(scenario);
        if (scenario.stage) stored_records.emplace(cluster.world(), history.guests());
    }

    // The checkers refer to the cluster, whose programs can emit events while they are destroyed.
    ~Parts() { checkers.reset(); }

    // Destroyed after the world, because callbacks of stopped programs refer to them.
    Scenario scenario;  // with all that steps have added so far, also if it is removed again
    Scenario first;
    Scenario declared;  // has the names that a further branch may use
    std::uint64_t seed;
    RunOptions options;
    History history;
    ConditionEvaluator conditions;
    std::optional<trace::TraceWriter> writer;
    std::list<Testbed> testbeds;
    std::optional<Checkers> checkers;  // empty while the cluster is destroyed
    ScenarioCluster cluster;
    ClusterFacts facts{cluster,
                       [this] { return checkers ? checkers->promises->image() : nullptr; }};
    Expectations expectations;
    StepRunner steps;
    std::optional<Marks> marks;                          // only if the scenario has some
    std::optional<StoredRecordReporter> stored_records;  // only if it is staged
    bool reports_metadata = false;

    void poke() {
        steps.poke();
        if (marks) marks->poke();
    }

    void see(const trace::Event& event) {
        if (!checkers) return;
        if (writer) writer->add(event);
        if (options.observe) options.observe(event);
        if (event.id == options.last_event) is_aborted = true;
        steps.see(event);
        if (cluster.security().see(event)) poke();
        checkers->see_event(event);
        if (marks) marks->see(event);
        const trace::AnyKind kind = decode_if_relevant(event);
        if (kind.empty()) return;
        checkers->see(event.node, kind);
        if (conditions.see(event.node, kind)) poke();
        cluster.see(event.node, kind);
        if (reports_metadata) report_stored_metadata(cluster.world(), event.node, kind);
        if (stored_records) stored_records->see(event.node, kind);
    }

    // True when a state machine broke one of its rules, or after RunOptions::last_event: no further
    // event runs.
    bool is_aborted = false;
    std::string refusal;     // why a guest has aborted the run
    bool has_ended = false;  // the time of `end at` has passed
    std::size_t next_branch = 0;

    TransactionalClient& declare_transactions(const LoadSpec& load);
    void add_application(const LoadSpec& load);
    void add_partitions(const LoadSpec& load, std::int32_t from);
    void see_change(const Step& step);
    void attach_extensions();
    void abort_run(const BrokenRule& rule);
    void refuse(const std::string& reason);
    bool run_until(UniqueFunction<bool()> finished, Duration limit);
    void run_branch(const Step& step);
    void check_final_state();
    void end_of_run(RunReport& report);
    void judge_without_problems(RunReport& report);
    void count_records(RunReport& report);
};

Run::Run(const Scenario& scenario, std::uint64_t seed, RunOptions options)
    : parts_(std::make_unique<Parts>(scenario, seed, std::move(options))) {
    Parts& parts = *parts_;
    if (parts.options.sink != nullptr) {
        trace::TraceHeader header;
        header.seed = seed;
        header.build = "glasslog sim";
        header.configuration = print(scenario);
        header.scenario = head_of(scenario);
        parts.writer.emplace(*parts.options.sink, header);
    }
    for (const LoadSpec& load : scenario.loads)
        parts.add_partitions(load, 0);
    parts.cluster.on_change([&parts](const Step& step) { parts.see_change(step); });
    parts.cluster.world().observe([&parts](const trace::Event& event) { parts.see(event); });
    parts.history.on_change([&parts] {
        if (!parts.checkers) return;
        parts.checkers->see_history();
        parts.poke();
    });
    parts.expectations.on_violation([&parts](const Violation& violation) {
        World& world = parts.cluster.world();
        world.at(world.now(), [&world, event = violation.event()] { world.emit(no_node, event); });
    });
    parts.expectations.on_now([&parts] { return parts.cluster.world().now(); });
    parts.cluster.on_broken_rule([&parts](const BrokenRule& rule) { parts.abort_run(rule); });
    parts.steps.on_say([&parts](const std::string& en, const std::string& pt) {
        if (parts.options.say) parts.options.say(parts.cluster.world().now(), en, pt);
    });
    parts.cluster.security().on_note([&parts](const std::string& en, const std::string& pt) {
        if (parts.options.note) parts.options.note(parts.cluster.world().now(), en, pt);
    });
    parts.steps.on_random_fault(std::move(parts.options.on_random_fault));
    if (parts.checkers->anomalies != nullptr)
        parts.history.journal().begin([&parts] { return parts.cluster.world().now(); });
    parts.cluster.guests().on_refusal([&parts](const std::string& why) { parts.refuse(why); });
    if (has_guests(scenario) && scenario.guest_host == nullptr)
        parts.refuse("guests run commands, which is not allowed here; use glasslog sim run");
    parts.attach_extensions();
    parts.cluster.begin();
    parts.steps.begin();
}

// A client without its id would pass for the owner of every producer id that the checks do not
// know.
TransactionalClient& Run::Parts::declare_transactions(const LoadSpec& load) {
    TransactionalClient& client = history.transactions().client(load.client);
    client.transactional_id = transactional_id_of(load);
    client.coordinator_log = {std::string(transaction_topic),
                              transaction_partition_of(scenario, client.transactional_id)};
    return client;
}

void Run::Parts::add_application(const LoadSpec& load) {
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    if (transactions_of(load) != nullptr) {
        TransactionalClient& client = declare_transactions(load);
        client.topic = member == nullptr ? load.topic : member->output;
        if (member != nullptr) client.group = member->group;
        conditions.coordinates(load.client, client.coordinator_log.partition);
    }
    if (const auto* const worker = std::get_if<WorkerLoad>(&load.work)) {
        for (std::int32_t i = 0; i < find_topic(cluster.setup(), load.topic)->partitions; ++i)
            conditions.share_history().add_queue(worker->group, {load.topic, PartitionIndex(i)});
    }
    if (member == nullptr) return;
    conditions.group_history().add_application(*cluster.world().find_node(load.client),
                                               load,
                                               offsets_partition_of(scenario, member->group));
}

// A consumer without a group reads all partitions of its topic, from the index `from` on.
void Run::Parts::add_partitions(const LoadSpec& load, std::int32_t from) {
    if (!std::holds_alternative<ConsumeLoad>(load.work)) return;
    for (std::int32_t i = from; i < find_topic(cluster.setup(), load.topic)->partitions; ++i)
        conditions.reads(load.client, {load.topic, PartitionIndex(i)});
}

// Keeps the history and the checkers informed of the set-up.
void Run::Parts::see_change(const Step& step) {
    std::visit(overloaded{[&](const AddLoadStep& s) {
                              add_application(s.load);
                              add_partitions(s.load, 0);
                              checkers->watch_loads();
                          },
                          [&](const SetLoadStep& s) {
                              add_application(*find_load(cluster.setup(), s.load));
                          },
                          [&](const GrowStep& s) {
                              const std::int32_t before = find_topic(scenario, s.topic)->partitions;
                              for (const LoadSpec& load : cluster.setup().loads) {
                                  if (load.topic == s.topic) add_partitions(load, before);
                              }
                          },
                          [&](const SeekStep& s) { conditions.group_history().seek(s); },
                          [&](const RemoveStep& s) { conditions.group_history().remove(s); },
                          [](const auto&) {}},
               step);
    extend_setup(scenario, step);
}

void Run::Parts::attach_extensions() {
    const Testbed::Context context{scenario,
                                   history,
                                   cluster,
                                   expectations,
                                   *checkers,
                                   writer.has_value()};
    for (const Use& use : scenario.uses)
        testbeds.emplace_back(context, use).attach();
}

Run::~Run() = default;

World& Run::world() {
    return parts_->cluster.world();
}

void Run::run_until(Instant when) {
    run_slice(when, UINT64_MAX);
}

bool Run::run_slice(Instant when,
                    std::uint64_t event_count_max,
                    UniqueFunction<bool()> should_stop) {
    World& target = world();
    const Instant end = std::min(when, Instant() + parts_->scenario.end);
    if (end < target.now()) return true;
    const std::uint64_t count_before = target.event_count();
    const auto is_over = [&] {
        return target.event_count() - count_before >= event_count_max ||
               (should_stop && should_stop());
    };
    return !parts_->run_until(is_over, end - target.now());
}

void Run::set_end(Duration end) {
    parts_->scenario.end = std::max(end, world().now() - Instant());
}

bool Run::Parts::run_until(UniqueFunction<bool()> finished, Duration limit) {
    const auto is_over = [this, &finished] { return is_aborted || finished(); };
    World& world = cluster.world();
    const Instant deadline = world.now() + limit;
    for (; next_branch < scenario.branches.size(); ++next_branch) {
        const Branch& branch = scenario.branches[next_branch];
        const Instant when = Instant() + branch.time;
        if (when > deadline) break;
        if (world.run_until(is_over, when - world.now())) return true;
        run_branch(branch.step);
    }
    return world.run_until(is_over, deadline - world.now());
}

// A branch is planned only when its time has come: each planned event of the world draws a random
// number, which would change the order of earlier events.
void Run::Parts::run_branch(const Step& step) {
    if (has_ended) return steps.skip(step, "the scenario has ended");
    World& world = cluster.world();
    world.at(world.now(), [this, step] { steps.command(step); });
}

// The event is emitted in the middle of the step, so that the trace shows what caused it.
void Run::Parts::abort_run(const BrokenRule& rule) {
    if (rule.premise != nullptr && history.promises().why_not_promised(*rule.premise)) return;
    if (std::exchange(is_aborted, true)) return;
    World& world = cluster.world();
    const std::string text = fmt::format("{}: {} (seed {}, event {})",
                                         rule.machine,
                                         rule.text,
                                         seed,
                                         world.event_count());
    const Evidence evidence{text, rule.affected};
    world.emit(no_node, expectations.see_broken_rule(rule.invariants, evidence).event());
}

void Run::Parts::refuse(const std::string& reason) {
    if (!std::exchange(is_aborted, true)) refusal = reason;
}

void Run::plan(std::optional<Instant> when, std::vector<Step> steps) {
    World& target = world();
    target.at(std::max(when.value_or(target.now()), target.now()),
              [this, steps = std::move(steps)] {
                  for (const Step& step : steps)
                      parts_->steps.command(step);
              });
}

void Run::set_branches(std::vector<Branch> branches) {
    CHECK(branches.size() >= parts_->next_branch);
    parts_->first.branches = branches;
    parts_->declared = with_additions(parts_->first);
    parts_->scenario.branches = std::move(branches);
}

void Run::add_branch(Step step) {
    const Duration now = world().now() - Instant();
    std::vector<Branch>& all = parts_->scenario.branches;
    extend_setup(parts_->declared, step);
    all.insert(std::ranges::upper_bound(all, now, {}, &Branch::time), {now, std::move(step)});
    run_until(world().now());
}

const std::vector<Branch>& Run::branches() const {
    return parts_->scenario.branches;
}

std::size_t Run::blocks_done() const {
    return parts_->steps.blocks_done();
}

Expected<Step, InputError> Run::parse_step(std::string_view text) const {
    return sim::parse_step(text, parts_->declared);
}

const Scenario& Run::setup() const {
    return parts_->cluster.setup();
}

bool Run::is_aborted() const {
    return parts_->is_aborted;
}

const std::string& Run::refusal() const {
    return parts_->refusal;
}

const std::vector<Violation>& Run::violations() const {
    return parts_->expectations.violations();
}

std::vector<StoredRecord> Run::log_of(NodeId broker, const std::string& partition) {
    return read_records(world().disk(broker), partition);
}

std::optional<std::string> Run::refusal_of(const Step& step) {
    return parts_->steps.refusal_of(step);
}

void Run::flush() {
    if (parts_->writer) parts_->writer->flush();
}

// What only holds, or can only be read, after the end of the scenario.
void Run::Parts::check_final_state() {
    has_ended = true;
    steps.end();
    for (Testbed& testbed : testbeds)
        testbed.end();
    const auto advance = [this](const Settling::Condition& is_done, Duration limit) {
        return run_until([&is_done] { return is_done(); }, limit);
    };
    const Marks* const goals = marks ? &*marks : nullptr;
    Settling settling({scenario,
                       cluster,
                       conditions,
                       *checkers,
                       expectations,
                       steps,
                       goals,
                       is_aborted,
                       advance});
    const std::vector<Problem> late_problems = settling.settle();
    if (is_aborted) return;
    checkers->conclude();
    for (const ClusterProblem& problem : cluster.problems())
        expectations.problem({.text = problem.text, .name = problem.name});
    for (const Problem& problem : late_problems)
        expectations.problem(problem);
    expectations.conclude(steps.bound(), conditions);
    cluster.world().run_for(Duration());  // emits the violations before the verdict
}

RunReport Run::finish() {
    Parts& parts = *parts_;
    run_until(Instant() + parts.scenario.end);
    RunReport report;
    if (!parts.is_aborted) parts.check_final_state();
    report.simulated = world().now() - Instant();
    parts.end_of_run(report);
    return report;
}

void Run::Parts::end_of_run(RunReport& report) {
    World& world = cluster.world();
    report.title = scenario.title;
    report.seed = seed;
    for (const trace::kinds::Expectation& expectation : expectations.checked())
        world.emit(no_node, expectation);
    for (const Problem& problem : expectations.problems()) {
        report.problems.push_back(problem.text_with_line());
        if (problem.property.empty()) report.other_problems.push_back(problem);
    }
    report.violations = expectations.violations();
    report.side_effects = expectations.side_effects();
    report.properties = expectations.results();
    report.chaos = steps.chaos_counts();
    report.breach = history.promises().breach();
    if (marks) report.marks = marks->marks();
    if (marks) report.measurements = marks->measurements();
    for (const Testbed& testbed : testbeds) {
        for (const auto& [text, is_reached] : testbed.marks())
            report.marks.push_back({text, is_reached});
    }
    report.faults = world.faults();
    const std::vector<std::string> names = world.node_names();
    for (const FaultReport& fault : report.faults) {
        report.fault_texts.push_back(fault_event(fault.fault, names).text);
        const bool is_asked_for = !steps.is_by_chance(fault.id);
        report.are_random.push_back(!is_asked_for);
        if (fault.effects > 0 || !is_asked_for || !report.problems.empty()) continue;
        if (next_branch > 0) continue;  // a branch is an experiment, not a test
        report.code = RunCode::false_green;
        report.verdict =
            "the fault '" + report.fault_texts.back() + "' had no effect, so it was not tested";
    }
    const auto untested = std::ranges::find_if(report.properties, &PropertyResult::is_untested);
    if (untested != report.properties.end() && next_branch == 0) {
        report.code = RunCode::false_green;
        report.verdict =
            fmt::format("{} was never exercised, so it was not tested", untested->untested_name());
    }
    if (!refusal.empty()) {
        report.code = RunCode::refused;
        report.verdict = refusal;
    } else if (!report.problems.empty()) {
        report.code = RunCode::violated;
        report.verdict = report.problems.front();
    } else if (report.code == RunCode::holds) {
        judge_without_problems(report);
    }
    world.emit(no_node,
               report.code != RunCode::violated
                   ? trace::kinds::Verdict{report.code == RunCode::holds, report.verdict}
                   : expectations.problems().front().verdict());
    report.hash = world.hash();
    report.event_count = world.event_count();
    count_records(report);
    if (!writer) return;
    writer->finish();
    if (writer->error()) report.unread_trace.push_back(writer->error()->text());
}

// If the steps of a scenario that demands nothing lose its metadata, it has tested next to nothing.
void Run::Parts::judge_without_problems(RunReport& report) {
    const bool has_lost_metadata =
        report.breach && report.breach->reason == LossReason::metadata_lost;
    report.verdict =
        expectations.summary(report.breach ? report.breach->text() : "", has_lost_metadata);
    const bool is_experiment =
        next_branch > 0 || !scenario.chaos.empty() || !scenario.timed_faults.empty();
    if (has_lost_metadata && !is_experiment && scenario.always.empty() && scenario.expects.empty())
        report.code = RunCode::false_green;
}

void Run::Parts::count_records(RunReport& report) {
    for (const auto& [name, producer] : history.producers()) {
        report.produced += std::ssize(producer.records);
        report.acked += producer.acked;
    }
    report.znode_changes = conditions.ensemble_history().change_count();
    for (const auto& [name, creator] : history.creators())
        report.topics_acked += creator.acked;
    for (const auto& [name, consumer] : history.consumers())
        report.consumed += consumer.consumed;
    for (const LoadSpec& load : scenario.loads) {
        if (std::holds_alternative<MemberLoad>(load.work))
            report.consumed += conditions.group_history().application(load.client).processed;
    }
    report.consumed += conditions.share_history().processed_count();
    for (const auto& [name, activity] : history.guests().guests) {
        const GuestSummary& guest =
            report.guests.emplace_back(summary_of(cluster.setup(), name, activity));
        report.produced += std::ssize(activity.records);
        report.acked += guest.acked;
        report.consumed += guest.fetched;
    }
}

RunReport run_scenario(const Scenario& scenario, std::uint64_t seed, RunOptions options) {
    return Run(scenario, seed, std::move(options)).finish();
}

RunReport check_determinism(const Scenario& scenario, std::uint64_t seed) {
    std::vector<trace::Event> first;
    std::vector<trace::Event> second;
    RunReport report;
    for (std::vector<trace::Event>* events : {&first, &second}) {
        RunOptions options;
        options.observe = [events](const trace::Event& event) { events->push_back(event); };
        report = run_scenario(scenario, seed, std::move(options));
    }
    if (!trace::first_divergence(first, second)) return report;
    report.code = RunCode::diverged;
    report.verdict = "two runs with the same seed differ";
    report.problems = {trace::diff_text(first, second)};
    return report;
}

}  // namespace glasslog::sim
