#pragma once

// The theorems about producers, on the uncompacted log of a whole run: compaction and retention
// cannot hide a violation. Source: KIP-98.

#include "sim/properties/storage/sequence_contiguous.hpp"
#include "sim/properties/storage/uncompacted_log.hpp"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>
#include <utility>

namespace glasslog::sim {

// I1 "no-duplicate-in-log": a record that an application has sent once is in the log once, whatever
// its producer id. The value or the header identifies it. Transactions have promises of their own.
inline std::optional<std::string> no_duplicate_record(const UncompactedLog& log) {
    std::map<std::pair<std::uint64_t, std::uint64_t>, Offset> first;
    for (const CommittedBatch& batch : log.batches()) {
        if (batch.facts.is_transactional) continue;
        for (const FileRecord& record : batch.records) {
            const auto [at, is_new] =
                first.try_emplace({record.value_hash, record.headers_hash}, record.offset);
            if (!is_new)
                return fmt::format("the record at {} is stored again at {}",
                                   at->second,
                                   record.offset);
        }
    }
    return std::nullopt;
}

// I2 "sequence-contiguous": in each epoch of a producer, the sequence numbers are 0, 1, 2, ….
inline std::optional<std::string> sequences_contiguous(const UncompactedLog& log) {
    std::map<std::pair<ProducerId, ProducerEpoch>, Sequence> next;
    for (const CommittedBatch& batch : log.batches()) {
        const log::BatchFacts& facts = batch.facts;
        if (facts.base_sequence == no_sequence) continue;
        Sequence& expected =
            next.try_emplace({facts.producer_id, facts.producer_epoch}, Sequence(0)).first->second;
        if (auto text = sequence_contiguous(facts.producer_id, expected, facts.base_sequence))
            return text;
        expected = log::sequence_after(log::last_sequence(facts), 1);
    }
    return std::nullopt;
}

// I6 "producer-id-unique": no two applications write with the same producer id and epoch.
class ProducerIdUnique {
public:
    // Called once for each partition.
    std::optional<std::string> see(const UncompactedLog& log);

private:
    std::map<std::pair<ProducerId, ProducerEpoch>, std::string> writers_;
};

inline std::optional<std::string> ProducerIdUnique::see(const UncompactedLog& log) {
    for (const CommittedBatch& batch : log.batches()) {
        const log::BatchFacts& facts = batch.facts;
        if (facts.producer_id == no_producer_id || facts.is_transactional || batch.writer.empty())
            continue;
        const std::string& first =
            writers_.try_emplace({facts.producer_id, facts.producer_epoch}, batch.writer)
                .first->second;
        if (first != batch.writer)
            return fmt::format("{} and {} both have the producer id {}",
                               first,
                               batch.writer,
                               facts.producer_id);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
