// Writes docs/reference/mistakes.md from the catalogue of sim/mistakes.

#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "sim/mistakes/mistakes.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

constexpr const char* mistakes_introduction = R"(# Planted mistakes

A planted mistake is a known bug that the simulator switches on in the real code. It shows what a
rule of a protocol is for, and that the checks notice when the rule is broken. A real broker cannot
enable one.

The column *where* says how you can plant it:

- *scenario*: write the line `mistake NAME` in a [scenario](scenario-language.md).
- *direct MODEL*: run `glasslog sim direct MODEL --mistake NAME`, or write `mistake NAME` in a
  script of that model.

Many mistakes have an [exhibit](exhibits.md), a short run that shows the damage.

)";

}  // namespace

std::string mistakes_page() {
    std::string page = mistakes_introduction;
    for (const sim::MistakeGroup& group : sim::mistake_groups()) {
        std::vector<std::vector<std::string>> rows{{"name", "what goes wrong", "where", "source"}};
        for (const sim::Mistake& mistake : group.mistakes) {
            rows.push_back({markdown::code(mistake.name),
                            std::string(mistake.about),
                            sim::simulations_text(mistake.planted_in),
                            std::string(mistake.source)});
        }
        page += fmt::format("## {}\n\n{}", group.title, markdown::table(rows));
    }
    return page;
}

}  // namespace glasslog::cli
