#pragma once

// The ACLs of znodes with zookeeper.set.acl. They are Kafka's, so that its brokers and tools work
// with the same login. Source: KIP-38.

#include "core/zookeeper_mode/session.hpp"

namespace glasslog::zookeeper::kafka {

// The client's own user may do everything, and others may read what is not secret.
std::vector<zookeeper::Acl> protecting_acl(std::string_view path);

// ZnodeProtection: visits the znodes of a cluster, and takes from anonymous clients what
// protecting_acl() would not give them. Entries for other users stay. It does the work of Kafka's
// zookeeper-security-migration, at each start, because another broker may have left open znodes.
class ZnodeProtection {
public:
    // Called with the number of changed znodes, or with a message for the operator.
    using Done = UniqueFunction<void(Expected<std::size_t, std::string>)>;

    ZnodeProtection(BrokerSession& session, bool has_chroot, Done done);

private:
    void read_acls();
    void change_acls(const std::vector<std::string>& paths, const Replies& acls);
    void take_replies(const std::vector<Request>& requests, const Replies& replies);
    std::int32_t public_permissions_of(const std::string& path) const;

    BrokerSession& session_;
    bool has_chroot_;
    Done done_;
    std::vector<std::string> unvisited_;
    std::size_t changed_count_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::zookeeper::kafka
