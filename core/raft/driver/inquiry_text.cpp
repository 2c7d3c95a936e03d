#include "core/raft/driver/inquiry_text.hpp"

#include "core/raft/wire/wire.hpp"
#include "core/runtime/runtime.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

namespace glasslog::raft {

std::string inquiry_text(const Inquiry& inquiry, const std::string& listener) {
    if (inquiry.voters().empty()) return "a bootstrap server that knows the voters; start one";
    std::vector<std::string> names;
    for (const NodeId id : inquiry.awaited()) {
        const Endpoint* const at = choose_endpoint(inquiry.find_voter(id)->endpoints, listener);
        names.push_back(fmt::format("voter {}", id));
        if (at != nullptr) names.back() += " at " + runtime::Endpoint{at->host, at->port}.text();
    }
    if (!inquiry.has_found_cluster()) {
        return fmt::format("{}: this node's directory is empty, and a new cluster needs a majority",
                           fmt::join(names, " and "));
    }
    if (names.empty()) names.emplace_back("the other voters to elect a leader");
    return fmt::format(
        "{}: this node's directory is empty, but the cluster is not new, so it may have forgotten "
        "votes and records; start all other voters",
        fmt::join(names, " and "));
}

}  // namespace glasslog::raft
