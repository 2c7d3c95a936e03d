#pragma once

// OsNode: a node on a real machine. It has N reactors, each with its own sockets, timers, files and
// runtime::Runtime, and a pool of worker threads for blocking operations. One thread at a time runs
// a reactor; a second one replaces it while it is blocked by a write to a file (write_queue.hpp).
//
//   OsNode node(OsNodeConfig{.reactors = 2, .root = "/var/lib/glasslog"});
//   Broker broker(node.runtimes(), config);
//   node.on_terminate([&] { broker.stop([&] { node.stop(); }); });
//   broker.start(…);
//   node.run();
//
// During run(), an object may be used only in the thread of its reactor. Before and after run(),
// all objects may be used in the calling thread. So create the broker before run(), and destroy it
// after run() and before the node.

#include "core/runtime/runtime.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace glasslog::os {

// Creates the Trace of one reactor. `clock` exists as long as the node.
using MakeTrace =
    UniqueFunction<std::unique_ptr<runtime::Trace>(ReactorId reactor, const runtime::Clock& clock)>;

// Raises the limit of open files of this process as far as allowed, and returns it. A node uses
// half of it for files.
std::size_t descriptors_max();

struct OsNodeConfig {
    NodeId node = no_node;  // in trace events
    std::int32_t reactors = 1;
    std::int32_t worker_threads = 2;

    // Each of these directories gets its own queues, and this number of further threads.
    std::vector<std::string> log_directories = {};
    std::int32_t directory_threads = 2;

    // Directory of relative paths in Disk; empty: the working directory.
    std::string root;

    // Limit of waiting messages for each pair of sender and receiver.
    std::size_t mailbox_messages_max = 4096;

    // Limit of descriptors for files; 0: half of the limit of the process. Beyond it the least
    // recently used file is closed, and reopened when it is used again.
    std::size_t open_files_max = 0;

    MakeTrace make_trace;  // empty: no trace
};

class OsNode {
public:
    explicit OsNode(OsNodeConfig config);

    // Call it after run() has returned, and after all objects that use a reactor are destroyed.
    ~OsNode();

    OsNode(const OsNode&) = delete;
    OsNode& operator=(const OsNode&) = delete;

    // One for each reactor, in order. They are valid as long as this node.
    std::vector<runtime::Runtime> runtimes();

    // Runs the reactors until stop(): reactor 0 begins in the calling thread, and each other one in
    // its own thread. When it returns, the other threads have ended.
    void run();

    // Any thread may call this, also before run(), and more than once. Each reactor finishes its
    // current task; waiting tasks are destroyed with the node.
    void stop();

    // Runs all reactors in the calling thread until `finished` returns true, and returns false if
    // `limit` passes first. It is for tests, and for commands that wait for one result. Do not
    // combine it with run().
    bool run_until(UniqueFunction<bool()> finished, Duration limit = Duration::max());

    // Runs `task` on the reactor. Called by threads that are not reactors.
    void post_from_outside(ReactorId reactor, runtime::Task task);

    // `callback` runs on reactor 0 at the first SIGTERM, SIGINT or SIGHUP. The second signal ends
    // the process at once, with exit code 128 + signal number. Call it once, before run().
    void on_terminate(runtime::Task callback);

    // True as soon as one of those signals was sent, which can be long before the callback runs.
    bool is_terminating() const;

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace glasslog::os
