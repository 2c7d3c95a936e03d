#pragma once

// The data of znodes, and the events of ZooKeeper, as text.

#include "core/timeline/snapshot/snapshot.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"
#include "gui/model/text/language.hpp"

namespace glasslog::gui {

// The data as one line of ASCII; other bytes are escaped.
std::string data_text(std::string_view data);

// Keeps only the members of Kafka's JSON that matter: "leader: 1, isr: [1,2]". Other data is shown
// as by data_text().
std::string data_summary(std::string_view data);

// Returns the leader in the znode with the state of a partition, or no_node.
NodeId leader_in_state(std::string_view data);

// What Kafka keeps in this znode, in a few words; empty for other znodes.
std::string purpose_of(std::string_view path, Translator tr);

// Returns a text such as "watch: NodeDeleted /controller → b2 ✓, b3 …".
std::string notification_text(const trace::NotificationPicture& notification,
                              const trace::Snapshot& now,
                              Translator tr);

}  // namespace glasslog::gui
