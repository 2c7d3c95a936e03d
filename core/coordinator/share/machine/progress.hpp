#pragma once

// Progress: what is stored about one partition for one share group: where it starts, and what has
// happened to the records after that. Merging only moves records forward, so a write that is
// repeated or late changes nothing. Source: KIP-932.

#include "core/base/uuid.hpp"
#include "core/coordinator/share/machine/offset_ranges.hpp"
#include "core/trace/kinds/group.hpp"

#include <string>
#include <string_view>

namespace glasslog::coordinator::share {

struct ShareKey {
    std::string group;
    Uuid topic;
    PartitionIndex index;

    // "GROUP:TOPIC-ID:PARTITION", as in FindCoordinator.
    std::string text() const;

    friend auto operator<=>(const ShareKey&, const ShareKey&) = default;
};

// share_partition.hpp shows the transitions. The numbers are those in __share_group_state, which
// never contains `acquired`.
enum class RecordState : std::int8_t {
    available = 0,
    acquired = 1,
    acknowledged = 2,
    archiving = 3,
    archived = 4
};

constexpr trace::ShareState traced(RecordState state) {
    return static_cast<trace::ShareState>(state);
}

std::string_view name(RecordState state);

// Returns the state for a number in a message. A lock counts as available, and a number above the
// known ones as archived.
RecordState stored_state(std::int8_t number);

struct Delivery {
    RecordState state = RecordState::available;
    std::int16_t count = 0;

    bool is_finished() const {
        return state == RecordState::acknowledged || state == RecordState::archived;
    }

    friend bool operator==(const Delivery&, const Delivery&) = default;
};

struct Progress {
    Offset start = no_offset;           // no_offset until a leader has chosen it
    OffsetRanges<Delivery> deliveries;  // from `start` on; missing offsets are available

    // For each record, keeps a finished state, or else `archiving`, or else the higher count.
    void merge(OffsetRange range, const Delivery& delivery);
    void merge(const Progress& other);
    void raise_start(Offset to);

    // Counts the finished records from `start` on, up to INT32_MAX. Source: KIP-1226.
    std::int32_t finished_count() const;

    friend bool operator==(const Progress&, const Progress&) = default;
};

// Converts from and to the messages that have some of `start_offset`, `delivery_complete_count` and
// `state_batches`. Batches with invalid offsets are skipped.
template <typename Message>
Progress progress_in(const Message& message) {
    Progress progress;
    if constexpr (requires { message.start_offset; }) progress.raise_start(message.start_offset);
    if constexpr (requires { message.state_batches; }) {
        for (const auto& [first, last, state, count] : message.state_batches)
            progress.merge({first, last}, {stored_state(state), count});
    }
    return progress;
}

template <typename Message>
void put_progress(const Progress& progress, std::int32_t finished_count, Message& message) {
    if constexpr (requires { message.start_offset; }) message.start_offset = progress.start;
    if constexpr (requires { message.delivery_complete_count; })
        message.delivery_complete_count = finished_count;
    if constexpr (requires { message.state_batches; }) {
        for (const auto& [last, piece] : progress.deliveries.pieces()) {
            const auto state = static_cast<std::int8_t>(piece.value.state);
            message.state_batches.push_back({piece.range.first, last, state, piece.value.count});
        }
    }
}

}  // namespace glasslog::coordinator::share
