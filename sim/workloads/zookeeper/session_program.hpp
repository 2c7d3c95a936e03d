#pragma once

// SessionProgram: a load with a ZooKeeper session. It executes `zk` steps, and opens a new session
// when the old one has ended. Derived programs run a recipe, which they continue at each
// connection.

#include "core/runtime/gate.hpp"
#include "core/zookeeper/client/client.hpp"
#include "sim/language/zookeeper_loads.hpp"
#include "sim/workloads/load_program.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// What all programs with a session are made from.
struct SessionSetup {
    runtime::Runtime runtime;
    std::string name;
    NodeId node;
    SessionLoad load;
    zookeeper::Ensemble ensemble;
    std::function<void(std::int64_t value)> on_copy;  // it has read this value
    std::function<void(const std::string& path, zookeeper::Zxid at)> on_granted;  // its lock
    bool may_reconfigure = false;  // the ensemble lets every client change its servers
};

zookeeper::Request request_of(const ZnodeStep& step);

class SessionProgram : public LoadProgram {
public:
    explicit SessionProgram(SessionSetup setup) : setup_(std::move(setup)) {}

    void start() override { open(); }

    void finish() override { is_finished_ = true; }

    // Closes the session.
    bool leave(UniqueFunction<void()> done) override;

    bool is_idle() const override { return is_connected() && outstanding_ == 0; }

    // May be called from outside the node. The result is a log line.
    void perform(const ZnodeStep& step);

protected:
    // Called at each connection, of a new or a resumed session.
    virtual void proceed() {}

    virtual void see(const zookeeper::WatchEvent& /*event*/) {}

    // Called when the client notices that its ephemeral znodes and watches are gone.
    virtual void lose_session() {}

    // `done` is not called if there is no connection, or it is lost first: proceed() then begins
    // again.
    void send(zookeeper::Request request, zookeeper::Client::Done done);

    // Creates the znode and its ancestors, unless they exist.
    void ensure(const std::string& path, UniqueFunction<void()> done, std::size_t from = 1);

    void replace_session();
    void keep_copy(const std::string& path, std::int64_t value);
    bool is_connected() const;
    [[nodiscard]] runtime::Timer after(Duration delay, runtime::Task task);

    SessionSetup setup_;
    std::int64_t outstanding_ = 0;
    bool is_finished_ = false;
    std::vector<std::string> credentials_;  // each "user:password", for every session

private:
    void open();
    void transmit(zookeeper::Request request, zookeeper::Client::Done done);
    void see_state(zookeeper::SessionState state);
    void report(const ZnodeOperation& operation, const zookeeper::Reply& reply);

    std::optional<zookeeper::Client> client_;
    bool has_proceeded_ = false;  // on this connection
    bool is_closing_ = false;
    bool has_path_ = false;  // ensure() has completed
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
