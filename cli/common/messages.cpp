#include "cli/common/messages.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::cli {

std::string counted(std::uint64_t count, std::string_view noun) {
    const char* const plural = noun.ends_with("ch") ? "es" : "s";
    return fmt::format("{} {}{}", count, noun, count == 1 ? "" : plural);
}

std::string word_list(std::string_view label, const std::vector<std::string>& words) {
    constexpr std::size_t columns_max = 80;
    const std::string indent = label.empty() ? " " : "   ";
    std::string line = label.empty() ? indent : fmt::format("  {}:", label);
    std::string lines;
    for (const std::string& word : words) {
        if (line.size() + 1 + word.size() > columns_max)
            lines += '\n' + std::exchange(line, indent);
        line += ' ' + word;
    }
    return lines + '\n' + line;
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
