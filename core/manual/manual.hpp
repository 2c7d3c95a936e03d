#pragma once

// Manual pages and shell completion, written from the declarations that --help prints.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::manual {

// An option, or an argument if it has no names.
struct Option {
    std::vector<std::string> names;  // with their dashes: "-c", "--config"
    std::string value;               // the placeholder, such as "FILE"; empty for a flag
    std::string about;
    std::vector<std::string> choices = {};  // the values that are allowed, if they are few

    // Returns "-c, --config FILE", or "FILE" for an argument.
    std::string label() const;
};

// A program, or one of its commands.
struct Command {
    std::string path;  // the words that call it: "glasslog topic create"
    std::string about;
    std::string notes;  // examples and exit codes; lines that begin with a space are commands
    std::vector<Option> options;
    std::vector<Command> commands = {};

    // Returns the last word of the path.
    std::string name() const { return path.substr(path.rfind(' ') + 1); }

    // Returns "glasslog topic create [OPTIONS] TOPIC".
    std::string usage() const;

    // Returns this command and all below it, each before its own commands.
    std::vector<const Command*> with_descendants() const;
};

// Returns "glasslog-topic" for the command "glasslog topic".
std::string page_name(const Command& command);

// Returns a page of section 1 in the format of man(7). The page of a program lists its commands,
// and the page of a command also describes all commands below it.
std::string man_page(const Command& command, std::string_view version);

// Returns the names of the shells that completion_script() supports.
std::vector<std::string> shell_names();

// Returns a script that completes commands, options and their values, or nothing for an unknown
// shell. The script does not run the program.
std::optional<std::string> completion_script(const Command& program, std::string_view shell);

}  // namespace glasslog::manual
