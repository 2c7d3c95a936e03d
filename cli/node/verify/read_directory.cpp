#include "cli/node/verify/read_directory.hpp"

#include "core/os/disk/directory_work.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <vector>

namespace glasslog::cli {

Expected<std::optional<Bytes>, IoError> read_if_present(const std::string& path) {
    auto bytes = os::read_file(path, std::size_t{4} << 30);
    if (bytes) return std::optional(std::move(*bytes));
    if (bytes.error().code == IoCode::not_found) return std::optional<Bytes>();
    return Unexpected{std::move(bytes).error()};
}

Expected<storage::CheckedPair, IoError> read_pair_of(const std::string& path) {
    const std::string copy = path + std::string(storage::copy_suffix);
    storage::CheckedPair pair;
    pair.file = TRY(read_if_present(path));
    pair.copy = TRY(read_if_present(copy));
    pair.new_file = TRY(read_if_present(path + std::string(storage::temporary_suffix)));
    pair.new_copy = TRY(read_if_present(copy + std::string(storage::temporary_suffix)));
    return pair;
}

storage::Authorship authorship_of(const std::string& directory) {
    storage::Authorship authorship;
    const auto entries = os::list_directory(directory);
    if (!entries) return authorship;
    for (const runtime::DirectoryEntry& entry : *entries) {
        const auto folder = storage::parse_partition_directory_name(entry.name);
        if (!folder || folder->kind != storage::DirectoryKind::partition) continue;
        if (const auto files = os::list_directory(directory + "/" + entry.name))
            authorship.add_folder(*files);
        if (authorship.has_seal) break;
    }
    return authorship;
}

Expected<Bytes, IoError> read_meta_text(const std::string& directory) {
    const std::string path = fmt::format("{}/{}", directory, storage::meta_file_name);
    const storage::CheckedPair pair = TRY(read_pair_of(path));
    const auto entries = TRY(os::list_directory(directory));
    const auto verdict = judge_pair(pair, authorship_of(directory).is_meta_foreign(entries));
    if (verdict.content) return *verdict.content;
    return os::read_file(path);
}

bool is_formatted_directory(const std::string& directory) {
    return os::path_exists(fmt::format("{}/{}", directory, storage::meta_file_name)) ||
           read_meta_text(directory).has_value();
}

}  // namespace glasslog::cli
