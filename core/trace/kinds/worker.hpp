#pragma once

// What the simulated members of share groups report.

#include "core/base/ids.hpp"
#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// what: the worker has "received" or "processed" a record; the leader has confirmed that it is
// "accepted", "released" or "rejected"; or its acknowledgement has failed: "unconfirmed".
struct WorkReported {
    static constexpr KindFacts kind{224, "work_reported", Level::state};

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;
    std::string what;
    std::int16_t deliveries = 0;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("what", self.what);
        w.field("deliveries", self.deliveries);
    }
};

}  // namespace glasslog::trace::kinds
