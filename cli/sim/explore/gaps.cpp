#include "cli/sim/explore/gaps.hpp"

#include "cli/sim/guests/test_plan.hpp"
#include "core/base/text/printable.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr std::size_t gap_count_max = 1'000;

// It stops at the first gap, so it takes no longer than reading the results did.
std::optional<std::uint64_t> first_missing_seed(const Request& request,
                                                const std::string& build,
                                                Part part,
                                                const Summary& summary) {
    for (std::uint64_t run = part.number - 1; run < request.run_count; run += part.count) {
        const RunKey key = request.key_of(run, build);
        if (!summary.has(key)) return key.seed;
    }
    return std::nullopt;
}

std::string command_that_fills(const Request& request, Part part, const std::string& directory) {
    if (!request.is_known()) return {};
    return printable_line(
        fmt::format("{} sim {}{} --out {}",
                    program_name(),
                    request.command(),
                    part.count > 1 ? fmt::format(" --part {}/{}", part.number, part.count) : "",
                    quoted_for_shell(directory)));
}

}  // namespace

void Gaps::add(const RunResult& result, const std::string& directory) {
    const Request& request = result.request;
    const Identity identity{request.command(),
                            result.key.build,
                            request.scenario_hashes,
                            result.part.count};
    Searches::value_type& entry = *searches_.try_emplace(identity, Search{request}).first;
    Search& search = entry.second;
    search.request.at_ms = std::max(search.request.at_ms, request.at_ms);
    search.directories[result.part.number] = directory;
    ++search.result_count;
    const Searches::value_type*& newest = newest_[{identity.command, directory}];
    if (newest == nullptr || newest->second.request.at_ms < request.at_ms) newest = &entry;
}

// No command could fill the gaps of such a search.
bool Gaps::is_outdated(const Searches::value_type& search) const {
    const Identity& own = search.first;
    return std::ranges::all_of(search.second.directories, [&](const auto& part) {
        const Identity& newest = newest_.at({own.command, part.second})->first;
        return newest.build != own.build || newest.scenario_hashes != own.scenario_hashes;
    });
}

std::uint64_t Gaps::outdated_count() const {
    std::uint64_t count = 0;
    for (const auto& search : searches_)
        count += is_outdated(search) ? search.second.result_count : 0;
    return count;
}

std::vector<Gap> Gaps::in(const Summary& summary) const {
    std::vector<Gap> gaps;
    for (const auto& entry : searches_) {
        if (is_outdated(entry)) continue;
        const auto& [request, directories, result_count] = entry.second;
        const std::uint64_t count = entry.first.part_count;
        const std::uint64_t used_count =
            request.run_count == 0 ? count : std::min(count, request.run_count);
        for (Part part{1, count}; part.number <= used_count && gaps.size() < gap_count_max;
             ++part.number) {
            const auto own = directories.find(part.number);
            const auto seed = first_missing_seed(request, entry.first.build, part, summary);
            if (!seed && (request.run_count > 0 || own != directories.end())) continue;
            const std::string& directory =
                (own == directories.end() ? directories.begin() : own)->second;
            gaps.push_back({part, seed, command_that_fills(request, part, directory)});
        }
    }
    return gaps;
}

}  // namespace glasslog::cli
