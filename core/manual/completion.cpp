// All scripts work alike. They follow the typed words down the tree of commands. After an option
// that takes a value they offer its choices, or else files; otherwise they offer the options or the
// commands of that place.

#include "core/manual/manual.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::manual {
namespace {

// The result is one word for bash, zsh and fish, as long as the text has no backslash at its end.
std::string shell_word(std::string_view text) {
    std::string out = "'";
    for (const char c : text) {
        if (c == '\'')
            out += "'\\''";
        else
            out += c == '\n' ? ' ' : c;
    }
    return out + "'";
}

std::string quoted_paths(const Command& program, std::string_view separator) {
    std::vector<std::string> paths;
    for (const Command* const command : program.with_descendants())
        paths.push_back(shell_word(command->path));
    return fmt::format("{}", fmt::join(paths, separator));
}

// Returns the branches of a `case` on the path and the previous word, for options with a value.
std::string value_branches(const Command& program) {
    std::string out;
    for (const Command* const command : program.with_descendants()) {
        for (const Option& option : command->options) {
            if (option.value.empty() || option.names.empty()) continue;
            std::vector<std::string> patterns;
            for (const std::string& name : option.names)
                patterns.push_back(shell_word(command->path + " " + name));
            out += fmt::format("        {}) has_value=1 choices=({}) ;;\n",
                               fmt::join(patterns, "|"),
                               fmt::join(option.choices, " "));
        }
    }
    return out;
}

// Returns the branches of a `case` on the path. entry: formats a name and its description.
std::string word_branches(const Command& program,
                          std::string (*entry)(const std::string&, const std::string&)) {
    std::string out;
    for (const Command* const command : program.with_descendants()) {
        std::vector<std::string> flags;
        std::vector<std::string> names;
        for (const Option& option : command->options) {
            for (const std::string& name : option.names)
                flags.push_back(entry(name, option.about));
            for (std::size_t i = 0; option.names.empty() && i < option.choices.size(); ++i)
                names.push_back(entry(option.choices[i], option.about));
        }
        for (const Command& below : command->commands)
            names.push_back(entry(below.name(), below.about));
        out += fmt::format("        {}) flags=({}) names=({}) ;;\n",
                           shell_word(command->path),
                           fmt::join(flags, " "),
                           fmt::join(names, " "));
    }
    return out;
}

std::string bash_script(const Command& program) {
    const auto entry = [](const std::string& name, const std::string&) { return name; };
    return fmt::format(R"sh(# bash completion for {0}
_{0}() {{
    local typed=${{COMP_WORDS[COMP_CWORD]}} place={0} has_value='' choices=() flags=() names=() word
    for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
        case "$place $word" in {1}) place+=" $word" ;; esac
    done
    case "$place ${{COMP_WORDS[COMP_CWORD-1]}}" in
{2}    esac
    case "$place" in
{3}    esac
    if [ -z "$has_value" ]; then
        if [[ $typed == -* ]]; then choices=("${{flags[@]}}"); else choices=("${{names[@]}}"); fi
    fi
    mapfile -t COMPREPLY < <(compgen -W "${{choices[*]}}" -- "$typed")
}}
complete -o default -F _{0} {0}
)sh",
                       program.path,
                       quoted_paths(program, "|"),
                       value_branches(program),
                       word_branches(program, entry));
}

std::string zsh_script(const Command& program) {
    const auto entry = [](const std::string& name, const std::string& about) {
        return shell_word(name + ":" + about);
    };
    return fmt::format(R"sh(#compdef {0}
_{0}() {{
    local place={0} has_value='' word
    local -a choices flags names
    for word in "${{(@)words[2,CURRENT-1]}}"; do
        case "$place $word" in {1}) place+=" $word" ;; esac
    done
    case "$place $words[CURRENT-1]" in
{2}    esac
    case "$place" in
{3}    esac
    if [[ -z $has_value ]]; then
        if [[ $PREFIX == -* ]]; then choices=("$flags[@]"); else choices=("$names[@]"); fi
    fi
    if (( $#choices )); then _describe {0} choices; else _files; fi
}}
if [[ $funcstack[1] == _{0} ]]; then _{0} "$@"; else compdef _{0} {0}; fi
)sh",
                       program.path,
                       quoted_paths(program, "|"),
                       value_branches(program),
                       word_branches(program, entry));
}

std::string fish_arguments(const Option& option) {
    std::string out;
    for (const std::string& name : option.names)
        out += name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
    if (!option.names.empty() && !option.value.empty()) out += " -r";
    if (!option.choices.empty()) out += fmt::format(" -f -a '{}'", fmt::join(option.choices, " "));
    return out;
}

std::string fish_script(const Command& program) {
    std::string out = fmt::format(R"sh(# fish completion for {0}
function __{0}_is_at
    set -l place {0}
    for word in (commandline -opc)[2..]
        contains -- "$place $word" {1}; and set place "$place $word"
    end
    test "$place" = "$argv"
end
)sh",
                                  program.path,
                                  quoted_paths(program, " "));
    for (const Command* const command : program.with_descendants()) {
        const std::string start =
            fmt::format("complete -c {0} -n '__{0}_is_at {1}'", program.path, command->path);
        for (const Command& below : command->commands)
            out += fmt::format("{} -f -a {} -d {}\n", start, below.name(), shell_word(below.about));
        for (const Option& option : command->options) {
            const std::string arguments = fish_arguments(option);
            if (!arguments.empty())
                out += fmt::format("{}{} -d {}\n", start, arguments, shell_word(option.about));
        }
    }
    return out;
}

struct Shell {
    std::string_view name;
    std::string (*script)(const Command& program);
};

constexpr Shell shells[]{{"bash", bash_script}, {"zsh", zsh_script}, {"fish", fish_script}};

}  // namespace

std::vector<std::string> shell_names() {
    std::vector<std::string> names;
    for (const Shell& shell : shells)
        names.emplace_back(shell.name);
    return names;
}

std::optional<std::string> completion_script(const Command& program, std::string_view shell) {
    const auto found = std::ranges::find(shells, shell, &Shell::name);
    if (found == std::end(shells)) return std::nullopt;
    return found->script(program);
}

}  // namespace glasslog::manual
