#pragma once

// Handles SIGTERM, SIGINT and SIGHUP (the terminal was closed).

#include "core/base/unique_function.hpp"
#include "core/os/process.hpp"

#include <atomic>
#include <csignal>
#include <thread>

namespace glasslog::os {

// Threads that are started while it exists block these signals, also those of a library. Any other
// thread could receive the first signal, which would then end the process without a last commit.
class TerminationBlocker {
public:
    TerminationBlocker();
    ~TerminationBlocker();

    TerminationBlocker(const TerminationBlocker&) = delete;
    TerminationBlocker& operator=(const TerminationBlocker&) = delete;

private:
    sigset_t before_{};
};

// Blocks these signals in the calling thread and in threads that are started later, and waits
// for them in a thread of its own. So the second signal ends the process even when the reactors are
// busy. SIGHUP stays ignored if it was before: nohup(1) does this.
class TerminationHandler {
public:
    // `at_first` runs in that thread, at the first signal.
    explicit TerminationHandler(UniqueFunction<void()> at_first);

    // The signals stay blocked.
    ~TerminationHandler();

    TerminationHandler(const TerminationHandler&) = delete;
    TerminationHandler& operator=(const TerminationHandler&) = delete;

    // True as soon as a signal was sent to this process, even if `at_first` has not run yet.
    bool has_signal() const;

private:
    void wait();

    UniqueFunction<void()> at_first_;
    Descriptor signals_;
    Descriptor wake_;
    std::atomic<bool> has_signal_ = false;
    std::thread thread_;
};

}  // namespace glasslog::os
