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

// These return milliseconds since 1970 UTC, for "2027-01-02T03:04:05.000+01:00" and for "PT5M" ago.
Converted time_of_date(const std::string& text);
Converted time_before_now(const std::string& duration);

// Returns the number of ListOffsets for "earliest", "latest" and "max-timestamp".
Converted special_time(const std::string& text);

// Returns "int64" for the class LongDeserializer, and so on.
Converted type_of_deserializer(const std::string& name);

// Returns an empty text for a partitioner that does what ours does, and refuses an unknown one.
Converted if_round_robin(const std::string& name);

// Accepts only Kafka's default for formatting records or reading lines.
Converted default_class_only(const std::string& name);

}  // namespace glasslog::cli::kafka
