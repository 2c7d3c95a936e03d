// Random work and crashes, compared with the list of CompactionLab.
//
//   RC_PARAMS="seed=7 max_success=100000" storage_test --gtest_filter=CompactionJob*Model

#include "tests/core/storage/compaction/compaction_lab.hpp"

#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

namespace glasslog::storage::test {
namespace {

using Kind = log::EndMarker::Kind;

class CompactionWork {
public:
    explicit CompactionWork(CompactionRule rule) : lab_(rule) { lab_.high_watermark = Offset(0); }

    // The number selects the step and its arguments.
    std::string step(std::uint32_t number) {
        draw_ = StableHash().add(number).value();
        const std::uint64_t verb = take(20);
        if (verb < 8) write();
        if (verb == 8 || verb == 9) end_transaction();
        if (verb == 10) lab_.roll();
        if (verb == 11 || verb == 12) lab_.high_watermark = lab_.log().log_end();
        if (verb >= 13 && verb <= 15) compact();
        if (verb == 16) lab_.epoch = LeaderEpoch(lab_.epoch.value() + 1);
        if (verb == 17) restart();
        if (verb == 18) truncate();
        if (verb == 19) return let_time_pass();
        return verb < 13 ? "" : lab_.finding();
    }

private:
    std::uint64_t take(std::uint64_t count) { return std::exchange(draw_, draw_ / count) % count; }

    void write() {
        KeyedBatch batch;
        batch.producer = std::array{-1, -1, 1, 2, 10, 11}[take(6) % 6];
        batch.codec = static_cast<protocol::Compression>(take(5));
        for (std::uint64_t i = take(3); i < 3; ++i) {
            batch.words.emplace_back(1, static_cast<char>('a' + take(5)));
            if (take(4) > 0) batch.words.back() += fmt::format("={}", ++value_);
        }
        lab_.write(batch);
    }

    void end_transaction() {
        const auto producer = first_transactional + static_cast<std::int64_t>(take(2));
        lab_.write({.producer = producer, .marker = static_cast<Kind>(take(2))});
    }

    // Often the next steps run during the pass.
    void compact() {
        if (take(2) == 0) lab_.roll();
        lab_.request.limits.map_bytes_max = take(2) == 0 ? 72 : 4096;
        lab_.begin_compaction();
        std::uint64_t event_count = take(2) == 0 ? take(150) : UINT64_MAX;
        lab_.lab().run_until([&] { return !lab_.is_compacting() || event_count-- == 0; });
    }

    void restart() {
        if (take(2) == 0) lab_.checkpoints.clean_end = lab_.log().clean_end();
        if (take(2) == 0) {
            lab_.checkpoints.recovery_point = lab_.log().log_end();
            EXPECT_TRUE(lab_.close());
            EXPECT_FALSE(lab_.is_compacting());
            return lab_.reopen(Shutdown::clean);
        }
        EXPECT_TRUE(lab_.sync());
        const auto models = sim::all_crash_models();
        lab_.crash(models[static_cast<std::size_t>(take(models.size()))]);
        lab_.reopen(Shutdown::unclean);
    }

    void truncate() { lab_.truncate(*lab_.high_watermark); }

    // A consumer that reads at least once in delete.retention.ms sees every tombstone it needs.
    std::string let_time_pass() {
        lab_.consume(position_, table_);
        if (table_ != lab_.expected_table()) return "a slow reader has another table";
        lab_.request.now = lab_.request.now + Duration::seconds(1);
        return "";
    }

    CompactionLab lab_;
    std::uint64_t draw_ = 0;
    int value_ = 0;
    Offset position_{0};
    Table table_;
};

std::string run(const std::vector<std::uint32_t>& steps, CompactionRule rule) {
    CompactionWork work(rule);
    for (const std::uint32_t number : steps) {
        if (std::string finding = work.step(number); !finding.empty()) return finding;
    }
    return testing::Test::HasFailure() ? "an operation has failed" : "";
}

RC_GTEST_PROP(CompactionJobTest, LogEqualsItsModel, ()) {
    const auto steps = *rc::gen::scale(
        2,
        rc::gen::container<std::vector<std::uint32_t>>(
            rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<std::uint32_t>())));
    RC_ASSERT(run(steps, CompactionRule::correct) == "");
}

TEST(CompactionJobTest, RandomWorkFindsThePlantedMistakes) {
    for (const CompactionRule rule : {CompactionRule::tombstone_dropped_early,
                                      CompactionRule::marker_dropped_early,
                                      CompactionRule::aborted_records_count,
                                      CompactionRule::beyond_high_watermark,
                                      CompactionRule::producer_batch_dropped}) {
        std::string finding;
        std::uint32_t run_count = 0;
        while (finding.empty() && run_count++ < 500) {
            std::vector<std::uint32_t> steps;
            for (std::uint32_t i = 0; i < 150; ++i)
                steps.push_back(run_count * 1000 + i);
            finding = run(steps, rule);
        }

        EXPECT_NE(finding, "") << static_cast<int>(rule);
        fmt::print("mistake {} in run {}: {:.50}\n", static_cast<int>(rule), run_count, finding);
    }
}

// Two groups of segments, with a tombstone, a marker that expires, and an index of aborted
// transactions that must survive: the last batch of producer 11 stays.
void write_rounds(CompactionLab& lab) {
    for (int round = 0; round < 3; ++round) {
        const std::string value = fmt::format("={}", round);
        lab.write({.words = {"a" + value, "b" + value}, .producer = 1});
        lab.write({.words = {"a=aborted"}, .producer = 11});
        lab.write({.words = {"c" + value, "d" + value}, .producer = 10});
        lab.roll();
        lab.write({.producer = 10, .marker = Kind::commit});
        lab.write({.producer = 11, .marker = Kind::abort});
        lab.write({.words = {"b"}});
        lab.roll();
    }
}

struct Crash {
    std::optional<sim::CrashModel> model;
    std::uint64_t boundary = 0;
    CompactionRule rule = CompactionRule::correct;
};

// Crashes there in two passes, and again during recovery. Empty if the passes end before.
std::optional<std::string> finding_after(const Crash& crash) {
    CompactionLab lab(crash.rule, crash.boundary + 1);
    write_rounds(lab);
    lab.lab().crash_at(lab.lab().boundaries() + crash.boundary, crash.model);
    lab.compact();
    lab.request.now = lab.request.now + Duration::seconds(1);
    if (!lab.lab().has_crashed()) lab.compact();
    if (!lab.lab().has_crashed()) return std::nullopt;
    lab.crash(crash.model);
    if (crash.boundary % 3 == 0) lab.checkpoints.recovery_point = Offset(0);
    lab.lab().crash_at(lab.lab().boundaries() + crash.boundary * 7 % 23, crash.model);
    if (const auto loaded = lab.open(lab.checkpoints); loaded && !*loaded)
        return loaded->error().text();
    lab.crash(crash.model);
    lab.lab().crash_at(UINT64_MAX, crash.model);
    lab.reopen(Shutdown::unclean);
    for (const std::string& file : lab.files()) {
        if (file.ends_with(".swap") || file.ends_with(".cleaned")) return file + " is left";
    }
    if (std::string finding = lab.finding(); !finding.empty()) return finding;
    lab.compact();
    return lab.error ? lab.error->text() : lab.finding();
}

TEST(CompactionJobTest, SurvivesACrashAtEveryBoundaryUnderEveryModel) {
    std::vector<std::optional<sim::CrashModel>> models{std::nullopt};
    for (const sim::CrashModel& model : sim::all_crash_models())
        models.emplace_back(model);
    for (const auto& model : models) {
        std::uint64_t boundary = 0;
        for (; const auto finding = finding_after({model, boundary}); ++boundary)
            ASSERT_EQ(*finding, "") << boundary << ", " << (model ? text(*model) : "kill");
        ASSERT_GT(boundary, 80U);
    }
}

TEST(CompactionJobTest, CrashesFindASwapOfFilesThatAreNotSynced) {
    Crash crash{sim::CrashModel{}, 0, CompactionRule::swap_without_sync};

    while (finding_after(crash) == "")
        ++crash.boundary;

    EXPECT_TRUE(finding_after(crash).has_value());
}

}  // namespace
}  // namespace glasslog::storage::test
