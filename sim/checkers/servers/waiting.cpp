#include "sim/checkers/servers/waiting.hpp"

#include "core/broker/cluster/producer_ids.hpp"
#include "core/broker/handlers/coordinator_wait.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/protocol/messages/groups/join_group.hpp"
#include "core/protocol/messages/groups/sync_group.hpp"
#include "core/protocol/messages/partitions/delete_records.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/share/share_fetch.hpp"
#include "core/protocol/messages/transactions/end_txn.hpp"
#include "core/protocol/messages/transactions/write_txn_markers.hpp"
#include "core/runtime/rare_paths.hpp"

#include <algorithm>
#include <variant>

namespace glasslog::sim::servers {
namespace {

using protocol::FetchRequest;

metadata::ImagePtr present_image(const Unanswered& request) {
    return request.server.program.image_at(request.line.reactor, request.line.listener);
}

// Returns nullptr unless the server has a replica of the partition.
const ReplicaMirror* present_replica(const Unanswered& request, const NamedPartition& named) {
    const metadata::Topic* const topic = topic_named(*request.asked.image, named);
    if (topic == nullptr) return nullptr;
    const auto found = request.server.replicas.find({topic->id, named.index});
    return found == request.server.replicas.end() ? nullptr : &found->second;
}

bool leads_uncommitted_records(const ReplicaMirror* mirror) {
    if (mirror == nullptr) return false;
    const Stance& stance = mirror->stances().last();
    return stance.leads() && stance.high_watermark < stance.log_end;
}

bool coordinates_group(const Unanswered& request, const std::string& group) {
    const ReplicaMirror* const home =
        find_home(request.server, *request.asked.image, GroupLog::topic(), group);
    return home != nullptr && home->stances().last().leads();
}

// A leader may throttle a follower that is out of sync (KIP-73).
bool may_be_throttled(const Unanswered& request, const ReplicaMirror& mirror, NodeId reader) {
    const auto& [topic_id, index] = mirror.replica().id();
    const metadata::ImagePtr image = present_image(request);
    const metadata::PartitionState* const state = image->find_partition(topic_id, index);
    return reader != no_node && (state == nullptr || std::ranges::count(state->isr, reader) == 0);
}

// True if the reader is due an error or records from this partition.
bool has_news_for(const Unanswered& request,
                  const ReplicaMirror& mirror,
                  const FetchRequest::Partition& asked) {
    const auto& fetch = request.asked.as<FetchRequest>();
    const NodeId reader = fetcher_of(request.asked);
    const Stance& stance = mirror.stances().last();
    if (!stance.has_epoch(asked.current_leader_epoch)) return true;
    const MirroredBatch* const next = mirror.at(asked.fetch_offset);
    return fetch.min_bytes <= 1 && asked.partition_max_bytes > 0 && next != nullptr &&
           !mirror.is_compacted() &&
           next->facts.last_offset < stance.readable_end(reader, fetch.isolation_level) &&
           !may_be_throttled(request, mirror, reader);
}

// A read from the store has a timeout of its own, and a session can hide which partitions it reads.
bool may_read_store(const Unanswered& request) {
    return std::ranges::any_of(request.server.replicas, [](const auto& entry) {
        return entry.second.replica().has_remote_part();
    });
}

// The last question to the coordinator begins after all retries, and has a timeout of 10 s. The
// rest is for settings that have changed since.
Duration verification_max(const Unanswered& request) {
    broker::Reactor& reactor = request.server.program.reactor(0);
    const std::int64_t retries_ms =
        reactor.setting(settings::add_partitions_to_txn_retry_backoff_max_ms);
    const std::int64_t pause_ms = reactor.setting(settings::add_partitions_to_txn_retry_backoff_ms);
    return Duration::seconds(20) + Duration::milliseconds(retries_ms + pause_ms);
}

}  // namespace

bool never_waits(const Unanswered& /*request*/) {
    return false;
}

bool waits_for_room(const Unanswered& request) {
    return std::ranges::any_of(request.server.world.faults(), [&](const FaultReport& report) {
        const bool is_shortage = std::holds_alternative<FullDisk>(report.fault) ||
                                 std::holds_alternative<NoDescriptors>(report.fault);
        return is_shortage && nodes_of(report.fault).front() == request.server.node &&
               !report.is_healed && report.effects > 0;
    });
}

bool waits_for_coordinator_log(const Unanswered& request) {
    return std::ranges::any_of(request.server.coordinators, [&](const auto& entry) {
        return leads_uncommitted_records(&request.server.replicas.at(entry.first));
    });
}

bool add_offsets_waits(const Unanswered& request) {
    const broker::Reactor& first = request.server.program.reactor(0);
    return waits_for_coordinator_log(request) ||
           (request.waited <= broker::coordinator_wait_max && first.is_ready() &&
            first.image().find_topic(offsets_topic) == nullptr);
}

// From version 5 on, each end raises the epoch, and the producer gets a new id after the last one
// (KIP-890). The broker may have to ask the controller for a block of ids first (KIP-730).
bool end_transaction_waits(const Unanswered& request) {
    if (waits_for_coordinator_log(request)) return true;
    const auto& end = request.asked.as<protocol::EndTxnRequest>();
    const broker::Reactor& first = request.server.program.reactor(0);
    return request.asked.header.request_api_version >= protocol::Version(5) &&
           end.producer_epoch == ProducerEpoch(INT16_MAX - 1) && first.is_ready() &&
           first.producer_ids().is_asking();
}

// The controller of ZooKeeper mode waits for the ensemble.
bool waits_for_quorum(const Unanswered& request) {
    return request.server.program.metadata() == nullptr ||
           request.server.controller_epoch() != no_leader_epoch;
}

bool join_waits(const Unanswered& request) {
    return coordinates_group(request, request.asked.as<protocol::JoinGroupRequest>().group_id);
}

bool sync_waits(const Unanswered& request) {
    return coordinates_group(request, request.asked.as<protocol::SyncGroupRequest>().group_id);
}

// A transactional batch first waits for its coordinator, by the timeouts of the broker (KIP-890).
bool produce_waits(const Unanswered& request) {
    const auto& produce = request.asked.as<protocol::ProduceRequest>();
    const Duration verification = produce.transactional_id ? verification_max(request) : Duration();
    if (produce.transactional_id && request.waited <= verification) return true;
    if (request.waited > verification + Duration::milliseconds(produce.timeout_ms)) return false;
    for (const auto& topic : produce.topic_data) {
        for (const auto& partition : topic.partition_data) {
            const NamedPartition named{topic.name, topic.topic_id, partition.index};
            if (leads_uncommitted_records(present_replica(request, named))) return true;
        }
    }
    return false;
}

bool delete_records_waits(const Unanswered& request) {
    const auto& deletion = request.asked.as<protocol::DeleteRecordsRequest>();
    return request.waited <= Duration::milliseconds(deletion.timeout_ms);
}

bool list_offsets_waits(const Unanswered& request) {
    for (const auto& topic : request.asked.as<protocol::ListOffsetsRequest>().topics) {
        for (const auto& partition : topic.partitions) {
            const NamedPartition named{topic.name, {}, partition.partition_index};
            const ReplicaMirror* const mirror = present_replica(request, named);
            if (mirror != nullptr && mirror->replica().settings().is_tiered) return true;
        }
    }
    return false;
}

bool markers_wait(const Unanswered& request) {
    for (const auto& marker : request.asked.as<protocol::WriteTxnMarkersRequest>().markers) {
        for (const auto& topic : marker.topics) {
            const auto waits = [&](PartitionIndex index) {
                return leads_uncommitted_records(present_replica(request, {topic.name, {}, index}));
            };
            if (std::ranges::any_of(topic.partition_indexes, waits)) return true;
        }
    }
    return false;
}

// Acknowledgements wait for the share coordinator, which can be on another broker.
bool share_fetch_waits(const Unanswered& request) {
    const auto& fetch = request.asked.as<protocol::ShareFetchRequest>();
    for (const auto& topic : fetch.topics) {
        for (const auto& partition : topic.partitions) {
            if (!partition.acknowledgement_batches.empty()) return true;
        }
    }
    return request.waited <= Duration::milliseconds(fetch.max_wait_ms) || may_read_store(request);
}

// The session of a follower hides nothing, because it ends with its connection. A follower gets
// records from the store while its leader knows no copy to which it could skip. The metadata log
// does not fail for lack of room or descriptors, but waits.
bool fetch_waits(const Unanswered& request) {
    const auto& fetch = request.asked.as<FetchRequest>();
    FetchSession session = request.session;
    session.follow(fetch);
    const bool hides_partitions = fetcher_of(request.asked) == no_node && !session.is_complete;
    if (hides_partitions && may_read_store(request)) return true;
    if (request.server.is_to_controller(request.line) && waits_for_room(request)) return true;
    bool is_due = request.waited > Duration::milliseconds(fetch.max_wait_ms);
    for (const auto& [named, position] : session.positions) {
        const ReplicaMirror* const mirror = present_replica(request, named);
        if (mirror == nullptr) continue;
        const replication::Replica& replica = mirror->replica();
        if (replica.has_remote_part() && position.asked.fetch_offset < replica.log().local_start())
            return true;
        is_due = is_due || has_news_for(request, *mirror, position.asked);
    }
    return !is_due;
}

// A request reads its partitions one after another, and each lookup can pause for this long.
Duration lookup_pauses_max(const Unanswered& request) {
    constexpr Duration pause_max = Duration::milliseconds(150);
    constexpr std::int64_t slow_lookup =
        ForceRarePath::first_named + static_cast<std::int64_t>(runtime::RarePath::slow_lookup);
    const auto slows_lookups = [](const FaultReport& report) {
        const auto* const forced = std::get_if<ForceRarePath>(&report.fault);
        return forced != nullptr &&
               (forced->path < ForceRarePath::first_named || forced->path == slow_lookup);
    };
    const protocol::ApiKey key = request.asked.header.request_api_key;
    const bool reads_logs = key == FetchRequest::key || key == protocol::ShareFetchRequest::key ||
                            key == protocol::ListOffsetsRequest::key;
    if (!reads_logs || std::ranges::none_of(request.server.world.faults(), slows_lookups))
        return {};
    return pause_max * std::ranges::count_if(request.server.replicas, [](const auto& entry) {
               return entry.second.replica().log().has_sealed_segment();
           });
}

}  // namespace glasslog::sim::servers
