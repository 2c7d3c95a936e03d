#include "core/storage/integrity/repair_job.hpp"

#include "core/protocol/batch/header_fields.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr std::size_t suspect_bytes_max = 4096;
constexpr std::size_t kept_bytes_max = 256 << 10;

}  // namespace

RepairJob::RepairJob(RepairPlan plan) : plan_(std::move(plan)), check_(plan_.base) {}

Step RepairJob::step(const Completion& completion) {
    if (completion.error) return Finished{completion.error};
    const bool has_read = std::exchange(is_reading_, false);
    if (phase_ == Phase::opening && queue_.empty()) {
        original_bytes_ = completion.size;
        phase_ = Phase::scanning;
    } else if (has_read && phase_ == Phase::inspecting) {
        suspect_ = completion.bytes;
    } else if (has_read) {
        scanner_->feed(completion.bytes.view());
    }
    while (queue_.empty()) {
        if (phase_ == Phase::waiting || phase_ == Phase::over) return Finished{};
        advance();
    }
    DiskOp operation = std::move(queue_.front());
    queue_.pop_front();
    is_reading_ = std::holds_alternative<ReadFile>(operation);
    return operation;
}

void RepairJob::advance() {
    if (phase_ == Phase::scanning) return scan();
    if (phase_ == Phase::inspecting) {
        phase_ = patch() ? Phase::scanning : Phase::waiting;
        return;
    }
    queue_.emplace_back(RemovePath{plan_.copy_path, IfMissing::go_on});
    queue_.emplace_back(OpenFile{copy_slot, plan_.copy_path, runtime::OpenMode::create});
    queue_.emplace_back(
        OpenFile{original_slot, plan_.path, runtime::OpenMode::read, IfMissing::go_on});
    phase_ = Phase::opening;
}

Witnesses RepairJob::witnesses() const {
    return {.epochs = &plan_.epochs,
            .index = plan_.index ? &*plan_.index : nullptr,
            .allows_any_gap = plan_.is_compacted && !plan_.index};
}

// Keeps one batch of the original, or asks for its bytes.
void RepairJob::scan() {
    const bool has_fixed_end = plan_.rest != RepairPlan::Rest::repaired;
    if (check_.next() >= plan_.end && (has_fixed_end || position_ >= original_bytes_)) return end();
    if (!scanner_) scanner_.emplace(position_, original_bytes_, CheckCrc::yes);
    const ScanResult result = scanner_->next();
    if (const auto* wants = std::get_if<WantsBytes>(&result)) {
        queue_.emplace_back(ReadFile{original_slot, wants->position, wants->max_bytes});
        return;
    }
    if (std::holds_alternative<ScannedBatch>(result) && position_ != plan_.bad_position &&
        !check_.accept(*protocol::BatchView::read(scanner_->batch()), position_, witnesses()))
        return keep(scanner_->batch());
    scanner_.reset();
    suspect_ = {};
    phase_ = Phase::inspecting;
    if (position_ < original_bytes_)
        queue_.emplace_back(ReadFile{original_slot, position_, suspect_bytes_max});
}

// One flipped bit leaves either the CRC of a batch as it was, or all that the CRC covers.
bool RepairJob::resembles_suspect(const protocol::BatchView& batch) const {
    const std::size_t size = std::min(suspect_.size(), batch.size());
    if (size < protocol::batch_header_size) return false;
    const auto is_equal = [&](std::size_t begin, std::size_t end) {
        return std::ranges::equal(suspect_.view().subspan(begin, end - begin),
                                  batch.bytes().subspan(begin, end - begin));
    };
    return is_equal(protocol::batch_crc_at, protocol::batch_crc_begin) ||
           is_equal(protocol::batch_crc_begin, size);
}

// Replicas compact at different times, so a batch with the right offsets can have other records
// than the lost one. Suppose that this log has the old value at 2, and has lost the tombstone at 5,
// which the other replica has removed together with that value. With its version of the batch, the
// key would come back. So a compacted batch must resemble the lost one, or lead to a segment of the
// size that the seal knows (has_improved).
bool RepairJob::patch() {
    while (const auto batch = protocol::BatchView::read(offered_.view())) {
        const Bytes bytes = offered_.slice(0, batch->size());
        offered_ = offered_.slice(batch->size(), offered_.size() - batch->size());
        const bool is_whole = batch->record_count() - 1 == batch->last_offset_delta();
        const bool is_identified = is_whole && plan_.epochs.epoch_at(batch->last_offset());
        const bool is_sure = (is_identified && !plan_.is_compacted) || resembles_suspect(*batch);
        const bool may_guess = plan_.is_compacted && plan_.size_bytes.has_value();
        if (!(is_sure || may_guess) || !batch->is_crc_right() || position_ > INT32_MAX) continue;
        if (check_.accept(*batch, position_, witnesses())) continue;
        has_patched_ = true;
        is_guessing_ |= !is_sure;
        keep(bytes.view());
        return true;
    }
    offered_ = {};
    return false;
}

std::optional<Offset> RepairJob::wanted() const {
    return phase_ == Phase::waiting ? std::optional(check_.next()) : std::nullopt;
}

bool RepairJob::offer(Bytes batches) {
    offered_ = std::move(batches);
    if (!patch()) return false;
    phase_ = Phase::scanning;
    return true;
}

void RepairJob::give_up() {
    has_given_up_ = true;
    end();
}

bool RepairJob::has_improved() const {
    if (has_given_up_) return has_patched_ && !is_guessing_;
    return position_ == plan_.size_bytes.value_or(position_) && !is_intact();
}

bool RepairJob::is_intact() const {
    return !has_given_up_ && !has_patched_ && (has_rest() || original_bytes_ == position_) &&
           position_ == plan_.size_bytes.value_or(position_);
}

void RepairJob::keep(ByteView batch) {
    kept_.insert(kept_.end(), batch.begin(), batch.end());
    position_ += batch.size();
    if (kept_.size() >= kept_bytes_max) write_kept();
}

void RepairJob::write_kept() {
    if (!kept_.empty())
        queue_.emplace_back(AppendFile{copy_slot, Payload(Bytes::from(std::exchange(kept_, {})))});
}

// The sync spares the log from waiting for it when the copy takes over.
void RepairJob::end() {
    phase_ = Phase::over;
    if (!has_improved()) return;
    write_kept();
    queue_.emplace_back(SyncFile{copy_slot});
}

}  // namespace glasslog::storage
