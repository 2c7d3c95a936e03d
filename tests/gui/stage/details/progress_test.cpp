// The details `hashes` and `progress`.

#include "tests/gui/stage/details/details_lab.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

// The steps begin when the log has the records ana, bia and eva.
DetailsLab three_orders(std::string_view options, std::string_view steps) {
    return DetailsLab(fmt::format(R"(stage records
cluster brokers b1 group.initial.rebalance.delay.ms=0 group.min.session.timeout.ms=500
topic orders
load shop produce orders count 3 keys ana, bia, eva values tea, fraud, cake
load clerk consume orders group billing session 500ms heartbeat 100ms later {}
word "fraud" "fraude" icon mask
when acked(shop) == 3
  draw hashes progress
{}
end at 70s
)",
                                  options,
                                  steps));
}

constexpr auto crash_at_work = R"(after 1ms restart clerk
when processed-by(clerk) == 1
  say "at work"
after 10ms crash clerk for 600ms
after 1.5s say "back")";

TEST(HashesTest, ShowsWhichKeysHaveMovedAfterATopicHasGrown) {
    DetailsLab lab = three_orders("", R"(after 1ms grow orders to 3
after 2s send shop key "bia" value "tea"
after 100ms send shop key "eva" value "tea"
when acked(shop) == 5
  say "grown")");

    lab.play_to(1);

    EXPECT_THAT(
        lab.lines_of(lab.node("shop").trays),
        ElementsAre("where each key went: ana=→ partition 0 bia=→ 2, was 0 eva=→ partition 0",
                    "has sent, in this order: ana bia eva bia eva"));
}

TEST(ProgressTest, CommittedRecordsAreSkippedOnlyOnceTheirConsumerHasCrashed) {
    DetailsLab lab = three_orders("work 100ms commit before", crash_at_work);

    lab.play_to(1);
    EXPECT_THAT(lab.lines_of(lab.node("clerk").trays),
                ElementsAre("has processed: ana", "received, still to do: bia eva"));
    EXPECT_THAT(lab.log("b1", "orders").spans, IsEmpty());
    EXPECT_EQ(lab.node("clerk").status.text.text(), "has already committed");

    lab.play_to(2);
    EXPECT_THAT(lab.lines_of(lab.node("clerk").trays),
                ElementsAre("has processed: ana", "has skipped: bia eva"));
    EXPECT_THAT(lab.lines_of(lab.log("b1", "orders").spans),
                ElementsAre("1-2 billing skipped these"));
}

TEST(ProgressTest, MarksARepeatedRecordInTheCardAndInTheLog) {
    DetailsLab lab = three_orders("work 100ms commit after", crash_at_work);

    lab.play_to(2);

    EXPECT_THAT(lab.lines_of(lab.node("clerk").trays),
                ElementsAre("has processed: ana ana2× bia eva"));
    EXPECT_THAT(lab.lines_of(lab.log("b1", "orders").spans),
                ElementsAre("0-0 billing repeated these"));
}

TEST(ProgressTest, SaysHowLateARecordWithAnIconWasSeen) {
    DetailsLab lab = three_orders("", R"(after 60s restart clerk
when offsets(billing) == 3
  draw clock
  say "late")");

    lab.play_to(1);

    EXPECT_THAT(lab.lines_of(lab.node("clerk").trays), ElementsAre("saw this 1 min later: bia"));
}

TEST(ProgressTest, ShowsThatASlowMemberIsOutAndThatItsCommitIsRefused) {
    DetailsLab lab = DetailsLab::of_lesson("slow-member");

    lab.play_to(2);
    EXPECT_EQ(lab.node("cook-1").status.text.text(), "no poll for 2 s");

    lab.play_to(5);
    EXPECT_EQ(lab.node("cook-1").status.text.text(), "out of the group");
    EXPECT_THAT(lab.lines_of(lab.node("cook-1").trays), Contains("commit of 3 refused:"));
    EXPECT_TRUE(lab.node("cook-2").status.empty());
}

}  // namespace
}  // namespace glasslog::gui
