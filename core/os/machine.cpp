#include "core/os/machine.hpp"

#include "core/os/disk/directory_work.hpp"
#include "core/os/io_error.hpp"
#include "core/os/os_clock.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <linux/magic.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/timex.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace glasslog::os {
namespace {

std::string nearest_existing(std::string path) {
    while (!path_exists(path)) {
        const std::size_t slash = path.rfind('/');
        if (slash == std::string::npos) return ".";
        if (slash == 0) return "/";
        path.resize(slash);
    }
    return path;
}

Expected<Duration, IoError> measure_sync(const std::string& directory) {
    std::string path = directory + "/.glasslog-doctor-XXXXXX";
    const Descriptor file(::mkstemp(path.data()));
    if (!file) return Unexpected{io_error(errno, directory, "create a file")};
    ::unlink(path.c_str());
    const OsClock steady;
    const std::array<std::uint8_t, 4096> block{};
    std::array<Duration, 5> times;
    for (Duration& taken : times) {
        const Instant start = steady.now();
        TRY(write_all(file.get(), block));
        if (::fdatasync(file.get()) != 0) return Unexpected{sync_error(errno, directory)};
        taken = steady.now() - start;
    }
    std::ranges::sort(times);
    return times[times.size() / 2];
}

}  // namespace

Expected<DiskFacts, IoError> measure_disk(const std::string& directory) {
    DiskFacts facts{.path = nearest_existing(directory)};
    facts.space = TRY(free_space(facts.path));
    facts.sync_time = TRY(measure_sync(facts.path));
    struct statfs status = {};
    if (::statfs(facts.path.c_str(), &status) != 0)
        return Unexpected{io_error(errno, facts.path, "read the type of the file system")};
    const auto type = static_cast<std::uint32_t>(status.f_type);
    facts.is_in_memory = type == TMPFS_MAGIC || type == RAMFS_MAGIC;
    facts.is_remote = type == NFS_SUPER_MAGIC || type == SMB2_SUPER_MAGIC || type == V9FS_MAGIC;
    return facts;
}

std::optional<bool> is_clock_synchronized() {
    timex query{};  // without modes, the call changes nothing
    const int state = ::adjtimex(&query);
    if (state < 0) return std::nullopt;
    return state != TIME_ERROR;
}

std::string host_name() {
    std::array<char, 256> text{};
    const bool is_named = ::gethostname(text.data(), text.size() - 1) == 0 && text[0] != '\0';
    return is_named ? text.data() : "localhost";
}

std::int64_t processor_count() {
    cpu_set_t allowed;
    if (::sched_getaffinity(0, sizeof allowed, &allowed) == 0) return CPU_COUNT(&allowed);
    return ::sysconf(_SC_NPROCESSORS_ONLN);
}

ProcessUsage process_usage() {
    timespec used{};
    ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
    std::int64_t all_pages = 0;
    std::int64_t resident_pages = 0;
    std::ifstream("/proc/self/statm") >> all_pages >> resident_pages;
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    std::error_code error;
    std::int64_t descriptor_count = 0;
    for (std::filesystem::directory_iterator at("/proc/self/fd", error); at != end(at);
         at.increment(error))
        ++descriptor_count;
    return {.cpu_time = Duration::seconds(used.tv_sec) + Duration::nanoseconds(used.tv_nsec),
            .resident_bytes = resident_pages * ::sysconf(_SC_PAGESIZE),
            .descriptor_count = descriptor_count,
            .descriptor_count_max = static_cast<std::int64_t>(limit.rlim_cur)};
}

void forbid_core_dumps() {
    const rlimit none{0, 0};
    ::setrlimit(RLIMIT_CORE, &none);
}

std::string read_password(const char* prompt) {
    if (::isatty(STDIN_FILENO) == 1) {
        const char* const typed = ::getpass(prompt);
        return typed == nullptr ? "" : typed;
    }
    std::string line;
    for (int c = std::getchar(); c != EOF && c != '\n' && line.size() < 65'536; c = std::getchar())
        line.push_back(static_cast<char>(c));
    return line;
}

}  // namespace glasslog::os
