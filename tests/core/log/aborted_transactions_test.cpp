#include "core/log/aborted_transactions.hpp"

#include "tests/support/golden.hpp"

#include <gtest/gtest.h>

namespace glasslog::log {
namespace {

// Written by Apache Kafka 4.3.1.
constexpr std::string_view index_of_kafka =
    "00000000000000000001000000000000000400000000000000070000000000000008";

// Transactions of one record each, one after the other.
AbortedTransactions in_a_row(std::int64_t count) {
    AbortedTransactions all;
    for (std::int64_t i = 0; i < count; ++i)
        all.push_back({ProducerId(1), Offset(2 * i), Offset(2 * i + 1), Offset(2 * i + 2)});
    return all;
}

TEST(AbortedTransactionsTest, HasTheBytesOfKafka) {
    const AbortedTransactions entries{{ProducerId(1), Offset(4), Offset(7), Offset(8)}};

    const Bytes bytes = encode_transaction_index(entries);

    EXPECT_EQ(to_hex(bytes.view()), index_of_kafka);
    EXPECT_EQ(*decode_transaction_index(bytes.view(), Offset(3)), entries);
    EXPECT_FALSE(decode_transaction_index(bytes.view(), Offset(8)));
}

TEST(AbortedTransactionsTest, RejectsIncompleteEntriesAndSurvivesFlippedBits) {
    const Bytes bytes = encode_transaction_index(in_a_row(2));
    const auto is_accepted = [](ByteView some) {
        return decode_transaction_index(some, Offset(0)).has_value();
    };

    support::for_each_truncation(bytes.view(), [&](ByteView cut) {
        EXPECT_EQ(is_accepted(cut), cut.size() % 34 == 0);
    });
    support::for_each_bit_flip(bytes.view(), is_accepted);
}

TEST(AbortedTransactionsTest, FindsATransactionWhoseMarkerIsFarBehindTheRange) {
    const AbortedTransactions entries{{ProducerId(1), Offset(10), Offset(11), Offset(2)},
                                      {ProducerId(2), Offset(2), Offset(90), Offset(91)}};
    AbortedSearch search{Offset(0), Offset(5)};

    EXPECT_FALSE(search.add(entries));

    EXPECT_EQ(search.found, AbortedTransactions{entries[1]});
}

TEST(AbortedTransactionsTest, ShortensARangeWithTooManyTransactions) {
    AbortedSearch search{Offset(0), Offset(100), 3};

    EXPECT_FALSE(search.add(in_a_row(50)));

    EXPECT_EQ(search.found, in_a_row(3));
    EXPECT_EQ(search.upto, Offset(6));
}

}  // namespace
}  // namespace glasslog::log
