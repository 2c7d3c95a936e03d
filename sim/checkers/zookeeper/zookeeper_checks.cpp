#include "sim/checkers/zookeeper/zookeeper_checks.hpp"

#include "core/base/check.hpp"
#include "core/zookeeper/member/member.hpp"
#include "core/zookeeper/tree/membership.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "sim/checkers/zookeeper/mode_chores.hpp"
#include "sim/properties/controller.hpp"
#include "sim/properties/uncompacted_log.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

// The ensemble has its own name for each property of Raft.
const Property& in_ensemble(const Property& raft) {
    const auto own = std::ranges::find(property::zookeeper_list, &raft, &Property::original);
    CHECK(own != std::end(property::zookeeper_list), "{}", raft.name);
    return **own;
}

Reporter with_names_of_ensemble(const Reporter& report) {
    return Reporter(
        [report](const Property& one, const Evidence& evidence) {
            report.violated(in_ensemble(one), evidence);
        },
        [report](const Property& one, std::int64_t count, std::string_view subject) {
            report.compared(in_ensemble(one), count, subject);
        });
}

// The leader makes the voters follow each reconfig, one server at a time.
void list_voter_chores(const zookeeper::Server& leader, std::vector<Chore>& into) {
    const auto servers = zookeeper::parse_servers(leader.member().tree().config(), '\n');
    for (const auto& [id, server] : servers.value_or(zookeeper::Servers())) {
        const bool is_voter = leader.log()->state().voters().find(id) != nullptr;
        if (is_voter != server.is_observer) continue;
        into.push_back({&property::metadata_tended,
                        fmt::format("{} keeps its role after a reconfig", server.host),
                        leader.member().options().tick});
    }
}

}  // namespace

ZooKeeperChecks::ZooKeeperChecks(const Scenario& scenario,
                                 ScenarioCluster& cluster,
                                 History& history,
                                 const EnsembleHistory& sessions,
                                 const Reporter& report)
    : scenario_(scenario),
      cluster_(cluster),
      history_(history),
      report_(report),
      raft_(cluster.world(),
            history.promises(),
            {.voters = scenario.ensemble,
             .folder = ensemble_log_folder,
             .state_of = [this](NodeId node) { return cluster_.quorum_state(node); },
             .on_look = {}},
            with_names_of_ensemble(report)),
      trees_(scenario, cluster.world(), sessions, report) {
    cluster.ensemble().observe(trees_.observers());
}

void ZooKeeperChecks::see(NodeId node, const trace::AnyKind& kind) {
    if (cluster_.ensemble().has_server(node)) raft_.see(node, kind);
    trees_.see(node, kind);
    if (const auto* const jump = kind.as<trace::kinds::ClockJumped>())
        clocks_.see(node, *jump, cluster_.world().now());
    const auto* const token = kind.as<trace::kinds::TokenChecked>();
    const auto* const mode = token && token->is_accepted ? cluster_.zookeeper_mode(node) : nullptr;
    if (mode != nullptr) trees_.mode().see_broker_epoch(node, mode->epoch());
}

bool ZooKeeperChecks::has_load_written_metadata() {
    return std::ranges::any_of(cluster_.setup().loads, [this](const LoadSpec& load) {
        const std::optional<NodeId> node = cluster_.world().find_node(load.client);
        return node && trees_.mode().writers().contains(*node);
    });
}

// The leader's clock decides when a TTL is over, and a fault may have set it back.
void ZooKeeperChecks::list_chores(std::vector<Chore>& into) {
    const std::optional<NodeId> leader = cluster_.ensemble().leader();
    if (!leader) return;
    list_voter_chores(*cluster_.ensemble().server(*leader), into);
    const zookeeper::Member& member = cluster_.ensemble().server(*leader)->member();
    if (scenario_.is_zookeeper_mode && !has_load_written_metadata()) {
        trees_.mode().list_chores(into);
        list_mode_chores(cluster_, member.tree(), into);
    }
    for (const auto& [id, connection] : member.state().connections) {
        if (connection.stage == zookeeper::ClientConnection::Stage::open &&
            !member.state().by_session.contains({connection.session, id}))
            into.push_back(
                {&property::state_expires, "the ensemble keeps a closed connection", {}});
    }
    const Instant now = cluster_.world().now();
    const std::int64_t now_ms = wall_ms(now) + clocks_.error_of(*leader, now).milliseconds();
    const auto list = [&](std::string_view path, const zookeeper::Znode& znode) {
        const bool is_emptied =
            znode.kind == zookeeper::ZnodeKind::container && znode.created_count > 0;
        const bool is_old = znode.ttl_ms > 0 && now_ms - znode.mtime > znode.ttl_ms;
        if (znode.child_count > 0 || (!is_emptied && !is_old)) return;
        into.push_back({&property::state_expires,
                        fmt::format("the ensemble does not delete {}", path),
                        member.options().unused_check_interval});
    };
    member.tree().state().znodes.for_each_below("/", list);
}

void ZooKeeperChecks::conclude() {
    raft_.conclude();
    trees_.conclude();
    const metadata::ImagePtr image =
        scenario_.is_zookeeper_mode ? cluster_.latest_image() : nullptr;
    if (image != nullptr) check_acked_topics(history_, "the ensemble", *image, report_);
}

}  // namespace glasslog::sim
