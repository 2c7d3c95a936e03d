#include "sim/scenario/groups/member_parser.hpp"

#include <fmt/format.h>

#include <vector>

namespace glasslog::sim {
namespace {

// The wire has milliseconds in 32 bits.
Expected<Duration, InputError> take_member_timeout(TokenReader& line) {
    const InputError error = line.error("a time from 10ms to 3600s");
    const Duration time = TRY(line.take_duration());
    if (time < Duration::milliseconds(10) || time > Duration::seconds(3600))
        return Unexpected{error};
    return time;
}

// In the consumer protocol, the broker sets session timeout and heartbeat interval.
Expected<void, InputError> take_member_option(TokenReader& line, MemberLoad& load) {
    std::vector<std::string> words{"assignor",
                                   "commit",
                                   "from",
                                   "batch",
                                   "work",
                                   "poll-interval",
                                   "request-timeout",
                                   "fetch-wait",
                                   "static",
                                   "later"};
    std::vector<std::string> assignors{"uniform", "range"};
    if (load.protocol == "classic") {
        words.insert(words.end(), {"session", "heartbeat"});
        assignors = {"range", "roundrobin", "sticky", "cooperative-sticky"};
    }
    const std::string word = TRY(line.take_one_of(words));
    if (word == "assignor") load.assignor = TRY(line.take_one_of(assignors));
    if (word == "commit") load.commit = TRY(line.take_one_of({"after", "before", "auto", "never"}));
    if (word == "from") load.from = TRY(line.take_one_of({"earliest", "latest"}));
    if (word == "batch") load.poll_records_max = TRY(line.take_count(1, 10'000));
    if (word == "work") load.work = TRY(line.take_duration());
    if (word == "session") load.session_timeout = TRY(take_member_timeout(line));
    if (word == "heartbeat") load.heartbeat_interval = TRY(take_member_timeout(line));
    if (word == "poll-interval") load.poll_interval_max = TRY(take_member_timeout(line));
    if (word == "request-timeout") load.request_timeout = TRY(take_member_timeout(line));
    if (word == "fetch-wait") load.fetch_wait_max = TRY(take_member_timeout(line));
    if (word == "static") load.is_static = true;
    if (word == "later") load.starts_later = true;
    return {};
}

}  // namespace

Expected<MemberLoad, InputError> take_member_load(TokenReader& line) {
    MemberLoad load;
    load.group = TRY(line.take_word("the name of a group"));
    if (line.skip("protocol")) load.protocol = TRY(line.take_one_of({"classic", "consumer"}));
    while (!line.is_at_end()) {
        if (line.peek().text == "protocol") {
            return Unexpected{line.error_at(line.place(),
                                            "protocol after other options",
                                            "protocol directly after the name of the group",
                                            "the other options depend on it")};
        }
        TRY(take_member_option(line, load));
    }
    return load;
}

std::string print_member_load(const MemberLoad& load) {
    std::string out = fmt::format("{} protocol {}", load.group, load.protocol);
    if (!load.assignor.empty()) out += " assignor " + load.assignor;
    out +=
        fmt::format(" commit {} from {} batch {}", load.commit, load.from, load.poll_records_max);
    out += " work " + duration_text(load.work);
    if (load.protocol == "classic") {
        out += " session " + duration_text(load.session_timeout);
        out += " heartbeat " + duration_text(load.heartbeat_interval);
    }
    out += " poll-interval " + duration_text(load.poll_interval_max);
    out += " request-timeout " + duration_text(load.request_timeout);
    if (load.fetch_wait_max != MemberLoad().fetch_wait_max)
        out += " fetch-wait " + duration_text(load.fetch_wait_max);
    if (load.is_static) out += " static";
    if (load.starts_later) out += " later";
    return out;
}

}  // namespace glasslog::sim
