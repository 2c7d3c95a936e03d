#pragma once

// Admin calls for ACLs and for the users of SCRAM. Sources: KIP-140, KIP-554.

#include "core/client/retries.hpp"
#include "core/protocol/acl.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::client {

using Acls = std::vector<protocol::Acl>;

// Returns all ACLs, sorted by resource.
void describe_acls(Retries& retries, ClientDone<Acls> done);

// These return the ACLs that exist afterwards, or those that were removed.
void create_acls(Retries& retries, const Acls& acls, ClientDone<Acls> done);
void delete_acls(Retries& retries, const Acls& acls, ClientDone<Acls> done);

// The names of the mechanisms, by user.
using ScramUsers = std::map<std::string, std::vector<std::string>>;

void describe_users(Retries& retries, ClientDone<ScramUsers> done);

// Sets the password for one mechanism; an empty one removes it. random: for the salt.
void alter_user(Retries& retries,
                const runtime::Credentials& user,
                runtime::Random& random,
                ClientDone<void> done);

}  // namespace glasslog::client
