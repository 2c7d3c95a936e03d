#include "sim/direct/partitions/mistakes.hpp"

#include "sim/mistakes/named_mistake.hpp"

#include <array>

namespace glasslog::sim::partitions {
namespace {

// clang-format off
constexpr std::array<Mistake, 15> partition_mistakes{{
    {"high_watermark", "ahead_of_log_end", "high-watermark-ahead",
     [](PlantedRules& r) {
         r.partition.high_watermark = replication::HighWatermarkRule::ahead_of_log_end; }},
    {"commit", "isr_before", "min-not-maximal-isr",
     [](PlantedRules& r) { r.partition.commit = replication::CommitRule::isr_before; }},
    {"join", "high_watermark", "isr-join-at-stale-hw",
     [](PlantedRules& r) { r.partition.join = replication::JoinRule::high_watermark; }},
    {"truncation", "own_high_watermark", "hw-truncation-loss",
     [](PlantedRules& r) {
         r.partition.truncation = replication::TruncationRule::own_high_watermark; }},
    {"epoch_end", "next_start", "epoch-next-start",
     [](PlantedRules& r) { r.partition.epoch_end = replication::EpochEndRule::next_start; }},
    {"fetch_epoch", "ignored", "zombie-fetcher",
     [](PlantedRules& r) { r.partition.fetch_epoch = replication::FetchEpochRule::ignored; }},
    {"min_isr", "ignored", "commit-below-min-isr",
     [](PlantedRules& r) { r.partition.min_isr = replication::MinIsrRule::ignored; }},
    {"duplicates", "forget", "retry-stored-twice",
     [](PlantedRules& r) { r.partition.duplicates = log::DuplicateRule::forget; }},
    {"election", "any_live_replica", "unclean-election",
     [](PlantedRules& r) {
         r.controller.election = metadata::ElectionRule::any_live_replica; }},
    {"last_member", "stays_in_sync", "last-replica-standing",
     [](PlantedRules& r) {
         r.controller.last_member = metadata::LastMemberRule::stays_in_sync; }},
    {"unclean_restart", "keeps_eligibility", "unclean-restart-eligible",
     [](PlantedRules& r) {
         r.controller.unclean_restart = metadata::UncleanRestartRule::keeps_eligibility; }},
    {"isr", "any_replica", "fenced-replica-joins-isr",
     [](PlantedRules& r) { r.controller.isr = metadata::IsrRule::any_replica; }},
    {"broker_epoch", "ignored", "former-incarnation-alters-isr",
     [](PlantedRules& r) { r.controller.broker_epoch = metadata::BrokerEpochRule::ignored; }},
    {"partition_epoch", "ignored", "outdated-isr-wins",
     [](PlantedRules& r) {
         r.controller.partition_epoch = metadata::PartitionEpochRule::ignored; }},
    {"reassignment_epoch", "by_leader_only", "removed-replica-counts",
     [](PlantedRules& r) {
         r.controller.reassignment_epoch = metadata::ReassignmentEpochRule::by_leader_only; }},
}};
// clang-format on

}  // namespace

std::span<const Mistake> mistakes() {
    return partition_mistakes;
}

Expected<const Mistake*, InputError> find_mistake(std::string_view text, std::string_view where) {
    return direct::find_named(mistakes(), text, where);
}

}  // namespace glasslog::sim::partitions
