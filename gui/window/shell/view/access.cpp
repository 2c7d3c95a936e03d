#include "gui/window/shell/view/access.hpp"

#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/view/panel_view.hpp"
#include "gui/window/shell/view/screens.hpp"

#include <QAccessibleWidget>
#include <QPointer>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace glasslog::gui {
namespace {

QAccessible::Role accessible_role_of(Role role) {
    switch (role) {
        case Role::button:
            return QAccessible::Button;
        case Role::toggle:
            return QAccessible::CheckBox;
        case Role::option:
            return QAccessible::RadioButton;
        case Role::slider:
            return QAccessible::Slider;
        case Role::field:
        case Role::editor:
            return QAccessible::EditableText;
        case Role::object:
            return QAccessible::ListItem;
        case Role::heading:
            return QAccessible::Heading;
        case Role::text:
            break;
    }
    return QAccessible::StaticText;
}

// One painted control. It looks the control up for each question, because frames come and go.
class ControlAccess final : public QAccessibleInterface, public QAccessibleActionInterface {
public:
    ControlAccess(PanelView* view, std::string id) : view_(view), id_(std::move(id)) {}

    const std::string& id() const { return id_; }

    bool isValid() const override { return !view_.isNull() && view_->control(id_) != nullptr; }

    QObject* object() const override { return nullptr; }

    QWindow* window() const override { return parent()->window(); }

    QAccessibleInterface* parent() const override {
        return QAccessible::queryAccessibleInterface(view_);
    }

    QAccessibleInterface* child(int) const override { return nullptr; }

    QAccessibleInterface* childAt(int, int) const override { return nullptr; }

    int childCount() const override { return 0; }

    int indexOfChild(const QAccessibleInterface*) const override { return -1; }

    // AT-SPI has no value in words, so the description repeats it.
    QString text(QAccessible::Text kind) const override {
        const Control& found = control();
        if (kind == QAccessible::Name) return shown(found.name);
        if (kind == QAccessible::Value) return shown(found.value);
        if (kind != QAccessible::Description) return {};
        return shown(found.refusal.empty() ? found.value : found.refusal);
    }

    void setText(QAccessible::Text kind, const QString& text) override {
        if (kind != QAccessible::Value || !control().edit) return;
        act_later([id = id_, typed = text.toStdString()](App& app) { app.edit(id, typed); });
    }

    QRect rect() const override {
        return view_->place_of(control().box).translated(view_->mapToGlobal(QPoint()));
    }

    QAccessible::Role role() const override { return accessible_role_of(control().role); }

    QAccessible::State state() const override;

    void* interface_cast(QAccessible::InterfaceType type) override {
        if (type != QAccessible::ActionInterface) return nullptr;
        return static_cast<QAccessibleActionInterface*>(this);
    }

    QStringList actionNames() const override {
        QStringList names;
        if (control().press && control().role != Role::field) names << pressAction();
        if (control().step) names << increaseAction() << decreaseAction();
        if (control().takes_focus()) names << setFocusAction();
        return names;
    }

    void doAction(const QString& name) override {
        act_later([id = id_, name](App& app) {
            if (name == pressAction()) app.press(id);
            if (name == increaseAction()) app.step(id, 1);
            if (name == decreaseAction()) app.step(id, -1);
            if (name == setFocusAction()) app.focus(id, Pointing::keyboard);
        });
    }

    QStringList keyBindingsForAction(const QString&) const override { return {}; }

    // Sends an event for each difference from the last call.
    void report_changes();

private:
    // What a screen reader has heard of the control.
    struct Heard {
        std::string name;
        std::string value;
        bool is_on = false;
    };

    const Control& control() const {
        static const Control gone{.id = {}, .role = Role::text, .box = {}, .name = {}};
        const Control* const found = view_->control(id_);
        return found == nullptr ? gone : *found;
    }

    // An action waits for the event loop, because it may delete this object.
    void act_later(std::function<void(App&)> input) {
        Screens* const screens = &view_->screens();
        const auto act = [screens, later = std::move(input)] { screens->act(later); };
        QMetaObject::invokeMethod(screens, act, Qt::QueuedConnection);
    }

    QPointer<PanelView> view_;
    std::string id_;
    std::optional<Heard> heard_;
};

QAccessible::State ControlAccess::state() const {
    const Control& found = control();
    const bool is_checkable = found.role == Role::toggle || found.role == Role::option;
    QAccessible::State state;
    state.focusable = found.takes_focus();
    state.focused = view_->screens().frame().focused == id_;
    state.disabled = !found.refusal.empty();
    state.checkable = is_checkable;
    state.checked = is_checkable && found.is_on;
    state.selectable = found.role == Role::object;
    state.selected = found.role == Role::object && found.is_on;
    state.pressed = found.role == Role::button && found.is_on;
    state.editable = found.role == Role::field;
    state.invisible = !view_->isVisible();
    state.offscreen = !view_->rect().intersects(view_->place_of(found.box));
    return state;
}

void ControlAccess::report_changes() {
    const Heard now{control().name, control().value, control().is_on};
    const Heard before = std::exchange(heard_, now).value_or(now);
    const auto send = [](QAccessibleEvent&& event) { QAccessible::updateAccessibility(&event); };
    if (now.name != before.name) send({this, QAccessible::NameChanged});
    if (now.value != before.value) send({this, QAccessible::DescriptionChanged});
    if (now.is_on == before.is_on) return;
    QAccessible::State changed;
    changed.checked = state().checkable;
    changed.selected = state().selectable;
    changed.pressed = control().role == Role::button;
    send(QAccessibleStateChangeEvent(this, changed));
}

// A panel. Where a widget of Qt shows a control, that widget is the child.
class PanelAccess final : public QAccessibleWidget {
public:
    explicit PanelAccess(PanelView* view)
        : QAccessibleWidget(view, QAccessible::Grouping), view_(view) {}

    ~PanelAccess() override {
        for (const auto& [id, number] : children_)
            QAccessible::deleteAccessibleInterface(number);
    }

    int childCount() const override { return int(view_->controls().size()); }

    QAccessibleInterface* child(int index) const override {
        if (index < 0 || index >= childCount()) return nullptr;
        const std::string& id = view_->controls()[std::size_t(index)].id;
        if (QWidget* const box = view_->widget_of(id))
            return QAccessible::queryAccessibleInterface(box);
        forget_old_children();
        const auto [at, is_new] = children_.try_emplace(id);
        if (is_new)
            at->second = QAccessible::registerAccessibleInterface(new ControlAccess(view_, id));
        return QAccessible::accessibleInterface(at->second);
    }

    int indexOfChild(const QAccessibleInterface* child) const override {
        if (child == nullptr) return -1;
        const auto* const painted = dynamic_cast<const ControlAccess*>(child);
        return index_where([&](const Control& control) {
            if (painted != nullptr) return control.id == painted->id();
            return view_->widget_of(control.id) == child->object();
        });
    }

    QAccessibleInterface* focusChild() const override {
        const std::string& focused = view_->screens().frame().focused;
        return child(index_where([&](const Control& control) { return control.id == focused; }));
    }

private:
    int index_where(const std::function<bool(const Control&)>& is_wanted) const {
        const std::vector<Control>& controls = view_->controls();
        const auto found = std::ranges::find_if(controls, is_wanted);
        return found == controls.end() ? -1 : int(found - controls.begin());
    }

    // Tiles come and go all the time, so their interfaces are deleted in batches.
    void forget_old_children() const {
        if (children_.size() <= 2 * view_->controls().size()) return;
        std::erase_if(children_, [this](const auto& entry) {
            const bool is_gone = view_->control(entry.first) == nullptr;
            if (is_gone) QAccessible::deleteAccessibleInterface(entry.second);
            return is_gone;
        });
    }

    PanelView* view_;
    mutable std::map<std::string, QAccessible::Id> children_;
};

QAccessibleInterface* make_panel_access(const QString&, QObject* object) {
    if (auto* const view = dynamic_cast<PanelView*>(object)) return new PanelAccess(view);
    auto* const announcer = dynamic_cast<Announcer*>(object);
    if (announcer == nullptr) return nullptr;
    return new QAccessibleWidget(announcer, QAccessible::Notification);
}

// Returns null while no screen reader listens.
ControlAccess* focused_access(PanelView& view) {
    if (!QAccessible::isActive()) return nullptr;
    return dynamic_cast<ControlAccess*>(QAccessible::queryAccessibleInterface(&view)->focusChild());
}

}  // namespace

void install_panel_access() {
    QAccessible::installFactory(make_panel_access);
}

void report_focus(PanelView& view) {
    ControlAccess* const focused = focused_access(view);
    if (focused == nullptr) return;
    focused->report_changes();
    QAccessibleEvent event(focused, QAccessible::Focus);
    QAccessible::updateAccessibility(&event);
}

void report_changes_of_focused(PanelView& view) {
    if (ControlAccess* const focused = focused_access(view)) focused->report_changes();
}

Announcer::Announcer(QWidget* parent) : QWidget(parent) {
    setGeometry(0, 0, 1, 1);
    setAttribute(Qt::WA_TransparentForMouseEvents);
}

void Announcer::say(const QString& text) {
    if (text == accessibleName()) return;
    setAccessibleName(text);
    if (text.isEmpty()) return;
#if QT_VERSION >= QT_VERSION_CHECK(6, 8, 0)
    QAccessibleAnnouncementEvent event(this, text);
#else
    QAccessibleEvent event(this, QAccessible::ObjectShow);  // Orca reads a new notification.
#endif
    QAccessible::updateAccessibility(&event);
}

}  // namespace glasslog::gui
