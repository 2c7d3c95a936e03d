#include "sim/run/damage_aim.hpp"

#include "core/base/random.hpp"
#include "core/metadata/driver/bootstrap.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/integrity/directory_check.hpp"
#include "sim/properties/server_files.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace glasslog::sim {
namespace {

// Most of what can go wrong after damage needs a file with records.
constexpr std::size_t weight_of_records = 4;
constexpr std::uint64_t sector_bytes = 512;

class DamageAim {
public:
    DamageAim(const FaultKind& fault, const DiskImage& disk, std::uint64_t random)
        : fault_(fault), disk_(disk), random_(random) {}

    // The kind is drawn first, so that the files of a long log do not hide the single ones.
    std::optional<std::string> choose_file(const FileChoice& choice) {
        std::vector<std::string> paths = disk_.files();
        for (const std::string& path : disk_.former_files())
            paths.push_back(path);
        std::erase_if(paths, [&](const std::string& path) { return !fits(choice, path); });
        std::vector<const FileKind*> kinds;
        for (const std::string& path : paths) {
            const FileKind* const kind = kind_of_file(disk_, path);
            if (std::ranges::count(kinds, kind) > 0) continue;
            kinds.insert(kinds.end(), kind->use == FileUse::records ? weight_of_records : 1, kind);
        }
        if (kinds.empty()) return std::nullopt;
        const FileKind& kind = *pick(kinds);
        std::erase_if(paths, [&](const auto& path) { return !is_of_kind(disk_, path, kind); });
        return pick(paths);
    }

    // Returns a value for each parameter after the file.
    std::vector<std::uint64_t> choose_numbers(const std::string& path) {
        if (is<OutdateFile>()) return {1 + draw(disk_.former_contents(path).size())};
        const Bytes bytes = disk_.contents(path).value_or(Bytes());
        const FileKind* const kind = kind_of_file(disk_, path);
        const std::vector<std::uint64_t> starts = kind != nullptr && kind->use == FileUse::records
                                                      ? batch_starts(bytes.view())
                                                      : std::vector<std::uint64_t>();
        const std::uint64_t anywhere = draw(bytes.size());
        // The last batch is the one that recovery can mistake for a torn write.
        std::uint64_t boundary = 0;
        if (!starts.empty()) boundary = draw(3) == 0 ? starts.back() : pick(starts);
        if (is<ShortenFile>()) return {draw(2) == 0 ? boundary : anywhere};
        if (is<ZeroRange>()) {
            if (draw(3) == 0) return {anywhere / sector_bytes * sector_bytes, sector_bytes};
            return {draw(3) == 0 ? boundary : anywhere, std::uint64_t{4} << draw(8)};
        }
        const bool is_unchecked = !starts.empty() && draw(2) == 0;
        const std::uint64_t position = is_unchecked ? boundary + unchecked_byte() : anywhere;
        // A low bit turns a digit into another digit, and a number into a plausible one.
        return {position, draw(2) == 0 ? draw(4) : draw(8)};
    }

private:
    template <typename F>
    bool is() const {
        return &fault_ == &kind_of(F{});
    }

    std::uint64_t draw(std::uint64_t bound) {
        const std::uint64_t value = StableHash().add(random_).add(++draw_count_).value();
        return below(value, std::max<std::uint64_t>(bound, 1));
    }

    template <typename T>
    T pick(const std::vector<T>& all) {
        return all[static_cast<std::size_t>(draw(all.size()))];
    }

    // The CRC leaves out the base offset, the length, the leader epoch and the magic byte. The
    // lowest byte of a field gives a value that could be right.
    std::uint64_t unchecked_byte() {
        return draw(2) == 0 ? pick<std::uint64_t>({7, 7, 11, 15, 15})
                            : draw(protocol::batch_crc_begin);
    }

    static std::vector<std::uint64_t> batch_starts(ByteView file) {
        std::vector<std::uint64_t> starts;
        for (ByteView rest = file; const auto batch = protocol::BatchView::read(rest);) {
            starts.push_back(file.size() - rest.size());
            rest = rest.subspan(batch->size());
        }
        return starts;
    }

    bool fits(const FileChoice& choice, const std::string& path) const {
        if (!is_of_kind(disk_, path, *choice.kind)) return false;
        const auto partition = partition_in_path(path);
        if (!choice.partition.empty() && (!partition || partition->text() != choice.partition))
            return false;
        // Simulated disks are formatted as by Kafka's tool, so these two files have nothing to be
        // restored from until the first start has copied them.
        const bool is_formatted = path.ends_with(storage::meta_file_name) ||
                                  path.ends_with(metadata::bootstrap_file_name);
        if (is_formatted && !disk_.find(path + std::string(storage::copy_suffix))) return false;
        if (is<OutdateFile>()) return !disk_.former_contents(path).empty();
        const auto file = disk_.find(path);
        if (!file || disk_.size(*file) > 0) return file.has_value();
        // Damage has emptied this one, or it stands in for a file that is lost already.
        return is<LoseFile>() && std::ranges::count(disk_.wounds(), *file, &Wound::file) == 0;
    }

    const FaultKind& fault_;
    const DiskImage& disk_;
    std::uint64_t random_;
    std::uint64_t draw_count_ = 0;
};

}  // namespace

std::optional<FaultStep> aim_damage(FaultStep step, const DiskImage& disk, std::uint64_t random) {
    DamageAim aim(*step.kind, disk, random);
    FaultArgument& file = step.values.front();
    if (const auto* const choice = std::get_if<FileChoice>(&file)) {
        const auto chosen = aim.choose_file(*choice);
        if (!chosen) return std::nullopt;
        file = *chosen;
    }
    const std::vector<std::uint64_t> numbers = aim.choose_numbers(std::get<std::string>(file));
    for (std::size_t at = 1; at < step.values.size(); ++at) {
        if (std::holds_alternative<std::monostate>(step.values[at]))
            step.values[at] = static_cast<std::int64_t>(numbers.at(at - 1));
    }
    return step;
}

}  // namespace glasslog::sim
