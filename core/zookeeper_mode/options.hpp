#pragma once

// The options of a broker in ZooKeeper mode.

#include "core/metadata/controller/controller.hpp"
#include "core/zookeeper/client/client.hpp"
#include "core/zookeeper_mode/rules.hpp"

namespace glasslog::zookeeper::kafka {

struct ModeOptions {
    ClientOptions client;
    Duration connection_timeout = Duration::seconds(18);    // for the first connection
    Duration registration_timeout = Duration::seconds(60);  // while another session has the id
    metadata::ControllerOptions controller;
    std::string listener;  // inter.broker.listener.name
    bool deletes_topics = true;
    Rules rules;
    std::string cluster_id = {};  // read from ZooKeeper at the start
};

}  // namespace glasslog::zookeeper::kafka
