// Random sequences of gestures, with undo, redo, rewinding and branches. The quick tier runs a few,
// and GLASSLOG_FULL=1 runs 1,000. GLASSLOG_SEEDS=200..299 chooses the seeds, for example to repeat
// a failure or to divide the work.

#include "tests/gui/stage_layout/shown_stage.hpp"
#include "tests/gui/workshop/bench.hpp"
#include "tests/gui/workshop/random_gestures.hpp"
#include "tests/support/seeds.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

namespace glasslog::gui {
namespace {

constexpr int quick_seed_count = 24;
constexpr int full_seed_count = 1'000;
constexpr int action_count = 16;

// A sequence ends early after this many events of the simulator, since a few large clusters with
// many rewinds would otherwise take most of the time.
constexpr std::uint64_t sequence_events_max = 30'000;

// What the bars leave to the stage at 1366x768, at 1920x1080 (enlarged by a fifth) and on a phone.
constexpr Size property_rooms[] = {workshop_room, {1600, 764}, phone_room};

// What the sequences have tried, which shows that they test something.
struct SequenceTally {
    int gesture_count = 0;
    int picture_count = 0;
    int tile_count = 0;
};

class GestureSequence {
public:
    GestureSequence(int seed, SequenceTally& tally)
        : tally_(tally),
          dice_(std::uint64_t(seed) << 32),
          bench_(fmt::format("seed {}\n{}", seed, first_workshop_scenario())) {}

    // Returns the first thing that is wrong, or an empty text.
    std::string run() {
        const int growth_count = dice_.one_in(8) ? 30 : dice_.below(10);
        for (int i = 0; i < growth_count; ++i)
            try_gesture(random_growth(bench_.model(), dice_));
        play(dice_.below(100));
        for (int i = 0; i < action_count && flaw_.empty() && has_events_left(); ++i) {
            act();
            count_events();
            bench_.catch_up();
            play(dice_.below(dice_.one_in(4) ? 100 : 20));
            look();
        }
        if (flaw_.empty()) conclude();
        return flaw_;
    }

    std::string text() const { return bench_->text(); }

private:
    void note(const std::string& flaw) {
        if (flaw_.empty() && !flaw.empty()) flaw_ = fmt::format("at {}: {}", bench_->now(), flaw);
    }

    bool has_events_left() const { return event_count_ < sequence_events_max; }

    // The count of the run begins at 0 when it is repeated.
    void count_events() {
        const std::uint64_t count = bench_->run().world().event_count();
        event_count_ += count >= counted_ ? count - counted_ : count;
        counted_ = count;
    }

    void play(int frame_count) {
        count_events();
        for (int frame = 0; frame < frame_count && has_events_left(); ++frame) {
            bench_->advance(bench_frame);
            count_events();
        }
    }

    void try_gesture(const Gesture& gesture) {
        const std::string before = bench_->text();
        const bool is_refused = !bench_.refusal(gesture).empty();
        if (is_refused != (bench_->text() == before)) note("a gesture and its text disagree");
        if (!is_refused) ++tally_.gesture_count;
    }

    void act() {
        const int choice = dice_.below(32);
        if (choice < 2) {
            bench_->undo();
            if (dice_.one_in(2)) bench_->redo();
        } else if (choice == 2) {
            bench_->rewind(Instant() + (bench_->edge() - Instant()) * dice_.below(101) / 100);
            bench_->play(dice_.one_in(2));
        } else if (choice == 3) {
            bench_->switch_to(std::size_t(dice_.below(int(bench_->branches().size()))));
        } else if (choice < 6) {
            layer_ = Layer(dice_.below(3));
            bench_->set_layer(layer_);
            bench_->set_speed(Speed(dice_.below(3)));
        } else {
            do {
                try_gesture(random_gesture(bench_.model(), dice_));
            } while (dice_.one_in(3));
        }
    }

    void look() {
        if (const auto problem = bench_->problem()) note(problem->text());
        check_tiles(false);
        if (dice_.one_in(2)) check_picture(dice_.pick(property_rooms));
    }

    // A rewind to the present shows all that is waiting.
    void conclude() {
        bench_->rewind(bench_->now());
        bench_.catch_up();
        check_tiles(true);
        for (const Size room : property_rooms)
            check_picture(room);
        note(bench_.difference_from_saved_run());
    }

    void check_picture(Size room) {
        ShownStage stage(bench_.model(), Tools::workshop, room, layer_);
        stage.tr = dice_.one_in(2) ? Language::english : Language::portuguese;
        stage.view.topic = dice_.pick(stage.model.topics).name;
        stage.view.open_producer = dice_.pick(stage.model.producers).node.name;
        stage.view.is_cutting = dice_.one_in(8);
        stage.refusal_of = [this](const Gesture& gesture) { return bench_->refusal_of(gesture); };
        const std::string flaws = stage.show().flaws();
        ++tally_.picture_count;
        if (flaws.empty()) return;
        note(fmt::format("{} wide, in {}, layer {}, topic {}{}:\n{}",
                         room.width,
                         stage.tr.language().code,
                         int(layer_),
                         stage.view.topic,
                         stage.view.is_cutting ? ", with scissors" : "",
                         flaws));
    }

    void check_tiles(bool is_up_to_date) {
        for (const StageBroker& broker : bench_.model().brokers) {
            for (const StageLog& log : broker.logs)
                check_log(broker.node, log, is_up_to_date);
        }
    }

    // The logs are read from the simulated disks. While the screen is behind the run, a record may
    // have been truncated or deleted since, but one in the same place and epoch is the same record.
    void check_log(const StageNode& broker, const StageLog& log, bool is_up_to_date) {
        if (log.tiles.empty()) return;
        const auto records = bench_->run().log_of(broker.id, log.partition.text());
        for (const Tile& tile : log.tiles) {
            const auto record = std::ranges::find(records, tile.offset, &sim::StoredRecord::offset);
            const bool is_there = record != records.end() && record->leader_epoch == tile.epoch;
            if (!is_there && !is_up_to_date) continue;
            ++tally_.tile_count;
            if (is_there && record->key == tile.content.key && record->value == tile.content.value)
                continue;
            note(fmt::format("{} shows {}={} at {} of {}, but its disk has {}",
                             broker.name,
                             tile.content.key,
                             tile.content.value,
                             tile.offset,
                             log.partition.text(),
                             is_there ? record->key + "=" + record->value : "no such record"));
        }
    }

    SequenceTally& tally_;
    Dice dice_;
    Bench bench_;
    Layer layer_ = Layer::replicas;
    std::string flaw_;
    std::uint64_t event_count_ = 0;
    std::uint64_t counted_ = 0;
};

TEST(WorkshopProperties, RandomGesturesKeepTheStageReadableTrueAndRepeatable) {
    const bool is_full = std::getenv("GLASSLOG_FULL") != nullptr;
    const auto seeds = support::chosen_seeds(is_full ? full_seed_count : quick_seed_count);
    SequenceTally tally;

    for (const std::uint64_t seed : seeds) {
        fmt::print(stderr, "seed {}\n", seed);  // in case of a crash
        GestureSequence sequence(static_cast<int>(seed), tally);
        const std::string flaw = sequence.run();
        EXPECT_TRUE(flaw.empty()) << fmt::format("GLASSLOG_SEEDS={0}..{0} fails {1}\n", seed, flaw)
                                  << sequence.text();
    }

    const auto count = static_cast<int>(seeds.back() - seeds.front() + 1);
    fmt::print("{} sequences, {} gestures, {} pictures, {} tiles\n",
               count,
               tally.gesture_count,
               tally.picture_count,
               tally.tile_count);
    if (count < quick_seed_count) return;
    EXPECT_GT(tally.gesture_count, 10 * count);
    EXPECT_GT(tally.tile_count, 10 * count);
}

}  // namespace
}  // namespace glasslog::gui
