#pragma once

// The stores of tests/golden/security.

#include "core/os/security/key_store.hpp"

namespace glasslog::os {

inline StoreFile golden_store(const std::string& name) {
    return {GLASSLOG_SOURCE_DIR "/tests/golden/security/" + name,
            Secret(name.ends_with(".jks") ? "senha-é" : "secret")};
}

}  // namespace glasslog::os
