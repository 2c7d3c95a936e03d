#pragma once

// World: the Members of an ensemble on one ideal log, and their clients. There are no sockets, no
// files and no Raft: a record is committed when the leader receives it, and each server applies the
// log at its own pace. The world executes effects like core/zookeeper/server, changes only by
// commands, and checks the properties after every step.

#include "core/base/random.hpp"
#include "core/zookeeper/member/member.hpp"
#include "sim/direct/zookeeper/command.hpp"
#include "sim/direct/zookeeper/recipes.hpp"
#include "sim/properties/zookeeper/ensemble.hpp"
#include "sim/properties/zookeeper/ensemble_checks.hpp"
#include "sim/properties/zookeeper/recipes.hpp"

namespace glasslog::sim::zk {

inline constexpr Duration tick_time = Duration::seconds(1);
inline constexpr Duration session_timeout = tick_time * 2;

// A message on its way from a server to the leader: a command, or the sessions that were active.
struct Forwarded {
    std::optional<zookeeper::Command> command;
    std::vector<SessionId> active_sessions;
};

// `end` is the number of records of the log that the snapshot contains.
struct Snapshot {
    std::size_t end = 0;
    std::vector<Bytes> records;
};

struct Server {
    NodeId id;
    zookeeper::Member member;
    std::size_t applied_end = 0;
    Snapshot snapshot = {};
    std::deque<Forwarded> outbox = {};
    std::uint32_t stalled_count = 0;  // timers that it will miss
};

struct Connection {
    Link link;
    std::size_t server = 0;  // an index into World::servers()
    bool is_greeted = false;
    bool is_closed = false;  // by the server; what it has sent still arrives
    std::deque<Bytes> to_server = {};
    std::deque<zookeeper::Output> to_client = {};
};

// The part of a client that receives the reply.
enum class Sender : std::uint8_t { command, lock, election };

// What a client discards when its session ends.
struct ClientSession {
    SessionId id;
    zookeeper::Buffer password = std::string(zookeeper::password_bytes, '\0');
    Zxid last_zxid_seen;
    std::int32_t last_xid = 0;
    std::set<std::pair<WatchType, std::string>> watches;
    LockRecipe lock;
};

struct Client {
    ClientSession session;
    ElectionRecipe election;
    std::optional<Connection> connection;
    std::optional<Connection> abandoned;  // its server has not noticed that
    bool is_connected = false;            // it has received the ConnectResponse
    std::deque<std::pair<Request, Sender>> unanswered;
    std::string last_created = "/a";
    std::uint64_t written_count = 0;  // successful setData requests
};

class World {
public:
    // Server 1 leads, the znodes of the recipes exist, and no client has a session.
    explicit World(const WorldOptions& options);

    // Returns false if the command does not apply.
    bool apply(const Command& command);

    std::optional<Finding> finding() const;

    // Returns how often the machines were called.
    std::uint64_t steps() const { return steps_; }

    // Returns a hash of all frames that the servers have sent.
    std::uint64_t digest() const { return digest_.value(); }

    const std::deque<Server>& servers() const { return servers_; }

    const std::vector<Client>& clients() const { return clients_; }

private:
    // The first record of an epoch has no command. `zxid` is that of the history after this record.
    struct Record {
        std::optional<zookeeper::Command> command;
        zookeeper::Stamp stamp;
        Zxid zxid;
    };

    // --- world.cpp
    zookeeper::Member new_member(NodeId id) const;
    void create_recipe_znodes();
    bool apply_to_server(Server& server, const Command& command);
    void execute(Server& server, zookeeper::MemberEffects effects);
    void append(std::optional<zookeeper::Command> command);
    void check_controller_write();
    bool forward(Server& server, std::size_t index);
    bool resubmit(Server& server);
    bool apply_log(Server& server, std::size_t count);
    void check_tree(const Server& server);
    void load(Server& server, const Snapshot& snapshot);
    bool install(Server& server);
    void restart(Server& server);
    void look(Server& server);
    void lead(Server& server);
    void wait();
    WallTime wall_time() const;

    // --- clients.cpp
    bool apply_to_client(Client& client, const Command& command);
    bool apply_to_recipe(Client& client, Verb verb);
    bool connect(Client& client, std::size_t server);
    void end_connection(std::optional<Connection>& connection);
    bool cut(Client& client);
    bool send(Client& client, std::optional<Request> request, Sender sender);
    bool serve(Client& client, std::optional<Connection>& connection);
    bool take(Client& client);
    void take_greeting(Client& client, ByteView frame);
    void take_event(Client& client, const Reply& reply);
    void take_reply(Client& client, const Reply& reply);
    Connection* find_connection(zookeeper::ConnectionId id);

    // --- settling.cpp
    bool deliver();
    void settle();
    void heal();
    bool can_write(Client& client);
    void keep_alive();
    void check_sessions();

    WorldOptions options_;
    std::deque<Server> servers_;  // a vector would have to copy them
    std::vector<Client> clients_;
    Instant now_;

    std::vector<Record> log_;
    zookeeper::Tree history_;  // has applied the whole log
    NodeId leader_ = no_node;
    LeaderEpoch epoch_{0};
    Link last_link_{1};  // 1 has created the znodes of the recipes

    Fence resource_;
    Fence broker_;

    EnsembleChecks checks_;
    LockExclusion lock_exclusion_;
    NoEarlyExpiry no_early_expiry_;
    ControllerFencing controller_fencing_;
    SoleController sole_controller_;
    std::uint64_t steps_ = 0;
    StableHash digest_;
};

}  // namespace glasslog::sim::zk
