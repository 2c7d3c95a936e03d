#pragma once

// What all panes of the window have in common, and the list of them.

#include "gui/session/session.hpp"
#include "gui/window/export/files.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/sources/cluster_lock.hpp"
#include "gui/window/sources/simulator.hpp"

#include <QWidget>

#include <span>

class QAction;

namespace glasslog::gui {

// The window, as its panes use it.
class Host {
public:
    virtual ~Host() = default;

    virtual Session& session() = 0;
    virtual const Simulator& simulator() const = 0;
    virtual Theme theme() const = 0;

    // Returns the factor for all texts and pictures. It is 1 in a window of 1366x768.
    virtual double scale() const = 0;

    // Returns the action of the command with this name (gui/window/commands.hpp).
    virtual QAction* action(std::string_view name) const = 0;

    // The address of the running Kafka cluster; empty for other runs.
    virtual std::string cluster_address() const = 0;

    virtual const ClusterLock& cluster_lock() const = 0;

    // The file with the settings for TLS and a login; may be empty.
    virtual const std::string& command_config() const = 0;

    // The URL that the cluster browser begins with; may be empty.
    virtual const std::string& schema_registry() const = 0;

    // Call it after a change of the session.
    virtual void refresh() = 0;
};

// The content of a dock. It is created again when the session or the language changes.
class Pane : public QWidget {
public:
    // Called while the pane is visible, after each change of the session.
    virtual void refresh() = 0;

    // Called for each frame while the pane is visible, for work that takes longer than one.
    virtual void poll() {}
};

// One entry of the list of panes.
struct PaneSpec {
    const char* name;
    const char* title;
    const char* key;  // shows and hides it
    Pane* (*make)(Host&);

    // Whether a layout that lists the pane shows it now.
    bool (*is_wanted)(const Session&);

    // The height that it needs at scale 1; null if it can have any.
    double (*height)(const Session&) = nullptr;
};

std::span<const PaneSpec> pane_specs();

// Returns how an export draws a pane that is shown alone. One of widgets has no picture.
ExportedPane exported_pane(std::string_view name, const Session& session);

}  // namespace glasslog::gui
