#pragma once

// ACLs as records of the metadata log. Source: KIP-801.

#include "core/protocol/acl.hpp"
#include "core/protocol/messages/metadata_log/security_records.hpp"

namespace glasslog::metadata {

// The id is a hash of the ACL, so the controller finds a duplicate without a search.
protocol::AccessControlEntryRecord record_of(const protocol::Acl& acl);

inline protocol::Acl acl_of(const protocol::AccessControlEntryRecord& record) {
    return protocol::acl_of(record, record.pattern_type);
}

}  // namespace glasslog::metadata
