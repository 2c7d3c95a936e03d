#pragma once

// The lines `security`, `user`, `login`, `plaintext` and `acl` of a parsed scenario, and the steps
// that change ACLs. The grammar: docs/reference/scenario-clusters.md.

#include "core/base/time.hpp"
#include "core/protocol/acl.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

// Servers and the simulator's own clients log in as this super user.
inline constexpr const char* cluster_user = "cluster";

// In a `login` line, this stands for the loads without a line of their own, also for added ones.
inline constexpr const char* other_loads_word = "*";

// The credentials with which a load logs in.
struct LoginSpec {
    std::string user;
    bool is_plain = false;      // instead of SCRAM-SHA-256
    std::string password = {};  // empty: that of the user
};

struct SecuritySpec {
    bool is_given = false;  // the scenario has a `security` line
    bool has_tls = false;
    bool has_sasl = false;
    bool has_acls = false;
    bool allows_without_acl = false;
    Duration session_max;                          // zero: a login is never renewed
    std::map<std::string, std::string> passwords;  // by user; has all users
    std::map<std::string, LoginSpec> logins;       // by load
    std::set<std::string> plaintext;  // loads that use a second listener, without TLS or SASL
    std::vector<protocol::Acl> acls;  // at the start
};

struct AclStep {
    protocol::Acl acl;
    bool is_added = true;  // or removed
};

}  // namespace glasslog::sim
