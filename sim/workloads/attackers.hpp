#pragma once

// What an attacker can do with one message on a link. Both see only its bytes.

#include "core/base/bytes.hpp"
#include "core/trace/kinds/security.hpp"

#include <vector>

namespace glasslog::sim {

// The values of all records in the uncompressed batches anywhere in these bytes; views of them.
std::vector<ByteView> record_values_in(ByteView bytes);

// The parts of a login, the values of records, or the first bytes of a TLS record.
std::vector<trace::kinds::Overheard> overhear(const Bytes& message);

// Turns the first digit of each value into 9, or a 9 into 1, and computes the new CRC of its batch.
// In a TLS record, it changes one bit.
std::vector<trace::kinds::Meddled> meddle(Bytes& message);

}  // namespace glasslog::sim
