#include "core/base/text/nearest_word.hpp"

#include <algorithm>
#include <numeric>
#include <string_view>

namespace glasslog {
namespace {

// The edit distance: insertions, deletions, substitutions, and swaps of neighbours.
std::size_t edits_between(std::string_view a, std::string_view b) {
    std::vector<std::vector<std::size_t>> rows(a.size() + 1,
                                               std::vector<std::size_t>(b.size() + 1));
    for (std::size_t i = 0; i <= a.size(); ++i) {
        for (std::size_t j = 0; j <= b.size(); ++j) {
            if (i == 0 || j == 0) {
                rows[i][j] = i + j;
                continue;
            }
            const std::size_t change = rows[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
            rows[i][j] = std::min({change, rows[i - 1][j] + 1, rows[i][j - 1] + 1});
            const bool is_exchange = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
            if (is_exchange) rows[i][j] = std::min(rows[i][j], rows[i - 2][j - 2] + 1);
        }
    }
    return rows.back().back();
}

}  // namespace

std::string nearest_word(const std::string& word, const std::vector<std::string>& candidates) {
    // The time and memory of an edit distance grow with the product of the lengths.
    constexpr std::size_t compared_bytes_max = 256;
    std::string best;
    std::size_t best_distance = (word.size() + 1) / 3 + 1;
    for (const std::string& candidate : candidates) {
        if (std::max(word.size(), candidate.size()) > compared_bytes_max) continue;
        const std::size_t distance = edits_between(word, candidate);
        if (distance >= best_distance) continue;
        best_distance = distance;
        best = candidate;
    }
    return best;
}

}  // namespace glasslog
