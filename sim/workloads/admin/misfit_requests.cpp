#include "sim/workloads/admin/misfit_requests.hpp"

#include "core/config/settings/node.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/codec/fields.hpp"
#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/message.hpp"
#include "core/protocol/messages/control/control.hpp"
#include "core/raft/wire/wire.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace misfit {
namespace {

constexpr NodeId stranger{77};
constexpr Uuid strange_id{77, 77};
constexpr PartitionIndex strange_partition{7'777};
constexpr LeaderEpoch far_epoch{1'000'000};
constexpr const char* strange_name = "misfit";

// A builder offers its flaws one by one. It runs twice: to count them, and to apply one of them.
class Flaws {
public:
    explicit Flaws(std::size_t chosen = SIZE_MAX) : chosen_(chosen) {}

    bool has(std::string_view flaw) {
        if (count_++ != chosen_) return false;
        applied_ = flaw;
        return true;
    }

    std::size_t count() const { return count_; }

    std::string_view applied() const { return applied_; }

private:
    std::size_t chosen_;
    std::size_t count_ = 0;
    std::string_view applied_;
};

// What a request is about. `broker` is the leader of `partition`.
struct Subject {
    const MisfitTarget& target;
    const metadata::Topic& topic;
    PartitionIndex index;
    const metadata::PartitionState& partition;
    const metadata::Broker& broker;
    raft::Voter voter = {};  // any one; it is empty in ZooKeeper mode

    const raft::State& quorum() const { return *target.quorum; }
};

// --- the quorum ---------------------------------------------------------------------------------

raft::WireContext context_of(const Subject& it, Flaws& flaws) {
    return {flaws.has("the id of another cluster") ? strange_name : it.target.cluster_id};
}

template <typename Request>
Request misaddressed(Request request, Flaws& flaws) {
    auto& partitions = request.topics.front().partitions;
    if (flaws.has("two partitions")) partitions.resize(2);
    if (flaws.has("another topic")) request.topics.front().topic_name = strange_name;
    if (flaws.has("another partition")) partitions.front().partition_index = strange_partition;
    return request;
}

// These flaws also make the receiver distrust later requests.
raft::View next_view(const Subject& it, Flaws& flaws) {
    raft::View view{it.quorum().epoch + 1, it.voter.voter_id, it.voter.endpoints};
    if (flaws.has("a negative node id")) view.leader = no_node;
    if (flaws.has("an implausible epoch")) view.epoch = far_epoch;
    if (flaws.has("the last epoch")) view.epoch = LeaderEpoch(INT32_MAX);
    return view;
}

raft::ReplicaKey receiver_of(const Subject& it, Flaws& flaws) {
    raft::ReplicaKey key = it.quorum().self;
    if (flaws.has("another receiver")) key.id = stranger;
    if (flaws.has("another disk of the receiver")) key.directory = strange_id;
    return key;
}

protocol::VoteRequest vote(const Subject& it, Flaws& flaws) {
    const raft::View view = next_view(it, flaws);
    raft::VoteRequest request{.epoch = view.epoch,
                              .candidate = {view.leader, it.voter.voter_directory_id},
                              .voter = receiver_of(it, flaws),
                              .last_epoch = it.quorum().epoch,
                              .end = it.quorum().log_end};
    if (flaws.has("a negative log end")) request.end = no_offset;
    if (flaws.has("records of the new epoch")) request.last_epoch = request.epoch;
    return misaddressed(raft::to_wire(request, context_of(it, flaws)), flaws);
}

protocol::BeginQuorumEpochRequest begin_epoch(const Subject& it, Flaws& flaws) {
    raft::BeginQuorumEpochRequest request{next_view(it, flaws), receiver_of(it, flaws)};
    if (flaws.has("the receiver as leader")) request.view.leader = request.voter.id;
    return misaddressed(raft::to_wire(request, context_of(it, flaws)), flaws);
}

protocol::EndQuorumEpochRequest end_epoch(const Subject& it, Flaws& flaws) {
    const raft::EndQuorumEpochRequest request{next_view(it, flaws), {it.quorum().self}};
    return misaddressed(raft::to_wire(request, context_of(it, flaws)), flaws);
}

protocol::FetchRequest fetch_log(const Subject& it, Flaws& flaws) {
    raft::FetchRequest request{.epoch = it.quorum().epoch,
                               .replica = {stranger, strange_id},
                               .offset = it.quorum().log_end,
                               .last_fetched_epoch = it.quorum().last_epoch()};
    if (flaws.has("a future epoch")) request.epoch = far_epoch;
    if (flaws.has("a negative offset")) request.offset = no_offset;
    if (flaws.has("records of a future epoch")) request.last_fetched_epoch = far_epoch;
    protocol::FetchRequest wire = raft::to_wire(request, context_of(it, flaws));
    if (flaws.has("another topic")) wire.topics.front().topic_id = strange_id;
    return wire;
}

protocol::FetchSnapshotRequest fetch_snapshot(const Subject& it, Flaws& flaws) {
    raft::FetchSnapshotRequest request{it.quorum().epoch,
                                       {stranger, strange_id},
                                       it.quorum().snapshot.value_or(raft::SnapshotId())};
    if (flaws.has("a future epoch")) request.epoch = far_epoch;
    if (flaws.has("an unknown snapshot")) request.snapshot.epoch = far_epoch;
    if (flaws.has("a negative position")) request.position = -1;
    if (flaws.has("a position beyond the end")) request.position = INT32_MAX;
    protocol::FetchSnapshotRequest wire = raft::to_wire(request, context_of(it, flaws));
    if (flaws.has("another topic")) wire.topics.front().name = strange_name;
    return wire;
}

// While the leader probes a new voter, it must refuse the changes of others.
protocol::AddRaftVoterRequest add_voter(const Subject& it, Flaws& flaws) {
    raft::AddVoterRequest request{it.voter, Duration::milliseconds(200)};
    raft::Voter& voter = request.voter;
    voter.voter_directory_id = strange_id;
    if (!flaws.has("another disk of a voter")) voter.voter_id = stranger;
    if (flaws.has("no directory")) voter.voter_directory_id = {};
    if (flaws.has("no listener")) voter.endpoints.clear();
    if (flaws.has("a node that is not there")) voter.endpoints = {{"CONTROLLER", strange_name, 1}};
    if (flaws.has("a node that has never fetched")) request.answers_when_committed = false;
    return raft::to_wire(request, context_of(it, flaws));
}

protocol::RemoveRaftVoterRequest remove_voter(const Subject& it, Flaws& flaws) {
    raft::RemoveVoterRequest request{raft::key_of(it.voter)};
    if (flaws.has("an unknown voter")) request.voter.id = stranger;
    if (flaws.has("another disk of the voter")) request.voter.directory = strange_id;
    return raft::to_wire(request, context_of(it, flaws));
}

protocol::UpdateRaftVoterRequest update_voter(const Subject& it, Flaws& flaws) {
    raft::UpdateVoterRequest request{it.quorum().epoch, it.voter};
    raft::Voter& voter = request.voter;
    const bool has_disks = it.quorum().voter_history.front().kraft_version >= raft::dynamic_voters;
    if (flaws.has("an older epoch")) request.epoch = LeaderEpoch(0);
    if (flaws.has("a future epoch")) request.epoch = far_epoch;
    if (flaws.has("an unknown voter")) voter.voter_id = stranger;
    if (has_disks && flaws.has("another disk of the voter")) voter.voter_directory_id = strange_id;
    if (flaws.has("no listener")) voter.endpoints.clear();
    if (flaws.has("only future versions")) voter.kraft_version_feature = {77, 77};
    return raft::to_wire(request, context_of(it, flaws));
}

// --- brokers and their controller ---------------------------------------------------------------

template <typename Request>
Request from_broker(const Subject& it, Flaws& flaws) {
    Request request;
    request.broker_id = flaws.has("an unknown broker") ? stranger : it.broker.id;
    request.broker_epoch = flaws.has("an older broker epoch") ? BrokerEpoch(0) : it.broker.epoch;
    return request;
}

protocol::BrokerHeartbeatRequest heartbeat(const Subject& it, Flaws& flaws) {
    auto request = from_broker<protocol::BrokerHeartbeatRequest>(it, flaws);
    request.want_shut_down = true;
    return request;
}

protocol::AlterPartitionRequest alter_partition(const Subject& it, Flaws& flaws) {
    const metadata::PartitionState& state = it.partition;
    auto request = from_broker<protocol::AlterPartitionRequest>(it, flaws);
    auto& topic = request.topics.emplace_back();
    topic.topic_id = flaws.has("an unknown topic") ? strange_id : it.topic.id;
    auto& wanted = topic.partitions.emplace_back();
    wanted = {it.index, state.leader_epoch, {}, {{it.broker.id}}, 0, state.partition_epoch};
    auto& isr = wanted.new_isr_with_epochs;
    if (flaws.has("an unknown partition")) wanted.partition_index = strange_partition;
    if (flaws.has("an older leader epoch")) wanted.leader_epoch = state.leader_epoch - 1;
    if (flaws.has("a future leader epoch")) wanted.leader_epoch = far_epoch;
    if (flaws.has("an older partition epoch")) --wanted.partition_epoch;
    if (flaws.has("a future partition epoch")) wanted.partition_epoch = far_epoch.value();
    if (flaws.has("a member twice")) isr.push_back({it.broker.id});
    if (flaws.has("a member without a replica")) isr.push_back({stranger});
    if (flaws.has("an older epoch of a member")) isr.front().broker_epoch = BrokerEpoch(0);
    if (flaws.has("an unknown state of recovery")) wanted.leader_recovery_state = 2;
    if (state.leader_recovery_state == 0 && flaws.has("a second recovery"))
        wanted.leader_recovery_state = 1;
    for (const NodeId other : state.isr) {
        const metadata::Broker* const follower = it.target.image->find_broker(other);
        if (other == state.leader || follower == nullptr) continue;
        if (flaws.has("an ISR without the leader")) isr = {{other}};
        if (!flaws.has("a follower as its sender")) continue;
        request.broker_id = other;
        request.broker_epoch = follower->epoch;
    }
    return request;
}

protocol::AssignReplicasToDirsRequest assign_directory(const Subject& it, Flaws& flaws) {
    auto request = from_broker<protocol::AssignReplicasToDirsRequest>(it, flaws);
    const Uuid topic = flaws.has("an unknown topic") ? strange_id : it.topic.id;
    const PartitionIndex index = flaws.has("an unknown partition") ? strange_partition : it.index;
    request.directories.push_back({strange_id, {{topic, {{index}}}}});
    return request;
}

template <typename Request>
Request registration(const Subject& it, Flaws& flaws) {
    Request request;
    request.incarnation_id = strange_id;
    request.listeners.assign(flaws.has("a listener twice") ? 2 : 1, {"PLAIN", strange_name, 1});
    if (flaws.has("a listener without a port")) request.listeners.front().port = 0;
    if (flaws.has("an unknown protocol")) request.listeners.front().security_protocol = 77;
    for (const auto& [name, range] : it.broker.features)
        request.features.push_back({name, range.first, range.last});
    if (flaws.has("an empty range of versions")) request.features.push_back({strange_name, 1, 0});
    if (flaws.has("no features")) request.features.clear();
    return request;
}

protocol::BrokerRegistrationRequest register_broker(const Subject& it, Flaws& flaws) {
    auto request = registration<protocol::BrokerRegistrationRequest>(it, flaws);
    request.broker_id = flaws.has("a negative id") ? no_node : stranger;
    request.cluster_id = context_of(it, flaws).cluster_id;
    request.is_migrating_zk_broker = flaws.has("a migration from ZooKeeper");
    request.log_dirs.assign(flaws.has("a directory twice") ? 2 : 1, strange_id);
    if (flaws.has("a reserved directory")) request.log_dirs.front() = {0, 1};
    if (flaws.has("no directory")) request.log_dirs.clear();
    if (flaws.has("no listener")) request.listeners.clear();
    return request;
}

protocol::ControllerRegistrationRequest register_controller(const Subject& it, Flaws& flaws) {
    auto request = registration<protocol::ControllerRegistrationRequest>(it, flaws);
    request.controller_id = flaws.has("a negative id") ? no_node : stranger;
    return request;
}

// A broker that knows a controller has obeyed it, and the first controller has epoch 1.
template <typename Request>
Request from_controller(const Subject& it, Flaws& flaws) {
    Request request;
    request.controller_id = stranger;
    const metadata::Broker* const own = it.target.image->find_broker(it.target.node);
    if (own == nullptr || own->epoch <= BrokerEpoch(0) || it.target.image->controller == no_node)
        return request;
    request.controller_epoch = flaws.has("an older controller epoch") ? 0 : INT32_MAX;
    request.broker_epoch = flaws.has("an older broker epoch") ? own->epoch - 1 : own->epoch;
    return request;
}

// --- operators ----------------------------------------------------------------------------------

std::vector<NodeId> replicas_of(const Subject& it, Flaws& flaws) {
    if (flaws.has("no replica")) return {};
    if (flaws.has("an unknown broker")) return {stranger};
    return std::vector(flaws.has("a broker twice") ? 2 : 1, it.broker.id);
}

protocol::CreateTopicsRequest create_topic(const Subject& /*it*/, Flaws& flaws) {
    protocol::CreateTopicsRequest request;
    request.topics.assign(flaws.has("a topic twice") ? 2 : 1, {strange_name, 1, 1});
    auto& topic = request.topics.front();
    if (flaws.has("no name")) topic.name.clear();
    if (flaws.has("the name ..")) topic.name = "..";
    if (flaws.has("a slash in the name")) topic.name += '/';
    if (flaws.has("a long name")) topic.name.resize(250, 'x');
    if (flaws.has("the name of the metadata log")) topic.name = metadata_topic;
    if (flaws.has("no partition")) topic.num_partitions = 0;
    if (flaws.has("a million partitions")) topic.num_partitions = 1'000'000;
    if (flaws.has("no replica")) topic.replication_factor = 0;
    if (flaws.has("an unknown setting")) topic.configs = {{strange_name, "1"}};
    if (flaws.has("a setting without a value")) topic.configs = {{settings::segment_ms.key, {}}};
    return request;
}

protocol::CreateTopicsRequest place_topic(const Subject& it, Flaws& flaws) {
    protocol::CreateTopicsRequest::Topic topic{strange_name, -1, -1};
    topic.assignments = {{PartitionIndex(0), {it.broker.id}},
                         {PartitionIndex(1), replicas_of(it, flaws)}};
    PartitionIndex& last = topic.assignments.back().partition_index;
    if (flaws.has("a partition twice")) last = PartitionIndex(0);
    if (flaws.has("a gap between partitions")) last = strange_partition;
    if (flaws.has("a count beside the assignment")) topic.num_partitions = 2;
    if (flaws.has("a factor beside the assignment")) topic.replication_factor = 1;
    return {{topic}};
}

protocol::DeleteTopicsRequest delete_topic(const Subject& it, Flaws& flaws) {
    protocol::DeleteTopicsRequest request{.timeout_ms = 1'000};
    request.topics.assign(flaws.has("a topic twice") ? 2 : 1, {it.topic.name, {}});
    if (flaws.has("both name and id")) request.topics.front().topic_id = it.topic.id;
    if (flaws.has("neither name nor id")) request.topics.front().name.reset();
    if (flaws.has("an unknown id")) request.topics.front() = {{}, strange_id};
    return request;
}

protocol::CreatePartitionsRequest grow_topic(const Subject& it, Flaws& flaws) {
    const auto count = static_cast<std::int32_t>(it.topic.partitions.size()) + 1;
    protocol::CreatePartitionsRequest request{.timeout_ms = 1'000};
    request.topics.assign(flaws.has("a topic twice") ? 2 : 1, {it.topic.name, count, {}});
    auto& topic = request.topics.front();
    topic.assignments.emplace().push_back({replicas_of(it, flaws)});
    if (flaws.has("too few assignments")) topic.assignments->clear();
    if (flaws.has("a million partitions")) topic = {it.topic.name, 1'000'000, {}};
    return request;
}

protocol::AlterPartitionReassignmentsRequest reassign(const Subject& it, Flaws& flaws) {
    protocol::AlterPartitionReassignmentsRequest request;
    const PartitionIndex index = flaws.has("an unknown partition") ? strange_partition : it.index;
    request.topics.push_back({it.topic.name, {{index, replicas_of(it, flaws)}}});
    return request;
}

protocol::IncrementalAlterConfigsRequest alter_setting(const Subject& it, Flaws& flaws) {
    using enum protocol::ConfigResourceType;
    using protocol::ConfigOperation;
    protocol::IncrementalAlterConfigsRequest::Resource resource{topic, it.topic.name, {}};
    resource.configs.assign(flaws.has("a setting twice") ? 2 : 1,
                            {settings::retention_ms.key, ConfigOperation::set, "1"});
    auto& change = resource.configs.front();
    const auto aim_at = [&](protocol::ConfigResourceType type, std::string name, const char* key) {
        resource.resource_type = type;
        resource.resource_name = std::move(name);
        change.name = key;
    };
    if (flaws.has("an unknown setting")) change.name = strange_name;
    if (flaws.has("a word for a number")) change.value = strange_name;
    if (flaws.has("no value")) change.value.reset();
    if (flaws.has("an addition to a number")) change.config_operation = ConfigOperation::append;
    if (flaws.has("an unknown operation")) change.config_operation = ConfigOperation{77};
    if (flaws.has("an unknown type of resource")) resource.resource_type = unknown;
    if (flaws.has("a word for a broker")) aim_at(broker, strange_name, strange_name);
    if (flaws.has("a fixed setting")) aim_at(broker, "", settings::node_id.key);
    if (flaws.has("a secret")) aim_at(broker, "", settings::ssl_key_password.key);
    if (flaws.has("an unknown group setting")) aim_at(group, strange_name, strange_name);
    if (flaws.has("an unknown metrics setting")) aim_at(client_metrics, strange_name, strange_name);
    return {{resource}};
}

protocol::AlterClientQuotasRequest alter_quota(const Subject& /*it*/, Flaws& flaws) {
    constexpr protocol::Float64 one{0x3ff0'0000'0000'0000};
    protocol::AlterClientQuotasRequest::Entry entry;
    entry.entity.assign(flaws.has("a type of entity twice") ? 2 : 1, {"client-id", strange_name});
    entry.ops.assign(flaws.has("a quota twice") ? 2 : 1, {"producer_byte_rate", one});
    if (flaws.has("an unknown type of entity")) entry.entity.front().entity_type = strange_name;
    if (flaws.has("a word for an address")) entry.entity.front().entity_type = "ip";
    if (flaws.has("an empty name")) entry.entity.front().entity_name = "";
    if (flaws.has("no entity")) entry.entity.clear();
    if (flaws.has("an unknown quota")) entry.ops.front().key = strange_name;
    if (flaws.has("a rate of 0")) entry.ops.front().value = protocol::Float64(0);
    if (flaws.has("half a byte")) entry.ops.front().value = protocol::Float64(0x3feULL << 52);
    return {{entry}};
}

protocol::UpdateFeaturesRequest update_feature(const Subject& it, Flaws& flaws) {
    const std::int16_t level =
        metadata::finalized_level(*it.target.image, metadata::metadata_version);
    protocol::UpdateFeaturesRequest::Update update{std::string(metadata::metadata_version), level};
    if (flaws.has("an unknown feature")) update.feature = strange_name;
    if (flaws.has("an unknown type")) update.upgrade_type = protocol::FeatureUpgradeType::unknown;
    if (flaws.has("a negative level")) update.max_version_level = -1;
    if (flaws.has("a future level")) update.max_version_level = INT16_MAX;
    if (flaws.has("an upgrade to a lower level")) --update.max_version_level;
    if (flaws.has("a future kraft.version")) update = {std::string(metadata::kraft_version), 77};
    return {.feature_updates = {update}};
}

// --- sending ------------------------------------------------------------------------------------

bool has_error(const protocol::Type& type, const void* value) {
    if (type.shape == protocol::Shape::error)
        return *static_cast<const protocol::WireError*>(value) != protocol::WireError::none;
    if (type.shape == protocol::Shape::structure) {
        return std::ranges::any_of(type.structure().fields, [value](const protocol::Field& field) {
            return has_error(*field.type, protocol::at(value, field.at));
        });
    }
    const protocol::Elements all = type.inner ? type.elements(value) : protocol::Elements{};
    for (std::size_t i = 0; i < all.count; ++i) {
        if (has_error(*type.inner, protocol::at(all.first, i * type.inner->size))) return true;
    }
    return false;
}

bool has_error(const protocol::MessageFacts& facts, const void* message) {
    const auto is_faulty = [message](const protocol::Field& field) {
        return has_error(*field.type, protocol::at(message, field.at));
    };
    return std::ranges::any_of(facts.table().fields, is_faulty);
}

// An older version of the request could lack the field that has the flaw.
template <auto build>
bool send(rpc::Client& client, const Subject& subject, std::uint64_t random, MisfitDone& done) {
    Flaws all;
    using Request = decltype(build(subject, all));
    using Response = typename Request::Response;
    build(subject, all);
    if (all.count() == 0) return false;
    Flaws one(static_cast<std::size_t>(random % all.count()));
    Request request = build(subject, one);
    std::string text = fmt::format("{} with {}", protocol::api_name(Request::key), one.applied());
    client.send<Response>(
        std::move(request),
        {.timeout = Duration::seconds(2), .version_min = protocol::Version(Request::versions.last)},
        [text = std::move(text), done = std::move(done)](
            const Expected<rpc::Answered<Response>, rpc::RpcError>& answer) mutable {
            const protocol::MessageFacts& facts = protocol::MessageCodec<Response>::facts();
            done(!answer || has_error(facts, &answer->response) ? "" : std::move(text));
        });
    return true;
}

using Sender = bool (*)(rpc::Client&, const Subject&, std::uint64_t, MisfitDone&);

// A request that is listed twice is sent twice as often.
constexpr Sender of_kraft[]{send<vote>,
                            send<begin_epoch>,
                            send<end_epoch>,
                            send<fetch_log>,
                            send<fetch_snapshot>,
                            send<add_voter>,
                            send<remove_voter>,
                            send<update_voter>,
                            send<heartbeat>,
                            send<alter_partition>,
                            send<alter_partition>,
                            send<alter_partition>,
                            send<assign_directory>,
                            send<from_broker<protocol::AllocateProducerIdsRequest>>,
                            send<register_broker>,
                            send<register_controller>,
                            send<update_feature>};

constexpr Sender of_zookeeper_mode[]{send<from_controller<protocol::LeaderAndIsrRequest>>,
                                     send<from_controller<protocol::StopReplicaRequest>>,
                                     send<from_controller<protocol::UpdateMetadataRequest>>,
                                     send<from_broker<protocol::ControlledShutdownRequest>>};

constexpr Sender of_operators[]{send<create_topic>,
                                send<place_topic>,
                                send<delete_topic>,
                                send<grow_topic>,
                                send<reassign>,
                                send<alter_setting>,
                                send<alter_quota>};

}  // namespace
}  // namespace misfit

bool send_misfit_request(rpc::Client& client,
                         const MisfitTarget& target,
                         std::uint64_t random,
                         MisfitDone done) {
    const auto pick = [&random](const auto& list) -> const auto& {
        const std::size_t size = std::size(list);
        return list[static_cast<std::size_t>(std::exchange(random, random / size) % size)];
    };
    std::vector<const metadata::Topic*> topics;
    target.image->topics.for_each([&](const std::string&, const metadata::TopicPtr& topic) {
        if (!topic->partitions.empty()) topics.push_back(topic.get());
    });
    if (topics.empty()) return false;
    const metadata::Topic& topic = *pick(topics);
    const metadata::PartitionState& partition = pick(topic.partitions);
    const metadata::Broker* const leader = target.image->find_broker(partition.leader);
    if (leader == nullptr) return false;
    const PartitionIndex index(static_cast<std::int32_t>(&partition - topic.partitions.data()));
    misfit::Subject subject{target, topic, index, partition, *leader};
    misfit::Sender sender = pick(misfit::of_zookeeper_mode);
    if (target.quorum != nullptr) {
        if (target.quorum->voters().size() == 0) return false;
        subject.voter = pick(target.quorum->voters().all());
        sender = pick(misfit::of_kraft);
    }
    // A new connection can reach a new process, which in ZooKeeper mode knows no epochs yet.
    const bool may_be_new = target.quorum == nullptr && !client.is_connected();
    if (may_be_new || pick(std::array{true, false, false})) sender = pick(misfit::of_operators);
    return sender(client, subject, random, done);
}

}  // namespace glasslog::sim
