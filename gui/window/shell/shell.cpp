#include "gui/window/shell/shell.hpp"

#include "core/base/encoding/form_encoding.hpp"
#include "core/os/process.hpp"
#include "gui/window/export/files.hpp"
#include "gui/window/live/live_cluster.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/phones.hpp"

#include <QAbstractButton>
#include <QClipboard>
#include <QCloseEvent>
#include <QFileDialog>
#include <QGuiApplication>
#include <QMessageBox>
#include <QStackedLayout>
#include <QUrl>

#include <algorithm>
#include <utility>

namespace glasslog::gui {

Shell::Shell(CourseFiles& course, Settings& settings)
    : course_(course), settings_(settings), pages_(new QStackedLayout(this)) {
    appearance = stored_appearance(*this, settings.usual_appearance());
    setWindowTitle(QStringLiteral("Glasslog"));
    setMinimumSize(320, 300);
}

Shell::~Shell() = default;

// --- the two pages

Screens& Shell::screens() {
    if (screens_) return *screens_;
    app_ = std::make_unique<App>(*this, appearance);
    app_->resize({double(width()), double(height())});
    screens_ = std::make_unique<Screens>(*app_);
    screens_->use_own_clock(has_clock_);
    screens_->resize(size());
    return *screens_;
}

void Shell::use_own_clock(bool has_clock) {
    has_clock_ = has_clock;
    if (screens_) screens_->use_own_clock(has_clock);
}

void Shell::show_page(QWidget& page) {
    if (pages_->indexOf(&page) < 0) {
        pages_->addWidget(&page);
        connect(&page, &QWidget::windowTitleChanged, this, [this, &page](const QString& title) {
            if (pages_->currentWidget() == &page) setWindowTitle(title);
        });
    }
    pages_->setCurrentWidget(&page);
    pages_->activate();
    page.show();
    if (!page.isAncestorOf(focusWidget())) page.setFocus();
    setWindowTitle(page.windowTitle());
}

Screens& Shell::show_screens(const std::function<void(App&)>& open) {
    if (open) screens().act(open);
    if (screens_ && pages_->currentWidget() == screens_.get()) return *screens_;
    keep_choices_of_debug();
    if (debug_ && debug_->docks().layout() == Layout::present) set_full_screen(false);
    debug_.reset();
    show_page(screens());
    return *screens_;
}

void Shell::show_debug(std::unique_ptr<Source> source,
                       const Input& input,
                       Preferences preferences,
                       const char* origin) {
    if (app_) appearance = app_->appearance();
    preferences.language = appearance.language;
    preferences.theme = appearance.theme;
    Surroundings surroundings{
        .origin = origin,
        .leave = [this](const Exit& exit) { later([this, exit] { leave_debug(exit); }); },
        .finish = [this](const Input& run) { later([this, run] { count_as_finished(run); }); }};
    debug_ = std::make_unique<MainWindow>(std::move(source),
                                          input,
                                          course_.simulator(),
                                          preferences,
                                          std::move(surroundings));
    show_page(*debug_);
}

void Shell::attach(const Input& input, std::unique_ptr<RealCluster> cluster) {
    attached_ = input;
    has_real_cluster_ = true;
    show_screens([&cluster](App& app) { app.open_cluster(std::move(cluster)); });
}

// The App and the layout Debug must not be replaced while one of their functions runs.
void Shell::later(std::function<void()> work) {
    QMetaObject::invokeMethod(this, std::move(work), Qt::QueuedConnection);
}

void Shell::notify(const Phrase& sentence) {
    screens().act([sentence](App& app) { app.notify(sentence); });
}

void Shell::open_debug(const Input& input, const char* origin, std::optional<Instant> time) {
    later([this, input, origin, time] {
        auto source = open_input(input, course_.simulator());
        if (!source) return notify(phrase("Cannot open it: %1", source.error().toStdString()));
        Preferences preferences = settings_.preferences();
        if (time) preferences.layout = Layout::debug;
        show_debug(std::move(*source), input, preferences, origin);
        if (time) debug_->load_until(*time);
    });
}

void Shell::keep_choices_of_debug() {
    if (!debug_) return;
    const Preferences& chosen = debug_->preferences();
    // A run from the workshop opens with all panes, which is no choice of the user.
    if (debug_->input().text.empty()) settings_.store_preferences(chosen);
    if (chosen.language == appearance.language && chosen.theme == appearance.theme) return;
    const Appearance wanted{chosen.language, chosen.theme, appearance.is_motion_reduced};
    screens().act([wanted](App& app) { app.set_appearance(wanted); });
    appearance = wanted;
}

void Shell::leave_debug(const Exit& exit) {
    show_screens([exit](App& app) {
        if (exit.to == Exit::To::course) app.open_start();
        if (exit.to == Exit::To::lesson) app.open_lesson(exit.lesson);
    });
}

void Shell::count_as_finished(const Input& input) {
    if (!input.is_scenario()) return;
    const std::vector<Lesson>& lessons = course_.lessons();
    const auto found = std::ranges::find(lessons, input.paths.front(), &Lesson::path);
    if (found == lessons.end()) return;
    screens().act([name = found->full_name()](App& app) { app.mark_finished(name); });
}

void Shell::ask_before_closing(const QString& question, std::function<void()> discard) {
    auto* const box = new QMessageBox(QMessageBox::Question,
                                      QStringLiteral("Glasslog"),
                                      question,
                                      QMessageBox::Discard | QMessageBox::Cancel,
                                      this);
    box->setAttribute(Qt::WA_DeleteOnClose);
    box->setDefaultButton(QMessageBox::Cancel);
    connect(box->button(QMessageBox::Discard),
            &QAbstractButton::clicked,
            this,
            [this, agreed = std::move(discard)] {
                agreed();
                later([this] { close(); });
            });
    box->open();
}

// The layout Debug may ask about unsaved branches, and then closes the window again.
void Shell::closeEvent(QCloseEvent* event) {
    if (exporter_.status().state == ExportStatus::State::working) {
        event->ignore();
        return ask_before_closing(
            tr("The export is not finished. Discard it, and close the window?"),
            [this] {
                exporter_.cancel();
                exporter_.wait();
            });
    }
    if (app_ && app_->frame().has_unsaved_work && !may_lose_work_) {
        event->ignore();
        return ask_before_closing(
            tr("A cluster of the workshop is not saved. Discard it, and close the window?"),
            [this] { may_lose_work_ = true; });
    }
    if (debug_) QCoreApplication::sendEvent(debug_.get(), event);
    if (!event->isAccepted()) return;
    keep_choices_of_debug();
    if (!isFullScreen()) settings_.store("geometry", saveGeometry());
}

// The layout Debug has commands of its own for these keys.
void Shell::keyPressEvent(QKeyEvent* event) {
    if (debug_) return;
    if (event->keyCombination() == (Qt::CTRL | Qt::Key_Q)) close();
    if (event->matches(QKeySequence::Open)) open_scenario();
    if (!event->matches(QKeySequence::Paste)) return;
    const std::string text = QGuiApplication::clipboard()->text().toStdString();
    if (scenario_in_link(text)) open_on_stage(course_.expanded(text));
}

// --- what the App asks for

std::string Shell::load(const std::string& key) {
    return settings_.load(shown(key)).toString().toStdString();
}

bool Shell::store(const std::string& key, const std::string& value) {
    return settings_.store(shown(key), shown(value));
}

Expected<std::string, Phrase> Shell::lesson_text(const std::string& name) {
    const QString path = course_.installed_path(name);
    if (path.isEmpty()) return Unexpected{phrase("The lessons are not installed.")};
    return course_.read(path);
}

void Shell::debug_lesson(const std::string& name) {
    const QString path = course_.installed_path(name);
    if (path.isEmpty()) return notify(phrase("The lessons are not installed."));
    open_debug({.paths = {path}}, tr_later("Course"));
}

void Shell::debug_scenario(const std::string& scenario, Instant time) {
    open_debug({.text = scenario}, tr_later("Workshop"), time);
}

void Shell::debug_cluster(const std::string& address) {
    Input input = attached_;
    input.address = address;
    open_debug(input, tr_later("Real cluster"));
}

QFileDialog* Shell::ask_for_file(const QString& title,
                                 const QStringList& filters,
                                 std::function<void(const QString& path)> chosen) {
    auto* const dialog = new QFileDialog(this, title);
    dialog->setNameFilters(filters);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    connect(dialog, &QFileDialog::fileSelected, this, std::move(chosen));
    later([dialog] { dialog->open(); });
    return dialog;
}

void Shell::open_on_stage(const std::string& scenario) {
    screens().act([scenario](App& app) { app.open_scenario(scenario); });
}

void Shell::open_scenario() {
    const auto open = [this](const QString& path) {
        if (!path.endsWith(".scenario")) return open_debug({.paths = {path}}, tr_later("Back"));
        const auto scenario = course_.read(path);
        scenario ? open_on_stage(*scenario) : notify(scenario.error());
    };
    ask_for_file(tr("Open"), {tr("Scenarios and traces (*.scenario *.trace trace)")}, open)
        ->setFileMode(QFileDialog::ExistingFile);
}

void Shell::save_scenario(const std::string& scenario, const std::string& name) {
    const auto save = [this, scenario](const QString& path) {
        const auto written = os::replace_file(path.toStdString(), as_bytes(scenario));
        notify(written ? phrase("Saved: %1", path.toStdString())
                       : phrase("Cannot save it: %1", written.error().text()));
    };
    QFileDialog* const dialog =
        ask_for_file(tr("Save as a scenario"), {tr("Scenarios (*.scenario)")}, save);
    dialog->setAcceptMode(QFileDialog::AcceptSave);
    dialog->setDefaultSuffix("scenario");
    dialog->selectFile(shown(name) + ".scenario");
}

// The window does not know where a class keeps its page, so the link is relative.
void Shell::share_scenario(const std::string& scenario) {
    const QByteArray fragment = QUrl::toPercentEncoding(shown(scenario), " ").replace(' ', '+');
    copy_text("glasslog.html#s=" + fragment.toStdString());
    notify(
        phrase("The link is copied. Put the address of your page in front of it, or paste it into "
               "the window."));
}

void Shell::copy_text(const std::string& text) {
    QGuiApplication::clipboard()->setText(shown(text));
}

// A script cannot use a dialog, so it saves under the suggested name in the working directory.
void Shell::ask_where_to_export(const ExportOrder& order) {
    const QString suffix = suffix_of(order.format);
    const QString name = shown(order.name) + "." + suffix;
    if (is_scripted()) return exporter_.write(order, name);
    const auto write = [this, order](const QString& path) {
        settings_.store("export-folder", QFileInfo(path).absolutePath());
        screens().act([this, order, path](App&) { exporter_.write(order, path); });
    };
    QFileDialog* const dialog = ask_for_file(tr("Export"), {"*." + suffix}, write);
    const QString folder = settings_.load("export-folder").toString();
    dialog->setAcceptMode(QFileDialog::AcceptSave);
    dialog->setDefaultSuffix(suffix);
    dialog->setDirectory(folder.isEmpty() ? QDir::homePath() : folder);
    dialog->selectFile(name);
}

void Shell::export_picture(const Scene& scene, Theme theme) {
    const auto save = [this, scene, theme](const QString& path) {
        const QSize size = (QSizeF(scene.size().width, scene.size().height) * 2).toSize();
        const auto written = write_picture(scene,
                                           {.path = path.toStdString(),
                                            .size = size,
                                            .theme = theme,
                                            .tr = app_->appearance().language});
        notify(written ? phrase("Saved: %1", path.toStdString())
                       : phrase("Cannot save it: %1", written.error()));
    };
    const QStringList filters{tr("Picture (*.png)"), tr("Vector picture (*.svg)")};
    QFileDialog* const dialog = ask_for_file(tr("Export"), filters, save);
    dialog->setAcceptMode(QFileDialog::AcceptSave);
    dialog->setDefaultSuffix("png");
    dialog->selectFile("stage");
    connect(dialog, &QFileDialog::filterSelected, dialog, [dialog, filters](const QString& filter) {
        dialog->setDefaultSuffix(filter == filters.front() ? "png" : "svg");
    });
}

// A picture of the window has the size that was requested for it.
void Shell::set_full_screen(bool is_full) {
    if (QGuiApplication::platformName() == "offscreen") return;
    setWindowState(windowState().setFlag(Qt::WindowFullScreen, is_full));
}

Expected<std::unique_ptr<Audience>, Phrase> Shell::invite_class() {
    auto phones = serve_phones(class_port);
    if (!phones)
        return Unexpected{phrase("The class cannot be invited: %1", phones.error().text())};
    return std::move(*phones);
}

std::unique_ptr<RealCluster> Shell::start_cluster() {
    attached_ = {};
    attached_.lock = ClusterLock::of_own_cluster();
    has_real_cluster_ = true;
    return start_local_cluster(course_.simulator().program());
}

}  // namespace glasslog::gui
