#pragma once

// Browses and administers any Kafka cluster through its public APIs; see docs/cluster-browser.md.

#include "core/runtime/transport.hpp"

#include <QWidget>

namespace glasslog::gui {

// Tabs for topics, messages, consumer groups, brokers and ACLs. Only the visible tab sends
// requests.
class ClusterBrowser final : public QWidget {
public:
    // address: of any broker.
    explicit ClusterBrowser(const runtime::Endpoint& address);

protected:
    bool event(QEvent* event) override;
};

}  // namespace glasslog::gui
