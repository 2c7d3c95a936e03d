// Every fault of the network acts on bytes and messages, and counts its effects.

#include "core/timeline/fold/fold.hpp"
#include "sim/world/world.hpp"
#include "tests/sim/world/support.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// The state that the window shows.
struct Timeline {
    explicit Timeline(World& world) {
        world.observe([this](const trace::Event& event) {
            const auto delivery = trace::decode<trace::kinds::MessageDelivered>(event);
            if (delivery) see(*delivery);
            trace::apply(now, event);
        });
    }

    void see(const trace::kinds::MessageDelivered& k) {
        ++delivered;
        const trace::MessageKey key{k.connection, k.is_from_opener, k.position};
        const auto message = now.in_flight->find(key);
        const bool is_known = message != now.in_flight->end();
        delivered_from_nowhere += is_known ? 0 : 1;
        delivered_as_held += is_known && !message->second.due ? 1 : 0;
    }

    // An empty state means that the link is up.
    std::string link(NodeId from, NodeId to) const {
        for (const trace::LinkPicture& link : *now.links) {
            if (link.from == from && link.to == to) return link.state.text();
        }
        return "";
    }

    trace::Snapshot now;
    int delivered = 0;
    int delivered_from_nowhere = 0;
    int delivered_as_held = 0;
};

// a sends "0,1,2,…" to b, a number each 100 ms.
class NetworkFaultTest : public testing::Test {
protected:
    void SetUp() override {
        b_ = add_receiver(world_, "b", received_);
        a_ = add_sender(world_, "a", "b", Duration::milliseconds(100), &learned_);
        run(Duration::milliseconds(250));
        ASSERT_EQ(received_, "0,1,2,");
    }

    void run(Duration duration) { world_.run_for(duration); }

    std::uint64_t effects(FaultId id) {
        return world_.faults().at(static_cast<std::size_t>(id.value()) - 1).effects;
    }

    World world_{exact_world(5)};
    std::string received_;
    std::string learned_;  // by the sender
    NodeId a_;
    NodeId b_;
};

TEST_F(NetworkFaultTest, ACutStopsMessagesUntilItHeals) {
    const FaultId cut = world_.inject(Cut{a_, b_});
    run(Duration::milliseconds(500));
    EXPECT_EQ(received_, "0,1,2,");
    EXPECT_GE(effects(cut), 5U);

    world_.heal(cut);
    run(Duration::milliseconds(1000));

    EXPECT_THAT(received_, StartsWith("0,1,2,3,4,5,6,7,8,"));
}

TEST_F(NetworkFaultTest, ACutFromAllOthersNeedsNoNames) {
    world_.inject(Cut{b_, no_node});

    run(Duration::milliseconds(500));

    EXPECT_EQ(received_, "0,1,2,");
}

TEST_F(NetworkFaultTest, ALongCutEndsTheConnection) {
    world_.inject(Cut{a_, b_});

    run(Duration::seconds(900));
    EXPECT_EQ(learned_, "");
    run(Duration::seconds(60));

    EXPECT_EQ(learned_, "[timed_out]");
    EXPECT_EQ(received_, "0,1,2,") << "the receiver sends nothing, so it does not notice the cut";
}

TEST_F(NetworkFaultTest, ACutOverridesOtherFaultsOfTheLink) {
    const FaultId slow = world_.inject(SlowLink{a_, b_, Duration::milliseconds(1)});
    const FaultId clog = world_.inject(Clog{a_, b_});
    const FaultId cut = world_.inject(Cut{a_, b_});
    run(Duration::milliseconds(500));

    EXPECT_EQ(received_, "0,1,2,");
    EXPECT_GT(effects(cut), 0U);
    EXPECT_EQ(effects(clog), 0U) << "a lost packet is not held";
    EXPECT_EQ(effects(slow), 0U);

    world_.heal(clog);
    run(Duration::milliseconds(500));
    EXPECT_EQ(received_, "0,1,2,");
    world_.heal(cut);
    run(Duration::seconds(2));
    EXPECT_THAT(received_, StartsWith("0,1,2,3,4,5,6,7,8,"));
    EXPECT_GT(effects(slow), 0U);
}

TEST_F(NetworkFaultTest, SlowLinksAddUp) {
    world_.inject(SlowLink{a_, b_, Duration::milliseconds(200)});
    const FaultId second = world_.inject(SlowLink{a_, b_, Duration::milliseconds(200)});
    const FaultId none = world_.inject(SlowLink{a_, b_, Duration()});

    run(Duration::milliseconds(440));
    EXPECT_EQ(received_, "0,1,2,");
    run(Duration::milliseconds(80));

    EXPECT_THAT(received_, StartsWith("0,1,2,3,"));
    EXPECT_GT(effects(second), 0U);
    EXPECT_EQ(effects(none), 0U);
}

TEST_F(NetworkFaultTest, EmitsTheMostSevereStateOfALink) {
    Timeline timeline(world_);
    const FaultId cut = world_.inject(Cut{a_, b_});
    const FaultId slow = world_.inject(SlowLink{a_, b_, Duration::milliseconds(1)});
    EXPECT_EQ(timeline.link(a_, b_), "cut");

    world_.heal(cut);
    EXPECT_EQ(timeline.link(a_, b_), "slow");
    world_.heal(slow);

    EXPECT_EQ(timeline.link(a_, b_), "");
}

TEST_F(NetworkFaultTest, MessagesLostByACutAreNotShownInFlight) {
    Timeline timeline(world_);
    const FaultId cut = world_.inject(Cut{a_, b_});

    run(Duration::milliseconds(150));
    EXPECT_TRUE(timeline.now.in_flight->empty());
    ASSERT_FALSE(timeline.now.dropped->empty());
    EXPECT_EQ(timeline.now.dropped->back().drop_reason, "cut");
    run(Duration::milliseconds(500));
    EXPECT_TRUE(timeline.now.in_flight->empty()) << "the attempts in between were lost, too";

    world_.heal(cut);
    run(Duration::seconds(2));

    EXPECT_GT(timeline.delivered, 10);
    EXPECT_EQ(timeline.delivered_from_nowhere, 0) << "a message that is sent again is shown again";
    EXPECT_EQ(timeline.delivered_as_held, 0);
}

TEST_F(NetworkFaultTest, MessagesToAMachineWithoutPowerAreNotShownInFlight) {
    Timeline timeline(world_);
    world_.inject(PowerLoss{b_, {}});

    run(Duration::milliseconds(500));

    EXPECT_TRUE(timeline.now.in_flight->empty());
    ASSERT_FALSE(timeline.now.dropped->empty());
    EXPECT_EQ(timeline.now.dropped->back().drop_reason, "no power");
}

TEST_F(NetworkFaultTest, AOneWayCutStopsOneDirection) {
    const FaultId back = world_.inject(CutOneWay{b_, a_});
    run(Duration::milliseconds(200));
    EXPECT_THAT(received_, HasSubstr("3,4,"));
    EXPECT_EQ(effects(back), 0U) << "nothing was sent in that direction";

    world_.inject(CutOneWay{a_, b_});
    const std::string before = received_;
    run(Duration::milliseconds(500));

    EXPECT_EQ(received_, before);
}

TEST_F(NetworkFaultTest, AClogDeliversEverythingWhenItEnds) {
    const FaultId clog = world_.inject(Clog{a_, b_});
    run(Duration::milliseconds(500));
    EXPECT_EQ(received_, "0,1,2,");
    EXPECT_GE(effects(clog), 4U);

    world_.heal(clog);
    run(Duration::milliseconds(50));

    EXPECT_THAT(received_, StartsWith("0,1,2,3,4,5,6,7,")) << "at once, not at the next attempt";
}

TEST_F(NetworkFaultTest, StalledBytesArriveAfterTheirSenderIsGone) {
    const FaultId stall = world_.inject(StallConnections{a_, b_});
    run(Duration::milliseconds(100));
    world_.inject(PowerLoss{a_, {}});
    EXPECT_EQ(received_, "0,1,2,");

    world_.heal(stall);
    run(Duration::milliseconds(100));

    EXPECT_EQ(received_, "0,1,2,3,");
}

TEST_F(NetworkFaultTest, ASlowLinkDelaysEveryMessage) {
    const FaultId slow = world_.inject(SlowLink{a_, b_, Duration::milliseconds(300)});

    run(Duration::milliseconds(290));

    EXPECT_EQ(received_, "0,1,2,");
    run(Duration::milliseconds(400));
    EXPECT_THAT(received_, StartsWith("0,1,2,3,4,5"));
    EXPECT_GT(effects(slow), 3U);
}

TEST_F(NetworkFaultTest, AThrottledLinkLimitsTheBytesPerSecond) {
    const FaultId throttle = world_.inject(Throttle{a_, b_, 4});  // a number takes half a second

    run(Duration::milliseconds(2200));

    EXPECT_EQ(received_, "0,1,2,3,4,5,6,");
    EXPECT_GT(effects(throttle), 0U);
}

TEST_F(NetworkFaultTest, AResetEndsConnectionsAtBothEnds) {
    const FaultId reset = world_.inject(Reset{a_, b_});

    run(Duration::milliseconds(300));

    EXPECT_EQ(received_, "0,1,2,[reset]");
    EXPECT_EQ(effects(reset), 1U);
}

TEST_F(NetworkFaultTest, AHalfOpenConnectionLosesWhatIsSent) {
    const FaultId half = world_.inject(HalfOpen{b_, a_});

    run(Duration::seconds(900));

    EXPECT_EQ(received_, "0,1,2,[reset]");
    EXPECT_EQ(effects(half), 1U);
    EXPECT_EQ(learned_, "") << "the sender continues";
    run(Duration::seconds(60));
    EXPECT_EQ(learned_, "[timed_out]");
}

// As on Linux: the machine sends what the process had written, then the end of the stream.
TEST_F(NetworkFaultTest, BytesOfAKilledProcessStillArrive) {
    const FaultId clog = world_.inject(Clog{a_, b_});
    run(Duration::milliseconds(100));
    world_.inject(Crash{a_});

    world_.heal(clog);
    run(Duration::milliseconds(100));

    EXPECT_EQ(received_, "0,1,2,3,[end]");
}

TEST_F(NetworkFaultTest, AKilledProcessThatLeavesBytesUnreadCausesAReset) {
    world_.inject(Pause{b_});
    run(Duration::milliseconds(300));

    world_.inject(Crash{b_});
    run(Duration::milliseconds(100));

    EXPECT_EQ(learned_, "[reset]");
}

TEST_F(NetworkFaultTest, AnOldAddressLeadsToAnotherNode) {
    std::string other;
    const NodeId c = add_receiver(world_, "other", other);
    const FaultId wrong = world_.inject(WrongHost{b_, c});

    add_sender(world_, "late", "b", Duration::milliseconds(100), nullptr);
    run(Duration::milliseconds(250));

    EXPECT_EQ(other, "0,1,2,");
    EXPECT_EQ(effects(wrong), 1U);
}

TEST_F(NetworkFaultTest, AMachineWithoutPowerSendsNoReset) {
    world_.inject(PowerLoss{a_, {}});

    run(Duration::seconds(20));

    EXPECT_EQ(received_, "0,1,2,");
}

TEST_F(NetworkFaultTest, NothingArrivesBehindBytesThatAreLostForGood) {
    const FaultId cut = world_.inject(Cut{a_, b_});
    run(Duration::milliseconds(100));
    world_.heal(cut);
    run(Duration::milliseconds(60));
    ASSERT_EQ(received_, "0,1,2,") << "4 waits until 3 is sent again";

    world_.inject(PowerLoss{a_, {}});
    run(Duration::seconds(2));

    EXPECT_EQ(received_, "0,1,2,");
}

TEST_F(NetworkFaultTest, APausedProcessReceivesEverythingLater) {
    const FaultId pause = world_.inject(Pause{b_});
    run(Duration::milliseconds(500));
    EXPECT_EQ(received_, "0,1,2,");

    world_.heal(pause);
    run(Duration::milliseconds(1));

    EXPECT_THAT(received_, StartsWith("0,1,2,3,4,5,6,7"));
    EXPECT_GT(effects(pause), 0U);
}

// Counts the reads of one connection.
class CountingReader {
public:
    void begin(runtime::Connection& connection) {
        connection.read(4096, [this, &connection](Expected<Bytes, IoError> got) {
            if (!got || got->empty()) return;
            ++reads;
            bytes += got->size();
            begin(connection);
        });
    }

    int reads = 0;
    std::size_t bytes = 0;
};

TEST(NetworkTest, AReadReturnsSeveralMessagesThatHaveArrived) {
    World world(exact_world(2));
    CountingReader reader;
    const NodeId b = add_script(world, "b", [&](Script& self) {
        self.listeners.push_back(*self.runtime().transport.listen({"TEST", {"b", 1}}));
        self.listeners[0]->accept([&](auto accepted) {
            self.connections.push_back(std::move(*accepted));
            reader.begin(*self.connections[0]);
        });
    });
    add_sender(world, "a", "b", Duration::milliseconds(10));
    world.run_for(Duration::milliseconds(55));
    const int before = reader.reads;

    const FaultId pause = world.inject(Pause{b});
    world.run_for(Duration::milliseconds(200));
    world.heal(pause);
    world.run_for(Duration::milliseconds(1));

    EXPECT_GT(reader.bytes, 40U) << "20 messages in between";
    EXPECT_LE(reader.reads - before, 3);
}

// The result of a connect, and its time.
std::string connect_under(World& world, Duration limit) {
    std::string outcome = "nothing";
    add_script(world, "c", [&](Script& self) {
        self.runtime().transport.connect({"b", 1}, [&](auto connected) {
            outcome = connected ? "connected" : word(connected.error().code);
        });
    });
    world.run_for(limit);
    return outcome;
}

TEST_F(NetworkFaultTest, ConnectsAreRefused) {
    const FaultId refuse = world_.inject(RefuseConnects{b_});

    EXPECT_EQ(connect_under(world_, Duration::seconds(1)), "refused");
    EXPECT_EQ(effects(refuse), 1U);
}

TEST_F(NetworkFaultTest, ConnectsHangUntilTheyTimeOut) {
    const FaultId hang = world_.inject(HangConnects{b_});

    EXPECT_EQ(connect_under(world_, Duration::seconds(59)), "nothing");
    EXPECT_GT(effects(hang), 2U);
}

TEST_F(NetworkFaultTest, AFilterHoldsOneKindOfMessage) {
    class Hold final : public LinkFilter {
    public:
        Verdict filter(const Packet& packet) override {
            if (packet.kind != PacketKind::data) return Pass{};
            return Deliver{Duration::max()};
        }
    } hold;

    world_.add_filter(hold);
    run(Duration::milliseconds(300));
    EXPECT_EQ(received_, "0,1,2,");
    world_.remove_filter(hold);
    run(Duration::milliseconds(50));

    EXPECT_THAT(received_, StartsWith("0,1,2,3,4,5,"));
}

TEST(NetworkTest, AMessageThatWaitedForTheWindowIsNotShownAsHeld) {
    World world(exact_world(1));
    Timeline timeline(world);
    std::string received;
    add_receiver(world, "b", received);
    add_script(world, "a", [](Script& self) {
        self.runtime().transport.connect({"b", 1}, [&](auto connected) {
            self.connections.push_back(std::move(*connected));
            for (int i = 0; i < 4; ++i)
                self.connections[0]->write(text_payload(std::string(400'000, 'x')), {}, [](auto) {
                });
        });
    });

    world.run_to_end();

    EXPECT_EQ(received.size(), 1'600'000U);
    EXPECT_EQ(timeline.delivered, 4);
    EXPECT_EQ(timeline.delivered_as_held, 0);
}

TEST(NetworkTest, CutsMessagesIntoChunksAndLosesNoByte) {
    World world(exact_world(1));
    std::string received;
    std::size_t reads = 0;
    add_script(world, "b", [&](Script& self) {
        self.listeners.push_back(*self.runtime().transport.listen({"TEST", {"b", 1}}));
        self.listeners[0]->accept([&](auto accepted) {
            self.connections.push_back(std::move(*accepted));
            read_all(*self.connections[0], received);
        });
    });
    std::string sent;
    add_script(world, "a", [&](Script& self) {
        self.runtime().transport.connect({"b", 1}, [&](auto connected) {
            self.connections.push_back(std::move(*connected));
            for (int i = 0; i < 200; ++i) {
                const std::string message(static_cast<std::size_t>(i) * 37 % 5000 + 1,
                                          static_cast<char>('a' + i % 26));
                sent += message;
                self.connections[0]->write(text_payload(message), {}, [&](auto) { ++reads; });
            }
            self.connections[0]->close();
        });
    });

    world.run_to_end();

    EXPECT_EQ(received, sent + "[end]");
    EXPECT_EQ(reads, 200U);
}

}  // namespace
}  // namespace glasslog::sim
