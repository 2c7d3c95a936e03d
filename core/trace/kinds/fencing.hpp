#pragma once

// What takes replicas out of service: the fencing of a broker, emitted by each node that applies
// the metadata, and the failure of the log directory in which they are.

#include "core/base/ids.hpp"
#include "core/trace/kinds/kind.hpp"

#include <string>

namespace glasslog::trace::kinds {

// A fenced broker leads no partition and is in no ISR: it has not sent heartbeats for too long, or
// has just registered.
struct BrokerFenced {
    static constexpr KindFacts kind{84, "broker_fenced", Level::state};

    NodeId broker = no_node;
    bool is_fenced = false;

    static void walk(auto& self, auto& w) {
        w.field("broker", self.broker);
        w.field("is_fenced", self.is_fenced);
    }
};

// A replica was found or created in a log directory, or has moved there. Only brokers with several
// directories emit it.
struct ReplicaPlaced {
    static constexpr KindFacts kind{85, "replica_placed", Level::state};

    std::string topic;
    PartitionIndex partition;
    std::string directory;

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("directory", self.directory);
    }
};

// The replicas in this log directory are offline until the broker restarts.
struct DirectoryFailed {
    static constexpr KindFacts kind{86, "directory_failed", Level::state};

    std::string directory;
    std::string reason;

    static void walk(auto& self, auto& w) {
        w.field("directory", self.directory);
        w.field("reason", self.reason);
    }
};

}  // namespace glasslog::trace::kinds
