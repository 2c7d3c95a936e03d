// Transactions, compaction and values in the logs, in their pane, on the map and in the inspector.

#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "gui/model/inspection.hpp"
#include "gui/scene/groups_layout.hpp"
#include "gui/scene/logs/partition_logs_layout.hpp"
#include "gui/scene/map/map_layout.hpp"
#include "gui/scene/transactions_layout.hpp"
#include "tests/core/trace/transaction_sample.hpp"
#include "tests/gui/describe.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

// The parameter is the number of replicas.
class RecordRowsTest : public ::testing::TestWithParam<std::int32_t> {
protected:
    View view(Language language = Language::english) const {
        View made = view_at(trace::timeline_of(orders_.events()), 1, {620, 420});
        made.tr = language;
        return made;
    }

    std::string facts(const std::string& id) const {
        gui::Run run;
        EXPECT_TRUE(run.append(orders_.events()));
        return inspect(run, orders_.snapshot(), id, {}).summary();
    }

    void expect_readable() const {
        for (const Language language : {Language::english, Language::portuguese}) {
            for (const auto layout : {layout_lanes, layout_transactions, layout_map})
                EXPECT_EQ(unreadable_texts(layout(view(language))), "");
        }
    }

    // A committed, an aborted and an open transaction, with two records each.
    void append_three_transactions() {
        orders_.change(trace::broker, "Ongoing");
        using Result = trace::Word<trace::MarkerResult>;
        for (const Result& result : {Result("commit"), Result("abort"), Result()}) {
            batches_.push_back(event_id("batch", orders_.append_transactional(7)));
            orders_.append_transactional(7);
            if (!result.empty())
                markers_.push_back(event_id("batch", orders_.append_marker(7, result)));
        }
        orders_.add(trace::producer, trace::kinds::ProduceAcked{"orders", {}, Offset(3), 1});
        orders_.hold_at(6);
    }

    trace::OrdersScript orders_{GetParam()};
    std::vector<std::string> batches_;
    std::vector<std::string> markers_;
};

TEST_P(RecordRowsTest, OutcomesDifferByShapeAndText) {
    append_three_transactions();

    const Scene scene = layout_lanes(view());

    EXPECT_THAT(scene.words(), ::testing::HasSubstr("transaction\ncommitted\np1: aborted\nopen\n"));
    EXPECT_EQ(lines_with(scene, batches_[2]), "rectangle " + batches_[2] + " dashed");
    EXPECT_EQ(lines_with(scene, markers_[0]), "polygon " + markers_[0] + " filled");
    EXPECT_THAT(scene.words(), ::testing::HasSubstr("commit marker\nabort marker"));
    expect_readable();
}

TEST_P(RecordRowsTest, TheStoreHasARowWithItsSegmentsAndFaults) {
    namespace kinds = trace::kinds;
    for (int i = 0; i < 8; ++i)
        batches_.push_back(event_id("batch", orders_.append()));
    for (const std::int64_t base : {0, 2, 4})
        orders_.add(trace::broker,
                    kinds::SegmentCopied{"orders", {}, Offset(base), Offset(base + 2), 200});
    orders_.add(trace::broker, kinds::LocalStartMoved{"orders", {}, Offset(4)});
    orders_.add(trace::broker, kinds::LogStartMoved{"orders", {}, Offset(2)});
    orders_.add(trace::broker,
                kinds::RemoteSegmentDeleted{"orders", {}, Offset(0), Offset(2), 200});
    for (const char* text : {"slow-store by 5ms", "dead-store", "heal slow-store by 5ms"})
        orders_.add(no_node, kinds::FaultInjected{text});

    const Scene scene = layout_lanes(view());

    EXPECT_THAT(scene.words(),
                ::testing::HasSubstr(
                    "store\n2–3\n4–5\nsegments in the store: 2, with 400 bytes\n✕ dead-store\n"));
    EXPECT_THAT(lines_with(scene, batches_[3]), ::testing::HasSubstr("dashed"));
    EXPECT_THAT(lines_with(scene, batches_[4]), ::testing::HasSubstr("filled"));
    expect_readable();
}

TEST_P(RecordRowsTest, TheLastStableOffsetIsLeftOfTheFirstOpenRecord) {
    append_three_transactions();

    const Scene scene = layout_lanes(view());

    EXPECT_EQ(lines_with(scene, "LSO 6"), "text 'LSO 6'");
    EXPECT_NEAR(box_of(scene, "lso:orders-0").right(), box_of(scene, batches_[2]).left(), 3);
}

TEST_P(RecordRowsTest, AnOldLastStableOffsetHasAnArrow) {
    append_three_transactions();
    for (int i = 0; i < 40; ++i)
        orders_.append();

    EXPECT_EQ(lines_with(layout_lanes(view()), "LSO 6"), "text '← LSO 6'");
    expect_readable();
}

TEST_P(RecordRowsTest, APlainLogHasNoneOfTheseRows) {
    orders_.append();

    const Scene scene = layout_lanes(view());

    for (const char* word : {"LSO", "transaction", "value"})
        EXPECT_EQ(lines_with(scene, word), "");
}

TEST_P(RecordRowsTest, AGapKeepsItsOffsetAndLosesItsKey) {
    const std::string first = event_id("batch", orders_.append_value("a", "10"));
    orders_.append_value("b", "");
    const std::string last = event_id("batch", orders_.append_value("a", "12"));
    orders_.read(2, "a", "12");

    orders_.compact("0");

    const std::string words = layout_lanes(view()).words();
    EXPECT_THAT(words, ::testing::HasSubstr("key\nvalue\nb\nnull\na\n12\n"));
    EXPECT_THAT(words, ::testing::HasSubstr("table of c1: a=12"));
    EXPECT_THAT(facts(first), ::testing::StartsWith("offset 0: removed by compaction"));
    EXPECT_THAT(facts(last), ::testing::StartsWith("offset 2: a=12"));
    EXPECT_THAT(facts("log:orders-0"), ::testing::HasSubstr("removed by compaction: 0;"));
    expect_readable();
}

TEST_P(RecordRowsTest, ThePaneAndTheMapShowTheCoordinator) {
    orders_.change(trace::broker, "PrepareCommit");
    orders_.add(trace::broker, trace::kinds::MarkerConfirmed{"shop", "orders", PartitionIndex(1)});
    orders_.add(trace::broker, trace::kinds::TransactionRefused{"shop", {}, ProducerEpoch(1), 90});

    EXPECT_EQ(layout_transactions(view()).words(),
              "transaction of shop: committing\n"
              "coordinator b1 · producer epoch 2 · orders-0, orders-1 ✓ · PrepareCommit\n"
              "rejected: epoch 1, PRODUCER_FENCED");
    EXPECT_EQ(lines_with(layout_map(view()), "coordinator"), "text 'transaction coordinator'");
    expect_readable();
}

TEST_P(RecordRowsTest, ALongNameOfAGroupLeavesItsMarkerVisible) {
    append_three_transactions();
    const std::string group = "apicurio-1de777dc-f227-492a-b90d-6d2bd0c021aa";
    orders_.add(trace::broker,
                trace::kinds::OffsetCommitted{group, "m1", 1, "orders", {}, Offset(4)});

    const std::vector<Drawable> drawn = layout_lanes(view()).drawables();

    const auto label = std::ranges::find_if(drawn, [](const Drawable& one) {
        return one.text.starts_with("apicurio-") && one.text.find("offset 4") != std::string::npos;
    });
    ASSERT_NE(label, drawn.end());
    EXPECT_FALSE(label->box.intersects(std::prev(label)->box));
}

TEST_P(RecordRowsTest, AMemberOfAStreamsGroupShowsOrCountsItsTasks) {
    using trace::kinds::GroupChanged;
    using trace::kinds::MemberAssigned;
    orders_.add(trace::broker, GroupChanged{"g", "streams", "Stable", 2, 2, ""});
    orders_.add(trace::broker, MemberAssigned{"g", "m1", 2, "orders-0 (standby)"});
    orders_.add(trace::broker,
                MemberAssigned{"g", "m2", 2, "orders-0,g-repartition-0,g-repartition-1 (standby)"});

    const std::vector<Drawable> drawn = layout_groups(view()).drawables();

    EXPECT_EQ(std::ranges::count(drawn, "orders-0 (standby)", &Drawable::text), 1);
    EXPECT_EQ(std::ranges::count(drawn, "2 active, 1 standby", &Drawable::text), 1);
}

TEST_P(RecordRowsTest, AScreenReaderGetsTheSameFacts) {
    append_three_transactions();

    EXPECT_THAT(facts(batches_[1]), ::testing::StartsWith("transaction: aborted"));
    EXPECT_THAT(facts(markers_[0]), ::testing::StartsWith("marker of a transaction: committed"));
    EXPECT_THAT(facts("lso:orders-0"), ::testing::HasSubstr("last stable offset: 6"));
    EXPECT_THAT(facts("transaction:shop"), ::testing::StartsWith("state: open (Ongoing)"));
    EXPECT_THAT(facts("node:1"), ::testing::HasSubstr("transaction coordinator: shop"));
}

INSTANTIATE_TEST_SUITE_P(SingleAndReplicated, RecordRowsTest, ::testing::Values(1, 3));

}  // namespace
}  // namespace glasslog::gui
