// Writes docs/reference/properties.md from the catalogue of sim/specification.

#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace glasslog::cli {
namespace {

constexpr const char* properties_introduction = R"(# Properties

A property is something that must hold in a simulation. The column *where* says how you can use it:

- *scenario*: every run of a [scenario](scenario-language.md) checks it, if it applies.
  [Verdicts](verdicts.md) explains `always NAME`, `expect violation NAME` and `waive NAME`.
- *raft*, *partitions*, *zookeeper*: `glasslog sim direct MODEL` checks all properties of its model.
  `--watch NAME`, or `watch NAME` in a script, selects some.

A name in the column *part of* demands several properties at once: `always replication-sound`.

)";

std::string simulations_cell(const sim::Property& property) {
    using sim::Simulation;
    std::vector<const char*> names;
    for (const auto& [simulation, name] : {std::pair{Simulation::scenario, "scenario"},
                                           std::pair{Simulation::raft, "raft"},
                                           std::pair{Simulation::partitions, "partitions"},
                                           std::pair{Simulation::zookeeper, "zookeeper"}}) {
        if (property.is_checked_in(simulation)) names.push_back(name);
    }
    return fmt::format("{}", fmt::join(names, ", "));
}

std::vector<std::string> property_row(const sim::Property& property) {
    std::string statement = property.statement;
    if (*property.source != '\0') statement += fmt::format(" ({})", property.source);
    return {markdown::code(property.name),
            std::move(statement),
            simulations_cell(property),
            property.part_of == nullptr ? "" : markdown::code(property.part_of->name)};
}

}  // namespace

std::string properties_page() {
    std::string page = properties_introduction;
    for (const sim::PropertySubject* const subject : sim::property_subjects()) {
        std::vector<std::vector<std::string>> rows{{"name", "what must hold", "where", "part of"}};
        for (const sim::Property* const property : subject->properties)
            rows.push_back(property_row(*property));
        page += fmt::format("## {}\n\n{}\n\n{}",
                            subject->title,
                            subject->introduction,
                            markdown::table(rows));
    }
    return page;
}

}  // namespace glasslog::cli
