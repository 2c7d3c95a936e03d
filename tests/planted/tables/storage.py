"""Mistakes in segments, indexes, checkpoints, producer state and recovery, for the tests of the storage."""

MUTANTS = {
    "a roll never syncs the old segment before it creates the new one": (
        "core/storage/partition_log/change.cpp",
        "const bool must_wait = std::max(saved_recovery_point_, recovery_point_) >= base ||",
        "const bool must_wait ="),
    "appends to a new segment do not wait for those to the old one": (
        "core/storage/partition_log/change.cpp",
        "if (writes_in_flight_ == 0) return begin();",
        "if (writes_in_flight_ < 1'000) return begin();"),
    "retention deletes the newest of the old segments first": (
        "core/storage/partition_log/change.cpp",
        "    for (const Offset base : bases) {\n        rename(base, SegmentFile::log);",
        "    for (auto at = bases.rbegin(); at != bases.rend(); ++at) {\n"
        "        const Offset base = *at;\n        rename(base, SegmentFile::log);"),
    "an offset index entry has the position of the next batch": (
        "core/storage/segment/segment.cpp",
        "offsets_.append(facts.last_offset, position);\n        times_",
        "offsets_.append(facts.last_offset, position + facts.size_bytes);\n        times_"),
    "a sealed time index has no entry for the largest timestamp": (
        "core/storage/segment/segment.cpp",
        "void SegmentIndexes::seal() {\n    times_.maybe_append(largest_);",
        "void SegmentIndexes::seal() {"),
    "the recovery point passes epochs that are not durable": (
        "core/storage/partition_log/partition_log.cpp",
        "point = std::min(state_->recovery_point_, state_->unsaved_epochs_);",
        "point = state_->recovery_point_;"),
    "the recovery point passes a segment that is not flushed": (
        "core/storage/partition_log/change.cpp",
        "    flusher_.expect_flush();\n",
        "    flusher_.expect_flush();\n    recovery_point_ = std::max(recovery_point_, sealed->end);\n"),
    "a producer snapshot has only the last batch": (
        "core/log/producer_state.cpp",
        "for (std::size_t i = 0; i <= last; ++i) {",
        "for (std::size_t i = last; i <= last; ++i) {"),
    "recovery does not replay the first batch after a producer snapshot": (
        "core/storage/recovery/recovery_segment.cpp",
        "if (facts.base_offset >= producers_end_ && current_ >= first_replayed_)",
        "if (facts.base_offset > producers_end_ && current_ >= first_replayed_)"),
    "recovery deletes the older of the later segments first": (
        "core/storage/recovery/recovery_segment.cpp",
        "    for (std::size_t i = found_.size(); i > index; --i) {\n"
        "        const Offset base = found_[i - 1].base;",
        "    for (std::size_t i = index; i < found_.size(); ++i) {\n"
        "        const Offset base = found_[i].base;"),
    "recovery keeps the producer snapshots beyond the log end": (
        "core/storage/recovery/recovery.cpp",
        "if (offset <= result_->log_end && wanted.contains(offset)) continue;",
        "if (offset > result_->log_end || wanted.contains(offset)) continue;"),
    "recovery does not sync what it has read": (
        "core/storage/recovery/recovery_segment.cpp",
        "        queue_.emplace_back(SyncFile{active_slot});\n",
        ""),
    "recovery reads the page cache after a failed sync": (
        "core/storage/recovery/recovery_segment.cpp",
        "if (!plan_.cut_at && pass_ == Pass::recover)",
        "if (!plan_.cut_at && pass_ == Pass::tail)"),
}
