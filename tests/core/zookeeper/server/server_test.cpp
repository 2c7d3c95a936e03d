// Servers and clients on the simulated network. Random faults are in scenarios.

#include "core/zookeeper/server/server.hpp"

#include "core/zookeeper/client/client.hpp"
#include "sim/world/world.hpp"

#include <gmock/gmock.h>

namespace glasslog::zookeeper {
namespace {

struct ServerProcess final : sim::Program {
    ServerProcess(const runtime::Runtime& runtime, const Config& config)
        : server(runtime, config) {}

    void start() override {
        server.start([this](const Expected<Listening, IoError>& started) {
            if (!started) failure = started.error().text();
        });
        server.on_failure([this](const IoError& error) { failure = error.text(); });
    }

    Server server;
    std::string failure;
};

struct ClientProcess final : sim::Program {
    ClientProcess(const runtime::Runtime& own, ClientOptions how)
        : runtime(own), options(std::move(how)) {}

    void start() override {
        client.emplace(
            runtime,
            options,
            ClientListener{[this](SessionState state) { states.push_back(state); },
                           [this](const WatchEvent& event) { events.push_back(event.path); }});
    }

    runtime::Runtime runtime;
    ClientOptions options;
    std::optional<Client> client;
    std::vector<SessionState> states;
    std::vector<std::string> events;
};

class EnsembleTest : public testing::Test {
protected:
    // Servers 1 to `count`; each lists the first three and itself.
    void start_servers(int count, const Properties& more = {}) {
        for (int id = 1; id <= count; ++id) {
            Properties properties{{"dataDir", "/data"},
                                  {"clientPort", "2181"},
                                  {"tickTime", "1000"}};
            properties.insert(more.begin(), more.end());
            for (const int listed : {1, 2, 3, id}) {
                properties[fmt::format("server.{}", listed)] =
                    fmt::format("z{}:2888:3888:{}",
                                listed,
                                listed > 3 ? "observer" : "participant");
            }
            const Config config = *config_from(properties, NodeId(id), "zoo.cfg");
            world.start(world.add_node({.name = fmt::format("z{}", id)}, [config](auto reactors) {
                return std::make_unique<ServerProcess>(reactors.front(), config);
            }));
        }
        server_count = count;
        world.run_for(Duration::seconds(5));
    }

    ClientProcess& connect(const std::string& ensemble) {
        const ClientOptions options{*parse_ensemble(ensemble),
                                    Duration::seconds(10),
                                    {"super:secret"}};
        const NodeId node =
            world.add_node({.name = fmt::format("c{}", world.node_count())},
                           [options](auto reactors) {
                               return std::make_unique<ClientProcess>(reactors.front(), options);
                           });
        world.start(node);
        world.run_for(Duration::seconds(1));
        return static_cast<ClientProcess&>(*world.program(node));
    }

    Reply call(ClientProcess& process, Request request) {
        std::optional<Reply> result;
        process.client->send(std::move(request), [&](Reply reply) { result = std::move(reply); });
        CHECK(world.run_until([&] { return result.has_value(); }, Duration::seconds(30)));
        return *result;
    }

    const Server& server(NodeId id) {
        return static_cast<ServerProcess*>(world.program(id))->server;
    }

    NodeId with_role(Role role) {
        for (NodeId id(1); id <= NodeId(server_count); ++id) {
            if (world.is_running(id) && server(id).member().state().role == role) return id;
        }
        return no_node;
    }

    sim::World world{{}};
    int server_count = 0;
};

TEST_F(EnsembleTest, WritesAtAFollowerSurviveTheLeaderExactlyOnceOnTheSameConnection) {
    start_servers(3);
    ClientProcess& process = connect(world.name_of(with_role(Role::follower)));
    std::vector<std::int32_t> versions;
    for (int i = 0; i < 3'000; ++i)
        process.client->send(set_data("/", "x"),
                             [&](Reply reply) { versions.push_back(reply.stat.version); });
    world.run_until([&] { return versions.size() >= 100; }, Duration::seconds(5));
    ASSERT_LT(versions.size(), 2'000U);

    world.crash(with_role(Role::leader));
    world.run_for(Duration::seconds(5));

    ASSERT_EQ(versions.size(), 3'000U);
    EXPECT_TRUE(std::ranges::is_sorted(versions));
    EXPECT_EQ(versions.back(), 3'000);
    EXPECT_THAT(process.states, testing::ElementsAre(SessionState::connected));
}

TEST_F(EnsembleTest, ASessionAndItsWatchesOutliveTheLossOfTheQuorum) {
    start_servers(3);
    ClientProcess& watcher = connect("z1/app");
    call(watcher, create("/", ""));
    call(watcher, create("/e", "", CreateMode::ephemeral));
    call(watcher, get_data("/e", Watch::yes));
    world.crash(NodeId(2));
    world.crash(NodeId(3));
    world.run_for(Duration::seconds(60));
    ASSERT_EQ(watcher.client->state(), SessionState::connecting);
    world.crash(NodeId(1));
    world.restart(NodeId(2));
    world.restart(NodeId(3));

    EXPECT_EQ(call(connect("z2"), set_data("/app/e", "new")).error, Error::ok);
    world.restart(NodeId(1));
    world.run_for(Duration::seconds(5));

    EXPECT_THAT(watcher.events, testing::ElementsAre("/e"));
}

TEST_F(EnsembleTest, AServerThatWasAwayCatchesUpFromASnapshot) {
    start_servers(3, {{"snapCount", "10"}});
    const NodeId away = with_role(Role::follower);
    const NodeId leader = with_role(Role::leader);
    world.crash(away);
    ClientProcess& process = connect(world.name_of(leader));
    for (int i = 0; i < 50; ++i)
        call(process, create("/n", "", CreateMode::ephemeral_sequential));
    ASSERT_GT(server(leader).log()->state().log_start, Offset(10));

    world.restart(away);
    world.run_for(Duration::seconds(3));

    EXPECT_TRUE(server(away).member().tree().state() == server(leader).member().tree().state());
}

TEST_F(EnsembleTest, ReconfigReplacesVotersButNotWithServersThatAreDown) {
    start_servers(5,
                  {{"reconfigEnabled", "true"},
                   {"DigestAuthenticationProvider.superDigest", "super:secret"}});
    ClientProcess& process = connect("z3");
    const auto reconfig = [&](Buffer joining) {
        return call(process,
                    {.op = OpCode::reconfig, .zxid = Zxid(-1), .texts = {joining, "1,2", {}}})
            .error;
    };
    EXPECT_EQ(reconfig("server.6=z6:2888:3888,server.7=z7:2888:3888"), Error::new_config_no_quorum);

    EXPECT_EQ(reconfig("server.4=z4:2888:3888,server.5=z5:2888:3888"), Error::ok);
    for (const int id : {1, 2, 3})
        world.crash(NodeId(id));

    EXPECT_EQ(call(connect("z4,z5"), create("/a", "")).error, Error::ok);
}

TEST_F(EnsembleTest, AServerStopsIfEmptyServersHaveBegunAnotherEnsemble) {
    Properties properties{{"dataDir", "/data"},
                          {"clientPort", "2181"},
                          {"server.1", "z1:2888:3888"}};
    for (const int id : {1, 2, 3}) {
        world.add_node({.name = fmt::format("z{}", id)}, [&properties, id](auto reactors) {
            return std::make_unique<ServerProcess>(reactors.front(),
                                                   *config_from(properties, NodeId(id), "zoo.cfg"));
        });
    }
    world.start(NodeId(1));
    call(connect("z1"), create("/old", ""));
    world.crash(NodeId(1));
    properties.insert({{"server.2", "z2:2888:3888"}, {"server.3", "z3:2888:3888"}});
    world.start(NodeId(2));
    world.start(NodeId(3));
    ClientProcess& process = connect("z2");
    for (int i = 0; i < 5; ++i)
        call(process, create("/new", "", CreateMode::persistent_sequential));
    ASSERT_EQ(process.client->last_zxid_seen().value() >> 32, 1);

    world.restart(NodeId(1));
    world.run_for(Duration::seconds(5));

    EXPECT_THAT(static_cast<ServerProcess*>(world.program(NodeId(1)))->failure,
                testing::HasSubstr("different ensembles"));
}

TEST_F(EnsembleTest, TheDataOfAStandaloneServerCannotJoinAnEnsemble) {
    Properties properties{{"dataDir", "/data"}, {"clientPort", "2181"}};
    const NodeId node = world.add_node({.name = "z1"}, [&](auto reactors) {
        return std::make_unique<ServerProcess>(reactors.front(),
                                               *config_from(properties, NodeId(1), "zoo.cfg"));
    });
    world.start(node);
    world.run_for(Duration::seconds(1));
    ASSERT_EQ(server(node).member().state().role, Role::leader);
    world.crash(node);

    properties.insert({{"server.1", "z1:2888:3888"}, {"server.2", "z2:2888:3888"}});
    world.restart(node);
    world.run_for(Duration::seconds(1));

    EXPECT_THAT(static_cast<ServerProcess*>(world.program(node))->failure,
                testing::HasSubstr("use another dataDir"));
}

}  // namespace
}  // namespace glasslog::zookeeper
