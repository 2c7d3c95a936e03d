#pragma once

// Turns what a client can read from a live ensemble into the events of a trace. It compares each
// observation with the snapshot of its own earlier events, and reports the difference.

#include "core/runtime/clock.hpp"
#include "core/timeline/snapshot/snapshot.hpp"
#include "core/zookeeper/wire/messages.hpp"
#include "gui/window/sources/zookeeper/server_sample.hpp"

#include <vector>

namespace glasslog::gui {

// A `listing` has found the znode by a walk of the tree, so the time of its change is unknown.
enum class Discovery : std::uint8_t { listing, watch };

// Servers are named z1, z2, … in the order of their samples. Sessions that own a znode in
// /brokers/ids are named after that broker.
class EnsembleObserver {
public:
    // `chroot` is where Kafka's znodes are.
    EnsembleObserver(const runtime::Clock& clock, std::string chroot)
        : clock_(clock), chroot_(std::move(chroot)) {}

    // `reply` is the reply to getData.
    void see_znode(const std::string& path, const zookeeper::Reply& reply, Discovery discovery);

    void see_deletion(const std::string& path);

    // Reports the known children that are not in the list as deleted.
    void see_children(const std::string& path, const std::vector<std::string>& names);

    // Do not call it while only one of /controller and /controller_epoch has been read again.
    void see_controller();

    // `own` is the session of this window, which is left out.
    void see_servers(const std::vector<ServerSample>& samples, zookeeper::SessionId own);

    // The events since the last call, and one that marks the present.
    std::vector<trace::Event> take();

    const trace::Snapshot& snapshot() const { return snapshot_; }

private:
    template <typename Kind>
    void report(NodeId node, const Kind& fields);

    void see_broker(const std::string& path, std::int64_t session);
    void see_server(NodeId node, const ServerSample& sample);
    void see_watches(NodeId node, const ServerSample& sample, std::int64_t own);
    void see_session(std::int64_t id, const SessionSample& sample, NodeId server);
    void see_connection(std::int64_t session, NodeId server);

    const runtime::Clock& clock_;
    std::string chroot_;
    trace::Snapshot snapshot_;
    std::vector<trace::Event> events_;
    std::int64_t zxid_ = 0;  // the newest one in any reply
};

}  // namespace glasslog::gui
