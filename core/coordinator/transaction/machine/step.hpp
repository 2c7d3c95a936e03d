#pragma once

// Step: what the decisions of the Coordinator read. They change nothing.

#include "core/coordinator/transaction/machine/coordinator.hpp"

namespace glasslog::coordinator::transaction {

// `entry` is nullptr for an unknown transactional id.
struct Step {
    const Options& options;
    const Context& context;
    const std::string& id;
    const Entry* entry = nullptr;
    std::optional<ProducerId> unused_id;
    TenantUse memory = {};         // as seen by the tenant that asks
    bool has_id_to_evict = false;  // is set only for a new id at the limit
};

Outcome decide(const Step& step, const InitProducer& request);
Outcome decide(const Step& step, const AddPartitions& request);
Outcome decide(const Step& step, const EndTransaction& request);

// Returns the record for an entry whose timer has fired: an abort, a completion or a tombstone.
Record decide_on_timer(const Step& step);

}  // namespace glasslog::coordinator::transaction
