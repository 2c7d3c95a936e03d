#pragma once

// Each replica compacts its log at its own time, so healthy ones have different records. They agree
// on what a consumer ends up with: the last committed value of each key. KeyComparison checks that.
//
// To save memory, a first reading only selects the keys whose last record some replica lacks. A
// further reading follows these keys from the start, and can judge them.

#include "core/base/ids.hpp"
#include "core/log/batch_facts.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::cli {

using KeyHash = std::uint64_t;

struct RecordDigest {
    Offset offset;
    std::optional<KeyHash> key;
    std::uint64_t content = 0;  // a hash of its key, value, headers and timestamp
    bool is_tombstone = false;
};

// What compaction has left of one batch on one replica.
struct BatchContent {
    ProducerId transaction = no_producer_id;  // the producer, if the batch is transactional
    std::optional<log::EndMarker::Kind> marker;
    std::vector<RecordDigest> records;  // by offset; a control batch has none
};

BatchContent content_of(const protocol::BatchView& batch);

// True if the records at the offsets that both have are equal.
bool do_common_records_agree(const BatchContent& one, const BatchContent& other);

struct KeyDifference {
    NodeId node;
    Offset offset;
    std::string reason;

    friend auto operator<=>(const KeyDifference&, const KeyDifference&) = default;
};

class KeyComparison {
public:
    // Without `watched`, this is the first reading. With needs_keys, compaction may have removed
    // the records that have no key.
    explicit KeyComparison(bool needs_keys, std::optional<std::set<KeyHash>> watched = {})
        : needs_keys_(needs_keys), watched_(std::move(watched)) {}

    // Takes the batches in the order of their offsets. A replica that lacks this one has null.
    void see(Offset base, const std::map<NodeId, const BatchContent*>& copies);

    // Takes a committed batch beyond the compared range. It may have replaced records within it.
    void see_later(const BatchContent& batch);

    // Forgets all batches, because retention has deleted those that follow them.
    void skip();

    // Must be called once, after the last batch.
    void finish();

    // True if the first reading has shown that the replicas agree.
    bool is_settled() const { return keys_.empty() && lost_markers_.empty(); }

    std::set<KeyHash> open_keys() const;

    // Judges the watched keys among the replicas that were read to the end.
    std::set<KeyDifference> differences(const std::vector<NodeId>& replicas) const;

private:
    struct Copy {
        RecordDigest record;
        std::vector<NodeId> holders;
        bool is_everywhere = false;
    };

    using LastRecords = std::map<NodeId, RecordDigest>;

    void commit(const Copy& copy);
    void end_transaction(Offset base, const std::map<NodeId, const BatchContent*>& copies);

    bool needs_keys_;
    std::optional<std::set<KeyHash>> watched_;
    std::map<KeyHash, LastRecords> keys_;
    std::map<ProducerId, std::vector<Copy>> transactions_;  // whose markers have not come yet
    std::set<KeyDifference> lost_markers_;
};

}  // namespace glasslog::cli
