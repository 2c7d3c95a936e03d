#include "gui/window/sources/zookeeper/ensemble_observer.hpp"

#include "core/base/text/parse.hpp"
#include "core/timeline/fold/fold.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/zookeeper/wire/secret_paths.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr std::int32_t first_server_node = 2'000'000'001;  // above the ids of brokers
constexpr std::size_t reported_data_bytes_max = 256;

// dump has whole seconds, so smaller differences are noise.
constexpr Duration expiry_precision = Duration::milliseconds(500);

void add_owners(const trace::ZnodePicture& znode, std::map<std::int64_t, SessionSample>& sessions) {
    if (znode.owner != 0) sessions.try_emplace(znode.owner);
    for (const auto& [name, child] : znode.children) {
        if (child->ephemeral_count > 0) add_owners(*child, sessions);
    }
}

}  // namespace

template <typename Kind>
void EnsembleObserver::report(NodeId node, const Kind& fields) {
    events_.push_back({.time = clock_.now(),
                       .id = trace::EventId(snapshot_.event_count + 1),
                       .cause = trace::no_event,
                       .second_cause = trace::no_event,
                       .node = node,
                       .kind = trace::EventKind(Kind::kind.number),
                       .payload = trace::encode(fields)});
    trace::apply(snapshot_, events_.back());
}

void EnsembleObserver::see_znode(const std::string& path,
                                 const zookeeper::Reply& reply,
                                 Discovery discovery) {
    zxid_ = std::max(zxid_, reply.zxid.value());
    const std::size_t shown_bytes = zookeeper::is_secret_path(path) ? 0 : reported_data_bytes_max;
    const std::string data = reply.data.value_or("").substr(0, shown_bytes);
    const std::int64_t owner = reply.stat.ephemeral_owner.value();
    const trace::ZnodePicture* const known = snapshot_.zookeeper->root->find(path);
    const bool is_new = known == nullptr || known->event == trace::no_event;
    if (!is_new && known->version == reply.stat.version && known->owner == owner &&
        known->data == data)
        return;
    const auto appearance =
        discovery == Discovery::listing ? trace::ZnodeChange::found : trace::ZnodeChange::created;
    report(no_node,
           kinds::ZnodeChanged{zxid_,
                               is_new ? appearance : trace::ZnodeChange::changed,
                               path,
                               data,
                               reply.stat.version,
                               owner});
    if (owner != 0) see_broker(path, owner);
}

void EnsembleObserver::see_deletion(const std::string& path) {
    if (snapshot_.zookeeper->root->find(path) == nullptr) return;
    report(no_node,
           kinds::ZnodeChanged{.zxid = zxid_, .change = trace::ZnodeChange::deleted, .path = path});
}

void EnsembleObserver::see_children(const std::string& path,
                                    const std::vector<std::string>& names) {
    const trace::ZnodePicture* const known = snapshot_.zookeeper->root->find(path);
    if (known == nullptr) return;
    const std::set<std::string_view> listed(names.begin(), names.end());
    std::vector<std::string> deleted;
    for (const auto& [name, child] : known->children) {
        if (!listed.contains(name)) deleted.push_back((path == "/" ? "" : path) + "/" + name);
    }
    for (const std::string& child : deleted)
        see_deletion(child);
}

void EnsembleObserver::see_broker(const std::string& path, std::int64_t session) {
    const std::string parent = chroot_ + "/brokers/ids/";
    if (!path.starts_with(parent)) return;
    const auto id = parse_digits<std::int32_t>(std::string_view(path).substr(parent.size()));
    if (!id || *id >= first_server_node) return;
    const NodeId broker(*id);
    if (!snapshot_.nodes->contains(broker))
        report(broker, kinds::NodeStarted{fmt::format("b{}", *id), trace::NodeRole::broker});
    report(broker, kinds::SessionSeen{session, trace::SeenState::connected});
}

void EnsembleObserver::see_controller() {
    const trace::ZookeeperPicture picture = *snapshot_.zookeeper;
    const std::string path = chroot_ + "/controller";
    const trace::ZnodePicture* const znode = picture.root->find(path);
    const trace::ZnodePicture* const counter = picture.root->find(path + "_epoch");
    const trace::SessionPicture* const session = znode ? picture.session(znode->owner) : nullptr;
    const NodeId holder = session == nullptr ? no_node : session->client;
    const std::int64_t epoch = counter ? parse_number<std::int64_t>(counter->data).value_or(0) : 0;
    bool is_known = holder == no_node;
    for (const auto& [key, claim] : *picture.claims) {
        if (claim.state == trace::ClaimState::resigned) continue;
        const bool is_current = key.first == holder && claim.token == epoch;
        if (!is_current)
            report(key.first, kinds::RoleClaimed{path, trace::ClaimState::resigned, claim.token});
        is_known = is_known || is_current;
    }
    if (!is_known)
        report(
            holder,
            kinds::RoleClaimed{path,
                               znode->changed ? trace::ClaimState::won : trace::ClaimState::found,
                               epoch});
}

void EnsembleObserver::see_servers(const std::vector<ServerSample>& samples,
                                   zookeeper::SessionId own) {
    std::map<std::int64_t, SessionSample> sessions;
    std::map<std::int64_t, NodeId> servers;
    bool is_served = false;
    NodeId node(first_server_node);
    for (const ServerSample& sample : samples) {
        see_server(node, sample);
        see_watches(node, sample, own.value());
        is_served = is_served || (sample.reach == Reach::answers &&
                                  sample.role != trace::QuorumRole::unattached);
        for (const auto& [id, part] : sample.sessions) {
            SessionSample& session = sessions[id];
            session.timeout_ms = std::max(session.timeout_ms, part.timeout_ms);
            if (part.left) session.left = part.left;
            if (part.is_connected_here) servers[id] = node;
        }
        node = NodeId(node.value() + 1);
    }
    if (!is_served) return;  // sessions outlast an election
    add_owners(*snapshot_.zookeeper->root, sessions);
    sessions.erase(own.value());
    for (const auto& [id, session] : sessions)
        see_session(id, session, servers.try_emplace(id, no_node).first->second);
    const auto known = snapshot_.zookeeper->sessions;
    for (const auto& [id, session] : *known) {
        if (sessions.contains(id) || session.has_ended()) continue;
        see_connection(id, no_node);
        report(no_node,
               kinds::SessionChanged{.zxid = zxid_,
                                     .session = id,
                                     .change = trace::SessionChange::gone});
    }
}

void EnsembleObserver::see_server(NodeId node, const ServerSample& sample) {
    using trace::NodeState;
    const kinds::NodeStarted started{fmt::format("z{}", node.value() - first_server_node + 1),
                                     trace::NodeRole::zookeeper};
    if (!snapshot_.nodes->contains(node)) report(node, started);
    const trace::NodePicture known = *snapshot_.nodes->at(node);
    if (sample.reach == Reach::refuses && known.state != NodeState::crashed)
        report(node, kinds::NodeCrashed{trace::CrashSort::process});
    if (sample.reach == Reach::silent && known.state == NodeState::up)
        report(node, kinds::NodePaused{});
    if (sample.reach != Reach::answers) return;
    if (known.state == NodeState::crashed) report(node, started);
    if (known.state == NodeState::paused) report(node, kinds::NodeResumed{});
    const LeaderEpoch epoch(sample.epoch);
    if (sample.role.empty() || (known.quorum.role == sample.role && known.quorum.epoch == epoch))
        return;
    const NodeId leader = sample.role == trace::QuorumRole::leader ? node : no_node;
    report(node, kinds::QuorumRoleChanged{sample.role, epoch, leader, no_node});
}

void EnsembleObserver::see_watches(NodeId node, const ServerSample& sample, std::int64_t own) {
    const auto known = snapshot_.zookeeper->watches;
    for (const auto& [watch, event] : *known) {
        if (watch.server == node && !sample.watches.contains({watch.session, watch.path}))
            report(node, kinds::WatchChanged{watch.session, watch.path, watch.type, false});
    }
    for (const auto& [session, path] : sample.watches) {
        if (snapshot_.zookeeper->watches->size() >= trace::pictured_watches_max) return;
        if (session != own && !known->contains({path, session, "data", node}))
            report(node, kinds::WatchChanged{session, path, "data", true});
    }
}

void EnsembleObserver::see_session(std::int64_t id, const SessionSample& sample, NodeId server) {
    const trace::SessionPicture* const found = snapshot_.zookeeper->session(id);
    if (found == nullptr && snapshot_.zookeeper->sessions->size() >= trace::pictured_sessions_max)
        return;
    const trace::SessionPicture known = found == nullptr ? trace::SessionPicture() : *found;
    const bool is_new = known.change.empty() || known.has_ended();
    if (is_new || (server != no_node && server.value() != known.server)) {
        const auto change = is_new ? trace::SessionChange::found : trace::SessionChange::resumed;
        report(no_node,
               kinds::SessionChanged{zxid_, id, change, sample.timeout_ms, server.value()});
    }
    see_connection(id, server);
    if (!sample.left) return;
    const Instant expires = clock_.now() + *sample.left;
    if (!known.expires ||
        std::max(expires - *known.expires, *known.expires - expires) > expiry_precision)
        report(no_node, kinds::SessionRenewed{id, sample.left->milliseconds()});
}

// The link between a broker and its server. The id of the session serves as that of the connection.
void EnsembleObserver::see_connection(std::int64_t session, NodeId server) {
    const auto found = snapshot_.connections->find(session);
    const NodeId known = found == snapshot_.connections->end() ? no_node : found->second.to;
    const NodeId client = snapshot_.zookeeper->session(session)->client;
    if (known == server || client == no_node) return;
    if (known != no_node) report(client, kinds::ConnectionClosed{session, "closed"});
    if (server != no_node)
        report(client,
               kinds::ConnectionOpened{.connection = session, .from = client, .to = server});
}

std::vector<trace::Event> EnsembleObserver::take() {
    report(no_node, kinds::TimeReached{});
    return std::exchange(events_, {});
}

}  // namespace glasslog::gui
