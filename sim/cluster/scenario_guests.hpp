#pragma once

// ScenarioGuests: starts the guests of a scenario on its GuestHost, and starts them again as their
// options say. It plays the part of systemd or Kubernetes.

#include "sim/history/history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/guests/guest_host.hpp"
#include "sim/workloads/load_program.hpp"

#include <functional>
#include <memory>
#include <string>

namespace glasslog::sim {

// It must outlive the world, whose programs use its host.
class ScenarioGuests {
public:
    ScenarioGuests(const Scenario& scenario, World& world, History& history)
        : scenario_(scenario), world_(world), history_(history) {}

    // `refused` is called with a whole sentence if a guest cannot be simulated. The run must end.
    void on_refusal(std::function<void(const std::string&)> refused) {
        refused_ = std::move(refused);
    }

    std::unique_ptr<LoadProgram> program(const LoadSpec& load, const runtime::Runtime& runtime);

    // True for a guest that has done its work, which the end of a fault must not repeat.
    bool is_over(NodeId node) const;

    // All faults are healed. From now on, each failure in a row doubles the delay of a restart, as
    // in Kubernetes, so that a crash loop costs only a few starts.
    void begin_ending() { ending_at_ = world_.now(); }

    // True for a guest that has failed at least three times in a row since then, over a minute.
    bool is_in_crash_loop(const std::string& name) const;

    // True for a guest that starts again after a failure, until it has outlived the failed process.
    bool is_recovering(const std::string& name) const;

    // Sends SIGTERM if the guest runs. Nothing but a `restart` step starts it again.
    void dismiss(const std::string& name);

private:
    bool is_deployment_ready(Duration waited) const;
    const GuestActivity* find_failed(const std::string& name) const;
    Duration restart_delay(const std::string& name, const RestartPolicy& policy) const;
    void see_exit(const std::string& name, bool is_own, bool has_failed);

    const Scenario& scenario_;
    World& world_;
    History& history_;
    std::function<void(const std::string&)> refused_;
    Instant ending_at_ = Instant::never();
    std::unique_ptr<GuestHost> host_;  // from the first start of a guest on
};

}  // namespace glasslog::sim
