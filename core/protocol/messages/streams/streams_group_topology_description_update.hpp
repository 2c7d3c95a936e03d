#pragma once

// StreamsGroupTopologyDescriptionUpdate (API key 93): a member sends its processing graph. From
// Kafka 4.4.

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/messages/streams/topology_description.hpp"

namespace glasslog::protocol {

// Sent after a heartbeat response with topology_description_required.
struct StreamsGroupTopologyDescriptionUpdateRequest {
    static constexpr std::string_view message_name = "StreamsGroupTopologyDescriptionUpdateRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{93};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct StreamsGroupTopologyDescriptionUpdateResponse;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    std::string group_id;
    std::string member_id;
    std::int32_t topology_epoch = 0;
    TopologyDescription topology_description;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id);
        w.field("member_id", self.member_id);
        w.field("topology_epoch", self.topology_epoch);
        w.field("topology_description", self.topology_description);
    }

    friend bool operator==(const StreamsGroupTopologyDescriptionUpdateRequest&,
                           const StreamsGroupTopologyDescriptionUpdateRequest&) = default;
};

// The result of the update.
struct StreamsGroupTopologyDescriptionUpdateResponse {
    static constexpr std::string_view message_name =
        "StreamsGroupTopologyDescriptionUpdateResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = StreamsGroupTopologyDescriptionUpdateRequest::key;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    std::int32_t throttle_time_ms = 0;
    WireError error_code = WireError::none;
    std::optional<std::string> error_message;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.field("error_code", self.error_code);
        w.field("error_message", self.error_message, nullable());
    }

    friend bool operator==(const StreamsGroupTopologyDescriptionUpdateResponse&,
                           const StreamsGroupTopologyDescriptionUpdateResponse&) = default;
};

}  // namespace glasslog::protocol
