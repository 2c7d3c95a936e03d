#include "core/client/consumer/fetcher.hpp"

#include "core/base/overloaded.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "core/trace/event.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace glasslog::client {
namespace {

// Per partition: one that poll() reads, and one that is fetched meanwhile.
constexpr std::size_t chunks_max = 2;

constexpr std::size_t bookmarks_max = 8;  // per partition
constexpr std::size_t epochs_max = 64;    // per partition

// Stands for the epoch of an offset that any leader may have committed. Every leader seems older.
constexpr LeaderEpoch unknown_epoch{INT32_MAX};

std::int64_t timestamp_of(const StartAt& start) {
    return std::visit(overloaded{[](Offset) { return protocol::latest_timestamp; },
                                 [](Earliest) { return protocol::earliest_timestamp; },
                                 [](Latest) { return protocol::latest_timestamp; },
                                 [](WallTime time) { return time.milliseconds(); }},
                      start);
}

}  // namespace

Consumer::Fetcher::Fetcher(const runtime::Runtime& runtime,
                           const ClusterConfig& cluster,
                           const ConsumerConfig& config)
    : runtime_(runtime), config_(config), cluster_(runtime, cluster) {}

// --- positions ----------------------------------------------------------------------------------

void Consumer::Fetcher::assign(std::vector<Assignment> assignments) {
    positions_.clear();
    for (const Assignment& assignment : assignments)
        add(assignment);
}

void Consumer::Fetcher::add(const Assignment& assignment, const Uuid& topic_id) {
    cluster_.watch(assignment.partition.topic);
    Position& added = positions_[assignment.partition];
    start_at(added, assignment.start);
    if (assignment.leader_epoch != no_leader_epoch)
        added.consumed_epoch = added.fetched_epoch = assignment.leader_epoch;
    claim(added, assignment.leader_epoch);
    added.topic_id = topic_id;
    added.is_read_by_id = !topic_id.is_zero();
    // The view may be older than the offset, and must not reset it before it has been refreshed.
    const bool is_known = cluster_.view().find_topic(assignment.partition.topic) != nullptr;
    if (is_known && is_recreated(assignment.partition, added)) {
        again_later(added);
        want_metadata();
    }
    pump_soon();
}

void Consumer::Fetcher::remove(const TopicPartition& partition) {
    positions_.erase(partition);
}

void Consumer::Fetcher::seek(const TopicPartition& partition, StartAt start) {
    const auto found = positions_.find(partition);
    if (found == positions_.end()) return;
    start_at(found->second, start);
    pump_soon();
}

void Consumer::Fetcher::start_at(Position& position, const StartAt& start) {
    position = Position{};
    position.generation = ++last_generation_;
    if (const Offset* const offset = std::get_if<Offset>(&start)) {
        position.consumed = position.decoded = position.fetched = *offset;
        // A deposed leader may lack this offset, and a reset would then repeat or skip records.
        if (config_.out_of_range != OutOfRange::fail) position.fetched_epoch = unknown_epoch;
    } else {
        position.looking_for = start;
    }
}

std::optional<Offset> Consumer::Fetcher::position(const TopicPartition& partition) const {
    const auto found = positions_.find(partition);
    if (found == positions_.end() || found->second.looking_for.has_value()) return std::nullopt;
    // Until a leader responds, a bookmark may belong to a deleted topic. Nobody may commit it.
    const Position& own = found->second;
    if (std::ranges::count(own.bookmarks, own.topic_id, &Bookmark::topic_id) > 0)
        return std::nullopt;
    return own.consumed;
}

LeaderEpoch Consumer::Fetcher::leader_epoch(const TopicPartition& partition) const {
    const auto found = positions_.find(partition);
    return found == positions_.end() ? no_leader_epoch : found->second.consumed_epoch;
}

// The position can move to a new topic while the application still processes the deleted one.
Uuid Consumer::Fetcher::topic_id(const TopicPartition& partition, Offset offset) const {
    const auto found = positions_.find(partition);
    if (found == positions_.end()) return {};
    const Position& own = found->second;
    if (position(partition) != offset) return own.returned_topic_id;
    return own.is_read_by_id ? own.topic_id : Uuid();
}

std::optional<Offset> Consumer::Fetcher::high_watermark(const TopicPartition& partition) const {
    const auto found = positions_.find(partition);
    return found == positions_.end() ? std::nullopt : found->second.high_watermark;
}

std::optional<Offset> Consumer::Fetcher::last_stable_offset(const TopicPartition& partition) const {
    const auto found = positions_.find(partition);
    return found == positions_.end() ? std::nullopt : found->second.last_stable_offset;
}

std::optional<std::string> Consumer::Fetcher::outage() const {
    for (const auto& entry : positions_) {
        if (auto text = cluster_.outage_of(entry.first)) return text;
    }
    return std::nullopt;
}

std::optional<ClientError> Consumer::Fetcher::storage_error() const {
    for (const auto& [partition, position] : positions_) {
        if (position.last_fetch_error == protocol::WireError::kafka_storage_error)
            return refused(position.last_fetch_error, partition.text());
    }
    return std::nullopt;
}

Consumer::Fetcher::Position* Consumer::Fetcher::find(const Asked& asked) {
    const auto found = positions_.find(asked.partition);
    if (found == positions_.end() || found->second.generation != asked.generation) return nullptr;
    return &found->second;
}

// --- asking -------------------------------------------------------------------------------------

void Consumer::Fetcher::pump_soon() {
    if (is_pump_posted_) return;
    is_pump_posted_ = true;
    runtime_.executor.post(gate_.wrap([this] {
        is_pump_posted_ = false;
        pump();
    }));
}

bool Consumer::Fetcher::may_fetch(const Position& position) const {
    return !position.is_asked && position.chunks.size() < chunks_max;
}

bool Consumer::Fetcher::is_recreated(const TopicPartition& partition,
                                     const Position& position) const {
    const Uuid id = cluster_.view().find_topic(partition.topic)->id;
    return !id.is_zero() && !position.topic_id.is_zero() && id != position.topic_id;
}

// Topic ids have no order, so a broker with outdated metadata makes a deleted topic look like a new
// one. When the present id returns, the consumer continues where it has left that topic; a reset
// would repeat or skip its records. Offsets that were fetched by name may belong to either topic.
void Consumer::Fetcher::follow_topic(const TopicPartition& partition, Position& position) {
    const Uuid id = cluster_.view().find_topic(partition.topic)->id;
    if (id.is_zero() || id == position.topic_id) return;
    if (!position.chunks.empty() || !position.records.empty()) return;
    if (config_.out_of_range == OutOfRange::fail) return;
    std::deque<Bookmark>& bookmarks = position.bookmarks;
    if (std::exchange(position.is_read_by_id, false)) {
        if (bookmarks.size() == bookmarks_max) bookmarks.pop_front();
        bookmarks.push_back({position.topic_id, position.consumed, position.consumed_epoch});
    }
    const auto known = std::ranges::find(bookmarks, id, &Bookmark::topic_id);
    if (known == bookmarks.end()) return;
    position.looking_for.reset();
    position.refusal.reset();
    position.topic_id = id;
    position.consumed = position.decoded = position.fetched = known->offset;
    position.consumed_epoch = position.fetched_epoch = known->leader_epoch;
    position.epochs.clear();
    claim(position, known->leader_epoch);
}

void Consumer::Fetcher::pump() {
    const Instant now = runtime_.clock.now();
    std::map<NodeId, std::vector<Positions::iterator>> wanted;
    for (auto entry = positions_.begin(); entry != positions_.end(); ++entry) {
        Position& position = entry->second;
        if (!may_fetch(position)) continue;
        if (position.not_before > now) {
            wake_at(position.not_before);
            continue;
        }
        const std::optional<NodeId> leader = cluster_.view().leader_of(entry->first);
        position.asked_leader = leader;
        if (leader.has_value()) follow_topic(entry->first, position);
        if (!leader.has_value()) {
            again_later(position);
            want_metadata();
        } else if (position.looking_for.has_value()) {
            look_up(*leader, entry->first, position);
        } else if (is_recreated(entry->first, position)) {
            out_of_range(entry->first, position);
            pump_soon();
        } else if (!fetching_.contains(*leader)) {
            wanted[*leader].push_back(entry);
        } else if (!position.high_watermark.has_value()) {
            position.is_overdue = true;
        }
    }
    for (auto& [leader, partitions] : wanted) {
        // A broker fills its response in the order of the request. Source: KIP-74.
        std::ranges::stable_sort(partitions, std::greater{}, [](Positions::iterator entry) {
            return entry->second.passed_over_count;
        });
        const Instant until = cluster_.throttled_until(leader);
        until > now ? wake_at(until) : fetch(leader, partitions);
    }
    serve_poll();
}

void Consumer::Fetcher::again_later(Position& position) {
    position.not_before = runtime_.clock.now() + cluster_.config().retry_backoff;
    wake_at(position.not_before);
}

void Consumer::Fetcher::wake_at(Instant when) {
    if (when >= wake_at_) return;
    wake_at_ = when;
    wake_timer_ = runtime_.executor.at(when, gate_.wrap([this] {
        wake_at_ = Instant::never();
        pump();
    }));
}

void Consumer::Fetcher::want_metadata() {
    if (is_metadata_asked_) return;
    is_metadata_asked_ = true;
    cluster_.refresh(gate_.wrap([this](const Expected<void, ClientError>& result) {
        is_metadata_asked_ = false;
        // After a failure, the backoff of the partitions triggers the next refresh.
        if (!result) return;
        // Only a new leader ends a backoff: the old one would return its error again at once.
        for (auto& [partition, position] : positions_) {
            const std::optional<NodeId> leader = cluster_.view().leader_of(partition);
            if (leader.has_value() && leader != position.asked_leader && !position.is_asked)
                position.not_before = std::min(position.not_before, runtime_.clock.now());
        }
        pump_soon();
    }));
}

// --- where to begin -----------------------------------------------------------------------------

void Consumer::Fetcher::look_up(NodeId leader,
                                const TopicPartition& partition,
                                Position& position) {
    const LeaderEpoch epoch = cluster_.view().find_partition(partition)->leader_epoch;
    const Asked asked{partition, position.generation, leader, epoch};
    position.is_asked = true;
    // A leader that has restarted can be its own successor, with an earlier log start. It rejects
    // our epoch (KIP-320), so looked_up() learns of the change.
    list_offset(asked,
                timestamp_of(*position.looking_for),
                position.refusal ? epoch : no_leader_epoch,
                [this, asked](std::optional<Offset> offset) { looked_up(asked, offset); });
}

// `done` gets no offset if the request has failed.
void Consumer::Fetcher::list_offset(const Asked& asked,
                                    std::int64_t timestamp,
                                    LeaderEpoch current_epoch,
                                    UniqueFunction<void(std::optional<Offset>)> done) {
    protocol::ListOffsetsRequest request;
    request.replica_id = no_node;
    request.isolation_level = config_.isolation;
    request.timeout_ms =
        static_cast<std::int32_t>(cluster_.config().request_timeout.milliseconds());
    protocol::ListOffsetsRequest::Partition asked_for;
    asked_for.partition_index = asked.partition.partition;
    asked_for.timestamp = timestamp;
    asked_for.current_leader_epoch = current_epoch;
    request.topics.push_back({.name = asked.partition.topic, .partitions = {asked_for}});
    auto answered = [done = std::move(done)](const OffsetsAnswer& answer) mutable {
        const bool is_whole = answer && answer->response.topics.size() == 1 &&
                              answer->response.topics.front().partitions.size() == 1;
        if (!is_whole) return done(std::nullopt);
        const auto& found = answer->response.topics.front().partitions.front();
        if (found.error_code != protocol::WireError::none) return done(std::nullopt);
        done(found.offset);
    };
    cluster_.send<protocol::ListOffsetsResponse>(
        asked.leader,
        std::move(request),
        rpc::SendOptions{.timeout = cluster_.config().request_timeout},
        gate_.wrap(std::move(answered)));
}

void Consumer::Fetcher::looked_up(const Asked& asked, std::optional<Offset> found) {
    Position* const position = find(asked);
    if (position == nullptr) return;
    position->is_asked = false;
    if (!found) {
        again_later(*position);
        return want_metadata();
    }
    const Offset offset = *found;
    if (offset < Offset{0}) {  // no record has such a late timestamp: start at the end
        position->looking_for = Latest{};
        return pump_soon();
    }
    // Suppose that retention has passed our offset on one leader, and its successor still has the
    // older records. From its log start, we would read again what we have already returned.
    const std::optional<Refusal> refusal = std::exchange(position->refusal, std::nullopt);
    const bool is_successor =
        refusal && (refusal->leader != asked.leader || refusal->leader_epoch != asked.leader_epoch);
    const bool may_continue = is_successor && offset < refusal->offset;
    if (may_continue) position->topic_id = refusal->topic_id;
    position->looking_for.reset();
    position->consumed = position->decoded = position->fetched =
        may_continue ? refusal->offset : offset;
    pump_soon();
}

// --- fetching -----------------------------------------------------------------------------------

// After a seek, the Fetch in flight is useless, but holds the next one back. If both waited for
// fetch.min.bytes, records would take twice fetch.max.wait.ms. A processor that rewinds after an
// abort could then find its transactional id expired at every attempt.
void Consumer::Fetcher::fetch(NodeId leader, const std::vector<Positions::iterator>& partitions) {
    protocol::FetchRequest request;
    request.max_wait_ms = static_cast<std::int32_t>(config_.fetch_wait_max.milliseconds());
    request.isolation_level = config_.isolation;
    request.min_bytes = config_.fetch_bytes_min;
    request.max_bytes = config_.fetch_bytes_max;
    rpc::SendOptions options{.timeout = cluster_.config().request_timeout + config_.fetch_wait_max};
    std::vector<Asked> asked;
    for (const Positions::iterator& entry : partitions) {
        const auto& [partition, position] = *entry;
        const TopicView* const topic = cluster_.view().find_topic(partition.topic);
        const Uuid id = topic == nullptr ? Uuid{} : topic->id;
        if (id.is_zero()) options.version_max = protocol::Version{12};
        if (request.topics.empty() || request.topics.back().topic != partition.topic) {
            request.topics.push_back({.topic = partition.topic, .topic_id = id, .partitions = {}});
        }
        protocol::FetchRequest::Partition wanted;
        wanted.partition = partition.partition;
        wanted.fetch_offset = position.fetched;
        wanted.partition_max_bytes = config_.partition_fetch_bytes_max;
        const LeaderEpoch epoch = cluster_.view().find_partition(partition)->leader_epoch;
        if (config_.detects_truncation) wanted.current_leader_epoch = epoch;
        wanted.last_fetched_epoch = position.claimed_epoch;
        request.topics.back().partitions.push_back(wanted);
        asked.push_back({partition, position.generation, leader, epoch});
        entry->second.is_asked = true;
        entry->second.topic_id = id;
        if (std::exchange(entry->second.is_overdue, false))
            request.min_bytes = std::min(request.min_bytes, 1);
    }
    fetching_.insert(leader);
    ++counters_.fetch_count;
    cluster_.send<protocol::FetchResponse>(
        leader,
        std::move(request),
        options,
        gate_.wrap([this, leader, asked = std::move(asked)](const FetchAnswer& answer) {
            fetched(leader, asked, answer);
        }));
}

void Consumer::Fetcher::fetched(NodeId leader,
                                const std::vector<Asked>& asked,
                                const FetchAnswer& answer) {
    fetching_.erase(leader);
    std::map<TopicPartition, Asked> open;
    for (const Asked& one : asked) {
        if (Position* const position = find(one)) position->is_asked = false;
        open.emplace(one.partition, one);
    }
    if (answer) {
        cluster_.throttle(leader, Duration::milliseconds(answer->response.throttle_time_ms));
        for (const auto& topic : answer->response.responses)
            take_topic(topic, open);
    }
    // Partitions that are missing in the response are fetched again.
    for (const auto& [partition, one] : open) {
        if (Position* const position = find(one)) again_later(*position);
    }
    if (!open.empty()) want_metadata();
    pump_soon();
}

void Consumer::Fetcher::take_topic(const protocol::FetchResponse::Topic& topic,
                                   std::map<TopicPartition, Asked>& open) {
    const TopicView* const known =
        topic.topic_id.is_zero() ? nullptr : cluster_.view().find_topic(topic.topic_id);
    const std::string& name = known == nullptr ? topic.topic : known->name;
    for (const auto& partition : topic.partitions) {
        const auto one = open.find(TopicPartition{name, partition.partition_index});
        if (one == open.end()) continue;
        Position* const position = find(one->second);
        const bool has_topic = partition.error_code == protocol::WireError::none ||
                               partition.error_code == protocol::WireError::offset_out_of_range;
        if (position != nullptr && has_topic) {
            position->is_read_by_id = known != nullptr;
            std::erase_if(position->bookmarks,
                          [&](const Bookmark& old) { return old.topic_id == position->topic_id; });
        }
        take(one->second, partition);
        open.erase(one);
    }
}

void Consumer::Fetcher::take(const Asked& asked, const protocol::FetchResponse::Partition& answer) {
    using protocol::WireError;
    Position* const position = find(asked);
    if (position == nullptr) return;
    position->last_fetch_error = answer.error_code;
    if (answer.error_code == WireError::offset_out_of_range) {
        // The epoch of a batch is not that of the leader which has committed it. Suppose that A
        // appends offset 3 in epoch 0, B leads epoch 1 without it, and A commits it in epoch 2.
        // If B has not learnt that it is deposed, it refuses offset 4 with a later epoch than ours.
        if (asked.leader != position->fetched_from && position->fetched_epoch != no_leader_epoch)
            position->fetched_epoch = unknown_epoch;
        if (asked.leader_epoch < position->fetched_epoch) {
            confirm_leader(asked, *position);
            again_later(*position);
            return want_metadata();
        }
        const Refusal refusal{position->fetched,
                              asked.leader,
                              asked.leader_epoch,
                              position->topic_id};
        out_of_range(asked.partition, *position);
        if (position->looking_for.has_value()) position->refusal = refusal;
        return;
    }
    if (answer.error_code != WireError::none) {
        again_later(*position);
        const ClientError error = refused(answer.error_code, asked.partition.text());
        last_refusal_ = error;
        if (is_retriable(error)) return want_metadata();
        error_ = error;
        return;
    }
    if (answer.diverging_epoch.end_offset != no_offset)
        return rewind(asked.partition, *position, answer.diverging_epoch);
    // A position that was sought has no epoch, and this leader has just accepted it.
    if (position->claimed_epoch == no_leader_epoch) claim(*position, asked.leader_epoch);
    position->high_watermark = answer.high_watermark;
    position->last_stable_offset = answer.last_stable_offset;
    const bool is_empty = !answer.records.has_value() || answer.records->empty();
    const Offset end = config_.isolation == Isolation::read_committed ? answer.last_stable_offset
                                                                      : answer.high_watermark;
    const bool is_passed_over = is_empty && position->fetched < end;
    position->passed_over_count = is_passed_over ? position->passed_over_count + 1 : 0;
    if (is_empty) return;
    std::vector<FetchedBatches::Aborted> aborted;
    if (config_.isolation == Isolation::read_committed && answer.aborted_transactions)
        aborted = *answer.aborted_transactions;
    FetchedBatches chunk(answer.records->flatten(), std::move(aborted));
    counters_.received_bytes += answer.records->size();
    const std::optional<Offset> next = chunk.next_offset();
    if (!next.has_value() || *next <= position->fetched) {
        // A broker always returns at least one complete batch.
        error_ = ClientError{.cause = Cause::corrupt,
                             .detail = fmt::format("{} at offset {}: no complete batch in {} bytes",
                                                   asked.partition.text(),
                                                   position->fetched,
                                                   answer.records->size())};
        return again_later(*position);
    }
    position->fetched = *next;
    position->fetched_epoch = chunk.last_epoch();
    position->fetched_from = asked.leader;
    claim(*position, position->fetched_epoch);
    position->chunks.push_back(std::move(chunk));
}

void Consumer::Fetcher::claim(Position& position, LeaderEpoch epoch) const {
    if (!config_.detects_truncation) return;
    position.claimed_epoch = epoch;
    // A commit of the position then lets the next member of a group detect a truncation, too.
    if (position.consumed == position.fetched) position.consumed_epoch = epoch;
}

// Call this before a batch is decoded.
void Consumer::Fetcher::note_epoch(Position& position) const {
    if (!config_.detects_truncation) return;
    std::deque<EpochStart>& epochs = position.epochs;
    const auto batch = position.chunks.front().peek();
    if (!batch || (!epochs.empty() && epochs.back().epoch == batch->leader_epoch())) return;
    if (epochs.size() == epochs_max) epochs.pop_front();
    epochs.push_back({batch->leader_epoch(), position.decoded});
}

// `shared` is the leader's last epoch up to ours, with its end. Suppose that we have read epoch 1
// up to 30 and epoch 2 up to 100, and that the leader has epoch 1 up to 50, and then epoch 3. Its
// records from 30 on are new to us, although it names 50 (KIP-279).
void Consumer::Fetcher::rewind(const TopicPartition& partition,
                               Position& position,
                               const protocol::FetchResponse::EpochEndOffset& shared) {
    // Return the fetched records first; the next fetch gets the same answer.
    if (!position.chunks.empty() || !position.records.empty()) return again_later(position);
    Truncation lost{std::min(shared.end_offset, position.fetched), position.fetched};
    std::deque<EpochStart> kept = position.epochs;
    for (; !kept.empty() && (kept.back().epoch > shared.epoch || kept.back().start >= lost.first);
         kept.pop_back())
        lost.first = std::min(lost.first, kept.back().start);
    if (lost.first < lost.end && config_.out_of_range == OutOfRange::fail) {
        error_ = ClientError{.cause = Cause::out_of_range,
                             .code = protocol::WireError::offset_out_of_range,
                             .detail = fmt::format("{} at offset {}; the log was truncated to {}",
                                                   partition.text(),
                                                   lost.end,
                                                   lost.first)};
        return again_later(position);
    }
    if (lost.first < lost.end) counters_.last_truncations[partition] = lost;
    position.consumed = position.decoded = position.fetched = lost.first;
    position.fetched_epoch = kept.empty() ? shared.epoch : kept.back().epoch;
    position.epochs = std::move(kept);
    claim(position, position.fetched_epoch);
}

// A leader whose epoch is below that of our position may be deposed, and lack the latest
// records. But the epoch also seems too low if the metadata has no epochs, or if the offset was
// committed for a deleted topic of the same name. Then no later leader exists, and the consumer
// would wait for ever. So the next refusal counts if no broker knows of a later leader.
void Consumer::Fetcher::confirm_leader(const Asked& asked, Position& position) {
    if (std::exchange(position.is_confirming, true)) return;
    if (position.fetched_epoch == unknown_epoch) confirm_deletion(asked);
    auto done = [this, asked, doubted = position.fetched_epoch](bool is_confirmed) {
        Position* const found = find(asked);
        if (found == nullptr) return;
        found->is_confirming = false;
        // Records that have arrived meanwhile may be from a later leader.
        if (!is_confirmed || found->fetched_epoch != doubted) return;
        found->fetched_epoch = no_leader_epoch;
        // No leader has had this epoch, so it says nothing about the offset.
        if (found->claimed_epoch > asked.leader_epoch) claim(*found, no_leader_epoch);
    };
    cluster_.confirm({asked.partition, asked.leader, asked.leader_epoch},
                     gate_.wrap(std::move(done)));
}

// An offset below the leader's log start is deleted, so it does not show that the leader is behind.
// Its reset must not wait for other brokers, because this client may never reach one of them.
void Consumer::Fetcher::confirm_deletion(const Asked& asked) {
    auto done = [this, asked](std::optional<Offset> log_start) {
        Position* const found = find(asked);
        if (found != nullptr && found->fetched_epoch == unknown_epoch && log_start > found->fetched)
            found->fetched_epoch = no_leader_epoch;
    };
    list_offset(asked, protocol::earliest_timestamp, asked.leader_epoch, std::move(done));
}

void Consumer::Fetcher::out_of_range(const TopicPartition& partition, Position& position) {
    // Return the fetched records first; the next fetch meets the same error.
    if (!position.chunks.empty() || !position.records.empty()) return again_later(position);
    if (config_.out_of_range == OutOfRange::fail) {
        again_later(position);
        error_ = ClientError{
            .cause = Cause::out_of_range,
            .code = protocol::WireError::offset_out_of_range,
            .detail = fmt::format("{} at offset {}", partition.text(), position.fetched)};
        return;
    }
    ++counters_.reset_count;
    position.topic_id = {};
    position.is_read_by_id = false;
    position.consumed_epoch = position.fetched_epoch = position.claimed_epoch = no_leader_epoch;
    position.epochs.clear();
    if (config_.out_of_range == OutOfRange::latest) {
        position.looking_for = Latest{};
    } else {
        position.looking_for = Earliest{};
    }
}

// --- polling ------------------------------------------------------------------------------------

void Consumer::Fetcher::poll(std::size_t records_max,
                             Duration timeout,
                             ClientDone<std::vector<ConsumedRecord>> done) {
    CHECK(!poll_.has_value());
    CHECK(records_max > 0);
    poll_.emplace(Poll{records_max, std::move(done)});
    poll_timer_ = runtime_.executor.at(runtime_.clock.now() + timeout, gate_.wrap([this] {
        serve_poll();
        if (poll_.has_value()) finish_poll(std::vector<ConsumedRecord>{});
    }));
    pump_soon();
}

void Consumer::Fetcher::cancel_poll() {
    poll_timer_.cancel();
    poll_.reset();
}

void Consumer::Fetcher::serve_poll() {
    if (!poll_.has_value()) return;
    std::vector<ConsumedRecord> records;
    // Chunks with only markers and aborted records also make room for the next Fetch.
    const bool was_full = std::ranges::any_of(positions_, [](const auto& entry) {
        return entry.second.chunks.size() >= chunks_max;
    });
    const bool has_records = gather(records, poll_->records_max);
    if (has_records) {
        finish_poll(std::move(records));
        return pump_soon();
    }
    if (error_.has_value()) return finish_poll(Unexpected{*std::exchange(error_, std::nullopt)});
    if (was_full) pump_soon();
}

void Consumer::Fetcher::finish_poll(Expected<std::vector<ConsumedRecord>, ClientError> result) {
    poll_timer_.cancel();
    Poll poll = std::move(*poll_);
    poll_.reset();
    poll.done(std::move(result));
}

// Collects records, starting after the partition that was served last.
bool Consumer::Fetcher::gather(std::vector<ConsumedRecord>& records, std::size_t records_max) {
    const TopicPartition begin = last_served_;
    const auto drain_range = [&](Positions::iterator first, Positions::iterator last) {
        for (; first != last && records.size() < records_max; ++first) {
            const std::size_t before = records.size();
            drain(first->first, first->second, records, records_max);
            if (records.size() > before) last_served_ = first->first;
        }
    };
    const auto middle = positions_.upper_bound(begin);
    drain_range(middle, positions_.end());
    drain_range(positions_.begin(), middle);
    return !records.empty();
}

void Consumer::Fetcher::drain(const TopicPartition& partition,
                              Position& position,
                              std::vector<ConsumedRecord>& records,
                              std::size_t records_max) {
    const std::size_t before = records.size();
    const Offset start = position.consumed;
    while (records.size() < records_max) {
        if (!position.records.empty()) {
            position.consumed = position.records.front().offset + 1;
            records.push_back(std::move(position.records.front()));
            position.records.pop_front();
            continue;
        }
        position.consumed = std::max(position.consumed, position.decoded);
        if (position.chunks.empty()) break;
        note_epoch(position);
        const auto decoded = position.chunks.front().decode_next(partition,
                                                                 config_.batch_bytes_max,
                                                                 position.decoded,
                                                                 position.records);
        if (!decoded) {
            // Discard the fetched data and fetch it again: the damage may be in transit.
            error_ = decoded.error();
            position.records.clear();
            position.chunks.clear();
            position.fetched = position.decoded = position.consumed;
            std::erase_if(position.epochs,
                          [&](const EpochStart& one) { return one.start >= position.consumed; });
            if (!position.epochs.empty()) position.consumed_epoch = position.epochs.back().epoch;
            position.fetched_epoch = position.consumed_epoch;
            claim(position, position.consumed_epoch);
            position.generation = ++last_generation_;
            position.is_asked = position.is_confirming = false;
            again_later(position);
            break;
        }
        if (!*decoded) position.chunks.pop_front();
    }
    const std::size_t taken = records.size() - before;
    // Markers and aborted records move the position, too.
    if (taken == 0 && position.consumed == start) return;
    if (taken > 0) {
        position.consumed_epoch = records.back().leader_epoch;
        position.returned_topic_id = position.is_read_by_id ? position.topic_id : Uuid();
    }
    // Markers after the last record can be from a later leader.
    if (position.consumed == position.fetched && position.fetched_epoch != unknown_epoch)
        position.consumed_epoch = std::max(position.consumed_epoch, position.fetched_epoch);
    // With an earlier epoch, a commit would look like a truncation.
    if (!position.epochs.empty()) position.consumed_epoch = position.epochs.back().epoch;
    counters_.record_count += taken;
    trace::emit(runtime_.trace,
                trace::kinds::RecordConsumed{.topic = partition.topic,
                                             .partition = partition.partition,
                                             .from = taken > 0 ? records[before].offset : start,
                                             .count = static_cast<std::int64_t>(taken),
                                             .next = position.consumed});
}

}  // namespace glasslog::client
