#pragma once

// Error types for files and connections, for malformed bytes, and for invalid input of users.
// WireError, the error code in a response, is in core/protocol/errors.hpp. A code exists only if a
// caller branches on it.

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <string>

namespace glasslog {

enum class IoCode {
    not_found,  // no such file, directory or host
    exists,     // already there, or locked by another process
    refused,    // no listener at this address
    reset,      // the peer or the network closed the connection
    timed_out,
    full,      // no space left, or a queue at its limit
    poisoned,  // an earlier sync of this file failed
    closed,    // this side closed the handle
    failed,    // anything else; see `detail`
    damaged,   // the disk has returned other bytes than were written
};

const char* name(IoCode code);

// subject: the path or the peer. detail: a complete message, "cannot open: No such file or
// directory"; empty: text() prints the name of the code. errno_value: 0 if the operating system
// reported no error number.
struct IoError {
    IoCode code = IoCode::failed;
    std::string subject;
    int errno_value = 0;
    std::string detail;
    bool is_of_tls = false;  // TLS has failed, and not the connection below it

    std::string text() const;

    // Returns the text without its subject: "not found (errno 2)".
    std::string reason() const;
};

// Malformed bytes. at: the position at which decoding stopped.
struct DecodeError {
    std::string what;
    std::size_t at = 0;

    std::string text() const;
};

struct InputWording;

// An error in a file or command line that a user wrote. where: the file or the option.
struct InputError {
    std::string where;
    std::string what;
    std::string expected;
    std::string hint;

    // The position in a scenario, counted from 1. Both are 0 for other input.
    std::int32_t line = 0;
    std::int32_t column = 0;

    // This is the message as phrases, for translation. It is null if there is only English.
    std::shared_ptr<const InputWording> wording = {};

    // "unknown word 'crsh'; expected crash, cut or say; did you mean 'crash'?"
    std::string message() const;

    // Returns the message after its place: "x.scenario:3:7: unknown word 'crsh'; ...".
    std::string text() const;
};

}  // namespace glasslog
