#include "core/os/store/directory_store.hpp"

#include "core/os/disk/directory_work.hpp"
#include "core/os/io_error.hpp"
#include "core/os/private_files.hpp"

#include <climits>

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

namespace glasslog::os {
namespace {

struct ObjectPaths {
    std::string folder;
    std::string file;
    std::string unfinished;  // no key has this name
};

// Syncs each full step, so that the last sync of a large file does not look like a stall.
Expected<void, IoError> copy_file_to(const Descriptor& target,
                                     const std::string& target_path,
                                     const runtime::LocalFile& file,
                                     StoreProgress& progress) {
    constexpr ssize_t step_bytes = 32 << 20;
    const Descriptor source(::open(file.path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!source) return Unexpected{io_error(errno, file.path, "open")};
    while (!progress.is_cancelled()) {
        const ssize_t copied = ::sendfile(target.get(), source.get(), nullptr, step_bytes);
        if (copied == 0) return {};
        if (copied < 0 && errno != EINTR)
            return Unexpected{io_error(errno, target_path, "copy " + file.path)};
        if (copied == step_bytes && ::fdatasync(target.get()) != 0)
            return Unexpected{sync_error(errno, target_path)};
        progress.advance();
    }
    return Unexpected{io_error(ECANCELED, target_path, "write")};
}

Expected<void, IoError> publish(const Descriptor& target,
                                const ObjectPaths& paths,
                                const runtime::ObjectContent& content,
                                StoreProgress& progress) {
    if (const auto* file = std::get_if<runtime::LocalFile>(&content)) {
        TRY(copy_file_to(target, paths.unfinished, *file, progress));
    } else if (auto written = write_all(target.get(), std::get<Bytes>(content).view()); !written) {
        written.error().subject = paths.unfinished;
        return written;
    }
    if (::fsync(target.get()) != 0) return Unexpected{sync_error(errno, paths.unfinished)};
    progress.advance();
    // After a timeout, the name can belong to the unfinished file of the next attempt.
    if (progress.is_cancelled()) return Unexpected{io_error(ECANCELED, paths.unfinished, "write")};
    if (::rename(paths.unfinished.c_str(), paths.file.c_str()) != 0)
        return Unexpected{io_error(errno, paths.unfinished, "rename")};
    return sync_directory_at(paths.folder);
}

class DirectoryStore final : public BlockingStore {
public:
    explicit DirectoryStore(std::string root) : root_(std::move(root)) {}

    Expected<void, IoError> put(const std::string& key,
                                const runtime::ObjectContent& content,
                                StoreProgress& progress) override {
        const ObjectPaths paths = paths_of(key);
        const Descriptor target = TRY(create_unfinished(paths));
        auto published = publish(target, paths, content, progress);
        // The folder can be new, also if another call has created it.
        if (published) return sync_directory_at(root_);
        ::unlink(paths.unfinished.c_str());
        ::rmdir(paths.folder.c_str());
        return published;
    }

    Expected<Bytes, IoError> get(const std::string& key,
                                 runtime::ByteRange range,
                                 StoreProgress& progress) override {
        const std::string path = paths_of(key).file;
        const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
        const off_t end = file ? ::lseek(file.get(), 0, SEEK_END) : -1;
        if (end < 0) {
            IoError error = io_error(errno, path, "open");
            TRY(check_root());
            return Unexpected{std::move(error)};
        }
        const auto size = static_cast<std::uint64_t>(end);
        const std::uint64_t rest = size - std::min(size, range.position);
        std::vector<std::uint8_t> bytes(std::min<std::uint64_t>(rest, range.max_bytes));
        for (std::size_t filled = 0; filled < bytes.size(); progress.advance()) {
            const ssize_t got = ::pread(file.get(),
                                        bytes.data() + filled,
                                        bytes.size() - filled,
                                        static_cast<off_t>(range.position + filled));
            if (got < 0 && errno == EINTR) continue;
            if (got <= 0) return Unexpected{io_error(got == 0 ? EIO : errno, path, "read")};
            filled += static_cast<std::size_t>(got);
        }
        return Bytes::from(std::move(bytes));
    }

    // Also removes what a put has left when its process was killed.
    Expected<void, IoError> remove(const std::string& key, StoreProgress&) override {
        const ObjectPaths paths = paths_of(key);
        for (const std::string& path : {paths.unfinished, paths.file}) {
            if (::unlink(path.c_str()) != 0 && errno != ENOENT)
                return Unexpected{io_error(errno, path, "remove")};
        }
        if (::rmdir(paths.folder.c_str()) == 0) return sync_directory_at(root_);
        auto synced = sync_directory_at(paths.folder);
        return synced || synced.error().code != IoCode::not_found ? synced : check_root();
    }

    Expected<runtime::ObjectNames, IoError> list(const std::string& folder,
                                                 StoreProgress& progress) override {
        TRY(check_root());
        const std::string path = paths_of(folder + "/").folder;
        runtime::ObjectNames names;
        std::error_code error;
        for (std::filesystem::directory_iterator at(path, error); !error && at != end(at);
             at.increment(error)) {
            if (names.size() == runtime::listed_name_count_max)
                return Unexpected{IoError{IoCode::full, path, 0, "it has too many objects"}};
            if (!at->path().native().ends_with('~')) names.push_back(at->path().filename());
            progress.advance();
        }
        if (error && error.value() != ENOENT)
            return Unexpected{io_error(error.value(), path, "list")};
        std::ranges::sort(names);
        return names;
    }

private:
    // With a long topic name, the folder's name exceeds the limit of file systems. Its end has the
    // partition and the topic id, which are unique.
    ObjectPaths paths_of(const std::string& key) const {
        const std::size_t slash = key.find('/');
        const std::size_t begin = slash - std::min<std::size_t>(slash, NAME_MAX);
        const std::string file = root_ + "/" + key.substr(begin);
        return {root_ + "/" + key.substr(begin, slash - begin), file, file + "~"};
    }

    Expected<void, IoError> check_root() const {
        if (::access(root_.c_str(), F_OK) == 0 || errno != ENOENT) return {};
        return Unexpected{IoError{.subject = root_,
                                  .errno_value = ENOENT,
                                  .detail = "the directory of the store does not exist; mount its "
                                            "file system, or correct rsm.config.dir"}};
    }

    // A remove can delete the empty folder between the two steps.
    Expected<Descriptor, IoError> create_unfinished(const ObjectPaths& paths) const {
        constexpr int attempt_count_max = 100;
        for (int attempt = 1;; ++attempt) {
            if (::mkdir(paths.folder.c_str(), owner_directory_mode) != 0 && errno != EEXIST) {
                IoError error = io_error(errno, paths.folder, "create the directory");
                TRY(check_root());
                return Unexpected{std::move(error)};
            }
            auto file = create_private_file(paths.unfinished);
            if (file || file.error().code != IoCode::not_found || attempt == attempt_count_max)
                return file;
        }
    }

    const std::string root_;
};

}  // namespace

std::unique_ptr<BlockingStore> make_directory_store(std::string root) {
    return std::make_unique<DirectoryStore>(std::move(root));
}

}  // namespace glasslog::os
