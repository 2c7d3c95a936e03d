#pragma once

// The two phases of a transaction, checked against the committed records of its coordinator:
// T12 "added-before-data", T8 "decision-durable", T4 "marker-matches-decision", and
// T10 "coordinator-fenced".

#include "core/client/cluster_view.hpp"
#include "core/trace/kinds/markers.hpp"
#include "sim/properties/transactions/ledger.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline const char* decision_text(log::EndMarker::Kind kind) {
    return kind == log::EndMarker::Kind::commit ? "commit" : "abort";
}

// T12. Called when a batch is committed. Its marker is committed later, so the transaction is still
// open at the coordinator; an abort may have raised the epoch.
inline std::optional<std::string> added_before_data(const ProducerLedger& producer,
                                                    const client::TopicPartition& partition,
                                                    const log::BatchFacts& batch) {
    const auto& stored = producer.stored;
    const auto topic = stored.partitions.find(partition.topic);
    const bool is_added =
        topic != stored.partitions.end() && topic->second.contains(partition.partition);
    const int age = stored.producer.epoch.value() - batch.producer_epoch.value();
    if (is_added && (age == 0 || (age == 1 && is_prepared(stored.phase)))) return std::nullopt;
    return fmt::format("the batch at {} has epoch {}, but {} is {} with epoch {}{}",
                       batch.base_offset,
                       batch.producer_epoch,
                       producer.transactional_id,
                       name_of(stored.phase),
                       stored.producer.epoch,
                       is_added ? "" : ", without this partition");
}

// T8. Called when any replica appends a marker.
inline std::optional<std::string> marker_is_decided(const ProducerLedger& producer,
                                                    const trace::kinds::MarkerAppended& marker) {
    using Kind = log::EndMarker::Kind;
    const Kind kind = marker.result == "commit" ? Kind::commit : Kind::abort;
    if (producer.markers.contains({marker.producer_epoch, kind})) return std::nullopt;
    return fmt::format("the {} marker of {} at {} is written before the decision is committed",
                       marker.result,
                       producer.transactional_id,
                       marker.offset);
}

// T8. Called before the next record of the coordinator is applied.
inline std::optional<std::string> decision_is_kept(
    const ProducerLedger& producer, const coordinator::transaction::Transaction& next) {
    using coordinator::transaction::Phase;
    const Phase phase = producer.stored.phase;
    const Phase due =
        phase == Phase::prepare_commit ? Phase::complete_commit : Phase::complete_abort;
    if (!is_prepared(phase) || next.phase == due) return std::nullopt;
    return fmt::format("{} changes from {} to {}",
                       producer.transactional_id,
                       name_of(phase),
                       name_of(next.phase));
}

// T4. Called when a marker that ends `open` is committed.
inline std::optional<std::string> marker_matches_decision(const ProducerLedger& producer,
                                                          const OpenTransaction& open,
                                                          const log::BatchFacts& marker) {
    const auto decision = producer.decisions.find(open.number);
    const bool is_decided = decision != producer.decisions.end();
    if (is_decided && decision->second == marker.marker->kind) return std::nullopt;
    return fmt::format("the {} marker at {} ends the transaction of {} at {}, whose decision is {}",
                       decision_text(marker.marker->kind),
                       marker.base_offset,
                       producer.transactional_id,
                       open.first,
                       is_decided ? decision_text(decision->second) : "missing");
}

// T4. Called when a batch is committed: one marker must not end the batches of two transactions.
inline std::optional<std::string> marker_precedes_next(const ProducerLedger& producer,
                                                       const OpenTransaction& open,
                                                       const log::BatchFacts& batch) {
    if (open.number == producer.number) return std::nullopt;
    return fmt::format("{} continues at {}, but its earlier transaction at {} has no marker",
                       producer.transactional_id,
                       batch.base_offset,
                       open.first);
}

// T10. Called when a marker is committed.
inline std::optional<std::string> coordinator_fenced(const PartitionLedger& partition,
                                                     const log::BatchFacts& marker) {
    const auto last = partition.coordinator_epochs.find(marker.producer_id);
    if (last == partition.coordinator_epochs.end()) return std::nullopt;
    if (marker.marker->coordinator_epoch >= last->second) return std::nullopt;
    return fmt::format("the marker at {} has coordinator epoch {}, after one with epoch {}",
                       marker.base_offset,
                       marker.marker->coordinator_epoch,
                       last->second);
}

}  // namespace glasslog::sim
