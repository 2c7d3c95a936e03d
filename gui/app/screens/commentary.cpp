#include "gui/app/screens/commentary.hpp"

#include "gui/app/lesson/sentence.hpp"
#include "gui/controls/widgets.hpp"
#include "gui/stage/model/moment_text.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

// The Director gives a moment one second, which becomes this many.
constexpr int slow_motion_factor = 5;

// These have no second of their own, so slow motion would only delay the records.
bool is_minor_moment(const Moment& moment) {
    return moment.kind == MomentKind::started || moment.kind == MomentKind::joined ||
           moment.kind == MomentKind::removed;
}

// The presenter has not caused these with a click, so they can wait for their turn.
bool is_consequence(const Moment& moment) {
    return moment.kind == MomentKind::detected || moment.kind == MomentKind::elected ||
           moment.kind == MomentKind::quorum_elected || moment.kind == MomentKind::first_record ||
           moment.kind == MomentKind::lost;
}

}  // namespace

Duration Commentary::pace(Duration elapsed) {
    const Duration slow = std::min(elapsed, slow_time_left_);
    slow_time_left_ = slow_time_left_ - slow;
    return next_ ? Duration() : elapsed - slow + slow / slow_motion_factor;
}

// A gesture makes the Director rush through the moments that stand before its effect. Without the
// wait, a record that is sent during a fail-over would leave no time to read about the election.
Progress Commentary::follow(const StageModel& model) {
    if (model.moment && model.moment != last_) next_ = model.moment;
    if (!next_) return {};
    if (is_consequence(*next_) && slow_time_left_ > Duration()) return {false, slow_time_left_};
    last_ = std::exchange(next_, std::nullopt);
    if (!is_minor_moment(*last_)) slow_time_left_ = Duration::seconds(slow_motion_factor);
    return {true, Duration()};
}

std::string Commentary::sentence(const Cast& cast,
                                 const Bilingual& suggestion,
                                 const Translator& tr) const {
    if (last_) return sentence_of(*last_, cast, tr);
    return suggestion.en.empty() ? tr("What happens if we switch something off?") : tr(suggestion);
}

void add_commentary_band(Composer& composer, const std::string& sentence, Color color) {
    const auto draw = [&](Surface& surface, Size size) {
        Box box{24, 2, size.width - 48, size.height - 4};
        const Letters letters =
            letters_to_fill({color, 29, Weight::medium, Align::centre}, sentence, box);
        box.y += std::max(0.0, box.height - wrapped_height(letters, sentence, box.width)) / 2;
        return add_paragraph(surface, "caption", box, sentence, letters);
    };
    composer.add({"commentary", composer.tr()("What is happening"), composer.take_bottom(64)},
                 Color::band,
                 draw);
}

}  // namespace glasslog::gui
