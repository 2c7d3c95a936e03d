#include "core/metadata/access/acls.hpp"

#include "core/base/security/sha2.hpp"
#include "core/protocol/codec/codec.hpp"

namespace glasslog::metadata {

protocol::AccessControlEntryRecord record_of(const protocol::Acl& acl) {
    protocol::AccessControlEntryRecord record{
        .resource_type = static_cast<std::int8_t>(acl.type),
        .resource_name = acl.resource,
        .pattern_type = static_cast<std::int8_t>(acl.pattern),
        .principal = acl.principal,
        .host = acl.host,
        .operation = static_cast<std::int8_t>(acl.operation),
        .permission_type = static_cast<std::int8_t>(acl.permission)};
    const Bytes encoded = protocol::encode(record, protocol::Version(0)).flatten();
    const Digest hash = sha2(Sha2::sha256, encoded.view());
    record.id = Uuid::version_4(load_be<std::uint64_t>(hash.data()),
                                load_be<std::uint64_t>(hash.data() + 8));
    return record;
}

}  // namespace glasslog::metadata
