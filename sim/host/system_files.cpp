#include "sim/host/system_files.hpp"

#include "core/base/text/parse.hpp"
#include "sim/host/process.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <fcntl.h>

namespace glasslog::sim::host {
namespace {

constexpr std::uint32_t simulated_network = 10U << 24;
constexpr std::size_t map_bytes_max = 64 << 20;

// Each question for a name server is a datagram of its own, which UdpSocket can read.
constexpr std::pair<const char*, const char*> fixed_texts[]{
    {"/etc/nsswitch.conf", "hosts: files dns\npasswd: files\ngroup: files\nservices: files\n"},
    {"/etc/resolv.conf", "nameserver 127.0.0.53\noptions single-request attempts:1\n"},
    {"/etc/host.conf", "multi on\n"},
    {"/etc/gai.conf", "\n"},
    {"/proc/cpuinfo", "processor\t: 0\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000\n\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo", "MemTotal: 4194304 kB\nMemFree: 4194304 kB\nMemAvailable: 4194304 kB\n"},
    {"/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 1767224600\n"},
    {"/proc/mounts", "/dev/root / ext4 rw 0 0\n"},
    {"/proc/self/mounts", "/dev/root / ext4 rw 0 0\n"},
    {"/proc/self/statm", "16384 16384 0 0 0 0 0\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"}};

constexpr std::pair<const char*, const char*> fixed_links[]{{"/dev/fd", "/proc/self/fd"},
                                                            {"/dev/stdin", "/proc/self/fd/0"},
                                                            {"/dev/stdout", "/proc/self/fd/1"},
                                                            {"/dev/stderr", "/proc/self/fd/2"}};

constexpr std::pair<const char*, Device> fixed_devices[]{{"/dev/null", Device::null},
                                                         {"/dev/zero", Device::zero},
                                                         {"/dev/random", Device::random},
                                                         {"/dev/urandom", Device::random}};

// Replaces whatever has the path, and makes its missing directories.
Inode& put_system_file(FileSystem& files, std::string_view path, mode_t mode) {
    InodePtr inode = files.root();
    const std::vector<std::string_view> names = split_list(path.substr(1), '/');
    for (const std::string_view& name : names) {
        const Place place{inode, std::string(name)};
        const bool is_last = &name == &names.back();
        inode = FileSystem::entry(place.directory, place.name);
        if (!is_last && inode && inode->is_directory()) continue;
        inode = files.make(is_last ? mode : S_IFDIR | 0755, 0);
        FileSystem::link(place, inode, place.directory->modified_at);
    }
    return *inode;
}

// Many programs have the host name `kafka` in their settings.
std::string hosts_text(const std::vector<std::string>& hosts, const std::string& first_broker) {
    std::string text = "127.0.0.1 localhost\n";
    for (const std::string& name : hosts) {
        const std::uint32_t address = address_of_host(hosts, name);
        const bool is_kafka = name == first_broker && std::ranges::count(hosts, "kafka") == 0;
        text += fmt::format("10.0.{}.{} {}{}\n",
                            address >> 8 & 255,
                            address & 255,
                            name,
                            is_kafka ? " kafka" : "");
    }
    return text;
}

// The line has 52 fields (proc(5)). Runtimes read only the ids and the sizes.
std::string status_line_of(const Process& process) {
    std::string line = fmt::format("{} (guest) R {} {} {}",
                                   process.id,
                                   process.parent,
                                   process.group,
                                   process.group);
    for (int field = 7; field <= 52; ++field)
        line += field == 23 ? " 67108864" : field == 24 ? " 16384" : " 0";
    return line + "\n";
}

void list_descriptors(Inode& directory, const Process& process) {
    directory.entries.clear();
    for (const auto& [number, descriptor] : process.descriptors) {
        directory.entries[std::to_string(number)] = std::make_shared<Inode>(
            Inode{.mode = S_IFREG | 0600, .number = 1, .descriptor = number});
    }
}

void add_process_files(FileSystem& files) {
    const auto add = [&files](const char* path, mode_t mode, std::string (*text)(const Process&)) {
        put_system_file(files, path, mode).refresh = [text](Inode& file, const Process& process) {
            file.text = text(process);
        };
    };
    add("/proc/self/exe", S_IFLNK | 0777, [](const Process& one) { return one.program; });
    add("/proc/self/cwd", S_IFLNK | 0777, [](const Process& one) { return one.directory->path(); });
    add("/proc/self/stat", S_IFREG | 0444, status_line_of);
    add("/proc/self/maps", S_IFREG | 0444, [](const Process& one) {
        return memory_map_of(one.real);
    });
    put_system_file(files, "/proc/self/fd", S_IFDIR | 0500).refresh = list_descriptors;

    // A process finds itself by its id, but no other.
    FileSystem::entry(files.root(), "proc")->refresh = [](Inode& directory, const Process& one) {
        std::erase_if(directory.entries,
                      [](const auto& entry) { return entry.first.front() <= '9'; });
        directory.entries[std::to_string(one.id)] = directory.entries["self"];
    };
}

}  // namespace

void add_system_files(FileSystem& files, const GuestLaunch& launch) {
    for (const char* const hidden : {"/proc", "/sys", "/dev"})
        put_system_file(files, hidden, S_IFDIR | 0755);
    put_system_file(files, "/dev/shm", S_IFDIR | 01777);
    // The files of other programs come and go here, so only those that a guest names are listed.
    if (const InodePtr shared = FileSystem::entry(files.root(), "tmp")) {
        shared->is_listed = true;
    } else {
        put_system_file(files, "/tmp", S_IFDIR | 01777);
    }
    for (const auto& [path, text] : fixed_texts)
        put_system_file(files, path, S_IFREG | 0444).text = text;
    for (const auto& [path, target] : fixed_links)
        put_system_file(files, path, S_IFLNK | 0777).text = target;
    for (const auto& [path, device] : fixed_devices)
        put_system_file(files, path, S_IFCHR | 0666).device = device;
    put_system_file(files, "/etc/hosts", S_IFREG | 0444).refresh =
        [hosts = launch.hosts, first = launch.bootstrap.front().host](Inode& file, const Process&) {
            file.text = hosts_text(hosts(), first);
        };
    add_process_files(files);
}

std::uint32_t address_of_host(const std::vector<std::string>& hosts, const std::string& name) {
    return simulated_network + std::uint32_t(std::ranges::find(hosts, name) - hosts.begin() + 1);
}

std::optional<std::string> host_at(const std::vector<std::string>& hosts, std::uint32_t address) {
    const std::uint32_t index = address - simulated_network - 1;
    return index < hosts.size() ? std::optional(hosts[index]) : std::nullopt;
}

std::string memory_map_of(int real_process) {
    const std::string path = fmt::format("/proc/{}/maps", real_process);
    const os::Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    std::string real;
    while (real.size() < map_bytes_max) {
        const auto more = os::read_some(file.get(), 1 << 16);
        if (!more || more->empty()) break;
        real += as_text(more->view());
    }
    std::string text;
    for (const std::string_view line : split_list(real, '\n')) {
        const std::size_t device = line.find(':');
        if (device == line.npos) continue;
        const std::size_t name = std::min(line.find_first_of("/["), line.size());
        text += fmt::format("{} 00:00 0 {}\n",
                            line.substr(0, line.rfind(' ', device)),
                            line.substr(name));
    }
    return text;
}

bool is_in_shared_memory(int real_process, Word address) {
    const std::string map = memory_map_of(real_process);
    for (const std::string_view line : split_list(map, '\n')) {
        Word end = 0;
        const char* const after =
            std::from_chars(line.data() + line.find('-') + 1, line.end(), end, 16).ptr;
        if (address < end)
            return line.substr(std::size_t(after - line.data())).substr(4).starts_with('s');
    }
    return false;
}

}  // namespace glasslog::sim::host
