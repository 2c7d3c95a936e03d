#include "gui/model/faults.hpp"

#include "gui/model/objects.hpp"
#include "gui/model/roles.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using trace::NodeState;

// Null unless a scenario can name the node.
const trace::NodePicture* named_node(const trace::Snapshot& now, NodeId id) {
    const auto found = now.nodes->find(id);
    return found == now.nodes->end() || is_hidden(*found->second) ? nullptr : &*found->second;
}

// Returns why the fault does not apply, or "" if it does.
std::string refusal(const sim::FaultKind& kind, const trace::NodePicture& node, Translator tr) {
    const bool is_paused = node.state == NodeState::paused;
    const bool is_running = node.state == NodeState::up || is_paused;
    const bool is_server = trace::is_server(node.role);
    if (kind.needs == sim::NodeNeed::down) return is_running ? tr("the node is running") : "";
    if (kind.needs == sim::NodeNeed::paused) return is_paused ? "" : tr("the node is not paused");
    if (kind.part == sim::FaultPart::disk && !is_server)
        return tr("select a broker or a controller");
    return is_running ? "" : tr("the node is not running");
}

}  // namespace

std::string Fault::step(const std::string& node, const std::string& peer) const {
    const std::string nodes[]{node, is_against_others ? sim::other_nodes_word : peer};
    return sim::fault_step_text(kind, nodes, {&value, 1});
}

std::span<const Fault> faults() {
    using sim::kind_of;
    static const Fault menu[]{
        {"crash", tr_later("Crash"), kind_of(sim::Crash{})},
        {"power-loss", tr_later("Power loss"), kind_of(sim::PowerLoss{})},
        {"stop", tr_later("Shut down cleanly"), kind_of(sim::FaultOperation::stop)},
        {"restart", tr_later("Restart"), kind_of(sim::Restart{})},
        {"pause", tr_later("Pause the process"), kind_of(sim::Pause{})},
        {"resume", tr_later("Resume the process"), kind_of(sim::FaultOperation::resume)},
        {.name = "isolate",
         .label = tr_later("Cut off from all others"),
         .kind = kind_of(sim::Cut{}),
         .is_against_others = true},
        {"skew",
         tr_later("Set the clock 5 s ahead"),
         kind_of(sim::ClockSkew{}),
         Duration::seconds(5)},
        {"slow-disk", tr_later("Slow down the disk"), kind_of(sim::SlowDisk{}), std::int64_t{100}},
        {"full-disk", tr_later("Fill the disk"), kind_of(sim::FullDisk{}), std::int64_t{0}},
        {"dead-store", tr_later("Take the store down"), kind_of(sim::DeadStore{})},
        {"cut", tr_later("Cut the link"), kind_of(sim::Cut{})},
        {"clog", tr_later("Hold all messages"), kind_of(sim::Clog{})},
        {"slow-link",
         tr_later("Delay by 500 ms"),
         kind_of(sim::SlowLink{}),
         Duration::milliseconds(500)}};
    return menu;
}

Expected<std::string, std::string> step_of(const Fault& fault,
                                           const trace::Snapshot& now,
                                           const std::string& selected,
                                           Translator tr) {
    if (fault.kind.part == sim::FaultPart::store) {
        if (now.copies->empty()) return Unexpected{tr("nothing is in a store")};
        return fault.step();
    }
    if (!fault.needs_link()) {
        const auto id = node_in(selected);
        if (!id) return Unexpected{tr("click a node first")};
        const trace::NodePicture* const node = named_node(now, *id);
        if (node == nullptr) return Unexpected{tr("the node has not started yet")};
        std::string reason = refusal(fault.kind, *node, tr);
        if (!reason.empty()) return Unexpected{std::move(reason)};
        return fault.step(node->name);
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
    return fault.step(one->name, other->name);
}

std::string fault_text(const trace::kinds::FaultInjected& fault, Translator tr) {
    if (fault.is_end() && fault.sort == trace::FaultSort::pause)
        return tr("%1 continues", fault.targets.text());
    const sim::FaultKind* const kind = sim::find_fault_kind(fault.name);
    if (kind == nullptr || tr.language() == Language::english)
        return fault.is_end() ? tr("end of %1", fault.ended) : fault.text;
    Phrase brief{std::string(kind->brief), {}};
    for (const std::string& node : fault.targets.items())
        brief.arguments.push_back(node == sim::other_nodes_word ? tr("the other nodes") : node);
    if (!fault.is_end()) return tr(brief);
    if (kind->part == sim::FaultPart::network)
        return tr("the network is back: %1", join(brief.arguments, ", "));
    return tr("end of the fault: %1", tr(brief));
}

bool is_lasting(std::string_view step) {
    const std::string_view first_word = step.substr(0, step.find(' '));
    return std::ranges::any_of(faults(), [&](const Fault& fault) {
        return fault.is_lasting() && fault.kind.first_word() == first_word;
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
