#include "sim/checkers/zookeeper/sessions_kept.hpp"

#include "core/runtime/rare_paths.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

constexpr Duration look_interval = Duration::milliseconds(100);

// These paths pause a server of the ensemble, hold back what it forwards, or drop a connection. The
// others only choose another way to do the same work, or are not in its code.
constexpr runtime::RarePath paths_that_delay_pings[]{runtime::RarePath::slow_lookup,
                                                     runtime::RarePath::slow_apply,
                                                     runtime::RarePath::lost_quorum_response,
                                                     runtime::RarePath::lost_response,
                                                     runtime::RarePath::dropped_idle_connection,
                                                     runtime::RarePath::muted_connection,
                                                     runtime::RarePath::one_command_envelope,
                                                     runtime::RarePath::dropped_zookeeper_client,
                                                     runtime::RarePath::zookeeper_reconnect};

bool can_delay_pings(const ForceRarePath& fault) {
    if (fault.path < ForceRarePath::first_named) return true;
    const auto path = static_cast<runtime::RarePath>(fault.path - ForceRarePath::first_named);
    return std::ranges::count(paths_that_delay_pings, path) > 0;
}

}  // namespace

SessionsKept::SessionsKept(const Scenario& scenario, World& world, const EnsembleHistory& history)
    : scenario_(scenario), world_(world), history_(history) {
    for (const std::string& name : scenario.ensemble)
        servers_.insert(*world.find_node(name));
    look();
}

void SessionsKept::look() {
    world_.at(world_.now() + look_interval, [this] { look(); });
    for (const FaultReport& report : world_.faults()) {
        if (heals(report.fault) && !report.is_healed) last_active_[report.id] = world_.now();
    }
}

bool SessionsKept::disturbs(const FaultReport& report, NodeId client) const {
    const Fault& fault = report.fault;
    if (std::holds_alternative<Crash>(fault) || std::holds_alternative<Restart>(fault))
        return false;
    if (const auto* const forced = std::get_if<ForceRarePath>(&fault))
        return report.effects > 0 && can_delay_pings(*forced);
    if (kind_of(fault).part == FaultPart::store) return false;
    std::vector<NodeId> nodes = nodes_of(fault);
    // The node that gets the misdirected connections does not suffer.
    if (std::holds_alternative<WrongHost>(fault)) nodes.pop_back();
    return std::ranges::all_of(nodes, [&](NodeId node) {
        return node == client || node == no_node || servers_.contains(node);
    });
}

// True for a client that cannot use every server.
bool SessionsKept::is_restricted(NodeId client) const {
    return std::ranges::any_of(scenario_.loads, [&](const LoadSpec& load) {
        const auto* const session = std::get_if<SessionLoad>(&load.work);
        return session != nullptr && !session->servers.empty() &&
               world_.find_node(load.client) == client;
    });
}

bool SessionsKept::is_protected(std::int64_t session) const {
    const NodeId client = history_.client_of(session);
    return history_.client(client).session == session && !is_restricted(client);
}

void SessionsKept::see_append(NodeId node, const trace::kinds::BatchAppended& batch) {
    if (!servers_.contains(node)) return;
    LastAppend& last = last_appends_[batch.leader_epoch];
    if (batch.last > last.offset) last = {batch.last, world_.now()};
}

std::optional<std::string> SessionsKept::see(const trace::kinds::SessionChanged& change) {
    if (change.change == trace::SessionChange::opened)
        timeouts_.emplace(change.session, Duration::milliseconds(change.timeout_ms));
    const NodeId client = history_.client_of(change.session);
    if (change.change != trace::SessionChange::expired || !is_protected(change.session))
        return std::nullopt;
    const Duration excused = timeouts_[change.session] * 2 + look_interval;
    const Instant decided =
        last_appends_[LeaderEpoch(static_cast<std::int32_t>(change.zxid >> 32))].at;
    for (const FaultReport& report : world_.faults()) {
        const auto active = last_active_.find(report.id);
        const Instant end = active == last_active_.end() ? report.injected_at : active->second;
        if (disturbs(report, client) && decided <= end + excused) return std::nullopt;
    }
    return fmt::format("the session of {} expires, although it is running and can reach a server",
                       world_.name_of(client));
}

}  // namespace glasslog::sim
