#pragma once

// The znodes below /config, and their translation from and to metadata records. An entity is the
// path below /config: "topics/orders", "brokers/<default>", "users/alice/clients/shop". The znode
// of a user has both quotas and SCRAM credentials. The resources of ACLs are entities too
// (acl_znodes.hpp).

#include "core/metadata/image/image.hpp"
#include "core/metadata/image/records.hpp"
#include "core/zookeeper/wire/messages.hpp"

namespace glasslog::zookeeper::kafka {

std::string config_path(std::string_view entity);
std::string topic_entity(std::string_view topic);

std::string config_text(const metadata::ConfigValues& values);

// Empty if the data is null or invalid.
metadata::ConfigValues parse_config(const Buffer& data);

// Creates the notification that makes all brokers read the entity again.
Request change_notification(std::string_view entity);
std::optional<std::string> parse_change_notification(const Buffer& data);

// The change of one key. entity: empty if ZooKeeper has no place for it, as for groups.
struct ConfigEdit {
    std::string entity;
    std::string key;
    std::optional<std::string> value;  // nullopt removes the key
};

// nullopt unless the record changes a configuration, a quota, a credential or an ACL. The record is
// not yet applied to `image`.
std::optional<ConfigEdit> edit_of(const metadata::Record& record, const metadata::Image& image);

// nullopt if the entity or the value is invalid.
std::optional<metadata::Record> record_of(const ConfigEdit& edit);

}  // namespace glasslog::zookeeper::kafka
