#pragma once

// Chooses where a backup ends, so that it has each transaction whole or not at all.
//
// Nothing in a log says which pieces in two partitions belong to one transaction, and a busy
// cluster has no moment without one that is being committed. But a producer has one transaction at
// a time, so each producer gets a cut of its own, in a window of three steps:
//
//     list all high watermarks      ask which transactions are ongoing      list them again
//
// A producer is *at rest* if none of its markers lies between the two lists, and either its
// transaction is ongoing or it has no open piece. Then no transaction of it is marked in only some
// partitions, and those with a marker below the first list are whole.
//
// A cut moves to a later window if an offset in the backup has passed something that the cut leaves
// out. Otherwise a restored group would skip work, or the backup would have results without their
// input.
//
// The caller has saved each log up to a last stable offset, and shows what follows: the *tail*.

#include "core/client/group/group_config.hpp"
#include "core/log/batch_facts.hpp"

namespace glasslog::cli::backup {

using LogOffsets = std::map<client::TopicPartition, Offset>;

struct Window {
    LogOffsets before;
    std::set<ProducerId> ongoing;  // may be incomplete
    LogOffsets after;
};

// A record of __consumer_offsets.
struct OffsetChange {
    std::string group;
    client::TopicPartition at;
    std::optional<Offset> offset;  // empty if it is deleted
};

class Cut {
public:
    // Takes the batches of each tail in order.
    void see(const client::TopicPartition& log,
             const log::BatchFacts& batch,
             const std::vector<OffsetChange>& changes);

    // Call this when the tails are seen up to `window.after`, where the backup then ends. Returns
    // the producers that need another window.
    std::set<ProducerId> settle(const Window& window);

    bool has_transactions() const { return !pieces_.empty(); }

    // For a transactional batch of a tail.
    bool includes(const client::TopicPartition& log, ProducerId producer, Offset offset) const;

    // Apply these, in order, to offsets that were fetched between the start of the tails of
    // __consumer_offsets and the first window.
    std::vector<OffsetChange> offset_changes() const;

private:
    enum class Fate : std::uint8_t { open, aborted, committed, included };

    // What a transaction has in one tail. It can be just the marker.
    struct Piece {
        Offset first;
        Offset marker = no_offset;
        Fate fate = Fate::open;
    };

    struct Change {
        client::TopicPartition log;
        Offset offset;
        ProducerId producer;  // none outside of transactions
        OffsetChange change;
    };

    using Pieces = std::map<client::TopicPartition, std::vector<Piece>>;

    Fate fate_of(const client::TopicPartition& log, ProducerId producer, Offset offset) const;
    Fate fate_of(const Change& change) const;
    bool is_at_rest(ProducerId producer, const Window& window) const;
    void move_cut(ProducerId producer);
    std::set<ProducerId> lagging() const;

    std::map<ProducerId, Pieces> pieces_;
    std::vector<Change> changes_;
    std::set<ProducerId> cut_;         // the producers that have a cut
    std::optional<LogOffsets> start_;  // the first list of the first window
};

}  // namespace glasslog::cli::backup
