#pragma once

// What the window remembers between starts, and what it takes from the desktop.

#include "gui/app/app.hpp"
#include "gui/window/main_window.hpp"

#include <QSettings>

#include <map>
#include <memory>

namespace glasslog::gui {

inline const QStringList theme_names{"light", "dark", "projector", "print"};
inline const QStringList layout_names{"teach", "debug", "present", "print"};

// A picture must not depend on what its user has done before, so it keeps its settings and
// documents in memory.
enum class Memory : std::uint8_t { lasting, transient };

class Settings {
public:
    explicit Settings(Memory memory);

    // An unknown key has an empty value. Other windows see a new one at once.
    QVariant load(const QString& key) const;

    // Returns false if the file cannot be written.
    bool store(const QString& key, const QVariant& value);

    DocumentStore& documents() { return *documents_; }

    // These leave out the language and the theme, which belong to the Appearance.
    Preferences preferences() const;
    void store_preferences(const Preferences& preferences);

    // Returns the language of the environment and, for lasting settings, the desktop's choice of
    // dark colours and of animations. Call it before the first use_theme().
    Appearance usual_appearance() const;

private:
    std::unique_ptr<QSettings> file_;
    std::map<QString, QVariant> values_;  // in place of the file
    std::unique_ptr<DocumentStore> documents_;
};

}  // namespace glasslog::gui
