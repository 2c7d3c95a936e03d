#pragma once

// Apache Kafka opens and writes its metadata log before it looks at the lock of a log directory. So
// a node keeps a link in that log's folder, with a name that Kafka takes for a producer snapshot.
// Kafka cannot read an offset from the name, and exits before it has changed a file.
//
// The link leads to a file of this process in /proc. After a crash it leads nowhere, and Kafka,
// which skips such links, can use the directory. It also leads nowhere in another PID namespace.

#include "core/os/process.hpp"

#include <string>
#include <string_view>

namespace glasslog::os {

// Glasslog's own listings leave it out.
inline constexpr std::string_view kafka_guard_name = "in-use-by-glasslog.snapshot";

class KafkaGuard {
public:
    // Calls place().
    KafkaGuard(const std::string& log_directory, bool is_in_container);
    KafkaGuard(const KafkaGuard&) = delete;
    KafkaGuard& operator=(const KafkaGuard&) = delete;
    ~KafkaGuard();

    // Does nothing if the folder does not exist yet, or its file system has no links.
    void place();

private:
    std::string link_;
    std::string target_;
    Descriptor open_file_;
    bool is_placed_ = false;
};

}  // namespace glasslog::os
