#pragma once

// MisfitProgram: sends requests that controllers must refuse (misfit_requests.hpp), one after the
// other. It stands for outdated processes, nodes of other clusters and careless tools. Faults alone
// seldom deliver such a request, and never most of them.

#include "sim/workloads/admin/misfit_requests.hpp"
#include "sim/workloads/load_program.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::sim {

struct MisfitSetup {
    std::string name;
    Duration every;

    // Returns the server that a random number selects, if that is running.
    std::function<std::optional<MisfitTarget>(std::uint64_t)> find_target;
    std::function<void(const std::string& server, const std::string& request)> on_accepted;
};

class MisfitProgram final : public LoadProgram {
public:
    MisfitProgram(const runtime::Runtime& runtime, MisfitSetup setup);
    ~MisfitProgram() override;

    void start() override { later(); }

    void finish() override { is_finished_ = true; }

    bool is_idle() const override { return !is_asking_; }

private:
    void later();
    void ask();

    runtime::Runtime runtime_;
    MisfitSetup setup_;
    std::map<NodeId, std::unique_ptr<rpc::Client>> clients_;
    bool is_asking_ = false;
    bool is_finished_ = false;
    runtime::Timer timer_;
};

}  // namespace glasslog::sim
