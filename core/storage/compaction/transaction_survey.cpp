#include "core/storage/compaction/transaction_survey.hpp"

#include <algorithm>

namespace glasslog::storage {

namespace {

constexpr std::size_t transaction_count_max = 100'000;  // about 6 MiB

}  // namespace

bool TransactionSurvey::add(const log::BatchFacts& facts) {
    if (open_.size() + aborted_.size() >= transaction_count_max)
        end_ = std::min(end_, facts.base_offset);
    if (facts.marker) {
        const auto ended = open_.extract(facts.producer_id);
        if (!ended.empty() && facts.marker->kind == log::EndMarker::Kind::abort)
            aborted_[{facts.producer_id, facts.base_offset}] = ended.mapped();
    } else if (facts.is_transactional && !facts.is_control && facts.base_offset < end_) {
        open_.try_emplace(facts.producer_id, facts.base_offset);
    }
    return facts.last_offset + 1 < end_ || !open_.empty();
}

// A pass ends before the first transaction whose marker the survey has not seen. If its a=2
// replaced a=1 and it turned out to be aborted, the key would have no value. Cleaner::range_of
// stops at open transactions, but not at one whose marker is uncommitted or in the active segment.
// The test `StopsAtATransactionWhoseMarkerIsNotCommitted` checks it.
Offset TransactionSurvey::decided_end() const {
    Offset end = end_;
    for (const auto& [producer, first] : open_)
        end = std::min(end, first);
    return end;
}

bool TransactionSurvey::is_aborted(const log::BatchFacts& facts) const {
    if (!facts.is_transactional || facts.is_control) return false;
    // The producer's next abort counts only if its transaction had begun by this batch. Otherwise
    // it would also discard the transactions that the producer has committed before. The property
    // `compaction-keeps-latest` checks it.
    const auto next = aborted_.lower_bound({facts.producer_id, facts.base_offset});
    return next != aborted_.end() && next->first.first == facts.producer_id &&
           next->second <= facts.base_offset;
}

}  // namespace glasslog::storage
