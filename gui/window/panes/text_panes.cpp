#include "gui/window/panes/text_panes.hpp"

#include "core/timeline/query/explanation.hpp"
#include "gui/model/faults.hpp"
#include "gui/model/inspection.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/window/browser/cluster_browser.hpp"

#include <QAction>
#include <QElapsedTimer>
#include <QGridLayout>
#include <QLabel>
#include <QListWidget>
#include <QPlainTextEdit>
#include <QProcess>
#include <QScrollArea>
#include <QScrollBar>
#include <QTemporaryFile>
#include <QTextBrowser>
#include <QToolButton>

#include <algorithm>
#include <map>

namespace glasslog::gui {
namespace {

constexpr int text_interval_ms = 250;  // while playing, texts change no more often

QString escaped(const std::string& text) {
    return shown(text).toHtmlEscaped();
}

// A pane with a single widget.
template <typename Widget>
class WidgetPane : public Pane {
protected:
    explicit WidgetPane(Host& host, Widget* widget = new Widget) : host_(host), widget_(widget) {
        auto* const layout = new QGridLayout(this);
        layout->setContentsMargins(0, 0, 0, 0);
        layout->addWidget(widget_);
        setFocusProxy(widget_);
    }

    Host& host_;
    Widget* widget_;
};

// Links are "why:EVENT", which explains a fact, and "go:EVENT", which shows a cause.
class InspectorPane final : public WidgetPane<QTextBrowser> {
public:
    explicit InspectorPane(Host& host) : WidgetPane(host) {
        widget_->setOpenLinks(false);
        widget_->setFrameShape(QFrame::NoFrame);
        widget_->setAccessibleName(tr("Inspector"));
        connect(
            widget_,
            &QTextBrowser::anchorClicked,
            this,
            [this](const QUrl& link) {
                if (link.scheme() == "go")
                    host_.session().go_to(trace::EventId(link.path().toULongLong()));
                if (link.scheme() == "why") chosen_fact_ = link.path().toULongLong();
                host_.refresh();
            },
            Qt::QueuedConnection);
        age_.start();
    }

    void refresh() override;

private:
    QString facts_html(const Inspection& found) const;
    QString causes_html(trace::EventId id);

    std::string selected_;
    std::optional<std::size_t> chosen_fact_;
    std::pair<std::size_t, trace::EventId> explained_;  // branch and event of causes_
    std::vector<trace::EventId> causes_;
    QString html_;
    QElapsedTimer age_;
};

void InspectorPane::refresh() {
    const Session& session = host_.session();
    const bool is_new = std::exchange(selected_, session.selected) != session.selected;
    if (is_new) chosen_fact_.reset();
    if (!is_new && session.is_playing() && !age_.hasExpired(text_interval_ms)) return;
    age_.restart();
    const Inspection found = inspect(session.run(), session.now(), selected_, session.tr);
    QString html = "<b>" + escaped(found.title) + "</b>";
    if (found.title.empty()) html = tr("Click a node, a link, a record or a message.");
    const bool has_fact = chosen_fact_ && *chosen_fact_ < found.facts.size();
    const QString why =
        session.is_playing()
            ? ""
            : causes_html(has_fact ? found.facts[*chosen_fact_].event : found.event);
    html += event_in(selected_) ? why + facts_html(found) : facts_html(found) + why;
    if (std::exchange(html_, html) == html) return;
    const int scrolled = is_new ? 0 : widget_->verticalScrollBar()->value();
    widget_->setHtml(html);
    widget_->verticalScrollBar()->setValue(scrolled);
}

QString InspectorPane::facts_html(const Inspection& found) const {
    const QString color = color_of(Color::secondary, host_.theme()).name();
    QString html = "<table cellspacing=3>";
    for (std::size_t i = 0; i < found.facts.size(); ++i) {
        const Fact& fact = found.facts[i];
        html += "<tr><td style='color:" + color + "'>" + escaped(fact.name) + "</td><td>" +
                escaped(fact.value);
        if (fact.event != trace::no_event)
            html += QStringLiteral(" <a href='why:%1'>%2</a>").arg(i).arg(tr("why?"));
        html += "</td></tr>";
    }
    return html + "</table>";
}

QString InspectorPane::causes_html(trace::EventId id) {
    const Session& session = host_.session();
    const trace::Timeline& timeline = session.run().timeline();
    if (!timeline.find(id)) return {};
    const std::pair wanted(session.current(), id);
    if (std::exchange(explained_, wanted) != wanted) {
        causes_ = trace::main_causes(timeline, id);
        causes_.push_back(id);
    }
    QString html = "<p><b>" + tr("Why?") + "</b>";
    if (causes_.size() == 1) html += "<br>" + tr("No cause was recorded.");
    for (const trace::EventId cause : causes_) {
        const trace::Event& event = timeline.events()[*timeline.find(cause)];
        html += QStringLiteral("<br><a href='go:%1'>%2</a> ")
                    .arg(cause.value())
                    .arg(escaped(short_time_text(event.time, session.tr)));
        html += escaped(event_text(event, session.run().all(), session.tr));
    }
    return html + "</p>";
}

// Shows the output of `glasslog sim trace message`.
class MessagePane final : public WidgetPane<QPlainTextEdit> {
public:
    explicit MessagePane(Host& host) : WidgetPane(host) {
        widget_->setReadOnly(true);
        widget_->setFrameShape(QFrame::NoFrame);
        widget_->setAccessibleName(tr("Message"));
        process_.setProcessChannelMode(QProcess::MergedChannels);
        connect(&process_, &QProcess::finished, this, [this] {
            widget_->setPlainText(QString::fromUtf8(process_.readAll()));
        });
    }

    ~MessagePane() override {
        process_.disconnect();
        stop();
    }

    void refresh() override;

private:
    void stop() {
        process_.kill();
        process_.waitForFinished();
    }

    std::optional<std::pair<std::size_t, std::string>> shown_;  // branch and selection
    QTemporaryFile scenario_;
    QProcess process_;
};

void MessagePane::refresh() {
    const Session& session = host_.session();
    QFont font(QStringLiteral("DejaVu Sans Mono"));
    font.setPixelSize(int(sizes::small * host_.scale()));
    widget_->setFont(font);
    const std::pair wanted(session.current(), session.selected);
    if (std::exchange(shown_, wanted) == wanted) return;
    stop();
    if (kind_in(session.selected) != "message")
        return widget_->setPlainText(tr("Click a message on the map."));
    if (!session.run().is_simulation() || !scenario_.open())
        return widget_->setPlainText(tr("Only a simulation has the bytes of its messages."));
    scenario_.resize(0);
    scenario_.write(scenario_text(session.branch().origin()).c_str());
    scenario_.close();
    widget_->setPlainText(tr("The simulator runs up to this message…"));
    process_.start(shown(host_.simulator().program()),
                   {"sim",
                    "trace",
                    "message",
                    scenario_.fileName(),
                    shown(std::string(name_in(session.selected)))});
}

// Only the faults that apply to the selection are shown.
class FaultPane final : public WidgetPane<QScrollArea> {
public:
    explicit FaultPane(Host& host) : WidgetPane(host) {
        auto* const content = new QWidget;
        auto* const column = new QVBoxLayout(content);
        column->setSpacing(2);
        hint_->setWordWrap(true);
        column->addWidget(hint_);
        std::vector<std::string> names;
        for (const Fault& fault : faults())
            names.emplace_back(fault.name);
        names.insert(names.end(), {"setting", "heal", "undo"});
        for (const std::string& name : names) {
            auto* const button = new QToolButton;
            button->setDefaultAction(host.action(name));
            button->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Fixed);
            column->addWidget(button);
        }
        column->addStretch();
        widget_->setWidget(content);
        widget_->setWidgetResizable(true);
        widget_->setFrameShape(QFrame::NoFrame);
    }

    void refresh() override {
        const std::string refusal = host_.session().act_refusal();
        hint_->setText(refusal.empty() ? tr("Click a node or a link, or drag a line across links.")
                                       : tr("Not available: %1.").arg(shown(refusal)));
        for (QToolButton* button : findChildren<QToolButton*>())
            button->setVisible(button->defaultAction()->isEnabled());
    }

private:
    QLabel* hint_ = new QLabel;
};

// The last item is the current one, so that a screen reader announces it.
class NarrationPane final : public WidgetPane<QListWidget> {
public:
    explicit NarrationPane(Host& host) : WidgetPane(host) {
        widget_->setWordWrap(true);
        widget_->setAccessibleName(tr("Narration"));
    }

    void refresh() override {
        const Session& session = host_.session();
        std::multimap<Instant, std::string> lines;
        for (const Mark& mark : session.run().marks()) {
            if (mark.time <= session.time()) lines.emplace(mark.time, session.tr(mark.text));
        }
        for (const Stop& stop : session.run().stops()) {
            if (stop.time > session.time()) break;
            lines.emplace(stop.time, session.tr(stop.text));
            if (stop.question) lines.emplace(stop.time, session.tr(stop.question->text));
        }
        const std::pair wanted(session.current(), lines.size());
        if (std::exchange(shown_, wanted) == wanted) return;
        widget_->clear();
        for (const auto& [time, text] : lines)
            widget_->addItem(shown(short_time_text(time, session.tr) + "  " + text));
        widget_->setCurrentRow(widget_->count() - 1);
    }

private:
    std::pair<std::size_t, std::size_t> shown_;  // branch, and number of lines
};

// The browser connects when it is first shown.
class BrowserPane final : public WidgetPane<QLabel> {
public:
    explicit BrowserPane(Host& host) : WidgetPane(host) {
        widget_->setText(tr("This pane needs a running cluster: File > Attach to a cluster."));
        widget_->setWordWrap(true);
    }

    void refresh() override {
        if (host_.cluster_address().empty()) return;
        if (!access_) {
            auto access = read_cluster_access(host_.cluster_address(), host_.command_config());
            if (!access) return widget_->setText(shown(access.error().text()));
            access_ = std::move(*access);
            access_->lock = host_.cluster_lock();
        }
        // The broker that the user has named may be down by now.
        access_->learn(host_.session().branch().brokers());
        if (widget_->isHidden()) return;
        widget_->hide();
        auto* const browser = new ClusterBrowser(*access_, host_.schema_registry());
        layout()->addWidget(browser);
        setFocusProxy(browser);
    }

private:
    std::optional<ClusterAccess> access_;
};

}  // namespace

Pane* make_inspector_pane(Host& host) {
    return new InspectorPane(host);
}

Pane* make_message_pane(Host& host) {
    return new MessagePane(host);
}

Pane* make_fault_pane(Host& host) {
    return new FaultPane(host);
}

Pane* make_narration_pane(Host& host) {
    return new NarrationPane(host);
}

Pane* make_browser_pane(Host& host) {
    return new BrowserPane(host);
}

}  // namespace glasslog::gui
