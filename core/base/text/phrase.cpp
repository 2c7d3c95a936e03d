#include "core/base/text/phrase.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog {

// It makes one pass, because an argument may contain "%2" itself.
std::string fill_pattern(std::string_view pattern, std::span<const std::string> arguments) {
    std::string out;
    for (std::size_t i = 0; i < pattern.size(); ++i) {
        const int number = pattern[i] == '%' && i + 1 < pattern.size() ? pattern[i + 1] - '0' : 0;
        if (number >= 1 && number <= 9 && number <= std::ssize(arguments)) {
            out += arguments[static_cast<std::size_t>(number - 1)];
            ++i;
        } else {
            out += pattern[i];
        }
    }
    return out;
}

std::string Phrase::packed() const {
    std::string out;
    std::ranges::replace_copy(pattern, std::back_inserter(out), '\t', ' ');
    for (const std::string& argument : arguments) {
        out += '\t';
        std::ranges::replace_copy(argument, std::back_inserter(out), '\t', ' ');
    }
    return out;
}

Phrase Phrase::unpack(std::string_view packed) {
    std::size_t end = packed.find('\t');
    Phrase unpacked{std::string(packed.substr(0, end)), {}};
    while (end != std::string_view::npos) {
        packed.remove_prefix(end + 1);
        end = packed.find('\t');
        unpacked.arguments.emplace_back(packed.substr(0, end));
    }
    return unpacked;
}

}  // namespace glasslog
