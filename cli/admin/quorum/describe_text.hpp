#pragma once

// The output of `glasslog quorum describe`, with the field names of kafka-metadata-quorum.

#include "cli/common/json.hpp"
#include "core/client/admin/quorum.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

// How far the slowest voter is behind the leader. time_ms: -1 if unknown.
struct FollowerLag {
    std::int64_t records = 0;
    std::int64_t time_ms = 0;

    friend bool operator==(const FollowerLag&, const FollowerLag&) = default;
};

FollowerLag follower_lag(const client::QuorumView& view);

// The lines "ClusterId: …", "LeaderId: …" and so on, without newlines.
std::vector<std::string> status_text(const client::QuorumView& view, std::string_view cluster_id);

// readable: "12 ms ago" instead of milliseconds since 1970.
enum class TimeForm : std::uint8_t { timestamps, readable };

// A table with a header: the leader, the other voters, the observers.
std::vector<std::string> replication_text(const client::QuorumView& view, TimeForm form);

Json json_of(const client::QuorumView& view, std::string_view cluster_id);

}  // namespace glasslog::cli
