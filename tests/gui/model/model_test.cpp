#include "gui/model/faults.hpp"
#include "gui/model/flights.hpp"
#include "gui/model/inspection.hpp"
#include "gui/model/metrics.hpp"
#include "gui/model/text/language.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/text/verdict.hpp"
#include "gui/window/sources/observer.hpp"
#include "tests/core/trace/sample.hpp"
#include "tests/gui/describe.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

TEST(LanguageTest, TranslatesAndFillsInArguments) {
    const Translator tr(*parse_language("pt_BR.UTF-8"));

    EXPECT_EQ(tr("%1 leads %2", "%2", 7), "%2 lidera 7");
    EXPECT_EQ(tr("not in the table: 100%"), "not in the table: 100%");
    EXPECT_EQ(tr(Bilingual{"power fails", "falta energia"}), "falta energia");
    EXPECT_EQ(tr(Bilingual{"power fails", ""}), "power fails");
    EXPECT_FALSE(parse_language("tlh"));
}

TEST(LanguageTest, TheCountChoosesThePluralForm) {
    const auto lost = [](int count) { return plural("%1 record lost", "%1 records lost", count); };
    const Translator tr(Language::portuguese);

    EXPECT_EQ(Translator()(lost(1)), "1 record lost");
    EXPECT_EQ(Translator()(lost(2)), "2 records lost");
    EXPECT_EQ(tr(lost(1)), "1 registro perdido");
    EXPECT_EQ(tr(Phrase::unpack(lost(2).packed())), "2 registros perdidos");
}

TEST(LanguageTest, SwitchingVisitsEveryLanguageAndReturnsToEnglish) {
    Language language = Language::english;
    for (const Catalog& catalog : catalogs()) {
        language = next_language(language);
        EXPECT_EQ(language, catalog.language);
    }
    EXPECT_EQ(next_language(language), Language::english);
}

TEST(TimeTextTest, ReadsAndPrintsTimes) {
    EXPECT_EQ(parse_time("3.2s"), at_ms(3'200));
    EXPECT_EQ(parse_time("2min"), at_ms(120'000));
    for (const char* text : {"", "3", "s", "-1s", "1e30s", "nans", "3 s"})
        EXPECT_FALSE(parse_time(text)) << text;
    EXPECT_EQ(short_time_text(at_ms(3'725'000)), "62 min 05 s");
}

// The steps of all faults that apply to the object at this time.
std::string offered(const std::string& selected, std::int64_t ms) {
    const auto now = view_at(trace::timeline_of(trace::power_loss_events()), ms, {}).now;
    std::vector<std::string> steps;
    for (const Fault& fault : faults()) {
        if (const auto step = step_of(fault, now, selected, {})) steps.push_back(*step);
    }
    return join(steps, "; ");
}

TEST(FaultsTest, OnlyFaultsThatFitTheStateApply) {
    EXPECT_EQ(offered("node:1", 650), "restart b1");
    EXPECT_EQ(offered("node:1001", 100),
              "crash p1; power-loss p1; stop p1; pause p1; cut p1 | others; clock-skew p1 by 5s");
    EXPECT_EQ(offered("link:1:1001", 100), "cut b1 | p1; clog b1 | p1; slow-link b1 | p1 by 500ms");
    for (const char* other : {"", "node:77", "node:x", "link:1:77", "log:orders-0"})
        EXPECT_EQ(offered(other, 100), "") << other;
}

TEST(InspectionTest, ListsTheFactsOfAClientWithTheirEvents) {
    gui::Run run;
    ASSERT_TRUE(run.append(trace::power_loss_events()));

    const Inspection found = inspect(run, run.at(at_ms(265)), "node:1001", {});

    EXPECT_EQ(found.title, "producer p1");
    EXPECT_EQ(found.summary(), "state: running; orders-0: 18 sent, 15 acked, 0 failed");
    EXPECT_EQ(event_line(run.events()[*run.timeline().find(found.event)], run.all(), {}),
              "0.238 s  p1: orders-0 3 records acked from 12");
}

TEST(MetricsTest, CountsTheRecordsOfAllClients) {
    const auto now = view_at(trace::timeline_of(trace::power_loss_events()), 265, {}).now;

    const std::vector<Metric> metrics = metrics_of(now, now, {});

    EXPECT_EQ(metrics[0].name + " " + std::to_string(metrics[0].value), "records sent 18");
    EXPECT_EQ(metrics[1].name + " " + std::to_string(metrics[1].value), "acknowledged 15");
}

TEST(VerdictTest, AnExpectedLossIsNamed) {
    trace::ScenarioPicture scenario;
    scenario.violations = {{phrase("%1 acknowledged records were lost", 25), true}};
    EXPECT_EQ(verdict_text(scenario), "✕ failed: 25 acknowledged records were lost");

    scenario.is_held = true;
    EXPECT_EQ(verdict_text(scenario), "✓ as expected: 25 acknowledged records were lost");
}

TEST(FlightsTest, ARequestArrivesAndAResponseLeavesWhenTheNodeReportsIt) {
    trace::EventScript script;
    script.add(0, trace::broker, kinds::ConnectionOpened{1, no_node, trace::broker});
    script.add(0, trace::broker, kinds::ClientNamed{1, "kcat"});
    script.add(100, trace::broker, kinds::RequestReceived{1, 5, 0, 9, 80});
    script.add(110, trace::broker, kinds::RequestAnswered{1, 5, 0, 0});
    const auto timeline = trace::timeline_of(script.events());
    const auto at = [&](std::int64_t ms) {
        const trace::Snapshot now = timeline.after(timeline.count_at(at_ms(ms)));
        return flights(timeline, now, at_ms(ms), Duration::milliseconds(40));
    };

    ASSERT_EQ(at(70).size(), 1U);
    EXPECT_EQ(at(70)[0].to, trace::broker);
    EXPECT_EQ(at(70)[0].due, at_ms(100));
    ASSERT_EQ(at(120).size(), 1U);
    EXPECT_TRUE(at(120)[0].is_response);
    EXPECT_EQ(at(120)[0].sent, at_ms(110));
    EXPECT_TRUE(at(50).empty());
    EXPECT_TRUE(at(160).empty());
}

TEST(FlightsTest, AResponseIsDrawnFromTheInstantOfItsEvent) {
    trace::EventScript script;
    script.add(0, trace::broker, kinds::ConnectionOpened{1, no_node, trace::broker});
    script.add(110, trace::broker, kinds::RequestAnswered{1, 5, 0, 0});
    const auto timeline = trace::timeline_of(script.events());
    const trace::Snapshot now = timeline.after(1);

    EXPECT_EQ(flights(timeline, now, at_ms(109), Duration::milliseconds(40)).size(), 0U);
    EXPECT_EQ(flights(timeline, now, at_ms(110), Duration::milliseconds(40)).size(), 1U);
}

protocol::MetadataResponse metadata(NodeId leader, std::vector<NodeId> isr) {
    protocol::MetadataResponse response;
    for (const int id : {1, 2}) {
        response.brokers.emplace_back();
        response.brokers.back().node_id = NodeId(id);
        response.brokers.back().host = "127.0.0.1";
        response.brokers.back().port = 9090 + id;
    }
    auto& topic = response.topics.emplace_back();
    topic.name = "orders";
    auto& partition = topic.partitions.emplace_back();
    partition.leader_id = leader;
    partition.leader_epoch = LeaderEpoch(leader.value());
    partition.replica_nodes = {NodeId(1), NodeId(2)};
    partition.isr_nodes = std::move(isr);
    return response;
}

TEST(ObserverTest, ReportsTheStateOnceAndThenChanges) {
    client::ClusterView view;
    view.apply(metadata(NodeId(1), {NodeId(1), NodeId(2)}));
    ClusterObserver observer;
    const client::TopicPartition name{"orders", PartitionIndex(0)};
    trace::Snapshot now;
    const auto see = [&] {
        const client::SurveyResult ends{.starts = {{name, Offset(3)}}, .ends = {{name, Offset(9)}}};
        const auto events = observer.see({at_ms(5), view, ends, {}});
        for (const trace::Event& event : events)
            trace::apply(now, event);
        return events.size();
    };

    EXPECT_GT(see(), 6U);
    EXPECT_EQ(see(), 0U);

    const auto replicas = now.replicas_by_partition().begin()->second;
    ASSERT_EQ(replicas.size(), 2U);
    ASSERT_NE(trace::leader_of(replicas), nullptr);
    EXPECT_EQ(trace::leader_of(replicas)->node, NodeId(1));
    EXPECT_EQ(replicas[0]->log_end, Offset(9));

    view.apply(metadata(NodeId(2), {NodeId(2)}));
    EXPECT_EQ(see(), 3U) << "a new leader for two replicas, and a new ISR";
    EXPECT_EQ(trace::leader_of(now.replicas_by_partition().begin()->second)->isr,
              std::vector{NodeId(2)});
}

TEST(ObserverTest, ABrokerThatIsAlreadyDownIsShownAsFenced) {
    protocol::MetadataResponse response = metadata(NodeId(1), {NodeId(1)});
    response.brokers.pop_back();
    client::ClusterView view;
    view.apply(response);
    trace::Snapshot now;

    for (const trace::Event& event : ClusterObserver().see({at_ms(5), view, {}, {}}))
        trace::apply(now, event);

    ASSERT_TRUE(now.nodes->contains(NodeId(2)));
    EXPECT_EQ(now.nodes->at(NodeId(2))->role, "broker");
    EXPECT_TRUE(now.nodes->at(NodeId(2))->is_fenced);
    EXPECT_EQ(now.replicas->size(), 1U);
}

}  // namespace
}  // namespace glasslog::gui
