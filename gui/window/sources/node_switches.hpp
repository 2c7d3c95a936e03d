#pragma once

// Ends and starts the nodes of a cluster that `glasslog up` runs on this computer, with the
// commands that a user would type in another terminal.

#include "core/base/ids.hpp"
#include "core/base/text/phrase.hpp"
#include "core/runtime/transport.hpp"

#include <QProcess>

#include <map>
#include <optional>

namespace glasslog::gui {

// No function waits for a command.
class NodeSwitches {
public:
    enum class Order : std::uint8_t { kill, restart, pause, resume };

    ~NodeSwitches();

    // Looks for a process of this user that `glasslog up` has started as one of these brokers. It
    // does nothing once it has found one, or if the brokers are those of the last call.
    void find(const std::map<NodeId, runtime::Endpoint>& brokers);

    bool is_found() const { return !directory_.isEmpty(); }

    // Returns why no order can be given for this node now.
    std::optional<Phrase> refusal(NodeId node) const;

    // There must be no refusal().
    void give(Order order, NodeId node);

    // True from give() until take_failure() has seen the end of all commands.
    bool is_busy() const { return !commands_.empty(); }

    // Forgets the commands that have ended, up to the first one that has failed.
    std::optional<Phrase> take_failure();

private:
    std::map<NodeId, runtime::Endpoint> searched_;
    QString program_;
    QString directory_;
    std::map<NodeId, QProcess> commands_;
};

}  // namespace glasslog::gui
