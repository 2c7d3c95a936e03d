#pragma once

// The main window: menus, toolbar and panes.

#include "gui/model/session.hpp"

#include <QElapsedTimer>
#include <QMainWindow>
#include <QTimer>

#include <memory>
#include <set>
#include <vector>

class QAction;
class QLabel;
class QMenu;
class QSlider;

namespace glasslog::gui {

class Canvas;
class EventPane;

// The main window: tool bar, narration, map, lanes, events, time axis. It draws snapshots. Faults
// are sent to the simulator as lines of the scenario language.
class MainWindow final : public QMainWindow {
    Q_OBJECT

public:
    // title: name of the file or scenario.
    MainWindow(std::unique_ptr<Source> source, const QString& title);

    Session& session() { return session_; }

    // Reads the trace up to `time` or its end, then shows that time. Instant::never(): the end of
    // the run.
    void load_until(Instant time);

    // Whether playing pauses at each sentence of the narration.
    void set_stops(bool has_stops);

    // Draws everything again.
    void refresh();

    // Resizes the window, and scales everything so that it fills it.
    void fit(QSize size);

private:
    void make_tools();
    QWidget* make_narration();
    void make_panes();
    void connect_panes();

    QMenu* make_view_menu();

    void set_scale(qreal scale);
    void show_panes();
    void tick();
    void inject(const QString& verb);
    void refresh_texts();
    void refresh_faults();

    // The reason why the fault `verb` cannot be applied to the selection now; empty if it can.
    QString why_not(const QString& verb) const;

    // The scenario line for the fault `verb` and the selection.
    QString line_of(const QString& verb) const;

    Session session_;
    QTimer timer_;
    QElapsedTimer elapsed_;
    int skipped_ = 0;        // lanes above the visible ones
    bool is_quiet_ = false;  // as shown by the badge
    Instant asked_;          // the time given to load_until()
    qreal scale_ = 1;
    Canvas* map_ = nullptr;
    Canvas* quorum_ = nullptr;
    Canvas* groups_ = nullptr;
    QWidget* quorum_box_ = nullptr;  // panes with their titles
    QWidget* groups_box_ = nullptr;
    QWidget* logs_box_ = nullptr;
    QWidget* events_box_ = nullptr;
    Canvas* lanes_ = nullptr;
    Canvas* time_ = nullptr;
    EventPane* events_ = nullptr;
    QLabel* clock_ = nullptr;
    QLabel* speed_label_ = nullptr;
    QLabel* badge_ = nullptr;
    QLabel* narration_ = nullptr;
    QLabel* hint_ = nullptr;  // the key that continues
    QLabel* verdict_ = nullptr;
    QLabel* status_ = nullptr;
    QSlider* speed_ = nullptr;
    QAction* play_ = nullptr;
    QAction* stops_ = nullptr;
    QAction* with_quorum_ = nullptr;
    QAction* with_groups_ = nullptr;
    QAction* with_logs_ = nullptr;
    QAction* with_events_ = nullptr;
    std::vector<QAction*> faults_;  // named by verbs of the scenario language
    std::set<QString> cuts_;        // links that were cut by this window and can be healed
};

}  // namespace glasslog::gui
