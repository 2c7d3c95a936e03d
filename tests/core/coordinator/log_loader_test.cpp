// A coordinator reads a log whose file is damaged.

#include "core/coordinator/log_loader.hpp"

#include "core/trace/log.hpp"
#include "tests/core/replication/replica_lab.hpp"

#include <gmock/gmock.h>

namespace glasslog::coordinator {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

class LogLoaderTest : public testing::Test {
protected:
    // Three segments. After the restart, none of their batches is in memory.
    void SetUp() override {
        ASSERT_TRUE(lab.start());
        lab.create("groups", 1, {{"segment.ms", "10"}, {"retention.ms", "-1"}});
        for (int i = 1; i <= 3; ++i)
            lab.append(lab.id("groups"), {.time = 1000 * i});
        ASSERT_TRUE(lab.stop());
        ASSERT_TRUE(lab.start());
        lab.lab().world().observe([this](const trace::Event& event) {
            const auto line = trace::decode<trace::kinds::LogLine>(event);
            if (line) lines.push_back(line->text);
        });
    }

    void load() {
        const replication::PartitionId id = lab.id("groups");
        log = lab.manager().shard_log(id, nullptr);
        loader.emplace(
            lab.lab().runtime(),
            LogLoader::Source{lab.manager(), *log, "groups", id, *log->leader_epoch()},
            [](const protocol::BatchView&) { return Expected<void, DecodeError>(); },
            [this] { is_loaded = true; });
        lab.lab().run_until([this] { return is_loaded; }, Duration::seconds(10));
    }

    static auto reports_offset_one() {
        return AllOf(HasSubstr("offset 1 of groups-0"), HasSubstr("or another one leads"));
    }

    auto reports_file(const std::string& reason) const {
        return AllOf(HasSubstr(second_file + " is damaged"), HasSubstr(reason));
    }

    const std::string second_file = "data/groups-0/00000000000000000001.log";
    std::vector<std::string> lines;
    replication::test::ReplicaLab lab;
    std::unique_ptr<replication::ShardLog> log;
    std::optional<LogLoader> loader;
    bool is_loaded = false;
};

TEST_F(LogLoaderTest, ReportsAFailedReadOnceAndRetries) {
    const sim::FaultId fault = lab.lab().world().inject(sim::FailRead{NodeId(1), second_file});

    load();
    lab.lab().world().heal(fault);

    EXPECT_TRUE(lab.lab().run_until([this] { return is_loaded; }, Duration::seconds(2)));
    EXPECT_THAT(lines, ElementsAre(reports_file("injected fault"), reports_offset_one()));
}

// The CRC does not cover the base offset.
TEST_F(LogLoaderTest, ReportsABatchWithAnOffsetBeyondTheLogEnd) {
    lab.lab().world().inject(sim::BitRot{NodeId(1), second_file, 2, 0});

    load();

    EXPECT_FALSE(is_loaded);
    EXPECT_THAT(lines,
                ElementsAre(reports_file("base offset"),
                            reports_offset_one(),
                            HasSubstr("no other replica of groups-0 can supply offset 1")));
}

}  // namespace
}  // namespace glasslog::coordinator
