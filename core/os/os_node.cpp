#include "core/os/os_node.hpp"

#include "core/base/check.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/disk/os_disk.hpp"
#include "core/os/disk/worker_pool.hpp"
#include "core/os/network/os_transport.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/os_random.hpp"
#include "core/os/reactor/os_executor.hpp"
#include "core/os/reactor/os_mailbox.hpp"
#include "core/os/termination_handler.hpp"
#include "core/os/trace/null_trace.hpp"

#include <algorithm>
#include <deque>
#include <malloc.h>
#include <sys/resource.h>
#include <thread>

namespace glasslog::os {

namespace {

// How long one reactor waits while others, in the same thread, may get work.
constexpr Duration turn = Duration::milliseconds(1);

// A process can inherit any number of open files.
std::size_t free_descriptor_count() {
    const std::size_t most = descriptors_max();
    const auto in_use = list_directory("/proc/self/fd");
    return most - std::min(most, in_use ? in_use->size() : 0);
}

std::size_t descriptors_for(const OsNodeConfig& config) {
    std::size_t share = config.open_files_max;
    if (share == 0) share = free_descriptor_count() / 2;
    return std::max<std::size_t>(share / static_cast<std::size_t>(config.reactors), 4);
}

// By default Linux allows a process 65,530 mappings (vm.max_map_count), and malloc needs some.
std::size_t anchors_for(const OsNodeConfig& config) {
    return 48'000 / static_cast<std::size_t>(config.reactors);
}

// Every message allocates and frees large buffers. By default malloc returns their memory to the
// system, and the page faults of the next buffer cost more than handling the bytes in it.
void keep_freed_memory() {
    ::mallopt(M_MMAP_THRESHOLD, 16 * 1024 * 1024);
    ::mallopt(M_TRIM_THRESHOLD, 16 * 1024 * 1024);
    ::mallopt(M_TOP_PAD, 1024 * 1024);
}

}  // namespace

std::size_t descriptors_max() {
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    if (limit.rlim_cur < limit.rlim_max) {
        limit.rlim_cur = limit.rlim_max;
        if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) ::getrlimit(RLIMIT_NOFILE, &limit);
    }
    return std::min<std::size_t>(limit.rlim_cur, 1u << 20);
}

struct OsNode::Parts {
    struct Reactor {
        std::unique_ptr<runtime::Trace> trace;
        OsRandom random;
        std::unique_ptr<OsExecutor> executor;
        std::unique_ptr<OsMailbox> mailbox;
        std::unique_ptr<OsTransport> transport;
        std::unique_ptr<OsDisk> disk;

        // A reactor has two threads, which take turns: one runs it, and the other one watches its
        // writes (write_queue.hpp).
        void run() {
            if (executor->run()) return disk->end_writes();
            watch();
        }

        void watch() {
            while (disk->watch_writes()) {
                if (executor->run()) return disk->end_writes();
            }
        }
    };

    explicit Parts(OsNodeConfig wanted)
        : config(std::move(wanted)), workers(config.worker_threads) {}

    OsNodeConfig config;
    OsClock clock;
    ListeningSockets listening;
    WorkerPool workers;
    std::deque<WorkerPool> directory_workers;
    std::deque<DiskLane> lanes;
    std::vector<Reactor> reactors;
    std::unique_ptr<TerminationHandler> termination;
};

OsNode::OsNode(OsNodeConfig config) : parts_(std::make_unique<Parts>(std::move(config))) {
    keep_freed_memory();
    Parts& parts = *parts_;
    CHECK(parts.config.reactors > 0);
    const auto count = static_cast<std::size_t>(parts.config.reactors);
    std::vector<DiskLane*> lanes;
    for (const std::string& path : parts.config.log_directories) {
        const bool is_full_path = parts.config.root.empty() || path.starts_with('/');
        WorkerPool& workers = parts.directory_workers.emplace_back(parts.config.directory_threads);
        lanes.push_back(
            &parts.lanes.emplace_back(is_full_path ? path : parts.config.root + "/" + path,
                                      workers));
    }
    std::vector<OsExecutor*> executors;
    for (std::size_t i = 0; i < count; ++i) {
        const ReactorId id(static_cast<std::int32_t>(i));
        Parts::Reactor& reactor = parts.reactors.emplace_back();
        if (parts.config.make_trace) reactor.trace = parts.config.make_trace(id, parts.clock);
        if (reactor.trace == nullptr) reactor.trace = std::make_unique<NullTrace>();
        reactor.executor = std::make_unique<OsExecutor>(
            parts.clock,
            *reactor.trace,
            OsExecutor::Options{.senders = count,
                                .messages_max = parts.config.mailbox_messages_max});
        executors.push_back(reactor.executor.get());
    }
    for (std::size_t i = 0; i < count; ++i) {
        const ReactorId id(static_cast<std::int32_t>(i));
        Parts::Reactor& reactor = parts.reactors[i];
        reactor.mailbox = std::make_unique<OsMailbox>(id, executors);
        reactor.transport = std::make_unique<OsTransport>(
            *reactor.executor,
            parts.listening,
            OsTransport::Place{.node = parts.config.node,
                               .reactor = id,
                               .reactor_count = parts.config.reactors});
        reactor.disk = std::make_unique<OsDisk>(
            *reactor.executor,
            parts.workers,
            OsDisk::Options{.root = parts.config.root,
                            .descriptors_max = descriptors_for(parts.config),
                            .anchors_max = anchors_for(parts.config),
                            .lanes = lanes});
    }
}

OsNode::~OsNode() {
    Parts& parts = *parts_;
    parts.termination.reset();
    parts.workers.stop();
    for (WorkerPool& workers : parts.directory_workers)
        workers.stop();
    // Waiting tasks may own files, timers and messages to other reactors: they are destroyed first,
    // while all that they refer to exists.
    for (Parts::Reactor& reactor : parts.reactors)
        reactor.transport.reset();
    for (Parts::Reactor& reactor : parts.reactors)
        reactor.executor->close();
    for (Parts::Reactor& reactor : parts.reactors)
        reactor.executor->close();
    for (Parts::Reactor& reactor : parts.reactors)
        reactor.disk.reset();
}

std::vector<runtime::Runtime> OsNode::runtimes() {
    std::vector<runtime::Runtime> out;
    out.reserve(parts_->reactors.size());
    for (Parts::Reactor& reactor : parts_->reactors) {
        out.push_back({.reactor = ReactorId(static_cast<std::int32_t>(out.size())),
                       .reactor_count = parts_->config.reactors,
                       .clock = parts_->clock,
                       .executor = *reactor.executor,
                       .mailbox = *reactor.mailbox,
                       .transport = *reactor.transport,
                       .disk = *reactor.disk,
                       .random = reactor.random,
                       .trace = *reactor.trace});
    }
    return out;
}

void OsNode::run() {
    std::vector<std::thread> threads;
    for (std::size_t i = 0; i < parts_->reactors.size(); ++i) {
        Parts::Reactor& reactor = parts_->reactors[i];
        if (i > 0) threads.push_back(start_thread([&reactor] { reactor.run(); }));
        threads.push_back(start_thread([&reactor] { reactor.watch(); }));
    }
    parts_->reactors[0].run();
    for (std::thread& thread : threads)
        thread.join();
}

void OsNode::stop() {
    for (Parts::Reactor& reactor : parts_->reactors)
        reactor.executor->stop();
}

bool OsNode::run_until(UniqueFunction<bool()> finished, Duration limit) {
    const Instant deadline = parts_->clock.now() + limit;
    const bool is_alone = parts_->reactors.size() == 1;
    OsExecutor& first = *parts_->reactors[0].executor;
    while (!finished()) {
        const Duration left = deadline - parts_->clock.now();
        if (left <= Duration() || first.is_stopped()) return false;
        bool has_run = false;
        for (Parts::Reactor& reactor : parts_->reactors)
            has_run = reactor.executor->run_some(Duration()) || has_run;
        if (!has_run) first.run_some(is_alone ? std::min(left, Duration::seconds(60)) : turn);
    }
    return true;
}

void OsNode::post_from_outside(ReactorId reactor, runtime::Task task) {
    const auto index = static_cast<std::size_t>(reactor.value());
    CHECK(index < parts_->reactors.size());
    parts_->reactors[index].executor->post_from_outside(std::move(task));
}

void OsNode::on_terminate(runtime::Task callback) {
    CHECK(parts_->termination == nullptr);
    OsExecutor& executor = *parts_->reactors[0].executor;
    parts_->termination =
        std::make_unique<TerminationHandler>([&executor, callback = std::move(callback)]() mutable {
            executor.post_from_outside(std::move(callback));
        });
}

bool OsNode::is_terminating() const {
    return parts_->termination != nullptr && parts_->termination->has_signal();
}

}  // namespace glasslog::os
