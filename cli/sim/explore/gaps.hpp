#pragma once

// Gaps: the runs that the searches of a campaign were asked for, and that have no result.

#include "cli/sim/explore/results.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::cli {

class Gaps {
public:
    // `directory` is where the result was found.
    void add(const RunResult& result, const std::string& directory);

    // Returns the gaps, sorted by search and part. Of many parts, only the first are listed.
    std::vector<Gap> in(const Summary& summary) const;

    // Counts the results of searches that were started again with another build or edited
    // scenarios.
    std::uint64_t outdated_count() const;

private:
    // All parts of one search have the same.
    struct Identity {
        std::string command;
        std::string build;
        std::vector<std::string> scenario_hashes;
        std::uint64_t part_count = 1;

        friend auto operator<=>(const Identity&, const Identity&) = default;
    };

    struct Search {
        Request request;                                   // with the time of the last start
        std::map<std::uint64_t, std::string> directories;  // by the number of a part
        std::uint64_t result_count = 0;
    };

    using Searches = std::map<Identity, Search>;

    bool is_outdated(const Searches::value_type& search) const;

    Searches searches_;
    std::map<std::pair<std::string, std::string>, const Searches::value_type*>
        newest_;  // by command and directory
};

}  // namespace glasslog::cli
