"""Nine basic mistakes, for which every failing test is listed."""

MUTANTS = {
    "recovery keeps a torn tail": (
        "core/storage/recovery/recovery_segment.cpp",
        "if (plan_.rule != RecoveryRule::keep_torn_tail || plan_.cut_at) {",
        "if (plan_.cut_at) {"),
    "CRC is not checked": (
        "core/protocol/batch/record_batch.cpp",
        "return crc32c(bytes_.subspan(batch_crc_begin)) == crc();",
        "return crc32c(bytes_.subspan(batch_crc_begin)) == crc() || true;"),
    "duplicates are detected among four batches instead of five": (
        "core/log/producer_state.hpp",
        "inline constexpr std::size_t batch_window = 5;",
        "inline constexpr std::size_t batch_window = 4;"),
    "ListOffsets skips a segment whose largest timestamp is the requested one": (
        "core/storage/partition_log/search.cpp",
        "while (index < log_.segments_.size() && log_.segments_[index].largest.timestamp < timestamp)",
        "while (index < log_.segments_.size() && log_.segments_[index].largest.timestamp <= timestamp)"),
    "high watermark ahead of the log end": (
        "core/replication/partition/followers.cpp",
        "std::max(before, replicated_end(state_, rules_, now_));",
        "std::max(before, replicated_end(state_, rules_, now_)) + (state_.local_end > before);"),
    "all random numbers of the simulator share one counter": (
        "sim/world/keyed_random.cpp",
        "const std::uint64_t n = slot.count++;",
        "const std::uint64_t n = slots_[0].count++;"),
    "a crash model keeps unsynced bytes": (
        "sim/world/disk/power_loss.cpp",
        "std::size_t keep = model.contents == Unsynced::kept ? f.unsynced.size() : 0;",
        "std::size_t keep = f.unsynced.size();"),
    "an index is rebuilt with a wrong position": (
        "core/storage/recovery/recovery_segment.cpp",
        "indexes_->add(facts, batch.position);",
        "indexes_->add(facts, batch.position + 1);"),
    "an unclean restart leaves a replica eligible as leader": (
        "core/metadata/controller/brokers.cpp",
        "            is_clean ? Presence{.leaves = id} : Presence{.unclean = id},\n",
        "            Presence{.leaves = id},\n"),
}
