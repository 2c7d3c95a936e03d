#include "cli/node/verify/compare_keys.hpp"

#include "core/base/random.hpp"
#include "core/storage/segment/batch_scan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

RecordDigest digest_of_record(const protocol::BatchView& batch,
                              const protocol::RecordView& record) {
    StableHash hash;
    hash.add(record.key.value_or(ByteView()));
    const KeyHash key = hash.value();
    hash.add(record.value.value_or(ByteView()))
        .add(std::uint64_t{record.value.has_value()})
        .add(record.header_bytes)
        .add(static_cast<std::uint64_t>(batch.timestamp_of(record)));
    return {
        .offset = Offset(protocol::wrapping_sum(batch.base_offset().value(), record.offset_delta)),
        .key = record.key ? std::optional(key) : std::nullopt,
        .content = hash.value(),
        .is_tombstone = !record.value};
}

// A replica with an older record of the key is wrong, because it would have removed that one
// together with the latest. One without any has either lost the latest, or has had a tombstone that
// the others have missed, so then the majority decides.
void judge_key(const std::map<NodeId, RecordDigest>& last,
               const std::vector<NodeId>& replicas,
               std::set<KeyDifference>& into) {
    const RecordDigest* latest = nullptr;
    for (const auto& [node, record] : last) {
        const bool is_later = latest == nullptr || record.offset > latest->offset;
        if (is_later && std::ranges::count(replicas, node) > 0) latest = &record;
    }
    if (latest == nullptr) return;
    std::vector<NodeId> holders;
    std::vector<NodeId> outdated;
    std::vector<NodeId> without;
    for (const NodeId node : replicas) {
        const auto own = last.find(node);
        if (own != last.end() && own->second.offset == latest->offset) {
            holders.push_back(node);
        } else if (own != last.end() && !(own->second.is_tombstone && latest->is_tombstone)) {
            outdated.push_back(node);
        } else if (!latest->is_tombstone) {
            without.push_back(node);
        }
    }
    const auto blame = [&](const auto& nodes, const char* how, const auto& others) {
        const std::string reason = fmt::format("{} node {}", how, fmt::join(others, " and "));
        for (const NodeId node : nodes)
            into.insert({node, latest->offset, reason});
    };
    const char* const lacks = latest->is_tombstone
                                  ? "the tombstone of a key with a value is missing, unlike on"
                                  : "the latest record of a key is missing, unlike on";
    blame(outdated, lacks, holders);
    if (without.size() <= holders.size()) blame(without, lacks, holders);
    if (without.size() >= holders.size())
        blame(holders, "has a value for a key that is deleted or lost on", without);
}

}  // namespace

// Records that cannot be decoded are compared by the checksum of their batch alone.
BatchContent content_of(const protocol::BatchView& batch) {
    BatchContent content;
    if (batch.is_transactional()) content.transaction = batch.producer_id();
    if (batch.is_control()) {
        const auto facts = log::read_facts(batch.bytes());
        if (facts && facts->marker) content.marker = facts->marker->kind;
        return content;
    }
    const auto section = protocol::RecordSection::open(batch, storage::record_bytes_max);
    if (!section) return content;
    for (protocol::RecordIterator records = section->records(); records.next();)
        content.records.push_back(digest_of_record(batch, records.record()));
    return content;
}

bool do_common_records_agree(const BatchContent& one, const BatchContent& other) {
    const auto agrees = [&](const RecordDigest& record) {
        const auto same =
            std::ranges::lower_bound(other.records, record.offset, {}, &RecordDigest::offset);
        return same == other.records.end() || same->offset != record.offset ||
               same->content == record.content;
    };
    return one.transaction == other.transaction && one.marker == other.marker &&
           std::ranges::all_of(one.records, agrees);
}

void KeyComparison::see(Offset base, const std::map<NodeId, const BatchContent*>& copies) {
    std::map<Offset, Copy> records;
    ProducerId transaction = no_producer_id;
    for (const auto& [node, batch] : copies) {
        if (batch == nullptr) continue;
        if (batch->marker) return end_transaction(base, copies);
        transaction = batch->transaction;
        for (const RecordDigest& record : batch->records)
            records.try_emplace(record.offset, Copy{record, {}})
                .first->second.holders.push_back(node);
    }
    for (auto& [offset, copy] : records) {
        if (!copy.record.key && needs_keys_) continue;
        // Nothing replaces or deletes such a record.
        if (!copy.record.key)
            copy.record = {offset,
                           StableHash().add(static_cast<std::uint64_t>(offset.value())).value()};
        copy.is_everywhere = copy.holders.size() == copies.size();
        if (transaction == no_producer_id) {
            commit(copy);
        } else {
            transactions_[transaction].push_back(std::move(copy));
        }
    }
}

// A marker outlives the records of its transaction.
void KeyComparison::end_transaction(Offset base,
                                    const std::map<NodeId, const BatchContent*>& copies) {
    const auto has_marker = [](const auto& one) { return one.second && one.second->marker; };
    const auto& [witness, marker] = *std::ranges::find_if(copies, has_marker);
    const auto ended = transactions_.extract(marker->transaction);
    if (ended.empty()) return;
    std::set<NodeId> holders;
    for (const Copy& copy : ended.mapped()) {
        if (marker->marker == log::EndMarker::Kind::commit) commit(copy);
        holders.insert(copy.holders.begin(), copy.holders.end());
    }
    const std::string reason =
        fmt::format("the marker of a transaction is missing, unlike on node {}", witness);
    for (const auto& [node, batch] : copies) {
        if (batch == nullptr && holders.contains(node)) lost_markers_.insert({node, base, reason});
    }
}

// The records of a transaction count when it commits, so later ones can have come before.
void KeyComparison::commit(const Copy& copy) {
    const KeyHash key = *copy.record.key;
    const bool is_followed =
        watched_ ? watched_->contains(key) : !copy.is_everywhere || keys_.contains(key);
    if (!is_followed) return;
    LastRecords& last = keys_[key];
    for (const NodeId node : copy.holders) {
        RecordDigest& own = last.try_emplace(node, copy.record).first->second;
        if (own.offset < copy.record.offset) own = copy.record;
    }
    const auto is_copy = [&](const auto& one) { return one.second.offset == copy.record.offset; };
    if (!watched_ && copy.is_everywhere && std::ranges::all_of(last, is_copy)) keys_.erase(key);
}

void KeyComparison::see_later(const BatchContent& batch) {
    const auto forget = [this](const RecordDigest& record) {
        if (record.key) keys_.erase(*record.key);
        if (record.key && watched_) watched_->erase(*record.key);
    };
    std::ranges::for_each(batch.records, forget);
    if (!batch.marker) return;
    if (const auto ended = transactions_.extract(batch.transaction))
        std::ranges::for_each(ended.mapped(), forget, &Copy::record);
}

void KeyComparison::skip() {
    keys_.clear();
    transactions_.clear();
}

// Compaction never passes an open transaction. So if some replica lacks its records, that one has
// seen a marker that the others have missed.
void KeyComparison::finish() {
    for (const auto& [producer, copies] : std::exchange(transactions_, {})) {
        for (const Copy& copy : copies) {
            if (!copy.is_everywhere) commit(copy);
        }
    }
}

std::set<KeyHash> KeyComparison::open_keys() const {
    std::set<KeyHash> open;
    for (const auto& [key, last] : keys_)
        open.insert(open.end(), key);
    return open;
}

std::set<KeyDifference> KeyComparison::differences(const std::vector<NodeId>& replicas) const {
    std::set<KeyDifference> all = lost_markers_;
    for (const auto& [key, last] : keys_)
        judge_key(last, replicas, all);
    return all;
}

}  // namespace glasslog::cli
