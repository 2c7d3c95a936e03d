#pragma once

// ProducerAdmission decides whether a leader takes the batch of a producer that is not active in
// its partition yet.
//
// Suppose that the response to a batch is lost, and a flood of new producers pushes its sender out
// of the ProducerState. The retry would be stored again. The table removes its inactive producers
// first, an eighth of its size at a time, so the active ones must never fill more than the rest.
// Anybody is admitted while they fill less than half. After that a tenant may add a fifth of the
// places that are left, which always leaves some for the next one.
//
// A replica gives the batches that it loads or copies the present time, so after a restart a table
// that has filled in a day seems all active. The previous leader cannot have admitted that many.
// They therefore make a new leader give out only shares, and take places from these only if the
// timestamp of their last batch is recent. Otherwise each fail-over would admit further shares.

#include "core/base/tenants.hpp"
#include "core/log/producer_state.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::replication {

// The table of a leader. The batches below `epoch_start` were loaded or copied.
struct LedProducers {
    const log::ProducerState& table;
    Offset epoch_start;

    // This many may be active before tenants get only their share.
    std::int64_t active_max() const {
        return static_cast<std::int64_t>(table.producer_count_max() / 2);
    }

    // True if it is active, and its last batch was taken by this leader or has a recent timestamp.
    bool has_written(const log::ProducerState::Producer& producer, WallTime now) const;

    // It visits all producers.
    std::int64_t count_writers(WallTime now) const;
};

class ProducerAdmission {
public:
    // Called for a client's batch that would otherwise be appended.
    bool admit(LedProducers producers,
               const log::BatchFacts& facts,
               const std::string& tenant,
               Instant now);

    // An upper bound from the last five minutes before admit(), or 0 while the table is small.
    std::int64_t writer_count() const { return writer_count_; }

private:
    // The earliest refused batch of a producer that the table does not have.
    struct Refusal {
        ProducerEpoch epoch;
        Sequence sequence;
        Instant at;
    };

    void recount(LedProducers producers, WallTime wall, Instant now);
    bool take_share(ProducerId producer, const std::string& tenant, std::int64_t active_max);
    bool would_overtake(const log::BatchFacts& facts, Instant now) const;
    void remember(const log::BatchFacts& refused, Instant now, std::int64_t count_max);

    std::int64_t active_count_ = 0;
    std::int64_t writer_count_ = 0;  // those of them for which LedProducers::has_written() holds
    Instant next_count_at_;
    std::map<ProducerId, std::string> tenants_;  // who has admitted each by its share
    TenantLedger admitted_;                      // counts the same ones
    std::map<ProducerId, Refusal> refusals_;
    std::vector<ProducerId> refusal_order_;  // a ring of the same ones
    std::size_t oldest_refusal_ = 0;
};

}  // namespace glasslog::replication
