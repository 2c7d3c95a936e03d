#pragma once

// The processes of a running cluster: starts, monitors and ends them. Never restarts one by itself.

#include "cli/up/files.hpp"
#include "cli/up/plan.hpp"
#include "cli/up/status/status.hpp"
#include "core/os/process.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::cli {

// How to start a node.
struct Launch {
    std::string program;
    std::vector<std::string> arguments;  // after `broker --config FILE`; not for ZooKeeper servers
    bool has_trace = false;
};

// Exit code 0, or 128+15: Java programs such as Apache Kafka return that after SIGTERM.
bool has_ended_well(const os::ExitStatus& exit);

// A node is identified by its index in the plan, which must outlive this object.
class UpMembers {
public:
    UpMembers(const ClusterPlan& plan, Launch launch);

    // Requires that the node has no process.
    // arguments: before those of the Launch.
    Expected<void, IoError> start(std::size_t node, const std::vector<std::string>& arguments = {});

    // Nodes whose process has ended since the last call.
    std::vector<std::size_t> reap();

    // Updates from /proc which processes are paused.
    void update_paused();

    // Sends SIGTERM, and SIGCONT in case the process is paused.
    void terminate(std::size_t node);
    void kill(std::size_t node);
    void signal(std::size_t node, int number);

    bool has_process(std::size_t node) const { return members_[node].has_process; }

    // Exit status of the last process that has ended.
    const os::ExitStatus& last_exit(std::size_t node) const { return members_[node].exit; }

    // Leaves is_answering and has_answered unset.
    NodeFacts facts(std::size_t node) const;
    NodeRecord record(std::size_t node) const;

private:
    struct Member {
        os::Child child;
        bool has_process = false;
        bool is_paused = false;
        std::uint64_t start = 0;
        std::int32_t starts = 0;
        os::ExitStatus exit;
        std::string ending;
    };

    const ClusterPlan& plan_;
    Launch launch_;
    std::vector<Member> members_;
};

}  // namespace glasslog::cli
