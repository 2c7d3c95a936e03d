#pragma once

// GuestProgram: one start of a guest. It turns the output of the processes into lines of the trace,
// and stops them as an init system would.

#include "core/trace/kinds/guest.hpp"
#include "sim/workloads/guests/kafka_tap.hpp"
#include "sim/workloads/load_program.hpp"

#include <array>

namespace glasslog::sim {

// A guest gets this long between SIGTERM and SIGKILL, as in Docker.
inline constexpr Duration guest_grace_time = Duration::seconds(10);

class GuestProgram final : public LoadProgram, private GuestObserver {
public:
    struct Setup {
        GuestHost& host;
        GuestLaunch launch;
        History& history;
        StageReporter reporter;

        // The command begins once this is true. It gets the time since the node has started.
        std::function<bool(Duration waited)> is_due;

        // One of these two is called when the processes have ended. The node must then stop.
        std::function<void(const trace::kinds::GuestExited&)> on_exit;
        std::function<void(const GuestRefusal&)> on_refusal;
    };

    GuestProgram(const runtime::Runtime& runtime, Setup setup);

    void start() override;
    bool leave(UniqueFunction<void()> done) override;

    // Works like leave(), but is no fault: the run needs the guest no longer.
    void dismiss();

private:
    void on_output(int stream, std::string_view bytes) override;
    void on_exit(GuestExit exit) override;
    void on_refusal(const GuestRefusal& refusal) override;

    void begin_when_due(Duration waited);
    void terminate(trace::GuestEnd cause);
    void print(std::string_view line);

    runtime::Runtime runtime_;
    Setup setup_;
    GuestActivity& activity_;
    ExchangeReader reader_;
    KafkaTap tap_;
    std::array<std::string, 2> unfinished_lines_;  // for standard output and standard error
    trace::GuestEnd cause_ = trace::GuestEnd::own;
    bool has_ended_ = false;
    runtime::Timer timer_;
    std::unique_ptr<GuestProcesses> processes_;  // Their connections need the tap.
};

}  // namespace glasslog::sim
