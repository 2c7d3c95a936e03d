// Random work on a log on the simulated disk: appends, rolls, truncations, checkpoints, retention,
// failed syncs, a full disk, restarts, and crashes at any change of the disk, also during recovery.
// After every step the log equals a simple model. RapidCheck shrinks what fails.
//
//   RC_PARAMS="seed=7 max_success=100000 max_size=30" storage_test --gtest_filter=RandomWork*

#include "tests/core/storage/log_model.hpp"

#include <fmt/ranges.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <array>
#include <cstdlib>
#include <tuple>

namespace glasslog::storage::test {
namespace {

constexpr std::int64_t day_ms = 86'400'000;
constexpr std::int64_t first_time = 1'700'000'000'000;

enum class Verb : std::uint8_t {
    append,
    append_unawaited,
    sync,
    sync_unawaited,
    roll,
    truncate,
    checkpoint,
    delete_records,
    retain,
    replace,
    assign_epoch,
    restart,
    crash,
    crash_soon,
    fail_soon,
};

// Random numbers for a step: verb, and two arguments.
using Raw = std::tuple<std::uint8_t, std::uint8_t, std::uint8_t>;

constexpr std::array<Verb, 33> often{Verb::append,
                                     Verb::append,
                                     Verb::append,
                                     Verb::append,
                                     Verb::append,
                                     Verb::append,
                                     Verb::append,
                                     Verb::append,
                                     Verb::sync,
                                     Verb::sync_unawaited,
                                     Verb::append_unawaited,
                                     Verb::append_unawaited,
                                     Verb::roll,
                                     Verb::roll,
                                     Verb::roll,
                                     Verb::truncate,
                                     Verb::truncate,
                                     Verb::truncate,
                                     Verb::checkpoint,
                                     Verb::checkpoint,
                                     Verb::checkpoint,
                                     Verb::checkpoint,
                                     Verb::delete_records,
                                     Verb::retain,
                                     Verb::assign_epoch,
                                     Verb::replace,
                                     Verb::restart,
                                     Verb::restart,
                                     Verb::crash,
                                     Verb::crash,
                                     Verb::crash_soon,
                                     Verb::crash_soon,
                                     Verb::fail_soon};

LogConfig small_config() {
    LogConfig config;
    config.segment_bytes = 700;
    config.indexes.interval_bytes = 150;
    config.tail_bytes_max = 0;
    config.retention.size_bytes = 1400;
    config.file_delete_delay = Duration::milliseconds(1);
    return config;
}

// With some seeds, appends are slower than the creation of a segment, or one sync can take longer
// than several others.
sim::DiskConfig disk_config(std::uint64_t seed) {
    sim::DiskConfig disk;
    if (seed % 4 == 0) disk.append = {Duration::microseconds(2), Duration::milliseconds(1)};
    if (seed % 4 == 1)
        disk.sync = {Duration::microseconds(1),
                     Duration::milliseconds(20),
                     sim::Shape::exponential};
    return disk;
}

std::optional<sim::CrashModel> crash_model(std::uint8_t draw) {
    static const std::vector<sim::CrashModel> models = sim::all_crash_models();
    const std::size_t at = draw % (models.size() + 2);  // two of them: only the process ends
    return at < models.size() ? std::optional(models[at]) : std::nullopt;
}

// The log, its model, and the two checkpoint files that its owner writes.
class Work {
public:
    explicit Work(std::uint64_t seed) : lab_(small_config(), seed, disk_config(seed)) {
        open(Shutdown::unclean);
    }

    void step(const Raw& raw) {
        const auto [draw, a, b] = raw;
        const Verb verb = often.at(draw % often.size());
        story_ += describe(verb, a, b);
        run(verb, a, b);
        if (!lab_.lab().has_crashed() && log().failure()) fail(*log().failure());
        if (lab_.lab().has_crashed()) recover(a, b);
        if (finding_.empty()) check_step(a, b);
    }

    void finish() {
        story_ += " end";
        if (finding_.empty()) check_all();
    }

    const std::string& finding() const { return finding_; }

    const std::string& story() const { return story_; }

private:
    static std::string describe(Verb verb, std::uint8_t a, std::uint8_t b) {
        static constexpr std::array names{"append",
                                          "append_unawaited",
                                          "sync",
                                          "sync_unawaited",
                                          "roll",
                                          "truncate",
                                          "checkpoint",
                                          "delete_records",
                                          "retain",
                                          "replace",
                                          "assign_epoch",
                                          "restart",
                                          "crash",
                                          "crash_soon",
                                          "fail_soon"};
        return fmt::format(" {}({},{})", names.at(static_cast<std::size_t>(verb)), a, b);
    }

    void run(Verb verb, std::uint8_t a, std::uint8_t b) {
        switch (verb) {
            case Verb::append:
                return append(a, b, true);
            case Verb::append_unawaited:
                return append(a, b, false);
            case Verb::sync:
                return must<Offset>([&](auto done) { log().sync(std::move(done)); });
            case Verb::sync_unawaited:
                return log().sync([](const auto&) {});
            case Verb::roll:
                if (a % 2 == 0) return log().roll([](const auto&) {});
                return must<void>([&](auto done) { log().roll(std::move(done)); });
            case Verb::truncate:
                return truncate(a, b);
            case Verb::checkpoint:
                return checkpoint();
            case Verb::delete_records:
                model_.start = std::max(model_.start, pick(a));
                return log().advance_log_start(model_.start);
            case Verb::retain:
                return retain(a);
            case Verb::replace:
                return replace(a);
            case Verb::assign_epoch:
                return log().assign_epoch(LeaderEpoch(++epoch_), model_.end);
            case Verb::restart:
                return restart();
            case Verb::crash:
                return lab_.lab().crash(crash_model(a));
            case Verb::crash_soon:
                if (has_armed_) return;
                has_armed_ = true;
                return lab_.lab().crash_at(lab_.lab().boundaries() + a % 16, crash_model(b));
            case Verb::fail_soon:
                return inject(a, b);
        }
    }

    // A sync fails, or the disk is full. Then the process ends, as after every error of a log.
    void inject(std::uint8_t a, std::uint8_t b) {
        if (fault_) return;
        constexpr NodeId node(1);
        const std::string path = log_folder;
        sim::World& world = lab_.lab().world();
        if (b % 4 == 0) fault_ = world.inject(sim::FullDisk{node, a * 8U});
        if (b % 4 == 1) fault_ = world.inject(sim::FailSync{node, path + "/leader-epoch"});
        if (b % 4 >= 2) fault_ = world.inject(sim::FailSync{node, path});
    }

    void fail(const IoError& error) {
        if (!fault_) return note("error: " + error.text());
        lab_.lab().world().heal(*std::exchange(fault_, {}));
        lab_.lab().crash(std::nullopt);
    }

    PartitionLog& log() { return lab_.log(); }

    // Waits for the result; an error without a crash is a finding.
    template <typename T, typename F>
    void must(F start) {
        const auto result = lab_.await<T>(std::move(start));
        if (result && !*result) fail(result->error());
    }

    void note(std::string finding) {
        if (!finding_.empty()) return;
        finding_ = fmt::format("{}\nfiles: {}", finding, fmt::join(lab_.files(), " "));
    }

    // An offset in [log start, log end]; the end is as likely as all others.
    Offset pick(std::uint8_t draw) const {
        const std::int64_t span = model_.end - model_.start;
        return draw % 2 == 0 ? model_.end : model_.start + (draw / 2) % (span + 1);
    }

    // One batch, or several in one call, as a follower appends them.
    void append(std::uint8_t a, std::uint8_t b, bool is_awaited) {
        std::vector<std::uint8_t> bytes;
        for (int i = 0; i < (a / 32 == 7 ? 3 : 1); ++i) {
            const BatchSpec batch = next_batch(a, static_cast<std::uint8_t>(b + i));
            const Bytes one = make_batch(batch);
            if (i == 0 && !before_) check_next(batch, facts_of(one).front());
            model_.append(batch);
            bytes.insert(bytes.end(), one.view().begin(), one.view().end());
        }
        const Bytes batches = Bytes::from(std::move(bytes));
        const auto facts = facts_of(batches);
        if (!is_awaited) return log().append({batches, facts}, [](const auto&) {});
        must<void>([&](auto done) { log().append({batches, facts}, std::move(done)); });
    }

    void check_next(const BatchSpec& batch, const log::BatchFacts& facts) {
        const log::ProducerState& state = log().producers();
        const auto known = state.producers().find(facts.producer_id);
        // If the batches of a producer were deleted, the marker of its last transaction can remain.
        const bool has_only_marker =
            known != state.producers().end() && known->second.batch_count == 0;
        if (!has_only_marker && !std::holds_alternative<log::AppendIt>(state.check(facts)))
            note(fmt::format("the next batch of producer {} is refused", batch.producer));
    }

    BatchSpec next_batch(std::uint8_t a, std::uint8_t b) const {
        BatchSpec batch{.base = model_.end.value(), .count = 1 + a % 3, .epoch = epoch_};
        batch.time = first_time + batch.base * 10;
        if (a / 4 % 8 == 0) batch.time = -1;
        if (a / 4 % 8 == 1) batch.time -= 2 * day_ms;
        if (b % 4 == 0) return batch;
        batch.producer = 100 + b % 4;
        const std::vector<BatchSpec> before = model_.batches_of(batch.producer);
        if (!before.empty()) {
            const bool is_new_epoch = b / 4 % 8 == 0;
            batch.producer_epoch = before.front().producer_epoch + (is_new_epoch ? 1 : 0);
            batch.sequence = is_new_epoch ? 0 : before.front().sequence + before.front().count;
        }
        const bool is_open = model_.transaction_of(batch.producer).has_value();
        batch.is_transactional = is_open || b / 32 == 1;
        if (!is_open || b / 32 % 2 == 0) return batch;
        return {.base = batch.base,
                .time = batch.time,
                .epoch = epoch_,
                .producer = batch.producer,
                .producer_epoch = before.front().producer_epoch,
                .sequence = -1,
                .is_commit = true};
    }

    // A follower saves a lower log start before it truncates below the saved one.
    void truncate(std::uint8_t a, std::uint8_t b) {
        finish_truncation();
        if (lab_.lab().has_crashed()) return;
        const Offset first = log().segments().front().base;
        const std::int64_t span = model_.end - first;
        const Offset to = first + (a % 2 == 0 ? a / 2 : b) % (span + 1);
        ++epoch_;
        before_ = model_;
        saved_start_ = std::min(saved_start_, to);
        durable_ = std::min(durable_, model_.truncate(to));
        saved_start_ = std::min(saved_start_, model_.end);
        if (b % 3 == 0 && model_.end == to)
            return log().truncate_to(to, [this](const auto& done) {
                if (done) before_.reset();
            });
        must<void>([&](auto done) {
            log().truncate_to(to, std::move(done));
            if (b % 4 == 0) log().sync([](const auto&) {});
            if (b % 8 == 0) log().roll([](const auto&) {});
        });
        if (!lab_.lab().has_crashed()) before_.reset();
    }

    void finish_truncation() {
        if (before_) must<Offset>([&](auto done) { log().sync(std::move(done)); });
    }

    void replace(std::uint8_t a) {
        finish_truncation();
        if (lab_.lab().has_crashed()) return;
        before_ = model_;
        saved_start_ = Offset(0);
        const Offset start = model_.end + a % 4;
        model_.restart_at(start);
        durable_ = Offset(0);
        must<void>([&](auto done) { log().restart_at(start, std::move(done)); });
        if (!lab_.lab().has_crashed()) before_.reset();
    }

    // The owner reads the offsets, then the file is written, then the log is notified.
    void checkpoint() {
        if (is_written_) {
            log().recovery_point_saved(saved_point_);
            is_written_ = false;
        } else if (read_point_) {
            saved_point_ = *std::exchange(read_point_, {});
            saved_start_ = model_.start;
            is_written_ = true;
        } else {
            read_point_ = log().recovery_point();
        }
    }

    void retain(std::uint8_t a) {
        const Offset high_watermark = pick(a);
        const Offset before = model_.start;
        must<RetentionResult>([&](auto done) {
            log().apply_retention(WallTime::from_milliseconds(first_time),
                                  high_watermark,
                                  std::move(done));
        });
        if (log().log_start() > std::max(before, high_watermark))
            note("retention deleted records above the high watermark");
        model_.start = log().log_start();
    }

    void open(Shutdown shutdown, bool syncs_first = false) {
        OpenLog how{.shutdown = shutdown,
                    .recovery_point = saved_point_,
                    .log_start = saved_start_};
        how.is_synced = syncs_first && lab_.sync_folder();
        if (lab_.lab().has_crashed()) return;
        must<Loaded>([&](auto done) { lab_.open_with(how, std::move(done)); });
    }

    void restart() {
        const bool was_closed = lab_.close();
        if (lab_.lab().has_crashed()) return;
        if (!was_closed) return fail({.subject = "the log cannot be closed"});
        read_point_.reset();
        is_written_ = false;
        saved_point_ = model_.end;
        saved_start_ = model_.start;
        durable_ = model_.end;
        open(Shutdown::clean);
    }

    // Recovers after a crash; up to two more crashes interrupt it.
    void recover(std::uint8_t a, std::uint8_t b) {
        if (lab_.has_log() && !before_) durable_ = std::max(durable_, log().synced_end());
        read_point_.reset();
        is_written_ = false;
        has_armed_ = false;
        ++epoch_;
        lab_.crash({});
        for (int i = 0; i < b / 64 - 1; ++i) {
            const auto delay = static_cast<unsigned>(a + i * 5) % 12;
            lab_.lab().crash_at(lab_.lab().boundaries() + delay, crash_model(a));
            open(Shutdown::unclean, b % 3 != 0);
            lab_.crash(crash_model(b));
        }
        open(Shutdown::unclean, b % 3 != 0);
        if (lab_.lab().has_crashed()) {  // by the fault
            lab_.crash({});
            open(Shutdown::unclean);
        }
        if (finding_.empty()) adopt_recovered();
    }

    // A crash may lose what was not durable, and undo a truncation that was not finished.
    void adopt_recovered() {
        const Offset start = log().log_start();
        const Offset end = log().log_end();
        story_ += fmt::format(" [{},{})", start, end);
        if (before_ && is_possible(*before_, start, end)) model_ = *before_;
        before_.reset();
        if (!is_possible(model_, start, end))
            return note(fmt::format("recovered [{}, {}), expected [{}, {}), durable to {}",
                                    start,
                                    end,
                                    model_.start,
                                    model_.end,
                                    durable_));
        while (!model_.batches.empty() && end_of(model_.batches.back()) > end)
            model_.batches.pop_back();
        // Below the saved log start: the log continues without its old records and producers.
        const bool is_new = log().segments().front().base == end;
        if (is_new && log().producers().producers().empty()) model_.batches.clear();
        model_.start = start;
        model_.end = end;
        durable_ = end;
        check_all();
    }

    bool is_possible(const LogModel& model, Offset start, Offset end) const {
        if (model.batches.empty())
            return start == end && (start == model.start || start == saved_start_);
        return start <= std::max(model.start, saved_start_) &&
               end >= std::min(durable_, model.end) && end <= std::max(model.end, saved_start_) &&
               (model.may_end_at(end) || (start == end && start == saved_start_));
    }

    // ------------------------------------------------------------------------------------ checks

    void check_step(std::uint8_t a, std::uint8_t b) {
        if (log().log_end() != model_.end)
            return note(fmt::format("log end {}, expected {}", log().log_end(), model_.end));
        if (log().log_start() != model_.start)
            return note(fmt::format("log start {}, expected {}", log().log_start(), model_.start));
        if (before_) return;  // epochs and producers are known after the truncation
        check_epochs();
        check_producers();
        if (b % 4 == 0) check_time(first_time + a * 10 - (b % 8) * day_ms);
    }

    void check_epochs() {
        std::vector<log::EpochStart> known;
        for (const log::EpochStart& one : log().epochs().entries()) {
            if (one.start < model_.end) known.push_back(one);
        }
        if (known != model_.epochs()) note("the epochs are not those of the records");
    }

    // The last five batches of each producer are recognized when they arrive again.
    void check_producers() {
        std::optional<Offset> first_open;
        for (std::int64_t producer = 101; producer <= 103; ++producer) {
            const auto begin = model_.transaction_of(producer);
            if (begin) first_open = std::min(first_open.value_or(*begin), *begin);
        }
        const auto found_open = log().producers().first_open_transaction();
        const bool has_all = first_open.value_or(model_.start) >= model_.start &&
                             found_open.value_or(model_.start) >= model_.start;
        if (has_all && first_open != found_open) note("the first open transaction is wrong");
        for (std::int64_t producer = 101; producer <= 103; ++producer) {
            std::size_t count = 0;
            for (const BatchSpec& batch : model_.batches_of(producer)) {
                if (++count > log::batch_window || Offset(batch.base) < model_.start) break;
                const log::BatchFacts facts{.base_offset = Offset(0),
                                            .last_offset = Offset(batch.count - 1),
                                            .producer_id = ProducerId(producer),
                                            .producer_epoch = ProducerEpoch(
                                                static_cast<std::int16_t>(batch.producer_epoch)),
                                            .base_sequence = Sequence(batch.sequence)};
                const log::Verdict verdict = log().producers().check(facts);
                const auto* found = std::get_if<log::Duplicate>(&verdict);
                if (found == nullptr || found->base_offset != Offset(batch.base))
                    return note(fmt::format("producer {}: the batch at {} would be stored again",
                                            producer,
                                            batch.base));
            }
        }
    }

    void check_time(std::int64_t time) {
        must<Offset>([&](auto done) { log().sync(std::move(done)); });  // so that all is written
        if (lab_.lab().has_crashed()) return;
        const auto found = lab_.await<std::optional<RecordPosition>>([&](auto done) {
            log().offset_for_timestamp(WallTime::from_milliseconds(time), std::move(done));
        });
        if (!found) return;  // crashed
        if (!*found) return fail(found->error());
        const auto offset = **found ? std::optional((**found)->offset) : std::nullopt;
        if (offset != model_.first_at(time))
            note(fmt::format("time {}: found offset {}, expected {}",
                             time - first_time,
                             offset.value_or(no_offset),
                             model_.first_at(time).value_or(no_offset)));
    }

    void check_all() {
        if (lab_.lab().has_crashed()) return;
        must<Offset>([&](auto done) { log().sync(std::move(done)); });
        if (lab_.lab().has_crashed()) return;
        check_epochs();
        check_producers();
        const std::string text = lab_.read_all(model_.start);
        if (lab_.lab().has_crashed()) return;
        if (log().failure()) return fail(*log().failure());
        if (text != model_.text(model_.start, model_.end)) note("the records are not those sent");
        for (const BatchSpec& batch : model_.batches)
            check_time(std::max<std::int64_t>(batch.time, 0));
        const std::vector<SegmentSummary> segments = log().segments();
        for (std::size_t i = 0; i + 1 < segments.size(); ++i) {
            const std::int64_t largest = model_.largest_time(segments[i].base, segments[i].end);
            if (largest >= 0 && segments[i].largest_timestamp.milliseconds() != largest)
                note(fmt::format("segment {}: wrong largest timestamp", segments[i].base));
        }
    }

    StorageLab lab_;
    LogModel model_;
    std::optional<LogModel> before_;  // while a truncation runs
    int epoch_ = 0;
    Offset durable_{0};
    std::optional<Offset> read_point_;  // for the checkpoint that is written next
    bool is_written_ = false;           // … and the log was not notified yet
    Offset saved_point_{0};             // recovery-point-offset-checkpoint
    Offset saved_start_{0};             // log-start-offset-checkpoint
    bool has_armed_ = false;
    std::optional<sim::FaultId> fault_;
    std::string story_;
    std::string finding_;
};

RC_GTEST_PROP(RandomWorkTest, LogEqualsItsModel, ()) {
    // Without resize(), short runs would only draw small numbers, which are the first verbs.
    const auto steps = *rc::gen::container<std::vector<Raw>>(
        rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<Raw>()));
    Work work(*rc::gen::inRange<std::uint64_t>(1, 1000));
    for (const Raw& raw : steps) {
        if (work.finding().empty()) work.step(raw);
    }
    work.finish();
    RC_LOG() << work.story() << '\n' << work.finding() << '\n';
    RC_ASSERT(work.finding().empty());
}

}  // namespace
}  // namespace glasslog::storage::test
