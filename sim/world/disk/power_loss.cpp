// DiskImage, continued: which unsynced bytes and names survive a power loss (crash_model.hpp).

#include "core/base/random.hpp"
#include "sim/world/disk/disk_image.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::uint64_t page_bytes = 4096;

}  // namespace

std::vector<FileCrash> DiskImage::power_loss(const CrashModel& model, Draw draw) {
    std::vector<FileCrash> report;
    const std::map<InodeId, std::string> names = paths();
    for (auto& [id, f] : files_) {
        f.pins = 0;
        if (f.unsynced.empty() && f.missing.empty()) continue;
        clear_missing(f);
        const auto name = names.find(id);
        const std::string path = name == names.end() ? "" : name->second;
        FileCrash crash = lose_unsynced(f, path, model, draw);
        cut_missing(f, crash);
        overwrite_wounds(id, Wound::Sort::changed, f.bytes.size());
        if (!path.empty()) report.push_back(std::move(crash));
    }
    lose_unsynced_names(model.names, draw);
    collect_garbage();
    return report;
}

// A file whose last bytes never reached the disk is shorter there.
void DiskImage::cut_missing(File& f, FileCrash& crash) {
    for (auto range = f.missing.rbegin(); range != f.missing.rend(); ++range) {
        crash.written_bytes += range->end - range->begin;
        if (range->begin < f.bytes.size() && range->end >= f.bytes.size())
            f.bytes.resize(static_cast<std::size_t>(range->begin));
    }
    f.missing.clear();
}

void DiskImage::lose_unsynced_names(Unsynced fate, Draw& draw) {
    std::size_t prefix = fate == Unsynced::kept ? unsynced_names_.size() : 0;
    if (fate == Unsynced::suffix_lost) {
        prefix = below(draw("crash-names", ""), unsynced_names_.size() + 1);
    }
    for (std::size_t i = 0; i < unsynced_names_.size(); ++i) {
        const NameChange& change = unsynced_names_[i];
        const bool is_subset = fate == Unsynced::subset_lost || fate == Unsynced::mixed;
        const bool by_itself =
            is_subset && Ratio{1, 2}.holds(draw("crash-name", change.back().name));
        if (i >= prefix && !by_itself) continue;
        for (const Edit& edit : change) {
            Entries& entries = directories_.at(edit.directory).durable;
            if (edit.inode == nothing) {
                entries.erase(edit.name);
            } else {
                entries[edit.name] = edit.inode;
            }
        }
    }
    unsynced_names_.clear();
    for (auto& [id, directory] : directories_)
        directory.cached = directory.durable;
}

FileCrash DiskImage::lose_unsynced(File& f,
                                   const std::string& path,
                                   const CrashModel& general,
                                   Draw& draw) {
    FileCrash out{path, 0, 0, false};
    CrashModel model = general;
    if (model.contents == Unsynced::mixed) {
        constexpr std::array fates{Unsynced::kept,
                                   Unsynced::lost,
                                   Unsynced::suffix_lost,
                                   Unsynced::subset_lost};
        model.contents = fates[below(draw("crash-fate", path), fates.size())];
    }
    for (const Change& change : f.unsynced)
        out.written_bytes += change.is_append ? change.end - change.begin : 0;
    std::size_t keep = model.contents == Unsynced::kept ? f.unsynced.size() : 0;
    const bool partly =
        model.contents == Unsynced::suffix_lost || model.contents == Unsynced::subset_lost;
    if (partly) keep = below(draw("crash-keep", path), f.unsynced.size() + 1);
    std::vector<std::uint8_t> torn;  // bytes of the first append that is lost
    std::vector<std::uint8_t> after;
    std::uint64_t touched = f.bytes.size();
    std::vector<Change> changes = std::exchange(f.unsynced, {});
    for (std::size_t i = changes.size(); i-- > 0;) {
        const Change& change = changes[i];
        if (i + 1 == keep) after = f.bytes;
        touched = std::min(touched, change.begin);
        const auto begin = static_cast<std::ptrdiff_t>(change.begin);
        if (change.is_append) {
            if (i == keep) torn.assign(f.bytes.begin() + begin, f.bytes.end());
            f.bytes.resize(static_cast<std::size_t>(change.begin));
        } else {
            f.bytes.insert(f.bytes.end(), change.removed.begin(), change.removed.end());
        }
    }
    if (keep > 0) {
        const std::vector<std::uint8_t> platter = std::exchange(f.bytes, std::move(after));
        for (std::size_t i = 0; i < keep; ++i)
            out.kept_bytes += changes[i].is_append ? changes[i].end - changes[i].begin : 0;
        const std::uint64_t first = touched / page_bytes * page_bytes;
        for (std::uint64_t page = first;
             model.contents == Unsynced::subset_lost && page < f.bytes.size();
             page += page_bytes) {
            if (Ratio{1, 2}.holds(draw("crash-page", path))) continue;
            const std::uint64_t end = std::min<std::uint64_t>(page + page_bytes, f.bytes.size());
            for (auto at = static_cast<std::size_t>(std::max(page, touched)); at < end; ++at)
                f.bytes[at] = at < platter.size() ? platter[at] : 0;
            out.is_torn = true;
        }
    }
    if (model.sector_bytes != 0 && !torn.empty()) {
        const std::uint64_t begin = f.bytes.size();
        const std::uint64_t reached = begin + below(draw("crash-tear", path), torn.size());
        const std::uint64_t cut = reached / model.sector_bytes * model.sector_bytes;
        if (cut > begin) {
            const auto count = static_cast<std::ptrdiff_t>(cut - begin);
            f.bytes.insert(f.bytes.end(), torn.begin(), torn.begin() + count);
            out.kept_bytes += cut - begin;
            out.is_torn = out.is_torn || cut - begin < torn.size();
        }
    }
    return out;
}

}  // namespace glasslog::sim
