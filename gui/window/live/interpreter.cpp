// The order of events, and the servers with their logs. interpreter_clients.cpp has the clients.

#include "gui/window/live/interpreter.hpp"

#include "core/trace/kinds/client.hpp"
#include "core/trace/kinds/metadata.hpp"
#include "core/trace/kinds/stage.hpp"
#include "gui/window/live/record_clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

// A node sends a block every 100 ms, and its feed and the source each add a turn.
constexpr Duration holding_time = Duration::milliseconds(350);

// A record can be fetched only once it is readable, which a failed follower delays for seconds.
constexpr Duration content_wait = Duration::milliseconds(1000);

constexpr std::size_t events_per_take = 1'000;
constexpr std::size_t held_events_max = 50'000;
constexpr std::size_t followed_partitions_max = 128;

bool is_internal_topic(const std::string* topic) {
    return topic != nullptr && topic->starts_with("__");
}

void keep_newest(auto& by_offset) {
    while (by_offset.size() > 4 * tiles_max)
        by_offset.erase(by_offset.begin());
}

}  // namespace

void Interpreter::add(std::vector<trace::Event> events) {
    std::ranges::move(events, std::back_inserter(incoming_));
}

std::int32_t Interpreter::partition_count(const std::string& topic) const {
    const auto created = created_partition_counts_.find(topic);
    std::int32_t count = created == created_partition_counts_.end() ? 0 : created->second;
    for (const auto& [text, log] : logs_) {
        if (log.name.topic == topic) count = std::max(count, log.name.partition.value() + 1);
    }
    return count;
}

Interpreter::Output Interpreter::take() {
    for (std::size_t i = 0; i < events_per_take && !incoming_.empty(); ++i) {
        trace::Event& event = incoming_.front();
        now_ = std::max(now_, event.time);
        if (event.kind.value() == kinds::NodeCrashed::kind.number) last_crash_ = event.time;
        held_.emplace(event.time, std::move(event));
        incoming_.pop_front();
    }
    for (std::size_t i = 0; i < 2 * events_per_take && !held_.empty(); ++i) {
        if (!is_due(held_.begin()->second)) break;
        interpret(std::move(held_.extract(held_.begin()).mapped()));
    }
    report_settled();
    remove_finished_cards();
    Output taken = std::exchange(output_, {});
    output_.time = taken.time;
    return taken;
}

// A crash is shown at once, since it is usually the effect of the user's switch.
bool Interpreter::is_due(const trace::Event& event) const {
    const Duration age = now_ - event.time;
    if (event.time <= last_crash_ || age >= content_wait || held_.size() > held_events_max)
        return true;
    if (age < holding_time) return false;
    const auto batch = trace::decode<kinds::BatchAppended>(event);
    if (!batch || batch->is_control) return true;
    const auto log = logs_.find(PartitionName{batch->topic, batch->partition}.text());
    if (log == logs_.end() || !log->second.is_followed || batch->last < log->second.end)
        return true;
    return log->second.contents.contains(batch->last);
}

void Interpreter::interpret(trace::Event event) {
    output_.time = std::max(output_.time, event.time);
    trace::AnyKind kind = trace::decode(event);
    if (is_internal_topic(kind.field<std::string>("topic"))) return;
    if (!servers_.contains(event.node) && !kind.is<kinds::NodeStarted>()) return;
    if (kind.field<std::int64_t>("connection") != nullptr) return see_network(event, kind);
    if (!see_node(event, kind) || !see_log(event, kind) || !see_group(kind)) return;
    event.time = output_.time;
    output_.events.push_back(event);
    if (const auto* const batch = kind.as<kinds::BatchAppended>()) see_batch(event, *batch);
}

// Without a feed, a broker that the controller has fenced is all that is known of a crash.
bool Interpreter::see_node(const trace::Event& event, const trace::AnyKind& kind) {
    if (const auto* const started = kind.as<kinds::NodeStarted>()) {
        const char letter = started->role == trace::NodeRole::controller ? 'c' : 'b';
        kinds::NodeStarted start = *started;
        start.name = fmt::format("{}{}", letter, event.node);
        servers_.try_emplace(event.node, Server{.start = start});
        set_up(event.node, true);
        return false;
    }
    if (kind.is<kinds::NodeCrashed>() || kind.is<kinds::NodeStopped>()) {
        set_up(event.node, false);
        return false;
    }
    const auto* const fencing = kind.as<kinds::BrokerFenced>();
    const auto server = fencing == nullptr ? servers_.end() : servers_.find(fencing->broker);
    if (server != servers_.end() && !server->second.has_feed)
        set_up(server->first, !fencing->is_fenced);
    return !kind.is<kinds::LogLine>();
}

void Interpreter::set_up(NodeId node, bool is_up) {
    Server& server = servers_.at(node);
    if (std::exchange(server.is_up, is_up) == is_up) return;
    if (is_up) return emit(node, server.start);
    server.has_feed = false;
    std::erase_if(connections_, [node](const auto& entry) { return entry.second.node == node; });
    emit(node, kinds::NodeCrashed{trace::CrashSort::process});
}

bool Interpreter::see_log(const trace::Event& event, const trace::AnyKind& kind) {
    if (const auto* const opened = kind.as<kinds::LogOpened>()) open_log(*opened);
    if (const auto* const changed = kind.as<kinds::LeaderChanged>()) {
        Log& log = logs_[PartitionName{changed->topic, changed->partition}.text()];
        log.name = {changed->topic, changed->partition};
        if (changed->leader_epoch < log.leader_epoch) return false;  // a poll can be outdated
        log.leader = changed->leader;
        log.leader_epoch = changed->leader_epoch;
    } else if (const auto* const moved = kind.as<kinds::HighWatermarkMoved>()) {
        Log* const log = find_log(moved->topic, moved->partition);
        if (log == nullptr || moved->to <= log->high_watermark) return true;
        log->earlier_watermark = std::exchange(log->high_watermark, moved->to);
        log->moved_by = event.cause;
        log->moved = event.time;
    } else if (const auto* const start = kind.as<kinds::LogStartMoved>()) {
        if (Log* const log = find_log(start->topic, start->partition)) log->start = start->to;
    } else if (const auto* const created = kind.as<kinds::TopicCreated>()) {
        created_partition_counts_[created->topic] = created->partitions;
    } else if (const auto* const deleted = kind.as<kinds::TopicDeleted>()) {
        created_partition_counts_.erase(deleted->topic);
        std::erase_if(logs_, [&](const auto& entry) {
            const Log& log = entry.second;
            if (log.name.topic != deleted->topic) return false;
            if (log.is_followed) output_.dropped.push_back(log.name);
            if (log.is_followed) --followed_count_;
            return true;
        });
    }
    return true;
}

void Interpreter::open_log(const kinds::LogOpened& opened) {
    Log& log = logs_[PartitionName{opened.topic, opened.partition}.text()];
    log.name = {opened.topic, opened.partition};
    log.start = std::max(log.start, opened.log_start);
    log.end = std::max(log.end, opened.log_end);
    if (log.is_followed || followed_count_ == followed_partitions_max) return;
    ++followed_count_;
    log.is_followed = true;
    log.first_end = log.end;
    output_.followed[log.name] = std::max(log.start, log.end - std::int64_t(tiles_max));
}

// Only the first replica that appends a batch counts. A new leader can use offsets again.
void Interpreter::see_batch(const trace::Event& event, const kinds::BatchAppended& batch) {
    Log* const log = find_log(batch.topic, batch.partition);
    if (log == nullptr) return;
    const bool is_of_new_leader =
        event.node == log->leader && batch.leader_epoch > log->appended_epoch;
    if (batch.last < log->end && !is_of_new_leader) return;
    log->end = batch.last + 1;
    log->appended_epoch = batch.leader_epoch;
    if (batch.is_control) return;

    const auto request = requests_.find(event.cause);
    const auto connection = request == requests_.end()
                                ? connections_.end()
                                : connections_.find(request->second.connection);
    const bool is_named = connection != connections_.end() && !connection->second.client.empty();
    const std::string producer = is_named ? connection->second.client : unknown_producer_name;
    kinds::ProduceAcked others{batch.topic, batch.partition, batch.base, batch.records};
    const Offset first = std::max(batch.base, log->end - std::int64_t(tiles_max));
    for (Offset offset = first; offset <= batch.last; ++offset) {
        const RecordId id{log->name, offset, batch.leader_epoch};
        const auto content = log->contents.extract(offset);
        if (store_own(*log, id, producer == user_name)) {
            --others.count;
            continue;
        }
        const std::string sender = card_for(producer, trace::NodeRole::producer) ? producer : "";
        if (content) store(*log, {id, content.mapped().key, content.mapped().value}, sender);
        if (!content) log->awaited[offset] = {batch.leader_epoch, sender};
    }
    keep_newest(log->awaited);
    if (others.count <= 0 || !cards_.contains(producer)) return;
    if (is_named) return request->second.batches.push_back(others);
    emit(cards_.at(producer).node, others);
}

// Until its response has arrived, a record of the user is known by its order in the partition.
bool Interpreter::store_own(const Log& log, const RecordId& id, bool is_from_user) {
    for (auto& [number, sent] : sent_) {
        if (sent.is_stored || sent.record.partition != log.name) continue;
        const bool has_offset = sent.result && sent.result->offset != no_offset;
        if (has_offset ? sent.result->offset != id.offset : !is_from_user) continue;
        sent.is_stored = true;
        store(log, {id, sent.record.key, sent.record.value}, sent.record.producer, number);
        return true;
    }
    return false;
}

void Interpreter::store(const Log& log,
                        const FetchedRecord& record,
                        const std::string& producer,
                        std::int64_t number) {
    emit(log.leader,
         kinds::RecordStored{.topic = log.name.topic,
                             .partition = log.name.partition,
                             .offset = record.id.offset,
                             .leader_epoch = record.id.epoch,
                             .key = record.key,
                             .value = record.value,
                             .producer = producer,
                             .number = number});
}

void Interpreter::learn(const FetchedRecord& record) {
    Log* const log = find_log(record.id.partition.topic, record.id.partition.partition);
    if (log == nullptr) return;
    const auto awaited = log->awaited.extract(record.id.offset);
    if (awaited && awaited.mapped().epoch >= record.id.epoch) {
        const RecordId id{log->name, record.id.offset, awaited.mapped().epoch};
        return store(*log, {id, record.key, record.value}, awaited.mapped().producer);
    }
    if (record.id.offset < log->first_end) return store(*log, record, {});
    log->contents[record.id.offset] = record;
    keep_newest(log->contents);
}

void Interpreter::offer(const OwnRecord& record) {
    OwnRecord shown = record;
    shown.key = tile_text(as_bytes(record.key));
    shown.value = tile_text(as_bytes(record.value));
    emit(cards_.at(record.producer).node,
         kinds::RecordOffered{record.partition.topic, record.number, shown.key, shown.value});
    sent_.emplace(record.number, Sent{.record = std::move(shown)});
}

void Interpreter::settle(const SendResult& result) {
    const auto sent = sent_.find(result.number);
    if (sent == sent_.end()) return;
    sent->second.result = result;
    sent->second.answered = now_;
}

// A response is faster than the trace, and must not be shown before its record is in the log.
void Interpreter::report_settled() {
    constexpr Duration trace_wait_max = Duration::seconds(3);
    std::erase_if(sent_, [&](const auto& entry) {
        const auto& [record, result, answered, is_stored] = entry.second;
        if (!result) return false;
        const Duration age = output_.time - answered;
        if (result->error == 0 && age < (is_stored ? holding_time / 2 : trace_wait_max))
            return false;
        const auto& [topic, index] = record.partition;
        emit(cards_.at(record.producer).node,
             kinds::RecordSettled{topic, index, record.number, result->offset, result->error});
        return true;
    });
}

Interpreter::Log* Interpreter::find_log(const std::string& topic, PartitionIndex partition) {
    const auto found = logs_.find(PartitionName{topic, partition}.text());
    return found == logs_.end() ? nullptr : &found->second;
}

}  // namespace glasslog::gui
