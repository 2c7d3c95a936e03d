#pragma once

// PatientDisk is the disk of a quorum's log. It repeats an operation that has found no space or
// no file descriptor, where an error would end the node. Such a disk then acts like one that hangs.
// A failed sync is never repeated.

#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace glasslog::storage {

class PatientDisk final : public runtime::Disk {
public:
    explicit PatientDisk(const runtime::Runtime& runtime) : runtime_(runtime) {}

    // True while operations are being repeated.
    bool is_waiting() const;

    // From now on errors are returned, so that the node can stop.
    void give_up() { is_patient_ = false; }

    void open(const std::string& path,
              runtime::OpenMode mode,
              runtime::IoDone<std::unique_ptr<runtime::File>> done) override;
    void rename(const std::string& from,
                const std::string& to,
                runtime::IoDone<void> done) override;
    void remove(const std::string& path, runtime::IoDone<void> done) override;
    void make_directory(const std::string& path, runtime::IoDone<void> done) override;
    void sync_directory(const std::string& path, runtime::IoDone<void> done) override;
    void sync_tree(const std::string& path, runtime::IoDone<void> done) override;
    void list(const std::string& path,
              runtime::IoDone<std::vector<runtime::DirectoryEntry>> done) override;
    void modified_at(const std::string& path, runtime::IoDone<WallTime> done) override;
    void lock(const std::string& path,
              runtime::IoDone<std::unique_ptr<runtime::DirectoryLock>> done) override;
    void space(const std::string& path, runtime::IoDone<Space> done) override;

private:
    class PatientFile;

    bool is_repeated(const IoError& error) const {
        return is_patient_ && error.code == IoCode::full;
    }

    template <typename T>
    void persist(std::function<void(runtime::IoDone<T>)> attempt, runtime::IoDone<T> done);
    void repeat_later(const IoError& why, runtime::Task task);

    runtime::Runtime runtime_;
    bool is_patient_ = true;
    std::vector<runtime::Task> repeats_;  // at most one for each file and job
    std::optional<Instant> refused_at_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
