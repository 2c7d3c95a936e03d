#pragma once

// Parses and prints the options of a load that has transactions.

#include "sim/language/parser/token_reader.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// The first words of these options.
const std::vector<std::string>& transaction_words();

// For a load without transactions: fails if such an option is next. needed: what enables them.
Expected<void, InputError> reject_transaction_option(const TokenReader& line,
                                                     const std::string& needed);

// word: one of transaction_words(), which was just read.
Expected<void, InputError> take_transaction_option(TokenReader& line,
                                                   const std::string& word,
                                                   TransactionOptions& options);

// The options that do not have their default, each after a blank.
std::string print_transaction_options(const TransactionOptions& options);

// nullptr if the load has no transactions.
const TransactionOptions* transactions_of(const LoadSpec& load);

// The name of the load, unless it has another id.
std::string transactional_id_of(const LoadSpec& load);

}  // namespace glasslog::sim
