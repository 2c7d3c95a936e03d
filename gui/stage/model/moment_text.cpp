#include "gui/stage/model/moment_text.hpp"

namespace glasslog::gui {
namespace {

using trace::NodeRole;

std::string election_sentence(const std::string& node, NodeRole role, const Translator& tr) {
    if (role == NodeRole::zookeeper) return tr("The ZooKeeper servers have elected %1.", node);
    if (role == NodeRole::controller) return tr("%1 has been elected the active controller.", node);
    return tr("%1 has become the controller.", node);
}

}  // namespace

std::string label_of(const Moment& moment, const Cast& cast, const Translator& tr) {
    const std::string node = cast.name_of(moment.node, tr);
    switch (moment.kind) {
        case MomentKind::started:
            return tr("%1 added", node);
        case MomentKind::switched_off:
            return tr("%1 off", node);
        case MomentKind::switched_on:
            return tr("%1 on", node);
        case MomentKind::removed:
            return tr("%1 removed", node);
        case MomentKind::finished:
            return tr("%1 finished", node);
        case MomentKind::failed:
            return tr("%1 ended in error", node);
        case MomentKind::detected:
            return tr("failure noticed");
        case MomentKind::elected:
            return tr("%1 leads", node);
        case MomentKind::first_record:
            return tr("writing again");
        case MomentKind::quorum_elected:
            return tr("%1 elected", node);
        case MomentKind::joined:
            return tr("%1 joined", node);
        case MomentKind::lost:
            return tr("records lost");
        case MomentKind::cut:
            return tr("link cut");
        case MomentKind::healed:
            return tr("link repaired");
    }
    return node;
}

std::string sentence_of(const Moment& moment, const Cast& cast, const Translator& tr) {
    const std::string node = cast.name_of(moment.node, tr);
    const std::string other = cast.name_of(moment.other, tr);
    switch (moment.kind) {
        case MomentKind::started:
            return tr("%1 has been added.", node);
        case MomentKind::switched_off:
            return tr("%1 is off.", node);
        case MomentKind::switched_on:
            return tr("%1 is running again.", node);
        case MomentKind::removed:
            return tr("%1 has been removed.", node);
        case MomentKind::finished:
            return tr("%1 has finished its work.", node);
        case MomentKind::failed:
            return tr("%1 has exited with an error.", node);
        case MomentKind::detected:
            return moment.role == NodeRole::consumer
                       ? tr("The group %1 has noticed that %2 is gone.", other, node)
                       : tr("The controller has noticed that %1 is gone.", node);
        case MomentKind::elected:
            return tr("The controller has chosen %1 to lead partition %2 in place of %3.",
                      node,
                      moment.partition.partition,
                      other);
        case MomentKind::first_record:
            return tr("The producer has found the new leader: %1 gets its first record.", node);
        case MomentKind::quorum_elected:
            return election_sentence(node, moment.role, tr);
        case MomentKind::joined:
            return tr("%1 has joined the group %2.", node, other);
        case MomentKind::lost:
            return tr(
                "Confirmed records of partition %1 are lost: its leader, %2, does not have them.",
                moment.partition.partition,
                node);
        case MomentKind::cut:
            return tr("%1 and %2 cannot reach each other.", node, other);
        case MomentKind::healed:
            return tr("%1 and %2 can reach each other again.", node, other);
    }
    return node;
}

Color color_of(const Moment& moment) {
    switch (moment.kind) {
        case MomentKind::switched_off:
        case MomentKind::failed:
        case MomentKind::lost:
        case MomentKind::cut:
            return Color::harm;
        case MomentKind::switched_on:
        case MomentKind::first_record:
        case MomentKind::healed:
            return Color::good;
        default:
            return Color::accent;
    }
}

}  // namespace glasslog::gui
