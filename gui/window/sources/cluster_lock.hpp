#pragma once

// Whether the window may change a running cluster.

#include <cstdint>
#include <memory>

namespace glasslog::gui {

// Copies share their state, so that the stage, the layout Debug and the browser agree. Only the
// thread of the window uses it.
class ClusterLock {
public:
    // A cluster that the window has not started is read-only at first.
    ClusterLock() = default;

    // The window has started this cluster, and will delete it. No change needs a permission.
    static ClusterLock of_own_cluster() {
        ClusterLock lock;
        *lock.state_ = State::own;
        return lock;
    }

    bool is_own() const { return *state_ == State::own; }

    bool is_locked() const { return *state_ == State::locked; }

    void set_locked(bool is_wanted) const {
        if (!is_own()) *state_ = is_wanted ? State::locked : State::unlocked;
    }

private:
    enum class State : std::uint8_t { locked, unlocked, own };

    std::shared_ptr<State> state_ = std::make_shared<State>(State::locked);
};

}  // namespace glasslog::gui
