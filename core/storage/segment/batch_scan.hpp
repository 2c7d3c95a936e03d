#pragma once

// BatchScanner returns the batches of a segment file one by one. The caller reads the file in
// chunks. The scanner keeps one chunk in memory, or one batch if it is larger than a chunk.

#include "core/base/bytes.hpp"
#include "core/log/batch_facts.hpp"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::storage {

// This limits the decompressed records of one stored batch.
inline constexpr std::size_t record_bytes_max = 128U << 20;

enum class CheckCrc : std::uint8_t { no, yes };

struct ScannedBatch {
    log::BatchFacts facts;
    std::uint64_t position = 0;  // in the file
};

// The caller must read [position, position + max_bytes) of the file and feed() it.
struct WantsBytes {
    std::uint64_t position = 0;
    std::size_t max_bytes = 0;
};

// There is no complete batch at `position`. The scan ends here.
struct BrokenBatch {
    std::uint64_t position = 0;
    std::string reason;
};

struct EndOfScan {};

using ScanResult = std::variant<ScannedBatch, WantsBytes, BrokenBatch, EndOfScan>;

class BatchScanner {
public:
    // Scans [begin, end) of a file; a batch begins at `begin`.
    BatchScanner(std::uint64_t begin, std::uint64_t end, CheckCrc check);

    ScanResult next();

    // Passes the requested bytes. Fewer bytes mean that the file ends before `end`.
    void feed(ByteView bytes);

    // The position of the next batch. All batches before it were complete.
    std::uint64_t position() const { return position_; }

    // The bytes of the batch that next() returned, valid until the next call.
    ByteView batch() const { return batch_; }

private:
    ScanResult want(std::size_t bytes_needed);
    BrokenBatch broken(std::string reason) const;

    std::uint64_t position_;
    std::uint64_t end_;
    CheckCrc check_;
    std::vector<std::uint8_t> buffer_;
    std::size_t used_ = 0;                // bytes of the buffer that were returned as batches
    std::size_t chunk_bytes_ = 16 << 10;  // the next read; it grows, as most look-ups end soon
    ByteView batch_;
};

}  // namespace glasslog::storage
