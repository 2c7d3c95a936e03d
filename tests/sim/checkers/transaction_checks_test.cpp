// The exhibits of transactions, and the properties that no exhibit violates.

#include "sim/checkers/parse.hpp"
#include "sim/properties/transactions.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <iterator>

namespace glasslog::sim {
namespace {

using coordinator::transaction::Phase;

RunReport run_text(const std::string& text) {
    const auto scenario = parse_scenario(text, "transactions");
    CHECK(scenario.has_value(), "{}", scenario.error().text());
    EXPECT_EQ(print(*parse_scenario(print(*scenario), "printed")), print(*scenario));
    return run_scenario(*scenario, scenario->seed);
}

TEST(TransactionChecksTest, EachExhibitViolatesAllItsPropertiesAndHoldsWithItsCorrection) {
    for (const auto& [name, wrong] :
         {std::pair{"hanging-txn-late-produce", "transaction.partition.verification.enable=false"},
          std::pair{"late-produce-joins-next-txn", "release 3.9"},
          std::pair{"late-endtxn-hits-next-txn", "release 3.9"},
          std::pair{"late-endtxn-hits-next-txn", "keeps-epoch"},
          std::pair{"zombie-producer-unfenced", "mistake  zombie-producer-unfenced"},
          std::pair{"unclean-election-loses-marker", "unclean.leader.election.enable=true"},
          std::pair{"read-past-lso", "mistake  read-past-lso"},
          std::pair{"decision-not-durable", "mistake  decision-not-durable"}}) {
        std::ifstream file(fmt::format(GLASSLOG_SOURCE_DIR
                                       "/scenarios/exhibits/full/transactions/{}.scenario",
                                       name));
        std::string text(std::istreambuf_iterator<char>(file), {});

        const auto named_count =
            std::ranges::count_if(run_text(text).violations, &Violation::is_named);
        EXPECT_EQ(named_count, std::ssize(parse_scenario(text, name)->always)) << name;
        const RunReport right = run_text(text.erase(text.rfind(wrong), std::string(wrong).size()));
        EXPECT_EQ(right.code, RunCode::holds) << report_text(right);
    }
}

TEST(TransactionChecksTest, KeepingTheEpochExcusesNothingWhileAllRequestsHaveResponses) {
    const std::string text =
        "cluster brokers b1 controllers k1 release 3.9\ntopic orders\n"
        "load p1 produce orders rate 10/s count 8 transaction 2 hold 200ms abort-every 2 "
        "keeps-epoch\nload c1 consume orders read-committed\nend at 3s\n";

    const RunReport report = run_text("mistake read-past-lso\n" + text);

    EXPECT_EQ(run_text(text).code, RunCode::holds);
    EXPECT_THAT(report.violations,
                testing::Contains(testing::Field(&Violation::property, "no-aborted-read")));
}

TEST(TransactionChecksTest, ConditionsDescribeTransactions) {
    const RunReport report = run_text(
        "cluster brokers b1\ntopic orders\ntopic invoices\n"
        "load p1 produce orders rate 10/s count 6 transaction 2 hold 1s abort-every 2\n"
        "load c1 consume orders\nload c2 consume orders read-committed\n"
        "load t1 consume orders group billing protocol consumer writes invoices\n"
        "when consumed(c1) == 4\n"
        "     check last-stable(orders-0) == 3 and high-watermark(orders-0) == 5\n"
        "     check markers(orders-0) == 1 and transaction-coordinator(p1) == b1\n"
        "expect commits(p1) == 2 and aborts(p1) == 1 and fenced(p1) == 0\n"
        "expect aborted-read(c1) == 2 and aborted-read(c2) == 0 and behind(c2) == 0\n"
        "expect processed(billing) == 4 and skipped(billing) == 0\n"
        "always transactions-sound\nalways groups-sound\nend at 6s\n");

    EXPECT_EQ(report.code, RunCode::holds) << report_text(report);
}

// The response that confirms the partition is slow. Meanwhile p1 gives up and aborts, and the
// marker arrives on a faster connection (KAFKA-14884). Random faults do not find this order.
TEST(TransactionChecksTest, ABatchIsRejectedIfItsMarkerOvertakesItsVerification) {
    const RunReport report = run_text(
        "seed 2\ncluster brokers 2 controllers k1 release 3.9 "
        "transaction.state.log.replication.factor=1\n"
        "net latency 1ms\ntopic orders\n"
        "load p1 produce orders every 1s count 1 request-timeout 2200ms "
        "transaction 1 hold 50ms abort-every 1\n"
        "when produced(p1) == 1\n"
        "     check leader(orders-0) != transaction-coordinator(p1)\n"
        "after 9ms slow-link b1 | b2 by 300ms for 2150ms\n"
        "expect markers(orders-0) == 1 and log-end(orders-0) == 1\n"
        "always transactions-sound\nend at 5s\n");

    EXPECT_EQ(report.code, RunCode::holds) << report_text(report);
}

// One transaction, which is open from offset 5 on.
class LedgerTest : public testing::Test {
protected:
    LedgerTest() { producer().advance({.phase = Phase::ongoing}); }

    ProducerLedger& producer() { return producers_[id_]; }

    bool accepts_stable(std::int64_t offset) const {
        return !last_stable_offset_exact(producers_,
                                         partition_,
                                         {Offset(0), Offset(offset), Offset(9)});
    }

    const ProducerId id_{1};
    ProducerLedgers producers_;
    PartitionLedger partition_{{{id_, {Offset(5), 1, {{Offset(5), Offset(5)}}}}}, {{id_, 3}}};
    const log::BatchFacts marker_{.producer_id = id_,
                                  .marker = log::EndMarker{log::EndMarker::Kind::commit, 2}};
};

TEST_F(LedgerTest, TheLastStableOffsetMayOnlyPassADecidedTransaction) {
    EXPECT_FALSE(accepts_stable(4));
    EXPECT_TRUE(accepts_stable(5));
    EXPECT_FALSE(accepts_stable(6));

    producer().advance({.phase = Phase::prepare_abort});

    EXPECT_TRUE(accepts_stable(9));
}

TEST_F(LedgerTest, ANewReplicaKnowsATransactionFromItsFirstBatchAfterTheLogStart) {
    partition_.open.at(id_).batches.emplace(Offset(7), Offset(7));
    const auto accepts = [&](std::int64_t offset) {
        const StableOffsets reported{Offset(6), Offset(offset), Offset(9)};
        return !last_stable_offset_exact(producers_, partition_, reported);
    };

    EXPECT_TRUE(accepts(7));
    EXPECT_FALSE(accepts(8));
}

TEST_F(LedgerTest, FindsAMarkerWithoutItsDecision) {
    EXPECT_TRUE(marker_matches_decision(producer(), partition_.open.at(id_), marker_));
    producer().advance({.phase = Phase::prepare_commit});
    EXPECT_FALSE(marker_matches_decision(producer(), partition_.open.at(id_), marker_));
}

TEST_F(LedgerTest, FindsADecisionThatChanges) {
    producer().advance({.phase = Phase::prepare_commit});

    EXPECT_FALSE(decision_is_kept(producer(), {.phase = Phase::complete_commit}));
    EXPECT_TRUE(decision_is_kept(producer(), {.phase = Phase::prepare_abort}));
}

TEST_F(LedgerTest, FindsAMarkerOfAFormerCoordinator) {
    EXPECT_TRUE(coordinator_fenced(partition_, marker_));
}

}  // namespace
}  // namespace glasslog::sim
