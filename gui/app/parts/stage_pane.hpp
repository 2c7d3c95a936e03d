#pragma once

// The stage within a screen: it passes gestures to a cluster, and answers "Why?" about the
// selection.

#include "gui/app/parts/screen.hpp"
#include "gui/stage/layout/stage_layout.hpp"

namespace glasslog::gui {

// Returns "3.25 s", with the decimal mark of the language. decimals: 1 to 3.
std::string seconds_text(Instant time, int decimals, const Translator& tr);

class StagePane {
public:
    StagePane(Navigator& navigator,
              Tools tools,
              std::function<void(const Part&)> open_settings = {});
    StagePane(const StagePane&) = delete;
    StagePane& operator=(const StagePane&) = delete;

    // Shows this cluster, which must outlive its use here. Null leaves the stage empty.
    void show(StagedCluster* cluster, Layer layer);

    bool is_empty() const { return cluster_ == nullptr; }

    void set_layer(Layer layer);

    // Shows the reason if the cluster refuses the gesture or warns of it, and returns false then.
    // It also does if the cluster has a question first, which lay_out_question() then asks.
    bool apply(const Gesture& gesture);

    // Returns the bottom of the stage.
    double lay_out(Surface& surface, Box room);

    // Fills the room of the composer with the stage.
    void lay_out_panel(Composer& composer, const std::string& id);

    // Adds the sheet "Why?" if something is selected. A term names its lesson, unless that is open.
    void lay_out_why(Composer& composer, const std::string& open_lesson = {});

    // Adds the sheet that asks before a gesture. Returns false if there is no such question.
    bool lay_out_question(Composer& composer);

    // Returns the open question, or an empty text.
    std::string question(const Translator& tr) const { return asked_ ? tr(asked_->question) : ""; }

    // Returns the stage without controls.
    Scene picture(Size size, const Translator& tr) const;

    // Ends a question or a selection, or else puts the scissors away. Returns false if there is
    // nothing to end.
    bool escape();

    // Returns the sentence about the present moment; empty between moments.
    std::string moment_sentence(const Translator& tr) const;

    StageView view;

private:
    struct Asked {
        Gesture gesture;
        Phrase question;
    };

    bool perform(const Gesture& gesture);

    Navigator& navigator_;
    StagedCluster* cluster_ = nullptr;
    bool has_warned_ = false;  // Only the first gesture with a warning is held back.
    std::optional<Asked> asked_;
    StageActions actions_;
};

}  // namespace glasslog::gui
