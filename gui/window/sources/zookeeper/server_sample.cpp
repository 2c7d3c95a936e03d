#include "gui/window/sources/zookeeper/server_sample.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>
#include <vector>

namespace glasslog::gui {
namespace {

using AnswerLines = std::vector<std::string_view>;

// The number that follows the label; "0x" must be part of the label of a hexadecimal one.
std::optional<std::int64_t> number_after(std::string_view line, std::string_view label) {
    const std::size_t at = line.find(label);
    if (at == line.npos) return std::nullopt;
    std::uint64_t number = 0;
    const int base = label.ends_with("0x") ? 16 : 10;
    const auto read =
        std::from_chars(line.data() + at + label.size(), line.data() + line.size(), number, base);
    return read.ec == std::errc() ? std::optional(std::int64_t(number)) : std::nullopt;
}

std::int32_t timeout_after(std::string_view line, std::string_view label) {
    return std::int32_t(
        std::clamp<std::int64_t>(number_after(line, label).value_or(0), 0, INT32_MAX));
}

// Reads a line such as "2 expire at Fri Dec 18 18:26:03 UTC 2026:". The date is in the server's
// time zone. All zones differ by multiples of 15 minutes, so minutes and seconds give a distance of
// up to half of that.
std::optional<Duration> time_until(std::string_view line, WallTime now) {
    constexpr std::int64_t period_ms = 15 * 60'000;
    const std::size_t colon = line.find(':');
    if (colon == line.npos || colon + 6 > line.size()) return std::nullopt;
    const auto minutes = parse_digits<std::int64_t>(line.substr(colon + 1, 2));
    const auto seconds = parse_digits<std::int64_t>(line.substr(colon + 4, 2));
    if (!minutes || !seconds) return std::nullopt;
    const std::int64_t then_ms =
        (*minutes * 60 + *seconds) * 1000 + 500;  // the date is rounded down
    const std::int64_t left_ms = (then_ms + period_ms - now.milliseconds() % period_ms) % period_ms;
    return Duration::milliseconds(left_ms > period_ms / 2 ? 0 : left_ms);
}

void read_srvr(ServerSample& sample, const AnswerLines& lines) {
    // Without a mode, the answer is "This ZooKeeper instance is not currently serving requests".
    sample.role = trace::QuorumRole::unattached;
    for (const std::string_view line : lines) {
        if (line == "Mode: leader" || line == "Mode: standalone")
            sample.role = trace::QuorumRole::leader;
        if (line == "Mode: follower") sample.role = trace::QuorumRole::follower;
        if (line == "Mode: observer") sample.role = trace::QuorumRole::observer;
        if (const auto zxid = number_after(line, "Zxid: 0x"))
            sample.epoch = std::int32_t(*zxid >> 32);
    }
}

void read_cons(ServerSample& sample, const AnswerLines& lines) {
    for (const std::string_view line : lines) {
        const std::int64_t id = number_after(line, "sid=0x").value_or(0);
        if (id == 0) continue;
        sample.sessions[id].is_connected_here = true;
        sample.sessions[id].timeout_ms = timeout_after(line, ",to=");
    }
}

// The leader lists the sessions by the time of their expiry, a follower with their timeouts.
void read_dump(ServerSample& sample, const AnswerLines& lines, WallTime now) {
    std::optional<Duration> left;
    for (const std::string_view line : lines) {
        if (line.starts_with("ephemeral nodes dump")) return;
        if (line.find(" expire at ") != line.npos) left = time_until(line, now);
        const auto id = line.starts_with("0x") ? number_after(line, "0x") : std::nullopt;
        if (!id) continue;
        SessionSample& session = sample.sessions[*id];
        session.left = left;
        session.timeout_ms = std::max(session.timeout_ms, timeout_after(line, "\t"));
    }
}

void read_wchc(ServerSample& sample, const AnswerLines& lines) {
    std::int64_t session = 0;
    for (const std::string_view line : lines) {
        if (line.starts_with("0x")) session = number_after(line, "0x").value_or(0);
        if (line.starts_with('/') && session != 0) sample.watches.emplace(session, line);
    }
}

}  // namespace

void ServerSample::read(std::string_view word, std::string_view answer, WallTime now) {
    const AnswerLines lines = split_list(answer, '\n');
    if (answer.starts_with(std::string(word) + " is not executed")) {
        denied_words.emplace(word);
        return;
    }
    if (word == "srvr") read_srvr(*this, lines);
    if (word == "cons") read_cons(*this, lines);
    if (word == "dump") read_dump(*this, lines, now);
    if (word == "wchc") read_wchc(*this, lines);
}

}  // namespace glasslog::gui
