#pragma once

// What is cut from a log without being known as deleted stays beside it, in a file with a name such
// as "00000000000000000042.log.1767225600000.aside". The second number is the time of the cut, in
// milliseconds. Kafka ignores these files.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/storage/job.hpp"

#include <string>
#include <string_view>

namespace glasslog::storage {

inline constexpr std::string_view aside_suffix = ".aside";

std::string aside_file_name(Offset base, WallTime now);

// True for the name of a file that was set aside more than seven days ago.
bool is_expired_aside(std::string_view name, WallTime now);

// Copies the open file `from`, beginning at `position`, durably to the new file `path`. It uses the
// slot `to`.
Job copy_end_of_file(FileSlot from, std::uint64_t position, FileSlot to, std::string path);

}  // namespace glasslog::storage
