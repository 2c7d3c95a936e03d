#include "core/trace/upgrade.hpp"

#include "core/base/text/phrase.hpp"
#include "core/trace/kinds.hpp"

#include <gtest/gtest.h>

namespace glasslog::trace {
namespace {

// An event without tagged fields has the bytes that older versions wrote.
template <typename Kind>
Kind read_back(const Kind& old) {
    return *decode<Kind>(encode(old));
}

TEST(UpgradeTest, AnOldFaultGetsItsFields) {
    const auto end = read_back(kinds::FaultInjected{"heal eavesdrop p1 | others"});

    EXPECT_EQ(end.name, "eavesdrop");
    EXPECT_EQ(end.targets.text(), "p1,others");
    EXPECT_EQ(end.sort, FaultSort::eavesdropper);
    EXPECT_EQ(end.ended, "eavesdrop p1 | others");
}

TEST(UpgradeTest, TheTextOfACurrentFaultIsNotRead) {
    const auto fault = read_back(kinds::FaultInjected{.text = "heal crash b1", .name = "other"});

    EXPECT_FALSE(fault.is_end());
    EXPECT_TRUE(fault.sort.empty());
}

TEST(UpgradeTest, AnOldLossGetsItsRecordAndASummary) {
    const auto loss = read_back(kinds::InvariantViolated{
        "acked-records-kept",
        "2 of 9 acked records of p1 are lost; the first: record 3, acked at orders-0 offset 5"});

    EXPECT_EQ(loss.affected, (kinds::Affected{"orders-0", Offset(5), "", "p1", 2}));
    EXPECT_EQ(Phrase::unpack(loss.summary).text(), "2 acknowledged records were lost");
}

TEST(UpgradeTest, TheClientOfAnOldLossIsNotTakenForItsPartition) {
    const auto loss = read_back(kinds::InvariantViolated{
        "acked-records-kept",
        "2 of 9 acked records of p-1 are lost; the first: record 3, acked at orders-0 offset 5"});

    EXPECT_EQ(loss.affected, (kinds::Affected{"orders-0", Offset(5), "", "p-1", 2}));
}

TEST(UpgradeTest, AnOldViolationGetsItsGroupOrItsClient) {
    const auto twice = read_back(
        kinds::InvariantViolated{"at-most-once", "billing: orders-0 offset 4 is processed twice"});
    const auto early =
        read_back(kinds::InvariantViolated{"no-precommitted-read", "c1 received record 0 of p1"});

    EXPECT_EQ(twice.affected, (kinds::Affected{"orders-0", Offset(4), "billing"}));
    EXPECT_EQ(early.affected, kinds::Affected{.client = "c1"});
}

TEST(UpgradeTest, ACurrentViolationKeepsItsFactsWhateverItsText) {
    for (const Offset offset : {no_offset, Offset(0)}) {
        const kinds::Affected facts{"orders-1", offset};

        const auto read =
            read_back(kinds::InvariantViolated{"a", "other-2 offset 7", "a", "b", facts});

        EXPECT_EQ(read.affected, facts);
    }
}

TEST(UpgradeTest, AnOldVerdictAboutAConditionGetsASummary) {
    const auto loss = read_back(kinds::Verdict{
        false,
        "line 9: expected lost(p1) == 0, but the left side was 7 and the right side 0"});
    const auto late = read_back(kinds::Verdict{
        false,
        "the condition was not met within 1.000s: acked(p1) > 0 (p1 did not continue)"});

    EXPECT_EQ(Phrase::unpack(loss.summary).text(), "records that count as written are missing: 7");
    EXPECT_TRUE(loss.is_damage);
    EXPECT_EQ(late.summary, "p1 did not continue");
}

TEST(UpgradeTest, AnOldHeaderGetsTheHeadOfItsScenario) {
    const TraceHeader old{.build = "glasslog sim",
                          .configuration =
                              "scenario \"a  \"b\"\"\noffer    p1 acks=all\nfocus    quorum\n"
                              "at 1s\n         say \"now\"\nbranch   at 1500ms crash b1\n"
                              "end      at 3s\n"};

    EXPECT_EQ(upgrade_old_header(old).scenario,
              (ScenarioHead{.title = "a  \"b\"",
                            .offers = {{"p1 acks=all", "p1", "acks", "all"}},
                            .focus = "quorum",
                            .end_ns = 3'000'000'000,
                            .first_branch_ns = 1'500'000'000,
                            .has_narration = true}));
    EXPECT_FALSE(upgrade_old_header({.build = "glasslog sim, slice"}).scenario);
    EXPECT_TRUE(upgrade_old_header({.configuration = "attached to b1:9092"}).is_attached);
}

TEST(UpgradeTest, AnOldOfferGetsTheValueThatItReplaces) {
    const TraceHeader old{.build = "glasslog sim",
                          .configuration = "load p1 produce orders acks=1\noffer p1 acks=all\n"};

    EXPECT_EQ(upgrade_old_header(old).scenario->offers.at(0).old_value, "1");
}

TEST(UpgradeTest, AnOldFalseConditionGetsItsMeaning) {
    const auto verdict = read_back(
        kinds::Verdict{false,
                       "expected consumed(c1) == 6, but the left side was 7 and the right side 6"});

    EXPECT_EQ(Phrase::unpack(verdict.summary),
              phrase("records that %1 has received: %2 instead of %3", "c1", 7, 6));
    EXPECT_FALSE(verdict.is_damage);
}

}  // namespace
}  // namespace glasslog::trace
