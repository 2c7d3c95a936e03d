#pragma once

// IP addresses in text, which has several forms for one address: "::1" and "0:0:0:0:0:0:0:1".

#include "core/base/bytes.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog {

// 4 or 16 bytes in network order. The zone after '%' is ignored. Empty for a host name, and for an
// IPv6 address that ends with dotted numbers. Source: RFC 4291, section 2.2.
std::optional<std::vector<std::uint8_t>> parse_ip_address(std::string_view text);

// Returns the address as Java prints it, without "::". The result is empty unless there are 4 or 16
// bytes.
std::string ip_address_text(ByteView address);

// True for equal texts, and for two forms of one address.
bool is_same_address(std::string_view one, std::string_view other);

// True for ADDRESS/BITS, such as "10.0.0.0/8" and "2001:db8::/32". Source: RFC 4632.
bool is_address_range(std::string_view text);

// Also returns false if one of the two is malformed, or if only one is IPv6.
bool is_in_address_range(std::string_view address, std::string_view range);

}  // namespace glasslog
