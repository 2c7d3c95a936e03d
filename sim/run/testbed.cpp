#include "sim/run/testbed.hpp"

#include "sim/checkers/checkers.hpp"
#include "sim/checkers/expectations.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

class FinalCheck final : public Checker {
public:
    explicit FinalCheck(std::function<void()> check) : check_(std::move(check)) {}

    void conclude() override { check_(); }

private:
    std::function<void()> check_;
};

}  // namespace

World& Testbed::world() {
    return context_.cluster.world();
}

void Testbed::watch(Checker& checker) {
    context_.checkers.add(checker);
}

void Testbed::at_verdict(std::function<void()> check) {
    add_checker<FinalCheck>(std::move(check));
}

void Testbed::violate(const std::string& text, const Affected& affected) {
    context_.expectations.see_extension(use_.name, {text, affected});
}

void Testbed::reject(const std::string& expected) {
    context_.expectations.problem(
        {fmt::format("the line '{}' is invalid; expected {}", print(use_), expected)});
}

NodeId Testbed::add_client(const std::string& name, ClientFactory factory) {
    if (world().find_node(name) || name == "operator") {
        reject(fmt::format("a new name, but there is a node {}", name));
        return no_node;
    }
    const NodeId node = world().add_node(
        {.name = name, .role = trace::NodeRole::client},
        [this, factory = std::move(factory)](std::vector<runtime::Runtime> reactors) {
            client::ClusterConfig cluster = context_.cluster.client_config();
            cluster.on_record = [&history = context_.history](const client::NewRecord& record) {
                history.sent_unnumbered(record);
            };
            return factory(reactors.front(), cluster);
        });
    world().at(world().now(), [this, node] { world().restart(node); });
    return node;
}

void Testbed::before_server_start(std::function<void(broker::BrokerRules&)> adjust) {
    context_.cluster.before_server_start(std::move(adjust));
}

void Testbed::attach() {
    const Extensions& all = context_.scenario.extensions;
    const auto extension = std::ranges::find(all, use_.name, &Extension::name);
    if (extension == all.end()) return reject("an extension of this program");
    extension->attach(*this);
}

void Testbed::end() {
    for (const auto& stop : std::exchange(stops_, {}))
        stop();
}

}  // namespace glasslog::sim
