#pragma once

// The options of a broker in ZooKeeper mode.

#include "core/config/settings/controllers.hpp"
#include "core/config/settings/internal.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/zookeeper/client/client.hpp"
#include "core/zookeeper_mode/rules.hpp"

namespace glasslog::zookeeper::kafka {

struct ModeOptions {
    ClientOptions client;
    // The first connection must succeed within this time.
    Duration connection_timeout = settings::zookeeper_connection_timeout.default_value;
    // The broker waits this long while another session has its id.
    Duration registration_timeout = settings::initial_broker_registration_timeout.default_value;
    Duration notification_lifetime =
        settings::glasslog_zookeeper_notification_lifetime.default_value;
    metadata::ControllerOptions controller;
    bool looks_for_acls = false;  // reads the ACLs even without an authorizer
    std::string listener;         // inter.broker.listener.name
    bool deletes_topics = settings::delete_topic_enable.default_value;
    Rules rules;
    std::string cluster_id = {};  // read from ZooKeeper at the start

    bool reads_acls() const { return controller.has_authorizer || looks_for_acls; }

    bool protects_znodes() const { return static_cast<bool>(client.acl_for); }
};

}  // namespace glasslog::zookeeper::kafka
