#pragma once

// A ZooKeeper server and brokers in ZooKeeper mode, in a simulated world. The brokers have the ids
// 1 to N, and broker 1 is the first controller.

#include "core/broker/broker.hpp"
#include "core/rpc/client.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "sim/world/world.hpp"

#include <gtest/gtest.h>

namespace glasslog::broker::test {

class ClusterLab {
public:
    // Long enough for a session of two seconds to expire, and for all that follows.
    static constexpr Duration expiry = Duration::seconds(4);

    explicit ClusterLab(int broker_count = 3,
                        zookeeper::kafka::Rules rules = {},
                        Properties properties = {});
    ~ClusterLab();

    // Starts or restarts a broker. Returns the error, or "".
    std::string start(int id);
    void stop(int id);

    // On a new connection; the connection must not be lost.
    template <typename Request>
    typename Request::Response ask(int id, Request request) {
        using Response = typename Request::Response;
        std::optional<Response> response;
        rpc::Client client(clients_.front(), {fmt::format("b{}", id), 9092}, {});
        client.send<Response>(std::move(request), {}, [&](auto reply) {
            EXPECT_TRUE(reply.has_value()) << reply.error().text();
            response = reply ? std::move(reply->response) : Response{};
        });
        EXPECT_TRUE(world.run_until([&] { return response.has_value(); }, Duration::seconds(60)));
        return response.value_or(Response{});
    }

    // With one partition on these replicas.
    protocol::WireError create(const std::string& topic, const std::vector<int>& replicas);

    // One record for partition 0, with acks=all. Returns its offset, or -1.
    std::int64_t produce(int id, const std::string& topic);

    zookeeper::Reply znode(zookeeper::Request request);

    // The state of partition 0 in ZooKeeper: "leader 1, epoch 0, isr 1 2".
    std::string state(const std::string& topic);

    // The number of replicas that the broker has opened.
    std::size_t replica_count(int id);

    Broker& broker(int id);

    void settle(Duration time = Duration::milliseconds(500)) { world.run_for(time); }

    sim::World world;
    Properties settings;              // for the next start of a broker
    std::vector<std::string> events;  // "b2 won 2", "b2 rejected UpdateMetadata 1"

private:
    void observe(const trace::Event& event);

    std::vector<runtime::Runtime> clients_;
    std::unique_ptr<zookeeper::Client> session_;
};

}  // namespace glasslog::broker::test
