#pragma once

// watch-before-value: a client receives a watch event before any reply that shows the change
// or a later one. So no watch is lost, also across a reconnection. Events arrive in the order of
// the changes, each once, and only for watches that the client has set.

#include "sim/properties/zookeeper/tree_model.hpp"

namespace glasslog::sim::zk {

// Watches one session. It derives the watches from the requests, and the events from the model.
class WatchBeforeValue {
public:
    std::optional<std::string> see_event(const TreeModel& model, const WatchEvent& event);
    std::optional<std::string> see_reply(const TreeModel& model,
                                         const Request& request,
                                         const Reply& reply);

    // True while a change can owe the client an event.
    bool has_watches() const { return !watches_.empty() || !carried_.empty() || !due_.empty(); }

    // The client has left its connection. It must set its watches again on the next one.
    void see_disconnect();

private:
    using Watch = std::pair<WatchType, std::string>;

    void advance(const TreeModel& model, Zxid upto);
    bool fires(const WatchEvent& change);
    void set(const Request& request, const Reply& reply);
    std::optional<std::string> restore(const TreeModel& model, const Request& request, Zxid at);

    std::set<Watch> watches_;          // at the server
    std::set<Watch> carried_;          // from earlier connections, and not set again yet
    std::size_t next_change_ = 0;      // in TreeModel::changes()
    std::vector<WatchEvent> due_;      // have fired at the server, but have not arrived
    std::vector<WatchEvent> at_once_;  // have arrived for a setWatches that has no reply yet
    Zxid seen_;                        // in the last reply while no watch was carried
};

}  // namespace glasslog::sim::zk
