#include "cli/sim/campaign.hpp"

#include "cli/sim/guests/test_plan.hpp"
#include "cli/sim/measures.hpp"
#include "cli/sim/tally.hpp"
#include "cli/sim/workers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unistd.h>
#include <vector>

namespace glasslog::cli {
namespace {

constexpr std::size_t shown_findings_max = 10;

// Findings are sorted by seed, and those without a seed come last.
struct Finding {
    std::uint64_t seed = 0;
    std::string text;
};

constexpr std::uint64_t no_seed = UINT64_MAX;

class Campaign {
public:
    Campaign(sim::SeedRange seeds, Output output, const Experiment& experiment)
        : seeds_(seeds), output_(output), experiment_(experiment), next_(seeds.first) {}

    void take(const JobResult& result) {
        fmt::print(stderr, "{}", result.errors);
        queue_line(result.job, line_of(result));
        if (result.line) return take_report(result.job, *result.line);
        worst_ = std::max(worst_, 1);
        findings_.push_back({result.job, "the simulator process " + result.status});
        ++aborted_;
    }

    ExitCode finish() {
        const std::uint64_t all = seeds_.last - seeds_.first + 1;
        if (done_ + aborted_ < all) {
            worst_ = std::max(worst_, 1);
            findings_.push_back(
                {no_seed,
                 fmt::format("{} of {} seeds returned no report", all - done_ - aborted_, all)});
        }
        for (const auto& [seed, line] : waiting_)
            print_line(line);
        std::ranges::stable_sort(findings_, {}, &Finding::seed);
        if (worst_ == 0 && !untested_text().empty()) worst_ = 4;
        if (output_ != Output::json) print_summary();
        return static_cast<ExitCode>(worst_);
    }

private:
    void take_report(std::uint64_t seed, const std::string& line) {
        const Json report = Json::parse(line, nullptr, false);
        if (report.is_discarded()) return;
        ++done_;
        hashes_.insert(report["hash"].get<std::string>());
        events_ += report["events"].get<std::uint64_t>();
        for (const Json& fault : report["faults"]) {
            // Each kind of random fault must have an effect, not each target.
            const bool is_random = fault.contains("random");
            const std::string name = fault[is_random ? "random" : "fault"].get<std::string>();
            effects_[is_random ? "random " + name : name] += fault["effects"].get<std::uint64_t>();
        }
        for (const Json& mark : report.value("sometimes", Json::array()))
            marks_[mark["mark"].get<std::string>()] += mark["is_reached"].get<bool>() ? 1U : 0U;
        measures_.add(report);
        tally_.add_run(Tally::of(report), seed);
        // What one seed has not tested, another may test; finish() checks them all.
        const int code = report["code"].get<int>();
        if (code != 0 && code != 4) {
            worst_ = std::max(worst_, code);
            findings_.push_back({seed, report["verdict"].get<std::string>()});
        }
        print_progress();
    }

    // Returns "" if the output has no line for this run.
    std::string line_of(const JobResult& result) const {
        if (output_ != Output::json && output_ != Output::csv) return {};
        Json report = result.line ? Json::parse(*result.line) : Json();
        if (output_ == Output::csv)
            return csv_row(experiment_.variant, experiment_.measure_count, result.job, report);
        if (!result.line || experiment_.variant.empty()) return result.line.value_or("");
        for (const auto& [key, value] : experiment_.variant)
            report["set"][key] = value;
        return to_line(report);
    }

    // Prints the lines in the order of the seeds.
    void queue_line(std::uint64_t seed, const std::string& line) {
        waiting_[seed] = line;
        while (!waiting_.empty() && waiting_.begin()->first == next_) {
            print_line(waiting_.extract(waiting_.begin()).mapped());
            ++next_;
        }
    }

    static void print_line(const std::string& line) {
        if (!line.empty()) fmt::print("{}\n", line);
    }

    void print_progress() const {
        if (isatty(STDERR_FILENO) == 0) return;
        const std::uint64_t all = seeds_.last - seeds_.first + 1;
        fmt::print(stderr, "\r{} of {} seeds, {} findings", done_, all, findings_.size());
        if (done_ == all) fmt::print(stderr, "\n");
    }

    void print_summary() const {
        std::FILE* const out = output_ == Output::csv ? stderr : stdout;
        std::string options;
        for (const auto& [key, value] : experiment_.variant)
            options += " --set " + quoted_for_shell(fmt::format("{}={}", key, value));
        if (!options.empty()) fmt::print(out, "{}: ", options.substr(1));
        fmt::print(out,
                   "{} seeds, {} different hashes, {} events, {} findings\n",
                   done_,
                   hashes_.size(),
                   events_,
                   findings_.size());
        fmt::print(
            out,
            "{}",
            tally_.text(output_ == Output::full_text ? sim::Detail::full : sim::Detail::brief));
        for (const auto& [name, count] : effects_)
            fmt::print(out, "  {}: took effect {} time{}\n", name, count, count == 1 ? "" : "s");
        for (const auto& [mark, count] : marks_)
            fmt::print(out, "  sometimes {}: reached in {} of {} seeds\n", mark, count, done_);
        fmt::print(out, "{}", measures_.text(experiment_.is_plotted));
        for (std::size_t i = 0; i < std::min(findings_.size(), shown_findings_max); ++i) {
            const auto& [seed, text] = findings_[i];
            if (seed == no_seed) {
                fmt::print(out, "  {}\n", text);
            } else {
                fmt::print(out, "  seed {}: {}\n", seed, text);
            }
        }
        if (findings_.size() > shown_findings_max)
            fmt::print(out, "  … and {} more\n", findings_.size() - shown_findings_max);
        if (!findings_.empty() && findings_.front().seed != no_seed)
            fmt::print(out, "  repeat one with --seed {}{}\n", findings_.front().seed, options);
        fmt::print(out, "{}", untested_text());
    }

    std::string untested_text() const {
        return inconclusive_text(effects_, marks_) + tally_.inconclusive_text() +
               measures_.inconclusive_text();
    }

    sim::SeedRange seeds_;
    Output output_;
    const Experiment& experiment_;
    std::uint64_t next_;                            // the seed whose line is printed next
    std::map<std::uint64_t, std::string> waiting_;  // later lines, by seed
    std::uint64_t done_ = 0;
    std::uint64_t aborted_ = 0;
    std::uint64_t events_ = 0;
    int worst_ = 0;
    std::set<std::string> hashes_;
    Counts effects_;  // by the text of the fault, or its kind
    Counts marks_;
    Tally tally_;
    Measures measures_;
    std::vector<Finding> findings_;
};

}  // namespace

std::string inconclusive_text(const Counts& effects, const Counts& marks) {
    std::string text;
    for (const auto& [name, count] : effects) {
        if (count > 0) continue;
        text +=
            fmt::format("  inconclusive: '{}' had no effect in any seed, so it tested nothing\n",
                        name);
    }
    for (const auto& [mark, count] : marks) {
        if (count == 0)
            text += fmt::format("  inconclusive: no seed reached 'sometimes {}'\n", mark);
    }
    return text;
}

ExitCode run_campaign(const RunSeed& run,
                      sim::SeedRange seeds,
                      int jobs,
                      Output output,
                      const Experiment& experiment) {
    Campaign campaign(seeds, output, experiment);
    const auto ran = run_jobs({.first = seeds.first,
                               .last = seeds.last,
                               .worker_count = jobs,
                               .run = run,
                               .take = [&](const JobResult& result) { campaign.take(result); }});
    if (!ran) {
        fmt::print(stderr, "glasslog sim run: {}\n", ran.error().text());
        return ExitCode::internal;
    }
    return campaign.finish();
}

}  // namespace glasslog::cli
