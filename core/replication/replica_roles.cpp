// This part of Replica takes the roles and the settings that the metadata gives it.

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/replication/log_settings.hpp"
#include "core/replication/partition/next_request.hpp"
#include "core/replication/replica.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::replication {

// A new role waits for a running truncation. A leader would otherwise begin its epoch at the old
// log end, and assign offsets above records that are about to be removed. `check_invariants`
// asserts it.
void Replica::lead(Lead lead) {
    if (const bool is_sole = lead.replicas.size() == 1; std::exchange(is_sole_, is_sole) != is_sole)
        configure_log();
    due_role_ = role_ = std::move(lead);
    if (std::get<Lead>(role_).epoch == lost_epoch_) due_role_ = role_ = {};
    if (may_change_role()) take_due_role();
}

// This role waits, too, so that it replaces a waiting Lead. Otherwise that older role would be
// taken after the truncation, although another broker leads. `on(Lead)` asserts the order of
// epochs.
void Replica::follow(Follow follow) {
    if (follow.replicas.size() > 1 && std::exchange(is_sole_, false)) configure_log();
    due_role_ = role_ = std::move(follow);
    if (may_change_role()) take_due_role();
}

// An incomplete log must not lead, because its followers would truncate to its end. Nor does it
// follow, because an append would overwrite what it may still repair.
bool Replica::may_change_role() const {
    return partition_ && !state()->is_truncating && !cut_at_ && !is_incomplete_;
}

// Without another replica, nobody could tell damage to the last synced records from a torn write.
// So the seal and the epochs are then durable with every acknowledgement.
void Replica::configure_log() {
    storage::LogConfig config = log_config(setup_.settings, setup_.options);
    config.syncs_seal = is_sole_ && setup_.settings.flush_messages != INT64_MAX;
    config.saves_epochs_at_once = is_sole_ && setup_.settings.syncs_records();
    log_.set_config(config);
}

void Replica::take_due_role() {
    if (const Lead* lead = std::get_if<Lead>(&due_role_);
        lead && lead->is_recovering && !is_leader()) {
        trace::log(
            runtime_.trace,
            trace::LogLevel::warning,
            "replication",
            fmt::format(
                "partition {} is given to this replica by an unclean election; its log ends at {}",
                storage::partition_directory_name(name()),
                state()->log_end));
    }
    std::visit(overloaded{[](std::monostate) {},
                          [this](const Lead& lead) {
                              if (admit_epoch(lead.epoch, lead.self)) run({lead});
                          },
                          [this](const Follow& follow) {
                              if (admit_epoch(follow.epoch, follow.leader)) run({follow});
                          }},
               std::exchange(due_role_, {}));
}

// Controllers that are restored from a backup go back to earlier epochs. An epoch would then have
// two leaders, whose records no follower could tell apart. So the replica resigns until the
// controllers have passed the epoch that they forgot. After a restart only the last record shows
// that epoch, and an equal one must be accepted. The scenario `leader-epoch-goes-back` and the test
// `TakesNoRoleInAnEpochBelowThatOfItsLastRecord` check it.
bool Replica::admit_epoch(LeaderEpoch epoch, NodeId leader) {
    if (epoch < leader_epoch()) forgotten_epoch_ = leader_epoch();
    const bool is_forgotten = forgotten_epoch_ && epoch <= *forgotten_epoch_;
    // In ZooKeeper mode, a partition has neither a leader nor an epoch until the controller's call.
    const LeaderEpoch in_log = last_fetched_epoch(*state());
    if (!is_forgotten && (epoch >= in_log || leader == no_node)) return true;
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "replication",
               fmt::format("partition {0} is not served here: the controllers have lost metadata, "
                           "and give it the leader epoch {1} after {2}; restore their latest "
                           "metadata, or change the leader until the epoch is above {2}. If no "
                           "controller has lost data, this log may be damaged",
                           storage::partition_directory_name(name()),
                           epoch,
                           std::max(leader_epoch(), in_log)));
    resign();
    return false;
}

void Replica::resign() {
    due_role_ = role_ = {};
    if (partition_) run({Resign{}});
}

void Replica::configure(const metadata::TopicSettings& settings) {
    if (std::exchange(setup_.settings, settings) != settings) {
        configure_log();
        if (partition_)
            run({Configure{partition_config(settings, setup_.options.replica_lag_max)}});
        report_local_start();
    }
    // The cleaner has further settings, such as max.compaction.lag.ms.
    if (partition_) listener_.on_reconfigured(*this);
}

LeaderEpoch Replica::leader_epoch() const {
    return partition_ ? partition_->state().leader_epoch : no_leader_epoch;
}

void Replica::isr_altered(const IsrAltered& answer) {
    if (partition_) run({answer});
}

void Replica::broker_changed(const BrokerChanged& event) {
    if (partition_ && partition_->state().role == Role::leader) run({event});
}

}  // namespace glasslog::replication
