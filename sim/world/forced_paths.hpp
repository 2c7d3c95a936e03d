#pragma once

// ForcedPaths: decides which visits of a rare path take it, while a fault `rare-path` is active.
// Without such a fault it draws no random number, so it changes no other run.

#include "core/runtime/runtime.hpp"
#include "sim/world/active_fault.hpp"
#include "sim/world/engine.hpp"

#include <memory>
#include <vector>

namespace glasslog::sim {

class ForcedPaths {
public:
    explicit ForcedPaths(Engine& engine);
    ~ForcedPaths();

    // Returns what the runtimes of one incarnation ask. It lives as long as this object.
    runtime::RarePaths& attach(Owner owner);

    void inject(ActiveFault& fault);
    void heal(const ActiveFault& fault);

private:
    class Attached;

    // The masks have a bit for each row of runtime::rare_paths().
    struct Switch {
        ActiveFault* fault = nullptr;
        std::uint64_t open = 0;
        std::uint64_t taken = 0;
    };

    bool forces(NodeId node, std::size_t row);

    Engine& engine_;
    std::vector<Switch> switches_;
    std::vector<std::unique_ptr<Attached>> attached_;
};

}  // namespace glasslog::sim
