// Transactions: their batches and markers in the logs, and their state at the coordinator.

#include "core/trace/kinds/transaction.hpp"

#include "core/timeline/fold/rule.hpp"
#include "core/trace/kinds/transaction.hpp"

#include <algorithm>
#include <array>

namespace glasslog::trace {
namespace {

// Whatever the trace contains, the batches ascend.
void add_transactional(ReplicaPicture& log, const TransactionalPicture& batch) {
    log.cut_transactional(batch.base);
    log.transactional.push_back(batch);
    if (log.transactional.size() > pictured_records_max)
        log.transactional.erase(log.transactional.begin());
}

void transactional_batch(const Step& step, const kinds::TransactionalBatch& k) {
    if (k.last < k.base || k.base < Offset(0)) return;
    add_transactional(step.replica(k.topic, k.partition),
                      {.base = k.base, .last = k.last, .producer_id = k.producer_id});
}

void marker_appended(const Step& step, const kinds::MarkerAppended& k) {
    if (k.offset < Offset(0)) return;
    ReplicaPicture& log = step.replica(k.topic, k.partition);
    add_transactional(log, {.base = k.offset, .last = k.offset, .producer_id = k.producer_id});
    for (TransactionalPicture& batch : log.transactional) {
        if (batch.producer_id != k.producer_id || batch.outcome != Outcome::open) continue;
        batch.outcome = k.result == MarkerResult::commit ? Outcome::committed : Outcome::aborted;
        batch.marker = k.offset;
    }
}

void last_stable_offset_moved(const Step& step, const kinds::LastStableOffsetMoved& k) {
    ReplicaPicture& log = step.replica(k.topic, k.partition);
    log.held_at = k.is_held ? std::optional(k.to) : std::nullopt;
    log.held_event = step.event.id;
}

// A former coordinator that is cut off still aborts transactions after their timeout.
void transaction_changed(const Step& step, const kinds::TransactionChanged& k) {
    auto& all = step.snapshot.transactions.edit();
    if (all.size() >= pictured_transactions_max && !all.contains(k.transactional_id)) return;
    TransactionPicture& picture = all[k.transactional_id].edit();
    const NodeId node = step.event.node;
    if (picture.former_coordinators.contains(node) && k.reason != TransactionCause::loaded) return;
    if (picture.coordinator != no_node) picture.former_coordinators.insert(picture.coordinator);
    picture.former_coordinators.erase(node);
    picture.coordinator = node;
    picture.producer_id = k.producer_id;
    picture.producer_epoch = k.producer_epoch;
    picture.state = k.state;
    picture.partitions = k.partitions.items();
    picture.marked.clear();
    picture.event = step.event.id;
    if (k.state == TransactionPhase::dead) all.erase(k.transactional_id);
}

// Null unless the node of the event is the coordinator of this id.
TransactionPicture* coordinated_transaction(const Step& step, const std::string& id) {
    const auto found = step.snapshot.transactions->find(id);
    if (found == step.snapshot.transactions->end()) return nullptr;
    if (found->second->coordinator != step.event.node) return nullptr;
    return &step.snapshot.transactions.edit()[id].edit();
}

void transaction_refused(const Step& step, const kinds::TransactionRefused& k) {
    if (TransactionPicture* const picture = coordinated_transaction(step, k.transactional_id))
        picture->rejection = RejectionPicture{k.producer_epoch, k.error, step.event.id};
}

void marker_confirmed(const Step& step, const kinds::MarkerConfirmed& k) {
    TransactionPicture* const picture = coordinated_transaction(step, k.transactional_id);
    const std::string partition = PartitionName{k.topic, k.partition}.text();
    if (picture != nullptr && std::ranges::count(picture->partitions, partition) > 0)
        picture->marked.insert(partition);
}

}  // namespace

std::span<const Rule> transaction_rules() {
    static constexpr std::array rules{rule<transactional_batch>,
                                      rule<marker_appended>,
                                      rule<last_stable_offset_moved>,
                                      rule<transaction_changed>,
                                      rule<transaction_refused>,
                                      rule<marker_confirmed>};
    return rules;
}

}  // namespace glasslog::trace
