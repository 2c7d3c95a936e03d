#pragma once

#include "core/raft/machine/inquiry.hpp"

#include <string>

namespace glasslog::raft {

// Continues "waiting for": says whom a node with an empty directory needs, why, and what to do.
std::string inquiry_text(const Inquiry& inquiry, const std::string& listener);

}  // namespace glasslog::raft
