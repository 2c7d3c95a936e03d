#pragma once

// The client's side of the SASL mechanisms PLAIN (RFC 4616), SCRAM (RFC 5802) and OAUTHBEARER
// (RFC 7628). No I/O.

#include "core/base/expected.hpp"
#include "core/runtime/transport.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace glasslog::rpc {

class ClientLogin {
public:
    // The nonce must be random, and must not contain a comma.
    ClientLogin(runtime::Credentials credentials, std::string nonce)
        : credentials_(std::move(credentials)), nonce_(std::move(nonce)) {}

    const std::string& mechanism() const { return credentials_.mechanism; }

    Secret first_token() const;

    // Takes a token of the server. Returns the next token, or nothing when the login is complete.
    // With SCRAM it fails unless the server proves that it has the user's credential.
    Expected<std::optional<Secret>, std::string> answer(std::string_view challenge);

private:
    std::string scram_start() const;
    Expected<std::optional<Secret>, std::string> prove(std::string_view challenge);

    runtime::Credentials credentials_;
    std::string nonce_;
    std::string server_signature_;  // as it must arrive; empty before the proof
};

}  // namespace glasslog::rpc
