#pragma once

// The znodes of Kafka's AclAuthorizer, as entities of ConfigWatch. An entity is the path of a
// resource: "/kafka-acl/Topic/orders", or "/kafka-acl-extended/prefixed/Topic/pay". Each of its
// ACLs is a key, with the text that it has in the znode. Sources: KIP-11, KIP-290.

#include "core/protocol/acl.hpp"
#include "core/zookeeper_mode/config_znodes.hpp"

#include <array>

namespace glasslog::zookeeper::kafka {

// The folders of the notifications, for literal and for prefixed resources.
inline constexpr std::array acl_change_folders{"/kafka-acl-changes", "/kafka-acl-extended-changes"};

bool is_acl_entity(std::string_view entity);

// The folders whose children are the entities.
std::vector<std::string> acl_folders();

// The requests that create all these folders, parents first.
std::vector<Request> first_acl_znodes();

// Adds the ACL, or removes it. The entity is empty if the resource's name cannot be that of a
// znode.
ConfigEdit acl_edit(const protocol::Acl& acl, bool exists);

// nullopt if the entity or the key is invalid.
std::optional<metadata::Record> acl_record(const ConfigEdit& edit);

std::string acl_text(const metadata::ConfigValues& values);

// nullopt unless every entry is valid: the one that is left out could be a denial.
std::optional<metadata::ConfigValues> parse_acls(const Buffer& data);

// The values of a resource on which everybody is denied everything.
metadata::ConfigValues denying_all();

// Creates the notification that makes all brokers read the entity again.
Request acl_notification(std::string_view entity);
std::optional<std::string> parse_acl_notification(const Buffer& data);

}  // namespace glasslog::zookeeper::kafka
