#pragma once

// Follows a running cluster: `glasslog-gui --attach HOST:PORT`.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/runtime/transport.hpp"
#include "gui/window/sources/source.hpp"

#include <memory>
#include <string>

namespace glasslog::gui {

// Reads "host:port", or ":port" for this machine.
Expected<runtime::Endpoint, InputError> parse_address(const std::string& address);

// `address` is that of any broker. Brokers and partitions come from Metadata requests, once a
// second. Nodes of Glasslog on this machine also send their trace events
// (core/os/trace/trace_feed.hpp). For other brokers, offsets and groups are polled too. Time 0 is
// the moment of the call.
Expected<std::unique_ptr<Source>, InputError> attach(const std::string& address);

}  // namespace glasslog::gui
