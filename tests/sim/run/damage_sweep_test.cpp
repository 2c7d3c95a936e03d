// The sweep: every kind of file, with every kind of damage, on every kind of server, at every kind
// of stop. Each combination is a short scenario, in which all properties are checked.
//
//   campaign_test --gtest_filter=DamageSweep*   a sample
//   with GLASSLOG_FULL=1                        all combinations
//   with GLASSLOG_SWEEP="voter bit-rot"         those whose title has all these words
//
// GLASSLOG_SEEDS=3..5 sets the seeds, which choose among the files of a kind, and the place.

#include "core/base/random.hpp"
#include "core/base/text/parse.hpp"
#include "sim/faults/file_kinds.hpp"
#include "tests/sim/search/support.hpp"
#include "tests/support/seeds.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <set>

namespace glasslog::sim {
namespace {

constexpr std::size_t sample_count = 24;

// The victim is V. It ends together with its `peers`, and starts before them, so that it is the
// first choice of an election.
struct SweptRole {
    std::string_view name;
    std::string_view cluster;
    std::string_view victim;
    std::string_view peers;
    bool has_partitions = true;
    bool has_quorum_log = true;
    std::string_view absentee = {};  // it misses the last changes, and returns with the victim
};

constexpr SweptRole swept_roles[]{
    {"leader", "brokers 3 controllers 1", "leader(t-0)", "followers(t-0)"},
    {"follower", "brokers 3 controllers 1", "follower(t-0)", ""},
    {"single", "brokers 1 controllers combined", "b1", ""},
    {"voter", "brokers 1 controllers 3", "c1", "c2", false, true, "c3"},
    {"zookeeper-server",
     "brokers 1 ensemble 3 tickTime=100 snapCount=20 coordination zookeeper",
     "z1",
     "z2",
     false,
     true,
     "z3"},
    {"zookeeper-mode-leader",
     "brokers 3 ensemble 1 tickTime=100 coordination zookeeper",
     "leader(t-0)",
     "followers(t-0)",
     true,
     false}};

struct SweptStop {
    std::string_view name;
    std::string_view fault;
    bool is_damaged_before = false;
};

constexpr SweptStop swept_stops[]{{"clean", "stop"},
                                  {"unclean", "crash"},
                                  {"powerless", "power-loss"},
                                  {"running", "stop", true}};

struct SweptCase {
    const SweptRole& role;
    const FileKind& file;
    const FaultKind& damage;
    const SweptStop& stop;

    std::string title() const {
        return fmt::format("{} {} {} {}", role.name, file.name, damage.name, stop.name);
    }

    bool is_of(std::string_view kind) const { return &file == find_file_kind(kind); }
};

std::string settings_of(const SweptCase& one, std::uint64_t seed) {
    std::string text =
        "broker.session.timeout.ms=900 broker.heartbeat.interval.ms=200 "
        "replica.lag.time.max.ms=1500 zookeeper.session.timeout.ms=1000 "
        "log.flush.offset.checkpoint.interval.ms=200 log.cleaner.backoff.ms=200 "
        "log.flush.start.offset.checkpoint.interval.ms=200 transaction.state.log.num.partitions=1 "
        "replica.high.watermark.checkpoint.interval.ms=200 "
        "controller.quorum.election.timeout.ms=300 controller.quorum.fetch.timeout.ms=800";
    const std::uint64_t draw = StableHash().add(one.title()).add(seed).value();
    if (draw % 2 == 0) text += " glasslog.scrub.interval.ms=500";
    if (draw / 2 % 2 == 0 || one.is_of("metadata-snapshot"))
        text += " metadata.log.max.record.bytes.between.snapshots=400";
    if (one.stop.fault == kind_of(PowerLoss{}).name) text += " glasslog.durable.acks=true";
    return text;
}

// Only some kinds of files need more than a producer, and each addition costs time.
std::string work_of(const SweptCase& one) {
    const bool is_replicated = one.role.has_partitions && one.role.victim != "b1";
    std::string text = fmt::format(
        "topic t {} segment.ms=250 index.interval.bytes=1{}\n"
        "load p produce t rate 25/s count 40 {}\n",
        is_replicated ? "replicas 3 min.insync.replicas=2" : "flush.messages=1",
        one.is_of("cleaner-offsets") ? " cleanup.policy=compact min.cleanable.dirty.ratio=0" : "",
        one.is_of("txn-index") ? "transaction 2 abort-every 2" : "keys 30 idempotent");
    if (!one.role.has_partitions) text += "load a topics rate 4/s count 8\n";
    text += fmt::format("when acked(p) >= 8 within 20s\n let V = {}\n", one.role.victim);
    if (one.is_of("log-starts")) text += " delete-records t-0 before 3\n";
    if (!one.role.absentee.empty()) text += fmt::format(" crash {}\n", one.role.absentee);
    return text;
}

// After a clean stop, no damage can pass for the result of a crash. Without the files that are only
// evidence, a server just checks more.
std::string known_answers(const SweptCase& one) {
    if (one.stop.name != "clean" || one.file.use == FileUse::evidence) return "";
    const bool has_last_copy = one.role.victim == "b1" && one.file.use == FileUse::records &&
                               one.file.place == FilePlace::partition;
    return std::string("always damage-reported\n") +
           (has_last_copy ? "always last-copy-kept\n" : "");
}

std::string scenario_of(const SweptCase& one, std::uint64_t seed) {
    const auto for_peers = [&](std::string_view step) {
        return one.role.peers.empty() ? "" : fmt::format(" {} {} for 2s\n", step, one.role.peers);
    };
    const std::string damage = fmt::format(" {} {{V}} {}\n", one.damage.name, one.file.name);
    std::string text = fmt::format("scenario \"{}\"\nseed {}\ncluster {} {}\n{}",
                                   one.title(),
                                   seed,
                                   one.role.cluster,
                                   settings_of(one, seed),
                                   work_of(one));
    text += "when acked(p) >= 28 within 20s\n";
    if (one.stop.is_damaged_before) text += damage + "after 700ms\n";
    text += fmt::format("{} {} {{V}}\n", for_peers(one.stop.fault), one.stop.fault);
    text += "when running({V}) == 0 within 20s\n";
    if (!one.stop.is_damaged_before) text += damage;
    text += " restart {V}\n";
    if (!one.role.absentee.empty()) text += fmt::format(" restart {}\n", one.role.absentee);
    return text + known_answers(one) + "end at 6s\n";
}

bool has_file(const SweptRole& role, const FileKind& file) {
    if (file.place == FilePlace::partition) return role.has_partitions;
    return file.place != FilePlace::quorum || role.has_quorum_log;
}

void add_cases(const SweptRole& role, const FileKind& file, std::vector<SweptCase>& into) {
    for (const FaultKind& damage : fault_kinds()) {
        for (const SweptStop& stop : swept_stops) {
            if (damage.is_damage()) into.push_back({role, file, damage, stop});
        }
    }
}

std::string environment(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

std::vector<SweptCase> chosen_cases(std::uint64_t seed) {
    std::vector<SweptCase> all;
    for (const SweptRole& role : swept_roles) {
        for (const FileKind& file : file_kinds()) {
            if (!file.is_group && has_file(role, file)) add_cases(role, file, all);
        }
    }
    const std::string words = environment("GLASSLOG_SWEEP");
    const bool is_sample = words.empty() && environment("GLASSLOG_FULL").empty();
    std::vector<SweptCase> chosen;
    for (const SweptCase& one : all) {
        const std::string title = " " + one.title() + " ";
        const auto is_in_title = [&](std::string_view word) {
            return word.empty() || title.find(fmt::format(" {} ", word)) != title.npos;
        };
        const bool is_drawn =
            below(StableHash().add(title).add(seed).value(), all.size()) < sample_count;
        if (is_sample ? is_drawn : std::ranges::all_of(split_list(words, ' '), is_in_title))
            chosen.push_back(one);
    }
    return chosen;
}

// Many combinations cannot happen: a crash leaves no marker, and some files never change.
TEST(DamageSweepTest, NoDamageOfOneServerBreaksTheRule) {
    std::size_t run_count = 0;
    std::size_t met_count = 0;
    std::set<std::string_view> met_names;

    for (const std::uint64_t seed : support::chosen_seeds(1)) {
        for (const SweptCase& one : chosen_cases(seed)) {
            const std::string text = scenario_of(one, seed);
            const RunReport report = test::run(text);
            EXPECT_NE(report.code, RunCode::violated)
                << one.title() << ": " << report.verdict << "\n"
                << text;
            ++run_count;
            const auto is_met = [](const FaultReport& fault) {
                return kind_of(fault.fault).is_damage() && fault.effects > 0;
            };
            if (std::ranges::none_of(report.faults, is_met)) continue;
            ++met_count;
            met_names.insert({one.role.name, one.file.name, one.damage.name, one.stop.name});
        }
    }

    fmt::print("{} scenarios, in {} of which a server has met the damage\n", run_count, met_count);
    ASSERT_GT(run_count, 0U) << "GLASSLOG_SWEEP and GLASSLOG_SEEDS select no scenario";
    if (!environment("GLASSLOG_SWEEP").empty()) return;
    EXPECT_GT(met_count * 3, run_count);
    if (environment("GLASSLOG_FULL").empty()) return;
    for (const FileKind& file : file_kinds())
        EXPECT_TRUE(file.is_group || met_names.contains(file.name)) << file.name;
}

}  // namespace
}  // namespace glasslog::sim
