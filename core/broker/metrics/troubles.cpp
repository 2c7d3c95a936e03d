#include "core/broker/metrics/troubles.hpp"

#include "core/broker/metrics/sample.hpp"

#include <fmt/format.h>

namespace glasslog::broker {
namespace {

using protocol::Trouble;
using protocol::TroubleKind;

constexpr Duration trouble_memory = Duration::seconds(300);
// The broker itself tries the store twice a minute, so silence soon means that it works.
constexpr Duration store_trouble_memory = Duration::seconds(65);
constexpr Duration usual_transaction_max = Duration::seconds(60);
constexpr std::int64_t certificate_notice_seconds = std::int64_t{14} * 24 * 3600;

void add_recent_troubles(const NodeSample& sample, Instant now, std::vector<Trouble>& troubles) {
    const auto add =
        [&](TroubleKind kind, const runtime::Tally& tally, std::string_view subject = "") {
            const bool is_of_store =
                kind == TroubleKind::store_errors || kind == TroubleKind::unlisted_segments;
            if (tally.last_at &&
                now - *tally.last_at < (is_of_store ? store_trouble_memory : trouble_memory))
                troubles.push_back({kind, std::string(subject), tally.total});
        };
    add(TroubleKind::store_errors, sample.tally(runtime::Counter::remote_task_errors));
    add(TroubleKind::store_errors, sample.tally(runtime::Counter::remote_fetch_errors));
    add(TroubleKind::unlisted_segments, sample.tally(runtime::Counter::unlisted_segments));
    for (std::size_t i = 0; i < sample.limits.size(); ++i)
        add(TroubleKind::limit_hits,
            sample.limits.at(i).hits,
            trace::limit_name(static_cast<trace::Limit>(i)));
    for (const auto& [quota, tally] : sample.quota_violations)
        add(TroubleKind::quota_hits, tally, quota);
    for (const auto& [key, tally] : sample.errors) {
        using enum protocol::WireError;
        const auto [api, error] = key;
        if (error == sasl_authentication_failed) add(TroubleKind::failed_logins, tally);
        if (error == topic_authorization_failed || error == group_authorization_failed ||
            error == cluster_authorization_failed || error == transactional_id_authorization_failed)
            add(TroubleKind::denied_requests, tally, protocol::api_name(api));
    }
}

}  // namespace

std::vector<Trouble> troubles_in(const NodeSample& sample, const runtime::Clock& clock) {
    std::vector<Trouble> troubles;
    for (const DirectoryHealth& one : sample.directories) {
        if (one.condition.is_stalled) troubles.push_back({TroubleKind::stalled_disk, one.path});
        if (one.condition.is_full)
            troubles.push_back({TroubleKind::full_disk,
                                one.path,
                                static_cast<std::int64_t>(one.space.free_bytes)});
    }
    for (const ReplicaSample& one : sample.replicas) {
        const auto add = [&](TroubleKind kind) {
            troubles.push_back({kind, fmt::format("{}-{}", one.topic, one.index)});
        };
        if (one.is_damaged) add(TroubleKind::damaged_replica);
        if (one.is_uncleanable) add(TroubleKind::uncleanable_replica);
        if (one.isr_count < one.isr_count_min) add(TroubleKind::under_min_isr);
    }
    const std::int64_t offline_count =
        std::ranges::count_if(sample.replicas, &ReplicaSample::is_offline) +
        static_cast<std::int64_t>(sample.unopened_replica_count);
    if (offline_count > 0) troubles.push_back({TroubleKind::offline_replicas, "", offline_count});
    for (const auto& [listener, expiry] : sample.certificate_expiries) {
        const std::int64_t left = expiry - clock.wall().milliseconds() / 1000;
        if (left < certificate_notice_seconds)
            troubles.push_back({TroubleKind::expiring_certificate, listener, left});
    }
    if (sample.oldest_transaction_ms > usual_transaction_max.milliseconds())
        troubles.push_back({TroubleKind::long_transaction, "", sample.oldest_transaction_ms});
    if (sample.damage.repaired_count > 0)
        troubles.push_back({TroubleKind::repaired_damage, "", sample.damage.repaired_count});
    add_recent_troubles(sample, clock.now(), troubles);
    return troubles;
}

}  // namespace glasslog::broker
