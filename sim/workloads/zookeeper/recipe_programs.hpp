#pragma once

// The small programs of zookeeper_loads.hpp: a reader that watches a znode, a worker that shows its
// presence, and a client that sends random requests.

#include "sim/workloads/zookeeper/session_program.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

class WatchProgram final : public SessionProgram {
public:
    WatchProgram(SessionSetup setup, WatchWork work)
        : SessionProgram(std::move(setup)), work_(work) {}

private:
    void proceed() override;
    void see(const zookeeper::WatchEvent& event) override;
    void lose_session() override;
    void trace_value(const zookeeper::Reply& reply) const;
    void keep(std::int64_t value);

    WatchWork work_;
    bool must_read_ = true;
    bool has_read_ = false;
};

class PresenceProgram final : public SessionProgram {
public:
    PresenceProgram(SessionSetup setup, PresenceWork work)
        : SessionProgram(std::move(setup)), work_(work) {}

private:
    void proceed() override;

    void see(const zookeeper::WatchEvent& /*event*/) override { proceed(); }

    void lose_session() override { is_present_ = false; }

    PresenceWork work_;
    bool is_present_ = false;
};

// Several requests can be in flight. Few znodes make conflicts and watch events frequent.
class RandomProgram final : public SessionProgram {
public:
    RandomProgram(SessionSetup setup, RandomWork work)
        : SessionProgram(std::move(setup)), work_(work) {
        if (work.is_varied) credentials_ = {setup_.name + ":secret"};
    }

private:
    void proceed() override;
    void tick();
    void send_one();
    void reconfigure(const std::string& config);
    ZnodeOperation draw_operation(const char* verb);
    zookeeper::Request draw_varied_request();
    zookeeper::Request draw_write();
    zookeeper::Request draw_read();
    std::string draw_path();
    std::vector<zookeeper::Acl> draw_acl();
    std::int32_t draw(std::int32_t bound);

    RandomWork work_;
    runtime::Timer timer_;
};

}  // namespace glasslog::sim
