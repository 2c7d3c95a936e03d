#include "core/zookeeper/member/member.hpp"

#include <gmock/gmock.h>

namespace glasslog::zookeeper {
namespace {

// One member that leads, with a log that commits when the test calls commit().
class MemberTest : public testing::Test {
protected:
    MemberTest() { member.enter(now, Role::leader); }

    static MemberOptions options() {
        MemberOptions result{.tick = Duration::seconds(2),
                             .session_timeout_min = Duration::seconds(4)};
        result.watch_bytes_max = 10'000;
        return result;
    }

    void take(MemberEffects effects) {
        for (const Output& output : effects.outputs)
            seen.push_back(fmt::format("{} {}", output.connection, name(output.header.op)));
        for (const Closing& closing : effects.closings)
            seen.push_back(fmt::format("{} closed", closing.connection));
        for (auto* commands : {&effects.submit, &effects.propose})
            log.insert(log.end(), commands->begin(), commands->end());
    }

    void commit() {
        for (const Command& command : std::exchange(log, {}))
            take(member.apply(now, command, {++offset, LeaderEpoch(1)}));
    }

    void connect(std::uint64_t id, const ConnectRequest& request = {}) {
        member.open(now, ConnectionId(id), {"127.0.0.1"});
        take(member.greet(now,
                          ConnectionId(id),
                          encode(request).view(),
                          std::string(password_bytes, 'p')));
        commit();
    }

    void send(std::uint64_t id, const Request& request) {
        take(member.receive(now, ConnectionId(id), encode(request)));
    }

    void wait(Duration time) {
        for (const Instant end = now + time; now < end;) {
            now = now + member.timer_interval();
            take(member.on_timer(now, WallTime()));
            commit();
        }
    }

    std::size_t session_count() const { return member.tree().state().sessions.size(); }

    const ClientConnection& connection(std::uint64_t id) const {
        return member.state().connections.at(ConnectionId(id));
    }

    Member member{options()};
    Instant now;
    Offset offset;
    std::vector<Command> log;
    std::vector<std::string> seen;
};

TEST_F(MemberTest, SendsOneEventBeforeTheReplyThatShowsTheChange) {
    connect(1);
    send(1, get_data("/", Watch::yes));
    send(1, add_watch("/", WatchType::recursive));
    seen.clear();

    send(1, set_data("/", "x"));
    commit();

    EXPECT_THAT(seen, testing::ElementsAre("1 notification", "1 setData"));
    EXPECT_EQ(member.state().watches.all().size(), 1U);
}

TEST_F(MemberTest, AReadWaitsForTheWritesBeforeIt) {
    connect(1);

    send(1, set_data("/", "x"));

    EXPECT_TRUE(member.is_ready_for(ConnectionId(1), encode(set_data("/", "y")).view()));
    EXPECT_FALSE(member.is_ready_for(ConnectionId(1), encode(get_data("/")).view()));
}

TEST_F(MemberTest, ReportsNoChangeOfAZnodeThatTheClientMayNotRead) {
    connect(1);
    send(1, add_watch("/", WatchType::recursive));
    Request secret = create("/secret", "");
    secret.acl = {{all_permissions, {"digest", "ana:x"}}};
    seen.clear();

    send(1, secret);
    send(1, remove("/secret"));
    commit();

    EXPECT_THAT(seen, testing::ElementsAre("1 create", "1 delete"));
}

TEST_F(MemberTest, RestoredWatchesRevealNoChangeOfAZnodeThatTheClientMayNotRead) {
    connect(1);
    Request secret = create("/secret", "");
    secret.acl = {{all_permissions, {"digest", "ana:x"}}};
    send(1, secret);
    commit();
    const Request restore{.op = OpCode::set_watches,
                          .watches = {{"/secret"}, {"/secret"}, {"/secret"}}};
    connect(2);
    send(2, {.op = OpCode::auth, .data = "ana:x", .texts = {"digest"}});
    seen.clear();

    send(1, restore);
    send(2, restore);
    send(2, set_data("/secret", "x"));
    commit();

    EXPECT_THAT(seen,
                testing::ElementsAre("1 setWatches",
                                     "2 notification",
                                     "2 notification",
                                     "2 notification",
                                     "2 setWatches",
                                     "2 setData"));
    EXPECT_EQ(member.state().watches.of(ConnectionId(1)).size(), 3U)
        << "checkWatches would show that one is missing";
}

TEST_F(MemberTest, ChecksTheAclThatAZnodeHadAtThatPartOfAMulti) {
    connect(1);
    send(1, add_watch("/", WatchType::recursive));
    Request secret = create("/a", "");
    secret.acl = {{all_permissions, {"digest", "ana:x"}}};
    seen.clear();

    send(1, multi({secret, remove("/a")}));
    send(1, multi({create("/a", ""), remove("/a"), secret}));
    commit();

    EXPECT_THAT(seen,
                testing::ElementsAre("1 multi", "1 notification", "1 notification", "1 multi"));
}

TEST_F(MemberTest, AClientCannotClaimAnAddressOrACertificate) {
    connect(1);

    send(1, {.op = OpCode::auth, .data = "10.0.0.1", .texts = {"ip"}});
    const std::vector<Identity> identities = connection(1).identities;
    send(1, {.op = OpCode::auth, .data = "CN=admin", .texts = {"x509"}});

    ASSERT_EQ(identities.size(), 1U);
    EXPECT_EQ(identities.front().id, "127.0.0.1");
    EXPECT_EQ(seen.back(), "1 closed");
}

TEST_F(MemberTest, AClientCannotClaimToBeTheSuperUser) {
    connect(1);

    send(1, {.op = OpCode::auth, .data = "super:guess", .texts = {"super"}});

    EXPECT_EQ(seen.back(), "1 closed");
}

TEST_F(MemberTest, ACopyOfAnOpeningLeavesTheConnectionInItsSession) {
    member.open(now, ConnectionId(1), {"127.0.0.1"});
    const std::string password(password_bytes, 'p');
    take(member.greet(now, ConnectionId(1), encode(ConnectRequest{}).view(), password));
    const Command opening = log.at(0);
    commit();
    const SessionId first = connection(1).session;
    send(1, set_data("/", "x"));

    log.insert(log.begin(), opening);
    commit();

    EXPECT_EQ(session_count(), 2U);
    EXPECT_EQ(connection(1).session, first);
    EXPECT_THAT(seen, testing::ElementsAre("1 connect", "1 setData"));
}

TEST_F(MemberTest, ExpiresASilentSessionAtTheTickAfterItsTimeout) {
    connect(1);

    wait(Duration::milliseconds(5'500));
    EXPECT_EQ(session_count(), 1U);
    wait(Duration::milliseconds(500));

    EXPECT_EQ(session_count(), 0U);
    EXPECT_EQ(seen.back(), "1 closed");
}

TEST_F(MemberTest, ALeaderThatWasPausedExpiresNobodyAtOnce) {
    connect(1);
    wait(Duration::seconds(1));

    now = now + Duration::seconds(60);
    wait(Duration::seconds(1));

    EXPECT_EQ(session_count(), 1U);
    EXPECT_EQ(member.state().connections.size(), 1U);
}

TEST_F(MemberTest, ClosesTheConnectionWithTheMostWatchesAtTheLimit) {
    connect(1);
    connect(2);
    for (int i = 0; i < 50; ++i)
        send(1, exists(fmt::format("/{}", i), Watch::yes));

    for (int i = 0; i < 20; ++i)
        send(2, exists(fmt::format("/{}", i), Watch::yes));

    EXPECT_THAT(seen, testing::Contains("1 closed"));
    EXPECT_EQ(member.state().watches.all().size(), 20U);
}

TEST_F(MemberTest, WithoutAQuorumItServesOnlyReadsToClientsThatAcceptThis) {
    connect(1);
    seen.clear();

    take(member.enter(now, Role::read_only));
    connect(2, {.accepts_read_only = false});
    connect(3, {.accepts_read_only = true});
    send(3, set_data("/", "x"));

    EXPECT_THAT(seen, testing::ElementsAre("1 closed", "2 closed", "3 connect", "3 setData"));
    EXPECT_TRUE(log.empty());
}

}  // namespace
}  // namespace glasslog::zookeeper
