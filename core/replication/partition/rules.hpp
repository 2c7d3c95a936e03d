#pragma once

// These are the rules of the Partition machine that can be replaced. The default of each is the
// correct protocol; the other values are mistakes of real systems, for the simulator and tests.
// docs/reference/mistakes.md lists their consequences.

#include "core/log/producer_state.hpp"

#include <cstdint>

namespace glasslog::replication {

// Says when a batch counts as written on the leader.
enum class HighWatermarkRule : std::uint8_t {
    log_end_when_appended,  // when it is in the file
    ahead_of_log_end,       // when it has an offset: readers see it before it is written
};

// Says which replicas must have a batch before it is committed, while a proposed ISR waits for the
// controller. isr_before ignores the new members, although the controller may already have elected
// one (KIP-497).
enum class CommitRule : std::uint8_t { maximal_isr, isr_before };

// Says how far a follower must be to join the ISR. high_watermark is not enough, because a new
// leader does not know yet which records its predecessor committed (KAFKA-7128).
enum class JoinRule : std::uint8_t { high_watermark_and_epoch_start, high_watermark };

// Says how a follower finds where its log diverges. With own_high_watermark, it truncates there at
// once, and removes committed records that it had confirmed (Kafka before KIP-101).
enum class TruncationRule : std::uint8_t { leader_epochs, own_high_watermark };

// Says what a leader returns as the end of an epoch that it does not have. next_start is the start
// of the next epoch, without the epoch that ends there (KIP-101 before KIP-279).
enum class EpochEndRule : std::uint8_t { with_epoch, next_start };

// If the epoch of a Fetch is ignored, a follower that missed a change of the leader continues to
// fetch, and does not compare its log (Kafka before KIP-320).
enum class FetchEpochRule : std::uint8_t { must_match, ignored };

// Says whether records are committed while the ISR has fewer members than min.insync.replicas. If
// that is ignored, the eligible leader replicas lack committed records (Kafka before KIP-966).
enum class MinIsrRule : std::uint8_t { holds_high_watermark, ignored };

// Says when a new leader returns the end of its partition. With at_once, it returns a high
// watermark that can be lower than that of its predecessor (Kafka before KIP-207).
enum class EndOffsetRule : std::uint8_t { after_epoch_start, at_once };

// Says where a read_committed consumer stops. With `inclusive`, it also receives the first record
// of the oldest open transaction (Redpanda issue 3036).
enum class StableReadRule : std::uint8_t { below_last_stable_offset, inclusive };

// Says what a follower does with an open transaction if the leader has deleted the offsets at which
// the logs may diverge. If its log is kept, it never receives a marker that the leader had there.
enum class UncomparedRule : std::uint8_t { restarts_log, kept };

// Says what a leader does with a follower that lacks tombstones or markers which have expired
// since. If it only goes on, it keeps deleted values and aborted records (Apache Kafka).
enum class ExpiryRule : std::uint8_t { copies_again, goes_on };

// Says whether the high watermark waits for a follower outside the ISR whose log directory has
// failed. With waited_for, it counts as about to join until replica.lag.time.max.ms has passed
// (Kafka 4.3).
enum class OfflineRule : std::uint8_t { no_candidate, waited_for };

// All but the first value are planted mistakes of tiered storage
// (docs/explanation/tiered-storage.md).
enum class TieringRule : std::uint8_t {
    correct,
    counts_started,   // a segment counts as copied when its upload begins
    forgets_start,    // a new leader takes its local start as the log start (KAFKA-15351)
    counts_twice,     // retention.bytes counts a copied segment on both tiers (KAFKA-20732)
    ignores_epochs,   // a remote segment is used although it is from a truncated history
    skips_producers,  // a follower that starts from the store ignores the producer snapshot
    one_txn_index,    // a read looks for aborted transactions only in its own segment
};

struct Rules {
    HighWatermarkRule high_watermark = HighWatermarkRule::log_end_when_appended;
    CommitRule commit = CommitRule::maximal_isr;
    JoinRule join = JoinRule::high_watermark_and_epoch_start;
    TruncationRule truncation = TruncationRule::leader_epochs;
    UncomparedRule uncompared = UncomparedRule::restarts_log;
    EpochEndRule epoch_end = EpochEndRule::with_epoch;
    FetchEpochRule fetch_epoch = FetchEpochRule::must_match;
    MinIsrRule min_isr = MinIsrRule::holds_high_watermark;
    EndOffsetRule end_offset = EndOffsetRule::after_epoch_start;
    StableReadRule stable_read = StableReadRule::below_last_stable_offset;
    log::DuplicateRule duplicates = log::DuplicateRule::answer_again;
    OfflineRule offline = OfflineRule::no_candidate;
    TieringRule tiering = TieringRule::correct;
    ExpiryRule expiry = ExpiryRule::copies_again;
};

}  // namespace glasslog::replication
