#pragma once

// Logins and ACLs. No field contains a secret, or the name that a rejected client has claimed.

#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// mechanism: of SASL, or "certificate".
struct LoggedIn {
    static constexpr KindFacts kind{340, "logged_in", Level::state};

    std::int64_t connection = 0;
    std::string principal;
    std::string mechanism;

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("principal", self.principal);
        w.field("mechanism", self.mechanism);
    }
};

// The node closes the connection.
struct LoginRejected {
    static constexpr KindFacts kind{341, "login_rejected", Level::state};

    std::int64_t connection = 0;
    std::string reason;

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("reason", self.reason);
    }
};

// operation: "Write". resource: "Topic:orders". rule: the ACL that denies it; empty if it is denied
// because no ACL allows it.
struct AccessDenied {
    static constexpr KindFacts kind{342, "access_denied", Level::state};

    std::int64_t connection = 0;
    std::int16_t api_key = 0;
    std::string principal;
    std::string operation;
    std::string resource;
    std::string rule;

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("api_key", self.api_key);
        w.field("principal", self.principal);
        w.field("operation", self.operation);
        w.field("resource", self.resource);
        w.field("rule", self.rule);
    }
};

}  // namespace glasslog::trace::kinds
