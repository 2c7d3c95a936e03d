#include "sim/properties/clients.hpp"

#include "sim/properties/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

Evidence loss_of(const ProducerAudit& audit, std::int64_t acked_count) {
    Evidence loss = *audit.loss;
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

// What one consumer has received from one partition, and the final log of that partition.
struct ConsumedLog {
    const Promises& promises;
    const std::string& consumer;
    const TopicPartition& partition;
    bool is_read_committed = false;
    const std::vector<SeenRecord>& seen;
    const std::vector<AuditedRecord>& log;

    // Returns nothing if the reason is no loss.
    std::optional<Evidence> fault(Offset offset,
                                  const std::string& what,
                                  std::optional<LossReason> reason) const {
        if (reason && is_intended(*reason)) return std::nullopt;
        return Evidence{
            .text = consumer + " " + what,
            .affected = {.partition = partition.text(), .offset = offset, .client = consumer},
            .excuse = excuse_for(reason)};
    }

    std::string place(Offset offset) const {
        return fmt::format("{} offset {}", partition.text(), offset);
    }

    // The first record of the log in [from, to) that no replica may have deleted; or nullptr.
    const AuditedRecord* first_due(Offset from, Offset to) const {
        const PartitionFate& fate = promises.of(partition);
        for (auto at = std::ranges::lower_bound(log, from, {}, &AuditedRecord::offset);
             at != log.end() && at->offset < to;
             ++at) {
            if (at->offset >= fate.log_start && !fate.may_be_compacted(at->offset)) return &*at;
        }
        return nullptr;
    }

    // Every consumer begins at the earliest record.
    std::optional<LossReason> deletion_since(Instant since) const {
        if (promises.was_deleted_since(partition, since)) return LossReason::topic_deleted;
        return std::nullopt;
    }

    std::optional<Evidence> late_start() const {
        const Offset first = seen.front().offset;
        const AuditedRecord* const due = first_due(Offset(0), first);
        if (due == nullptr) return std::nullopt;
        return fault(
            first,
            fmt::format("started at {}, but the log starts at {}", place(first), due->offset),
            deletion_since(Instant()));
    }

    std::optional<Evidence> skipped(const SeenRecord& before, const SeenRecord& after) const {
        if (after.offset <= before.offset + 1) return std::nullopt;
        const AuditedRecord* const due = first_due(before.offset + 1, after.offset);
        if (due == nullptr) return std::nullopt;
        return fault(due->offset,
                     "skipped " + place(due->offset),
                     deletion_since(std::min(before.sent_at, after.sent_at)));
    }

    std::optional<Evidence> unknown(const SeenRecord& record) const {
        const auto found = std::ranges::lower_bound(log, record.offset, {}, &AuditedRecord::offset);
        if (found != log.end() && found->offset == record.offset &&
            found->value_hash == record.value_hash)
            return std::nullopt;
        auto reason = promises.why_gone({partition, record.offset, record.sent_at});
        if (!reason && is_read_committed) reason = deletion_since(record.sent_at);
        return fault(record.offset,
                     fmt::format("received {}, which is not in the log", place(record.offset)),
                     reason);
    }
};

// A transaction whose coordinator is unavailable ends the audit of the committed records early. A
// replica that has begun its log after the records of that transaction does not know it, and has a
// later last stable offset: Kafka's followers learn of transactions only from the batches they
// fetch (UnifiedLog.truncateFullyAndStartAt).
std::string why_beyond_audit(const History& history,
                             const TopicPartition& partition,
                             const AuditedRecord& record) {
    const auto visible = history.visible_log().find(partition);
    if (visible != history.visible_log().end() && visible->second.back().offset >= record.offset)
        return {};
    const ClientTransaction* const own =
        history.transactions().find(record.producer, record.number);
    const bool is_readable = own == nullptr || own->outcome == TransactionOutcome::committed ||
                             own->outcome == TransactionOutcome::in_doubt;
    return is_readable ? history.transactions().obstacle() : "";
}

// Empty unless the log still stores the record.
std::string why_hidden(const History& history,
                       const TopicPartition& partition,
                       const SeenRecord& record) {
    const auto log = history.log().find(partition);
    if (log == history.log().end()) return {};
    const auto at =
        std::ranges::lower_bound(log->second, record.offset, {}, &AuditedRecord::offset);
    const bool is_stored = at != log->second.end() && at->offset == record.offset &&
                           at->value_hash == record.value_hash;
    if (!is_stored) return {};
    const std::string excuse = why_hidden_later(history, *at);
    return excuse.empty() ? why_beyond_audit(history, partition, *at) : excuse;
}

}  // namespace

std::optional<Evidence> acked_records_kept(const History& history,
                                           const std::string& name,
                                           const ProducerAudit& audit) {
    std::optional<Evidence> worst;
    if (audit.loss) worst = loss_of(audit, history.producers().at(name).acked);
    if (std::optional<Evidence> twice = audit.duplicate) {
        twice->text = fmt::format("{} records of {} are stored twice", audit.duplicated, name);
        twice->summary = phrase("records are stored twice");
        keep_worse(worst, std::move(twice));
    }
    if (std::optional<Evidence> late = audit.disorder) {
        late->text = fmt::format("records of {} are out of order: {}", name, late->text);
        late->summary = phrase("records are stored out of order");
        keep_worse(worst, std::move(late));
    }
    if (std::optional<Evidence> stored = audit.stored_failure) {
        stored->summary = phrase("a record that has certainly failed is in the log");
        keep_worse(worst, std::move(stored));
    }
    return worst;
}

std::optional<Evidence> consumed_in_order(const std::string& name,
                                          const ConsumerHistory& consumer) {
    std::optional<Evidence> misstep = consumer.misstep;
    if (!misstep) return std::nullopt;
    if (consumer.gaps == 0 && consumer.repeats == 0) {
        misstep->text = fmt::format("{} has gone back in {}", name, misstep->text);
        return misstep;
    }
    misstep->text = fmt::format("{}: {} gaps and {} repetitions; the first: {}",
                                name,
                                consumer.gaps,
                                consumer.repeats,
                                misstep->text);
    return misstep;
}

std::optional<Evidence> consumed_is_in_log(const History& history,
                                           const std::string& name,
                                           const TopicPartition& partition) {
    const ConsumerHistory& consumer = history.consumers().at(name);
    const std::vector<SeenRecord>& seen = consumer.seen.at(partition);
    const ConsumedLog both{history.promises(),
                           name,
                           partition,
                           consumer.is_read_committed && history.has_transactions(),
                           seen,
                           history.log_for(consumer, partition)};
    std::optional<Evidence> worst;
    for (std::size_t i = 1; i < seen.size(); ++i)
        keep_worse(worst, both.skipped(seen[i - 1], seen[i]));
    keep_worse(worst, both.late_start());
    for (const SeenRecord& record : seen) {
        if (is_after_audit(history, partition, record.offset)) continue;
        std::optional<Evidence> unknown = both.unknown(record);
        if (unknown && unknown->excuse.empty() && both.is_read_committed)
            unknown->excuse = why_hidden(history, partition, record);
        keep_worse(worst, std::move(unknown));
    }
    return worst;
}

std::optional<Evidence> acked_records_kept(const History& history) {
    std::optional<Evidence> worst;
    for (const auto& [name, producer] : history.producers())
        keep_worse(worst, acked_records_kept(history, name, audit_producer(history, name)));
    return worst;
}

std::optional<Evidence> consumed_in_order(const History& history) {
    std::optional<Evidence> worst;
    for (const auto& [name, consumer] : history.consumers())
        keep_worse(worst, consumed_in_order(name, consumer));
    return worst;
}

bool is_after_audit(const History& history, const TopicPartition& partition, Offset offset) {
    const auto audited = history.log().find(partition);
    if (audited != history.log().end() && offset <= audited->second.back().offset) return false;
    const std::vector<LeaderTerm>& terms = history.promises().of(partition).terms;
    return !terms.empty() && offset < terms.back().end;
}

std::optional<Evidence> consumed_is_in_log(const History& history) {
    std::optional<Evidence> worst;
    for (const auto& [name, consumer] : history.consumers()) {
        for (const auto& [partition, seen] : consumer.seen)
            keep_worse(worst, consumed_is_in_log(history, name, partition));
    }
    return worst;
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
