#include "core/coordinator/share/driver/share_leaders.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/replication/replica_manager.hpp"

namespace glasslog::coordinator::share {
namespace {

// Sessions get the error of a failed leader for this long. Then the state is read again.
constexpr Duration reload_pause = Duration::milliseconds(100);

// This is longer than any request waits. It only bounds a wait whose cancellation is lost.
constexpr Duration log_wait_max = Duration::seconds(600);

}  // namespace

ShareLeaders::ShareLeaders(const runtime::Runtime& runtime,
                           replication::ReplicaManager& replicas,
                           StateChannel& channel,
                           LetterWriter& letters,
                           const Options& options)
    : surroundings_{runtime,
                    replicas,
                    channel,
                    letters,
                    options,
                    std::make_shared<const metadata::Image>(),
                    [this](const ShareKey& key) { note_change(key); }} {}

ShareLeaders::~ShareLeaders() {
    clear_in_order(waits_);
    clear_in_order(entries_);
}

// A machine is valid for one leader epoch, even if this broker leads again. Another broker may have
// led in between, and the old machine would deliver the records that were finished there. acquire()
// replaces such a leader, and the log refuses its reads. Failing it here answers the requests that
// wait in it, which the replacement would lose, and keeps it from acknowledge(), which compares no
// epochs.
void ShareLeaders::apply(metadata::ImagePtr image) {
    surroundings_.image = std::move(image);
    for (const auto& [key, entry] : entries_) {
        const metadata::PartitionState* const state =
            surroundings_.image->find_partition(key.topic, key.index);
        if (state == nullptr || state->leader_epoch != entry.leader->epoch())
            entry.leader->fail(protocol::WireError::not_leader_or_follower);
    }
}

// The log and the image must agree, so that apply() has failed the leader of an earlier epoch
// before acquire() replaces it.
std::optional<LeaderEpoch> ShareLeaders::leader_epoch(const ShareKey& key) const {
    const replication::State* const log = surroundings_.replicas.find({key.topic, key.index});
    const metadata::PartitionState* const state =
        surroundings_.image->find_partition(key.topic, key.index);
    const bool leads = !is_stopped_ && log != nullptr && state != nullptr && !log->is_failed &&
                       log->role == replication::Role::leader &&
                       log->leader_epoch == state->leader_epoch &&
                       !surroundings_.replicas.is_outdated({key.topic, key.index});
    return leads ? std::optional(log->leader_epoch) : std::nullopt;
}

void ShareLeaders::acquire(const ShareKey& key, Demand demand, UniqueFunction<void(Fetched)> done) {
    const std::optional<LeaderEpoch> epoch = leader_epoch(key);
    if (!epoch) {
        return surroundings_.runtime.executor.post(gate_.wrap([done = std::move(done)]() mutable {
            done({protocol::WireError::not_leader_or_follower});
        }));
    }
    leader_in(key, *epoch).acquire(std::move(demand), std::move(done));
}

bool ShareLeaders::join(const ShareKey& key, const Demand& demand) {
    const std::optional<LeaderEpoch> epoch = leader_epoch(key);
    return !epoch || leader_in(key, *epoch).join(demand);
}

ShareLeader& ShareLeaders::leader_in(const ShareKey& key, LeaderEpoch epoch) {
    Entry& entry = entries_[key];
    if (entry.leader == nullptr || entry.leader->epoch() != epoch ||
        entry.reload_at <= surroundings_.runtime.clock.now()) {
        entry.leader = std::make_unique<ShareLeader>(surroundings_, key, epoch);
        entry.reload_at = Instant::never();
    }
    return *entry.leader;
}

void ShareLeaders::acknowledge(const ShareKey& key,
                               SessionId session,
                               std::span<const Acknowledgement> all,
                               ShareLeader::Acknowledged done) {
    using protocol::WireError;
    const auto found = entries_.find(key);
    const bool leads = leader_epoch(key).has_value();
    if (leads && found != entries_.end())
        return found->second.leader->acknowledge(session, all, std::move(done));
    surroundings_.runtime.executor.post(gate_.wrap([done = std::move(done), leads]() mutable {
        done(leads ? WireError::invalid_record_state : WireError::not_leader_or_follower);
    }));
}

void ShareLeaders::end_session(const ShareKey& key, SessionId session) {
    const auto found = entries_.find(key);
    if (found == entries_.end()) return;
    found->second.leader->end_session(session);
    note_change(key);
}

void ShareLeaders::wait(replication::WaitId id,
                        SessionId session,
                        std::vector<ShareKey> keys,
                        UniqueFunction<void()> done) {
    const auto end = [this, id](auto... /*how*/) { wake(id); };
    replication::WaitRequest growth{.id = id, .max_wait = log_wait_max};
    growth.isolation =
        ShareSettings::of(*surroundings_.image, keys.front().group, surroundings_.options)
            .isolation;
    const bool is_committed = growth.isolation == protocol::IsolationLevel::read_committed;
    bool is_ready = false;
    for (const ShareKey& key : keys) {
        const auto found = entries_.find(key);
        const bool leads = found != entries_.end() && leader_epoch(key);
        if (leads && found->second.leader->is_checking_for(session)) {
            found->second.unchecked[id] = session;
            continue;
        }
        is_ready = !leads || found->second.leader->is_ready();
        if (is_ready) break;
        found->second.waits.insert(id);
        if (!found->second.leader->awaits_records()) {
            found->second.awaited_records = false;
            continue;
        }
        const replication::State& log = *surroundings_.replicas.find({key.topic, key.index});
        growth.partitions.push_back(
            {{key.topic, key.index},
             {is_committed ? log.last_stable_offset() : log.high_watermark, log.committed_bytes}});
    }
    waits_[id] = {std::move(keys), std::move(done)};
    if (is_ready) return surroundings_.runtime.executor.post(gate_.wrap([end] { end(); }));
    if (!growth.partitions.empty()) surroundings_.replicas.wait(std::move(growth), gate_.wrap(end));
}

void ShareLeaders::cancel_wait(replication::WaitId id) {
    const auto wait = waits_.extract(id);
    if (wait.empty()) return;
    surroundings_.replicas.cancel_wait(id);
    for (const ShareKey& key : wait.mapped().keys) {
        const auto found = entries_.find(key);
        if (found == entries_.end()) continue;
        found->second.waits.erase(id);
        found->second.unchecked.erase(id);
    }
}

void ShareLeaders::wake(replication::WaitId id) {
    const auto found = waits_.find(id);
    if (found == waits_.end()) return;
    UniqueFunction<void()> done = std::move(found->second.done);
    cancel_wait(id);
    done();
}

// The review runs in a later task, because the leader is in the middle of a step.
void ShareLeaders::note_change(const ShareKey& key) {
    if (!changed_.insert(key).second) return;
    surroundings_.runtime.executor.post(gate_.wrap([this, key] {
        changed_.erase(key);
        review(key);
    }));
}

// A wait that began while no lock was free does not watch the log. It is woken when a lock becomes
// free, or it would sleep through new records (KAFKA-19227). The test
// `AWaitingFetchGetsANewRecordAfterOthersHaveMadeRoom` checks it.
void ShareLeaders::review(const ShareKey& key) {
    const auto found = entries_.find(key);
    if (found == entries_.end()) return;
    Entry& entry = found->second;
    if (entry.leader->error() != protocol::WireError::none)
        entry.reload_at =
            std::min(entry.reload_at, surroundings_.runtime.clock.now() + reload_pause);
    const bool had_room = std::exchange(entry.awaited_records, entry.leader->awaits_records());
    const bool is_unused = entry.leader->is_unused();
    const bool wakes =
        is_unused || entry.leader->is_ready() || (entry.awaited_records && !had_room);
    auto waits = wakes ? std::exchange(entry.waits, {}) : std::set<replication::WaitId>();
    for (const auto& [id, session] : entry.unchecked) {
        if (!entry.leader->is_checking_for(session)) waits.insert(id);
    }
    if (is_unused) entries_.erase(found);
    for (const replication::WaitId id : waits)
        wake(id);
}

void ShareLeaders::stop() {
    is_stopped_ = true;
    for (const auto& [key, entry] : entries_)
        entry.leader->fail(protocol::WireError::not_leader_or_follower);
}

}  // namespace glasslog::coordinator::share
