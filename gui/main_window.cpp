#include "gui/main_window.hpp"

#include "gui/model/language.hpp"
#include "gui/model/sentences.hpp"
#include "gui/model/verdict.hpp"
#include "gui/panes/canvas.hpp"
#include "gui/panes/events.hpp"
#include "gui/panes/labels.hpp"
#include "gui/scene/groups_layout.hpp"
#include "gui/scene/map_layout.hpp"
#include "gui/scene/partition_logs_layout.hpp"
#include "gui/scene/quorum_layout.hpp"
#include "gui/scene/theme.hpp"
#include "gui/scene/time_layout.hpp"

#include <QAction>
#include <QApplication>
#include <QHBoxLayout>
#include <QLabel>
#include <QMenu>
#include <QSlider>
#include <QSplitter>
#include <QStatusBar>
#include <QThread>
#include <QToolBar>
#include <QToolButton>
#include <QVBoxLayout>
#include <climits>

#include <algorithm>
#include <cmath>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr int frame_ms = 16;
constexpr int receive_budget_ms = 5;
constexpr int lanes_height_min = 112;  // one log

// The smallest window in which nothing overlaps; a larger window is shown larger.
constexpr QSizeF smallest(1366, 700);

// Of the logs, if they are the only pane on the right and the scenario is about one of them.
constexpr qreal focus_zoom = 1.25;

// Property of an action: the user has chosen whether its pane is shown.
const char* const chosen = "chosen";

// True if a topic of a user has a partition with several replicas.
bool has_replication(const trace::Snapshot& snapshot) {
    const auto is_same = [](const auto& a, const auto& b) {
        return a.first.name == b.first.name && !a.first.name.topic.starts_with("__");
    };
    return std::ranges::adjacent_find(*snapshot.replicas, is_same) != snapshot.replicas->end();
}

// A pane with a title above it.
QWidget* titled(const QString& title, QWidget* pane) {
    auto* box = new QWidget;
    auto* column = new QVBoxLayout(box);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(make_label(title, theme::body, true, {16, 6, 0, 4}));
    column->addWidget(pane, 1);
    return box;
}

}  // namespace

MainWindow::MainWindow(std::unique_ptr<Source> source, const QString& title)
    : session_(std::move(source)) {
    setWindowTitle(tr("%1 — Glasslog").arg(title));
    theme::apply();
    make_tools();
    make_panes();
    connect(&timer_, &QTimer::timeout, this, &MainWindow::tick);
    timer_.setTimerType(Qt::PreciseTimer);
    timer_.start(frame_ms);
    elapsed_.start();
    session_.want(Instant());
    if (session_.is_live()) {
        speed_->setValue(real_speed);
        session_.play(true);
    }
    refresh();
}

void MainWindow::make_tools() {
    auto* bar = addToolBar(tr("Playback"));
    bar->setMovable(false);
    const auto add = [&](const char* text, const QString& tip, QList<QKeySequence> keys, auto act) {
        QAction* const action = bar->addAction(QString::fromUtf8(text), [this, act] {
            act();
            refresh();
        });
        action->setToolTip(QStringLiteral("%1 (%2)").arg(tip, keys.front().toString()));
        action->setShortcuts(keys);
        return action;
    };
    add("◀◀", tr("Go to the start"), {Qt::Key_Home}, [this] { session_.seek({}); });
    add("◀❘", tr("Previous sentence"), {Qt::Key_Left, Qt::Key_PageUp}, [this] {
        session_.go_back();
    });
    play_ = add("▶", tr("Play or pause"), {Qt::Key_Space, Qt::Key_F5}, [this] {
        session_.play(!session_.is_playing());
    });
    add("❘▶", tr("Next sentence"), {Qt::Key_Right, Qt::Key_PageDown}, [this] { session_.go_on(); });
    add("▶▶", tr("Go to the end"), {Qt::Key_End}, [this] { session_.seek(session_.edge()); });
    bar->addWidget(clock_ = make_label({}, theme::clock, true, {14, 0, 10, 0}));
    bar->addSeparator();
    bar->addWidget(make_label(tr("Speed"), theme::body, false, {10, 0, 6, 0}));
    speed_ = new QSlider(Qt::Horizontal);
    speed_->setAccessibleName(tr("Speed"));
    speed_->setRange(0, int(std::size(speeds)) - 1);
    speed_->setValue(default_speed);
    speed_->setFixedWidth(100);
    connect(speed_, &QSlider::valueChanged, this, [this](int value) {
        session_.set_speed(value);
        refresh_texts();
    });
    bar->addWidget(speed_);
    bar->addWidget(speed_label_ = make_label({}, theme::body, false));
    speed_label_->setFixedWidth(64);
    bar->addSeparator();
    const std::pair<QString, QString> faults[] = {{"crash", tr("✕ Crash")},
                                                  {"power-loss", tr("⚡ Power loss")},
                                                  {"restart", tr("↻ Restart")},
                                                  {"cut", tr("✂ Cut link")},
                                                  {"heal", tr("Heal link")}};
    for (const auto& [verb, name] : faults) {
        faults_.push_back(bar->addAction(name, [this, verb = verb] { inject(verb); }));
        faults_.back()->setObjectName(verb);
        faults_.back()->setVisible(session_.is_steerable());
    }
    auto* space = new QWidget;
    space->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    bar->addWidget(space);
    auto* view = new QToolButton;
    view->setText(tr("☰ View"));
    view->setPopupMode(QToolButton::InstantPopup);
    view->setMenu(make_view_menu());
    bar->addWidget(view);
}

QMenu* MainWindow::make_view_menu() {
    auto* menu = new QMenu(this);
    const auto add = [&](const QString& text, QKeySequence key, auto act) {
        QAction* const action = menu->addAction(text, this, [this, act] {
            act();
            refresh();
        });
        action->setShortcut(key);
        addAction(action);  // so that its key also works while the menu is closed
        return action;
    };
    stops_ =
        add(tr("Pause at each sentence"), Qt::Key_S, [this] { set_stops(stops_->isChecked()); });
    stops_->setObjectName(QStringLiteral("stops"));
    stops_->setCheckable(true);
    stops_->setChecked(true);
    menu->addSeparator();
    add(tr("Previous event"), Qt::Key_Comma, [this] {
        session_.seek_event(session_.count() - (session_.count() > 0 ? 1 : 0));
    });
    add(tr("Next event"), Qt::Key_Period, [this] { session_.seek_event(session_.count() + 1); });
    menu->addSeparator();
    const auto add_pane = [&](QAction*& action, const QString& name, QKeySequence key) {
        action = add(name, key, [&action] { action->setProperty(chosen, true); });
        action->setCheckable(true);
    };
    add_pane(with_quorum_, tr("Metadata quorum"), Qt::Key_Q);
    add_pane(with_groups_, tr("Consumer groups"), Qt::Key_G);
    add_pane(with_logs_, tr("Partition logs"), Qt::Key_L);
    add_pane(with_events_, tr("Events"), Qt::Key_E);
    menu->addSeparator();
    add(tr("Larger"), QKeySequence::ZoomIn, [this] { set_scale(scale_ * 1.1); });
    add(tr("Smaller"), QKeySequence::ZoomOut, [this] { set_scale(scale_ / 1.1); });
    return menu;
}

QWidget* MainWindow::make_narration() {
    auto* narration = new QWidget;
    narration->setObjectName(QStringLiteral("narration"));
    auto* words = new QHBoxLayout(narration);
    words->setContentsMargins(16, 4, 16, 4);
    narration_ = make_label({}, theme::narration, false);
    narration_->setWordWrap(true);
    hint_ = make_label({}, theme::body, true, {12, 0, 12, 0});
    paint_label(hint_, theme::quorum);
    auto* right = new QVBoxLayout;
    right->addWidget(badge_ = make_label({}, theme::body, true), 0, Qt::AlignRight);
    right->addWidget(verdict_ = make_label({}, theme::body, true), 0, Qt::AlignRight);
    words->addWidget(narration_, 1);
    words->addWidget(hint_);
    words->addLayout(right);
    return narration;
}

void MainWindow::connect_panes() {
    for (Canvas* canvas : {map_, quorum_, groups_, lanes_}) {
        connect(canvas, &Canvas::touched, this, [this](const QString& id) {
            session_.selected = id;
            refresh();
        });
    }
    connect(lanes_, &Canvas::wheeled, this, [this](int pixels) {
        const int last = int(session_.now().replicas->size()) - 1;
        skipped_ = std::clamp(skipped_ + (pixels > 0 ? 1 : -1), 0, std::max(0, last));
        lanes_->refresh();
    });
    connect(time_, &Canvas::touched, this, [this](const QString&, QPointF at) {
        session_.seek(TimeAxis(time_->scene().size().width(), session_.edge()).time_at(at.x()));
        refresh();
    });
    connect(events_, &EventPane::chosen, this, [this](std::size_t position) {
        session_.play(false);
        session_.seek_event(position + 1);
        const NodeId node = session_.timeline().events()[position].node;
        if (node != no_node) session_.selected = QStringLiteral("node:%1").arg(node.value());
        refresh();
    });
}

void MainWindow::make_panes() {
    map_ = new Canvas(tr("Cluster"), [this](QSizeF size) {
        return layout_map({.now = session_.now(),
                           .all = session_.all(),
                           .time = session_.time(),
                           .size = size,
                           .selected = session_.selected,
                           .focus = session_.focus(),
                           .moving = session_.moving()});
    });
    quorum_ = new Canvas(tr("Metadata quorum"), [this](QSizeF size) {
        return layout_quorum(
            {session_.now(), session_.all(), session_.time(), size, session_.selected});
    });
    groups_ = new Canvas(tr("Consumer groups"),
                         [this](QSizeF size) { return layout_groups(session_.now(), size); });
    lanes_ = new Canvas(tr("Partition logs"), [this](QSizeF size) {
        return layout_lanes({.now = session_.now(),
                             .size = size,
                             .selected = session_.selected,
                             .skipped = std::size_t(skipped_),
                             .has_quorum = has_quorum(session_.all()),
                             .focus = session_.focus()});
    });
    time_ = new Canvas(tr("Time"), [this](QSizeF size) { return layout_time(session_, size); });
    time_->setFixedHeight(time_height);
    lanes_->setMinimumHeight(lanes_height_min);
    events_ = new EventPane(session_, this);
    connect_panes();
    auto* right = new QSplitter(Qt::Vertical);
    right->addWidget(quorum_box_ = titled(tr("Metadata quorum"), quorum_));
    right->addWidget(groups_box_ = titled(tr("Consumer groups"), groups_));
    right->addWidget(logs_box_ = titled(tr("Partition logs"), lanes_));
    right->addWidget(events_box_ = titled(tr("Events"), events_));
    quorum_box_->hide();
    groups_box_->hide();
    right->setSizes({200, 1, 430, 280});
    right->setCollapsible(0, false);
    right->setCollapsible(1, false);
    auto* middle = new QSplitter(Qt::Horizontal);
    middle->addWidget(titled(tr("Cluster"), map_));
    middle->addWidget(right);
    middle->setSizes({720, 880});
    auto* all = new QWidget;
    auto* column = new QVBoxLayout(all);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(1);
    column->addWidget(make_narration());
    column->addWidget(middle, 1);
    column->addWidget(time_);
    setCentralWidget(all);
    status_ = make_label({}, theme::small, false, {14, 0, 0, 0});
    paint_label(status_, theme::secondary);
    statusBar()->addWidget(status_, 1);
    statusBar()->setSizeGripEnabled(false);
    resize(1600, 1000);
}

void MainWindow::tick() {
    const auto elapsed = Duration::milliseconds(elapsed_.restart());
    const bool has_more = session_.receive(receive_budget_ms);
    const bool has_moved = session_.advance(elapsed);
    const bool was_quiet = std::exchange(is_quiet_, session_.is_quiet());
    if (has_more || has_moved || is_quiet_ != was_quiet) refresh();
}

void MainWindow::load_until(Instant time) {
    constexpr Duration longest = Duration::seconds(1'000'000);  // of any run
    session_.want(std::min(time, Instant() + longest));
    // A file that is still written may never reach that time: stop when events stop arriving.
    const int quiet_max = session_.is_steerable() ? INT_MAX : 40;
    constexpr qint64 growing_ms_max = 20'000;  // a running cluster always has new events
    QElapsedTimer timer;
    timer.start();
    for (int quiet = 0; !session_.is_ended() && quiet < quiet_max; ++quiet) {
        if (!session_.is_steerable() && timer.hasExpired(growing_ms_max)) break;
        if (session_.receive(1000)) quiet = 0;
        if (session_.is_steerable() && session_.is_answered() && session_.edge() >= time) break;
        QThread::msleep(5);
    }
    is_quiet_ = true;
    asked_ = time < Instant::never() ? time : Instant();
    session_.seek(time);
    refresh();
}

QString MainWindow::why_not(const QString& verb) const {
    const QString refusal = session_.command_refusal();
    if (!refusal.isEmpty()) return refusal;
    const bool is_of_link = verb == "cut" || verb == "heal";
    const QStringList parts = session_.selected.split(QLatin1Char(':'));
    if (parts[0] != (is_of_link ? "link" : "node"))
        return is_of_link ? tr("click a link first") : tr("click a node first");
    const trace::Snapshot all = session_.all();
    for (const QString& part : parts.mid(1)) {
        const auto node = all.nodes->find(NodeId(part.toInt()));
        if (node == all.nodes->end() || node->second->role == "admin")
            return tr("the scenario does not define this node");
    }
    const NodeId first(parts[1].toInt());
    const NodeId second(parts.back().toInt());
    const auto is_it = [&](const trace::LinkPicture& link) {
        return std::minmax(link.from, link.to) == std::minmax(first, second);
    };
    const auto& links = *session_.now().links;
    const bool is_broken = std::any_of(links.begin(), links.end(), is_it);
    const auto found = session_.now().nodes->find(first);
    using trace::NodeState;
    const bool is_known = found != session_.now().nodes->end();
    const NodeState state = is_known ? found->second->state : NodeState::unknown;
    const bool is_running = state == NodeState::up || state == NodeState::paused;
    if (verb == "heal" && !cuts_.contains(session_.selected))
        return tr("the link was not cut in this window");
    if (verb == "cut" && is_broken) return tr("the link is already broken");
    if (!is_of_link && state == NodeState::unknown) return tr("the node has not started yet");
    if (verb == "restart" && is_running) return tr("the node is running");
    const bool needs_life = !is_of_link && verb != "restart";
    return needs_life && !is_running ? tr("the node is not running") : QString();
}

QString MainWindow::line_of(const QString& verb) const {
    const QStringList parts = session_.selected.split(QLatin1Char(':'));
    const trace::Snapshot names = session_.all();
    const auto name = [&](int part) { return shown(names.node_name(NodeId(parts[part].toInt()))); };
    if (parts.size() == 2) return verb + QLatin1Char(' ') + name(1);
    const QString label = name(1) + QLatin1Char('-') + name(2);
    if (verb == "heal") return QStringLiteral("heal %1").arg(label);
    return QStringLiteral("cut %1 | %2 as %3").arg(name(1), name(2), label);
}

void MainWindow::inject(const QString& verb) {
    if (!why_not(verb).isEmpty()) return;
    session_.command(line_of(verb));
    if (verb == "cut") cuts_.insert(session_.selected);
    if (verb == "heal") cuts_.erase(session_.selected);
    refresh_faults();
}

void MainWindow::set_stops(bool has_stops) {
    stops_->setChecked(has_stops);
    session_.set_stops(has_stops);
}

void MainWindow::fit(QSize size) {
    resize(size);
    set_scale(std::min(size.width() / smallest.width(), size.height() / smallest.height()));
}

void MainWindow::set_scale(qreal scale) {
    scale_ = std::clamp(scale, 0.7, 4.0);
    QApplication::setFont(theme::font(int(std::lround(theme::body * scale_))));
    scale_labels(*this, scale_);
    for (QToolButton* button : findChildren<QToolButton*>())
        button->setFont(QApplication::font());
    for (Canvas* canvas : {map_, quorum_, groups_, lanes_, time_})
        canvas->set_scale(scale_);
    time_->setFixedHeight(int(time_height * scale_));
    lanes_->setMinimumHeight(int(lanes_height_min * scale_));
    speed_label_->setFixedWidth(int(64 * scale_));
    events_->set_scale(scale_);
    refresh();
}

// By default the quorum is shown when there are several voters, unless the scenario is about a
// partition or replicated partitions need the room. Events are shown only without narration.
void MainWindow::show_panes() {
    const trace::Snapshot all = session_.all();
    const int height = int(quorum_height(voters_of(all).size()) * scale_);
    if (quorum_->height() != height) quorum_->setFixedHeight(height);
    const auto show = [this](QAction* action, QWidget* box, bool by_default) {
        if (!action->property(chosen).toBool()) action->setChecked(by_default);
        if (box->isVisibleTo(this) != action->isChecked()) box->setVisible(action->isChecked());
    };
    with_quorum_->setEnabled(has_quorum(all));
    const bool has_focus = !session_.focus().isEmpty();
    const bool is_replicated = has_replication(all);
    const bool is_about_logs = has_focus ? session_.focus() != "quorum" : is_replicated;
    show(with_quorum_, quorum_box_, has_quorum(all) && !is_about_logs);
    const std::size_t group_count = std::max(all.groups->size(), session_.now().groups->size());
    groups_->setFixedHeight(int(groups_height(group_count) * scale_));
    show(with_groups_, groups_box_, group_count > 0);
    show(with_logs_, logs_box_, true);
    show(with_events_, events_box_, !has_quorum(all) && !session_.has_narration());
    const bool is_alone =
        !with_quorum_->isChecked() && !with_groups_->isChecked() && !with_events_->isChecked();
    lanes_->set_scale(has_focus && is_replicated && is_alone ? scale_ * focus_zoom : scale_);
}

void MainWindow::refresh() {
    show_panes();
    map_->refresh();
    quorum_->refresh();
    groups_->refresh();
    lanes_->refresh();
    time_->refresh();
    events_->refresh();
    refresh_texts();
    refresh_faults();
}

void MainWindow::refresh_texts() {
    const auto& now = session_.now();
    const auto& scenario = *now.scenario;
    clock_->setText(QStringLiteral("t = %1 s").arg(time_text(session_.time())));
    const std::int64_t speed = speeds[session_.speed()];
    speed_label_->setText(speed < 1000 ? tr(" 1/%1 ×").arg(1000 / speed)
                                       : tr(" %1 ×").arg(speed / 1000));
    play_->setText(session_.is_playing() ? QStringLiteral("❚❚") : QStringLiteral("▶"));
    // The trace of a real broker has neither seed nor verdict.
    const std::uint64_t number = session_.header() ? session_.header()->seed : 0;
    const bool has_seed = number != 0 || session_.is_steerable();
    const QString seed = has_seed ? tr("  seed %1").arg(number) : QString();
    badge_->setText(session_.is_live()        ? tr("● RUNNING CLUSTER")
                    : session_.is_steerable() ? tr("● SIMULATION") + seed
                    : session_.is_ended()     ? tr("■ RECORDED") + seed
                    : is_quiet_               ? tr("● FILE, no new events")
                                              : tr("● LIVE FILE"));
    narration_->setText(spoken(scenario.en, scenario.pt));
    if (scenario.en.empty() && session_.has_narration())
        narration_->setText(tr("The cluster starts."));
    const bool is_untouched = session_.time() == asked_ && !session_.is_playing();
    hint_->setText(is_untouched || session_.is_at_stop() ? tr("Space ▶") : QString());
    const bool is_bad = scenario.is_held ? !*scenario.is_held : !scenario.violations.empty();
    QString verdict = verdict_text(scenario);
    const bool is_said = !verdict.isEmpty();
    if (!is_said && has_seed) verdict = tr("no verdict yet");
    paint_label(verdict_, is_bad ? theme::trouble : is_said ? theme::ink : theme::secondary);
    verdict_->setText(verdict);
    verdict_->setToolTip(shown(scenario.verdict));
    verdict_->setVisible(!verdict.isEmpty());
    const bool is_short = session_.time() == session_.edge() && session_.time() < asked_;
    QString status =
        tr("event %1 of %2 · ").arg(session_.count()).arg(session_.timeline().events().size());
    status += tr("connections: %1").arg(now.connections->size());
    if (is_short)
        status += tr(" · the run ends before %1 s; showing its end").arg(time_text(asked_));
    status_->setText(session_.problem().isEmpty() ? status : session_.problem());
}

void MainWindow::refresh_faults() {
    for (QAction* action : faults_) {
        const QString reason = why_not(action->objectName());
        action->setEnabled(reason.isEmpty());
        action->setToolTip(reason.isEmpty() ? line_of(action->objectName())
                                            : tr("Not available: %1.").arg(reason));
    }
}

}  // namespace glasslog::gui
