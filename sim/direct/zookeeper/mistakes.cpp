#include "sim/direct/zookeeper/mistakes.hpp"

#include <array>

namespace glasslog::sim::zk {
namespace {

// clang-format off
constexpr std::array<Mistake, 13> ensemble_mistakes{{
    {"event", "after_next_reply", "zk-event-after-reply",
     [](PlantedRules& r) { r.ensemble.event = zookeeper::EventRule::after_next_reply; }},
    {"watch", "after_next_write", "zk-watch-after-read",
     [](PlantedRules& r) { r.ensemble.watch = zookeeper::WatchRule::after_next_write; }},
    {"last_zxid", "ignored", "zk-last-zxid-ignored",
     [](PlantedRules& r) { r.ensemble.last_zxid = zookeeper::LastZxidRule::ignored; }},
    {"resume", "own_state", "zk-resume-from-own-state",
     [](PlantedRules& r) { r.ensemble.resume = zookeeper::ResumeRule::own_state; }},
    {"snapshot", "drops_owners", "zk-ephemeral-survives-restart",
     [](PlantedRules& r) { r.ensemble.snapshot = zookeeper::SnapshotRule::drops_owners; }},
    {"rollback", "keeps_counter", "zk-multi-keeps-counter",
     [](PlantedRules& r) { r.ensemble.rollback = zookeeper::RollbackRule::keeps_counter; }},
    {"moved", "keeps_connection", "zk-moved-session-stuck",
     [](PlantedRules& r) { r.ensemble.moved = zookeeper::MovedRule::keeps_connection; }},
    {"invalid_write", "stops_replica", "zk-unappliable-write",
     [](PlantedRules& r) {
         r.ensemble.invalid_write = zookeeper::InvalidWriteRule::stops_replica; }},
    {"expiry", "each_server", "zk-local-expiry",
     [](PlantedRules& r) { r.ensemble.expiry = zookeeper::ExpiryRule::each_server; }},
    {"new_leader", "keeps_timeouts", "zk-timeouts-not-renewed",
     [](PlantedRules& r) { r.ensemble.new_leader = zookeeper::NewLeaderRule::keeps_timeouts; }},
    {"lock_token", "ignored", "lock-without-token",
     [](PlantedRules& r) { r.lock_token = Fencing::ignored; }},
    {"controller_write", "ignored", "controller-write-unchecked",
     [](PlantedRules& r) { r.controller_write = Fencing::ignored; }},
    {"controller_epoch", "ignored", "controller-epoch-ignored",
     [](PlantedRules& r) { r.controller_epoch = Fencing::ignored; }},
}};
// clang-format on

}  // namespace

std::span<const Mistake> mistakes() {
    return ensemble_mistakes;
}

Expected<const Mistake*, InputError> find_mistake(std::string_view text, std::string_view where) {
    return direct::find_named(mistakes(), text, where);
}

}  // namespace glasslog::sim::zk
