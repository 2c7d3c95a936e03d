#pragma once

// Tells an audience what happens in the workshop. Each moment passes in slow motion, so that its
// sentence can be read aloud, and the last sentence stays.

#include "gui/app/parts/composer.hpp"
#include "gui/stage/model/stage_model.hpp"
#include "gui/stage/staged_cluster.hpp"

namespace glasslog::gui {

class Commentary {
public:
    // Takes the time of a frame, and returns how much of it the run may play.
    Duration pace(Duration elapsed);

    // Says whether the sentence has changed, and when the next one is due.
    Progress follow(const StageModel& model);

    // Ends the slow motion of the present moment.
    void hurry() { slow_time_left_ = {}; }

    // Returns the sentence about the last moment, or else the suggestion of how to cause one.
    std::string sentence(const Cast& cast, const Bilingual& suggestion, const Translator& tr) const;

private:
    std::optional<Moment> last_;
    std::optional<Moment> next_;  // has come too early, so the run stands still
    Duration slow_time_left_;
};

// Adds a dark band with one large sentence at the bottom.
void add_commentary_band(Composer& composer, const std::string& sentence, Color color);

}  // namespace glasslog::gui
