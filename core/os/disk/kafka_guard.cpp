#include "core/os/disk/kafka_guard.hpp"

#include "core/base/internal_topics.hpp"
#include "core/os/os_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

namespace glasslog::os {

// Every user can see the file `stat`. But in a container, the next process has the same id. There
// the link leads to a descriptor with a higher number than Kafka has at its start.
KafkaGuard::KafkaGuard(const std::string& log_directory, bool is_in_container)
    : link_(fmt::format("{}/{}/{}", log_directory, metadata_partition_name, kafka_guard_name)),
      target_(fmt::format("/proc/{}/stat", ::getpid())) {
    if (is_in_container) {
        const Descriptor empty(::memfd_create("kafka-guard", MFD_CLOEXEC));
        const auto number = static_cast<int>(std::min<std::size_t>(descriptors_max() - 1, 1'000));
        open_file_ = Descriptor(::fcntl(empty.get(), F_DUPFD_CLOEXEC, number));
        target_ = fmt::format("/proc/{}/fd/{}", ::getpid(), open_file_.get());
    }
    place();
}

KafkaGuard::~KafkaGuard() {
    if (is_placed_) ::unlink(link_.c_str());
}

void KafkaGuard::place() {
    if (is_placed_) return;
    ::unlink(link_.c_str());
    is_placed_ = ::symlink(target_.c_str(), link_.c_str()) == 0;
}

}  // namespace glasslog::os
