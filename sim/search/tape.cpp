#include "sim/search/tape.hpp"

#include "core/base/encoding/crc32c.hpp"
#include "core/timeline/fold/fold.hpp"
#include "core/timeline/query/diff.hpp"
#include "core/timeline/query/export.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace glasslog::sim {
namespace {

constexpr std::string_view tape_magic = "GLTAPE1\n";
constexpr std::size_t tape_header_bytes = 16;
constexpr std::size_t choice_bytes = 16;
constexpr std::size_t tape_crc_bytes = 4;

Expected<std::vector<Choice>, DecodeError> take_choices(ByteView& file) {
    const auto damaged = [](const char* what) {
        return Unexpected{DecodeError{std::string("the tape is damaged: ") + what, 0}};
    };
    if (file.size() < tape_header_bytes + tape_crc_bytes) return damaged("it is too short");
    const auto count = load_be<std::uint64_t>(file.data() + tape_magic.size());
    if (count > (file.size() - tape_header_bytes - tape_crc_bytes) / choice_bytes)
        return damaged("choices are missing");
    const std::size_t end = tape_header_bytes + count * choice_bytes;
    if (crc32c(file.first(end)) != load_be<std::uint32_t>(file.data() + end))
        return damaged("its checksum is wrong");
    std::vector<Choice> choices;
    for (std::size_t at = tape_header_bytes; at < end; at += choice_bytes) {
        const std::uint8_t* const bytes = file.data() + at;
        choices.push_back({load_be<std::uint64_t>(bytes), load_be<std::uint64_t>(bytes + 8)});
    }
    file = file.subspan(end + tape_crc_bytes);
    return choices;
}

class TapePlayer {
public:
    explicit TapePlayer(const Tape& tape) : tape_(tape) {
        for (auto choice = tape.choices.rbegin(); choice != tape.choices.rend(); ++choice)
            unused_[choice->key].push_back(choice->value);
    }

    std::uint64_t choose(std::uint64_t key, std::uint64_t drawn) {
        const std::size_t position = result_.choice_count++;
        if (tape_.choices.empty()) return drawn;
        const bool is_next = position < tape_.choices.size() && tape_.choices[position].key == key;
        if (!is_next) note_other_choice(position);
        const auto values = unused_.find(key);
        if (values == unused_.end() || values->second.empty()) {
            ++result_.new_choice_count;
            return drawn;
        }
        const std::uint64_t value = values->second.back();
        values->second.pop_back();
        return value;
    }

    // Only the equal events and the next one are kept.
    void see(const trace::Event& event) {
        if (has_other_event_) return;
        const std::span recorded = std::span(tape_.trace.events).subspan(events_.size());
        has_other_event_ =
            recorded.empty() || trace::first_divergence(recorded.first(1), {&event, 1}).has_value();
        events_.push_back(event);
    }

    bool has_other_event() const { return has_other_event_; }

    Replayed finish(std::optional<RunReport> report) {
        if (report && result_.choice_count < tape_.choices.size())
            note_other_choice(result_.choice_count);
        if (trace::first_divergence(tape_.trace.events, events_))
            result_.event_divergence = trace::diff_text(tape_.trace.events, events_);
        result_.report = std::move(report);
        return std::move(result_);
    }

private:
    // Once an event has differed, choices are bound to differ, so they are not reported.
    void note_other_choice(std::size_t position) {
        if (has_other_event_ || !result_.choice_divergence.empty()) return;
        trace::Snapshot names;
        for (const trace::Event& event : events_)
            apply(names, event);
        result_.choice_divergence = fmt::format(
            "choice {} differs from the tape, {}",
            position + 1,
            events_.empty() ? "before the first event"
                            : "after this event:\n  " + trace::event_text(events_.back(), names));
    }

    const Tape& tape_;
    std::map<std::uint64_t, std::vector<std::uint64_t>> unused_;  // by key; the next one is last
    std::vector<trace::Event> events_;
    bool has_other_event_ = false;
    Replayed result_;
};

}  // namespace

void TapeRecorder::attach(RunOptions& options) {
    options.sink = &sink_;
    options.choose = [this](std::uint64_t key, std::uint64_t drawn) {
        if (choices_.size() <= choice_count_max) choices_.push_back({key, drawn});
        return drawn;
    };
}

std::optional<std::vector<std::uint8_t>> TapeRecorder::finish() const {
    if (choices_.size() > choice_count_max) return std::nullopt;
    std::vector<std::uint8_t> file(tape_magic.begin(), tape_magic.end());
    append_be<std::uint64_t>(file, choices_.size());
    for (const Choice& choice : choices_) {
        append_be(file, choice.key);
        append_be(file, choice.value);
    }
    append_be<std::uint32_t>(file, crc32c(file));
    file.insert(file.end(), sink_.bytes().begin(), sink_.bytes().end());
    return file;
}

Expected<ByteView, DecodeError> trace_in(ByteView file) {
    if (as_text(file).starts_with(tape_magic)) TRY(take_choices(file));
    return file;
}

Expected<Tape, DecodeError> read_tape(ByteView file) {
    Tape tape;
    if (as_text(file).starts_with(tape_magic)) tape.choices = TRY(take_choices(file));
    tape.trace = TRY(trace::read_trace(file));
    if (tape.trace.error) return Unexpected{*tape.trace.error};
    if (tape.trace.torn_bytes > 0)
        return Unexpected{DecodeError{"its end is missing", file.size()}};
    return tape;
}

Replayed replay(const Tape& tape, const Scenario& scenario, ReplayMode mode, trace::Sink* sink) {
    constexpr Duration slice = Duration::milliseconds(100);
    TapePlayer player(tape);
    RunOptions options;
    options.sink = sink;
    options.observe = [&player](const trace::Event& event) { player.see(event); };
    options.choose = [&player](std::uint64_t key, std::uint64_t drawn) {
        return player.choose(key, drawn);
    };
    Run run(scenario, scenario.seed, std::move(options));
    for (Duration time; mode == ReplayMode::strict && time < scenario.end; time = time + slice) {
        run.run_until(Instant() + time);
        if (!player.has_other_event()) continue;
        run.flush();
        return player.finish(std::nullopt);
    }
    return player.finish(run.finish());
}

}  // namespace glasslog::sim
