// The clients of a real cluster: their cards, and what they have read.

#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/trace/kinds/stage.hpp"
#include "gui/window/live/interpreter.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr std::size_t client_cards_max = 100;
constexpr std::size_t tracked_requests_max = 10'000;

// A command such as kcat ends within milliseconds, and the class needs time to see its card.
constexpr Duration producer_farewell = Duration::seconds(15);
constexpr Duration consumer_farewell = Duration::seconds(5);

// A Fetch without records waits longer than this. A busy broker can be slower even with records, so
// an answer is also prompt if it takes only a part of the usual wait of its connection.
constexpr Duration prompt_answer_max = Duration::milliseconds(10);

}  // namespace

void Interpreter::see_network(const trace::Event& event, const trace::AnyKind& kind) {
    if (const auto* const named = kind.as<kinds::ClientNamed>()) {
        connections_[named->connection].node = event.node;
        connections_[named->connection].client = named->name;
    } else if (const auto* const closed = kind.as<kinds::ConnectionClosed>()) {
        connections_.erase(closed->connection);
    } else if (const auto* const answer = kind.as<kinds::RequestAnswered>()) {
        see_answer(event, *answer);
    } else if (const auto* const request = kind.as<kinds::RequestReceived>()) {
        Server& server = servers_.at(event.node);
        server.has_feed = server.is_up;
        const auto api = protocol::ApiKey(request->api_key);
        if (api != protocol::ProduceRequest::key && api != protocol::FetchRequest::key) return;
        connections_[request->connection].node = event.node;
        requests_.emplace(event.id, Request{request->connection, event.time});
    }
    // A request with acks=0 gets no response, and a window that is behind misses events.
    if (requests_.size() > tracked_requests_max)
        std::erase_if(requests_, [&](const auto& entry) { return entry.second.time < event.time; });
    if (connections_.size() > tracked_requests_max) connections_.erase(connections_.begin());
}

void Interpreter::see_answer(const trace::Event& event, const kinds::RequestAnswered& answer) {
    const auto request = requests_.extract(event.second_cause);
    const auto connection = connections_.find(answer.connection);
    if (!request || connection == connections_.end()) return;
    if (protocol::ApiKey(answer.api_key) == protocol::FetchRequest::key)
        return see_fetch(event, request.mapped());
    const auto card = cards_.find(connection->second.client);
    if (card == cards_.end()) return;
    for (const kinds::ProduceAcked& batch : request.mapped().batches)
        emit(card->second.node, batch);
}

// Notes the partitions whose newest records a Fetch has brought. Returns true if it has not waited.
bool Interpreter::note_news(const trace::Event& answer, const Request& request) {
    Connection& connection = connections_.at(request.connection);
    const Duration wait = answer.time - request.time;
    const bool is_prompt = answer.cause == answer.second_cause &&
                           wait < std::max(prompt_answer_max, connection.idle_wait / 4);
    bool is_woken = false;
    std::vector<std::string> grown;
    for (const auto& [name, log] : logs_) {
        if (log.leader != answer.node) continue;
        if (log.moved > connection.at_end) grown.push_back(name);
        if (answer.cause == trace::no_event || log.moved_by != answer.cause) continue;
        connection.news_from.insert(name);
        is_woken = true;
    }
    // A record that becomes readable between two Fetches wakes neither. The second one gets it at
    // once, but the trace does not say from which partition.
    if (is_prompt && grown.size() == 1) connection.news_from.insert(grown.front());
    if (is_prompt && grown.empty()) connection.has_read_backlog = true;
    if (!is_prompt && !is_woken) connection.idle_wait = wait;
    connection.at_end = is_prompt ? Instant::never() : is_woken ? answer.time : request.time;
    return is_prompt;
}

void Interpreter::see_fetch(const trace::Event& event, const Request& request) {
    const bool is_prompt = note_news(event, request);
    Connection& connection = connections_.at(request.connection);
    if (connection.client.empty()) return;
    const std::set<std::string> news_from = std::exchange(connection.news_from, {});
    if (!cards_.contains(connection.client)) introduce_reader(connection.client, event.node);
    Cards::value_type* const card = card_for(connection.client, trace::NodeRole::consumer);
    if (card == nullptr) return;
    const std::string& group = card->second.group;
    for (auto& [name, log] : logs_) {
        if (log.leader != event.node) continue;
        // Two members of a group can have each other's connections; see ClientRoster.
        const Cards::value_type* const reader = group.empty() ? card : owner_of(group, log);
        const auto position = log.positions.find({group, group.empty() ? card->first : ""});
        // One response may not hold a long backlog, so that is left to the commit.
        const bool is_near = position != log.positions.end() &&
                             log.high_watermark - position->second <= std::int64_t(tiles_max);
        const bool has_read = news_from.contains(name) || (is_prompt && is_near && reader == card);
        if (has_read && reader != nullptr) read(log, *reader, log.high_watermark);
    }
}

// The topic of a Fetch is certain only if its broker leads no other one.
void Interpreter::introduce_reader(const std::string& name, NodeId broker) {
    std::set<std::string> topics;
    for (const auto& [partition, log] : logs_) {
        if (log.leader == broker) topics.insert(log.name.topic);
    }
    if (topics.size() == 1) output_.readers[name] = *topics.begin();
}

// A reader without a known position has begun at the start of the log or at its end.
void Interpreter::read(Log& log, const Cards::value_type& entry, Offset upto) {
    const std::string& name = entry.first;
    const Card& card = entry.second;
    const auto owned = card.partitions.find(log.name.text());
    Offset first = log.earlier_watermark;
    if (owned != card.partitions.end()) {
        const bool has_read_backlog = std::ranges::any_of(connections_, [&](const auto& one) {
            return one.second.client == name && one.second.node == log.leader &&
                   one.second.has_read_backlog;
        });
        first = has_read_backlog ? log.start : std::min(owned->second, upto);
    }
    Offset& position =
        log.positions.try_emplace({card.group, card.group.empty() ? name : ""}, first)
            .first->second;
    if (upto <= position) return;
    emit(
        card.node,
        kinds::RecordConsumed{log.name.topic, log.name.partition, position, upto - position, upto});
    position = upto;
}

bool Interpreter::see_group(const trace::AnyKind& kind) {
    const auto end_membership = [this](Card& card) {
        card.is_kept = false;
        card.last_seen = output_.time;
    };
    const auto* const loaded = kind.as<kinds::GroupLoaded>();
    const auto* const changed = kind.as<kinds::GroupChanged>();
    const bool is_dead = changed != nullptr && changed->state == trace::GroupState::dead;
    if (loaded != nullptr || is_dead) {
        const std::string& group = is_dead ? changed->group : loaded->group;
        for (auto& [name, card] : cards_) {
            if (card.group == group && !card.member.empty()) end_membership(card);
        }
        for (auto& [name, log] : logs_) {
            if (is_dead) log.positions.erase({group, ""});
        }
    } else if (const auto* const joined = kind.as<kinds::MemberJoined>()) {
        see_join(*joined);
    } else if (const auto* const assigned = kind.as<kinds::MemberAssigned>()) {
        see_assignment(*assigned);
    } else if (const auto* const removed = kind.as<kinds::MemberRemoved>()) {
        if (Card* const card = find_member(removed->group, removed->member)) end_membership(*card);
    } else if (const auto* const commit = kind.as<kinds::OffsetCommitted>()) {
        see_commit(*commit);
    }
    return true;
}

// The roster gives the name of a member that has left to the next one, which gets a new card.
void Interpreter::see_join(const kinds::MemberJoined& joined) {
    const auto old = cards_.find(joined.client);
    if (old != cards_.end() && old->second.member != joined.member &&
        old->second.role == trace::NodeRole::consumer)
        remove_card(joined.client);
    Cards::value_type* const card = card_for(joined.client, trace::NodeRole::consumer);
    if (card == nullptr) return;
    card->second.group = joined.group;
    card->second.member = joined.member;
    card->second.is_kept = true;
}

void Interpreter::see_assignment(const kinds::MemberAssigned& assigned) {
    Card* const card = find_member(assigned.group, assigned.member);
    if (card == nullptr) return;
    std::map<std::string, Offset> before = std::exchange(card->partitions, {});
    for (const std::string& partition : assigned.partitions.items()) {
        const auto log = logs_.find(partition);
        before.try_emplace(partition, log == logs_.end() ? Offset(0) : log->second.high_watermark);
        card->partitions[partition] = before.at(partition);
    }
}

// Without a member that owns the partition, a tool has moved the offset and nothing was read.
void Interpreter::see_commit(const kinds::OffsetCommitted& commit) {
    Log* const log = find_log(commit.topic, commit.partition);
    if (log == nullptr) return;
    if (commit.offset < Offset(0)) {
        log->positions.erase({commit.group, ""});
    } else if (const Cards::value_type* const owner = owner_of(commit.group, *log)) {
        read(*log, *owner, commit.offset);
    } else {
        log->positions[{commit.group, ""}] = commit.offset;
    }
}

// Returns null if there are too many cards, or if the name belongs to a client of the other role.
Interpreter::Cards::value_type* Interpreter::card_for(const std::string& name,
                                                      trace::NodeRole role) {
    auto found = cards_.find(name);
    if (found == cards_.end()) {
        if (cards_.size() >= client_cards_max) return nullptr;
        found = add_card(name, role);
    }
    found->second.last_seen = output_.time;
    return found->second.role == role ? &*found : nullptr;
}

Interpreter::Cards::iterator Interpreter::add_card(const std::string& name, trace::NodeRole role) {
    last_card_ = last_card_ + 1;
    emit(last_card_, kinds::NodeStarted{name, role, 1});
    return cards_.emplace(name, Card{.node = last_card_, .role = role, .last_seen = output_.time})
        .first;
}

Interpreter::Cards::value_type* Interpreter::owner_of(const std::string& group, const Log& log) {
    const std::string partition = log.name.text();
    const auto found = std::ranges::find_if(cards_, [&](const auto& entry) {
        const Card& card = entry.second;
        return card.is_kept && card.group == group && card.partitions.contains(partition);
    });
    return found == cards_.end() ? nullptr : &*found;
}

Interpreter::Card* Interpreter::find_member(const std::string& group, const std::string& member) {
    for (auto& [name, card] : cards_) {
        if (card.group == group && card.member == member && !member.empty()) return &card;
    }
    return nullptr;
}

void Interpreter::add_producer(const std::string& name) {
    remove_card(name);
    add_card(name, trace::NodeRole::producer)->second.is_kept = true;
}

void Interpreter::remove_card(const std::string& name) {
    const auto card = cards_.extract(name);
    if (!card) return;
    emit(card.mapped().node, kinds::NodeRemoved{});
    std::erase_if(sent_, [&](const auto& entry) { return entry.second.record.producer == name; });
    for (auto& [partition, log] : logs_)
        log.positions.erase({"", name});
}

void Interpreter::remove_finished_cards() {
    for (const auto& [id, connection] : connections_) {
        const auto card = cards_.find(connection.client);
        if (card != cards_.end() && card->second.member.empty())
            card->second.last_seen = output_.time;
    }
    std::vector<std::string> finished;
    for (const auto& [name, card] : cards_) {
        const Duration farewell =
            card.role == trace::NodeRole::producer ? producer_farewell : consumer_farewell;
        if (!card.is_kept && output_.time - card.last_seen > farewell) finished.push_back(name);
    }
    for (const std::string& name : finished)
        remove_card(name);
}

}  // namespace glasslog::gui
