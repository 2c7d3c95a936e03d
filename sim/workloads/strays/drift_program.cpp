#include "sim/workloads/strays/drift_program.hpp"

#include "core/base/random.hpp"
#include "core/client/group/member_metadata.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/share/machine/state_coordinator.hpp"
#include "core/protocol/api_list.hpp"
#include "sim/language/load_options.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::sim {

DriftProgram::DriftProgram(const runtime::Runtime& runtime,
                           const client::ClusterConfig& cluster,
                           const DriftLoad& load,
                           const Scenario& setup)
    : runtime_(runtime), every_(load.every), topics_{"no-such-name"}, cluster_(runtime, cluster) {
    for (const TopicSpec& topic : setup.topics)
        topics_.push_back(topic.name);
    for (const LoadSpec& other : setup.loads) {
        const auto* const member = std::get_if<MemberLoad>(&other.work);
        Move enter = &DriftProgram::join;
        if (std::holds_alternative<WorkerLoad>(other.work)) enter = &DriftProgram::share_beat;
        if (member && member->protocol == MemberProtocol::consumer)
            enter = &DriftProgram::consumer_beat;
        if (member && member->protocol == MemberProtocol::streams)
            enter = &DriftProgram::streams_beat;
        if (!speaks(enter)) entries_.push_back(enter);
        uses_transactions_ |= transactions_of(other) != nullptr;
    }
}

bool DriftProgram::speaks(Move enter) const {
    // NOLINTNEXTLINE(bugprone-compare-pointer-to-member-virtual-function): no move is virtual.
    return std::ranges::any_of(entries_, [&](Move entry) { return entry == enter; });
}

// --- rounds -------------------------------------------------------------------------------------

void DriftProgram::start() {
    become_new_member();
    later();
}

void DriftProgram::finish() {
    is_finished_ = true;
    if (has_transaction_) advance_transaction();
}

void DriftProgram::later() {
    timer_ = runtime_.executor.at(runtime_.clock.now() + every_, [this] {
        if (is_finished_) return;
        is_asking_ = true;
        if (!std::exchange(is_view_doubtful_, false)) return begin_round();
        cluster_.refresh_all([this](const auto& /*refreshed*/) { begin_round(); });
    });
}

void DriftProgram::begin_round() {
    constexpr Move whims[]{&DriftProgram::heartbeat,
                           &DriftProgram::heartbeat,
                           &DriftProgram::sync,
                           &DriftProgram::leave_group,
                           &DriftProgram::commit,
                           &DriftProgram::commit,
                           &DriftProgram::commit,
                           &DriftProgram::fetch_offsets,
                           &DriftProgram::clean_up};
    if (speaks(&DriftProgram::share_beat) && draw(3) == 0) return use_share_state();
    if (!choose_broker(offsets_topic, drift_group)) {
        // This request makes a broker create the topic.
        const protocol::FindCoordinatorRequest request{.coordinator_keys = {drift_group}};
        return cluster_.send_any<protocol::FindCoordinatorResponse>(
            request,
            {.timeout = cluster_.config().request_timeout},
            [this](const auto& /*found*/) { end_round(protocol::WireError::not_coordinator); });
    }
    if (uses_transactions_ && draw(has_transaction_ ? 6 : 2) == 0) advance_transaction();
    if (draw(16) == 0) become_new_member();
    if (draw(16) == 0) due_ = member_.enter;
    (this->*(draw(5) < 3 ? due_ : whims[draw(std::ssize(whims))]))();
}

void DriftProgram::end_round(protocol::WireError error) {
    using enum protocol::WireError;
    is_view_doubtful_ = error == not_coordinator || draw(16) == 0;
    if (error == rebalance_in_progress || error == illegal_generation) due_ = member_.enter;
    if (error == unknown_member_id || error == fenced_instance_id || error == group_id_not_found ||
        error == inconsistent_group_protocol || error == unsupported_version)
        become_new_member();
    is_asking_ = false;
    later();
}

bool DriftProgram::choose_broker(std::string_view topic, const std::string& key) {
    const client::TopicView* const known = cluster_.view().find_topic(topic);
    if (known == nullptr || known->partitions.empty()) return false;
    const PartitionIndex index = coordinator::partition_of(key, known->partitions.size());
    broker_ = cluster_.view().leader_of({known->name, index}).value_or(no_node);
    return broker_ != no_node;
}

// A member keeps its protocol as long as its id.
void DriftProgram::become_new_member() {
    if (member_.enter == nullptr || draw(2) == 0)
        member_.enter = *std::next(entries_.begin(), draw(std::ssize(entries_)));
    member_ = {.enter = member_.enter};
    due_ = member_.enter;
    if (due_ != &DriftProgram::join) member_.id = "drifter-" + std::to_string(draw(INT32_MAX));
    if (draw(3) == 0) member_.instance_id = "shared-instance";
}

template <typename Request>
void DriftProgram::ask(Request request,
                       std::int16_t oldest,
                       UniqueFunction<void(const typename Request::Response&)> see) {
    using Response = typename Request::Response;
    oldest = std::max(oldest, Request::versions.first);
    const std::int32_t age = draw(2) == 0 ? 0 : draw(Request::versions.last - oldest + 1);
    const auto newest = static_cast<std::int16_t>(Request::versions.last - age);
    cluster_.send<Response>(
        broker_,
        std::move(request),
        {.timeout = cluster_.config().request_timeout, .version_max = protocol::Version(newest)},
        [this, see = std::move(see)](
            const Expected<rpc::Answered<Response>, rpc::RpcError>& got) mutable {
            if (got) return see(got->response);
            const bool is_unknown = got.error().failure == rpc::RpcFailure::unsupported;
            end_round(is_unknown ? protocol::WireError::unsupported_version
                                 : protocol::WireError::not_coordinator);
        });
}

template <typename Request>
void DriftProgram::send(Request request, std::int16_t oldest) {
    ask(std::move(request), oldest, [this](const auto&) { end_round(protocol::WireError::none); });
}

// --- choices ------------------------------------------------------------------------------------

std::int32_t DriftProgram::draw(std::int64_t limit) {
    return static_cast<std::int32_t>(between(runtime_.random.draw("drift", ""), 0, limit - 1));
}

std::int32_t DriftProgram::draw_timeout_ms() {
    return static_cast<std::int32_t>(every_.milliseconds()) << draw(5);
}

std::int32_t DriftProgram::draw_epoch() {
    return member_.epoch + (seldom() ? draw(4) - 2 : 0);
}

// The result is mostly the first topic of the scenario, and may lack an id.
client::TopicView DriftProgram::draw_topic() {
    const bool is_any = topics_.size() == 1 || seldom();
    const std::string& name = *std::next(topics_.begin(), is_any ? draw(std::ssize(topics_)) : 1);
    const client::TopicView* const known = cluster_.view().find_topic(name);
    return {.name = name, .id = known == nullptr ? Uuid() : known->id};
}

std::vector<std::string> DriftProgram::draw_subscription() {
    std::vector<std::string> names{draw_topic().name};
    if (seldom() && topics_.back() != names.front()) names.push_back(topics_.back());
    return names;
}

// --- the classic protocol -----------------------------------------------------------------------

void DriftProgram::join() {
    protocol::JoinGroupRequest request{.group_id = drift_group,
                                       .session_timeout_ms = 4 * draw_timeout_ms(),
                                       .rebalance_timeout_ms = draw_timeout_ms(),
                                       .member_id = member_.id,
                                       .group_instance_id = member_.instance_id,
                                       .protocol_type = draw(12) == 0 ? "connect" : "consumer"};
    const std::vector<std::string> names = draw_subscription();
    const client::Subscriber subscriber{.topics = {names.begin(), names.end()}};
    const Bytes metadata =
        draw(12) == 0 ? Bytes() : encode_subscription(client::Assignor::range, subscriber);
    if (seldom()) request.protocols.push_back({"custom", metadata});
    if (request.protocols.empty() || !seldom()) request.protocols.push_back({"range", metadata});
    ask(std::move(request), 0, [this](const protocol::JoinGroupResponse& response) {
        if (!response.member_id.empty()) member_.id = response.member_id;
        if (response.error_code != protocol::WireError::none) return end_round(response.error_code);
        member_.epoch = response.generation_id;
        member_.plan.clear();
        for (const auto& other : response.members) {
            const PartitionIndex index(static_cast<std::int32_t>(member_.plan.size()));
            member_.plan.push_back(
                {other.member_id, client::encode_assignment({{draw_topic().name, index}})});
        }
        due_ = seldom() ? &DriftProgram::heartbeat : &DriftProgram::sync;
        end_round(response.error_code);
    });
}

void DriftProgram::sync() {
    const protocol::SyncGroupRequest request{.group_id = drift_group,
                                             .generation_id = draw_epoch(),
                                             .member_id = member_.id,
                                             .group_instance_id = member_.instance_id,
                                             .assignments = member_.plan};
    ask(request, 0, [this](const protocol::SyncGroupResponse& response) {
        if (response.error_code == protocol::WireError::none) due_ = &DriftProgram::heartbeat;
        end_round(member_.id.empty() ? protocol::WireError::none : response.error_code);
    });
}

// A member that has no id yet, or speaks another protocol, learns nothing from the response.
void DriftProgram::heartbeat() {
    ask(protocol::HeartbeatRequest{drift_group, draw_epoch(), member_.id, member_.instance_id},
        0,
        [this](const protocol::HeartbeatResponse& response) {
            const bool is_heeded = due_ == &DriftProgram::heartbeat && !seldom();
            end_round(is_heeded ? response.error_code : protocol::WireError::none);
        });
}

void DriftProgram::leave_group() {
    const std::string id = seldom() ? "" : member_.id;
    send(protocol::LeaveGroupRequest{drift_group, id, {{id, member_.instance_id, {}}}});
}

// --- the protocols with member epochs -----------------------------------------------------------

template <typename Request>
Request DriftProgram::draw_beat() {
    Request request{.group_id = drift_group, .member_id = member_.id, .member_epoch = draw_epoch()};
    if (draw(12) == 0) request.member_epoch = member_.instance_id ? -2 : -1;
    if (seldom()) request.rack_id = "rack-" + std::to_string(draw(2));
    return request;
}

void DriftProgram::see_beat(protocol::WireError error, std::int32_t epoch) {
    if (error == protocol::WireError::none) member_.epoch = std::max(epoch, 0);
    if (error == protocol::WireError::fenced_member_epoch && !seldom()) member_.epoch = 0;
    end_round(error);
}

void DriftProgram::consumer_beat() {
    auto request = draw_beat<protocol::ConsumerGroupHeartbeatRequest>();
    const bool joins = request.member_epoch == 0;
    request.instance_id = member_.instance_id;
    if (joins) member_.partitions.clear();
    if (joins || !seldom()) request.topic_partitions = member_.partitions;
    if (joins || seldom()) request.rebalance_timeout_ms = draw_timeout_ms();
    if (joins || seldom()) request.subscribed_topic_names = draw_subscription();
    if (seldom()) request.subscribed_topic_regex = seldom() ? "" : draw_topic().name + ".*";
    ask(std::move(request), 0, [this](const protocol::ConsumerGroupHeartbeatResponse& response) {
        if (response.assignment && !seldom()) {
            member_.partitions.clear();
            for (const auto& [topic, indexes] : response.assignment->topic_partitions)
                member_.partitions.push_back({topic, indexes});
        }
        see_beat(response.error_code, response.member_epoch);
    });
}

void DriftProgram::share_beat() {
    auto request = draw_beat<protocol::ShareGroupHeartbeatRequest>();
    if (request.member_epoch == 0 || seldom()) request.subscribed_topic_names = draw_subscription();
    ask(std::move(request), 0, [this](const protocol::ShareGroupHeartbeatResponse& response) {
        see_beat(response.error_code, response.member_epoch);
    });
}

// The topology joins its sources, and has no internal topics.
void DriftProgram::streams_beat() {
    using Request = protocol::StreamsGroupHeartbeatRequest;
    auto request = draw_beat<Request>();
    const bool joins = request.member_epoch == 0;
    request.instance_id = member_.instance_id;
    if (joins) {
        member_.tasks.clear();
        const std::vector<std::string> sources = draw_subscription();
        const auto last = static_cast<std::int16_t>(sources.size() - 1);
        const Request::Subtopology only{.subtopology_id = "0",
                                        .source_topics = sources,
                                        .copartition_groups = {{{0, last}, {}, {}}}};
        request.topology = Request::Topology{0, {only}};
        request.rebalance_timeout_ms = draw_timeout_ms();
        request.process_id = "process-" + std::to_string(draw(2));
    }
    if (joins || !seldom()) {
        request.active_tasks = member_.tasks;
        request.standby_tasks = request.warmup_tasks.emplace();
    }
    if (draw(3) == 0) request.user_endpoint = {cluster_.config().client_id, 80};
    if (seldom()) request.client_tags.emplace().push_back({"zone", "north"});
    if (seldom()) request.task_offsets.emplace().push_back({"0", PartitionIndex(0), Offset(1)});
    request.shutdown_application = draw(32) == 0;
    ask(std::move(request), 0, [this](const protocol::StreamsGroupHeartbeatResponse& response) {
        if (response.active_tasks && !seldom()) member_.tasks = *response.active_tasks;
        see_beat(response.error_code, response.member_epoch);
    });
}

// --- offsets and states -------------------------------------------------------------------------

// Only the versions 2 to 4 have a retention time. The longest metadata exceeds the default limit.
void DriftProgram::commit() {
    const client::TopicView topic = draw_topic();
    protocol::OffsetCommitRequest request{.group_id = drift_group,
                                          .retention_time_ms = draw_timeout_ms()};
    if (member_.epoch > 0 && !seldom()) {
        request.generation_id_or_member_epoch = draw_epoch();
        request.member_id = member_.id;
        request.group_instance_id = member_.instance_id;
    }
    const auto metadata_bytes = static_cast<std::size_t>(draw(16) == 0 ? 4'097 : draw(4));
    const protocol::OffsetCommitRequest::Partition offset{PartitionIndex(draw(2)),
                                                          Offset(draw(100)),
                                                          no_leader_epoch,
                                                          std::string(metadata_bytes, 'm')};
    request.topics.push_back({topic.name, topic.id, {offset}});
    send(std::move(request));
}

// The rounds go on meanwhile, so the offsets are pending during plain commits, deletions and
// rebalances. The real members never commit then, because they wait for stable offsets.
void DriftProgram::advance_transaction() {
    using enum client::TransactionState;
    if (std::exchange(is_producer_busy_, true)) return;
    auto done = [this](const Expected<void, client::ClientError>& /*result*/) {
        is_producer_busy_ = false;
        if (producer_->transaction_state() == fenced) has_transaction_ = false;
        if (is_finished_ && has_transaction_) advance_transaction();
    };
    if (!producer_ || producer_->transaction_state() == fenced) {
        client::ProducerConfig config;
        config.transactional_id = "drifting-" + cluster_.config().client_id;
        config.transaction_timeout = std::min(every_ * 16, config.transaction_timeout);
        producer_.emplace(runtime_, cluster_.config(), config);
    }
    const client::TransactionState state = producer_->transaction_state();
    const bool is_open = std::exchange(has_transaction_, false);
    if (state == uninitialized || state == in_doubt) return producer_->init_transactions(done);
    if (state == must_abort || (is_open && draw(3) == 0)) return producer_->abort_transaction(done);
    if (is_open) return producer_->commit_transaction(done);
    client::GroupCommit offsets{drift_group, {}, {}};
    if (member_.epoch > 0 && draw(2) == 0)
        offsets.committer = {member_.id, member_.instance_id, draw_epoch()};
    const std::string topic = draw_topic().name;
    for (std::int32_t index = draw(2); index >= 0; --index) {
        const Offset offset(draw(100));
        offsets.offsets[{topic, PartitionIndex(index)}] = {offset};
    }
    has_transaction_ = true;
    producer_->send_offsets(offsets, done);
}

void DriftProgram::fetch_offsets() {
    constexpr std::int16_t first_version_with_members = 9;
    const protocol::OffsetFetchRequest request{
        .groups = {{drift_group, member_.id, draw_epoch(), {}}}};
    send(request, first_version_with_members);
}

void DriftProgram::clean_up() {
    const std::int32_t chance = draw(4);
    if (chance == 0) return send(protocol::StreamsGroupDescribeRequest{{drift_group}});
    if (chance == 1) return send(protocol::DeleteGroupsRequest{{drift_group}});
    send(protocol::OffsetDeleteRequest{drift_group, {{draw_topic().name, {{PartitionIndex(0)}}}}});
}

// No group coordinator knows this state.
void DriftProgram::use_share_state() {
    const coordinator::share::ShareKey key{"drifting-state", draw_topic().id, PartitionIndex(0)};
    if (!choose_broker(share_state_topic, key.text()))
        return end_round(protocol::WireError::not_coordinator);
    const auto& [group, topic, index] = key;
    // The epochs rise with the time, because a removal fences the lower ones.
    const auto state_epoch =
        static_cast<std::int32_t>((runtime_.clock.now() - Instant()).milliseconds() / 1'000) +
        draw(4);
    const LeaderEpoch leader_epoch(draw(4));
    const Offset start(draw(100));
    const std::int32_t chance = draw(10);
    if (chance < 3)
        return send(
            protocol::InitializeShareGroupStateRequest{group,
                                                       {{topic, {{index, state_epoch, start}}}}});
    if (chance < 5)
        return send(
            protocol::ReadShareGroupStateRequest{group, {{topic, {{index, leader_epoch}}}}});
    if (chance == 5)
        return send(protocol::DeleteShareGroupStateRequest{
            group,
            {{topic, {{index, seldom() ? -1 : state_epoch}}}}});
    send(protocol::WriteShareGroupStateRequest{
        group,
        {{topic, {{index, state_epoch, leader_epoch, start, 0, {}}}}}});
}

}  // namespace glasslog::sim
