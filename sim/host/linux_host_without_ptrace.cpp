// Replaces the rest of this folder where the processor is not an x86-64.

#include "sim/host/linux_host.hpp"

namespace glasslog::sim::host {
namespace {

GuestRefusal wrong_processor() {
    return {"needs Linux on an x86-64 processor",
            "run it on such a machine, or against real brokers with glasslog up --scenario"};
}

struct NoProcesses final : GuestProcesses {
    void terminate() override {}

    runtime::Timer refusal;
};

struct RefusingHost final : GuestHost {
    std::unique_ptr<GuestProcesses> start(const runtime::Runtime& runtime,
                                          GuestLaunch /*launch*/,
                                          GuestObserver& observer) override {
        auto nothing = std::make_unique<NoProcesses>();
        nothing->refusal = runtime.executor.at(runtime.clock.now(), [&observer] {
            observer.on_refusal(wrong_processor());
        });
        return nothing;
    }
};

}  // namespace

std::unique_ptr<GuestHost> make_linux_host() {
    return std::make_unique<RefusingHost>();
}

HostFacts examine_host() {
    return {wrong_processor()};
}

}  // namespace glasslog::sim::host
