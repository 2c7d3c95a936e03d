#include "cli/sim/explore/breadth.hpp"

#include "core/runtime/rare_paths.hpp"
#include "sim/language/event_words.hpp"
#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

constexpr std::size_t listed_gaps_max = 3;

std::string mark_of(const runtime::RarePathKind& path) {
    return fmt::format("rare-path {}", path.name);
}

// The others only stand for their parts, or are checked on request.
bool is_checked_by_default(const sim::Property& property) {
    return *property.violated != '\0' && *property.not_promised == '\0';
}

}  // namespace

Counts generated_marks(const sim::RunReport& report, std::span<const trace::Event> events) {
    Counts marks;
    for (const std::string& word : sim::event_words_in(events))
        marks[word] = 1;
    for (const sim::FaultReport& fault : report.faults) {
        const auto* const forced = std::get_if<sim::ForceRarePath>(&fault.fault);
        if (forced == nullptr || fault.effects == 0 || forced->path < forced->first_named) continue;
        const auto row = static_cast<std::size_t>(forced->path - forced->first_named);
        marks[mark_of(runtime::rare_paths()[row])] = 1;
    }
    return marks;
}

void Breadth::add(const sim::fuzz::Features& features, const Counts& effects, const Counts& marks) {
    has_runs_ = true;
    for (const sim::fuzz::Feature feature : features)
        ++features_[std::string(kind_of(feature).name)];
    for (const sim::fuzz::FeaturePair& pair : sim::fuzz::pairs_among(features))
        pairs_.insert(pair);
    for (const auto& [name, count] : effects)
        effects_[name] += count;
    for (const auto& [name, count] : marks)
        marks_[name] += count;
}

void Breadth::Reach::note(std::string name, bool is_reached) {
    ++possible_count;
    if (!is_reached) missing.push_back(std::move(name));
}

std::vector<Breadth::Reach> Breadth::reaches(Properties properties) const {
    Reach pairs{"pairs", "pairs of features have met"};
    for (const sim::fuzz::FeaturePair& pair : sim::fuzz::pairs_among(sim::fuzz::all_features()))
        pairs.note(fmt::format("{} + {}", kind_of(pair.first).name, kind_of(pair.second).name),
                   pairs_.contains(pair));
    Reach faults{"faults", "kinds of faults have had an effect"};
    for (const sim::FaultKind& kind : sim::fault_kinds()) {
        if (kind.in_chaos != nullptr)
            faults.note(std::string(kind.name),
                        effects_.contains(std::string(reported_name(kind))));
    }
    Reach events{"events", "named events have happened"};
    for (const std::string& word : sim::event_words())
        events.note(word, marks_.contains(word));
    Reach paths{"rare_paths", "rare paths were taken"};
    for (const runtime::RarePathKind& path : runtime::rare_paths())
        paths.note(std::string(path.name), marks_.contains(mark_of(path)));
    Reach checked{"properties", "properties were exercised"};
    for (const sim::Property* const property : sim::properties_of(sim::Simulation::scenario)) {
        // No seed invents a guest, so a search that had to check one could never be complete.
        const bool is_about_guests =
            property->needs == sim::Need::guests || property->needs == sim::Need::last_guests;
        if (!is_checked_by_default(*property) || is_about_guests) continue;
        checked.note(std::string(property->name),
                     std::ranges::count(properties, property, &sim::PropertyResult::property) > 0);
    }
    return {pairs, faults, events, paths, checked};
}

std::string Breadth::progress() const {
    return fmt::format("{} of {} pairs of features met",
                       pairs_.size(),
                       sim::fuzz::pairs_among(sim::fuzz::all_features()).size());
}

std::string Breadth::text(Properties properties, sim::Detail detail) const {
    std::string text;
    for (Reach& reach : reaches(properties)) {
        const std::size_t gap_count = reach.missing.size();
        text += fmt::format("  {} of {} {}",
                            reach.possible_count - gap_count,
                            reach.possible_count,
                            reach.title);
        if (detail == sim::Detail::brief && gap_count > listed_gaps_max) {
            reach.missing.resize(listed_gaps_max);
            reach.missing.push_back(fmt::format("and {} others", gap_count - listed_gaps_max));
        }
        text += gap_count == 0 ? "\n" : fmt::format("; not {}\n", fmt::join(reach.missing, ", "));
    }
    if (detail == sim::Detail::brief) text += "  --properties prints these lists in full\n";
    return text;
}

Json Breadth::json(Properties properties) const {
    Json json{{"runs_by_feature", features_}};
    for (const Reach& reach : reaches(properties)) {
        json[reach.key] = {{"possible", reach.possible_count},
                           {"reached", reach.possible_count - reach.missing.size()},
                           {"missing", reach.missing}};
    }
    return json;
}

bool Breadth::is_complete(Properties properties) const {
    return std::ranges::all_of(reaches(properties),
                               [](const Reach& reach) { return reach.missing.empty(); });
}

}  // namespace glasslog::cli
