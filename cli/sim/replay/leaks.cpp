#include "cli/sim/replay/leaks.hpp"

#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/sim/replay/trap.hpp"
#include "cli/sim/workers.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/heap.hpp"
#include "core/os/process.hpp"
#include "core/os/trace/file_sink.hpp"
#include "core/timeline/fold/fold.hpp"
#include "core/timeline/query/diff.hpp"
#include "core/timeline/query/export.hpp"
#include "core/trace/file/reader.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/run/run.hpp"

#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <functional>
#include <sys/mman.h>

namespace glasslog::cli {
namespace {

using Events = std::vector<trace::Event>;
using Words = std::vector<std::string>;

enum class Detected : std::uint8_t { nothing, leak, unavailable };

struct Detection {
    std::string detector;
    std::string about;  // what it varies
    Detected result = Detected::nothing;
    std::uint64_t event = 0;  // the id of the first event that a leak may affect
    std::string text;         // where the leak is, or why the detector is unavailable
};

// A number that a forked process can still write when it may make no system call.
class SharedCount {
public:
    SharedCount() { CHECK(memory_ != MAP_FAILED); }

    SharedCount(const SharedCount&) = delete;
    SharedCount& operator=(const SharedCount&) = delete;

    ~SharedCount() { munmap(memory_, sizeof(std::uint64_t)); }

    volatile std::uint64_t& value() { return *static_cast<std::uint64_t*>(memory_); }

private:
    void* memory_ = mmap(
        nullptr, sizeof(std::uint64_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
};

class LeakSearch {
public:
    LeakSearch(const sim::Scenario& scenario, std::string directory)
        : scenario_(scenario), directory_(std::move(directory)) {}

    Expected<void, IoError> run(const Words& other_builds,
                                const std::function<void(const Detection&)>& report) {
        if (sim::has_guests(scenario_)) return repeat_guests(other_builds, report);
        TRY(os::write_file(path("scenario"), as_bytes(print(scenario_))));
        plain_ = TRY(start({"TZ=UTC", "LC_ALL=C", "MALLOC_PERTURB_=0"}, os::executable_path()));
        report(trap());
        report(compare("memory", "other addresses, and other contents of new memory", [this] {
            Words variables{"TZ=UTC",
                            "LC_ALL=C",
                            "MALLOC_PERTURB_=165",
                            "MALLOC_MMAP_THRESHOLD_=8192",
                            "GLIBC_TUNABLES=glibc.malloc.tcache_count=0"};
            // Only the allocator of the C library can fill new memory, so it must come first.
            if (os::has_tcmalloc()) variables.emplace_back("LD_PRELOAD=libstdc++.so.6 libc.so.6");
            return start(std::move(variables), os::executable_path());
        }));
        report(compare("environment", "another time zone, locale, user and directory", [this] {
            return start({"--chdir=/",
                          "TZ=NPT-5:45",
                          "LC_ALL=C.UTF-8",
                          "LANG=tr_TR.UTF-8",
                          "HOME=/nowhere",
                          "USER=nobody",
                          "PWD=/",
                          "MALLOC_PERTURB_=0"},
                         os::executable_path());
        }));
        report(compare("repetition", "after other runs in the same process", [this] {
            return fork_run(2, Tracing::on);
        }));
        report(compare("tracing", "without writing a trace", [this] {
            return fork_run(0, Tracing::off);
        }));
        for (const std::string& program : other_builds) {
            report(compare("build", "with " + program, [&] {
                return start({"TZ=UTC", "LC_ALL=C", "MALLOC_PERTURB_=0"}, program);
            }));
        }
        return {};
    }

private:
    enum class Tracing : std::uint8_t { off, on };

    std::string path(const char* name) const { return directory_ + "/" + name; }

    Expected<void, IoError> repeat_guests(const Words& other_builds,
                                          const std::function<void(const Detection&)>& report) {
        plain_ = TRY(fork_run(0, Tracing::on));
        report(compare("repetition", "a second time", [this] { return fork_run(0, Tracing::on); }));
        for (const std::string& program : other_builds) {
            report({.detector = "build",
                    .about = "with " + program,
                    .result = Detected::unavailable,
                    .text = "a scenario with guests cannot be compared with another build"});
        }
        return {};
    }

    // Returns the events, also those that a process has written before it crashed.
    Expected<Events, IoError> take_trace(const std::string& why_missing) const {
        const auto bytes = os::read_file(path("trace"));
        TRY(os::remove_tree(path("trace")));
        auto file = trace::read_trace(bytes ? bytes->view() : ByteView());
        if (file) return std::move(file->events);
        return Unexpected{IoError{.subject = "the run", .detail = why_missing}};
    }

    Expected<Events, IoError> start(Words arguments, const std::string& program) const {
        const bool is_path = program.find('/') != std::string::npos;
        const std::string absolute =
            is_path ? std::filesystem::absolute(program).string() : program;
        // `env` would take a path with "=" for a variable.
        arguments.insert(arguments.end(), {"sh", "-c", "exec \"$0\" \"$@\"", absolute});
        arguments.insert(arguments.end(),
                         {"sim", "run", path("scenario"), "--trace", path("trace")});
        TRY(os::remove_tree(path("output")));
        os::Spawned spawned = TRY(os::spawn({"env", std::move(arguments), path("output")}));
        const os::ExitStatus status = TRY(spawned.child.wait());
        const auto output = os::read_tail(path("output"), 300);
        return take_trace(
            fmt::format("it {}: {}", status.text(), output ? as_text(output->view()) : ""));
    }

    Expected<Events, IoError> fork_run(std::uint64_t earlier_run_count, Tracing tracing) const {
        const auto work = [&](std::uint64_t) -> std::string {
            for (std::uint64_t i = 1; i <= earlier_run_count; ++i)
                sim::run_scenario(scenario_, scenario_.seed ^ i);
            const auto sink = os::FileSink::create(path("trace"));
            if (!sink) return sink.error().text();
            trace::TraceWriter writer(**sink, {});
            trace::RingSink unused(0);
            sim::RunOptions options;
            options.sink = tracing == Tracing::on ? &unused : nullptr;
            options.observe = [&](const trace::Event& event) { writer.add(event); };
            sim::run_scenario(scenario_, scenario_.seed, std::move(options));
            writer.finish();
            return {};
        };
        std::string ending;
        TRY(run_jobs({.run = work, .take = [&](const JobResult& result) {
                          ending = result.line.value_or("its process " + result.status);
                      }}));
        return take_trace(ending);
    }

    Detection compare(const char* detector,
                      const std::string& about,
                      const std::function<Expected<Events, IoError>()>& run_again) const {
        const auto other = run_again();
        if (!other) return {detector, about, Detected::unavailable, 0, other.error().text()};
        const auto divergence = trace::first_divergence(plain_, *other);
        if (!divergence) return {detector, about};
        const std::string text = trace::diff_text(plain_, *other);
        return {detector, about, Detected::leak, divergence->position + 1, text};
    }

    Detection trap() const {
        Detection detection{"system", "with traps on clocks and system calls"};
        SharedCount count;
        const auto work = [&](std::uint64_t) -> std::string {
            if (!trap_real_world()) return "the kernel refuses a seccomp filter";
            sim::RunOptions options;
            options.observe = [&](const trace::Event& event) { count.value() = event.id.value(); };
            sim::run_scenario(scenario_, scenario_.seed, std::move(options));
            return {};
        };
        JobResult result;
        const auto ran = run_jobs({.run = work, .take = [&](JobResult one) { result = one; }});
        if (result.notes.empty()) {
            detection.text = result.line.value_or("its process " + result.status);
            if (!ran && !result.line) detection.text = ran.error().text();
            if (!detection.text.empty()) detection.result = Detected::unavailable;
            return detection;
        }
        const std::size_t seen = std::min<std::size_t>(std::uint64_t{count.value()}, plain_.size());
        detection.result = Detected::leak;
        detection.event = seen + 1;
        detection.text = fmt::format("{} after event {}:\n{}\ncall stack, for addr2line -fCe:\n{}",
                                     trim(result.notes),
                                     seen,
                                     last_event_text(seen),
                                     result.errors);
        return detection;
    }

    std::string last_event_text(std::size_t count) const {
        trace::Snapshot names;
        for (std::size_t at = 0; at < count; ++at)
            apply(names, plain_[at]);
        return count == 0 ? "  (the start)" : trace::event_text(plain_[count - 1], names);
    }

    const sim::Scenario& scenario_;
    std::string directory_;
    Events plain_;
};

void print_detection(const Detection& detection, bool is_json) {
    constexpr std::array words{"same", "leak", "unavailable"};
    const char* const word = words.at(static_cast<std::size_t>(detection.result));
    if (is_json) {
        Json json{{"detector", detection.detector}, {"result", word}, {"text", detection.text}};
        json["event"] = detection.result == Detected::leak ? Json(detection.event) : Json();
        return fmt::print("{}\n", to_line(json));
    }
    fmt::print("{:<12} {:<5} {}\n", detection.detector, word, detection.about);
    for (const std::string_view line : split_list(detection.text, '\n'))
        fmt::print("    {}\n", line);
}

// `report` is called after each detector. Fails if the plain run leaves no trace.
Expected<void, IoError> check_for_leaks(const sim::Scenario& scenario,
                                        const std::vector<std::string>& other_builds,
                                        const std::function<void(const Detection&)>& report) {
    const std::string directory = TRY(os::make_temporary_directory("glasslog-leaks"));
    auto searched =
        LeakSearch(scenario, std::filesystem::absolute(directory)).run(other_builds, report);
    TRY(os::remove_tree(directory));
    return searched;
}

}  // namespace

ExitCode report_leaks(const sim::Scenario& scenario,
                      const std::vector<std::string>& other_builds,
                      bool is_json) {
    bool has_leak = false;
    bool is_complete = true;
    const auto checked = check_for_leaks(scenario, other_builds, [&](const Detection& detection) {
        has_leak |= detection.result == Detected::leak;
        is_complete &= detection.result != Detected::unavailable;
        print_detection(detection, is_json);
    });
    if (!checked) return complain("sim run", checked.error().text());
    if (has_leak) return ExitCode::nondeterminism;
    if (is_complete && !is_json) fmt::print("only the seed determines this run\n\n");
    return is_complete ? ExitCode::done : ExitCode::false_green;
}

}  // namespace glasslog::cli
