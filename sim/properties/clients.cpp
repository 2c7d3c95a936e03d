#include "sim/properties/clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::sim {
namespace {

Evidence loss_of(const ProducerAudit& audit, std::int64_t acked_count) {
    Evidence loss = audit.first_loss;
    loss.text = fmt::format("{} of {} acked records of {} are lost; the first: {}",
                            audit.lost,
                            acked_count,
                            loss.affected.client,
                            loss.text);
    loss.affected.lost_count = audit.lost;
    loss.summary =
        plural("%1 acknowledged record was lost", "%1 acknowledged records were lost", audit.lost);
    return loss;
}

// The first record of `seen` that is missing in `log`, which is sorted by offset.
const SeenRecord* first_unknown(const std::vector<SeenRecord>& seen,
                                const std::vector<AuditedRecord>& log) {
    for (const SeenRecord& record : seen) {
        const auto found = std::ranges::lower_bound(log, record.offset, {}, &AuditedRecord::offset);
        const bool is_there = found != log.end() && found->offset == record.offset &&
                              found->value_hash == record.value_hash;
        if (!is_there) return &record;
    }
    return nullptr;
}

// With transactions, offsets have gaps, so a skipped record can only be found in the log.
const AuditedRecord* first_skipped(const std::vector<SeenRecord>& seen,
                                   const std::vector<AuditedRecord>& log) {
    for (std::size_t i = 1; i < seen.size(); ++i) {
        const auto next =
            std::ranges::upper_bound(log, seen[i - 1].offset, {}, &AuditedRecord::offset);
        if (next != log.end() && next->offset < seen[i].offset) return &*next;
    }
    return nullptr;
}

std::optional<Evidence> compare_with_log(const History& history,
                                         const std::string& name,
                                         const TopicPartition& partition) {
    const ConsumerHistory& consumer = history.consumers().at(name);
    const std::vector<SeenRecord>& seen = consumer.seen.at(partition);
    const std::vector<AuditedRecord>& records = history.log_for(consumer, partition);
    const auto at = [&](std::string_view verb, Offset offset, std::string_view rest) {
        return Evidence{
            fmt::format("{} {} {} offset {}{}", name, verb, partition.text(), offset, rest),
            {.partition = partition.text(), .offset = offset, .client = name}};
    };
    if (const AuditedRecord* const skipped = first_skipped(seen, records))
        return at("skipped", skipped->offset, "");
    // Every consumer begins at the earliest record, and the log start never decreases.
    const bool deletes = history.may_be_deleted(partition, Offset(-1));
    if (!deletes && !records.empty() && records.front().offset < seen.front().offset &&
        !history.is_compacted(partition.topic)) {
        return at("started at",
                  seen.front().offset,
                  fmt::format(", but the log starts at {}", records.front().offset));
    }
    std::vector<SeenRecord> kept;
    std::ranges::copy_if(seen, std::back_inserter(kept), [&](const SeenRecord& record) {
        const bool may_be_aborted = record.is_transactional && !consumer.is_read_committed;
        if (may_be_aborted && history.is_compacted(partition.topic)) return false;
        return !history.may_be_deleted(partition, record.offset) &&
               !history.is_replaced(partition, record);
    });
    const SeenRecord* const unknown = first_unknown(kept, records);
    if (unknown == nullptr) return std::nullopt;
    return at("received", unknown->offset, ", which is not in the log");
}

}  // namespace

std::optional<Evidence> acked_records_kept(const History& history) {
    for (const auto& [name, producer] : history.producers()) {
        const ProducerAudit audit = audit_producer(history, name);
        if (audit.lost > 0 && producer.is_acked_by_offset) return loss_of(audit, producer.acked);
        if (producer.is_idempotent && audit.duplicated > 0) {
            return Evidence{
                fmt::format("{} records of {} are stored twice", audit.duplicated, name),
                {.client = name},
                phrase("records are stored twice")};
        }
        if (audit.out_of_order > 0) {
            const Evidence& first = audit.first_disorder;
            return Evidence{fmt::format("records of {} are out of order: {}", name, first.text),
                            first.affected,
                            phrase("records are stored out of order")};
        }
    }
    return std::nullopt;
}

std::optional<Evidence> consumed_in_order(const History& history) {
    for (const auto& [name, consumer] : history.consumers()) {
        if (consumer.gaps + consumer.repeats == 0) continue;
        return Evidence{fmt::format("{}: {} gaps and {} repetitions; the first: {}",
                                    name,
                                    consumer.gaps,
                                    consumer.repeats,
                                    consumer.first_fault.text),
                        consumer.first_fault.affected};
    }
    return std::nullopt;
}

std::optional<Evidence> consumed_is_in_log(const History& history) {
    for (const auto& [name, consumer] : history.consumers()) {
        for (const auto& [partition, seen] : consumer.seen) {
            if (auto evidence = compare_with_log(history, name, partition)) return evidence;
        }
    }
    return std::nullopt;
}

bool reference_allows(std::span<const protocol::Acl> acls,
                      const protocol::Acl& wanted,
                      bool allows_without_acl) {
    using enum protocol::AclOperation;
    bool has_acl = false;
    bool is_allowed = false;
    for (const protocol::Acl& acl : acls) {
        const bool has_name = acl.pattern == protocol::PatternType::prefixed
                                  ? wanted.resource.starts_with(acl.resource)
                                  : acl.resource == wanted.resource || acl.resource == "*";
        if (acl.type != wanted.type || !has_name) continue;
        has_acl = true;
        if (acl.principal != wanted.principal && acl.principal != "User:*") continue;
        const protocol::AclOperation given = acl.operation;
        const bool is_named = given == all || given == wanted.operation;
        const bool is_implied =
            (wanted.operation == describe_configs && given == alter_configs) ||
            (wanted.operation == describe &&
             (given == read || given == write || given == remove || given == alter));
        if (acl.permission == protocol::Permission::deny && is_named) return false;
        if (acl.permission == protocol::Permission::allow && (is_named || is_implied))
            is_allowed = true;
    }
    return has_acl ? is_allowed : allows_without_acl;
}

}  // namespace glasslog::sim
