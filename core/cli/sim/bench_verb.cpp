// glasslog sim bench: measures the speed of the simulator.

#include "core/cli/verbs.hpp"
#include "sim/direct/bench.hpp"
#include "sim/scenario/parser/scenario_parser.hpp"
#include "sim/scenario/run.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <array>
#include <ctime>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::cli {
namespace {

using Json = nlohmann::ordered_json;

struct BenchFlags {
    std::string only;
    int seconds = 2;
    bool is_json = false;
};

// run: does a piece of work with this seed, and returns how many units it has completed.
struct Row {
    const char* name;
    const char* unit;
    std::optional<std::uint64_t> goal;
    std::uint64_t (*run)(std::uint64_t seed);
};

std::uint64_t run_direct_election(std::uint64_t /*seed*/) {
    return sim::direct::ElectionBench().run(200'000);
}

std::uint64_t run_lossy_elections(std::uint64_t seed) {
    sim::direct::LossyElections world({.seed = seed});
    std::uint64_t elections = 0;
    while (world.steps() < 20'000 && world.next())
        ++elections;
    return elections;
}

constexpr const char* one_broker = "cluster brokers 1\ntopic orders\n";
constexpr const char* three_brokers =
    "cluster brokers 3 controllers combined\ntopic orders replicas 3\n";
constexpr const char* steady_load =
    "load p1 produce orders rate 1000/s size 100 acks=all linger 10ms\nend at 30s";
constexpr const char* swarm_load =
    "load p1 produce orders rate 20/s idempotent\nload r1 consume orders\n"
    "chaos from 3s to 28s swarm { crash 0.3/s, power-loss 0.2/s, pause 0.3/s, cut 0.3/s } on "
    "brokers\n"
    "always acked-records-kept\nalways consumed-in-order\nalways replication-sound\n"
    "always quorum-sound\nalways storage-sound\nalways idempotence-sound\nend at 30s";

sim::RunReport run_full(const char* cluster, const char* rest, std::uint64_t seed) {
    return sim::run_scenario(*sim::parse_scenario(std::string(cluster) + rest, "bench"), seed);
}

std::uint64_t seconds_of(const sim::RunReport& report) {
    return static_cast<std::uint64_t>(report.simulated.milliseconds() / 1'000);
}

constexpr std::array<Row, 7> bench_rows{
    {{"direct-election", "events/s", 3'000'000, run_direct_election},
     {"elections-lossy-5", "elections/s", std::nullopt, run_lossy_elections},
     {"full-one-broker",
      "simulated s/s",
      std::nullopt,
      [](std::uint64_t seed) { return seconds_of(run_full(one_broker, steady_load, seed)); }},
     {"full-three-brokers",
      "simulated s/s",
      50,
      [](std::uint64_t seed) { return seconds_of(run_full(three_brokers, steady_load, seed)); }},
     {"full-idle",
      "simulated s/s",
      2'000,
      [](std::uint64_t seed) { return seconds_of(run_full(three_brokers, "end at 600s", seed)); }},
     {"full-events",
      "events/s",
      300'000,
      [](std::uint64_t seed) { return run_full(three_brokers, steady_load, seed).event_count; }},
     {"full-swarm", "seeds/h on 2 cores", 10'000, [](std::uint64_t seed) {
          run_full(three_brokers, swarm_load, seed);
          return std::uint64_t{2 * 3'600};
      }}}};

// By CPU time, so that other work on the machine matters less.
Json measure(const Row& row, Duration length) {
    const std::clock_t begin = std::clock();
    std::uint64_t count = 0;
    std::int64_t spent_ms = 0;
    for (std::uint64_t seed = 1; spent_ms < length.milliseconds(); ++seed) {
        count += row.run(seed);
        spent_ms = (std::clock() - begin) * 1'000 / CLOCKS_PER_SEC;
    }
    const std::uint64_t value = count * 1'000 / static_cast<std::uint64_t>(spent_ms);
    Json json{{"name", row.name}, {"value", value}, {"unit", row.unit}};
    json["goal"] = row.goal ? Json(*row.goal) : Json();
    json["met"] = row.goal ? Json(value >= *row.goal) : Json();
    return json;
}

ExitCode run_bench(const BenchFlags& flags) {
    bool is_known = flags.only.empty();
    bool is_met = true;
    for (const Row& row : bench_rows) {
        if (!flags.only.empty() && flags.only != row.name) continue;
        is_known = true;
        const Json json = measure(row, Duration::seconds(flags.seconds));
        is_met &= !json["met"].is_boolean() || json["met"].get<bool>();
        if (flags.is_json) {
            fmt::print("{}\n", json.dump());
            continue;
        }
        fmt::print("{:<20} {:>12} {:<19} {}\n",
                   row.name,
                   json["value"].get<std::uint64_t>(),
                   row.unit,
                   row.goal ? fmt::format("goal {}", *row.goal) : "");
    }
    if (!is_known) {
        fmt::print(stderr, "glasslog sim bench: --only: unknown benchmark '{}'\n", flags.only);
        return ExitCode::unusable;
    }
    return is_met ? ExitCode::done : ExitCode::failed;
}

}  // namespace

void add_bench_verb(CLI::App& sim, Action& action) {
    CLI::App* verb = sim.add_subcommand("bench", "Measure the speed of the simulator");
    auto flags = std::make_shared<BenchFlags>();
    verb->add_option("--only NAME",
                     flags->only,
                     "Run one benchmark, by the name in the first column");
    verb->add_option("--seconds S", flags->seconds, "CPU time of each benchmark (default: 2)")
        ->check(CLI::Range(1, 600));
    verb->add_flag("--json", flags->is_json, "Print a JSON object for each benchmark");
    verb->footer("Example: glasslog sim bench --json --only direct-election");
    verb->callback([flags, &action] { action = [flags] { return run_bench(*flags); }; });
}

}  // namespace glasslog::cli
