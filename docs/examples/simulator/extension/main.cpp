// A simulator with a property, a fault and a workload of its own. See
// docs/how-to/extend-the-simulator.md.

#include "cli/sim/program.hpp"
#include "core/base/text/parse.hpp"
#include "core/client/producer/producer.hpp"
#include "sim/language/parser/token_reader.hpp"
#include "sim/run/testbed.hpp"

#include <algorithm>

namespace {

namespace client = glasslog::client;
namespace runtime = glasslog::runtime;
namespace sim = glasslog::sim;
using glasslog::Duration;
using glasslog::Instant;
using glasslog::NodeId;

// --- A property: `use isr-at-least 2`

class IsrChecker final : public sim::Checker {
public:
    IsrChecker(sim::Testbed& testbed, int least) : testbed_(testbed), least_(least) {}

    void see_event(const glasslog::trace::Event& event) override {
        const auto change = glasslog::trace::decode<glasslog::trace::kinds::IsrChanged>(event);
        if (!change || std::ssize(change->isr.items()) >= least_) return;
        const std::string partition = fmt::format("{}-{}", change->topic, change->partition);
        testbed_.violate(partition + ": the ISR has only the node ids " + change->isr.text(),
                         {.partition = partition});
    }

private:
    sim::Testbed& testbed_;
    int least_;
};

void check_isr(sim::Testbed& testbed) {
    const auto& words = testbed.words();
    const auto least = words.size() == 1 ? glasslog::parse_number<int>(words[0]) : std::nullopt;
    if (!least) return testbed.reject("a number of replicas");
    testbed.add_checker<IsrChecker>(testbed, *least);
}

// --- A fault: `use hold-fetches b2 4s` delays the Fetch requests of b2 from then on

class FetchHolder final : public sim::LinkFilter {
public:
    explicit FetchHolder(NodeId sender) : sender_(sender) {}

    sim::Verdict filter(const sim::Packet& packet) override {
        constexpr std::int16_t fetch = 1;
        const bool is_fetch = packet.tag.api_key == fetch && !packet.tag.is_response;
        if (packet.from != sender_ || !is_fetch) return sim::Pass{};
        return sim::Deliver{Duration::max()};  // until the filter is removed
    }

private:
    NodeId sender_;
};

void hold_fetches(sim::Testbed& testbed) {
    sim::World& world = testbed.world();
    const auto& words = testbed.words();
    const auto node = words.size() == 2 ? world.find_node(words[0]) : std::nullopt;
    const auto time = words.size() == 2 ? sim::to_duration(words[1]) : std::nullopt;
    if (!node || !time || *time >= testbed.scenario().end)
        return testbed.reject("a node, and a time before the end");
    auto& holder = testbed.keep<FetchHolder>(*node);
    world.at(Instant() + *time, [&world, &holder, name = words[0]] {
        // The story of a failure begins with such events.
        world.emit(glasslog::no_node,
                   glasslog::trace::kinds::FaultInjected{.text = "hold-fetches " + name,
                                                         .name = "hold-fetches",
                                                         .targets = std::vector{name}});
        world.add_filter(holder);
    });
    testbed.at_end([&world, &holder] { world.remove_filter(holder); });
}

// --- A workload: `use bursts orders` produces up to 100 records at once, every second

class Bursts final : public sim::Program {
public:
    Bursts(const runtime::Runtime& runtime, const client::ClusterConfig& cluster, std::string topic)
        : runtime_(runtime), producer_(runtime, cluster, {}), topic_(std::move(topic)) {}

    void start() override {
        const std::uint64_t count = runtime_.random.draw("bursts", topic_) % 100;
        for (std::uint64_t i = 0; i <= count; ++i) {
            client::NewRecord record{.topic = topic_};
            record.value = glasslog::Bytes::copy_of(glasslog::as_bytes("burst"));
            if (!producer_.produce(std::move(record), [](const auto& /*place*/) {})) break;
        }
        timer_ =
            runtime_.executor.at(runtime_.clock.now() + Duration::seconds(1), [this] { start(); });
    }

private:
    runtime::Runtime runtime_;
    client::Producer producer_;
    std::string topic_;
    runtime::Timer timer_;
};

void add_bursts(sim::Testbed& testbed) {
    if (testbed.words().size() != 1) return testbed.reject("a topic");
    const std::string topic = testbed.words()[0];
    const NodeId node = testbed.add_client("bursts", [topic](const auto& own, const auto& cluster) {
        return std::make_unique<Bursts>(own, cluster, topic);
    });
    if (node != glasslog::no_node)
        testbed.at_end([&testbed, node] { testbed.world().crash(node); });
}

}  // namespace

int main(int argc, char** argv) {
    return glasslog::cli::simulator_main(
        argc,
        argv,
        {{"isr-at-least", "N: each ISR has at least N replicas", check_isr},
         {"hold-fetches", "NODE TIME: its Fetch requests wait from then on", hold_fetches},
         {"bursts", "TOPIC: produces up to 100 records at once", add_bursts}});
}
