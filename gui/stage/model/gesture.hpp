#pragma once

// What a user can do to the cluster on the stage. Nodes, topics and groups have the names that the
// scenario gives them.

#include "gui/stage/model/stage_model.hpp"

#include <variant>

namespace glasslog::gui {

// A thing that has settings, or that can be removed.
struct Part {
    enum class Kind : std::uint8_t { cluster, broker, topic, producer, consumer, group };

    Kind kind = Kind::cluster;
    std::string name = {};

    friend bool operator==(const Part&, const Part&) = default;
};

namespace gestures {

struct AddBroker {};

struct AddTopic {};

struct AddProducer {
    std::string topic;
};

// Adds a group with one consumer.
struct AddGroup {
    std::string topic;
};

struct AddConsumer {
    std::string group;
};

struct Remove {
    Part part;
};

// Kafka can only add partitions.
struct SetPartitions {
    std::string topic;
    int count = 1;
};

struct SetReplicas {
    std::string topic;
    int count = 1;
};

// Switching a node off ends its process without a warning.
struct Switch {
    std::string node;
    bool is_on = false;
};

// An empty key sends a record without a key.
struct Send {
    std::string producer;
    std::string key;
    std::string value;
};

struct SetAcks {
    std::string producer;
    Acks acks = Acks::all;
};

struct SetRate {
    std::string producer;
    int rate_per_second = 0;
};

// Sets the time that a consumer needs for each record.
struct SetWork {
    std::string consumer;
    Duration work;
};

// Moves the bookmark of a group.
struct Seek {
    std::string group;
    PartitionName partition;
    Offset offset;
};

// Cuts or heals a link in both directions.
struct SetLink {
    std::string one;
    std::string other;
    bool is_cut = true;
};

// A cluster cannot change this while it runs, so all gestures are repeated on a new one.
struct SetQuorum {
    bool is_zookeeper = false;
    int count = 1;
};

struct SetSetting {
    Part part;
    std::string key;
    std::string value;
};

}  // namespace gestures

using Gesture = std::variant<gestures::AddBroker,
                             gestures::AddTopic,
                             gestures::AddProducer,
                             gestures::AddGroup,
                             gestures::AddConsumer,
                             gestures::Remove,
                             gestures::SetPartitions,
                             gestures::SetReplicas,
                             gestures::Switch,
                             gestures::Send,
                             gestures::SetAcks,
                             gestures::SetRate,
                             gestures::SetWork,
                             gestures::Seek,
                             gestures::SetLink,
                             gestures::SetQuorum,
                             gestures::SetSetting>;

}  // namespace glasslog::gui
