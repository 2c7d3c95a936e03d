// The chores that keep the memory of a broker from growing for ever.

#include "core/broker/reactor.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/transaction/driver/transaction_service.hpp"
#include "core/coordinator/transaction/machine/coordinator.hpp"
#include "sim/checkers/servers/chores.hpp"

#include <fmt/format.h>

namespace glasslog::sim::servers {
namespace {

// Before version 5, a commit can name its own retention time (KIP-211).
bool has_outlived_its_time(const KeptReplica& kept,
                           const coordinator::Group& group,
                           const coordinator::CommittedOffset& offset) {
    return offset.expire_timestamp != -1 && !group.has_members() &&
           group.type() == coordinator::GroupType::classic &&
           group.classic.state == coordinator::ClassicState::empty &&
           kept.is_older(WallTime::from_milliseconds(offset.expire_timestamp), 0);
}

// The offset stays while a transaction has sent another one for its partition.
void list_obsolete_offsets(const KeptReplica& kept,
                           const coordinator::State& state,
                           std::vector<Chore>& into) {
    for (const auto& [id, group] : state.groups) {
        for (const auto& [partition, offset] : group.stored.offsets) {
            const metadata::Topic* const topic = kept.layers.image.find_topic(partition.topic);
            const bool has_topic =
                topic != nullptr && (offset.topic_id.is_zero() || offset.topic_id == topic->id);
            const bool is_kept = has_topic && !has_outlived_its_time(kept, group, offset);
            if (is_kept || group.stored.pending.contains(partition)) continue;
            into.push_back(kept.chore(
                property::state_expires,
                kept.config.groups.offsets.retention_check_interval,
                fmt::format("group {} keeps an {} topic {}",
                            id,
                            has_topic ? "expired offset of the" : "offset of the deleted",
                            partition.topic)));
        }
    }
}

// Nothing else would create the state again, so the members of the group would get no records.
void list_missing_share_states(const KeptReplica& kept,
                               const coordinator::State& state,
                               std::vector<Chore>& into) {
    for (const auto& [id, group] : state.groups) {
        if (!group.stored.share.topics) continue;
        for (const auto& [topic, index] :
             coordinator::from_topic_list(group.stored.share.topics->initialized_topics)) {
            const coordinator::share::ShareKey key{id, topic, index};
            if (kept.layers.image.find_topic(topic) != nullptr &&
                !kept.server.past.progress.has_state(key))
                into.push_back(
                    kept.chore(property::share_answers_stored, {}, key.text() + " has no state"));
        }
    }
}

// The text has the time of the last change, so an id that is used again has done its chore.
void list_idle_transactional_ids(const KeptReplica& kept,
                                 const coordinator::transaction::State& state,
                                 std::vector<Chore>& into) {
    using coordinator::transaction::Phase;
    for (const auto& [id, entry] : state.entries) {
        if (entry.stored.phase == Phase::ongoing || is_prepared(entry.stored.phase)) continue;
        into.push_back(kept.chore(property::state_expires,
                                  kept.config.transactions.id_expiration,
                                  fmt::format("the transactional id {} of time {} does not expire",
                                              id,
                                              entry.stored.updated.milliseconds())));
    }
}

}  // namespace

void list_coordinator_chores(const KeptReplica& kept, std::vector<Chore>& into) {
    const auto& [topic, index] = kept.mirror.replica().name();
    broker::Reactor& owner = kept.server.owner_of(kept.mirror.replica().id());
    if (topic == GroupLog::topic()) {
        if (const auto* const state = owner.groups().state(index)) {
            list_obsolete_offsets(kept, *state, into);
            list_missing_share_states(kept, *state, into);
        }
    } else if (topic == TransactionLog::topic()) {
        if (const auto* const state = owner.transactions().state(index))
            list_idle_transactional_ids(kept, *state, into);
    }
}

// Each of these counts has a limit, which a leak reaches only after days.
void list_leaks(const ServerView& server, std::vector<Chore>& into) {
    // A waiting Fetch of about a hundred partitions is charged for more than its frame.
    constexpr std::size_t replica_count_max = 48;
    const std::size_t former_count = into.size();
    const auto add = [&](const std::string& what) {
        into.push_back(server_chore(server, property::state_expires, {}, what));
    };
    const auto count = static_cast<std::size_t>(server.program.reactor(0).runtime().reactor_count);
    std::size_t request_bytes = 0;
    // The start of a request counts until its connection ends (KIP-72). If the client has vanished,
    // that takes connections.max.idle.ms.
    std::size_t unanswered_bytes = server.open_request_bytes;
    std::int64_t unexplained_count = 0;
    for (const auto& [host, own] : server.program.reactor(0).connection_counts())
        unexplained_count += own;
    for (std::size_t i = 0; i < count; ++i) {
        broker::Reactor& reactor = server.program.reactor(i);
        if (reactor.fetch_bytes_reserved() > 0)
            add(fmt::format("reactor {} keeps memory for reads reserved", i));
        if (reactor.server().member_count() > reactor.server().connection_count())
            add(fmt::format("reactor {} counts closed connections for max.connections", i));
        request_bytes += reactor.server().memory_bytes();
        unanswered_bytes += reactor.server().buffered_bytes();
        unexplained_count -= static_cast<std::int64_t>(reactor.server().connection_count());
    }
    if (unexplained_count > 0) add("closed connections count for max.connections.per.ip");
    if (request_bytes > unanswered_bytes && server.replicas.size() <= replica_count_max)
        add("answered requests count for queued.max.request.bytes");
    if (into.size() == former_count && !server.replicas.empty())
        into.push_back(done_chore(property::state_expires, {}));
}

}  // namespace glasslog::sim::servers
