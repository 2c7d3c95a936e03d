#pragma once

// What only the simulator reports: attackers on a link, and its model of TLS.

#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// An eavesdropper has read a part of a message that the node has sent. what: "name" of a user,
// "password", "proof" of SCRAM, the value of a "record", or "ciphertext". The password is one that
// the scenario has made up.
struct Overheard {
    static constexpr KindFacts kind{343, "overheard", Level::state};

    std::int64_t connection = 0;
    std::string what;
    std::string text;

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("what", self.what);
        w.field("text", self.text);
    }
};

// A meddler has changed a message that the node has sent. what: "record" or "ciphertext".
struct Meddled {
    static constexpr KindFacts kind{344, "meddled", Level::state};

    std::int64_t connection = 0;
    std::string what;
    std::string before;
    std::string after;

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("what", self.what);
        w.field("before", self.before);
        w.field("after", self.after);
    }
};

// The node closes the connection. expired: the subject of the peer's certificate, if that has
// ended; empty if a message was changed.
struct TlsFailed {
    static constexpr KindFacts kind{345, "tls_failed", Level::state};

    std::int64_t connection = 0;
    std::string expired;

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("expired", self.expired);
    }
};

}  // namespace glasslog::trace::kinds
