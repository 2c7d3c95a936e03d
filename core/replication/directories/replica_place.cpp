// The functions of Replica that concern its log directory.

#include "core/replication/replica.hpp"

#include <utility>

namespace glasslog::replication {

void Replica::set_directory(std::size_t directory, std::string path) {
    place_ = {directory, directory};
    if (path != log_.directory()) log_.set_directory(std::move(path));
}

void Replica::fail(const IoError& error) {
    if (std::exchange(has_failed_, true)) return;
    log_.cancel_move();
    if (partition_) run({LogFailed{}});
    // A lack of file descriptors (ENFILE, EMFILE) is no fault of a disk.
    const bool is_of_disk = error.errno_value != 23 && error.errno_value != 24;
    if (place_.directory == 0 || !is_of_disk)
        return listener_.on_partition_failure(setup_.name, error);
    listener_.on_following(*this);
    listener_.on_directory_failure(place_.directory, error);
}

// Errors without a number, such as a corrupt batch, concern only this read.
void Replica::note_read_error(const IoError& error) {
    const bool is_of_disk = error.code == IoCode::failed && error.errno_value != 0;
    if (is_of_disk && place_.directory > 0) listener_.on_directory_failure(place_.directory, error);
}

void Replica::want_directory(std::size_t directory) {
    place_.wanted = directory;
    log_.cancel_move();
}

void Replica::move(const storage::MovePlan& plan, runtime::IoDone<void> done) {
    auto moved = [this, target = plan.target, done = std::move(done)](
                     Expected<void, IoError> outcome) mutable {
        if (log_.directory() == target) place_.directory = *place_.future;
        done(std::move(outcome));
        if (log_.failure()) fail(*log_.failure());
    };
    log_.move(plan, gate_.wrap(std::move(moved)));
}

}  // namespace glasslog::replication
