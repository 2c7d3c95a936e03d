#include "sim/properties/zookeeper/tree_model.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::zk {
namespace {

using zookeeper::CreateMode;

bool version_matches(std::int32_t requested, std::int32_t actual) {
    return requested == zookeeper::any_version || requested == actual;
}

std::string child_path(const std::string& parent, const std::string& name) {
    return (parent == "/" ? "" : parent) + "/" + name;
}

std::int32_t length_of(const zookeeper::Buffer& data) {
    return data ? static_cast<std::int32_t>(data->size()) : 0;
}

bool has_mode_with_ttl(const Request& request) {
    const auto mode = static_cast<CreateMode>(request.mode);
    return mode == CreateMode::persistent_with_ttl ||
           mode == CreateMode::persistent_sequential_with_ttl;
}

bool has_valid_mode(const Request& request) {
    if (request.op == OpCode::create_ttl) return has_mode_with_ttl(request) && request.ttl_ms > 0;
    return request.mode >= 0 && request.mode <= 4;
}

Reply reply_to(const Request& request, Zxid zxid) {
    Reply reply;
    reply.op = request.op;
    reply.xid = request.xid;
    reply.zxid = zxid;
    return reply;
}

}  // namespace

std::string parent_of(const std::string& path) {
    return path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
}

TreeModel::TreeModel() {
    // The built-in znodes were not counted when they were created.
    Znode root;
    root.data = "";
    root.stat.cversion = -1;
    root.stat.child_count = 1;
    store("/", root);
    for (const char* path : {"/zookeeper", "/zookeeper/config", "/zookeeper/quota"})
        store(path, Znode{});
}

Reply TreeModel::apply(const Transaction& transaction) {
    newest_ = transaction.zxid;
    stored_.clear();
    const Request& request = transaction.request;
    Reply reply = reply_to(request, newest_);
    if (request.op == OpCode::connect) {
        sessions_.try_emplace(transaction.session, Lifetime{newest_, std::nullopt});
    } else if (transaction.session == zookeeper::no_session) {
        if (request.op == OpCode::remove) reap(transaction);
    } else if (!is_open(transaction.session, newest_)) {
        reply.error = Error::session_expired;
    } else if (request.op == OpCode::close_session) {
        close(transaction.session);
    } else {
        reply = request.op == OpCode::multi ? write_all(transaction) : write(transaction, request);
    }
    return reply;
}

Reply TreeModel::write(const Transaction& transaction, const Request& request) {
    Reply reply = reply_to(request, newest_);
    const OpCode op = request.op;
    if (op == OpCode::create || op == OpCode::create2 || op == OpCode::create_container ||
        op == OpCode::create_ttl) {
        reply.error = create(transaction, request, reply);
    } else if (op == OpCode::remove) {
        reply.error = is_denied(transaction, parent_of(request.path))
                          ? Error::no_auth
                          : remove(request.path, request.version);
    } else if (op == OpCode::set_data || op == OpCode::set_acl || op == OpCode::check) {
        reply.error = update(transaction, request, reply);
    }
    return reply;
}

Reply TreeModel::write_all(const Transaction& transaction) {
    Reply reply = reply_to(transaction.request, newest_);
    const std::size_t change_count = changes_.size();
    bool has_failed = false;
    for (const Request& part : transaction.request.parts) {
        Reply skipped;
        skipped.error = Error::runtime_inconsistency;
        reply.parts.push_back(has_failed ? skipped : write(transaction, part));
        has_failed = reply.parts.back().error != Error::ok;
    }
    if (!has_failed) return reply;
    for (Reply& part : reply.parts)
        part.op = OpCode::error;
    for (const std::string& path : stored_)
        znodes_.at(path).versions.pop_back();
    changes_.resize(change_count);
    return reply;
}

Error TreeModel::create(const Transaction& transaction, const Request& request, Reply& reply) {
    if (has_mode_with_ttl(request) && !transaction.allows_ttl) return Error::unimplemented;
    if (!has_valid_mode(request) || !request.path.starts_with('/')) return Error::bad_arguments;
    const Znode* const parent = find(parent_of(request.path), newest_);
    if (parent == nullptr) return Error::no_node;
    if (is_denied(transaction, parent_of(request.path))) return Error::no_auth;
    const auto mode = static_cast<CreateMode>(request.mode);
    std::string path = request.path;
    if (mode == CreateMode::persistent_sequential || mode == CreateMode::ephemeral_sequential ||
        mode == CreateMode::persistent_sequential_with_ttl)
        path += fmt::format("{:010}", parent->created_count);
    if (find(path, newest_) != nullptr) return Error::node_exists;
    if (parent->stat.ephemeral_owner != zookeeper::no_session)
        return Error::no_children_for_ephemerals;

    Znode znode;
    znode.data = request.data;
    znode.stat.czxid = znode.stat.mzxid = znode.stat.pzxid = newest_;
    znode.stat.ctime = znode.stat.mtime = transaction.time_ms;
    znode.stat.data_length = length_of(request.data);
    znode.writer = writer_in(transaction, request);
    znode.is_container = request.op == OpCode::create_container;
    if (request.op == OpCode::create_ttl) znode.ttl_ms = request.ttl_ms;
    if (mode == CreateMode::ephemeral || mode == CreateMode::ephemeral_sequential) {
        znode.stat.ephemeral_owner = transaction.session;
        ephemeral_paths_.insert(path);
    }
    reply.path = path;
    reply.stat = znode.stat;
    store(path, std::move(znode));
    count_child(path, EventType::created);
    return Error::ok;
}

Error TreeModel::remove(const std::string& path, std::int32_t version) {
    const Znode* const znode = find(path, newest_);
    if (znode == nullptr) return Error::no_node;
    if (znode->stat.czxid == Zxid(0)) return Error::bad_arguments;  // built in
    if (!version_matches(version, znode->stat.version)) return Error::bad_version;
    if (znode->stat.child_count > 0) return Error::not_empty;
    store(path, std::nullopt);
    count_child(path, EventType::deleted);
    return Error::ok;
}

Error TreeModel::update(const Transaction& transaction, const Request& request, Reply& reply) {
    const Znode* const found = find(request.path, newest_);
    if (found == nullptr) return Error::no_node;
    if (request.op != OpCode::check && is_denied(transaction, request.path)) return Error::no_auth;
    Znode znode = *found;
    std::int32_t& version =
        request.op == OpCode::set_acl ? znode.stat.aversion : znode.stat.version;
    if (!version_matches(request.version, version)) return Error::bad_version;
    if (request.op == OpCode::check) return Error::ok;
    ++version;
    if (request.op == OpCode::set_acl) znode.writer = writer_in(transaction, request);
    if (request.op == OpCode::set_data) {
        znode.data = request.data;
        znode.stat.data_length = length_of(request.data);
        znode.stat.mzxid = newest_;
        znode.stat.mtime = transaction.time_ms;
        changes_.push_back({EventType::data_changed, request.path, newest_});
    }
    reply.stat = znode.stat;
    store(request.path, std::move(znode));
    return Error::ok;
}

std::string TreeModel::user_of(SessionId session) const {
    return users_.contains(session) ? users_.at(session) : "";
}

// The scheme "auth" stands for the user who sends the ACL.
std::string TreeModel::writer_in(const Transaction& transaction, const Request& request) const {
    const auto is_own = [](const zookeeper::Acl& one) { return one.identity.scheme == "auth"; };
    return request.acl && std::ranges::any_of(*request.acl, is_own) ? user_of(transaction.session)
                                                                    : "";
}

bool TreeModel::is_denied(const Transaction& transaction, const std::string& path) const {
    const Znode* const znode = find(path, newest_);
    return znode != nullptr && !znode->writer.empty() && !transaction.skips_acl &&
           znode->writer != user_of(transaction.session);
}

void TreeModel::close(SessionId session) {
    for (const auto& [path, owner] : ephemerals(newest_)) {
        if (owner == session) remove(path, zookeeper::any_version);
    }
    sessions_.at(session).closed = newest_;
}

// The deletion is void if the znode has changed since the leader proposed it.
void TreeModel::reap(const Transaction& transaction) {
    const Znode* const znode = find(transaction.request.path, newest_);
    if (znode == nullptr) return;
    const bool is_used_up = znode->is_container && znode->created_count > 0;
    const bool is_old =
        znode->ttl_ms > 0 && transaction.time_ms - znode->stat.mtime > znode->ttl_ms;
    if (is_used_up || is_old) remove(transaction.request.path, zookeeper::any_version);
}

void TreeModel::store(const std::string& path, std::optional<Znode> znode) {
    znodes_[path].versions.emplace_back(newest_, std::move(znode));
    if (path != "/") znodes_[parent_of(path)].child_names.insert(path.substr(path.rfind('/') + 1));
    stored_.push_back(path);
}

void TreeModel::count_child(const std::string& path, EventType type) {
    const std::string parent_path = parent_of(path);
    Znode parent = *find(parent_path, newest_);
    ++parent.stat.cversion;
    parent.stat.pzxid = newest_;
    parent.stat.child_count += type == EventType::created ? 1 : -1;
    if (type == EventType::created) ++parent.created_count;
    store(parent_path, std::move(parent));
    changes_.push_back({type, path, newest_});
    changes_.push_back({EventType::children_changed, parent_path, newest_});
}

std::optional<Reply> TreeModel::read(const Request& request, SessionId session, Zxid at) const {
    Reply reply = reply_to(request, at);
    const OpCode op = request.op;
    if (op == OpCode::get_ephemerals) {
        for (const auto& [path, owner] : ephemerals(at)) {
            if (owner == session && path.starts_with(request.data.value_or("/")))
                reply.names.push_back(path);
        }
        return reply;
    }
    if (op == OpCode::multi_read) {
        for (const Request& part : request.parts) {
            auto result = read(part, session, at);
            if (!result) return std::nullopt;
            reply.parts.push_back(std::move(*result));
        }
        return reply;
    }
    const bool lists = op == OpCode::get_children || op == OpCode::get_children2;
    const bool counts = op == OpCode::get_all_children_number;
    if (!lists && !counts && op != OpCode::exists && op != OpCode::get_data) return std::nullopt;
    if (request.path.starts_with("/zookeeper")) return std::nullopt;
    const Znode* const znode = find(request.path, at);
    if (znode == nullptr) {
        reply.error = Error::no_node;
        return reply;
    }
    reply.stat = znode->stat;
    reply.data = znode->data;
    if (lists) reply.names = children(request.path, at);
    if (counts) reply.number = descendant_count(request.path, at);
    return reply;
}

const TreeModel::Znode* TreeModel::find(const std::string& path, Zxid at) const {
    const auto found = znodes_.find(path);
    if (found == znodes_.end()) return nullptr;
    const auto& versions = found->second.versions;
    for (auto one = versions.rbegin(); one != versions.rend(); ++one) {
        if (one->first <= at) return one->second ? &*one->second : nullptr;
    }
    return nullptr;
}

std::vector<std::string> TreeModel::children(const std::string& path, Zxid at) const {
    std::vector<std::string> names;
    if (find(path, at) == nullptr) return names;
    for (const std::string& name : znodes_.at(path).child_names) {
        if (find(child_path(path, name), at) != nullptr) names.push_back(name);
    }
    return names;
}

std::int32_t TreeModel::descendant_count(const std::string& path, Zxid at) const {
    std::int32_t count = 0;
    for (const std::string& name : children(path, at))
        count += 1 + descendant_count(child_path(path, name), at);
    return count;
}

Ephemerals TreeModel::ephemerals(Zxid at) const {
    Ephemerals all;
    for (const std::string& path : ephemeral_paths_) {
        const Znode* const znode = find(path, at);
        if (znode != nullptr && znode->stat.ephemeral_owner != zookeeper::no_session)
            all.emplace(path, znode->stat.ephemeral_owner);
    }
    return all;
}

bool TreeModel::is_open(SessionId session, Zxid at) const {
    const auto found = sessions_.find(session);
    return found != sessions_.end() && found->second.opened <= at && !is_closed(session, at);
}

bool TreeModel::is_closed(SessionId session, Zxid at) const {
    const auto found = sessions_.find(session);
    return found != sessions_.end() && found->second.closed && *found->second.closed <= at;
}

}  // namespace glasslog::sim::zk
