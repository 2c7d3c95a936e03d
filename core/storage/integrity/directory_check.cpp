#include "core/storage/integrity/directory_check.hpp"

#include "core/storage/integrity/seal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>

namespace glasslog::storage {

std::string_view checkpoint_file_name(CheckpointKind kind) {
    constexpr std::array<std::string_view, checkpoint_kind_count> names{
        "recovery-point-offset-checkpoint",
        "log-start-offset-checkpoint",
        "replication-offset-checkpoint",
        "cleaner-offset-checkpoint"};
    return names.at(static_cast<std::size_t>(kind));
}

bool has_entry_named(const std::vector<runtime::DirectoryEntry>& entries, std::string_view name) {
    return std::ranges::any_of(entries, [&](const auto& entry) { return entry.name == name; });
}

void Authorship::add_folder(const std::vector<runtime::DirectoryEntry>& entries) {
    if (has_entry_named(entries, seal_file_name)) {
        has_seal = true;
        return;
    }
    for (const runtime::DirectoryEntry& entry : entries)
        has_unsealed_records |= entry.name.ends_with(suffix(SegmentFile::log)) && entry.size > 0;
}

bool Authorship::is_meta_foreign(const std::vector<runtime::DirectoryEntry>& entries) const {
    const std::string copy = fmt::format("{}{}", meta_file_name, copy_suffix);
    return !has_seal && (has_unsealed_records || !has_entry_named(entries, copy));
}

OffsetCheckpoint safe_offsets(const Bytes& copied,
                              const Bytes& rival,
                              const std::optional<Bytes>& spare) {
    auto offsets = decode_offset_checkpoint(copied.view());
    if (!offsets) return {};
    const auto others = decode_offset_checkpoint(rival.view());
    const auto is_spare = [&](const Bytes& one) {
        return spare && as_text(spare->view()) == as_text(one.view());
    };
    if (!others || is_spare(copied)) return std::move(*offsets);
    if (is_spare(rival)) return *others;
    // The line of a deleted topic would make a start miss its folder.
    std::erase_if(*offsets, [&](const auto& line) { return !others->contains(line.first); });
    for (auto& [name, offset] : *offsets)
        offset = std::min(offset, others->at(name));
    return std::move(*offsets);
}

// Two random ids differ in about 60 bits, and one character of an id holds six.
bool resembles(const Uuid& one, const Uuid& other) {
    constexpr int character_bit_count = 6;
    return std::popcount(one.high ^ other.high) + std::popcount(one.low ^ other.low) <=
           character_bit_count;
}

TopicIdVerdict judge_topic_id(const std::optional<Bytes>& file, const Uuid& sealed) {
    const ByteView text = file ? file->view() : ByteView();
    const auto id = decode_partition_metadata(text);
    if (sealed.is_zero()) {
        if (id) return {*id};
        // The file is written atomically, so no crash leaves it unreadable.
        return {std::nullopt, file ? "it has no valid topic id" : ""};
    }
    const std::string expected = encode_partition_metadata(sealed);
    if (as_text(text) == expected) return {sealed};
    if (!file) return {sealed, "it is missing"};
    // One of the two files is that of an earlier topic with this name, and it can be the seal.
    if (id && !resembles(*id, sealed))
        return {std::nullopt, fmt::format("it has the topic id {}, but the seal {}", *id, sealed)};
    return {sealed, fmt::format("it does not match the topic id {} in the seal", sealed)};
}

}  // namespace glasslog::storage
