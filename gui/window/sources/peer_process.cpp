#include "gui/window/sources/peer_process.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace glasslog::gui {
namespace {

// Returns the port as the tables of sockets write it, such as ":2384" for 9092.
std::string port_in_table(std::string_view address) {
    const auto port = parse_number<int>(address.substr(address.rfind(':') + 1));
    return fmt::format(":{:04X}", port.value_or(0));
}

// Returns the target of the links in /proc/PID/fd that stand for the peer's socket. Only the ports
// are compared, because an IPv6 socket can have an IPv4 peer. proc_net(5) describes the columns.
std::optional<std::string> peer_socket(const ConnectionEnds& ends) {
    constexpr int columns_before_inode = 6;
    const std::string from = port_in_table(ends.peer);
    const std::string to = port_in_table(ends.local);
    for (const char* const path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
        std::ifstream table(path);
        for (std::string line; std::getline(table, line);) {
            std::istringstream columns(line);
            std::string word;
            std::string local;
            std::string remote;
            columns >> word >> local >> remote;
            if (!local.ends_with(from) || !remote.ends_with(to)) continue;
            for (int column = 0; column <= columns_before_inode; ++column)
                columns >> word;
            return fmt::format("socket:[{}]", word);
        }
    }
    return std::nullopt;
}

// A process can end meanwhile, or belong to another user, so errors only end the listing.
template <typename Predicate>
std::optional<std::filesystem::path> find_entry(const std::filesystem::path& folder,
                                                Predicate fits) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
         entry.increment(error)) {
        if (fits(entry->path())) return entry->path();
    }
    return std::nullopt;
}

}  // namespace

std::optional<ProcessId> peer_process(const ConnectionEnds& ends) {
    const auto socket = peer_socket(ends);
    if (!socket) return std::nullopt;
    const auto is_socket = [&](const std::filesystem::path& descriptor) {
        std::error_code error;
        return std::filesystem::read_symlink(descriptor, error) == *socket;
    };
    const auto owner = find_entry("/proc", [&](const std::filesystem::path& process) {
        return parse_number<ProcessId>(process.filename().native()) &&
               find_entry(process / "fd", is_socket);
    });
    return owner ? parse_number<ProcessId>(owner->filename().native()) : std::nullopt;
}

}  // namespace glasslog::gui
