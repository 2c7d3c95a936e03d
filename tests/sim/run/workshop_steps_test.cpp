// Builds clusters step by step while they run, in KRaft and in ZooKeeper mode.
// GLASSLOG_SEEDS chooses the random sequences.

#include "core/base/encoding/murmur2.hpp"
#include "core/base/random.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/node.hpp"
#include "core/trace/kinds/stage.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"
#include "tests/support/seeds.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Optional;

// A staged run that gets its steps one at a time.
class Bench {
public:
    Bench(const std::string& mode, const std::string& lines, std::uint64_t seed = 1)
        : text_(fmt::format(
              "seed {}\nstage records\ncluster brokers 1 controllers 1 coordination {}\n"
              "topic orders\nload shop produce orders rate 0/s idempotent\n"
              "always replication-sound\nalways at-least-once\nalways groups-converge\n"
              "always consumed-in-order\n{}",
              seed,
              mode,
              lines)),
          run(parse_scenario(text_ + "end at 60min", "bench").value(), seed, options()) {}

    // Returns why the step is not possible, or runs it.
    std::optional<std::string> attempt(const std::string& line) {
        const auto step = run.parse_step(line);
        if (!step) return step.error().text();
        if (auto refusal = run.refusal_of(*step)) return refusal;
        text_ += fmt::format("branch at {}ns {}\n", run.world().now().nanoseconds(), line);
        run.add_branch(*step);
        return std::nullopt;
    }

    void steps(const std::vector<std::string>& lines) {
        for (const std::string& line : lines)
            EXPECT_EQ(attempt(line), std::nullopt) << line;
    }

    void wait(std::int64_t ms) { run.run_until(run.world().now() + Duration::milliseconds(ms)); }

    // Ends the run here, and expects that it holds.
    RunReport finish() {
        text_ += fmt::format("end at {}ns\n", run.world().now().nanoseconds());
        run.set_end(Duration());
        RunReport report = run.finish();
        EXPECT_EQ(report.code, RunCode::holds) << report_text(report) << text_;
        return report;
    }

    template <typename Kind>
    std::vector<Kind> all(const std::string& node = {}) {
        std::vector<Kind> found;
        for (const trace::Event& event : events_) {
            if (!node.empty() && event.node != run.world().find_node(node)) continue;
            if (auto one = trace::decode<Kind>(event)) found.push_back(*std::move(one));
        }
        return found;
    }

    std::vector<std::string> values_on(const std::string& broker, const std::string& partition) {
        std::vector<std::string> values;
        for (const StoredRecord& record : run.log_of(*run.world().find_node(broker), partition))
            values.push_back(record.value);
        return values;
    }

    std::vector<std::int64_t> processed_by(const std::string& member) {
        std::vector<std::int64_t> offsets;
        for (const kinds::RecordProcessed& record : all<kinds::RecordProcessed>(member))
            offsets.push_back(record.offset.value());
        return offsets;
    }

    const std::string& text() const { return text_; }

private:
    RunOptions options() {
        RunOptions made;
        made.observe = [this](const trace::Event& event) {
            if (trace::find_kind(event.kind.value())->facts.level <= trace::Level::state)
                events_.push_back(event);
        };
        return made;
    }

    std::string text_;
    std::vector<trace::Event> events_;

public:
    Run run;
};

class WorkshopStepsTest : public testing::TestWithParam<std::string> {};

TEST_P(WorkshopStepsTest, QuickClicksEndWithOneLeaderOnEachBroker) {
    Bench bench(GetParam(), "");

    bench.steps({"add broker b2", "add broker b3", "grow orders to 2", "grow orders to 3"});
    bench.steps({"spread orders replicas 3", "spread __consumer_offsets replicas 3"});
    bench.wait(6'000);

    bench.steps({"check leader(orders-0) not in {leader(orders-1), leader(orders-2)}",
                 "check leader(orders-1) != leader(orders-2)",
                 "check isr(orders-0) == 3 and isr(orders-1) == 3 and isr(orders-2) == 3"});
    EXPECT_EQ(bench.run.setup().topics.at(0).replicas, 3);
    bench.finish();
}

TEST_P(WorkshopStepsTest, AKeyChoosesAmongThePartitionsThatWereJustAdded) {
    Bench bench(GetParam(), "");
    bench.wait(3'000);
    const PartitionIndex chosen = partition_of_key(as_bytes("zoë"), 5);
    ASSERT_NE(chosen, PartitionIndex(0));

    bench.steps({"grow orders to 5", R"(send shop key "zoë" value "1 açaí")"});
    bench.wait(1'000);

    const auto stored = bench.all<kinds::RecordStored>();
    ASSERT_EQ(stored.size(), 1U);
    EXPECT_EQ(stored[0].partition, chosen);
    EXPECT_EQ(stored[0].key + stored[0].value + stored[0].producer, "zoë1 açaíshop");
    EXPECT_EQ(bench.all<kinds::RecordOffered>("shop").at(0).number, stored[0].number);
    EXPECT_EQ(bench.all<kinds::RecordSettled>("shop").at(0).partition, chosen);
    EXPECT_THAT(bench.values_on("b1", fmt::format("orders-{}", chosen)), ElementsAre("1 açaí"));
}

TEST_P(WorkshopStepsTest, AWriteThatEndsInTheNextEpochIsReportedWithItsContent) {
    Bench bench(GetParam(), "");
    bench.steps({"send shop value first"});
    bench.wait(3'000);
    bench.steps({"add broker b2", "spread orders replicas 2"});
    bench.wait(10'000);

    bench.steps({"stall-disk b1 for 1s", "send shop value late"});
    bench.wait(100);
    bench.steps({"reassign orders-0 to b1"});
    bench.wait(3'000);

    const auto stored = bench.all<kinds::RecordStored>("b1");
    ASSERT_EQ(stored.size(), 2U);
    EXPECT_EQ(stored[1].value, "late");
    EXPECT_LT(stored[1].leader_epoch, bench.all<kinds::LeaderChanged>("b1").back().leader_epoch);
    bench.finish();
}

TEST_P(WorkshopStepsTest, ClientsSurviveTheRemovalOfTheOnlyBrokerThatTheyKnew) {
    Bench bench(GetParam(), "load clerk consume orders group billing later\n");
    bench.steps({"send shop value first"});
    bench.wait(3'000);

    bench.steps({"crash b1", "add broker b2", "remove b1"});
    bench.wait(25'000);
    bench.steps({"send shop value second", "restart clerk"});
    bench.wait(6'000);

    EXPECT_EQ(bench.all<kinds::NodeRemoved>("b1").size(), 1U);
    EXPECT_THAT(bench.values_on("b2", "orders-0"), ElementsAre("first", "second"));
    EXPECT_THAT(bench.processed_by("clerk"), ElementsAre(0, 1));
    EXPECT_THAT(bench.attempt("restart b1"), Optional(HasSubstr("has been removed")));
    bench.finish();
}

TEST_P(WorkshopStepsTest, AChangeThatWaitsForADeadBrokerBlocksNoOther) {
    Bench bench(GetParam(), "");
    bench.steps({"add broker b2", "grow orders to 2"});
    bench.wait(4'000);

    bench.steps({"crash b2", "spread orders replicas 2", "add topic payments"});
    bench.steps({"add load till produce payments rate 0/s", "send till value paid"});
    bench.wait(5'000);

    EXPECT_THAT(bench.values_on("b1", "payments-0"), ElementsAre("paid"));
    bench.steps({"restart b2"});
    bench.wait(15'000);
    bench.steps({"check isr(orders-0) == 2 and isr(orders-1) == 2"});
    bench.finish();
}

TEST_P(WorkshopStepsTest, SeekMovesAGroupWithAndWithoutMembers) {
    Bench bench(GetParam(), "always at-most-once\n");
    bench.steps({"add load one consume orders group g", "send shop", "send shop", "send shop"});
    bench.wait(7'000);

    bench.steps({"seek g orders-0 to 1"});
    bench.wait(1'000);
    bench.steps({"remove one", "seek g orders-0 to 2"});
    bench.wait(2'000);
    bench.steps({"add load two consume orders group g"});
    bench.wait(5'000);

    EXPECT_THAT(bench.processed_by("one"), ElementsAre(0, 1, 2, 1, 2));
    EXPECT_THAT(bench.processed_by("two"), ElementsAre(2));
    EXPECT_THAT(bench.attempt("seek g orders-0 to 4"), Optional(HasSubstr("from 0 to 3")));
    bench.finish();
}

// Each group has a client of its own, which must outlive the callback of its response.
TEST_P(WorkshopStepsTest, SeveralGroupsChangeInOneRound) {
    Bench bench(GetParam(), "");
    bench.steps({"add load one consume orders group g",
                 "add load two consume orders group h",
                 "send shop",
                 "send shop"});
    bench.wait(7'000);
    bench.steps({"remove one", "remove two"});
    bench.wait(2'000);

    bench.steps({"seek g orders-0 to 0", "seek h orders-0 to 1"});
    bench.wait(2'000);
    bench.steps({"add load three consume orders group g", "add load four consume orders group h"});
    bench.wait(7'000);

    EXPECT_THAT(bench.processed_by("three"), ElementsAre(0, 1));
    EXPECT_THAT(bench.processed_by("four"), ElementsAre(1));
    bench.finish();
}

TEST_P(WorkshopStepsTest, WorkChangesAtOnceAndOtherOptionsByARestart) {
    Bench bench(GetParam(), "load clerk consume orders group g work 100s\n");
    bench.steps({"send shop"});
    bench.wait(7'000);
    ASSERT_THAT(bench.processed_by("clerk"), ElementsAre());

    bench.steps({"set clerk work=0s"});
    bench.wait(100);

    EXPECT_THAT(bench.processed_by("clerk"), ElementsAre(0));
    EXPECT_EQ(bench.all<kinds::NodeStarted>("clerk").size(), 1U);
    bench.steps({"set clerk commit=auto"});
    bench.wait(1'000);
    EXPECT_EQ(bench.all<kinds::NodeStarted>("clerk").size(), 2U);
    bench.finish();
}

TEST_P(WorkshopStepsTest, ASmallerBatchAppliesToThePollThatIsWaiting) {
    Bench bench(GetParam(), "load clerk consume orders group g batch 3\n");
    bench.wait(7'000);

    bench.steps({"set clerk batch=1", "send shop", "send shop", "send shop"});
    bench.wait(3'000);

    std::vector<Offset> commits;
    for (const kinds::CommitAnswered& commit : bench.all<kinds::CommitAnswered>("clerk"))
        commits.push_back(commit.offset);
    EXPECT_THAT(commits, ElementsAre(Offset(1), Offset(2), Offset(3)));
    EXPECT_THAT(bench.processed_by("clerk"), ElementsAre(0, 1, 2));
    bench.finish();
}

TEST_P(WorkshopStepsTest, OnlyAReadOnlySettingRestartsABroker) {
    Bench bench(GetParam(), "");
    bench.wait(3'000);

    bench.steps({"set cluster message.max.bytes=70"});
    bench.wait(1'000);
    bench.steps({"send shop"});
    bench.wait(1'000);

    EXPECT_EQ(bench.all<kinds::RecordSettled>().at(0).error,
              std::int16_t(protocol::WireError::message_too_large));
    EXPECT_EQ(bench.all<kinds::NodeStarted>("b1").size(), 1U);
    bench.steps({"set b1 broker.rack=north"});
    bench.wait(8'000);
    EXPECT_EQ(bench.all<kinds::NodeStarted>("b1").size(), 2U);
    bench.finish();
}

// Every record in the files of a present broker was reported, with its content.
void expect_reported_logs(Bench& bench) {
    std::set<std::string> reported;
    for (const kinds::RecordStored& e : bench.all<kinds::RecordStored>()) {
        const std::string text = fmt::format("{}-{} {} {} {} {}",
                                             e.topic,
                                             e.partition,
                                             e.offset,
                                             e.leader_epoch,
                                             e.key,
                                             e.number);
        EXPECT_TRUE(reported.insert(text).second) << text;
    }
    for (const std::string& broker : bench.run.setup().brokers) {
        for (const TopicSpec& topic : bench.run.setup().topics) {
            const std::string name = fmt::format("{}-{}", topic.name, topic.partitions - 1);
            for (const StoredRecord& r :
                 bench.run.log_of(*bench.run.world().find_node(broker), name))
                EXPECT_TRUE(reported.contains(
                    fmt::format("{} {} {} {} {}", name, r.offset, r.leader_epoch, r.key, r.number)))
                    << bench.text();
        }
    }
}

// Chooses lines like a user who clicks at random. Many of them are refused.
class Clicker {
public:
    explicit Clicker(std::uint64_t seed) : seed_(seed) {}

    std::size_t draw(std::size_t bound) {
        return std::size_t(below(StableHash().add(seed_).add(++draws_).value(), bound));
    }

    bool may_lose_records() const { return seed_ % 2 == 1; }

    std::string line(const Scenario& setup) {
        std::vector<std::string> topics{"orders"};
        std::vector<std::string> loads{"shop"};
        for (const TopicSpec& topic : setup.topics)
            topics.push_back(topic.name);
        for (const LoadSpec& load : setup.loads)
            loads.push_back(load.client);
        std::string pattern = one_of(patterns());
        if (setup.brokers.size() >= 4 && pattern.starts_with("add broker")) pattern = "send {load}";
        if (!may_lose_records() && pattern.find("acks=") != std::string::npos)
            pattern = "send {load}";
        const std::string broker = one_of(setup.brokers);
        const std::string other = one_of(setup.brokers);
        const std::string topic = one_of(topics);
        const std::string load = one_of(loads);
        const std::size_t small = 1 + draw(3);
        const std::size_t group = draw(3);
        return fmt::format(fmt::runtime(pattern),
                           fmt::arg("broker", broker),
                           fmt::arg("other", other),
                           fmt::arg("topic", topic),
                           fmt::arg("load", load),
                           fmt::arg("small", small),
                           fmt::arg("group", group),
                           fmt::arg("new", draws_));
    }

private:
    static std::vector<std::string> patterns() {
        return {"add broker b{new}",
                "add broker b{new}",
                "add topic t{new} partitions {small} replicas {small}",
                "add load p{new} produce {topic} rate {small}/s idempotent keys ana, bia",
                "add load m{new} consume {topic} group g{group} session 6s work {small}00ms",
                "add load m{new} consume {topic} group h{group} protocol consumer",
                "add load r{new} consume {topic}",
                "remove {broker}",
                "remove {load}",
                "remove topic {topic}",
                "remove group g{group}",
                "send {load} key k{small}",
                "grow {topic} to {small}",
                "grow {topic} to 4",
                "spread {topic} replicas {small}",
                "spread {topic} replicas {small}",
                "spread __consumer_offsets replicas {small}",
                "seek g{group} {topic}-0 to {group}",
                "seek h{group} {topic}-0 to {group}",
                "set {load} acks={group} rate={small}/s",
                "set {load} work={small}s",
                "set {load} fetch-wait={small}00ms",
                "set {topic} min.insync.replicas={small}",
                "set cluster broker.heartbeat.interval.ms={small}00",
                "set {broker} log.retention.ms={small}000000",
                "crash {broker}",
                "crash {load}",
                "crash c1",
                "restart c1",
                "restart {broker}",
                "restart {broker}",
                "restart {load}",
                "cut {broker} | {other} as cut{small}",
                "cut {broker} | {load} as cut{small}",
                "cut {broker} | c1 as cut{small}",
                "heal cut{small}"};
    }

    std::string one_of(const std::vector<std::string>& texts) { return texts[draw(texts.size())]; }

    std::uint64_t seed_;
    std::uint64_t draws_ = 0;
};

TEST_P(WorkshopStepsTest, RandomClicksHoldAndTheSavedTextHasTheSameHash) {
    const std::uint64_t replayed_seeds_max = 2;  // a replay doubles the time
    const auto seeds = support::chosen_seeds(4);
    for (const std::uint64_t seed : seeds) {
        Clicker clicker(seed);
        Bench bench(GetParam(),
                    clicker.may_lose_records() ? "" : "always acked-records-kept\n",
                    seed);
        for (int click = 0; click < 70; ++click) {
            bench.attempt(clicker.line(bench.run.setup()));
            if (clicker.draw(2) == 0) continue;
            const Instant until = bench.run.world().now() + Duration::milliseconds(700);
            bench.run.run_slice(until, 1 + clicker.draw(3'000));
        }

        const RunReport report = bench.finish();

        expect_reported_logs(bench);
        const auto saved = parse_scenario(bench.text(), "saved");
        ASSERT_TRUE(saved.has_value()) << saved.error().text() << "\n" << bench.text();
        if (seed - seeds.front() >= replayed_seeds_max) continue;
        EXPECT_EQ(run_scenario(*saved, seed).hash, report.hash) << bench.text();
    }
}

INSTANTIATE_TEST_SUITE_P(Modes,
                         WorkshopStepsTest,
                         testing::Values("kraft", "zookeeper"),
                         [](const auto& mode) { return mode.param; });

TEST(StageEventsTest, AScenarioWithoutAStageLineHasNone) {
    const auto scenario = parse_scenario(
        "cluster brokers 1\ntopic t\nload p produce t keys a, b\nat 1s send p\nend at 2s",
        "x");
    std::size_t staged_count = 0;
    RunOptions options;
    options.observe = [&](const trace::Event& event) {
        if (trace::decode<kinds::RecordOffered>(event) || trace::decode<kinds::RecordStored>(event))
            ++staged_count;
    };

    const RunReport report = run_scenario(scenario.value(), 1, std::move(options));

    EXPECT_GT(report.acked, 100);
    EXPECT_EQ(staged_count, 0U);
}

}  // namespace
}  // namespace glasslog::sim
