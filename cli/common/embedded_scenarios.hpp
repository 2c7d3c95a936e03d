#pragma once

// The lessons, exhibits and examples that the program carries, so that a copy of it is complete.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <span>
#include <string>
#include <string_view>

namespace glasslog::cli {

// A file below scenarios/ or docs/, such as "lessons/acks.scenario" or "examples/guests/till.py".
struct EmbeddedFile {
    std::string_view path;
    std::string_view text;
};

// The build generates these two. The digest changes with any path or text.
std::span<const EmbeddedFile> embedded_files();
std::string_view embedded_digest();

// Returns a directory with lessons/ and exhibits/, after writing the files that differ in it.
// They are files, because the window and error messages refer to lessons by their paths. The
// directory is in the user's cache, or in TMPDIR if the cache cannot be written.
Expected<std::string, IoError> unpack_scenarios();

}  // namespace glasslog::cli
