#pragma once

// What a power loss does to unsynced data.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// kept: all of it survives. lost: none of it survives. suffix_lost: a keyed-random prefix of the
// writes survives. subset_lost: each page (4 KiB) and each directory entry survives or not,
// independently of the others; a lost page within the surviving length reads as zeros. mixed: each
// file has one of these fates; for names, subset_lost. Synced data survives under every model.
enum class Unsynced : std::uint8_t { kept, lost, suffix_lost, subset_lost, mixed };

// contents: appended bytes and truncations. names: created, renamed and removed directory entries
// that no sync_directory covered. sector_bytes: 0, or the first lost write survives up to the end
// of a sector of this size (512, 4096): a torn write.
struct CrashModel {
    Unsynced contents = Unsynced::lost;
    Unsynced names = Unsynced::lost;
    std::uint32_t sector_bytes = 0;

    friend bool operator==(const CrashModel&, const CrashModel&) = default;
};

// All useful combinations, for tests that try every model.
std::vector<CrashModel> all_crash_models();

// "lose-unsynced+tear", the words of the scenario language.
std::string text(const CrashModel& model);

}  // namespace glasslog::sim
