#pragma once

// Changes of the cluster's metadata. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace::kinds {

struct TopicCreated {
    static constexpr KindFacts kind{80, "topic_created", Level::log};
    static constexpr auto about = "A topic was created. `id` is its topic id.";

    std::string topic;
    std::string id;
    std::int32_t partitions = 0;

    Sentence sentence() const {
        return Sentence::plural("topic {topic} created, {partitions} partition",
                                "topic {topic} created, {partitions} partitions",
                                partitions);
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("id", self.id);
        w.field("partitions", self.partitions);
    }
};

struct TopicDeleted {
    static constexpr KindFacts kind{81, "topic_deleted", Level::log};
    static constexpr auto about = "A topic was deleted. Events for its partitions follow.";

    std::string topic;

    Sentence sentence() const { return tr_later("topic {topic} deleted"); }

    static void walk(auto& self, auto& w) { w.field("topic", self.topic); }
};

struct BrokerRegistered {
    static constexpr KindFacts kind{82, "broker_registered", Level::state};
    static constexpr auto about = "A broker has registered and got this broker epoch.";

    NodeId broker = no_node;
    std::int64_t broker_epoch = 0;

    Sentence sentence() const {
        return tr_later("{broker} registered, broker epoch {broker_epoch}");
    }

    static void walk(auto& self, auto& w) {
        w.field("broker", self.broker);
        w.field("broker_epoch", self.broker_epoch);
    }
};

struct MetadataCommitted {
    static constexpr KindFacts kind{83, "metadata_committed", Level::state};
    static constexpr auto about =
        "The metadata records up to `offset`, inclusive, are committed, and this node has "
        "applied them.";

    Offset offset;

    Sentence sentence() const { return tr_later("metadata committed up to {offset}"); }

    static void walk(auto& self, auto& w) { w.field("offset", self.offset); }
};

struct BrokerFenced {
    static constexpr KindFacts kind{84, "broker_fenced", Level::state};
    static constexpr auto about =
        "A broker was fenced or unfenced. A fenced broker leads no partition, and leaves each ISR; "
        "without eligible leader replicas, the last member stays. It has just registered, or has "
        "sent no heartbeat for too long.";

    NodeId broker = no_node;
    bool is_fenced = false;

    Sentence sentence() const {
        return is_fenced ? tr_later("{broker} fenced") : tr_later("{broker} unfenced");
    }

    static void walk(auto& self, auto& w) {
        w.field("broker", self.broker);
        w.field("is_fenced", self.is_fenced);
    }
};

struct MetadataKinds
    : KindList<TopicCreated, TopicDeleted, BrokerRegistered, MetadataCommitted, BrokerFenced> {
    static constexpr auto title = "Metadata";
    static constexpr auto about = "Each node emits these events when it applies the metadata.";
};

}  // namespace glasslog::trace::kinds
