#include "sim/history/guest_history.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// A record reaches its leader long before its guest has sent this many more.
constexpr std::size_t searched_guest_records_max = 2'000;

}  // namespace

void GuestActivity::begin_process(Instant now) {
    ++process_count;
    started_at = active_at = now;
    is_over = false;
    own_exit_code.reset();
    first_line_of_process = lines.size();
    sequenced_.clear();
    doubtful_.clear();
    for (auto& [partition, reading] : readings)
        reading.position = no_offset;
}

void GuestActivity::end_process(Instant now, int code, int signal) {
    if (signal == 0) own_exit_code = code;
    if (code == 0 && signal == 0) return failures.clear();
    failures.push_back({.process = process_count,
                        .at = now,
                        .lifetime = now - started_at,
                        .code = code,
                        .signal = signal,
                        .first_line = first_line_of_process,
                        .line_count = lines.size() - first_line_of_process});
}

std::span<const GuestFailure> GuestActivity::failures_since(Instant time) const {
    return {std::ranges::lower_bound(failures, time, {}, &GuestFailure::at), failures.end()};
}

std::optional<std::size_t> GuestActivity::find_doubtful(const RecordAttempt& attempt) const {
    for (auto one = doubtful_.lower_bound({attempt.content, 0});
         one != doubtful_.end() && one->first == attempt.content;
         ++one) {
        const RecordAttempt& failed = records[one->second].last;
        if (failed.partition == attempt.partition &&
            failed.sequence.producer == attempt.sequence.producer)
            return one->second;
    }
    return std::nullopt;
}

// A library that moves a record to another partition gives it a new timestamp, and so does an
// application that writes it again. With the old one, the two were written side by side.
void GuestActivity::name_successor(std::size_t number) {
    const RecordAttempt& attempt = records[number].first;
    for (auto one = doubtful_.lower_bound({attempt.content, 0});
         one != doubtful_.end() && one->first == attempt.content;
         ++one) {
        GuestRecord& failed = records[one->second];
        if (failed.successor || (failed.last.partition != attempt.partition &&
                                 failed.last.timestamp_ms == attempt.timestamp_ms))
            continue;
        failed.successor = number;
        return;
    }
}

AttemptResult GuestActivity::send(const RecordAttempt& attempt) {
    AttemptResult result{records.size()};
    const std::tuple key{attempt.partition, attempt.sequence, attempt.content};
    if (const auto known = sequenced_.find(key); known != sequenced_.end()) {
        result = {known->second, AttemptSort::same_sequence};
    } else if (const auto doubted = find_doubtful(attempt)) {
        result = {*doubted, AttemptSort::repetition};
    }
    if (attempt.sequence.is_idempotent()) sequenced_[key] = result.number;
    if (result.sort == AttemptSort::first) {
        records.push_back({attempt, attempt, process_count});
        name_successor(result.number);
        active_at = attempt.sent_at;
        return result;
    }
    doubtful_.erase({attempt.content, result.number});
    GuestRecord& record = records[result.number];
    record.successor.reset();  // It was not given up.
    ++record.retry_count;
    if (attempt.timestamp_ms != record.last.timestamp_ms) ++record.restamped_count;
    if (!record.is_acked) record.last = attempt;
    return result;
}

void GuestActivity::doubt(std::size_t number) {
    const GuestRecord& record = records[number];
    if (!record.is_acked && record.process == process_count)
        doubtful_.emplace(record.first.content, number);
}

bool GuestActivity::acknowledge(std::size_t number, Offset offset) {
    GuestRecord& record = records[number];
    if (std::exchange(record.is_acked, true)) return false;
    doubtful_.erase({record.first.content, number});
    record.offset = offset;
    return true;
}

void GuestActivity::print(std::string line) {
    lines.push_back(std::move(line));
}

std::int64_t GuestActivity::printed(const std::string& text) const {
    Search& search = searches_[text];
    for (; search.line_count < lines.size(); ++search.line_count)
        search.match_count += lines[search.line_count].find(text) == std::string::npos ? 0 : 1;
    return search.match_count;
}

std::optional<std::pair<std::string, std::int64_t>> GuestHistory::writer_of(
    const RecordContent& content, std::int64_t timestamp_ms) const {
    std::optional<std::pair<std::string, std::int64_t>> found;
    for (const auto& [name, guest] : guests) {
        const std::size_t count = guest.records.size();
        for (std::size_t at = count; at-- > count - std::min(count, searched_guest_records_max);) {
            const RecordAttempt& attempt = guest.records[at].last;
            if (attempt.content != content) continue;
            if (attempt.timestamp_ms == timestamp_ms) return {{name, std::int64_t(at)}};
            if (!found) found = {name, std::int64_t(at)};
        }
    }
    return found;
}

}  // namespace glasslog::sim
