#include "cli/node/storage/stored_segments.hpp"

#include "core/log/epoch_cache.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <algorithm>

namespace glasslog::cli {

namespace {

using replication::RemoteSegment;

class UnwatchedProgress final : public os::StoreProgress {
public:
    void advance() override {}

    bool is_cancelled() const override { return false; }
};

// Reads a big-endian field of the last entry of an index, or returns nothing if it is empty.
std::optional<std::int64_t> last_index_field(const Bytes& index,
                                             std::size_t from_end,
                                             std::size_t size) {
    if (index.size() < from_end) return std::nullopt;
    std::uint64_t value = 0;
    for (const auto byte : index.view().last(from_end).first(size))
        value = value << 8 | static_cast<std::uint8_t>(byte);
    return static_cast<std::int64_t>(value);
}

}  // namespace

Expected<std::vector<RemoteSegment>, IoError> list_stored_segments(
    os::BlockingStore& store, const replication::RemoteSegmentId::Partition& partition) {
    UnwatchedProgress progress;
    const runtime::ObjectNames names =
        TRY(store.list(replication::object_folder(partition), progress));
    return replication::stored_segments(partition, names);
}

Expected<void, IoError> describe_stored_segment(os::BlockingStore& store, RemoteSegment& segment) {
    UnwatchedProgress progress;
    const auto key = [&](std::string_view suffix) {
        return replication::object_key(segment.id, segment.base, suffix);
    };
    const auto get = [&](std::string_view suffix, std::int64_t position = 0) {
        return store.get(key(suffix), {static_cast<std::uint64_t>(position), INT32_MAX}, progress);
    };
    const Unexpected damaged{IoError{IoCode::damaged, key(".*")}};
    const Bytes offsets = TRY(get(".index"));
    const Bytes times = TRY(get(".timeindex"));
    const Bytes history = TRY(get(replication::epochs_suffix));
    const std::int64_t position = last_index_field(offsets, 4, 4).value_or(0);
    const Bytes tail = TRY(get(".log", position));
    auto epochs = log::decode_epoch_checkpoint(history.view());
    if (!epochs || tail.empty() || position + std::ssize(tail) > INT32_MAX) return damaged;
    segment.size_bytes = static_cast<std::int32_t>(position + std::ssize(tail));
    segment.max_timestamp = last_index_field(times, 12, 8).value_or(-1);
    LeaderEpoch last_epoch = no_leader_epoch;
    for (ByteView rest = tail.view(); !rest.empty();) {
        const auto batch = protocol::BatchView::read(rest);
        if (!batch || !batch->is_crc_right() || batch->base_offset() < segment.base) return damaged;
        segment.last = batch->last_offset();
        segment.max_timestamp = std::max(segment.max_timestamp, batch->max_timestamp());
        last_epoch = batch->leader_epoch();
        rest = rest.subspan(batch->size());
    }
    epochs->truncate_from_end(segment.end());
    epochs->truncate_from_start(segment.base);
    for (const auto& [epoch, start] : epochs->entries())
        segment.epochs.push_back({epoch, start});
    // A copy that was given up can have the records of another history than its epochs.
    if (segment.epochs.empty() || segment.epochs.back().epoch != last_epoch) return damaged;
    return {};
}

}  // namespace glasslog::cli
