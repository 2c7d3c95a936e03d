#include "cli/admin/topic/describe_text.hpp"

#include "cli/admin/replicas/selection.hpp"
#include "cli/common/table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

std::string list_text(const std::vector<NodeId>& nodes) {
    return nodes.empty() ? "-" : nodes_text(nodes);
}

// "0" if no follower is behind; otherwise those that are behind or unknown: "2:1200,3:?"
std::string lag_text(const PartitionFacts& facts) {
    std::vector<std::string> behind;
    for (const NodeId id : facts.view.replicas) {
        if (id == facts.view.leader) continue;
        const auto found = facts.lags.find(id);
        if (found == facts.lags.end() || !found->second) {
            behind.push_back(fmt::format("{}:?", id));
        } else if (*found->second > 0) {
            behind.push_back(fmt::format("{}:{}", id, *found->second));
        }
    }
    return behind.empty() ? "0" : fmt::format("{}", fmt::join(behind, ","));
}

std::string state_text(const PartitionFacts& facts) {
    std::vector<std::string> states;
    if (is_offline(facts)) states.emplace_back("offline");
    if (!facts.damaged.empty())
        states.push_back(fmt::format("damaged on broker {}", nodes_text(facts.damaged)));
    if (is_under_replicated(facts)) states.emplace_back("under-replicated");
    if (!is_offline(facts) && is_under_min_isr(facts))
        states.push_back(fmt::format("below min.insync.replicas={}", facts.min_isr));
    if (facts.reassignment && !facts.reassignment->adding.empty())
        states.push_back(fmt::format("adding {}", nodes_text(facts.reassignment->adding)));
    if (facts.reassignment && !facts.reassignment->removing.empty())
        states.push_back(fmt::format("removing {}", nodes_text(facts.reassignment->removing)));
    return fmt::format("{}", fmt::join(states, ", "));
}

std::vector<std::string> row_of(const PartitionFacts& facts, PartitionLabel label) {
    const std::string leader =
        facts.view.leader == no_node ? "none" : fmt::format("{}", facts.view.leader);
    return {label == PartitionLabel::index ? fmt::format("{}", facts.partition.partition)
                                           : facts.partition.text(),
            leader,
            fmt::format("{}", facts.view.leader_epoch),
            list_text(facts.view.replicas),
            list_text(facts.view.isr),
            list_text(facts.sets.elr),
            lag_text(facts),
            state_text(facts)};
}

// A partition with fewer replicas than min.insync.replicas only needs all of them.
std::int64_t effective_min_isr(const PartitionFacts& facts) {
    return std::min<std::int64_t>(facts.min_isr, std::ssize(facts.view.replicas));
}

Json ids_json(const std::vector<NodeId>& nodes) {
    Json list = Json::array();
    for (const NodeId id : nodes)
        list.push_back(id.value());
    return list;
}

// "3-5" for the half-open range [3, 6), and "-" for an empty one.
std::string offset_range_text(std::pair<Offset, Offset> range) {
    if (range.second <= range.first) return "-";
    return fmt::format("{}-{}", range.first, range.second.value() - 1);
}

}  // namespace

bool is_under_replicated(const PartitionFacts& facts) {
    std::size_t wanted = facts.view.replicas.size();
    if (facts.reassignment) wanted -= std::min(wanted, facts.reassignment->adding.size());
    return facts.view.isr.size() < wanted;
}

bool is_offline(const PartitionFacts& facts) {
    return facts.view.leader == no_node;
}

bool is_under_min_isr(const PartitionFacts& facts) {
    return std::ssize(facts.view.isr) < effective_min_isr(facts);
}

bool is_at_min_isr(const PartitionFacts& facts) {
    return std::ssize(facts.view.isr) == effective_min_isr(facts);
}

std::vector<std::string> partition_table(const std::vector<PartitionFacts>& partitions,
                                         PartitionLabel label) {
    TextRows rows{{"partition", "leader", "epoch", "replicas", "isr", "elr", "lag", ""}};
    for (const PartitionFacts& facts : partitions)
        rows.push_back(row_of(facts, label));
    return aligned_lines(rows);
}

std::vector<std::string> tier_table(const std::vector<PartitionFacts>& partitions) {
    TextRows rows{{"partition", "in the store", "on the leader's disk"}};
    for (const PartitionFacts& facts : partitions) {
        if (!facts.tiers) continue;
        const TierOffsets& tiers = *facts.tiers;
        // Only copied records leave the disk, even if the leader does not list the copies yet.
        const Offset copied_end = std::max(tiers.last_copied + 1, tiers.local_start);
        rows.push_back({fmt::format("{}", facts.partition.partition),
                        offset_range_text({tiers.log_start, copied_end}),
                        offset_range_text({tiers.local_start, tiers.high_watermark})});
    }
    return rows.size() == 1 ? std::vector<std::string>() : aligned_lines(rows);
}

Json json_of(const PartitionFacts& facts) {
    Json json;
    json["partition"] = facts.partition.partition.value();
    json["leader"] = facts.view.leader.value();
    json["leader_epoch"] = facts.view.leader_epoch.value();
    json["replicas"] = ids_json(facts.view.replicas);
    json["isr"] = ids_json(facts.view.isr);
    json["elr"] = ids_json(facts.sets.elr);
    json["last_known_elr"] = ids_json(facts.sets.last_known_elr);
    json["offline_replicas"] = ids_json(facts.sets.offline);
    json["damaged_replicas"] = ids_json(facts.damaged);
    json["adding"] =
        ids_json(facts.reassignment ? facts.reassignment->adding : std::vector<NodeId>());
    json["removing"] =
        ids_json(facts.reassignment ? facts.reassignment->removing : std::vector<NodeId>());
    json["lag"] = Json::object();
    for (const auto& [id, lag] : facts.lags)
        json["lag"][fmt::format("{}", id)] = lag ? Json(*lag) : Json();
    json["size_bytes"] = Json::object();
    for (const auto& [id, size] : facts.sizes)
        json["size_bytes"][fmt::format("{}", id)] = size;
    if (facts.tiers) {
        json["log_start"] = facts.tiers->log_start.value();
        json["local_start"] = facts.tiers->local_start.value();
        json["last_copied"] = facts.tiers->last_copied.value();
        json["high_watermark"] = facts.tiers->high_watermark.value();
    }
    return json;
}

}  // namespace glasslog::cli
