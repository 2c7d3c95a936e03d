#include "gui/window/shell/settings.hpp"

#include "gui/window/shell/document_folder.hpp"

#include <QGuiApplication>
#include <QPalette>
#include <QStandardPaths>
#include <QStyleHints>

#include <algorithm>

namespace glasslog::gui {
namespace {

bool is_desktop_dark() {
#if QT_VERSION >= QT_VERSION_CHECK(6, 5, 0)
    if (QGuiApplication::styleHints()->colorScheme() == Qt::ColorScheme::Dark) return true;
#endif
    const QPalette palette = QGuiApplication::palette();
    return palette.window().color().lightness() < palette.windowText().color().lightness();
}

// Qt has no hint for reduced motion, but KDE and GTK keep theirs in files that it can read.
bool is_desktop_still() {
    const auto is_off = [](const QString& file, const QString& key) {
        const QString path = QStandardPaths::locate(QStandardPaths::GenericConfigLocation, file);
        return !path.isEmpty() && !QSettings(path, QSettings::IniFormat).value(key, true).toBool();
    };
    return is_off("kdeglobals", "KDE/AnimationDurationFactor") ||
           is_off("gtk-3.0/settings.ini", "Settings/gtk-enable-animations");
}

}  // namespace

Settings::Settings(Memory memory) : documents_(std::make_unique<MemoryStore>()) {
    if (memory == Memory::transient) return;
    file_ = std::make_unique<QSettings>("glasslog", "glasslog-gui");
    documents_ = std::make_unique<DocumentFolder>(
        QStandardPaths::writableLocation(QStandardPaths::GenericDataLocation) +
        "/glasslog/workshop");
}

QVariant Settings::load(const QString& key) const {
    if (!file_) return values_.contains(key) ? values_.at(key) : QVariant();
    file_->sync();
    return file_->value(key);
}

bool Settings::store(const QString& key, const QVariant& value) {
    if (!file_) {
        values_[key] = value;
        return true;
    }
    file_->setValue(key, value);
    file_->sync();
    return file_->status() != QSettings::AccessError;
}

Preferences Settings::preferences() const {
    Preferences found;
    if (load("layout") == layout_names[int(Layout::debug)]) found.layout = Layout::debug;
    if (load("stops").isValid()) found.has_stops = load("stops").toBool();
    if (load("zoom").isValid()) found.zoom = std::clamp(load("zoom").toDouble(), 0.5, 3.0);
    return found;
}

void Settings::store_preferences(const Preferences& preferences) {
    const Layout layout = preferences.layout == Layout::debug ? Layout::debug : Layout::teach;
    store("layout", layout_names[int(layout)]);
    store("stops", preferences.has_stops);
    store("zoom", preferences.zoom);
}

Appearance Settings::usual_appearance() const {
    const auto language = parse_language(qgetenv("LANG").toStdString());
    return {.language = language.value_or(Language::english),
            .theme = file_ && is_desktop_dark() ? Theme::dark : Theme::light,
            .is_motion_reduced = file_ && is_desktop_still()};
}

}  // namespace glasslog::gui
