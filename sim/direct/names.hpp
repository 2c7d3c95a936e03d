#pragma once

// Looks up the names that users write in scripts and flags. `where` is their place, for errors.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/specification/catalogue.hpp"

#include <iterator>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::direct {

// Returns "unknown KIND 'NAME'", with the list of known names and the most similar one.
InputError unknown_name(std::string_view kind,
                        std::string_view name,
                        const std::vector<std::string>& known,
                        std::string_view where);

// Returns the index of the row of a table with this name. `kind` is a word for the rows.
Expected<std::size_t, InputError> find_row(const auto& rows,
                                           std::string_view kind,
                                           std::string_view name,
                                           std::string_view where) {
    for (std::size_t at = 0; at < std::size(rows); ++at) {
        if (rows[at].name == name) return at;
    }
    std::vector<std::string> known;
    for (const auto& row : rows)
        known.emplace_back(row.name);
    return Unexpected{unknown_name(kind, name, known, where)};
}

// Returns true if row i of a table of commands is the one for verb i.
constexpr bool is_indexed_by_verb(const auto& rows) {
    for (std::size_t at = 0; at < std::size(rows); ++at) {
        if (static_cast<std::size_t>(rows[at].verb) != at) return false;
    }
    return true;
}

Expected<const Property*, InputError> find_checked_property(std::string_view name,
                                                            Simulation simulation,
                                                            std::string_view where);

}  // namespace glasslog::sim::direct
