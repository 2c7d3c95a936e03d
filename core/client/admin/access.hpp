#pragma once

// Admin calls for ACLs and for the users of SCRAM. Sources: KIP-140, KIP-554.

#include "core/client/retries.hpp"
#include "core/protocol/acl.hpp"
#include "core/protocol/messages/security/alter_user_scram_credentials.hpp"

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

// The iterations of each mechanism, by user.
using ScramUsers = std::map<std::string, std::map<std::string, std::int32_t>>;

void describe_users(Retries& retries, ClientDone<ScramUsers> done);

using SaltedPassword = protocol::AlterUserScramCredentialsRequest::Upsertion;

SaltedPassword salt_password(const runtime::Credentials& user,
                             std::int32_t iterations,
                             runtime::Random& random);

// Sets the password for one mechanism; an empty one removes it. random: for the salt. Brokers
// accept 4096 to 16384 iterations.
void alter_user(Retries& retries,
                const runtime::Credentials& user,
                std::int32_t iterations,
                runtime::Random& random,
                ClientDone<void> done);

}  // namespace glasslog::client
