#include "core/coordinator/share/driver/state_channel.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/coordinator/share/driver/state_service.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/share/delete_share_group_state.hpp"
#include "core/protocol/messages/share/initialize_share_group_state.hpp"
#include "core/protocol/messages/share/read_share_group_state.hpp"
#include "core/protocol/messages/share/read_share_group_state_summary.hpp"
#include "core/protocol/messages/share/write_share_group_state.hpp"

#include <set>

namespace glasslog::coordinator::share {
namespace {

constexpr std::size_t call_count_max = 50'000;
constexpr Duration call_timeout = Duration::seconds(10);
constexpr Duration call_backoff_max = Duration::milliseconds(250);

bool is_temporary(protocol::WireError error) {
    using protocol::WireError;
    return error == WireError::not_coordinator || error == WireError::coordinator_not_available ||
           error == WireError::coordinator_load_in_progress ||
           error == WireError::request_timed_out || error == WireError::unknown_topic_or_partition;
}

}  // namespace

StateChannel::StateChannel(const runtime::Runtime& runtime,
                           std::string listener,
                           UniqueFunction<void()> create_topic)
    : runtime_(runtime),
      create_topic_(std::move(create_topic)),
      channel_(runtime, {listener, "share-state"}),
      queries_(runtime, {std::move(listener), "share-offsets"}) {}

StateChannel::~StateChannel() {
    clear_in_order(calls_);
}

// Disconnects from former coordinators. One that is cut off would keep its requests until their
// timeout.
void StateChannel::apply(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(image_, std::move(image));
    if (image_->find_topic(share_state_topic) == before->find_topic(share_state_topic)) return;
    std::set<NodeId> former;
    for (const auto& [id, call] : calls_) {
        const auto home = find_state_home(*image_, call.request.key);
        if (!home || home->leader != call.sent_to) former.insert(call.sent_to);
    }
    for (const NodeId node : former) {
        channel_.disconnect(node);
        queries_.disconnect(node);
    }
}

void StateChannel::send(StateRequest request, Done done) {
    if (calls_.size() >= call_count_max) {
        return runtime_.executor.post(gate_.wrap([done = std::move(done)]() mutable {
            done({protocol::WireError::coordinator_not_available});
        }));
    }
    calls_.emplace(++last_call_,
                   Call{std::move(request), runtime_.clock.now() + call_timeout, std::move(done)});
    attempt(last_call_);
}

void StateChannel::attempt(std::uint64_t id) {
    const StateRequest& request = calls_.at(id).request;
    const auto home = find_state_home(*image_, request.key);
    if (!home && runtime_.clock.now() >= create_at_) {
        create_at_ = runtime_.clock.now() + Duration::seconds(1);
        create_topic_();
    }
    const NodeId coordinator = home ? home->leader : no_node;
    switch (request.kind) {
        case StateRequest::Kind::initialize:
            return transmit<protocol::InitializeShareGroupStateRequest>(id, coordinator);
        case StateRequest::Kind::read:
            return transmit<protocol::ReadShareGroupStateRequest>(id, coordinator);
        case StateRequest::Kind::write:
            return transmit<protocol::WriteShareGroupStateRequest>(id, coordinator);
        case StateRequest::Kind::remove:
            return transmit<protocol::DeleteShareGroupStateRequest>(id, coordinator);
        case StateRequest::Kind::summary:
            return transmit<protocol::ReadShareGroupStateSummaryRequest>(id, coordinator);
        case StateRequest::Kind::prune:
            UNREACHABLE();
    }
}

template <typename Message>
void StateChannel::transmit(std::uint64_t id, NodeId coordinator) {
    Call& call = calls_.at(id);
    const ShareKey& key = call.request.key;
    Message message{key.group, {{key.topic, {{key.index}}}}};
    put_fields(call.request, message.topics[0].partitions[0]);
    call.sent_to = coordinator;
    const Duration left = std::max(call.deadline - runtime_.clock.now(), call_backoff_max);
    metadata::BrokerChannel& channel =
        call.request.kind == StateRequest::Kind::summary ? queries_ : channel_;
    channel.allow_late_copy(*image_, coordinator, message);
    channel.send(*image_,
                 coordinator,
                 std::move(message),
                 {.timeout = left},
                 gate_.wrap([this, id](const auto& answered) {
                     StateResult result{protocol::WireError::coordinator_not_available};
                     if (answered && !answered->response.results.empty() &&
                         !answered->response.results[0].partitions.empty())
                         take_fields(answered->response.results[0].partitions[0], result);
                     finish(id, std::move(result));
                 }));
}

// An unknown partition is a temporary error if it exists here: the coordinator may not have its
// metadata yet.
void StateChannel::finish(std::uint64_t id, StateResult result) {
    Call& call = calls_.at(id);
    call.sent_to = no_node;
    const Instant retry_at = runtime_.clock.now() + call.backoff;
    const bool exists =
        image_->find_partition(call.request.key.topic, call.request.key.index) != nullptr;
    if (is_temporary(result.error) && exists && retry_at < call.deadline) {
        call.backoff = std::min(call.backoff * 2, call_backoff_max);
        call.timer = runtime_.executor.at(retry_at, gate_.wrap([this, id] { attempt(id); }));
        return;
    }
    if (is_temporary(result.error) && exists)
        result.error = protocol::WireError::coordinator_not_available;
    calls_.extract(id).mapped().done(std::move(result));
}

void StateChannel::find_end(const ShareKey& key, UniqueFunction<void(Offset)> done) {
    const metadata::PartitionState* const partition = image_->find_partition(key.topic, key.index);
    protocol::ListOffsetsRequest request{.replica_id = no_node};
    if (partition != nullptr) {
        request.topics.push_back({image_->find_topic(key.topic)->name});
        request.topics[0].partitions.push_back({key.index, no_leader_epoch, -1});
    }
    queries_.send(
        *image_,
        partition == nullptr ? no_node : partition->leader,
        std::move(request),
        {.timeout = call_timeout},
        gate_.wrap([done = std::move(done)](const auto& answered) mutable {
            const bool has_result = answered && !answered->response.topics.empty() &&
                                    !answered->response.topics[0].partitions.empty();
            done(has_result ? answered->response.topics[0].partitions[0].offset : no_offset);
        }));
}

}  // namespace glasslog::coordinator::share
