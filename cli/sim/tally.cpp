#include "cli/sim/tally.hpp"

#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

std::vector<sim::PropertyResult> property_results_in(const Json& json) {
    std::vector<sim::PropertyResult> results;
    for (const sim::Property* const property : sim::properties_of(sim::Simulation::scenario)) {
        const auto entry = json.find(property->name);
        if (entry == json.end()) continue;
        const auto standing = std::ranges::find(sim::standing_names, entry->value("standing", ""));
        if (standing == sim::standing_names.end()) continue;
        results.push_back(
            {.property = property,
             .standing = static_cast<sim::Standing>(standing - sim::standing_names.begin()),
             .comparisons = entry->value("comparisons", std::int64_t{0}),
             .reason = entry->value("reason", ""),
             .is_named = entry->value("is_named", false),
             .is_sum = entry->value("is_sum", false),
             .subjects = entry->value("subjects", sim::SubjectCounts())});
    }
    return results;
}

sim::ChaosCounts chaos_counts_in(const Json& json) {
    sim::ChaosCounts counts;
    json.at("injected").get_to(counts.injected);
    for (const auto& kind : json.at("skipped").items()) {
        for (const sim::SkipWords& words : sim::skip_words) {
            const auto count = kind.value().find(words.name);
            if (count != kind.value().end()) count->get_to(counts.skipped[kind.key()][words.skip]);
        }
    }
    return counts;
}

}  // namespace

Tally Tally::of(const Json& report) {
    Tally tally;
    if (report.contains("properties")) tally.properties = property_results_in(report["properties"]);
    if (report.contains("chaos")) tally.chaos = chaos_counts_in(report["chaos"]);
    tally.runs_without_promises = report.value("runs_without_promises", std::int64_t{0});
    return tally;
}

void Tally::write_to(Json& report) const {
    report["properties"] = Json::parse(sim::properties_json(properties));
    report["chaos"] = Json::parse(sim::chaos_json(chaos));
    if (runs_without_promises > 0) report["runs_without_promises"] = runs_without_promises;
}

void Tally::add(const Tally& other) {
    sim::add_results(properties, other.properties);
    chaos.add(other.chaos);
    runs_without_promises += other.runs_without_promises;
}

void Tally::add_run(Tally run, std::uint64_t seed) {
    sim::count_as_run(run.properties, seed);
    add(run);
}

std::string Tally::text(sim::Detail detail) const {
    std::string text = sim::properties_text(properties, detail) + sim::chaos_text(chaos);
    if (runs_without_promises > 0) {
        text += fmt::format("  wild runs, which have left Kafka's promises: {}\n",
                            runs_without_promises);
    }
    return text;
}

std::string Tally::inconclusive_text() const {
    std::string text;
    for (const sim::PropertyResult& result : properties) {
        if (result.is_untested())
            text += fmt::format("  inconclusive: no seed exercised {}\n", result.untested_name());
    }
    for (const auto& [line, count] : chaos.injected) {
        if (count == 0)
            text += fmt::format(
                "  inconclusive: the line 'chaos {}' never struck; see why faults were skipped, "
                "use more --seeds, or make it likelier\n",
                line);
    }
    return text;
}

}  // namespace glasslog::cli
