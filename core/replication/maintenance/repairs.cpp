#include "core/replication/maintenance/repairs.hpp"

#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/rpc/client.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

constexpr Duration repair_interval = Duration::milliseconds(100);
constexpr Duration repair_backoff_max = Duration::seconds(2);
constexpr Duration repair_request_timeout = Duration::seconds(3);
constexpr std::size_t running_repair_count_max = 8;  // each copies a segment

// The advice to give up records waits for a handover or an election, which usually make it
// needless.
constexpr Duration advice_delay = Duration::seconds(15);

protocol::FetchRequest request_for_batches(const PartitionId& id, Offset from) {
    constexpr auto bytes_max = static_cast<std::int32_t>(storage::chunk_bytes_max);
    protocol::FetchRequest request;
    request.replica_id = request.replica_state.replica_id = debugging_replica;
    request.max_bytes = bytes_max;
    request.session_epoch = -1;
    request.topics.emplace_back().topic_id = id.topic;
    protocol::FetchRequest::Partition& wanted = request.topics.back().partitions.emplace_back();
    wanted.partition = id.index;
    wanted.fetch_offset = from;
    wanted.partition_max_bytes = bytes_max;
    return request;
}

// What is given up stays on the disk, and a full one would refuse the records of all its replicas.
bool lacks_room_to_abandon(const Replica& replica, const storage::Damage& damage) {
    std::uint64_t bytes = 0;
    for (const storage::SegmentSummary& one : replica.log().segments())
        bytes += one.base >= damage.segment ? one.size_bytes : 0;
    return damage.extent == storage::DamageExtent::batches &&
           replica.disk_refusal(DiskWriter::compaction, bytes);
}

}  // namespace

Repairs::Repairs(const runtime::Runtime& runtime, ReplicaSet& replicas, ReplicaListener& listener)
    : runtime_(runtime), replicas_(replicas), listener_(listener) {}

Repairs::~Repairs() {
    clear_in_order(peers_);
}

void Repairs::stop() {
    is_stopped_ = true;
    timer_.cancel();
    gate_.close();
}

void Repairs::notice(const PartitionId& id) {
    if (is_stopped_) return;
    cases_[id].not_before = runtime_.clock.now();
    visit_at(runtime_.clock.now());
}

LeaderEpoch Repairs::epoch_to_end(const PartitionId& id) const {
    const auto known = cases_.find(id);
    return known == cases_.end() ? no_leader_epoch : known->second.epoch_to_end;
}

void Repairs::visit_at(Instant when) {
    if (when >= visit_at_) return;
    visit_at_ = when;
    timer_ = runtime_.executor.at(when, gate_.wrap([this] { visit_all(); }));
}

void Repairs::visit_all() {
    visit_at_ = Instant::never();
    for (auto at = cases_.begin(); at != cases_.end();) {
        Replica* const replica = replicas_.find(at->first);
        const bool is_open = replica != nullptr && replica->state() != nullptr;
        const bool goes_on = is_open && !replica->has_failed() && visit(*replica, at->second);
        at = goes_on ? std::next(at) : cases_.erase(at);
    }
    cases_.empty() ? clear_in_order(peers_) : visit_at(runtime_.clock.now() + repair_interval);
}

// Returns false when the replica is healthy again.
bool Repairs::visit(Replica& replica, Case& known) {
    const std::optional<storage::Damage>& damage = replica.log().damage();
    const bool is_running = !known.running.expired();
    if (!damage) {
        // A leader that has given up its role returns only when the controller has noticed.
        if (is_running || !replica.knows_role()) return true;
        replica.set_damage_state({});
        listener_.on_reconfigured(replica);  // compaction can go on
        return false;
    }
    const Instant now = runtime_.clock.now();
    const bool is_new = damage->extent != known.damage.extent || known.damage.path.empty() ||
                        (replica.log().is_incomplete() && damage->offset != known.damage.offset);
    if (is_new) known = {.damage = *damage, .progressed_at = now, .running = known.running};
    const auto& partition =
        *replicas_.image()->find_partition(replica.id().topic, replica.id().index);
    const NodeId self = replicas_.options().node;
    if (is_new || !replica.damage_state().is_withdrawn)
        known.fetched_epoch = partition.leader_epoch;
    const RepairProgress progress{.extent = damage->extent,
                                  .stalled = now - known.progressed_at,
                                  .has_failed = known.has_failed,
                                  .has_leader_refused = partition.leader != no_node &&
                                                        known.refusing_leader == partition.leader,
                                  .fetched_epoch = known.fetched_epoch};
    // A replica that still has its end stays withdrawn only while another one can lead.
    const bool stays = replica.damage_state().is_withdrawn &&
                       (replica.log().is_incomplete() || partition.leader != no_node);
    replica.set_damage_state(
        {.is_withdrawn = stays || must_withdraw(progress, partition, self) || !replica.knows_role(),
         .is_stuck = is_stuck(progress)});
    if (is_running || !replica.may_repair()) return true;
    const bool is_lost = must_abandon(progress, partition, self);
    if (is_lost && may_be_taken_back(progress, partition, self)) {
        known.epoch_to_end = known.fetched_epoch;
    } else if (is_lost && lacks_room_to_abandon(replica, *damage)) {
        warn_of_obstacle(
            known,
            "there is no room for the leader's copy beside the damaged one; free space");
    } else if (is_lost) {
        const auto running = std::make_shared<char>();
        known = {.running = running};
        replica.abandon_damage([running] {});
        return true;
    }
    const bool has_waited = partition.replicas.size() == 1 || progress.stalled >= advice_delay;
    if (known.has_failed && has_waited && !is_lost && !std::exchange(known.has_warned, true))
        warn(replica, *damage);
    if (now >= known.not_before) attempt(replica, known);
    return true;
}

void Repairs::warn(const Replica& replica, const storage::Damage& damage) {
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "replication",
               fmt::format("no other replica of {} can supply offset {}, so {}; start the other "
                           "replicas, or see \"When a file is damaged\" in "
                           "docs/how-to/manage-disks.md about {}",
                           storage::partition_directory_name(replica.name()),
                           damage.offset,
                           replica.log().is_incomplete() ? "this replica serves nothing"
                                                         : "reads of it fail",
                           replica.log().directory()));
}

void Repairs::warn_of_obstacle(Case& known, const std::string& obstacle) {
    if (std::exchange(known.has_warned, true)) return;
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "replication",
               fmt::format("cannot repair {}: {}", known.damage.path, obstacle));
}

void Repairs::attempt(Replica& replica, Case& known) {
    const auto is_running = [](const auto& entry) { return !entry.second.running.expired(); };
    if (static_cast<std::size_t>(std::ranges::count_if(cases_, is_running)) >=
        running_repair_count_max)
        return;
    const PartitionId id = replica.id();
    const auto running = std::make_shared<char>();
    known.running = running;
    known.refusing_leader = no_node;
    replica.repair(
        gate_.wrap([this, id](Offset from, std::uint32_t number, runtime::IoDone<Bytes> done) {
            ask(id, from, number, std::move(done));
        }),
        gate_.wrap([this, id, running](const Expected<void, IoError>& outcome) {
            attempted(id, outcome);
        }));
}

void Repairs::attempted(const PartitionId& id, const Expected<void, IoError>& outcome) {
    const auto at = cases_.find(id);
    if (at == cases_.end()) return;
    Case& known = at->second;
    const Instant now = runtime_.clock.now();
    if (outcome) {
        known = {};
    } else {
        const IoError& error = outcome.error();
        const bool is_interrupted = error.code == IoCode::timed_out || error.code == IoCode::closed;
        known.has_failed |= !is_interrupted;
        // An error of this node is no reason to give up records. The leader may have damage in
        // another place, of which this log has the only good copy.
        if (error.code != IoCode::damaged) known.refusing_leader = no_node;
        if (error.code != IoCode::damaged && !is_interrupted)
            warn_of_obstacle(known, error.reason());
        known.backoff = std::clamp(known.backoff * 2, repair_interval, repair_backoff_max);
        known.not_before = now + known.backoff;
    }
    visit_at(now);
}

// The leader is asked first. A replica that cannot be reached counts as one without the batches.
void Repairs::ask(const PartitionId& id,
                  Offset from,
                  std::uint32_t attempt,
                  runtime::IoDone<Bytes> done) {
    const auto* const partition = replicas_.image()->find_partition(id.topic, id.index);
    std::vector<NodeId> others = partition == nullptr ? std::vector<NodeId>() : partition->replicas;
    std::erase(others, replicas_.options().node);
    std::ranges::stable_partition(others, [&](NodeId one) { return one == partition->leader; });
    if (attempt == others.size()) return ask_itself(id, from, std::move(done));
    rpc::Client* const client = attempt < others.size() ? client_to(others[attempt]) : nullptr;
    if (client == nullptr) {
        Expected<Bytes, IoError> nothing = Bytes();
        if (attempt > others.size())
            nothing = Unexpected{IoError{IoCode::damaged, {}, 0, "no other replica has the batch"}};
        return runtime_.executor.post(gate_.wrap(
            [nothing = std::move(nothing), done = std::move(done)]() mutable { done(nothing); }));
    }
    using Response = protocol::FetchResponse;
    const NodeId leader = others[attempt] == partition->leader ? partition->leader : no_node;
    auto answered = [this, id, leader, done = std::move(done)](
                        const Expected<rpc::Answered<Response>, rpc::RpcError>& answer) mutable {
        const bool is_whole = answer && answer->response.responses.size() == 1 &&
                              answer->response.responses.front().partitions.size() == 1;
        const auto* const one = is_whole ? &answer->response.responses[0].partitions[0] : nullptr;
        const bool is_final = is_whole && (one->error_code == WireError::none ||
                                           one->error_code == WireError::offset_out_of_range);
        // This counts only if the repair fails, which it does not if the batches are the right
        // ones.
        if (const auto known = cases_.find(id); known != cases_.end() && leader != no_node)
            known->second.refusing_leader = is_final ? leader : no_node;
        done(is_whole ? one->records.value_or(Payload()).flatten() : Bytes());
    };
    client->send<Response>(
        request_for_batches(id, from),
        {.timeout = repair_request_timeout, .version_min = protocol::Version(13)},
        gate_.wrap(std::move(answered)));
}

// The log can still have the batches in its cache, or in an open file that has lost its name. That
// is tried once, because a source of some batches makes each attempt copy the segment.
void Repairs::ask_itself(const PartitionId& id, Offset from, runtime::IoDone<Bytes> done) {
    auto answer = gate_.wrap(
        [done = std::move(done)](const Expected<storage::ReadResult, IoError>& read) mutable {
            done(read ? read->batches.flatten() : Bytes());
        });
    Replica* const replica = replicas_.find(id);
    if (replica == nullptr || replica->state() == nullptr || !cases_.contains(id) ||
        cases_.at(id).has_failed)
        return runtime_.executor.post(
            [answer = std::move(answer)]() mutable { answer(storage::ReadResult()); });
    replica->read({from, replica->log().log_end(), storage::chunk_bytes_max, true},
                  std::move(answer));
}

// Returns null if the broker has no known endpoint.
rpc::Client* Repairs::client_to(NodeId node) {
    const metadata::Image& image = *replicas_.image();
    const ReplicaOptions& options = replicas_.options();
    const metadata::Broker* const broker = image.find_broker(node);
    const auto* const listener =
        broker == nullptr ? nullptr : broker->find_endpoint(options.fetcher.listener);
    if (listener == nullptr) return nullptr;
    const runtime::Endpoint endpoint{listener->host, listener->port};
    Peer& peer = peers_[node];
    // Requests to an old endpoint end first, because their callbacks end with the client.
    if (peer.client && (peer.endpoint == endpoint ||
                        peer.client->in_flight_count() + peer.client->queued_count() > 0))
        return peer.client.get();
    rpc::ClientConfig config;
    config.client_id = fmt::format("broker-{}-repair-{}", options.node, runtime_.reactor);
    config.connect_timeout = repair_request_timeout;
    config.expected = {image.cluster_id, node};
    if (peer.client) runtime_.executor.post([old = std::move(peer.client)] {});
    peer = {endpoint, std::make_unique<rpc::Client>(runtime_, endpoint, config)};
    return peer.client.get();
}

}  // namespace glasslog::replication
