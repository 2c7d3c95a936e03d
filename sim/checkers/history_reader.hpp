#pragma once

// HistoryReader: reads the history of a real cluster from text, so that the properties of the
// simulator can check it (tests/system, `glasslog sim trace history`). One entry per line, names
// without blanks, and the value is the rest of the line:
//
//   producer java 2 idempotent            passed the records 0 and 1; or: plain
//   acked java 0 orders 2 17              topic, partition, offset; offset -1 if unknown
//   failed java 1
//   consumed reader orders 2 17 java/0 x  in the order of receipt
//   log orders 2 17 java/0 x              the log at the end, in the order of offsets
//
// With transactions, after the entry of their producer:
//
//   transaction java 0 2 committed        has the records [0, 2); or: aborted, unknown
//   input java billing orders 1 4         its last transaction has processed this, in this group
//   read-committed reader                 before the consumer's first entry
//   visible orders 2 17 java/0 x          like `log`, but read with read_committed
//
// The value of a record begins with its producer and number (record_value).

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/history/history.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::sim {

class HistoryReader {
public:
    // where: the name of the file, for error messages.
    HistoryReader(History& history, std::string where);

    // Reads the next line. Empty lines and lines that begin with # are skipped.
    Expected<void, InputError> line(std::string_view text);

private:
    Expected<void, InputError> entry(std::string_view text);
    Expected<void, InputError> producer(std::string_view& rest);
    Expected<void, InputError> outcome(std::string_view& rest, bool is_acked);
    Expected<void, InputError> transaction(std::string_view& rest);
    Expected<void, InputError> input(std::string_view& rest);
    Expected<std::string, InputError> name(std::string_view& rest) const;
    Expected<std::int64_t, InputError> number(std::string_view& rest) const;
    Expected<client::RecordPlace, InputError> place(std::string_view& rest) const;
    Expected<client::ConsumedRecord, InputError> record(std::string_view& rest) const;
    InputError error(const std::string& what, const std::string& expected) const;

    History& history_;
    std::string where_;
    std::int64_t number_ = 0;  // the current line, from 1
};

}  // namespace glasslog::sim
