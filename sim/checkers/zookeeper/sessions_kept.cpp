#include "sim/checkers/zookeeper/sessions_kept.hpp"

#include "core/base/overloaded.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace glasslog::sim {
namespace {

constexpr Duration look_interval = Duration::milliseconds(100);

// The same node twice if the fault has one. no_node: all others.
std::array<NodeId, 2> nodes_of(const Fault& fault) {
    using Pair = std::array<NodeId, 2>;
    return std::visit(overloaded{[](const CutOneWay& f) {
                                     return Pair{f.from, f.to};
                                 },
                                 [](const WrongHost& f) {
                                     return Pair{f.from, f.from};
                                 },
                                 [](const HalfOpen& f) {
                                     return Pair{f.silent, f.other};
                                 },
                                 [](const StoreFault&) {
                                     return Pair{no_node, no_node};
                                 },
                                 [](const auto& f) {
                                     if constexpr (requires { f.node; }) {
                                         return Pair{f.node, f.node};
                                     } else {
                                         return Pair{f.a, f.b};
                                     }
                                 }},
                      fault);
}

}  // namespace

SessionsKept::SessionsKept(const Scenario& scenario, World& world, const EnsembleHistory& history)
    : world_(world), history_(history) {
    for (const std::string& name : scenario.ensemble)
        servers_.insert(*world.find_node(name));
    for (const LoadSpec& load : scenario.loads) {
        const auto* const session = std::get_if<SessionLoad>(&load.work);
        if (session != nullptr && !session->servers.empty())
            restricted_.insert(*world.find_node(load.client));
    }
    look();
}

void SessionsKept::look() {
    world_.at(world_.now() + look_interval, [this] { look(); });
    for (const FaultReport& report : world_.faults()) {
        if (heals(report.fault) && !report.is_healed) last_active_[report.id] = world_.now();
    }
}

bool SessionsKept::disturbs(const Fault& fault, NodeId client) const {
    if (std::holds_alternative<Crash>(fault) || std::holds_alternative<Restart>(fault))
        return false;
    return std::ranges::all_of(nodes_of(fault), [&](NodeId node) {
        return node == client || node == no_node || servers_.contains(node);
    });
}

std::optional<std::string> SessionsKept::see(const trace::kinds::SessionChanged& change) {
    if (change.change == trace::SessionChange::opened)
        timeouts_.emplace(change.session, Duration::milliseconds(change.timeout_ms));
    const NodeId client = history_.client_of(change.session);
    const bool is_wanted = history_.client(client).session == change.session;
    if (change.change != trace::SessionChange::expired || !is_wanted ||
        restricted_.contains(client))
        return std::nullopt;
    const Duration excused = timeouts_[change.session] * 2 + look_interval;
    for (const FaultReport& report : world_.faults()) {
        const auto active = last_active_.find(report.id);
        const Instant end = active == last_active_.end() ? report.injected_at : active->second;
        if (disturbs(report.fault, client) && world_.now() <= end + excused) return std::nullopt;
    }
    return fmt::format("the session of {} expires, although it is running and can reach a server",
                       world_.name_of(client));
}

}  // namespace glasslog::sim
