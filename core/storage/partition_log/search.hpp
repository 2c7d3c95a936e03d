#pragma once

// PartitionLog::Search reads a log by offset, and searches it by time. It loads the indexes of
// sealed segments, and keeps the most recently used ones. It is private to storage.

#include "core/storage/integrity/batch_check.hpp"
#include "core/storage/job.hpp"
#include "core/storage/partition_log/partition_log.hpp"
#include "core/storage/segment/segment.hpp"

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace glasslog::storage {

// The part of a segment's file in which a search starts.
struct Located {
    Offset segment;
    std::shared_ptr<runtime::File> file;
    std::uint64_t position = 0;  // a batch begins here
    std::uint64_t end = 0;       // where the batches in the file end
    Offset next = no_offset;     // see BatchCheck
    std::shared_ptr<const SegmentIndexSnapshot> index =
        {};  // a sealed segment has one, if it was needed
};

class PartitionLog::Search {
public:
    using Found = std::optional<RecordPosition>;
    using RecordDone = runtime::IoDone<Found>;

    explicit Search(State& log) : log_(log) {}

    std::optional<ReadResult> read_cached(const ReadRequest& request) const;
    void read(const ReadRequest& request, runtime::IoDone<ReadResult> done);
    void offset_for_timestamp(WallTime timestamp, RecordDone done);
    void offset_of_max_timestamp(RecordDone done);

    void scrub(Offset from, std::size_t max_bytes, runtime::IoDone<Scrubbed> done);

    void keep_index(Offset base, std::shared_ptr<const SegmentIndexSnapshot> index);
    void forget_index(Offset base);

    // The segments with a base in [begin, end) were rewritten, so their batches have new positions.
    void forget(Offset begin, Offset end);

private:
    // The index of a sealed segment that is being read into memory.
    struct IndexLoad {
        explicit IndexLoad(const runtime::Runtime& runtime)
            : runner(runtime.executor, runtime.disk) {}

        JobRunner runner;
        std::shared_ptr<std::vector<std::uint8_t>> offsets =
            std::make_shared<std::vector<std::uint8_t>>();
        std::shared_ptr<std::vector<std::uint8_t>> times =
            std::make_shared<std::vector<std::uint8_t>>();
        std::vector<runtime::IoDone<void>> waiting;
        std::uint64_t rewrite_count = 0;  // the log's, when the read began
        bool has_read_error = false;
    };

    // The end of a read, where a sequential reader continues.
    struct Hint {
        Offset next = no_offset;
        Offset segment;
        std::uint64_t position = 0;
    };

    // The target of a search in a segment: an offset, or the first record not older than a time.
    struct Target {
        Offset offset;
        std::optional<WallTime> timestamp;
    };

    class Reader;
    class Scan;
    class Scrub;

    void search_after_rebuild(UniqueFunction<void()> search);
    void open_segment(Offset base, runtime::IoDone<void> then);
    void load_index(Offset base, runtime::IoDone<void> then);
    void index_loaded(Offset base);
    std::shared_ptr<const SegmentIndexSnapshot> check_index(const Segment&, const IndexLoad& load);
    Located position_in(const Segment& segment, const Target& target) const;
    Witnesses witnesses_for(const Located& located, const BatchCheck& check) const;
    IoError report_damaged(Offset base, Offset offset, const std::string& reason);
    void read_small_file(const std::string& path, runtime::IoDone<Bytes> done);
    void read_file(std::shared_ptr<runtime::File> file,
                   const ReadRequest&,
                   runtime::IoDone<ReadResult>);
    void locate(Offset base, const Target& target, runtime::IoDone<Located> then);
    void locate_now(Offset base, const Target& target, runtime::IoDone<Located> then);
    RecordDone again_if_overtaken(UniqueFunction<void(RecordDone)> search, RecordDone done);
    void search_time(std::size_t segment, WallTime timestamp, RecordDone done);
    const Segment& segment_of_max_timestamp(std::size_t first) const;
    void search_max(Offset base, TimestampOffset largest, RecordDone done);
    void search_max_or_scan(const Segment& segment, Offset scan_from, TimestampOffset, RecordDone);
    void search_remaining_max(Offset base, TimestampOffset before, RecordDone done);
    std::optional<std::uint64_t> hinted(Offset segment, Offset from) const;
    void remember(const Hint& hint);
    IoError gone(Offset offset) const;

    State& log_;
    std::array<Hint, 8> hints_;
    std::size_t next_hint_ = 0;
    std::deque<Offset> cached_indexes_;  // least recently used first
    std::map<Offset, std::unique_ptr<IndexLoad>> index_loads_;
    runtime::Timer pause_;  // is armed while a rare path delays a lookup
};

}  // namespace glasslog::storage
