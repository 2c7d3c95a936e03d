#pragma once

// The settings of a Member. Comments name the keys of zoo.cfg.

#include "core/base/time.hpp"
#include "core/protocol/sasl.hpp"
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
    bool requires_sasl = false;                          // sessionRequireClientSASLAuth
};

struct MemberOptions {
    NodeId id{1};                                            // myid
    Duration tick = Duration::seconds(3);                    // tickTime
    Duration session_timeout_min = Duration::seconds(6);     // minSessionTimeout
    Duration session_timeout_max = Duration::seconds(60);    // maxSessionTimeout
    Duration unused_check_interval = Duration::seconds(60);  // znode.container.checkIntervalMs
    Duration greeting_timeout = Duration::seconds(10);       // for the ConnectRequest

    // Requests of all connections that are not yet applied. Beyond either, further writes wait.
    std::size_t unanswered_count_max = 1'000;  // globalOutstandingLimit
    std::size_t unanswered_bytes_max = 32U << 20;

    // Above this limit, the connection with the most watches is closed.
    std::size_t watch_bytes_max = 512U << 20;

    Policy policy;
    Authentication authentication;
    Rules rules;
};

}  // namespace glasslog::zookeeper
