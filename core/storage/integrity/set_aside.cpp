#include "core/storage/integrity/set_aside.hpp"

#include "core/base/text/parse.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/names.hpp"

#include <fmt/format.h>

namespace glasslog::storage {

std::string aside_file_name(Offset base, WallTime now) {
    return fmt::format("{}.{}{}",
                       segment_file_name(base, SegmentFile::log),
                       now.milliseconds(),
                       aside_suffix);
}

bool is_expired_aside(std::string_view name, WallTime now) {
    constexpr std::int64_t lifetime_ms = std::int64_t{7} * 86'400'000;
    if (!name.ends_with(aside_suffix)) return false;
    name.remove_suffix(aside_suffix.size());
    const auto time_ms = parse_number<std::int64_t>(name.substr(name.rfind('.') + 1));
    return time_ms && *time_ms < now.milliseconds() - lifetime_ms;
}

Job copy_end_of_file(FileSlot from, std::uint64_t position, FileSlot to, std::string path) {
    enum class At : std::uint8_t { begin, writing, reading };
    return [=, at = At::begin, rest = Job()](Completion completion) mutable -> Step {
        if (rest) return rest(std::move(completion));
        if (completion.error) return Finished{completion.error};
        switch (std::exchange(at, at == At::writing ? At::reading : At::writing)) {
            case At::begin:
                return OpenFile{to, path, runtime::OpenMode::create_or_append};
            case At::writing:
                return ReadFile{from, position, chunk_bytes_max};
            case At::reading:
                break;
        }
        position += completion.bytes.size();
        if (!completion.bytes.empty()) return AppendFile{to, Payload(std::move(completion.bytes))};
        rest = run_in_order({SyncFile{to}, CloseFile{to}, SyncDirectory{parent_of(path)}});
        return rest({});
    };
}

}  // namespace glasslog::storage
