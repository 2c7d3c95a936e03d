#pragma once

// Tells an audience what happens in the workshop. Each moment passes in slow motion, so that its
// sentence can be read aloud, and the last sentence stays.

#include "gui/app/parts/composer.hpp"
#include "gui/stage/model/stage_model.hpp"
#include "gui/stage/staged_cluster.hpp"

#include <deque>

namespace glasslog::gui {

class Commentary {
public:
    // Takes the time of a frame, and returns how much of it the run may play.
    Duration pace(Duration elapsed);

    // Says whether the sentence has changed, and when the next one is due.
    Progress follow(const StageModel& model);

    // Ends the slow motion of the present moment, and the time to read its sentence.
    void hurry() { slow_time_left_ = reading_time_left_ = {}; }

    // True until the audience has had time to read about all moments.
    bool is_telling() const { return !untold_.empty() || reading_time_left_ > Duration(); }

    // Returns the sentence about the last moment, or else the suggestion of how to cause one.
    std::string sentence(const Cast& cast, const Bilingual& suggestion, const Translator& tr) const;

private:
    void see(const Moment& moment);

    std::optional<Moment> seen_;  // the last one on the stage
    std::optional<Moment> told_;  // the one of the present sentence
    std::deque<Moment> untold_;
    Duration slow_time_left_;
    Duration reading_time_left_;
    bool was_telling_ = false;  // at the last follow()
};

// Adds a dark band with one large sentence at the bottom.
void add_commentary_band(Composer& composer, const std::string& sentence, Color color);

}  // namespace glasslog::gui
