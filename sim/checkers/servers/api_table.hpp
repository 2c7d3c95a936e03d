#pragma once

// What the responses of each API must satisfy. The errors are those that Kafka's documentation of
// the protocol names, or that its Java clients handle; any other one ends an application.
// An API without a row gets the common rules, and may return every error that Kafka defines.

#include "sim/checkers/servers/exchange.hpp"
#include "sim/checkers/servers/waiting.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace glasslog::sim::servers {

// What a response must repeat from its request, unless the whole request has failed.
enum class Echo : std::uint8_t {
    nothing,
    partitions,
    partitions_and_others,  // a request can also ask for all
    names,                  // those in the first array of either message
};

struct ApiRules {
    protocol::ApiKey key;
    const protocol::MessageFacts* request;
    const protocol::MessageFacts* response;
    std::span<const protocol::WireError> family = {};  // the errors of related APIs
    std::vector<protocol::WireError> errors = {};      // further ones
    Echo echo = Echo::nothing;
    void (*check)(const Exchange&) = nullptr;
    void (*note)(ServerView&, Asked&) = nullptr;
    bool (*may_wait)(const Unanswered&) = nullptr;  // null if it depends on other servers
    bool is_listed = true;

    // True for a request that may get UNKNOWN_SERVER_ERROR, although the errors above lack it.
    bool (*is_absurd)(const Asked&) = nullptr;

    bool allows(protocol::WireError error, protocol::Version version) const;
};

// Returns nullptr for an API that is not declared.
const ApiRules* find_rules(protocol::ApiKey key);

// Checks the errors and the echo, and then calls the check of the API.
void check_exchange(const Exchange& exchange);

}  // namespace glasslog::sim::servers
