#include "gui/model/faults.hpp"

#include "gui/model/objects.hpp"
#include "gui/model/roles.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using trace::NodeState;

constexpr Fault fault_table[] = {
    {"crash", tr_later("Crash"), "crash %1", Needs::running_node, false},
    {"power-loss", tr_later("Power loss"), "power-loss %1", Needs::running_node, false},
    {"stop", tr_later("Shut down cleanly"), "stop %1", Needs::running_node, false},
    {"restart", tr_later("Restart"), "restart %1", Needs::ended_node, false},
    {"pause", tr_later("Pause the process"), "pause %1", Needs::running_node, false},
    {"resume", tr_later("Resume the process"), "resume %1", Needs::paused_node, false},
    {"isolate", tr_later("Cut off from all others"), "cut %1 | others", Needs::running_node, true},
    {"skew", tr_later("Set the clock 5 s ahead"), "clock-skew %1 by 5s", Needs::running_node, true},
    {"slow-disk", tr_later("Slow down the disk"), "slow-disk %1 x100", Needs::running_server, true},
    {"full-disk", tr_later("Fill the disk"), "full-disk %1 after 0", Needs::running_server, true},
    {"dead-store", tr_later("Take the store down"), "dead-store", Needs::store, true},
    {"cut", tr_later("Cut the link"), "cut %1 | %2", Needs::link, true},
    {"clog", tr_later("Hold all messages"), "clog %1 | %2", Needs::link, true},
    {"slow-link", tr_later("Delay by 500 ms"), "slow-link %1 | %2 by 500ms", Needs::link, true}};

// Null unless a scenario can name the node.
const trace::NodePicture* named_node(const trace::Snapshot& now, NodeId id) {
    const auto found = now.nodes->find(id);
    return found == now.nodes->end() || is_hidden(*found->second) ? nullptr : &*found->second;
}

// Returns why the fault does not apply, or "" if it does.
std::string refusal(Needs needs, const trace::NodePicture& node, Translator tr) {
    const bool is_paused = node.state == NodeState::paused;
    const bool is_running = node.state == NodeState::up || is_paused;
    const bool is_server = trace::is_server(node.role);
    if (needs == Needs::ended_node) return is_running ? tr("the node is running") : "";
    if (needs == Needs::paused_node) return is_paused ? "" : tr("the node is not paused");
    if (needs == Needs::running_server && !is_server) return tr("select a broker or a controller");
    return is_running ? "" : tr("the node is not running");
}

}  // namespace

std::span<const Fault> faults() {
    return fault_table;
}

Expected<std::string, std::string> step_of(const Fault& fault,
                                           const trace::Snapshot& now,
                                           const std::string& selected,
                                           Translator tr) {
    const Translator fill;
    if (fault.needs == Needs::store) {
        if (now.copies->empty()) return Unexpected{tr("nothing is in a store")};
        return std::string(fault.step);
    }
    if (fault.needs != Needs::link) {
        const auto id = node_in(selected);
        if (!id) return Unexpected{tr("click a node first")};
        const trace::NodePicture* const node = named_node(now, *id);
        if (node == nullptr) return Unexpected{tr("the node has not started yet")};
        std::string reason = refusal(fault.needs, *node, tr);
        if (!reason.empty()) return Unexpected{std::move(reason)};
        return fill(fault.step, node->name);
    }
    const auto ends = link_in(selected);
    if (!ends) return Unexpected{tr("click a link first")};
    const trace::NodePicture* const one = named_node(now, ends->first);
    const trace::NodePicture* const other = named_node(now, ends->second);
    if (one == nullptr || other == nullptr) return Unexpected{tr("the node has not started yet")};
    const bool is_cut = std::ranges::any_of(*now.links, [&](const trace::LinkPicture& link) {
        return link_id(link.from, link.to) == selected && link.state == trace::LinkState::cut;
    });
    if (is_cut) return Unexpected{tr("the link is already cut")};
    return fill(fault.step, one->name, other->name);
}

bool is_lasting(std::string_view step) {
    const auto verb_of = [](std::string_view text) { return text.substr(0, text.find(' ')); };
    return std::ranges::any_of(fault_table, [&](const Fault& fault) {
        return fault.is_lasting && verb_of(fault.step) == verb_of(step);
    });
}

std::vector<std::string> setting_steps(const trace::Snapshot& now, const std::string& selected) {
    std::string name;
    std::vector<std::string> steps;
    const auto id = node_in(selected);
    const trace::NodePicture* const node = id ? named_node(now, *id) : nullptr;
    if (const auto partition = partition_in(selected)) {
        name = partition->topic;
        steps = {"min.insync.replicas=1",
                 "min.insync.replicas=2",
                 "min.insync.replicas=3",
                 "unclean.leader.election.enable=true",
                 "unclean.leader.election.enable=false",
                 "flush.messages=1",
                 "retention.ms=5000"};
    } else if (node != nullptr && node->role == trace::NodeRole::producer) {
        name = node->name;
        steps = {"acks=0", "acks=1", "acks=all", "rate=10/s", "rate=500/s"};
    }
    for (std::string& step : steps)
        step = "set " + name + " " + step;
    return steps;
}

}  // namespace glasslog::gui
