#include "sim/checkers/history_reader.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::int64_t record_count_max = 50'000'000;  // per producer

std::string_view next_word(std::string_view& rest) {
    const std::size_t end = std::min(rest.find(' '), rest.size());
    const std::string_view word = rest.substr(0, end);
    rest.remove_prefix(std::min(end + 1, rest.size()));
    return word;
}

}  // namespace

HistoryReader::HistoryReader(History& history, std::string where)
    : history_(history), where_(std::move(where)) {}

InputError HistoryReader::error(const std::string& what, const std::string& expected) const {
    return {fmt::format("{}:{}", where_, number_), what, expected, {}};
}

Expected<void, InputError> HistoryReader::line(std::string_view text) {
    ++number_;
    if (text.empty() || text.starts_with('#')) return {};
    return entry(text);
}

Expected<void, InputError> HistoryReader::entry(std::string_view text) {
    const std::string_view kind = next_word(text);
    if (kind == "producer") return producer(text);
    if (kind == "acked" || kind == "failed") return outcome(text, kind == "acked");
    if (kind == "consumed") {
        const std::string consumer = TRY(name(text));
        history_.consumed(consumer, TRY(record(text)));
        return {};
    }
    if (kind == "log") {
        history_.audited(TRY(record(text)));
        return {};
    }
    if (kind == "transaction") return transaction(text);
    if (kind == "input") return input(text);
    if (kind == "read-committed") {
        history_.consumer(TRY(name(text))).is_read_committed = true;
        return {};
    }
    if (kind == "visible") {
        history_.audited_visible(TRY(record(text)));
        return {};
    }
    return Unexpected{error(
        fmt::format("unknown entry '{}'", kind),
        "producer, acked, failed, consumed, log, transaction, input, read-committed or visible")};
}

Expected<void, InputError> HistoryReader::producer(std::string_view& rest) {
    const std::string producer = TRY(name(rest));
    const std::int64_t count = TRY(number(rest));
    if (count > record_count_max)
        return Unexpected{
            error(fmt::format("{} records", count), fmt::format("at most {}", record_count_max))};
    const std::string_view mode = next_word(rest);
    if (mode != "idempotent" && mode != "plain")
        return Unexpected{error(fmt::format("unknown mode '{}'", mode), "idempotent or plain")};
    history_.producer(producer).delivery.is_idempotent = mode == "idempotent";
    for (std::int64_t i = 0; i < count; ++i)
        history_.produced(producer);
    return {};
}

Expected<void, InputError> HistoryReader::outcome(std::string_view& rest, bool is_acked) {
    const std::string producer = TRY(name(rest));
    const std::int64_t record = TRY(number(rest));
    if (record < 0 || record >= std::ssize(history_.producer(producer).records)) {
        return Unexpected{error(fmt::format("{} has no record {}", producer, record),
                                "a number below the count in its producer entry")};
    }
    if (is_acked) {
        history_.acked(producer, record, TRY(place(rest)));
    } else {
        history_.failed(producer, record);
    }
    return {};
}

Expected<void, InputError> HistoryReader::transaction(std::string_view& rest) {
    const std::string producer = TRY(name(rest));
    const std::int64_t first = TRY(number(rest));
    const std::int64_t end = TRY(number(rest));
    TransactionHistory& transactions = history_.transactions();
    const auto& earlier = transactions.client(producer).transactions;
    const std::int64_t lowest = earlier.empty() ? 0 : earlier.back().end;
    if (first < lowest || end <= first || end > std::ssize(history_.producer(producer).records)) {
        return Unexpected{
            error(fmt::format("{} has no unused records [{}, {})", producer, first, end),
                  "transactions in order, below the count in the producer entry")};
    }
    const std::string_view result = next_word(rest);
    if (result != "committed" && result != "aborted" && result != "unknown") {
        return Unexpected{
            error(fmt::format("unknown outcome '{}'", result), "committed, aborted or unknown")};
    }
    transactions.produced(producer, first);
    transactions.produced(producer, end - 1);
    transactions.set_outcome(producer, TransactionOutcome::in_doubt);
    if (result == "committed") transactions.set_outcome(producer, TransactionOutcome::committed);
    if (result == "aborted") transactions.set_outcome(producer, TransactionOutcome::aborted);
    return {};
}

Expected<void, InputError> HistoryReader::input(std::string_view& rest) {
    const std::string producer = TRY(name(rest));
    TransactionalClient& client = history_.transactions().client(producer);
    if (client.transactions.empty())
        return Unexpected{error(producer + " has no transaction", "a transaction entry before")};
    const std::string group = TRY(name(rest));
    if (!client.group.empty() && client.group != group)
        return Unexpected{
            error(producer + " has inputs of two groups", "the group " + client.group)};
    client.group = group;
    const client::RecordPlace at = TRY(place(rest));
    history_.transactions().processed(producer, {at.partition, at.offset});
    return {};
}

Expected<std::string, InputError> HistoryReader::name(std::string_view& rest) const {
    const std::string_view word = next_word(rest);
    if (word.empty()) return Unexpected{error("the line ends", "a name")};
    return std::string(word);
}

Expected<std::int64_t, InputError> HistoryReader::number(std::string_view& rest) const {
    const std::string_view word = next_word(rest);
    if (const auto value = parse_number<std::int64_t>(word)) return *value;
    return Unexpected{error(fmt::format("'{}' is not a number", word), "an integer")};
}

Expected<client::RecordPlace, InputError> HistoryReader::place(std::string_view& rest) const {
    client::RecordPlace place;
    place.partition.topic = TRY(name(rest));
    place.partition.partition = PartitionIndex(static_cast<std::int32_t>(TRY(number(rest))));
    place.offset = Offset(TRY(number(rest)));
    return place;
}

Expected<client::ConsumedRecord, InputError> HistoryReader::record(std::string_view& rest) const {
    const client::RecordPlace at = TRY(place(rest));
    client::ConsumedRecord record;
    record.partition = at.partition;
    record.offset = at.offset;
    record.value = Bytes::copy_of(as_bytes(rest));
    return record;
}

}  // namespace glasslog::sim
