#include "sim/host/process.hpp"

namespace glasslog::sim::host {

Result Process::add(std::shared_ptr<File> file, bool closes_on_exec, int lowest) {
    int number = lowest;
    for (auto used = descriptors.lower_bound(lowest); used != descriptors.end(); ++used, ++number) {
        if (used->first != number) break;
    }
    if (number >= descriptors_max) return fail(EMFILE);
    descriptors[number] = {std::move(file), closes_on_exec};
    return number;
}

OrErrno<std::shared_ptr<File>> Process::file(int descriptor) const {
    const auto found = descriptors.find(descriptor);
    if (found == descriptors.end()) return fail(EBADF);
    return found->second.file;
}

// POSIX ends the locks of a process on a file when it closes any descriptor of that file.
OrErrno<void> Process::close(int descriptor) {
    const std::shared_ptr<File> closed = TRY(file(descriptor));
    descriptors.erase(descriptor);
    if (const auto* const stored = dynamic_cast<const InodeFile*>(closed.get())) {
        std::erase_if(stored->inode()->locks,
                      [this](const FileLock& lock) { return lock.owner.lock() == lock_owner; });
    }
    return {};
}

}  // namespace glasslog::sim::host
