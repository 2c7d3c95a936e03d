#include "core/replication/follower/replica_fetcher.hpp"

#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "core/replication/follower/received_batches.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/replication/partition/next_request.hpp"
#include "core/replication/tiered/remote_reads.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

using protocol::earliest_local_timestamp;
using protocol::earliest_timestamp;
using protocol::latest_tiered_timestamp;
using protocol::latest_timestamp;

using protocol::FetchResponse;

constexpr protocol::Version with_topic_ids{13};
constexpr std::size_t in_flight_count_max = 2;
constexpr Duration first_backoff = Duration::milliseconds(10);

// The partitions on other disks wait no longer than this for a write.
constexpr Duration write_wait_max = Duration::milliseconds(250);

Duration backoff(std::uint32_t failure_count, Duration longest) {
    const std::uint32_t doublings = std::min<std::uint32_t>(failure_count, 16);
    return std::min(first_backoff * (std::int64_t{1} << doublings), longest);
}

}  // namespace

ReplicaFetcher::ReplicaFetcher(const runtime::Runtime& runtime,
                               Peers peers,
                               const FetcherOptions& options,
                               FetcherServices services,
                               UniqueFunction<Replica*(const PartitionId&)> find)
    : runtime_(runtime),
      peers_(std::move(peers)),
      options_(options),
      services_(services),
      find_(std::move(find)) {
    rpc::ClientConfig config;
    config.client_id = fmt::format("broker-{}-fetcher-{}", peers_.self, runtime_.reactor);
    config.in_flight_count_max = in_flight_count_max + 1;
    config.reconnect_backoff = first_backoff;
    // A leader that falls silent during the handshake must not cost more time than one that falls
    // silent during a Fetch. The scenario `silent-during-handshake` checks it.
    config.connect_timeout = std::min(config.connect_timeout, options_.request_timeout);
    config.expected = {peers_.cluster_id, peers_.leader};
    client_ = std::make_unique<rpc::Client>(runtime_, peers_.endpoint, config);
}

ReplicaFetcher::~ReplicaFetcher() = default;

void ReplicaFetcher::update(const PartitionId& id) {
    partitions_.try_emplace(id);
    changed_.insert(id);
    pump_soon();
}

void ReplicaFetcher::remove(const PartitionId& id) {
    const auto at = partitions_.find(id);
    if (at == partitions_.end()) return;
    if (at->second.sent) forgotten_.insert(id);
    partitions_.erase(at);
    changed_.erase(id);
    pump_soon();
}

// ---------------------------------------------------------------------------------------- requests

void ReplicaFetcher::pump_soon() {
    if (std::exchange(is_pump_posted_, true)) return;
    runtime_.executor.post(gate_.wrap([this] {
        is_pump_posted_ = false;
        pump();
    }));
}

void ReplicaFetcher::wake_at(Instant when) {
    if (when >= wake_at_) return;
    wake_at_ = when;
    wake_timer_ = runtime_.executor.at(when, gate_.wrap([this] {
        wake_at_ = Instant::never();
        const Instant now = runtime_.clock.now();
        for (const auto& [id, followed] : partitions_) {
            if (followed.sent) continue;
            if (followed.not_before > now) {
                wake_at(followed.not_before);
            } else {
                changed_.insert(id);
            }
        }
        pump();
    }));
}

// Sends the next request when the last response is written. A second one is sent while the first
// waits at the leader, if there is something new to report.
void ReplicaFetcher::pump() {
    const Instant now = runtime_.clock.now();
    if (not_before_ > now) return wake_at(not_before_);
    if (writing_count_ > 0 || sent_.size() >= in_flight_count_max || is_idle()) return;
    const bool is_first = session_id_ == 0;
    if (is_first && !sent_.empty()) return;
    protocol::FetchRequest request;
    Sent sent{session_number_, {}};
    if (is_first) {
        for (auto& [id, followed] : partitions_) {
            followed.sent.reset();
            changed_.insert(id);
        }
        forgotten_.clear();
    }
    const bool has_changes = add_changes(request, sent);
    if (!has_changes && (!sent_.empty() || is_first)) return;
    send(std::move(request), std::move(sent));
}

// Returns where the replica continues, or nothing while it cannot fetch.
std::optional<ReplicaFetcher::Position> ReplicaFetcher::position_of(const PartitionId& id,
                                                                    const Followed& followed) {
    const Replica* const replica = find_(id);
    const State* const state = replica == nullptr ? nullptr : replica->state();
    if (state == nullptr || followed.is_busy || followed.not_before > runtime_.clock.now()) {
        return std::nullopt;
    }
    if (!may_fetch(*state) || state->leader_epoch <= followed.fenced) return std::nullopt;
    // A replica on a stalled disk must not return to the ISR, where commits would wait for it.
    if (replica->disk_refusal(DiskWriter::follower, 0)) return std::nullopt;
    // Nor must one that may give up the records which it would confirm (may_be_taken_back).
    if (replica->damage_state().is_withdrawn) return std::nullopt;
    const std::optional<Offset> log_start = replica->confirmed_log_start();
    if (!log_start) return std::nullopt;
    const Instant now = runtime_.clock.now();
    if (services_.throttle.free_at(now) > now && is_slowed(*replica)) {
        wake_at(services_.throttle.free_at(now));
        return std::nullopt;
    }
    return Position{next_request(*state), last_fetched_epoch(*state), *log_start};
}

// True if the partition is throttled, and this replica is not in sync.
bool ReplicaFetcher::is_slowed(const Replica& replica) const {
    return !is_member(replica.state()->isr, peers_.self) &&
           is_throttled(replica.settings().follower_throttled_replicas,
                        replica.id().index,
                        peers_.self);
}

// Adds the partitions whose position differs from what the leader knows. Returns false if there are
// no changes.
bool ReplicaFetcher::add_changes(protocol::FetchRequest& request, Sent& sent) {
    for (const PartitionId& id : std::exchange(changed_, {})) {
        Followed& followed = partitions_.at(id);
        const auto position = position_of(id, followed);
        if (position == followed.sent) continue;
        followed.sent = position;
        if (!position) {
            forgotten_.insert(id);
            continue;
        }
        forgotten_.erase(id);  // Kafka would first add the partition, and then remove it
        if (request.topics.empty() || request.topics.back().topic_id != id.topic) {
            request.topics.emplace_back();
            request.topics.back().topic_id = id.topic;
        }
        protocol::FetchRequest::Partition& wanted = request.topics.back().partitions.emplace_back();
        wanted.partition = id.index;
        wanted.current_leader_epoch = position->requested.epoch;
        wanted.fetch_offset = position->requested.offset;
        wanted.last_fetched_epoch = position->last_epoch;
        wanted.log_start_offset = position->log_start;
        wanted.partition_max_bytes = options_.partition_bytes_max;
        sent.positions.emplace(id, *position);
    }
    for (const PartitionId& id : std::exchange(forgotten_, {})) {
        auto& topics = request.forgotten_topics_data;
        if (topics.empty() || topics.back().topic_id != id.topic)
            topics.emplace_back().topic_id = id.topic;
        topics.back().partitions.push_back(id.index);
    }
    return !request.topics.empty() || !request.forgotten_topics_data.empty();
}

void ReplicaFetcher::send(protocol::FetchRequest request, Sent sent) {
    const bool is_first = session_id_ == 0;
    request.replica_state = {peers_.self, peers_.epoch};
    request.replica_id = peers_.self;
    request.rack_id = peers_.incarnation.text();  // see fetch_proof.hpp
    // The first response only opens the session, so that partitions can be added at any time.
    const Duration wait = is_first && !is_session_refused_ ? Duration() : options_.wait_max;
    request.max_wait_ms = static_cast<std::int32_t>(wait.milliseconds());
    request.min_bytes = options_.bytes_min;
    request.max_bytes = options_.response_bytes_max;
    request.session_id = session_id_;
    request.session_epoch = is_first ? 0 : session_epoch_;
    session_epoch_ = session_epoch_ == INT32_MAX ? 1 : session_epoch_ + 1;
    if (is_first) session_epoch_ = 1;
    sent_.push_back(std::move(sent));
    unanswered_since_ = std::min(unanswered_since_, runtime_.clock.now());
    client_->send<FetchResponse>(
        std::move(request),
        {.timeout = options_.request_timeout, .version_min = with_topic_ids},
        gate_.wrap([this](const Answer& answer) { answered(answer); }));
}

// --------------------------------------------------------------------------------------- responses

void ReplicaFetcher::answered(const Answer& answer) {
    const Sent sent = std::move(sent_.front());
    sent_.pop_front();
    if (answer) unanswered_since_ = sent_.empty() ? Instant::never() : runtime_.clock.now();
    // The response belongs to an abandoned session. It refers to positions that the new session has
    // replaced, and would be judged by the wrong ones.
    if (sent.session != session_number_) return pump_soon();
    if (!answer) return restart_session(backoff(failure_count_++, options_.backoff_max));
    const FetchResponse& response = answer->response;
    if (response.error_code != protocol::WireError::none) {
        const bool is_lost =
            response.error_code == protocol::WireError::fetch_session_id_not_found ||
            response.error_code == protocol::WireError::invalid_fetch_session_epoch;
        return restart_session(is_lost ? Duration()
                                       : backoff(failure_count_++, options_.backoff_max));
    }
    failure_count_ = 0;
    session_id_ = response.session_id;
    is_session_refused_ = session_id_ == 0;
    not_before_ = runtime_.clock.now() + forced_pause(runtime_, runtime::RarePath::slow_follower);

    // A response does not repeat the positions, and a later request may have changed them. So it is
    // judged by those that the leader knew when it answered. With the later ones, an outdated
    // response would pass for current, and could truncate the log by mistake. The property
    // `leader-candidate-complete` checks it.
    for (const auto& [id, position] : sent.positions) {
        const auto at = partitions_.find(id);
        if (at != partitions_.end()) at->second.confirmed = position;
    }
    for (const FetchResponse::Topic& topic : response.responses) {
        for (const FetchResponse::Partition& partition : topic.partitions)
            take({topic.topic_id, partition.partition_index}, partition);
    }
    pump_soon();
}

// After a lost connection the leader does not know any position.
void ReplicaFetcher::restart_session(Duration wait) {
    ++session_number_;
    session_id_ = 0;
    not_before_ = runtime_.clock.now() + wait;
    pump_soon();
}

void ReplicaFetcher::take(const PartitionId& id, const FetchResponse::Partition& answer) {
    using protocol::WireError;
    const auto at = partitions_.find(id);
    Replica* const replica = find_(id);
    if (at == partitions_.end() || replica == nullptr || replica->state() == nullptr) return;
    Followed& followed = at->second;
    if (!followed.confirmed || followed.is_busy) return;
    const Requested requested = followed.confirmed->requested;
    switch (answer.error_code) {
        case WireError::none:
            break;
        case WireError::offset_out_of_range:
            return ask_range(id, requested);
        case WireError::offset_moved_to_tiered_storage:
            return start_from_store(id, requested);
        case WireError::fenced_leader_epoch:
            // This replica has missed an election, and the leader refuses every Fetch of this epoch
            // (KIP-320). Waiting for the metadata with the new one only saves these requests.
            followed.fenced = requested.epoch;
            changed_.insert(id);
            return;
        default:
            return back_off(id, std::string(protocol::name(answer.error_code)));
    }
    if (answer.diverging_epoch.end_offset == no_offset) return replicate(id, *replica, answer);
    followed.failure_count = 0;
    changed_.insert(id);
    replica->diverged(
        {requested, {answer.diverging_epoch.epoch, answer.diverging_epoch.end_offset}});
}

void ReplicaFetcher::replicate(const PartitionId& id,
                               Replica& replica,
                               const FetchResponse::Partition& answer) {
    auto received =
        received_batches(answer.records.value_or(Payload()).flatten(), runtime_.clock.wall());
    if (!received) return reject(id, replica, received.error());
    Followed& followed = partitions_.at(id);
    Replicated response{.requested = followed.confirmed->requested,
                        .batches = std::move(received->facts),
                        .high_watermark = answer.high_watermark,
                        .log_start = answer.log_start_offset};
    if (const auto problem = complaint(*replica.state(), response)) {
        // A response to an earlier position is no fault of the leader.
        const bool is_current = response.requested == next_request(*replica.state());
        return is_current ? reject(id, replica, *problem) : back_off(id, *problem);
    }
    if (const auto problem = replica.disk_refusal(DiskWriter::follower, received->bytes.size())) {
        // The leader's log start may let retention make room.
        response.batches.clear();
        back_off(id, *problem);
        return replica.replicate(std::move(response), {}, [] {});
    }
    followed.failure_count = 0;
    followed.is_busy = true;
    if (writing_count_++ == 0) writing_.clear();
    writing_.push_back(id);
    if (is_slowed(replica)) services_.throttle.add(runtime_.clock.now(), received->bytes.size());
    replica.replicate(std::move(response),
                      received->bytes,
                      gate_.wrap([this, id, round = write_round_] { written(id, round); }));
    if (writing_count_ == 0 || write_timer_.is_armed()) return;
    write_timer_ = runtime_.executor.at(runtime_.clock.now() + write_wait_max,
                                        gate_.wrap([this] { stop_awaiting_writes(); }));
}

void ReplicaFetcher::reject(const PartitionId& id, const Replica& replica, const std::string& why) {
    if (partitions_.at(id).failure_count == 0) {
        trace::log(
            runtime_.trace,
            trace::LogLevel::error,
            "replication",
            fmt::format("rejecting records of {} from broker {}: {}; its disk or the network "
                        "may be damaged; retrying",
                        storage::partition_directory_name(replica.name()),
                        peers_.leader,
                        why));
    }
    back_off(id, why);
}

// The partitions that still write leave the session until they have finished.
void ReplicaFetcher::stop_awaiting_writes() {
    write_timer_.cancel();
    ++write_round_;
    writing_count_ = 0;
    for (const PartitionId& id : writing_) {
        if (partitions_.contains(id)) changed_.insert(id);
    }
    pump_soon();
}

void ReplicaFetcher::written(const PartitionId& id, std::uint64_t round) {
    if (round == write_round_ && --writing_count_ == 0) write_timer_.cancel();
    if (const auto at = partitions_.find(id); at != partitions_.end()) {
        at->second.is_busy = false;
        changed_.insert(id);
    }
    pump_soon();
}

// The leader does not have the requested offset: its log has ended earlier since an unclean
// election, or begins later.
void ReplicaFetcher::ask_range(const PartitionId& id, const Requested& requested) {
    partitions_.at(id).is_busy = true;
    changed_.insert(id);
    ask_offset(id, earliest_timestamp, [this, id, requested](Listed start) {
        ask_offset(id, latest_timestamp, [this, id, requested, start](Listed end) {
            if (!start || !end) return void(resume(id, "the range of the leader's log is unknown"));
            // Such a range changes nothing, so the same Fetch could be refused again at once.
            if (start->start <= requested.offset && requested.offset <= end->start)
                return void(resume(id, "the leader refuses an offset within its log"));
            if (Replica* const replica = resume(id, {}))
                replica->leader_range({requested, start->start, end->start});
        });
    });
}

// No old record is copied between brokers: the log restarts after a segment of the store.
void ReplicaFetcher::start_from_store(const PartitionId& id, const Requested& requested) {
    partitions_.at(id).is_busy = true;
    changed_.insert(id);
    ask_offset(id, earliest_local_timestamp, [this, id, requested](Listed local) {
        ask_offset(id, latest_tiered_timestamp, [this, id, requested, local](Listed copied) {
            if (!local || !copied) return void(resume(id, "the leader's tiers are unknown"));
            read_history(id, requested, {local->start, copied->start, copied->epoch});
        });
    });
}

void ReplicaFetcher::read_history(const PartitionId& id,
                                  const Requested& requested,
                                  const LeaderTiers& leader) {
    const Replica* const asking = find_(id);
    if (asking == nullptr || !asking->settings().is_tiered)
        return void(resume(id, "the topic is not tiered on this broker yet"));
    auto restart = [this, id, requested](Expected<storage::History, IoError> history) {
        if (!history) return void(resume(id, history.error().text()));
        if (Replica* const replica = resume(id, {}))
            replica->start_from_store(requested, std::move(*history));
    };
    services_.remote.read_history(*asking, leader, gate_.wrap(std::move(restart)));
}

// Fetches a busy partition again; after a problem, later. Returns its replica if that is open.
Replica* ReplicaFetcher::resume(const PartitionId& id, const std::optional<std::string>& problem) {
    const auto at = partitions_.find(id);
    if (at == partitions_.end()) return nullptr;
    at->second.is_busy = false;
    changed_.insert(id);
    if (problem) {
        back_off(id, *problem);
        return nullptr;
    }
    pump_soon();
    Replica* const replica = find_(id);
    return replica != nullptr && replica->state() != nullptr ? replica : nullptr;
}

void ReplicaFetcher::ask_offset(const PartitionId& id,
                                std::int64_t timestamp,
                                UniqueFunction<void(Listed)> done) {
    const Replica* const replica = find_(id);
    if (replica == nullptr) return;
    protocol::ListOffsetsRequest request;
    request.replica_id = peers_.self;
    request.topics.push_back({.name = replica->name().topic, .partitions = {}});
    auto& wanted = request.topics.back().partitions.emplace_back();
    wanted.partition_index = id.index;
    wanted.timestamp = timestamp;
    wanted.current_leader_epoch = replica->leader_epoch();
    using Response = protocol::ListOffsetsResponse;
    client_->send<Response>(
        std::move(request),
        {.timeout = options_.request_timeout},
        gate_.wrap([done = std::move(done)](
                       const Expected<rpc::Answered<Response>, rpc::RpcError>& answer) mutable {
            const bool is_whole = answer && answer->response.topics.size() == 1 &&
                                  answer->response.topics.front().partitions.size() == 1;
            if (!is_whole) return done(std::nullopt);
            const auto& one = answer->response.topics.front().partitions.front();
            const bool is_known =
                one.error_code == protocol::WireError::none && one.offset >= Offset(0);
            done(is_known ? Listed({one.leader_epoch, one.offset}) : std::nullopt);
        }));
}

// Leaves the partition out of the requests for a while.
void ReplicaFetcher::back_off(const PartitionId& id, const std::string& why) {
    Followed& followed = partitions_.at(id);
    const Duration wait = backoff(followed.failure_count++, options_.backoff_max);
    followed.not_before = runtime_.clock.now() + wait;
    // The leader does not repeat a response, so the same position must be sent again.
    if (std::exchange(followed.sent, std::nullopt)) forgotten_.insert(id);
    changed_.insert(id);
    wake_at(followed.not_before);
    const Replica* const replica = find_(id);
    const bool is_worth_a_line = wait == options_.backoff_max || failure_count_ == 0;
    if (replica == nullptr || !is_worth_a_line || followed.failure_count % 8 != 7) return;
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "replication",
               fmt::format("cannot replicate {} from broker {}: {}; retrying",
                           storage::partition_directory_name(replica->name()),
                           peers_.leader,
                           why));
}

}  // namespace glasslog::replication
