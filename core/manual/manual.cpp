#include "core/manual/manual.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::manual {
namespace {

// Without the escapes, roff would print the dashes of options as hyphens that cannot be pasted, and
// take a line that begins with a period for a request.
std::string roff_line(std::string_view text) {
    std::string out = text.starts_with('.') ? "\\&" : "";
    for (const char c : text) {
        if (c == '\\') {
            out += "\\e";
        } else if (c == '-') {
            out += "\\-";
        } else if (c == '\'') {
            out += "\\(aq";
        } else {
            out += c == '\n' ? ' ' : c;
        }
    }
    return out + "\n";
}

// Indented lines keep their layout, and the others are filled.
std::string roff_notes(std::string_view notes) {
    std::string out;
    bool is_in_example = false;
    while (!notes.empty()) {
        const std::string_view line = notes.substr(0, notes.find('\n'));
        notes.remove_prefix(std::min(line.size() + 1, notes.size()));
        if (is_in_example != line.starts_with(' ')) out += is_in_example ? ".EE\n.PP\n" : ".EX\n";
        is_in_example = line.starts_with(' ');
        if (!line.empty())
            out += roff_line(line);
        else if (!out.ends_with(".PP\n"))
            out += ".PP\n";
    }
    return is_in_example ? out + ".EE\n" : out;
}

std::string roff_entry(const std::string& label, const std::string& about) {
    return ".TP\n.B " + roff_line(label) + roff_line(about);
}

std::string roff_options(const Command& command) {
    std::string out;
    for (const Option& option : command.options)
        out += roff_entry(option.label(), option.about);
    return out;
}

}  // namespace

std::string Option::label() const {
    const char* const gap = names.empty() || value.empty() ? "" : " ";
    return fmt::format("{}{}{}", fmt::join(names, ", "), gap, value);
}

std::string Command::usage() const {
    std::string text = path + " [OPTIONS]";
    for (const Option& option : options) {
        if (option.names.empty()) text += " " + option.value;
    }
    return commands.empty() ? text : text + " COMMAND";
}

std::vector<const Command*> Command::with_descendants() const {
    std::vector<const Command*> all{this};
    for (const Command& command : commands) {
        const std::vector<const Command*> below = command.with_descendants();
        all.insert(all.end(), below.begin(), below.end());
    }
    return all;
}

std::string page_name(const Command& command) {
    std::string name = command.path;
    std::ranges::replace(name, ' ', '-');
    return name;
}

std::string man_page(const Command& command, std::string_view version) {
    const bool is_program = command.path == command.name();
    std::string out = fmt::format(".TH {} 1 \"\" \"Glasslog {}\"\n", page_name(command), version);
    out += ".SH NAME\n" + roff_line(page_name(command) + " - " + command.about);
    out += ".SH SYNOPSIS\n.B " + roff_line(command.usage());
    out += ".SH OPTIONS\n" + roff_options(command);
    if (!command.commands.empty()) out += ".SH COMMANDS\n";
    if (is_program) {
        for (const Command& below : command.commands)
            out += roff_entry(page_name(below) + "(1)", below.about);
    } else {
        for (const Command* const below : command.with_descendants()) {
            if (below == &command) continue;
            out += ".SS " + roff_line(below->usage()) + roff_line(below->about);
            out += roff_options(*below);
            if (!below->notes.empty()) out += ".PP\n" + roff_notes(below->notes);
        }
    }
    if (!command.notes.empty()) out += ".SH NOTES\n" + roff_notes(command.notes);
    if (command.path != "glasslog") out += ".SH SEE ALSO\n.BR glasslog (1)\n";
    return out;
}

}  // namespace glasslog::manual
