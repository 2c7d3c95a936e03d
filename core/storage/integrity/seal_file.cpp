#include "core/storage/integrity/seal_file.hpp"

#include "core/storage/atomic_file.hpp"

#include <utility>

namespace glasslog::storage {

namespace {

constexpr FileSlot seal_slot{0};

// After this many appended lines the file is replaced, which drops the outdated ones.
constexpr std::size_t appended_line_count_max = 4096;

}  // namespace

void SealFile::reset(DecodedSeal file, bool exists) {
    CHECK(!is_busy());
    file_ = std::move(file);
    exists_ = is_named_ = exists;
    must_replace_ = false;
    head_line_count_ = file_.seal.epochs.entries().size() + file_.seal.segments.size();
    unwritten_.clear();
    synced_epoch_count_ = epoch_count_;
    handle_.reset();
}

void SealFile::add_line(const std::string& line) {
    unwritten_ += line;
    file_.seal.closed.reset();
    if (++file_.line_count > head_line_count_ + appended_line_count_max) must_replace_ = true;
}

bool SealFile::add_epochs(const log::EpochCache& epochs) {
    log::EpochCache& own = file_.seal.epochs;
    if (own.latest() == epochs.latest()) return false;
    const Offset known = own.entries().empty() ? no_offset : own.entries().back().start;
    for (const log::EpochStart& epoch : epochs.entries()) {
        if (epoch.start >= known && own.assign(epoch.epoch, epoch.start))
            add_line(epoch_line(epoch, file_.crc));
    }
    ++epoch_count_;
    return true;
}

void SealFile::add_epoch_file(const FileSum& sum) {
    if (file_.seal.epoch_file == sum) return;
    add_line(epoch_file_line(sum, file_.crc));
    file_.seal.epoch_file = sum;
}

void SealFile::add_segment(const SegmentClaim& claim) {
    add_line(segment_line(claim, file_.crc));
    file_.seal.segments[claim.base] = claim;
    file_.seal.synced_end = std::max(file_.seal.synced_end, claim.end);
}

void SealFile::add_closed(const SegmentClaim& claim) {
    if (file_.seal.closed == claim) return;
    add_line(closed_line(claim, file_.crc));
    file_.seal.closed = claim;
    file_.seal.synced_end = std::max(file_.seal.synced_end, claim.end);
}

void SealFile::add_synced(Offset end) {
    if (end <= file_.seal.synced_end) return;
    add_line(synced_line(end, file_.crc));
    file_.seal.synced_end = end;
    keeps_handle_ = true;
}

void SealFile::replace(Seal seal) {
    file_.seal = std::move(seal);
    must_replace_ = true;
}

void SealFile::write(Durability durability, runtime::IoDone<void> done) {
    must_sync_ |= durability == Durability::synced;
    waiting_.push_back(std::move(done));
    if (!is_busy()) start();
}

std::vector<DiskOp> SealFile::take_operations() {
    const std::string path = directory_ + "/" + std::string(seal_file_name);
    if (must_replace_ || !exists_) {
        unwritten_ = encode_seal(file_.seal, file_.crc);
        file_.line_count = head_line_count_ = 0;
        handle_.reset();
    }
    Bytes text = Bytes::copy_of(as_bytes(std::exchange(unwritten_, {})));
    if (std::exchange(must_replace_, false)) {
        exists_ = is_named_ = must_sync_ = true;
        return write_atomically(path, std::move(text), seal_slot);
    }
    std::vector<DiskOp> operations;
    if (text.empty() && !must_sync_) return operations;
    if (handle_) {
        runner_.lend(seal_slot, std::move(handle_));
    } else {
        // If somebody has removed the file, the next start finds one without a head, and says so.
        operations.emplace_back(OpenFile{seal_slot, path, runtime::OpenMode::create_or_append});
    }
    exists_ = true;
    if (!text.empty()) operations.emplace_back(AppendFile{seal_slot, Payload(std::move(text))});
    if (!must_sync_) return operations;
    operations.emplace_back(SyncFile{seal_slot});
    if (!std::exchange(is_named_, true)) operations.emplace_back(SyncDirectory{directory_});
    return operations;
}

void SealFile::start() {
    std::vector<DiskOp> operations = take_operations();
    const std::uint64_t synced =
        std::exchange(must_sync_, false) ? epoch_count_ : synced_epoch_count_;
    auto ended = [this, synced, calls = std::exchange(waiting_, {})](
                     const Expected<void, IoError>& outcome) mutable {
        if (outcome) synced_epoch_count_ = synced;
        std::shared_ptr<runtime::File> handle = runner_.keep(seal_slot);
        if (handle && keeps_handle_) handle_ = std::move(handle);
        if (!waiting_.empty()) start();
        for (runtime::IoDone<void>& done : calls)
            done(outcome);
    };
    runner_.run(run_in_order(std::move(operations)), std::move(ended));
}

}  // namespace glasslog::storage
