#pragma once

// Server: one ZooKeeper server, on one reactor. It drives a Member with sockets and with the log of
// the metadata quorum (raft::ReplicatedLog). The same class runs on a real machine and in the
// simulator. docs/explanation/zookeeper.md.

#include "core/raft/driver/replicated_log.hpp"
#include "core/raft/machine/step_observer.hpp"
#include "core/runtime/runtime.hpp"
#include "core/zookeeper/member/member.hpp"
#include "core/zookeeper/server/config.hpp"

#include <functional>
#include <memory>

namespace glasslog::zookeeper {

// Only the simulator sets these. ZooKeeper's own mistakes are in Config::member.
struct ServerRules {
    raft::Rules quorum;
    raft::StepObserver on_quorum_step = {};
    std::function<void(const Command&, const Stamp&, const Member&)> on_applied = {};
};

// The endpoints that were bound.
struct Listening {
    std::optional<runtime::Endpoint> client;
    std::optional<runtime::Endpoint> secure;
    std::optional<runtime::Endpoint> quorum;
};

class Server {
public:
    // secure: for Config::secure_endpoint; it must outlive the server.
    Server(const runtime::Runtime& runtime,
           Config config,
           ServerRules rules = {},
           runtime::Transport* secure = nullptr);
    ~Server();
    Server(const Server&) = delete;
    Server& operator=(const Server&) = delete;

    // Opens the log and the ports. Clients are served when the ensemble has a leader. Called once.
    void start(UniqueFunction<void(Expected<Listening, IoError>)> done);

    // `report` is called once if the disk has failed or the log is corrupt. The process should
    // exit.
    void on_failure(UniqueFunction<void(IoError)> report);

    // Closes all connections, resigns, and closes the log. Can be called during the start.
    void stop(UniqueFunction<void()> done);

    const Member& member() const;

    // Null until the directory is open.
    const raft::ReplicatedLog* log() const;

private:
    class Core;
    std::unique_ptr<Core> core_;
};

}  // namespace glasslog::zookeeper
