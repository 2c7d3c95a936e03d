#pragma once

// The screens of Glasslog, without a toolkit: the start with the course, a lesson, the workshop and
// a real cluster. The window and the page pass it their input, and show its frames.

#include "core/base/errors.hpp"
#include "gui/app/frame.hpp"
#include "gui/app/platform.hpp"
#include "gui/workshop/guest_consent.hpp"

namespace glasslog::gui {

// What the user has chosen in the menu. The App keeps it with Platform::store().
struct Appearance {
    Language language = Language::english;
    Theme theme = Theme::light;
    bool is_motion_reduced = false;
};

// Returns what an earlier visit has stored, or else `usual`, which comes from the system.
Appearance stored_appearance(Platform& platform, Appearance usual);

// While a field or an editor has the focus, the host passes on only `next`, `previous`, `escape`,
// `save` and, for a field, `enter`.
enum class Key : std::uint8_t {
    next,      // Tab; a browser moves the focus itself
    previous,  // Shift+Tab
    enter,
    space,
    escape,
    left,
    right,
    up,
    down,
    forward,   // Page Down, which a presenter's remote control sends
    backward,  // Page Up
    undo,
    redo,
    save,
    present,  // F5
    invite,   // Q
    votes,    // V
};

enum class Pointing : std::uint8_t { pointer, keyboard };

// When a scenario that is opened in the workshop becomes one of the user's documents.
enum class Keeping : std::uint8_t { at_once, when_changed };

class App {
public:
    // It begins with the start screen.
    App(Platform& platform, const Appearance& appearance);
    ~App();

    // --- screens

    void open_start();

    // Shows the workshop as the user has left it, also in an earlier visit.
    void open_workshop();

    // Shows a scenario as a new document of the workshop. One with an error opens in the editor.
    void open_workshop(const std::string& scenario, const GuestConsent& consent = {});

    // Shows a staged lesson, twin or exercise, at a stop counted from 0, or at its start.
    void open_lesson(const std::string& name, std::optional<std::size_t> stop = {});

    // Opens a scenario that is not in the course as a lesson.
    void open_lesson_text(const std::string& scenario, std::optional<std::size_t> stop = {});

    // Shows a scenario as a lesson if it is one, and otherwise in the workshop.
    void open_scenario(const std::string& scenario, Keeping keeping = Keeping::at_once);

    // Fills the screen, as Key::present does.
    void present();

    // Lets these phones take part in all lessons from now on.
    void hold_class(std::unique_ptr<Audience> audience);

    // Shows a cluster that the platform has attached to. With null, it starts one.
    void open_cluster(std::unique_ptr<RealCluster> cluster);

    // Counts a lesson that the user has finished in the layout Debug.
    void mark_finished(const std::string& lesson);

    // Shows a sentence for a few seconds, such as the result of saving a file.
    void notify(const Phrase& sentence);

    const Appearance& appearance() const;
    void set_appearance(const Appearance& appearance);

    // Takes the new preferences of the system, for all that the user has not chosen.
    void follow_system(const Appearance& usual);

    // --- frames

    // Takes the size of the window in device-independent pixels.
    void resize(Size size);

    // Moves time on. Returns the time until the next call is needed: zero while something moves,
    // and Duration::max() if nothing will. Call it after each input too.
    Duration advance(Duration elapsed);

    // Lays out the screen if it has changed, and returns true if it did.
    bool update();

    // It is valid until the next update().
    const Frame& frame() const;

    // Returns the stage without its controls, for an export.
    Scene stage_picture(Size size);

    // --- input. An id is that of a control in frame(); any other has no effect.

    void hover(const std::string& id);

    // An empty id removes the focus. Only the keyboard's focus has a ring.
    void focus(const std::string& id, Pointing how);

    void press(const std::string& id);
    void step(const std::string& id, int by);
    void drag(const std::string& id, const Drag& drag);
    void edit(const std::string& id, const std::string& text);

    // Returns false if the key has no meaning now, so that the host may scroll with it.
    bool key(Key key);

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace glasslog::gui
