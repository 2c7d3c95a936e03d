#include "core/replication/tiered/remote_scan.hpp"

#include "core/base/check.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/storage/segment/batch_scan.hpp"
#include "core/trace/marks.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

using storage::SegmentFile;

namespace {

constexpr std::size_t usual_block_bytes = 1 << 20;
constexpr std::size_t blocks_ahead = 3;
constexpr std::size_t remote_read_bytes_max = 4 << 20;  // unless one batch is larger

// A fixed small size would need so many calls of the store that a large segment times out.
std::size_t block_bytes_for(const RemoteSegment& segment, const runtime::Runtime& runtime) {
    constexpr std::uint64_t forced_block_count = 6;
    const auto size = static_cast<std::uint64_t>(segment.size_bytes);
    if (size >= usual_block_bytes || !is_forced(runtime, runtime::RarePath::small_store_blocks))
        return usual_block_bytes;
    return static_cast<std::size_t>(size / forced_block_count + 1);
}

// Returns the last entry of an index whose leading number, a T, is at most `limit`, or nullptr
// without one.
template <typename T>
const std::uint8_t* last_entry(const Bytes& index, std::size_t entry_bytes, std::int64_t limit) {
    const std::uint8_t* found = nullptr;
    for (std::size_t low = 0, high = index.size() / entry_bytes; low < high;) {
        const std::size_t middle = low + (high - low) / 2;
        const std::uint8_t* const entry = index.data() + middle * entry_bytes;
        if (load_be<T>(entry) > limit) {
            high = middle;
        } else {
            found = entry;
            low = middle + 1;
        }
    }
    return found;
}

// Checks the fields that the CRC does not cover. previous_end is the end of the batch before. A
// damaged offset would make a consumer skip records, and a damaged epoch would look like a
// truncation.
bool belongs_to(const RemoteSegment& segment,
                const protocol::BatchView& batch,
                Offset previous_end) {
    const Offset base = batch.base_offset();
    if (base < previous_end || base > segment.last || batch.last_offset_delta() < 0 ||
        batch.last_offset_delta() > segment.last - base)
        return false;
    const auto later = std::ranges::upper_bound(segment.epochs,
                                                batch.last_offset(),
                                                {},
                                                &RemoteSegment::Epoch::start);
    return later == segment.epochs.begin() || std::prev(later)->epoch == batch.leader_epoch();
}

}  // namespace

RemoteScan::RemoteScan(ObjectCache& cache, ChainPtr chain, RemoteQuery query, TieringRule rule)
    : cache_(cache), chain_(std::move(chain)), query_(std::move(query)), rule_(rule) {}

void RemoteScan::start(runtime::IoDone<RemoteResult> done) {
    done_ = std::move(done);
    storage::ReadRequest& read = query_.read;
    span_ = aborted_span_ = chain_->span_from(read.from);
    CHECK(span_ < chain_->spans.size() && span().from <= read.from,
          "the read would skip a hole at {}",
          read.from);
    CHECK(!(query_.timestamp || query_.local_aborted) ||
              chain_->covered_from(read.from) >= query_.local_start,
          "the scan would miss an abort or a time");
    result_.read.next = read.from;
    if (query_.timestamp) {
        while (span().segment.max_timestamp < query_.timestamp->milliseconds() &&
               span_ + 1 < chain_->spans.size() && span().upto < read.upto)
            ++span_;
        return begin_span();
    }
    read.upto = std::min(read.upto, span().upto);
    read.max_bytes = std::min(read.max_bytes, remote_read_bytes_max);
    aborted_ = {read.from, read.upto};
    query_.local_aborted ? find_aborted() : begin_span();
}

void RemoteScan::get(const RemoteSpan& span,
                     SegmentFile file,
                     runtime::ByteRange range,
                     Step then) {
    CHECK(span.segment.state == RemoteState::copied || rule_ == TieringRule::counts_started,
          "the segment at {} is incomplete",
          span.segment.base);
    object_ = object_key(span.segment.id, span.segment.base, storage::suffix(file));
    cache_.get({object_, range}, gate_.wrap([this, then](const Expected<Bytes, IoError>& bytes) {
        if (bytes) return (this->*then)(*bytes);
        std::exchange(done_, {})(Unexpected{bytes.error()});
    }));
}

// ---------------------------------------------------------------------------- aborted transactions

// A transaction is listed in the segment of its marker, which can be any later one. If only the
// index of the segment that is read counted, a transaction that is aborted after a roll would pass
// for committed. The property `no-aborted-read` checks it.
void RemoteScan::find_aborted() {
    const std::vector<RemoteSpan>& spans = chain_->spans;
    for (; aborted_span_ < spans.size(); ++aborted_span_) {
        const RemoteSpan& later = spans[aborted_span_];
        if (later.from >= query_.local_start) break;
        // This planted mistake misses an abort whose marker is in a later segment.
        if (rule_ == TieringRule::one_txn_index && aborted_span_ > span_) return begin_span();
        if (!later.segment.has_no_txn_index)
            return get(later, SegmentFile::txn_index, whole_object, &RemoteScan::add_aborted);
    }
    aborted_.add(*query_.local_aborted);
    begin_span();
}

void RemoteScan::add_aborted(const Bytes& index) {
    const RemoteSpan& later = chain_->spans[aborted_span_++];
    auto entries = log::decode_transaction_index(index.view(), later.segment.base);
    if (!entries) return fail(entries.error().text());
    // A marker outside the span is reported by another segment, or belongs to another history. An
    // abort from a history that an unclean election has replaced would hide the committed records
    // that have taken its offsets.
    const Offset upto = std::min(later.upto, query_.local_start);
    std::erase_if(*entries, [&](const log::AbortedTransaction& one) {
        return one.last_offset < later.from || one.last_offset >= upto;
    });
    aborted_.add(*entries) ? find_aborted() : begin_span();
}

// ----------------------------------------------------------------------------------------- batches

void RemoteScan::begin_span() {
    sought_ = std::max(query_.read.from, span().from);
    scanned_end_ = span().segment.base;
    block_bytes_ = block_bytes_for(span().segment, cache_.runtime());
    if (query_.timestamp)
        return get(span(), SegmentFile::time_index, whole_object, &RemoteScan::seek_time);
    query_.read.upto = aborted_.upto;
    get(span(), SegmentFile::offset_index, whole_object, &RemoteScan::seek_offset);
}

void RemoteScan::seek_time(const Bytes& index) {
    const auto* const entry = last_entry<std::int64_t>(index,
                                                       storage::time_index_entry_bytes,
                                                       query_.timestamp->milliseconds() - 1);
    if (entry != nullptr)
        sought_ = std::max(sought_, span().segment.base + load_be<std::int32_t>(entry + 8));
    get(span(), SegmentFile::offset_index, whole_object, &RemoteScan::seek_offset);
}

void RemoteScan::seek_offset(const Bytes& index) {
    const auto* const entry = last_entry<std::int32_t>(index,
                                                       storage::offset_index_entry_bytes,
                                                       sought_ - span().segment.base);
    position_ = entry == nullptr ? 0 : load_be<std::uint32_t>(entry + 4);
    is_at_index_entry_ = position_ > 0;
    if (is_at_index_entry_ && std::cmp_greater_equal(position_, span().segment.size_bytes))
        return fail("a position is beyond the end of the segment");
    read_block();
}

void RemoteScan::read_block() {
    const auto size = static_cast<std::uint64_t>(span().segment.size_bytes);
    if (position_ >= size)
        return partial_.empty() ? end_span() : fail("the last batch is incomplete");
    const std::uint64_t begin = position_ - position_ % block_bytes_;
    if (!partial_.empty()) trace::mark(cache_.runtime().trace, trace::Mark::next_block_of_copy);
    get(span(), SegmentFile::log, {begin, block_bytes_}, &RemoteScan::parse);
    for (std::uint64_t ahead = 1; ahead <= blocks_ahead && begin + ahead * block_bytes_ < size;
         ++ahead)
        cache_.prefetch({object_, {begin + ahead * block_bytes_, block_bytes_}});
}

void RemoteScan::parse(const Bytes& block) {
    const auto skipped = static_cast<std::size_t>(position_ % block_bytes_);
    if (block.size() <= skipped) return fail("it is shorter than its metadata says");
    partial_.append(block.slice(skipped, block.size() - skipped));
    position_ += block.size() - skipped;
    if (partial_.size() < partial_bytes_needed_) return read_block();
    const Bytes bytes = std::exchange(partial_, {}).flatten();
    std::size_t at = 0;
    auto batch = protocol::BatchView::read(bytes.view());
    for (; batch; batch = protocol::BatchView::read(bytes.view().subspan(at))) {
        if (!batch->is_crc_right()) return fail("a batch has a wrong CRC");
        if (!belongs_to(span().segment, *batch, scanned_end_))
            return fail("a batch has a wrong offset or epoch");
        scanned_end_ = batch->next_offset();
        // An index has no checksum. If it pointed too far, the records in between would be skipped.
        if (std::exchange(is_at_index_entry_, false) && batch->base_offset() > sought_)
            return fail("its index is wrong");
        if (batch->base_offset() >= std::min(query_.read.upto, span().upto)) return end_span();
        if (batch->last_offset() >= sought_ && !visit(*batch)) return finish();
        at += batch->size();
    }
    if (batch.error() != protocol::BatchFault::incomplete)
        return fail("a batch has a wrong header");
    partial_ = bytes.slice(at, bytes.size() - at);
    const bool has_length = partial_.size() >= protocol::batch_length_end;
    partial_bytes_needed_ = has_length ? load_be<std::uint32_t>(bytes.data() + at + 8) : 0;
    if (partial_bytes_needed_ > storage::record_bytes_max) return fail("a batch is too large");
    read_block();
}

// Returns false if the scan is complete.
bool RemoteScan::visit(const protocol::BatchView& batch) {
    const storage::ReadRequest& read = query_.read;
    if (query_.timestamp) {
        if (batch.max_timestamp() >= query_.timestamp->milliseconds())
            result_.found = storage::find_record(batch.bytes(), sought_, *query_.timestamp);
        return !result_.found;
    }
    const bool is_first = batches_.empty();
    const bool fits =
        batches_.size() + batch.size() <= read.max_bytes || (is_first && read.min_one_batch);
    if (!fits || batch.next_offset() > read.upto) return false;
    if (is_first) {
        result_.read.first = batch.base_offset();
        batches_.reserve(
            std::min(read.max_bytes, static_cast<std::size_t>(span().segment.size_bytes)));
    }
    result_.read.next = batch.next_offset();
    batches_.insert(batches_.end(), batch.bytes().begin(), batch.bytes().end());
    return true;
}

// A read ends with its segment, as in Kafka. A search continues in the next one that may match.
void RemoteScan::end_span() {
    if (!query_.timestamp) {
        if (batches_.empty()) result_.read.next = query_.read.upto;
        return finish();
    }
    partial_bytes_needed_ = 0;
    while (++span_ < chain_->spans.size() && span().from < query_.read.upto) {
        if (span().segment.max_timestamp >= query_.timestamp->milliseconds()) return begin_span();
    }
    finish();
}

void RemoteScan::finish() {
    if (batches_.size() < batches_.capacity() / 2) batches_.shrink_to_fit();
    result_.read.batches = Bytes::from(std::move(batches_));
    result_.aborted = std::move(aborted_.found);
    std::exchange(done_, {})(std::move(result_));
}

void RemoteScan::fail(std::string_view why) {
    cache_.evict(object_);
    std::exchange(done_,
                  {})(Unexpected{IoError{.code = IoCode::damaged,
                                         .subject = object_,
                                         .detail = fmt::format("the object is damaged: {}", why)}});
}

}  // namespace glasslog::replication
