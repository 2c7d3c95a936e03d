#include "cli/sim/exhibits/matrix.hpp"

#include "cli/common/messages.hpp"
#include "cli/sim/explore/results.hpp"
#include "cli/sim/workers.hpp"
#include "core/base/random.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>

namespace glasslog::cli {
namespace {

constexpr std::uint64_t seeds_per_repetition = 1'000'000;
constexpr std::size_t hardest_count = 10;
constexpr std::size_t matrix_bytes_max = 16 << 20;

std::string input_hash(const Exhibit& exhibit) {
    return fmt::format("{:016x}", StableHash().add(exhibit.text).add(exhibit.search).value());
}

template <typename T>
T median_of(std::vector<T> values) {
    std::ranges::sort(values);
    return values.empty() ? T() : values[values.size() / 2];
}

std::string line_of(const Cell& cell) {
    return to_line({{"exhibit", cell.exhibit},
                    {"strategy", cell.strategy},
                    {"build", cell.build},
                    {"input_hash", cell.input_hash},
                    {"repetitions", cell.repetition_count},
                    {"found", cell.found_count},
                    {"seeds", cell.seed_count},
                    {"cpu_ms", cell.cpu_ms},
                    {"shrunk_length", cell.shrunk_length}});
}

std::optional<Cell> parse_cell(std::string_view line) {
    try {
        const Json json = Json::parse(line);
        return Cell{json.at("exhibit"),
                    json.at("strategy"),
                    json.at("build"),
                    json.at("input_hash"),
                    json.at("repetitions"),
                    json.at("found"),
                    json.at("seeds"),
                    json.at("cpu_ms"),
                    json.at("shrunk_length")};
    } catch (const Json::exception&) {
        return std::nullopt;
    }
}

// The exhaustive strategy always has the same runs.
Cell measure_cell(const Specimen& specimen, Cell cell, Duration time_max) {
    cell.repetition_count = cell.strategy == "exhaustive" ? 1 : 3;
    std::vector<std::uint64_t> seeds;
    std::vector<std::int64_t> times;
    std::vector<std::size_t> lengths;
    for (std::int64_t i = 0; i < cell.repetition_count; ++i) {
        const Search search =
            search_for(specimen, cell.strategy, std::uint64_t(i), time_max / cell.repetition_count);
        seeds.push_back(search.seed_count);
        times.push_back(search.cpu_ms);
        if (search.is_found) lengths.push_back(specimen.shrunk_length(search.last));
    }
    cell.found_count = std::ssize(lengths);
    cell.seed_count = median_of(seeds);
    cell.cpu_ms = median_of(times);
    cell.shrunk_length = median_of(lengths);
    return cell;
}

class MatrixRun {
public:
    MatrixRun(Matrix matrix, const MatrixOptions& options)
        : matrix_(std::move(matrix)), options_(options) {}

    // Measures the first `strategy_count` strategies of each exhibit.
    Expected<void, InputError> measure(const std::vector<Exhibit>& exhibits,
                                       std::size_t strategy_count) {
        std::vector<std::pair<Specimen, Cell>> missing;
        for (const Exhibit& exhibit : exhibits) {
            const Specimen specimen = TRY(specimen_of(exhibit, Variant::wrong));
            for (std::size_t i = 0; i < std::min(strategy_count, specimen.strategies.size()); ++i) {
                const Cell cell{exhibit.name, specimen.strategies[i], build_, input_hash(exhibit)};
                if (!matrix_.contains({cell.exhibit, cell.strategy}))
                    missing.emplace_back(specimen, cell);
            }
        }
        if (missing.empty()) return {};
        const auto run = [&](std::uint64_t job) {
            const auto& [specimen, cell] = missing[job];
            return line_of(measure_cell(specimen, cell, options_.cell_time_max));
        };
        const auto take = [&](const JobResult& result) {
            fmt::print(stderr, "{}", result.errors);
            store(parse_cell(result.line.value_or("")).value_or(missing[result.job].second));
        };
        const auto may_continue = [this] { return stored_.has_value(); };
        auto ran = run_jobs({0, missing.size() - 1, options_.job_count, run, take, may_continue});
        if (ran) ran = stored_;
        if (ran) return {};
        return Unexpected{InputError{options_.path, ran.error().text(), {}, {}}};
    }

    const Matrix& matrix() const { return matrix_; }

private:
    void store(const Cell& cell) {
        matrix_[{cell.exhibit, cell.strategy}] = cell;
        std::string lines;
        for (const auto& [key, one] : matrix_)
            lines += line_of(one) + "\n";
        stored_ = os::replace_file(options_.path, as_bytes(lines));
        if (options_.on_cell) options_.on_cell(cell);
    }

    Matrix matrix_;
    const MatrixOptions& options_;
    std::string build_ = build_name();
    Expected<void, IoError> stored_;
};

}  // namespace

Search search_for(const Specimen& specimen,
                  const std::string& strategy,
                  std::uint64_t repetition,
                  Duration cpu_time_max) {
    const std::clock_t begin = std::clock();
    Search search{.last = {strategy, repetition * seeds_per_repetition}};
    while (!search.is_found && search.cpu_ms < cpu_time_max.milliseconds()) {
        ++search.last.seed;
        ++search.seed_count;
        search.is_found = specimen.attempt(search.last).has_value();
        search.cpu_ms = (std::clock() - begin) * 1'000 / CLOCKS_PER_SEC;
    }
    return search;
}

Expected<Matrix, InputError> read_matrix(const std::string& path,
                                         const std::vector<Exhibit>& exhibits) {
    Matrix matrix;
    if (!os::path_exists(path)) return matrix;
    const auto bytes = os::read_file(path, matrix_bytes_max);
    if (!bytes) return Unexpected{unreadable(bytes.error(), "a file of cells")};
    std::size_t valid_count = 0;
    for (const std::string_view line : split_list(as_text(bytes->view()), '\n')) {
        const std::optional<Cell> cell = parse_cell(line);
        if (!cell) continue;
        ++valid_count;
        const auto exhibit = std::ranges::find(exhibits, cell->exhibit, &Exhibit::name);
        if (exhibit == exhibits.end() || cell->input_hash == input_hash(*exhibit))
            matrix[{cell->exhibit, cell->strategy}] = *cell;
    }
    if (valid_count > 0 || bytes->empty()) return matrix;
    return Unexpected{InputError{path, "it has no cell", "a matrix, or a new file", {}}};
}

std::vector<Exhibit> hardest_of(std::vector<Exhibit> exhibits, const Matrix& matrix) {
    std::ranges::stable_sort(exhibits, std::greater(), [&](const Exhibit& exhibit) {
        const auto cell = matrix.find({exhibit.name, "portfolio"});
        return cell == matrix.end() ? 0 : cell->second.cpu_ms;
    });
    exhibits.resize(std::min(exhibits.size(), hardest_count));
    return exhibits;
}

Expected<Matrix, InputError> measure_matrix(const std::vector<Exhibit>& exhibits,
                                            const MatrixOptions& options) {
    MatrixRun run(TRY(read_matrix(options.path, exhibits)), options);
    TRY(run.measure(exhibits, 2));
    TRY(run.measure(hardest_of(exhibits, run.matrix()), SIZE_MAX));
    return run.matrix();
}

std::string cell_text(const Cell& cell) {
    if (cell.repetition_count == 0) return "the simulator has crashed";
    const std::string share = fmt::format(" ({} of {})", cell.found_count, cell.repetition_count);
    if (!cell.is_found())
        return fmt::format("over {}{}", cell.seed_count, cell.found_count == 0 ? "" : share);
    return fmt::format("{} / {:.2f} / {}{}",
                       cell.seed_count,
                       static_cast<double>(cell.cpu_ms) / 1'000,
                       cell.shrunk_length,
                       cell.found_count == cell.repetition_count ? "" : share);
}

}  // namespace glasslog::cli
