// The records of a snapshot, in Jute: a header with the format, the zxid and the number of
// sessions; a record for each session; a record for each znode, parents before their children.

#include "core/zookeeper/tree/membership.hpp"
#include "core/zookeeper/tree/tree.hpp"
#include "core/zookeeper/wire/jute.hpp"
#include "core/zookeeper/wire/path.hpp"

namespace glasslog::zookeeper {

void walk(MaybeConst<Session> auto& session, auto& io) {
    io(session.password, session.timeout_ms, session.connection);
    // Suppose that a request is in the log twice, and a snapshot is taken between the copies. A
    // server that loaded it without these two fields could not tell, as the others do, that the
    // second is a duplicate and the following request is not. Its tree would differ forever. The
    // properties `history-contiguous` and `trees-equal` check it.
    io(session.attached_at, session.next_sequence);
}

// The number of children is counted again when a snapshot is loaded.
void walk(MaybeConst<Znode> auto& znode, auto& io) {
    io(znode.kind, znode.data, znode.acl, znode.czxid, znode.mzxid, znode.pzxid);
    io(znode.ctime, znode.mtime, znode.owner, znode.ttl_ms);
    io(znode.version, znode.aversion, znode.created_count);
}

namespace {

constexpr std::int32_t snapshot_format = 1;

Bytes snapshot_record(const auto&... values) {
    JuteWriter out;
    out(values...);
    return out.finish();
}

// Transactions assert that paths are unique, and that each znode has a parent which outlives it. A
// damaged snapshot that broke this would load, and stop the server at some later write, far from
// the cause. So it is refused here, with an error that names it.
bool is_consistent(const TreeState& state, const std::string& path, const Znode& znode) {
    if (!is_valid_path(path) || state.znodes.find(path) != nullptr) return false;
    if (znode.kind < ZnodeKind::persistent || znode.kind > ZnodeKind::ttl) return false;
    const bool is_own = path == "/" || path == "/zookeeper" || path == config_path;
    if (is_own && znode.kind != ZnodeKind::persistent) return false;
    if (path == "/") return true;
    const Znode* const parent = state.znodes.find(parent_of(path));
    return parent != nullptr && parent->kind != ZnodeKind::ephemeral;
}

Expected<bool, DecodeError> load_znode(const Bytes& record, TreeState& state) {
    JuteReader in(record.view());
    std::string path;
    Znode znode;
    in(path, znode);
    if (!is_consistent(state, path, znode)) in.fail("a znode is invalid, or has no parent");
    if (!in.has_failed()) {
        if (path != "/") ++state.znodes.edit(parent_of(path)).child_count;
        state.znodes.put(path, std::move(znode));
    }
    return in.finish(true);
}

Expected<bool, DecodeError> load_session(const Bytes& record, TreeState& state) {
    JuteReader in(record.view());
    SessionId id;
    in(id);
    in(state.sessions[id]);
    return in.finish(true);
}

}  // namespace

std::vector<Bytes> Tree::snapshot() const {
    const auto session_count = static_cast<std::uint32_t>(state_.sessions.size());
    std::vector<Bytes> records{snapshot_record(snapshot_format, state_.zxid, session_count)};
    for (const auto& [id, session] : state_.sessions)
        records.push_back(snapshot_record(id, session));
    const auto add = [&](std::string_view path, const Znode& znode) {
        records.push_back(snapshot_record(std::string(path), znode));
    };
    add("/", *state_.znodes.find("/"));
    state_.znodes.for_each_below("/", add);
    return records;
}

Expected<Tree, DecodeError> Tree::of_snapshot(std::span<const Bytes> records, const Rules& rules) {
    TreeState state;
    std::int32_t format = 0;
    std::uint32_t session_count = 0;
    JuteReader in(records.empty() ? ByteView() : records.front().view());
    in(format, state.zxid, session_count);
    if (format != snapshot_format) in.fail("unknown format; a newer release may have written it");
    if (state.zxid < Zxid(0) || state.zxid > Zxid(INT64_MAX - INT32_MAX)) in.fail("invalid zxid");
    for (std::size_t i = 1; i < records.size() && !in.has_failed(); ++i)
        TRY(i <= session_count ? load_session(records[i], state) : load_znode(records[i], state));
    if (state.znodes.find(config_path) == nullptr) in.fail("/zookeeper/config is missing");
    // Loading a znode also enters it into the index of owners, from which the end of a session
    // learns what to delete. With this planted mistake, the index is empty after a restart, so
    // ephemeral znodes outlive their sessions, and their locks are held forever (ZOOKEEPER-1367).
    // The property `ephemeral-iff-session` checks it.
    if (rules.snapshot == SnapshotRule::drops_owners) state.znodes.drop_owners();
    Tree tree(rules);
    tree.state_ = std::move(state);
    return in.finish(std::move(tree));
}

}  // namespace glasslog::zookeeper
