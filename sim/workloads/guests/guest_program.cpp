#include "sim/workloads/guests/guest_program.hpp"

#include "core/base/text/printable.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// A longer line is cut into several.
constexpr std::size_t guest_line_bytes_max = 2'000;
constexpr std::size_t guest_lines_max = 200'000;
constexpr Duration guest_start_interval = Duration::milliseconds(10);
constexpr int killing_signal = 9;

}  // namespace

GuestProgram::GuestProgram(const runtime::Runtime& runtime, Setup setup)
    : runtime_(runtime),
      setup_(std::move(setup)),
      activity_(setup_.history.guests().guests[setup_.launch.name]),
      reader_(setup_.launch.name, setup_.history, runtime.trace, setup_.reporter),
      tap_(runtime.transport, reader_, *this) {
    activity_.begin_process(setup_.history.promises().now());
}

void GuestProgram::start() {
    if (cause_ == trace::GuestEnd::own) begin_when_due(Duration());
}

void GuestProgram::begin_when_due(Duration waited) {
    if (setup_.is_due(waited)) {
        processes_ = setup_.host.start(runtime_.with(tap_.transport()), setup_.launch, *this);
        return;
    }
    timer_ = runtime_.executor.at(runtime_.clock.now() + guest_start_interval, [this, waited] {
        begin_when_due(waited + guest_start_interval);
    });
}

// The node stops when the processes have ended, so `done` has nothing left to do.
bool GuestProgram::leave(UniqueFunction<void()> /*done*/) {
    terminate(trace::GuestEnd::stopped);
    return true;
}

void GuestProgram::dismiss() {
    terminate(trace::GuestEnd::dismissed);
}

void GuestProgram::terminate(trace::GuestEnd cause) {
    if (has_ended_ || cause_ != trace::GuestEnd::own) return;
    cause_ = cause;
    const Duration grace = processes_ ? guest_grace_time : Duration();
    timer_ = runtime_.executor.at(runtime_.clock.now() + grace, [this] {
        processes_.reset();
        on_exit({.signal = killing_signal});
    });
    if (processes_) processes_->terminate();
}

void GuestProgram::on_output(int stream, std::string_view bytes) {
    std::string& line = unfinished_lines_[stream == 1 ? 0 : 1];
    for (const char c : bytes) {
        if (c == '\n' || line.size() == guest_line_bytes_max) print(std::exchange(line, {}));
        if (c != '\n') line += c;
    }
}

void GuestProgram::print(std::string_view line) {
    if (has_ended_) return;
    if (activity_.lines.size() == guest_lines_max) {
        return on_refusal({fmt::format("has printed {} lines", guest_lines_max),
                           "lower its log level, or send its output to /dev/null"});
    }
    std::string text = printable_line(line);
    activity_.active_at = setup_.history.promises().now();
    activity_.print(text);
    trace::emit(runtime_.trace, trace::kinds::GuestPrinted{std::move(text)});
}

void GuestProgram::on_exit(GuestExit exit) {
    for (std::string& line : unfinished_lines_) {
        if (!line.empty()) print(std::exchange(line, {}));
    }
    if (std::exchange(has_ended_, true)) return;
    timer_.cancel();
    if (cause_ == trace::GuestEnd::own)
        activity_.end_process(setup_.history.promises().now(), exit.code, exit.signal);
    const trace::kinds::GuestExited event{cause_, exit.code, exit.signal};
    trace::emit(runtime_.trace, event);
    setup_.on_exit(event);
}

void GuestProgram::on_refusal(const GuestRefusal& refusal) {
    if (!std::exchange(has_ended_, true)) setup_.on_refusal(refusal);
}

}  // namespace glasslog::sim
