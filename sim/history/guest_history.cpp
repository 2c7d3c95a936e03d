#include "sim/history/guest_history.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// A record reaches its leader long before its guest has sent this many more.
constexpr std::size_t searched_guest_records_max = 2'000;

}  // namespace

void GuestActivity::begin_process() {
    ++process_count;
    is_over = false;
    own_exit_code.reset();
    first_line_of_process = lines.size();
    sequenced_.clear();
    doubtful_.clear();
    for (auto& [partition, reading] : readings)
        reading.position = no_offset;
}

AttemptResult GuestActivity::send(const RecordAttempt& attempt) {
    AttemptResult result{records.size()};
    const auto known = sequenced_.find({attempt.sequence, attempt.content});
    const auto doubted = doubtful_.lower_bound({attempt.content, 0});
    if (known != sequenced_.end()) {
        result = {known->second, AttemptSort::same_sequence};
    } else if (doubted != doubtful_.end() && doubted->first == attempt.content) {
        result = {doubted->second, AttemptSort::repetition};
    }
    if (attempt.sequence.is_idempotent())
        sequenced_[{attempt.sequence, attempt.content}] = result.number;
    if (result.sort == AttemptSort::first) {
        records.push_back({attempt, attempt, process_count});
        active_at = attempt.sent_at;
        return result;
    }
    doubtful_.erase({attempt.content, result.number});
    GuestRecord& record = records[result.number];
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
