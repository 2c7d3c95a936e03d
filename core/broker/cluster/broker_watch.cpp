#include "core/broker/cluster/broker_watch.hpp"

#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::broker {

namespace {

constexpr Duration between_connections = Duration::milliseconds(25);
constexpr int refusals_min = 2;

// A killed process closes its connections one by one, and can accept others until it has closed its
// listener.
constexpr int connections_after_close = 40;
constexpr int connections_after_change = 4;

}  // namespace

BrokerWatch::BrokerWatch(const runtime::Runtime& runtime, metadata::Service& service)
    : runtime_(runtime), service_(service) {}

void BrokerWatch::beat(std::uint64_t connection, NodeId id, BrokerEpoch epoch) {
    checks_.erase(id);
    if (watched_.size() >= watched_count_max && !watched_.contains(connection)) return;
    watched_[connection] = {id, epoch};
}

void BrokerWatch::closed(std::uint64_t connection) {
    const auto at = watched_.find(connection);
    if (at == watched_.end()) return;
    const Incarnation broker = at->second;
    watched_.erase(at);
    if (!service_.is_active()) return;
    service_.ask(
        metadata::FenceBroker{broker.id, broker.epoch, metadata::FenceBroker::Sign::disconnected},
        [](const metadata::Response&) {});
    check(broker, connections_after_close);
}

void BrokerWatch::controller_changed() {
    const bool was_active = std::exchange(is_active_, service_.is_active());
    if (!is_active_) checks_.clear();
    if (!is_active_ || was_active) return;
    const metadata::ImagePtr image = service_.image();
    image->brokers.for_each([this](NodeId id, const metadata::BrokerPtr& broker) {
        if (!broker->is_fenced) check({id, broker->epoch}, connections_after_change);
    });
}

void BrokerWatch::check(const Incarnation& broker, int connections_max) {
    checks_[broker.id] = Check{.epoch = broker.epoch, .left = connections_max, .next = {}};
    connect(broker.id);
}

void BrokerWatch::connect(NodeId id) {
    using Connected = Expected<std::unique_ptr<runtime::Connection>, IoError>;
    Check& check = checks_.at(id);
    const metadata::Broker* known = service_.image()->find_broker(id);
    const bool is_same = known != nullptr && known->epoch == check.epoch && !known->is_fenced;
    if (!is_same || known->endpoints.empty() || check.left == 0) {
        checks_.erase(id);
        return;
    }
    // A running broker can have a listener that refuses this node, such as localhost in a
    // container.
    const std::size_t turn = static_cast<std::size_t>(check.refusals) % known->endpoints.size();
    if (turn == 0) --check.left;
    check.refusals_needed = std::max(refusals_min, static_cast<int>(known->endpoints.size()));
    const metadata::ListenerEndpoint& listener = known->endpoints[turn];
    runtime_.transport.connect(
        {listener.host, listener.port},
        gate_.wrap([this, id, epoch = check.epoch](const Connected& connection) {
            connected(id, epoch, !connection && connection.error().code == IoCode::refused);
        }));
}

void BrokerWatch::connected(NodeId id, BrokerEpoch epoch, bool is_refused) {
    const auto at = checks_.find(id);
    if (at == checks_.end() || at->second.epoch != epoch) return;
    Check& check = at->second;
    check.refusals = is_refused ? check.refusals + 1 : 0;
    if (check.refusals < check.refusals_needed) {
        check.next = runtime_.executor.at(runtime_.clock.now() + between_connections,
                                          gate_.wrap([this, id] { connect(id); }));
        return;
    }
    checks_.erase(at);
    fence({id, epoch});
}

void BrokerWatch::fence(const Incarnation& broker) {
    trace::log(runtime_.trace,
               trace::LogLevel::info,
               "broker",
               fmt::format("fencing broker {}, which has probably stopped: its listener refuses "
                           "connections",
                           broker.id));
    service_.ask(metadata::FenceBroker{broker.id, broker.epoch}, [](const metadata::Response&) {});
}

}  // namespace glasslog::broker
