#include "tests/core/storage/compaction/compaction_lab.hpp"

#include <algorithm>

namespace glasslog::storage::test {

using protocol::BatchView;

namespace {

struct Row {
    Offset offset;
    std::optional<std::string> key;
    std::optional<std::string> value;
    std::int64_t timestamp = 0;
    std::string headers;

    friend bool operator==(const Row&, const Row&) = default;
};

std::vector<Row> rows_of(const Bytes& bytes) {
    const BatchView batch = *BatchView::read(bytes.view());
    const auto section = protocol::RecordSection::open(batch, 1 << 20);
    const auto text = [](const std::optional<ByteView>& field) {
        return field ? std::optional(std::string(as_text(*field))) : std::nullopt;
    };
    std::vector<Row> rows;
    protocol::RecordIterator records = section->records();
    while (records.next()) {
        const protocol::RecordView& record = records.record();
        rows.push_back({batch.base_offset() + record.offset_delta,
                        text(record.key),
                        text(record.value),
                        batch.timestamp_of(record),
                        std::string(as_text(record.header_bytes))});
    }
    EXPECT_FALSE(records.error().has_value());
    return rows;
}

log::BatchFacts facts(const Bytes& batch) {
    return *log::read_facts(batch.view());
}

void apply(const Bytes& batch, Offset from, Table& table) {
    for (const Row& row : rows_of(batch)) {
        if (!row.key || row.offset < from) continue;
        table.erase(*row.key);
        if (row.value) table[*row.key] = *row.value;
    }
}

// The marker of the transaction that the batch `at` belongs to.
std::optional<log::BatchFacts> marker_of(const std::vector<Bytes>& batches, std::size_t at) {
    for (std::size_t i = at; i < batches.size(); ++i) {
        const log::BatchFacts later = facts(batches[i]);
        if (later.marker && later.producer_id == facts(batches[at]).producer_id) return later;
    }
    return std::nullopt;
}

LogConfig compacted_config() {
    LogConfig config;
    config.segment_bytes = 700;
    config.indexes.interval_bytes = 100;
    config.retention.deletes_by_time_and_size = false;
    return config;
}

}  // namespace

CompactionLab::CompactionLab(CompactionRule rule, std::uint64_t seed)
    : StorageLab(compacted_config(), seed) {
    request.now = WallTime::from_milliseconds(1'700'000'000'000);
    request.policy = {.delete_retention_ms = 1000, .dirty_ratio_min = 0};
    request.limits = {.map_bytes_max = 4096, .slice_bytes = 300};
    rules_.compaction = rule;
    reopen(Shutdown::clean);
}

void CompactionLab::reopen(Shutdown shutdown) {
    checkpoints.shutdown = shutdown;
    is_compacting_ = std::make_shared<bool>(false);
    const auto loaded = open(checkpoints, rules_);
    EXPECT_TRUE(!loaded || loaded->has_value()) << loaded->error().text();
}

void CompactionLab::write(const KeyedBatch& batch) {
    protocol::BatchOptions options;
    options.base_offset = end_;
    options.leader_epoch = epoch;
    options.compression = batch.codec;
    options.is_transactional = batch.producer >= first_transactional;
    options.is_control = batch.marker.has_value();
    if (batch.producer >= 0) {
        options.producer_id = ProducerId(batch.producer);
        options.producer_epoch = ProducerEpoch(batch.producer_epoch);
        std::int32_t& sequence = sequences_[{batch.producer, batch.producer_epoch}];
        if (!batch.marker) options.base_sequence = Sequence(sequence);
        sequence += static_cast<std::int32_t>(batch.words.size());
    }
    protocol::BatchBuilder builder(options);
    std::int64_t time = request.now.milliseconds();
    if (batch.marker) {
        const std::vector<std::uint8_t> key{0, 0, 0, static_cast<std::uint8_t>(*batch.marker)};
        const std::vector<std::uint8_t> value(6);
        builder.append({time, ByteView(key), ByteView(value), {}});
    }
    for (const std::string_view word : batch.words) {
        const std::size_t equals = word.find('=');
        const protocol::HeaderView header{word, std::nullopt};
        protocol::NewRecord record{time--, {}, {}, {&header, 1}};
        if (equals > 0) record.key = as_bytes(word.substr(0, equals));
        if (equals != std::string_view::npos) record.value = as_bytes(word.substr(equals + 1));
        builder.append(record);
    }
    written_.push_back(builder.build());
    end_ = facts(written_.back()).last_offset + 1;
    const auto all = facts_of(written_.back());
    const auto done = await<void>(
        [&](auto callback) { log().append({written_.back(), all}, std::move(callback)); });
    EXPECT_TRUE(done && *done);
}

void CompactionLab::roll() {
    const auto done = await<void>([&](auto callback) { log().roll(std::move(callback)); });
    EXPECT_TRUE(done && *done && sync());
    lab().run_until([&] { return log().recovery_point() >= end_; });
    checkpoints.recovery_point = log().recovery_point();
    log().recovery_point_saved(checkpoints.recovery_point);
}

void CompactionLab::truncate(Offset end) {
    const auto done = await<void>([&](auto then) { log().truncate_to(end, std::move(then)); });
    EXPECT_TRUE(done && *done);
    while (!written_.empty() && facts(written_.back()).last_offset >= end) {
        end_ = facts(written_.back()).base_offset;
        written_.pop_back();
        has_truncated_ = true;
    }
}

void CompactionLab::begin_compaction() {
    if (is_compacting()) return;
    *is_compacting_ = true;
    request.high_watermark = committed_end();
    log().compact(request, [this, flag = is_compacting_](const Expected<void, IoError>& outcome) {
        *flag = false;
        error = outcome ? std::nullopt : std::optional(outcome.error());
    });
}

void CompactionLab::compact() {
    begin_compaction();
    lab().run_until([&] { return !is_compacting() || lab().has_crashed(); });
}

Offset CompactionLab::committed_end() const {
    return high_watermark.value_or(end_);
}

Offset CompactionLab::stable_end() const {
    for (std::size_t i = 0; i < written_.size(); ++i) {
        const log::BatchFacts batch = facts(written_[i]);
        if (!batch.is_transactional) continue;
        const auto marker = marker_of(written_, i);
        if (!marker || marker->base_offset >= committed_end())
            return std::min(batch.base_offset, committed_end());
    }
    return committed_end();
}

std::vector<Bytes> CompactionLab::batches_from(Offset from) {
    const std::string all = read_all(from, 200);
    std::vector<Bytes> batches;
    ByteView rest = as_bytes(all);
    while (const auto batch = BatchView::read(rest)) {
        EXPECT_TRUE(batch->is_crc_right());
        batches.push_back(Bytes::copy_of(batch->bytes()));
        rest = rest.subspan(batch->size());
    }
    EXPECT_TRUE(rest.empty()) << as_text(rest);
    return batches;
}

std::string CompactionLab::text() {
    std::string all;
    for (const Bytes& batch : batches_from(log().log_start())) {
        const auto marker = facts(batch).marker;
        const std::vector<Row> rows = rows_of(batch);
        if (rows.empty()) all += fmt::format(" ({})", facts(batch).base_offset);
        for (const Row& row : rows) {
            std::string word = row.key.value_or("") + (row.value ? "=" + *row.value : "");
            if (marker) word = marker->kind == log::EndMarker::Kind::commit ? "commit" : "abort";
            all += fmt::format(" {}:{}", row.offset, word);
        }
    }
    return all.erase(0, 1);
}

void CompactionLab::consume(Offset& position, Table& table) {
    const Offset end = stable_end();
    const log::AbortedTransactions aborted = log().find_aborted({position, end}).found;
    for (const Bytes& bytes : batches_from(position)) {
        const log::BatchFacts batch = facts(bytes);
        if (batch.base_offset >= end) break;
        const bool is_aborted = std::ranges::any_of(aborted, [&](const auto& one) {
            return one.producer_id == batch.producer_id && one.first_offset <= batch.base_offset &&
                   batch.base_offset <= one.last_offset;
        });
        if (!is_aborted && !batch.is_control) apply(bytes, position, table);
    }
    position = std::max(position, end);
}

Table CompactionLab::expected_table() const {
    Table table;
    const Offset end = stable_end();
    for (std::size_t i = 0; i < written_.size() && facts(written_[i]).base_offset < end; ++i) {
        const log::BatchFacts batch = facts(written_[i]);
        const bool is_aborted = batch.is_transactional &&
                                marker_of(written_, i)->marker->kind == log::EndMarker::Kind::abort;
        if (!is_aborted && !batch.is_control) apply(written_[i], Offset(0), table);
    }
    return table;
}

std::string CompactionLab::changed_record(const std::vector<Bytes>& batches) const {
    std::map<Offset, Row> originals;
    for (const Bytes& batch : written_) {
        for (const Row& row : rows_of(batch))
            originals[row.offset] = row;
    }
    Offset previous(-1);
    for (const Bytes& batch : batches) {
        for (const Row& row : rows_of(batch)) {
            if (row != originals[row.offset] || row.offset <= std::exchange(previous, row.offset))
                return fmt::format("the record at {} has changed", row.offset);
        }
    }
    return "";
}

// A replica that copies the log must get the state of one that has copied every batch.
std::string CompactionLab::state_finding(const std::vector<Bytes>& batches) {
    const auto state_of = [](const std::vector<Bytes>& all) {
        log::ProducerState producers;
        log::EpochCache epochs;
        for (const Bytes& batch : all) {
            producers.apply(facts(batch));
            if (epochs.latest() != facts(batch).leader_epoch)
                epochs.assign(facts(batch).leader_epoch, facts(batch).base_offset);
        }
        return std::pair(producers, epochs);
    };
    const auto [producers, epochs] = state_of(written_);
    const auto [copied_producers, copied_epochs] = state_of(batches);
    if (copied_epochs != epochs || log().epochs() != epochs) return "the epochs have changed";
    for (const log::ProducerState* other : {&copied_producers, &log().producers()}) {
        if (other->first_open_transaction() != producers.first_open_transaction())
            return "another transaction is open";
        for (const auto& [id, producer] : producers.producers()) {
            if (producer.batches().empty() || has_truncated_) continue;
            const auto found = other->producers().find(id);
            const bool is_kept =
                found != other->producers().end() && !found->second.batches().empty() &&
                found->second.batches().back().last_offset == producer.batches().back().last_offset;
            if (!is_kept) return fmt::format("the last batch of producer {} is lost", id);
        }
    }
    return "";
}

std::string CompactionLab::finding() {
    if (log().failure()) return log().failure()->text();
    if (log().log_end() != end_) return fmt::format("the log ends at {}", log().log_end());
    const std::vector<Bytes> batches = batches_from(Offset(0));
    if (std::string found = changed_record(batches); !found.empty()) return found;
    if (std::string found = state_finding(batches); !found.empty()) return found;
    Offset position(0);
    Table table;
    consume(position, table);
    return table == expected_table() ? "" : "a reader from 0 has another table: " + text();
}

}  // namespace glasslog::storage::test
