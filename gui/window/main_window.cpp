#include "gui/window/main_window.hpp"

#include "core/base/check.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/text/verdict.hpp"
#include "gui/window/appearance.hpp"
#include "gui/window/dialogs.hpp"
#include "gui/window/panes/canvas.hpp"

#include <QAction>
#include <QApplication>
#include <QCloseEvent>
#include <QDialog>
#include <QLabel>
#include <QMenuBar>
#include <QSlider>
#include <QStatusBar>
#include <QTextDocument>
#include <QToolBar>
#include <QToolButton>

#include <algorithm>
#include <cmath>

namespace glasslog::gui {
namespace {

constexpr int frame_ms = 16;
constexpr int resting_frame_ms = 250;  // for panes that wait for a child process
constexpr int receive_budget_ms = 5;

// At scale 1; a larger window is shown larger. On a projector, texts have 24 pixels at 1080 lines.
constexpr QSizeF usual_size(1366, 720);
constexpr QSizeF projector_size(1036, 582);

// The commands of the tool bar, with their signs; null for the text of the command.
constexpr std::pair<const char*, const char*> playback_tools[] = {
    {"start", "◀◀"}, {"previous-stop", "◀❘"}, {"play", "▶"}, {"next-stop", "❘▶"}, {"end", "▶▶"}};
constexpr const char* other_tools[] = {"fault-menu", "undo", "compare", "only-browser", "unlock"};

QLabel* plain_label() {
    auto* const label = new QLabel;
    label->setTextFormat(Qt::PlainText);
    label->setContentsMargins(8, 0, 8, 0);
    return label;
}

void set_color(QWidget* widget, QPalette::ColorRole role, const QColor& color) {
    QPalette palette;
    palette.setColor(role, color);
    if (widget->palette().color(role) != color) widget->setPalette(palette);
}

QString speed_text(std::int64_t speed) {
    if (speed >= 1000) return QStringLiteral("%1 ×").arg((speed + 500) / 1000);
    return speed > 500 ? QStringLiteral("1 ×") : QStringLiteral("1/%1 ×").arg(1000 / speed);
}

}  // namespace

MainWindow::MainWindow(std::unique_ptr<Source> source,
                       const Input& input,
                       const Simulator& simulator,
                       const Preferences& preferences,
                       Surroundings surroundings)
    : simulator_(simulator),
      input_(input),
      preferences_(preferences),
      surroundings_(std::move(surroundings)),
      docks_(*this, *this) {
    install_canvas_access();
    use_language(preferences.language);
    make_menus();
    make_tool_bar();
    statusBar()->addWidget(status_ = plain_label());
    statusBar()->addWidget(problem_ = plain_label(), 1);
    statusBar()->setSizeGripEnabled(false);
    problem_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    blank_ = new QWidget(this);
    blank_->setAutoFillBackground(true);
    blank_->hide();
    set_color(blank_, QPalette::Window, Qt::black);
    begin_session(std::move(source));
    resize(1366, 768);
    set_layout(preferences.layout);
    connect(&timer_, &QTimer::timeout, this, &MainWindow::tick);
    timer_.setTimerType(Qt::PreciseTimer);
    timer_.start(frame_ms);
    elapsed_.start();
}

MainWindow::~MainWindow() {
    docks_.delete_panes();
}

void MainWindow::make_menus() {
    for (const Menu& spec : command_menus()) {
        QMenu* const menu = menuBar()->addMenu(QString());
        menu->setToolTipsVisible(true);
        menus_.emplace_back(spec.title, menu);
        for (const auto& section : spec.sections) {
            menu->addSeparator();
            for (const Command& command : section)
                commands_.emplace_back(command, menu->addAction(QString()));
        }
    }
    for (const auto& [command, made] : commands_) {
        QList<QKeySequence> keys;
        for (const std::string& key : split(command.keys, ' '))
            keys << QKeySequence(shown(key), QKeySequence::PortableText);
        made->setShortcuts(keys);
        made->setObjectName(shown(command.name));
        made->setCheckable(command.is_checked != nullptr);
        addAction(made);  // its keys also work without the menu bar
        connect(made, &QAction::triggered, this, [this, one = &command] {
            report_.clear();
            if (!one->refusal || one->refusal(*this).empty()) one->run(*this);
            refresh();
        });
    }
}

void MainWindow::make_tool_bar() {
    tool_bar_ = addToolBar(QString());
    tool_bar_->setMovable(false);
    tool_bar_->setContextMenuPolicy(Qt::PreventContextMenu);
    menuBar()->setContextMenuPolicy(Qt::PreventContextMenu);
    tool_bar_->addAction(action("back"));
    tool_bar_->addSeparator();
    for (const auto& [name, sign] : playback_tools) {
        action(name)->setIconText(QString::fromUtf8(sign));
        tool_bar_->addAction(action(name));
    }
    tool_bar_->addWidget(clock_ = plain_label());
    speed_ = new QSlider(Qt::Horizontal);
    speed_->setRange(0, int(std::size(speeds)) - 1);
    speed_->setFocusPolicy(Qt::NoFocus);  // < and > change it
    connect(speed_, &QSlider::actionTriggered, this, [this] {
        session_->set_speed(speed_->sliderPosition());
        refresh_texts();
    });
    tool_bar_->addWidget(speed_);
    tool_bar_->addWidget(speed_label_ = plain_label());
    for (const char* name : other_tools)
        tool_bar_->addAction(action(name));
    badge_ = plain_label();
    badge_->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    badge_->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    tool_bar_->addWidget(badge_);
}

void MainWindow::begin_session(std::unique_ptr<Source> source) {
    docks_.delete_panes();
    session_ = std::make_unique<Session>(std::move(source), simulator_);
    switches_.emplace();
    session_->has_stops = preferences_.has_stops;
    is_failure_wanted_ = true;
    is_finished_ = false;
    classroom_.begin_lesson();
    translate();
}

void MainWindow::open(const Input& input) {
    ask_to_discard(*this, [this, input] { next_input_ = input; });
}

void MainWindow::leave(const Exit& exit) {
    if (surroundings_.leave) ask_to_discard(*this, [this, exit] { surroundings_.leave(exit); });
}

void MainWindow::closeEvent(QCloseEvent* event) {
    event->setAccepted(may_close_ || session_->unsaved_count() == 0);
    if (event->isAccepted()) return;
    ask_to_discard(*this, [this] {
        may_close_ = true;
        QMetaObject::invokeMethod(window(), &QWidget::close, Qt::QueuedConnection);
    });
}

// The key of a disabled command arrives here.
void MainWindow::keyPressEvent(QKeyEvent* event) {
    for (const auto& [command, made] : commands_) {
        if (!made->isEnabled() && made->shortcuts().contains(QKeySequence(event->keyCombination())))
            return report(made->toolTip());
    }
    QMainWindow::keyPressEvent(event);
}

void MainWindow::tick() {
    if (const std::optional<Input> input = std::exchange(next_input_, std::nullopt)) {
        auto source = open_input(*input, simulator_);
        if (!source) return report(source.error());
        if (session_->run().header()) resumed_stop_ = session_->lesson().number;
        if (input->paths != input_.paths || input->text != input_.text) resumed_stop_ = 0;
        for (QDialog* dialog : findChildren<QDialog*>())
            dialog->reject();  // it refers to the old session
        input_ = *input;
        begin_session(std::move(*source));
        set_layout(preferences_.layout);
    }
    const auto elapsed = Duration::milliseconds(elapsed_.restart());
    const bool has_more = session_->receive(receive_budget_ms);
    const bool has_moved = session_->advance(elapsed);
    const bool was_quiet = std::exchange(is_quiet_, session_->branch().is_quiet());
    switches_->find(session_->branch().brokers());
    if (const auto failure = switches_->take_failure()) report(shown(session_->tr(*failure)));
    resume_stop();
    show_failure_once();
    const bool has_news = classroom_.poll(*session_);
    const bool has_changed = has_more || has_moved || has_news || is_quiet_ != was_quiet;
    if (has_changed) refresh();
    docks_.poll();
    const bool may_change = session_->is_playing() || session_->is_branching() ||
                            !session_->branch().is_ended() || classroom_.is_open();
    if (!has_changed && !may_change) timer_.setInterval(resting_frame_ms);
}

void MainWindow::report_finish() {
    const bool is_exercise = !session_->run().head().task.en.empty();
    if (is_finished_ || !(is_exercise ? session_->is_solved() : session_->is_at_end())) return;
    is_finished_ = true;
    if (surroundings_.finish) surroundings_.finish(input_);
}

void MainWindow::resume_stop() {
    const std::vector<Stop>& stops = session_->run().stops();
    if (resumed_stop_ == 0 || stops.size() < resumed_stop_) return;
    session_->seek(stops[std::exchange(resumed_stop_, 0) - 1].time);
    refresh();
}

// The twin of a lesson is exempt, because its narration leads to its failure.
void MainWindow::show_failure_once() {
    if (!session_->branch().is_ended() || !std::exchange(is_failure_wanted_, false)) return;
    const bool has_failed = session_->run().all().scenario->is_held == false;
    const bool is_lesson = session_->run().head().has_narration && !input_.seed;
    if (!has_failed || is_lesson || session_->time() > Instant()) return;
    session_->go_to_failure();
    const Layout preferred = preferences_.layout;
    set_layout(Layout::debug);
    preferences_.layout = preferred;
}

void MainWindow::load_until(Instant time) {
    session_->wait_for(time);
    if (time == Instant::never() && (input_.seed || !input_.is_scenario())) show_failure_once();
    is_failure_wanted_ = false;
    if (session_->selected.empty()) session_->seek(time);
    if (session_->time() < time && time < Instant::never())
        report(tr("The run ends before %1.").arg(shown(short_time_text(time, session_->tr))));
    refresh();
}

void MainWindow::report(const QString& text) {
    report_ = text;
    refresh_texts();
}

void MainWindow::set_language(Language language) {
    preferences_.language = language;
    use_language(language);
    translate();
}

void MainWindow::translate() {
    session_->tr = preferences_.language;
    setWindowTitle(tr("%1 — Glasslog").arg(input_.name()));
    for (const auto& [title, menu] : menus_)
        menu->setTitle(tr(title));
    for (const auto& [command, made] : commands_)
        made->setText(tr(command.text));
    action("back")->setIconText("← " + tr(surroundings_.origin));
    action("compare")->setIconText(tr("Compare"));
    action("only-browser")->setIconText(tr("Topics and records"));
    for (const auto& [name, sign] : playback_tools)
        tool_bar_->widgetForAction(action(name))->setAccessibleName(action(name)->text());
    speed_->setAccessibleName(tr("Speed"));
    speed_->setToolTip(tr("Speed"));
    docks_.make_panes();
}

void MainWindow::set_theme(Theme theme) {
    preferences_.theme = theme;
    apply_appearance();
}

Theme MainWindow::theme() const {
    if (docks_.layout() == Layout::print) return Theme::print;
    const bool is_presented = docks_.layout() == Layout::present;
    return is_presented && preferences_.theme == Theme::light ? Theme::projector
                                                              : preferences_.theme;
}

void MainWindow::set_layout(Layout layout) {
    const bool was_presented = docks_.layout() == Layout::present;
    const bool is_presented = layout == Layout::present;
    preferences_.layout = layout;
    docks_.arrange(layout);
    menuBar()->setVisible(!is_presented);
    // A picture of the window has the size that was requested for it.
    if (was_presented != is_presented && isVisible() && QApplication::platformName() != "offscreen")
        window()->setWindowState(
            window()->windowState().setFlag(Qt::WindowFullScreen, is_presented));
    apply_appearance();
}

void MainWindow::zoom(double factor) {
    preferences_.zoom = factor == 0 ? 1 : std::clamp(preferences_.zoom * factor, 0.5, 3.0);
    if (factor == 0) {
        session_->zoom(1e18, {});
        session_->reset_diagram();
    }
    apply_appearance();
}

void MainWindow::apply_appearance() {
    const QSizeF needed = docks_.layout() == Layout::present ? projector_size : usual_size;
    const double fit = std::min(width() / needed.width(), height() / needed.height());
    scale_ = std::max(0.7, fit) * preferences_.zoom;
    use_theme(theme(), scale_);
    setFont(QApplication::font());
    clock_->setFont(font_of(int(sizes::clock * scale_), Weight::bold));
    badge_->setFont(font_of(int(sizes::body * scale_), Weight::bold));
    status_->setFont(font_of(int(sizes::small * scale_)));
    speed_->setFixedWidth(int(90 * scale_));
    speed_label_->setFixedWidth(int(64 * scale_) + 16);
    for (QToolButton* button : tool_bar_->findChildren<QToolButton*>())
        button->setFont(QApplication::font());
    for (const auto& [name, sign] : playback_tools)
        tool_bar_->widgetForAction(action(name))->setFixedWidth(int(38 * scale_));
    docks_.resize_columns();
    refresh();
}

void MainWindow::resizeEvent(QResizeEvent*) {
    blank_->setGeometry(rect());
    apply_appearance();
}

void MainWindow::focus_pane(const std::string& name) {
    if (!docks_.is_shown(name)) docks_.choose(name, true);
    refresh();
    docks_.pane(name).setFocus(Qt::ShortcutFocusReason);
}

// Also leaves a text field, so that letters are keys again.
void MainWindow::deselect() {
    if (session_->selected.empty() && docks_.layout() == Layout::present) set_layout(Layout::teach);
    session_->selected.clear();
    setFocus();
}

void MainWindow::show_fault_menu() {
    if (session_->branch().is_live() && !switches_->is_found())
        return report(shown(session_->tr(*switches_->refusal(no_node))));
    QMenu* const menu = std::ranges::find(menus_, fault_menu_title, [](const auto& entry) {
                            return entry.first;
                        })->second;
    if (session_->selected.empty())
        report(tr("Click a node or a link, or drag a line across links."));
    const bool is_inside = rect().contains(mapFromGlobal(QCursor::pos()));
    menu->popup(is_inside ? QCursor::pos() : mapToGlobal(rect().center()));
}

void MainWindow::toggle_blank() {
    blank_->setVisible(blank_->isHidden());
    blank_->raise();
}

QAction* MainWindow::action(std::string_view name) const {
    const auto found = std::ranges::find(commands_, name, [](const auto& entry) {
        return std::string_view(entry.first.name);
    });
    CHECK(found != commands_.end(), "no command {}", name);
    return found->second;
}

void MainWindow::refresh() {
    if (timer_.interval() == resting_frame_ms) {
        timer_.setInterval(frame_ms);
        elapsed_.restart();
    }
    report_finish();
    preferences_.has_stops = session_->has_stops;
    session_->is_detailed = docks_.layout() == Layout::debug;
    refresh_actions();
    docks_.refresh();
    for (const auto& [command, made] : commands_) {
        if (command.is_checked) made->setChecked(command.is_checked(*this));
    }
    refresh_texts();
}

void MainWindow::refresh_actions() {
    for (const auto& [command, made] : commands_) {
        const std::string reason = command.refusal ? command.refusal(*this) : "";
        const QString key = made->shortcut().toString(QKeySequence::NativeText);
        if (command.is_offered) made->setVisible(command.is_offered(*this));
        made->setEnabled(reason.empty());
        made->setToolTip(!reason.empty() ? tr("Not available: %1.").arg(shown(reason))
                         : key.isEmpty() ? made->text()
                                         : made->text() + " (" + key + ")");
    }
    action("play")->setIconText(session_->is_playing() ? "❚❚" : "▶");
    action("unlock")->setIconText(input_.lock.is_locked() ? tr("Read-only: unlock")
                                                          : tr("Lock again"));
    // The tool bar has only what applies to this kind of run.
    const bool is_presented = docks_.layout() == Layout::present;
    for (const std::string_view name : other_tools) {
        const bool applies = name == "only-browser" ? !cluster_address().empty()
                             : name == "unlock"     ? action(name)->isVisible()
                                                    : input_.address.empty();
        const bool is_listed = tool_bar_->actions().contains(action(name));
        if (is_listed && (is_presented || !applies)) tool_bar_->removeAction(action(name));
        if (!is_listed && !is_presented && applies)
            tool_bar_->insertAction(tool_bar_->actions().back(), action(name));
    }
}

QString MainWindow::badge_text() const {
    const Branch& branch = session_->branch();
    const std::uint64_t seed = branch.run().header() ? branch.run().header()->seed : 0;
    if (session_->is_branching()) return tr("↻ simulating the branch…");
    if (classroom_.is_open()) return shown("● " + classroom_.summary(session_->tr));
    if (branch.is_sampled()) return tr("● REAL CLUSTER, sampled every second");
    if (branch.is_live()) return tr("● RUNNING CLUSTER");
    if (branch.run().is_simulation()) return tr("● SIMULATION, seed %1").arg(seed);
    if (branch.is_ended()) return tr("■ RECORDED");
    return is_quiet_ ? tr("● FILE, no new events") : tr("● LIVE FILE");
}

// The status bar has at most two lines, so that a long message does not squeeze the panes. The
// tool tip has all of it.
void MainWindow::show_problem(const QString& text) {
    const QFontMetrics metrics = problem_->fontMetrics();
    const int line = std::max(100, width() - status_->sizeHint().width() - 40);
    const QString shortened = metrics.elidedText(text.simplified(), Qt::ElideRight, line * 7 / 4);
    problem_->setText(shortened);
    problem_->setToolTip(shortened == text ? QString()
                                           : Qt::convertFromPlainText(text, Qt::WhiteSpaceNormal));
    problem_->setMaximumHeight(2 * metrics.lineSpacing() + 4);
    // A label that can wrap asks for several lines, even if its text is short.
    problem_->setWordWrap(metrics.horizontalAdvance(shortened) > width() / 2);
}

void MainWindow::refresh_texts() {
    const Instant time = session_->time();
    const bool is_exact = docks_.layout() == Layout::debug;
    clock_->setText(shown("t = " + (is_exact ? time_text(time, session_->tr) + " s"
                                             : short_time_text(time, session_->tr))));
    speed_->setValue(session_->speed_index());
    speed_label_->setText(speed_text(session_->speed()));
    badge_->setText(badge_text());
    status_->setText(
        tr("event %1 of %2").arg(session_->count()).arg(session_->run().events().size()));
    const trace::Snapshot known = session_->is_at_end() ? session_->run().all() : session_->now();
    const QString problem = shown(session_->problem());
    const bool needs_line = known.scenario->is_held == false && !session_->is_changed() &&
                            docks_.layout() != Layout::present;  // the lesson has only the reason
    const QString verdict = docks_.is_shown("lesson") && !needs_line
                                ? ""
                                : shown(verdict_text(*known.scenario, session_->tr));
    show_problem(!report_.isEmpty() ? report_ : !problem.isEmpty() ? problem : verdict);
    const bool has_failed = !verdict.isEmpty() && is_bad_verdict(*known.scenario);
    const bool is_bad = report_.isEmpty() && (!problem.isEmpty() || has_failed);
    set_color(problem_,
              QPalette::WindowText,
              color_of(is_bad ? Color::trouble : Color::ink, theme()));
    statusBar()->setVisible(docks_.layout() != Layout::present || !problem_->text().isEmpty());
}

}  // namespace glasslog::gui
