#pragma once

// The workshop: the stage with all its tools, the timeline below it, and sheets for the document,
// the settings and the scenario.

#include "gui/app/document/document_sheet.hpp"
#include "gui/app/screens/commentary.hpp"
#include "gui/app/screens/editor_sheet.hpp"
#include "gui/app/screens/settings_sheet.hpp"

namespace glasslog::gui {

class WorkshopScreen final : public Screen {
public:
    explicit WorkshopScreen(Navigator& navigator);

    // Opens the last document or the first cluster, unless one is open. Call it, or one of the
    // next three, before the screen is shown.
    void prepare();

    // Does the same, also in place of a document that the user has only looked at.
    void resume();

    // A scenario with an error opens in the editor.
    void open(const std::string& scenario, const GuestConsent& consent, Keeping keeping);

    // Shows what the lesson suggests to try, and the way back, until another cluster is opened.
    void continue_lesson(std::unique_ptr<Workshop> workshop, const LessonPlace& origin);

    const Documents& documents() const { return documents_; }

    Progress advance(Duration elapsed) override;
    void lay_out_bars(Composer& composer) override;
    void lay_out_sheet(Composer& composer) override;

    void lay_out_body(Composer& composer) override { stage_.lay_out_panel(composer, "workshop"); }

    bool key(Key key) override;
    std::vector<MenuEntry> menu(const Translator& tr) override;

    std::string announcement(const Translator& tr) const override { return caption(tr).first; }

    StagePane& stage() override { return stage_; }

    const Workshop* exportable_run() const override { return workshop_.get(); }

private:
    void adopt(std::unique_ptr<Workshop> workshop);
    void show_document(const std::string& text, const GuestConsent& consent = {});
    void save();
    void save_changes();
    void add_suggestion(Composer& composer);
    void add_wide_bar(Surface& surface, Size size);
    void add_narrow_bar(Surface& surface, Size size);
    double add_time_controls(Surface& surface, Point at, bool has_speeds);
    double add_tools(Surface& surface, Point right, bool has_texts);
    void add_course_of_events(Surface& surface, Box line, Box words);
    std::pair<std::string, Color> caption(const Translator& tr) const;
    void open_settings(const Part& part);
    void toggle_editor();
    void run_text(const std::string& scenario);
    void toggle_document_sheet();
    std::vector<MenuEntry> document_commands(const Translator& tr);
    void rename(const std::string& typed_title);
    void save_copy();

    Navigator& navigator_;
    std::unique_ptr<Workshop> workshop_;
    StagePane stage_;
    SettingsSheet settings_;
    EditorSheet editor_;
    Documents documents_;
    DocumentSheet document_sheet_;
    Commentary commentary_;
    Bilingual suggestion_;
    std::function<void()> back_to_lesson_;
    std::uint64_t saved_revision_ = 0;
    std::optional<std::string> saved_draft_;
    std::vector<Moment> moments_;  // those after a rewind stay on the timeline
    std::size_t moments_branch_ = 0;
    std::optional<Instant> dragged_time_;
    bool has_selected_ = false;  // the user has found out that things can be selected
};

}  // namespace glasslog::gui
