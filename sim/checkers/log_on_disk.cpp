#include "sim/checkers/log_on_disk.hpp"

#include "core/log/batch_facts.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

std::uint64_t digest_of(ByteView batch) {
    return StableHash().add(batch).value();
}

bool is_lost(const DiskImage& disk, InodeId file) {
    return std::ranges::any_of(disk.wounds(),
                               [file](const Wound& wound) { return wound.former_file == file; });
}

// Recovery cuts off a batch that a power loss has torn. If a fault takes those bytes away first,
// the node never gets to cut them, and only the checkers still see them. In a file without a wound,
// a torn batch is the node's mistake, so it is read and compared.
bool is_torn_behind_wound(const DiskImage& disk, InodeId file, ByteView batch) {
    const bool is_wounded = std::ranges::any_of(disk.wounds(), [&](const Wound& wound) {
        return wound.former_file.value_or(wound.file) == file && disk.is_open(wound);
    });
    return is_wounded && !protocol::BatchView::read(batch)->is_crc_right();
}

// The checkers also see lost files. A lost segment is left out once a snapshot reaches the next
// one, because the node cannot delete it, and it may end with records that were never committed.
std::vector<InodeId> segments_in(const DiskImage& disk, const std::string& folder) {
    constexpr std::size_t digit_count = 20;
    std::vector<std::string> names;
    std::string snapshot_end;
    if (const auto entries = disk.list(folder)) {
        for (const runtime::DirectoryEntry& entry : *entries) {
            if (entry.name.ends_with(".log")) names.push_back(entry.name);
            if (entry.name.ends_with(".checkpoint"))
                snapshot_end = std::max(snapshot_end, entry.name.substr(0, digit_count));
        }
    }
    std::ranges::sort(names);
    std::vector<InodeId> files;
    for (const std::string& name : names) {
        if (!files.empty() && is_lost(disk, files.back()) &&
            name.substr(0, digit_count) <= snapshot_end)
            files.pop_back();
        files.push_back(*disk.find(fmt::format("{}/{}", folder, name)));
    }
    return files;
}

}  // namespace

void LogOnDisk::note_last_place() {
    const Place& place = places_.back();
    if (!last_places_.empty() && last_places_.back().file == place.file) last_places_.pop_back();
    last_places_.push_back(place);
}

// A log that was truncated and appended to has a different batch at the position of the last known
// one.
void LogOnDisk::forget_what_changed(const DiskImage& disk) {
    while (!places_.empty()) {
        const Place& place = places_.back();
        const bool is_there = disk.exists(place.file) && disk.size(place.file) >= place.end;
        if (is_there) {
            const auto size = static_cast<std::size_t>(place.end - place.begin);
            const Bytes bytes = disk.read(place.file, place.begin, size);
            if (digest_of(bytes.view()) == batches_.back().digest) return;
        }
        places_.pop_back();
        batches_.pop_back();
        last_places_.pop_back();
        if (!places_.empty()) note_last_place();
    }
}

void LogOnDisk::read_file(const DiskImage& disk, InodeId file, const CommittedPrefix& committed) {
    const auto last =
        std::ranges::find(last_places_.rbegin(), last_places_.rend(), file, &Place::file);
    std::uint64_t position = last == last_places_.rend() ? 0 : last->end;
    const std::uint64_t size = disk.size(file);
    if (size <= position) return;
    const Bytes bytes = disk.read(file, position, static_cast<std::size_t>(size - position));
    ByteView rest = bytes.view();
    while (!rest.empty()) {
        const auto facts = log::read_facts(rest);
        if (!facts || is_torn_behind_wound(disk, file, rest)) return;
        LoggedBatch batch;
        batch.base = facts->base_offset;
        batch.end = facts->last_offset + 1;
        batch.epoch = facts->leader_epoch;
        batch.digest = digest_of(rest.first(facts->size_bytes));
        // A damaged log can lack segments.
        const bool follows_lost =
            !batches_.empty() && batches_.back().end < batch.base && !disk.wounds().empty();
        const bool is_first = batches_.empty() || follows_lost;
        const auto* const below = is_first ? committed.ending_at(batch.base) : nullptr;
        const std::uint64_t before = below != nullptr   ? below->batch.chain
                                     : batches_.empty() ? 0
                                                        : batches_.back().chain;
        batch.chain = chain_after(before, batch);
        batches_.push_back(batch);
        places_.push_back({file, position, position + facts->size_bytes});
        note_last_place();
        position += facts->size_bytes;
        rest = rest.subspan(facts->size_bytes);
    }
}

std::size_t LogOnDisk::read(const DiskImage& disk, const CommittedPrefix& committed) {
    forget_what_changed(disk);
    const std::vector<InodeId> files = segments_in(disk, folder_);
    // A snapshot replaces the first file, and a repair any. A segment that was set aside keeps its
    // bytes under another name.
    auto listed = files.begin();
    for (const Place& place : last_places_)
        listed = std::find(listed, files.end(), place.file);
    if (!places_.empty() && (listed == files.end() || files.front() != places_.front().file)) {
        places_.clear();
        last_places_.clear();
        batches_.clear();
    }
    const std::size_t known = batches_.size();
    for (const InodeId file : files)
        read_file(disk, file, committed);
    return known;
}

std::span<const LoggedBatch> LogOnDisk::durable(const DiskImage& disk) const {
    std::size_t count = places_.size();
    while (count > 0) {
        const Place& place = places_[count - 1];
        const std::uint64_t size = disk.size(place.file);
        if (place.end + disk.unsynced_bytes(place.file) <= size) break;
        --count;
    }
    return std::span(batches_).first(count);
}

}  // namespace glasslog::sim
