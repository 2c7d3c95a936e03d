#include "core/zookeeper_mode/znode_protection.hpp"

#include "core/zookeeper/wire/secret_paths.hpp"
#include "core/zookeeper_mode/acl_znodes.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

constexpr std::size_t visited_at_once_max = 1'000;
constexpr auto may_read = static_cast<std::int32_t>(zookeeper::Permission::read);
constexpr auto may_create = static_cast<std::int32_t>(zookeeper::Permission::create);

// The consumers of Kafka 0.8 write below it without a login.
constexpr std::string_view old_consumers = "/consumers";

std::int32_t public_permissions(std::string_view path) {
    return is_secret_path(path) ? 0 : may_read;
}

bool is_for_everybody(const zookeeper::Acl& entry) {
    return entry.identity.scheme == "world";
}

// The scheme "auth" stands for the user of the connection.
std::vector<zookeeper::Acl> limited_acl(std::vector<zookeeper::Acl> acl, std::int32_t allowed) {
    for (zookeeper::Acl& entry : acl) {
        if (is_for_everybody(entry)) entry.permissions &= allowed;
    }
    std::erase_if(acl, [](const zookeeper::Acl& entry) { return entry.permissions == 0; });
    acl.insert(acl.begin(), {all_permissions, {"auth", ""}});
    return acl;
}

// Other programs can share the root, so only these of its children are visited.
std::vector<std::string> top_znodes() {
    std::vector<std::string> top{paths::controller, "/delegation_token"};
    for (const auto& creations : {first_znodes({}), first_acl_znodes()}) {
        for (const Request& creation : creations) {
            if (creation.path.rfind('/') == 0 && creation.path != old_consumers)
                top.push_back(creation.path);
        }
    }
    return top;
}

}  // namespace

std::vector<zookeeper::Acl> protecting_acl(std::string_view path) {
    if (path == old_consumers) return open_acl();
    return limited_acl(open_acl(), public_permissions(path));
}

ZnodeProtection::ZnodeProtection(BrokerSession& session, bool has_chroot, Done done)
    : session_(session), has_chroot_(has_chroot), done_(std::move(done)), unvisited_(top_znodes()) {
    unvisited_.emplace_back("/");
    read_acls();
}

// With the right to delete below the root, a stranger could replace an empty folder of
// notifications, and so keep a new ACL from the brokers. Other programs may still create their own
// znodes in a root that they share with the cluster.
std::int32_t ZnodeProtection::public_permissions_of(const std::string& path) const {
    return path == "/" && !has_chroot_ ? may_read | may_create : public_permissions(path);
}

void ZnodeProtection::read_acls() {
    if (unvisited_.empty()) return done_(changed_count_);
    std::vector<std::string> paths;
    std::vector<Request> reads;
    for (; !unvisited_.empty() && paths.size() < visited_at_once_max; unvisited_.pop_back()) {
        paths.push_back(unvisited_.back());
        reads.push_back({.op = OpCode::get_acl, .path = unvisited_.back()});
    }
    session_.send_until_answered(std::move(reads), gate_.wrap([this, paths](const Replies& acls) {
        change_acls(paths, acls);
    }));
}

// A znode is listed after its change, so that no stranger can add a child that is then missed.
void ZnodeProtection::change_acls(const std::vector<std::string>& paths, const Replies& acls) {
    std::vector<Request> requests;
    for (std::size_t at = 0; at < paths.size(); ++at) {
        if (acls[at].error != Error::ok) continue;
        const std::int32_t allowed = public_permissions_of(paths[at]);
        const bool is_open = std::ranges::any_of(acls[at].acl, [&](const zookeeper::Acl& entry) {
            return is_for_everybody(entry) && (entry.permissions & ~allowed) != 0;
        });
        if (is_open) {
            requests.push_back({.op = OpCode::set_acl,
                                .path = paths[at],
                                .acl = limited_acl(acls[at].acl, allowed)});
        }
        if (paths[at] != "/" && (is_open || acls[at].stat.child_count > 0))
            requests.push_back(get_children(paths[at]));
    }
    session_.send_until_answered(requests, gate_.wrap([this, requests](const Replies& replies) {
        take_replies(requests, replies);
    }));
}

void ZnodeProtection::take_replies(const std::vector<Request>& requests, const Replies& replies) {
    for (std::size_t at = 0; at < requests.size(); ++at) {
        const std::string& path = requests[at].path;
        const Error error = replies[at].error;
        if (error != Error::ok && error != Error::no_node) {
            return done_(
                Unexpected{fmt::format("cannot protect the znode {}: {}; correct its ACL, or set "
                                       "zookeeper.set.acl=false",
                                       path,
                                       name(error))});
        }
        if (requests[at].op == OpCode::set_acl && error == Error::ok) ++changed_count_;
        for (const std::string& child : replies[at].names)
            unvisited_.push_back(fmt::format("{}/{}", path, child));
    }
    read_acls();
}

}  // namespace glasslog::zookeeper::kafka
