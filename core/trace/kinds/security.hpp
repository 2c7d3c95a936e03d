#pragma once

// Logins and ACLs, and the simulator's attackers. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

enum class MessagePart : std::uint8_t { name, password, proof, record, ciphertext };

constexpr auto spellings(MessagePart) {
    return std::array{"name", "password", "proof", "record", "ciphertext"};
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct LoggedIn {
    static constexpr KindFacts kind{340, "logged_in", Level::state};
    static constexpr auto about =
        "A connection is authenticated. `mechanism` is that of SASL, or `certificate`.";

    std::int64_t connection = 0;
    std::string principal;
    std::string mechanism;

    Sentence sentence() const { return tr_later("accepts the login of {principal} ({mechanism})"); }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("principal", self.principal);
        w.field("mechanism", self.mechanism);
    }
};

struct LoginRejected {
    static constexpr KindFacts kind{341, "login_rejected", Level::state};
    static constexpr auto about = "A login has failed, and the node closes the connection.";

    std::int64_t connection = 0;
    std::string reason;

    Sentence sentence() const { return tr_later("rejects a login: {reason}"); }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("reason", self.reason);
    }
};

struct AccessDenied {
    static constexpr KindFacts kind{342, "access_denied", Level::state};
    static constexpr auto about =
        "An `operation` such as `Write` is denied on a `resource` such as `Topic:orders`. `rule` "
        "is the ACL that denies it, or empty if no ACL allows it.";

    std::int64_t connection = 0;
    std::int16_t api_key = 0;
    std::string principal;
    std::string operation;
    std::string resource;
    std::string rule;

    Sentence sentence() const {
        return rule.empty()
                   ? tr_later("denies {principal} {operation} {resource}: no ACL allows it")
                   : tr_later("denies {principal} {operation} {resource}, by the ACL “{rule}”");
    }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("api_key", self.api_key);
        w.field("principal", self.principal);
        w.field("operation", self.operation);
        w.field("resource", self.resource);
        w.field("rule", self.rule);
    }
};

struct Overheard {
    static constexpr KindFacts kind{343, "overheard", Level::state};
    static constexpr auto about =
        "A simulated eavesdropper has read a part of a message that the node has sent. A `proof` "
        "is that of SCRAM. A `password` is one that the scenario has made up.";

    std::int64_t connection = 0;
    Word<MessagePart> what;
    std::string text;

    Sentence sentence() const {
        if (what == MessagePart::name) return tr_later("has an eavesdropper; name leaked: {text}");
        if (what == MessagePart::password)
            return tr_later("has an eavesdropper; password leaked: {text}");
        if (what == MessagePart::proof)
            return tr_later("has an eavesdropper; proof leaked: {text}");
        if (what == MessagePart::record) return tr_later("has an eavesdropper; leaked: {text}");
        return tr_later("has an eavesdropper; ciphertext: {text}");
    }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("what", self.what);
        w.field("text", self.text);
    }
};

struct Meddled {
    static constexpr KindFacts kind{344, "meddled", Level::state};
    static constexpr auto about =
        "A simulated meddler has changed a `record` or the `ciphertext` in a message that the "
        "node has sent.";

    std::int64_t connection = 0;
    Word<MessagePart> what;
    std::string before;
    std::string after;

    Sentence sentence() const {
        return tr_later("has sent {before}, but a meddler turns it into {after}");
    }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("what", self.what);
        w.field("before", self.before);
        w.field("after", self.after);
    }
};

struct TlsFailed {
    static constexpr KindFacts kind{345, "tls_failed", Level::state};
    static constexpr auto about =
        "The simulator's model of TLS closes a connection. `expired` is the subject of the "
        "peer's expired certificate, or empty if a message was changed.";

    std::int64_t connection = 0;
    std::string expired;

    Sentence sentence() const {
        return expired.empty()
                   ? tr_later("closes a TLS connection: a message was changed")
                   : tr_later("closes a TLS connection: the certificate {expired} has expired");
    }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("expired", self.expired);
    }
};

struct SecurityKinds
    : KindList<LoggedIn, LoginRejected, AccessDenied, Overheard, Meddled, TlsFailed> {
    static constexpr auto title = "Security";
    static constexpr auto about =
        "No field contains a real secret, or the name that a rejected client has claimed.";
};

}  // namespace glasslog::trace::kinds
