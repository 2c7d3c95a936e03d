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

    // Starts z1 alone. It reads `zoo_cfg` and `my_id` again at every restart.
    NodeId start_single_server() {
        const NodeId node = world.add_node({.name = "z1"}, [this](auto reactors) {
            return std::make_unique<ServerProcess>(reactors.front(),
                                                   *config_from(zoo_cfg, my_id, "zoo.cfg"));
        });
        world.start(node);
        world.run_for(Duration::seconds(1));
        return node;
    }

    void crash_and_restart(NodeId node) {
        world.crash(node);
        world.restart(node);
        world.run_for(Duration::seconds(1));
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

    Server& server(NodeId id) { return static_cast<ServerProcess*>(world.program(id))->server; }

    const std::string& failure(NodeId id) {
        return static_cast<ServerProcess*>(world.program(id))->failure;
    }

    NodeId with_role(Role role) {
        for (NodeId id(1); id <= NodeId(server_count); ++id) {
            if (world.is_running(id) && server(id).member().state().role == role) return id;
        }
        return no_node;
    }

    std::vector<NodeId> servers_except(NodeId one) const {
        std::vector<NodeId> others;
        for (NodeId id(1); id <= NodeId(server_count); ++id) {
            if (id != one) others.push_back(id);
        }
        return others;
    }

    const Properties with_reconfig{{"reconfigEnabled", "true"},
                                   {"DigestAuthenticationProvider.superDigest", "super:secret"}};
    Properties zoo_cfg{{"dataDir", "/data"}, {"clientPort", "2181"}};
    NodeId my_id{1};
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

TEST_F(EnsembleTest, AClientLeavesASilentServerBeforeItsSessionCanExpire) {
    start_servers(3);
    ClientProcess& process = connect("z1");
    call(process, create("/lock", "", CreateMode::ephemeral));

    world.pause(NodeId(1));
    world.run_for(process.client->session_timeout() * 3 / 4);

    EXPECT_THAT(process.states,
                testing::ElementsAre(SessionState::connected, SessionState::connecting));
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
    start_servers(5, with_reconfig);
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

TEST_F(EnsembleTest, AReconfigIsRefusedWhileAnotherIsOnItsWay) {
    start_servers(3, with_reconfig);
    const NodeId leader = with_role(Role::leader);
    ClientProcess& process = connect(world.name_of(leader));
    const std::vector<NodeId> followers = servers_except(leader);
    for (const NodeId follower : followers)
        world.pause(follower);
    std::vector<Error> errors;

    for (const char* joining : {"server.4=z4:1:2:observer", "server.5=z5:1:2:observer"}) {
        process.client->send({.op = OpCode::reconfig, .zxid = Zxid(-1), .texts = {joining, {}, {}}},
                             [&](Reply reply) { errors.push_back(reply.error); });
    }
    world.run_for(Duration::milliseconds(100));
    for (const NodeId follower : followers)
        world.resume(follower);
    world.run_for(Duration::seconds(3));

    EXPECT_THAT(errors, testing::ElementsAre(Error::ok, Error::reconfig_in_progress));
}

TEST_F(EnsembleTest, AVoterThatIsDownIsRemovedBeforeOneThatRuns) {
    start_servers(3, with_reconfig);
    const NodeId leader = with_role(Role::leader);
    const std::vector<NodeId> followers = servers_except(leader);
    world.crash(followers.back());
    world.run_for(Duration::seconds(3));
    ClientProcess& process = connect(world.name_of(leader));
    const std::string leaving = fmt::format("{},{}", followers.front(), followers.back());

    const Reply reply =
        call(process, {.op = OpCode::reconfig, .zxid = Zxid(-1), .texts = {{}, leaving, {}}});

    EXPECT_EQ(reply.error, Error::ok);
    EXPECT_EQ(server(leader).log()->state().voters().all().size(), 1U);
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

    EXPECT_THAT(failure(NodeId(1)), testing::HasSubstr("different ensembles"));
}

TEST_F(EnsembleTest, TheDataOfAStandaloneServerCannotJoinAnEnsemble) {
    const NodeId node = start_single_server();
    ASSERT_EQ(server(node).member().state().role, Role::leader);

    zoo_cfg.insert({{"server.1", "z1:2888:3888"}, {"server.2", "z2:2888:3888"}});
    crash_and_restart(node);

    EXPECT_THAT(failure(node), testing::HasSubstr("use another dataDir"));
}

TEST_F(EnsembleTest, AServerRefusesTheDataOfAnotherId) {
    zoo_cfg.insert({{"server.1", "z1:2888:3888"}, {"server.2", "z2:2888:3888"}});
    const NodeId node = start_single_server();

    my_id = NodeId(2);
    crash_and_restart(node);

    EXPECT_THAT(failure(node), testing::HasSubstr("belongs to server 1, but myid is 2"));
}

TEST_F(EnsembleTest, AServerThatHasLostItsDataRefusesItsClients) {
    const NodeId node = start_single_server();
    ClientProcess& process = connect("z1");
    call(process, create("/a", ""));

    zoo_cfg["dataDir"] = "/empty";
    crash_and_restart(node);
    world.run_for(Duration::seconds(5));

    ASSERT_EQ(server(node).member().state().role, Role::leader);
    EXPECT_EQ(process.client->state(), SessionState::connecting);
}

TEST_F(EnsembleTest, RestoringWatchesDoesNotAdvanceTheClientsZxid) {
    const NodeId node = start_single_server();
    ClientProcess& process = connect("z1");
    const Zxid seen = call(process, get_data("/", Watch::yes)).zxid;

    crash_and_restart(node);  // The new epoch raises the server's zxid.
    world.run_for(Duration::seconds(5));

    ASSERT_EQ(server(node).member().state().watches.all().size(), 1U);
    ASSERT_GT(server(node).member().tree().state().zxid, seen);
    EXPECT_EQ(process.client->last_zxid_seen(), seen);
}

TEST_F(EnsembleTest, OnlyAServerThatHasNotFailedMarksItsStopAsClean) {
    const NodeId node = start_single_server();
    const auto files_after_stop = [&] {
        server(node).stop([] {});
        world.run_for(Duration::seconds(5));
        return world.disk(node).files();
    };
    const auto has_marker = testing::Contains(testing::EndsWith(".kafka_cleanshutdown"));
    EXPECT_THAT(files_after_stop(), has_marker);
    crash_and_restart(node);

    world.inject(sim::FailSync{node, ""});
    connect("z1");  // The opening of its session needs a sync.

    ASSERT_TRUE(world.run_until([&] { return !failure(node).empty(); }, Duration::seconds(10)));
    EXPECT_THAT(files_after_stop(), testing::Not(has_marker));
}

}  // namespace
}  // namespace glasslog::zookeeper
