#pragma once

// Browses and administers any Kafka cluster through its public APIs; see
// docs/how-to/use-the-window.md.

#include "gui/window/browser/worker.hpp"

#include <QWidget>

namespace glasslog::gui {

// Tabs for topics, messages, consumer groups, brokers and ACLs. Only the visible tab sends
// requests.
class ClusterBrowser final : public QWidget {
public:
    // `registry` is the URL of a schema registry. With it, the first tab is that of the messages.
    explicit ClusterBrowser(const ClusterAccess& access, const std::string& registry = {});

protected:
    bool event(QEvent* event) override;
};

}  // namespace glasslog::gui
