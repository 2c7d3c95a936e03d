#pragma once

// How Glasslog introduces itself in ApiVersions requests (KIP-511).

namespace glasslog::protocol {

inline constexpr const char* software_name = "glasslog";

// The major and minor version. It leaves out the patch level, so that a patch release sends the
// same bytes, and a simulated run keeps its hash.
inline constexpr const char* software_version = "2.0";

}  // namespace glasslog::protocol
