#pragma once

// Records of __cluster_metadata (KIP-631) about the registration and fencing of nodes; see also
// metadata_records.hpp.

#include "core/protocol/codec/walk.hpp"
#include "core/protocol/messages/cluster/endpoints.hpp"

namespace glasslog::protocol {

// A broker is unregistered.
struct UnregisterBrokerRecord {
    static constexpr std::string_view message_name = "UnregisterBrokerRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 1;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    NodeId broker_id;
    BrokerEpoch broker_epoch;

    static void walk(auto& self, auto& w) {
        w.field("broker_id", self.broker_id);
        w.field("broker_epoch", self.broker_epoch);
    }

    friend bool operator==(const UnregisterBrokerRecord&, const UnregisterBrokerRecord&) = default;
};

// A broker is fenced. Only in old logs: BrokerRegistrationChangeRecord replaces it.
struct FenceBrokerRecord {
    static constexpr std::string_view message_name = "FenceBrokerRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 7;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    NodeId id;
    BrokerEpoch epoch;

    static void walk(auto& self, auto& w) {
        w.field("id", self.id);
        w.field("epoch", self.epoch);
    }

    friend bool operator==(const FenceBrokerRecord&, const FenceBrokerRecord&) = default;
};

// A broker is unfenced. Only in old logs.
struct UnfenceBrokerRecord {
    static constexpr std::string_view message_name = "UnfenceBrokerRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 8;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    NodeId id;
    BrokerEpoch epoch;

    static void walk(auto& self, auto& w) {
        w.field("id", self.id);
        w.field("epoch", self.epoch);
    }

    friend bool operator==(const UnfenceBrokerRecord&, const UnfenceBrokerRecord&) = default;
};

// A controller registers after its start (KIP-919).
struct RegisterControllerRecord {
    static constexpr std::string_view message_name = "RegisterControllerRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 27;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    using Endpoint = RegisteredEndpoint;
    using Feature = RegisteredFeature;

    NodeId controller_id;
    Uuid incarnation_id;
    bool zk_migration_ready = false;
    std::vector<Endpoint> endpoints;
    std::vector<Feature> features;

    static void walk(auto& self, auto& w) {
        w.field("controller_id", self.controller_id);
        w.field("incarnation_id", self.incarnation_id);
        w.field("zk_migration_ready", self.zk_migration_ready);
        w.array("endpoints", self.endpoints);
        w.array("features", self.features);
    }

    friend bool operator==(const RegisterControllerRecord&,
                           const RegisterControllerRecord&) = default;
};

// An operator removes the registration of a controller (KIP-1312).
struct UnregisterControllerRecord {
    static constexpr std::string_view message_name = "UnregisterControllerRecord";
    static constexpr MessageKind kind = MessageKind::metadata;
    static constexpr std::int16_t key = 29;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    NodeId controller_id;

    static void walk(auto& self, auto& w) { w.field("controller_id", self.controller_id); }

    friend bool operator==(const UnregisterControllerRecord&,
                           const UnregisterControllerRecord&) = default;
};

}  // namespace glasslog::protocol
