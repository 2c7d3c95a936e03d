#include "cli/up/members.hpp"

#include "core/os/trace/trace_files.hpp"

#include <fmt/format.h>

#include <csignal>

namespace glasslog::cli {

bool has_ended_well(const os::ExitStatus& exit) {
    return exit.is_success() || exit.code == 128 + SIGTERM;
}

UpMembers::UpMembers(const ClusterPlan& plan, Launch launch)
    : plan_(plan), launch_(std::move(launch)), members_(plan.nodes.size()) {}

Expected<void, IoError> UpMembers::start(std::size_t node,
                                         const std::vector<std::string>& arguments) {
    const NodePlan& planned = plan_.nodes[node];
    Member& member = members_[node];
    os::Command command{.program = launch_.program,
                        .arguments = {"broker", "--config", planned.config_file()},
                        .output_file = planned.log_file(),
                        .has_own_group = true};
    command.arguments.insert(command.arguments.end(), arguments.begin(), arguments.end());
    command.arguments.insert(command.arguments.end(),
                             launch_.arguments.begin(),
                             launch_.arguments.end());
    if (planned.zookeeper) command.arguments = {"zookeeper", planned.config_file()};
    if (launch_.has_trace) {
        if (member.starts > 0) TRY(os::set_trace_aside(planned.trace_file(), member.starts));
        command.arguments.emplace_back("--trace");
        command.arguments.push_back(planned.trace_file());
    }
    auto spawned = TRY(os::spawn(command));
    member.child = spawned.child;
    member.has_process = true;
    member.is_paused = false;
    ++member.starts;
    // /proc lists a child until it is waited for, even if it has ended already.
    const auto facts = os::process_facts(member.child.pid());
    member.start = facts ? facts->start : 0;
    return {};
}

std::vector<std::size_t> UpMembers::reap() {
    std::vector<std::size_t> ended;
    for (std::size_t i = 0; i < members_.size(); ++i) {
        Member& member = members_[i];
        if (!member.has_process) continue;
        const auto status = member.child.poll();
        if (status && !status->has_value()) continue;
        member.has_process = false;
        member.is_paused = false;
        member.exit = status ? **status : os::ExitStatus{.code = -1, .signal = 0};
        const std::string line = last_line(plan_.nodes[i].log_file());
        // The log does not explain a SIGKILL.
        const bool shows_line =
            !line.empty() && !has_ended_well(member.exit) && member.exit.signal != SIGKILL;
        member.ending = member.exit.text() + (shows_line ? "; last log line: " + line : "");
        ended.push_back(i);
    }
    return ended;
}

void UpMembers::update_paused() {
    for (Member& member : members_) {
        if (!member.has_process) continue;
        const auto facts = os::process_facts(member.child.pid());
        member.is_paused = facts && facts->state == 'T';
    }
}

void UpMembers::terminate(std::size_t node) {
    signal(node, SIGTERM);
    signal(node, SIGCONT);
}

void UpMembers::kill(std::size_t node) {
    signal(node, SIGKILL);
}

void UpMembers::signal(std::size_t node, int number) {
    const Member& member = members_[node];
    if (member.has_process) ignore(member.child.signal(number), "it may have ended by now");
}

NodeFacts UpMembers::facts(std::size_t node) const {
    const Member& member = members_[node];
    return {.pid = member.has_process ? member.child.pid() : -1,
            .is_paused = member.is_paused,
            .ending = member.ending,
            .starts = member.starts,
            .has_ended_well = has_ended_well(member.exit),
            .signal = member.exit.signal};
}

NodeRecord UpMembers::record(std::size_t node) const {
    const Member& member = members_[node];
    const int pid = member.has_process ? member.child.pid() : -1;
    return {.id = plan_.nodes[node].id,
            .process = {.pid = pid, .start = member.has_process ? member.start : 0},
            .starts = member.starts,
            .state = {},
            .ending = member.ending,
            .was_killed = member.exit.signal != 0};
}

}  // namespace glasslog::cli
