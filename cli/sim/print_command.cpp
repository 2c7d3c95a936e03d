// glasslog sim print: a scenario in its canonical form, as text or as JSON, and back from JSON.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/sim/scenario_file.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

// Returns an object such as {"keyword": "at", "arguments": ["1s"]}. A text in quotes becomes
// {"text": "…"}.
Json statement_of(sim::TokenReader& line) {
    Json statement{{"keyword", *line.take_word({})}, {"arguments", Json::array()}};
    while (!line.is_at_end()) {
        const sim::Token token = line.peek();
        if (token.kind == sim::TokenKind::text) {
            statement["arguments"].push_back({{"text", *line.take_text()}});
        } else {
            statement["arguments"].push_back(token.text);
            line.skip(token.text);
        }
    }
    return statement;
}

Json tree_of(const std::string& text) {
    Json tree = Json::array();
    for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
        end = text.find('\n', begin);
        sim::TokenReader line = *sim::TokenReader::split(text.substr(begin, end - begin), "", 1);
        if (line.is_empty()) continue;
        (line.is_indented() ? tree.back()["steps"] : tree).push_back(statement_of(line));
    }
    return tree;
}

// Throws if the statement has another shape.
std::string line_in(const Json& statement) {
    std::string line = statement.at("keyword");
    for (const Json& argument : statement.value("arguments", Json::array())) {
        line += argument.is_object()
                    ? fmt::format(" \"{}\"", argument.at("text").get<std::string>())
                    : " " + argument.get<std::string>();
    }
    return line + "\n";
}

Expected<sim::Scenario, InputError> read_tree(const std::string& path) try {
    const auto bytes = os::read_file(path, scenario_bytes_max);
    if (!bytes) return Unexpected{unreadable(bytes.error(), "a scenario as JSON")};
    // Copying a value recurses, so its depth must have a limit.
    const auto is_shallow = [](int depth, Json::parse_event_t, const Json&) { return depth < 8; };
    std::string text;
    for (const Json& statement : Json::parse(as_text(bytes->view()), is_shallow)) {
        text += line_in(statement);
        for (const Json& step : statement.value("steps", Json::array()))
            text += " " + line_in(step);
    }
    return sim::parse_scenario(text, path + ", statement");
} catch (const Json::exception& error) {
    return Unexpected{
        InputError{path, error.what(), "the output of glasslog sim print --json", {}}};
}

ExitCode run_print(const std::string& path, bool is_json) {
    const auto scenario =
        path.ends_with(".json") ? read_tree(path) : read_scenario(path, GuestPolicy::inert);
    if (!scenario) return complain("sim print", scenario.error());
    const std::string text = sim::print(*scenario);
    fmt::print("{}", is_json ? to_text(tree_of(text)) + "\n" : text);
    return ExitCode::done;
}

}  // namespace

void add_print_command(CLI::App& sim, Action& action) {
    CLI::App* command =
        sim.add_subcommand("print", "Check a scenario, and print it with its defaults");
    auto path = std::make_shared<std::string>();
    auto is_json = std::make_shared<bool>();
    command
        ->add_option("scenario", *path, "Scenario file, its JSON (*.json), or the name of a lesson")
        ->required();
    command->add_flag("--json", *is_json, "Print the tree of its statements as JSON");
    command->footer(
        "Examples:\n"
        "  glasslog sim print acks --json >acks.json\n"
        "  glasslog sim print acks.json >my.scenario");
    command->callback([=, &action] { action = [=] { return run_print(*path, *is_json); }; });
}

}  // namespace glasslog::cli
