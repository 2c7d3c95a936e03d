#include "gui/window/docks.hpp"

#include "gui/scene/page_layout.hpp"

#include <QDockWidget>
#include <QEvent>
#include <QLayout>
#include <QMainWindow>

#include <algorithm>
#include <array>

namespace glasslog::gui {
namespace {

// The panes of a column from top to bottom, and its share of the width.
struct Column {
    int share;
    const char* panes;
};

// Only the user shows the `hidden` panes, and the `shown` ones are always there.
struct Arrangement {
    std::array<Column, 3> columns;
    const char* hidden;
    const char* shown;
};

// These are in the order of Layout. The timeline is below all columns.
constexpr Arrangement arrangements[] = {
    {{{{35, "map space-time"},
       {42, "comparison browser quorum zookeeper failover groups transactions logs message"},
       {23, "lesson metrics inspector faults narration events"}}},
     "events space-time",
     ""},
    {{{{38, "map space-time"},
       {36,
        "comparison browser quorum zookeeper failover groups transactions logs metrics message"},
       {26, "lesson faults narration events inspector"}}},
     "lesson",
     "metrics inspector"},
    {{{{34, "map space-time"},
       {36, "comparison browser quorum zookeeper failover groups transactions logs metrics"},
       {30, "lesson faults narration events inspector message"}}},
     "events inspector message metrics timeline space-time",
     ""},
    {{{{35, "map space-time"},
       {42, "comparison browser quorum zookeeper failover groups transactions logs metrics"},
       {23, "lesson faults narration events inspector message"}}},
     "events inspector message metrics timeline space-time",
     ""}};

// The map of a large cluster gets more room.
constexpr std::size_t large_node_count = 15;
constexpr int large_map_share = 54;

bool lists(const char* names, std::string_view name) {
    return std::ranges::count(split(names, ' '), name) > 0;
}

using PaneColumns = std::array<std::vector<std::string>, 3>;

// The logs of a running cluster need the room of the metrics.
PaneColumns panes_in_columns(Layout layout, bool is_live) {
    PaneColumns columns;
    for (std::size_t i = 0; i < columns.size(); ++i)
        columns[i] = split(arrangements[std::size_t(layout)].columns[i].panes, ' ');
    if (is_live && std::erase(columns[1], "metrics") > 0) columns[2].emplace_back("metrics");
    return columns;
}

bool has_log_highlight(const Session& session) {
    const Stop* const stop = session.lesson().stop;
    return stop != nullptr && std::ranges::any_of(stop->highlights, [](const std::string& id) {
               return partition_in(id).has_value();
           });
}

// The pane for the projector: ZooKeeper, unless a log is highlighted; else that of the focus,
// unless only clients or controllers are highlighted.
std::string presented_pane(const Session& session) {
    const std::string& focus = session.run().head().focus;
    if (shows_pane(session.run(), session.time(), "failover")) return "failover";
    if (shows_pane(session.run(), session.time(), "zookeeper") && !has_log_highlight(session))
        return "zookeeper";
    const char* wanted = focus == trace::quorum_focus ? "quorum" : focus.empty() ? "map" : "logs";
    const Stop* const stop = session.lesson().stop;
    for (const std::string& id : stop == nullptr ? std::vector<std::string>() : stop->highlights) {
        const auto node = node_in(id);
        if (!node) {
            wanted = "logs";
            break;
        }
        const auto found = session.now().nodes->find(*node);
        const bool is_broker =
            found != session.now().nodes->end() && found->second->role == trace::NodeRole::broker;
        if (!is_broker && focus != trace::quorum_focus) wanted = "map";
    }
    return shows_pane(session.run(), session.time(), wanted) ? wanted : "map";
}

}  // namespace

Docks::Docks(QMainWindow& window, Host& host) : window_(window), host_(host) {
    window.setDockOptions(QMainWindow::AllowNestedDocks | QMainWindow::AllowTabbedDocks);
    for (const PaneSpec& spec : pane_specs()) {
        auto* const made = new QDockWidget(&window);
        made->setObjectName(spec.name);
        made->installEventFilter(this);
        docks_[spec.name] = made;
    }
}

void Docks::make_panes() {
    delete_panes();
    for (const PaneSpec& spec : pane_specs()) {
        Pane* const made = spec.make(host_);
        made->setAccessibleName(tr(spec.title));
        dock(spec.name)->setWindowTitle(tr(spec.title));
        dock(spec.name)->setWidget(made);
        made->show();
    }
    is_resized_ = false;
}

void Docks::delete_panes() {
    for (const auto& [name, one] : docks_) {
        QWidget* const old = one->widget();
        if (old == nullptr) continue;
        one->setWidget(nullptr);
        delete old;
    }
}

void Docks::arrange(Layout layout) {
    layout_ = layout;
    chosen_.clear();
    alone_.clear();
    for (const auto& [name, one] : docks_) {
        one->setFloating(false);
        window_.removeDockWidget(one);
        delete one->titleBarWidget();
        const bool has_title = layout != Layout::present && name != "timeline";
        one->setTitleBarWidget(has_title ? nullptr : new QWidget);
    }
    window_.addDockWidget(Qt::BottomDockWidgetArea, dock("timeline"));
    const PaneColumns columns = panes_in_columns(layout, host_.session().branch().is_live());
    for (const std::vector<std::string>& names : columns)
        window_.addDockWidget(Qt::TopDockWidgetArea, dock(names.front()), Qt::Horizontal);
    for (const std::vector<std::string>& names : columns) {
        for (std::size_t i = 1; i < names.size(); ++i)
            window_.splitDockWidget(dock(names[i - 1]), dock(names[i]), Qt::Vertical);
    }
    is_resized_ = false;
}

bool Docks::is_wanted(const PaneSpec& spec, const std::string& alone) const {
    const Arrangement& arrangement = arrangements[std::size_t(layout_)];
    const std::string_view name = spec.name;
    const bool is_beside_alone =
        name == "lesson" || name == "timeline" ||
        (name == "map" && alone == "browser") ||  // so that a message that is sent can be seen
        (lists("groups transactions", name) && alone == "logs" && alone_.empty());
    if (name == alone) return true;
    if (!alone_.empty() && !is_beside_alone &&
        lists("map space-time logs groups transactions quorum zookeeper failover metrics", name))
        return false;
    if (const auto chosen = chosen_.find(spec.name); chosen != chosen_.end()) return chosen->second;
    if ((!alone.empty() && !is_beside_alone) || lists(arrangement.hidden, name)) return false;
    if (name == "map" && layout_ == Layout::debug && is_diagram_wanted()) return false;
    if (name == "space-time" && !is_diagram_wanted()) return false;
    return lists(arrangement.shown, name) || spec.is_wanted(host_.session());
}

// The diagram of a running cluster never stands still, so it is shown only on request.
bool Docks::is_diagram_wanted() const {
    const auto chosen = chosen_.find("space-time");
    if (chosen != chosen_.end()) return chosen->second;
    return host_.session().has_diagram() && !host_.session().branch().is_live();
}

void Docks::refresh() {
    const bool follows_lesson = layout_ == Layout::present && alone_.empty();
    const std::string alone = follows_lesson ? presented_pane(host_.session()) : alone_;
    for (const PaneSpec& spec : pane_specs()) {
        const bool is_to_show = is_wanted(spec, alone);
        Pane& content = pane(spec.name);
        if (is_to_show != is_shown(spec.name)) {
            dock(spec.name)->setVisible(is_to_show);
            is_resized_ = false;
        }
        if (!is_to_show || spec.height == nullptr) continue;
        const int height = int(spec.height(host_.session()) * host_.scale());
        if (content.minimumHeight() != height) is_resized_ = false;
        content.setMinimumHeight(height);
        if (spec.name == std::string_view("timeline")) content.setMaximumHeight(height);
    }
    const bool is_large = host_.session().run().all().nodes->size() >= large_node_count;
    if (std::exchange(is_large_, is_large) != is_large) is_resized_ = false;
    if (!std::exchange(is_resized_, true)) apply_sizes();
    for (const auto& [name, one] : docks_) {
        if (is_shown(name)) pane(name).refresh();
    }
}

// A pane that needs a certain height gets it; the others of its column share the rest.
void Docks::apply_sizes() {
    // For its title, Qt replaces a font that equals that of the application by the system's.
    QFont font = window_.font();
    font.setStyleHint(QFont::SansSerif);
    for (const auto& [name, one] : docks_)
        one->setFont(font);
    window_.layout()->activate();
    const PaneColumns columns = panes_in_columns(layout_, host_.session().branch().is_live());
    QList<QDockWidget*> firsts;
    QList<int> widths;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        const Column& column = arrangements[std::size_t(layout_)].columns[i];
        QList<QDockWidget*> shown;
        QList<int> heights;
        for (const std::string& name : columns[i]) {
            if (!is_shown(name) || dock(name)->isFloating()) continue;
            const bool is_fixed = std::ranges::find(pane_specs(), name, &PaneSpec::name)->height;
            shown << dock(name);
            heights << (is_fixed ? 1
                                 : window_.height() *
                                       (name == "zookeeper"          ? 5
                                        : lists("logs lesson", name) ? 3
                                                                     : 2) /
                                       2);
        }
        if (shown.isEmpty()) continue;
        window_.resizeDocks(shown, heights, Qt::Vertical);
        firsts << shown.front();
        widths << window_.width() *
                      (i == 0 && is_large_ && is_shown("map") ? large_map_share : column.share) /
                      100;
    }
    if (firsts.size() == 2 && firsts.back() == dock("lesson"))
        widths.front() = window_.width() - widths.back();
    window_.resizeDocks(firsts, widths, Qt::Horizontal);
    window_.layout()->activate();
}

void Docks::poll() {
    for (const auto& [name, one] : docks_) {
        if (is_shown(name)) pane(name).poll();
    }
}

void Docks::toggle_alone(const std::string& name) {
    alone_ = alone_ == name ? "" : name;
}

bool Docks::is_shown(std::string_view name) const {
    return !dock(name)->isHidden();
}

Pane& Docks::pane(std::string_view name) const {
    return *static_cast<Pane*>(dock(name)->widget());
}

bool Docks::eventFilter(QObject* object, QEvent* event) {
    if (event->type() != QEvent::Close) return false;
    const std::string name = object->objectName().toStdString();
    if (name == alone_) {
        alone_.clear();
    } else {
        choose(name, false);
    }
    QMetaObject::invokeMethod(this, [this] { host_.refresh(); }, Qt::QueuedConnection);
    return false;
}

}  // namespace glasslog::gui
