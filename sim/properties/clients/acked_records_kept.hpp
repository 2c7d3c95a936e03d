#pragma once

// "acked-records-kept": every record that was acknowledged to a producer is in the log, at the
// acknowledged offset, in the order of producing, and with an idempotent producer only once. With
// acks=0 nothing is acknowledged, so records may be lost.

#include "sim/history/history.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Called after the audit.
inline std::optional<std::string> acked_records_kept(const History& history) {
    for (const auto& [name, producer] : history.producers()) {
        const ProducerAudit audit = audit_producer(history, name);
        if (audit.lost > 0 && producer.is_acked_by_offset) {
            return fmt::format("{} of {} acked records of {} are lost; the first: {}",
                               audit.lost,
                               producer.acked,
                               name,
                               audit.first_loss);
        }
        if (producer.is_idempotent && audit.duplicated > 0) {
            return fmt::format("{} records of {} are stored twice", audit.duplicated, name);
        }
        if (audit.out_of_order > 0) {
            return fmt::format("records of {} are out of order: {}", name, audit.first_disorder);
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
