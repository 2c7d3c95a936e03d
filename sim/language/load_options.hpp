#pragma once

// The options of producers, consumers, members and workers. One table for each serves the parser
// and the printer of load lines, and the `set` step, in which some of them are written as
// key=value.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/text/wording.hpp"
#include "sim/language/loads.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

class TokenReader;
struct Scenario;

// Loads multiply their times, as by the size of a burst. This limit keeps that from overflowing.
inline constexpr Duration load_time_max = Duration::seconds(3600);

inline constexpr std::int64_t rate_max = 100'000;
inline constexpr std::int64_t record_bytes_max = 10'000'000;
inline constexpr std::int64_t poll_records_limit = 10'000;
inline constexpr std::int64_t in_flight_limit = 1'000;

// A broker remembers so many batches of an idempotent producer.
inline constexpr std::int64_t idempotent_in_flight_limit = 5;

// Reads a rate from "0/s" to rate_max, such as "200/s".
std::optional<std::int64_t> to_rate(std::string_view text);

// Returns the assignors that the protocol of the member has, the default first.
std::vector<Assignor> assignors_of(const MemberLoad& member);

// True for a producer, a consumer or a member that needs nothing but its topic: no transactions,
// schemas or streams.
bool is_plain(const LoadSpec& load);

// Returns the first words of the options that may follow those which the load has so far.
std::vector<std::string> option_words(LoadSpec load);

// Takes one option of a load line. above: the lines before this one.
Expected<void, InputError> take_option(TokenReader& line, const Scenario& above, LoadSpec& load);

// Prints the options of a load line, each after a blank.
std::string print_options(LoadSpec load);

// Returns the options of a plain load with their present values, such as {"acks", "all"},
// {"rate", "5/s"} and {"work", "2s"}, without those of tuning.hpp. A value that is not set is
// empty.
Settings options_of(const LoadSpec& load);

// Returns the keys that set_option() accepts for this load.
std::vector<std::string> option_keys(const LoadSpec& load);

// Returns the values that an option of the load accepts, if these are a few words.
std::vector<std::string> choices_of(const LoadSpec& load, const std::string& key);

// nullptr if the load has no transactions.
const TransactionOptions* transactions_of(const LoadSpec& load);

// The name of the load, unless it has another id.
std::string transactional_id_of(const LoadSpec& load);

// Says why the load lacks an option that other loads of its kind have. It is empty for other keys.
Wording reason_against(const LoadSpec& load, std::string_view key);

// Says why Kafka refuses so many batches in flight; empty if it does not.
std::optional<Wording> in_flight_conflict(const ProduceLoad& producer);

// Changes one option. The error says what was expected, and the load then stays as it was.
Expected<void, Phrase> set_option(LoadSpec& load, const std::string& key, const std::string& value);

}  // namespace glasslog::sim
