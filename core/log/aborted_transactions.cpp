#include "core/log/aborted_transactions.hpp"

#include <algorithm>

namespace glasslog::log {
namespace {

constexpr std::int16_t index_version = 0;
constexpr std::size_t entry_bytes = 34;

}  // namespace

Bytes encode_transaction_index(std::span<const AbortedTransaction> entries) {
    std::vector<std::uint8_t> out;
    out.reserve(entries.size() * entry_bytes);
    for (const AbortedTransaction& entry : entries) {
        append_be<std::int16_t>(out, index_version);
        append_be<std::int64_t>(out, entry.producer_id.value());
        append_be<std::int64_t>(out, entry.first_offset.value());
        append_be<std::int64_t>(out, entry.last_offset.value());
        append_be<std::int64_t>(out, entry.last_stable_offset.value());
    }
    return Bytes::from(std::move(out));
}

Expected<AbortedTransactions, DecodeError> decode_transaction_index(ByteView bytes, Offset base) {
    if (bytes.size() % entry_bytes != 0)
        return Unexpected{DecodeError{"transaction index: an entry is incomplete", bytes.size()}};
    AbortedTransactions entries;
    entries.reserve(bytes.size() / entry_bytes);
    for (std::size_t at = 0; at < bytes.size(); at += entry_bytes) {
        const std::uint8_t* const data = bytes.data() + at;
        if (load_be<std::int16_t>(data) != index_version)
            return Unexpected{DecodeError{"transaction index: the version is not 0", at}};
        const AbortedTransaction entry{ProducerId(load_be<std::int64_t>(data + 2)),
                                       Offset(load_be<std::int64_t>(data + 10)),
                                       Offset(load_be<std::int64_t>(data + 18)),
                                       Offset(load_be<std::int64_t>(data + 26))};
        const bool is_in_order = entries.empty() ? entry.last_offset >= base
                                                 : entry.last_offset > entries.back().last_offset;
        const bool is_valid =
            entry.producer_id >= ProducerId(0) && entry.first_offset >= Offset(0) &&
            entry.first_offset <= entry.last_offset && entry.last_stable_offset >= Offset(0);
        if (!is_in_order || !is_valid)
            return Unexpected{DecodeError{"transaction index: invalid offsets", at}};
        entries.push_back(entry);
    }
    return entries;
}

// Entries are sorted by their markers, and a transaction that began inside the range can be aborted
// far beyond it. If the search stopped at the first marker after the range, a consumer would take
// the records of such a transaction for committed. It stops at an entry whose last stable offset
// has reached `upto`: all transactions that began below that offset had ended by then. The property
// `no-aborted-read` checks it.
bool AbortedSearch::add(std::span<const AbortedTransaction> entries) {
    auto entry = std::ranges::lower_bound(entries, from, {}, &AbortedTransaction::last_offset);
    for (; entry != entries.end(); ++entry) {
        if (entry->first_offset < upto) found.push_back(*entry);
        const Offset complete = entry->last_stable_offset;
        // A list that was merely cut off would let aborted records pass for committed. So the range
        // shrinks to where the list is complete, and the caller returns no records beyond it. The
        // test `ShortensARangeWithTooManyTransactions` checks it.
        if (found.size() >= count_max && complete > found.front().last_offset)
            upto = std::min(upto, complete);
        if (complete >= upto) return false;
    }
    return true;
}

}  // namespace glasslog::log
