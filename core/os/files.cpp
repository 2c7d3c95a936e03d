// The functions for files of process.hpp and private_files.hpp.

#include "core/os/disk/directory_work.hpp"
#include "core/os/io_error.hpp"
#include "core/os/private_files.hpp"
#include "core/os/process.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

namespace glasslog::os {

namespace fs = std::filesystem;

namespace {

// Names a descriptor for error messages.
std::string stream_name(int fd) {
    if (fd == STDIN_FILENO) return "standard input";
    if (fd == STDOUT_FILENO) return "standard output";
    return fmt::format("fd {}", fd);
}

std::string replacement_of(const std::string& path) {
    return path + ".tmp";
}

// `file` is open at replacement_of(path).
Expected<void, IoError> replace_by(const Descriptor& file,
                                   const std::string& path,
                                   ByteView bytes) {
    const std::string fresh = replacement_of(path);
    if (auto written = write_all(file.get(), bytes); !written) {
        written.error().subject = fresh;
        return written;
    }
    if (::fsync(file.get()) != 0) return Unexpected{io_error(errno, fresh, "sync")};
    if (::rename(fresh.c_str(), path.c_str()) != 0)
        return Unexpected{io_error(errno, path, "replace")};
    const std::string folder =
        fs::path(path).has_parent_path() ? fs::path(path).parent_path().string() : std::string(".");
    return sync_directory_at(folder);
}

}  // namespace

Expected<Bytes, IoError> read_file(const std::string& path, std::size_t bytes_max) {
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file) return Unexpected{io_error(errno, path, "open")};
    std::vector<std::uint8_t> content;
    while (true) {
        constexpr std::size_t step = 256 * 1024;
        const std::size_t begin = content.size();
        content.resize(begin + step);
        const ssize_t got = ::read(file.get(), content.data() + begin, step);
        if (got < 0 && errno != EINTR) return Unexpected{io_error(errno, path, "read")};
        content.resize(begin + static_cast<std::size_t>(got < 0 ? 0 : got));
        if (got == 0) return Bytes::from(std::move(content));
        if (content.size() <= bytes_max) continue;
        return Unexpected{
            IoError{.code = IoCode::full,
                    .subject = path,
                    .detail = fmt::format("the file is larger than {} bytes", bytes_max)}};
    }
}

Expected<void, IoError> write_file(const std::string& path, ByteView bytes) {
    const Descriptor file = TRY(create_file(path));
    Expected<void, IoError> written = write_all(file.get(), bytes);
    if (!written) written.error().subject = path;
    return written;
}

// The new content of a private file must not be readable to others.
Expected<void, IoError> replace_file(const std::string& path, ByteView bytes) {
    std::error_code missing;
    const fs::perms shared = fs::perms::group_all | fs::perms::others_all;
    if ((fs::status(path, missing).permissions() & shared) == fs::perms::none)
        return replace_private_file(path, bytes);
    return replace_by(TRY(create_file(replacement_of(path))), path, bytes);
}

Expected<void, IoError> replace_private_file(const std::string& path, ByteView bytes) {
    return replace_by(TRY(create_private_file(replacement_of(path))), path, bytes);
}

Expected<Bytes, IoError> read_tail(const std::string& path, std::size_t bytes_max) {
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file) return Unexpected{io_error(errno, path, "open")};

    struct stat facts{};

    if (::fstat(file.get(), &facts) != 0) return Unexpected{io_error(errno, path, "read")};
    const off_t begin = std::max<off_t>(facts.st_size - static_cast<off_t>(bytes_max), 0);
    std::vector<std::uint8_t> content(bytes_max);
    const ssize_t got = ::pread(file.get(), content.data(), content.size(), begin);
    if (got < 0) return Unexpected{io_error(errno, path, "read")};
    content.resize(static_cast<std::size_t>(got));
    return Bytes::from(std::move(content));
}

Expected<void, IoError> make_directories(const std::string& path) {
    std::error_code error;
    fs::create_directories(path, error);
    std::error_code unknown;
    if (fs::is_directory(path, unknown)) return {};
    // The name is taken by something that is not a directory.
    const int reason = fs::exists(path, unknown) ? EEXIST : error.value();
    return Unexpected{io_error(reason, path, "create the directory")};
}

Expected<void, IoError> create_private_directory(const std::string& path) {
    if (::mkdir(path.c_str(), owner_directory_mode) == 0) return {};
    const bool is_new = errno == ENOENT;
    TRY(make_directories(path));
    if (!is_new || ::chmod(path.c_str(), owner_directory_mode) == 0) return {};
    return Unexpected{io_error(errno, path, "set the permissions")};
}

Expected<void, IoError> remove_tree(const std::string& path) {
    std::error_code error;
    fs::remove_all(path, error);
    if (error) return Unexpected{io_error(error.value(), path, "remove")};
    return {};
}

namespace {

Expected<std::string, IoError> temporary_path(const std::string& name) {
    std::error_code error;
    const fs::path base = fs::temp_directory_path(error);
    if (error) return Unexpected{io_error(error.value(), "TMPDIR", "use it for temporary files")};
    return (base / name).string();
}

}  // namespace

Expected<std::string, IoError> make_temporary_directory(const std::string& prefix) {
    std::string path = TRY(temporary_path(prefix + "-XXXXXX"));
    if (::mkdtemp(path.data()) == nullptr)
        return Unexpected{io_error(errno, path, "create the directory")};
    return path;
}

Expected<std::string, IoError> user_temporary_directory(const std::string& prefix) {
    const std::string path = TRY(temporary_path(prefix + "-" + std::to_string(::geteuid())));

    struct stat status{};

    if ((::mkdir(path.c_str(), S_IRWXU) != 0 && errno != EEXIST) ||
        ::lstat(path.c_str(), &status) != 0)
        return Unexpected{io_error(errno, path, "create the directory")};
    // The name is predictable, so another user may have prepared the path to make us read their
    // files or overwrite our own.
    if (!S_ISDIR(status.st_mode) || status.st_uid != ::geteuid() ||
        (status.st_mode & (S_IWGRP | S_IWOTH)) != 0)
        return Unexpected{io_error(EACCES, path, "use it as a private directory")};
    return path;
}

bool path_exists(const std::string& path) {
    return ::access(path.c_str(), F_OK) == 0;
}

std::string executable_path() {
    std::error_code error;
    return fs::read_symlink("/proc/self/exe", error).string();
}

std::string environment(const std::string& name) {
    const char* value = std::getenv(name.c_str());  // NOLINT: it is never changed
    return value == nullptr ? "" : value;
}

Expected<Descriptor, IoError> create_file(const std::string& path) {
    Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
    if (!file) return Unexpected{io_error(errno, path, "create")};
    return file;
}

Expected<Descriptor, IoError> create_private_file(const std::string& path) {
    Descriptor file(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, owner_file_mode));

    struct stat status{};

    if (!file || ::fstat(file.get(), &status) != 0)
        return Unexpected{io_error(errno, path, "create")};
    if (S_ISREG(status.st_mode) && (status.st_mode & (S_IRWXG | S_IRWXO)) != 0)
        ignore(::fchmod(file.get(), owner_file_mode), "some file systems have no permissions");
    return file;
}

void survive_closed_output() {
    ::signal(SIGPIPE, SIG_IGN);
}

Expected<void, IoError> write_all(int fd, ByteView bytes) {
    // A pipe without a reader must return an error, not kill the process by SIGPIPE.
    struct sigaction ignoring{};

    struct sigaction before{};

    ignoring.sa_handler = SIG_IGN;
    ::sigaction(SIGPIPE, &ignoring, &before);
    int failure = 0;
    while (!bytes.empty() && failure == 0) {
        const ssize_t written = ::write(fd, bytes.data(), bytes.size());
        if (written >= 0) bytes = bytes.subspan(static_cast<std::size_t>(written));
        if (written < 0 && errno != EINTR) failure = errno;
    }
    ::sigaction(SIGPIPE, &before, nullptr);
    if (failure != 0) return Unexpected{io_error(failure, stream_name(fd), "write")};
    return {};
}

Expected<Bytes, IoError> read_some(int fd, std::size_t max) {
    std::vector<std::uint8_t> chunk(max);
    ssize_t got = 0;
    do {
        got = ::read(fd, chunk.data(), max);
    } while (got < 0 && errno == EINTR);
    if (got < 0) return Unexpected{io_error(errno, stream_name(fd), "read")};
    chunk.resize(static_cast<std::size_t>(got));
    return Bytes::from(std::move(chunk));
}

std::string absolute_path(const std::string& path) {
    std::error_code error;
    std::string absolute = std::filesystem::absolute(path, error).lexically_normal().string();
    while (absolute.size() > 1 && absolute.ends_with('/'))
        absolute.pop_back();
    return absolute;
}

}  // namespace glasslog::os
