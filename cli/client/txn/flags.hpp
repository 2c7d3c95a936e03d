#pragma once

// The options of the commands that write in transactions.

#include "cli/common/session.hpp"
#include "core/client/producer/producer.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace glasslog::cli {

struct TransactionFlags {
    std::optional<std::string> id;
    std::optional<std::int64_t> timeout_ms;
    std::optional<std::uint64_t> records_max;
};

// Adds --transactional-id, --transaction-timeout and --transaction-records, and returns the first.
CLI::Option* add_transaction_flags(CLI::App& command,
                                   TransactionFlags& flags,
                                   const std::string& about_records);

// Accepts a missing id.
Expected<void, InputError> check_transactional_id(const std::optional<std::string>& id);

// Sets the id and the timeout in `config`.
Expected<void, InputError> apply_transaction_flags(const TransactionFlags& flags,
                                                   client::ProducerConfig& config);

}  // namespace glasslog::cli
