#include "cli/common/messages.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

std::string counted(std::uint64_t count, std::string_view noun) {
    const char* const plural = noun.ends_with("ch") ? "es" : "s";
    return fmt::format("{} {}{}", count, noun, count == 1 ? "" : plural);
}

InputError unreadable(const IoError& error, const std::string& expected) {
    return InputError{error.subject, error.reason(), expected, {}};
}

ExitCode complain(const std::string& command, const InputError& error) {
    return complain(command, error.text());
}

ExitCode complain(const std::string& command, const std::string& text) {
    fmt::print(stderr, "glasslog {}: {}\n", command, text);
    return ExitCode::unusable;
}

}  // namespace glasslog::cli
