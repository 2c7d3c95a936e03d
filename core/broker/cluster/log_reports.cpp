#include "core/broker/cluster/log_reports.hpp"

#include "core/metadata/image/node_sets.hpp"
#include "core/protocol/messages/cluster/alter_partition.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::broker {

using replication::PartitionId;

LogReports::LogReports(const runtime::Runtime& runtime,
                       ControllerChannel& channel,
                       const BrokerEpoch& epoch,
                       NodeId broker,
                       Hooks hooks)
    : runtime_(runtime),
      channel_(channel),
      epoch_(epoch),
      broker_(broker),
      hooks_(std::move(hooks)) {}

void LogReports::follow_image(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(image_, std::move(image));
    using Topics = metadata::PersistentMap<Uuid, metadata::TopicPtr>;
    Topics::for_each_change(
        before == nullptr ? Topics() : before->topics_by_id,
        image_->topics_by_id,
        [&](const Uuid& id, const metadata::TopicPtr* was, const metadata::TopicPtr* is) {
            const auto count = std::ssize((*(is == nullptr ? was : is))->partitions);
            for (std::int32_t at = 0; at < count; ++at)
                note_partition({id, PartitionIndex(at)}, before == nullptr);
        });
    // Most partitions get a leader without a report, and then none is sent.
    if (!leaderless_.empty() || !withdrawn_.empty())
        send_at(runtime_.clock.now() + report_interval / 4);
}

void LogReports::note_partition(const PartitionId& id, bool is_first_image) {
    const metadata::PartitionState* const state = image_->find_partition(id.topic, id.index);
    const bool is_here = state != nullptr && metadata::contains(state->replicas, broker_);
    if (state == nullptr) withdrawn_.erase(id);
    // A report that is under way can arrive after the replica has been assigned here again. Its new
    // log would stay out of the ISR for ever, unless a further report ends the withdrawal.
    if (!is_here && withdrawn_.contains(id)) withdrawn_[id] = false;
    if (!is_here || state->leader != no_node || state->replicas.size() == 1) {
        leaderless_.erase(id);
        never_led_.erase(id);
        return;
    }
    leaderless_.try_emplace(id, runtime_.clock.now() + warning_delay);
    if (is_first_image) never_led_.insert(id);
}

void LogReports::set_withdrawn(const PartitionId& partition, bool is_withdrawn) {
    withdrawn_[partition] = is_withdrawn;
    if (image_ == nullptr) return;
    // The reactor of the replica can lag behind the image that has removed it.
    note_partition(partition, false);
    timer_.cancel();
    send_at(runtime_.clock.now());
}

bool LogReports::has_unproven_logs() const {
    return image_ == nullptr || std::ranges::any_of(never_led_, [this](const PartitionId& id) {
               const auto& isr = image_->find_partition(id.topic, id.index)->isr;
               return isr.empty() || metadata::contains(isr, broker_);
           });
}

// A withdrawn replica is reported until it is back in the ISR, so that a new controller hears of
// it.
std::vector<PartitionId> LogReports::next_due() {
    std::set<PartitionId> due;
    for (const auto& [id, warn_at] : leaderless_) {
        const LeaderEpoch epoch = image_->find_partition(id.topic, id.index)->leader_epoch;
        if (epoch != no_leader_epoch) due.insert(id);
    }
    for (const auto& [id, is_withdrawn] : withdrawn_) {
        const metadata::PartitionState* const state = image_->find_partition(id.topic, id.index);
        if (state == nullptr || state->replicas.size() == 1 ||
            !metadata::contains(state->replicas, broker_))
            continue;
        if (is_withdrawn || !metadata::contains(state->isr, broker_)) due.insert(id);
    }
    std::vector<PartitionId> ids(due.begin(), due.end());
    if (ids.size() <= reports_per_request_max) return ids;
    std::rotate(ids.begin(), std::upper_bound(ids.begin(), ids.end(), last_sent_), ids.end());
    ids.resize(reports_per_request_max);
    last_sent_ = ids.back();
    return ids;
}

void LogReports::send_at(Instant when) {
    if (is_asking_ || is_stopped_ || timer_.is_armed()) return;
    timer_ = runtime_.executor.at(when, gate_.wrap([this] { describe(); }));
}

void LogReports::stop() {
    is_stopped_ = true;
    gate_.close();
}

void LogReports::describe() {
    timer_.cancel();
    std::vector<PartitionId> ids = next_due();
    if (ids.empty()) return;
    is_asking_ = true;
    warn_of_waiting();
    hooks_.describe(std::move(ids),
                    gate_.wrap([this](Reports reports) { send(std::move(reports)); }));
}

void LogReports::send(Reports reports) {
    bool is_urgent = false;
    for (protocol::LogReport& report : reports) {
        const auto at = withdrawn_.find({report.topic_id, report.partition_index});
        report.is_withdrawn = at != withdrawn_.end() && at->second;
        const auto* const state = image_->find_partition(report.topic_id, report.partition_index);
        if (report.is_withdrawn && state != nullptr && metadata::contains(state->isr, broker_))
            is_urgent = true;
    }
    protocol::AlterPartitionRequest request;
    request.broker_id = broker_;
    request.broker_epoch = epoch_;
    request.log_reports = std::move(reports);
    using Answer = Expected<protocol::AlterPartitionResponse, std::string>;
    channel_.ask(std::move(request), gate_.wrap([this, is_urgent](const Answer& answer) {
        answered(is_urgent && answer && answer->error_code == protocol::WireError::none &&
                 !answer->has_read_reports);
    }));
}

void LogReports::answered(bool is_ignored) {
    is_asking_ = false;
    send_at(runtime_.clock.now() + report_interval);
    if (is_ignored) hooks_.withdrawal_ignored();
}

void LogReports::warn_of_waiting() {
    const PartitionId* first = nullptr;
    std::size_t count = 0;
    for (auto& [id, warn_at] : leaderless_) {
        if (warn_at > runtime_.clock.now()) continue;
        warn_at = Instant::never();
        if (count++ == 0) first = &id;
    }
    if (first == nullptr) return;
    const metadata::Topic& topic = *image_->find_topic(first->topic);
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "broker",
               fmt::format("partition {}-{} has no leader ({} such partitions), because a replica "
                           "that may have more records is down or damaged, or the logs have "
                           "forked; start or repair the "
                           "brokers {}, and follow the advice in their logs; as a last resort, "
                           "glasslog elect --unclean {}-{} gives up all records that the "
                           "elected replica lacks",
                           topic.name,
                           first->index,
                           count,
                           fmt::join(topic.find(first->index)->replicas, ", "),
                           topic.name,
                           first->index));
}

}  // namespace glasslog::broker
