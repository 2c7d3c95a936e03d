#pragma once

// GuestHost: runs the commands of guests as real processes whose time, network and random numbers
// are those of a simulated node. sim/host implements it for Linux. The rest of the simulator knows
// only this interface, so a program that does not link sim/host cannot start a command.

#include "core/runtime/runtime.hpp"
#include "sim/language/guest_load.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// Something that the simulator cannot do for a guest. It is no mistake of the guest.
struct GuestRefusal {
    std::string what;     // continues a sentence that begins with the guest: "calls ptrace"
    std::string way_out;  // what the user can do
};

// How a program has ended: by a signal, or with an exit code if `signal` is 0.
struct GuestExit {
    int code = 0;
    int signal = 0;
};

// All calls come in tasks of the guest's executor. No call follows on_exit() or on_refusal().
class GuestObserver {
public:
    virtual ~GuestObserver() = default;

    // `stream` is 1 for standard output, and 2 for standard error.
    virtual void on_output(int stream, std::string_view bytes) = 0;

    // The command and all its children have ended.
    virtual void on_exit(GuestExit exit) = 0;

    virtual void on_refusal(const GuestRefusal& refusal) = 0;
};

struct GuestLaunch {
    std::string name;  // also its host name
    GuestLoad guest;   // with an absolute directory
    std::vector<runtime::Endpoint> bootstrap;

    // Returns the names of all nodes so far. The list only grows.
    std::function<std::vector<std::string>()> hosts;
};

// The processes of one start of a guest. The destructor kills them.
class GuestProcesses {
public:
    virtual ~GuestProcesses() = default;

    // Sends SIGTERM to all of them.
    virtual void terminate() = 0;
};

// It has the files that the guests of one run share, and must outlive their processes.
class GuestHost {
public:
    virtual ~GuestHost() = default;

    // The command begins in a later task of the executor.
    virtual std::unique_ptr<GuestProcesses> start(const runtime::Runtime& runtime,
                                                  GuestLaunch launch,
                                                  GuestObserver& observer) = 0;
};

}  // namespace glasslog::sim
