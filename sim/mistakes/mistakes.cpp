#include "sim/mistakes/mistakes.hpp"

#include "core/base/check.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/base/text/wording.hpp"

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
    for (const MistakeGroup& group : mistake_groups()) {
        for (const Mistake& mistake : group.mistakes) {
            if (mistake.name == name) return &mistake;
        }
    }
    return nullptr;
}

Expected<const Mistake*, InputError> find_mistake(std::string_view name,
                                                  Simulation simulation,
                                                  std::string_view where) {
    const Mistake* const mistake = mistake_named(name);
    if (mistake != nullptr && mistake->fits(simulation)) return mistake;

    InputWording error{phrase("unknown mistake '%1'", name),
                       phrase("one that glasslog reference mistakes lists for '%1'",
                              simulations_text(only(simulation)))};
    if (mistake != nullptr) {
        error.what = phrase("the mistake '%1' cannot be planted here", name);
        error.hint = phrase("it is for '%1'", simulations_text(mistake->planted_in));
        return Unexpected{error.at(std::string(where))};
    }
    std::vector<std::string> names;
    for (const Mistake* const candidate : mistakes_of(simulation))
        names.emplace_back(candidate->name);
    error.hint = hint_at_word(nearest_word(std::string(name), names));
    return Unexpected{error.at(std::string(where))};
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
