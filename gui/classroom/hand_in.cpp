#include "gui/classroom/hand_in.hpp"

#include "gui/model/faults.hpp"
#include "gui/model/objects.hpp"
#include "gui/model/roles.hpp"
#include "gui/model/text/sentences.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

bool is_number(std::string_view text) {
    return !text.empty() && text.size() <= 9 && text.find_first_not_of("0123456789") == text.npos;
}

bool is_same_step(const Act& one, const Act& other) {
    return one.step == other.step && one.label == other.label;
}

// In the table of faults, the nodes are the second and the fourth word.
bool is_fault_step(const SharedRun& run, const std::string& step) {
    const std::vector<std::string> words = split(step, ' ');
    const auto node_at = [&](std::size_t index) {
        return index < words.size() && run.nodes.contains(words[index]) ? words[index] : "";
    };
    if (words.size() > 1 && node_at(1) == node_at(3)) return false;
    return std::ranges::any_of(faults(), [&](const Fault& fault) {
        return fault.step(node_at(1), node_at(3)) == step;
    });
}

bool may_follow(const SharedRun& run, const std::vector<Act>& before, const Act& act) {
    const auto has_label = [&](const std::string& label) {
        return !label.empty() && std::ranges::count(before, label, &Act::label) > 0;
    };
    const bool is_in_order = before.empty() || act.time >= before.back().time;
    if (!is_in_order || has_label(act.label)) return false;
    if (std::ranges::any_of(run.origin.acts,
                            [&](const Act& of_teacher) { return is_same_step(act, of_teacher); }))
        return true;
    if (!act.label.empty())
        return act.label.starts_with('f') && is_number(act.label.substr(1)) &&
               is_lasting(act.step) && is_fault_step(run, act.step);
    return has_label(act.healed_label()) || is_fault_step(run, act.step) ||
           run.settings.contains(act.step);
}

// Reads a line such as "branch at 3201ms crash b1". It comes from a phone that we do not trust, so
// unlike origin_of() this accepts only the form that scenario_text() writes.
std::optional<Act> act_in(const std::string& line) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < 4 || words[0] != "branch" || words[1] != "at") return std::nullopt;
    const std::string& time = words[2];
    if (!time.ends_with("ms") || !is_number(time.substr(0, time.size() - 2))) return std::nullopt;
    return act_of(*parse_time(time), join({words.begin() + 3, words.end()}, " "));
}

std::optional<HandIn> read_branch(const SharedRun& run, const std::vector<std::string>& lines) {
    std::vector<Act> acts;
    for (const std::string& line : lines) {
        const std::optional<Act> act = act_in(line);
        if (!act || act->time > run.end || !may_follow(run, acts, *act)) return std::nullopt;
        acts.push_back(*act);
    }
    const auto [own, dropped] =
        std::ranges::mismatch(acts, run.origin.acts, [](const Act& one, const Act& other) {
            return one.time == other.time && is_same_step(one, other);
        });
    if (own == acts.end()) return std::nullopt;
    const Instant from =
        dropped == run.origin.acts.end() ? own->time : std::min(own->time, dropped->time);
    std::vector<std::string> steps;
    for (const Act& act : std::span(own, acts.end()))
        steps.push_back(short_time_text(act.time) + " " + act.step);
    return HandIn{.base = scenario_text(run.origin),
                  .origin = {.from = from, .scenario = run.origin.scenario, .acts = acts},
                  .name = join(steps, ", ")};
}

// The first line is "change p1 acks=all". The acts of the teacher are not kept.
std::optional<HandIn> read_change(SharedRun run, const std::vector<std::string>& lines) {
    std::vector<std::string> words = split(lines.front(), ' ');
    words.front() = "offer";
    const auto is_it = [&](const std::string& line) { return split(line, ' ') == words; };
    if (std::ranges::none_of(split(run.origin.scenario, '\n'), is_it)) return std::nullopt;
    const std::string change = join({words.begin() + 1, words.end()}, " ");
    HandIn hand_in{.base = scenario_text(run.origin),
                   .origin = {.scenario = with_change(run.origin.scenario, change)},
                   .name = change,
                   .is_change = true};
    if (lines.size() == 1) return hand_in;
    run.origin.acts.clear();
    const auto branch = read_branch(run, {lines.begin() + 1, lines.end()});
    if (!branch) return std::nullopt;
    hand_in.origin.acts = branch->origin.acts;
    hand_in.name += ", " + branch->name;
    return hand_in;
}

}  // namespace

SharedRun shared_run_of(const Branch& branch) {
    if (!branch.run().is_simulation()) return {};
    SharedRun shared{.origin = branch.origin(), .end = branch.run().head().end};
    const trace::Snapshot all = branch.run().all();
    const auto add_settings = [&](const std::string& id) {
        for (const std::string& step : setting_steps(all, id))
            shared.settings.insert(step);
    };
    for (const auto& [id, node] : *all.nodes) {
        if (!is_hidden(*node)) shared.nodes.insert(node->name);
        add_settings(node_id(id));
    }
    for (const auto& [partition, replicas] : all.replicas_by_partition())
        add_settings(log_id(partition));
    return shared;
}

std::optional<HandIn> read_hand_in(const SharedRun& run, const std::vector<std::string>& lines) {
    if (lines.empty() || lines.size() > hand_in_lines_max) return std::nullopt;
    return lines.front().starts_with("change ") ? read_change(run, lines) : read_branch(run, lines);
}

}  // namespace glasslog::gui
