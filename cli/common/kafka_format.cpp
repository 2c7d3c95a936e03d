#include "cli/common/kafka_format.hpp"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <cmath>

namespace glasslog::cli {

void add_kafka_format_flag(options::App& command, bool& is_kafka_format, const std::string& tool) {
    command.add_flag("--kafka-format",
                     is_kafka_format,
                     fmt::format("Print what {}.sh prints", tool));
}

std::string java_double_text(double number) {
    if (std::isnan(number)) return "NaN";
    if (std::isinf(number)) return number < 0 ? "-Infinity" : "Infinity";
    const double size = std::abs(number);
    const bool is_plain = size == 0 || (size >= 1e-3 && size < 1e7);
    std::array<char, 40> buffer{};
    const auto form = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
    const std::string text(
        buffer.data(),
        std::to_chars(buffer.data(), buffer.data() + buffer.size(), number, form).ptr);
    const std::size_t mark = text.find('e');
    std::string digits = text.substr(0, mark);
    if (digits.find('.') == digits.npos) digits += ".0";
    return is_plain ? digits : fmt::format("{}E{}", digits, std::stoi(text.substr(mark + 1)));
}

}  // namespace glasslog::cli
