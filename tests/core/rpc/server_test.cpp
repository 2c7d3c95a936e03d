#include "core/protocol/codec/decoded_size.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/protocol/messages/transactions/write_txn_markers.hpp"
#include "core/rpc/strangers.hpp"
#include "tests/core/rpc/rig.hpp"

namespace glasslog::rpc {
namespace {

class ServerTest : public RpcTest {
protected:
    static Bytes length_only(std::int32_t length) {
        std::vector<std::uint8_t> bytes;
        append_be(bytes, length);
        return Bytes::from(std::move(bytes));
    }

    // In one chunk: a Fetch, and `more` bytes of a following frame of 60 KiB.
    static Bytes fetch_and_more(std::size_t more) {
        protocol::RequestHeader header;
        header.request_api_key = protocol::FetchRequest::key;
        Payload all = protocol::encode_request_frame(header, {});
        all.append(Payload(length_only(60 * 1024)));
        all.append(Payload(Bytes::from(std::vector<std::uint8_t>(more))));
        return all.flatten();
    }

    RawPeer& send_large(protocol::ApiKey key) {
        protocol::RequestHeader header;
        header.request_api_key = key;
        const Bytes body = Bytes::from(std::vector<std::uint8_t>(100'000));
        RawPeer& peer = connect();
        peer.read_all();
        peer.send(protocol::encode_request_frame(header, Payload(body)).flatten());
        world_.run_for(Duration::milliseconds(100));
        return peer;
    }

    // With one unanswered request. The reserve is enough for four of send_large().
    void serve_without_memory(std::vector<std::string> protected_listeners = {}) {
        serve({.request_bytes_max = 200'000,
               .memory_bytes_max = 200'000,
               .reserve_bytes_max = 450'000,
               .protected_listeners = std::move(protected_listeners)});
        send_large(protocol::ProduceRequest::key);
        server_->charge(handler_.requests.at(0).responder, 200'000);
    }
};

TEST_F(ServerTest, SendsResponsesInTheOrderOfTheRequests) {
    serve({});
    RawPeer& peer = connect();
    peer.read_all();
    for (const int correlation : {1, 2, 3})
        peer.send_request(correlation);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 3; }));

    for (std::size_t i = 3; i > 0; --i)
        handler_.requests[i - 1].responder.respond({});

    ASSERT_TRUE(run_until([&] { return peer.answered.size() == 3; }));
    EXPECT_EQ(peer.answered, (std::vector<std::int32_t>{1, 2, 3}));
}

TEST_F(ServerTest, LimitsTheUnansweredRequestsOfAConnection) {
    serve({.in_flight_count_max = 2});
    RawPeer& peer = connect();
    peer.read_all();
    for (int correlation = 0; correlation < 5; ++correlation)
        peer.send_request(correlation);

    world_.run_for(Duration::seconds(1));
    EXPECT_EQ(handler_.requests.size(), 2U);
    handler_.requests[0].responder.respond({});

    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 3; }));
    world_.run_for(Duration::seconds(1));
    EXPECT_EQ(handler_.requests.size(), 3U);
}

TEST_F(ServerTest, ClosesAConnectionAfterAnInvalidLength) {
    for (const std::int32_t length : {-1, 2'000'000'000}) {
        serve({});
        RawPeer& peer = connect();
        peer.read_all();
        const Instant before = world_.now();

        peer.send(length_only(length));

        ASSERT_TRUE(run_until([&] { return peer.is_ended; }));
        EXPECT_LT(world_.now() - before, Duration::milliseconds(100));
        EXPECT_EQ(server_->counters().garbage_closed_count, 1U);
        EXPECT_TRUE(has_log_line_with("socket.request.max.bytes"));
        EXPECT_LT(server_->counters().memory_bytes_peak, 1000U);
        log_lines_.clear();
        peers_.clear();
        server_.reset();
    }
}

TEST_F(ServerTest, ClosesAConnectionAfterAnInvalidHeader) {
    serve({});
    RawPeer& garbage = connect();
    RawPeer& other = connect();
    garbage.read_all();
    other.read_all();

    garbage.send(Bytes::copy_of(as_bytes(std::string("\0\0\0\x10GET / HTTP/1.1\r\n", 20))));
    other.send_request(1);

    ASSERT_TRUE(run_until([&] { return garbage.is_ended && handler_.requests.size() == 1; }));
    EXPECT_EQ(server_->counters().garbage_closed_count, 1U);
    EXPECT_FALSE(other.is_ended);
}

TEST_F(ServerTest, ClosesIdleConnectionsAlsoWithAnIncompleteFrame) {
    serve({.idle_max = Duration::seconds(2)});
    RawPeer& silent = connect();
    RawPeer& half = connect();
    silent.read_all();
    half.read_all();
    half.send(length_only(100));
    const Instant before = world_.now();

    world_.run_for(Duration::milliseconds(1900));
    EXPECT_FALSE(silent.is_ended || half.is_ended);
    ASSERT_TRUE(run_until([&] { return silent.is_ended && half.is_ended; }));

    EXPECT_LE(world_.now() - before, Duration::milliseconds(2500));
    EXPECT_EQ(server_->counters().idle_closed_count, 2U);
    EXPECT_TRUE(has_log_line_with("connections.max.idle.ms"));
    EXPECT_EQ(server_->memory_bytes(), 0U);
}

TEST_F(ServerTest, AStrangerHasOneSmallRequestAtATimeAndLittleTime) {
    serve({.login_listeners = {"PLAINTEXT"}});
    RawPeer& eager = connect();
    eager.read_all();
    eager.send_request(1);
    eager.send_request(2);

    EXPECT_TRUE(send_large(protocol::ProduceRequest::key).is_ended);
    world_.run_for(Duration::seconds(9));
    EXPECT_FALSE(eager.is_ended);
    world_.run_for(Duration::seconds(1));

    EXPECT_TRUE(eager.is_ended);
    EXPECT_EQ(handler_.requests.size(), 1U);
}

TEST_F(ServerTest, NewStrangersReplaceOldOnesButNotThoseWhoHaveLoggedIn) {
    serve({.login_listeners = {"PLAINTEXT"}, .stranger_count_max = 1});
    RawPeer& member = connect();
    member.read_all();
    member.send_request(1);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));
    handler_.requests[0].responder.respond({}, Responder::Login::accepted);
    RawPeer& old = connect();
    old.read_all();

    connect();
    world_.run_for(Duration::seconds(1));
    EXPECT_TRUE(old.is_ended);
    world_.run_for(Duration::seconds(20));

    EXPECT_FALSE(member.is_ended);
    EXPECT_EQ(server_->connection_count(), 1U);
}

TEST_F(ServerTest, AStrangerAtAProtectedListenerReplacesNobody) {
    serve({.connection_count_max = 1,
           .protected_listeners = {"PLAINTEXT"},
           .login_listeners = {"PLAINTEXT"}});
    RawPeer& member = connect();
    member.read_all();
    member.send_request(1);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));
    handler_.requests[0].responder.respond({}, Responder::Login::accepted);

    connect();
    world_.run_for(Duration::seconds(1));

    EXPECT_FALSE(member.is_ended);
}

TEST(StrangersTest, TheAddressWithMostLosesItsOldest) {
    Strangers strangers;
    strangers.add("z", 1);
    strangers.add("a", 2);
    EXPECT_EQ(strangers.next_to_close(), 1U);

    strangers.add("a", 3);

    EXPECT_EQ(strangers.next_to_close(), 2U);
}

TEST_F(ServerTest, KeepsAConnectionWithAnUnansweredRequest) {
    serve({.idle_max = Duration::seconds(2)});
    RawPeer& peer = connect();
    peer.read_all();
    peer.send_request(1);

    world_.run_for(Duration::seconds(10));
    ASSERT_EQ(handler_.requests.size(), 1U);
    handler_.requests[0].responder.respond({});

    EXPECT_TRUE(run_until([&] { return peer.answered.size() == 1; }));
}

TEST_F(ServerTest, LimitsTheMemoryForAClientThatDoesNotRead) {
    constexpr std::size_t answer = 64 * 1024;
    constexpr std::size_t count = 1000;
    handler_.answer_bytes = answer;
    serve({.in_flight_count_max = 16, .response_queue_bytes_max = 1024 * 1024});
    RawPeer& slow = connect();
    for (std::size_t i = 0; i < count; ++i)
        slow.send_request(static_cast<std::int32_t>(i));
    RawPeer& other = connect();
    other.read_all();

    world_.run_for(Duration::seconds(3));
    EXPECT_LT(handler_.answered_count, 100U);
    EXPECT_LT(server_->counters().memory_bytes_peak, 3U * 1024 * 1024);
    other.send_request(1);
    ASSERT_TRUE(run_until([&] { return other.answered.size() == 1; }));

    slow.read_all();
    ASSERT_TRUE(run_until([&] { return slow.answered.size() == count; }));
    for (std::size_t i = 0; i < count; ++i)
        ASSERT_EQ(slow.answered[i], static_cast<std::int32_t>(i));
    EXPECT_EQ(server_->memory_bytes(), 0U);
}

TEST_F(ServerTest, HandlesNoRequestWhileAFetchIsUnanswered) {
    serve({});
    RawPeer& peer = connect();
    peer.read_all();
    peer.send_request(0);
    peer.send_request(1, protocol::FetchRequest::key);
    peer.send_request(2, protocol::FetchRequest::key);
    peer.send_request(3);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 2; }));
    world_.run_for(Duration::seconds(1));
    ASSERT_EQ(handler_.requests.size(), 2U);

    handler_.requests[0].responder.respond({});
    world_.run_for(Duration::seconds(1));
    ASSERT_EQ(handler_.requests.size(), 2U);
    handler_.requests[1].responder.respond({});
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 3; }));
    handler_.requests[2].responder.respond({});
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 4; }));
    handler_.requests[3].responder.respond({});

    ASSERT_TRUE(run_until([&] { return peer.answered.size() == 4; }));
    EXPECT_EQ(peer.answered, (std::vector<std::int32_t>{0, 1, 2, 3}));
}

TEST_F(ServerTest, ClosesConnectionsThatDoNotReadWhenMemoryForResponsesIsShort) {
    handler_.answer_bytes = 256 * 1024;
    serve({.response_queue_bytes_max = 512 * 1024,
           .answer_bytes_max = 1024 * 1024,
           .stall_max = Duration::seconds(5)});
    RawPeer& slow = connect();
    for (int i = 0; i < 20; ++i)
        slow.send_request(i);

    world_.run_for(Duration::seconds(1));
    EXPECT_LT(server_->answer_bytes_left(), 512U * 1024);
    EXPECT_EQ(server_->counters().stall_closed_count, 0U);

    ASSERT_TRUE(run_until([&] { return server_->counters().stall_closed_count == 1; }));
    EXPECT_EQ(server_->answer_bytes_left(), 1024U * 1024);
    EXPECT_EQ(server_->memory_bytes(), 0U);
}

TEST_F(ServerTest, ServesAnotherTenantWhileOneHasUsedUpTheMemory) {
    serve({.request_bytes_max = 1 << 20, .memory_bytes_max = 1 << 20});
    handler_.tenant = "eve";
    for (int i = 0; i < 15; ++i)
        send_large(protocol::ProduceRequest::key);
    const std::size_t taken = handler_.requests.size();
    ASSERT_LT(taken, 15U);

    handler_.tenant = "shop";
    for (int i = 0; i < 4; ++i)
        send_large(protocol::ProduceRequest::key);
    ASSERT_EQ(handler_.requests.size(), taken + 1) << "its share is an eighth";
    handler_.requests.back().responder.respond({});
    world_.run_for(Duration::milliseconds(100));

    EXPECT_GT(handler_.requests.size(), taken + 1);
    EXPECT_TRUE(has_log_line_with("requests wait for \"eve\""));
}

TEST_F(ServerTest, LeavesRoomForTheFetchOfAnotherTenant) {
    handler_.answer_bytes = 2 << 20;
    serve(
        {.request_bytes_max = 1024, .answer_bytes_max = 256 << 10, .memory_bytes_max = 512 << 10});
    handler_.tenant = "eve";
    connect().send_request(1);
    ASSERT_TRUE(run_until([&] { return server_->answer_bytes_left() == 0; }));
    handler_.answer_bytes.reset();

    connect().send_request(2);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));
    handler_.tenant = "shop";
    connect().send_request(3);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 2; }));

    EXPECT_EQ(server_->room_for(handler_.requests[0].responder), 0U);
    EXPECT_GT(server_->room_for(handler_.requests[1].responder), 60'000U);
}

TEST_F(ServerTest, ClosesATricklingConnectionOnlyWhileMemoryIsShort) {
    serve({.request_bytes_max = 200'000, .memory_bytes_max = 200'000});
    const auto begin_request = [&]() -> RawPeer& {
        RawPeer& peer = connect();
        peer.read_all();
        peer.send(length_only(200'000));
        peer.send(Bytes::from(std::vector<std::uint8_t>(150'000)));
        return peer;
    };
    RawPeer& first = begin_request();
    const auto trickle = [&](int seconds) {
        for (int i = 0; i < seconds && !first.is_ended; ++i) {
            first.send(Bytes::from(std::vector<std::uint8_t>(1)));
            world_.run_for(Duration::seconds(1));
        }
    };
    trickle(60);
    ASSERT_FALSE(first.is_ended);

    for (int i = 0; i < 3; ++i) {
        begin_request();
        trickle(6);
    }

    EXPECT_TRUE(first.is_ended);
}

// The start of the next frame uses memory while the Fetch waits.
TEST_F(ServerTest, ClosesConnectionsWithAWaitingFetchWhenMemoryIsShort) {
    serve({.request_bytes_max = 64 * 1024,
           .memory_bytes_max = 1024 * 1024,
           .stall_max = Duration::seconds(5)});
    for (int i = 0; i < 40; ++i) {
        RawPeer& peer = connect();
        peer.send(fetch_and_more(59 * 1024));
    }
    world_.run_for(Duration::seconds(1));
    ASSERT_EQ(server_->memory_bytes_left(), 0U);
    RawPeer& poll = connect();
    poll.read_all();
    poll.send_request(1, protocol::FetchRequest::key);
    RawPeer& other = connect();
    other.send(length_only(32 * 1024));
    other.send(Bytes::from(std::vector<std::uint8_t>(32 * 1024)));

    world_.run_for(Duration::seconds(12));

    EXPECT_GT(server_->memory_bytes_left(), 100U * 1024);
    EXPECT_LT(server_->counters().stall_closed_count, 40U);
    EXPECT_FALSE(poll.is_ended) << "it holds nothing";
}

TEST_F(ServerTest, RequestsDoNotUseTheMemoryForResponses) {
    serve_without_memory();

    EXPECT_EQ(server_->answer_bytes_left(), ServerLimits().answer_bytes_max);
}

TEST_F(ServerTest, ReadsLargeFetchesWithinTheReserve) {
    serve_without_memory();

    send_large(protocol::ApiVersionsRequest::key);
    for (int i = 0; i < 5; ++i)
        send_large(protocol::FetchRequest::key);

    ASSERT_EQ(handler_.requests.size(), 1U + 4U);
    EXPECT_EQ(handler_.requests[1].header.request_api_key, protocol::FetchRequest::key);
    handler_.requests[1].responder.respond({});
    send_large(protocol::FetchRequest::key);
    EXPECT_EQ(handler_.requests.size(), 1U + 5U);
}

TEST_F(ServerTest, ReadsVerificationsAndMarkersWithinTheReserve) {
    serve_without_memory();

    send_large(protocol::AddPartitionsToTxnRequest::key);
    send_large(protocol::WriteTxnMarkersRequest::key);

    EXPECT_EQ(handler_.requests.size(), 1U + 2U);
}

TEST_F(ServerTest, AProtectedListenerUsesTheReserveExceptForProduce) {
    serve_without_memory({"PLAINTEXT"});

    send_large(protocol::ProduceRequest::key);
    send_large(protocol::ApiVersionsRequest::key);

    ASSERT_EQ(handler_.requests.size(), 2U);
    EXPECT_EQ(handler_.requests[1].header.request_api_key, protocol::ApiVersionsRequest::key);
}

TEST_F(ServerTest, ClosesAConnectionWhoseWaitingFetchKeepsTheReserve) {
    serve_without_memory();
    RawPeer& greedy = send_large(protocol::FetchRequest::key);
    ASSERT_EQ(handler_.requests.size(), 2U);

    send_large(protocol::ProduceRequest::key);

    EXPECT_TRUE(run_until([&] { return greedy.is_ended; }));
}

TEST_F(ServerTest, ClosesAConnectionWhenAResponseIsTooLarge) {
    handler_.answer_bytes = 5000;
    serve({.answer_frame_bytes_max = 4000});
    RawPeer& peer = connect();
    peer.read_all();

    peer.send_request(1);

    ASSERT_TRUE(run_until([&] { return peer.is_ended; }));
    EXPECT_TRUE(has_log_line_with("the response to ApiVersions has 5000 bytes"));
    EXPECT_EQ(server_->memory_bytes(), 0U);
    EXPECT_EQ(server_->answer_bytes_left(), ServerLimits().answer_bytes_max);
}

TEST_F(ServerTest, ClosesStalledConnectionsWhenMemoryIsShort) {
    handler_.answer_bytes = 512 * 1024;
    serve({.request_bytes_max = 64 * 1024,
           .response_queue_bytes_max = 4 * 1024 * 1024,
           .memory_bytes_max = 2 * 1024 * 1024,
           .stall_max = Duration::seconds(5)});
    RawPeer& slow = connect();
    for (int i = 0; i < 20; ++i)
        slow.send_request(i);
    world_.run_for(Duration::seconds(1));
    ASSERT_EQ(server_->memory_bytes_left(), 0U);
    RawPeer& other = connect();
    other.read_all();

    // More than the memory that each connection may always use.
    other.send(length_only(32 * 1024));
    other.send(Bytes::from(std::vector<std::uint8_t>(32 * 1024)));

    ASSERT_TRUE(run_until([&] { return server_->counters().stall_closed_count == 1; }));
    EXPECT_TRUE(has_log_line_with("memory is low"));
    ASSERT_TRUE(run_until([&] { return server_->memory_bytes_left() > 1024 * 1024; }));
}

TEST_F(ServerTest, CompletesOneRequestAtATimeWhenIncompleteOnesUseUpTheMemory) {
    serve({.request_bytes_max = 200'000, .memory_bytes_max = 200'000});
    protocol::RequestHeader header;
    header.request_api_key = protocol::ProduceRequest::key;
    const Payload body(Bytes::from(std::vector<std::uint8_t>(190'000)));
    const Bytes frame = protocol::encode_request_frame(header, body).flatten();
    for (int i = 0; i < 8; ++i)
        connect().send(frame.slice(0, 40'000));
    world_.run_for(Duration::milliseconds(100));

    for (const auto& peer : peers_)
        peer->send(frame.slice(40'000, frame.size() - 40'000));
    for (std::size_t count = 1; count <= 8; ++count) {
        world_.run_for(Duration::milliseconds(100));
        ASSERT_GE(handler_.requests.size(), count);
        handler_.requests[count - 1].responder.respond({});
    }

    EXPECT_EQ(server_->counters().stall_closed_count, 0U);
    EXPECT_LT(server_->counters().memory_bytes_peak, 200'000U + 190'000U + 8 * read_bytes_usual);
}

TEST_F(ServerTest, RejectsConnectionsAboveTheLimit) {
    serve({.connection_count_max = 2});
    connect();
    connect();

    std::unique_ptr<runtime::Connection> third;
    client_runtime().transport.connect(
        endpoint_,
        [&](Expected<std::unique_ptr<runtime::Connection>, IoError> connection) {
            if (connection) third = std::move(*connection);
        });

    ASSERT_TRUE(run_until([&] { return server_->counters().rejected_count == 1; }));
    EXPECT_EQ(server_->connection_count(), 2U);
    EXPECT_TRUE(has_log_line_with("max.connections"));
}

TEST_F(ServerTest, SendsNoResponseForNoAnswer) {
    serve({});
    RawPeer& peer = connect();
    peer.read_all();
    peer.send_request(1);
    peer.send_request(2);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 2; }));

    handler_.requests[0].responder.no_answer();
    handler_.requests[1].responder.respond({});

    ASSERT_TRUE(run_until([&] { return !peer.answered.empty(); }));
    EXPECT_EQ(peer.answered, std::vector<std::int32_t>{2});
}

TEST_F(ServerTest, SendsEarlierResponsesBeforeItClosesAConnection) {
    serve({});
    RawPeer& peer = connect();
    peer.read_all();
    for (const int correlation : {1, 2, 3})
        peer.send_request(correlation);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 3; }));

    handler_.requests[2].responder.respond({});
    handler_.requests[1].responder.close_connection();
    handler_.requests[0].responder.respond({});

    ASSERT_TRUE(run_until([&] { return peer.is_ended; }));
    EXPECT_EQ(peer.answered, std::vector<std::int32_t>{1});
    ASSERT_TRUE(run_until([&] { return server_->connection_count() == 0; }));
    EXPECT_EQ(server_->memory_bytes(), 0U);
}

TEST_F(ServerTest, ClosesTheConnectionWhenAResponderIsDestroyed) {
    serve({});
    RawPeer& peer = connect();
    peer.read_all();
    peer.send_request(1);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));

    handler_.requests.clear();

    EXPECT_TRUE(run_until([&] { return peer.is_ended; }));
    EXPECT_TRUE(peer.answered.empty());
}

TEST_F(ServerTest, CountsTheMemoryOfARequestUntilItIsAnswered) {
    serve({});
    RawPeer& peer = connect();
    peer.send_request(1);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));

    peer.reset();
    ASSERT_TRUE(run_until([&] { return server_->connection_count() == 0; }));
    EXPECT_GT(server_->memory_bytes(), 0U);
    handler_.requests[0].responder.respond({});

    EXPECT_EQ(server_->memory_bytes(), 0U);
}

TEST_F(ServerTest, StopsAfterTheLastResponse) {
    serve({});
    RawPeer& busy = connect();
    RawPeer& idle = connect();
    busy.read_all();
    idle.read_all();
    busy.send_request(1);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));
    bool is_stopped = false;

    server_->stop(world_.now() + Duration::seconds(100), [&] { is_stopped = true; });
    ASSERT_TRUE(run_until([&] { return idle.is_ended; }));
    EXPECT_FALSE(is_stopped);
    handler_.requests[0].responder.respond({});

    ASSERT_TRUE(run_until([&] { return is_stopped && busy.is_ended; }));
    EXPECT_EQ(busy.answered, std::vector<std::int32_t>{1});
}

TEST_F(ServerTest, StopsAtTheDeadlineWithUnansweredRequests) {
    serve({});
    RawPeer& peer = connect();
    peer.send_request(1);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));
    bool is_stopped = false;

    server_->stop(server_runtime().clock.now() + Duration::seconds(3), [&] { is_stopped = true; });

    world_.run_for(Duration::milliseconds(2900));
    EXPECT_FALSE(is_stopped);
    world_.run_for(Duration::milliseconds(200));
    EXPECT_TRUE(is_stopped);
    handler_.requests.clear();
}

TEST_F(ServerTest, MakesRoomForAConnectionToAProtectedListener) {
    serve({.connection_count_max = 2, .protected_listeners = {"PLAINTEXT"}});
    RawPeer& active = connect();
    RawPeer& idle = connect();
    active.read_all();
    idle.read_all();
    world_.run_for(Duration::seconds(1));
    active.send_request(1);
    world_.run_for(Duration::seconds(1));

    connect().send_request(2);

    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 2 && idle.is_ended; }));
    EXPECT_FALSE(active.is_ended);
    EXPECT_EQ(server_->connection_count(), 2U);
}

TEST_F(ServerTest, ClosesAConnectionThatItsPeerHasClosedWhileARequestWaits) {
    serve({});
    RawPeer& peer = connect();
    peer.send_request(1, protocol::FetchRequest::key);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));

    peer.close();

    EXPECT_TRUE(run_until([&] { return server_->connection_count() == 0; }));
}

TEST_F(ServerTest, CountsTheDecodedFormOfARequestUntilItIsAnswered) {
    serve({});
    connect().send_request(1);
    ASSERT_TRUE(run_until([&] { return handler_.requests.size() == 1; }));
    Responder& responder = handler_.requests[0].responder;
    const std::size_t frame_bytes = server_->memory_bytes();
    protocol::FetchRequest fetch;
    fetch.topics.resize(100);
    fetch.rack_id = "abc";

    server_->charge(responder, protocol::decoded_size(fetch));

    EXPECT_EQ(server_->memory_bytes(), frame_bytes + 100 * sizeof(fetch.topics[0]) + 3);
    responder.no_answer();
    EXPECT_EQ(server_->memory_bytes(), 0U);
}

TEST_F(ServerTest, DropsLargeResponsesWhileManyAreUnread) {
    handler_.answer_bytes = 2 << 20;
    serve({.answer_bytes_max = 1 << 20});

    for (int i = 0; i < 20; ++i)
        connect().send_request(i);
    world_.run_for(Duration::seconds(1));

    EXPECT_EQ(handler_.answered_count, 20U);
    EXPECT_LT(server_->counters().memory_bytes_peak, 7U << 20);
}

}  // namespace
}  // namespace glasslog::rpc
