#pragma once

// What a node is, as far as several panes need it.

#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/model/text/language.hpp"

namespace glasslog::gui {

// The clients by which the simulator creates and changes topics and reads the logs at the end, and
// by which `glasslog up` checks its nodes. The user has not started them, so they are not shown.
inline bool is_hidden(const trace::NodePicture& node) {
    return (node.role == trace::NodeRole::admin &&
            (node.name == "admin" || node.name == "operator")) ||
           (node.role == trace::NodeRole::consumer && node.name == "auditor") ||
           (node.role == trace::NodeRole::client && node.name == "glasslog-up");
}

inline bool is_hidden(const trace::Snapshot& snapshot, NodeId id) {
    const auto found = snapshot.nodes->find(id);
    return found != snapshot.nodes->end() && is_hidden(*found->second);
}

// True if a fault has ended the node, as opposed to a clean shutdown.
inline bool has_crashed(const trace::NodePicture& node) {
    return node.state == trace::NodeState::crashed || node.state == trace::NodeState::lost_power;
}

// Returns "" for a node that runs.
inline std::string state_text(trace::NodeState state, Translator tr) {
    constexpr const char* texts[] = {tr_later("not started"),
                                     "",
                                     tr_later("❚❚ paused"),
                                     tr_later("✕ crashed"),
                                     tr_later("✕ power lost"),
                                     tr_later("■ stopped")};
    return tr(texts[int(state)]);
}

}  // namespace glasslog::gui
