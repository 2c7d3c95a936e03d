#pragma once

// The settings of a Member. keys.hpp explains those that come from zoo.cfg.

#include "core/base/time.hpp"
#include "core/protocol/sasl.hpp"
#include "core/zookeeper/keys.hpp"
#include "core/zookeeper/rules.hpp"
#include "core/zookeeper/tree/command.hpp"

#include <functional>

namespace glasslog::zookeeper {

// The parts of authentication that need cryptography, which machines do not link.
struct Authentication {
    // base64(SHA-1("user:password")). Empty, as in the simulator: the password itself is the
    // digest.
    std::function<std::string(std::string_view credentials)> digest;
    std::function<protocol::SaslExchange()> begin_sasl;  // empty: SASL is not configured
    std::string super_digest;                            // "super:…" passes every ACL check
    std::string super_user;                              // this SASL user passes them, too
    bool requires_sasl = keys::session_requires_sasl.default_value;
};

struct MemberOptions {
    NodeId id{1};  // myid
    Duration tick = keys::tick_time.default_value;
    Duration session_timeout_min = keys::tick_time.default_value * keys::session_ticks_min;
    Duration session_timeout_max = keys::tick_time.default_value * keys::session_ticks_max;
    Duration unused_check_interval = keys::container_check_interval.default_value;
    Duration greeting_timeout = Duration::seconds(10);  // for the ConnectRequest

    // Requests of all connections that are not yet applied. Beyond either, further writes wait.
    std::size_t unanswered_count_max = keys::global_outstanding_limit.default_value;
    std::size_t unanswered_bytes_max = 32U << 20;

    // Above this limit, the connection with the most watches is closed.
    std::size_t watch_bytes_max = 512U << 20;

    Policy policy;
    Authentication authentication;
    Rules rules;
};

}  // namespace glasslog::zookeeper
