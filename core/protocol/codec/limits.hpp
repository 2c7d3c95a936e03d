#pragma once

// Limits of messages in all versions.

#include <cstddef>

namespace glasslog::protocol {

// The maximum size of a string in messages and records, also in compact form, as in Kafka. Bytes
// and records are limited only by the size of their frame.
inline constexpr std::size_t string_bytes_max = 32767;

// The maximum memory for the elements of all arrays in a decoded message. An empty string takes one
// byte in a message and 32 in memory, so without this limit a request of 100 MB needs gigabytes.
// Lists of different names or partitions stay far below.
inline constexpr std::size_t element_bytes_base = 64U << 10;
inline constexpr std::size_t element_bytes_per_byte = 16;  // for each byte of the message
inline constexpr std::size_t element_bytes_per_request_max = 16U << 20;

}  // namespace glasslog::protocol
