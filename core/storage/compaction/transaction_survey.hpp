#pragma once

// TransactionSurvey finds the aborted and the open transactions in a range of a log, from the
// headers and markers of its batches. A marker can be far beyond the range.

#include "core/base/ids.hpp"
#include "core/log/batch_facts.hpp"

#include <map>
#include <utility>

namespace glasslog::storage {

class TransactionSurvey {
public:
    // `end` is the end of the range. It is lowered when the range has too many aborted
    // transactions.
    explicit TransactionSurvey(Offset end) : end_(end) {}

    // Called for the batches in order. Returns false when later batches are not needed.
    bool add(const log::BatchFacts& facts);

    // Every transactional batch below this offset is known as committed or aborted.
    Offset decided_end() const;

    // True if a transaction that begins in the range has no marker.
    bool has_open_transaction() const { return !open_.empty(); }

    bool is_aborted(const log::BatchFacts& facts) const;

private:
    Offset end_;
    std::map<ProducerId, Offset> open_;  // the first offset of each transaction
    std::map<std::pair<ProducerId, Offset>, Offset> aborted_;  // first offsets, by marker
};

}  // namespace glasslog::storage
