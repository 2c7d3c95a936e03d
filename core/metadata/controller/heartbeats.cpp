// Heartbeats of brokers: fencing, unfencing, controlled shutdown. Sources: KIP-631, KIP-858,
// KIP-1066.

#include "core/base/check.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::BrokerHeartbeatRequest;
using protocol::WireError;

bool is_among(const std::vector<Uuid>& directories, const Uuid& directory) {
    return std::find(directories.begin(), directories.end(), directory) != directories.end();
}

// Returns true if the request lists more directories than fit into a registration.
bool has_too_many_directories(const BrokerHeartbeatRequest& request) {
    constexpr std::size_t directory_count_max = 1'024;
    const std::size_t cordoned = request.cordoned_log_dirs ? request.cordoned_log_dirs->size() : 0;
    return std::max(cordoned, request.offline_log_dirs.size()) > directory_count_max;
}

bool has_news_of_offline(const Broker& broker, const BrokerHeartbeatRequest& request) {
    return std::any_of(broker.log_directories.begin(),
                       broker.log_directories.end(),
                       [&](const Uuid& one) { return is_among(request.offline_log_dirs, one); });
}

}  // namespace

Controller::BrokerStep Controller::next_step(const BrokerHeartbeatRequest& request,
                                             bool is_caught_up) const {
    const NodeId id = request.broker_id;
    const Broker& broker = *image_.find_broker(id);
    if (broker.is_fenced) {
        if (request.want_shut_down) return BrokerStep::shut_down_now;
        // Suppose that B led a partition, restarted, and has read the metadata log only up to that
        // time. If it were unfenced, clients would be sent to it while it still takes itself for
        // the leader. Its registration follows the records that took away its partitions, so it has
        // applied these when it has caught up. A broker also asks to stay fenced until its logs are
        // open (want_fence), which only it can know. Its replicas in offline directories must also
        // leave their ISRs first, or this decision could elect them. The step `unfence` asserts
        // both.
        const bool may = is_caught_up && !has_news_of_offline(broker, request);
        return may && !request.want_fence ? BrokerStep::unfence : BrokerStep::stay;
    }
    if (broker.is_in_controlled_shutdown) {
        // The broker may stop when all active brokers know the new leaders. Until then they send
        // clients and fetches to it, and these would find it gone. Each heartbeat reports how far
        // its broker has applied the log, so it is enough that the lowest of these offsets has
        // reached the records of the shutdown. The test
        // `AControlledShutdownWaitsUntilEveryBrokerHasAppliedItsLastRecord` checks it.
        if (by_broker_.leads_anything(id)) return BrokerStep::stay;
        const bool is_known = soft_.sessions.at(id).shutdown_offset <= lowest_active_offset();
        return is_known ? BrokerStep::shut_down_now : BrokerStep::stay;
    }
    if (request.want_fence) {
        return request.want_shut_down ? BrokerStep::shut_down_now : BrokerStep::fence;
    }
    if (!request.want_shut_down) return BrokerStep::stay;
    return by_broker_.leads_anything(id) ? BrokerStep::begin_shutdown : BrokerStep::shut_down_now;
}

// The metadata offset that all active brokers have applied.
Offset Controller::lowest_active_offset() const {
    Offset lowest(INT64_MAX);
    image_.brokers.for_each([&](NodeId id, const BrokerPtr& /*broker*/) {
        if (!is_active(image_, id)) return;
        const auto at = soft_.sessions.find(id);
        const Offset applied = at == soft_.sessions.end() ? no_offset : at->second.metadata_offset;
        lowest = std::min(lowest, applied);
    });
    return lowest;
}

// Removes the replicas in directories that went offline from their ISRs, and records which
// directories are online and cordoned. Only the step `stay` needs the removal. Fencing and shutting
// down remove the broker from all ISRs themselves, and a second change would be based on the same
// state; a broker with such news is not unfenced. The invariant `one-change` checks it.
void Controller::take_directories(const BrokerHeartbeatRequest& request,
                                  BrokerStep step,
                                  Records& records) const {
    const NodeId id = request.broker_id;
    const Broker& broker = *image_.find_broker(id);
    const auto is_offline = [&](const Uuid& directory) {
        return is_among(request.offline_log_dirs, directory);
    };
    const auto lies_offline = [&](const PartitionState& partition) {
        const auto at = std::find(partition.replicas.begin(), partition.replicas.end(), id);
        const auto index = static_cast<std::size_t>(at - partition.replicas.begin());
        return index < partition.directories.size() && is_offline(partition.directories[index]);
    };
    protocol::BrokerRegistrationChangeRecord change;
    change.broker_id = id;
    change.broker_epoch = broker.epoch;
    if (has_news_of_offline(broker, request)) {
        if (step == BrokerStep::stay) update_leaders({.leaves = id}, lies_offline, records);
        change.log_dirs = broker.log_directories;
        std::erase_if(change.log_dirs, is_offline);
    }
    const bool reports_cordons = request.cordoned_log_dirs.has_value();
    if (reports_cordons && request.cordoned_log_dirs != broker.cordoned_directories) {
        change.cordoned_log_dirs = request.cordoned_log_dirs;
    }
    if (!change.log_dirs.empty() || change.cordoned_log_dirs) {
        records.emplace_back(std::move(change));
    }
}

void Controller::unfence(const Broker& broker, Records& records) const {
    CHECK(broker.is_fenced, "only a fenced broker is unfenced");
    protocol::BrokerRegistrationChangeRecord change;
    change.broker_id = broker.id;
    change.broker_epoch = broker.epoch;
    change.fenced = -1;
    if (broker.is_in_controlled_shutdown) change.in_controlled_shutdown = -1;
    records.emplace_back(std::move(change));
    elect_where_leaderless(broker.id, records);
}

void Controller::elect_where_leaderless(NodeId broker, Records& records) const {
    update_leaders(
        {.returns = broker},
        [&](const PartitionState& one) {
            return one.leader == no_node && contains(one.replicas, broker);
        },
        records);
}

void Controller::begin_shutdown(const Broker& broker, Records& records) const {
    CHECK(!broker.is_fenced, "a fenced broker leads nothing, and can stop at once");
    CHECK(!broker.is_in_controlled_shutdown, "a controlled shutdown begins once");
    protocol::BrokerRegistrationChangeRecord change;
    change.broker_id = broker.id;
    change.broker_epoch = broker.epoch;
    change.in_controlled_shutdown = 1;
    records.emplace_back(std::move(change));
    update_leaders(
        {.leaves = broker.id},
        [&](const PartitionState& one) { return contains(one.isr, broker.id); },
        records);
}

template <>
Response Controller::decide(const BrokerHeartbeatRequest& request,
                            const Moment& at,
                            Records& records) {
    protocol::BrokerHeartbeatResponse response;
    const NodeId id = request.broker_id;
    if (is_stale(id, request.broker_epoch)) {
        response.error_code = WireError::stale_broker_epoch;
        return response;
    }
    if (has_too_many_directories(request)) {
        response.error_code = WireError::invalid_request;
        return response;
    }
    CHECK(image_.find_broker(id) != nullptr, "a broker without registration has no session");
    const Broker& broker = *image_.find_broker(id);
    BrokerSession& session = soft_.sessions[id];
    session.deadline = at.now + options_.session_timeout;
    session.is_extended = false;
    session.is_connected = true;
    session.metadata_offset = request.current_metadata_offset;
    // After a fail-over, the offset of the shutdown's records is unknown. The end of the image is
    // at least as high, so waiting for it is safe.
    const bool is_leaving = broker.is_in_controlled_shutdown;
    if (is_leaving && session.shutdown_offset == no_offset) session.shutdown_offset = image_.offset;
    // After a fail-over, the offset of the registration is unknown, and the broker epoch stands in
    // for it. That is the first offset of the same decision, and from metadata.version 3.6-IV1 on,
    // a broker applies a decision as a whole.
    const Offset registered = std::max(session.registered_at, Offset(broker.epoch.value()));
    response.is_caught_up = request.current_metadata_offset >= registered;
    response.is_fenced = broker.is_fenced;

    const BrokerStep step = next_step(request, response.is_caught_up);
    take_directories(request, step, records);
    switch (step) {
        case BrokerStep::stay:
            // A rule of the laboratory can depend on the time, so it is asked again.
            if (options_.rules.chooser != nullptr && records.empty() && is_active(image_, id))
                elect_where_leaderless(id, records);
            break;
        case BrokerStep::fence:
            fence(broker, records);
            response.is_fenced = true;
            break;
        case BrokerStep::unfence:
            CHECK(response.is_caught_up, "a broker is unfenced after it has read its registration");
            CHECK(!has_news_of_offline(broker, request), "its failed directories are in the image");
            unfence(broker, records);
            response.is_fenced = false;
            break;
        case BrokerStep::begin_shutdown:
            begin_shutdown(broker, records);
            session.shutdown_offset =
                at.next_offset + static_cast<std::int64_t>(records.size()) - 1;
            break;
        case BrokerStep::shut_down_now:
            CHECK(broker.is_fenced || !is_leaving ||
                      session.shutdown_offset <= lowest_active_offset(),
                  "all active brokers know the new leaders");
            fence(broker, records);  // also if it is fenced already, like Kafka
            response.is_fenced = true;
            response.should_shut_down = true;
            soft_.sessions.erase(id);
            break;
    }
    return response;
}

}  // namespace glasslog::metadata
