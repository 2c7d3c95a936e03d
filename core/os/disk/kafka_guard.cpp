#include "core/os/disk/kafka_guard.hpp"

#include "core/os/os_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

namespace glasslog::os {

// A later process with the same id, as in a container, does not have this many files at its start.
KafkaGuard::KafkaGuard(const std::string& metadata_log_folder)
    : link_(fmt::format("{}/{}", metadata_log_folder, kafka_guard_name)) {
    const Descriptor empty(::memfd_create("kafka-guard", MFD_CLOEXEC));
    const auto number = static_cast<int>(std::min<std::size_t>(descriptors_max() - 1, 1'000));
    target_ = Descriptor(::fcntl(empty.get(), F_DUPFD_CLOEXEC, number));
}

KafkaGuard::~KafkaGuard() {
    if (is_placed_) ::unlink(link_.c_str());
}

void KafkaGuard::place() {
    if (is_placed_) return;
    ::unlink(link_.c_str());
    const std::string target = fmt::format("/proc/{}/fd/{}", ::getpid(), target_.get());
    is_placed_ = target_ && ::symlink(target.c_str(), link_.c_str()) == 0;
}

}  // namespace glasslog::os
