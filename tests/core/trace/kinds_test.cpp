#include "core/timeline/query/export.hpp"
#include "core/trace/event.hpp"
#include "tests/core/trace/sample.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <sstream>

namespace glasslog::trace {
namespace {

const std::string golden_path = std::string(GLASSLOG_SOURCE_DIR) + "/tests/golden/trace/kinds.txt";

// Gives every field a value of its own, so that two fields in the wrong order show.
void fill(AnyKind& kind) {
    std::int64_t count = 0;
    for (const protocol::Field& field : kind.type().table().fields) {
        ++count;
        void* const value = protocol::at(kind.fields(), field.at);
        if (field.type->shape == protocol::Shape::text) {
            *static_cast<std::string*>(value) = std::string(field.name) + " \"é\"";
        } else if (field.type->shape == protocol::Shape::boolean) {
            *static_cast<bool*>(value) = true;
        } else {
            const std::int64_t number = count * 3;  // little-endian: the first bytes suffice
            std::memcpy(value, &number, field.type->size);
        }
    }
}

// One line for each kind: number, name, bytes, fields.
std::string describe_all() {
    std::string out;
    for (const KindType* type : all_kinds()) {
        AnyKind kind(*type);
        fill(kind);
        const Bytes bytes = encode_fields(*type, kind.fields());
        out += fmt::format("{} {} {} {}\n",
                           type->facts.number,
                           type->facts.name,
                           to_hex(bytes.view()),
                           fields_json(type->facts.number, bytes));
    }
    return out;
}

std::string read_text(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
}

TEST(KindsTest, NumbersNamesAndBytesAreStable) {
    const std::string now = describe_all();

    if (std::getenv("GLASSLOG_UPDATE") != nullptr) std::ofstream(golden_path) << now;

    EXPECT_EQ(now, read_text(golden_path)) << "a kind changed: add a tagged field or a new kind";
}

TEST(KindsTest, DecodingReturnsTheEncodedFields) {
    const kinds::BatchAppended
        batch{"orders", PartitionIndex(3), Offset(40), Offset(44), LeaderEpoch(2), 512, 5, true};

    const auto decoded = decode<kinds::BatchAppended>(encode(batch));

    ASSERT_TRUE(decoded);
    EXPECT_EQ(decoded->topic, "orders");
    EXPECT_EQ(decoded->last, Offset(44));
    EXPECT_TRUE(decoded->is_control);
}

TEST(KindsTest, AWordOfALaterBuildIsKeptAndEqualsNoEnumerator) {
    const auto later = Word<NodeRole>::from_text("proxy");

    const auto decoded = decode<kinds::NodeStarted>(encode(kinds::NodeStarted{"x1", later}));

    ASSERT_TRUE(decoded);
    EXPECT_EQ(decoded->role.text(), "proxy");
    EXPECT_FALSE(decoded->role.value());
    EXPECT_EQ(Word<NodeRole>::from_text("admin").value(), NodeRole::admin);
}

TEST(KindsTest, ListsAreWrittenWithCommasAndSkipMalformedItems) {
    EXPECT_EQ(NodeList(std::vector{NodeId(1), NodeId(3)}).text(), "1,3");
    EXPECT_EQ(NodeList("1,x,,3").items(), (std::vector{NodeId(1), NodeId(3)}));
    EXPECT_EQ(OffsetList(OffsetList("0-3,-1,7,8-").items()).text(), "0-3,7");
}

TEST(KindsTest, EveryKindHasADescriptionThatIsASentence) {
    std::size_t count = 0;
    for (const KindFamily& family : kind_families()) {
        count += family.kinds.size();
        for (const auto& [type, about] : family.kinds)
            EXPECT_TRUE(about.ends_with('.')) << type->facts.name;
    }
    EXPECT_EQ(count, all_kinds().size());
}

TEST(KindsTest, TruncatedBytesAreRejected) {
    const Bytes bytes = encode(kinds::Said{"a power loss", "falta de luz"});

    for (std::size_t size = 0; size < bytes.size(); ++size)
        EXPECT_TRUE(decode_kind(140, bytes.slice(0, size)).empty()) << size;
}

TEST(KindsTest, FieldsAreFoundByNameAndType) {
    AnyKind kind = decode_kind(102, encode(kinds::DiskState{"slow"}));

    ASSERT_NE(kind.field<std::string>("state"), nullptr);
    EXPECT_EQ(*kind.field<std::string>("state"), "slow");
    EXPECT_EQ(kind.field<std::int64_t>("state"), nullptr);
    EXPECT_EQ(kind.field<std::string>("path"), nullptr);
}

TEST(KindsTest, MatchCallsTheFunctionOfTheKind) {
    const AnyKind kind = decode_kind(102, encode(kinds::DiskState{"slow"}));
    std::string seen;

    const bool is_matched = kind.match([&](const kinds::DiskFailed& k) { seen = k.path; },
                                       [&](const kinds::DiskState& k) { seen = k.state; });

    EXPECT_TRUE(is_matched);
    EXPECT_EQ(seen, "slow");
    EXPECT_FALSE(kind.match([&](const kinds::DiskFailed& k) { seen = k.path; }));
}

TEST(KindsTest, TaggedFieldsOfALaterBuildAreSkipped) {
    const Bytes known = encode(kinds::DiskState{"slow"});
    std::vector<std::uint8_t> bytes(known.view().begin(), known.view().end());
    bytes.back() = 1;  // one tagged field: tag 0, two bytes
    bytes.insert(bytes.end(), {0, 2, 0xAB, 0xCD});

    const auto decoded = decode<kinds::DiskState>(Bytes::from(bytes));

    ASSERT_TRUE(decoded);
    EXPECT_EQ(decoded->state, "slow");
}

TEST(KindsTest, UnknownKindsArePrintedAsBytes) {
    const Bytes bytes = Bytes::from({0, 0xFF});

    EXPECT_TRUE(decode_kind(999, bytes).empty());
    EXPECT_EQ(kind_name(999), "kind 999");
    EXPECT_EQ(fields_json(999, bytes), R"({"bytes":"00ff"})");
    EXPECT_EQ(kind_number("log_synced"), 65);
    EXPECT_FALSE(kind_number("log_sunk"));
}

TEST(KindsTest, FieldsArePrintedAsTextAndAsJson) {
    const Bytes bytes = encode(kinds::Expectation{"no \"gap\"\n", true});

    EXPECT_EQ(fields_text(143, bytes), "text=\"no \\\"gap\\\"\\n\" is_met=true");
    EXPECT_EQ(fields_json(143, bytes), R"({"text":"no \"gap\"\n","is_met":true})");
}

TEST(KindsTest, AnEventIsPrintedAsOneLineOfJson) {
    EventScript script;
    script.add(1250, broker, kinds::LogSynced{"orders", PartitionIndex(0), Offset(52)}, EventId(5));

    EXPECT_EQ(json_line(script.events()[0]),
              R"({"id":1,"time_ns":1250000000,"cause":5,"second_cause":0,"node":1,)"
              R"("kind":"log_synced","fields":{"topic":"orders","partition":0,"upto":52}})");
}

// A Trace that keeps its events.
class RecordingTrace final : public runtime::Trace {
public:
    explicit RecordingTrace(runtime::TraceLevel level) : level_(level) {}

    bool wants(runtime::TraceLevel level) const override { return level <= level_; }

    EventId emit(EventKind kind, ByteView bytes, EventId second_cause) override {
        events.push_back({.time = {},
                          .id = EventId(events.size() + 1),
                          .cause = no_event,
                          .second_cause = second_cause,
                          .node = broker,
                          .kind = kind,
                          .payload = Bytes::copy_of(bytes)});
        return events.back().id;
    }

    EventId current_cause() const override { return no_event; }

    std::vector<Event> events;

private:
    runtime::TraceLevel level_;
};

TEST(KindsTest, EmitSkipsEventsAboveTheLevelOfTheTrace) {
    RecordingTrace trace(runtime::TraceLevel::state);

    const EventId skipped = emit(trace, kinds::MessageDelivered{1, true, 0});
    const EventId emitted = emit(trace, kinds::DiskState{"full"}, EventId(9));

    EXPECT_EQ(skipped, no_event);
    EXPECT_EQ(emitted, EventId(1));
    ASSERT_EQ(trace.events.size(), 1U);
    EXPECT_EQ(trace.events[0].second_cause, EventId(9));
    EXPECT_EQ(fields_text(102, trace.events[0].payload), "state=full");
}

TEST(KindsTest, TheHashCoversTimeNodeKindAndPayload) {
    const auto hash =
        [](std::int64_t ns, std::int32_t node, std::uint16_t kind, const char* bytes) {
            TraceHash h;
            h.add(Instant::from_nanoseconds(ns), NodeId(node), EventKind(kind), as_bytes(bytes));
            return h.value();
        };

    EXPECT_EQ(hash(1, 2, 3, "x"), hash(1, 2, 3, "x"));
    EXPECT_NE(hash(1, 2, 3, "x"), hash(2, 2, 3, "x"));
    EXPECT_NE(hash(1, 2, 3, "x"), hash(1, 3, 3, "x"));
    EXPECT_NE(hash(1, 2, 3, "x"), hash(1, 2, 4, "x"));
    EXPECT_NE(hash(1, 2, 3, "x"), hash(1, 2, 3, "y"));
}

}  // namespace
}  // namespace glasslog::trace
