#pragma once

// Finds settings of TLS and SASL that would leave a listener open although they ask to protect it.

#include "core/broker/config/config.hpp"

namespace glasslog::cli {

// Rejects such a setting if its listener is unknown or lacks the protocol, or if it is misspelled
// after the name of the listener. where: for errors.
Expected<void, InputError> check_protections_apply(const broker::Config& config,
                                                   const std::string& where);

}  // namespace glasslog::cli
