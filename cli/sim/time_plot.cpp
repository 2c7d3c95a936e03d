#include "cli/sim/time_plot.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr std::size_t bar_width = 50;

std::string milliseconds_text(Duration time) {
    if (time >= Duration::milliseconds(10)) return fmt::format("{} ms", time.milliseconds());
    return fmt::format("{:.3g} ms", static_cast<double>(time.nanoseconds()) / 1e6);
}

}  // namespace

std::string percentiles_text(std::vector<Duration> times) {
    std::ranges::sort(times);
    const auto percentile = [&times](std::size_t part) {
        return milliseconds_text(times[std::min(times.size() - 1, times.size() * part / 100)]);
    };
    return fmt::format("p50 {}, p99 {}, max {}", percentile(50), percentile(99), percentile(100));
}

std::string time_plot(const std::vector<Duration>& times, const std::vector<Duration>& row_ends) {
    std::vector<std::size_t> counts(row_ends.size() + 1);
    for (const Duration time : times)
        ++counts[static_cast<std::size_t>(std::ranges::upper_bound(row_ends, time) -
                                          row_ends.begin())];
    std::string plot;
    for (std::size_t row = 0; row < row_ends.size(); ++row)
        plot += plot_row("< " + milliseconds_text(row_ends[row]), counts[row], times.size());
    return plot + plot_row(">= " + milliseconds_text(row_ends.back()), counts.back(), times.size());
}

std::vector<Duration> even_row_ends(const std::vector<Duration>& times) {
    constexpr std::int64_t row_count_max = 12;
    const std::int64_t low = std::ranges::min(times).nanoseconds();
    const std::int64_t high = std::ranges::max(times).nanoseconds();
    // A step is 1, 2 or 5 times a power of ten, and no finer than the labels.
    std::int64_t step = high < 10'000'000 ? 10'000 : 1'000'000;
    for (int turn = 0; step * row_count_max <= high - low; ++turn)
        step = turn % 3 == 1 ? step / 2 * 5 : step * 2;
    std::vector<Duration> ends;
    for (std::int64_t end = low / step * step + step; end <= high + step; end += step)
        ends.push_back(Duration::nanoseconds(end));
    return ends;
}

std::string plot_row(const std::string& label, std::size_t count, std::size_t all) {
    const std::size_t width = all == 0 ? 0 : count * bar_width / all;
    const double percent =
        all == 0 ? 0.0 : 100.0 * static_cast<double>(count) / static_cast<double>(all);
    return fmt::format("{:>12} {:>6.1f} % {}\n", label, percent, std::string(width, '#'));
}

}  // namespace glasslog::cli
