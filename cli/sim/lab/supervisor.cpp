#include "cli/sim/lab/supervisor.hpp"

#include "cli/common/json.hpp"
#include "cli/sim/workers.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/os_clock.hpp"
#include "sim/lab/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <new>
#include <optional>
#include <sys/mman.h>
#include <type_traits>
#include <unistd.h>

namespace glasslog::cli {
namespace {

using sim::lab::Probe;

constexpr Duration lab_call_time_max = Duration::seconds(5);
constexpr std::size_t lab_printed_lines_max = 12;

struct ProbeUnmapper {
    void operator()(Probe* probe) const { ::munmap(probe, sizeof(Probe)); }
};

// Returns a probe that forked processes share, or nullptr.
std::unique_ptr<Probe, ProbeUnmapper> shared_probe() {
    static_assert(std::is_trivially_copyable_v<Probe>);
    void* const memory =
        ::mmap(nullptr, sizeof(Probe), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    return std::unique_ptr<Probe, ProbeUnmapper>(memory == MAP_FAILED ? nullptr
                                                                      : new (memory) Probe());
}

// Watches the probe while the other process writes it.
class LabWatchdog {
public:
    explicit LabWatchdog(const volatile Probe& probe) : probe_(probe) {}

    // Returns false once a call has lasted too long. A longer gap between two polls means that both
    // processes were suspended, so it does not count.
    bool poll() {
        const Instant now = clock_.now();
        const Duration gap = std::min(now - std::exchange(polled_at_, now), Duration::seconds(1));
        const std::uint64_t call_count = probe_.call_count;
        const Probe::Call call = probe_.call;
        const bool is_same = std::exchange(call_count_, call_count) == call_count;
        const bool is_timed = call != Probe::Call::none;
        call_time_ = is_same && is_timed ? call_time_ + gap : Duration();
        if (is_terminal_) show_progress();
        return !is_stuck();
    }

    bool is_stuck() const { return call_time_ >= lab_call_time_max; }

    void erase_progress() const {
        if (is_terminal_) fmt::print(stderr, "\r\033[K");
    }

private:
    void show_progress() const {
        const int depth = probe_.coverage.depth;
        const std::uint64_t states = probe_.coverage.states;
        const std::uint64_t runs = probe_.coverage.runs;
        fmt::print(stderr, "\rdepth {} is done; {} states, {} random runs", depth, states, runs);
    }

    const volatile Probe& probe_;
    const bool is_terminal_ = ::isatty(STDERR_FILENO) != 0;
    const os::OsClock clock_;
    Instant polled_at_ = clock_.now();
    std::uint64_t call_count_ = 0;
    Duration call_time_;
};

void show_printed_lines(std::string_view printed) {
    std::vector<std::string_view> lines = split_list(printed, '\n');
    std::erase(lines, "");
    if (lines.empty()) return;
    const std::size_t shown = std::min(lines.size(), lab_printed_lines_max);
    fmt::print(stderr, "Your code has printed{}:\n", shown < lines.size() ? ", among more" : "");
    for (const std::string_view line : std::span(lines).last(shown))
        fmt::print(stderr, "  | {}\n", line);
}

std::string callee_of(const Probe& probe) {
    switch (probe.call) {
        case Probe::Call::none:
            return "the laboratory";
        case Probe::Call::loading:
            return "the initializer of one of your variables";
        case Probe::Call::search:
            return "your search";
        case Probe::Call::choose_leader:
        case Probe::Call::grant_vote:
            return "your rule";
        case Probe::Call::property:
            return fmt::format("your property '{}'", probe.property_name.data());
    }
    return {};
}

LabOutcome failed_call(const Probe& probe, const std::string& how) {
    std::string text = fmt::format("{} {}\n{}", callee_of(probe), how, call_text(probe));
    text.pop_back();
    if (probe.call != Probe::Call::none) return {.code = ExitCode::unusable, .complaint = text};
    return {.code = ExitCode::internal,
            .complaint = text + "; either your code has overwritten memory, or this is a bug"};
}

}  // namespace

LabOutcome supervise_lab(const std::function<LabOutcome(Probe&)>& work) {
    const auto probe = shared_probe();
    if (!probe) return {.code = ExitCode::internal, .complaint = "there is not enough memory"};
    LabWatchdog watchdog(*probe);
    JobResult result{.status = "exited with 0"};  // Such a job has no result.
    Jobs jobs;
    jobs.run = [&](std::uint64_t) {
        ::dup2(STDERR_FILENO, STDOUT_FILENO);
        std::setvbuf(stdout, nullptr, _IONBF, 0);
        const LabOutcome outcome = work(*probe);
        return Json::array({static_cast<int>(outcome.code), outcome.output, outcome.complaint})
            .dump(-1, ' ', false, Json::error_handler_t::replace);
    };
    jobs.take = [&](JobResult taken) { result = std::move(taken); };
    jobs.may_continue = [&] { return watchdog.poll(); };
    const auto ended = run_jobs(jobs);
    watchdog.erase_progress();
    if (!ended) return {.code = ExitCode::internal, .complaint = ended.error().text()};
    show_printed_lines(result.errors);
    if (watchdog.is_stuck()) {
        const char* const omission = probe->call == Probe::Call::search
                                         ? "neither called holds() nor returned"
                                         : "not returned";
        return failed_call(
            *probe,
            fmt::format("has {} within {}; look for an endless loop", omission, lab_call_time_max));
    }
    if (!result.line) return failed_call(*probe, "has ended the process: " + result.status);
    const Json outcome = Json::parse(*result.line);
    return {static_cast<ExitCode>(outcome[0].get<int>()), outcome[1], outcome[2]};
}

}  // namespace glasslog::cli
