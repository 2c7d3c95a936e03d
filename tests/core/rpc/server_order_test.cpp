// A server whose handler lets no request overlap with another.

#include "tests/core/rpc/rig.hpp"

namespace glasslog::rpc {
namespace {

class ServerOrderTest : public RpcTest {
protected:
    // The first request is unanswered.
    RawPeer& send_three_and_close() {
        handler_.overlaps = false;
        serve({});
        RawPeer& peer = connect();
        peer.read_all();
        for (const int correlation : {1, 2, 3})
            peer.send_request(correlation);
        peer.close();
        world_.run_for(Duration::seconds(1));
        EXPECT_EQ(handler_.requests.size(), 1U);
        return peer;
    }
};

TEST_F(ServerOrderTest, AnswersTheWaitingRequestsOfAPeerThatHasClosedItsSide) {
    RawPeer& peer = send_three_and_close();

    handler_.answer_bytes = 1;
    handler_.requests[0].responder.respond({});

    ASSERT_TRUE(run_until([&] { return peer.is_ended; }));
    EXPECT_EQ(peer.answered, (std::vector<std::int32_t>{1, 2, 3}));
}

TEST_F(ServerOrderTest, NoticesThatAPeerHasClosedBehindAWaitingRequest) {
    send_three_and_close();

    world_.run_for(Duration::seconds(10));

    EXPECT_EQ(server_->connection_count(), 0U);
}

}  // namespace
}  // namespace glasslog::rpc
