#include "sim/checkers/history_reader.hpp"

#include "sim/properties/clients.hpp"
#include "tests/sim/evidence.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;

class HistoryReaderTest : public testing::Test {
protected:
    void read(std::initializer_list<const char*> lines) {
        HistoryReader reader(history_, "a.history");
        for (const char* const line : lines) {
            const auto read = reader.line(line);
            ASSERT_TRUE(read.has_value()) << read.error().text();
        }
    }

    std::string error_of(const char* line) {
        HistoryReader reader(history_, "a.history");
        const auto read = reader.line(line);
        return read ? "" : read.error().text();
    }

    History history_;
};

TEST_F(HistoryReaderTest, AcceptsRecordsThatAreStoredAndConsumed) {
    read({"# two records",
          "producer java 2 idempotent",
          "acked java 0 orders 2 0",
          "acked java 1 orders 2 1",
          "consumed reader orders 2 0 java/0 a b",
          "log orders 2 0 java/0 a b",
          "log orders 2 1 java/1 "});

    EXPECT_EQ(acked_records_kept(history_), std::nullopt);
    EXPECT_EQ(consumed_in_order(history_), std::nullopt);
    EXPECT_EQ(consumed_is_in_log(history_), std::nullopt);
}

TEST_F(HistoryReaderTest, ReportsAnAcknowledgedRecordThatIsNotInTheLog) {
    read({"producer java 2 idempotent",
          "acked java 0 orders 2 0",
          "acked java 1 orders 2 1",
          "log orders 2 0 java/0 "});

    EXPECT_THAT(acked_records_kept(history_), says("record 1, acked at orders-2 offset 1"));
}

TEST_F(HistoryReaderTest, FindsARecordThatWasAcknowledgedWithoutAnOffset) {
    read({"producer java 1 idempotent", "acked java 0 orders 2 -1"});
    EXPECT_THAT(acked_records_kept(history_), says("are lost"));

    read({"log orders 2 0 java/0 "});
    EXPECT_EQ(acked_records_kept(history_), std::nullopt);
}

TEST_F(HistoryReaderTest, ReportsAConsumedRecordWithAnotherValueInTheLog) {
    read({"producer java 1 plain",
          "consumed reader orders 2 0 java/0 a",
          "log orders 2 0 java/0 b"});

    EXPECT_THAT(consumed_is_in_log(history_), says("orders-2 offset 0"));
}

TEST_F(HistoryReaderTest, RejectsInvalidLines) {
    EXPECT_THAT(error_of("lost java 0"), HasSubstr("a.history:1: unknown entry 'lost'"));
    EXPECT_THAT(error_of("producer java many plain"), HasSubstr("'many' is not a number"));
    EXPECT_THAT(error_of("producer java 1 once"), HasSubstr("expected idempotent or plain"));
    EXPECT_THAT(error_of("acked java 7 orders 0 0"), HasSubstr("java has no record 7"));
    EXPECT_THAT(error_of("failed"), HasSubstr("expected a name"));
}

}  // namespace
}  // namespace glasslog::sim
