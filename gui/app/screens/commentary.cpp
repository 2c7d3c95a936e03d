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

constexpr Duration reading_time_min = Duration::seconds(3);
constexpr std::size_t untold_moments_max = 3;

enum class Significance : std::uint8_t {
    minor,        // has no second of its own, so slow motion would only delay the records
    cause,        // answers a click, so its sentence comes at once
    consequence,  // waits until the sentence before it has been read
};

Significance significance_of(const Moment& moment) {
    switch (moment.kind) {
        case MomentKind::started:
        case MomentKind::joined:
        case MomentKind::removed:
        case MomentKind::finished:
            return Significance::minor;
        case MomentKind::switched_off:
        case MomentKind::switched_on:
        case MomentKind::cut:
        case MomentKind::healed:
            return Significance::cause;
        case MomentKind::failed:
        case MomentKind::detected:
        case MomentKind::elected:
        case MomentKind::quorum_elected:
        case MomentKind::first_record:
        case MomentKind::lost:
            break;
    }
    return Significance::consequence;
}

}  // namespace

Duration Commentary::pace(Duration elapsed) {
    reading_time_left_ = reading_time_left_ - std::min(elapsed, reading_time_left_);
    const Duration slow = std::min(elapsed, slow_time_left_);
    slow_time_left_ = slow_time_left_ - slow;
    return elapsed - slow + slow / slow_motion_factor;
}

// A gesture makes the Director rush through the moments that stand before its effect. Without the
// queue, a record that is sent during a fail-over would leave no time to read about the election.
Progress Commentary::follow(const StageModel& model) {
    if (model.moment && model.moment != seen_) see(*model.moment);
    const bool was_telling = std::exchange(was_telling_, is_telling());
    if (reading_time_left_ > Duration()) return {false, reading_time_left_};
    if (untold_.empty()) return {was_telling};
    told_ = untold_.front();
    untold_.pop_front();
    if (significance_of(*told_) != Significance::minor) reading_time_left_ = reading_time_min;
    return {true, Duration()};
}

void Commentary::see(const Moment& moment) {
    seen_ = moment;
    const Significance significance = significance_of(moment);
    if (significance != Significance::minor)
        slow_time_left_ = Duration::seconds(slow_motion_factor);
    if (significance != Significance::consequence) {
        untold_.clear();
        reading_time_left_ = {};
    }
    if (untold_.size() == untold_moments_max) untold_.pop_front();
    untold_.push_back(moment);
}

std::string Commentary::sentence(const Cast& cast,
                                 const Bilingual& suggestion,
                                 const Translator& tr) const {
    if (told_) return sentence_of(*told_, cast, tr);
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
    composer.add({"commentary", composer.tr("What is happening"), composer.take_bottom(64)},
                 Color::band,
                 draw);
}

}  // namespace glasslog::gui
