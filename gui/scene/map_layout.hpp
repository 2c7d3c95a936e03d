#pragma once

// The map of the cluster: controllers, brokers with their replicas, clients, and the messages
// between them.

#include "core/trace/snapshot.hpp"
#include "gui/scene/scene.hpp"

#include <vector>

namespace glasslog::gui {

// The input of layout_map(). `all` is the snapshot at the end of the trace: it determines the
// places of nodes, so that these do not change with time. selected: an id of the Scene, or empty.
// focus: the partition that is shown first, or empty.
struct MapInput {
    const trace::Snapshot& now;
    const trace::Snapshot& all;
    Instant time;
    QSizeF size;
    QString selected;
    QString focus;
    std::vector<trace::MessagePicture> moving = {};  // added to those of `now`, or replace them
};

// Brokers above, clients below, links between, messages in flight at
// (time - sent) / (due - sent) of their way. Ids: "node:1", "link:1001:1" (client, broker),
// "message:EVENT".
Scene layout_map(const MapInput& input);

}  // namespace glasslog::gui
