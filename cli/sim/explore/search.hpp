#pragma once

// What the commands `glasslog sim explore` and `fuzz` have in common: their options, a search with
// its progress line and its stored results, and the summary.

#include "cli/common/commands.hpp"
#include "cli/sim/explore/explorer.hpp"

#include <csignal>
#include <optional>
#include <string>

namespace glasslog::cli {

inline constexpr std::int64_t searched_seeds_max = 1'000'000'000;

struct SummaryFlags {
    bool is_json = false;
    bool lists_properties = false;
};

struct SearchFlags {
    std::optional<std::string> seeds;
    std::string minutes;
    int job_count = 2;
    int run_seconds = 600;
    std::string part = "1/1";
    std::string out;
    bool stops_at_failure = false;
    bool has_brief_progress = false;  // It shows only the runs, and the time that is left.
    SummaryFlags summary;
};

void add_summary_flags(CLI::App& command, SummaryFlags& flags);
void add_jobs_option(CLI::App& command, int& job_count);

// The first adds only the options that say how long to search; the second adds all.
void add_effort_options(CLI::App& command, SearchFlags& flags, const std::string& about_seeds);
void add_search_options(CLI::App& command, SearchFlags& flags, const std::string& about_seeds);

// run_search() makes the same checks, so this is for a command that has work to do before it.
Expected<void, InputError> check_search_flags(const SearchFlags& flags);

// While it exists, SIGINT and SIGTERM wait, so that the summary is printed.
class HeldSignals {
public:
    HeldSignals() {
        sigemptyset(&held_);
        sigaddset(&held_, SIGINT);
        sigaddset(&held_, SIGTERM);
        sigprocmask(SIG_BLOCK, &held_, nullptr);
    }

    ~HeldSignals() { sigprocmask(SIG_UNBLOCK, &held_, nullptr); }

    bool has_arrived() {
        const timespec at_once{};
        has_arrived_ |= sigtimedwait(&held_, nullptr, &at_once) > 0;
        return has_arrived_;
    }

private:
    sigset_t held_{};
    bool has_arrived_ = false;
};

// Adds the runs that the flags ask for to the summary. Returns an exit code, after saying why, if
// the flags are unusable or the search has stopped early.
std::optional<ExitCode> run_search(const char* command,
                                   const SearchFlags& flags,
                                   Exploration exploration,
                                   HeldSignals& signals,
                                   Summary& summary);

// Returns the exit code of the summary.
ExitCode print_summary(const Summary& summary, SummaryFlags flags);

}  // namespace glasslog::cli
