#include "sim/properties/anomalies/checker.hpp"

#include "core/base/check.hpp"
#include "core/base/text/parse.hpp"
#include "sim/history/edn.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

namespace glasslog::sim::jepsen {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

// "0 ok txn [:send 1 [0 7]]" is a whole operation of process 0. With "invoke" it only begins, and
// its next line completes it. Each line takes a second.
Judgement judge(std::string_view lines, CheckerOptions options = {}) {
    Checker checker(options);
    std::set<std::string_view> waiting;
    std::int64_t time = 0;
    for (const std::string_view line : split_list(lines, '\n')) {
        const std::vector<std::string_view> words = split_list(line, ' ');
        if (words.empty()) continue;
        const std::string_view value = line.substr(std::size_t(words[3].data() - line.data()));
        time += 1'000'000'000;
        const auto add = [&](std::string_view type) {
            const auto parsed =
                parse_edn(fmt::format("{{:time {} :process {} :type :{} :f :{} :value [{}]}}",
                                      time,
                                      words[0],
                                      type,
                                      words[2],
                                      value));
            CHECK(parsed.has_value(), "{}", parsed.error());
            const auto added = checker.add(*parsed->operation);
            CHECK(added.has_value(), "{}", added.error());
        };
        if (waiting.erase(words[0]) == 0 && words[1] != "invoke") add("invoke");
        if (words[1] == "invoke") waiting.insert(words[0]);
        add(words[1]);
    }
    return *checker.finish();
}

// Allowed ones are in parentheses.
std::vector<std::string> anomalies(std::string_view lines, CheckerOptions options = {}) {
    std::vector<std::string> names;
    for (const auto& [kind, tally] : judge(lines, options).tallies)
        names.push_back(tally.is_allowed ? "(" + name_of(kind) + ")" : name_of(kind));
    return names;
}

// Three values, with a marker before the last one.
const std::string three_sent = R"(0 ok send [:send 1 [0 10]]
0 ok send [:send 1 [1 11]]
0 ok send [:send 1 [3 12]]
)";
const std::string all_read = "9 ok poll [:poll {1 [[0 10] [1 11] [3 12]]}]\n";

TEST(CheckerTest, AcceptsGapsInOffsets) {
    EXPECT_THAT(anomalies(three_sent + all_read), IsEmpty());
    EXPECT_TRUE(judge(three_sent + all_read).is_valid());
}

TEST(CheckerTest, AValueBelowOneThatWasReadIsLost) {
    const Judgement judgement = judge(three_sent + "1 ok poll [:poll {1 [[1 11] [3 12]]}]");

    EXPECT_FALSE(judgement.is_valid());
    EXPECT_EQ(describe(judgement.tallies.at(AnomalyKind::lost_write).first),
              "nobody has read 10 from offset 0 of key 1, although polls have reached it "
              "(operation 1)");
}

TEST(CheckerTest, AValueAboveAllThatWereReadIsOnlyUnseen) {
    EXPECT_THAT(anomalies(three_sent + "1 ok poll [:poll {1 [[0 10] [1 11]]}]"),
                ElementsAre("unseen"));
}

TEST(CheckerTest, AnOverwrittenValueIsLost) {
    EXPECT_THAT(anomalies(R"(0 ok send [:send 1 [0 10]]
1 ok send [:send 1 [0 11]]
2 ok poll [:poll {1 [[0 11]]}])"),
                UnorderedElementsAre("lost-write", "inconsistent-offsets", "unseen"));
}

TEST(CheckerTest, OneVisibleValueProvesThatItsTransactionIsCommitted) {
    const std::string unknown = R"(0 info txn [:send 1 [0 10]] [:send 2 [0 20]]
1 ok send [:send 2 [1 21]]
2 ok poll [:poll {2 [[1 21]]}]
)";

    EXPECT_THAT(anomalies(unknown), IsEmpty());
    EXPECT_THAT(anomalies(unknown + "2 ok poll [:poll {1 [[0 10]]}]"), ElementsAre("lost-write"));
}

TEST(CheckerTest, OnlyTheFirstPlaceOfADuplicateCountsAsReached) {
    EXPECT_THAT(anomalies(R"(0 ok send [:send 1 [2 10]]
1 ok send [:send 1 [1 11]]
2 ok poll [:poll {1 [[0 10]]}])"),
                UnorderedElementsAre("duplicate", "unseen"));
}

TEST(CheckerTest, PollsOfFailedTransactionsStillPlaceValues) {
    EXPECT_THAT(anomalies(three_sent + all_read + "1 fail txn [:poll {1 [[0 99]]}]"),
                ElementsAre("inconsistent-offsets", "never-sent"));
}

TEST(CheckerTest, TheOffsetOfAFailedSendCountsForNothing) {
    EXPECT_THAT(anomalies(three_sent + "1 fail txn [:send 1 [2 99]]\n" + all_read), IsEmpty());
}

TEST(CheckerTest, FindsAnAbortedReadOnlyInAPollThatIsOk) {
    const std::string aborted = "0 fail txn [:send 1 10]\n";

    EXPECT_THAT(anomalies(aborted + "1 ok poll [:poll {1 [[0 10]]}]"), ElementsAre("G1a"));
    EXPECT_THAT(anomalies(aborted + "1 info txn [:poll {1 [[0 10]]}]"), IsEmpty());
}

TEST(CheckerTest, ATransactionMayNotPollItsOwnValue) {
    EXPECT_THAT(anomalies("0 fail txn [:send 1 [0 10]] [:poll {1 [[0 10]]}]"),
                ElementsAre("precommitted-read"));
}

TEST(CheckerTest, FindsSkipsAndRepeatsWithinAnOperation) {
    const std::string base = three_sent + all_read;

    EXPECT_THAT(anomalies(base + "1 ok txn [:poll {1 [[0 10]]}] [:poll {1 [[3 12]]}]"),
                ElementsAre("int-poll-skip"));
    EXPECT_THAT(anomalies(base + "1 ok poll [:poll {1 [[1 11] [1 11]]}]"),
                ElementsAre("int-nonmonotonic-poll"));
    EXPECT_THAT(
        anomalies(base + "1 ok poll [:poll {1 [[3 12] [0 10]]}]] :rebalance-log [{:keys [1]}"),
        IsEmpty());
}

TEST(CheckerTest, SendsOfATransactionMayInterleaveButNotGoBack) {
    const std::string middle = "1 ok send [:send 1 [1 11]]\n" + all_read;

    EXPECT_THAT(anomalies("0 ok txn [:send 1 [0 10]] [:send 1 [3 12]]\n" + middle),
                ElementsAre("(int-send-skip)"));
    EXPECT_THAT(anomalies("0 ok txn [:send 1 [3 12]] [:send 1 [0 10]]\n" + middle),
                ElementsAre("int-nonmonotonic-send"));
}

TEST(CheckerTest, FindsSkipsAndRepeatsBetweenPolls) {
    const std::string base = three_sent + all_read + "1 ok poll [:poll {1 [[0 10]]}]\n";

    EXPECT_THAT(anomalies(base + "1 ok poll [:poll {1 [[3 12]]}]"), ElementsAre("poll-skip"));
    EXPECT_THAT(anomalies(base + "1 ok poll [:poll {1 [[0 10]]}]"),
                ElementsAre("nonmonotonic-poll"));
    EXPECT_THAT(anomalies(base + "2 ok subscribe 1\n1 ok poll [:poll {1 [[3 12]]}]"),
                ElementsAre("(poll-skip)"));
}

TEST(CheckerTest, AnAbortedTransactionMustPollAgain) {
    const std::string base = three_sent + all_read + R"(1 ok poll [:poll {1 [[0 10]]}]
1 fail txn [:poll {1 [[1 11]]}]
)";

    EXPECT_THAT(anomalies(base + "1 ok poll [:poll {1 [[1 11]]}]"), IsEmpty());
    EXPECT_THAT(anomalies(base + "1 ok poll [:poll {1 [[3 12]]}]"), ElementsAre("poll-skip"));
}

TEST(CheckerTest, AnAssignmentKeepsOnlyThePositionsOfItsKeys) {
    const std::string again = "9 ok poll [:poll {1 [[0 10]]}]";

    EXPECT_THAT(anomalies(three_sent + all_read + "9 ok assign 2\n" + again), IsEmpty());
    EXPECT_THAT(anomalies(three_sent + all_read + "9 ok assign 1 2\n" + again),
                ElementsAre("nonmonotonic-poll"));
}

TEST(CheckerTest, SendsOfAProcessMayNotGoBack) {
    EXPECT_THAT(anomalies(R"(0 ok send [:send 1 [1 11]]
0 ok send [:send 1 [0 10]]
1 ok poll [:poll {1 [[0 10] [1 11]]}])"),
                ElementsAre("nonmonotonic-send"));
}

TEST(CheckerTest, FindsTransactionsThatReadEachOther) {
    const Judgement judgement = judge(R"(0 invoke txn [:send 1 10] [:poll]
1 ok txn [:send 2 [0 20]] [:poll {1 [[0 10]]}]
0 ok txn [:send 1 [0 10]] [:poll {2 [[0 20]]}])");

    ASSERT_EQ(judgement.tallies.size(), 1U);
    EXPECT_THAT(judgement.tallies.at(AnomalyKind::g1c).first.operations,
                UnorderedElementsAre(2, 3));
}

TEST(CheckerTest, FindsAReadFromTheFuture) {
    const std::string read = "0 ok poll [:poll {1 [[0 10]]}]\n";

    EXPECT_THAT(anomalies(read + "0 ok send [:send 1 [0 10]]"), ElementsAre("G1c-process"));
    EXPECT_THAT(anomalies(read + "1 ok send [:send 1 [0 10]]"), ElementsAre("G1c-realtime"));
    EXPECT_THAT(anomalies("1 invoke send [:send 1 10]\n" + read), IsEmpty());
}

TEST(CheckerTest, CyclesOfWritesAreOnlyCounted) {
    const std::string interleaved = R"(0 invoke txn [:send 1 10] [:send 2 21]
1 ok txn [:send 1 [1 11]] [:send 2 [0 20]]
0 ok txn [:send 1 [0 10]] [:send 2 [1 21]]
2 ok poll [:poll {1 [[0 10] [1 11]], 2 [[0 20] [1 21]]}])";
    const std::string reversed = R"(0 ok send [:send 1 [1 11]]
1 ok send [:send 1 [0 10]]
2 ok poll [:poll {1 [[0 10] [1 11]]}])";

    EXPECT_THAT(anomalies(interleaved), IsEmpty());
    EXPECT_THAT(anomalies(interleaved, {.infers_write_order = true}), ElementsAre("(G0)"));
    EXPECT_THAT(anomalies(reversed, {.infers_write_order = true}), ElementsAre("(G0-realtime)"));
}

TEST(CheckerTest, CountsLagRepeatsAndUnknownOutcomes) {
    const Statistics statistics = judge(three_sent + R"(1 ok subscribe 1
1 ok poll [:poll {1 [[0 10]]}]
1 ok poll [:poll {1 [[0 10] [1 11] [3 12]]}]
2 info txn [:poll]] :error "timeout" :more [)")
                                      .statistics;

    EXPECT_EQ(statistics.worst_realtime_lag, Duration::seconds(3));
    EXPECT_EQ(statistics.repeated_poll_count, 1);
    EXPECT_THAT(statistics.unknown_outcomes, ElementsAre(testing::Pair("timeout", 1)));
    EXPECT_EQ(statistics.unseen_by_second.at(3), 3);
    EXPECT_EQ(statistics.unseen_by_second.at(6), 0);
}

TEST(CheckerTest, FindsAValueThatNobodyHasSent) {
    EXPECT_THAT(anomalies("1 ok poll [:poll {9 [[0 666]]}]"), ElementsAre("never-sent"));
}

TEST(CheckerTest, CountsTheValuesThatItCouldJudge) {
    EXPECT_EQ(judge("0 info send [:send 1 1]").statistics.known_value_count, 0);
    EXPECT_EQ(judge(three_sent).statistics.known_value_count, 3);
}

TEST(CheckerTest, RejectsACompletionWithOtherSends) {
    Checker checker;
    ASSERT_TRUE(checker.add({.type = Type::invoke, .parts = {Send{1, 10}, Send{1, 11}}}));

    const auto added = checker.add({.type = Type::ok, .parts = {Send{1, 10, 0}}});

    EXPECT_THAT(added.error(), HasSubstr("other sends"));
}

TEST(CheckerTest, RejectsWhatIsNotAHistory) {
    Operation send{.parts = {Send{1, 10, 0}}};
    Checker checker({.entry_count_max = 12});
    const auto add = [&](Type type) {
        send.type = type;
        const auto added = checker.add(send);
        return added ? "" : added.error();
    };

    EXPECT_THAT(add(Type::ok), HasSubstr("has not invoked"));
    EXPECT_EQ(add(Type::invoke), "");
    EXPECT_THAT(add(Type::invoke), HasSubstr("before its previous one is complete"));
    EXPECT_EQ(add(Type::ok), "");
    EXPECT_EQ(add(Type::invoke), "");
    EXPECT_THAT(add(Type::ok), HasSubstr("sent to key 1 twice"));
    EXPECT_THAT(add(Type::invoke), HasSubstr("more than 12"));
}

const std::string edn_line =
    "{:index 4, :time 9, :type :info, :process 2, :f :txn, :value [[:poll {1 [[0 10] [2 11]], 3 "
    "[[0 5]]}] [:send 1 [7 12]] [:send 2 13]], :rebalance-log [{:keys [1 3]}], :error \"late\"}";

TEST(EdnTest, WritesWhatItHasRead) {
    const auto line = parse_edn(edn_line);

    EXPECT_EQ(to_edn(*line->operation, *line->index), edn_line);
}

TEST(EdnTest, SkipsWhatElseJepsenWrites) {
    EXPECT_FALSE(
        parse_edn("{:type :info, :process :nemesis, :f :kill, :value #{\"n1\"}}")->operation);
    EXPECT_FALSE(parse_edn("{:type :ok, :process 1, :f :debug-topic-partitions}")->operation);
    EXPECT_FALSE(parse_edn(" ; a comment")->operation);
    EXPECT_TRUE(parse_edn(R"([#jepsen.history.Op{:process 1 :type :ok :f :poll :value [[:poll {}]])"
                          R"( :exception {:via [{:text "a \" ]" :at (\] 1.5)}]}}])")
                    ->operation);
}

TEST(EdnTest, ReadsQuotedKeysAndSkipsNoClient) {
    const std::string send = R"(:type :invoke :f :send :value [[:send "9" 1]]})";

    EXPECT_EQ(std::get<Send>(parse_edn("{:process 0 #_ :old " + send)->operation->parts[0]).key, 9);
    EXPECT_FALSE(parse_edn("{:process :p0 " + send));
}

TEST(EdnTest, RejectsEveryTruncationAndSurvivesEveryChange) {
    for (std::size_t at = 1; at < edn_line.size(); ++at) {
        EXPECT_FALSE(parse_edn(edn_line.substr(0, at))) << at;
        for (const char other : std::string_view("[]{}\"#\\; -x"))
            ignore(parse_edn(std::string(edn_line).replace(at, 1, 1, other)), "it may be valid");
    }
    EXPECT_THAT(parse_edn("{:a " + std::string(100'000, '(')).error(), HasSubstr("too deeply"));
}

}  // namespace
}  // namespace glasslog::sim::jepsen
