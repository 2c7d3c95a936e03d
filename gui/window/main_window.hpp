#pragma once

// The layout Debug: menus, tool bar, docks and status bar around a Session.

#include "gui/classroom/classroom.hpp"
#include "gui/window/commands.hpp"
#include "gui/window/docks.hpp"
#include "gui/window/input.hpp"
#include "gui/window/sources/node_switches.hpp"

#include <QElapsedTimer>
#include <QMainWindow>
#include <QTimer>

#include <functional>
#include <memory>

class QLabel;
class QMenu;
class QSlider;
class QToolBar;

namespace glasslog::gui {

// What a user has chosen, and finds again at the next start.
struct Preferences {
    Language language = Language::english;
    Theme theme = Theme::light;
    Layout layout = Layout::teach;
    bool has_stops = true;
    double zoom = 1;
};

// Where the user goes from the layout Debug. The origin is the screen that has opened it.
struct Exit {
    enum class To : std::uint8_t { origin, course, lesson };

    To to = To::origin;
    std::string lesson = {};  // the name of a staged lesson
};

// What the layout Debug knows of the screens around it. Both functions are optional.
struct Surroundings {
    const char* origin = tr_later("Course");
    std::function<void(const Exit&)> leave = {};
    std::function<void(const Input&)> finish = {};  // it was played to its end, or solved
};

// Draws the session once for each frame in which it has changed.
class MainWindow final : public QMainWindow, public Host {
public:
    // `source` has the events of `input`, which Reload opens again.
    MainWindow(std::unique_ptr<Source> source,
               const Input& input,
               const Simulator& simulator,
               const Preferences& preferences = {},
               Surroundings surroundings = {});
    ~MainWindow() override;

    // Replaces the session in the next frame, unless the user keeps unsaved branches. If the input
    // is unchanged, it continues at the same stop. An error is shown in the status bar.
    void open(const Input& input);

    // Leaves the layout Debug, unless the user keeps unsaved branches.
    void leave(const Exit& exit);

    // Waits for the run to reach `time`, and shows that time. Instant::never(): its end.
    void load_until(Instant time);

    // What the timer does for each frame: receives events, moves the time, serves the class, and
    // draws.
    void tick();

    void refresh() override;

    // Shows a sentence in the status bar, until the next command.
    void report(const QString& text);

    void set_language(Language language);
    void set_theme(Theme theme);
    void set_layout(Layout layout);

    // Multiplies the size of everything; 0 fits it to the window again.
    void zoom(double factor);

    void focus_pane(const std::string& name);
    void deselect();
    void show_fault_menu();
    void toggle_blank();

    Session& session() override { return *session_; }

    const Simulator& simulator() const override { return simulator_; }

    Theme theme() const override;

    double scale() const override { return scale_; }

    QAction* action(std::string_view name) const override;

    std::string cluster_address() const override {
        return input_.is_zookeeper() ? "" : input_.address;
    }

    const ClusterLock& cluster_lock() const override { return input_.lock; }

    const std::string& command_config() const override { return input_.command_config; }

    const std::string& schema_registry() const override { return input_.schema_registry; }

    Docks& docks() { return docks_; }

    // They are for the running cluster that is shown, if there is one.
    NodeSwitches& switches() { return *switches_; }

    Classroom& classroom() { return classroom_; }

    const Input& input() const { return input_; }

    const Preferences& preferences() const { return preferences_; }

protected:
    void resizeEvent(QResizeEvent* event) override;
    void closeEvent(QCloseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

private:
    void make_menus();
    void make_tool_bar();
    void begin_session(std::unique_ptr<Source> source);
    void show_failure_once();
    void resume_stop();
    void report_finish();
    void apply_appearance();
    void translate();
    void refresh_actions();
    void refresh_texts();
    void show_problem(const QString& text);
    QString badge_text() const;

    Simulator simulator_;
    Input input_;
    std::optional<Input> next_input_;
    Preferences preferences_;
    Surroundings surroundings_;
    std::unique_ptr<Session> session_;
    std::optional<NodeSwitches> switches_;
    Classroom classroom_;
    Docks docks_;
    std::vector<std::pair<Command, QAction*>> commands_;
    std::vector<std::pair<const char*, QMenu*>> menus_;
    QTimer timer_;
    QElapsedTimer elapsed_;
    double scale_ = 0;
    bool is_quiet_ = false;           // as shown by the badge
    bool is_failure_wanted_ = false;  // a failing run opens at its failure
    bool is_finished_ = false;
    bool may_close_ = false;        // the user has agreed to discard the branches
    std::size_t resumed_stop_ = 0;  // after Reload, from 1
    QString report_;
    QToolBar* tool_bar_ = nullptr;
    QLabel* clock_ = nullptr;
    QSlider* speed_ = nullptr;
    QLabel* speed_label_ = nullptr;
    QLabel* badge_ = nullptr;
    QLabel* status_ = nullptr;
    QLabel* problem_ = nullptr;
    QWidget* blank_ = nullptr;
};

}  // namespace glasslog::gui
