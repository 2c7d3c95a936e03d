#include "sim/direct/names.hpp"

#include "core/base/text/nearest_word.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace glasslog::sim::direct {

InputError unknown_name(std::string_view kind,
                        std::string_view name,
                        const std::vector<std::string>& known,
                        std::string_view where) {
    const std::string meant = nearest_word(std::string(name), known);
    return {.where = std::string(where),
            .what = fmt::format("unknown {} '{}'", kind, name),
            .expected = fmt::format("one of {}", fmt::join(known, ", ")),
            .hint = meant.empty() ? "" : fmt::format("did you mean '{}'?", meant)};
}

Expected<const Property*, InputError> find_checked_property(std::string_view name,
                                                            Simulation simulation,
                                                            std::string_view where) {
    if (const Property* const found = find_property(name, simulation)) return found;
    return Unexpected{unknown_name("property", name, property_names(simulation), where)};
}

}  // namespace glasslog::sim::direct
