// Each anomaly of transactions in a short history, written as for `glasslog sim trace history`.

#include "sim/checkers/history_reader.hpp"
#include "sim/properties/clients.hpp"
#include "sim/properties/transactions.hpp"
#include "tests/sim/evidence.hpp"

#include <gmock/gmock.h>

namespace glasslog::sim {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// p has written its records 0 and 1 to the partitions 0 and 1 of `in`.
class HistoryChecksTest : public testing::Test {
protected:
    HistoryChecksTest() {
        read({"producer p 2 idempotent", "log in 0 0 p/0 ", "log in 1 0 p/1 ", "read-committed c"});
    }

    void read(std::initializer_list<const char*> lines) {
        for (const char* const line : lines)
            EXPECT_TRUE(reader_.line(line)) << line;
    }

    void commit_inputs() {
        read({"transaction p 0 2 committed", "visible in 0 0 p/0 ", "visible in 1 0 p/1 "});
    }

    // Returns the violations that have no excuse.
    std::vector<std::string> broken(const GroupPositions& committed = {},
                                    const GroupExcuses& excuses = {}) const {
        std::vector<std::string> names;
        const Reporter report([&](const Property& one, const Evidence& evidence) {
            if (evidence.excuse.empty()) names.emplace_back(one.name);
        });
        check_transactions(history_, committed, report, [&](const auto&...) { return excuses; });
        return names;
    }

    History history_;
    HistoryReader reader_{history_, "a.history"};
};

TEST_F(HistoryChecksTest, AnUnknownOutcomeMayBeAnAbort) {
    read({"transaction p 0 2 unknown"});

    EXPECT_THAT(broken(), IsEmpty());
}

TEST_F(HistoryChecksTest, FindsATornTransaction) {
    read({"transaction p 0 2 unknown", "visible in 1 0 p/1 "});

    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));
}

TEST_F(HistoryChecksTest, FindsALostTransaction) {
    read({"transaction p 0 2 committed"});

    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));
}

TEST_F(HistoryChecksTest, AStaleRequestExcusesNoEarlierTransaction) {
    read({"transaction p 0 1 aborted", "transaction p 1 2 aborted", "visible in 1 0 p/1 "});
    history_.transactions().set_stale_requests("p", true);
    EXPECT_THAT(broken(), IsEmpty());

    read({"visible in 0 0 p/0 "});

    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));
}

TEST_F(HistoryChecksTest, AStaleRequestExcusesLaterTransactionsUntilTheNextEpoch) {
    TransactionHistory& transactions = history_.transactions();
    transactions.set_stale_requests("p", true);
    transactions.produced("p", 0);
    transactions.initializing("p");
    transactions.produced("p", 1);

    EXPECT_NE(why_not_atomic(history_, "p", 0), "");
    EXPECT_EQ(why_not_atomic(history_, "p", 1), "");
}

TEST_F(HistoryChecksTest, AHangingTransactionMayHideRecordsButShowNone) {
    history_.transactions().set_obstacle("its marker was lost");
    read({"transaction p 0 1 committed", "transaction p 1 2 aborted"});
    EXPECT_THAT(broken(), IsEmpty());

    read({"visible in 1 0 p/1 "});

    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));
}

TEST_F(HistoryChecksTest, AnExpiredIdExcusesOnlyAZombieThatBeginsAfterTheExpiry) {
    TransactionHistory& transactions = history_.transactions();
    const auto commit = [&](std::int64_t number) {
        transactions.produced("p", number);
        transactions.set_outcome("p", TransactionOutcome::in_doubt);
        transactions.set_outcome("p", TransactionOutcome::committed);
    };
    const auto start = [&](const std::string& name) {
        transactions.client(name).transactional_id = "id";
        transactions.initializing(name);
        transactions.initialized(name);
    };
    read({"visible in 0 0 p/0 ", "visible in 1 0 p/1 "});
    start("p");
    start("q");
    transactions.expired("id");
    commit(0);
    EXPECT_THAT(broken(), IsEmpty());

    start("q");
    commit(1);

    EXPECT_THAT(broken(), ElementsAre("zombie-fenced"));
}

TEST_F(HistoryChecksTest, RetentionExcusesOnlyTheRecordsBelowTheLogStart) {
    read({"acked p 0 in 0 0", "acked p 1 in 1 0", "transaction p 0 2 committed"});
    history_.promises().edit({"in", PartitionIndex(0)}).log_start = Offset(1);
    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));

    read({"visible in 1 0 p/1 "});

    EXPECT_THAT(broken(), IsEmpty());
}

TEST_F(HistoryChecksTest, FindsAVisibleRecordThatIsNotInTheLog) {
    commit_inputs();
    read({"visible in 0 5 p/0 "});

    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));
}

TEST_F(HistoryChecksTest, ALateRecordMayBeVisibleOnlyIfTheLeaderHasIt) {
    commit_inputs();
    history_.promises().edit({"in", PartitionIndex(0)}).terms.emplace_back().end = Offset(2);
    read({"visible in 0 1 q/0 "});
    EXPECT_THAT(broken(), IsEmpty());

    read({"visible in 0 2 q/1 "});

    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));
}

TEST_F(HistoryChecksTest, FindsAHiddenRecordWithoutATransaction) {
    commit_inputs();
    read({"log in 0 2 q/0 ", "log in 0 3 q/1 ", "visible in 0 3 q/1 "});

    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));
}

TEST_F(HistoryChecksTest, AReadProvesACommit) {
    read({"transaction p 0 2 unknown", "consumed c in 0 0 p/0 "});

    EXPECT_THAT(broken(), ElementsAre("all-or-nothing"));
}

TEST_F(HistoryChecksTest, AnExcusedReadHidesNoLaterOne) {
    TransactionHistory& transactions = history_.transactions();
    const auto read_before_abort = [&](std::int64_t number) {
        transactions.produced("p", number);
        transactions.received({"c", true, "p", number});
        transactions.initializing("p");
    };
    transactions.set_stale_requests("p", true);
    read_before_abort(0);
    EXPECT_THAT(broken(), IsEmpty());

    read_before_abort(1);

    EXPECT_THAT(broken(), ElementsAre("no-precommitted-read", "no-aborted-read"));
}

TEST_F(HistoryChecksTest, OnlyReadUncommittedMayReceiveAnAbortedRecord) {
    read({"transaction p 0 2 aborted", "consumed dirty in 0 0 p/0 "});
    EXPECT_THAT(broken(), IsEmpty());

    read({"consumed c in 0 0 p/0 "});

    EXPECT_THAT(broken(), testing::Contains("no-aborted-read"));
}

TEST_F(HistoryChecksTest, FindsAnInputWithTwoResults) {
    commit_inputs();
    read({"producer t 3 idempotent",
          "transaction t 0 1 aborted",
          "input t g in 0 0",
          "transaction t 1 2 committed",
          "input t g in 0 0",
          "visible out 0 2 t/1 "});
    EXPECT_THAT(broken(), IsEmpty());

    read({"transaction t 2 3 unknown", "input t g in 0 0", "visible out 0 4 t/2 "});

    EXPECT_THAT(broken(), ElementsAre("exactly-once"));
    EXPECT_THAT(broken({}, {.for_none = "commit before"}), ElementsAre("exactly-once"));
    EXPECT_THAT(broken({}, {.for_two = "commit auto"}), IsEmpty());
}

TEST_F(HistoryChecksTest, FindsAnOffsetThatIsCommittedWithoutItsResult) {
    commit_inputs();
    read({"producer t 1 idempotent", "transaction t 0 1 aborted", "input t g in 0 0"});
    const GroupPositions past_input{{{"g", {"in", PartitionIndex(0)}}, Offset(1)}};

    EXPECT_THAT(broken(), IsEmpty());
    EXPECT_THAT(broken(past_input), ElementsAre("exactly-once"));
    EXPECT_THAT(broken(past_input, {.for_two = "commit auto"}), ElementsAre("exactly-once"));
    EXPECT_THAT(broken(past_input, {.for_none = "commit before"}), IsEmpty());
}

TEST_F(HistoryChecksTest, OnlyAnInputThatAReplicaMayHaveRemovedNeedsNoResult) {
    commit_inputs();
    read({"producer t 1 idempotent", "transaction t 0 1 aborted", "input t g in 0 0"});
    const TopicPartition input{"in", PartitionIndex(0)};
    const GroupPositions past_input{{{"g", input}, Offset(1)}};
    PartitionFate& fate = history_.promises().edit(input);

    fate = {.offsets = {{.is_obsolete = true}}};
    EXPECT_THAT(broken(past_input), ElementsAre("exactly-once"));
    fate = {.compacted_end = Offset(1)};
    EXPECT_THAT(broken(past_input), ElementsAre("exactly-once"));
    fate = {.offsets = {{.is_obsolete = true}}, .compacted_end = Offset(1)};
    EXPECT_THAT(broken(past_input), IsEmpty());
    fate = {.log_start = Offset(1)};
    EXPECT_THAT(broken(past_input), IsEmpty());
}

TEST_F(HistoryChecksTest, FindsTransactionsThatReadEachOther) {
    read({"transaction p 0 1 unknown", "input p g in 1 0", "transaction p 1 2 unknown"});
    EXPECT_THAT(broken(), IsEmpty());

    read({"input p g in 0 0"});

    EXPECT_THAT(broken(), ElementsAre("no-circular-read"));
}

TEST_F(HistoryChecksTest, AGapMayOnlyHaveMarkersAndAbortedRecords) {
    commit_inputs();
    read({"visible in 0 4 q/0 ", "visible in 0 6 q/1 ", "visible in 0 8 q/2 "});
    read({"consumed c in 0 0 p/0 ", "consumed c in 0 4 q/0 "});
    EXPECT_EQ(consumed_in_order(history_), std::nullopt);
    EXPECT_EQ(consumed_is_in_log(history_), std::nullopt);

    read({"consumed c in 0 8 q/2 "});

    EXPECT_THAT(consumed_is_in_log(history_), says("skipped in-0 offset 6"));
}

TEST_F(HistoryChecksTest, OnlyACommitWithoutAtomicityMayBeReceivedAndThenHidden) {
    read({"transaction p 0 1 committed", "transaction p 1 2 aborted", "consumed c in 0 0 p/0 "});
    EXPECT_EQ(consumed_is_in_log(history_).value().excuse, "");

    history_.transactions().client("p").excuse = "an operator has aborted a transaction";
    EXPECT_NE(consumed_is_in_log(history_).value().excuse, "");

    read({"consumed c in 1 0 p/1 "});
    EXPECT_EQ(consumed_is_in_log(history_).value().excuse, "");
}

TEST_F(HistoryChecksTest, AConsumerMayPassAHangingTransactionOnAnotherReplica) {
    read({"transaction p 0 2 aborted", "log in 0 1 q/0 ", "consumed c in 0 1 q/0 "});
    EXPECT_EQ(consumed_is_in_log(history_).value().excuse, "");

    history_.transactions().set_obstacle("the coordinator is unavailable");
    EXPECT_NE(consumed_is_in_log(history_).value().excuse, "");

    // The audit has passed this record, and the other one is aborted.
    read({"log in 0 2 q/1 ", "visible in 0 2 q/1 ", "consumed c in 1 0 p/1 "});
    for (const int index : {0, 1})
        EXPECT_EQ(consumed_is_in_log(history_, "c", {"in", PartitionIndex(index)}).value().excuse,
                  "");
}

TEST_F(HistoryChecksTest, AConsumerMayStartOverOnceForEachDeletionOfItsTopic) {
    const auto excuse_of = [&](const std::string& name, std::initializer_list<int> offsets) {
        history_.consumer(name).fetches_by_name = true;
        for (const int offset : offsets) {
            const std::string at = std::to_string(offset);
            read({("consumed " + name + " out 0 " + at + " q/" + at + " ").c_str()});
        }
        return history_.consumers().at(name).misstep.value().excuse;
    };
    EXPECT_EQ(excuse_of("early", {0, 1, 0}), "");

    // All records were sent after the deletion.
    const Loss deletion{.reason = LossReason::topic_deleted,
                        .at = Instant() - Duration::seconds(1)};
    history_.promises().edit({"out", PartitionIndex(0)}).losses.push_back(deletion);

    EXPECT_EQ(excuse_of("once", {0, 1, 0, 1}), "the topic was deleted");
    EXPECT_EQ(excuse_of("twice", {0, 1, 0, 1, 0}), "");
    EXPECT_EQ(excuse_of("halfway", {0, 1, 2, 1}), "");
}

TEST_F(HistoryChecksTest, RejectsATransactionWithUnknownRecords) {
    EXPECT_THAT(reader_.line("transaction p 1 3 committed").error().text(),
                testing::HasSubstr("[1, 3)"));
    EXPECT_THAT(reader_.line("input p g in 0 0").error().text(),
                testing::HasSubstr("no transaction"));
}

}  // namespace
}  // namespace glasslog::sim
