#include "cli/common/options.hpp"

#include "core/base/text/nearest_word.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string_view>

namespace glasslog::options {
namespace {

constexpr std::size_t left_width = 30;
constexpr std::size_t line_width = 80;

// --- values -------------------------------------------------------------------------------------

// Why the text is not allowed; empty when it is.
std::string problem(const Check& check, const std::string& text) {
    if (!check.words.empty()) {
        if (std::ranges::count(check.words, text) > 0) return {};
        return fmt::format("'{}' is not one of {}", text, fmt::join(check.words, ", "));
    }
    std::int64_t number = 0;
    const bool is_number = ::CLI::detail::lexical_cast(text, number);
    if (is_number && number >= check.low && number <= check.high) return {};
    if (check.high == INT64_MAX)
        return fmt::format("'{}' is not a number from {} on", text, check.low);
    return fmt::format("'{}' is not a number from {} to {}", text, check.low, check.high);
}

// CLI11 takes an empty text for 0 or for a missing option, so a variable that is not set would
// choose something else than was meant. It also reads 010 as 8. Returns the problem, if any.
std::string make_decimal(std::string& text) {
    if (text.empty()) return "'' is not a valid number";
    const std::size_t first = text.starts_with('-') ? 1 : 0;
    if (text.size() > first && text.find_first_not_of("0123456789", first) == text.npos)
        text.erase(first, std::min(text.find_first_not_of('0', first), text.size() - 1) - first);
    return {};
}

template <typename T>
constexpr bool holds_text =
    std::is_constructible_v<T, std::string> || std::is_same_v<T, std::vector<std::string>>;

// "TOPIC,--topic" for "topic,--topic". Errors then name an argument as the help does. Since version
// 2.4, CLI11 also refuses an argument "group" beside an option "--group", and no command would run.
std::string with_capital_argument(std::string names) {
    if (names.starts_with('-')) return names;
    std::transform(names.begin(), std::ranges::find(names, ','), names.begin(), [](char c) {
        return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    });
    return names;
}

// --- help ---------------------------------------------------------------------------------------

// "  left      text", the text wrapped and indented; on a line below when `left` is long.
std::string entry(const std::string& left, std::string_view text) {
    std::string out = "  " + left;
    if (text.empty()) return out + "\n";
    std::size_t column = out.size();
    if (column + 2 > left_width) {
        out += '\n';
        column = 0;
    }
    out.append(left_width - column, ' ');
    column = left_width;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(' '), text.size());
        if (column > left_width && column + 1 + end > line_width) {
            out += '\n' + std::string(left_width, ' ');
            column = left_width;
        }
        if (column > left_width) {
            out += ' ';
            ++column;
        }
        out += text.substr(0, end);
        column += end;
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return out + "\n";
}

std::string about_with_default(const ::CLI::Option& option) {
    if (option.get_default_str().empty()) return option.get_description();
    return fmt::format("{} (default: {})", option.get_description(), option.get_default_str());
}

// Option::check() keeps the words that an option allows as the name of its type.
std::vector<std::string> choices_of(const ::CLI::Option& option) {
    std::vector<std::string> words = ::CLI::detail::split(option.get_type_name(), '|');
    if (words.size() < 2) words.clear();
    return words;
}

manual::Option described_option(const ::CLI::Option& option) {
    manual::Option described{.value = option.get_option_text(),
                             .about = about_with_default(option),
                             .choices = choices_of(option)};
    if (option.get_positional()) {
        const std::string name = option.get_name(true, false);
        described.value = option.get_required() ? name : "[" + name + "]";
        if (option.get_items_expected_max() > 1) described.value += "...";
        return described;
    }
    described.names = ::CLI::detail::split(option.get_name(false, true), ',');
    if (described.value.empty() && option.get_items_expected_max() > 0) described.value = "VALUE";
    return described;
}

// CLI11 keeps a group of options as a command without a name.
manual::Command described_command(const ::CLI::App& app, const std::string& path) {
    manual::Command command{.path = path,
                            .about = app.get_description(),
                            .notes = app.get_footer()};
    for (const ::CLI::Option* option : app.get_options())
        command.options.push_back(described_option(*option));
    for (const ::CLI::App* below : app.get_subcommands([](const ::CLI::App*) { return true; })) {
        if (!below->get_name().empty()) {
            command.commands.push_back(described_command(*below, path + " " + below->get_name()));
            continue;
        }
        for (const ::CLI::Option* option : below->get_options()) {
            if (option != below->get_help_ptr())
                command.options.push_back(described_option(*option));
        }
    }
    return command;
}

class HelpFormatter final : public ::CLI::Formatter {
public:
    HelpFormatter() {
        label("Positionals", "Arguments");
        label("SUBCOMMAND", "COMMAND");
    }

    std::string make_description(const ::CLI::App* app) const override {
        return app->get_description() + "\n\n";
    }

    // An option that is also an argument is listed as an argument only.
    std::string make_option(const ::CLI::Option* option, bool is_positional) const override {
        if (!is_positional && option->get_positional()) return {};
        return entry(make_option_name(option, is_positional) + make_option_opts(option),
                     about_with_default(*option));
    }

    std::string make_option_name(const ::CLI::Option* option, bool is_positional) const override {
        if (is_positional) return option->get_name(true, false);
        return ::CLI::detail::find_and_replace(option->get_name(false, true), ",", ", ");
    }

    std::string make_option_opts(const ::CLI::Option* option) const override {
        return option->get_option_text().empty() ? "" : " " + option->get_option_text();
    }

    std::string make_subcommand(const ::CLI::App* command) const override {
        return entry(command->get_name(), command->get_description());
    }

    // An option group.
    std::string make_expanded(const ::CLI::App* group) const override {
        const ::CLI::Option* const help = group->get_help_ptr();  // listed above
        return make_group(group->get_group(), false, group->get_options([help](const auto* option) {
            return option != help;
        }));
    }
};

// --- errors -------------------------------------------------------------------------------------

// "glasslog topic create": the command that the words up to the error have named.
std::string path_of(const ::CLI::App* command) {
    std::string path = command->get_name();
    for (auto chosen = command->get_subcommands(); !chosen.empty();
         chosen = chosen.front()->get_subcommands()) {
        path += " " + chosen.front()->get_name();
    }
    return path;
}

const ::CLI::App* chosen_command(const ::CLI::App* root) {
    const ::CLI::App* command = root;
    while (!command->get_subcommands().empty())
        command = command->get_subcommands().front();
    return command;
}

std::string with_dashes(std::string text) {
    std::ranges::replace(text, '_', '-');
    return text;
}

// "--isolation-level read_committed" for read_committed or --read-committed; else empty.
std::string option_with_value(const ::CLI::App* command, const std::string& word) {
    const std::string bare = word.substr(std::min(word.find_first_not_of('-'), word.size()));
    for (const ::CLI::Option* one : command->get_options()) {
        const std::vector<std::string> values = choices_of(*one);
        const auto found = std::ranges::find(values, with_dashes(bare), with_dashes);
        if (found != values.end() && !one->get_lnames().empty())
            return fmt::format("--{} {}", one->get_lnames().front(), *found);
    }
    return {};
}

// The first option that begins with the word, else the most similar one; or empty.
std::string similar_option(const ::CLI::App* command, const std::string& word) {
    std::vector<std::string> known;
    for (const ::CLI::Option* one : command->get_options()) {
        for (const std::string& name : one->get_lnames())
            known.push_back("--" + name);
    }
    const auto longer =
        std::ranges::find_if(known, [&](const auto& name) { return name.starts_with(word + '-'); });
    return longer != known.end() ? *longer : nearest_word(word, known);
}

// "unknown option --kye; did you mean --key?" or "unexpected argument x". Empty if the error is not
// about words that the command does not have.
std::string unknown_word(const ::CLI::App* root, const ::CLI::Error& error) {
    const bool lacks_command = std::string_view(error.what()).starts_with("A subcommand");
    const std::vector<std::string> words = root->remaining(true);
    // CLI11 replaces the name of this error by that of the command.
    const bool is_extra = error.get_exit_code() == static_cast<int>(::CLI::ExitCodes::ExtrasError);
    if (words.empty() || (!lacks_command && !is_extra)) return {};
    const auto option =
        std::ranges::find_if(words, [](const auto& word) { return word.starts_with('-'); });
    const bool is_option = option != words.end();
    const std::string word = is_option ? option->substr(0, option->find('=')) : words.front();
    std::string meant = option_with_value(chosen_command(root), word);
    if (meant.empty() && is_option) meant = similar_option(chosen_command(root), word);
    if (meant == word) return fmt::format("{} must come after the command", word);
    return fmt::format("{} {}{}",
                       is_option ? "unknown option" : "unexpected argument",
                       word,
                       meant.empty() ? "" : fmt::format("; did you mean {}?", meant));
}

// "TOPIC is required" for an argument, which CLI11 may call "--topic".
std::string missing_argument(const ::CLI::App* root, const ::CLI::Error& error) {
    const std::string text = error.what();
    const std::size_t end = text.find(" is required");
    if (end == std::string::npos) return {};
    const ::CLI::Option* option = chosen_command(root)->get_option_no_throw(text.substr(0, end));
    if (option == nullptr || !option->get_positional()) return {};
    return option->get_name(true, false) + " is required";
}

// CLI11's message, with its less common phrases replaced.
std::string message_of(const ::CLI::Error& error) {
    std::string text = error.what();
    const std::string_view unconverted = "Could not convert: ";
    const std::size_t equals = text.find(" = ");
    if (text.starts_with(unconverted) && equals != std::string::npos) {
        return fmt::format("{}: '{}' is not a valid number",
                           text.substr(unconverted.size(), equals - unconverted.size()),
                           text.substr(equals + 3));
    }
    // "--nodes: 1 required INT missing"
    if (text.ends_with(" missing") && text.find(": 1 required ") != std::string::npos)
        return text.substr(0, text.find(':')) + " needs a value";
    // "--focus: At Most 1 required but received 2"
    if (text.find(": At Most 1 required") != std::string::npos)
        return text.substr(0, text.find(':')) + " can be given only once";
    const std::pair<std::string_view, std::string_view> phrases[] = {
        {"A subcommand is required", "a command is required"},
        {"Requires at most 1 options be given from ", "use only one of "},
        {" excludes ", " cannot be used with "}};
    for (const auto& [phrase, better] : phrases) {
        const std::size_t at = text.find(phrase);
        if (at != std::string::npos) text.replace(at, phrase.size(), better);
    }
    return text;
}

std::string failure_text(const ::CLI::App* root, const ::CLI::Error& error) {
    const std::string path = path_of(root);
    std::string text = unknown_word(root, error);
    if (text.empty()) text = missing_argument(root, error);
    if (text.empty()) text = message_of(error);
    return fmt::format("{0}: {1}\nRun '{0} --help' for usage.\n", path, text);
}

}  // namespace

// --- options ------------------------------------------------------------------------------------

Option* Option::required() {
    real_->required();
    return this;
}

Option* Option::capture_default_str() {
    real_->capture_default_str();
    return this;
}

Option* Option::one_value_each() {
    real_->allow_extra_args(false);
    return this;
}

Option* Option::excludes(Option* other) {
    real_->excludes(other->real_);
    return this;
}

Option* Option::excludes(const std::string& name) {
    real_->excludes(name);
    return this;
}

Option* Option::needs(Option* other) {
    real_->needs(other->real_);
    return this;
}

Option* Option::check(const Check& check) {
    real_->check([check](const std::string& text) { return problem(check, text); });
    // This is for choices_of(). The help does not show the names of types.
    if (!check.words.empty()) real_->type_name(fmt::format("{}", fmt::join(check.words, "|")));
    return this;
}

// --- commands -----------------------------------------------------------------------------------

App::App(const std::string& about, const std::string& name)
    : root_(std::make_unique<::CLI::App>(about, name)), real_(root_.get()) {
    real_->formatter(std::make_shared<HelpFormatter>());
    real_->failure_message(failure_text);
    real_->set_help_flag("-h,--help", "Print this help and exit");
}

App::App(::CLI::App* real) : real_(real) {}

App::~App() = default;

void App::begin_section(std::string heading) {
    heading_ = std::move(heading);
}

App* App::add_subcommand(const std::string& name, const std::string& about) {
    ::CLI::App* command = real_->add_subcommand(name, about)->group(heading_);
    return commands_.emplace_back(std::make_unique<App>(command)).get();
}

App* App::add_option_group(const std::string& name) {
    return groups_.emplace_back(std::make_unique<App>(real_->add_option_group(name))).get();
}

template <typename T>
Option* App::add_option(const std::string& names, T& value, const std::string& about) {
    const std::size_t space = std::min(names.find(' '), names.size());
    ::CLI::Option* added =
        real_->add_option(with_capital_argument(names.substr(0, space)), value, about);
    if (!holds_text<T>) added->transform(::CLI::Validator(make_decimal, ""));
    if (space < names.size()) added->option_text(names.substr(space + 1));
    return options_.emplace_back(std::make_unique<Option>(added)).get();
}

using Text = const std::string&;
template Option* App::add_option(Text, std::string&, Text);
template Option* App::add_option(Text, int&, Text);
template Option* App::add_option(Text, std::int16_t&, Text);
template Option* App::add_option(Text, std::int64_t&, Text);
template Option* App::add_option(Text, std::uint64_t&, Text);
template Option* App::add_option(Text, std::vector<std::string>&, Text);
template Option* App::add_option(Text, std::vector<int>&, Text);
template Option* App::add_option(Text, std::optional<std::string>&, Text);
template Option* App::add_option(Text, std::optional<int>&, Text);
template Option* App::add_option(Text, std::optional<std::int16_t>&, Text);
template Option* App::add_option(Text, std::optional<std::int64_t>&, Text);
template Option* App::add_option(Text, std::optional<std::uint64_t>&, Text);

Option* App::add_text(const std::string& names,
                      const std::function<void(const std::string&)>& use,
                      const std::string& about) {
    const std::size_t space = std::min(names.find(' '), names.size());
    ::CLI::Option* added =
        real_->add_option_function<std::string>(with_capital_argument(names.substr(0, space)),
                                                use,
                                                about);
    if (space < names.size()) added->option_text(names.substr(space + 1));
    return options_.emplace_back(std::make_unique<Option>(added)).get();
}

Option* App::add_flag(const std::string& names, bool& value, const std::string& about) {
    return options_.emplace_back(std::make_unique<Option>(real_->add_flag(names, value, about)))
        .get();
}

App* App::footer(const std::string& text) {
    real_->footer(text);
    return this;
}

App* App::callback(std::function<void()> call) {
    real_->callback(std::move(call));
    return this;
}

App* App::require_subcommand(int count) {
    real_->require_subcommand(count);
    return this;
}

App* App::require_option(int least, int most) {
    real_->require_option(static_cast<std::size_t>(least), static_cast<std::size_t>(most));
    return this;
}

void App::set_version_flag(const std::string& names, const std::string& text) {
    real_->set_version_flag(names, text, "Print the version and exit");
}

void App::on_parsed(std::function<bool(const std::string&)> complete) {
    complete_ = std::move(complete);
}

bool App::has_option(const std::string& name) const {
    return real_->get_option_no_throw(name) != nullptr;
}

bool App::is_given(const std::string& name) const {
    return has_option(name) && real_->count(name) > 0;
}

bool App::is_given_as(const std::string& name, const std::string& value) const {
    return is_given(name) && real_->get_option(name)->results().back() == value;
}

std::string App::supply(const std::string& name, const std::string& value) {
    ::CLI::Option* const option = real_->get_option(name);
    const auto has_value = [](const ::CLI::Option* one) { return one->count() > 0; };
    if (has_value(option) || std::ranges::any_of(option->get_excludes(), has_value)) return {};
    try {
        option->add_result(value)->run_callback();
        return {};
    } catch (const ::CLI::Error& error) {
        return message_of(error);
    }
}

bool App::complete_chosen(const std::string& name) {
    if (complete_ && !complete_(name)) return false;
    return std::ranges::all_of(commands_, [&name](const auto& below) {
        return !below->real_->parsed() ||
               below->complete_chosen(name + (name.empty() ? "" : " ") + below->get_name());
    });
}

std::string App::get_name() const {
    return real_->get_name();
}

std::vector<const App*> App::commands() const {
    std::vector<const App*> all;
    for (const auto& command : commands_)
        all.push_back(command.get());
    return all;
}

manual::Command App::describe() const {
    return described_command(*real_, get_name());
}

std::pair<bool, int> App::parse(int argc, char** argv) {
    try {
        real_->parse(argc, argv);
        if (complete_chosen({})) return {true, 0};
        return {false, static_cast<int>(::CLI::ExitCodes::ValidationError)};
    } catch (const ::CLI::ParseError& error) {
        return {false, real_->exit(error)};
    }
}

}  // namespace glasslog::options
