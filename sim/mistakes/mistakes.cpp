#include "sim/mistakes/mistakes.hpp"

#include "core/base/check.hpp"
#include "core/base/text/nearest_word.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {

std::string simulations_text(Simulations simulations) {
    constexpr std::pair<Simulations, const char*> words[]{{in_scenarios, "scenario"},
                                                          {in_raft, "direct raft"},
                                                          {in_partitions, "direct partitions"},
                                                          {in_zookeeper, "direct zookeeper"}};
    std::string text;
    for (const auto& [one, word] : words) {
        if ((simulations & one) == 0) continue;
        text += text.empty() ? "" : ", ";
        text += word;
    }
    return text;
}

std::vector<const Mistake*> mistakes_of(Simulation simulation) {
    std::vector<const Mistake*> found;
    for (const MistakeGroup& group : mistake_groups()) {
        for (const Mistake& mistake : group.mistakes) {
            if (mistake.fits(simulation)) found.push_back(&mistake);
        }
    }
    return found;
}

const Mistake* mistake_named(std::string_view name) {
    if (name.empty()) return nullptr;  // It would match an unused alias.
    for (const MistakeGroup& group : mistake_groups()) {
        for (const Mistake& mistake : group.mistakes) {
            if (mistake.name == name || std::ranges::count(mistake.aliases, name) > 0)
                return &mistake;
        }
    }
    return nullptr;
}

Expected<const Mistake*, InputError> find_mistake(std::string_view name,
                                                  Simulation simulation,
                                                  std::string_view where) {
    const Mistake* const mistake = mistake_named(name);
    if (mistake != nullptr && mistake->fits(simulation)) return mistake;

    InputError error{.where = std::string(where),
                     .what = fmt::format("unknown mistake '{}'", name),
                     .expected = fmt::format("one that glasslog reference mistakes lists for '{}'",
                                             simulations_text(only(simulation))),
                     .hint = {}};
    if (mistake != nullptr) {
        error.what = fmt::format("the mistake '{}' cannot be planted here", name);
        error.hint = fmt::format("it is for '{}'", simulations_text(mistake->planted_in));
        return Unexpected{std::move(error)};
    }
    std::vector<std::string> names;
    for (const Mistake* const candidate : mistakes_of(simulation))
        names.emplace_back(candidate->name);
    const std::string meant = nearest_word(std::string(name), names);
    if (!meant.empty()) error.hint = fmt::format("did you mean '{}'?", meant);
    return Unexpected{std::move(error)};
}

PlantedRules rules_with(std::string_view name) {
    PlantedRules rules;
    if (name.empty()) return rules;
    const Mistake* const mistake = mistake_named(name);
    CHECK(mistake != nullptr, "there is no mistake '{}'", name);
    mistake->plant(rules);
    return rules;
}

}  // namespace glasslog::sim
