#include "core/client/group/membership.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::client {
namespace {

using protocol::WireError;

// Leaving only saves the group a session timeout, so it is not worth a long wait.
constexpr std::size_t leave_attempt_count_max = 2;

// Leaves half of the session for finding another coordinator.
ClusterConfig with_short_timeout(ClusterConfig cluster, const GroupConfig& group) {
    cluster.request_timeout = std::min(cluster.request_timeout, group.session_timeout / 2);
    return cluster;
}

bool means_removal(WireError code) {
    return code == WireError::unknown_member_id || code == WireError::illegal_generation ||
           code == WireError::fenced_member_epoch;
}

}  // namespace

std::int32_t wire_milliseconds(Duration duration) {
    return static_cast<std::int32_t>(std::min<std::int64_t>(duration.milliseconds(), INT32_MAX));
}

Membership::Membership(const runtime::Runtime& runtime,
                       const ClusterConfig& cluster_config,
                       GroupConfig group_config,
                       UniqueFunction<void()> advance_all)
    : config(std::move(group_config)),
      request_timeout(cluster_config.request_timeout),
      cluster(runtime, with_short_timeout(cluster_config, config)),
      link(cluster, config.group_id),
      advance_(std::move(advance_all)) {}

void Membership::wake() {
    if (std::exchange(is_wake_posted_, true)) return;
    cluster.runtime().executor.post(gate_.wrap([this] {
        is_wake_posted_ = false;
        advance_();
    }));
}

bool Membership::is_due(Instant when) {
    if (when <= now()) return true;
    if (when >= wake_at_) return false;
    wake_at_ = when;
    timer_ = cluster.runtime().executor.at(when, gate_.wrap([this] {
        wake_at_ = Instant::never();
        wake();
    }));
    return false;
}

// --- errors -------------------------------------------------------------------------------------

void Membership::notice_removal(const ClientError& error) {
    if (error.code == WireError::fenced_instance_id) state.standing = Standing::replaced;
    if (means_removal(error.code) && state.standing == Standing::active)
        state.standing = Standing::removed;
}

Instant Membership::fail(const ClientError& error) {
    notice_removal(error);
    state.last_failure = error;
    if (means_removal(error.code) || is_retriable(error))
        return now() + cluster.config().retry_backoff;
    state.error = error;
    return now() + slow_retry_interval;
}

Instant Membership::finish_leaving(const Expected<void, ClientError>& result) {
    const bool may_pass = !result && is_retriable(result.error());
    if (may_pass && ++leave_attempt_count_ < leave_attempt_count_max)
        return now() + cluster.config().retry_backoff;
    leave_attempt_count_ = 0;
    if (state.standing == Standing::leaving) state.standing = Standing::removed;
    wake();
    return now();
}

// --- topics -------------------------------------------------------------------------------------

void Membership::subscribe(Subscription wanted) {
    wake();
    if (wanted.pattern.empty()) {
        pattern_.reset();
    } else if (auto compiled = Pattern::compile(wanted.pattern)) {
        pattern_ = std::move(*compiled);
    } else {
        state.error = refused(WireError::invalid_regular_expression, compiled.error());
        return;
    }
    subscription_ = std::move(wanted);
    for (const std::string& topic : subscription_.topics)
        cluster.watch(topic);
    refresh_at_ = now();
}

std::set<std::string> Membership::subscribed_topics() const {
    std::set<std::string> topics = subscription_.topics;
    if (!pattern_.has_value()) return topics;
    for (const auto& [topic, view] : cluster.view().topics()) {
        if (!view.is_internal && pattern_->matches(topic)) topics.insert(topic);
    }
    return topics;
}

void Membership::advance() {
    if (is_refreshing_ || !is_due(refresh_at_)) return;
    is_refreshing_ = true;
    refresh_at_ = Instant::never();
    refresh([this](const Expected<void, ClientError>&) { is_refreshing_ = false; });
}

void Membership::refresh(ClientDone<void> done) {
    auto refreshed = gate_.wrap(
        [this, done = std::move(done)](const Expected<void, ClientError>& result) mutable {
            refreshed_at_ = now();
            if (result) ++metadata_version_;
            limit_metadata_age(result ? cluster.config().metadata_age_max
                                      : cluster.config().retry_backoff);
            done(result);
        });
    if (pattern_.has_value()) return cluster.refresh_all(std::move(refreshed));
    cluster.refresh(std::move(refreshed));
}

void Membership::limit_metadata_age(Duration age) {
    refresh_at_ = std::min(refresh_at_, refreshed_at_ + age);
    wake();
}

}  // namespace glasslog::client
