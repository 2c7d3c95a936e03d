#pragma once

// The data of znodes, and the events of ZooKeeper, as text.

#include "core/timeline/snapshot/snapshot.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"
#include "gui/model/text/language.hpp"

namespace glasslog::gui {

// The data as one line of ASCII; other bytes are escaped.
std::string data_text(std::string_view data);

// Of Kafka's JSON only the members that matter: "leader: 1, isr: [1,2]". Else as data_text().
std::string data_summary(std::string_view data);

// What Kafka keeps in this znode, in a few words; empty for other znodes.
std::string purpose_of(std::string_view path, Translator tr);

// "watch event NodeDeleted /controller → b2 ✓, b3 on its way".
std::string notification_text(const trace::NotificationPicture& notification,
                              const trace::Snapshot& now,
                              Translator tr);

}  // namespace glasslog::gui
