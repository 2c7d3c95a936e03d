#pragma once

// Access control lists: which are valid, and whom they permit what. Schemes: world, auth, digest,
// ip, sasl, x509. Source: ZooKeeper Programmer's Guide, "ZooKeeper access control using ACLs".

#include "core/base/expected.hpp"
#include "core/zookeeper/wire/types.hpp"

#include <span>

namespace glasslog::zookeeper {

// The scheme of an identity that passes every check.
inline constexpr std::string_view super_scheme = "super";

// The list as a znode stores it: `auth` replaced by the caller's identities, without duplicates,
// empty if it is the open ACL. Error: invalid_acl, also above 8 KiB (about 80 entries).
Expected<std::vector<Acl>, Error> stored_acl(const std::optional<std::vector<Acl>>& requested,
                                             std::span<const Identity> caller);

bool permits(std::span<const Acl> stored, Permission wanted, std::span<const Identity> caller);

// The list as getACL returns it. A caller without ADMIN sees digests as "user:x".
std::vector<Acl> visible_acl(const std::vector<Acl>& stored, std::span<const Identity> caller);

}  // namespace glasslog::zookeeper
