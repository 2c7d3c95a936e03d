#pragma once

// How much work one frame may do for the simulation.

#include <chrono>

namespace glasslog::gui::workshop {

class Budget {
public:
    // Without a clock, it counts slices, so that the result does not depend on the computer.
    Budget(std::chrono::milliseconds time, bool has_clock)
        : deadline_(has_clock ? Clock::now() + time : Clock::time_point::max()) {}

    // Returns true if there is time for one more slice of the run. The first is always allowed.
    bool allows_slice() {
        ++slice_count_;
        return slice_count_ == 1 || (slice_count_ <= slices_max && Clock::now() < deadline_);
    }

private:
    using Clock = std::chrono::steady_clock;

    static constexpr int slices_max = 1'000;

    Clock::time_point deadline_;
    int slice_count_ = 0;
};

}  // namespace glasslog::gui::workshop
