#pragma once

// The client's side of DIGEST-MD5 (RFC 2831), with GNU SASL.

#include "core/base/security/secret.hpp"
#include "core/protocol/sasl.hpp"

namespace glasslog::os {

// All of ZooKeeper's clients use these two names. The realm is also the host name.
inline constexpr const char* zookeeper_service = "zookeeper";
inline constexpr const char* zookeeper_realm = "zk-sasl-md5";

// An exchange succeeds only if the server proves that it knows the password, too.
protocol::SaslLogin zookeeper_digest_login(std::string user, Secret password);

}  // namespace glasslog::os
