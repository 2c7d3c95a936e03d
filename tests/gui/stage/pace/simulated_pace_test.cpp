// The Director with the events of the real code in the simulator.

#include "core/base/check.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"
#include "tests/gui/scenario_paths.hpp"
#include "tests/gui/stage/pace/viewer.hpp"

#include <gmock/gmock.h>

#include <set>

namespace glasslog::gui {
namespace {

using testing::ElementsAre;

constexpr auto three_brokers = "brokers 3 controllers 1";
constexpr auto quick_groups =
    "group.initial.rebalance.delay.ms=200 group.min.session.timeout.ms=1000 "
    "offsets.topic.num.partitions=1";

std::string shop_scenario(std::string_view cluster, std::string_view steps) {
    return fmt::format(R"(scenario "A shop"
model keyed/1 seed 7
stage replicas
cluster {} {}
net latency 1ms..3ms
topic orders partitions 3 replicas 3
load shop produce orders rate 2/s keys ana, bia, eva acks=1
load k1 consume orders group billing session 4s heartbeat 500ms work 50ms
load k2 consume orders group billing session 4s heartbeat 500ms work 50ms
{}
end at 100s
)",
                       cluster,
                       quick_groups,
                       steps);
}

sim::Scenario parsed_scenario(const std::string& text) {
    auto scenario = sim::parse_scenario(text, "test");
    CHECK(scenario.has_value(), "{}", scenario.error().message());
    return *scenario;
}

std::string describe_model(const StageModel& model) {
    std::string text;
    for (const StageBroker& broker : model.brokers) {
        text += fmt::format("\n{} {} {}", broker.node.name, broker.node.is_up(), broker.is_fenced);
        for (const StageLog& log : broker.logs) {
            text +=
                fmt::format("\n  {} {} {}", log.partition.text(), int(log.role), log.is_in_sync);
            for (const Tile& tile : log.tiles)
                text += fmt::format(" {}:{}:{}", tile.offset, tile.content.key, int(tile.state));
        }
    }
    for (const StageProducer& one : model.producers) {
        text += fmt::format("\n{} {} {} {} {}",
                            one.node.name,
                            one.confirmed_count,
                            one.waiting_count,
                            one.lost_count,
                            one.queued.size());
    }
    for (const StageGroup& group : model.groups) {
        for (const StageConsumer& one : group.consumers)
            text += fmt::format("\n{} {} {} {}",
                                one.node.name,
                                one.partitions.size(),
                                one.lag,
                                one.processed_count);
    }
    for (const StageTopic& topic : model.topics) {
        for (const StagePartition& partition : topic.partitions) {
            for (const Bookmark& bookmark : partition.bookmarks)
                text += fmt::format("\n{} {}", bookmark.group, bookmark.offset);
        }
    }
    return text;
}

class Simulation : public Viewer {
public:
    explicit Simulation(const std::string& text)
        : scenario_(parsed_scenario(text)),
          run_(scenario_, scenario_.seed, {.observe = [this](const trace::Event& event) {
                   see(event);
                   unpaced_.see(event);
               }}) {
        unpaced_.set_instant(true);
    }

    void play_to(std::int64_t seconds) {
        until([&] { return run_time >= Instant() + Duration::seconds(seconds); });
    }

    // Pacing changes the order of events, which must not change where they lead.
    void expect_same_end_as_without_pacing() {
        director.advance(Duration::seconds(60));
        unpaced_.advance({});
        EXPECT_EQ(describe_model(model()), describe_model(unpaced_.model()));
    }

private:
    void run_until(Instant time) override { run_.run_until(time); }

    Director unpaced_{{}, Timing::simulated};
    sim::Scenario scenario_;
    sim::Run run_;
};

TEST(SimulatedPace, ShowsAFailOverAndTheReturnOfTheLeader) {
    using enum MomentKind;
    Simulation s(shop_scenario(three_brokers, "at 3s crash b1\nat 9s restart b1"));

    s.play_to(12);

    EXPECT_THAT(s.moment_kinds(),
                ElementsAre(switched_off, detected, elected, first_record, switched_on));
    s.expect_same_end_as_without_pacing();
    for (const StageLog& log : s.model().brokers.at(0).logs)
        EXPECT_TRUE(log.is_in_sync && log.role == ReplicaRole::follower);
}

TEST(SimulatedPace, ExplainsWhichBrokersAPartitionWaitsFor) {
    Simulation s(shop_scenario(three_brokers,
                               "at 3s crash b1\nat 3s crash b2\nat 3s crash b3\nat 5s restart b1"));
    Subject replica{.kind = Subject::Kind::replica, .name = "b1"};
    replica.record.partition = {"orders", PartitionIndex(0)};

    s.play_to(16);

    for (const char* const part : {"Broker 2 went off", "Broker 3 went off", "most complete log"})
        EXPECT_THAT(s.why(replica), testing::HasSubstr(part));
}

TEST(SimulatedPace, SkipsTheSessionOfADeadControllerInZookeeperMode) {
    using enum MomentKind;
    Simulation s(
        shop_scenario("brokers 3 ensemble 1 coordination zookeeper "
                      "zookeeper.session.timeout.ms=6000",
                      "at 3s crash controller"));

    const Duration off = s.until_moment(switched_off);
    EXPECT_LE(s.until_moment(detected) - off, ms(4'000));
    s.play_to(14);

    EXPECT_THAT(s.moment_kinds(),
                ElementsAre(switched_off, detected, quorum_elected, elected, first_record));
    EXPECT_EQ(std::ranges::count(s.model().brokers, true, &StageBroker::is_controller), 1);
    s.expect_same_end_as_without_pacing();
}

TEST(SimulatedPace, KeepsADeadConsumerInItsGroupAndGivesItsPartitionsAway) {
    Simulation s(shop_scenario(three_brokers, "at 3s crash k2"));

    s.play_to(10);

    EXPECT_THAT(s.moment_kinds(), ElementsAre(MomentKind::switched_off, MomentKind::detected));
    s.expect_same_end_as_without_pacing();
    const std::vector<StageConsumer>& consumers = s.model().groups.at(0).consumers;
    ASSERT_EQ(consumers.size(), 2U);
    EXPECT_EQ(consumers[0].partitions.size(), 3U);
    EXPECT_FALSE(consumers[1].is_member);
}

TEST(SimulatedPace, ShowsVotesBeforeTheElectionInTheLayerProtocol) {
    constexpr std::int16_t vote_key = 52;
    Simulation s(shop_scenario("brokers 3 controllers 3", "at 4s crash controller"));
    s.director.set_layer(Layer::protocol);

    std::set<std::int16_t> answered;
    std::int64_t flying_max = 0;
    s.until([&] {
        for (const Flight& flight : s.model().flights) {
            if (flight.kind == FlightKind::response) answered.insert(flight.api_key);
        }
        flying_max =
            std::max(flying_max, s.flying(FlightKind::request) + s.flying(FlightKind::response));
        return s.model().moment && s.model().moment->kind == MomentKind::quorum_elected;
    });

    EXPECT_TRUE(answered.contains(vote_key));
    EXPECT_GE(answered.size(), 3U);
    EXPECT_LE(flying_max, 12);
}

TEST(SimulatedPace, ListsAdditionsButNoMovesOfLeadersAndReplaysAfterASeek) {
    using enum MomentKind;
    Simulation s(shop_scenario("brokers 3 controllers 1", R"(at 2s add broker b4
at 3s spread orders replicas 2
at 5s add load k3 consume orders group billing work 50ms
at 8s set shop rate=0/s
at 9s seek billing orders-0 to 0
at 12s remove k3)"));

    s.play_to(15);

    EXPECT_THAT(s.moment_kinds(), ElementsAre(started, joined, removed));
    EXPECT_EQ(s.model().topics.at(0).replica_count, 2);
    s.expect_same_end_as_without_pacing();
    EXPECT_EQ(s.model().groups.at(0).consumers.size(), 2U);
    for (const StageConsumer& consumer : s.model().groups.at(0).consumers)
        EXPECT_EQ(consumer.lag, 0);
}

TEST(SimulatedPace, LosesWhatALeaderHasConfirmedAloneBehindACut) {
    Simulation s(
        shop_scenario(three_brokers,
                      "at 2s cut b1 | b2 as one\nat 2s cut b1 | b3 as other\nat 5s crash b1"));

    s.until_moment(MomentKind::lost);
    s.play_to(9);

    s.expect_same_end_as_without_pacing();
    std::int64_t lost_count = 0;
    for (const StagePartition& partition : s.model().topics.at(0).partitions) {
        for (const LostRecord& lost : partition.lost) {
            ++lost_count;
            EXPECT_THAT(s.why({Subject::Kind::record, lost.id}),
                        testing::HasSubstr("Its key chose the partition"));
        }
    }
    EXPECT_EQ(lost_count, 2);
    EXPECT_EQ(s.model().producers.at(0).lost_count, lost_count);
}

TEST(SimulatedPace, FindsTheLostRecordsAmongThreeProducers) {
    Simulation s(text_of_file(story_path("acks")));

    s.until([&] {
        s.director.go_on();
        return !s.model().producers.empty() && s.model().producers.at(1).lost_count > 0;
    });

    EXPECT_EQ(s.model().moment.value().kind, MomentKind::lost);
    EXPECT_EQ(s.model().producers.at(2).lost_count, 0);
    EXPECT_EQ(s.director.narration()->index, 3U);
}

}  // namespace
}  // namespace glasslog::gui
