#pragma once

// Java's login configuration, in which Kafka and ZooKeeper keep the users of SASL:
//
//   Server {
//       org.apache.zookeeper.server.auth.DigestLoginModule required
//       user_alice="secret";
//   };

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::os {

// The password of each user, by name.
using Passwords = std::map<std::string, std::string, std::less<>>;

struct LoginModule {
    std::string name;  // the name of a Java class
    std::map<std::string, std::string> options;

    // Returns the users that the options user_NAME declare.
    Passwords users() const;

    // Returns the module as a value of sasl.jaas.config.
    std::string text() const;
};

using JaasSections = std::map<std::string, std::vector<LoginModule>>;

// where: the path. Errors name the line but do not quote it, because it may contain a password.
Expected<JaasSections, InputError> parse_jaas(std::string_view text, const std::string& where);

}  // namespace glasslog::os
