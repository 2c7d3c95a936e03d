// Quotas are ordinary znodes. For /app, a client creates /zookeeper/quota/app/zookeeper_limits and
// …/zookeeper_stats, with data such as "count=10,bytes=-1;countHardLimit=20". The ensemble keeps
// the second one up to date. Source: "ZooKeeper Quota's Guide".

#include "core/zookeeper/tree/transaction.hpp"
#include "core/zookeeper/wire/path.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace glasslog::zookeeper {
namespace {

constexpr std::string_view limits_name = "zookeeper_limits";
constexpr std::string_view stats_name = "zookeeper_stats";

// Limits the work for each write; clients can put anything into these znodes.
constexpr std::size_t quota_text_bytes_max = 256;
constexpr std::size_t quota_depth_max = 64;

// The number after `key`; -1 if it is missing.
std::int64_t quota_number(const Znode* znode, std::string_view key) {
    std::int64_t number = -1;
    if (znode == nullptr || !znode->data) return number;
    const auto text = std::string_view(*znode->data).substr(0, quota_text_bytes_max);
    const std::size_t at = text.find(key);
    if (at != text.npos)
        std::from_chars(text.data() + at + key.size(), text.data() + text.size(), number);
    return std::clamp<std::int64_t>(number, -1, INT64_MAX / 2);
}

std::string usage_text(std::int64_t count, std::int64_t bytes) {
    return fmt::format("count={},bytes={}", count, bytes);
}

}  // namespace

// The znode below quota_root with the limits of the nearest ancestor that has some.
std::optional<std::string> Transaction::quota_of(std::string_view path) const {
    std::optional<std::string> nearest;
    if (path.starts_with("/zookeeper/")) return nearest;
    std::size_t end = 0;
    for (std::size_t depth = 0; end < path.size() && depth < quota_depth_max; ++depth) {
        end = std::min(path.find('/', end + 1), path.size());
        std::string quota = std::string(quota_root).append(path.substr(0, end));
        if (znodes_.find(quota) == nullptr) break;
        if (znodes_.find(child_of(quota, limits_name)) != nullptr) nearest = std::move(quota);
    }
    return nearest;
}

// Two clients on different servers each create the last znode that a quota allows. Checked on
// receipt, both would pass. Here the usage is read and raised (`count_usage`) in the transaction of
// the write, so the second sees the first. A write that shrinks always passes, so that a client
// above its limit can clean up. The test `KeepsTheStatisticsOfAQuotaAndEnforcesItsHardLimit` checks
// it.
Transaction::Checked Transaction::check_quota(std::string_view path, Usage more) const {
    if (!context_.command.policy.enforces_quota) return {};
    const auto quota = quota_of(path);
    if (!quota) return {};
    const Znode* const limits = znodes_.find(child_of(*quota, limits_name));
    const Znode* const stats = znodes_.find(child_of(*quota, stats_name));
    const auto exceeds = [&](std::int64_t growth, const char* used, const char* hard_limit) {
        const std::int64_t limit = quota_number(limits, hard_limit);
        return growth > 0 && limit >= 0 && quota_number(stats, used) + growth > limit;
    };
    if (exceeds(more.count, "count=", "countHardLimit=") ||
        exceeds(more.bytes, "bytes=", "byteHardLimit=")) {
        return Unexpected{Error::quota_exceeded};
    }
    return {};
}

void Transaction::count_usage(std::string_view path, Usage more) {
    const auto quota = quota_of(path);
    if (!quota) return;
    const std::string stats_path = child_of(*quota, stats_name);
    const Znode* const stats = znodes_.find(stats_path);
    if (stats == nullptr) return;
    // Without this, a multi that creates a znode and then fails would leave it counted, and use up
    // the quota with znodes that do not exist. As in ZooKeeper, the statistics change without a new
    // version or an event.
    save(stats_path);
    znodes_.set_data(stats_path,
                     usage_text(quota_number(stats, "count=") + more.count,
                                quota_number(stats, "bytes=") + more.bytes));
}

// Counts the subtree if the new znode is that of its statistics. A multi does not do this, because
// it could have the whole tree counted thousands of times.
void Transaction::begin_counting(const std::string& stats_path) {
    const std::string_view quota = parent_of(stats_path);
    const bool is_stats =
        quota.starts_with(quota_root) && stats_path == child_of(quota, stats_name);
    if (!is_stats || is_multi_) return;
    const std::string_view path = quota.substr(quota_root.size());
    Usage usage;
    const auto add = [&](std::string_view /*path*/, const Znode& znode) {
        ++usage.count;
        usage.bytes += bytes_of(znode.data);
    };
    if (const Znode* const top = znodes_.find(path)) add(path, *top);
    znodes_.for_each_below(path, add);
    znodes_.set_data(stats_path, usage_text(usage.count, usage.bytes));
}

}  // namespace glasslog::zookeeper
