// The annotators of transactions, share groups, the programs around Kafka, and security.

#include "tests/gui/stage/details/details_lab.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using testing::ElementsAre;

std::vector<std::string> lines_of_first_board(const DetailsLab& lab) {
    return DetailsLab::lines_of(lab.model().annotations.boards.at(0).trays);
}

TEST(TransactionsDetailTest, AnAbortStrikesOnlyTheRecordsOfItsTransaction) {
    auto lab = DetailsLab::of_lesson("read-committed");

    lab.play_to(3);
    const LogAnnotation open = lab.log("b1", "orders");
    lab.play_to(4);
    const LogAnnotation ended = lab.log("b1", "orders");

    EXPECT_THAT(lab.lines_of(open.spans), ElementsAre("2-3 still open"));
    EXPECT_EQ(open.boundaries.at(0).offset, Offset(2));
    EXPECT_THAT(lab.lines_of(ended.spans), ElementsAre("2-3 was aborted"));
    EXPECT_EQ(ended.boundaries.at(0).offset, Offset(7));
    EXPECT_EQ(ended.tiles.at(Offset(6)).mark.form, TileMark::Form::control);
    EXPECT_THAT(lab.lines_of(lab.node("kitchen").trays), ElementsAre(": ana bia davi eva"));
    EXPECT_EQ(lab.node("display").status.tone, Tone::harm);
}

TEST(TransactionsDetailTest, ATransactionWhoseMarkerIsLostIsOpenAgain) {
    DetailsLab lab(R"(
stage   records
cluster brokers b1
topic   orders flush.messages=2
load    website produce orders rate 0/s transaction 2
at 0s   draw transactions
at 2s   send website
        send website
at 3s   power-loss b1 for 1s
at 6s   say "The records were flushed, and their marker was not."
end at 7s)");

    lab.play_to(1);

    EXPECT_THAT(lab.lines_of(lab.log("b1", "orders").spans), ElementsAre("0-1 still open"));
}

TEST(TransactionsDetailTest, AFencedProducerKeepsItsOldEpoch) {
    auto lab = DetailsLab::of_lesson("zombie");

    lab.play_to(4);

    EXPECT_EQ(lab.node("payer").status.tone, Tone::harm);
    EXPECT_THAT(lab.lines_of(lab.node("payer").trays), ElementsAre("wrote in epoch 0:"));
    EXPECT_THAT(lines_of_first_board(lab), ElementsAre(": id “pay” · epoch 2=transaction open"));
}

TEST(TransactionsDetailTest, AZombieThatIsSwitchedOffAndOnFencesItsReplacement) {
    auto lab = DetailsLab::of_lesson("zombie");
    lab.play_to(5);

    lab.make(gestures::Switch{"payer", false});
    lab.make(gestures::Switch{"payer", true});
    for (const char* const key : {"davi", "eva", "gil"})
        lab.make(gestures::Send{"standby", key, "600"});

    EXPECT_TRUE(lab.node("payer").status.empty());
    EXPECT_EQ(lab.node("standby").status.tone, Tone::harm);
}

TEST(LocksDetailTest, AWorkerGoesOnAfterItsLockHasPassedToAnother) {
    auto lab = DetailsLab::of_lesson("lock-timeout");

    const StageModel& model = lab.play_to(3);

    EXPECT_THAT(lab.lines_of(lab.log("b1", "orders").spans),
                ElementsAre("0-0 mia", "0-0 delivery 2", "1-5 completed"));
    EXPECT_EQ(lab.node("leo").status.tone, Tone::warning);
    EXPECT_EQ(model.groups.at(0).consumers.at(1).processed_count, 5);
    EXPECT_TRUE(model.topics.at(0).partitions.at(0).bookmarks.empty());
}

TEST(TablesDetailTest, ASourceRepeatsRowsAndItsSinkReplacesThem) {
    auto lab = DetailsLab::of_lesson("connectors");

    const StageModel& model = lab.play_to(5);

    EXPECT_EQ(model.producers.at(0).topic, "customers");
    EXPECT_THAT(lab.lines_of(lab.log("b1", "customers").spans), ElementsAre("5-6 written again"));
    EXPECT_THAT(lab.lines_of(lab.node("sink").trays),
                ElementsAre("table" + lines_of_first_board(lab).at(0)));
}

TEST(TablesDetailTest, AJobLosesItsCountsInACrashButItsCheckpointStays) {
    auto lab = DetailsLab::of_lesson("stream-job");

    lab.play_to(3);

    EXPECT_THAT(lab.lines_of(lab.node("flink").trays), ElementsAre("counts in memory: no rows="));
    EXPECT_THAT(lab.lines_of(lab.node("display").trays), ElementsAre("table: tea=3 pie=2"));
    EXPECT_EQ(lab.model().annotations.boards.at(0).trays.back().chips.at(1).content.value, "1");
}

TEST(SchemasDetailTest, MarksTheUnreadableRecordAndTheRefusedSchema) {
    auto lab = DetailsLab::of_lesson("schema-change");

    lab.play_to(2);
    const LogAnnotation orders = lab.log("b1", "orders");
    lab.play_to(5);

    EXPECT_THAT(lab.lines_of(orders.spans), ElementsAre("2-2 no “price”"));
    EXPECT_THAT(lab.lines_of(lab.node("registry").trays),
                ElementsAre(": price=schema #1 cost=refused"));
}

TEST(WireDetailTest, AttackersReadAndForgeOnlyWithoutTls) {
    auto lab = DetailsLab::of_lesson("tls");

    lab.play_to(2);
    const std::vector<std::string> overheard = lines_of_first_board(lab);
    lab.play_to(5);

    EXPECT_THAT(overheard,
                ElementsAre("reads from kiosk: caio",
                            testing::StartsWith("reads from market: only noise=")));
    EXPECT_THAT(lab.lines_of(lab.log("b1", "payments").spans), ElementsAre("4-4 forged"));
    EXPECT_TRUE(lab.model().annotations.boards.empty());
    EXPECT_EQ(lab.node("market").wire.tone, Tone::good);
}

TEST(AccessDetailTest, ListsThePresentAclsAndWhomTheyStop) {
    auto lab = DetailsLab::of_lesson("acls");

    lab.play_to(3);

    EXPECT_THAT(lines_of_first_board(lab),
                ElementsAre("allow everyone: anything in “payroll”=",
                            "deny ivo: to read “payroll”= stops intern="));
    EXPECT_TRUE(lab.node("bank").status.empty());
}

}  // namespace
}  // namespace glasslog::gui
