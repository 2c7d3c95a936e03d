#include "gui/model/flights.hpp"

#include "core/protocol/api_list.hpp"
#include "gui/model/partitions.hpp"

#include <algorithm>
#include <set>
#include <tuple>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr std::size_t events_max = 20'000;  // looked at

bool can_travel(const trace::Snapshot& now, NodeId from, const kinds::MessageSent& message) {
    const auto is_its_link = [&](const trace::LinkPicture& link) {
        return link.from == from && link.to == message.to;
    };
    return now.connections->contains(message.connection) &&
           std::ranges::none_of(*now.links, is_its_link);
}

bool is_fetch(std::int16_t api_key) {
    const auto api = protocol::ApiKey(api_key);
    return api == protocol::FetchRequest::key || api == protocol::ShareFetchRequest::key;
}

// The metadata log grows even in an idle cluster, so internal topics do not count.
bool is_news_of_log(const trace::Event& event) {
    if (const auto batch = trace::decode<kinds::BatchAppended>(event))
        return !is_internal_topic(batch->topic);
    const auto moved = trace::decode<kinds::HighWatermarkMoved>(event);
    return moved && !is_internal_topic(moved->topic);
}

bool follows_news(const std::vector<trace::Event>& events, std::size_t index) {
    constexpr Duration delay_max = Duration::milliseconds(5);
    constexpr std::size_t distance_max = 64;
    const trace::Event& event = events[index];
    for (std::size_t i = index; i > index - std::min(index, distance_max); --i) {
        const trace::Event& before = events[i - 1];
        if (event.time - before.time > delay_max) break;
        if (before.node == event.node && is_news_of_log(before)) return true;
    }
    return false;
}

}  // namespace

bool is_routine(std::int16_t api_key) {
    constexpr protocol::ApiKey keys[] = {
        protocol::MetadataRequest::key,
        protocol::DescribeQuorumRequest::key,
        protocol::EnvelopeRequest::key,  // a broker forwards DescribeQuorum

        protocol::OffsetCommitRequest::key,
        protocol::HeartbeatRequest::key,
        protocol::BrokerHeartbeatRequest::key,
        protocol::ConsumerGroupHeartbeatRequest::key,
        protocol::ShareGroupHeartbeatRequest::key,
        protocol::StreamsGroupHeartbeatRequest::key};
    return is_fetch(api_key) || std::ranges::count(keys, protocol::ApiKey(api_key)) > 0;
}

std::vector<trace::MessagePicture> flights(const trace::Timeline& timeline,
                                           const trace::Snapshot& now,
                                           Instant time,
                                           Duration length) {
    std::vector<trace::MessagePicture> out;
    const auto& events = timeline.events();
    const auto add = [&](std::size_t index, const auto& k, bool is_response) {
        if (is_routine(k.api_key) && !(is_fetch(k.api_key) && follows_news(events, index))) return;
        const trace::Event& event = events[index];
        const auto connection = now.connections->find(k.connection);
        if (connection == now.connections->end()) return;
        const auto& [id, from, to] = connection->second;
        const Instant sent = is_response ? event.time : event.time + (Duration() - length);
        out.push_back({.key = {k.connection, !is_response, std::int64_t(event.id.value())},
                       .from = is_response ? to : from,
                       .to = is_response ? from : to,
                       .sent = sent,
                       .due = sent + length,
                       .api_key = k.api_key,
                       .correlation = k.correlation,
                       .is_response = is_response,
                       .event = event.id});
    };
    const std::size_t end = timeline.count_at(time + length);
    const std::size_t most = end - std::min(end, events_max);
    for (std::size_t i = end; i > most && out.size() < flights_max; --i) {
        const trace::Event& event = events[i - 1];
        if (event.time + length < time) break;
        const std::uint16_t kind = event.kind.value();
        if (kind == kinds::RequestReceived::kind.number && event.time > time) {
            if (const auto k = trace::decode<kinds::RequestReceived>(event)) add(i - 1, *k, false);
        } else if (kind == kinds::RequestAnswered::kind.number && event.time <= time) {
            if (const auto k = trace::decode<kinds::RequestAnswered>(event)) add(i - 1, *k, true);
        }
    }
    return out;
}

std::vector<trace::MessagePicture> slowed_flights(const trace::Timeline& timeline,
                                                  const trace::Snapshot& now,
                                                  Instant time,
                                                  Duration length) {
    std::vector<trace::MessagePicture> out;
    std::set<std::tuple<NodeId, NodeId, std::int16_t, bool, std::int64_t>> seen;
    // Whole periods are read, so that every frame chooses the same messages.
    const std::size_t begin = timeline.count_at(time + (Duration() - length * 2));
    const std::size_t end = std::min(timeline.count_at(time + length), begin + events_max);
    for (std::size_t i = begin; i < end && out.size() < flights_max; ++i) {
        const trace::Event& event = timeline.events()[i];
        if (event.kind.value() != kinds::MessageSent::kind.number) continue;
        const auto k = trace::decode<kinds::MessageSent>(event);
        if (!k || k->due_ns < 0 || !can_travel(now, event.node, *k)) continue;
        const Instant due = Instant::from_nanoseconds(k->due_ns);
        if (due - event.time >= length) continue;
        const std::int64_t period = event.time.nanoseconds() / length.nanoseconds();
        if (!seen.emplace(event.node, k->to, k->api_key, k->is_response, period).second) continue;
        const Instant sent = k->is_response ? event.time : due + (Duration() - length);
        if (time < sent || time >= sent + length) continue;
        out.push_back({.key = {k->connection, k->is_from_opener, k->position},
                       .from = event.node,
                       .to = k->to,
                       .sent = sent,
                       .due = sent + length,
                       .api_key = k->api_key,
                       .correlation = k->correlation,
                       .is_response = k->is_response,
                       .event = event.id});
    }
    return out;
}

double progress(const trace::MessagePicture& message, Instant time) {
    if (!message.due) return 0;
    const auto whole = static_cast<double>((*message.due - message.sent).nanoseconds());
    if (whole <= 0) return 1;
    return std::clamp(static_cast<double>((time - message.sent).nanoseconds()) / whole, 0.0, 1.0);
}

}  // namespace glasslog::gui
