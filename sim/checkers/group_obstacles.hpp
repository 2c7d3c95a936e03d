#pragma once

// GroupObstacles: why Kafka allows that a group never completes its work at the end of a run.

#include <map>
#include <string>

namespace glasslog::sim {

struct GroupObstacles {
    std::string of_all;                      // such as a partition without a leader
    std::map<std::string, std::string> own;  // by group, such as a missing permission

    bool is_empty() const { return of_all.empty() && own.empty(); }

    // It is empty if the group must complete its work.
    const std::string& of(const std::string& group) const {
        const auto found = own.find(group);
        return found == own.end() ? of_all : found->second;
    }
};

}  // namespace glasslog::sim
