// The explanation of each kind of loss, with a real simulator process.

#include "tests/gui/runs.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

class LossTest : public ::testing::Test {
protected:
    // p1 has written five records to the leader L before `steps` run. F is a follower, if any.
    static std::string reason_for(const std::string& settings, const std::string& steps) {
        const std::string scenario =
            "scenario \"Loss\"\n"
            "cluster brokers 2 controllers 1 replica.lag.time.max.ms=1000 "
            "broker.session.timeout.ms=2000 broker.heartbeat.interval.ms=500\n"
            "disk crash-model lose-unsynced\n"
            "topic orders partitions 1\n"
            "load p1 produce orders rate 10/s acks=all count 5 later\n" +
            settings + "\nat 3s let L = leader(orders-0)\n" + steps +
            "\nalways acked-records-kept\nend at 12s\n";
        Session session(test_simulator().run_text(scenario));
        session.wait_for(Instant::never());
        const Bilingual& reason = session.run().loss_reason();
        EXPECT_NE(reason.pt, reason.en)
            << session.problem() << session.run().all().scenario->verdict;
        return named(reason.en, session.run().at(at_ms(3'000)));
    }

    // The text with L and F in place of the names of the brokers.
    static std::string named(std::string text, const trace::Snapshot& start) {
        for (const auto& [key, log] : *start.replicas) {
            if (key.name.topic != "orders") continue;
            const std::string name = start.node_name(key.node);
            for (auto at = text.find(name); at != text.npos; at = text.find(name))
                text.replace(at, name.size(), log->leader == key.node ? "L" : "F");
        }
        return text;
    }

    const std::string write_ = "  restart p1\nwhen acked(p1) == 5\n";
    const std::string cut_ = "  let F = follower(orders-0)\n  cut {L} | {F} as split\n";
};

TEST_F(LossTest, NamesAReplacedDiskEvenIfTheRecordsWereSynced) {
    for (const char* settings : {"", "change orders flush.messages=1"}) {
        EXPECT_EQ(reason_for(settings, write_ + "  wipe {L} for 1s"),
                  "The disk of L was replaced by an empty one. No other broker had a copy.");
    }
}

TEST_F(LossTest, NamesARestoredBackup) {
    EXPECT_EQ(reason_for("change orders flush.messages=1",
                         "  backup {L}\n" + write_ + "  restore {L} for 1s"),
              "The disk of L was restored from a backup that is older than the records. No other "
              "broker had a copy.");
}

TEST_F(LossTest, NamesAPowerLoss) {
    EXPECT_EQ(reason_for("", write_ + "  power-loss {L} for 1s"),
              "L lost power when the records were only in its memory, and not yet on its disk. No "
              "other broker had a copy.");
}

TEST_F(LossTest, NamesAPowerLossOfAllReplicas) {
    EXPECT_THAT(reason_for("change orders replicas 2",
                           write_ + "  power-loss b1 for 1s\n  power-loss b2 for 1s"),
                ::testing::EndsWith("not yet on its disk. The other copies were lost, too."));
}

TEST_F(LossTest, NamesADamagedFile) {
    EXPECT_EQ(
        reason_for("",
                   write_ + "  bit-rot {L} data/orders-0/00000000000000000000.log byte 70 bit 3\n"
                            "  crash {L} for 1s"),
        "L found a damaged batch on its disk, and removed its log from there on. No other "
        "broker had a copy.");
}

TEST_F(LossTest, NamesAFailedSync) {
    EXPECT_EQ(reason_for("change orders flush.messages=6",
                         write_ + "  fail-sync {L} data/orders-0/\n  set orders flush.messages=1\n"
                                  "after 500ms crash p1 for 100ms\nafter 1s stop {L} for 1s"),
              "A sync failed on L, so the records never reached its disk. No other broker had a "
              "copy.");
}

TEST_F(LossTest, NamesAnAcknowledgementBeforeTheCopy) {
    EXPECT_EQ(reason_for("change orders replicas 2\nchange p1 acks=1",
                         cut_ + write_ + "  crash {L} for 3s\n  heal split"),
              "L sent its acknowledgement before the next leader had a copy. When L followed that "
              "leader, it had to remove what only it had.");
}

TEST_F(LossTest, NamesALeaderThatWasNotInSync) {
    EXPECT_EQ(reason_for("change orders replicas 2 unclean.leader.election.enable=true",
                         cut_ + write_ + "  crash {L} for 4s\n  heal split"),
              "F became the leader although it was not in sync, and did not have the records. Its "
              "log replaced those of the other replicas.");
}

}  // namespace
}  // namespace glasslog::gui
