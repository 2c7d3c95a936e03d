#pragma once

// Converts errno of system calls to IoError.

#include "core/base/errors.hpp"

#include <string>
#include <string_view>

namespace glasslog::os {

// subject: the path or the peer. doing: the failed operation, for example "open". The detail is
// "cannot open: No such file or directory", and for some errors what to do.
IoError io_error(int errno_value, std::string subject, std::string_view doing);

// Returns true if open() has failed because this process, or the system, has no file descriptor
// left.
bool is_out_of_descriptors(int errno_value);

// Returns the error for a failed fsync(). It is never IoCode::full, because data may be lost, which
// a caller cannot repair by freeing space.
IoError sync_error(int errno_value, std::string path);

}  // namespace glasslog::os
