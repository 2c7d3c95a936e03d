#pragma once

// Tells the clients of a real cluster apart. A node knows only the client id of each connection,
// and all programs with librdkafka have the same one. The roster names each member of a group, and
// each consumer without a group, on its own: "rdkafka", "rdkafka 2". Producers and tools with one
// client id share a name.
//
// A Fetch does not say which member has sent it. For a client on this machine, the operating system
// names the process of each connection, and a member gets those of its own process and client id.
// That holds also where it has no partition, because librdkafka can go on fetching one that it has
// lost. Within a process, and for other machines, a connection goes to a member that owns a
// partition on that broker and has no such connection yet. Two members may so get each other's
// connections, which gives the same picture.

#include "core/trace/event.hpp"
#include "core/trace/kinds/group.hpp"
#include "gui/window/sources/peer_process.hpp"

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::gui {

class ClientRoster {
public:
    using FindProcess = std::function<std::optional<ProcessId>(const ConnectionEnds&)>;

    // `next_id` returns the id for an event that the roster adds.
    ClientRoster(std::function<trace::EventId()> next_id, FindProcess find_process)
        : next_id_(std::move(next_id)), find_process_(std::move(find_process)) {}

    // Passes an event of the merged trace on to `out`, unless it is about a connection with which
    // the window looks. A client_named is held back until a request shows what the client is. It
    // then has the roster's name, as has member_joined. Connections between nodes have no name.
    void see(trace::Event event, std::vector<trace::Event>& out);

private:
    enum class Role : std::uint8_t { member, reader, other };

    // A name, which the next client with the same id and role gets once it is vacant.
    struct Seat {
        std::string name;
        std::string client_id;
        Role role = Role::other;
        std::string group = {};
        std::string member = {};
        bool is_joined = false;
        NodeId coordinator = no_node;
        std::vector<std::string> partitions = {};
        std::optional<ProcessId> process = {};
    };

    // A connection, as the node that has accepted it sees it.
    struct Link {
        NodeId node = no_node;
        std::optional<std::string> client_id;
        std::optional<ConnectionEnds> ends;  // until its process is looked up
        std::optional<ProcessId> process;
        bool is_of_node = false;
        Seat* seat = nullptr;
        bool is_for_group = false;
        std::optional<Instant> first_fetch;
        Instant last_fetch;
        std::optional<Instant> astray_since;  // it fetches here, where its member has no partition
        trace::EventId last_request;

        bool is_reader() const { return seat != nullptr && seat->role == Role::reader; }

        bool is_of_process(const Seat& one) const { return process && process == one.process; }
    };

    using Links = std::map<std::int64_t, Link>;

    void see_name(const trace::kinds::ClientNamed& named);
    void see_request(const trace::kinds::RequestReceived& request);
    void see_join(trace::kinds::MemberJoined joined);
    void see_group(const trace::AnyKind& kind);
    void leave(Seat& seat);
    void check_doubted_readers();
    void dismiss(Links::value_type& entry);
    void check_seat(Links::value_type& entry);
    void take_seat(Links::value_type& link);
    void give_seat(Links::value_type& link, Seat* seat);

    Seat* find_seat(const Link& link, Role role, const std::function<bool(const Seat&)>& fits);
    bool may_take(const Link& link, const Seat& seat) const;
    Seat* find_member(const std::string& group, const std::string& member);
    Seat* add_seat(const std::string& client_id, Role role);
    Seat* member_for_fetch(const Link& link);
    Seat* seat_for_fetch(const Link& link);
    bool may_be_of_member(const Link& link);
    bool has_link(const Seat& seat, const std::function<bool(const Link&)>& fits) const;
    bool has_partition_at(const Seat& seat, NodeId node) const;
    bool is_fetching(const Seat& seat, NodeId node) const;
    bool is_vacant(const Seat& seat) const;

    template <typename Kind>
    void add(NodeId node, const Kind& fields);

    std::function<trace::EventId()> next_id_;
    FindProcess find_process_;
    trace::Event event_;  // the one that see() works on
    std::vector<trace::Event> added_;
    Links links_;
    std::map<std::int64_t, Instant> doubted_readers_;  // by connection: the time of the assignment
    std::list<Seat> seats_;
    std::map<std::string, NodeId> leaders_;  // by partition
};

}  // namespace glasslog::gui
