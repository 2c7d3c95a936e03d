#include "gui/stage/pace/plan/chatter.hpp"

#include "core/protocol/api_list.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

constexpr Duration message_flight_length = Duration::milliseconds(900);

// A link waits this long for a response, and before it shows the same request again. The pause
// lets rare requests, such as heartbeats, take their turn between the fetches.
constexpr Duration link_pause = Duration::milliseconds(1'500);

constexpr std::size_t busy_links_max = 6;
constexpr std::size_t messages_under_way_max = 512;
constexpr std::size_t chatting_links_max = 1'024;

// These requests explain an election, so they do not wait for a pause.
constexpr bool is_about_election(std::int16_t api_key) {
    const auto api = protocol::ApiKey(api_key);
    return api == protocol::VoteRequest::key || api == protocol::BeginQuorumEpochRequest::key ||
           api == protocol::EndQuorumEpochRequest::key;
}

template <typename Kind>
trace::MessageKey message_key_in(const Kind& k) {
    return {k.connection, k.is_from_opener, k.position};
}

}  // namespace

void Chatter::see(const trace::Event& event, const Facts& facts) {
    if (const auto sent = trace::decode<kinds::MessageSent>(event)) {
        if (!facts.is_visible(event.node) || !facts.is_visible(sent->to)) return;
        if (event.node == sent->to) return;
        if (under_way_.size() == messages_under_way_max) under_way_.erase(under_way_.begin());
        under_way_[message_key_in(*sent)] = {event.node, *sent};
    } else if (const auto delivered = trace::decode<kinds::MessageDelivered>(event)) {
        end(message_key_in(*delivered), false);
    } else if (const auto dropped = trace::decode<kinds::MessageDropped>(event)) {
        end(message_key_in(*dropped), true);
    }
}

void Chatter::clear() {
    under_way_.clear();
    links_.clear();
}

bool Chatter::has_room_for(const Link& link, std::int16_t api_key) const {
    const ScreenTime earliest = schedule_.earliest();
    if (is_about_election(api_key)) return link.free <= earliest + message_flight_length * 2;
    const bool needs_pause = link.awaited || link.api_key == api_key;
    if (link.free + (needs_pause ? link_pause : Duration()) > earliest) return false;
    const auto is_busy = [earliest](const auto& entry) { return entry.second.free > earliest; };
    return std::size_t(std::ranges::count_if(links_, is_busy)) < busy_links_max;
}

void Chatter::end(const trace::MessageKey& key, bool is_dropped) {
    const auto entry = under_way_.extract(key);
    if (entry.empty()) return;
    const auto& [from, sent] = entry.mapped();
    if (links_.size() == chatting_links_max) links_.clear();
    Link& link = links_[{std::min(from, sent.to), std::max(from, sent.to)}];
    const std::pair exchange(sent.connection, sent.correlation);
    if (sent.is_response ? link.awaited != exchange : !has_room_for(link, sent.api_key)) return;

    const ScreenTime start = std::max(schedule_.earliest(), link.free);
    link.free = start + message_flight_length;
    link.api_key = sent.api_key;
    link.awaited = sent.is_response || is_dropped ? std::nullopt : std::optional(exchange);
    const Flight flight{.kind = sent.is_response ? FlightKind::response : FlightKind::request,
                        .from = from,
                        .to = sent.to,
                        .api_key = sent.api_key,
                        .is_dropped = is_dropped};
    schedule_.add(start, Launch{flight, start, link.free});
}

}  // namespace glasslog::gui::pace
