// Compares the records of a producer with the final logs; declared in history.hpp.

#include "sim/history/history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

class ProducerAuditor {
public:
    ProducerAuditor(const History& history, const std::string& name)
        : history_(history),
          name_(name),
          producer_(history.producers().at(name)),
          findings_(producer_.records.size()) {}

    ProducerAudit audit() && {
        for (const auto& [partition, log] : history_.log())
            read(partition, log);
        for (std::int64_t number = 0; number < std::ssize(findings_); ++number)
            look_for(number);
        return std::move(audit_);
    }

private:
    struct Finding {
        std::int64_t copy_count = 0;
        Offset first_copy = no_offset;
        bool is_in_place = false;  // at the acknowledged offset
    };

    // The highest numbers of one process in one log so far.
    struct Latest {
        const AuditedRecord* any = nullptr;
        std::int64_t in_place = -1;
    };

    Affected place(const TopicPartition& partition, Offset offset) const {
        return {.partition = partition.text(), .offset = offset, .client = name_};
    }

    // Each process has its own order: requests of a killed one can arrive after those of the next.
    void read(const TopicPartition& partition, const std::vector<AuditedRecord>& log) {
        std::map<std::ptrdiff_t, Latest> by_process;
        for (const AuditedRecord& record : log) {
            if (record.producer != name_ || record.number < 0 ||
                record.number >= std::ssize(findings_))
                continue;
            ++audit_.in_log;
            const auto index = static_cast<std::size_t>(record.number);
            const ProducedRecord& sent = producer_.records[index];
            if (!sent.may_be_stored) see_stored_failure(partition, record);
            Finding& finding = findings_[index];
            const bool is_in_place = sent.partition == partition && sent.offset == record.offset;
            finding.is_in_place = finding.is_in_place || is_in_place;
            const auto process = std::ranges::upper_bound(producer_.starts, record.number);
            Latest& latest = by_process[process - producer_.starts.begin()];
            if (++finding.copy_count > 1) {
                see_duplicate(partition, record);
            } else {
                finding.first_copy = record.offset;
                if (latest.any != nullptr && record.number < latest.any->number)
                    see_disorder(partition, record, latest);
            }
            if (latest.any == nullptr || record.number > latest.any->number) latest.any = &record;
            if (is_in_place) latest.in_place = std::max(latest.in_place, record.number);
        }
    }

    // An application sends such a record again, and then has it twice.
    void see_stored_failure(const TopicPartition& partition, const AuditedRecord& record) {
        keep_worse(audit_.stored_failure,
                   Evidence{.text = fmt::format("record {} of {} has certainly failed, but is at "
                                                "{} offset {}",
                                                record.number,
                                                name_,
                                                partition.text(),
                                                record.offset),
                            .affected = place(partition, record.offset)});
    }

    void see_duplicate(const TopicPartition& partition, const AuditedRecord& copy) {
        const auto index = static_cast<std::size_t>(copy.number);
        if (findings_[index].copy_count == 2) ++audit_.duplicated;
        if (!producer_.records[index].delivery.is_idempotent) return;
        const auto reason =
            history_.promises().why_repeated(partition, findings_[index].first_copy, copy.offset);
        keep_worse(audit_.duplicate,
                   Evidence{.text = fmt::format("record {} again at {} offset {}",
                                                copy.number,
                                                partition.text(),
                                                copy.offset),
                            .affected = place(partition, copy.offset),
                            .excuse = excuse_for(reason)});
    }

    // Without idempotence, a request that has timed out can arrive after later ones. So only the
    // acknowledged offsets are in order, and only with one request in flight (KIP-98).
    void see_disorder(const TopicPartition& partition,
                      const AuditedRecord& record,
                      const Latest& latest) {
        ++audit_.out_of_order;
        const auto index = static_cast<std::size_t>(record.number);
        const Delivery& delivery = producer_.records[index].delivery;
        std::string excuse;
        if (delivery.is_idempotent) {
            // The copy that came first may be deleted, so the search begins at the start.
            excuse =
                excuse_for(history_.promises().why_repeated(partition, no_offset, record.offset));
        } else if (delivery.is_pipelined || !findings_[index].is_in_place ||
                   record.number > latest.in_place) {
            excuse = name_ + " is not idempotent";
        }
        keep_worse(audit_.disorder,
                   Evidence{.text = fmt::format("{} offset {}: record {} after record {}",
                                                partition.text(),
                                                record.offset,
                                                record.number,
                                                latest.any->number),
                            .affected = place(partition, record.offset),
                            .excuse = std::move(excuse)});
    }

    // Without an offset, nobody knows whether the record was among those that were deleted.
    std::optional<LossReason> why_gone_without_offset(const ProducedRecord& record) const {
        const PartitionFate& fate = history_.promises().of(record.partition);
        if (fate.log_start > Offset(0)) return LossReason::below_log_start;
        if (fate.compacted_end > Offset(0)) return LossReason::compaction;
        if (history_.promises().was_deleted_since(record.partition, record.sent_at))
            return LossReason::topic_deleted;
        return std::nullopt;
    }

    void look_for(std::int64_t number) {
        const ProducedRecord& record = producer_.records[static_cast<std::size_t>(number)];
        const Finding& finding = findings_[static_cast<std::size_t>(number)];
        if (record.outcome != Outcome::acked) return;
        const bool has_offset = record.delivery.has_response && record.offset != no_offset;
        if (has_offset ? finding.is_in_place : finding.copy_count > 0) {
            ++audit_.compared;
            return;
        }
        const auto reason =
            has_offset ? history_.why_gone(name_, number) : why_gone_without_offset(record);
        if (reason && is_intended(*reason)) return;
        ++audit_.lost;
        if (!record.delivery.has_response) return;
        keep_worse(audit_.loss,
                   Evidence{.text = fmt::format("record {}, acked at {} offset {}",
                                                number,
                                                record.partition.text(),
                                                record.offset),
                            .affected = place(record.partition, record.offset),
                            .excuse = excuse_for(reason)});
    }

    const History& history_;
    const std::string& name_;
    const ProducerHistory& producer_;
    std::vector<Finding> findings_;  // by the number of the record
    ProducerAudit audit_;
};

}  // namespace

ProducerAudit audit_producer(const History& history, const std::string& name) {
    if (!history.producers().contains(name)) return {};
    return ProducerAuditor(history, name).audit();
}

}  // namespace glasslog::sim
