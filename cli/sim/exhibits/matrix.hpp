#pragma once

// The matrix of exhibits and strategies: how long each strategy searches until it finds each bug. A
// file has one JSON line for each cell.

#include "cli/sim/exhibits/specimen.hpp"
#include "core/base/time.hpp"

#include <map>

namespace glasslog::cli {

// One search, until its first violation or its limit.
struct Search {
    bool is_found = false;
    std::uint64_t seed_count = 0;
    std::int64_t cpu_ms = 0;
    Attempt last;
};

// Each repetition has other seeds.
Search search_for(const Specimen& specimen,
                  const std::string& strategy,
                  std::uint64_t repetition,
                  Duration cpu_time_max);

// The figures are medians of the repetitions.
struct Cell {
    std::string exhibit;
    std::string strategy;
    std::string build;
    std::string input_hash;  // changes when the exhibit's texts do
    std::int64_t repetition_count = 0;
    std::int64_t found_count = 0;
    std::uint64_t seed_count = 0;
    std::int64_t cpu_ms = 0;
    std::size_t shrunk_length = 0;  // among the repetitions that found the bug

    bool is_found() const { return 2 * found_count > repetition_count; }
};

// The key is the name of an exhibit and that of a strategy.
using Matrix = std::map<std::pair<std::string, std::string>, Cell>;

// Omits invalid lines, and the cells of exhibits that have changed. A missing file has no cells.
Expected<Matrix, InputError> read_matrix(const std::string& path,
                                         const std::vector<Exhibit>& exhibits);

// Returns the ten exhibits whose search with the portfolio takes the most time, the hardest first.
std::vector<Exhibit> hardest_of(std::vector<Exhibit> exhibits, const Matrix& matrix);

struct MatrixOptions {
    std::string path;
    int job_count = 2;
    Duration cell_time_max = Duration::seconds(60);  // CPU time, without shrinking
    std::function<void(const Cell&)> on_cell;
};

// Measures what the file lacks, and adds each cell to it at once: the portfolio and `uniform` for
// all exhibits, then every strategy for the hardest.
Expected<Matrix, InputError> measure_matrix(const std::vector<Exhibit>& exhibits,
                                            const MatrixOptions& options);

// Returns seeds, seconds and length, as in "12 / 0.3 / 2".
std::string cell_text(const Cell& cell);

}  // namespace glasslog::cli
