#pragma once

// The docks of the window: one for each pane, arranged by a layout.

#include "gui/window/panes/pane.hpp"

#include <QObject>

#include <map>
#include <optional>

class QDockWidget;
class QMainWindow;

namespace glasslog::gui {

// `teach` has map, logs and lesson, and `debug` adds events and inspector, with the space-time
// diagram in the place of the map. `present` has one pane
// and the lesson, large enough for a projector. `print` has what an exported picture has.
enum class Layout : std::uint8_t { teach, debug, present, print };

// Shows the panes that the layout and the session call for, unless the user has chosen otherwise.
class Docks final : public QObject {
public:
    Docks(QMainWindow& window, Host& host);

    // Creates all panes, for a new session or language.
    void make_panes();

    // Call it before the session ends.
    void delete_panes();

    // Puts the docks into their places, and ends the choices of the user.
    void arrange(Layout layout);

    // Shows and hides docks, and refreshes the visible panes.
    void refresh();
    void poll();

    void choose(const std::string& name, bool is_shown) { chosen_[name] = is_shown; }

    // Shows only this pane, with the lesson and the timeline; all again if it is shown so already.
    void toggle_alone(const std::string& name);

    // Gives the columns their shares of the window again.
    void resize_columns() { is_resized_ = false; }

    Layout layout() const { return layout_; }

    const std::string& alone() const { return alone_; }

    // True if the user has shown or hidden a pane since the last arrange().
    bool has_choices() const { return !chosen_.empty(); }

    bool is_shown(std::string_view name) const;
    Pane& pane(std::string_view name) const;

protected:
    bool eventFilter(QObject* object, QEvent* event) override;

private:
    QDockWidget* dock(std::string_view name) const { return docks_.find(name)->second; }

    bool is_wanted(const PaneSpec& spec, const std::string& alone) const;
    bool is_diagram_wanted() const;
    void apply_sizes();

    QMainWindow& window_;
    Host& host_;
    std::map<std::string, QDockWidget*, std::less<>> docks_;
    Layout layout_ = Layout::teach;
    std::map<std::string, bool> chosen_;
    std::string alone_;
    bool is_resized_ = false;
    bool is_large_ = false;
};

}  // namespace glasslog::gui
