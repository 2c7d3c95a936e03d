#pragma once

// Survey: reads the offsets of many partitions, and many groups, for a display that is refreshed.
// Unlike Admin it sends each request once, and returns what the responding brokers have.

#include "core/client/admin/group_admin.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::client {

// start, end: log start and high watermark of the leader.
struct LogEnds {
    Offset start;
    Offset end;
};

// A group and its coordinator. Members, generation and offsets are set only if is_described.
struct SurveyedGroup {
    GroupDescription description;
    std::int32_t generation = -1;  // the group epoch; no API returns that of a classic group
    CommittedOffsets offsets = {};
    bool is_described = false;
};

// What the calls of a Survey have found. A partition or group whose request failed is missing.
struct SurveyResult {
    std::map<TopicPartition, Offset> starts;
    std::map<TopicPartition, Offset> ends;  // high watermarks
    std::map<TopicPartition, Offset> at_time;
    std::map<std::string, SurveyedGroup> groups;
    std::set<NodeId> listed;           // brokers whose groups are all in `groups`
    std::optional<ClientError> error;  // the first one

    // Empty unless both ends are known.
    std::optional<LogEnds> ends_of(const TopicPartition& partition) const;
};

// Uses the view of the cluster as it is: refresh it first. Call any of the ask functions, then
// wait(). Results accumulate until take().
class Survey {
public:
    explicit Survey(Cluster& cluster) : cluster_(cluster) {}

    // Asks for the start and the end of each log, with two requests to each leader.
    void ask_ends(const std::set<TopicPartition>& partitions);

    // The first offset at or after `time`; -1 if there is no such record.
    void ask_time(const std::set<TopicPartition>& partitions, WallTime time);

    // The groups that a broker coordinates, with type and state.
    void ask_groups(NodeId broker);

    // Members and offsets of a group in result(), with two requests. Skips share and streams
    // groups.
    void ask_details(const std::string& group_id);

    // Calls `done` when all requests have a response or have failed. One wait at a time.
    void wait(UniqueFunction<void()> done);

    const SurveyResult& result() const { return result_; }

    // Returns the results so far. No request may be in flight.
    SurveyResult take();

private:
    template <typename Request, typename Read>
    void send(NodeId broker, Request request, Read read);

    void ask_offsets(const std::set<TopicPartition>& partitions,
                     std::int64_t timestamp,
                     std::map<TopicPartition, Offset>& found);
    void ask_committed(SurveyedGroup& group);
    bool accept(protocol::WireError code, const std::string& subject);
    void finish_one();

    Cluster& cluster_;
    SurveyResult result_;
    std::size_t pending_count_ = 0;
    UniqueFunction<void()> done_;
    runtime::Gate gate_;
};

}  // namespace glasslog::client
