#pragma once

// TraceFeed: the trace events of a running node, for programs that watch it (`glasslog-gui
// --attach`). docs/contributing/decisions/0013-watching-a-running-node.md has the reasons.

#include "core/os/process.hpp"
#include "core/trace/file/sink.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

namespace glasslog::os {

// A Sink that passes frames on to the trace file, if there is one, and to the programs that watch.
// They connect to an abstract Unix socket whose name contains a port of the node, so only programs
// on this machine can, and only those of the same user are accepted. They get the bytes of a trace
// file: the header, then the newest blocks.
//
// Thread-safe. Frames for watchers are kept only while there are any, at most bytes_max bytes. A
// thread sends them; a slow watcher misses blocks, and never delays a reactor.
class TraceFeed final : public trace::Sink {
public:
    static constexpr std::size_t bytes_max = std::size_t(8) << 20;
    static constexpr std::size_t watchers_max = 4;

    // `file` may be null.
    explicit TraceFeed(trace::Sink* file) : file_(file) {}

    ~TraceFeed() override;
    TraceFeed(const TraceFeed&) = delete;
    TraceFeed& operator=(const TraceFeed&) = delete;

    // Begins to accept watchers. `ports` are those of this node's listeners. Call it once.
    Expected<void, IoError> open(const std::vector<std::uint16_t>& ports);

    Expected<void, IoError> write(ByteView frame) override;

    bool is_watched() const { return is_watched_.load(std::memory_order_relaxed); }

    // False if events have no reader, so that they need not be encoded.
    bool is_wanted() const { return file_ != nullptr || is_watched(); }

private:
    // A watching program. `frame` is being sent, from byte `sent` on, and `next` is the number of
    // the frame after it.
    struct Watcher {
        Descriptor socket;
        Bytes frame;
        std::size_t sent = 0;
        std::uint64_t next = 0;
    };

    void run();
    void accept_one(int listener);
    bool send_some(Watcher& watcher);
    Bytes take_frame(Watcher& watcher);
    void remove_closed();

    trace::Sink* file_;
    std::vector<Descriptor> listeners_;
    Descriptor stop_read_;
    Descriptor stop_write_;
    std::vector<Watcher> watchers_;  // used only by the thread
    std::atomic<bool> is_watched_ = false;
    std::mutex mutex_;  // guards the members below
    Bytes header_;
    std::deque<Bytes> frames_;
    std::uint64_t first_ = 0;  // number of the first one
    std::size_t bytes_ = 0;
    std::thread thread_;
};

// Connects to the TraceFeed of the node with that port. not_found: no such node on this machine.
Expected<Descriptor, IoError> watch_node(std::uint16_t port);

}  // namespace glasslog::os
