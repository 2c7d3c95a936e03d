#include "sim/checkers/quorum_checks.hpp"

#include "core/metadata/image/image_records.hpp"
#include "sim/properties/controller.hpp"
#include "sim/properties/quorum.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

template <typename Map>
bool is_unchanged(const Map& before, const Map& after) {
    bool is_same = true;
    Map::for_each_change(before, after, [&](const auto&...) { is_same = false; });
    return is_same;
}

// True after the no-op records of an idle controller. The bindings name all members, so that a new
// one does not compile until it is compared here.
bool has_same_records(const metadata::Image& before, const metadata::Image& after) {
    const auto& [brokers,
                 topics,
                 by_id,
                 configs,
                 security,
                 features,
                 controllers,
                 next_producer_id,
                 offset,
                 epoch,
                 controller,
                 cluster_id] = after;
    const auto& [quotas, access_rules, scram_credentials, delegation_tokens] = security;
    return is_unchanged(before.brokers, brokers) && is_unchanged(before.topics, topics) &&
           is_unchanged(before.topics_by_id, by_id) && is_unchanged(before.configs, configs) &&
           is_unchanged(before.security.quotas, quotas) &&
           is_unchanged(before.security.access_rules, access_rules) &&
           is_unchanged(before.security.scram_credentials, scram_credentials) &&
           is_unchanged(before.security.delegation_tokens, delegation_tokens) &&
           before.features == features && before.controllers == controllers &&
           before.next_producer_id == next_producer_id;
}

std::uint64_t digest_of_image(const metadata::Image& image) {
    StableHash hash;
    for (const Bytes& value : metadata::snapshot_values(image))
        hash.add(value.view());
    return hash.value();
}

}  // namespace

QuorumChecks::QuorumChecks(ScenarioCluster& cluster, History& history, Reporter report)
    : cluster_(cluster),
      history_(history),
      report_(std::move(report)),
      raft_(cluster.world(),
            history.promises(),
            {.voters = cluster.controllers(),
             .folder = fmt::format("data/{}", metadata_partition_name),
             .state_of =
                 [this](NodeId node) {
                     metadata::Service* const service = cluster_.metadata(node);
                     return service == nullptr ? nullptr : &service->log().state();
                 },
             .on_look =
                 [this](NodeId node) { look_at_image(node, *cluster_.metadata(node)->image()); }},
            report_) {}

void QuorumChecks::see(NodeId node, const trace::AnyKind& kind) {
    raft_.see(node, kind);
    kind.match(
        [&](const kinds::QuorumRoleChanged& e) {
            members_[node] = {e.epoch, e.role == trace::QuorumRole::leader};
            if (e.role == trace::QuorumRole::leader) exclusion_.see_leader(node, e.epoch);
        },
        [&](const kinds::QuorumCommitted& e) {
            const Member& member = members_[node];
            if (!member.leads) return;
            committed_end_ = std::max(committed_end_, e.to);
            exclusion_.see_committed(node, member.epoch, e.to);
        },
        [&](const kinds::BatchAppended& e) { see_batch(node, e); },
        [&](const kinds::MetadataCommitted&) { raft_.plan(node); },
        [&](const kinds::NodeCrashed&) { members_[node].leads = false; },
        [&](const kinds::NodeStopped&) { members_[node].leads = false; });
}

void QuorumChecks::see_batch(NodeId node, const kinds::BatchAppended& batch) {
    if (batch.topic != metadata_topic) return;
    const auto trespass =
        exclusion_.see_batch(node, batch.leader_epoch, batch.base, batch.is_control);
    if (trespass || !batch.is_control) report_(property::controller_exclusion, trespass);
}

void QuorumChecks::look_at_image(NodeId node, const metadata::Image& image) {
    if (image.offset == no_offset) return;
    report_(property::only_committed_visible,
            only_committed_visible(node, image.offset + 1, committed_end_));
    const auto [digested, is_first] = digests_.try_emplace(node);
    if (is_first || !has_same_records(digested->second.image, image))
        digested->second = {image, digest_of_image(image)};
    const bool has_rival = images_.has_other(node, image.offset);
    const auto difference = images_.see_image(node, image.offset, digested->second.digest);
    if (difference || has_rival) report_(property::metadata_log_matching, difference);
    image.brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        report_(property::broker_epochs,
                broker_epochs_.see(image.offset, id, broker->epoch, broker->incarnation_id));
    });
}

void QuorumChecks::conclude() {
    raft_.conclude();
    for (const std::string& name : cluster_.controllers()) {
        metadata::Service* const service = cluster_.metadata(*cluster_.world().find_node(name));
        if (service != nullptr) check_acked_topics(history_, name, *service->image(), report_);
    }
    count_lost_topics();
}

void QuorumChecks::count_lost_topics() {
    for (const auto& [creator, mine] : history_.creators()) {
        for (std::size_t i = 0; i < mine.topics.size(); ++i) {
            const std::string name = topic_name(creator, static_cast<std::int64_t>(i));
            const bool is_lost = std::ranges::any_of(cluster_.controllers(), [&](const auto& node) {
                auto* const service = cluster_.metadata(*cluster_.world().find_node(node));
                return service != nullptr && service->image()->find_topic(name) == nullptr;
            });
            if (is_lost && mine.topics[i].outcome == Outcome::acked) history_.lost_topic(creator);
        }
    }
}

}  // namespace glasslog::sim
