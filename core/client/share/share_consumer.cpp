#include "core/client/share/share_consumer.hpp"

#include "core/client/consumer/fetcher.hpp"
#include "core/trace/marks.hpp"

namespace glasslog::client {
namespace {

using protocol::ShareAcknowledgeRequest;
using protocol::ShareFetchRequest;
using protocol::WireError;

constexpr std::int32_t share_fetch_bytes_max = 8 << 20;
constexpr std::size_t share_batch_bytes_max = 256 << 20;  // decompressed
constexpr Duration share_turn_wait = Duration::milliseconds(50);
constexpr std::int32_t last_session_epoch = -1;
constexpr std::int32_t leaving_member_epoch = -1;

// The entry of a partition in a request. Partitions must come in order.
template <typename Request>
auto& entry_in(Request& request, const std::pair<Uuid, PartitionIndex>& partition) {
    if (request.topics.empty() || request.topics.back().topic_id != partition.first)
        request.topics.push_back({partition.first});
    request.topics.back().partitions.push_back({partition.second});
    return request.topics.back().partitions.back();
}

// Returns true if one of them renews a lock.
template <typename Pending, typename Batch>
bool add_batches(const std::map<Offset, Pending>& acknowledgements, std::vector<Batch>& batches) {
    bool renews = false;
    for (const auto& [offset, pending] : acknowledgements) {
        const auto type = static_cast<std::int8_t>(pending.type);
        const bool continues = !batches.empty() && batches.back().last_offset + 1 == offset &&
                               batches.back().acknowledge_types[0] == type;
        if (!continues) batches.push_back({offset, offset, {type}});
        batches.back().last_offset = offset;
        renews = renews || pending.type == AcknowledgeType::renew;
    }
    return renews;
}

// A broker returns UNKNOWN_SERVER_ERROR until the state of a partition exists.
bool passes_in_share_group(const ClientError& error) {
    return is_retriable(error) || error.code == WireError::unknown_server_error ||
           error.code == WireError::share_session_not_found ||
           error.code == WireError::invalid_share_session_epoch ||
           error.code == WireError::share_session_limit_reached;
}

}  // namespace

ShareConsumer::ShareConsumer(const runtime::Runtime& runtime,
                             const ClusterConfig& cluster,
                             ShareConfig config)
    : config_(std::move(config)),
      cluster_(runtime, cluster),
      metadata_(runtime, cluster),
      link_(metadata_, config_.group_id) {
    member_id_ = runtime.random.draw_uuid("member id", config_.group_id).text();
    for (const std::string& topic : config_.topics) {
        cluster_.watch(topic);
        metadata_.watch(topic);
    }
}

void ShareConsumer::poll(std::size_t count_max, Duration wait, ClientDone<Records> done) {
    CHECK(!polling_);
    poll_count_max_ = count_max;
    poll_deadline_ = now() + wait;
    polling_ = std::move(done);
    advance_soon();
}

void ShareConsumer::acknowledge(const SharedRecord& record,
                                AcknowledgeType type,
                                ClientDone<void> done) {
    Session& session = sessions_.at(record.broker);
    const auto& [name, index] = record.record.partition;
    const TopicView* const topic = metadata_.view().find_topic(name);
    if (topic != nullptr && session.number == record.session) {
        session.unsent[{topic->id, index}][record.record.offset] = {type, std::move(done)};
        return advance_soon();
    }
    if (!done) return;
    cluster_.runtime().executor.post(gate_.wrap([done = std::move(done)]() mutable {
        done(Unexpected{refused(WireError::invalid_record_state, "the session has ended")});
    }));
}

void ShareConsumer::close(UniqueFunction<void()> done) {
    is_closing_ = true;
    closing_ = std::move(done);
    heartbeat_at_ = now();
    advance_soon();
}

// ------------------------------------------------------------------------------------ the next
// step

void ShareConsumer::advance_soon() {
    timer_ = cluster_.runtime().executor.at(now(), [this] { advance(); });
}

void ShareConsumer::advance() {
    std::map<NodeId, std::set<PartitionKey>> wanted;
    for (const auto& [id, index] : assigned_) {
        const TopicView* const topic = metadata_.view().find_topic(id);
        const auto leader =
            topic == nullptr ? std::nullopt : metadata_.view().leader_of({topic->name, index});
        if (leader && cluster_.view().find_broker(*leader) != nullptr) {
            wanted[*leader].insert({id, index});
            sessions_.try_emplace(*leader);
        } else {
            refresh_metadata();
        }
    }
    Instant wake_at = polling_ ? std::min(poll_deadline_, now() + cluster_.config().retry_backoff)
                               : Instant::never();
    bool has_sessions = false;
    for (auto& [broker, session] : sessions_) {
        if (!wanted.contains(broker)) session.storage_error.reset();
        const bool has_news = !session.unsent.empty() || (is_closing_ && session.epoch > 0);
        if (!session.is_waiting && has_news) send_acknowledgements(broker);
        has_sessions = has_sessions || session.is_waiting;
    }
    if (polling_ && !is_closing_ && received_.empty() && now() < poll_deadline_) fetch_from(wanted);
    if (!is_beating_ && now() >= heartbeat_at_ && !(is_closing_ && has_sessions)) heartbeat();
    if (!is_beating_ && !is_closing_) wake_at = std::min(wake_at, heartbeat_at_);
    if (wake_at != Instant::never())
        timer_ = cluster_.runtime().executor.at(wake_at, [this] { advance(); });
    if (polling_ && (failure_ || !received_.empty() || now() >= poll_deadline_)) finish_poll();
}

// Divides the wanted records among the brokers. If there are fewer than brokers, these take turns,
// and only wait briefly.
void ShareConsumer::fetch_from(const std::map<NodeId, std::set<PartitionKey>>& wanted) {
    std::size_t left = poll_count_max_;
    for (const auto& [broker, session] : sessions_)
        left -= std::min(left, session.requested_count);
    Duration wait = config_.fetch_wait_max;
    auto next = wanted.upper_bound(last_fetched_);
    for (std::size_t i = 0; i < wanted.size() && left > 0; ++i, ++next) {
        if (next == wanted.end()) next = wanted.begin();
        const Session& session = sessions_.at(next->first);
        if (session.is_waiting || now() < session.not_before) continue;
        if (poll_count_max_ < wanted.size())
            wait = ++fetch_count_ <= wanted.size() ? Duration() : std::min(wait, share_turn_wait);
        const std::size_t count = std::clamp<std::size_t>(poll_count_max_ / wanted.size(), 1, left);
        left -= count;
        last_fetched_ = next->first;
        fetch(next->first, next->second, count, wait);
    }
}

void ShareConsumer::finish_poll() {
    ClientDone<Records> done = std::exchange(polling_, {});
    if (failure_) return done(Unexpected{*std::exchange(failure_, std::nullopt)});
    Records records;
    for (; !received_.empty() && records.size() < poll_count_max_; received_.pop_front())
        records.push_back(std::move(received_.front()));
    done(std::move(records));
}

// ----------------------------------------------------------------------------------------- the
// group

void ShareConsumer::heartbeat() {
    protocol::ShareGroupHeartbeatRequest request{
        config_.group_id,
        member_id_,
        is_closing_ ? leaving_member_epoch : member_epoch_};
    if (member_epoch_ == 0 || heartbeat_error_) request.subscribed_topic_names = config_.topics;
    is_beating_ = true;
    link_.send(std::move(request),
               {.timeout = cluster_.config().request_timeout},
               gate_.wrap([this, leaves = is_closing_](const auto& response) {
                   if (leaves) return std::exchange(closing_, {})();
                   take_heartbeat(response);
               }));
}

void ShareConsumer::take_heartbeat(
    const Expected<protocol::ShareGroupHeartbeatResponse, ClientError>& response) {
    is_beating_ = false;
    advance_soon();
    const Duration backoff = cluster_.config().retry_backoff;
    if (const auto checked = link_.check(response); !checked) {
        const WireError code = checked.error().code;
        const bool is_expelled = member_epoch_ > 0 && (code == WireError::unknown_member_id ||
                                                       code == WireError::fenced_member_epoch ||
                                                       code == WireError::group_id_not_found);
        if (is_expelled) member_epoch_ = 0;
        if (!is_expelled && !is_retriable(checked.error())) failure_ = checked.error();
        heartbeat_error_ = checked.error();
        if (!is_closing_) heartbeat_at_ = now() + backoff;
        return refresh_metadata();
    }
    heartbeat_error_.reset();
    member_epoch_ = response->member_epoch;
    if (!is_closing_)
        heartbeat_at_ =
            now() + std::max(Duration::milliseconds(response->heartbeat_interval_ms), backoff);
    if (!response->assignment) return;
    assigned_.clear();
    for (const auto& [topic, indexes] : response->assignment->topic_partitions) {
        for (const PartitionIndex index : indexes)
            assigned_.insert({topic, index});
    }
}

void ShareConsumer::refresh_metadata() {
    if (now() < refresh_at_) return;
    refresh_at_ = now() + cluster_.config().retry_backoff;
    const auto go_on = [this](const auto& /*refreshed*/) { advance_soon(); };
    metadata_.refresh(gate_.wrap(go_on));
    cluster_.refresh(gate_.wrap(go_on));
}

// ------------------------------------------------------------------------------------------
// sessions

void ShareConsumer::fetch(NodeId broker,
                          const std::set<PartitionKey>& wanted,
                          std::size_t count,
                          Duration wait) {
    Session& session = sessions_.at(broker);
    session.requested_count = count;
    const auto count_max = static_cast<std::int32_t>(std::min<std::size_t>(count, INT32_MAX));
    ShareFetchRequest request{.max_wait_ms = static_cast<std::int32_t>(wait.milliseconds()),
                              .min_bytes = 1,
                              .max_bytes = share_fetch_bytes_max,
                              .max_records = count_max,
                              .batch_size = count_max,
                              .share_acquire_mode = 1};
    for (const PartitionKey& partition : wanted) {
        if (session.partitions.erase(partition) == 0) entry_in(request, partition);
    }
    for (const auto& [topic, index] : std::exchange(session.partitions, wanted))
        request.forgotten_topics_data.push_back({topic, {index}});
    send(broker, std::move(request));
}

// They have their own request, so that they do not wait for records.
void ShareConsumer::send_acknowledgements(NodeId broker) {
    Session& session = sessions_.at(broker);
    ShareAcknowledgeRequest request;
    session.sent = std::exchange(session.unsent, {});
    for (const auto& [partition, acknowledgements] : session.sent)
        request.is_renew_ack |=
            add_batches(acknowledgements, entry_in(request, partition).acknowledgement_batches);
    if (is_closing_) session.epoch = last_session_epoch;
    send(broker, std::move(request));
}

template <typename Request>
void ShareConsumer::send(NodeId broker, Request request) {
    Session& session = sessions_.at(broker);
    request.group_id = config_.group_id;
    request.member_id = member_id_;
    request.share_session_epoch = session.epoch;
    session.is_waiting = true;
    const rpc::SendOptions options{
        .timeout = cluster_.config().request_timeout + config_.fetch_wait_max,
        .version_min = protocol::Version(2)};
    cluster_.send<typename Request::Response>(
        broker,
        std::move(request),
        options,
        gate_.wrap([this, broker, &session](const auto& answer) {
            session.is_waiting = false;
            session.requested_count = 0;
            advance_soon();
            if (!answer) return end_session(broker, from_rpc(answer.error()));
            const auto& response = answer->response;
            if (response.error_code != WireError::none)
                return end_session(
                    broker,
                    refused(response.error_code, response.error_message.value_or(link_.subject())));
            session.not_before = now() + Duration::milliseconds(response.throttle_time_ms);
            take(broker, response);
            while (!session.sent.empty())
                confirm(session,
                        PartitionKey(session.sent.begin()->first),
                        WireError::unknown_server_error);
            session.epoch = session.epoch == INT32_MAX ? 1 : session.epoch + 1;
        }));
}

std::optional<ClientError> ShareConsumer::storage_error() const {
    for (const auto& [broker, session] : sessions_) {
        if (session.storage_error) return session.storage_error;
    }
    return std::nullopt;
}

void ShareConsumer::take(NodeId broker, const protocol::ShareFetchResponse& response) {
    sessions_.at(broker).storage_error.reset();
    for (const auto& [topic, partitions] : response.responses) {
        for (const auto& partition : partitions) {
            const TopicView* const known = metadata_.view().find_topic(topic);
            if (partition.error_code != WireError::none)
                note_error(
                    broker,
                    refused(partition.error_code, known == nullptr ? topic.text() : known->name));
            take_records(broker, topic, partition);
        }
    }
}

void ShareConsumer::take(NodeId broker, const protocol::ShareAcknowledgeResponse& response) {
    for (const auto& [topic, partitions] : response.responses) {
        for (const auto& partition : partitions)
            confirm(sessions_.at(broker), {topic, partition.partition_index}, partition.error_code);
    }
}

// Acquired offsets without a record are markers, or were removed by compaction.
void ShareConsumer::take_records(NodeId broker,
                                 const Uuid& topic,
                                 const protocol::ShareFetchResponse::Partition& fetched) {
    constexpr std::size_t gap_count_max = 100'000;
    const TopicView* const known = metadata_.view().find_topic(topic);
    if (known == nullptr || fetched.acquired_records.empty()) return;
    Session& session = sessions_.at(broker);
    std::deque<ConsumedRecord> records;
    FetchedBatches batches(fetched.records.flatten(), {});
    Offset position = fetched.acquired_records.front().first_offset;
    for (Expected<bool, ClientError> has_more = true; *has_more;) {
        has_more = batches.decode_next({known->name, fetched.partition_index},
                                       share_batch_bytes_max,
                                       position,
                                       records);
        if (!has_more) return note_error(broker, has_more.error());
    }
    fetch_count_ = 0;
    std::size_t gap_count = 0;
    for (const auto& [first, last, deliveries] : fetched.acquired_records) {
        for (Offset offset = first;
             offset <= last && offset < position && gap_count < gap_count_max;
             offset = offset + 1) {
            while (!records.empty() && records.front().offset < offset)
                records.pop_front();
            if (records.empty() || records.front().offset != offset) {
                session.unsent[{topic, fetched.partition_index}][offset] = {};
                ++gap_count;
                continue;
            }
            received_.push_back({std::move(records.front()), deliveries, broker, session.number});
        }
    }
}

void ShareConsumer::confirm(Session& session, const PartitionKey& partition, WireError error) {
    auto confirmed = session.sent.extract(partition);
    if (confirmed.empty()) return;
    for (auto& [offset, pending] : confirmed.mapped()) {
        if (!pending.done) continue;
        if (error == WireError::none) pending.done({});
        if (error != WireError::none)
            pending.done(Unexpected{refused(error, fmt::format("offset {}", offset))});
    }
}

// The broker releases the records of the session, at the latest when the next one begins.
void ShareConsumer::end_session(NodeId broker, const ClientError& why) {
    Session& session = sessions_.at(broker);
    Session ended = std::exchange(session, {.number = session.number + 1});
    std::erase_if(received_, [broker](const SharedRecord& one) { return one.broker == broker; });
    note_error(broker, why);
    for (Acknowledgements* all : {&ended.sent, &ended.unsent}) {
        for (auto& [partition, acknowledgements] : *all) {
            for (auto& [offset, pending] : acknowledgements)
                pending.done ? pending.done(Unexpected{why}) : void();
        }
    }
}

void ShareConsumer::note_error(NodeId broker, const ClientError& error) {
    if (error.code == WireError::share_session_not_found)
        trace::mark(cluster_.runtime().trace, trace::Mark::lost_share_session);
    if (error.code == WireError::kafka_storage_error) sessions_.at(broker).storage_error = error;
    if (!passes_in_share_group(error)) failure_ = error;
    sessions_.at(broker).not_before = now() + cluster_.config().retry_backoff;
    refresh_metadata();
}

}  // namespace glasslog::client
