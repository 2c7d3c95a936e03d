#include "core/broker/handlers/fetch/consumer_sessions.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;
using protocol::WireError;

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

void SessionPartitions::update(const FetchRequest& request) {
    for (const FetchRequest::Topic& topic : request.topics) {
        Key key{.topic_id = topic.topic_id, .topic = topic.topic};
        for (const FetchRequest::Partition& partition : topic.partitions) {
            key.index = partition.partition;
            const auto [at, is_new] = entries_.try_emplace(key);
            at->second.requested = partition;
            if (!is_new) continue;
            at->second.turn = ++last_turn_;
            memory_bytes_ += bytes_of(key);
        }
    }
    if (!is_incremental(request)) return;
    for (const FetchRequest::ForgottenTopic& topic : request.forgotten_topics_data) {
        Key key{.topic_id = topic.topic_id, .topic = topic.topic};
        for (const PartitionIndex index : topic.partitions) {
            key.index = index;
            if (entries_.erase(key) > 0) memory_bytes_ -= bytes_of(key);
        }
    }
}

void SessionPartitions::keep_changes(std::vector<FetchResponse::Topic>& topics) {
    for (FetchResponse::Topic& topic : topics) {
        Key key{.topic_id = topic.topic_id, .topic = topic.topic};
        std::vector<FetchResponse::Partition> changed;
        for (FetchResponse::Partition& result : topic.partitions) {
            key.index = result.partition_index;
            const auto found = entries_.find(key);
            if (found == entries_.end() || record_change(found->second, result))
                changed.push_back(std::move(result));
        }
        topic.partitions = std::move(changed);
    }
    std::erase_if(topics, [](const auto& topic) { return topic.partitions.empty(); });
}

// Returns false if the consumer already has everything that is in `result`.
bool SessionPartitions::record_change(Entry& entry, const FetchResponse::Partition& result) {
    const bool has_failed = result.error_code != WireError::none;
    const bool has_records = result.records && !result.records->empty();
    const bool has_new_offsets = entry.high_watermark == no_offset ||
                                 entry.high_watermark != result.high_watermark ||
                                 entry.log_start != result.log_start_offset;
    entry.high_watermark = has_failed ? no_offset : result.high_watermark;
    entry.log_start = result.log_start_offset;
    if (has_failed || has_records) entry.turn = ++last_turn_;
    return has_failed || has_records || has_new_offsets ||
           result.preferred_read_replica != no_node ||
           result.diverging_epoch != FetchResponse::EpochEndOffset();
}

std::vector<FetchRequest::Topic> SessionPartitions::list() const {
    std::vector<const std::pair<const Key, Entry>*> in_turn;
    in_turn.reserve(entries_.size());
    for (const auto& one : entries_)
        in_turn.push_back(&one);
    std::ranges::sort(in_turn, {}, [](const auto* one) { return one->second.turn; });
    std::vector<FetchRequest::Topic> topics;
    for (const auto* one : in_turn) {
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
    constexpr std::size_t node_bytes = 200;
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
    if (!store(std::move(session), request)) return WireError::fetch_session_id_not_found;
    request.topics = sessions_.at(id).partitions.list();
    if (request.topics.empty()) extract(id);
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
                    .used_at = now};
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
    sessions_.erase(id);
    by_use_.erase({session.used_at, id});
    counts_.add(session.tenant, -1);
    memory_.add(session.tenant, -static_cast<std::int64_t>(session.partitions.memory_bytes()));
    return session;
}

}  // namespace glasslog::broker
