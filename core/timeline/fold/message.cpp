// Messages in flight, dropped messages, and links that are not up.

#include "core/timeline/fold/rule.hpp"

#include <array>

namespace glasslog::trace {
namespace {

template <typename Kind>
MessageKey key_of(const Kind& k) {
    return {k.connection, k.is_from_opener, k.position};
}

std::optional<Instant> due_at(std::int64_t due_ns) {
    if (due_ns < 0) return std::nullopt;
    return Instant::from_nanoseconds(due_ns);
}

void message_sent(const Step& step, const kinds::MessageSent& k) {
    if (step.snapshot.in_flight->size() >= in_flight_max) {
        ++step.snapshot.overflow_count;
        return;
    }
    step.snapshot.in_flight.edit()[key_of(k)] = {.key = key_of(k),
                                                 .from = step.event.node,
                                                 .to = k.to,
                                                 .sent = step.event.time,
                                                 .due = due_at(k.due_ns),
                                                 .is_held = false,
                                                 .api_key = k.api_key,
                                                 .api_version = k.api_version,
                                                 .correlation = k.correlation,
                                                 .is_response = k.is_response,
                                                 .bytes = k.bytes,
                                                 .event = step.event.id,
                                                 .dropped = std::nullopt,
                                                 .drop_reason = {}};
}

void message_due_moved(const Step& step, const kinds::MessageDueMoved& k) {
    auto& messages = step.snapshot.in_flight.edit();
    const auto found = messages.find(key_of(k));
    if (found == messages.end()) return;
    found->second.due = due_at(k.due_ns);
    found->second.is_held = k.due_ns < 0;
}

void message_delivered(const Step& step, const kinds::MessageDelivered& k) {
    step.snapshot.in_flight.edit().erase(key_of(k));
}

void message_dropped(const Step& step, const kinds::MessageDropped& k) {
    auto& messages = step.snapshot.in_flight.edit();
    const auto found = messages.find(key_of(k));
    if (found == messages.end()) return;
    const Instant now = step.event.time;
    auto& dropped = step.snapshot.dropped.edit();
    dropped.push_back(std::move(found->second));
    dropped.back().dropped = now;
    dropped.back().drop_reason = k.reason;
    messages.erase(found);
    while (dropped.size() > dropped_max || *dropped.front().dropped + dropped_shown < now)
        dropped.pop_front();
}

void link_changed(const Step& step, const kinds::LinkChanged& k) {
    auto& links = step.snapshot.links.edit();
    std::erase_if(links,
                  [&](const LinkPicture& link) { return link.from == k.from && link.to == k.to; });
    if (k.state != LinkState::up) links.push_back({k.from, k.to, k.state, step.event.id});
}

}  // namespace

std::span<const Rule> message_rules() {
    static constexpr std::array rules{rule<message_sent>,
                                      rule<message_due_moved>,
                                      rule<message_delivered>,
                                      rule<message_dropped>,
                                      rule<link_changed>};
    return rules;
}

}  // namespace glasslog::trace
