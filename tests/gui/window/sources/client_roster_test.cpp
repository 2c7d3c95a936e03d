// Telling apart the clients of a real cluster that have one client id.

#include "gui/window/sources/client_roster.hpp"

#include "core/protocol/messages/groups/join_group.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/trace/kinds.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <fmt/format.h>
#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::ElementsAre;
using ::testing::Pair;

class ClientRosterTest : public ::testing::Test {
protected:
    // Broker N leads orders-N.
    ClientRosterTest() {
        for (const std::int32_t n : {1, 2})
            see(n, trace::kinds::LeaderChanged{"orders", PartitionIndex(n), NodeId(n)});
    }

    template <typename Kind>
    void see(std::int32_t node, const Kind& fields) {
        std::vector<trace::Event> out;
        roster_.see({.time = now_,
                     .id = trace::EventId(++last_id_),
                     .cause = trace::EventId(last_id_ - 1),
                     .node = NodeId(node),
                     .kind = trace::EventKind(Kind::kind.number),
                     .payload = trace::encode(fields)},
                    out);
        for (const trace::Event& event : out) {
            if (const auto named = trace::decode<trace::kinds::ClientNamed>(event))
                open_[named->connection] = names_[named->connection] = named->name;
            if (const auto closed = trace::decode<trace::kinds::ConnectionClosed>(event))
                open_.erase(closed->connection);
        }
    }

    void assign(const std::string& member, const std::vector<std::string>& partitions) {
        see(1, trace::kinds::MemberJoined{"billing", member, "rdkafka"});
        trace::kinds::MemberAssigned assigned{.group = "billing", .member = member};
        for (const std::string& partition : partitions)
            assigned.partitions.add(partition);
        see(1, assigned);
    }

    void open(std::int32_t node, std::int64_t connection, int process) {
        see(node,
            trace::kinds::ConnectionOpened{connection,
                                           no_node,
                                           NodeId(node),
                                           "",
                                           std::to_string(process)});
    }

    // The next event has this request as its cause.
    void ask_to_join(std::int64_t connection, int process) {
        open(1, connection, process);
        see(1, trace::kinds::ClientNamed{connection, "rdkafka"});
        see(1,
            trace::kinds::RequestReceived{
                .connection = connection,
                .api_key = std::int16_t(protocol::JoinGroupRequest::key)});
    }

    // These connections to a broker fetch twice a second.
    void fetch(const std::vector<std::int64_t>& connections, int count, std::int32_t broker = 2) {
        for (int i = 0; i < count; ++i) {
            for (const std::int64_t connection : connections) {
                see(broker, trace::kinds::ClientNamed{connection, "rdkafka"});
                see(broker,
                    trace::kinds::RequestReceived{
                        .connection = connection,
                        .api_key = std::int16_t(protocol::FetchRequest::key)});
            }
            now_ = now_ + Duration::milliseconds(500);
        }
    }

    Instant now_;
    std::uint64_t last_id_ = 0;
    ClientRoster roster_{
        [this] { return trace::EventId(++last_id_); },
        [](const ConnectionEnds& ends) { return ProcessId(std::stoi(ends.peer)); }};
    std::map<std::int64_t, std::string> names_;  // by connection
    std::map<std::int64_t, std::string> open_;   // those that still hold, and so keep a card
};

TEST_F(ClientRosterTest, AFetchThatOvertakesItsAssignmentFindsItsMemberLater) {
    assign("a", {"orders-1", "orders-2"});
    fetch({10}, 1);
    ASSERT_EQ(names_[10], "rdkafka");

    assign("a", {"orders-1"});
    assign("b", {"orders-2"});
    fetch({10}, 4);
    fetch({10, 11}, 8);

    EXPECT_EQ(names_[10], "rdkafka 2");
    EXPECT_EQ(names_[11], "rdkafka 3");
}

TEST_F(ClientRosterTest, AMemberGetsOnlyTheConnectionsOfItsProcess) {
    ask_to_join(1, 100);
    assign("a", {"orders-2"});
    open(2, 10, 200);
    open(2, 11, 100);

    fetch({10}, 1);
    fetch({10, 11}, 2);

    EXPECT_THAT(open_, ElementsAre(Pair(1, "rdkafka"), Pair(10, "rdkafka 2"), Pair(11, "rdkafka")));
}

TEST_F(ClientRosterTest, AMemberThatFetchesWithoutAPartitionIsNoReader) {
    ask_to_join(1, 100);
    assign("a", {"orders-1"});
    open(2, 10, 100);

    fetch({10}, 12);

    EXPECT_THAT(open_, ElementsAre(Pair(1, "rdkafka"), Pair(10, "rdkafka")));
}

TEST_F(ClientRosterTest, TwoProcessesThatReadFromDifferentBrokersAreTwoReaders) {
    open(2, 10, 100);
    fetch({10}, 3);
    open(1, 11, 200);

    fetch({11}, 3, 1);

    EXPECT_THAT(open_, ElementsAre(Pair(10, "rdkafka"), Pair(11, "rdkafka 2")));
}

TEST(PeerProcessTest, FindsTheProcessAtTheOtherEndWhileTheConnectionIsOpen) {
    namespace ip = boost::asio::ip;
    boost::asio::io_context context;
    ip::tcp::acceptor acceptor(context, {ip::address_v4::loopback(), 0});
    ip::tcp::socket client(context);
    client.connect(acceptor.local_endpoint());
    const ip::tcp::socket accepted = acceptor.accept();
    const ConnectionEnds ends{fmt::format("127.0.0.1:{}", accepted.local_endpoint().port()),
                              fmt::format("127.0.0.1:{}", accepted.remote_endpoint().port())};

    EXPECT_EQ(peer_process(ends), getpid());
    client.close();
    EXPECT_EQ(peer_process(ends), std::nullopt);
}

TEST_F(ClientRosterTest, TheLastFetchOfAFormerOwnerKeepsItsName) {
    assign("a", {"orders-1", "orders-2"});
    fetch({10}, 4);

    assign("a", {"orders-1"});
    assign("b", {"orders-2"});
    fetch({10}, 1);
    fetch({11}, 8);

    EXPECT_EQ(names_[10], "rdkafka");
    EXPECT_EQ(names_[11], "rdkafka 2");
}

TEST_F(ClientRosterTest, AFormerOwnerWhoseAssignmentComesLateIsNoReader) {
    assign("a", {});
    fetch({10}, 7);
    ASSERT_EQ(names_[10], "rdkafka 2");

    assign("a", {"orders-1", "orders-2"});
    assign("a", {"orders-1"});
    assign("b", {"orders-2"});
    fetch({11, 10}, 1);
    fetch({11}, 8);

    EXPECT_THAT(open_, ElementsAre(Pair(11, "rdkafka 3")));
}

TEST_F(ClientRosterTest, TwoOwnersInTurnAreNoReadersIfOnlyTheLastAssignmentIsReported) {
    fetch({10}, 6);
    fetch({11}, 6);
    ASSERT_THAT(open_, ElementsAre(Pair(10, "rdkafka"), Pair(11, "rdkafka 2")));

    assign("b", {"orders-2"});
    fetch({11}, 1);

    EXPECT_THAT(open_, ElementsAre(Pair(11, "rdkafka 3")));
}

TEST_F(ClientRosterTest, ATrueReaderIsTheOnlyOneAfterALateAssignment) {
    fetch({10}, 6);
    fetch({11, 12}, 6);

    assign("b", {"orders-2"});
    fetch({11, 12}, 6);

    EXPECT_THAT(open_, ElementsAre(Pair(11, "rdkafka 4"), Pair(12, "rdkafka 3")));
}

TEST_F(ClientRosterTest, AReaderKeepsItsCardWhenAMemberBeginsToFetchBesideIt) {
    fetch({10}, 20);

    assign("a", {"orders-2"});

    for (int round = 0; round < 8; ++round) {
        fetch({11, 10}, 1);
        ASSERT_THAT(open_, ElementsAre(Pair(10, "rdkafka"), Pair(11, "rdkafka 2"))) << round;
    }
}

TEST_F(ClientRosterTest, AReaderKeepsItsNameIfAnAssignmentCannotExplainItsConnection) {
    assign("a", {"orders-2"});
    fetch({10, 11}, 7);

    assign("a", {"orders-2"});
    assign("b", {"orders-1"});

    EXPECT_THAT(open_, ElementsAre(Pair(10, "rdkafka"), Pair(11, "rdkafka 2")));
}

}  // namespace
}  // namespace glasslog::gui
