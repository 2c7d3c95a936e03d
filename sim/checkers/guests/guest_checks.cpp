#include "sim/checkers/guests/guest_checks.hpp"

#include "core/base/text/parse.hpp"
#include "core/trace/kinds/guest.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/setup.hpp"
#include "sim/properties/guests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace glasslog::sim {
namespace {

constexpr std::size_t searched_guest_lines_max = 100;
constexpr std::size_t variant_words_max = 12;

// These are SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV on Linux.
constexpr int signals_of_bugs[]{4, 6, 7, 8, 11};

// Returns the line with which the process has explained its end. A checker ends with its verdict,
// whereas an uncaught error is followed by a stack trace in most languages.
std::string reason_of_exit(std::span<const std::string> lines, bool is_checker) {
    std::string last;
    bool is_above_frame = false;
    for (const std::string& line :
         lines | std::views::reverse | std::views::take(std::ptrdiff_t{searched_guest_lines_max})) {
        if (trim(line).empty()) continue;
        const bool is_indented = line.front() == ' ' || line.front() == '\t';
        const auto has = [&line](const char* word) { return line.find(word) != line.npos; };
        const bool is_error = has("Error") || has("Exception") || has("panic");
        if (!is_indented && is_error && (!is_checker || is_above_frame)) return line;
        is_above_frame = is_indented && trim(line).starts_with("at ");
        if (last.empty()) last = trim(line);
    }
    return last;
}

// Counts and ids differ between two runs that fail for one reason, so this keeps only the plain
// words before the details: "orders were never billed" for "2 of 9 orders were never billed: a7".
std::string gist_of_reason(std::string_view reason) {
    std::string gist;
    std::size_t count = 0;
    for (const std::string_view word : split_list(reason, ' ')) {
        const bool is_plain = word.find_first_of("0123456789'\"[{(") == word.npos;
        if (is_plain && !(gist.empty() && word == "of"))
            gist += (gist.empty() ? "" : " ") + std::string(word);
        const bool ends_clause = word.ends_with(':') || word.ends_with(';');
        ++count;
        if (count == variant_words_max || (ends_clause && count > 1)) break;
    }
    return gist.substr(0, gist.find_last_not_of(":;,.") + 1);
}

class GuestChecks final : public Checker {
public:
    GuestChecks(ScenarioCluster& cluster,
                const History& history,
                const PromiseModel& model,
                Reporter report)
        : cluster_(cluster), history_(history), model_(model), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override {
        if (const auto* const exit = kind.as<trace::kinds::GuestExited>())
            see_exit(cluster_.world().name_of(node), *exit);
    }

    void conclude() override {
        CommittedLogs logs;
        for (const auto& [name, partition] : model_.partitions())
            logs[name] = &partition.records;
        check_guest_writes(history_, logs, report_);
        check_guest_reads(history_, logs, report_);
        for (const auto& entry : history_.guests().commits) {
            const auto is_member = [&](const LoadSpec& load) {
                return group_of_load(load) == entry.first;
            };
            if (std::ranges::none_of(cluster_.setup().loads, is_member))
                check_guest_commits(history_, entry.first, report_);
        }
    }

private:
    // Programs answer SIGTERM with all kinds of exit codes, so after it only a crash counts. A
    // guest that starts again may fail, but must stop doing so; GuestEnding judges that.
    void see_exit(const std::string& name, const trace::kinds::GuestExited& exit) {
        const GuestLoad* const guest = find_guest(cluster_.setup(), name);
        if (guest == nullptr) return;
        const bool is_checker = guest->role == GuestRole::checker;
        const Property& property = is_checker ? property::checker_passes : property::guest_survives;
        const bool has_failed = exit.cause == trace::GuestEnd::own
                                    ? exit.code != 0 || exit.signal != 0
                                    : std::ranges::count(signals_of_bugs, exit.signal) > 0;
        if (!has_failed || guest->restart) return report_.compared(property, 1, name);
        const GuestActivity& activity = history_.guests().guests.at(name);
        const GuestFailure failure{
            .code = exit.code,
            .signal = exit.signal,
            .first_line = activity.first_line_of_process,
            .line_count = activity.lines.size() - activity.first_line_of_process};
        report_(property, evidence_of_failure(name, activity, failure, guest->role));
    }

    ScenarioCluster& cluster_;
    const History& history_;
    const PromiseModel& model_;
    Reporter report_;
};

}  // namespace

Evidence evidence_of_failure(const std::string& name,
                             const GuestActivity& guest,
                             const GuestFailure& failure,
                             GuestRole role) {
    const auto lines = std::span(guest.lines).subspan(failure.first_line, failure.line_count);
    const std::string reason =
        fmt::format("{:.300}", reason_of_exit(lines, role == GuestRole::checker));
    const std::string how = failure.signal == 0 ? fmt::format("exited with {}", failure.code)
                                                : fmt::format("ended by signal {}", failure.signal);
    const std::string gist = gist_of_reason(reason);
    return {.text = fmt::format("{} {}{}{}", name, how, reason.empty() ? "" : ": ", reason),
            .affected = {.client = name},
            .variant = fmt::format("{}: {}", name, gist.empty() ? how : gist)};
}

std::unique_ptr<Checker> make_guest_checks(ScenarioCluster& cluster,
                                           const History& history,
                                           const PromiseModel& model,
                                           Reporter report) {
    return std::make_unique<GuestChecks>(cluster, history, model, std::move(report));
}

}  // namespace glasslog::sim
