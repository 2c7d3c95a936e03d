#include "gui/window/dialogs.hpp"

#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "gui/model/faults.hpp"
#include "gui/scene/lesson_layout.hpp"
#include "gui/window/export/files.hpp"
#include "gui/window/main_window.hpp"

#include <QAction>
#include <QClipboard>
#include <QDialogButtonBox>
#include <QFileDialog>
#include <QFormLayout>
#include <QGuiApplication>
#include <QInputDialog>
#include <QLabel>
#include <QProgressDialog>
#include <QPushButton>
#include <QSpinBox>
#include <QTextBrowser>

#include <algorithm>
#include <ranges>

namespace glasslog::gui {
namespace {

constexpr int votes_max = 999;
constexpr Duration slice_length = Duration::seconds(2);  // on each side of the time shown

QString tr(const char* text) {
    return QObject::tr(text);
}

// The first suggestion is the initial text.
void ask_for_text(MainWindow& window,
                  const QString& label,
                  const std::vector<std::string>& suggestions,
                  std::function<void(const std::string&)> then) {
    auto* const dialog = new QInputDialog(&window);
    QStringList items;
    for (const std::string& suggestion : suggestions)
        items << shown(suggestion);
    dialog->setLabelText(label);
    dialog->setComboBoxEditable(true);
    if (items.size() > 1) dialog->setComboBoxItems(items);
    dialog->setTextValue(items.value(0));
    open_dialog(window, dialog, QStringLiteral("Glasslog"), [dialog, next = std::move(then)] {
        const QString text = dialog->textValue().simplified();
        if (!text.isEmpty()) next(text.toStdString());
    });
}

QFileDialog* file_dialog(MainWindow& window, const QStringList& filters) {
    auto* const dialog = new QFileDialog(&window);
    dialog->setNameFilters(filters);
    return dialog;
}

void ask_for_run(MainWindow& window, std::function<void(const Input&)> then) {
    QFileDialog* const dialog =
        file_dialog(window,
                    {tr("Scenarios and traces (*.scenario *.trace trace)"), tr("All files (*)")});
    dialog->setFileMode(QFileDialog::ExistingFiles);
    open_dialog(window, dialog, tr("Open"), [dialog, next = std::move(then)] {
        next({.paths = dialog->selectedFiles()});
    });
}

void add_other_run(MainWindow& window, const std::string& name, const Input& input) {
    auto source = open_input(input, window.simulator());
    if (!source) return window.report(source.error());
    window.session().add_run(name, std::move(*source));
}

QString base_name(const MainWindow& window) {
    return QFileInfo(window.input().name()).baseName();
}

void export_to(MainWindow& window, const QString& path) {
    const Session& session = window.session();
    const Duration around = std::min(slice_length, session.time() - Instant());
    Export wanted{.path = path.toStdString(),
                  .time = session.time(),
                  .from = session.bookmark.value_or(session.time() - around),
                  .to = session.bookmark ? session.time() : session.time() + slice_length,
                  .theme = window.theme(),
                  .tr = session.tr,
                  .pane = exported_pane(window.docks().alone(), session),
                  .selected = session.selected};
    if (wanted.from > wanted.to) std::swap(wanted.from, wanted.to);
    QProgressDialog progress(tr("Writing the frames…"),
                             tr("Cancel"),
                             0,
                             wanted.frame_count,
                             &window);
    progress.setWindowModality(Qt::WindowModal);
    progress.setMinimumDuration(300);
    wanted.progress = [&progress](int count) {
        progress.setValue(count);
        return !progress.wasCanceled();
    };
    const auto written = write_export(session.run(), wanted);
    window.report(written ? tr("Saved: %1").arg(path) : shown(written.error()));
}

}  // namespace

void open_dialog(MainWindow& window,
                 QDialog* dialog,
                 const QString& title,
                 std::function<void()> accepted) {
    window.session().play(window.session().is_playing() && window.session().branch().is_live());
    dialog->setWindowTitle(title);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    QObject::connect(dialog, &QDialog::accepted, &window, [&window, then = std::move(accepted)] {
        if (then) then();
        window.refresh();
    });
    dialog->open();
}

QDialog* dialog_of(MainWindow& window,
                   std::initializer_list<QWidget*> widgets,
                   QDialogButtonBox::StandardButtons buttons) {
    auto* const dialog = new QDialog(&window);
    auto* const column = new QVBoxLayout(dialog);
    auto* const row = new QDialogButtonBox(buttons);
    for (QWidget* widget : widgets)
        column->addWidget(widget);
    column->addWidget(row);
    QObject::connect(row, &QDialogButtonBox::accepted, dialog, &QDialog::accept);
    QObject::connect(row, &QDialogButtonBox::rejected, dialog, &QDialog::reject);
    return dialog;
}

void show_keys(MainWindow& window) {
    QStringList sections;
    for (const Menu& menu : command_menus()) {
        QString html = "<h3>" + tr(menu.title).remove('&') + "</h3><table cellspacing=2>";
        for (const Command& command : menu.sections | std::views::join) {
            QStringList keys;
            for (const QKeySequence& key : window.action(command.name)->shortcuts())
                keys << key.toString(QKeySequence::NativeText).toHtmlEscaped();
            html += "<tr><td><b>" + keys.join("&nbsp; ") + "</b>&nbsp;</td><td>" +
                    tr(command.text) + "</td></tr>";
        }
        sections << html + "</table>";
    }
    auto* const sheet = new QTextBrowser;
    sheet->setAccessibleName(tr("Keys and mouse"));
    sheet->setHtml(
        "<p>" +
        tr("Tab moves to the next pane, Up and Down to the next object, and Enter presses it.") +
        " " +
        tr("Click to select, right-click for faults, double-click for the causes. Drag a line "
           "across links to cut them. On the timeline, drag to seek, and turn the wheel to zoom.") +
        " " + tr("In the space-time diagram, drag to scroll, and click a time to go there.") +
        "</p><table width=100%><tr><td>" + sections.mid(0, 3).join("") + "</td><td>" +
        sections.mid(3, 3).join("") + "</td><td>" + sections.mid(6).join("") +
        "</td></tr></table>");
    QDialog* const dialog = dialog_of(window, {sheet}, QDialogButtonBox::Close);
    dialog->resize(window.size() * 0.9);
    open_dialog(window, dialog, tr("Keys and mouse"), {});
}

void open_next_lesson(MainWindow& window) {
    const std::vector<Lesson> lessons = list_lessons(window.simulator());
    // An exercise can have the name of a lesson. Only a twin or a copy is found by its name.
    auto at = std::ranges::find(lessons, window.input().paths.value(0), &Lesson::path);
    if (at == lessons.end()) at = std::ranges::find(lessons, base_name(window), &Lesson::name);
    if (lessons.end() - at < 2) return window.leave({Exit::To::course});
    const Lesson& next = *(at + 1);
    if (next.is_staged) return window.leave({Exit::To::lesson, next.full_name()});
    window.open({.paths = {next.path}});
}

void open_twin(MainWindow& window) {
    Session& session = window.session();
    const QString twin = twin_of(window.input());
    if (twin.isEmpty()) return window.report(tr("This scenario has no twin."));
    const auto& branches = session.branches();
    const auto open = std::ranges::find(branches, tr_later("twin"), &Branch::name);
    if (open == branches.end()) return add_other_run(window, tr_later("twin"), {.paths = {twin}});
    session.switch_to(&*open == &session.branch() ? 0 : std::size_t(open - branches.begin()));
}

void ask_to_discard(MainWindow& window, std::function<void()> then) {
    const std::size_t count = window.session().unsaved_count();
    if (count == 0) return then();
    auto* const label = new QLabel(
        tr("Branches that are not saved: %1. Ctrl+S saves the one that is shown.").arg(count));
    QDialog* const dialog =
        dialog_of(window, {label}, QDialogButtonBox::Ok | QDialogButtonBox::Cancel);
    dialog->findChild<QDialogButtonBox*>()->button(QDialogButtonBox::Ok)->setText(tr("Discard"));
    open_dialog(window, dialog, tr("Discard the branches?"), std::move(then));
}

void ask_for_input(MainWindow& window) {
    ask_for_run(window, [&window](const Input& input) { window.open(input); });
}

void open_pasted(MainWindow& window) {
    const QString text = QGuiApplication::clipboard()->text();
    if (text.trimmed().isEmpty())
        return window.report(tr("Copy a link, or the text of a scenario, first."));
    window.open({.text = text.toStdString()});
}

void ask_for_other_run(MainWindow& window) {
    ask_for_run(window, [&window](const Input& input) {
        add_other_run(window, input.name().toStdString(), input);
        if (window.docks().alone() != "comparison") window.docks().toggle_alone("comparison");
    });
}

void ask_for_seed(MainWindow& window) {
    ask_for_text(window, tr("Seed:"), {}, [&window](const std::string& text) {
        const auto seed = parse_number<std::int64_t>(text);
        if (!seed || *seed < 0) return window.report(tr("A seed is a number, such as 7."));
        window.open({.paths = window.input().paths, .seed = std::uint64_t(*seed)});
    });
}

void ask_for_address(MainWindow& window) {
    ask_for_text(window,
                 tr("Address of any broker:"),
                 {"127.0.0.1:9092"},
                 [&window](const std::string& text) { window.open({.address = text}); });
}

void ask_where_to_save(MainWindow& window) {
    QFileDialog* const dialog = file_dialog(window, {tr("Scenarios (*.scenario)")});
    dialog->setAcceptMode(QFileDialog::AcceptSave);
    dialog->setDefaultSuffix("scenario");
    dialog->selectFile(base_name(window) + "-branch.scenario");
    open_dialog(window, dialog, tr("Save as a scenario"), [&window, dialog] {
        const QString path = dialog->selectedFiles().front();
        const std::string text = scenario_text(window.session().branch().origin());
        const auto written = os::replace_file(path.toStdString(), as_bytes(text));
        if (written) window.session().mark_saved();
        window.report(written ? tr("Saved: %1").arg(path) : shown(written.error().text()));
    });
}

void ask_what_to_export(MainWindow& window) {
    const QStringList filters{tr("Picture (*.png)"),
                              tr("Vector picture (*.svg)"),
                              tr("Trace since the mark, or around now (*.trace)"),
                              tr("Folder of frames since the mark, or around now (*)")};
    const QStringList suffixes{"png", "svg", "trace", ""};  // one for each filter
    QFileDialog* const dialog = file_dialog(window, filters);
    dialog->setAcceptMode(QFileDialog::AcceptSave);
    dialog->setDefaultSuffix(suffixes.front());
    dialog->selectFile(base_name(window));
    QObject::connect(dialog, &QFileDialog::filterSelected, dialog, [=](const QString& filter) {
        dialog->setDefaultSuffix(suffixes.value(filters.indexOf(filter)));
    });
    open_dialog(window, dialog, tr("Export"), [&window, dialog] {
        const bool is_folder = dialog->defaultSuffix().isEmpty();
        export_to(window, dialog->selectedFiles().front() + (is_folder ? "/" : ""));
    });
}

void ask_for_place(MainWindow& window) {
    const QString label = tr("A time (3.2s), an event (#1202) or an offset (orders-0@52):");
    ask_for_text(window, label, {}, [&window](const std::string& text) {
        if (!window.session().go_to(text))
            window.report(tr("This run has no %1.").arg(shown(text)));
    });
}

void ask_for_votes(MainWindow& window) {
    Session& session = window.session();
    const Question& question = *session.lesson().question;
    std::vector<int>& votes = session.answers()->votes;
    votes.resize(question.choices.size());
    auto* const content = new QWidget;
    auto* const form = new QFormLayout(content);
    for (std::size_t i = 0; i < votes.size(); ++i) {
        auto* const count = new QSpinBox;
        count->setRange(0, votes_max);
        count->setValue(votes[i]);
        form->addRow(shown(choice_letter(i) + "  " + session.tr(question.choices[i])), count);
    }
    QDialog* const dialog =
        dialog_of(window, {content}, QDialogButtonBox::Ok | QDialogButtonBox::Cancel);
    open_dialog(window, dialog, tr("Votes of the class"), [&votes, content] {
        std::ranges::transform(content->findChildren<QSpinBox*>(), votes.begin(), &QSpinBox::value);
    });
    content->findChild<QSpinBox*>()->setFocus(Qt::TabFocusReason);
    content->findChild<QSpinBox*>()->selectAll();  // typing replaces the 0
}

void ask_for_setting(MainWindow& window) {
    Session& session = window.session();
    ask_for_text(window,
                 tr("Choose or type a setting:"),
                 setting_steps(session.now(), session.selected),
                 [&session](const std::string& step) { session.act({step}); });
}

void ask_for_step(MainWindow& window) {
    ask_for_text(window,
                 tr("A step, such as: crash b1 for 2s"),
                 {},
                 [&window](const std::string& step) { window.session().act({step}); });
}

void ask_for_branch_name(MainWindow& window) {
    ask_for_text(window, tr("Name of the branch:"), {}, [&window](const std::string& name) {
        window.session().act({}, name);
    });
}

}  // namespace glasslog::gui
