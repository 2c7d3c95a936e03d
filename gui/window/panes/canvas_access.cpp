// The objects of a Canvas in the accessibility tree: a list with an item for each id of the Scene.

#include "gui/window/panes/canvas.hpp"

#include <QAccessibleWidget>
#include <QPointer>

#include <algorithm>
#include <map>

namespace glasslog::gui {
namespace {

// One object of a scene.
class ObjectAccess final : public QAccessibleInterface, public QAccessibleActionInterface {
public:
    ObjectAccess(Canvas* canvas, std::string id) : canvas_(canvas), id_(std::move(id)) {}

    const std::string& id() const { return id_; }

    bool isValid() const override { return !canvas_.isNull(); }

    QObject* object() const override { return nullptr; }

    QWindow* window() const override { return parent()->window(); }

    QAccessibleInterface* parent() const override {
        return QAccessible::queryAccessibleInterface(canvas_);
    }

    QAccessibleInterface* child(int) const override { return nullptr; }

    QAccessibleInterface* childAt(int, int) const override { return nullptr; }

    int childCount() const override { return 0; }

    int indexOfChild(const QAccessibleInterface*) const override { return -1; }

    QString text(QAccessible::Text kind) const override {
        if (kind == QAccessible::Name) return shown(canvas_->describe(id_).title);
        if (kind != QAccessible::Description) return {};
        const Inspection found = canvas_->describe(id_);
        return shown(found.facts.empty() ? found.title : found.summary());
    }

    void setText(QAccessible::Text, const QString&) override {}

    QRect rect() const override {
        return canvas_->place_of(id_).translated(canvas_->mapToGlobal(QPoint()));
    }

    QAccessible::Role role() const override {
        return kind_in(id_) == "command" ? QAccessible::Button : QAccessible::ListItem;
    }

    QAccessible::State state() const override {
        QAccessible::State state;
        state.focusable = true;
        state.focused = canvas_->focused() == id_;
        return state;
    }

    void* interface_cast(QAccessible::InterfaceType type) override {
        if (type != QAccessible::ActionInterface) return nullptr;
        return static_cast<QAccessibleActionInterface*>(this);
    }

    QStringList actionNames() const override { return {pressAction(), setFocusAction()}; }

    // Later, because the action may remove this object from the scene.
    void doAction(const QString& name) override {
        const auto act = [canvas = canvas_, id = id_, is_press = name == pressAction()] {
            is_press ? canvas->press(id) : canvas->focus_on(id);
        };
        QMetaObject::invokeMethod(canvas_, act, Qt::QueuedConnection);
    }

    QStringList keyBindingsForAction(const QString&) const override { return {}; }

private:
    QPointer<Canvas> canvas_;
    std::string id_;
};

// The list. An object keeps its interface as long as it is in the scene.
class CanvasAccess final : public QAccessibleWidget {
public:
    explicit CanvasAccess(Canvas* canvas)
        : QAccessibleWidget(canvas, QAccessible::List), canvas_(canvas) {}

    ~CanvasAccess() override {
        for (const auto& [id, number] : children_)
            QAccessible::deleteAccessibleInterface(number);
    }

    int childCount() const override { return int(canvas_->scene().ids().size()); }

    QAccessibleInterface* child(int index) const override {
        const std::vector<std::string> ids = canvas_->scene().ids();
        std::erase_if(children_, [&](const auto& entry) {
            const bool is_gone = std::ranges::count(ids, entry.first) == 0;
            if (is_gone) QAccessible::deleteAccessibleInterface(entry.second);
            return is_gone;
        });
        if (index < 0 || index >= std::ssize(ids)) return nullptr;
        const auto [at, is_new] = children_.try_emplace(ids[std::size_t(index)]);
        if (is_new)
            at->second =
                QAccessible::registerAccessibleInterface(new ObjectAccess(canvas_, at->first));
        return QAccessible::accessibleInterface(at->second);
    }

    int indexOfChild(const QAccessibleInterface* child) const override {
        const auto* const object = dynamic_cast<const ObjectAccess*>(child);
        return object == nullptr ? -1 : index_of(object->id());
    }

    QAccessibleInterface* focusChild() const override {
        return child(index_of(canvas_->focused()));
    }

private:
    int index_of(const std::string& id) const {
        const std::vector<std::string> ids = canvas_->scene().ids();
        const auto at = std::ranges::find(ids, id);
        return at == ids.end() ? -1 : int(at - ids.begin());
    }

    Canvas* canvas_;
    mutable std::map<std::string, QAccessible::Id> children_;
};

QAccessibleInterface* make_access(const QString&, QObject* object) {
    auto* const canvas = dynamic_cast<Canvas*>(object);
    return canvas == nullptr ? nullptr : new CanvasAccess(canvas);
}

}  // namespace

void install_canvas_access() {
    QAccessible::installFactory(make_access);
}

}  // namespace glasslog::gui
