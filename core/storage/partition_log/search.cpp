#include "core/storage/partition_log/search.hpp"

#include "core/base/check.hpp"
#include "core/protocol/batch/header_fields.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/storage/partition_log/state.hpp"
#include "core/storage/segment/batch_scan.hpp"
#include "core/trace/log.hpp"
#include "core/trace/marks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::storage {

using protocol::BatchFault;
using protocol::BatchView;

namespace {

constexpr std::size_t read_bytes_max = 8 << 20;   // per read, unless one batch is larger
constexpr std::size_t read_bytes_min = 16 << 10;  // at least this much per system call
constexpr std::size_t shortened_read_bytes_min = 64 << 10;
constexpr WallTime no_timestamp = WallTime::from_milliseconds(-1);

// Calls `visit` for each record of the batch at or after `from`, until it returns true.
template <typename F>
void visit_records(ByteView bytes, Offset from, F visit) {
    const auto batch = BatchView::read(bytes);
    if (!batch) return;
    const auto section = protocol::RecordSection::open(*batch, record_bytes_max);
    if (!section) return;
    protocol::RecordIterator records = section->records();
    while (records.next()) {
        const auto& record = records.record();
        const RecordPosition position{batch->base_offset() + record.offset_delta,
                                      WallTime::from_milliseconds(batch->timestamp_of(record)),
                                      batch->leader_epoch()};
        if (position.offset >= from && visit(position)) return;
    }
}

// Returns the largest timestamp of the batch's records at or after `from`, or -1 without such a
// record.
WallTime largest_timestamp(const ScannedBatch& batch, ByteView bytes, Offset from) {
    const bool is_empty = bytes.size() == protocol::batch_header_size;
    if (batch.facts.base_offset >= from && !is_empty) return batch.facts.max_timestamp;
    WallTime largest = no_timestamp;
    visit_records(bytes, from, [&](const RecordPosition& record) {
        largest = std::max(largest, record.timestamp);
        return false;
    });
    return largest;
}

// True if a reader that has reached the end of the file at `next` has missed records. If the seal
// is damaged, too, only recovery has noticed that the file is short. The missing records would pass
// for a gap, and a consumer would skip them.
bool has_lost_end(const Segment* segment, const std::map<Offset, Damage>& damages, Offset next) {
    const auto damage = segment == nullptr ? damages.end() : damages.find(segment->base);
    return damage != damages.end() && damage->second.extent == DamageExtent::batches &&
           next < segment->end && (!segment->is_compacted || damage->second.offset >= next);
}

}  // namespace

std::optional<RecordPosition> find_record(ByteView bytes, Offset from, WallTime timestamp) {
    std::optional<RecordPosition> found;
    visit_records(bytes, from, [&](const RecordPosition& record) {
        if (record.timestamp >= timestamp) found = record;
        return found.has_value();
    });
    return found;
}

// Reads batches from a segment's file, chunk after chunk until the first requested batch is
// complete. Its callbacks own it.
class PartitionLog::Search::Reader : public std::enable_shared_from_this<Reader> {
public:
    Reader(State& log, const ReadRequest& request, runtime::IoDone<ReadResult> done)
        : log_(log),
          request_(request),
          done_(std::move(done)),
          rewrite_count_(log.rewrite_count_),
          written_end_(log.written_end()) {}

    void start_at(Located located) {
        located_ = std::move(located);
        check_ = BatchCheck(located_.next);
        read();
    }

    // log_ may be used in callbacks: they all go through its gate.
    void start(std::size_t segment) {
        const Offset base = log_.segments_[segment].base;
        if (const auto position = log_.search_.hinted(base, request_.from)) {
            const Segment& found = log_.segments_[segment];
            const bool needs_index = found.is_compacted && segment + 1 < log_.segments_.size();
            if (found.file != nullptr && (found.index != nullptr || !needs_index)) {
                return start_at(
                    {base, found.file, *position, found.size_bytes, request_.from, found.index});
            }
        }
        log_.search_.locate(base,
                            {request_.from, std::nullopt},
                            [self = shared_from_this()](Expected<Located, IoError> located) {
                                if (!located) return self->fail(located.error());
                                self->start_at(std::move(*located));
                            });
    }

private:
    void read() {
        if (located_.position >= located_.end) return next_segment();
        const std::uint64_t left = located_.end - located_.position;
        const std::size_t asked =
            is_forced(log_.runtime_, runtime::RarePath::short_disk_read)
                ? 1
                : std::clamp(request_.max_bytes, read_bytes_min, read_bytes_max);
        wanted_ = std::min<std::uint64_t>(std::max(useful_part_of(asked), needed_), left);
        located_.file->read_at(
            located_.position,
            static_cast<std::size_t>(wanted_),
            log_.gate_.wrap([self = shared_from_this()](Expected<Bytes, IoError> bytes) {
                // IoCode::not_found would make a consumer reset its position.
                if (!bytes && bytes.error().code == IoCode::not_found)
                    return self->damaged(0, "the file is missing");
                if (!bytes) return self->fail(bytes.error());
                self->parse(std::move(*bytes));
            }));
    }

    // A batch that the chunk cuts is read in vain, which can be half of a large read. A batch that
    // begins more than an interval after an entry of the index has an entry itself, so none ends
    // between that point and the next entry. Where a restart or another interval has left out an
    // entry, the result is merely shorter.
    std::size_t useful_part_of(std::size_t asked) const {
        const std::uint64_t end = located_.position + asked;
        const Segment* const segment = log_.find_segment(located_.segment);
        if (asked < shortened_read_bytes_min || end >= located_.end || segment == nullptr)
            return asked;
        std::span<const OffsetIndexEntry> entries;
        if (segment->index != nullptr) entries = segment->index->offsets.entries();
        if (segment == &log_.segments_.back()) entries = log_.active_->offsets().entries();
        const auto position_of = [](OffsetIndexEntry one) {
            return static_cast<std::uint64_t>(one.position);
        };
        const auto next = std::ranges::upper_bound(entries, end, {}, position_of);
        if (next == entries.begin() || position_of(next[-1]) <= located_.position) return asked;
        const std::uint64_t useful_end =
            position_of(next[-1]) + log_.config_.indexes.interval_bytes;
        return static_cast<std::size_t>(std::min(end, useful_end) - located_.position);
    }

    void parse(Bytes chunk) {
        is_async_ = true;
        std::size_t at = 0;
        std::size_t first = 0;
        ReadResult result{.batches = {}, .first = no_offset, .next = request_.from};
        const Witnesses witnesses = log_.search_.witnesses_for(located_, check_);
        while (at < chunk.size()) {
            const auto batch = BatchView::read(chunk.view().subspan(at));
            if (!batch && batch.error() == BatchFault::incomplete) break;
            const bool is_first = result.first == no_offset;
            if (!is_first && (!batch || at - first + batch->size() > request_.max_bytes)) break;
            if (!batch) return damaged(at, name(batch.error()));
            // The batches before a damaged one are returned, and the next read reports it.
            const std::optional<std::string> fault = verify(*batch, at, witnesses);
            if (fault && is_first) return damaged(at, *fault);
            if (fault) break;
            if (batch->last_offset() >= request_.from) {
                const bool is_too_large =
                    batch->size() > request_.max_bytes && !request_.min_one_batch;
                if (batch->next_offset() > request_.upto || is_too_large)
                    return finish(chunk, first, at, result);
                if (is_first) first = at;
                if (is_first) result.first = batch->base_offset();
                result.next = batch->next_offset();
            }
            at += batch->size();
        }
        if (result.first != no_offset) return finish(chunk, first, at, result);
        if (chunk.size() == wanted_) return read_on(chunk, at);
        if (check_.next() < written_end_ && log_.checks_integrity())
            return damaged(at, "the file ends early");
        finish(chunk, first, at, result);
    }

    // Batches that are skipped are verified, too, because their headers decide what is skipped.
    std::optional<std::string> verify(const BatchView& batch,
                                      std::size_t at,
                                      const Witnesses& witnesses) {
        if (!log_.checks_integrity()) return std::nullopt;
        if (!batch.is_crc_right()) return "wrong checksum";
        return check_.accept(batch, located_.position + at, witnesses);
    }

    // No requested batch is complete yet. The incomplete one at the end of the chunk has its size
    // in its header.
    void read_on(const Bytes& chunk, std::size_t at) {
        located_.position += at;
        needed_ = protocol::batch_header_size;
        const ByteView rest = chunk.view().subspan(at);
        if (rest.size() >= protocol::batch_length_end) {
            const auto length = load_be<std::int32_t>(rest.data() + protocol::batch_length_at);
            needed_ = protocol::batch_length_end + static_cast<std::size_t>(std::max(length, 0));
        }
        if (located_.position + needed_ > located_.end && !rest.empty())
            return damaged(0, "the batch is longer than its segment");
        read();
    }

    // A segment may end below the base of the next one: the next batch is in a later segment.
    void next_segment() {
        const std::size_t next = log_.segment_after(located_.segment);
        const bool is_over =
            next >= log_.segments_.size() || log_.segments_[next].base >= request_.upto;
        if (is_over) return finish({}, 0, 0, {.batches = {}, .next = request_.from});
        if (has_lost_end(log_.find_segment(located_.segment), log_.damages_, check_.next()))
            return damaged(0, "the file ends early");
        needed_ = 0;
        start(next);
    }

    void finish(const Bytes& chunk, std::size_t begin, std::size_t end, ReadResult result) {
        if (result.first != no_offset) {
            result.batches = Payload(chunk.slice(begin, end - begin));
            // A truncation does not wait for reads, so this one can end after forget(), with a
            // position of the old file. The test `AReadThatOverlapsATruncationLeavesNoPosition`
            // checks it.
            if (!log_.is_rebuilding_ && rewrite_count_ == log_.rewrite_count_)
                log_.search_.remember({result.next, located_.segment, located_.position + end});
        }
        answer(std::move(result));
    }

    // A truncation or a repair does not wait for reads, so the file may have changed for a good
    // reason. Then the read begins again.
    void damaged(std::size_t at, std::string_view why) {
        const bool is_overtaken = log_.is_rebuilding_ || rewrite_count_ != log_.rewrite_count_ ||
                                  log_.find_segment(located_.segment) == nullptr;
        if (is_overtaken) return log_.search_.read(request_, std::move(done_));
        const Offset offset = check_.next() == no_offset ? request_.from : check_.next();
        fail(log_.search_.report_damaged(
            located_.segment,
            offset,
            fmt::format("{} at position {}", why, located_.position + at)));
    }

    void fail(const IoError& error) { answer(Unexpected{error}); }

    void answer(Expected<ReadResult, IoError> result) {
        if (is_async_) return done_(std::move(result));
        log_.answer<ReadResult>(std::move(done_), std::move(result));
    }

    State& log_;
    ReadRequest request_;
    runtime::IoDone<ReadResult> done_;
    std::uint64_t rewrite_count_;  // the log's count when the read began
    Offset written_end_;           // also at that time
    Located located_;
    BatchCheck check_{no_offset};
    std::uint64_t wanted_ = 0;
    std::size_t needed_ = 0;
    bool is_async_ = false;
};

// Scans batches from a position on until `visit` has found its target.
class PartitionLog::Search::Scan : public std::enable_shared_from_this<Scan> {
public:
    using Visit =
        UniqueFunction<std::optional<RecordPosition>(const ScannedBatch&, ByteView bytes)>;

    Scan(State& log, Located located, Visit visit, RecordDone done)
        : log_(log),
          located_(std::move(located)),
          scanner_(located_.position,
                   located_.end,
                   log.checks_integrity() ? CheckCrc::yes : CheckCrc::no),
          check_(located_.next),
          rewrite_count_(log.rewrite_count_),
          written_end_(log.unwritten_.empty() ? Offset(INT64_MAX) : log.written_end()),
          visit_(std::move(visit)),
          done_(std::move(done)) {}

    void go_on() {
        while (true) {
            const ScanResult result = scanner_.next();
            if (const auto* wants = std::get_if<WantsBytes>(&result)) return read(*wants);
            if (const auto* broken = std::get_if<BrokenBatch>(&result)) return refuse(*broken);
            const auto* batch = std::get_if<ScannedBatch>(&result);
            if (batch == nullptr && is_cut_short())
                return refuse({scanner_.position(), "the file ends early"});
            if (batch == nullptr) return log_.answer<Found>(std::move(done_), Found{});
            const auto fault = check_.accept(*BatchView::read(scanner_.batch()),
                                             batch->position,
                                             log_.search_.witnesses_for(located_, check_));
            if (fault && log_.checks_integrity()) return refuse({batch->position, *fault});
            if (auto found = visit_(*batch, scanner_.batch()))
                return log_.answer<Found>(std::move(done_), std::move(found));
        }
    }

private:
    bool is_cut_short() const {
        return scanner_.position() < located_.end ||
               has_lost_end(log_.find_segment(located_.segment), log_.damages_, check_.next());
    }

    // This is an error and not an empty result, because the remaining records were not read. Only
    // batches that are still being written may be absent.
    void refuse(const BrokenBatch& broken) {
        const bool is_writing = written_end_ != Offset(INT64_MAX);
        if (is_writing && (check_.next() >= written_end_ || check_.next() == no_offset))
            return log_.answer<Found>(std::move(done_), Found{});
        const std::string reason = fmt::format("{} at position {}", broken.reason, broken.position);
        IoError error{IoCode::failed, log_.directory_, 0, reason};
        if (!log_.is_rebuilding_ && rewrite_count_ == log_.rewrite_count_)
            error = log_.search_.report_damaged(located_.segment, check_.next(), reason);
        log_.answer<Found>(std::move(done_), Unexpected{std::move(error)});
    }

    void read(const WantsBytes& wants) {
        located_.file->read_at(
            wants.position,
            wants.max_bytes,
            log_.gate_.wrap([self = shared_from_this()](Expected<Bytes, IoError> bytes) {
                if (!bytes && bytes.error().code == IoCode::not_found &&
                    self->written_end_ == Offset(INT64_MAX))
                    return self->refuse({self->scanner_.position(), "the file is missing"});
                if (!bytes)
                    return self->log_.answer<Found>(std::move(self->done_),
                                                    Unexpected{bytes.error()});
                self->scanner_.feed(bytes->view());
                self->go_on();
            }));
    }

    State& log_;
    Located located_;
    BatchScanner scanner_;
    BatchCheck check_;
    std::uint64_t rewrite_count_;  // the log's count when the scan began
    Offset written_end_;           // also at that time, if appends were under way
    Visit visit_;
    RecordDone done_;
};

IoError PartitionLog::Search::gone(Offset offset) const {
    return {.code = IoCode::not_found,
            .subject = log_.directory_,
            .errno_value = 0,
            .detail = fmt::format("offset {} is outside [{}, {}]",
                                  offset,
                                  log_.local_start(),
                                  log_.log_end_)};
}

IoError PartitionLog::Search::report_damaged(Offset base,
                                             Offset offset,
                                             const std::string& reason) {
    const Damage damage{.segment = base,
                        .offset = std::max(offset, base),
                        .path = log_.path_of(base, SegmentFile::log),
                        .reason = reason};
    if (log_.find_segment(base) != nullptr) log_.note_damage(damage);
    return State::error_of(damage);
}

// The index is consulted for the first batch, whose offset only it knows, and for gaps.
Witnesses PartitionLog::Search::witnesses_for(const Located& located,
                                              const BatchCheck& check) const {
    const Segment* const segment = log_.find_segment(located.segment);
    if (segment != nullptr && !segment->is_compacted && check.next() != no_offset)
        return {&log_.epochs_};
    if (segment == &log_.segments_.back()) return {&log_.epochs_, &log_.active_->offsets()};
    const SegmentIndexSnapshot* index = located.index.get();
    if (index == nullptr && segment != nullptr) index = segment->index.get();
    if (index == nullptr || index->is_damaged) return {&log_.epochs_, nullptr, true};
    return {&log_.epochs_, &index->offsets};
}

// A missing file counts as empty.
void PartitionLog::Search::read_small_file(const std::string& path, runtime::IoDone<Bytes> done) {
    auto opened = [this, done = std::move(done)](
                      Expected<std::unique_ptr<runtime::File>, IoError> file) mutable {
        if (!file && file.error().code == IoCode::not_found) return done(Bytes());
        if (!file) return done(Unexpected{file.error()});
        const std::shared_ptr<runtime::File> held = std::move(*file);
        const auto size = std::min<std::uint64_t>(held->size(), index_file_bytes_max);
        held->read_at(
            0,
            static_cast<std::size_t>(size),
            log_.gate_.wrap([held, done = std::move(done)](Expected<Bytes, IoError> bytes) mutable {
                done(std::move(bytes));
            }));
    };
    log_.runtime_.disk.open(path, runtime::OpenMode::read, log_.gate_.wrap(std::move(opened)));
}

// Reads from `file` instead of the segment's own handle and the tail.
void PartitionLog::Search::read_file(std::shared_ptr<runtime::File> file,
                                     const ReadRequest& request,
                                     runtime::IoDone<ReadResult> done) {
    const Offset base = log_.segments_[log_.segment_holding(request.from)].base;
    auto reader = [this, base, file = std::move(file), request, done = std::move(done)](
                      const Expected<void, IoError>& loaded) mutable {
        const Segment* const segment = log_.find_segment(base);
        if (!loaded || segment == nullptr) return done(Unexpected{gone(request.from)});
        Located located = position_in(*segment, {request.from, std::nullopt});
        located.file = std::move(file);
        std::make_shared<Reader>(log_, request, std::move(done))->start_at(std::move(located));
    };
    load_index(base, std::move(reader));
}

std::optional<ReadResult> PartitionLog::Search::read_cached(const ReadRequest& request) const {
    if (log_.is_incomplete()) return std::nullopt;
    if (log_.failure_ || request.from < log_.local_start() || request.from > log_.log_end_)
        return std::nullopt;
    // Batches that are appended during a truncation are below log_end_, but not in the tail yet.
    if (log_.is_rebuilding_) return std::nullopt;
    if (request.from < std::min(request.upto, log_.log_end_)) return log_.tail_.read(request);
    return ReadResult{.batches = {}, .first = no_offset, .next = request.from};
}

// The search waits for its turn, so that the appends before it are written.
void PartitionLog::Search::search_after_rebuild(UniqueFunction<void()> search) {
    log_.deferred_.emplace_back(
        [this, search = std::move(search)]() mutable { log_.in_order(std::move(search)); });
}

void PartitionLog::Search::read(const ReadRequest& request, runtime::IoDone<ReadResult> done) {
    if (log_.refuse_failed(done)) return;
    if (log_.is_rebuilding_) {
        search_after_rebuild(
            [this, request, done = std::move(done)]() mutable { read(request, std::move(done)); });
        return;
    }
    // IoCode::not_found would make a consumer reset its position.
    if (log_.is_incomplete() && request.from >= log_.log_end_)
        return log_.answer<ReadResult>(std::move(done), Unexpected{State::error_of(*log_.damage_)});
    if (request.from < log_.local_start() || request.from > log_.log_end_)
        return log_.answer<ReadResult>(std::move(done), Unexpected{gone(request.from)});
    if (auto cached = read_cached(request))
        return log_.answer<ReadResult>(std::move(done), std::move(*cached));
    // The tail can drop a batch before its file has it, because all logs share one budget. The file
    // would then seem to end early, and a controller would stop for lack of a committed record.
    if (!log_.unwritten_.empty() && request.from >= log_.unwritten_.front()) {
        log_.waiting_reads_.emplace_back(
            [this, request, done = std::move(done)]() mutable { read(request, std::move(done)); });
        return;
    }
    std::make_shared<Reader>(log_, request, std::move(done))
        ->start(log_.segment_holding(request.from));
}

std::optional<std::uint64_t> PartitionLog::Search::hinted(Offset segment, Offset from) const {
    for (const Hint& hint : hints_) {
        if (hint.next == from && hint.segment == segment) return hint.position;
    }
    return std::nullopt;
}

void PartitionLog::Search::remember(const Hint& hint) {
    hints_[next_hint_] = hint;
    next_hint_ = (next_hint_ + 1) % hints_.size();
}

// `then` may run within the call.
void PartitionLog::Search::open_segment(Offset base, runtime::IoDone<void> then) {
    Segment* segment = log_.find_segment(base);
    if (segment == nullptr) return then(Unexpected{gone(base)});
    if (segment->file != nullptr) return then({});
    // A roll adds its segment in memory at once, but creates the file later. The read waits for
    // that; otherwise it would fail although its offset is in the log.
    if (base >= log_.recovery_point_ && (log_.is_exclusive_ || !log_.pipeline_.empty())) {
        log_.pipeline_.emplace_back([this, base, then = std::move(then)]() mutable {
            if (log_.failure_) return then(Unexpected{*log_.failure_});
            open_segment(base, std::move(then));
        });
        return;
    }
    log_.runtime_.disk.open(
        log_.path_of(base, SegmentFile::log),
        runtime::OpenMode::read,
        log_.gate_.wrap([this, base, count = log_.rewrite_count_, then = std::move(then)](
                            Expected<std::unique_ptr<runtime::File>, IoError> file) mutable {
            // A repair can have replaced the file that was opened.
            if (log_.is_rebuilding_ || count != log_.rewrite_count_) {
                auto again = [this, base, then = std::move(then)]() mutable {
                    open_segment(base, std::move(then));
                };
                return log_.is_rebuilding_ ? search_after_rebuild(std::move(again)) : again();
            }
            if (!file && file.error().code == IoCode::not_found &&
                log_.find_segment(base) != nullptr)
                return then(Unexpected{report_damaged(base, base, "it is missing")});
            if (!file) return then(Unexpected{file.error()});
            Segment* found = log_.find_segment(base);
            if (found == nullptr) return then(Unexpected{gone(base)});
            if (found->file == nullptr) found->file = std::move(*file);
            then({});
        }));
}

// Reads the whole index of a sealed segment; concurrent requests share one read.
void PartitionLog::Search::load_index(Offset base, runtime::IoDone<void> then) {
    const Segment* segment = log_.find_segment(base);
    if (segment == nullptr) return then(Unexpected{gone(base)});
    const bool is_there = segment->index != nullptr || base == log_.segments_.back().base;
    if (is_there) return then({});

    std::unique_ptr<IndexLoad>& load = index_loads_[base];
    const bool is_loading = load != nullptr;
    if (!is_loading) load = std::make_unique<IndexLoad>(log_.runtime_);
    load->waiting.push_back(std::move(then));
    if (is_loading) return;
    load->rewrite_count = log_.rewrite_count_;
    const auto note = [this, base](const Expected<void, IoError>& read) -> IndexLoad& {
        IndexLoad& running = *index_loads_.at(base);
        running.has_read_error |= !read && read.error().code != IoCode::not_found;
        return running;
    };
    auto read_times = [this, base, note](const Expected<void, IoError>& first) {
        IndexLoad& running = note(first);
        running.runner.run(
            read_whole({log_.path_of(base, SegmentFile::time_index), index_file_bytes_max},
                       running.times),
            [this, base, note](const Expected<void, IoError>& second) {
                note(second);
                index_loaded(base);
            });
    };
    load->runner.run(
        read_whole({log_.path_of(base, SegmentFile::offset_index), index_file_bytes_max},
                   load->offsets),
        std::move(read_times));
}

void PartitionLog::Search::index_loaded(Offset base) {
    const std::unique_ptr<IndexLoad> load = std::move(index_loads_.at(base));
    index_loads_.erase(base);
    const bool is_overtaken = log_.is_rebuilding_ || load->rewrite_count != log_.rewrite_count_;
    const Segment* const found = log_.find_segment(base);
    if (found != nullptr && !is_overtaken) keep_index(base, check_index(*found, *load));
    for (runtime::IoDone<void>& waiting : load->waiting) {
        auto again = [this, base, then = std::move(waiting)]() mutable {
            load_index(base, std::move(then));
        };
        log_.is_rebuilding_ ? search_after_rebuild(std::move(again)) : again();
    }
}

// Indexes that are damaged or unreadable count as empty, so searches scan the segment instead.
std::shared_ptr<const SegmentIndexSnapshot> PartitionLog::Search::check_index(
    const Segment& segment, const IndexLoad& load) {
    const Offset base = segment.base;
    auto offsets = decode_offset_index(*load.offsets, {base, segment.size_bytes}, Padding::zeros);
    auto times = decode_time_index(*load.times, base, Padding::zeros);
    const auto& claims = log_.seal_.seal().segments;
    const auto claim = claims.find(base);
    const auto is_intact = [&](SegmentFile kind, ByteView content) {
        if (!log_.checks_integrity() || claim->second.sum_for(kind) == sum_of(content)) return true;
        log_.note_damage({.extent = DamageExtent::index,
                          .segment = base,
                          .offset = base,
                          .path = log_.path_of(base, kind),
                          .reason = "it is missing, or has a wrong checksum"});
        return false;
    };
    const bool is_usable = !load.has_read_error && claim != claims.end() &&
                           is_intact(SegmentFile::offset_index, *load.offsets) &&
                           is_intact(SegmentFile::time_index, *load.times) && offsets && times;
    return std::make_shared<const SegmentIndexSnapshot>(
        is_usable ? SegmentIndexSnapshot{std::move(*offsets), std::move(*times)}
                  : SegmentIndexSnapshot{OffsetIndex(base), TimeIndex(base), true});
}

void PartitionLog::Search::forget_index(Offset base) {
    std::erase(cached_indexes_, base);
}

// Called when a truncation or a swap changes the files. A remembered position would point into the
// middle of a batch of the new file, or beyond the wanted one, whose records a consumer would skip.
// The test `AReadDoesNotUseAPositionFromBeforeATruncation` checks it.
void PartitionLog::Search::forget(Offset begin, Offset end) {
    std::erase_if(cached_indexes_, [&](Offset base) { return base >= begin && base < end; });
    hints_ = {};
}

// Keeps the most recently used indexes in memory.
void PartitionLog::Search::keep_index(Offset base,
                                      std::shared_ptr<const SegmentIndexSnapshot> index) {
    Segment* segment = log_.find_segment(base);
    if (segment == nullptr || index == nullptr) return;
    segment->index = std::move(index);
    std::erase(cached_indexes_, base);
    cached_indexes_.push_back(base);
    const bool is_scarce =
        cached_indexes_.size() > 1 && is_forced(log_.runtime_, runtime::RarePath::evicted_index);
    while (cached_indexes_.size() > (is_scarce ? 1 : log_.config_.cached_index_count_max)) {
        if (Segment* oldest = log_.find_segment(cached_indexes_.front())) oldest->index.reset();
        cached_indexes_.pop_front();
    }
}

void PartitionLog::Search::locate(Offset base,
                                  const Target& target,
                                  runtime::IoDone<Located> then) {
    const runtime::Runtime& runtime = log_.runtime_;
    const bool may_pause = !pause_.is_armed() && base != log_.segments_.back().base;
    const Duration pause =
        may_pause ? forced_pause(runtime, runtime::RarePath::slow_lookup) : Duration();
    if (pause == Duration()) return locate_now(base, target, std::move(then));
    auto go_on = [this, base, target, then = std::move(then)]() mutable {
        pause_.cancel();
        locate_now(base, target, std::move(then));
    };
    // One request can need several lookups, so each pause is short.
    pause_ =
        runtime.executor.at(runtime.clock.now() + pause / 2, log_.gate_.wrap(std::move(go_on)));
}

// The index of a sealed segment must be loaded.
Located PartitionLog::Search::position_in(const Segment& segment, const Target& target) const {
    const bool is_active = &segment == &log_.segments_.back();
    const OffsetIndex& offsets = is_active ? log_.active_->offsets() : segment.index->offsets;
    const TimeIndex& times = is_active ? log_.active_->times() : segment.index->times;
    Offset from = target.offset;
    if (target.timestamp) from = std::max(from, times.lookup(*target.timestamp).offset);
    const std::uint64_t position = offsets.lookup(from);
    return {.segment = segment.base,
            .file = segment.file,
            .position = position,
            .end = segment.size_bytes,
            .next = position == 0 ? segment.base : no_offset,
            .index = segment.index};
}

void PartitionLog::Search::locate_now(Offset base,
                                      const Target& target,
                                      runtime::IoDone<Located> then) {
    auto look_up = [this, base, target](runtime::IoDone<Located> done) {
        const Segment* segment = log_.find_segment(base);
        if (segment == nullptr) return done(Unexpected{gone(target.offset)});
        // A truncation or a repair has closed the file while the index was read.
        if (segment->file == nullptr) return locate_now(base, target, std::move(done));
        done(position_in(*segment, target));
    };
    open_segment(base,
                 [this, base, look_up = std::move(look_up), then = std::move(then)](
                     Expected<void, IoError> opened) mutable {
                     if (!opened) return then(Unexpected{opened.error()});
                     load_index(base,
                                [look_up = std::move(look_up),
                                 then = std::move(then)](Expected<void, IoError> loaded) mutable {
                                    if (!loaded) return then(Unexpected{loaded.error()});
                                    look_up(std::move(then));
                                });
                 });
}

// Retention does not wait for a search. If it deletes a segment that the search has chosen, the
// result is an error, or no record although later segments have one. So the search starts again.
// What has moved to the store is left to RemoteReads. The test
// `ASearchThatRetentionOvertakesStartsAgain` checks it.
PartitionLog::Search::RecordDone PartitionLog::Search::again_if_overtaken(
    UniqueFunction<void(RecordDone)> search, RecordDone done) {
    return [this, start = log_.log_start_, search = std::move(search), done = std::move(done)](
               Expected<Found, IoError> found) mutable {
        const bool is_overtaken = log_.log_start_ > start && log_.log_start_ == log_.local_start();
        if (is_overtaken && !(found && found->has_value())) return search(std::move(done));
        done(std::move(found));
    };
}

void PartitionLog::Search::offset_for_timestamp(WallTime timestamp, RecordDone done) {
    if (log_.refuse_failed(done)) return;
    if (log_.is_rebuilding_) {
        trace::mark(log_.runtime_.trace, trace::Mark::search_during_rebuild);
        search_after_rebuild([this, timestamp, done = std::move(done)]() mutable {
            offset_for_timestamp(timestamp, std::move(done));
        });
        return;
    }
    const auto again = [this, timestamp](RecordDone then) {
        offset_for_timestamp(timestamp, std::move(then));
    };
    search_time(log_.segment_holding(log_.log_start_),
                timestamp,
                again_if_overtaken(again, std::move(done)));
}

// Searches the first segment, from `index` on, whose largest timestamp is not below `timestamp`.
// Continues with the next one when the matching records are below the log start.
void PartitionLog::Search::search_time(std::size_t index, WallTime timestamp, RecordDone done) {
    while (index < log_.segments_.size() && log_.segments_[index].largest.timestamp < timestamp)
        ++index;
    if (index == log_.segments_.size()) return log_.answer<Found>(std::move(done), Found());
    const Offset base = log_.segments_[index].base;
    auto search = [this, base, timestamp, from = log_.log_start_, done = std::move(done)](
                      Expected<Located, IoError> located) mutable {
        if (!located) return log_.answer<Found>(std::move(done), Unexpected{located.error()});
        auto visit = [from, timestamp](const ScannedBatch& batch, ByteView bytes) {
            const bool may_have =
                batch.facts.max_timestamp >= timestamp && batch.facts.last_offset >= from;
            return may_have ? find_record(bytes, from, timestamp) : std::nullopt;
        };
        auto next = [this, base, timestamp, done = std::move(done)](
                        Expected<Found, IoError> found) mutable {
            const bool is_over = !found || found->has_value();
            if (is_over) return done(std::move(found));
            search_time(log_.segment_after(base), timestamp, std::move(done));
        };
        std::make_shared<Scan>(log_, std::move(*located), std::move(visit), std::move(next))
            ->go_on();
    };
    locate(base, {log_.log_start_, timestamp}, std::move(search));
}

// The segments before the one that contains the log start are about to be deleted.
void PartitionLog::Search::offset_of_max_timestamp(RecordDone done) {
    if (log_.refuse_failed(done)) return;
    if (log_.is_rebuilding_) {
        search_after_rebuild(
            [this, done = std::move(done)]() mutable { offset_of_max_timestamp(std::move(done)); });
        return;
    }
    const std::size_t first = log_.segment_holding(log_.log_start_);
    const Segment& segment = segment_of_max_timestamp(first);
    const auto again = [this](RecordDone then) { offset_of_max_timestamp(std::move(then)); };
    search_max_or_scan(segment,
                       log_.segments_[first].base,
                       {no_timestamp, log_.log_start_},
                       again_if_overtaken(again, std::move(done)));
}

// DeleteRecords or compaction may have removed the record that has the largest timestamp of the
// segment. Then the log is scanned from the segment `scan_from` on.
void PartitionLog::Search::search_max_or_scan(const Segment& segment,
                                              Offset scan_from,
                                              TimestampOffset before,
                                              RecordDone done) {
    if (segment.largest.timestamp <= no_timestamp)
        return search_max(segment.base, segment.largest, std::move(done));
    if (segment.largest.offset < log_.log_start_)
        return search_remaining_max(scan_from, before, std::move(done));
    auto next =
        [this, scan_from, before, done = std::move(done)](Expected<Found, IoError> found) mutable {
            const bool is_over = !found || found->has_value();
            if (is_over) return done(std::move(found));
            search_remaining_max(scan_from, before, std::move(done));
        };
    search_max(segment.base, segment.largest, std::move(next));
}

const Segment& PartitionLog::Search::segment_of_max_timestamp(std::size_t first) const {
    const auto is_less = [](const Segment& a, const Segment& b) {
        return a.largest.timestamp < b.largest.timestamp;
    };
    return *std::max_element(log_.segments_.begin() + static_cast<std::ptrdiff_t>(first),
                             log_.segments_.end(),
                             is_less);
}

// Finds the record with the timestamp `largest` in the batch that ends at its offset.
void PartitionLog::Search::search_max(Offset base, TimestampOffset largest, RecordDone done) {
    if (largest.timestamp <= no_timestamp) return log_.answer<Found>(std::move(done), Found());
    auto search = [this, largest, from = log_.log_start_, done = std::move(done)](
                      Expected<Located, IoError> located) mutable {
        if (!located) return log_.answer<Found>(std::move(done), Unexpected{located.error()});
        auto visit = [largest, from](const ScannedBatch& batch, ByteView bytes) {
            const bool may_have = batch.facts.max_timestamp >= largest.timestamp;
            return may_have ? find_record(bytes, from, largest.timestamp) : std::nullopt;
        };
        std::make_shared<Scan>(log_, std::move(*located), std::move(visit), std::move(done))
            ->go_on();
    };
    locate(base, {largest.offset, std::nullopt}, std::move(search));
}

// Reads a segment from the log start on. Then compares the result with the later segments. `before`
// is the largest timestamp of the earlier ones.
void PartitionLog::Search::search_remaining_max(Offset base,
                                                TimestampOffset before,
                                                RecordDone done) {
    auto search = [this, base, before, from = log_.log_start_, done = std::move(done)](
                      Expected<Located, IoError> located) mutable {
        if (!located) return log_.answer<Found>(std::move(done), Unexpected{located.error()});
        const auto largest = std::make_shared<TimestampOffset>(before);
        auto visit = [largest, from](const ScannedBatch& batch, ByteView bytes) -> Found {
            const WallTime timestamp = largest_timestamp(batch, bytes, from);
            if (timestamp > largest->timestamp) *largest = {timestamp, batch.facts.last_offset};
            return std::nullopt;
        };
        auto next = [this, base, largest, done = std::move(done)](
                        const Expected<Found, IoError>& scanned) mutable {
            if (!scanned) return done(Unexpected{scanned.error()});
            const std::size_t later = log_.segment_after(base);
            if (later < log_.segments_.size()) {
                const Segment& other = segment_of_max_timestamp(later);
                if (other.largest.timestamp > largest->timestamp)
                    return search_max_or_scan(other,
                                              log_.segments_[later].base,
                                              *largest,
                                              std::move(done));
            }
            search_max(log_.segments_[log_.segment_holding(largest->offset)].base,
                       *largest,
                       std::move(done));
        };
        std::make_shared<Scan>(log_, std::move(*located), std::move(visit), std::move(next))
            ->go_on();
    };
    locate(base, {log_.log_start_, std::nullopt}, std::move(search));
}

log::AbortedSearch PartitionLog::find_aborted(const ReadRequest& request) const {
    return state_->find_aborted(request);
}

log::AbortedSearch PartitionLog::State::find_aborted(const ReadRequest& request) const {
    log::AbortedSearch search{request.from, request.upto};
    std::size_t index = segment_holding(request.from);
    while (index < segments_.size() && search.add(segments_[index].aborted))
        ++index;
    cleaner_.omit_obsolete(search.found);
    return search;
}

}  // namespace glasslog::storage
