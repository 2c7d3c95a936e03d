#pragma once

// The widget that shows the frames of an App, passes the keyboard to it, and keeps its time.

#include "gui/app/app.hpp"
#include "gui/window/paint/paint_cache.hpp"

#include <QElapsedTimer>
#include <QTimer>
#include <QWidget>

#include <functional>
#include <optional>
#include <vector>

namespace glasslog::gui {

class Announcer;
class PanelView;

// Its timer runs only while it is visible and the App has something to do.
class Screens final : public QWidget {
public:
    explicit Screens(App& app);

    // Passes an input to the App, and shows the result. An input that arrives during another one
    // waits for the event loop, because the App cannot be entered twice.
    void act(const std::function<void(App&)>& input);

    // Without its own clock, time passes only by advance(), so that pictures can be repeated.
    void use_own_clock(bool has_clock);

    // Moves the time of the App without showing the result. Returns what App::advance() returns.
    Duration advance(Duration elapsed);

    // Shows the current frame of the App.
    void refresh();

    const Frame& frame() const { return app_.frame(); }

    // These return null if the frame does not have the id. A result is valid until the next frame.
    const Panel* panel(const std::string& id) const;
    const Control* control(const std::string& id) const;
    PanelView* view_with(const std::string& control_id) const;

    // True if scrolling may take time.
    bool may_glide() const { return has_clock_ && !app_.appearance().is_motion_reduced; }

    bool is_resting() const { return !timer_.isActive(); }

    PaintCache& paint_cache() { return paint_cache_; }

    // Lets the App know which control is under the pointer, if that has changed.
    void follow_pointer();

protected:
    void keyPressEvent(QKeyEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void showEvent(QShowEvent* event) override;
    void hideEvent(QHideEvent* event) override;

    // The App moves the focus, so Qt must pass Tab on as a key.
    bool focusNextPrevChild(bool) override { return false; }

private:
    void tick();
    Duration take_elapsed();
    void schedule();
    void show_frame();
    void arrange_views();
    void apply_appearance();
    void move_focus();
    std::string control_under_pointer();
    PanelView* scrolled_view() const;

    App& app_;
    PaintCache paint_cache_;
    std::vector<PanelView*> views_;  // in the order of the panels
    Announcer* announcer_;
    QTimer timer_;
    QElapsedTimer clock_;  // since the App was last advanced
    Duration wait_;
    bool has_clock_ = true;
    bool is_busy_ = false;
    std::string hovered_;
    std::string focused_;
    std::optional<Theme> theme_;  // what the widgets of Qt have
    std::optional<Language> language_;
};

}  // namespace glasslog::gui
