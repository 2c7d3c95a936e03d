#pragma once

// The requests with which gestures change a real cluster. They wait, so a Worker runs them.

#include "gui/stage/model/gesture.hpp"
#include "gui/window/browser/worker.hpp"

namespace glasslog::gui {

using Change = std::function<browser::Result<void>(browser::Link&)>;

// The topic gets three partitions.
Change topic_creation(const std::string& name, int replica_count);

// The internal topic of groups is created at its first use, which needs all brokers. This uses it.
Change group_preparation();

Change change_for(const gestures::SetPartitions& gesture);
Change change_for(const gestures::SetReplicas& gesture);
Change change_for(const gestures::Seek& gesture);

// The part is a topic or a group.
Change change_for(const gestures::Remove& gesture);

}  // namespace glasslog::gui
