#include "cli/common/state_directory.hpp"

#include "core/base/text/parse.hpp"
#include "core/config/settings/node.hpp"
#include "core/os/process.hpp"
#include "core/zookeeper/keys.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sys/stat.h>
#include <unistd.h>
#include <vector>

namespace glasslog::cli {
namespace {

constexpr std::string_view state_home_placeholder = "${XDG_STATE_HOME}";
constexpr std::string_view own_state_folder = "/glasslog/";

// The XDG Base Directory Specification says to ignore a relative path.
Expected<std::string, InputError> state_home() {
    const std::string named = os::environment("XDG_STATE_HOME");
    if (named.starts_with('/')) return named;
    const std::string home = os::environment("HOME");
    if (home.starts_with('/')) return home + "/.local/state";
    return Unexpected{InputError{"XDG_STATE_HOME",
                                 "neither this variable nor HOME names a directory for the data",
                                 "an absolute path",
                                 "set one of them, or name a data directory"}};
}

// Anybody can prepare a name in /tmp, in order to read our records or to choose our settings.
bool is_own_folder(const std::string& path) {
    struct stat status{};
    return ::lstat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode) &&
           status.st_uid == ::geteuid();
}

Expected<std::string, InputError> expanded_directory(std::string_view path) {
    if (!path.starts_with(state_home_placeholder)) return std::string(path);
    path.remove_prefix(state_home_placeholder.size());
    if (path.starts_with(own_state_folder))
        return state_directory(std::string(path.substr(own_state_folder.size())));
    const std::string home = TRY(state_home());
    return home + std::string(path);
}

}  // namespace

Expected<std::string, InputError> state_directory(const std::string& name) {
    auto path = state_home();
    if (path) *path += fmt::format("{}{}", own_state_folder, name);
    if (path && os::path_exists(*path)) return path;
    const std::string former = "/tmp/glasslog-" + name;
    if (name.find('/') == std::string::npos && is_own_folder(former)) return former;
    return path;
}

Expected<void, InputError> expand_state_home(std::map<std::string, std::string>& properties) {
    for (const char* key : {settings::log_dirs.key,
                            settings::log_dir.key,
                            settings::metadata_log_dir.key,
                            zookeeper::keys::data_dir.key}) {
        const auto found = properties.find(key);
        if (found == properties.end() ||
            found->second.find(state_home_placeholder) == std::string::npos)
            continue;
        std::vector<std::string> directories;
        for (const std::string_view path : split_list(found->second, ','))
            directories.push_back(TRY(expanded_directory(trim(path))));
        found->second = fmt::format("{}", fmt::join(directories, ","));
    }
    return {};
}

}  // namespace glasslog::cli
