#include "cli/admin/status/diagnosis.hpp"

#include "cli/common/messages.hpp"
#include "core/base/byte_count.hpp"
#include "core/client/operations/rebalance.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {

namespace {

using client::operations::Inspection;
using protocol::TroubleKind;
using StatusFindings = std::vector<StatusFinding>;
using Names = std::set<std::string>;

// "a, b, c and 4 more"
std::string some_of(const Names& names) {
    constexpr std::size_t shown_count = 3;
    if (names.size() <= shown_count + 1) return fmt::format("{}", fmt::join(names, ", "));
    return fmt::format("{} and {} more",
                       fmt::join(names.begin(), std::next(names.begin(), shown_count), ", "),
                       names.size() - shown_count);
}

// In `text`, {0} stands for the subjects, {1} for the sum of the amounts, and {2} for the largest
// one in thousands.
struct TroubleText {
    TroubleKind kind;
    bool is_problem;
    const char* runbook;
    const char* text;
    const char* next_step;
};

constexpr TroubleText trouble_texts[]{
    {TroubleKind::stalled_disk,
     true,
     "DiskStalled",
     "the disk of {0} does not respond",
     "check the device with dmesg and iostat"},
    {TroubleKind::full_disk,
     true,
     "DiskFull",
     "the disk of {0} is full but for its reserve, so writes are refused",
     "see with du what fills it; free some space, or shorten a retention"},
    {TroubleKind::damaged_replica,
     true,
     "DamageFound",
     "files of {0} are damaged",
     "start the other replicas, which repair them; see the broker's log"},
    {TroubleKind::offline_replicas,
     true,
     "StorageOffline",
     "replicas are offline after an error of the disk ({1})",
     "fix the cause that the broker's log names, and restart it"},
    {TroubleKind::uncleanable_replica,
     true,
     "CompactionFailed",
     "compaction has failed for {0}",
     "see the broker's log"},
    {TroubleKind::unlisted_segments,
     true,
     "TieredMetadataLost",
     "segments in the store were found without metadata in the last minute",
     "run glasslog storage rebuild --config server.properties"},
    {TroubleKind::store_errors,
     true,
     "StoreErrors",
     "tiered storage has failed in the last minute",
     "check the store and its credentials; the broker's log has the error"},
    {TroubleKind::expiring_certificate,
     true,
     "CertificateExpiring",
     "the certificate of {0} has less than 14 days left",
     "replace it"},
    {TroubleKind::under_min_isr,
     true,
     "UnderMinIsr",
     "writes with acks=all are refused for {0} (min.insync.replicas)",
     "bring the missing replicas back"},
    {TroubleKind::long_transaction,
     true,
     "LongTransaction",
     "a transaction has been open for {2} s, and read_committed consumers wait for it",
     "find it with glasslog txn list, and its partitions with glasslog txn describe ID"},
    {TroubleKind::repaired_damage,
     false,
     "DamageFound",
     "damaged files were repaired ({1} since the start)",
     "if this recurs, replace the disk"},
    {TroubleKind::limit_hits,
     false,
     "LimitNear",
     "the limit {0} has held clients back in the last five minutes",
     "the broker's log names the tenant and the setting"},
    {TroubleKind::quota_hits,
     false,
     "",
     "the quota {0} has slowed clients down in the last five minutes",
     "list the quotas with glasslog config describe --each client, and --each user"},
    {TroubleKind::failed_logins,
     false,
     "FailedLogins",
     "logins have failed in the last five minutes ({1} since the start)",
     "the broker's log has the address of the client"},
    {TroubleKind::denied_requests,
     false,
     "DeniedRequests",
     "ACLs have denied {0} in the last five minutes",
     "the broker's log names the user and the missing right"}};

// The partitions that need an operator, by their names.
struct Outages {
    Names beyond_repair;                 // every replica is damaged
    std::map<NodeId, Names> leaderless;  // by each missing broker that has a replica
};

Outages find_outages(const Inspection& now) {
    std::set<std::pair<std::string, NodeId>> damaged;
    for (const auto& [id, broker] : now.brokers) {
        for (const protocol::Trouble& one : broker.status.troubles) {
            if (one.kind == TroubleKind::damaged_replica) damaged.emplace(one.subject, id);
        }
    }
    Outages outages;
    const std::set<NodeId> missing = now.missing_brokers();
    for (const client::TopicView& topic : now.topics) {
        for (const auto& [index, partition] : topic.partitions) {
            const std::string name = client::TopicPartition{topic.name, index}.text();
            const auto is_damaged = [&](NodeId id) { return damaged.contains({name, id}); };
            if (std::ranges::all_of(partition.replicas, is_damaged))
                outages.beyond_repair.insert(name);
            if (partition.leader != no_node) continue;
            for (const NodeId id : partition.replicas)
                outages.leaderless[id].insert(name);
        }
    }
    std::erase_if(outages.leaderless,
                  [&](const auto& one) { return !missing.contains(one.first); });
    return outages;
}

// A broker that may have the only copy of some records must not be given up lightly.
std::string advice_for_broker(NodeId id, const Outages& outages) {
    const auto waiting = outages.leaderless.find(id);
    if (waiting != outages.leaderless.end())
        return "read its log, and start it; it may have the only copy of " +
               some_of(waiting->second);
    return fmt::format(
        "read its log, and start it; if it is gone for good, run glasslog "
        "decommission {}",
        id);
}

// A voter is a node id with a directory id (KIP-853), so a node with a new disk only observes.
StatusFinding diagnose_lagging_voter(const client::QuorumView& quorum, NodeId id) {
    const client::QuorumReplica* const observer = quorum.find_observer(id);
    if (observer != nullptr && observer->directory_id != quorum.find_voter(id)->directory_id) {
        return {true,
                "NodeDown",
                fmt::format("controller {} has a new directory, which does not vote", id),
                fmt::format("if the old one is lost, run glasslog quorum remove {}, and then "
                            "glasslog quorum add --config FILE -b HOST:PORT",
                            id)};
    }
    return {true,
            "NodeDown",
            fmt::format("controller {} is down or behind", id),
            "read its log, and see glasslog quorum describe"};
}

void diagnose_nodes(const Inspection& now, const Outages& outages, StatusFindings& found) {
    if (now.controller_error)
        found.push_back(
            {true,
             "NoController",
             "no active controller answers, so no leader can be replaced",
             "start a majority of the controllers, and check the network between them"});
    const std::set<NodeId> missing = now.missing_brokers();
    for (const NodeId id : missing) {
        const auto broker = now.brokers.find(id);
        if (broker != now.brokers.end() && broker->second.error) {
            found.push_back({true,
                             "NodeDown",
                             fmt::format("broker {} is registered, but does not answer: {}",
                                         id,
                                         broker->second.error->text()),
                             "check its process, the firewall, and its advertised.listeners"});
        } else {
            found.push_back(
                {true,
                 "NodeDown",
                 fmt::format("broker {} is down, hangs, or cannot reach the controller", id),
                 advice_for_broker(id, outages)});
        }
    }
    for (const NodeId id : now.lagging_voters()) {
        if (!missing.contains(id)) found.push_back(diagnose_lagging_voter(*now.quorum, id));
    }
}

void diagnose_directories(const client::operations::InspectedBroker& broker,
                          StatusFindings& found) {
    const NodeId id = broker.view.id;
    Names moving;
    for (const auto& directory : broker.status.results) {
        const bool is_full =
            std::ranges::any_of(broker.status.troubles, [&](const protocol::Trouble& one) {
                return one.kind == TroubleKind::full_disk && one.subject == directory.log_dir;
            });
        if (directory.error_code != protocol::WireError::none) {
            found.push_back(
                {true,
                 "StorageOffline",
                 fmt::format("broker {}: the log directory {} has failed", id, directory.log_dir),
                 "repair its disk, or replace and format it; then restart the broker"});
        } else if (directory.total_bytes > 0 &&
                   directory.usable_bytes < directory.total_bytes / 10 && !is_full) {
            found.push_back({false,
                             "DiskFull",
                             fmt::format("broker {}: {} has only {} free",
                                         id,
                                         directory.log_dir,
                                         byte_count_text(directory.usable_bytes)),
                             "add space, or shorten a retention"});
        }
        for (const auto& topic : directory.topics) {
            if (std::ranges::any_of(topic.partitions,
                                    [](const auto& one) { return one.is_future_key; }))
                moving.insert(topic.name);
        }
    }
    if (!moving.empty())
        found.push_back(
            {false,
             "",
             fmt::format("broker {}: replicas of {} are moving between its log directories",
                         id,
                         some_of(moving)),
             "wait"});
    if (broker.is_cordoned())
        found.push_back(
            {false,
             "",
             fmt::format("broker {} is cordoned, and gets no new replicas", id),
             fmt::format("finish with glasslog decommission {}, or add --cancel to keep it", id)});
}

void diagnose_observers(const Inspection& now,
                        const std::set<NodeId>& observers,
                        StatusFindings& found) {
    for (const NodeId id : observers) {
        found.push_back(
            {false,
             "",
             fmt::format("controller {} only observes, so the quorum has {}",
                         id,
                         counted(now.quorum->voters.size(), "voter")),
             "to let it vote, run glasslog quorum add --config FILE -b HOST:PORT on its machine"});
    }
}

void diagnose_trouble(const Inspection& now,
                      const Outages& outages,
                      const TroubleText& kind,
                      StatusFindings& found) {
    Names brokers;
    Names subjects;
    std::int64_t sum = 0;
    std::int64_t largest = 0;
    for (const auto& [id, broker] : now.brokers) {
        for (const protocol::Trouble& trouble : broker.status.troubles) {
            if (trouble.kind != kind.kind || outages.beyond_repair.contains(trouble.subject))
                continue;
            brokers.insert(fmt::format("{}", id));
            subjects.insert(trouble.subject);
            sum += trouble.amount;
            largest = std::max(largest, trouble.amount);
        }
    }
    if (brokers.empty()) return;
    const std::string text =
        fmt::format(fmt::runtime(kind.text), some_of(subjects), sum, largest / 1000);
    found.push_back(
        {kind.is_problem,
         kind.runbook,
         fmt::format("broker{} {}: {}", brokers.size() > 1 ? "s" : "", some_of(brokers), text),
         kind.next_step});
}

void diagnose_partitions(const Inspection& now, const Outages& outages, StatusFindings& found) {
    Names offline;
    Names short_of_replicas;
    std::set<NodeId> behind;
    for (const client::TopicView& topic : now.topics) {
        for (const auto& [index, partition] : topic.partitions) {
            const client::TopicPartition name{topic.name, index};
            if (outages.beyond_repair.contains(name.text())) continue;
            std::set<NodeId> missing(partition.replicas.begin(), partition.replicas.end());
            for (const NodeId id : partition.isr)
                missing.erase(id);
            if (now.ongoing.contains(name))
                std::erase_if(missing, [&](NodeId id) {
                    return std::ranges::count(now.ongoing.at(name).adding, id) > 0;
                });
            if (partition.leader == no_node) {
                offline.insert(name.text());
            } else if (!missing.empty()) {
                short_of_replicas.insert(name.text());
                behind.merge(missing);
            }
        }
    }
    Names needed;
    for (const auto& [id, names] : outages.leaderless)
        needed.insert(fmt::format("{}", id));
    if (!offline.empty())
        found.push_back({true,
                         "OfflinePartitions",
                         "there is no leader for " + some_of(offline),
                         needed.empty() ? "see the logs of the brokers that glasslog topic "
                                          "describe --offline lists; if their disks are lost, "
                                          "glasslog elect TOPIC --unclean gives up the records"
                                        : "start broker " + some_of(needed)});
    if (short_of_replicas.empty()) return;
    found.push_back(
        {true,
         "UnderReplicated",
         fmt::format("replicas on broker {} are out of sync, in {}",
                     fmt::join(behind, ", "),
                     counted(short_of_replicas.size(), "partition")),
         std::ranges::includes(now.missing_brokers(), behind)
             ? "they catch up when their broker is back"
             : "if this lasts, check that broker's log, disk, network and replication throttle"});
}

// A few surplus replicas are normal, because each topic is placed on its own.
void diagnose_balance(const Inspection& now, StatusFindings& found) {
    namespace operations = client::operations;
    if (!now.ongoing.empty())
        return found.push_back(
            {false,
             "",
             "replicas are moving, in " + counted(now.ongoing.size(), "partition"),
             "follow them with glasslog reassign --status"});
    if (!now.missing_brokers().empty() || now.controller_error) return;
    const auto plan = operations::plan_rebalance(now, {});
    if (!plan) return;
    const std::size_t count =
        operations::copy_count(operations::current_assignment(now.topics, {}), *plan);
    const std::size_t average = operations::copy_count({}, *plan) / now.brokers.size();
    if (count > 1 && count > average / 4)
        found.push_back(
            {false,
             "",
             fmt::format("the replicas are spread unevenly over brokers or racks; {} should move",
                         count),
             "see the plan with glasslog rebalance --dry-run"});
}

}  // namespace

StatusFindings diagnose_cluster(const Inspection& now,
                                const std::vector<GroupLag>& groups,
                                const std::set<NodeId>& observing_controllers) {
    StatusFindings found;
    const Outages outages = find_outages(now);
    diagnose_nodes(now, outages, found);
    diagnose_observers(now, observing_controllers, found);
    for (const auto& [id, broker] : now.brokers)
        diagnose_directories(broker, found);
    // The usual advice for these partitions, to bring other replicas back, cannot help.
    if (!outages.beyond_repair.empty())
        found.push_back({true,
                         "DamageFound",
                         fmt::format("every replica of {} is damaged, so reads and writes can fail",
                                     some_of(outages.beyond_repair)),
                         "if this lasts, follow \"When a file is damaged\" in "
                         "docs/how-to/manage-disks.md"});
    for (const TroubleText& kind : trouble_texts)
        diagnose_trouble(now, outages, kind, found);
    diagnose_partitions(now, outages, found);
    diagnose_balance(now, found);
    Names deserted;
    for (const GroupLag& group : groups) {
        if (group.lag > 0 && group.member_count == 0) deserted.insert(group.id);
    }
    if (!deserted.empty())
        found.push_back({false,
                         "GroupStalled",
                         "records are waiting for groups without members: " + some_of(deserted),
                         "start their consumers, or use glasslog group delete"});
    std::ranges::stable_partition(found, &StatusFinding::is_problem);
    return found;
}

}  // namespace glasslog::cli
