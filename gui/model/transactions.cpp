#include "gui/model/transactions.hpp"

#include "core/protocol/errors.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "gui/model/run.hpp"
#include "gui/model/text/sentences.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr int request_distance_max = 16;            // causes between a request and its rejection
constexpr std::size_t rejection_distance_max = 64;  // events between two rejections

// The aborted records among the offsets of the read, without those that it has skipped.
std::int64_t aborted_in(const Read& read, const trace::ReplicaPicture& log) {
    std::int64_t skipped = read.next - read.from - read.count;
    std::int64_t aborted = 0;
    for (const trace::TransactionalPicture& batch : log.transactional) {
        if (batch.last < read.from || batch.base >= read.next) continue;
        if (batch.is_marker()) {
            --skipped;
        } else if (log.outcome_of(batch) == trace::Outcome::aborted) {
            aborted += std::min(batch.last, read.next - 1) - std::max(batch.base, read.from) + 1;
        }
    }
    return aborted - std::clamp<std::int64_t>(skipped, 0, aborted);
}

std::map<NodeId, std::int64_t> aborted_reads(const Run& run,
                                             const trace::Snapshot& now,
                                             Instant time) {
    const std::vector<Read>& reads = run.reads();
    if (reads.empty() || (reads.size() == reads_max && reads.back().time <= time)) return {};
    const auto partitions = now.replicas_by_partition();
    std::map<NodeId, std::int64_t> counts;
    for (const Read& read : reads) {
        const auto found = partitions.find(read.reader.name);
        if (read.time > time || found == partitions.end()) continue;
        const trace::ReplicaPicture& log =
            **std::ranges::max_element(found->second, {}, [](const trace::ReplicaPicture* one) {
                return std::pair(one->leader_epoch, one->log_end);
            });
        if (log.transactional.size() >= trace::pictured_records_max) return {};
        if (const std::int64_t count = aborted_in(read, log); count > 0)
            counts[read.reader.node] += count;
    }
    return counts;
}

// A fenced producer asks for a new epoch at once, and is rejected again. Returns the first of such
// equal rejections.
trace::EventId first_rejection(const Run& run,
                               const std::string& name,
                               const trace::RejectionPicture& last) {
    const std::size_t end = run.timeline().find(last.event).value_or(0);
    for (std::size_t i = end - std::min(end, rejection_distance_max); i < end; ++i) {
        const trace::Event& event = run.events()[i];
        if (event.kind.value() != trace::kinds::TransactionRefused::kind.number) continue;
        bool is_equal = false;
        trace::decode(event).match([&](const trace::kinds::TransactionRefused& k) {
            is_equal = k.transactional_id == name && k.producer_epoch == last.producer_epoch &&
                       k.error == last.error;
        });
        if (is_equal) return event.id;
    }
    return last.event;
}

// The message that has caused the event.
RejectedRequest request_of(const Run& run, trace::EventId id) {
    RejectedRequest request;
    for (int i = 0; i < request_distance_max; ++i) {
        const auto index = run.timeline().find(id);
        if (!index) break;
        const trace::Event& event = run.events()[*index];
        const trace::AnyKind kind = trace::decode(event);
        kind.match([&](const trace::kinds::MessageSent& k) {
            if (!k.is_response) request = {.client = event.node, .api_key = k.api_key};
        });
        if (kind.is<trace::kinds::MessageSent>()) break;
        id = event.cause;
    }
    return request;
}

}  // namespace

TransactionEffects transaction_effects(const Run& run, const trace::Snapshot& now, Instant time) {
    TransactionEffects effects;
    effects.aborted_reads = aborted_reads(run, now, time);
    for (const auto& [name, transaction] : *now.transactions) {
        if (!transaction->rejection) continue;
        const trace::RejectionPicture& rejection = *transaction->rejection;
        const auto is_later = [&](trace::EventId id) {
            return run.timeline().find(id) > run.timeline().find(rejection.event);
        };
        RejectedRequest& request = effects.rejected[name] =
            request_of(run, first_rejection(run, name, rejection));
        request.is_past = is_later(transaction->event);
        const bool has_written_since = std::ranges::any_of(*now.clients, [&](const auto& entry) {
            return entry.first.node == request.client && is_later(entry.second->acked_event);
        });
        if (rejection.error == std::int16_t(protocol::WireError::producer_fenced) &&
            !has_written_since)
            effects.fenced.insert(request.client);
    }
    return effects;
}

// In other languages these words agree with "transaction", so they differ from those for records.
std::string outcome_word(trace::Outcome outcome, Translator tr) {
    if (outcome == trace::Outcome::open) return tr.in_context("transaction", "open");
    return outcome == trace::Outcome::committed ? tr.in_context("transaction", "committed")
                                                : tr.in_context("transaction", "aborted");
}

std::string transaction_state_text(const trace::Word<trace::TransactionPhase>& state,
                                   Translator tr) {
    if (state == trace::TransactionPhase::empty) return tr("no transaction yet");
    if (state == trace::TransactionPhase::ongoing) return outcome_word(trace::Outcome::open, tr);
    if (state == trace::TransactionPhase::prepare_commit) return tr("committing");
    if (state == trace::TransactionPhase::prepare_abort ||
        state == trace::TransactionPhase::prepare_epoch_fence)
        return tr("aborting");
    if (state == trace::TransactionPhase::complete_commit)
        return outcome_word(trace::Outcome::committed, tr);
    return state == trace::TransactionPhase::complete_abort
               ? outcome_word(trace::Outcome::aborted, tr)
               : state.text();
}

std::string marked_partitions_text(const trace::TransactionPicture& transaction) {
    std::vector<std::string> names = transaction.partitions;
    for (std::string& name : names)
        name += transaction.marked.contains(name) ? " ✓" : "";
    return join(names, ", ");
}

std::string rejection_text(const trace::RejectionPicture& rejection, Translator tr) {
    return tr("epoch %1", rejection.producer_epoch) + ", " + error_name(rejection.error);
}

std::string table_text(const trace::TablePicture& table, Translator tr) {
    std::vector<std::string> entries;
    for (const auto& [key, value] : table.values)
        entries.push_back(key + '=' + value);
    if (entries.size() == trace::table_keys_max) entries.emplace_back("…");
    return entries.empty() ? tr("empty") : join(entries, ", ");
}

const trace::RecordPicture* record_at(const trace::Snapshot& now,
                                      const trace::PartitionName& partition,
                                      Offset offset) {
    const auto records = now.records->find(partition);
    if (records == now.records->end()) return nullptr;
    const auto found = records->second->find(offset);
    return found == records->second->end() ? nullptr : &found->second;
}

std::string record_text(const trace::RecordPicture& record, Translator tr) {
    if (record.is_tombstone) return tr("%1: tombstone", record.key);
    return record.key.empty() ? record.value : record.key + '=' + record.value;
}

}  // namespace glasslog::gui
