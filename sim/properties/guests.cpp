#include "sim/properties/guests.hpp"

#include "core/base/internal_topics.hpp"
#include "sim/history/group_record.hpp"
#include "sim/properties/clients.hpp"
#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

struct RecordCopy {
    TopicPartition partition;
    Offset offset;

    std::string text() const { return fmt::format("{} offset {}", partition.text(), offset); }

    Affected affecting(const std::string& guest) const {
        return {.partition = partition.text(), .offset = offset, .client = guest};
    }
};

RecordContent stored_content(const std::string& topic, const FileRecord& record) {
    return {topic, record.key_hash, record.value_hash, record.headers_hash};
}

// Says whether the log has this value at this offset. It is empty if that cannot be known, because
// the offset is not committed yet.
std::optional<bool> has_value_at(const History& history,
                                 const CommittedLogs& logs,
                                 const RecordCopy& place,
                                 std::uint64_t value_hash) {
    const auto log = logs.find(place.partition);
    if (log == logs.end()) return false;
    const std::span<const CommittedBatch> batches = log->second->from(place.offset);
    const std::vector<LeaderTerm>& terms = history.promises().of(place.partition).terms;
    if (batches.empty() && !terms.empty() && place.offset < terms.back().end) return std::nullopt;
    const FileRecord* const found =
        find_record(batches.empty() ? nullptr : &batches[0], place.offset);
    return found != nullptr && found->value_hash == value_hash;
}

class GuestAudit {
public:
    GuestAudit(const History& history, const CommittedLogs& logs) : history_(history), logs_(logs) {
        for (const auto& [name, guest] : history.guests().guests) {
            for (const GuestRecord& record : guest.records) {
                Counts& counts = contents_[record.first.content];
                ++counts.record_count;
                counts.restamped_count += record.restamped_count;
                counts.replaced_count += record.successor ? 1 : 0;
                counts.partitions.insert(record.last.partition);
                counts.writer = name;
            }
        }
        for (const auto& [partition, log] : logs)
            find_copies(partition, *log);
    }

    std::optional<Evidence> loss(const std::string& name,
                                 const GuestActivity& guest,
                                 std::int64_t& compared_count) const {
        std::optional<Evidence> worst;
        std::optional<Evidence> self_inflicted;  // It must not hide a loss by a broker.
        std::int64_t lost_count = 0;
        for (const GuestRecord& record : guest.records) {
            const RecordCopy place{record.partition(), record.offset};
            if (record.offset == no_offset) continue;
            const auto is_kept =
                has_value_at(history_, logs_, place, record.last.content.value_hash);
            compared_count += is_kept == true ? 1 : 0;
            if (is_kept != false) continue;
            const auto reason = history_.promises().why_gone({place.partition,
                                                              place.offset,
                                                              record.first.sent_at,
                                                              record.last.waits_for_commit});
            if (reason && is_intended(*reason)) continue;
            ++lost_count;
            Evidence lost{place.text(), place.affecting(name), {}, excuse_for(reason), "lost"};
            const bool is_reused = has_reused_sequence(record);
            if (is_reused) {
                lost.text +=
                    ", and its client library had given its sequence number to another record, so "
                    "the leader took it for a retry";
                lost.variant = "sequence number reused";
            }
            keep_worse(is_reused ? self_inflicted : worst, std::move(lost));
        }
        keep_worse(worst, std::move(self_inflicted));
        if (!worst) return worst;
        worst->text = fmt::format("{} acknowledged record{} of {} {} lost; the first was at {}",
                                  lost_count,
                                  lost_count == 1 ? "" : "s",
                                  name,
                                  lost_count == 1 ? "is" : "are",
                                  worst->text);
        worst->affected.lost_count = lost_count;
        return worst;
    }

    // Only a record that was sent again can be stored more often than it was written.
    std::optional<Evidence> duplicate(const std::string& name, const GuestActivity& guest) const {
        std::optional<Evidence> worst;
        for (const GuestRecord& record : guest.records) {
            const Counts& counts = contents_.at(record.first.content);
            const bool is_sent_again = record.retry_count > 0 || record.successor;
            if (!is_sent_again ||
                std::ssize(counts.copies) <= written_count(record.first.content.topic, counts))
                continue;
            const auto [first, second] = last_two_copies(counts, record.partition());
            const std::string excuse = why_stored_again(name, record, first, second);
            keep_worse(worst,
                       Evidence{fmt::format("a record of {} is stored at {} and again at {}{}{}",
                                            name,
                                            first.text(),
                                            second.text(),
                                            excuse.empty() ? "" : "; ",
                                            excuse),
                                second.affecting(name),
                                phrase("records are stored twice"),
                                excuse,
                                "stored twice"});
        }
        return worst;
    }

    // Two producers of one process have no common order. Without idempotence they look alike, so
    // only a record that was overtaken during its retries counts.
    std::optional<Evidence> disorder(const std::string& name, const GuestActivity& guest) const {
        using Stream = std::tuple<std::int64_t, TopicPartition, ProducerId>;
        std::map<Stream, const GuestRecord*> highest;
        std::optional<Evidence> worst;
        for (const GuestRecord& record : guest.records) {
            if (record.offset == no_offset) continue;
            const Stream stream{record.process, record.partition(), record.last.sequence.producer};
            const GuestRecord*& before = highest.try_emplace(stream, &record).first->second;
            if (record.offset >= before->offset) {
                before = &record;
                continue;
            }
            if (!record.last.sequence.is_idempotent() && before->retry_count == 0) continue;
            const RecordCopy late{record.partition(), before->offset};
            if (history_.promises().was_deleted_since(late.partition, before->first.sent_at))
                continue;
            const std::string excuse = why_stored_again(name, *before, {late.partition}, late);
            keep_worse(worst,
                       Evidence{fmt::format("{} has sent the record at {} before that at offset {}",
                                            name,
                                            late.text(),
                                            record.offset),
                                late.affecting(name),
                                phrase("records are stored out of order"),
                                excuse,
                                "out of order"});
        }
        return worst;
    }

    // Headers are left out, because they often have an id of the attempt, as for tracing.
    void check_written_once(const Reporter& report) const {
        std::map<RecordContent, std::vector<RecordCopy>> results;
        for (const auto& [content, counts] : contents_) {
            if (content.topic.ends_with("-changelog") || content.topic.ends_with("-repartition"))
                continue;
            auto& copies = results[{content.topic, content.key_hash, content.value_hash}];
            copies.insert(copies.end(), counts.copies.begin(), counts.copies.end());
            if (copies.size() < 2) continue;
            return report(property::written_once,
                          Evidence{fmt::format("{} has written the record at {} again at {}",
                                               counts.writer,
                                               copies[0].text(),
                                               copies[1].text()),
                                   copies[1].affecting(counts.writer)});
        }
        report.compared(property::written_once, std::ssize(results));
    }

private:
    // What has happened to the records with one content.
    struct Counts {
        std::int64_t record_count = 0;
        std::int64_t restamped_count = 0;
        std::int64_t replaced_count = 0;      // those that have a successor
        std::set<PartitionIndex> partitions;  // to which they were sent
        std::string writer;
        std::vector<RecordCopy> copies;  // those that a read_committed consumer receives
    };

    // Returns how often the applications can have meant to write this content. Those that write
    // equal records, such as heartbeats or one for every partition, may have given up on one and
    // sent the next. So for them, successors and retries with a new timestamp count as well.
    std::int64_t written_count(const std::string& topic, const Counts& counts) const {
        const auto is_left_out = [&](const auto& log) {
            return log.first.topic == topic && !counts.partitions.contains(log.first.partition);
        };
        const bool is_broadcast =
            counts.partitions.size() > 1 && std::ranges::none_of(logs_, is_left_out);
        if (counts.record_count - counts.replaced_count == 1 && !is_broadcast) return 1;
        return counts.record_count + counts.restamped_count;
    }

    // Prefers two in this partition. There must be at least two.
    static std::pair<RecordCopy, RecordCopy> last_two_copies(const Counts& counts,
                                                             const TopicPartition& partition) {
        std::vector<RecordCopy> own = counts.copies;
        std::erase_if(own, [&](const RecordCopy& copy) { return copy.partition != partition; });
        const std::vector<RecordCopy>& copies = own.size() < 2 ? counts.copies : own;
        return {copies.end()[-2], copies.back()};
    }

    void find_copies(const TopicPartition& partition, const UncompactedLog& log) {
        for (const CommittedBatch& batch : log.batches()) {
            if (!batch.counts()) continue;
            for (const FileRecord& one : batch.records) {
                const auto counts = contents_.find(stored_content(partition.topic, one));
                if (counts != contents_.end())
                    counts->second.copies.push_back({partition, one.offset});
            }
        }
    }

    // True if the offset of the record has another record of a guest, with the same sequence
    // number. kafkajs 2.2 takes back the numbers of a failed request, which may have been stored.
    bool has_reused_sequence(const GuestRecord& record) const {
        const auto found = logs_.find(record.partition());
        if (found == logs_.end() || !record.last.sequence.is_idempotent()) return false;
        const std::span<const CommittedBatch> batches = found->second->from(record.offset);
        const FileRecord* const other =
            find_record(batches.empty() ? nullptr : &batches[0], record.offset);
        if (other == nullptr || batches[0].facts.base_sequence == no_sequence) return false;
        const log::BatchFacts& facts = batches[0].facts;
        const auto delta = static_cast<std::int32_t>(record.offset - facts.base_offset);
        const RecordSequence stored{facts.producer_id,
                                    facts.producer_epoch,
                                    log::sequence_after(facts.base_sequence, delta)};
        return stored == record.last.sequence &&
               contents_.contains(stored_content(record.last.content.topic, *other));
    }

    // Says why Kafka allows that a retry has taken a place of its own.
    std::string why_stored_again(const std::string& name,
                                 const GuestRecord& record,
                                 const RecordCopy& first,
                                 const RecordCopy& second) const {
        if (!record.last.sequence.is_idempotent())
            return "the producer of " + name + " is not idempotent";
        if (record.first.sequence != record.last.sequence || record.successor)
            return name + " has sent it again with a new sequence number";
        return excuse_for(
            history_.promises().why_repeated(second.partition, first.offset, second.offset));
    }

    const History& history_;
    const CommittedLogs& logs_;
    std::map<RecordContent, Counts> contents_;
};

std::optional<Evidence> stray_read(const History& history,
                                   const CommittedLogs& logs,
                                   const std::string& name,
                                   const TopicPartition& partition,
                                   const FetchedRecord& record) {
    const RecordCopy place{partition, record.offset};
    if (has_value_at(history, logs, place, record.value_hash) != false) return std::nullopt;
    const auto reason = history.promises().why_gone({partition, record.offset, record.at});
    if (reason && is_intended(*reason)) return std::nullopt;
    const std::string text =
        fmt::format("{} received {}, which is not in the log", name, place.text());
    return Evidence{text, place.affecting(name), {}, excuse_for(reason)};
}

// Returns the first record in [from, to) that is due, and is in none of the ranges.
std::optional<Offset> first_unfetched(const Promises& promises,
                                      const TopicPartition& partition,
                                      const std::multimap<Offset, Offset>& ranges,
                                      Offset from,
                                      Offset to) {
    for (const auto& [begin, end] : ranges) {
        if (const auto due = promises.first_due(partition, from, std::min(begin, to), true))
            return due;
        from = std::max(from, end);
    }
    return promises.first_due(partition, from, to, true);
}

}  // namespace

void check_guest_writes(const History& history, const CommittedLogs& logs, const Reporter& report) {
    const GuestAudit audit(history, logs);
    for (const auto& [name, guest] : history.guests().guests) {
        std::int64_t compared_count = 0;
        std::optional<Evidence> worst = audit.loss(name, guest, compared_count);
        keep_worse(worst, audit.duplicate(name, guest));
        keep_worse(worst, audit.disorder(name, guest));
        report.compared(property::acked_records_kept, compared_count, name);
        if (worst) report(property::acked_records_kept, worst);
    }
    audit.check_written_once(report);
}

void check_guest_reads(const History& history, const CommittedLogs& logs, const Reporter& report) {
    for (const auto& [name, guest] : history.guests().guests) {
        std::optional<Evidence> worst;
        for (const auto& [partition, reading] : guest.readings) {
            report.compared(property::consumed_in_order, std::ssize(reading.records), name);
            for (const FetchedRecord& record : reading.records)
                keep_worse(worst, stray_read(history, logs, name, partition, record));
        }
        if (worst) report(property::consumed_in_order, worst);
    }
}

void check_guest_commits(const History& history, const std::string& group, const Reporter& report) {
    const Promises& promises = history.promises();
    for (const auto& [partition, commits] : history.guests().commits.at(group)) {
        std::multimap<Offset, Offset> ranges;
        std::multimap<Offset, Offset> skipped;
        Offset start = commits.highest;
        for (const auto& [name, guest] : history.guests().guests) {
            const auto reading = guest.readings.find(partition);
            if (!guest.groups.contains(group) || reading == guest.readings.end()) continue;
            ranges.insert(reading->second.ranges.begin(), reading->second.ranges.end());
            skipped.insert(reading->second.skipped.begin(), reading->second.skipped.end());
            start = std::min(start, reading->second.start);
        }
        if (promises.was_deleted_since(partition, Instant())) continue;
        report.compared(property::at_least_once, commits.highest - start, partition.text());
        const auto gap = first_unfetched(promises, partition, ranges, start, commits.highest);
        if (!gap) continue;
        std::string excuse = excuse_for(promises.why_not_promised(property::at_least_once));
        if (excuse.empty() && *gap < commits.first)
            excuse = "the group had no offset yet, so auto.offset.reset has chosen one";
        // A consumer may seek, and commit any offset. But a broker must begin where it is asked to.
        const auto has_gap = [&gap](const auto& range) {
            return range.first <= *gap && *gap < range.second;
        };
        if (excuse.empty() && std::ranges::none_of(skipped, has_gap))
            excuse = "no member has asked for it";
        report(property::at_least_once,
               Evidence{fmt::format("the group {} has committed {} offset {}, but has never "
                                    "fetched offset {}{}{}",
                                    group,
                                    partition.text(),
                                    commits.highest,
                                    *gap,
                                    excuse.empty() ? "" : "; ",
                                    excuse),
                        {.partition = partition.text(), .offset = *gap, .group = group},
                        {},
                        excuse});
    }
}

}  // namespace glasslog::sim
