#pragma once

// Turns lets the partitions of a reactor take turns at work whose cost a client chooses. A batch of
// a kilobyte can take a tenth of a second to decompress, and one request can have thousands. After
// a slice of such work there is a pause, so that the quorum and other requests go on.

#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <deque>
#include <map>

namespace glasslog::replication {

class Turns {
public:
    // The permission to work, until its destruction. May outlive its Turns.
    class Turn {
    public:
        explicit Turn(runtime::Task end) : end_(std::move(end)) {}

        Turn(Turn&&) noexcept = default;

        ~Turn() {
            if (end_) end_();
        }

    private:
        runtime::Task end_;
    };

    using Work = UniqueFunction<void(Turn)>;

    static constexpr Duration slice = Duration::milliseconds(10);
    static constexpr std::size_t waiting_count_max = 50'000;

    explicit Turns(const runtime::Runtime& runtime) : runtime_(runtime) {}

    // Calls work(Turn) at once if nothing waits. Otherwise after the earlier work of this
    // partition, alternating with the other partitions. Requires !is_full().
    template <typename F>
    void run(const PartitionId& partition, F work) {
        if (is_free()) return work(take());
        waiting_[partition].push_back(std::move(work));
        ++waiting_count_;
    }

    bool is_free() const { return !is_taken_ && waiting_.empty() && !pause_.is_armed(); }

    bool is_full() const { return waiting_count_ >= waiting_count_max; }

private:
    Turn take();
    void end_turn();
    void resume();
    Work take_next();

    const runtime::Runtime& runtime_;
    std::map<PartitionId, std::deque<Work>> waiting_;
    std::size_t waiting_count_ = 0;
    PartitionId previous_;
    bool is_taken_ = false;
    bool is_resuming_ = false;
    Instant changed_at_;  // when the latest turn began or ended
    Duration busy_;       // time in turns since the latest pause, less the time between them
    runtime::Timer pause_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
