#include "core/zookeeper/tree/transaction.hpp"

#include "core/base/check.hpp"
#include "core/zookeeper/tree/acl.hpp"
#include "core/zookeeper/tree/membership.hpp"
#include "core/zookeeper/wire/path.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper {
namespace {

constexpr std::int64_t ttl_ms_max = (std::int64_t{1} << 40) - 1;

// Counters wrap around, like Java's int.
void increment(std::int32_t& counter) {
    counter = static_cast<std::int32_t>(static_cast<std::uint32_t>(counter) + 1);
}

bool is_create(OpCode op) {
    return op == OpCode::create || op == OpCode::create2 || op == OpCode::create_container ||
           op == OpCode::create_ttl;
}

// These are the parts that ZooKeeper allows. Others would be unsafe here: a setACL does not `save`
// its znode, so it would outlast a failed multi, and a reconfig would escape the leader's check of
// the new servers, which looks only at a request's header.
bool is_allowed_in_multi(const Request& part) {
    return is_create(part.op) || part.op == OpCode::remove || part.op == OpCode::set_data ||
           part.op == OpCode::check;
}

bool is_sequential(CreateMode mode) {
    return mode == CreateMode::persistent_sequential || mode == CreateMode::ephemeral_sequential ||
           mode == CreateMode::persistent_sequential_with_ttl;
}

bool is_built_in(std::string_view path) {
    return path == "/" || path == "/zookeeper" || path == quota_root || path == config_path;
}

// The first check of create and delete. The rules for paths come after the search for the parent.
Expected<std::string_view, Error> parent_in_request(std::string_view path) {
    const bool has_shape = path.find('/') != path.npos && path.find('\0') == path.npos;
    if (!has_shape) return Unexpected{Error::bad_arguments};
    return parent_of(path);
}

Expected<void, Error> check_path(std::string_view path) {
    if (!is_valid_path(path)) return Unexpected{Error::bad_arguments};
    return {};
}

// This makes a write a compare-and-set. Of two clients that have read version 3, only the first may
// write; the second would overwrite a change that it has never seen. The comparison and the write
// happen in one command, and each setData raises the version, so nothing can come between them. (A
// setACL has a version of its own. As in ZooKeeper, a znode that is deleted and created again
// begins at 0.) The property `replies-match-model` checks it.
Expected<void, Error> check_version(const Request& request, std::int32_t current) {
    if (request.version == any_version || request.version == current) return {};
    return Unexpected{Error::bad_version};
}

}  // namespace

Reply Transaction::execute(const Request& request) {
    Result result = write(request);
    Reply reply = result ? std::move(*result) : Reply{.error = result.error()};
    reply.op = request.op;
    return reply;
}

Transaction::Result Transaction::write(const Request& request) {
    if (is_create(request.op)) return create(request);
    if (request.op == OpCode::remove) return remove(request);
    if (request.op == OpCode::set_data) return set_data(request);
    if (request.op == OpCode::set_acl) return set_acl(request);
    if (request.op == OpCode::check) return check(request);
    if (request.op == OpCode::multi) return multi(request);
    if (request.op == OpCode::reconfig) return reconfig(request);
    return Unexpected{Error::unimplemented};
}

// The ACL is checked when the write is applied, with the identities in the command. Suppose that a
// server checked it on receipt instead, and lagged behind a setACL that has revoked the client's
// right: the write would succeed after the revocation was confirmed. In the log, each write meets
// the ACL that all earlier writes have left. The test `AWriteMeetsTheAclAtItsPlaceInTheLog` checks
// it.
Expected<const Znode*, Error> Transaction::access(std::string_view path, Permission wanted) const {
    const Znode* const znode = znodes_.find(path);
    if (znode == nullptr) return Unexpected{Error::no_node};
    const Command& command = context_.command;
    if (command.policy.skips_acl || permits(znode->acl, wanted, command.identities)) return znode;
    return Unexpected{Error::no_auth};
}

// Without a limit, clients could grow the tree beyond the largest snapshot that a server accepts,
// and a server that has fallen behind could never catch up. A write that does not grow the tree
// always passes, so that a full tree can be cleaned up. The test `AFullTreeCanShrinkButNotGrow`
// checks it.
Transaction::Checked Transaction::check_room(std::int64_t more_bytes) const {
    const bool fits = znodes_.bytes() + more_bytes <= context_.command.policy.bytes_max;
    if (more_bytes <= 0 || fits) return {};
    return Unexpected{Error::quota_exceeded};
}

Expected<Znode, Error> Transaction::new_znode(const Request& request) const {
    const Command& command = context_.command;
    const auto mode = static_cast<CreateMode>(request.mode);
    if (mode < CreateMode::persistent || mode > CreateMode::persistent_sequential_with_ttl)
        return Unexpected{Error::bad_arguments};
    const bool has_ttl = mode >= CreateMode::persistent_with_ttl;
    if (has_ttl && !command.policy.allows_ttl) return Unexpected{Error::unimplemented};
    // A client can send createTTL with a mode that has no TTL, and the command is committed before
    // anything looks at it. If it stopped this server, it would stop every server, and again at
    // every restart, when they replay the log. So it must get an error instead. The CHECK is that
    // planted mistake; `fuzz_zookeeper_records` checks that no other command stops a server.
    if (request.op == OpCode::create_ttl &&
        context_.rules.invalid_write != InvalidWriteRule::rejected)
        CHECK(has_ttl, "a committed createTTL request has no TTL mode");
    if (has_ttl != (request.op == OpCode::create_ttl)) return Unexpected{Error::bad_arguments};
    if (has_ttl && (request.ttl_ms < 1 || request.ttl_ms > ttl_ms_max))
        return Unexpected{Error::bad_arguments};

    auto acl = TRY(stored_acl(request.acl, command.identities));
    Znode znode{.data = request.data, .acl = std::move(acl)};
    znode.czxid = znode.mzxid = znode.pzxid = context_.zxid;
    znode.ctime = znode.mtime = context_.time;
    if (request.op == OpCode::create_container) {
        znode.kind = ZnodeKind::container;
    } else if (has_ttl) {
        znode.kind = ZnodeKind::ttl;
        znode.ttl_ms = request.ttl_ms;
    } else if (mode == CreateMode::ephemeral || mode == CreateMode::ephemeral_sequential) {
        znode.kind = ZnodeKind::ephemeral;
        znode.owner = command.session;
    }
    return znode;
}

Transaction::Result Transaction::create(const Request& request) {
    std::string parent_path(TRY(parent_in_request(request.path)));
    if (parent_path.empty()) parent_path = '/';
    Znode znode = TRY(new_znode(request));
    const Znode* const parent = TRY(access(parent_path, Permission::create));
    std::string path = request.path;
    // The number counts all children that were ever created. Suppose that it counted the present
    // ones: lock-0 to lock-2 queue up, 0 and 1 leave, and 2 holds the lock. The next contender
    // would be lock-1, find itself the lowest, and hold the lock, too. The properties
    // `replies-match-model` and `lock-exclusion` check it.
    if (is_sequential(static_cast<CreateMode>(request.mode)))
        path += fmt::format("{:010}", parent->created_count);
    TRY(check_path(path));
    // Two brokers both create /controller, and each takes success to mean that it is elected. The
    // log puts the two in one order on all servers, so the second finds the znode and fails.
    // `Znodes::put` asserts it.
    if (znodes_.find(path) != nullptr) return Unexpected{Error::node_exists};
    // The end of a session deletes its ephemeral znodes, and cannot fail. A child would be left
    // without a parent, and no server could load a snapshot of that tree. `erase` asserts it.
    if (parent->kind == ZnodeKind::ephemeral) return Unexpected{Error::no_children_for_ephemerals};
    const Usage usage{1, bytes_of(znode.data)};
    TRY(check_quota(path, usage));
    TRY(check_room(bytes_of(path, znode)));

    save(parent_path);
    save(path);
    Znode& changed = znodes_.edit(parent_path);
    increment(changed.created_count);
    ++changed.child_count;
    changed.pzxid = context_.zxid;
    const Stat stat = znode.stat();
    znodes_.put(path, std::move(znode));
    count_usage(path, usage);
    begin_counting(path);
    changes_.push_back({EventType::created, path});
    changes_.push_back({EventType::children_changed, std::move(parent_path)});
    return Reply{.path = std::move(path), .stat = stat};
}

Transaction::Result Transaction::remove(const Request& request) {
    const std::string_view parent_path = TRY(parent_in_request(request.path));
    // The leader takes the voters from /zookeeper/config, and a snapshot without it is refused, so
    // a client that deleted it would leave servers that cannot restart. `Tree::config` asserts it.
    if (is_built_in(request.path)) return Unexpected{Error::bad_arguments};
    TRY(access(parent_path, Permission::remove));
    const Znode* const znode = znodes_.find(request.path);
    if (znode == nullptr) return Unexpected{Error::no_node};
    TRY(check_version(request, znode->version));
    // The children would be left without a parent. `Tree::of_snapshot` refuses such a tree, so
    // after the next snapshot no server could restart. `erase` asserts it.
    if (znode->child_count > 0) return Unexpected{Error::not_empty};
    erase(request.path);
    return Reply{};
}

void Transaction::erase(const std::string& path) {
    std::string parent_path(parent_of(path));
    save(parent_path);
    save(path);
    Znode znode = znodes_.take(path);
    CHECK(znode.child_count == 0, "no znode loses its parent");
    Znode& parent = znodes_.edit(parent_path);
    --parent.child_count;
    parent.pzxid = context_.zxid;
    count_usage(path, {-1, -bytes_of(znode.data)});
    changes_.push_back({EventType::deleted, path, std::move(znode.acl)});
    changes_.push_back({EventType::children_changed, std::move(parent_path)});
}

Transaction::Result Transaction::set_data(const Request& request) {
    TRY(check_path(request.path));
    const Znode* const znode = TRY(access(request.path, Permission::write));
    // The leader makes the voters follow the text of this znode. Its ACL does not stop the super
    // user, nor anyone under skipACL. With setData, such a client could name servers that are down,
    // or undo another operator's change, because only reconfig checks the list and its version.
    // `overwrite` asserts that the znode stays as it is while reconfig is disabled.
    if (request.path == config_path) return Unexpected{Error::no_auth};
    const Usage more{0, bytes_of(request.data) - bytes_of(znode->data)};
    TRY(check_quota(request.path, more));
    TRY(check_version(request, znode->version));
    TRY(check_room(more.bytes));
    const Stat stat = overwrite(request.path, request.data);
    count_usage(request.path, more);
    return Reply{.stat = stat};
}

Stat Transaction::overwrite(const std::string& path, Buffer data) {
    CHECK(path != config_path || context_.command.policy.allows_reconfig,
          "only reconfig changes the servers");
    save(path);
    znodes_.set_data(path, std::move(data));
    Znode& znode = znodes_.edit(path);
    // As in ZooKeeper, this version stays -1 for the servers. A reconfig compares the version
    // inside their text instead (`reconfigured`).
    if (path != config_path) increment(znode.version);
    znode.mzxid = context_.zxid;
    znode.mtime = context_.time;
    changes_.push_back({EventType::data_changed, path});
    return znode.stat();
}

Transaction::Result Transaction::set_acl(const Request& request) {
    TRY(check_path(request.path));
    std::vector<Acl> acl = TRY(stored_acl(request.acl, context_.command.identities));
    const Znode* const znode = TRY(access(request.path, Permission::admin));
    TRY(check_version(request, znode->aversion));
    TRY(check_room(bytes_of(acl) - bytes_of(znode->acl)));
    znodes_.set_acl(request.path, std::move(acl));
    increment(znodes_.edit(request.path).aversion);
    return Reply{.stat = znode->stat()};
}

Transaction::Result Transaction::check(const Request& request) const {
    TRY(check_path(request.path));
    const Znode* const znode = TRY(access(request.path, Permission::read));
    TRY(check_version(request, znode->version));
    return Reply{};
}

Transaction::Result Transaction::multi(const Request& request) {
    if (!std::ranges::all_of(request.parts, is_allowed_in_multi))
        return Unexpected{Error::marshalling_error};
    is_multi_ = true;
    Reply reply;
    for (const Request& part : request.parts) {
        Reply& result = reply.parts.emplace_back(execute(part));
        if (is_create(part.op) && part.op != OpCode::create) result.op = OpCode::create2;
        if (result.error == Error::ok) continue;
        roll_back();
        reply.parts.resize(request.parts.size(), {.error = Error::runtime_inconsistency});
        for (Reply& one : reply.parts)
            one = {.op = OpCode::error, .error = one.error};
        break;
    }
    return reply;
}

void Transaction::save(std::string_view path) {
    if (!is_multi_ || saved_.contains(path)) return;
    const Znode* const znode = znodes_.find(path);
    saved_.emplace(path, znode ? std::optional(*znode) : std::nullopt);
}

// Suppose that a deposed controller sends a multi that rewrites a partition's state and checks the
// version of /controller_epoch. The check fails, but if the other part stayed, it would have
// overwritten its successor's state. Each part saves the znodes that it is about to change
// (`save`), so restoring these undoes it all. That includes the counters and the changes: a failed
// multi uses up no sequence number (ZOOKEEPER-1624) and fires no watch. `Tree::execute` asserts
// that it reports no change, and the property `replies-match-model` checks the znodes.
void Transaction::roll_back() {
    for (auto& [path, before] : std::exchange(saved_, {})) {
        if (znodes_.find(path) != nullptr) {
            const Znode after = znodes_.take(path);
            // `keeps_counter` is that planted mistake.
            if (before && context_.rules.rollback == RollbackRule::keeps_counter)
                before->created_count = after.created_count;
        }
        if (before) znodes_.put(path, std::move(*before));
    }
    changes_.clear();
}

Transaction::Result Transaction::reconfig(const Request& request) {
    const Command& command = context_.command;
    if (!command.policy.allows_reconfig) return Unexpected{Error::reconfig_disabled};
    const Znode* const znode = znodes_.find(config_path);
    const std::string config = znode->data.value_or("");
    if (config.empty()) return Unexpected{Error::unimplemented};  // a standalone server
    const Servers servers = TRY(reconfigured(config, request));
    // Like ZooKeeper, it checks the permission after the arguments; kazoo's tests depend on that.
    TRY(access(config_path, Permission::write));
    // Only the leader knows which servers are running. It has put its verdict into the command,
    // because servers that each judged by their own view would end with different configurations.
    // The test `ReconfigReplacesVotersButNotWithServersThatAreDown` checks it.
    if (command.refusal != Error::ok) return Unexpected{command.refusal};
    const Stat stat = overwrite(std::string(config_path), config_text(servers, context_.zxid));
    return Reply{.data = znode->data, .stat = stat};
}

}  // namespace glasslog::zookeeper
