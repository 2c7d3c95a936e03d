#include "sim/run/seed_range.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

namespace glasslog::sim {

Expected<SeedRange, InputError> parse_seeds(std::string_view text) {
    if (const std::size_t dots = text.find(".."); dots != std::string_view::npos) {
        const auto low = parse_number<std::uint64_t>(text.substr(0, dots));
        const auto high = parse_number<std::uint64_t>(text.substr(dots + 2));
        if (low && high && *low <= *high) return SeedRange{*low, *high};
    } else if (const auto count = parse_number<std::uint64_t>(text)) {
        if (*count > 0) return SeedRange{1, *count};
    }
    return Unexpected{InputError{"--seeds",
                                 fmt::format("'{}' is neither a count nor a range", text),
                                 "N or A..B, for example 1000 or 501..1000",
                                 {}}};
}

}  // namespace glasslog::sim
