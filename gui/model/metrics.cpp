#include "gui/model/metrics.hpp"

#include "gui/model/partitions.hpp"
#include "gui/model/roles.hpp"

#include <algorithm>

namespace glasslog::gui {

std::vector<Metric> metrics_of(const trace::Snapshot& now,
                               const trace::Snapshot& all,
                               Translator tr) {
    Metric sent{tr("records sent")};
    Metric acked{tr("acknowledged")};
    Metric failed{tr("failed records"), 0, true};
    Metric read{tr("records read")};
    for (const auto& [key, client] : *now.clients) {
        if (is_hidden(now, key.node)) continue;
        sent.value += client->produced;
        acked.value += client->acked - client->unasked;
        failed.value += client->failed;
        read.value += client->consumed;
    }
    Metric committed{tr("committed records")};
    Metric leaderless{tr("without a leader"), 0, true};
    Metric short_of_replicas{tr("under-replicated"), 0, true};
    for (const auto& [name, replicas] : now.replicas_by_partition()) {
        if (is_internal_topic(name.topic)) continue;
        const std::size_t in_sync = in_sync_replicas(replicas).size();
        committed.value += lag_at(Offset(0), replicas);
        leaderless.value += trace::leader_of(replicas) == nullptr ? 1 : 0;
        short_of_replicas.value += in_sync > 0 && in_sync < replicas.size() ? 1 : 0;
    }
    Metric lag{tr("lag of all groups")};
    for (const auto& [name, group] : *now.groups)
        lag.value += lag_of(now, *group);
    if (all.clients->empty()) return {committed, lag, short_of_replicas, leaderless};
    return {sent, acked, failed, committed, read, lag, short_of_replicas, leaderless};
}

}  // namespace glasslog::gui
