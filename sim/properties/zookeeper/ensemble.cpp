#include "sim/properties/zookeeper/ensemble.hpp"

#include "core/base/random.hpp"
#include "core/zookeeper/wire/codec.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::zk {
namespace {

std::string text(const zookeeper::Stat& stat) {
    return fmt::format(
        " czxid={} mzxid={} pzxid={} ctime={} mtime={} version={} cversion={} aversion={} "
        "owner={} length={} children={}",
        hex(stat.czxid),
        hex(stat.mzxid),
        hex(stat.pzxid),
        stat.ctime,
        stat.mtime,
        stat.version,
        stat.cversion,
        stat.aversion,
        hex(stat.ephemeral_owner),
        stat.data_length,
        stat.child_count);
}

// The fields that the reply to `op` has on the wire.
std::string visible_text(const Reply& reply, const Request& request) {
    const auto is = [&](auto... ops) { return ((request.op == ops) || ...); };
    std::string out = name(reply.error);
    if (reply.error != Error::ok || reply.op == OpCode::error) return out;
    const bool is_create2 = is(OpCode::create2, OpCode::create_container, OpCode::create_ttl);
    if (is_create2 || is(OpCode::create)) out += " " + reply.path;
    if (is(OpCode::get_data) && request.path != "/")
        out += reply.data ? " '" + *reply.data + "'" : " null";
    if (is(OpCode::get_all_children_number)) out += fmt::format(" {}", reply.number);
    if (is(OpCode::get_children, OpCode::get_children2, OpCode::get_ephemerals)) {
        std::vector<std::string> names = reply.names;
        std::ranges::sort(names);
        out += fmt::format(" [{}]", fmt::join(names, " "));
    }
    if (is_create2 || is(OpCode::exists, OpCode::get_data, OpCode::get_children2) ||
        is(OpCode::set_data, OpCode::set_acl))
        out += text(reply.stat);
    if (reply.parts.size() != request.parts.size())
        return out + fmt::format(" with {} parts", reply.parts.size());
    for (std::size_t i = 0; i < reply.parts.size(); ++i)
        out += "; " + visible_text(reply.parts[i], request.parts[i]);
    return out;
}

void add_znode(StableHash& hash, std::string_view path, const zookeeper::Znode& znode) {
    hash.add(path).add(znode.data.value_or("")).add(std::uint64_t{znode.acl.size()});
    for (const zookeeper::Acl& entry : znode.acl) {
        hash.add(static_cast<std::uint64_t>(entry.permissions));
        hash.add(entry.identity.scheme).add(entry.identity.id);
    }
    hash.add(static_cast<std::uint64_t>(znode.kind));
    for (const std::int64_t field : {znode.czxid.value(),
                                     znode.mzxid.value(),
                                     znode.pzxid.value(),
                                     znode.ctime,
                                     znode.mtime,
                                     znode.owner.value(),
                                     znode.ttl_ms})
        hash.add(static_cast<std::uint64_t>(field));
    for (const std::int32_t field :
         {znode.version, znode.aversion, znode.created_count, znode.child_count})
        hash.add(static_cast<std::uint64_t>(field));
}

}  // namespace

std::optional<std::string> history_contiguous(Zxid previous, Zxid next) {
    const std::int64_t epoch = next.value() >> 32;
    const bool begins_epoch = epoch > previous.value() >> 32 && next == Zxid(epoch << 32 | 1);
    if (begins_epoch || next == previous + 1) return std::nullopt;
    return fmt::format("transaction {} follows {}", hex(next), hex(previous));
}

std::optional<std::string> replies_match_model(const Request& request,
                                               const Reply& actual,
                                               const Reply& expected) {
    const std::string received = visible_text(actual, request);
    const std::string wanted = visible_text(expected, request);
    if (received == wanted) return std::nullopt;
    return fmt::format("{} {} at zxid {} returns ({}), but the model returns ({})",
                       name(request.op),
                       request.path,
                       hex(actual.zxid),
                       received,
                       wanted);
}

std::optional<std::string> ephemeral_iff_session(const TreeModel& model,
                                                 Zxid at,
                                                 const Ephemerals& actual) {
    const Ephemerals expected = model.ephemerals(at);
    for (const auto& [path, owner] : actual) {
        const auto found = expected.find(path);
        if (found != expected.end() && found->second == owner) continue;
        return fmt::format("has {} of the {} session {} at zxid {}, but the history does not",
                           path,
                           model.is_open(owner, at) ? "open" : "closed",
                           hex(owner),
                           hex(at));
    }
    for (const auto& [path, owner] : expected) {
        if (actual.contains(path)) continue;
        return fmt::format("lacks {} of the open session {} at zxid {}", path, hex(owner), hex(at));
    }
    return std::nullopt;
}

std::optional<std::string> resumed_iff_open(const TreeModel& model,
                                            SessionId session,
                                            Zxid requested_at,
                                            const zookeeper::ConnectResponse& response) {
    const bool is_resumed = response.timeout_ms > 0;
    if (is_resumed && !model.is_open(session, requested_at))
        return fmt::format("session {} is resumed after it was closed", hex(session));
    if (!is_resumed && model.is_open(session, model.newest()))
        return fmt::format("session {} is reported as expired, but it is open", hex(session));
    return std::nullopt;
}

std::optional<std::string> served_while_open(const TreeModel& model,
                                             SessionId session,
                                             const Reply& reply) {
    if (reply.error == Error::session_expired || !model.is_closed(session, reply.zxid))
        return std::nullopt;
    return fmt::format("session {} receives a reply at zxid {}, after it was closed",
                       hex(session),
                       hex(reply.zxid));
}

std::optional<std::string> SessionMonotonic::see_reply(const Reply& reply) {
    if (reply.zxid < seen_)
        return fmt::format("the reply to {} has zxid {}, but the client has seen {}",
                           name(reply.op),
                           hex(reply.zxid),
                           hex(seen_));
    seen_ = reply.zxid;
    return std::nullopt;
}

std::optional<std::string> SessionMonotonic::see_committed(std::int32_t xid) {
    if (xid <= committed_xid_)
        return fmt::format("request {} is committed after request {}", xid, committed_xid_);
    committed_xid_ = xid;
    return std::nullopt;
}

void NoEarlyExpiry::see_leader(Instant now) {
    leads_since_ = now;
    last_active_.clear();
}

std::optional<std::string> NoEarlyExpiry::see_expiry(SessionId session,
                                                     Instant now,
                                                     Duration timeout) const {
    const auto found = last_active_.find(session);
    const bool was_active = found != last_active_.end();
    const Duration silence = now - (was_active ? found->second : leads_since_);
    if (silence >= timeout) return std::nullopt;
    return fmt::format("session {} with a timeout of {} expires {} after {}",
                       hex(session),
                       timeout,
                       silence,
                       was_active ? "its last request" : "the election of the leader");
}

Transaction transaction_of(const zookeeper::Command& command,
                           const zookeeper::Stamp& stamp,
                           const zookeeper::TreeState& tree) {
    using zookeeper::CommandKind;
    Transaction transaction{tree.zxid,
                            stamp.time,
                            command.session,
                            {},
                            command.policy.allows_ttl,
                            command.policy.skips_acl};
    if (command.kind == CommandKind::request) {
        auto request = zookeeper::decode_request(command.payload.view());
        if (request) transaction.request = std::move(*request);
    } else if (command.kind == CommandKind::expire_session) {
        transaction.request.op = OpCode::close_session;
    } else if (command.kind == CommandKind::remove_unused) {
        transaction.request = zookeeper::remove(std::string(as_text(command.payload.view())));
    } else if (command.kind == CommandKind::open_session) {
        transaction.request.op = OpCode::connect;
        for (const auto& [id, session] : tree.sessions) {
            if (session.attached_at == stamp.offset) transaction.session = id;
        }
    }
    return transaction;
}

std::uint64_t digest_of(const zookeeper::TreeState& tree) {
    StableHash hash;
    add_znode(hash, "/", *tree.znodes.find("/"));
    tree.znodes.for_each_below("/", [&](std::string_view path, const zookeeper::Znode& znode) {
        if (path != "/zookeeper/config") add_znode(hash, path, znode);
    });
    for (const auto& [id, session] : tree.sessions) {
        hash.add(static_cast<std::uint64_t>(id.value()));
        hash.add(static_cast<std::uint64_t>(session.timeout_ms));
    }
    return hash.value();
}

Ephemerals ephemerals_of(const zookeeper::TreeState& tree) {
    Ephemerals all;
    tree.znodes.for_each_below("/", [&all](std::string_view path, const zookeeper::Znode& znode) {
        if (znode.owner != zookeeper::no_session) all.emplace(path, znode.owner);
    });
    return all;
}

}  // namespace glasslog::sim::zk
