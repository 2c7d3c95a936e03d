#pragma once

// Command-line options for the commands: the part of CLI11 that they need, under CLI11's names.
// Only options.cpp includes CLI11 itself, because every file that does takes six seconds to
// compile. Help texts are wrapped at 80 columns and end with the default value, if there is one.

#include "core/manual/manual.hpp"

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace glasslog::options {

// Limits the values of an option: to a range of whole numbers, or to a list of words.
struct Check {
    std::int64_t low = 0;
    std::int64_t high = INT64_MAX;
    std::vector<std::string> words = {};
};

inline Check Range(std::int64_t low, std::int64_t high) {
    return {.low = low, .high = high};
}

inline Check IsMember(std::initializer_list<const char*> words) {
    return {.words = {words.begin(), words.end()}};
}

inline const Check NonNegativeNumber{.low = 0};
inline const Check PositiveNumber{.low = 1};

class Option {
public:
    explicit Option(::CLI::Option* real) : real_(real) {}

    Option* required();

    // Shows the present value of the variable as the default in the help text.
    Option* capture_default_str();

    // For a vector: the word after the value is an argument, not another value.
    Option* one_value_each();

    // The two options cannot be used together.
    Option* excludes(Option* other);
    Option* excludes(const std::string& name);

    // This option can only be used together with the other.
    Option* needs(Option* other);

    Option* check(const Check& check);

private:
    ::CLI::Option* real_;
};

// A command, its options and its subcommands. The pointers that it returns are valid as long as the
// App for which parse() is called. Call parse(), get_name() and footer() as in CLI11.
class App {
public:
    App(const std::string& about, const std::string& name);
    explicit App(::CLI::App* real);
    App(const App&) = delete;
    App& operator=(const App&) = delete;
    ~App();

    // The help lists the commands that are added from now on under this heading.
    void begin_section(std::string heading);

    App* add_subcommand(const std::string& name, const std::string& about);
    App* add_option_group(const std::string& name);

    // names: as in CLI11, then a space and a placeholder for the value: "--config,-c FILE". A name
    // without dashes is a positional argument: "topic". T: a string, a number, or a vector or
    // optional of these; options.cpp lists the types.
    template <typename T>
    Option* add_option(const std::string& names, T& value, const std::string& about);

    // Calls `use` with the value in place of storing it.
    Option* add_text(const std::string& names,
                     const std::function<void(const std::string&)>& use,
                     const std::string& about);

    Option* add_flag(const std::string& names, bool& value, const std::string& about);

    App* footer(const std::string& text);
    App* callback(std::function<void()> call);
    App* require_subcommand(int count = 1);
    App* require_option(int least, int most);
    void set_version_flag(const std::string& names, const std::string& text);

    // If this command is chosen, parse() calls `complete` last, with its name without that of the
    // program. It may supply options. It returns false after it has printed an error.
    void on_parsed(std::function<bool(const std::string& name)> complete);

    // These take one name of an option, such as "--group". An unknown one is not given.
    bool has_option(const std::string& name) const;
    bool is_given(const std::string& name) const;
    bool is_given_as(const std::string& name, const std::string& value) const;

    // Gives the option a value, unless it or one that excludes it is given. A flag takes "true".
    // Returns why the value is invalid, or an empty text.
    std::string supply(const std::string& name, const std::string& value);

    std::string get_name() const;
    std::vector<const App*> commands() const;

    // Returns all that --help prints about this program and its commands, as values.
    manual::Command describe() const;

    // Returns {true, 0} if the callback of the chosen command has run. Otherwise help (0) or an
    // error was printed, and the second value is CLI11's exit code.
    std::pair<bool, int> parse(int argc, char** argv);

private:
    bool complete_chosen(const std::string& name);

    std::unique_ptr<::CLI::App> root_;
    ::CLI::App* real_;
    std::string heading_ = "Commands";
    std::function<bool(const std::string&)> complete_;
    std::vector<std::unique_ptr<App>> commands_;
    std::vector<std::unique_ptr<App>> groups_;
    std::vector<std::unique_ptr<Option>> options_;
};

}  // namespace glasslog::options
