#pragma once

// Reads a topic alone or in a group, for `glasslog consume` and `glasslog perf consume`.

#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/group/group_config.hpp"
#include "core/client/records.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

struct MemberFlags {
    std::optional<std::string> group;
    std::optional<std::string> protocol;
    std::optional<std::string> assignor;
    std::optional<std::string> instance_id;
    std::optional<std::int64_t> session_timeout_ms;
    bool is_regex = false;
    bool skips_commits = false;
    bool prints_rebalances = false;

    friend bool operator==(const MemberFlags&, const MemberFlags&) = default;
};

struct ReadFlags {
    ClientFlags client;
    MemberFlags member;
    std::string topic;
    std::vector<std::int32_t> partitions;
    bool is_from_beginning = false;
    std::string offset;  // a number, earliest or latest
    std::optional<std::int64_t> from_time_ms;
    std::optional<std::uint64_t> messages_max;
    std::optional<std::int64_t> timeout_ms;
    bool stops_at_end = false;
    bool creates_topic = false;
    bool accepts_fewer = false;             // a timeout before messages_max is no failure
    std::optional<std::string> isolation;   // without it, read_uncommitted
    std::size_t poll_records_max = 10'000;  // no heartbeat is sent while the sink handles them
};

// --group and the options that depend on it.
void add_member_flags(CLI::App& command, MemberFlags& flags);

// Adds only the options that select the protocol, the assignor and the session.
void add_protocol_flags(CLI::App& command, MemberFlags& flags);

Expected<client::GroupConfig, InputError> member_config(const ReadFlags& flags);

// Receives the records of one poll, and the time since there were partitions to read. Returns false
// to stop with a failure; these records are then not committed.
using RecordSink = std::function<bool(const std::vector<client::ConsumedRecord>&, Duration)>;

// Runs until a limit of `flags` or a signal, and prints errors.
ExitCode read_records(const std::string& command, const ReadFlags& flags, const RecordSink& sink);

// Adds ends for --exit-at-end. One that is listed again after a truncation can only go back.
void lower_ends(client::GroupOffsets& ends, const std::vector<client::ListedOffset>& listed);

// Prints each truncation that a consumer has detected to standard error.
class TruncationNotice {
public:
    // Returns true if there was a new one.
    bool check(std::string_view command, const client::Consumer& consumer);

private:
    std::map<client::TopicPartition, client::Truncation> printed_;
};

// Prints to standard error. With `2>&1 | head`, fmt::print would throw before a member has left its
// group.
template <typename... Values>
void print_notice(fmt::format_string<Values...> format, Values&&... values) {
    std::fputs(fmt::format(format, std::forward<Values>(values)...).c_str(), stderr);
}

}  // namespace glasslog::cli
