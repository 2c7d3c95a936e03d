#pragma once

// The scenario that the gestures have written, in an editor.

#include "gui/app/parts/composer.hpp"
#include "gui/workshop/workshop.hpp"

namespace glasslog::gui {

class EditorSheet {
public:
    // `run` gets a valid scenario that the user wants to run.
    explicit EditorSheet(std::function<void(const std::string&)> run) : run_(std::move(run)) {}

    void open();

    void close() { is_open_ = false; }

    bool is_open() const { return is_open_; }

    // Shows this text in place of the workshop's own, until it is run or discarded.
    void edit(const std::string& text);
    void discard();

    // Returns the text that is edited, if there is one.
    const std::optional<std::string>& draft() const { return draft_; }

    void lay_out(Composer& composer, const Workshop& workshop);

private:
    double add_footer(Surface& surface, Size size);

    std::function<void(const std::string&)> run_;
    bool is_open_ = false;
    GuestConsent consent_;  // It comes from the workshop that was last shown.
    std::string text_;
    std::optional<std::uint64_t> revision_;  // the workshop's revision when `text_` was read
    std::optional<std::string> draft_;
    std::optional<InputError> error_;  // what is wrong with the draft
};

}  // namespace glasslog::gui
