// A simulator with leaks of nondeterminism, for the test of --check-determinism. With `use NAME`,
// the world emits the log line "leaked VALUE" after one second.

#include "cli/sim/program.hpp"
#include "core/trace/kinds/node.hpp"
#include "sim/run/testbed.hpp"
#include "tests/sim/leaks/build_leaks.hpp"

#include <chrono>
#include <ctime>
#include <memory>
#include <sys/random.h>
#include <thread>
#include <unordered_set>

namespace {

namespace sim = glasslog::sim;

using Leak = std::uint64_t (*)(sim::Testbed&);

sim::Extension leak(const std::string& name, Leak value_of) {
    const auto attach = [value_of](sim::Testbed& testbed) {
        sim::World& world = testbed.world();
        world.at(glasslog::Instant() + glasslog::Duration::seconds(1), [&, value_of] {
            const std::string text = fmt::format("leaked {}", value_of(testbed));
            world.emit(glasslog::no_node, glasslog::trace::kinds::LogLine{0, "test", text});
        });
    };
    return {name, "a leak", attach};
}

template <std::uint64_t (*function)()>
std::uint64_t result_of(sim::Testbed& /*testbed*/) {
    return function();
}

std::uint64_t nothing() {
    return 7;
}

std::uint64_t order_of_pointers() {
    std::vector<std::unique_ptr<std::uint64_t>> owners;
    std::unordered_set<const std::uint64_t*> pointers;
    for (std::uint64_t i = 0; i < 1'000; ++i)
        pointers.insert(owners.emplace_back(std::make_unique<std::uint64_t>(i)).get());
    glasslog::StableHash hash;
    for (const std::uint64_t* const pointer : pointers)
        hash.add(*pointer);
    return hash.value();
}

std::uint64_t uninitialized_memory() {
    const auto words = std::make_unique_for_overwrite<std::uint64_t[]>(500);
    return static_cast<const volatile std::uint64_t*>(words.get())[250];
}

// Two runs get the same value, so only a trap finds these four.
std::uint64_t steady_clock() {
    return std::chrono::steady_clock::now().time_since_epoch().count() > 0 ? 1 : 0;
}

std::uint64_t wall_clock() {
    return std::time(nullptr) > 0 ? 1 : 0;
}

std::uint64_t entropy() {
    std::uint64_t value = 0;
    return static_cast<std::uint64_t>(getrandom(&value, sizeof value, 0));
}

std::uint64_t second_thread() {
    std::uint64_t value = 0;
    std::thread([&value] { value = 1; }).join();
    return value;
}

std::uint64_t local_time() {
    const std::time_t epoch = 0;
    std::tm local{};
    return static_cast<std::uint64_t>(localtime_r(&epoch, &local)->tm_min);
}

std::uint64_t static_counter() {
    static std::uint64_t count = 0;
    return ++count;
}

std::uint64_t draw_of_an_observer(sim::Testbed& testbed) {
    if (testbed.is_traced()) testbed.world().draw(glasslog::no_node, "test", "sample");
    return testbed.world().draw(glasslog::no_node, "test", "sample");
}

}  // namespace

int main(int argc, char** argv) {
    return glasslog::cli::simulator_main(argc,
                                         argv,
                                         {leak("nothing", result_of<nothing>),
                                          leak("pointer-order", result_of<order_of_pointers>),
                                          leak("new-memory", result_of<uninitialized_memory>),
                                          leak("stack", result_of<uninitialized_variable>),
                                          leak("steady-clock", result_of<steady_clock>),
                                          leak("time", result_of<wall_clock>),
                                          leak("entropy", result_of<entropy>),
                                          leak("time-zone", result_of<local_time>),
                                          leak("thread", result_of<second_thread>),
                                          leak("float", result_of<floating_point_sum>),
                                          leak("argument-order", result_of<argument_order>),
                                          leak("static", result_of<static_counter>),
                                          leak("observer", draw_of_an_observer)});
}
