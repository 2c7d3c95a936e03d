#include "sim/language/parser/transaction_parser.hpp"

#include "sim/faults/duration_text.hpp"
#include "sim/language/parser/setting_parser.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {

const std::vector<std::string>& transaction_words() {
    static const std::vector<std::string> words{"id",
                                                "abort-every",
                                                "hold",
                                                "timeout",
                                                "keeps-epoch"};
    return words;
}

Expected<void, InputError> reject_transaction_option(const TokenReader& line,
                                                     const std::string& needed) {
    if (std::ranges::count(transaction_words(), line.peek().text) == 0) return {};
    return Unexpected{line.error_at(line.place(),
                                    phrase("'%1' in a load without transactions", line.peek().text),
                                    phrase("'%1' before it", needed),
                                    {})};
}

Expected<void, InputError> take_transaction_option(TokenReader& line,
                                                   const std::string& word,
                                                   TransactionOptions& options) {
    if (word == "id") options.id = TRY(line.take_word(phrase("a transactional id")));
    if (word == "abort-every") options.abort_every = TRY(line.take_count(0));
    if (word == "hold") options.hold = TRY(take_load_time(line));
    if (word == "timeout") options.timeout = TRY(line.take_timeout());
    if (word == "keeps-epoch") options.keeps_epoch = true;
    return {};
}

std::string print_transaction_options(const TransactionOptions& options) {
    const TransactionOptions plain;
    std::string out;
    if (!options.id.empty()) out += " id " + options.id;
    if (options.abort_every > 0) out += fmt::format(" abort-every {}", options.abort_every);
    if (options.hold != plain.hold) out += " hold " + duration_text(options.hold);
    if (options.timeout != plain.timeout) out += " timeout " + duration_text(options.timeout);
    if (options.keeps_epoch) out += " keeps-epoch";
    return out;
}

const TransactionOptions* transactions_of(const LoadSpec& load) {
    if (const auto* const producer = std::get_if<ProduceLoad>(&load.work))
        return producer->transaction_records > 0 ? &producer->transactions : nullptr;
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    return member != nullptr && !member->output.empty() ? &member->transactions : nullptr;
}

std::string transactional_id_of(const LoadSpec& load) {
    const std::string& id = transactions_of(load)->id;
    return id.empty() ? load.client : id;
}

}  // namespace glasslog::sim
