#include "cli/reference/pages.hpp"
#include "cli/sim/exhibits/matrix.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

namespace glasslog::cli {
namespace {

constexpr const char* exhibits_introduction = R"(# Exhibits

Each exhibit is a known bug of a distributed log, or a legal setting that loses data. Its file shows
it with as few steps as we could find, and passes when it is corrected.

    glasslog sim exhibits run unclean-election              # the steps, and what breaks
    glasslog sim exhibits run unclean-election --corrected  # the same steps without the bug
    glasslog sim exhibits run unclean-election --window     # watch it
    glasslog sim exhibits check --seeds 20                  # all, and random runs of the corrected

A *rule* is a mistake that can be switched on in the real code. A *config* is a legal setting, an
*environment* a clock or disk that misbehaves, and an *application* what a client does. Files of the
depth *full* are [scenarios](scenario-language.md). The others are scripts of the
[direct simulations](../explanation/simulation.md). To add an
exhibit, write its file, and an entry in `scenarios/exhibits/catalogue.json`.
)";

constexpr const char* matrix_introduction = R"(
## How fast each strategy finds them

A search has the bug and the cluster of its exhibit, but random faults in place of its steps. Those
of a scenario are of the kinds that its entry lists; `run --print search` shows them. A cell has the
medians of three searches: **seeds / CPU seconds / length**. The length is that of the shrunk run:
faults in the full depth, commands in the others. "over N" means that most searches gave up after N
seeds. `glasslog sim exhibits matrix --out scenarios/exhibits/matrix.jsonl` measures the cells that
this file lacks, with 60 s for each.
)";

std::string correction_of(const Exhibit& exhibit) {
    if (exhibit.right.empty()) return fmt::format("`{}`", exhibit.wrong);
    return fmt::format("`{}` in place of `{}`", exhibit.wrong, exhibit.right);
}

std::string matrix_head(const std::vector<std::string>& columns) {
    std::string head = fmt::format("\n| {} |\n", fmt::join(columns, " | "));
    for (std::size_t i = 0; i < columns.size(); ++i)
        head += "|---";
    return head + "|\n";
}

std::string matrix_row(const Exhibit& exhibit,
                       const std::vector<std::string>& strategies,
                       const Matrix& matrix) {
    std::string row = fmt::format("| {} |", exhibit.name);
    for (const std::string& strategy : strategies) {
        const auto cell = matrix.find({exhibit.name, strategy});
        row +=
            fmt::format(" {} |", cell == matrix.end() ? "not measured" : cell_text(cell->second));
    }
    return row + "\n";
}

// Each depth has its own strategies, and so its own table.
Expected<std::string, InputError> hardest_tables(const std::vector<Exhibit>& exhibits,
                                                 const Matrix& matrix) {
    std::map<std::string, std::string> tables;
    for (const Exhibit& exhibit : hardest_of(exhibits, matrix)) {
        const Specimen specimen = TRY(specimen_of(exhibit, Variant::wrong));
        std::vector<std::string> columns = specimen.strategies;
        columns.insert(columns.begin(), "depth " + specimen.depth);
        std::string& table = tables.try_emplace(specimen.depth, matrix_head(columns)).first->second;
        table += matrix_row(exhibit, specimen.strategies, matrix);
    }
    std::string text = "\n### The ten hardest, with every strategy\n";
    for (const auto& [depth, table] : tables)
        text += table;
    return text;
}

}  // namespace

Expected<std::string, InputError> exhibits_page() {
    const std::string directory = exhibits_directory();
    const std::vector<Exhibit> exhibits = TRY(read_exhibits(directory));
    const Matrix matrix = TRY(read_matrix(directory + "/matrix.jsonl", exhibits));
    std::string page = exhibits_introduction;
    std::string all = matrix_head({"exhibit", "portfolio", "uniform"});
    std::string area;
    for (const Exhibit& exhibit : exhibits) {
        if (std::exchange(area, exhibit.area) != exhibit.area) {
            page += fmt::format("\n## {}\n", area) +
                    matrix_head({"exhibit", "what goes wrong", "cause", "detector", "source"});
        }
        page += fmt::format("| [{}](../../scenarios/exhibits/{}) | {} | {}: {} | {} | {} |\n",
                            exhibit.name,
                            exhibit.file,
                            exhibit.explanation,
                            exhibit.kind,
                            correction_of(exhibit),
                            exhibit.detector,
                            exhibit.source);
        all += matrix_row(exhibit, {"portfolio", "uniform"}, matrix);
    }
    std::set<std::string> builds;
    for (const auto& [key, cell] : matrix)
        builds.insert(cell.build);
    return page + matrix_introduction + all + TRY(hardest_tables(exhibits, matrix)) +
           fmt::format("\nMeasured with build {}.\n", fmt::join(builds, " and "));
}

}  // namespace glasslog::cli
