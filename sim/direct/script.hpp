#pragma once

// Script: a run of a direct simulation as text. scenarios/exhibits has examples for each model.
//
//   # Comments say why the run goes wrong.
//   brokers 3                     the header describes the world; see Model::header()
//   mistake hw-truncation-loss    plants a mistake; can be repeated
//   watch acked-records-kept      checks only this property; can be repeated; default: all
//   expect acked-records-kept     the property that the run must violate, or `holds`
//   produce 1                     one command per line
//   fetch 2

#include "core/base/text/parse.hpp"
#include "sim/direct/model.hpp"
#include "sim/direct/names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::direct {

template <Model M>
struct Script {
    std::vector<std::string> comments;  // whole lines
    typename M::Options world;
    std::vector<const Mistake*> planted;
    const Property* expected = nullptr;  // nullptr: all watched properties must hold
    std::vector<typename M::Command> commands;

    void plant(const Mistake& mistake) {
        mistake.plant(world.rules);
        planted.push_back(&mistake);
    }
};

// A finished run. Its script has only the commands that had an effect, and expects what has
// happened, so replaying it gives the same result again.
template <Model M>
struct Outcome {
    Script<M> script;
    std::optional<Finding> finding;
    std::uint64_t steps = 0;   // calls of the machines
    std::uint64_t digest = 0;  // a hash of all steps, which is equal for equal runs
};

// Returns the outcome of a run in which the script's commands have led to this world.
template <Model M>
Outcome<M> outcome_of(Script<M> script, const typename M::World& world) {
    std::optional<Finding> finding = world.finding();
    script.expected = finding ? finding->property : nullptr;
    return {std::move(script), std::move(finding), world.steps(), world.digest()};
}

// Applies the commands to a new world, up to the first violation.
template <Model M>
Outcome<M> replay(Script<M> script) {
    typename M::World world(script.world);
    for (const auto& command : std::exchange(script.commands, {})) {
        if (world.finding()) break;
        if (world.apply(command)) script.commands.push_back(command);
    }
    return outcome_of(std::move(script), world);
}

// Prints what parse_script() reads. The header is complete, so the text does not rely on defaults.
template <Model M>
std::string text(const Script<M>& script) {
    std::string out;
    for (const std::string& comment : script.comments)
        out += comment + "\n";
    std::string_view line_name;
    for (const auto& field : M::header()) {
        const bool continues_line = std::exchange(line_name, field.name) == field.name;
        if (continues_line) out.pop_back();
        out += fmt::format("{} {}\n", continues_line ? "" : field.name, field.get(script.world));
    }
    for (const Mistake* const mistake : script.planted)
        out += fmt::format("mistake {}\n", mistake->name);
    for (const Property* const watched : script.world.watched.listed())
        out += fmt::format("watch {}\n", watched->name);
    if (script.expected != nullptr) out += fmt::format("expect {}\n", script.expected->name);
    for (const auto& command : script.commands)
        out += text(command) + "\n";
    return out;
}

// Reads a script line by line, for parse_script().
template <Model M>
class ScriptReader {
public:
    Expected<void, InputError> take(std::string_view line, std::string where) {
        where_ = std::move(where);
        const std::vector<std::string_view> words = split_list(line, ' ');
        if (words.empty()) return {};
        if (line.starts_with('#')) {
            script_.comments.emplace_back(line);
            return {};
        }
        const std::string_view first = words.front();
        const std::string_view rest = trim(trim(line).substr(first.size()));
        if (first == "mistake") return take_mistake(rest);
        if (first == "watch") return take_watched(rest);
        if (first == "expect") return take_expected(rest);
        if (std::ranges::count(M::header(), first, &Field::name) > 0) return take_header(words);
        script_.commands.push_back(TRY(M::parse_command(line, where_)));
        return {};
    }

    Script<M> finish() && { return std::move(script_); }

private:
    using Field = HeaderField<typename M::Options>;

    Expected<void, InputError> take_mistake(std::string_view name) {
        const Mistake* const mistake = TRY(find_mistake(name, M::simulation, where_));
        script_.plant(*mistake);
        return {};
    }

    Expected<void, InputError> take_watched(std::string_view name) {
        const Property* const watched = TRY(find_checked_property(name, M::simulation, where_));
        script_.world.watched.watch(*watched);
        return {};
    }

    Expected<void, InputError> take_expected(std::string_view name) {
        if (name == "holds") return {};
        script_.expected = TRY(find_checked_property(name, M::simulation, where_));
        return {};
    }

    Expected<void, InputError> take_header(std::span<const std::string_view> words) {
        std::size_t next = 1;
        for (const Field& field : M::header()) {
            if (field.name != words.front()) continue;
            TRY(take_number(field, next < words.size() ? words[next] : ""));
            ++next;
        }
        if (next >= words.size()) return {};
        return refuse(fmt::format("unexpected word '{}'", words[next]), "the end of the line");
    }

    Expected<void, InputError> take_number(const Field& field, std::string_view word) {
        std::optional<std::uint64_t> value = parse_number<std::uint64_t>(word);
        if (field.max == 1 && (word == "yes" || word == "no")) value = word == "yes" ? 1U : 0U;
        if (!value || *value < field.min || *value > field.max) {
            return refuse(fmt::format("invalid value '{}' for '{}'", word, field.name),
                          fmt::format("a number from {} to {}", field.min, field.max));
        }
        field.set(script_.world, *value);
        return {};
    }

    Unexpected<InputError> refuse(std::string what, std::string expected) const {
        return Unexpected{InputError{where_, std::move(what), std::move(expected), {}}};
    }

    Script<M> script_;
    std::string where_;
};

// Errors name the file and the line.
template <Model M>
Expected<Script<M>, InputError> parse_script(std::string_view lines, std::string_view file) {
    ScriptReader<M> reader;
    for (std::size_t number = 1; !lines.empty(); ++number) {
        const std::size_t end = std::min(lines.find('\n'), lines.size());
        TRY(reader.take(lines.substr(0, end), fmt::format("{}:{}", file, number)));
        lines.remove_prefix(std::min(end + 1, lines.size()));
    }
    Script<M> script = std::move(reader).finish();
    std::string flaw = M::flaw_of(script.world);
    if (!flaw.empty()) return Unexpected{InputError{std::string(file), std::move(flaw), {}, {}}};
    return script;
}

}  // namespace glasslog::sim::direct
