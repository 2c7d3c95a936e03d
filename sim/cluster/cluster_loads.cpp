// Creates the program of each kind of load; a part of ScenarioCluster.

#include "core/base/overloaded.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"
#include "sim/mistakes/mistakes.hpp"
#include "sim/workloads/admin/inspect_program.hpp"
#include "sim/workloads/admin/misfit_program.hpp"
#include "sim/workloads/ecosystem/job_program.hpp"
#include "sim/workloads/ecosystem/registry_program.hpp"
#include "sim/workloads/ecosystem/source_program.hpp"
#include "sim/workloads/member_program.hpp"
#include "sim/workloads/older_versions.hpp"
#include "sim/workloads/pipeline_program.hpp"
#include "sim/workloads/producer_program.hpp"
#include "sim/workloads/reassign_program.hpp"
#include "sim/workloads/strays/decoys.hpp"
#include "sim/workloads/strays/drift_program.hpp"
#include "sim/workloads/strays/hog_program.hpp"
#include "sim/workloads/streams_program.hpp"
#include "sim/workloads/transactional_program.hpp"
#include "sim/workloads/worker_program.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// With the default, a broker without power could block a ReassignLoad for the whole run.
std::optional<Duration> request_timeout_of(const LoadSpec& load) {
    using Timeout = std::optional<Duration>;
    return std::visit(
        overloaded{[](const ProduceLoad& work) { return Timeout(work.request_timeout); },
                   [](const ConsumeLoad& work) { return Timeout(work.request_timeout); },
                   [](const MemberLoad& work) { return Timeout(work.request_timeout); },
                   [](const WorkerLoad& work) { return Timeout(work.request_timeout); },
                   [](const ReassignLoad&) { return Timeout(Duration::seconds(2)); },
                   [](const PipelineLoad&) { return Timeout(Duration::seconds(2)); },
                   [](const InspectLoad&) { return Timeout(Duration::seconds(2)); },
                   [](const DriftLoad&) { return Timeout(Duration::seconds(2)); },
                   [](const auto&) { return Timeout(); }},
        load.work);
}

constexpr Duration growing_metadata_age = Duration::seconds(5);

// In a classic group, only the members notice that their topic has grown, or that a new one matches
// their pattern. With the default of metadata.max.age.ms, that would take five minutes.
bool watches_partitions(const LoadSpec& load, const Scenario& scenario) {
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    if (member == nullptr || member->protocol != MemberProtocol::classic) return false;
    if (load.tuning.subscribe == SubscribeBy::pattern) return true;
    const auto is_growth = [](const Step& step) { return std::holds_alternative<GrowStep>(step); };
    return std::ranges::any_of(scenario.branches, is_growth, &Branch::step) ||
           std::ranges::any_of(scenario.blocks, [&](const Block& block) {
               return std::ranges::any_of(block.steps, is_growth);
           });
}

// A topology names the replicas of its internal topics, and a group accepts only one topology. So
// a member that starts again must ignore that its source has been spread over more brokers.
const TopicSpec& streams_source(const LoadSpec& load, const Scenario& first, const TopicSpec& now) {
    const auto topic = std::ranges::find(first.topics, load.topic, &TopicSpec::name);
    return topic == first.topics.end() ? now : *topic;
}

struct MemberSetup {
    const Scenario& scenario;
    const TopicSpec& source;  // for the topology of a streams member
    History& history;
};

std::unique_ptr<LoadProgram> member_program(const runtime::Runtime& runtime,
                                            const client::ClusterConfig& cluster,
                                            const LoadSpec& load,
                                            const MemberSetup& setup) {
    const auto& work = std::get<MemberLoad>(load.work);
    const auto& [scenario, source, history] = setup;
    const bool is_streams = work.protocol == MemberProtocol::streams;
    if (work.commits_in_transactions() && !is_streams)
        return std::make_unique<ProcessorProgram>(runtime, cluster, load, scenario, history);
    std::unique_ptr<ResultWriter> writer;
    if (!work.output.empty())
        writer = std::make_unique<ResultWriter>(runtime, cluster, load, scenario, history);
    if (is_streams)
        return std::make_unique<StreamsProgram>(runtime, cluster, load, source, std::move(writer));
    return std::make_unique<MemberProgram>(runtime, cluster, load, history, std::move(writer));
}

// A source reads its positions, whose topic a step may have removed.
std::int32_t input_partition_count(const LoadSpec& load, const Scenario& setup) {
    if (std::holds_alternative<RegistryLoad>(load.work)) return 1;
    const auto* const source = std::get_if<SourceLoad>(&load.work);
    const TopicSpec* const topic =
        find_topic(setup, source != nullptr ? source->positions : load.topic);
    return topic == nullptr ? 1 : topic->partitions;
}

std::unique_ptr<LoadProgram> model_program(const runtime::Runtime& runtime,
                                           const client::ClusterConfig& cluster,
                                           const LoadSpec& load,
                                           const Scenario& scenario,
                                           History& history) {
    const std::int32_t count = input_partition_count(load, scenario);
    if (std::holds_alternative<SourceLoad>(load.work))
        return std::make_unique<SourceProgram>(runtime, cluster, load, count, history);
    if (std::holds_alternative<JobLoad>(load.work))
        return std::make_unique<JobProgram>(runtime, cluster, load, count, history);
    return std::make_unique<RegistryProgram>(runtime, cluster, load, count, history);
}

std::unique_ptr<LoadProgram> producing_program(const runtime::Runtime& runtime,
                                               const client::ClusterConfig& cluster,
                                               const LoadSpec& load,
                                               const Scenario& scenario,
                                               History& history) {
    if (std::get<ProduceLoad>(load.work).transaction_records > 0)
        return std::make_unique<TransactionProgram>(runtime, cluster, load, scenario, history);
    return std::make_unique<ProducerProgram>(runtime, cluster, load, history);
}

}  // namespace

runtime::Runtime ScenarioCluster::runtime_of(const LoadSpec& load, const runtime::Runtime& plain) {
    if (std::holds_alternative<GuestLoad>(load.work)) return plain;  // It has its own library.
    const runtime::Runtime secured = security_.secured(load.client, plain);
    const VersionLimits limits = version_limits_of(load, scenario_, plain.random);
    if (std::holds_alternative<ConsumeLoad>(load.work) && !can_fetch_by_id(limits))
        history_.consumer(load.client).fetches_by_name = true;
    const std::int64_t decoy_weight = load.tuning.decoy_weight;
    if (limits.empty() && decoy_weight == 0) return secured;
    const auto wrap = [secured, limits, decoy_weight](ConnectionPtr inner) {
        if (inner->peer().port != broker_port && inner->peer().port != plaintext_port) return inner;
        if (decoy_weight > 0) inner = add_decoys(std::move(inner), secured, decoy_weight);
        if (!limits.empty()) inner = limit_versions(std::move(inner), secured.executor, limits);
        return inner;
    };
    std::unique_ptr<LayeredTransport>& transport = load_transports_[load.client];
    transport = std::make_unique<LayeredTransport>(secured.transport,
                                                   wrap,
                                                   secured.transport.credentials());
    return secured.with(*transport);
}

void ScenarioCluster::finish_load(const LoadSpec& load, LoadProgram& program) {
    program.end_pauses();
    program.finish();
    if (are_loads_sped_up_) program.speed_up();
    if (!may_members_write_) program.stop_writing();
    if (!feeds_itself(scenario_, load)) return;
    world_.at(world_.now(), [this, node = *world_.find_node(load.client)] { stop(node); });
}

void ScenarioCluster::speed_up_loads() {
    are_loads_sped_up_ = true;
    for (const LoadSpec& load : scenario_.loads) {
        if (LoadProgram* const program = running_load(load)) program->speed_up();
    }
}

void ScenarioCluster::stop_writing_members() {
    may_members_write_ = false;
    for (const LoadSpec& load : scenario_.loads) {
        if (LoadProgram* const program = running_load(load)) program->stop_writing();
    }
}

std::unique_ptr<LoadProgram> ScenarioCluster::voters_program(const LoadSpec& load,
                                                             const runtime::Runtime& runtime,
                                                             client::ClusterConfig cluster) {
    cluster.bootstrap.clear();
    std::vector<VotersProgram::Member> members;
    for (const std::string& name : scenario_.controllers) {
        cluster.bootstrap.push_back({name, controller_port});
        members.push_back({*world_.find_node(name), {"CONTROLLER", name, controller_port}});
    }
    return std::make_unique<VotersProgram>(runtime, cluster, std::move(members), load, history_);
}

// Most requests go to the active controller. A quorum that has lost records can give an epoch out
// twice, so nothing is certain to be outdated then.
std::unique_ptr<LoadProgram> ScenarioCluster::misfit_program(const LoadSpec& load,
                                                             const runtime::Runtime& runtime) {
    MisfitSetup setup{load.client, std::get<MisfitLoad>(load.work).every};
    setup.find_target = [this](std::uint64_t random) -> std::optional<MisfitTarget> {
        if (candidates().empty()) return std::nullopt;
        const auto index = static_cast<std::size_t>(random / 4 % candidates().size());
        NodeId node = *world_.find_node(candidates()[index]);
        if (random % 4 != 0) node = controller().value_or(node);
        const std::string& name = world_.name_of(node);
        if (const raft::State* const quorum = quorum_state(node))
            return {{node, {name, controller_port}, cluster_id_, metadata(node)->image(), quorum}};
        const auto* const mode = zookeeper_mode(node);
        const metadata::ImagePtr image = mode == nullptr ? nullptr : mode->image();
        if (image == nullptr) return std::nullopt;
        return {{node, {name, broker_port}, image->cluster_id, image}};
    };
    setup.on_accepted = [this](const std::string& server, const std::string& request) {
        if (history_.promises().is_wild()) return;
        problems_.push_back({"a server accepts a flawed request",
                             fmt::format("{} has accepted {}", server, request)});
    };
    return std::make_unique<MisfitProgram>(runtime, std::move(setup));
}

std::unique_ptr<LoadProgram> ScenarioCluster::load_program(const LoadSpec& load,
                                                           const runtime::Runtime& runtime) {
    client::ClusterConfig cluster = client_config_;
    cluster.client_id = load.client;
    cluster.request_timeout = request_timeout_of(load).value_or(cluster.request_timeout);
    if (watches_partitions(load, first_))
        cluster.metadata_age_max = std::min(cluster.metadata_age_max, growing_metadata_age);
    for (runtime::Endpoint& broker : cluster.bootstrap) {
        if (scenario_.security.plaintext.contains(load.client)) broker.port = plaintext_port;
    }
    const auto topic = std::ranges::find(scenario_.topics, load.topic, &TopicSpec::name);
    const PlantedRules rules = rules_with(scenario_.mistake);
    using Made = std::unique_ptr<LoadProgram>;
    const auto model = [&] { return model_program(runtime, cluster, load, scenario_, history_); };
    return std::visit(
        overloaded{
            [&](const TopicsLoad&) -> Made {
                return std::make_unique<TopicsProgram>(runtime, cluster, load, history_);
            },
            [&](const ProduceLoad&) {
                return producing_program(runtime, cluster, load, scenario_, history_);
            },
            [&](const ConsumeLoad&) -> Made {
                return std::make_unique<ConsumerProgram>(runtime,
                                                         cluster,
                                                         load,
                                                         topic->partitions,
                                                         history_);
            },
            [&](const MemberLoad&) {
                const TopicSpec& source = streams_source(load, first_, *topic);
                return member_program(runtime, cluster, load, {scenario_, source, history_});
            },
            [&](const WorkerLoad&) -> Made {
                return std::make_unique<WorkerProgram>(runtime, cluster, load);
            },
            [&](const PipelineLoad&) -> Made {
                return std::make_unique<PipelineProgram>(runtime, cluster, load, history_);
            },
            [&](const InspectLoad&) -> Made {
                return std::make_unique<InspectProgram>(runtime, cluster, load, scenario_);
            },
            [&](const DriftLoad& work) -> Made {
                return std::make_unique<DriftProgram>(runtime, cluster, work, scenario_);
            },
            [&](const HogLoad& work) -> Made {
                return std::make_unique<HogProgram>(runtime, cluster.bootstrap, work);
            },
            [&](const SourceLoad&) { return model(); },
            [&](const JobLoad&) { return model(); },
            [&](const RegistryLoad&) { return model(); },
            [&](const SessionLoad&) { return ensemble_.load_program(load, runtime, rules); },
            [&](const ResourceLoad&) { return ensemble_.load_program(load, runtime, rules); },
            [&](const GuestLoad&) { return guests_.program(load, runtime); },
            [&](const MisfitLoad&) { return misfit_program(load, runtime); },
            [&](const VotersLoad&) { return voters_program(load, runtime, cluster); },
            [&](const ReassignLoad&) -> Made {
                std::vector<NodeId> brokers;
                for (const std::string& name : scenario_.brokers)
                    brokers.push_back(*world_.find_node(name));
                return std::make_unique<ReassignProgram>(runtime,
                                                         cluster,
                                                         std::move(brokers),
                                                         *topic,
                                                         load,
                                                         history_);
            }},
        load.work);
}

}  // namespace glasslog::sim
