#pragma once

// StoreThreads: gives each reactor of a node a runtime::ObjectStore, whose calls run in threads on
// one BlockingStore. Reads have their own threads, so they never wait for uploads.

#include "core/config/settings/tiered_storage.hpp"
#include "core/os/os_node.hpp"
#include "core/os/store/blocking_store.hpp"

#include <cstdint>
#include <memory>
#include <vector>

namespace glasslog::os {

struct StoreThreadOptions {
    std::int32_t reader_count = settings::remote_log_reader_threads.default_value;
    // These threads put and remove objects.
    std::int32_t writer_count = settings::remote_log_manager_copier_thread_pool_size.default_value;

    // Reads and writes each have this limit. Further calls fail with IoCode::full.
    std::size_t call_count_max = 10'000;

    // A call times out after at least this time without progress, and at most twice this time. One
    // that waits for a thread has progress while those before it have.
    Duration stall_max = settings::rsm_config_timeout.default_value;

    // How long the destructor waits for cancelled calls.
    Duration stop_wait_max = Duration::seconds(2);
};

class StoreThreads {
public:
    StoreThreads(OsNode& node, std::shared_ptr<BlockingStore> store, StoreThreadOptions options);

    // Call it while the node exists and does not run. Cancels all calls without their callbacks. A
    // thread that hangs in the kernel is left behind.
    ~StoreThreads();

    StoreThreads(const StoreThreads&) = delete;
    StoreThreads& operator=(const StoreThreads&) = delete;

    runtime::ObjectStore& of(ReactorId reactor);

private:
    struct Shared;
    struct Call;
    class ReactorStore;

    std::shared_ptr<Shared> shared_;  // the threads own it, too
    std::vector<std::unique_ptr<ReactorStore>> reactors_;
};

}  // namespace glasslog::os
