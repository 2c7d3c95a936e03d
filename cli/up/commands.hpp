#pragma once

// Commands for a running cluster: glasslog up --status, --kill, --pause, --resume, --restart,
// --stop.

#include "cli/common/exit_code.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace glasslog::cli {

enum class UpCommand : std::uint8_t { status, kill, pause, resume, restart, stop };

struct UpOrder {
    UpCommand command = UpCommand::status;
    std::string directory;             // absolute
    std::optional<std::int32_t> node;  // empty for status and stop
    bool is_json = false;
};

// done: the command took effect. failed: the cluster or the node is not running, or the command had
// no effect in time. unusable: the directory has no cluster, or the cluster has no such node.
ExitCode carry_out(const UpOrder& order);

}  // namespace glasslog::cli
