#pragma once

// Follows a live ZooKeeper ensemble, Glasslog's or Apache's: `glasslog-gui --attach SERVERS
// --zookeeper`.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "gui/window/sources/source.hpp"

#include <memory>
#include <string>

namespace glasslog::gui {

// `servers` is a connection string such as "zoo1:2181,zoo2:2181/kafka". A session reads the tree,
// and follows it with a recursive watch. Roles, sessions and watches come from four-letter words,
// which each server gets once a second. It writes no znode.
Expected<std::unique_ptr<Source>, InputError> attach_to_ensemble(const std::string& servers);

}  // namespace glasslog::gui
