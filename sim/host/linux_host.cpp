#include "sim/host/linux_host.hpp"

#include "sim/host/kernel.hpp"
#include "sim/host/system_files.hpp"

#include <fmt/format.h>

#include <sched.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>

namespace glasslog::sim::host {
namespace {

// The simulator and its guests take turns, so a second processor would only add the time to wake
// it, which is more than a system call takes. Children inherit the choice.
class OneProcessor {
public:
    OneProcessor() {
        if (::sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
        const auto present = static_cast<std::size_t>(std::max(::sched_getcpu(), 0));
        std::size_t chosen = present;
        for (std::size_t step = 0; step < CPU_SETSIZE; ++step) {
            const std::size_t candidate = (present + step) % CPU_SETSIZE;
            if (CPU_ISSET(candidate, &allowed_) == 0 || !claim(candidate)) continue;
            chosen = candidate;
            break;
        }
        cpu_set_t one{};
        CPU_SET(chosen, &one);
        ::sched_setaffinity(0, sizeof one, &one);
    }

    ~OneProcessor() { ::sched_setaffinity(0, sizeof allowed_, &allowed_); }

private:
    // Parallel runs must not all stay on the processor on which they were forked. An abstract
    // socket is a lock that leaves no file behind.
    bool claim(std::size_t processor) const {
        sockaddr_un name{.sun_family = AF_UNIX};
        fmt::format_to(&name.sun_path[1], "glasslog-guests-{}", processor);
        return ::bind(claim_.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0;
    }

    cpu_set_t allowed_{};
    os::Descriptor claim_{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
};

class LinuxHost final : public GuestHost {
public:
    // Each file that guests write takes a descriptor of the simulator.
    LinuxHost() {
        rlimit descriptors{};
        ::getrlimit(RLIMIT_NOFILE, &descriptors);
        descriptors.rlim_cur = descriptors.rlim_max;
        ::setrlimit(RLIMIT_NOFILE, &descriptors);
    }

    std::unique_ptr<GuestProcesses> start(const runtime::Runtime& runtime,
                                          GuestLaunch launch,
                                          GuestObserver& observer) override {
        if (!std::exchange(has_system_files_, true)) add_system_files(site_.files, launch);
        return std::make_unique<Kernel>(runtime, std::move(launch), observer, site_);
    }

private:
    OneProcessor processor_;
    Site site_;
    bool has_system_files_ = false;
};

}  // namespace

std::unique_ptr<GuestHost> make_linux_host() {
    return std::make_unique<LinuxHost>();
}

HostFacts examine_host() {
    Tracer tracer;
    auto tracee = tracer.launch({"true", {}});
    if (!tracee) return {tracee.error()};
    if (auto prepared = tracer.prepare_image(*tracee); !prepared) return {prepared.error()};
    return {.can_hide_processor = Processor::hide_identity(tracer, *tracee)};
}

}  // namespace glasslog::sim::host
