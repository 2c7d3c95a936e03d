#include "sim/direct/partitions/controller_host.hpp"

#include "core/config/settings/node.hpp"
#include "core/metadata/controller/invariants.hpp"
#include "core/metadata/image/features.hpp"
#include "core/replication/partition/fetch_proof.hpp"

#include <fmt/format.h>

namespace glasslog::sim::partitions {
namespace {

const std::string topic_name = "t";

metadata::ControllerOptions controller_options(const WorldOptions& options) {
    return {.node = NodeId(100),
            .cluster_id = "cluster",
            .file = {{settings::glasslog_defaults.key, "kafka"}},
            .notices_disconnects = true,
            .rules = options.rules.controller};
}

}  // namespace

ControllerHost::ControllerHost(const WorldOptions& options)
    : controller_(controller_options(options), {}), last_incarnation_{7, 0} {
    if (options.reports_logs)
        last_incarnation_ = replication::proving_incarnation(last_incarnation_);
    replay(controller_.bootstrap());
    ignore(controller_.begin(Instant()), "no time passes for the controller");
    for (int id = 1; id <= options.brokers; ++id) {
        const BrokerEpoch epoch = enroll(NodeId(id), no_broker_epoch);
        beat(NodeId(id), epoch, controller_.state().offset, false);
    }
    create_topic(options);
    versions_.erase(versions_.begin(), versions_.end() - 1);
}

void ControllerHost::create_topic(const WorldOptions& options) {
    protocol::CreateTopicsRequest body;
    auto& topic = body.topics.emplace_back();
    topic.name = topic_name;
    topic.num_partitions = -1;
    topic.replication_factor = -1;
    topic.configs.push_back({"min.insync.replicas", std::to_string(options.min_isr)});
    for (int index = 0; index < options.partitions; ++index) {
        auto& assignment = topic.assignments.emplace_back();
        assignment.partition_index = PartitionIndex(index);
        for (int id = 1; id <= options.replicas; ++id)
            assignment.broker_ids.emplace_back(id);
    }
    decide(metadata::CreateTopics{std::move(body), {Uuid{1, 1}}, 1});
    CHECK(latest().topic != nullptr, "the topic was created");
}

metadata::Response ControllerHost::decide(const metadata::Request& request) {
    const metadata::Image before = controller_.state();
    metadata::Decision decision =
        controller_.handle(request, metadata::RequestToken(1), {Instant(), next_});
    if (!broken_) broken_ = metadata::check_decision(before, request, decision);
    replay(decision.records);
    return std::move(decision.replies.at(0).response);
}

void ControllerHost::replay(const std::vector<metadata::Record>& records) {
    if (records.empty()) return;
    const metadata::Image before = controller_.state();
    controller_.replay(records, next_, LeaderEpoch(1));
    next_ = next_ + static_cast<std::int64_t>(records.size());
    const metadata::Image& after = controller_.state();
    if (!broken_) broken_ = metadata::check_step(before, after);
    if (!broken_) broken_ = metadata::check_invariants(after);
    MetadataVersion& version = versions_.emplace_back();
    version.offset = after.offset;
    const metadata::TopicPtr* const topic = after.topics.find(topic_name);
    if (topic != nullptr) version.topic = *topic;
    after.brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        version.brokers.at(static_cast<std::size_t>(id.value() - 1)) = broker;
    });
}

BrokerEpoch ControllerHost::enroll(NodeId broker, BrokerEpoch clean_epoch) {
    const metadata::Broker* const former = controller_.state().find_broker(broker);
    if (former != nullptr) {
        decide(metadata::FenceBroker{broker,
                                     former->epoch,
                                     metadata::FenceBroker::Sign::disconnected});
    }
    protocol::BrokerRegistrationRequest request;
    request.broker_id = broker;
    request.cluster_id = "cluster";
    ++last_incarnation_.low;
    request.incarnation_id = last_incarnation_;
    request.listeners.push_back({"PLAINTEXT", "localhost", 9092, 0});
    for (const auto& [name, levels] : metadata::supported_features())
        request.features.push_back({std::string(name), levels.first, levels.last});
    request.log_dirs = {Uuid{9, static_cast<std::uint64_t>(broker.value())}};
    request.previous_broker_epoch = clean_epoch;
    const auto response = ask<protocol::BrokerRegistrationResponse>(std::move(request));
    CHECK(response.error_code == protocol::WireError::none,
          "broker {} cannot register: {}",
          broker,
          protocol::name(response.error_code));
    return response.broker_epoch;
}

bool ControllerHost::beat(NodeId broker, BrokerEpoch epoch, Offset applied, bool wants_shutdown) {
    protocol::BrokerHeartbeatRequest request;
    request.broker_id = broker;
    request.broker_epoch = epoch;
    request.current_metadata_offset = applied;
    request.want_shut_down = wants_shutdown;
    return ask<protocol::BrokerHeartbeatResponse>(std::move(request)).should_shut_down;
}

void ControllerHost::fence(NodeId broker, BrokerEpoch epoch) {
    decide(metadata::FenceBroker{broker, epoch});
}

void ControllerHost::elect_preferred(std::size_t partition) {
    protocol::ElectLeadersRequest request;
    request.topic_partitions.emplace();
    request.topic_partitions->push_back(
        {topic_name, {PartitionIndex(static_cast<std::int32_t>(partition))}});
    decide(std::move(request));
}

void ControllerHost::reassign(std::size_t partition, std::optional<std::vector<NodeId>> target) {
    protocol::AlterPartitionReassignmentsRequest request;
    request.allow_replication_factor_change = false;
    request.topics.push_back(
        {topic_name, {{PartitionIndex(static_cast<std::int32_t>(partition)), std::move(target)}}});
    decide(std::move(request));
}

}  // namespace glasslog::sim::partitions
