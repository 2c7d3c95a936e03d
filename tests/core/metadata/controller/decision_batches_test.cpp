// How a decision is split into batches.

#include "core/metadata/controller/decision_batches.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace glasslog::metadata::test {
namespace {

using testing::ElementsAre;

std::vector<Record> topics(const std::vector<std::string>& names) {
    std::vector<Record> records;
    for (const std::string& name : names)
        records.emplace_back(protocol::TopicRecord{name, Uuid{1, 1}});
    return records;
}

// Each batch as a word: ( begins a transaction, ) ends it, and other characters are the first
// letters of topics.
std::vector<std::string> words(const std::vector<DecisionBatch>& batches) {
    std::vector<std::string> words;
    for (const DecisionBatch& batch : batches) {
        std::string& word = words.emplace_back();
        for (const Record& record : batch.records) {
            const auto* topic = std::get_if<protocol::TopicRecord>(&record);
            if (std::holds_alternative<protocol::BeginTransactionRecord>(record)) word += '(';
            if (std::holds_alternative<protocol::EndTransactionRecord>(record)) word += ')';
            if (topic != nullptr) word += topic->name.front();
        }
        EXPECT_EQ(batch.values.size(), batch.records.size());
        for (std::size_t at = 0; at < batch.values.size(); ++at) {
            const auto decoded = protocol::decode_metadata_record(batch.values[at]);
            EXPECT_TRUE(decoded.has_value() && decoded->record == batch.records[at]);
        }
    }
    return words;
}

constexpr std::int16_t newest = 30;
constexpr BatchLimits three_records{.records_max = 3};

TEST(DecisionBatchesTest, MakesNoBatchWithoutRecords) {
    EXPECT_TRUE(batches_of({}, newest, three_records).empty());
}

TEST(DecisionBatchesTest, MakesOneBatchIfTheRecordsFit) {
    EXPECT_THAT(words(batches_of(topics({"a", "b", "c"}), newest, three_records)),
                ElementsAre("abc"));
}

TEST(DecisionBatchesTest, MakesATransactionOtherwise) {
    EXPECT_THAT(words(batches_of(topics({"a", "b", "c", "d"}), newest, three_records)),
                ElementsAre("(ab", "cd)"));
    EXPECT_THAT(words(batches_of(topics({"a", "b", "c", "d", "e"}), newest, three_records)),
                ElementsAre("(ab", "cde", ")"));
}

TEST(DecisionBatchesTest, LimitsTheBytesOfABatch) {
    const BatchLimits limits{.bytes_max = 220};
    const std::string large(150, 'l');
    const std::string larger(300, 'x');

    EXPECT_THAT(words(batches_of(topics({"a", large, "b"}), newest, limits)), ElementsAre("alb"))
        << "216 bytes";
    EXPECT_THAT(words(batches_of(topics({large, large}), newest, limits)), ElementsAre("(l", "l)"));
    EXPECT_THAT(words(batches_of(topics({larger}), newest, limits)), ElementsAre("x"))
        << "a single record can exceed the limit";
}

// 3.6-IV0 has no transactions: each batch takes effect on its own.
TEST(DecisionBatchesTest, MakesNoTransactionForOldMetadataVersions) {
    EXPECT_THAT(words(batches_of(topics({"a", "b", "c", "d"}), 12, three_records)),
                ElementsAre("abc", "d"));
    EXPECT_THAT(words(batches_of(topics({"a", "b", "c", "d"}), 13, three_records)),
                ElementsAre("(ab", "cd)"));
}

}  // namespace
}  // namespace glasslog::metadata::test
