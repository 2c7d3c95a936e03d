#pragma once

// Options: the settings of the transaction coordinator. core/broker/config/group_config.cpp
// reads them.
// Rules: its planted mistakes. The defaults are the correct protocol.

#include "core/base/time.hpp"
#include "core/config/settings/transactions.hpp"

#include <cstdint>
#include <functional>

namespace glasslog::coordinator::transaction {

// With `kept`, the previous producer can continue to write.
enum class EpochRule : std::uint8_t { bumped, kept };

// With `after_append`, the next coordinator may lack the decision, and decide the opposite.
enum class MarkerStart : std::uint8_t { after_commit, after_append };

// With `first_marker`, a crash of the coordinator leaves the other partitions without markers.
enum class Completion : std::uint8_t { all_markers, first_marker };

// With `assume_written`, a new coordinator completes decided transactions without sending markers.
enum class Resumption : std::uint8_t { send_markers, assume_written };

struct Rules {
    EpochRule epoch_at_init = EpochRule::bumped;     // KAFKA-5231
    EpochRule epoch_at_timeout = EpochRule::bumped;  // KAFKA-6119
    EpochRule epoch_at_end = EpochRule::bumped;      // with EndTxn version 5; KIP-890
    MarkerStart marker_start = MarkerStart::after_commit;
    Completion completion = Completion::all_markers;
    Resumption resumption = Resumption::send_markers;
};

struct State;

// Lets the simulator check the invariants. It is called after a load, and after each record.
using StepObserver = std::function<void(const State&)>;

// The settings with which __transaction_state is created.
struct TopicOptions {
    std::int64_t partition_count = settings::transaction_state_log_num_partitions.default_value;
    std::int64_t segment_bytes = settings::transaction_state_log_segment_bytes.default_value;
};

struct Options {
    TopicOptions topic;
    Duration timeout_max = settings::transaction_max_timeout.default_value;
    Duration id_expiration = settings::transactional_id_expiration.default_value;
    // Limits the estimated memory of one partition of __transaction_state. At the limit, the
    // oldest idle id of the tenant that has most makes room for a new one. If it has none, tenants
    // above their share get no new ids, and at one and a half times the limit no further
    // partitions.
    std::int64_t memory_bytes_max = settings::glasslog_transactions_memory_bytes.default_value;
    Rules rules;
    StepObserver on_step;  // may be empty
};

}  // namespace glasslog::coordinator::transaction
