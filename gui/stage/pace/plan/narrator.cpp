#include "gui/stage/pace/plan/narrator.hpp"

#include "core/trace/kinds/lesson.hpp"
#include "core/trace/kinds/stage.hpp"
#include "gui/model/question.hpp"
#include "gui/stage/pace/facts/fold.hpp"

#include <utility>

namespace glasslog::gui::pace {
namespace {

using NarratedKinds = KindSet<kinds::Said,
                              kinds::Stressed,
                              kinds::Asked,
                              kinds::Revealed,
                              kinds::Highlighted,
                              kinds::Suggested>;

void add_sentence(Bilingual& text, const kinds::Said& said) {
    const char* const space = text.en.empty() ? "" : " ";
    text.en += space + said.en;
    text.pt += space + (said.pt.empty() ? said.en : said.pt);
}

}  // namespace

bool Narrator::see(const trace::Event& event) {
    if (!NarratedKinds::contains(event.kind)) return false;
    const std::size_t count_before = count_;
    const Instant time = event.time;
    trace::decode(event).match(
        [&](const kinds::Said& k) {
            if (time_ != time) begin_stop(time);
            add_sentence(stops_.back().text, k);
        },
        [&](const kinds::Stressed& k) { stop_at(time).stressed = {k.en, k.pt}; },
        [&](const kinds::Asked& k) {
            stop_at(time).question = question_of(k);
            stop_at(time).is_revealed = false;
        },
        [&](const kinds::Revealed&) { stop_at(time).is_revealed = true; },
        [&](const kinds::Highlighted& k) { stop_at(time).highlights = split(k.targets, ' '); },
        [&](const kinds::Suggested& k) { stop_at(time).suggestion = {k.en, k.pt}; });
    return count_ > count_before;
}

void Narrator::reach_next() {
    if (has_reached_) stops_.pop_front();
    has_reached_ = true;
}

Narration& Narrator::stop_at(Instant time) {
    return time_ == time ? stops_.back() : draft_;
}

void Narrator::begin_stop(Instant time) {
    Narration stop = std::exchange(draft_, {});
    stop.index = count_++;
    if (!stop.question && !stops_.empty() && !stops_.back().is_revealed)
        stop.question = stops_.back().question;
    stops_.push_back(std::move(stop));
    time_ = time;
}

}  // namespace glasslog::gui::pace
