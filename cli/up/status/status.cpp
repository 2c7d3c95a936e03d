#include "cli/up/status/status.hpp"

#include "core/base/check.hpp"
#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace glasslog::cli {
namespace {

NodeState state_of(const NodeFacts& facts) {
    if (facts.pid < 0) return NodeState::down;
    if (facts.is_paused) return NodeState::paused;
    if (facts.is_answering) return NodeState::up;
    return facts.has_answered ? NodeState::silent : NodeState::starting;
}

const client::QuorumView* newest(const std::vector<client::QuorumView>& views) {
    const auto found = std::ranges::max_element(views, {}, &client::QuorumView::epoch);
    return found == views.end() ? nullptr : &*found;
}

bool is_running(NodeState state) {
    return state != NodeState::down && state != NodeState::paused;
}

void add_view(const client::QuorumView& view, NodeRow& row) {
    const client::QuorumReplica* voter = view.find_voter(row.id);
    const client::QuorumReplica* replica = voter != nullptr ? voter : view.find_observer(row.id);
    if (replica == nullptr) return;
    row.log_end = replica->log_end;
    if (!is_running(row.state)) return;
    if (voter == nullptr) {
        row.role = QuorumRole::observer;
    } else {
        row.role = view.leader == row.id ? QuorumRole::leader : QuorumRole::follower;
    }
}

// If two servers claim to lead, the one with the higher zxid counts.
void add_report(const NodeReport& report, NodeRow& row, ClusterRows& rows) {
    if (!is_running(row.state)) return;
    row.role = report.role;
    row.zxid = report.zxid;
    if (report.is_controller) {
        row.roles += ",controller";
        rows.controllers.push_back(row.id);
    }
    const LeaderEpoch epoch(static_cast<std::int32_t>(report.zxid >> 32));
    if (report.role != QuorumRole::leader || epoch < rows.epoch) return;
    rows.leader = row.id;
    rows.epoch = epoch;
}

std::string zxid_text(std::int64_t zxid) {
    return zxid < 0 ? "-" : fmt::format("{:#x}", zxid);
}

bool has_brokers(const ClusterRows& rows) {
    return std::ranges::any_of(rows.nodes, &NodeRow::is_broker);
}

// "-" for an unknown number.
template <typename Number>
std::string number_text(Number number) {
    return number.value() < 0 ? "-" : fmt::format("{}", number);
}

std::string pid_text(int pid) {
    return pid < 0 ? "-" : fmt::format("{}", pid);
}

bool has_changed(const NodeRow& before, const NodeRow& after) {
    // A lost leader is reported once for the quorum, not for each follower.
    const bool is_new_role = before.role != after.role && after.role != QuorumRole::unknown;
    return before.pid != after.pid || before.state != after.state || is_new_role;
}

// The earlier row of the node; a new node was down.
NodeRow row_before(const ClusterRows& before, NodeId id) {
    const auto found = std::ranges::find(before.nodes, id, &NodeRow::id);
    return found == before.nodes.end() ? NodeRow{.id = id} : *found;
}

bool has_quorum_changed(const ClusterRows& before, const ClusterRows& after) {
    // Ignores epochs without a leader.
    const bool is_other_term = after.leader != no_node && before.epoch != after.epoch;
    return before.leader != after.leader || is_other_term;
}

Json number_json(std::int64_t value) {
    return value < 0 ? Json() : Json(value);
}

Json node_json(const NodeRow& row) {
    Json json;
    json["node"] = row.id.value();
    json["pid"] = number_json(row.pid);
    json["roles"] = row.roles;
    json["state"] = name(row.state);
    json["quorum"] = row.role == QuorumRole::unknown ? Json() : Json(name(row.role));
    json["log_end"] = number_json(row.log_end.value());
    if (row.zxid >= 0) json["zxid"] = zxid_text(row.zxid);
    if (!row.ending.empty()) json["ending"] = row.ending;
    return json;
}

void add_quorum(const ClusterRows& rows, Json& json) {
    json["leader"] = number_json(rows.leader.value());
    json["epoch"] = number_json(rows.epoch.value());
    json["high_watermark"] = number_json(rows.high_watermark.value());
}

void add_controllers(const ClusterRows& rows, Json& json) {
    json["controllers"] = Json::array();
    for (const NodeId id : rows.controllers)
        json["controllers"].push_back(id.value());
}

std::string controllers_text(const ClusterRows& rows) {
    return fmt::format("{}", fmt::join(rows.controllers, " and "));
}

std::string last_table_line(const ClusterRows& rows) {
    const std::string quorum =
        fmt::format("leader {}, epoch {}", number_text(rows.leader), number_text(rows.epoch));
    if (!rows.has_zookeeper) return quorum + ", high watermark " + number_text(rows.high_watermark);
    if (!has_brokers(rows)) return quorum;
    return quorum + ", controller " + (rows.controllers.empty() ? "-" : controllers_text(rows));
}

std::string line_of(const NodeRow& row) {
    std::string line = fmt::format("node {}: {}", row.id, name(row.state));
    if (row.pid >= 0) line += fmt::format(", pid {}", row.pid);
    if (row.role != QuorumRole::unknown) line += fmt::format(", {}", name(row.role));
    if (row.state == NodeState::down && !row.ending.empty()) line += ", " + row.ending;
    return line;
}

}  // namespace

std::string_view name(NodeState state) {
    switch (state) {
        case NodeState::down:
            return "down";
        case NodeState::starting:
            return "starting";
        case NodeState::up:
            return "up";
        case NodeState::silent:
            return "silent";
        case NodeState::paused:
            return "paused";
    }
    UNREACHABLE();
}

std::string_view name(QuorumRole role) {
    switch (role) {
        case QuorumRole::unknown:
            return "-";
        case QuorumRole::leader:
            return "leader";
        case QuorumRole::follower:
            return "follower";
        case QuorumRole::observer:
            return "observer";
    }
    UNREACHABLE();
}

NodeReport parse_srvr(std::string_view answer) {
    NodeReport report;
    constexpr std::string_view zxid_label = "Zxid: 0x";
    for (const std::string_view line : split_list(answer, '\n')) {
        if (line == "Mode: leader" || line == "Mode: standalone") report.role = QuorumRole::leader;
        if (line == "Mode: follower") report.role = QuorumRole::follower;
        if (line == "Mode: observer") report.role = QuorumRole::observer;
        if (line.starts_with(zxid_label))
            std::from_chars(line.data() + zxid_label.size(),
                            line.data() + line.size(),
                            report.zxid,
                            16);
    }
    return report;
}

ClusterRows fold_rows(const ClusterPlan& plan,
                      const std::vector<NodeFacts>& facts,
                      const std::vector<client::QuorumView>& views) {
    CHECK(plan.nodes.size() == facts.size());
    ClusterRows rows{.has_zookeeper = plan.has_zookeeper()};
    const client::QuorumView* view = newest(views);
    for (std::size_t i = 0; i < facts.size(); ++i) {
        const NodePlan& node = plan.nodes[i];
        NodeRow row{.id = node.id,
                    .pid = facts[i].pid,
                    .roles = node.roles(),
                    .is_broker = node.broker.has_value(),
                    .state = state_of(facts[i]),
                    .ending = facts[i].ending};
        if (view != nullptr) add_view(*view, row);
        if (row.role == QuorumRole::leader) rows.leader = row.id;
        if (rows.has_zookeeper) add_report(facts[i].report, row, rows);
        rows.nodes.push_back(std::move(row));
    }
    if (view == nullptr) return rows;
    rows.epoch = view->epoch;
    rows.high_watermark = view->high_watermark;
    return rows;
}

bool lacks_controller(const ClusterRows& rows) {
    return rows.has_zookeeper && rows.controllers.empty() && has_brokers(rows);
}

bool is_ready(const ClusterRows& rows) {
    if (lacks_controller(rows)) return false;
    return rows.leader != no_node && std::ranges::all_of(rows.nodes, [](const NodeRow& row) {
               return row.state == NodeState::up;
           });
}

std::vector<std::string> table(const ClusterRows& rows) {
    std::size_t roles_width = std::string_view("ROLES").size();
    for (const NodeRow& row : rows.nodes)
        roles_width = std::max(roles_width, row.roles.size());
    std::vector<std::string> lines;
    const auto add = [&](const std::array<std::string, 6>& cells) {
        lines.push_back(fmt::format("{:>4}  {:>7}  {:<{}}  {:<8}  {:<8}  {:>{}}",
                                    cells[0],
                                    cells[1],
                                    cells[2],
                                    roles_width,
                                    cells[3],
                                    cells[4],
                                    cells[5],
                                    rows.has_zookeeper ? 12 : 8));
    };
    add({"NODE", "PID", "ROLES", "STATE", "QUORUM", rows.has_zookeeper ? "ZXID" : "LOG END"});
    for (const NodeRow& row : rows.nodes) {
        add({fmt::format("{}", row.id),
             pid_text(row.pid),
             row.roles,
             std::string(name(row.state)),
             std::string(name(row.role)),
             rows.has_zookeeper ? zxid_text(row.zxid) : number_text(row.log_end)});
        if (row.state == NodeState::down && !row.ending.empty()) lines.back() += "  " + row.ending;
    }
    lines.push_back(last_table_line(rows));
    return lines;
}

std::vector<std::string> changes(const ClusterRows& before, const ClusterRows& after) {
    std::vector<std::string> lines;
    for (const NodeRow& row : after.nodes) {
        if (has_changed(row_before(before, row.id), row)) lines.push_back(line_of(row));
    }
    if (before.controllers != after.controllers) {
        lines.push_back(after.controllers.empty() ? "controller: none"
                                                  : "controller: node " + controllers_text(after));
    }
    if (!has_quorum_changed(before, after)) return lines;
    if (after.leader == no_node) {
        lines.push_back("quorum: no leader");
    } else {
        lines.push_back(
            fmt::format("quorum: node {} is the leader, epoch {}", after.leader, after.epoch));
    }
    return lines;
}

std::vector<Json> change_objects(const ClusterRows& before, const ClusterRows& after) {
    std::vector<Json> objects;
    for (const NodeRow& row : after.nodes) {
        if (!has_changed(row_before(before, row.id), row)) continue;
        Json json;
        json["event"] = "node";
        json.update(node_json(row));
        objects.push_back(std::move(json));
    }
    if (before.controllers != after.controllers)
        add_controllers(after, objects.emplace_back(Json{{"event", "controller"}}));
    if (!has_quorum_changed(before, after)) return objects;
    Json json;
    json["event"] = "quorum";
    add_quorum(after, json);
    objects.push_back(std::move(json));
    return objects;
}

Json json_of(const ClusterRows& rows) {
    Json json;
    json["nodes"] = Json::array();
    for (const NodeRow& row : rows.nodes)
        json["nodes"].push_back(node_json(row));
    add_quorum(rows, json);
    if (rows.has_zookeeper) add_controllers(rows, json);
    return json;
}

}  // namespace glasslog::cli
