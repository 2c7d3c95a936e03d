#include "sim/workloads/admin/inspect_program.hpp"

#include "core/base/random.hpp"
#include "core/client/admin/quorum.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/api_list.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr const char* unknown_name = "no-such-name";
constexpr Duration question_timeout = Duration::seconds(2);

// The filters of DescribeAcls have this value for "any".
constexpr std::int8_t any_acl = 1;

constexpr std::int32_t following_poll_count = 16;

// Returns a request of the same session that skips to the high watermarks in the response.
protocol::FetchRequest poll_after(const protocol::FetchRequest& last,
                                  const protocol::FetchResponse& response) {
    protocol::FetchRequest poll{.session_id = response.session_id};
    poll.min_bytes = 1;
    poll.isolation_level = last.isolation_level;
    poll.rack_id = last.rack_id;
    for (const protocol::FetchResponse::Topic& topic : response.responses) {
        for (const protocol::FetchResponse::Partition& result : topic.partitions) {
            if (result.error_code != protocol::WireError::none) continue;
            protocol::FetchRequest::Partition wanted{.partition = result.partition_index};
            wanted.fetch_offset = std::max(result.high_watermark, Offset(0));
            wanted.partition_max_bytes = 2'000;
            poll.topics.push_back({topic.topic, topic.topic_id, {wanted}});
        }
    }
    return poll;
}

}  // namespace

InspectProgram::InspectProgram(const runtime::Runtime& runtime,
                               const client::ClusterConfig& cluster,
                               const LoadSpec& load,
                               const Scenario& setup)
    : runtime_(runtime),
      name_(load.client),
      every_(std::get<InspectLoad>(load.work).every),
      is_of_records_(std::get<InspectLoad>(load.work).is_of_records),
      cluster_(runtime, cluster) {
    for (const auto& [key, value] : setup.broker_configs)
        names_rack_ = names_rack_ || key == settings::replica_selector_class.key;
    for (const LoadSpec& other : setup.loads) {
        if (!group_of_load(other).empty()) groups_.push_back(group_of_load(other));
        if (transactions_of(other) != nullptr)
            transactional_ids_.push_back(transactional_id_of(other));
    }
}

// --- rounds -------------------------------------------------------------------------------------

void InspectProgram::later() {
    timer_ = runtime_.executor.at(runtime_.clock.now() + every_, [this] {
        if (is_finished_) return;
        is_asking_ = true;
        if (!is_view_doubtful_) return begin_round();
        cluster_.refresh_all([this](const Expected<void, client::ClientError>& refreshed) {
            refreshed && !cluster_.view().brokers().empty() ? begin_round() : end_round(false);
        });
    });
}

void InspectProgram::begin_round() {
    // A question that is listed twice is asked twice as often.
    constexpr void (InspectProgram::* questions[])(){&InspectProgram::list_offsets,
                                                     &InspectProgram::list_offsets,
                                                     &InspectProgram::fetch,
                                                     &InspectProgram::fetch,
                                                     &InspectProgram::ask_about_partition,
                                                     &InspectProgram::ask_about_topics,
                                                     &InspectProgram::ask_about_settings,
                                                     &InspectProgram::ask_about_cluster,
                                                     &InspectProgram::ask_about_groups,
                                                     &InspectProgram::ask_about_groups,
                                                     &InspectProgram::ask_about_transactions,
                                                     &InspectProgram::validate_change};
    choose_target();
    if (is_of_records_) return list_offsets();
    (this->*questions[draw(std::ssize(questions))])();
}

void InspectProgram::end_round(bool is_answered) {
    is_view_doubtful_ = !is_answered || draw(8) == 0;
    is_asking_ = false;
    later();
}

void InspectProgram::choose_target() {
    const auto any_of = [this](const auto& map) -> const auto& {
        return *std::next(map.begin(), this->draw(std::ssize(map)));
    };
    const client::ClusterView& view = cluster_.view();
    target_ = {.partition = {unknown_name, PartitionIndex(0)},
               .broker = any_of(view.brokers()).first};
    std::vector<const client::TopicView*> topics;
    for (const auto& [name, topic] : view.topics()) {
        if (!is_of_records_ || !metadata::is_internal_topic(name)) topics.push_back(&topic);
    }
    if (topics.empty() || draw(16) == 0) return;
    const client::TopicView& topic = *any_of(topics);
    if (topic.partitions.empty()) return;
    const auto& [index, partition] = any_of(topic.partitions);
    target_.partition = {topic.name, index};
    target_.topic_id = topic.id;
    target_.epoch = partition.leader_epoch;
    if (is_of_records_ || draw(4) != 0)
        target_.broker = view.leader_of(target_.partition).value_or(target_.broker);
}

std::int32_t InspectProgram::draw(std::int64_t limit) {
    const std::int64_t last = std::min<std::int64_t>(limit, INT32_MAX) - 1;
    return static_cast<std::int32_t>(between(runtime_.random.draw("inspect", name_), 0, last));
}

std::string InspectProgram::draw_name(const std::vector<std::string>& names) {
    if (names.empty() || draw(8) == 0) return unknown_name;
    return *std::next(names.begin(), draw(std::ssize(names)));
}

// Returns the epoch with which a request lets the broker check whether both know the same leader.
LeaderEpoch InspectProgram::draw_epoch() {
    const std::int32_t chance = draw(is_of_records_ ? 6 : 8);
    if (chance < 3 || target_.epoch == no_leader_epoch) return no_leader_epoch;
    return chance < 6 ? target_.epoch : LeaderEpoch(target_.epoch.value() + (chance == 6 ? -1 : 1));
}

rpc::SendOptions InspectProgram::draw_options(protocol::VersionRange versions,
                                              std::int16_t oldest) {
    oldest = std::max(oldest, versions.first);
    const std::int32_t age = flip() ? 0 : draw(versions.last - oldest + 1);
    return {.timeout = question_timeout,
            .version_max = protocol::Version(static_cast<std::int16_t>(versions.last - age)),
            .version_min = protocol::Version(oldest)};
}

template <typename Request>
void InspectProgram::ask(Request request, std::int16_t oldest) {
    using Response = typename Request::Response;
    cluster_.send<Response>(target_.broker,
                            std::move(request),
                            draw_options(Request::versions, oldest),
                            [this](const Expected<rpc::Answered<Response>, rpc::RpcError>& answer) {
                                end_round(answer.has_value());
                            });
}

// --- records ------------------------------------------------------------------------------------

// A search by time aims at the last seconds, or near a timestamp that an earlier one has found.
void InspectProgram::list_offsets() {
    const std::int64_t landmark = landmarks_[target_.partition].timestamp;
    std::int64_t timestamp =
        protocol::latest_timestamp - draw(-protocol::earliest_pending_upload_timestamp);
    if (flip()) {
        const bool is_near = landmark > 0 && flip();
        const std::int64_t span_ms = std::int64_t{1} << draw(16);
        const std::int64_t time = is_near ? landmark : runtime_.clock.wall().milliseconds();
        timestamp = time - span_ms + draw(is_near ? 2 * span_ms + 1 : span_ms + 1);
    }
    protocol::ListOffsetsRequest request{.replica_id = no_node, .timeout_ms = 1'000};
    if (flip()) request.isolation_level = protocol::IsolationLevel::read_committed;
    request.topics.push_back(
        {target_.partition.topic, {{target_.partition.partition, draw_epoch(), timestamp}}});
    cluster_.send<protocol::ListOffsetsResponse>(
        target_.broker,
        std::move(request),
        draw_options(protocol::ListOffsetsRequest::versions, 0),
        [this](
            const Expected<rpc::Answered<protocol::ListOffsetsResponse>, rpc::RpcError>& answer) {
            if (!answer) return end_round(false);
            Landmarks& landmarks = landmarks_[target_.partition];
            Offset offset = no_offset;
            bool is_refused = false;
            for (const auto& topic : answer->response.topics) {
                for (const auto& found : topic.partitions) {
                    offset = found.offset;
                    is_refused = found.error_code != protocol::WireError::none;
                    landmarks.end = std::max(landmarks.end, found.offset);
                    if (found.timestamp > 0) landmarks.timestamp = found.timestamp;
                }
            }
            if (!is_of_records_) return end_round(true);
            offset == no_offset ? end_round(!is_refused) : read_near(offset);
        });
}

void InspectProgram::read_near(Offset offset) {
    protocol::FetchRequest request{.session_id = 0, .session_epoch = -1};
    request.max_wait_ms = 0;
    if (names_rack_ && flip()) request.rack_id = inspector_rack;
    if (flip()) request.isolation_level = protocol::IsolationLevel::read_committed;
    protocol::FetchRequest::Partition wanted{.partition = target_.partition.partition};
    wanted.fetch_offset = std::max(flip() ? offset : offset + (draw(7) - 3), Offset(0));
    wanted.partition_max_bytes = 1 + draw(2'000);
    request.topics.push_back({target_.partition.topic, target_.topic_id, {wanted}});
    ask(std::move(request));
}

// Opens the broker's session, adds the target to it, moves its offset or removes it. Now and then
// it closes the session, or sends a wrong epoch.
void InspectProgram::fetch() {
    constexpr std::int16_t first_version_with_sessions = 7;
    FetchSession& session = sessions_[target_.broker];
    if (session.id == 0 || draw(32) == 0) {
        const auto options =
            draw_options(protocol::FetchRequest::versions, first_version_with_sessions);
        session = {.id = session.id, .version = *options.version_max};
    }
    protocol::FetchRequest request{.session_id = session.id, .session_epoch = session.epoch};
    if (draw(32) == 0) request.session_epoch = flip() ? -1 : session.epoch + 1;
    request.max_wait_ms = draw(200);
    request.min_bytes = draw(3) * 500;
    if (names_rack_ && flip()) request.rack_id = inspector_rack;
    if (draw(4) == 0) request.max_bytes = 1 + draw(1'000);
    if (flip()) request.isolation_level = protocol::IsolationLevel::read_committed;
    const auto& [topic, index] = target_.partition;
    if (session.partitions.insert(target_.partition).second || flip()) {
        protocol::FetchRequest::Partition wanted{.partition = index};
        wanted.current_leader_epoch = draw_epoch();
        wanted.fetch_offset = Offset(draw(landmarks_[target_.partition].end.value() + 2));
        wanted.partition_max_bytes = 1 + draw(2'000);
        request.topics.push_back({topic, target_.topic_id, {wanted}});
    } else if (flip()) {
        session.partitions.erase(target_.partition);
        request.forgotten_topics_data.push_back({topic, target_.topic_id, {index}});
    }
    const bool follows = runtime_.random.draw("follow", name_) % 4 == 0;
    fetch_in_session(std::move(request), follows ? following_poll_count : 0);
}

// Then polls `poll_count` times like a consumer at the end of its partitions. Only under such
// steady requests do they become idle in the session, and have to be woken.
void InspectProgram::fetch_in_session(protocol::FetchRequest request, std::int32_t poll_count) {
    using Answer = Expected<rpc::Answered<protocol::FetchResponse>, rpc::RpcError>;
    FetchSession& session = sessions_[target_.broker];
    auto answered = [this, &session, request, poll_count](const Answer& answer) {
        const bool is_fine = answer && answer->response.error_code == protocol::WireError::none;
        session.id = is_fine ? answer->response.session_id : 0;
        ++session.epoch;
        if (poll_count == 0 || session.id == 0 || is_finished_)
            return end_round(answer.has_value());
        protocol::FetchRequest poll = poll_after(request, answer->response);
        poll.session_epoch = session.epoch;
        poll.max_wait_ms = draw(2) * draw(30);
        fetch_in_session(std::move(poll), poll_count - 1);
    };
    cluster_.send<protocol::FetchResponse>(
        target_.broker,
        std::move(request),
        {.timeout = question_timeout, .version_max = session.version},
        std::move(answered));
}

// --- all other questions ------------------------------------------------------------------------

void InspectProgram::ask_about_partition() {
    const auto& [topic, index] = target_.partition;
    const std::int32_t chance = draw(4);
    if (chance == 0) return ask(protocol::DescribeProducersRequest{{{topic, {index}}}});
    if (chance == 1) {
        protocol::DescribeLogDirsRequest request;
        if (flip()) request.topics.emplace().push_back({topic, {index}});
        return ask(std::move(request));
    }
    const LeaderEpoch current = draw_epoch();
    const LeaderEpoch wanted(draw(target_.epoch.value() + 3) - 1);
    ask(protocol::OffsetForLeaderEpochRequest{no_node, {{topic, {{index, current, wanted}}}}});
}

void InspectProgram::ask_about_topics() {
    // Older versions of Metadata cannot forbid the creation of a topic that they name.
    constexpr std::int16_t first_version_without_creation = 4;
    constexpr std::int16_t first_version_with_ids = 12;
    const auto& [topic, index] = target_.partition;
    const std::int32_t chance = draw(5);
    if (chance == 0) {
        protocol::ListPartitionReassignmentsRequest request;
        if (flip()) request.topics.emplace().push_back({topic, {index}});
        return ask(std::move(request));
    }
    if (chance == 1) {
        protocol::DescribeTopicPartitionsRequest request{.response_partition_limit = 1 + draw(8)};
        if (flip()) request.topics.push_back({topic});
        if (flip()) request.cursor = {topic, index};
        return ask(std::move(request));
    }
    protocol::MetadataRequest request{.allow_auto_topic_creation = false};
    request.include_topic_authorized_operations = flip();
    if (chance == 2) return ask(std::move(request), 1);
    const bool is_by_id = chance == 3 && !target_.topic_id.is_zero();
    auto& wanted = request.topics.emplace().emplace_back();
    if (is_by_id) wanted.topic_id = target_.topic_id;
    if (!is_by_id) wanted.name = topic;
    ask(std::move(request), is_by_id ? first_version_with_ids : first_version_without_creation);
}

void InspectProgram::ask_about_settings() {
    using protocol::ConfigResourceType;
    const std::int32_t chance = draw(6);
    if (chance == 0) return ask(protocol::ListConfigResourcesRequest{});
    if (chance == 1) {
        protocol::DescribeClientQuotasRequest request;
        if (flip()) request.components.push_back({"client-id", protocol::QuotaMatch::any_name, {}});
        return ask(std::move(request));
    }
    protocol::DescribeConfigsRequest request{.include_synonyms = flip()};
    auto& resource = request.resources.emplace_back();
    resource = {ConfigResourceType::topic, target_.partition.topic, {}};
    if (chance == 2) resource = {ConfigResourceType::group, draw_name(groups_), {}};
    if (chance == 3) {
        resource = {ConfigResourceType::broker, "", {}};
        if (flip()) resource.resource_name = std::to_string(target_.broker.value());
    }
    ask(std::move(request));
}

void InspectProgram::ask_about_cluster() {
    switch (draw(5)) {
        case 0:
            return ask(
                protocol::DescribeClusterRequest{.include_cluster_authorized_operations = true,
                                                 .include_fenced_brokers = flip()});
        case 1:
            return ask(client::describe_quorum_request());
        case 2:
            return ask(protocol::DescribeAclsRequest{.resource_type_filter = any_acl,
                                                     .pattern_type_filter = any_acl,
                                                     .operation = any_acl,
                                                     .permission_type = any_acl});
        case 3:
            return ask(protocol::DescribeUserScramCredentialsRequest{});
        default:
            return ask(protocol::DescribeDelegationTokenRequest{});
    }
}

void InspectProgram::ask_about_groups() {
    const std::string group = draw_name(groups_);
    const auto& [topic, index] = target_.partition;
    switch (draw(8)) {
        case 0: {
            protocol::ListGroupsRequest request;
            if (flip()) request.states_filter = {"Stable", "Empty"};
            if (flip()) request.types_filter = {"consumer", "share"};
            return ask(std::move(request));
        }
        case 1:
            return ask(protocol::DescribeGroupsRequest{{group}, flip()});
        case 2:
            return ask(protocol::ConsumerGroupDescribeRequest{{group}, flip()});
        case 3:
            return ask(protocol::ShareGroupDescribeRequest{{group}, flip()});
        case 4:
            return ask(protocol::StreamsGroupDescribeRequest{{group}, true, flip()});
        case 5:
            return ask(protocol::DescribeShareGroupOffsetsRequest{{{group, {}}}});
        default: {
            // The two forms are those before and since version 8.
            protocol::OffsetFetchRequest request{.group_id = group, .require_stable = flip()};
            request.groups.push_back({.group_id = group});
            if (flip()) return ask(std::move(request), 2);
            request.topics.emplace().push_back({topic, {index}});
            request.groups.back().topics.emplace().push_back({topic, target_.topic_id, {index}});
            return ask(std::move(request));
        }
    }
}

void InspectProgram::ask_about_transactions() {
    if (flip()) return ask(protocol::DescribeTransactionsRequest{{draw_name(transactional_ids_)}});
    protocol::ListTransactionsRequest request;
    if (flip()) request.state_filters = {"Ongoing", "PrepareCommit"};
    if (flip()) request.duration_filter = draw(1'000);
    if (flip()) request.transactional_id_pattern = draw_name(transactional_ids_) + ".*";
    ask(std::move(request));
}

// All versions of these requests have `validate_only`.
void InspectProgram::validate_change() {
    constexpr auto of_topic = protocol::ConfigResourceType::topic;
    const std::string& topic = target_.partition.topic;
    const std::string key = settings::cleanup_policy.key;
    const std::int32_t chance = draw(4);
    if (chance == 0) {
        protocol::CreateTopicsRequest request{.validate_only = true};
        request.topics.push_back({.name = topic, .num_partitions = draw(4) - 1});
        request.topics.back().replication_factor = static_cast<std::int16_t>(draw(5) - 1);
        return ask(std::move(request));
    }
    if (chance == 1)
        return ask(protocol::CreatePartitionsRequest{{{topic, draw(8), {}}}, 1'000, true});
    if (chance == 2)
        return ask(protocol::AlterConfigsRequest{{{of_topic, topic, {{key, "compact"}}}}, true});
    const auto operation = static_cast<protocol::ConfigOperation>(draw(4));
    ask(protocol::IncrementalAlterConfigsRequest{{{of_topic, topic, {{key, operation, "compact"}}}},
                                                 true});
}

}  // namespace glasslog::sim
