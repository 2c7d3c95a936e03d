#pragma once

// FirstContact: creates the chroot and the persistent znodes that are missing, protects those
// that exist, and reads the cluster id. Several brokers may do this at the same time.

#include "core/zookeeper_mode/options.hpp"
#include "core/zookeeper_mode/session.hpp"
#include "core/zookeeper_mode/znode_protection.hpp"

namespace glasslog::zookeeper::kafka {

class FirstContact {
public:
    // Called with the cluster id, or with a message for the operator.
    using Done = UniqueFunction<void(Expected<std::string, IoError>)>;

    // `session` has been opened with options.client.
    FirstContact(const runtime::Runtime& runtime,
                 BrokerSession& session,
                 const ModeOptions& options,
                 Done done);

private:
    void create_chroot();
    void create_missing(BrokerSession& session, std::vector<Request> creations, runtime::Task done);
    void create_first_znodes();
    void protect_znodes();
    void read_cluster_id();
    void fail(std::string why);

    const runtime::Runtime& runtime_;
    BrokerSession& session_;
    const ModeOptions& options_;
    Done done_;
    std::optional<BrokerSession> root_session_;  // without the chroot
    std::optional<ZnodeProtection> protection_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

// "ZooKeeper at zoo1:2181,zoo2:2181/kafka", as the subject of an error.
std::string subject_of(const Ensemble& ensemble);

}  // namespace glasslog::zookeeper::kafka
