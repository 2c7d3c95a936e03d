#include "gui/window/sources/client_roster.hpp"

#include "core/client/preparation.hpp"
#include "core/timeline/snapshot/replica_picture.hpp"
#include "core/trace/kinds/metadata.hpp"
#include "gui/model/flights.hpp"
#include "gui/scene/map/marks.hpp"
#include "gui/window/sources/cluster_access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr std::size_t seats_max = 200;
constexpr std::size_t roster_links_max = 10'000;

// A search for a process reads the descriptors of all processes, so a crowd gets none.
constexpr std::size_t searched_links_max = 500;

// The assignment of a member comes from another node than its Fetch, so it can arrive later.
constexpr Duration assignment_wait = Duration::milliseconds(900);

// If the window attaches during a rebalance, only a later poll has the assignment. A client with
// the id of a member gets the time for two of these, or the member would appear twice.
constexpr Duration rebalance_wait = Duration::milliseconds(2'500);

// Returns the node whose client has that id: "raft-client-2", "broker-2-to-controller",
// "broker-2-fetcher-0".
NodeId node_of_client(std::string_view name) {
    for (const std::string_view begin : {"raft-client-", "broker-"}) {
        if (!name.starts_with(begin)) continue;
        std::int32_t id = 0;
        const char* const end = name.data() + name.size();
        const auto read = std::from_chars(name.data() + begin.size(), end, id);
        if (read.ec == std::errc() && (read.ptr == end || *read.ptr == '-')) return NodeId(id);
    }
    return no_node;
}

// Consumers and nodes send these too, so they say nothing about a client.
bool tells_no_role(std::int16_t api_key) {
    return is_routine(api_key) || client::is_preparation(protocol::ApiKey(api_key));
}

}  // namespace

template <typename Kind>
void ClientRoster::add(NodeId node, const Kind& fields) {
    added_.push_back({.time = event_.time,
                      .id = next_id_(),
                      .cause = trace::no_event,
                      .second_cause = trace::no_event,
                      .node = node,
                      .kind = trace::EventKind(Kind::kind.number),
                      .payload = trace::encode(fields)});
}

void ClientRoster::see(trace::Event event, std::vector<trace::Event>& out) {
    event_ = std::move(event);
    trace::AnyKind kind = trace::decode(event_);
    const auto* const connection = kind.field<std::int64_t>("connection");
    if (kind.is<kinds::ConnectionClosed>()) links_.erase(*connection);
    const auto link = connection == nullptr ? links_.end() : links_.find(*connection);
    if (link != links_.end() && link->second.client_id == watching_client_id) return;
    if (links_.size() >= roster_links_max) links_.erase(links_.begin());

    if (const auto* const opened = kind.as<kinds::ConnectionOpened>();
        opened != nullptr && opened->to == event_.node)
        links_[opened->connection].ends = ConnectionEnds{opened->local, opened->peer};
    if (const auto* const named = kind.as<kinds::ClientNamed>()) see_name(*named);
    if (const auto* const request = kind.as<kinds::RequestReceived>()) see_request(*request);
    if (const auto* const joined = kind.as<kinds::MemberJoined>()) see_join(*joined);
    if (const auto* const led = kind.as<kinds::LeaderChanged>())
        leaders_[trace::PartitionName{led->topic, led->partition}.text()] = led->leader;
    if (const auto* const deleted = kind.as<kinds::TopicDeleted>()) {
        std::erase_if(leaders_, [&](const auto& entry) {
            return entry.first.substr(0, entry.first.rfind('-')) == deleted->topic;
        });
    }
    if (kind.is<kinds::NodeCrashed>() || kind.is<kinds::NodeStopped>())
        std::erase_if(links_, [this](const auto& one) { return one.second.node == event_.node; });
    see_group(kind);
    check_doubted_readers();

    for (trace::Event& one : std::exchange(added_, {}))
        out.push_back(std::move(one));
    if (!kind.is<kinds::ClientNamed>()) out.push_back(std::move(event_));
}

// The connection may be older than the feed, so its opening is reported here.
void ClientRoster::see_name(const kinds::ClientNamed& named) {
    Link& link = links_[named.connection];
    if (link.client_id) return;
    link.node = event_.node;
    link.client_id = named.name;
    const NodeId from = node_of_client(named.name);
    link.is_of_node = from != no_node;
    if (!link.is_of_node) return;
    add(link.node,
        kinds::ConnectionOpened{.connection = named.connection, .from = from, .to = link.node});
}

void ClientRoster::see_request(const kinds::RequestReceived& request) {
    const auto found = links_.find(request.connection);
    if (found == links_.end() || !found->second.client_id || found->second.is_of_node) return;
    Link& link = found->second;
    const Family family = family_of(request.api_key, true);
    if (link.ends && (family == Family::consume || family == Family::group)) {
        if (links_.size() <= searched_links_max) link.process = find_process_(*link.ends);
        link.ends.reset();
    }
    link.last_request = event_.id;
    link.is_for_group = link.is_for_group || family == Family::group;
    if (may_be_of_member(link)) dismiss(*found);
    if (family == Family::consume && !link.first_fetch) link.first_fetch = event_.time;
    if (family == Family::consume) {
        link.last_fetch = event_.time;
        check_seat(*found);
    }
    if (link.seat != nullptr) return;
    const auto lacks_heartbeats = [&](const Seat& seat) {
        return seat.is_joined && seat.coordinator == link.node &&
               !has_link(seat, [](const Link& other) { return other.is_for_group; });
    };
    if (family == Family::consume) {
        give_seat(*found, seat_for_fetch(link));
    } else if (family == Family::group) {
        if (is_routine(request.api_key))
            give_seat(*found, find_seat(link, Role::member, lacks_heartbeats));
    } else if (!tells_no_role(request.api_key)) {
        Seat* const seat = find_seat(link, Role::other, [](const Seat&) { return true; });
        give_seat(*found, seat == nullptr ? add_seat(*link.client_id, Role::other) : seat);
    }
}

// A member is taken for a reader if its assignment is reported very late.
bool ClientRoster::may_be_of_member(const Link& link) {
    return link.is_reader() && member_for_fetch(link) != nullptr;
}

// A true reader goes on fetching after the assignment. A member that has lost the partition since
// then keeps its connection open, but sends no further request that could correct its seat.
void ClientRoster::check_doubted_readers() {
    for (const auto& [connection, since] : std::exchange(doubted_readers_, {})) {
        const auto found = links_.find(connection);
        if (found == links_.end() || !found->second.is_reader()) continue;
        const Instant last_fetch = found->second.last_fetch;
        if (last_fetch - since >= assignment_wait) continue;
        if (event_.time - last_fetch < assignment_wait * 2) {
            doubted_readers_.emplace(connection, since);
        } else {
            dismiss(*found);
        }
    }
}

// The connection also loses its wait, so that one last Fetch does not make it a reader.
void ClientRoster::dismiss(Links::value_type& entry) {
    take_seat(entry);
    entry.second.first_fetch.reset();
}

// A Fetch that overtakes a new assignment gets the seat of the previous owner. Unlike the last
// Fetch of that owner, it is followed by more.
void ClientRoster::check_seat(Links::value_type& entry) {
    Link& link = entry.second;
    const bool is_astray = link.seat != nullptr && link.seat->role == Role::member &&
                           !link.is_for_group && !has_partition_at(*link.seat, link.node) &&
                           (!link.is_of_process(*link.seat) || member_for_fetch(link) != nullptr);
    if (!is_astray) return link.astray_since.reset();
    if (!link.astray_since) link.astray_since = event_.time;
    if (event_.time - *link.astray_since < assignment_wait) return;
    link.astray_since.reset();
    take_seat(entry);
}

bool ClientRoster::has_partition_at(const Seat& seat, NodeId node) const {
    return std::ranges::any_of(seat.partitions, [&](const std::string& partition) {
        const auto leader = leaders_.find(partition);
        return leader != leaders_.end() && leader->second == node;
    });
}

ClientRoster::Seat* ClientRoster::member_for_fetch(const Link& link) {
    return find_seat(link, Role::member, [&](const Seat& seat) {
        return has_partition_at(seat, link.node) && !is_fetching(seat, link.node);
    });
}

// The first poll reports the leaders together with the members.
ClientRoster::Seat* ClientRoster::seat_for_fetch(const Link& link) {
    if (Seat* const member = member_for_fetch(link)) return member;
    const auto is_own = [&](const Seat& seat) { return link.is_of_process(seat); };
    if (Seat* const member = find_seat(link, Role::member, is_own)) return member;
    const auto is_joined = [](const Seat& seat) { return seat.is_joined; };
    const bool may_be_member = find_seat(link, Role::member, is_joined) != nullptr;
    const Duration wait = may_be_member ? rebalance_wait : assignment_wait;
    if (leaders_.empty() || event_.time - *link.first_fetch < wait) return nullptr;

    // The last Fetch of the previous owner of a partition can have taken the seat of the next one.
    for (auto& other : links_) {
        Seat* const seat = other.second.seat;
        const bool is_rival = seat != nullptr && has_partition_at(*seat, link.node) &&
                              may_take(link, *seat) && other.second.node == link.node &&
                              other.second.first_fetch;
        if (!is_rival || event_.time - other.second.last_fetch < assignment_wait * 2) continue;
        dismiss(other);
        return seat;
    }
    Seat* reader = find_seat(link, Role::reader, [&](const Seat& seat) {
        return !is_fetching(seat, link.node);
    });
    if (reader == nullptr) reader = add_seat(*link.client_id, Role::reader);
    if (reader != nullptr) reader->process = link.process;
    return reader;
}

void ClientRoster::see_join(kinds::MemberJoined joined) {
    Seat* seat = find_member(joined.group, joined.member);
    Link any_link;
    any_link.client_id = joined.client;
    if (seat == nullptr)
        seat = find_seat(any_link, Role::member, std::bind_front(&ClientRoster::is_vacant, this));
    if (seat == nullptr) seat = add_seat(joined.client, Role::member);
    if (seat == nullptr) return;
    seat->group = joined.group;
    seat->member = joined.member;
    seat->is_joined = true;
    seat->coordinator = event_.node;
    joined.client = seat->name;
    event_.payload = trace::encode(joined);
    for (auto& link : links_) {
        const bool has_asked =
            event_.cause != trace::no_event && link.second.last_request == event_.cause;
        if (!has_asked || !link.second.is_for_group || link.second.seat != nullptr) continue;
        seat->process = link.second.process;
        give_seat(link, seat);
    }
}

// A new coordinator reports the members again, which then find their old seats.
void ClientRoster::see_group(const trace::AnyKind& kind) {
    if (const auto* const assigned = kind.as<kinds::MemberAssigned>()) {
        if (Seat* const seat = find_member(assigned->group, assigned->member))
            seat->partitions = assigned->partitions.items();
        for (const auto& [connection, link] : links_) {
            if (may_be_of_member(link))
                doubted_readers_[connection] = std::max(event_.time, link.last_fetch);
        }
    } else if (const auto* const removed = kind.as<kinds::MemberRemoved>()) {
        if (Seat* const seat = find_member(removed->group, removed->member)) leave(*seat);
    } else if (const auto* const loaded = kind.as<kinds::GroupLoaded>()) {
        for (Seat& seat : seats_)
            seat.is_joined = seat.is_joined && seat.group != loaded->group;
    }
}

// A connection that stays open was that of another member, and gets a seat with its next request.
void ClientRoster::leave(Seat& seat) {
    seat = {.name = seat.name, .client_id = seat.client_id, .role = seat.role};
    for (auto& link : links_) {
        if (link.second.seat == &seat) dismiss(link);
    }
}

void ClientRoster::take_seat(Links::value_type& link) {
    link.second.seat = nullptr;
    add(link.second.node, kinds::ConnectionClosed{link.first, "closed"});
}

void ClientRoster::give_seat(Links::value_type& link, Seat* seat) {
    if (seat == nullptr) return;
    const NodeId node = link.second.node;
    link.second.seat = seat;
    add(node, kinds::ConnectionOpened{.connection = link.first, .from = no_node, .to = node});
    add(node, kinds::ClientNamed{link.first, seat->name});
}

bool ClientRoster::may_take(const Link& link, const Seat& seat) const {
    const bool is_of_other_process = seat.process && link.process && seat.process != link.process;
    return seat.client_id == link.client_id && (!is_of_other_process || is_vacant(seat));
}

ClientRoster::Seat* ClientRoster::find_seat(const Link& link,
                                            Role role,
                                            const std::function<bool(const Seat&)>& fits) {
    const auto found = std::ranges::find_if(seats_, [&](const Seat& seat) {
        return seat.role == role && may_take(link, seat) && fits(seat);
    });
    return found == seats_.end() ? nullptr : &*found;
}

ClientRoster::Seat* ClientRoster::find_member(const std::string& group, const std::string& member) {
    const auto found = std::ranges::find_if(seats_, [&](const Seat& seat) {
        return seat.group == group && seat.member == member;
    });
    return found == seats_.end() || member.empty() ? nullptr : &*found;
}

// Returns null if all seats are taken.
ClientRoster::Seat* ClientRoster::add_seat(const std::string& client_id, Role role) {
    if (seats_.size() == seats_max) {
        const auto vacant =
            std::ranges::find_if(seats_, std::bind_front(&ClientRoster::is_vacant, this));
        if (vacant == seats_.end()) return nullptr;
        seats_.erase(vacant);
    }
    const bool is_user = client_id == sending_client_id;
    const std::string stem = is_user ? user_name : client_id.empty() ? "client" : client_id;
    std::string name = stem;
    const auto is_taken = [&] {
        return std::ranges::count(seats_, name, &Seat::name) > 0 || (name == user_name && !is_user);
    };
    for (int number = 2; is_taken(); ++number)
        name = fmt::format("{} {}", stem, number);
    return &seats_.emplace_back(Seat{.name = name, .client_id = client_id, .role = role});
}

bool ClientRoster::has_link(const Seat& seat, const std::function<bool(const Link&)>& fits) const {
    return std::ranges::any_of(links_, [&](const auto& entry) {
        return entry.second.seat == &seat && fits(entry.second);
    });
}

bool ClientRoster::is_fetching(const Seat& seat, NodeId node) const {
    return has_link(seat,
                    [node](const Link& link) { return link.node == node && link.first_fetch; });
}

bool ClientRoster::is_vacant(const Seat& seat) const {
    return !seat.is_joined && !has_link(seat, [](const Link&) { return true; });
}

}  // namespace glasslog::gui
