#include "sim/world/network/sim_network.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/protocol/api.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr Latency loopback{Duration::microseconds(5), Duration::microseconds(20)};

bool matches(NodeId pattern, NodeId node) {
    return pattern == no_node || pattern == node;
}

bool is_between(const Packet& packet, NodeId a, NodeId b) {
    return (matches(a, packet.from) && matches(b, packet.to)) ||
           (matches(b, packet.from) && matches(a, packet.to));
}

template <typename F>
NodeId first_node(const F& fault) {
    if constexpr (std::is_same_v<F, WrongHost>) {
        return fault.from;
    } else {
        return fault.node;
    }
}

bool is_candidate(const HoldMessage& wanted, const Packet& message) {
    if (!matches(wanted.from, message.from) || !matches(wanted.to, message.to)) return false;
    if (message.tag.is_response != (wanted.sort == MessageSort::response)) return false;
    if (wanted.api < HoldMessage::first_named) return true;
    const auto row = static_cast<std::size_t>(wanted.api - HoldMessage::first_named);
    return protocol::apis()[row].key == protocol::ApiKey{message.tag.api_key};
}

// What a fault that needs no knowledge of the network does to a packet.
Verdict plain_verdict(const Fault& fault, const Packet& packet) {
    return std::visit(overloaded{[&](const Cut& f) -> Verdict {
                                     if (!is_between(packet, f.a, f.b)) return Pass{};
                                     return Drop{};
                                 },
                                 [&](const CutOneWay& f) -> Verdict {
                                     if (!matches(f.from, packet.from) || !matches(f.to, packet.to))
                                         return Pass{};
                                     return Drop{};
                                 },
                                 [&](const Clog& f) -> Verdict {
                                     if (!is_between(packet, f.a, f.b)) return Pass{};
                                     return Deliver{Duration::max()};
                                 },
                                 [&](const StallConnections& f) -> Verdict {
                                     const bool is_old = packet.connection > 0 &&
                                                         packet.connection <= f.last_connection;
                                     if (!is_old || !is_between(packet, f.a, f.b)) return Pass{};
                                     return Deliver{Duration::max()};
                                 },
                                 [&](const SlowLink& f) -> Verdict {
                                     if (!is_between(packet, f.a, f.b)) return Pass{};
                                     return Deliver{f.extra};
                                 },
                                 [&](const HangConnects& f) -> Verdict {
                                     if (packet.kind != PacketKind::connect || packet.to != f.node)
                                         return Pass{};
                                     return Drop{};
                                 },
                                 [](const auto&) -> Verdict { return Pass{}; }},
                      fault);
}

}  // namespace

SimNetwork::SimNetwork(Engine& engine, const NetworkConfig& config)
    : engine_(engine), config_(config) {}

SimNetwork::~SimNetwork() = default;

void SimNetwork::add_node(NodeId node, const NodeConfig& config) {
    machines_.push_back(
        {.name = config.name, .role = config.role, .controller_port = config.controller_port});
    CHECK(static_cast<std::size_t>(node.value()) == machines_.size());
}

void SimNetwork::set_alias(const std::string& host, std::vector<NodeId> nodes) {
    CHECK(!nodes.empty(), "{}", host);
    aliases_[host] = std::move(nodes);
}

std::optional<NodeId> SimNetwork::find_host(std::string_view host, NodeId asking) const {
    if (host == "localhost" || host == "127.0.0.1" || host == "::1" || host == "0.0.0.0" ||
        host.empty()) {
        return asking;
    }
    for (std::size_t i = 0; i < machines_.size(); ++i) {
        if (machines_[i].name == host) return NodeId(static_cast<std::int32_t>(i) + 1);
    }
    return std::nullopt;
}

// --- packets ------------------------------------------------------------------------------------

// Calls all filters and faults: a loss overrides a hold, a hold overrides the sum of the delays. A
// fault that is overridden has no effect.
SimNetwork::Fate SimNetwork::fate_of(const Packet& packet) {
    const Machine& to = machines_[static_cast<std::size_t>(packet.to.value()) - 1];
    if (!to.is_on) return {.is_lost = true, .reason = "no power"};
    if (packet.from == packet.to) return {};
    Fate fate;
    const auto add = [&fate](const Verdict& verdict) {
        fate.is_lost = fate.is_lost || std::holds_alternative<Drop>(verdict);
        const auto* const deliver = std::get_if<Deliver>(&verdict);
        if (deliver == nullptr) return;
        if (deliver->delay == Duration::max()) {
            fate.is_held = true;
        } else {
            fate.delay = fate.delay + deliver->delay;
        }
    };
    for (LinkFilter* filter : filters_)
        add(filter->filter(packet));
    for (const ActiveFault* fault : faults_)
        add(verdict_of(*fault, packet));
    fate.is_held = fate.is_held && !fate.is_lost;
    if (fate.is_lost) fate.reason = "cut";
    for (ActiveFault* fault : faults_) {
        const Verdict verdict = verdict_of(*fault, packet);
        const auto* const deliver = std::get_if<Deliver>(&verdict);
        const bool is_hold = deliver != nullptr && deliver->delay == Duration::max();
        const bool is_delay = deliver != nullptr && !is_hold && deliver->delay > Duration{};
        const bool has_effect = std::holds_alternative<Drop>(verdict) ||
                                (is_hold && fate.is_held) ||
                                (is_delay && !fate.is_held && !fate.is_lost);
        fault->effects += has_effect ? 1 : 0;
        const bool is_on_the_way = std::holds_alternative<StallConnections>(fault->fault) ||
                                   std::holds_alternative<HoldMessage>(fault->fault);
        if (has_effect && is_on_the_way) fate.is_in_transit = true;
    }
    return fate;
}

Verdict SimNetwork::verdict_of(const ActiveFault& fault, const Packet& packet) const {
    if (const auto* const cut = std::get_if<CutOff>(&fault.fault))
        return is_cut_off(*cut, packet) ? Verdict(Drop{}) : Pass{};
    if (!std::holds_alternative<HoldMessage>(fault.fault))
        return plain_verdict(fault.fault, packet);
    const std::optional<Packet>& chosen = holds_.at(fault.id).chosen;
    const bool is_chosen = chosen && packet.connection == chosen->connection &&
                           packet.is_from_opener == chosen->is_from_opener &&
                           packet.position == chosen->position;
    return is_chosen ? Verdict(Deliver{Duration::max()}) : Pass{};
}

bool SimNetwork::is_cut_off(const CutOff& cut, const Packet& packet) const {
    const bool is_outbound = packet.from == cut.node;
    if (!is_outbound && packet.to != cut.node) return false;
    if (cut.direction == (is_outbound ? CutDirection::inbound : CutDirection::outbound))
        return false;
    const NodeId other = is_outbound ? packet.to : packet.from;
    const Machine& peer = machines_[static_cast<std::size_t>(other.value()) - 1];
    if (!trace::is_server(peer.role)) return cut.peers == PeerRole::clients;
    const bool is_controller = peer.role != trace::NodeRole::broker ||
                               (peer.controller_port != 0 && peer.controller_port == packet.port);
    return cut.peers == (is_controller ? PeerRole::controllers : PeerRole::brokers);
}

// Called once for each message that a node writes.
void SimNetwork::choose_held(const Packet& message) {
    if (message.from == message.to) return;
    for (ActiveFault* fault : faults_) {
        const auto* const wanted = std::get_if<HoldMessage>(&fault->fault);
        if (wanted == nullptr || !is_candidate(*wanted, message)) continue;
        Hold& hold = holds_.at(fault->id);
        const bool is_first_of_kind = hold.api_keys.insert(message.tag.api_key).second;
        if (wanted->api == HoldMessage::first_of_kind && !is_first_of_kind) continue;
        if (++fault->counted == wanted->number) hold.chosen = message;
    }
}

// Sends held packets again at once, in the order of the connections.
void SimNetwork::retry_held() {
    for (const auto& joint : joints_) {
        if (joint == nullptr) continue;
        for (std::size_t side = 0; side < 2; ++side) {
            Pipe& pipe = joint->pipes[side];
            bool any = false;
            for (Chunk& chunk : pipe.flying) {
                any = any || chunk.is_held;
                chunk.is_lost = chunk.is_lost || chunk.is_held;
                chunk.is_held = false;
            }
            if (any && !pipe.is_arrival_planned) plan_arrival(*joint, side, engine_.now());
        }
    }
    for (auto& [id, attempt] : attempts_) {
        if (!std::exchange(attempt.is_held, false)) continue;
        engine_.plan(engine_.now(), attempt.lane, Owner{}, [this, id] { try_connect(id); });
    }
}

Duration SimNetwork::latency_of(NodeId from, NodeId to, const runtime::MessageTag& tag) {
    const auto link = static_cast<std::uint64_t>(from.value()) << 32 |
                      static_cast<std::uint64_t>(static_cast<std::uint32_t>(to.value()));
    const auto kind = static_cast<std::uint64_t>(static_cast<std::uint16_t>(tag.api_key)) << 1 |
                      (tag.is_response ? 1U : 0U);
    const std::uint64_t key = StableHash().add("latency").add(link).add(kind).value();
    const std::uint64_t draw = engine_.random().next(key);
    return (from == to ? loopback : config_.latency).sample(draw);
}

Instant SimNetwork::departure(NodeId from, NodeId to, std::size_t bytes) {
    std::uint64_t rate = config_.bytes_per_second;
    for (ActiveFault* fault : faults_) {
        const auto* throttle = std::get_if<Throttle>(&fault->fault);
        if (throttle == nullptr || throttle->bytes_per_second >= rate) continue;
        Packet packet;
        packet.from = from;
        packet.to = to;
        if (!is_between(packet, throttle->a, throttle->b)) continue;
        rate = throttle->bytes_per_second;
        ++fault->effects;
    }
    CHECK(rate > 0);
    Link& link = links_[{from, to}];
    constexpr std::uint64_t second = 1'000'000'000;
    const std::uint64_t whole = bytes / rate * second;
    const std::uint64_t time = whole + bytes % rate * second / rate;
    link.free_at = std::max(link.free_at, engine_.now()) +
                   Duration::nanoseconds(static_cast<std::int64_t>(time));
    return link.free_at;
}

void SimNetwork::add_filter(LinkFilter& filter) {
    filters_.push_back(&filter);
}

void SimNetwork::remove_filter(LinkFilter& filter) {
    std::erase(filters_, &filter);
    retry_held();
}

// --- faults -------------------------------------------------------------------------------------

template <typename F>
ActiveFault* SimNetwork::find_fault(NodeId node) {
    for (ActiveFault* fault : faults_) {
        const auto* found = std::get_if<F>(&fault->fault);
        if (found != nullptr && first_node(*found) == node) return fault;
    }
    return nullptr;
}

ActiveFault* SimNetwork::find_refusal(NodeId node) {
    return find_fault<RefuseConnects>(node);
}

// The node that the host name of `node` leads to.
NodeId SimNetwork::misdirected(NodeId node) {
    ActiveFault* const wrong = find_fault<WrongHost>(node);
    if (wrong == nullptr) return node;
    ++wrong->effects;
    return std::get<WrongHost>(wrong->fault).to;
}

// The most severe effect of the faults on this direction.
trace::LinkState SimNetwork::state_of(NodeId from, NodeId to) const {
    Packet packet;
    packet.from = from;
    packet.to = to;
    bool is_clogged = false;
    bool is_slow = false;
    for (const ActiveFault* fault : faults_) {
        const Verdict verdict = verdict_of(*fault, packet);
        if (std::holds_alternative<Drop>(verdict)) return trace::LinkState::cut;
        const auto* const deliver = std::get_if<Deliver>(&verdict);
        const auto* const throttle = std::get_if<Throttle>(&fault->fault);
        is_clogged = is_clogged || (deliver != nullptr && deliver->delay == Duration::max());
        is_slow = is_slow || deliver != nullptr ||
                  (throttle != nullptr && is_between(packet, throttle->a, throttle->b));
    }
    if (is_clogged) return trace::LinkState::clogged;
    return is_slow ? trace::LinkState::slow : trace::LinkState::up;
}

void SimNetwork::emit_link(NodeId from, NodeId to) {
    for (std::size_t a = 1; a <= machines_.size(); ++a) {
        for (std::size_t b = 1; b <= machines_.size(); ++b) {
            const NodeId source(static_cast<std::int32_t>(a));
            const NodeId target(static_cast<std::int32_t>(b));
            if (a == b || !matches(from, source) || !matches(to, target)) continue;
            engine_.emit(no_node,
                         trace::kinds::LinkChanged{source, target, state_of(source, target)});
        }
    }
}

// Emits the current state of each link that a fault affects.
void SimNetwork::emit_links(const Fault& fault) {
    const auto both = [&](NodeId a, NodeId b) {
        emit_link(a, b);
        if (a != b) emit_link(b, a);
    };
    std::visit(overloaded{[&](const Cut& f) { both(f.a, f.b); },
                          [&](const CutOneWay& f) { emit_link(f.from, f.to); },
                          [&](const CutOff& f) { both(f.node, no_node); },
                          [&](const Clog& f) { both(f.a, f.b); },
                          [&](const SlowLink& f) { both(f.a, f.b); },
                          [&](const Throttle& f) { both(f.a, f.b); },
                          [](const auto&) {}},
               fault);
}

void SimNetwork::inject(ActiveFault& fault) {
    if (const auto* reset = std::get_if<Reset>(&fault.fault)) {
        reset_all(reset->a, reset->b, fault);
        return;
    }
    if (const auto* half = std::get_if<HalfOpen>(&fault.fault)) {
        forget_all(half->silent, half->other, fault);
        return;
    }
    if (auto* const stall = std::get_if<StallConnections>(&fault.fault))
        stall->last_connection = std::ssize(joints_);
    if (std::holds_alternative<HoldMessage>(fault.fault)) holds_.try_emplace(fault.id);
    faults_.push_back(&fault);
    emit_links(fault.fault);
}

void SimNetwork::heal(ActiveFault& fault) {
    std::erase(faults_, &fault);
    holds_.erase(fault.id);
    emit_links(fault.fault);
    retry_held();
}

void SimNetwork::reset_all(NodeId a, NodeId b, ActiveFault& fault) {
    for (const auto& joint : joints_) {
        if (joint == nullptr) continue;
        Packet packet;
        packet.from = joint->sides[0].owner.node;
        packet.to = joint->sides[1].owner.node;
        if (!is_between(packet, a, b)) continue;
        if (joint->sides[0].state != SideState::open && joint->sides[1].state != SideState::open)
            continue;
        ++fault.effects;
        fail(*joint, 0, IoCode::reset, "reset");
        fail(*joint, 1, IoCode::reset, "reset");
    }
}

void SimNetwork::forget_all(NodeId silent, NodeId other, ActiveFault& fault) {
    for (const auto& joint : joints_) {
        if (joint == nullptr) continue;
        for (std::size_t side = 0; side < 2; ++side) {
            if (!matches(silent, joint->sides[side].owner.node)) continue;
            if (!matches(other, joint->sides[1 - side].owner.node)) continue;
            if (joint->sides[side].state != SideState::open) continue;
            ++fault.effects;
            fail(*joint, side, IoCode::reset, "reset");
            joint->sides[side].state = SideState::mute;
        }
    }
}

// --- machines -----------------------------------------------------------------------------------

void SimNetwork::process_died(NodeId node) {
    for (auto entry = listeners_.begin(); entry != listeners_.end();) {
        if (entry->second.owner.node != node) {
            ++entry;
            continue;
        }
        engine_.after_event([gone = std::move(entry->second.accepting)] {});
        entry = listeners_.erase(entry);
    }
    for (auto entry = attempts_.begin(); entry != attempts_.end();) {
        if (entry->second.owner.node != node) {
            ++entry;
            continue;
        }
        engine_.after_event([gone = std::move(entry->second.done)] {});
        entry = attempts_.erase(entry);
    }
    for (const auto& joint : joints_) {
        if (joint == nullptr) continue;
        for (std::size_t side = 0; side < 2; ++side) {
            Side& mine = joint->sides[side];
            const bool is_mine = mine.owner.node == node;
            if (!is_mine || mine.state == SideState::forgotten || mine.state == SideState::mute)
                continue;
            if (mine.state != SideState::open) continue;
            // The machine still sends what the process had written. Unread bytes cause a reset.
            if (joint->pipes[1 - side].received.empty()) {
                end_in_order(*joint, side);
            } else {
                fail(*joint, side, IoCode::reset, "crash");
                reset_peer(*joint, side);
            }
        }
    }
}

void SimNetwork::machine_died(NodeId node) {
    machines_[static_cast<std::size_t>(node.value()) - 1].is_on = false;
    for (const auto& joint : joints_) {
        if (joint == nullptr) continue;
        for (std::size_t side = 0; side < 2; ++side) {
            if (joint->sides[side].owner.node != node) continue;
            if (joint->sides[side].state == SideState::forgotten) continue;
            fail(*joint, side, IoCode::reset, "crash");
        }
    }
    process_died(node);
}

void SimNetwork::switch_on(NodeId node) {
    machines_[static_cast<std::size_t>(node.value()) - 1].is_on = true;
}

}  // namespace glasslog::sim
