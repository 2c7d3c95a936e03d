#pragma once

// UnregisterController (API key 94): removes the registration of a controller. From Kafka 4.4.

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// controller_id: its node id.
struct UnregisterControllerRequest {
    static constexpr std::string_view message_name = "UnregisterControllerRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{94};
    static constexpr ListenerKinds listener_kinds = on_both;
    static constexpr bool is_forwarded = true;
    using Response = struct UnregisterControllerResponse;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    NodeId controller_id;

    static void walk(auto& self, auto& w) { w.field("controller_id", self.controller_id); }

    friend bool operator==(const UnregisterControllerRequest&,
                           const UnregisterControllerRequest&) = default;
};

// The result of the removal.
struct UnregisterControllerResponse {
    static constexpr std::string_view message_name = "UnregisterControllerResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = UnregisterControllerRequest::key;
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

    friend bool operator==(const UnregisterControllerResponse&,
                           const UnregisterControllerResponse&) = default;
};

}  // namespace glasslog::protocol
