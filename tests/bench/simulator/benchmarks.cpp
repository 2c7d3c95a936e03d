#include "tests/bench/simulator/benchmarks.hpp"

#include "cli/sim/exhibits/matrix.hpp"
#include "cli/sim/explore/explorer.hpp"
#include "cli/sim/workers.hpp"
#include "core/base/text/parse.hpp"
#include "core/timeline/snapshot/timeline.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/direct/raft/bench.hpp"
#include "sim/direct/raft/model.hpp"
#include "sim/properties/anomalies/checker.hpp"
#include "sim/search/shrink.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <sys/resource.h>

namespace glasslog::cli {
namespace {

using Figure = std::optional<std::int64_t>;

constexpr std::int64_t hour_on_two_cores = 2 * 3'600;

// --- measuring, by CPU time, so that other work on the machine matters less

std::int64_t cpu_microseconds(const std::function<void()>& work) {
    const std::clock_t begin = std::clock();
    work();
    return std::max<std::int64_t>((std::clock() - begin) * 1'000'000 / CLOCKS_PER_SEC, 1);
}

// Calls `work` with the seeds from 1 on, and returns the time that it took.
std::int64_t repeat_for(Duration length, const std::function<void(std::uint64_t seed)>& work) {
    std::int64_t spent = 0;
    for (std::uint64_t seed = 1; spent < length.milliseconds() * 1'000; ++seed)
        spent += cpu_microseconds([&] { work(seed); });
    return spent;
}

// `work` returns how many units it has completed.
template <std::int64_t (*work)(std::uint64_t seed)>
Figure per_second(Duration length) {
    std::int64_t count = 0;
    const std::int64_t spent = repeat_for(length, [&](std::uint64_t seed) { count += work(seed); });
    return count * 1'000'000 / spent;
}

Figure quantile(std::vector<std::int64_t> values, std::size_t percent) {
    if (values.empty()) return std::nullopt;
    std::ranges::sort(values);
    return values[values.size() * percent / 100];
}

// --- the direct depth

std::int64_t direct_events(std::uint64_t /*seed*/) {
    return static_cast<std::int64_t>(sim::kraft::ElectionBench().run(200'000));
}

std::int64_t lossy_elections(std::uint64_t seed) {
    sim::kraft::LossyElections world({.seed = seed});
    std::int64_t elections = 0;
    while (world.steps() < 20'000 && world.next())
        ++elections;
    return elections;
}

std::int64_t direct_seed(std::uint64_t seed) {
    sim::direct::explore<sim::kraft::Model>({}, seed);
    return hour_on_two_cores;
}

// --- the full depth

constexpr const char* one_broker = "cluster brokers 1\ntopic orders\n";
constexpr const char* three_brokers =
    "cluster brokers 3 controllers combined\ntopic orders replicas 3\n";
constexpr const char* steady_load =
    "load p1 produce orders rate 1000/s size 100 acks=all linger 10ms\nend at 30s";
constexpr const char* long_load = "load p1 produce orders rate 20/s\nend at 600s";
constexpr const char* swarm_load =
    "load p1 produce orders rate 20/s idempotent\nload r1 consume orders\n"
    "chaos from 3s to 28s swarm { crash 0.3/s, power-loss 0.2/s, pause 0.3/s, cut 0.3/s } on "
    "brokers\n"
    "always acked-records-kept\nalways consumed-in-order\nalways replication-sound\n"
    "always quorum-sound\nalways storage-sound\nalways idempotence-sound\nhistory kafka\n"
    "end at 30s";
constexpr const char* lossy_load =
    "net latency 5ms..20ms\nload p1 produce orders rate 50/s acks=1\n"
    "chaos from 3s to 28s { crash 0.5/s, pause 0.3/s, cut 0.3/s } on brokers\n"
    "always acked-records-kept\nend at 30s";

sim::Scenario bench_scenario(const char* cluster, const char* rest, std::uint64_t seed = 1) {
    sim::Scenario scenario = *sim::parse_scenario(std::string(cluster) + rest, "bench");
    scenario.seed = seed;
    return scenario;
}

sim::RunReport run_full(const char* cluster, const char* rest, std::uint64_t seed) {
    return sim::run_scenario(bench_scenario(cluster, rest), seed);
}

std::int64_t seconds_of_one(std::uint64_t seed) {
    return run_full(one_broker, steady_load, seed).simulated.milliseconds() / 1'000;
}

std::int64_t seconds_of_three(std::uint64_t seed) {
    return run_full(three_brokers, steady_load, seed).simulated.milliseconds() / 1'000;
}

std::int64_t idle_seconds(std::uint64_t seed) {
    return run_full(three_brokers, "end at 600s", seed).simulated.milliseconds() / 1'000;
}

std::int64_t full_events(std::uint64_t seed) {
    return static_cast<std::int64_t>(run_full(three_brokers, steady_load, seed).event_count);
}

std::int64_t swarm_seed(std::uint64_t seed) {
    run_full(three_brokers, swarm_load, seed);
    return hour_on_two_cores;
}

// The two run in turn. Returns the time of the first one, in percent of the second.
Figure time_share(Duration length,
                  const std::function<void(std::uint64_t)>& first,
                  const std::function<void(std::uint64_t)>& second) {
    std::vector<std::int64_t> shares;
    repeat_for(length, [&](std::uint64_t seed) {
        const std::int64_t spent = cpu_microseconds([&] { first(seed); });
        shares.push_back(100 * spent / cpu_microseconds([&] { second(seed); }));
    });
    return quantile(shares, 50);
}

Figure speed_of_three(Duration length) {
    return time_share(length, seconds_of_one, seconds_of_three);
}

Figure cost_of_tracing(Duration length) {
    const auto traced = [](std::uint64_t seed) {
        trace::RingSink sink(0);
        sim::run_scenario(bench_scenario(three_brokers, steady_load), seed, {.sink = &sink});
    };
    return *time_share(length, traced, seconds_of_three) - 100;
}

Figure false_alarms(Duration length) {
    std::int64_t count = 0;
    repeat_for(length, [&](std::uint64_t seed) {
        count += run_full(three_brokers, swarm_load, seed).code == sim::RunCode::violated ? 1 : 0;
    });
    return count;
}

// --- finding and shrinking

Figure missed_exhibits(Duration /*length*/) {
    const auto exhibits = read_exhibits(exhibits_directory());
    if (!exhibits) return std::nullopt;
    return std::ranges::count_if(*exhibits, [](const Exhibit& exhibit) {
        const auto specimen = specimen_of(exhibit, Variant::wrong);
        return !specimen || !search_for(*specimen, "portfolio", 0, Duration::seconds(60)).is_found;
    });
}

// Returns the median over three failing seeds.
Figure of_shrinking(const std::function<std::int64_t(const sim::Shrunk&, std::int64_t)>& figure) {
    std::vector<std::int64_t> figures;
    for (std::uint64_t seed = 1; figures.size() < 3 && seed <= 100; ++seed) {
        std::optional<sim::Shrunk> shrunk;
        const std::int64_t spent = cpu_microseconds(
            [&] { shrunk = sim::shrink(bench_scenario(three_brokers, lossy_load, seed)); });
        if (shrunk) figures.push_back(figure(*shrunk, spent));
    }
    return quantile(figures, 50);
}

Figure shrunk_faults(Duration /*length*/) {
    return of_shrinking([](const sim::Shrunk& shrunk, std::int64_t) {
        return static_cast<std::int64_t>(sim::fault_count(shrunk.scenario));
    });
}

Figure shrinking_time(Duration /*length*/) {
    return of_shrinking([](const sim::Shrunk&, std::int64_t spent) { return spent / 1'000; });
}

// --- rewinding, in a run of ten minutes

Figure seek_time(Duration /*length*/) {
    trace::Timeline timeline;
    if (!timeline.append(record_run(bench_scenario(three_brokers, long_load)).events)) return {};
    std::vector<std::int64_t> times;
    for (std::uint64_t n = 0; n < 200; ++n) {
        const std::size_t count = below(keyed_draw(1, "seek", "", n), timeline.events().size());
        times.push_back(cpu_microseconds([&] { timeline.after(count); }));
    }
    return quantile(times, 95);
}

// A branch runs from the start (decision 0015).
Figure branch_time(Duration /*length*/) {
    return cpu_microseconds([] {
               sim::Run(bench_scenario(three_brokers, long_load), 1, {})
                   .run_until(Instant() + Duration::seconds(300));
           }) /
           1'000;
}

// --- the history checker

// Ten processes run transactions that poll the newest record of one key, and send to two keys.
bool check_million_operations() {
    namespace jepsen = sim::jepsen;
    constexpr std::int64_t key_count = 100;
    jepsen::Checker checker;
    bool is_history = true;
    for (std::int64_t n = 0; n < 1'000'000; ++n) {
        const jepsen::Key key = n % key_count;
        const std::int64_t offset = n / key_count;
        jepsen::Operation operation{Instant::from_nanoseconds(n), n % 10};
        operation.function = jepsen::Function::txn;
        operation.parts = {jepsen::Poll(),
                           jepsen::Send{key, n, offset},
                           jepsen::Send{key + key_count, n, offset}};
        is_history &= checker.add(operation).has_value();
        operation.type = jepsen::Type::ok;
        const jepsen::Value earlier = n - key_count;
        if (offset > 0) {
            operation.parts[0] =
                jepsen::Poll{{key, offset - 1, earlier}, {key + key_count, offset - 1, earlier}};
        }
        is_history &= checker.add(operation).has_value();
    }
    const auto judgement = checker.finish();
    return is_history && judgement && judgement->tallies.size() == 1;  // the last ones are unseen
}

Figure history_time(Duration /*length*/) {
    bool is_checked = false;
    const std::int64_t spent = cpu_microseconds([&] { is_checked = check_million_operations(); });
    return is_checked ? Figure(spent / 1'000) : std::nullopt;
}

// The check runs in a process of its own, so that the peak of memory is its own.
Figure history_memory(Duration /*length*/) {
    const auto peak = [](std::uint64_t) {
        rusage usage{};
        const bool is_measured = check_million_operations() && getrusage(RUSAGE_SELF, &usage) == 0;
        return is_measured ? std::to_string(usage.ru_maxrss / 1'024) : "";
    };
    Figure mebibytes;
    const auto ran = run_jobs({.run = peak, .take = [&](const JobResult& result) {
                                   mebibytes = parse_number<std::int64_t>(result.line.value_or(""));
                               }});
    return ran ? mebibytes : std::nullopt;
}

using enum Aim;

constexpr std::array<Benchmark, 18> all_benchmarks{{
    {"direct-election", "events/s", at_least, 3'000'000, per_second<direct_events>},
    {"direct-swarm", "seeds/h on 2 cores", at_least, 500'000, per_second<direct_seed>},
    {"elections-lossy-5", "elections/s", at_least, std::nullopt, per_second<lossy_elections>},
    {"full-one-broker", "simulated s/s", at_least, std::nullopt, per_second<seconds_of_one>},
    {"full-three-brokers", "simulated s/s", at_least, 50, per_second<seconds_of_three>},
    {"three-to-one", "% of the speed", at_least, 50, speed_of_three},
    {"full-idle", "simulated s/s", at_least, 2'000, per_second<idle_seconds>},
    {"full-events", "events/s", at_least, 300'000, per_second<full_events>},
    {"full-swarm", "seeds/h on 2 cores", at_least, 10'000, per_second<swarm_seed>},
    {"tracing", "% more time", at_most, 5, cost_of_tracing},
    {"false-alarms", "in this sample", at_most, 0, false_alarms},
    {"exhibits-missed", "in 60 s each", at_most, 0, missed_exhibits},
    {"shrink-faults", "faults", at_most, 5, shrunk_faults},
    {"shrink-time", "ms", at_most, 20'000, shrinking_time},
    {"seek-p95", "us", at_most, 150'000, seek_time},
    {"branch-at-5min", "ms", at_most, 300, branch_time},
    {"history-memory", "MiB for 1M ops", at_most, 2'048, history_memory},
    {"history-time", "ms for 1M ops", at_most, 10'000, history_time},
}};

}  // namespace

std::span<const Benchmark> benchmarks() {
    return all_benchmarks;
}

}  // namespace glasslog::cli
