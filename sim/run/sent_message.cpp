#include "sim/run/sent_message.hpp"

#include "sim/run/run.hpp"

#include <map>
#include <tuple>
#include <utility>

namespace glasslog::sim {
namespace {

using MessageKey = std::tuple<std::int64_t, bool, std::int64_t>;

MessageKey message_key(const auto& message) {
    return {message.connection, message.is_from_opener, message.position};
}

}  // namespace

std::optional<SentMessage> find_sent_message(const Scenario& scenario,
                                             std::uint64_t seed,
                                             trace::EventId id) {
    // Kept until delivery, because a retransmission is another message_sent event.
    std::map<MessageKey, Bytes> undelivered;
    std::optional<SentMessage> found;
    RunOptions options;
    options.last_event = id;
    options.observe = [&](const trace::Event& event) {
        const bool is_delivery = event.kind.value() == trace::kinds::MessageDelivered::kind.number;
        if (!is_delivery && event.id != id) return;
        trace::decode(event).match(
            [&](const trace::kinds::MessageDelivered& e) { undelivered.erase(message_key(e)); },
            [&](const trace::kinds::MessageSent& e) {
                found = SentMessage{e, undelivered[message_key(e)]};
            });
    };
    Run run(scenario, seed, std::move(options));
    run.world().tap([&](const Packet& message, const Bytes& bytes) {
        undelivered.emplace(message_key(message), bytes);
    });
    run.finish();
    return found;
}

}  // namespace glasslog::sim
