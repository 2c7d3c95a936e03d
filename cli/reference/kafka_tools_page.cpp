// docs/reference/kafka-tools.md, from the tables in cli/kafka/tools.

#include "cli/common/client_settings.hpp"
#include "cli/kafka/tools/running.hpp"
#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

constexpr const char* kafka_tools_introduction = R"(# Kafka's tools

Under each of these names, with or without `.sh`, `glasslog` takes the options of Kafka's tool and
prints what it prints. The image and the archive have links with these names. Elsewhere, write the
name as the first word: `glasslog kafka-topics --list`.

Each tool runs a [command of Glasslog](commands.md). An empty cell means that the option needs no
counterpart, or that its meaning depends on the other options. A name without dashes is a property
of the reader or the formatter of lines.

## Client settings

These tools and Glasslog's own commands take the same settings from `--command-config` and
`--command-property`: those for [TLS and SASL](../how-to/secure.md), and the ones below. An option
overrides its setting. A warning names each setting that has no effect on the command.

)";

std::string client_settings_table() {
    std::vector<std::vector<std::string>> rows{{"Setting", "Option", "For"}};
    for (const ClientSetting& one : client_settings()) {
        rows.push_back(
            {markdown::code(fmt::format("{}{}{}", one.key, one.on.empty() ? "" : "=", one.on)),
             markdown::code(one.option),
             one.roles.produces   ? "producers"
             : one.roles.consumes ? "consumers"
                                  : "all commands"});
    }
    return markdown::table(rows);
}

std::string spelling_table(std::span<const kafka::Spelling> spellings) {
    if (spellings.empty()) return {};
    std::vector<std::vector<std::string>> rows{{"Kafka", "Glasslog"}};
    for (const auto& row : kafka::spelling_rows(spellings))
        rows.push_back({markdown::code(row.front()), markdown::code(row.back())});
    return markdown::table(rows);
}

}  // namespace

std::string kafka_tools_page() {
    std::string page = kafka_tools_introduction + client_settings_table();
    page += "## Connecting\n\n" + spelling_table(kafka::all_tools().front().spellings);
    for (const kafka::Tool& tool : kafka::all_tools()) {
        page += fmt::format("## {}\n\n", tool.name);
        if (tool.forms.empty())
            page += fmt::format("It only tells you to use `{}`.\n\n", tool.replacement);
        for (const kafka::Form& form : tool.forms) {
            const std::string_view chosen_by = form.chosen_by.substr(0, form.chosen_by.find(' '));
            page += fmt::format("{} runs `glasslog {}`.\n\n{}",
                                chosen_by.empty() ? "It" : markdown::code(chosen_by),
                                form.command,
                                spelling_table(form.spellings));
        }
    }
    return page;
}

}  // namespace glasslog::cli
