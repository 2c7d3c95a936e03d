#pragma once

// Marks name branches that fence, expire, recover or load, and that leave no other event. A
// scenario waits for one with `sometimes WORD`, so a test notices when it no longer gets there.
// Only source files include this header, so that a new mark recompiles little.

#include "core/trace/log.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::trace {

// Each has a word in mark_words, in this order.
enum class Mark : std::uint8_t {
    late_stop_replica,
    fenced_share_write,
    failed_share_check,
    lost_share_session,
    copy_of_later_leader,
    next_block_of_copy,
    last_producer_epoch,
    znode_used_again,
    removed_while_moving,
    rewritten_while_moving,
    search_during_rebuild,
    folder_without_id,
};

inline constexpr auto mark_words = std::to_array<std::string_view>({
    "late-stop-replica",
    "fenced-share-write",
    "failed-share-check",
    "lost-share-session",
    "copy-of-later-leader",
    "next-block-of-copy",
    "last-producer-epoch",
    "znode-used-again",
    "removed-while-moving",
    "rewritten-while-moving",
    "search-during-rebuild",
    "folder-without-id",
});

static_assert(mark_words.size() == static_cast<std::size_t>(Mark::folder_without_id) + 1);

// A mark is a log line of the level `debug` in this room, whose text is its word.
inline constexpr std::string_view mark_room = "mark";

inline void mark(runtime::Trace& trace, Mark reached) {
    log(trace,
        LogLevel::debug,
        mark_room,
        std::string(mark_words[static_cast<std::size_t>(reached)]));
}

}  // namespace glasslog::trace
