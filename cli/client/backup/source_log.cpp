#include "cli/client/backup/source_log.hpp"

#include "core/base/internal_topics.hpp"
#include "core/client/admin/survey.hpp"
#include "core/client/consumer/fetcher.hpp"
#include "core/protocol/messages/coordinator_log/offset_records.hpp"
#include "core/protocol/messages/transactions/list_transactions.hpp"

namespace glasslog::cli::backup {
namespace {

constexpr Duration window_pause = Duration::milliseconds(1);

struct Chunk {
    client::FetchedBatches batches;
    Offset last_stable_offset;
    bool is_compacted = false;
};

bool has_compacted_offsets(ByteView bytes, Offset next) {
    while (const auto batch = protocol::BatchView::read(bytes)) {
        if (batch->base_offset() > next || batch->record_count() <= batch->last_offset_delta())
            return true;
        next = batch->next_offset();
        bytes = bytes.subspan(batch->size());
    }
    return false;
}

Result<Chunk> fetch_chunk(Job& job, const Cursor& cursor, client::Isolation isolation) {
    const NodeId leader = TRY(job.leader_of(cursor.at));
    protocol::FetchRequest request{.max_wait_ms = 100,
                                   .min_bytes = 1,
                                   .isolation_level = isolation};
    request.topics = {
        {cursor.at.topic,
         cursor.topic_id,
         {{.partition = cursor.at.partition,
           .current_leader_epoch = job.cluster.view().find_partition(cursor.at)->leader_epoch,
           .fetch_offset = cursor.next,
           .last_fetched_epoch = cursor.epoch,
           .partition_max_bytes = 4 << 20}}}};
    const auto response = TRY(job.send(leader, request));
    const std::string place = fmt::format("{} at offset {}", cursor.at.text(), cursor.next);
    TRY(check_code(response.error_code, place));
    if (response.responses.empty() || response.responses[0].partitions.empty())
        TRY(check_code(WireError::throttling_quota_exceeded, place));
    const auto& found = response.responses[0].partitions[0];
    TRY(check_code(found.error_code, place));
    if (found.diverging_epoch.end_offset != no_offset) return truncated_log(cursor.at);
    const Bytes bytes = found.records.value_or(Payload()).flatten();
    Chunk chunk{
        {bytes,
         found.aborted_transactions.value_or(std::vector<client::FetchedBatches::Aborted>())},
        found.last_stable_offset,
        has_compacted_offsets(bytes.view(), cursor.next)};
    if (chunk.batches.next_offset() > cursor.next) return chunk;
    if (found.last_stable_offset > cursor.next || found.high_watermark <= cursor.next)
        TRY(check_code(WireError::request_timed_out, place));
    // To stop here would lose the committed records that follow the open transaction.
    return Unexpected{
        Failure(client::refused(WireError::request_timed_out, "a transaction is open in " + place),
                "allow more time with --wait MS, or abort it; see: glasslog txn list")};
}

Result<> deliver_chunk(Chunk& chunk, Cursor& cursor, Offset end, const BatchSink& sink) {
    while (cursor.next < end) {
        const auto batch = chunk.batches.peek();
        std::deque<client::ConsumedRecord> records;
        if (!TRY(chunk.batches.decode_next(cursor.at, batch_bytes_max, cursor.next, records)))
            break;
        const auto facts = log::read_facts(batch->bytes());
        if (!facts) return check_code(WireError::invalid_record, cursor.at.text());
        cursor.epoch = facts->leader_epoch;
        TRY(sink(*facts, records));
    }
    return {};
}

// Keys and values of __consumer_offsets begin with a type or a version.
std::optional<std::int16_t> prefix_in(const std::optional<Bytes>& bytes) {
    if (!bytes || bytes->size() < 2) return std::nullopt;
    return load_be<std::int16_t>(bytes->data());
}

template <typename Message>
Result<Message> after_prefix(const Bytes& bytes, std::int16_t version) {
    const protocol::Version known(
        std::clamp(version, Message::versions.first, Message::versions.last));
    auto decoded = protocol::decode_prefix<Message>(bytes.slice(2, bytes.size() - 2), known);
    if (decoded) return std::move(decoded->message);
    return Unexpected{fmt::format("cannot read a record of {}", offsets_topic)};
}

Result<std::vector<OffsetChange>> offset_changes_in(
    const std::deque<client::ConsumedRecord>& records) {
    using protocol::OffsetCommitKey;
    std::vector<OffsetChange> changes;
    for (const client::ConsumedRecord& record : records) {
        const auto type = prefix_in(record.key);
        if (type != OffsetCommitKey::key && type != protocol::LegacyOffsetCommitKey::key) continue;
        const auto key = TRY(after_prefix<OffsetCommitKey>(*record.key, 0));
        changes.push_back({key.group, {key.topic, key.partition}, std::nullopt});
        if (const auto version = prefix_in(record.value)) {
            const auto value =
                TRY(after_prefix<protocol::OffsetCommitValue>(*record.value, *version));
            changes.back().offset = value.offset;
        }
    }
    return changes;
}

// Admin would refresh the metadata first, and the longer a window is, the fewer producers rest.
Result<LogOffsets> high_watermarks(Job& job, const std::set<TopicPartition>& partitions) {
    client::Survey survey(job.cluster);
    survey.ask_ends(partitions);
    TRY(job.session.wait<void>([&](auto done) { survey.wait([done]() mutable { done({}); }); }));
    client::SurveyResult result = survey.take();
    if (result.error) return Unexpected{*result.error};
    for (const TopicPartition& at : partitions) {
        if (!result.ends.contains(at)) TRY(check_code(WireError::leader_not_available, at.text()));
    }
    return std::move(result.ends);
}

Result<Window> open_window(Job& job, const std::set<TopicPartition>& partitions) {
    Window window{TRY(high_watermarks(job, partitions))};
    const protocol::ListTransactionsRequest request{.state_filters = {"Ongoing"}};
    const auto brokers = job.cluster.view().brokers();
    for (const auto& [node, endpoint] : brokers) {
        // Without an answer, a producer still rests between two transactions.
        const auto listed = job.send(node, request);
        if (!listed) continue;
        for (const auto& one : listed->transaction_states)
            window.ongoing.insert(one.producer_id);
    }
    window.after = TRY(high_watermarks(job, partitions));
    return window;
}

Result<> show_tail(Job& job, Cursor& tail, Offset end, Cut& cut) {
    if (end < tail.next) return truncated_log(tail.at);
    return read_tail(job, tail, end, [&](const auto& batch, const auto& records) -> Result<> {
        std::vector<OffsetChange> changes;
        if (tail.at.topic == offsets_topic) changes = TRY(offset_changes_in(records));
        cut.see(tail.at, batch, changes);
        return {};
    });
}

}  // namespace

Unexpected<std::string> truncated_log(const TopicPartition& at) {
    return {at.text() + " has lost its newest records; back up again"};
}

Result<> read_stable(Job& job, Cursor& cursor, Offset& end, const BatchSink& sink) {
    while (cursor.next < end) {
        job.progress(fmt::format("saving {}: offset {} of {}", cursor.at.text(), cursor.next, end));
        Chunk chunk = TRY(job.persist(
            [&] { return fetch_chunk(job, cursor, client::Isolation::read_committed); }));
        // Suppose that the end is 10, and that compaction replaces offset 3 by offset 12 before we
        // read it. Without a later end, the backup would have no value for that key.
        if (chunk.is_compacted) end = std::max(end, chunk.last_stable_offset);
        TRY(deliver_chunk(chunk, cursor, end, sink));
    }
    return {};
}

Result<> read_tail(Job& job, Cursor& cursor, Offset end, const BatchSink& sink) {
    while (cursor.next < end) {
        auto chunk = job.persist(
            [&] { return fetch_chunk(job, cursor, client::Isolation::read_uncommitted); });
        if (chunk ? chunk->is_compacted : has_code(chunk, WireError::offset_out_of_range)) {
            return check_code(WireError::request_timed_out,
                              "the newest records of " + cursor.at.text() + " are being removed");
        }
        if (!chunk) return Unexpected{chunk.error()};
        TRY(deliver_chunk(*chunk, cursor, end, sink));
    }
    return {};
}

Result<LogOffsets> find_cut(Job& job, std::vector<Cursor> tails, Duration wait, Cut& cut) {
    std::set<TopicPartition> partitions;
    for (const Cursor& tail : tails)
        partitions.insert(tail.at);
    const Instant deadline = job.session.runtime().clock.now() + wait;
    for (;;) {
        Window window = TRY(job.persist([&] { return open_window(job, partitions); }));
        for (Cursor& tail : tails)
            TRY(show_tail(job, tail, window.after.at(tail.at), cut));
        const std::set<ProducerId> lagging = cut.settle(window);
        if (lagging.empty()) return std::move(window.after);
        const std::string what =
            fmt::format("no moment between two transactions of producer {}", *lagging.begin());
        if (job.session.runtime().clock.now() >= deadline) {
            return Unexpected{
                what + "; allow more time with --wait MS, or stop it; see: glasslog txn list"};
        }
        job.progress("waiting: " + what);
        job.session.pause(window_pause);
    }
}

}  // namespace glasslog::cli::backup
