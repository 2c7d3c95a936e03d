#include "cli/common/embedded_scenarios.hpp"

#include "core/os/io_error.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace glasslog::cli {
namespace {

// Empty for a user without a home directory.
std::string user_cache_directory() {
    const std::string cache = os::environment("XDG_CACHE_HOME");
    if (cache.starts_with('/')) return cache;
    const std::string home = os::environment("HOME");
    return os::path_exists(home) ? home + "/.cache" : "";
}

bool has_text(const std::string& path, std::string_view text) {
    const auto content = os::read_file(path, text.size());
    return content && as_text(content->view()) == text;
}

// Several processes can do this at once. So each writes a file under a name of its own and renames
// it, and no reader sees half a lesson.
Expected<void, IoError> unpack_into(const std::string& directory) {
    namespace fs = std::filesystem;
    std::error_code error;
    const std::string process = fs::read_symlink("/proc/self", error);
    for (const EmbeddedFile& file : embedded_files()) {
        const std::string path = fmt::format("{}/{}", directory, file.path);
        if (has_text(path, file.text)) continue;
        const std::string draft = fmt::format("{}/draft-{}", directory, process);
        TRY(os::make_directories(fs::path(path).parent_path()));
        TRY(os::write_file(draft, as_bytes(file.text)));
        fs::rename(draft, path, error);
        if (error) return Unexpected{os::io_error(error.value(), path, "rename")};
    }
    return {};
}

}  // namespace

Expected<std::string, IoError> unpack_scenarios() {
    if (const std::string cache = user_cache_directory(); !cache.empty()) {
        const std::string directory = fmt::format("{}/glasslog/{}", cache, embedded_digest());
        if (unpack_into(directory)) return directory;
    }
    const std::string temporary = TRY(os::user_temporary_directory("glasslog"));
    const std::string directory = fmt::format("{}/{}", temporary, embedded_digest());
    TRY(unpack_into(directory));
    return directory;
}

}  // namespace glasslog::cli
