#pragma once

// A running `glasslog up`: starts the nodes, shows their state, executes commands from other
// terminals, and stops the nodes.

#include "cli/common/exit_code.hpp"
#include "cli/up/files.hpp"
#include "cli/up/members.hpp"
#include "cli/up/scenario/direct_transport.hpp"
#include "cli/up/scenario/player.hpp"
#include "cli/up/status/probe.hpp"
#include "cli/up/status/screen.hpp"
#include "cli/up/trace.hpp"
#include "core/os/os_node.hpp"

#include <memory>
#include <string>
#include <vector>

namespace glasslog::cli {

class UpRun {
public:
    struct Options {
        Launch launch;
        UpScreen::Form form = UpScreen::Form::lines;
        Duration start_limit;  // for all nodes to respond, and the quorum to have a leader
        Duration stop_limit;   // for one node to stop; then it is killed
        std::optional<LiveScenario> scenario;
        bool is_temporary = false;  // it ends with its standard input, and its data is not kept
    };

    // cluster: from prepare(), locked by the caller; must outlive this object.
    UpRun(const PreparedCluster& cluster, Options options);

    // Runs until Ctrl-C or SIGTERM. done: all nodes stopped cleanly. failed: a node did not start,
    // or had to be killed. interrupted: stopped during start-up. unusable: cannot create a file or
    // pipe in the directory of the cluster.
    ExitCode run();

private:
    enum class Phase : std::uint8_t { starting, running, stopping };

    // What to do when the process of a node has ended.
    enum class Next : std::uint8_t { stay_down, start_again };

    // Controllers and ZooKeeper stop after brokers, because a controlled shutdown needs them. All
    // nodes of a group get SIGTERM together, so that nodes with both roles can finish their
    // controlled shutdown.
    enum class StopGroup : std::uint8_t { brokers, controllers };

    Expected<void, InputError> open_control();
    bool start_all();
    bool wait_for_start();
    void start(std::size_t node);
    void arm();
    void tick();
    void reap();
    void read_commands();
    void execute(const std::string& line);
    void restart(std::size_t node);
    ScenarioPlayer::Hooks hooks();
    void act(NodeId id, ProcessAct act);
    void update_proxy(std::size_t node);
    void update();
    void report_ready();
    bool stop_all();
    bool kill_all();
    bool stop_group(const std::vector<std::size_t>& nodes);
    std::vector<std::size_t> stop_order(StopGroup group) const;
    void save();
    void fail(const std::string& text);
    void fail_start();

    const PreparedCluster& cluster_;
    Options options_;
    os::OsNode node_;
    DirectTransport direct_;  // with --scenario
    UpMembers members_;
    UpProbe probe_;
    UpScreen screen_;
    std::unique_ptr<UpTrace> trace_;        // with --trace
    std::optional<ScenarioPlayer> player_;  // with --scenario
    os::Descriptor control_;
    std::string control_text_;  // an incomplete line
    ClusterRows rows_;
    UpRecord record_;
    std::vector<Next> next_;
    std::vector<Instant> kill_at_;  // when each restarting node is killed
    Phase phase_ = Phase::starting;
    bool is_asked_to_stop_ = false;
    bool has_failed_ = false;
    std::uint64_t tick_count_ = 0;
    runtime::Timer timer_;
};

}  // namespace glasslog::cli
