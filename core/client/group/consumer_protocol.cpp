#include "core/client/group/consumer_protocol.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::client {
namespace {

constexpr std::int32_t joining_epoch = 0;
constexpr std::int32_t leaving_epoch = -1;
constexpr std::int32_t static_leaving_epoch = -2;

std::string new_member_id(runtime::Random& random, const std::string& group_id) {
    return random.draw_uuid("member id", group_id).text();
}

}  // namespace

void ConsumerProtocol::advance(Joining joining) {
    if (is_waiting_ || !group_.is_due(not_before_)) return;
    if (state_.standing == Standing::leaving) return leave();
    if (state_.standing != Standing::active || group_.metadata_version() == 0) return;
    if (state_.generation < 0 && joining == Joining::deferred) return;
    if (metadata_version_ != group_.metadata_version()) resolve_names();
    const bool has_revoked =
        held_ != assigned_ && std::ranges::includes(state_.target, state_.owned);
    if (has_revoked) held_ = assigned_;
    if (has_revoked || sent_ != group_.subscription() || group_.is_due(heartbeat_at_)) heartbeat();
}

void ConsumerProtocol::reset() {
    gate_.close();
    is_waiting_ = false;
    sent_.reset();
    assigned_.clear();
    held_.clear();
}

ConsumerProtocol::Request ConsumerProtocol::request_with(std::int32_t epoch) const {
    return {.group_id = group_.config.group_id,
            .member_id = state_.member_id,
            .member_epoch = epoch,
            .instance_id = group_.config.instance_id};
}

void ConsumerProtocol::heartbeat() {
    if (state_.member_id.empty())
        state_.member_id = new_member_id(group_.cluster.runtime().random, group_.config.group_id);
    Request request = request_with(std::max(state_.generation, joining_epoch));
    rpc::SendOptions options{.timeout = group_.short_timeout()};
    if (sent_ != group_.subscription()) {
        sent_ = group_.subscription();
        request.rebalance_timeout_ms = wire_milliseconds(group_.config.poll_interval_max);
        request.subscribed_topic_names.emplace(sent_->topics.begin(), sent_->topics.end());
        request.subscribed_topic_regex = sent_->pattern;
        request.server_assignor = group_.config.server_assignor;
        if (!sent_->pattern.empty()) options.version_min = protocol::Version{1};
    }
    // The partitions are sent even if they are unchanged: after a lost response the coordinator may
    // be waiting for the revocation of a partition that never arrived here.
    request.topic_partitions.emplace();
    for (const auto& [id, indexes] : held_)
        request.topic_partitions->push_back({id, {indexes.begin(), indexes.end()}});
    is_waiting_ = true;
    group_.link.send(std::move(request), options, gate_.wrap([this](const Response& response) {
        answered(response);
    }));
}

void ConsumerProtocol::answered(const Response& response) {
    is_waiting_ = false;
    group_.wake();
    if (auto result = group_.link.check(response); !result) {
        // The group was deleted, or became a classic group, after it had removed this member.
        if (state_.generation > 0 && result.error().code == protocol::WireError::group_id_not_found)
            result.error().code = protocol::WireError::unknown_member_id;
        sent_.reset();
        not_before_ = group_.fail(result.error());
        return;
    }
    group_.link.confirm();
    state_.generation = response->member_epoch;
    heartbeat_at_ = group_.now() + std::max(Duration::milliseconds(response->heartbeat_interval_ms),
                                            group_.cluster.config().retry_backoff);
    if (!response->assignment.has_value()) return;
    assigned_.clear();
    for (const auto& topic : response->assignment->topic_partitions) {
        assigned_[topic.topic_id].insert(topic.partitions.begin(), topic.partitions.end());
        held_[topic.topic_id].insert(topic.partitions.begin(), topic.partitions.end());
    }
    resolve_names();
}

// Sets the target to the assigned partitions of the topics whose name is known.
void ConsumerProtocol::resolve_names() {
    metadata_version_ = group_.metadata_version();
    std::erase_if(names_, [this](const auto& entry) { return !assigned_.contains(entry.first); });
    for (const auto& [topic, view] : group_.cluster.view().topics()) {
        if (assigned_.contains(view.id)) names_.try_emplace(view.id, topic);
    }
    state_.target.clear();
    for (const auto& [id, topic] : names_) {
        for (const PartitionIndex index : assigned_.at(id))
            state_.target.insert({topic, index});
    }
    if (names_.size() < assigned_.size()) group_.limit_metadata_age(slow_retry_interval);
    group_.wake();
}

void ConsumerProtocol::leave() {
    if (state_.member_id.empty()) {
        not_before_ = group_.finish_leaving({});
        return;
    }
    is_waiting_ = true;
    const bool is_static = group_.config.instance_id.has_value();
    group_.link.send(request_with(is_static ? static_leaving_epoch : leaving_epoch),
                     {.timeout = group_.short_timeout()},
                     gate_.wrap([this](const Response& response) {
                         is_waiting_ = false;
                         not_before_ = group_.finish_leaving(group_.link.check(response));
                         group_.wake();
                     }));
}

}  // namespace glasslog::client
