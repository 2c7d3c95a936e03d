// The election laboratory as a library. tests/system/simulator/test_lab.py runs the command, with
// the examples and with files that do not work.

#include "sim/lab/laboratory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/detail/TestListenerAdapter.h>

#include <algorithm>
#include <map>
#include <set>

namespace glasslog::sim::lab {
namespace {

using testing::Contains;
using testing::HasSubstr;

int first_alive(const Election& election) {
    const auto found = std::ranges::find(election.replicas, true, &Replica::is_alive);
    return found == election.replicas.end() ? nobody : found->id;
}

int like_kafka(const Election& election) {
    return election.kafka_choice;
}

bool like_raft(const Vote& vote) {
    return vote.raft_answer;
}

bool by_length(const Vote& vote) {
    return vote.candidate.log_end >= vote.voter.log_end;
}

struct LabBench {
    explicit LabBench(const Experiment& experiment, const Setup& setup = {})
        : laboratory(experiment, setup, probe) {}

    Story search(const Effort& effort) {
        laboratory.search(effort);
        return *laboratory.tell(laboratory.counter_example());
    }

    Probe probe;
    Laboratory laboratory;
};

TEST(LaboratoryTest, FindsAShortestCounterExampleAndShowsItsElection) {
    LabBench bench({.choose_leader = first_alive});

    const Story story = bench.search({.depth = 6});

    ASSERT_TRUE(story.finding);
    EXPECT_EQ(story.finding->property, &property::leader_completeness);
    EXPECT_EQ(story.steps.size(), 4U);
    EXPECT_EQ(bench.probe.coverage.depth, 3);
    EXPECT_EQ(story.election_step, 4U);
    EXPECT_THAT(story.election, Contains(HasSubstr("Kafka would elect")));
}

TEST(LaboratoryTest, NamesKafkasRuleIfTheExperimentHasNone) {
    const auto keeps_leader = [](const Cluster& before, const Cluster& after) {
        return before.leader == after.leader;
    };
    LabBench bench({.properties = {{"same-leader", keeps_leader}}});

    const Story story = bench.search({.depth = 1});

    ASSERT_EQ(story.steps.size(), 1U);
    EXPECT_EQ(story.steps.back().text, "b1 crashes. Kafka's rule elects b2.");
    EXPECT_THAT(story.election, Contains("Kafka's rule elects b2."));
}

TEST(LaboratoryTest, NotesThatItHasStoppedAtItsLimitOfStates) {
    LabBench bench({});

    bench.laboratory.search({.depth = 4, .states_max = 10});

    EXPECT_TRUE(bench.probe.coverage.has_too_many_states);
    EXPECT_LT(bench.probe.coverage.depth, 4);
}

TEST(LaboratoryTest, ShrinksARandomRunUntilItNeedsEachStep) {
    LabBench bench({.grant_vote = by_length});

    bench.laboratory.search({.depth = 0, .runs = 100});
    const std::vector<Step> steps = bench.laboratory.counter_example();

    ASSERT_TRUE(bench.laboratory.tell(steps)->finding);
    EXPECT_LE(steps.size(), 8U);
    for (std::ptrdiff_t at = 0; at < std::ssize(steps); ++at) {
        std::vector<Step> fewer = steps;
        fewer.erase(fewer.begin() + at);
        EXPECT_FALSE(bench.laboratory.tell(fewer)->finding) << "step " << at + 1;
    }
}

TEST(LaboratoryTest, TheRulesOfKafkaAndRaftHoldInEveryCluster) {
    for (const lab::Setup& setup : {lab::Setup{2, 1}, {3, 1}, {3, 2}, {3, 3}, {4, 2}, {5, 3}}) {
        for (const Experiment& experiment :
             {Experiment{.choose_leader = like_kafka}, Experiment{.grant_vote = like_raft}}) {
            LabBench bench(experiment, setup);

            const Story story = bench.search({.depth = 1, .runs = 10});

            EXPECT_FALSE(story.finding) << text(story);
            EXPECT_GT(bench.probe.coverage.questions, 10U);
        }
    }
}

TEST(LaboratoryTest, ARuleThatElectsNobodyFails) {
    LabBench partition({.choose_leader = [](const Election&) { return nobody; }});
    LabBench quorum({.grant_vote = [](const Vote& vote) {
        return vote.candidate.log_end > vote.voter.log_end;
    }});

    EXPECT_EQ(partition.search({.depth = 2}).finding.value().property,
              &property::partitions_available);
    const Story story = quorum.search({.depth = 1});
    EXPECT_EQ(story.finding.value().property, &property::eventual_leader);
    EXPECT_THAT(story.steps.back().text, HasSubstr("c1 refuses c3; Raft would agree."));
}

TEST(LaboratoryTest, AnyMajorityOfTheVotersMustElect) {
    LabBench bench({.grant_vote = [](const Vote& vote) {
        return vote.raft_answer && vote.candidate.id == 1;
    }});

    const Story story = bench.search({.depth = 1});

    EXPECT_EQ(story.finding.value().property, &property::eventual_leader);
    EXPECT_THAT(story.steps.back().text, HasSubstr("Only c2 and c3"));
}

TEST(LaboratoryTest, ARuleThatWaitsForAllBrokersFails) {
    LabBench bench({.choose_leader = [](const Election& election) {
        const bool are_all_alive = std::ranges::all_of(election.replicas, &Replica::is_alive);
        return are_all_alive ? election.kafka_choice : nobody;
    }});

    EXPECT_EQ(bench.search({.depth = 1}).finding.value().property, &property::partitions_available);
}

// A voter supports no other candidate for this long after it has granted a vote.
template <int lease_ms>
bool with_lease(const Vote& vote, RuleState& state) {
    std::int64_t& holder = state.memory[0];
    std::int64_t& ends_ms = state.memory[1];
    if (!vote.raft_answer || (holder != vote.candidate.id && state.now_ms < ends_ms)) return false;
    holder = vote.candidate.id;
    ends_ms = state.now_ms + lease_ms;
    return true;
}

template <int wait_ms>
int after_a_wait(const Election& election, RuleState& state) {
    if (state.memory[0] == 0) state.memory[0] = state.now_ms;
    if (state.now_ms - state.memory[0] < wait_ms) return nobody;
    state.memory[0] = 0;
    return election.kafka_choice;
}

TEST(LaboratoryTest, ARuleWithAClockMayWaitButNotLongerThanAMinute) {
    const auto finding_of = [](const Experiment& experiment) -> std::string_view {
        LabBench bench(experiment);
        const Story story = bench.search({.depth = 2, .runs = 20});
        EXPECT_TRUE(bench.laboratory.referee().is_consistent());
        EXPECT_GT(bench.probe.coverage.deviations, 0U);
        return story.finding ? story.finding->property->name : "";
    };

    EXPECT_EQ(finding_of({.grant_vote = with_lease<5'000>}), "");
    EXPECT_EQ(finding_of({.grant_vote = with_lease<500'000>}), "eventual-leader");
    EXPECT_EQ(finding_of({.choose_leader = after_a_wait<5'000>}), "");
    EXPECT_EQ(finding_of({.choose_leader = after_a_wait<500'000>}), "partitions-available");
}

TEST(LaboratoryTest, ARuleThatNeedsOneRackFails) {
    const auto in_first_rack = [](const Vote& vote) {
        return vote.raft_answer && vote.candidate.rack == 1;
    };
    LabBench one_rack({.grant_vote = in_first_rack, .racks = {1, 1, 1}});
    LabBench two_racks({.grant_vote = in_first_rack, .racks = {1, 1, 2}});

    EXPECT_FALSE(one_rack.search({.depth = 2}).finding);
    EXPECT_EQ(two_racks.search({.depth = 3}).finding.value().property, &property::eventual_leader);
}

TEST(LaboratoryTest, AChoiceThatIsNoLiveReplicaNeverReachesTheController) {
    LabBench dead({.choose_leader = [](const Election&) { return 1; }});
    LabBench index({.choose_leader = [](const Election&) { return 0; }});

    EXPECT_THAT(dead.search({.depth = 1}).finding.value().text,
                HasSubstr("b1, which is not alive"));
    EXPECT_THAT(index.search({.depth = 1}).finding.value().text, HasSubstr("no replica has that"));
}

TEST(LaboratoryTest, ChecksOnlyTheWatchedProperties) {
    const auto has_two_records = [](const Cluster&, const Cluster& after) {
        return after.committed.size() < 2;
    };
    const Experiment experiment{.choose_leader = first_alive,
                                .properties = {{"few-records", has_two_records}}};
    LabBench all(experiment);
    LabBench one(experiment, {.watched = {"partitions-available"}});

    EXPECT_EQ(all.search({.depth = 4}).finding.value().property->name, "few-records");
    EXPECT_FALSE(one.search({.depth = 4}).finding);
}

// A rule that loses records leads the machines into states that no correct run has.
TEST(LaboratoryTest, TheMachinesGoOnAfterRecordsWereLost) {
    const auto is_true = [](const Cluster&, const Cluster&) { return true; };
    for (Experiment experiment : {Experiment{.choose_leader = first_alive},
                                  Experiment{.grant_vote = [](const Vote&) { return true; }}}) {
        experiment.properties[0] = {"true", is_true};
        LabBench bench(experiment, {.watched = {"true"}});

        const Story story = bench.search({.runs = 40});

        EXPECT_FALSE(story.finding) << text(story);
    }
}

TEST(LaboratoryTest, RapidCheckFindsTheCounterExample) {
    LabBench bench({.choose_leader = first_alive});
    rc::detail::TestParams parameters;
    parameters.seed = 1;
    parameters.disableShrinking = true;
    rc::detail::TestListenerAdapter listener;

    const auto result = rc::detail::checkTestable(
        [&](const std::vector<std::uint8_t>& steps) { RC_ASSERT(bench.laboratory.holds(steps)); },
        rc::detail::TestMetadata(),
        parameters,
        listener);

    EXPECT_TRUE(result.is<rc::detail::FailureResult>());
    const Story story = *bench.laboratory.tell(bench.laboratory.counter_example());
    EXPECT_EQ(story.finding.value().property, &property::leader_completeness);
    EXPECT_LE(story.steps.size(), 8U);
}

// Takes random steps. Whenever it reaches a fingerprint again by other steps, it compares all that
// can follow. Returns the number of such comparisons.
int compare_equal_fingerprints(const Experiment& experiment) {
    LabBench bench(experiment);
    const std::vector<Step> steps = all_steps(experiment, {});
    const auto successors = [&](const Trial& trial) {
        std::vector<std::uint64_t> fingerprints;
        for (const Step& step : steps) {
            fingerprints.push_back(0);
            if (!trial.allows(step)) continue;
            Trial next = trial;
            next.take(step);
            fingerprints.back() = next.fingerprint();
        }
        return fingerprints;
    };
    std::map<std::uint64_t, Trial> first;
    std::set<std::uint64_t> compared;
    for (std::uint64_t run = 0; run < 400; ++run) {
        Trial trial = bench.laboratory.start();
        for (std::uint64_t tries = 0; trial.steps().size() < 6 && !trial.finding(); ++tries) {
            const Step& step = steps[StableHash().add(run).add(tries).value() % steps.size()];
            if (!trial.allows(step)) continue;
            trial.take(step);
            const Trial& other = first.try_emplace(trial.fingerprint(), trial).first->second;
            if (other.steps() == trial.steps() || !compared.insert(trial.fingerprint()).second)
                continue;
            EXPECT_EQ(successors(trial), successors(other))
                << text(*bench.laboratory.tell(trial.steps())) << "and\n"
                << text(*bench.laboratory.tell(other.steps()));
        }
    }
    return static_cast<int>(compared.size());
}

// The search may call itself exhaustive only if this is true.
TEST(LaboratoryTest, StatesWithOneFingerprintHaveOneFuture) {
    EXPECT_GT(compare_equal_fingerprints({.choose_leader = first_alive}), 50);
    EXPECT_GT(compare_equal_fingerprints({.grant_vote = by_length}), 50);
}

TEST(LaboratoryTest, TheRuleIsGivenTheEpochInWhichTheWinnerLeads) {
    for (const Experiment& experiment :
         {Experiment{.choose_leader = like_kafka}, Experiment{.grant_vote = like_raft}}) {
        LabBench bench(experiment);
        const std::vector<Step> steps = all_steps(experiment, {});
        Trial trial = bench.laboratory.start();
        int election_count = 0;
        for (std::uint64_t tries = 0; tries < 1'000; ++tries) {
            const Step& step = steps[StableHash().add(tries).value() % steps.size()];
            if (!trial.allows(step)) continue;
            const int epoch = trial.cluster().epoch;
            trial.take(step);
            if (trial.cluster().epoch == epoch) continue;
            const Rulings& rulings = bench.laboratory.referee().rulings();
            ++election_count;
            EXPECT_EQ(
                rulings.choice ? rulings.choice->election.epoch : rulings.answers.back().vote.epoch,
                trial.cluster().epoch);
        }
        EXPECT_GT(election_count, 3);
    }
}

}  // namespace
}  // namespace glasslog::sim::lab
