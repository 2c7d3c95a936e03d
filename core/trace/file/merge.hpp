#pragma once

// Merges the traces of several processes into one stream of events. Each process of a cluster
// (`glasslog up --trace`) writes a trace with its own clock, event ids and connection ids. In the
// merged stream every id is unique, and both ends of a connection have the same id.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/trace/file/reader.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::trace {

// The number of a file has two digits.
inline constexpr std::size_t merged_files_max = 99;

// Files are numbered from 1. The events of one file must come in their order; events of different
// files may come in any order.
//   time        since the earliest clock origin of the files added before the first take()
//   ids         event 1234 of file 2 becomes 123402, its connection 7 becomes 702
//   connection  each end reports its own connection_opened; the two are matched by their addresses.
//               Both get the id of the end that was taken first; the second one names both nodes
class TraceMerger {
public:
    // Returns the number of the file, or an error if it was written on another machine than the
    // others.
    Expected<std::size_t, InputError> add(const std::string& name, const TraceHeader& header);

    Event take(std::size_t file, Event event);

    // Set if two files have events of the same node at the same time, because they are from
    // different clusters.
    const std::optional<InputError>& problem() const { return problem_; }

private:
    // The trace of one process. first, last: time of its node's events, from node_started on.
    struct File {
        std::string name;
        ClockOrigin origin;
        NodeId node = no_node;  // the process's node; no_node before its node_started
        Instant first;
        Instant last;
    };

    // One end of a connection. The event of the other end has not been read yet.
    struct End {
        std::int64_t connection = 0;
        NodeId node = no_node;
        Instant time;
    };

    // The first address is that of the side that connected, and the second that of the side that
    // accepted.
    using Addresses = std::pair<std::string, std::string>;
    using Ends = std::map<Addresses, std::vector<End>>;

    void renumber_connection(Event& event, std::size_t file);
    void match_ends(const Event& event, kinds::ConnectionOpened& opened);
    std::int64_t merged_connection(std::int64_t connection) const;
    void note_life(const Event& event, std::size_t file);

    std::vector<File> files_;
    std::optional<std::int64_t> zero_ns_;  // time 0 of the merged trace, on the machine's clock
    Ends opened_;
    Ends accepted_;
    std::map<std::int64_t, std::int64_t> merged_connections_;  // id of the second end: of the first
    std::optional<InputError> problem_;
};

struct NamedTrace {
    std::string name;
    TraceFile file;
};

// The events of all traces, by time. error: the first one; torn_bytes: their sum. A single trace is
// returned unchanged; there must be at least one.
Expected<TraceFile, InputError> merge_traces(std::vector<NamedTrace> traces);

}  // namespace glasslog::trace
