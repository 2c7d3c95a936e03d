#pragma once

// The plan files of kafka-reassign-partitions. This file does no I/O.

#include "cli/common/json.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/client/cluster_view.hpp"
#include "core/client/operations/assignment.hpp"
#include "core/client/operations/placements.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

namespace operations = client::operations;
using operations::Assignment;

// The path of each replica's log directory.
using WantedDirectories = std::map<operations::ReplicaOnBroker, std::string>;

struct PlanFile {
    Assignment replicas;
    WantedDirectories directories = {};
};

// Parses a plan, whose entries may have log_dirs. `where` names the file in errors.
//
// {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}
Expected<PlanFile, InputError> parse_assignment(std::string_view text, const std::string& where);

// Returns a plan file. It has log_dirs only if `directories` is not empty.
Json json_of(const Assignment& assignment, const WantedDirectories& directories = {});

}  // namespace glasslog::cli
