#include "core/broker/handlers/fetch/consumer_sessions.hpp"

#include "core/base/random.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;
using protocol::WireError;

// Becoming idle and waking cost about as much as this many reads of a partition.
constexpr std::int32_t quiet_count_min = 3;

FetchManner manner_of(const SessionUser& user,
                      const FetchRequest& request,
                      protocol::Version version) {
    const bool is_consumer =
        request.replica_id == no_node && request.replica_state.replica_id == no_node;
    return {user.connection,
            version,
            request.isolation_level,
            is_consumer && request.max_bytes >= 0,
            StableHash().add(request.rack_id).value()};
}

std::int32_t epoch_after(std::int32_t epoch) {
    return epoch == INT32_MAX ? 1 : epoch + 1;
}

bool has_topic_ids(protocol::Version version) {
    return version >= protocol::Version(13);
}

// True if the request alone is within the limits. Each partition stores the name of its topic, so a
// small request with a long name could take much memory.
bool may_be_stored(const FetchRequest& request, const SessionLimits& limits) {
    constexpr std::size_t name_bytes_max = 249;  // the longest valid topic name
    std::size_t count = 0;
    for (const FetchRequest::Topic& topic : request.topics) {
        if (topic.topic.size() > name_bytes_max) return false;
        count += topic.partitions.size();
    }
    return count <= limits.partition_count_max;
}

}  // namespace

SessionPartitions::~SessionPartitions() {
    for (const auto& [id, entry] : idle_)
        index_.erase({id, session_});
}

void SessionPartitions::update(const FetchRequest& request) {
    for (const FetchRequest::Topic& topic : request.topics) {
        Key key{.topic_id = topic.topic_id, .topic = topic.topic};
        for (const FetchRequest::Partition& partition : topic.partitions) {
            key.index = partition.partition;
            const auto [at, is_new] = entries_.try_emplace(key);
            at->second.requested = partition;
            if (const auto id = at->second.idle_as) wake(*id);
            at->second.quiet_count = 0;
            if (!is_new) continue;
            take_turn(at);
            memory_bytes_ += bytes_of(key);
        }
    }
    if (!is_incremental(request)) return;
    for (const FetchRequest::ForgottenTopic& topic : request.forgotten_topics_data) {
        Key key{.topic_id = topic.topic_id, .topic = topic.topic};
        for (const PartitionIndex index : topic.partitions) {
            key.index = index;
            const auto at = entries_.find(key);
            if (at == entries_.end()) continue;
            if (const auto id = at->second.idle_as) wake(*id);
            awake_.erase(at->second.turn);
            entries_.erase(at);
            memory_bytes_ -= bytes_of(key);
        }
    }
}

// Puts the partition after all others.
void SessionPartitions::take_turn(Entries::iterator entry) {
    awake_.erase(std::exchange(entry->second.turn, ++last_turn_));
    awake_.emplace_hint(awake_.end(), last_turn_, entry);
}

void SessionPartitions::keep_changes(std::vector<FetchResponse::Topic>& topics) {
    for (FetchResponse::Topic& topic : topics) {
        Key key{.topic_id = topic.topic_id, .topic = topic.topic};
        std::vector<FetchResponse::Partition> changed;
        for (FetchResponse::Partition& result : topic.partitions) {
            key.index = result.partition_index;
            const auto found = entries_.find(key);
            if (found == entries_.end() || record_change(found, result))
                changed.push_back(std::move(result));
        }
        topic.partitions = std::move(changed);
    }
    std::erase_if(topics, [](const auto& topic) { return topic.partitions.empty(); });
}

// Returns false if the consumer already has everything that is in `result`.
bool SessionPartitions::record_change(Entries::iterator found,
                                      const FetchResponse::Partition& result) {
    Entry& entry = found->second;
    const bool has_failed = result.error_code != WireError::none;
    const bool has_records = result.records && !result.records->empty();
    const bool has_new_offsets = entry.high_watermark == no_offset ||
                                 entry.high_watermark != result.high_watermark ||
                                 entry.log_start != result.log_start_offset;
    entry.high_watermark = has_failed ? no_offset : result.high_watermark;
    entry.log_start = result.log_start_offset;
    if (has_failed || has_records) take_turn(found);
    const bool has_news = has_failed || has_records || has_new_offsets ||
                          result.preferred_read_replica != no_node ||
                          result.diverging_epoch != FetchResponse::EpochEndOffset();
    const bool is_quiet = !has_news && entry.requested.fetch_offset == result.high_watermark;
    entry.quiet_count = is_quiet ? std::min(entry.quiet_count + 1, quiet_count_min) : 0;
    return has_news;
}

std::vector<replication::IdlePartition> SessionPartitions::rest(FindTopicId& find_id) {
    std::vector<replication::IdlePartition> resting;
    std::erase_if(awake_, [&](const auto& turn) {
        auto& [key, entry] = *turn.second;
        if (entry.quiet_count < quiet_count_min) return false;
        const replication::PartitionId id{
            key.topic_id.is_zero() ? find_id(key.topic) : key.topic_id,
            key.index};
        if (!idle_.emplace(id, turn.second).second) return false;
        index_.emplace(id, session_);
        entry.idle_as = id;
        const FetchRequest::Partition& asked = entry.requested;
        resting.push_back(
            {{id, asked.fetch_offset, asked.current_leader_epoch, asked.last_fetched_epoch},
             entry.log_start});
        return true;
    });
    return resting;
}

void SessionPartitions::wake(const replication::PartitionId& id) {
    const auto woken = idle_.extract(id);
    CHECK(!woken.empty());
    index_.erase({woken.key(), session_});
    Entry& entry = woken.mapped()->second;
    entry.idle_as.reset();
    entry.quiet_count = 0;
    awake_.emplace(entry.turn, woken.mapped());
}

void SessionPartitions::wake_all() {
    while (!idle_.empty())
        wake(idle_.begin()->first);
    // A Fetch that is under way must not make its partitions idle on the strength of an earlier
    // read.
    for (const auto& [turn, entry] : awake_)
        entry->second.quiet_count = 0;
}

std::vector<FetchRequest::Topic> SessionPartitions::list() const {
    std::vector<FetchRequest::Topic> topics;
    for (const auto& [turn, one] : awake_) {
        const auto& [key, entry] = *one;
        const bool is_same_topic = !topics.empty() && topics.back().topic_id == key.topic_id &&
                                   topics.back().topic == key.topic;
        if (!is_same_topic) topics.push_back({.topic = key.topic, .topic_id = key.topic_id});
        topics.back().partitions.push_back(entry.requested);
    }
    return topics;
}

// This avoids sizeof, so that all platforms evict the same sessions.
std::size_t SessionPartitions::bytes_of(const Key& key) {
    constexpr std::size_t node_bytes = 360;
    return node_bytes + key.topic.size();
}

WireError ConsumerSessions::expand(const SessionUser& user,
                                   FetchRequest& request,
                                   protocol::Version version,
                                   Instant now) {
    if (!is_incremental(request)) {
        request.session_id = request.session_epoch == 0 ? open(user, request, version, now) : 0;
        return WireError::none;
    }
    const std::int32_t id = request.session_id;
    const auto found = sessions_.find(id);
    if (found == sessions_.end() || found->second.principal != user.principal)
        return WireError::fetch_session_id_not_found;
    if (found->second.next_epoch != request.session_epoch)
        return WireError::invalid_fetch_session_epoch;
    if (found->second.has_topic_ids != has_topic_ids(version))
        return WireError::fetch_session_topic_id_error;

    Session session = extract(id);
    session.next_epoch = epoch_after(session.next_epoch);
    session.used_at = now;
    const FetchManner manner = manner_of(user, request, version);
    if (std::exchange(session.manner, manner) != manner) session.partitions.wake_all();
    if (!store(std::move(session), request)) return WireError::fetch_session_id_not_found;
    request.topics = relist({id, request.session_epoch});
    if (sessions_.at(id).partitions.size() == 0) extract(id);
    return WireError::none;
}

std::int32_t ConsumerSessions::open(const SessionUser& user,
                                    const FetchRequest& request,
                                    protocol::Version version,
                                    Instant now) {
    abandon(user.connection);  // so that one connection does not fill the cache
    const std::int32_t id = draw_id_();
    if (sessions_.contains(id) || !make_room(user.tenant, 0, now)) return 0;
    Session session{.id = id,
                    .principal = std::string(user.principal),
                    .tenant = std::string(user.tenant),
                    .has_topic_ids = has_topic_ids(version),
                    .used_at = now,
                    .partitions = {idle_, id},
                    .manner = manner_of(user, request, version)};
    if (!store(std::move(session), request)) return 0;
    latest_[user.connection] = id;
    return id;
}

void ConsumerSessions::reduce(std::int32_t epoch, FetchResponse& response) {
    const auto found = sessions_.find(response.session_id);
    if (found == sessions_.end()) {
        response.session_id = 0;
    } else if (found->second.next_epoch == epoch_after(epoch)) {
        found->second.partitions.keep_changes(response.responses);
    } else {
        // The consumer has given up this request. If its changes counted as sent, the consumer
        // would never receive them.
        response = {.error_code = WireError::invalid_fetch_session_epoch};
    }
}

std::vector<replication::IdlePartition> ConsumerSessions::rest(SessionRequest request,
                                                               FindTopicId find_id,
                                                               std::int32_t reactor_count) {
    if (!is_current(request)) return {};
    Session& session = sessions_.at(request.id);
    session.on_wake = {};
    if (!session.manner.is_usual) return {};
    if (!session.partitions.has_idle()) session.idle_owners.clear();
    std::vector<replication::IdlePartition> resting = session.partitions.rest(find_id);
    for (const replication::IdlePartition& idle : resting)
        session.idle_owners.insert(replication::reactor_of(idle.read.partition, reactor_count));
    return resting;
}

void ConsumerSessions::wake(const replication::PartitionId& partition) {
    auto next = idle_.lower_bound({partition, 0});
    while (next != idle_.end() && next->first == partition) {
        Session& session = sessions_.at((next++)->second);
        session.partitions.wake(partition);
        session.note_wake();
    }
}

void ConsumerSessions::wake_session(std::int32_t id) {
    const auto found = sessions_.find(id);
    if (found == sessions_.end()) return;
    if (found->second.partitions.has_idle()) found->second.note_wake();
    found->second.partitions.wake_all();
}

void ConsumerSessions::wake_all() {
    for (const auto& [id, session] : sessions_)
        wake_session(id);
}

void ConsumerSessions::Session::note_wake() {
    has_woken = true;
    if (on_wake) std::exchange(on_wake, {})();
}

bool ConsumerSessions::is_current(SessionRequest request) const {
    const auto found = sessions_.find(request.id);
    return found != sessions_.end() && found->second.next_epoch == epoch_after(request.epoch);
}

std::vector<ReactorId> ConsumerSessions::idle_owners(SessionRequest request) const {
    if (!is_current(request)) return {};
    const Session& session = sessions_.at(request.id);
    if (!session.partitions.has_idle()) return {};
    return {session.idle_owners.begin(), session.idle_owners.end()};
}

bool ConsumerSessions::has_woken(SessionRequest request) const {
    return sessions_.at(request.id).has_woken;
}

std::vector<FetchRequest::Topic> ConsumerSessions::relist(SessionRequest request) {
    Session& session = sessions_.at(request.id);
    session.has_woken = false;
    return session.partitions.list();
}

void ConsumerSessions::on_wake(SessionRequest request, UniqueFunction<void()> notify) {
    sessions_.at(request.id).on_wake = std::move(notify);
}

void ConsumerSessions::end(std::int32_t id, std::string_view principal) {
    const auto found = sessions_.find(id);
    if (found != sessions_.end() && found->second.principal == principal) extract(id);
}

void ConsumerSessions::abandon(std::uint64_t connection) {
    const auto latest = latest_.extract(connection);
    const auto found = latest ? sessions_.find(latest.mapped()) : sessions_.end();
    if (found == sessions_.end()) return;
    by_use_.erase({std::exchange(found->second.used_at, std::nullopt), found->first});
    by_use_.emplace(std::nullopt, found->first);
}

std::size_t ConsumerSessions::partition_count() const {
    std::size_t count = 0;
    for (const auto& [id, session] : sessions_)
        count += session.partitions.size();
    return count;
}

trace::LimitUse ConsumerSessions::use(Instant now) const {
    const auto count = std::ranges::count_if(by_use_, [&](const auto& one) {
        return one.first && now - *one.first <= limits_.evictable_after;
    });
    return {count, static_cast<std::int64_t>(limits_.session_count_max)};
}

bool ConsumerSessions::has_share(std::string_view tenant, std::int64_t bytes) const {
    const auto bytes_max = static_cast<std::int64_t>(limits_.memory_bytes_max);
    const TenantUse memory = memory_.use_of(tenant);
    return counts_.use_of(tenant).may_grow(static_cast<std::int64_t>(limits_.session_count_max)) &&
           (memory.total + bytes <= bytes_max || bytes < memory.share_left(bytes_max));
}

bool ConsumerSessions::make_room(std::string_view tenant, std::size_t bytes, Instant now) {
    while (size() >= limits_.session_count_max ||
           static_cast<std::size_t>(memory_.total()) + bytes > limits_.memory_bytes_max) {
        if (by_use_.empty()) return false;
        const auto [used_at, id] = *by_use_.begin();
        if (used_at && now - *used_at <= limits_.evictable_after)
            return has_share(tenant, static_cast<std::int64_t>(bytes));
        extract(id);
        if (used_at)
            ++eviction_count_;  // evicting an abandoned session is no sign of a small cache
    }
    return true;
}

bool ConsumerSessions::store(Session session, const FetchRequest& request) {
    if (!may_be_stored(request, limits_)) return false;
    session.partitions.update(request);
    if (session.partitions.size() > limits_.partition_count_max) return false;
    if (!make_room(session.tenant, session.partitions.memory_bytes(), *session.used_at))
        return false;
    counts_.add(session.tenant, 1);
    memory_.add(session.tenant, static_cast<std::int64_t>(session.partitions.memory_bytes()));
    const std::int32_t id = session.id;
    by_use_.emplace(session.used_at, id);
    sessions_.emplace(id, std::move(session));
    return true;
}

ConsumerSessions::Session ConsumerSessions::extract(std::int32_t id) {
    Session session = std::move(sessions_.at(id));
    session.note_wake();
    sessions_.erase(id);
    by_use_.erase({session.used_at, id});
    counts_.add(session.tenant, -1);
    memory_.add(session.tenant, -static_cast<std::int64_t>(session.partitions.memory_bytes()));
    return session;
}

}  // namespace glasslog::broker
