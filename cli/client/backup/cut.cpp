#include "cli/client/backup/cut.hpp"

#include <algorithm>

namespace glasslog::cli::backup {

void Cut::see(const client::TopicPartition& log,
              const log::BatchFacts& batch,
              const std::vector<OffsetChange>& changes) {
    const ProducerId producer = batch.is_transactional ? batch.producer_id : no_producer_id;
    for (const OffsetChange& change : changes)
        changes_.push_back({log, batch.base_offset, producer, change});
    if (!batch.is_transactional) return;
    std::vector<Piece>& pieces = pieces_[producer][log];
    if (pieces.empty() || pieces.back().fate != Fate::open) pieces.push_back({batch.base_offset});
    if (!batch.marker) return;
    const bool is_commit = batch.marker->kind == log::EndMarker::Kind::commit;
    pieces.back().marker = batch.base_offset;
    pieces.back().fate = is_commit ? Fate::committed : Fate::aborted;
}

std::set<ProducerId> Cut::settle(const Window& window) {
    if (!start_) start_ = window.before;
    for (std::set<ProducerId> moved;;) {
        std::set<ProducerId> producers = lagging();
        const std::size_t moved_count = moved.size();
        for (const ProducerId producer : producers) {
            if (is_at_rest(producer, window) && moved.insert(producer).second) move_cut(producer);
        }
        if (moved.size() == moved_count) return producers;
    }
}

bool Cut::includes(const client::TopicPartition& log, ProducerId producer, Offset offset) const {
    return fate_of(log, producer, offset) == Fate::included;
}

std::vector<OffsetChange> Cut::offset_changes() const {
    std::vector<OffsetChange> included;
    for (const Change& one : changes_) {
        if (fate_of(one) == Fate::included) included.push_back(one.change);
    }
    return included;
}

Cut::Fate Cut::fate_of(const client::TopicPartition& log,
                       ProducerId producer,
                       Offset offset) const {
    const auto own = pieces_.find(producer);
    if (own == pieces_.end() || !own->second.contains(log)) return Fate::open;
    const std::vector<Piece>& pieces = own->second.at(log);
    const auto next = std::ranges::upper_bound(pieces, offset, {}, &Piece::first);
    return next == pieces.begin() ? Fate::open : std::prev(next)->fate;
}

// A later commit outside of a transaction could stand for results that the backup lacks.
Cut::Fate Cut::fate_of(const Change& change) const {
    if (change.producer != no_producer_id)
        return fate_of(change.log, change.producer, change.offset);
    return change.offset < start_->at(change.log) ? Fate::included : Fate::open;
}

bool Cut::is_at_rest(ProducerId producer, const Window& window) const {
    return std::ranges::all_of(pieces_.at(producer), [&](const auto& entry) {
        const auto& [log, pieces] = entry;
        const bool is_open = pieces.back().fate == Fate::open;
        if (is_open && !window.ongoing.contains(producer)) return false;
        const std::size_t closed_count = pieces.size() - (is_open ? 1 : 0);
        return closed_count == 0 || pieces[closed_count - 1].marker < window.before.at(log);
    });
}

// The producer is at rest, so all its markers are below the window.
void Cut::move_cut(ProducerId producer) {
    cut_.insert(producer);
    for (auto& [log, pieces] : pieces_.at(producer)) {
        for (Piece& piece : pieces)
            piece.fate = piece.fate == Fate::committed ? Fate::included : piece.fate;
    }
}

std::set<ProducerId> Cut::lagging() const {
    std::set<ProducerId> producers;
    LogOffsets reached;
    // When a partition moves to another member, its offset passes the commits of the former one.
    std::map<std::pair<std::string, client::TopicPartition>, std::set<ProducerId>> left_out;
    for (const Change& one : changes_) {
        const auto& [group, at, offset] = one.change;
        const Fate fate = fate_of(one);
        if (fate == Fate::committed) left_out[{group, at}].insert(one.producer);
        if (fate != Fate::included) continue;
        producers.merge(left_out[{group, at}]);
        reached[at] = std::max(reached[at], offset.value_or(no_offset));
    }
    for (const auto& [producer, logs] : pieces_) {
        for (const auto& [log, pieces] : logs) {
            // A transaction that has begun before the first window may be in the saved part.
            const Offset needed = cut_.contains(producer) ? no_offset : start_->at(log);
            const auto is_missed = [needed, passed = reached[log]](const Piece& piece) {
                if (piece.fate == Fate::committed && piece.first < passed) return true;
                return piece.fate != Fate::aborted && piece.first < needed;
            };
            if (std::ranges::any_of(pieces, is_missed)) producers.insert(producer);
        }
    }
    return producers;
}

}  // namespace glasslog::cli::backup
