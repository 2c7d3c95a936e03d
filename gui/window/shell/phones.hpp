#pragma once

// Serves the voting page to the phones of a class.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "gui/app/audience.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace glasslog::gui {

// port: see Classroom::open().
Expected<std::unique_ptr<Audience>, IoError> serve_phones(std::optional<std::uint16_t> port);

}  // namespace glasslog::gui
