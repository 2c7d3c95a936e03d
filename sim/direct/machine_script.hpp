#pragma once

// Scripts of the simulations of partitions and of ZooKeeper: a header that describes the world,
// then one command per line. This file parses, prints, replays and shrinks them.
//
// `Sim` names the types and tables of one simulation; partitions::Simulation is an example.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/text/parse.hpp"
#include "sim/direct/script_lines.hpp"
#include "sim/mistakes/mistakes.hpp"
#include "sim/world/drop_chunks.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim::direct {

// A number in the header of a script. is_count: the shrinker lowers it; it resets the others.
template <typename WorldOptions>
struct Setting {
    std::string_view name;
    int WorldOptions::*field;
    int min;
    int max;
    bool is_count;
};

template <typename Sim>
struct MachineScript {
    std::vector<std::string> comments;
    typename Sim::WorldOptions world;
    std::vector<const Mistake*> planted;      // also in world.rules
    bool is_expected = false;                 // there is an `expect` line
    std::optional<const Property*> expected;  // nothing: `expect holds`
    std::vector<typename Sim::Command> commands;
};

// The result of a replay.
template <typename Sim>
struct MachineReplay {
    std::optional<typename Sim::Finding> finding;
    std::uint64_t steps = 0;
    std::uint64_t digest = 0;
    std::vector<typename Sim::Command> applied;  // the commands that had an effect
};

template <typename Sim>
struct MachineShrunk {
    MachineScript<Sim> script;
    std::uint64_t replays = 0;
    bool is_minimal = false;  // false: replays_max was reached first
};

template <typename Sim>
std::string script_text(const MachineScript<Sim>& script) {
    std::string out;
    for (const std::string& comment : script.comments)
        out += comment + "\n";
    for (const auto& setting : Sim::settings)
        out += fmt::format("{} {}\n", setting.name, script.world.*setting.field);
    return out + rules_and_commands(script);
}

template <typename Sim>
MachineReplay<Sim> replay_commands(const typename Sim::WorldOptions& options,
                                   const std::vector<typename Sim::Command>& commands) {
    typename Sim::World world(options);
    MachineReplay<Sim> result;
    for (const auto& command : commands) {
        if (world.finding()) break;
        if (world.apply(command)) result.applied.push_back(command);
    }
    result.finding = world.finding();
    result.steps = world.steps();
    result.digest = world.digest();
    return result;
}

// The script of a random run.
template <typename Sim>
MachineScript<Sim> script_of_run(const typename Sim::RunReport& report,
                                 std::vector<const Mistake*> planted) {
    MachineScript<Sim> script;
    script.world = report.world;
    script.planted = std::move(planted);
    script.commands = report.commands;
    script.is_expected = report.finding.has_value();
    if (report.finding) script.expected = report.finding->property;
    return script;
}

// Parses the lines of a script.
template <typename Sim>
class ScriptReader {
public:
    explicit ScriptReader(std::string_view name) : name_(name) {}

    Expected<MachineScript<Sim>, InputError> read(std::string_view text) && {
        while (!text.empty()) {
            const std::size_t end = std::min(text.find('\n'), text.size());
            TRY(take(text.substr(0, end)));
            text.remove_prefix(std::min(end + 1, text.size()));
        }
        return std::move(script_);
    }

private:
    Expected<void, InputError> take(std::string_view line) {
        where_ = fmt::format("{}:{}", name_, ++number_);
        if (line.starts_with('#')) {
            script_.comments.emplace_back(line);
            return {};
        }
        if (line.find_first_not_of(' ') == std::string_view::npos) return {};
        const std::size_t space = std::min(line.find(' '), line.size());
        const std::string_view first = line.substr(0, space);
        const std::string_view rest = line.substr(std::min(space + 1, line.size()));
        for (const auto& setting : Sim::settings) {
            if (setting.name == first) return take_number(setting, rest);
        }
        if (first == "mistake" || first == "rule") return take_rule(rest);
        if (first == "watch") return take_watched(rest);
        if (first == "expect") return take_expected(rest);
        script_.commands.push_back(TRY(Sim::parse_command(line, where_)));
        return {};
    }

    Unexpected<InputError> refuse(std::string what, std::string expected) const {
        return Unexpected{InputError{.where = where_,
                                     .what = std::move(what),
                                     .expected = std::move(expected),
                                     .hint = {}}};
    }

    Expected<void, InputError> take_number(const Setting<typename Sim::WorldOptions>& setting,
                                           std::string_view text) {
        const auto value = parse_number<int>(text);
        if (value && setting.min <= *value && *value <= setting.max) {
            script_.world.*setting.field = *value;
            return {};
        }
        return refuse(fmt::format("invalid value '{}' for '{}'", text, setting.name),
                      fmt::format("a number from {} to {}", setting.min, setting.max));
    }

    Expected<void, InputError> take_rule(std::string_view text) {
        const auto* const mistake = TRY(find_mistake(text, Sim::site, where_));
        mistake->plant(script_.world.rules);
        script_.planted.push_back(mistake);
        return {};
    }

    Expected<const Property*, InputError> property(std::string_view text) const {
        if (const auto found = find_property(text, Sim::simulation)) return found;
        return refuse(fmt::format("unknown property '{}'", text),
                      "a name from docs/reference/properties.md");
    }

    Expected<void, InputError> take_watched(std::string_view text) {
        script_.world.watched.watch(*TRY(property(text)));
        return {};
    }

    Expected<void, InputError> take_expected(std::string_view text) {
        script_.is_expected = true;
        if (text != "holds") script_.expected = TRY(property(text));
        return {};
    }

    MachineScript<Sim> script_;
    std::string name_;
    std::string where_;
    std::size_t number_ = 0;
};

// Removes commands and nodes from a run that breaks script.expected, until it is one-minimal.
template <typename Sim>
class ScriptShrinker {
public:
    using Script = MachineScript<Sim>;

    ScriptShrinker(Script script, std::uint64_t replays_max)
        : best_(std::move(script)), replays_max_(replays_max) {}

    MachineShrunk<Sim> run() {
        attempt(best_);
        bool is_smaller = true;
        while (is_smaller && replays_ < replays_max_) {
            is_smaller = drop_chunks(
                [this] { return best_.commands.size(); },
                [this](std::size_t begin, std::size_t count) { return drop(begin, count); });
            is_smaller |= simplify_world();
            is_smaller |= simplify_numbers();
        }
        return {std::move(best_), replays_, replays_ < replays_max_};
    }

private:
    // Keeps the candidate if it breaks the same property.
    bool attempt(Script candidate) {
        if (replays_ >= replays_max_) return false;
        ++replays_;
        auto result = replay_commands<Sim>(candidate.world, candidate.commands);
        if (!result.finding || result.finding->property != candidate.expected) return false;
        candidate.commands = std::move(result.applied);
        best_ = std::move(candidate);
        return true;
    }

    bool drop(std::size_t begin, std::size_t count) {
        Script candidate = best_;
        const auto first = candidate.commands.begin() + static_cast<std::ptrdiff_t>(begin);
        candidate.commands.erase(first, first + static_cast<std::ptrdiff_t>(count));
        return attempt(std::move(candidate));
    }

    // Fewer nodes, and the usual settings.
    bool simplify_world() {
        bool is_simpler = false;
        const typename Sim::WorldOptions usual;
        for (const auto& setting : Sim::settings) {
            const int value = best_.world.*setting.field;
            const int simpler = setting.is_count ? value - 1 : usual.*setting.field;
            const bool is_possible = simpler >= setting.min && simpler != value;
            Script candidate = best_;
            candidate.world.*setting.field = simpler;
            if (!is_possible || !Sim::is_possible(candidate.world)) continue;
            is_simpler |= attempt(std::move(candidate));
        }
        return is_simpler;
    }

    bool simplify_numbers() {
        bool is_simpler = false;
        for (std::size_t i = 0; i < best_.commands.size(); ++i) {
            if (!Sim::has_optional_count(best_.commands[i])) continue;
            Script candidate = best_;
            candidate.commands[i].count = 0;
            is_simpler |= attempt(std::move(candidate));
        }
        return is_simpler;
    }

    Script best_;
    std::uint64_t replays_max_;
    std::uint64_t replays_ = 0;
};

}  // namespace glasslog::sim::direct
