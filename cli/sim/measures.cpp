#include "cli/sim/measures.hpp"

#include "cli/common/messages.hpp"
#include "cli/common/table.hpp"
#include "cli/sim/time_plot.hpp"
#include "core/base/text/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

namespace glasslog::cli {
namespace {

constexpr std::array counted_columns{"produced", "acked", "consumed"};

}  // namespace

void Measures::add(const Json& report) {
    for (const Json& one : report.value("measures", Json::array())) {
        Times& times = times_[one["name"].get<std::string>()];
        if (one.contains("time_ns")) {
            times.ended.push_back(Duration::nanoseconds(one["time_ns"].get<std::int64_t>()));
        } else {
            ++(one.contains("began_ns") ? times.open_count : times.unbegun_count);
        }
    }
}

// The runs in which a measure has not ended are the slowest, so the percentiles say that they lack
// these.
std::string Measures::text(bool is_plotted) const {
    std::string text;
    for (const auto& [name, times] : times_) {
        text += fmt::format("  measure {}: ended in {}", name, counted(times.ended.size(), "run"));
        if (!times.ended.empty()) text += ", " + percentiles_text(times.ended);
        if (times.open_count > 0)
            text += fmt::format("; did not end in {}", counted(times.open_count, "other"));
        if (times.unbegun_count > 0)
            text += fmt::format("; never began in {}", counted(times.unbegun_count, "other"));
        text += "\n";
        if (is_plotted && !times.ended.empty())
            text += time_plot(times.ended, even_row_ends(times.ended));
    }
    return text;
}

std::string Measures::inconclusive_text() const {
    std::string text;
    for (const auto& [name, times] : times_) {
        if (times.ended.empty())
            text += fmt::format("  inconclusive: 'measure {}' has ended in no seed\n", name);
    }
    return text;
}

std::string csv_head(const sim::Settings& variant, const std::vector<sim::Measure>& measures) {
    std::string head;
    for (const auto& [key, value] : variant)
        head += csv_cell(key) + ",";
    head += "seed,outcome,";
    for (const sim::Measure& measure : measures)
        head += csv_cell(measure.name + "_ms") + ",";
    return head + fmt::format("{}", fmt::join(counted_columns, ","));
}

std::string csv_row(const sim::Settings& variant,
                    std::size_t measure_count,
                    std::uint64_t seed,
                    const Json& report) {
    std::string row;
    for (const auto& [key, value] : variant)
        row += (parse_number<std::int64_t>(value) ? value : csv_cell(value)) + ",";
    if (report.is_null()) {
        const std::string empty_cells(measure_count + counted_columns.size(), ',');
        return row + fmt::format("{},aborted{}", seed, empty_cells);
    }
    const bool is_wild = report["code"] == 0 && report["runs_without_promises"] > 0;
    row += fmt::format("{},{}", seed, is_wild ? "wild" : report["outcome"].get<std::string>());
    for (const Json& one : report["measures"]) {
        const std::int64_t us = one.value("time_ns", std::int64_t{0}) / 1'000;
        row += one.contains("time_ns") ? fmt::format(",{}.{:03}", us / 1'000, us % 1'000) : ",";
    }
    for (const char* const column : counted_columns)
        row += fmt::format(",{}", report[column].get<std::int64_t>());
    return row;
}

}  // namespace glasslog::cli
