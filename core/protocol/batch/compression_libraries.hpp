#pragma once

// The compression libraries, one pair of functions for each codec. Only for compression.cpp.

#include "core/protocol/batch/compression.hpp"

namespace glasslog::protocol::codecs {

using Unpacked = Expected<Bytes, DecompressFault>;

Unpacked gunzip(ByteView in, std::size_t bytes_max);
Unpacked unsnappy(ByteView in, std::size_t bytes_max);
Unpacked unlz4(ByteView in, std::size_t bytes_max);
Unpacked unzstd(ByteView in, std::size_t bytes_max);

Bytes gzip(ByteView in, int level);
Bytes snappy(ByteView in);
Bytes lz4(ByteView in, int level);
Bytes zstd(ByteView in, int level);

}  // namespace glasslog::protocol::codecs
