#include "sim/fuzz/feature.hpp"

#include "core/protocol/api.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/network.hpp"
#include "core/trace/kinds/security.hpp"
#include "core/trace/kinds/stage.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "sim/fuzz/plan.hpp"
#include "sim/fuzz/setting_rules.hpp"
#include "sim/fuzz/settings.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"
#include "sim/workloads/strays/drift_program.hpp"

#include <algorithm>
#include <map>

namespace glasslog::sim::fuzz {
namespace {

constexpr FeatureKind feature_table[]{
    {.feature = Feature::replication,
     .name = "replication",
     .about = "a partition has had several replicas in sync",
     .percent = 70,
     .events = {"leader-elected", "isr-changed", "truncation", "high-watermark-moved"}},
    {.feature = Feature::transactions,
     .name = "transactions",
     .about = "a marker was appended",
     .percent = 33,
     .events = {"transaction-changed", "marker-appended"}},
    {.feature = Feature::compaction,
     .name = "compaction",
     .about = "segments were compacted",
     .percent = 25,
     .events = {"compaction", "segment-rolled", "recovery"}},
    {.feature = Feature::retention,
     .name = "retention",
     .about = "a topic with a limit has lost a segment",
     .events = {"segment-rolled", "recovery"}},
    {.feature = Feature::tiers,
     .name = "tiers",
     .about = "a segment was copied to the store",
     .percent = 15,
     .needs = Coordination::kraft,
     .since = "3.6-IV0",
     .events = {"segment-copied", "remote-segment-deleted", "remote-read", "started-from-store"}},
    {.feature = Feature::classic_groups,
     .name = "classic-groups",
     .about = "a classic group has become stable",
     .percent = 25,
     .events = {"group-changed", "offset-committed"}},
    {.feature = Feature::consumer_groups,
     .name = "consumer-groups",
     .about = "a group of the consumer protocol has become stable",
     .needs = Coordination::kraft,
     .since = "4.0-IV0",
     .events = {"group-changed", "offset-committed"}},
    {.feature = Feature::streams_groups,
     .name = "streams-groups",
     .about = "a streams group has become stable",
     .percent = 10,
     .needs = Coordination::kraft,
     .since = "4.2-IV1",
     .events = {"group-changed", "offset-committed"}},
    {.feature = Feature::share_groups,
     .name = "share-groups",
     .about = "a share group has acquired records",
     .needs = Coordination::kraft,
     .since = "4.2-IV0",
     .events = {"group-changed", "batch-appended"}},
    {.feature = Feature::reassignment,
     .name = "reassignment",
     .about = "the controller has accepted a reassignment",
     .events = {"isr-changed", "leader-elected"}},
    {.feature = Feature::directories,
     .name = "directories",
     .about = "a replica has been in a further log directory",
     .percent = 15,
     .needs = Coordination::kraft,
     .since = "3.7-IV2",
     .events = {"recovery"}},
    {.feature = Feature::security,
     .name = "security",
     .about = "a node has logged in",
     .percent = 10,
     .since = "3.5-IV2"},
    {.feature = Feature::voters,
     .name = "voters",
     .about = "a voter was removed from the quorum",
     .percent = 12,
     .needs = Coordination::kraft,
     .since = "3.9-IV0",
     .events = {"vote-granted", "quorum-leader-elected", "quorum-committed"}},
    {.feature = Feature::upgrades,
     .name = "upgrades",
     .about = "the feature levels of an older release were changed",
     .percent = 12,
     .needs = Coordination::kraft,
     .events = {"quorum-committed"}},
    {.feature = Feature::combined_nodes,
     .name = "combined-nodes",
     .about = "a broker that is a controller, too, has appended records",
     .needs = Coordination::kraft,
     .events = {"vote-granted", "quorum-leader-elected"}},
    {.feature = Feature::snapshots,
     .name = "snapshots",
     .about = "a member of the quorum has written or fetched a snapshot",
     .percent = 35,
     .events = {"quorum-committed", "quorum-leader-elected"}},
    {.feature = Feature::zookeeper_mode,
     .name = "zookeeper-mode",
     .about = "a broker in ZooKeeper mode has appended records",
     .percent = 10,
     .needs = Coordination::zookeeper,
     .events = {"session-expired", "lock-won"}},
    {.feature = Feature::zookeeper_clients,
     .name = "zookeeper-clients",
     .about = "a load has changed a znode",
     .percent = 8,
     .needs = Coordination::zookeeper,
     .events = {"session-expired", "lock-won", "vote-granted", "quorum-committed"}},
    {.feature = Feature::topic_changes,
     .name = "topic-changes",
     .about = "a topic was deleted, or has got more partitions",
     .events = {"quorum-committed", "leader-elected"}},
    {.feature = Feature::broker_changes,
     .name = "broker-changes",
     .about = "a broker was added or removed",
     .percent = 10,
     .events = {"isr-changed"}},
    {.feature = Feature::setting_changes,
     .name = "setting-changes",
     .about = "a setting was changed at run time"},
    {.feature = Feature::deleted_records,
     .name = "deleted-records",
     .about = "a leader has deleted records on request",
     .percent = 15},
    {.feature = Feature::quotas,
     .name = "quotas",
     .about = "a quota of clients was set",
     .percent = 8},
    {.feature = Feature::old_clients,
     .name = "old-clients",
     .about = "a client has produced or fetched without tagged fields",
     .percent = 15},
    {.feature = Feature::rare_paths,
     .name = "rare-paths",
     .about = "a rare path was forced",
     .percent = 45},
    {.feature = Feature::storms,
     .name = "storms",
     .about = "several servers were down after crashes, at the same time"},
    {.feature = Feature::damage,
     .name = "damage",
     .about = "a server has reported a damaged file",
     .percent = 25},
    {.feature = Feature::durable_acks,
     .name = "durable-acks",
     .about = "a server has lost power while acknowledgements were durable",
     .percent = 35},
    {.feature = Feature::quiet,
     .name = "quiet",
     .about = "a minute has passed in which no record was produced",
     .percent = 2},
};

// Maps the names of requests to the feature that a successful response shows.
constexpr std::pair<std::string_view, Feature> telling_requests[]{
    {"AlterPartitionReassignments", Feature::reassignment},
    {"RemoveRaftVoter", Feature::voters},
    {"DeleteTopics", Feature::topic_changes},
    {"CreatePartitions", Feature::topic_changes},
    {"DeleteRecords", Feature::deleted_records},
    {"AlterClientQuotas", Feature::quotas},
    {"UpdateFeatures", Feature::upgrades},
    {"IncrementalAlterConfigs", Feature::setting_changes}};

Feature feature_of(const trace::Word<trace::GroupProtocol>& protocol) {
    if (protocol == trace::GroupProtocol::classic) return Feature::classic_groups;
    if (protocol == trace::GroupProtocol::consumer) return Feature::consumer_groups;
    return Feature::streams_groups;
}

// Collects the features that the events of one run show.
class FeatureWitness {
public:
    explicit FeatureWitness(const Scenario& scenario) : scenario_(scenario) {}

    void see(const trace::Event& event) {
        see_probe(event);
        see_request(event);
        see_log(event);
        see_node(event);
        see_application(event);
    }

    const Features& features() const { return features_; }

private:
    void note(Feature feature, bool is_shown) {
        if (is_shown) features_.insert(feature);
    }

    template <typename Kind>
    void note_any(Feature feature, const trace::Event& event) {
        note(feature, event.kind.value() == Kind::kind.number);
    }

    // The requests of these loads show no feature, also when a broker passes them on.
    void see_probe(const trace::Event& event) {
        namespace kinds = trace::kinds;
        if (const auto start = trace::decode<kinds::NodeStarted>(event)) {
            const LoadSpec* const load = find_load(scenario_, start->name);
            if (load != nullptr && (std::holds_alternative<MisfitLoad>(load->work) ||
                                    std::holds_alternative<DriftLoad>(load->work) ||
                                    std::holds_alternative<InspectLoad>(load->work)))
                probes_.insert(event.node);
        }
        const auto opened = trace::decode<kinds::ConnectionOpened>(event);
        if (opened && probes_.contains(opened->from)) probed_apis_[opened->connection] = -1;
        const auto request = trace::decode<kinds::RequestReceived>(event);
        if (request && probed_apis_.contains(request->connection))
            probed_apis_[request->connection] = request->api_key;
    }

    void see_request(const trace::Event& event) {
        if (const auto request = trace::decode<trace::kinds::RequestReceived>(event)) {
            const protocol::Api* const api = protocol::find_api(protocol::ApiKey{request->api_key});
            const bool has_records =
                api != nullptr && (api->name == "Produce" || api->name == "Fetch");
            note(Feature::old_clients,
                 has_records && request->api_version < api->flexible_from.value());
        }
        const auto response = trace::decode<trace::kinds::RequestAnswered>(event);
        if (!response) return;
        const bool is_probed = std::ranges::any_of(probed_apis_, [&](const auto& open) {
            return open.second == response->api_key;
        });
        if (probed_apis_.contains(response->connection)) probed_apis_[response->connection] = -1;
        if (is_probed) return;
        const protocol::Api* const api = protocol::find_api(protocol::ApiKey{response->api_key});
        for (const auto& [name, feature] : telling_requests) {
            if (api == nullptr || api->name != name) continue;
            note(feature, feature != Feature::upgrades || !scenario_.release.empty());
        }
    }

    void see_log(const trace::Event& event) {
        namespace kinds = trace::kinds;
        note_any<kinds::MarkerAppended>(Feature::transactions, event);
        note_any<kinds::SegmentsCompacted>(Feature::compaction, event);
        note_any<kinds::SegmentCopied>(Feature::tiers, event);
        note_any<kinds::QuorumSnapshot>(Feature::snapshots, event);
        if (const auto change = trace::decode<kinds::IsrChanged>(event))
            note(Feature::replication, change->isr.items().size() > 1);
        if (const auto placed = trace::decode<kinds::ReplicaPlaced>(event))
            note(Feature::directories, placed->directory != "data");
        if (const auto deleted = trace::decode<kinds::SegmentDeleted>(event)) {
            const TopicSpec* const topic = find_topic(scenario_, deleted->topic);
            note(Feature::retention, topic != nullptr && has_retention(topic->configs));
        }
        if (event.kind.value() != kinds::BatchAppended::kind.number) return;
        note(Feature::zookeeper_mode, scenario_.is_zookeeper_mode);
        note(Feature::combined_nodes, combined_.contains(event.node));
    }

    void see_node(const trace::Event& event) {
        namespace kinds = trace::kinds;
        note_any<kinds::LoggedIn>(Feature::security, event);
        note_any<kinds::DamageFound>(Feature::damage, event);
        if (const auto start = trace::decode<kinds::NodeStarted>(event)) {
            if (!trace::is_server(start->role) || start->name.ends_with(copy_suffix)) return;
            const bool is_broker = std::ranges::count(scenario_.brokers, start->name) > 0;
            if (is_broker && std::ranges::count(scenario_.controllers, start->name) > 0)
                combined_.insert(event.node);
            note(Feature::broker_changes, !is_name_used(scenario_, start->name));
            servers_.insert(event.node);
            crashed_.erase(event.node);
        }
        if (!servers_.contains(event.node)) return;
        note_any<kinds::NodeRemoved>(Feature::broker_changes, event);
        if (event.kind.value() == kinds::NodeCrashed::kind.number) crashed_.insert(event.node);
        note(Feature::storms, crashed_.size() > 1);
        const auto crash = trace::decode<kinds::NodeCrashed>(event);
        if (crash && crash->how == trace::CrashSort::power)
            note(Feature::durable_acks, has_durable_acks(scenario_));
    }

    void see_application(const trace::Event& event) {
        namespace kinds = trace::kinds;
        note_any<kinds::ShareChanged>(Feature::share_groups, event);
        if (const auto group = trace::decode<kinds::GroupChanged>(event)) {
            const bool is_stable =
                group->state == trace::GroupState::stable && group->group != drift_group;
            if (group->protocol != trace::GroupProtocol::share)
                note(feature_of(group->protocol), is_stable);
        }
        if (const auto znode = trace::decode<kinds::ZnodeChanged>(event))
            note(Feature::zookeeper_clients, znode->path.starts_with(load_znode_prefix));
        if (event.kind.value() != kinds::RecordProduced::kind.number) return;
        note(Feature::quiet, produced_at_ && event.time - *produced_at_ >= Duration::seconds(60));
        produced_at_ = event.time;
    }

    const Scenario& scenario_;
    Features features_;
    std::set<NodeId> servers_;
    std::set<NodeId> combined_;
    std::set<NodeId> crashed_;
    std::set<NodeId> probes_;
    std::map<std::int64_t, std::int16_t> probed_apis_;  // the open request of each connection
    std::optional<Instant> produced_at_;
};

}  // namespace

std::span<const FeatureKind> feature_kinds() {
    return feature_table;
}

const FeatureKind& kind_of(Feature feature) {
    return feature_table[static_cast<std::size_t>(feature)];
}

const FeatureKind* find_feature(std::string_view name) {
    const auto* const found = std::ranges::find(feature_table, name, &FeatureKind::name);
    return found == std::end(feature_table) ? nullptr : found;
}

bool can_meet(Feature one, Feature other) {
    const Coordination first = kind_of(one).needs;
    const Coordination second = kind_of(other).needs;
    return first == second || first == Coordination::any || second == Coordination::any;
}

std::vector<FeaturePair> pairs_among(const Features& features) {
    std::vector<FeaturePair> pairs;
    for (const Feature first : features) {
        for (const Feature second : features) {
            if (first < second && can_meet(first, second)) pairs.emplace_back(first, second);
        }
    }
    return pairs;
}

Features all_features() {
    Features features;
    for (const FeatureKind& kind : feature_table)
        features.insert(kind.feature);
    return features;
}

Features features_in(const Scenario& scenario,
                     const RunReport& report,
                     std::span<const trace::Event> events) {
    FeatureWitness witness(scenario);
    for (const trace::Event& event : events)
        witness.see(event);
    Features features = witness.features();
    for (const FaultReport& fault : report.faults) {
        if (fault.effects > 0 && sim::kind_of(fault.fault).part == FaultPart::code)
            features.insert(Feature::rare_paths);
    }
    return features;
}

std::vector<std::string> feature_names() {
    std::vector<std::string> names;
    for (const FeatureKind& kind : feature_kinds())
        names.emplace_back(kind.name);
    return names;
}

}  // namespace glasslog::sim::fuzz
