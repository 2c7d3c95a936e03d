#include "gui/model/space_time/traffic.hpp"

#include "core/protocol/api_list.hpp"
#include "core/timeline/fold/fold.hpp"
#include "core/zookeeper/wire/types.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

// Brokers and voters send the same Fetch request, and one node can be both.
constexpr std::string_view quorum_client_prefix = "raft-client-";

bool is_routine_api(std::int16_t api_key) {
    constexpr protocol::ApiKey periodic[] = {protocol::FetchRequest::key,
                                             protocol::ShareFetchRequest::key,
                                             protocol::ApiVersionsRequest::key,
                                             protocol::HeartbeatRequest::key,
                                             protocol::BrokerHeartbeatRequest::key,
                                             protocol::ConsumerGroupHeartbeatRequest::key,
                                             protocol::ShareGroupHeartbeatRequest::key,
                                             protocol::StreamsGroupHeartbeatRequest::key};
    return api_key == zookeeper::api_key_base + int(zookeeper::OpCode::ping) ||
           std::ranges::count(periodic, protocol::ApiKey(api_key)) > 0;
}

template <typename Kind>
trace::MessageKey message_key_of(const Kind& k) {
    return {k.connection, k.is_from_opener, k.position};
}

}  // namespace

bool Passage::is_fetch() const {
    const auto api = protocol::ApiKey(api_key);
    return api == protocol::FetchRequest::key || api == protocol::FetchSnapshotRequest::key;
}

const Passage* Traffic::note(const trace::Event& event) {
    switch (event.kind.value()) {
        case kinds::MessageSent::kind.number:
            note_sent(event);
            break;
        case kinds::MessageDelivered::kind.number:
            if (const auto k = trace::decode<kinds::MessageDelivered>(event))
                return note_end(event, message_key_of(*k), Fate::delivered);
            break;
        case kinds::MessageDropped::kind.number:
            if (const auto k = trace::decode<kinds::MessageDropped>(event))
                note_end(event, message_key_of(*k), Fate::lost);
            break;
        case kinds::RequestReceived::kind.number:
            return note_request(event);
        case kinds::RequestAnswered::kind.number:
            return note_response(event);
        case kinds::ConnectionOpened::kind.number:
        case kinds::ConnectionClosed::kind.number:
        case kinds::ClientNamed::kind.number:
            note_connection(event);
            break;
        case kinds::QuorumRoleChanged::kind.number:
        case kinds::QuorumVoteAnswered::kind.number:
            note_election(event);
            break;
        // A fetch response that has one of these effects is not routine.
        case kinds::BatchAppended::kind.number:
        case kinds::LogTruncated::kind.number:
        case kinds::RecordConsumed::kind.number:
            if (const Recent& node = recent_[event.node]; event.cause != trace::no_event &&
                                                          event.cause == node.delivery &&
                                                          passages_[node.delivered].is_response)
                make_notable(node.delivered);
            break;
        default:
            break;
    }
    return nullptr;
}

Traffic::Order Traffic::sent_between(Order order, Instant begin, Instant end) const {
    const auto sent = [this](std::uint32_t position) { return passages_[position].sent; };
    const auto first = std::ranges::lower_bound(order, begin, {}, sent);
    return {first, std::ranges::lower_bound(first, order.end(), end, {}, sent)};
}

const Passage* Traffic::find(const trace::Event& event) const {
    const Instant next = event.time + Duration::nanoseconds(1);
    for (const std::uint32_t position : sent_between(all_, event.time, next)) {
        if (passages_[position].event == event.id) return &passages_[position];
    }
    return nullptr;
}

std::uint32_t Traffic::add(Passage passage, std::int64_t connection) {
    Recent& sender = recent_[passage.from];
    if (passage.is_response) passage.error = std::exchange(sender.error, 0);
    if (protocol::ApiKey(passage.api_key) == protocol::VoteRequest::key) {
        passage.ballot =
            passage.is_response ? std::exchange(sender.answered, Ballot::none) : sender.asked;
        passage.is_granted = passage.is_response && sender.is_granted;
    }
    passage.is_of_quorum = quorum_connections_.contains(connection);
    // Voters look for their first leader with fetches that fail, many times in a second.
    const bool has_failed = passage.error != 0 && !passage.is_of_quorum;
    passage.is_routine = is_routine_api(passage.api_key) && !has_failed;
    const auto position = std::uint32_t(passages_.size());
    passages_.push_back(passage);
    all_.push_back(position);
    if (!passage.is_routine) notable_.push_back(position);
    return position;
}

void Traffic::make_notable(std::uint32_t position) {
    if (!std::exchange(passages_[position].is_routine, false)) return;
    notable_.insert(std::ranges::upper_bound(notable_, position), position);
}

void Traffic::note_sent(const trace::Event& event) {
    const auto k = trace::decode<kinds::MessageSent>(event);
    if (!k) return;
    has_both_ends_ = true;
    const Passage passage{.sent = event.time,
                          .ended = std::max(event.time, Instant::from_nanoseconds(k->due_ns)),
                          .event = event.id,
                          .from = event.node,
                          .to = k->to,
                          .api_key = k->api_key,
                          .is_response = k->is_response};
    travelling_[message_key_of(*k)] = add(passage, k->connection);
}

const Passage* Traffic::note_end(const trace::Event& event,
                                 const trace::MessageKey& key,
                                 Fate fate) {
    const auto found = travelling_.extract(key);
    if (found.empty()) return nullptr;
    Passage& passage = passages_[found.mapped()];
    passage.ended = std::max(passage.sent, event.time);
    passage.fate = fate;
    if (fate == Fate::lost) {
        make_notable(found.mapped());
    } else {
        Recent& receiver = recent_[passage.to];
        receiver.delivery = event.id;
        receiver.delivered = found.mapped();
    }
    return &passage;
}

const Passage* Traffic::note_request(const trace::Event& event) {
    if (has_both_ends_) return nullptr;
    const auto k = trace::decode<kinds::RequestReceived>(event);
    return k ? add_instant(event, k->connection, {.api_key = k->api_key}) : nullptr;
}

const Passage* Traffic::note_response(const trace::Event& event) {
    const auto k = trace::decode<kinds::RequestAnswered>(event);
    if (!k) return nullptr;
    recent_[event.node].error = k->error;
    if (has_both_ends_) return nullptr;
    return add_instant(event, k->connection, {.api_key = k->api_key, .is_response = true});
}

// Adds a message of a real network, which only the server reports.
const Passage* Traffic::add_instant(const trace::Event& event,
                                    std::int64_t connection,
                                    Passage passage) {
    const auto found = connections_.connections->find(connection);
    if (found == connections_.connections->end() || found->second.from == no_node) return nullptr;
    passage.sent = passage.ended = event.time;
    passage.event = event.id;
    passage.from = passage.is_response ? event.node : found->second.from;
    passage.to = passage.is_response ? found->second.from : event.node;
    passage.fate = Fate::delivered;
    return &passages_[add(passage, connection)];
}

void Traffic::note_connection(const trace::Event& event) {
    if (!has_both_ends_) trace::apply(connections_, event);
    if (const auto closed = trace::decode<kinds::ConnectionClosed>(event))
        quorum_connections_.erase(closed->connection);
    const auto named = trace::decode<kinds::ClientNamed>(event);
    if (named && named->name.starts_with(quorum_client_prefix))
        quorum_connections_.insert(named->connection);
}

void Traffic::note_election(const trace::Event& event) {
    Recent& node = recent_[event.node];
    if (const auto k = trace::decode<kinds::QuorumRoleChanged>(event)) {
        if (k->role == trace::QuorumRole::prospective) node.asked = Ballot::pre_vote;
        if (k->role == trace::QuorumRole::candidate) node.asked = Ballot::vote;
    }
    if (const auto k = trace::decode<kinds::QuorumVoteAnswered>(event)) {
        node.answered = k->is_pre_vote ? Ballot::pre_vote : Ballot::vote;
        node.is_granted = k->is_granted;
    }
}

}  // namespace glasslog::gui
