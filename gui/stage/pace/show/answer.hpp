#pragma once

// An Explanation while it is being written, with the names that its sentences need.

#include "gui/stage/pace/facts/facts.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::gui::pace {

struct Answer {
    std::string name(const std::string& of) const { return cast.name_of(of, tr); }

    std::string name(NodeId id) const;

    // Returns "Broker 1, Broker 2 and Broker 3".
    std::string names(const std::vector<NodeId>& ids) const;

    // Returns "partition 1", or "partition 1 of orders" if there are several topics.
    std::string name(const PartitionName& partition) const;

    void step(std::optional<Instant> time, std::string text);
    void harm(std::optional<Instant> time, std::string text);

    // Adds a rule of Kafka.
    void rule(std::string text) { step(std::nullopt, std::move(text)); }

    // Adds why the node does not answer, if it is down or cannot be reached from `from`. Returns
    // false if there is no such reason.
    bool add_obstacle(NodeId node, NodeId from);

    const Facts& facts;
    const Cast& cast;
    const Translator& tr;
    Explanation result = {};
};

// These are in why_records.cpp.
void explain_record(Answer& a, const RecordId& id);
void explain_queue(Answer& a, const NodeFacts& producer);
void explain_replica(Answer& a, const PartitionName& name, const NodeFacts& broker);
void explain_bookmark(Answer& a, const PartitionName& name, const std::string& group);

}  // namespace glasslog::gui::pace
