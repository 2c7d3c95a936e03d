#include "cli/client/txn/flags.hpp"

#include "core/protocol/codec/limits.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

CLI::Option* add_transaction_flags(CLI::App& command,
                                   TransactionFlags& flags,
                                   const std::string& about_records) {
    CLI::Option* const id =
        command.add_option("--transactional-id ID",
                           flags.id,
                           "Write in transactions; fences an earlier process with this id, and "
                           "aborts its open transaction");
    command
        .add_option(
            "--transaction-timeout MS",
            flags.timeout_ms,
            fmt::format("Time after which the coordinator aborts an open transaction (default: {})",
                        client::ProducerConfig().transaction_timeout.milliseconds()))
        ->check(CLI::Range(1, INT32_MAX));
    command.add_option("--transaction-records N", flags.records_max, about_records)
        ->check(CLI::Range(1, INT32_MAX));
    return id;
}

Expected<void, InputError> check_transactional_id(const std::optional<std::string>& id) {
    if (!id || (!id->empty() && id->size() <= protocol::string_bytes_max)) return {};
    return Unexpected{InputError{"--transactional-id",
                                 id->empty() ? "empty" : "too long",
                                 fmt::format("1 to {} bytes", protocol::string_bytes_max),
                                 {}}};
}

Expected<void, InputError> apply_transaction_flags(const TransactionFlags& flags,
                                                   client::ProducerConfig& config) {
    TRY(check_transactional_id(flags.id));
    config.transactional_id = flags.id;
    if (flags.timeout_ms) config.transaction_timeout = Duration::milliseconds(*flags.timeout_ms);
    return {};
}

}  // namespace glasslog::cli
