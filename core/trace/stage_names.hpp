#pragma once

// What a node without an `actor` line is called, on the stage and in the sentences of a lesson.

#include "core/base/text/parse.hpp"
#include "core/base/text/phrase.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::trace {

// The simulator narrates without the window's catalogs, so the Portuguese pattern is here, too.
struct NumberedName {
    std::string_view prefix;
    std::string_view en;
    std::string_view pt;
};

inline constexpr std::array numbered_names{
    NumberedName{"b", tr_later("Broker %1"), "Broker %1"},
    NumberedName{"c", tr_later("Controller %1"), "Controlador %1"},
    NumberedName{"z", tr_later("ZooKeeper %1"), "ZooKeeper %1"},
    NumberedName{"consumer-", tr_later("consumer %1"), "consumidor %1"},
    NumberedName{"producer-", tr_later("producer %1"), "produtor %1"}};

struct StageName {
    Phrase en;
    Phrase pt;
};

// "b2" is "Broker 2". Returns nothing for a name that is not a known prefix and a number.
inline std::optional<StageName> default_stage_name(std::string_view name) {
    for (const auto& [prefix, en, pt] : numbered_names) {
        if (!name.starts_with(prefix)) continue;
        if (const auto number = parse_number<std::uint32_t>(name.substr(prefix.size())))
            return StageName{phrase(en, *number), phrase(pt, *number)};
    }
    return std::nullopt;
}

}  // namespace glasslog::trace
