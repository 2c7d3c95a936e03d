// The scrubber's step for one log. It opens each file by its name, because a handle would still
// read a file that was removed or replaced. It also reads the deleted records of the first segment,
// because recovery would stop at their damage.

#include "core/storage/integrity/set_aside.hpp"
#include "core/storage/partition_log/state.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::storage {

// Its callbacks own it.
class PartitionLog::Search::Scrub : public std::enable_shared_from_this<Scrub> {
public:
    Scrub(State& log, Offset from, std::size_t max_bytes, runtime::IoDone<Scrubbed> done)
        : log_(log),
          from_(std::max(from, log.segments_[log.segment_holding(log.local_start())].base)),
          base_(log.segments_[log.segment_holding(from_)].base),
          max_bytes_(max_bytes),
          done_(std::move(done)),
          rewrite_count_(log.rewrite_count_) {
        const auto& claims = log.seal_.seal().segments;
        if (const auto found = claims.find(base_); found != claims.end()) claim_ = found->second;
        is_at_begin_ = from_ == base_;
    }

    void start() {
        if (!claim_ || !is_at_begin_) return open_segment();
        small_files_ = {SegmentFile::offset_index, SegmentFile::time_index, SegmentFile::txn_index};
        if (claim_->has_snapshot) small_files_.push_back(SegmentFile::snapshot);
        check_small_file();
    }

private:
    // True if the files may have changed legitimately. The next step begins at the same offset.
    bool is_overtaken() const {
        return log_.is_rebuilding_ || rewrite_count_ != log_.rewrite_count_ ||
               log_.find_segment(base_) == nullptr;
    }

    bool is_intact(SegmentFile kind, ByteView content) const {
        if (kind == SegmentFile::snapshot) return log::decode_snapshot(content).has_value();
        return sum_of(content) == claim_->sum_for(kind);
    }

    void check_small_file() {
        if (small_files_.empty()) return open_segment();
        const SegmentFile kind = small_files_.back();
        small_files_.pop_back();
        const std::string path =
            log_.path_of(kind == SegmentFile::snapshot ? claim_->end : base_, kind);
        auto check = [self = shared_from_this(), kind, path](Expected<Bytes, IoError> content) {
            if (self->is_overtaken()) return self->finish(self->from_);
            if (!content) return self->done_(Unexpected{content.error()});
            self->bytes_ += content->size();
            if (!self->is_intact(kind, content->view()))
                self->note(DamageExtent::index, path, "it is missing, or has a wrong checksum");
            self->check_small_file();
        };
        log_.search_.read_small_file(path, std::move(check));
    }

    // Only the batches that are written now are certain to be in the file that is opened.
    void open_segment() {
        const Segment& segment = *log_.find_segment(base_);
        const Offset upto = std::min(segment.end, log_.written_end());
        const bool is_settled = log_.unwritten_.empty() && !log_.is_exclusive_;
        if (!claim_ && (from_ >= upto || log_.is_exclusive_)) return finish(next_segment());
        const std::uint64_t size_min = claim_ || is_settled ? segment.size_bytes : 0;
        auto opened = [self = shared_from_this(), upto, size_min](
                          Expected<std::unique_ptr<runtime::File>, IoError> file) {
            if (self->is_overtaken()) return self->finish(self->from_);
            if (!file && file.error().code != IoCode::not_found)
                return self->done_(Unexpected{file.error()});
            const std::uint64_t size = file ? (*file)->size() : 0;
            if (file && (self->claim_ ? size == size_min : size >= size_min))
                return self->drop_cache(std::move(*file), upto);
            self->note(DamageExtent::batches,
                       self->log_.path_of(self->base_, SegmentFile::log),
                       file ? fmt::format("it has {} bytes instead of {}", size, size_min)
                            : "it is missing");
            self->finish(self->next_segment());
        };
        log_.runtime_.disk.open(log_.path_of(base_, SegmentFile::log),
                                runtime::OpenMode::read,
                                log_.gate_.wrap(std::move(opened)));
    }

    // The page cache would hide what the disk has. It is kept for a tiered log, whose segments are
    // verified as they were uploaded.
    void drop_cache(std::shared_ptr<runtime::File> file, Offset upto) {
        if (!claim_ || !is_at_begin_ || log_.config_.is_tiered) return read(std::move(file), upto);
        auto dropped = [self = shared_from_this(), file, upto](const Expected<void, IoError>&) {
            self->is_overtaken() ? self->finish(self->from_) : self->read(file, upto);
        };
        file->drop_cache(log_.gate_.wrap(std::move(dropped)));
    }

    void read(std::shared_ptr<runtime::File> file, Offset upto) {
        auto verified = [self = shared_from_this(), upto](Expected<ReadResult, IoError> result) {
            if (self->is_overtaken()) return self->finish(self->from_);
            if (!result && result.error().code != IoCode::damaged)
                return self->done_(Unexpected{result.error()});
            if (result) self->bytes_ += result->batches.size();
            const bool has_more = result && !result->batches.empty() && result->next < upto;
            self->finish(has_more ? result->next : self->next_segment());
        };
        log_.search_.read_file(std::move(file),
                               {from_, upto, max_bytes_, true},
                               std::move(verified));
    }

    Offset next_segment() const {
        const std::size_t next = log_.segment_after(base_);
        return next < log_.segments_.size() ? log_.segments_[next].base : no_offset;
    }

    void note(DamageExtent extent, const std::string& path, const std::string& reason) {
        log_.note_damage(
            {.extent = extent, .segment = base_, .offset = base_, .path = path, .reason = reason});
    }

    void finish(Offset next) {
        log_.runtime_.trace.damage_counters().scrubbed_bytes += static_cast<std::int64_t>(bytes_);
        log_.answer<Scrubbed>(std::move(done_), Scrubbed{next, bytes_});
    }

    State& log_;
    const Offset from_;
    const Offset base_;
    const std::size_t max_bytes_;
    runtime::IoDone<Scrubbed> done_;
    const std::uint64_t rewrite_count_;
    std::optional<SegmentClaim> claim_;
    bool is_at_begin_ = false;
    std::vector<SegmentFile> small_files_;  // that are left to check
    std::uint64_t bytes_ = 0;
};

void PartitionLog::Search::scrub(Offset from,
                                 std::size_t max_bytes,
                                 runtime::IoDone<Scrubbed> done) {
    if (log_.refuse_failed(done)) return;
    if (log_.is_rebuilding_) {
        search_after_rebuild([this, from, max_bytes, done = std::move(done)]() mutable {
            scrub(from, max_bytes, std::move(done));
        });
        return;
    }
    if (log_.is_closed_ || log_.is_incomplete() || !log_.checks_integrity())
        return log_.answer<Scrubbed>(std::move(done), Scrubbed{});
    if (from <= log_.log_start_) log_.remove_expired_asides();
    std::make_shared<Scrub>(log_, from, max_bytes, std::move(done))->start();
}

void PartitionLog::State::remove_expired_asides() {
    if (!has_asides_) return;
    auto listed = [this](const Expected<std::vector<runtime::DirectoryEntry>, IoError>& entries) {
        if (!entries) return;
        for (const runtime::DirectoryEntry& entry : *entries) {
            if (is_expired_aside(entry.name, runtime_.clock.wall()))
                runtime_.disk.remove(directory_ + "/" + entry.name, [](const auto&) {});
        }
    };
    runtime_.disk.list(directory_, gate_.wrap(std::move(listed)));
}

void PartitionLog::scrub(Offset from, std::size_t max_bytes, runtime::IoDone<Scrubbed> done) {
    state_->cleaner_.read(std::move(done), [this, from, max_bytes](auto then) {
        state_->search_.scrub(from, max_bytes, std::move(then));
    });
}

}  // namespace glasslog::storage
