#pragma once

// A direct simulation runs state machines alone, without bytes, files or a scheduler. Every event
// is a command, so a run is a list of commands, which can be printed, replayed and shortened:
//
//   seed --> Explorer --> Script --> shrink() --> Script <--> text
//               |            |
//               +-> World <--+ replay()
//
// Explorer (explorer.hpp), Script (script.hpp) and shrink() (shrink.hpp) work for any model. This
// header says what a model supplies. The folders raft, partitions and zookeeper each have one.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/mistakes/mistakes.hpp"
#include "sim/specification/catalogue.hpp"

#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace glasslog::sim::direct {

// What a caller fixes for a random run. The rest is drawn from the seed.
struct ExploreOptions {
    std::vector<const Mistake*> planted = {};
    PropertySet watched = {};
    std::optional<std::size_t> strategy = {};  // in Model::strategies; by default they take turns
    std::optional<int> voters = {};            // Only the model of Raft has voters.
};

// One way to choose faults. A model has several, because none of them finds all bugs.
struct StrategyKind {
    std::string_view name;
    std::string_view about;
};

// How often one kind of fault or command has changed the world in a run.
struct EffectCount {
    std::string_view name;
    std::uint64_t count = 0;
    bool is_planned = false;  // If it is planned and never has an effect, it has tested nothing.
};

// What the shrinker tries with a number in the header of a script.
enum class Shrinking : std::uint8_t { keep, lower, reset };

// A number in the header of a script, such as `brokers 3`. Consecutive fields with the same name
// share a line: `nodes 3 0 0`.
template <typename Options>
struct HeaderField {
    std::string_view name;
    std::uint64_t min = 0;
    std::uint64_t max = 0;
    Shrinking shrinking = Shrinking::keep;
    std::uint64_t (*get)(const Options&) = nullptr;
    void (*set)(Options&, std::uint64_t) = nullptr;

    // Returns the field for an integer member of Options.
    template <auto member>
    static constexpr HeaderField of(std::string_view word,
                                    std::uint64_t least,
                                    std::uint64_t most,
                                    Shrinking how = Shrinking::keep) {
        const auto read = [](const Options& options) {
            return static_cast<std::uint64_t>(options.*member);
        };
        const auto write = [](Options& options, std::uint64_t value) {
            options.*member = static_cast<std::remove_cvref_t<decltype(options.*member)>>(value);
        };
        return {word, least, most, how, read, write};
    }
};

// Returns a variant of a command that is easier to read, or the command itself.
template <typename Command>
using Simplification = Command (*)(Command);

// What a model supplies, as types and static members of one struct. In addition:
//
// - `text(command)` prints a command as parse_command() reads it.
// - `Plan plan(const ExploreOptions&, std::size_t strategy, std::uint64_t seed)` draws all that is
//   fixed before a random run begins, including its member `world` of the type Options.
// - `std::vector<EffectCount> drive(const Plan&, Explorer<Model>&)` then chooses the commands.
template <typename M>
concept Model = requires(typename M::Options options,
                         typename M::World world,
                         typename M::Command command,
                         std::string_view line) {
    { M::name } -> std::convertible_to<std::string_view>;
    { M::simulation } -> std::convertible_to<Simulation>;
    { M::strategies } -> std::convertible_to<std::span<const StrategyKind>>;

    // Options describe a world at its start. flaw_of() says why no such world exists, or is "".
    { options.rules } -> std::convertible_to<PlantedRules>;
    { options.watched } -> std::convertible_to<PropertySet>;
    { M::header() } -> std::same_as<std::span<const HeaderField<typename M::Options>>>;
    { M::flaw_of(options) } -> std::same_as<std::string>;

    // A world changes only by commands, and checks its properties after every step. If apply()
    // returns false, the world must be unchanged: such commands are left out of scripts.
    requires std::constructible_from<typename M::World, const typename M::Options&>;
    { world.apply(command) } -> std::same_as<bool>;
    { world.finding() } -> std::convertible_to<std::optional<Finding>>;
    { world.steps() } -> std::same_as<std::uint64_t>;
    { world.digest() } -> std::same_as<std::uint64_t>;
    { M::describe(world) } -> std::same_as<std::string>;  // an indented line for each machine

    // The second argument is the place of the line, for errors.
    { M::parse_command(line, line) } -> std::same_as<Expected<typename M::Command, InputError>>;
    { M::simplifications() } -> std::same_as<std::span<const Simplification<typename M::Command>>>;
};

}  // namespace glasslog::sim::direct
