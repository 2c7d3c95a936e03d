#pragma once

// Records of __cluster_metadata (KIP-631) about topics and their partitions.

#include "core/protocol/codec/walk.hpp"

namespace glasslog::protocol {

// A topic is created. The records of its partitions follow.
struct TopicRecord {
    static constexpr std::string_view message_name = "TopicRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 2;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    std::string name;
    Uuid topic_id;

    static void walk(auto& self, auto& w) {
        w.field("name", self.name);
        w.field("topic_id", self.topic_id);
    }

    friend bool operator==(const TopicRecord&, const TopicRecord&) = default;
};

// A partition is created.
struct PartitionRecord {
    static constexpr std::string_view message_name = "PartitionRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 3;
    static constexpr VersionRange versions{0, 2};
    static constexpr Version flexible_from{0};

    PartitionIndex partition_id{-1};
    Uuid topic_id;
    std::vector<NodeId> replicas;
    std::vector<NodeId> isr;
    std::vector<NodeId> removing_replicas;
    std::vector<NodeId> adding_replicas;
    NodeId leader{-1};
    std::int8_t leader_recovery_state = 0;
    LeaderEpoch leader_epoch{-1};
    std::int32_t partition_epoch = -1;
    std::vector<Uuid> directories;
    std::optional<std::vector<NodeId>> eligible_leader_replicas;
    std::optional<std::vector<NodeId>> last_known_elr;

    static void walk(auto& self, auto& w) {
        w.field("partition_id", self.partition_id);
        w.field("topic_id", self.topic_id);
        w.array("replicas", self.replicas);
        w.array("isr", self.isr);
        w.array("removing_replicas", self.removing_replicas);
        w.array("adding_replicas", self.adding_replicas);
        w.field("leader", self.leader);
        w.field("leader_recovery_state", self.leader_recovery_state, tagged(0));
        w.field("leader_epoch", self.leader_epoch);
        w.field("partition_epoch", self.partition_epoch);
        w.array("directories", self.directories, since(1));
        w.array("eligible_leader_replicas",
                self.eligible_leader_replicas,
                tagged(1) | since(2) | nullable());
        w.array("last_known_elr", self.last_known_elr, tagged(2) | since(2) | nullable());
    }

    friend bool operator==(const PartitionRecord&, const PartitionRecord&) = default;
};

inline constexpr NodeId leader_unchanged{-2};

// A partition changes. Absent fields are unchanged. `leader` can be leader_unchanged or no_node.
struct PartitionChangeRecord {
    static constexpr std::string_view message_name = "PartitionChangeRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 5;
    static constexpr VersionRange versions{0, 2};
    static constexpr Version flexible_from{0};

    PartitionIndex partition_id{-1};
    Uuid topic_id;
    std::optional<std::vector<NodeId>> isr;
    NodeId leader = leader_unchanged;
    std::optional<std::vector<NodeId>> replicas;
    std::optional<std::vector<NodeId>> removing_replicas;
    std::optional<std::vector<NodeId>> adding_replicas;
    std::int8_t leader_recovery_state = -1;
    std::optional<std::vector<Uuid>> directories;
    std::optional<std::vector<NodeId>> eligible_leader_replicas;
    std::optional<std::vector<NodeId>> last_known_elr;

    static void walk(auto& self, auto& w) {
        w.field("partition_id", self.partition_id);
        w.field("topic_id", self.topic_id);
        w.array("isr", self.isr, tagged(0) | nullable());
        w.field("leader", self.leader, tagged(1, leader_unchanged.value()));
        w.array("replicas", self.replicas, tagged(2) | nullable());
        w.array("removing_replicas", self.removing_replicas, tagged(3) | nullable());
        w.array("adding_replicas", self.adding_replicas, tagged(4) | nullable());
        w.field("leader_recovery_state", self.leader_recovery_state, tagged(5, -1));
        w.array("directories", self.directories, tagged(8) | since(1) | nullable());
        w.array("eligible_leader_replicas",
                self.eligible_leader_replicas,
                tagged(6) | since(2) | nullable());
        w.array("last_known_elr", self.last_known_elr, tagged(7) | since(2) | nullable());
    }

    friend bool operator==(const PartitionChangeRecord&, const PartitionChangeRecord&) = default;
};

// A topic is deleted with all its partitions.
struct RemoveTopicRecord {
    static constexpr std::string_view message_name = "RemoveTopicRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 9;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    Uuid topic_id;

    static void walk(auto& self, auto& w) { w.field("topic_id", self.topic_id); }

    friend bool operator==(const RemoveTopicRecord&, const RemoveTopicRecord&) = default;
};

// Clears the eligible leader replicas of a topic, or of all topics if the name is empty (KIP-966).
struct ClearElrRecord {
    static constexpr std::string_view message_name = "ClearElrRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 28;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    std::string topic_name;

    static void walk(auto& self, auto& w) { w.field("topic_name", self.topic_name); }

    friend bool operator==(const ClearElrRecord&, const ClearElrRecord&) = default;
};

}  // namespace glasslog::protocol
