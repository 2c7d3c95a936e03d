#include "sim/run/spoken_name.hpp"

#include "core/trace/stage_names.hpp"

#include <algorithm>

namespace glasslog::sim {

SpokenName spoken_name(const Scenario& scenario, const std::string& name) {
    if (!scenario.stage) return {name, name};
    const auto actor = std::ranges::find(scenario.actors, name, &Actor::name);
    if (actor != scenario.actors.end())
        return {actor->en, actor->pt.empty() ? actor->en : actor->pt};
    if (const auto numbered = trace::default_stage_name(name))
        return {numbered->en.text(), numbered->pt.text()};
    return {name, name};
}

}  // namespace glasslog::sim
