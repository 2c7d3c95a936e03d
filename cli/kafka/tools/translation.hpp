#pragma once

// Translates the command line of one of Kafka's tools to commands of Glasslog. It follows tables
// (tools.hpp), from which the help, the reference page and the hints of our own commands derive
// too.

#include "cli/common/commands.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli::kafka {

// What follows an option.
enum class Takes : std::uint8_t {
    nothing,
    value,
    optional_value,
    property,  // KEY=VALUE: looked up in the same table, or passed on if it is a client setting
    file,      // the path of a file with such properties
};

// As Spelling::ours, it makes the tool accept the option with a warning.
inline constexpr std::string_view no_effect = "(no effect)";

// An option such as "--topic", or a property such as "key.separator" or "print.key=true".
struct Spelling {
    std::string_view names;  // separated by spaces, the newest first
    Takes takes = Takes::nothing;
    std::string_view ours = {};  // words, where "{}" is the value; empty if it needs none

    // Converts the value, or refuses it. If `ours` has no "{}", an empty result drops the option.
    Expected<std::string, InputError> (*convert)(const std::string& value) = nullptr;
};

// What a command line of Kafka's tool does.
struct Translation {
    std::vector<Words> commands;
    std::string closing = {};               // a line that is printed when all have succeeded
    std::vector<std::string> ignored = {};  // options and properties without effect
    bool is_daemon = false;
};

struct Call;

// One thing that a tool does, such as `kafka-topics --create`.
struct Form {
    std::string_view
        chosen_by;  // words, of which one selects this form; empty for a tool's only form
    std::string_view command;  // ours
    std::span<const Spelling> spellings = {};
    std::string_view habits = {};  // options of ours with which the command behaves as Kafka's tool
    bool takes_other_words = false;

    // Replaces by_table() where options depend on each other.
    Expected<Translation, InputError> (*compose)(Call call) = nullptr;
};

struct Tool {
    std::string_view name;  // without ".sh"
    std::span<const Form> forms;
    std::span<const Spelling> spellings = {};  // for all its forms
    std::string_view replacement = {};         // what to run instead of a tool without forms
};

// A command line that has been read.
struct Call {
    struct Option {
        const Spelling* spelling;
        std::string value;
    };

    const Tool* tool = nullptr;
    const Form* form = nullptr;
    std::vector<Option> options = {};
    std::map<std::string, std::string> properties = {};
    Words misplaced_keys = {};  // They were given to the wrong one of client and formatter.
    Words other_words = {};
    bool is_hint = false;

    // Returns the values of the option with this first name, in their order.
    std::vector<std::string> values(std::string_view name) const;

    bool has(std::string_view name) const { return !values(name).empty(); }
};

// The words of `ours`, or of another text without quotes.
Words words_of(std::string_view text);

// Returns one command, with the words of each option and property.
Expected<Translation, InputError> by_table(const Call& call);

// `words` follow the name of the tool. Blocks while it reads a file of properties.
Expected<Translation, InputError> translate(const Tool& tool, const Words& words);

// Returns the command line that was meant, if `words` follow the name of one of our commands and
// mix its options with those of this tool. Otherwise it returns an empty text.
std::string meant_line(const Tool& tool, const Words& words);

}  // namespace glasslog::cli::kafka
