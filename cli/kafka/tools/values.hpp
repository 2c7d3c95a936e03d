#pragma once

// Converts the values of Kafka's options to those of ours, for Spelling::convert.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <string>

namespace glasslog::cli::kafka {

using Converted = Expected<std::string, InputError>;

// "cleanup.policy=[compact,delete]" loses its brackets.
Converted without_brackets(const std::string& setting);

// Drops -1, which stands for the default.
Converted unless_unset(const std::string& number);

// A batch size of 0 turns batching off, as a size of 1 does.
Converted at_least_one(const std::string& number);

// --compression-codec without a value means gzip.
Converted gzip_by_default(const std::string& codec);

// Kafka 2 takes "a,b" for the pattern "a|b".
Converted pattern_of_list(const std::string& text);

// Kafka takes headers.separator for a pattern, so people escape characters such as the bar.
Converted without_backslashes(const std::string& pattern);

// These return milliseconds since 1970 UTC, for "2027-01-02T03:04:05.000+01:00" and for "PT5M" ago.
Converted time_of_date(const std::string& text);
Converted time_before_now(const std::string& duration);

// Returns the number of ListOffsets for "earliest", "latest" and "max-timestamp".
Converted special_time(const std::string& text);

// Returns "int64" for the class LongDeserializer, and so on.
Converted type_of_deserializer(const std::string& name);

// Accepts only Kafka's default for formatting records or reading lines.
Converted default_class_only(const std::string& name);

}  // namespace glasslog::cli::kafka
