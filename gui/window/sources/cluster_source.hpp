#pragma once

// Follows a running cluster: `glasslog-gui --attach HOST:PORT`.

#include "gui/window/sources/cluster_access.hpp"
#include "gui/window/sources/source.hpp"

#include <memory>
#include <optional>

namespace glasslog::gui {

// Brokers and partitions come from Metadata requests, once a second. Nodes of Glasslog on this
// machine also send their trace events (core/os/trace/trace_feed.hpp). For other brokers, offsets
// and groups are polled too. ClientRoster names the clients.
class AttachedSource : public ThreadedSource {
public:
    // Returns why the last poll has failed, or which permission it has lacked.
    virtual std::optional<client::ClientError> error() const = 0;
};

// Time 0 is the moment of the call.
std::unique_ptr<AttachedSource> attach(const ClusterAccess& access);

}  // namespace glasslog::gui
