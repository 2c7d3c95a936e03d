#include "cli/sim/workers.hpp"

#include "core/os/process.hpp"

#include <fmt/format.h>

#include <csignal>
#include <sys/time.h>
#include <unistd.h>
#include <vector>

namespace glasslog::cli {
namespace {

constexpr std::size_t read_bytes_max = 64 * 1024;
constexpr std::size_t errors_bytes_max = 1 << 20;
constexpr Duration poll_interval = Duration::milliseconds(250);
constexpr int silent_polls_max = 4 * 3'600;

// A result follows the job's standard error in the same pipe, between these two.
constexpr char result_begin = '\x02';
constexpr char result_end = '\n';
constexpr char note_begin = '\x03';  // A note ends like a result.

// The timer counts only the CPU time of this process, so a busy machine does not shorten it. Its
// signal ends the process.
void limit_cpu_time(Duration limit) {
    const std::int64_t ms = limit.milliseconds();
    const itimerval timer{.it_interval = {}, .it_value = {ms / 1'000, ms % 1'000 * 1'000}};
    ::setitimer(ITIMER_PROF, &timer, nullptr);
}

class Worker {
public:
    Worker(const Jobs& jobs, std::uint64_t first) : jobs_(jobs), result_{.job = first} {}

    // Each worker has every worker_count-th job.
    Expected<void, IoError> start() {
        std::fflush(nullptr);
        process_ = TRY(os::fork_worker([this](int pipe) {
            ::dup2(pipe, STDERR_FILENO);
            // Ctrl-C must not look like a crash of the job. The worker ends with its parent.
            std::signal(SIGINT, SIG_IGN);
            std::signal(SIGTERM, SIG_IGN);
            do {
                limit_cpu_time(jobs_.cpu_time_max);
                const std::string line = result_begin + jobs_.run(result_.job) + result_end;
                if (!os::write_all(pipe, as_bytes(line))) return 1;
            } while (advance());
            return 0;
        }));
        return {};
    }

    // The descriptor is negative when the worker has ended.
    int descriptor() const { return process_.output.get(); }

    Expected<void, IoError> read() {
        const Bytes bytes = TRY(os::read_some(descriptor(), read_bytes_max));
        if (bytes.empty()) return take_end();
        for (const char c : as_text(bytes.view())) {
            if (result_.line && c == result_end) {
                finish_job();
            } else if (result_.line) {
                *result_.line += c;
            } else if (is_in_note_) {
                result_.notes += c;
                is_in_note_ = c != result_end;
            } else if (c == note_begin) {
                is_in_note_ = true;
            } else if (c == result_begin) {
                result_.line.emplace();
            } else if (result_.errors.size() < errors_bytes_max) {
                result_.errors += c;
            }
        }
        return {};
    }

    void kill() {
        if (descriptor() < 0) return;
        ignore(process_.child.signal(SIGKILL), "it may have ended by itself");
        ignore(process_.child.wait(), "its results are not needed");
        process_.output.close();
    }

private:
    // Returns false after the last job.
    bool advance() {
        const auto step = static_cast<std::uint64_t>(jobs_.worker_count);
        is_done_ = jobs_.last - result_.job < step;
        result_ = {.job = result_.job + step};
        return !is_done_;
    }

    void finish_job() {
        jobs_.take(result_);
        advance();
    }

    Expected<void, IoError> take_end() {
        process_.output.close();
        const os::ExitStatus status = TRY(process_.child.wait());
        if (status.is_success()) return {};
        if (is_done_)
            return Unexpected{IoError{.subject = "a simulator process", .detail = status.text()}};
        result_.line.reset();
        is_in_note_ = false;
        result_.status = status.text();
        result_.is_overdue = status.signal == SIGPROF;
        finish_job();
        if (is_done_) return {};
        return start();
    }

    const Jobs& jobs_;
    os::Forked process_;
    JobResult result_;  // what the running job has produced so far
    bool is_in_note_ = false;
    bool is_done_ = false;
};

Expected<void, IoError> collect(const Jobs& jobs, std::vector<Worker>& workers) {
    for (Worker& worker : workers)
        TRY(worker.start());
    std::size_t turn = 0;  // so that a busy worker does not starve the others
    for (int silent_polls = 0; silent_polls < silent_polls_max; ++silent_polls, ++turn) {
        std::vector<int> descriptors;
        std::vector<Worker*> running;
        for (std::size_t i = 0; i < workers.size(); ++i) {
            Worker& worker = workers[(turn + i) % workers.size()];
            if (worker.descriptor() < 0) continue;
            descriptors.push_back(worker.descriptor());
            running.push_back(&worker);
        }
        if (running.empty() || (jobs.may_continue && !jobs.may_continue())) return {};
        if (const auto ready = os::wait_readable(descriptors, poll_interval)) {
            TRY(running[*ready]->read());
            silent_polls = 0;
        }
    }
    return Unexpected{IoError{.code = IoCode::timed_out, .subject = "the simulator processes"}};
}

}  // namespace

void send_note(std::string_view line) {
    fmt::print(stderr, "{}{}{}", note_begin, line, result_end);
}

Expected<void, IoError> run_jobs(const Jobs& jobs) {
    std::vector<Worker> workers;
    for (int i = 0; i < jobs.worker_count && std::uint64_t(i) <= jobs.last - jobs.first; ++i)
        workers.emplace_back(jobs, jobs.first + std::uint64_t(i));
    auto collected = collect(jobs, workers);
    for (Worker& worker : workers)
        worker.kill();
    return collected;
}

}  // namespace glasslog::cli
