// The details of logs: segments, disks, the high watermark, sequence numbers and the store.

#include "tests/gui/stage/details/details_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

// Returns the annotation of the first broker whose only log has this role.
const LogAnnotation& log_with_role(const StageModel& model,
                                   ReplicaRole role = ReplicaRole::leader) {
    const auto broker = std::ranges::find_if(model.brokers, [role](const StageBroker& one) {
        return one.logs.at(0).role == role;
    });
    CHECK(broker != model.brokers.end(), "no broker has this role");
    return model.annotations.logs.at({broker->node.id, broker->logs[0].partition});
}

std::vector<std::string> brackets_in(const StageModel& model,
                                     ReplicaRole role = ReplicaRole::leader) {
    return DetailsLab::lines_of(log_with_role(model, role).spans);
}

std::vector<std::string> faded_keys_in(const StageModel& model) {
    std::vector<std::string> keys;
    for (const auto& [offset, tile] : log_with_role(model).tiles) {
        if (tile.mark.form == TileMark::Form::faded) keys.push_back(tile.content.key);
    }
    return keys;
}

std::vector<std::string> tile_badges_in(const StageModel& model) {
    std::vector<std::string> badges;
    for (const auto& [offset, tile] : log_with_role(model).tiles)
        badges.push_back(tile.mark.badge.text.text());
    return badges;
}

TEST(SegmentsDetailTest, RecordsAgeUntilTheirSegmentIsDeleted) {
    DetailsLab lab = DetailsLab::of_lesson("retention");

    EXPECT_THAT(tile_badges_in(lab.play_to(1)), ElementsAre("4 s", "2 s", "0 s"));
    EXPECT_THAT(brackets_in(lab.play_to(3)),
                ElementsAre("0-4 closed segment", "5-6 active segment"));
    EXPECT_THAT(faded_keys_in(lab.model()), IsEmpty());
    EXPECT_THAT(brackets_in(lab.play_to(4)),
                ElementsAre("5-6 active segment", "0-4 1 deleted segment"));
    EXPECT_THAT(faded_keys_in(lab.model()), ElementsAre("ana", "bia", "caio", "davi", "eva"));
}

TEST(SegmentsDetailTest, CompactionFadesReplacedRecordsAndKeepsTheTombstone) {
    DetailsLab lab = DetailsLab::of_lesson("compaction");

    const StageModel& model = lab.play_to(4);

    EXPECT_THAT(faded_keys_in(model), ElementsAre("tea", "juice", "tea"));
    EXPECT_THAT(brackets_in(model), ElementsAre("5-5 tombstone", "0-5 compacted segment"));
}

TEST(DiskDetailTest, OnlyAPowerLossTakesWhatIsInMemory) {
    DetailsLab lab = DetailsLab::of_lesson("power-loss");

    EXPECT_THAT(brackets_in(lab.play_to(2)), ElementsAre("0-2 on the disk", "3-4 only in memory"));
    EXPECT_THAT(brackets_in(lab.play_to(3)), ElementsAre("0-4 on the disk"));
    EXPECT_THAT(brackets_in(lab.play_to(6)),
                ElementsAre("0-4 on the disk", "5-6 lost in the power cut"));
    EXPECT_THAT(faded_keys_in(lab.model()), ElementsAre("gil", "rui"));
    EXPECT_THAT(faded_keys_in(lab.play_to(7)), IsEmpty());
}

TEST(DiskDetailTest, ShowsATornTailOnlyIfTheRecoveryKeepsIt) {
    const std::string scenario = R"(
stage    records
cluster  brokers b1
topic    orders flush.messages=2
load     shop produce orders rate 5/s count 3 size 100000
at 2s    draw disk
         power-loss b1 lose-unsynced+tear for 100ms
at 3s    say "It is back."
)";
    DetailsLab correct(scenario);
    DetailsLab mistaken("mistake keep-torn-tail" + scenario);

    EXPECT_THAT(log_with_role(correct.play_to(1)).boundaries, IsEmpty());
    EXPECT_EQ(log_with_role(mistaken.play_to(1)).boundaries.at(0).offset, Offset(2));
}

TEST(DiskDetailTest, FollowsAFlippedBitOnItsOwnReplicaUntilTheRepair) {
    using enum ReplicaRole;
    DetailsLab lab = DetailsLab::of_lesson("bit-flip");

    EXPECT_THAT(brackets_in(lab.play_to(2), follower), Contains("2-2 damaged, unnoticed"));
    EXPECT_THAT(brackets_in(lab.model(), leader), ElementsAre("0-5 on the disk"));
    EXPECT_THAT(brackets_in(lab.play_to(3), follower), Contains("2-2 found: wrong checksum"));
    EXPECT_THAT(brackets_in(lab.play_to(4), follower), Contains("2-2 repaired"));
}

TEST(HandoverDetailTest, ShowsWhatIsDeletedAndWhatIsSentAgainForOneStop) {
    using enum ReplicaRole;
    DetailsLab lab = DetailsLab::of_lesson("acks");

    EXPECT_THAT(brackets_in(lab.play_to(4), follower),
                ElementsAre("5-7 has deleted davi, bia, caio"));
    EXPECT_THAT(brackets_in(lab.play_to(5), follower), IsEmpty());
    EXPECT_THAT(brackets_in(lab.model(), leader), IsEmpty());
    EXPECT_THAT(brackets_in(lab.play_to(6), leader), ElementsAre("5-7 3 were sent again"));
}

TEST(HandoverDetailTest, ShowsWhatAProducerWithoutAcksHasSentIntoACutLink) {
    DetailsLab lab = DetailsLab::of_lesson("twins/acks");

    lab.play_to(2);

    EXPECT_THAT(DetailsLab::lines_of(lab.node("shop").trays),
                ElementsAre("on no broker: davi bia caio"));
}

TEST(WatermarkDetailTest, WaitsForAFollowerUntilItLeavesTheIsr) {
    const auto has_dropout = ElementsAre(testing::HasSubstr("is out"));
    DetailsLab lab = DetailsLab::of_lesson("slow-follower");
    const auto isr = [&] {
        return DetailsLab::lines_of(lab.model().annotations.boards.at(0).trays);
    };

    EXPECT_EQ(log_with_role(lab.play_to(4)).boundaries.at(0).offset, Offset(5));
    EXPECT_THAT(isr(), testing::Not(has_dropout));
    EXPECT_EQ(log_with_role(lab.play_to(5)).boundaries.at(0).offset, Offset(6));
    EXPECT_THAT(isr(), has_dropout);
}

TEST(SequencesDetailTest, TellsADuplicateFromARecognizedRetry) {
    DetailsLab lab = DetailsLab::of_lesson("idempotence");

    const StageModel& model = lab.play_to(5);

    EXPECT_THAT(tile_badges_in(model), ElementsAre("", "", "", "#0", "#1", "#2"));
    EXPECT_THAT(brackets_in(model), ElementsAre("2-2 duplicate", "5-5 only once"));
    EXPECT_THAT(DetailsLab::lines_of(lab.node("app").trays),
                ElementsAre("idempotent:", "sent again: eva#2"));
}

TEST(StoreDetailTest, CountsTheCopiesOnDisksAndInTheStore) {
    DetailsLab lab = DetailsLab::of_lesson("the-bill");

    const std::vector<Board>& boards = lab.play_to(4).annotations.boards;

    EXPECT_THAT(brackets_in(lab.model()), ElementsAre("0-4 only in the cloud", "5-6 on the disk"));
    EXPECT_THAT(DetailsLab::lines_of(boards.at(0).trays),
                ElementsAre("object store: Mon Tue Wed Thu Fri Sat"));
    EXPECT_THAT(DetailsLab::lines_of(boards.at(1).trays),
                ElementsAre("copies to pay for: on the disks=6 in the cloud=6",
                            "without the cloud: on the disks=21"));
}

}  // namespace
}  // namespace glasslog::gui
