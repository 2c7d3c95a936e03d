#include "sim/checkers/servers/replica_mirror.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace glasslog::sim::servers {
namespace {

// A coordinator can be judged only by its whole log, so its mirror may be larger.
constexpr std::size_t mirror_bytes_max = 512 << 10;
constexpr std::size_t internal_mirror_bytes_max = 4 << 20;
constexpr std::size_t mirrored_batch_bytes = 128;  // in addition to the batch itself

Stance stance_of(const replication::State& state, const metadata::TopicSettings& settings) {
    Offset isr_log_start = state.log_start;
    for (const replication::Follower& follower : state.followers) {
        if (follower.log_start < isr_log_start && std::ranges::count(state.isr, follower.node) > 0)
            isr_log_start = follower.log_start;
    }
    const std::int64_t isr_min =
        std::min<std::int64_t>(state.config.min_insync_replicas, std::ssize(state.replicas));
    return {.role = state.role,
            .epoch = state.leader_epoch,
            .epoch_start = state.epoch_start,
            .log_start = state.log_start,
            .isr_log_start = isr_log_start,
            .local_start = state.local_start,
            .copied_end = state.copied_end,
            .stable_end = state.stable_end,
            .high_watermark = state.high_watermark,
            .local_end = state.local_end,
            .copyable_end = replication::copyable_end(state),
            .log_end = state.log_end,
            .producer_count = state.producers.producers().size(),
            .batch_bytes_max =
                std::min<std::int64_t>(settings.message_bytes_max, settings.segment_bytes),
            .recompresses = settings.compression_type != "producer",
            .lacks_replicas = std::ssize(state.isr) < isr_min,
            .is_truncating = state.is_truncating};
}

// Compaction keeps these fields.
auto lasting_header(const protocol::BatchView& batch) {
    return std::tuple(batch.base_offset(),
                      batch.last_offset(),
                      batch.leader_epoch(),
                      batch.producer_id(),
                      batch.producer_epoch(),
                      batch.base_sequence(),
                      batch.is_transactional(),
                      batch.is_control());
}

}  // namespace

Offset Stance::readable_end(NodeId reader, protocol::IsolationLevel isolation) const {
    if (reader != no_node) return reader.value() >= 0 ? copyable_end : local_end;
    return isolation == protocol::IsolationLevel::read_committed ? stable_end : high_watermark;
}

ReplicaMirror::ReplicaMirror(const replication::Replica& replica, Ticks& ticks)
    : replica_(replica), ticks_(ticks), created_at_(ticks.next()) {}

void ReplicaMirror::load(std::span<const FileSegment> segments) {
    loaded_at_ = ticks_.next();
    batches_.clear();
    producers_.clear();
    memory_bytes_ = 0;
    const Offset log_end = replica_.state()->log_end;
    // An empty file can stand in for records that are only in the store.
    if (segments.size() > 1 && segments.front().batches.empty() && replica_.settings().is_tiered)
        segments = segments.subspan(1);
    end_ = known_from_ = segments.empty() ? log_end : segments.front().base;
    for (const FileSegment& segment : segments) {
        for (const FileBatch& batch : segment.batches)
            add(batch.bytes.view());
    }
    // The last segment can be empty, and begin after a gap.
    if (!segments.empty()) end_ = std::max(end_, segments.back().base);
}

const MirroredBatch& ReplicaMirror::add(ByteView bytes) {
    const log::BatchFacts facts = *log::read_facts(bytes);
    is_compacted_ = is_compacted_ || facts.base_offset > end_;
    end_ = facts.last_offset + 1;
    memory_bytes_ += facts.size_bytes + mirrored_batch_bytes;
    batches_.push_back({facts, Bytes::copy_of(bytes.first(facts.size_bytes)), ticks_.next()});
    if (facts.producer_id != no_producer_id) follow_producer(batches_.back());
    return batches_.back();
}

void ReplicaMirror::follow_producer(MirroredBatch& batch) {
    const log::BatchFacts& facts = batch.facts;
    if (facts.is_control && !facts.marker) return;
    if (const auto* const kept = replica_.state()->producers.find(facts.producer_id))
        last_appends_[facts.producer_id] = kept->last_append;
    MirroredProducer& producer = producers_[facts.producer_id];
    if (std::exchange(producer.epoch, facts.producer_epoch) != facts.producer_epoch)
        producer.window.clear();
    producer.last = facts.last_offset;
    producer.changed_at = batch.at;
    if (facts.marker) {
        const bool commits = facts.marker->kind == log::EndMarker::Kind::commit;
        producer.coordinator_epoch = facts.marker->coordinator_epoch;
        for (const Offset base : std::exchange(producer.open, {})) {
            const auto ended = batches_.begin() + (from(base) - batches_.cbegin());
            if (ended->facts.base_offset == base)
                ended->fate = commits ? Fate::committed : Fate::aborted;
        }
        return;
    }
    if (producer.window.size() == log::batch_window) producer.window.erase(producer.window.begin());
    producer.window.push_back(facts.last_offset);
    if (!facts.is_transactional) return;
    batch.fate = Fate::open;
    producer.open.push_back(facts.base_offset);
}

void ReplicaMirror::look() {
    is_compacted_ = is_compacted_ || replica_.settings().is_compacting;
    const Stance stance = stance_of(*replica_.state(), replica_.settings());
    if (stance != stances_.last()) stances_.set(ticks_.next(), stance, ticks_);
}

void ReplicaMirror::note_last_appends() {
    last_appends_.clear();
    for (const auto& [id, kept] : replica_.state()->producers.producers())
        last_appends_.emplace(id, kept.last_append);
}

std::map<ProducerId, WallTime> ReplicaMirror::take_forgotten_producers() {
    std::map<ProducerId, WallTime> forgotten = last_appends_;
    std::erase_if(forgotten, [this](const auto& entry) {
        return replica_.state()->producers.find(entry.first) != nullptr;
    });
    note_last_appends();
    return forgotten;
}

void ReplicaMirror::trim() {
    const std::size_t bytes_max = metadata::is_internal_topic(replica_.name().topic)
                                      ? internal_mirror_bytes_max
                                      : mirror_bytes_max;
    while (!batches_.empty()) {
        const log::BatchFacts& oldest = batches_.front().facts;
        if (oldest.last_offset >= stances_.last().log_start && memory_bytes_ <= bytes_max) return;
        const auto producer = producers_.find(oldest.producer_id);
        if (producer != producers_.end() && producer->second.last == oldest.last_offset)
            producers_.erase(producer);
        known_from_ = oldest.last_offset + 1;
        memory_bytes_ -= oldest.size_bytes + mirrored_batch_bytes;
        batches_.pop_front();
    }
}

std::string ReplicaMirror::name() const {
    return storage::partition_directory_name(replica_.name());
}

ReplicaMirror::Batches::const_iterator ReplicaMirror::from(Offset offset) const {
    return std::partition_point(batches_.begin(), batches_.end(), [offset](const auto& batch) {
        return batch.facts.last_offset < offset;
    });
}

const MirroredBatch* ReplicaMirror::at(Offset offset) const {
    const auto found = from(offset);
    return found != batches_.end() && found->facts.base_offset <= offset ? &*found : nullptr;
}

Offset ReplicaMirror::committed_since(Tick tick) const {
    const auto all = stances_.since(tick);
    if (all.empty()) return end_;
    for (std::size_t i = all.size(); i > 0; --i) {
        if (all[i - 1].value.leads()) return all[i - 1].value.high_watermark;
    }
    return no_offset;
}

EpochEnds ReplicaMirror::ends_of(LeaderEpoch epoch, const Stance& leader) const {
    if (epoch.value() < 0 || epoch > leader.epoch)
        return {no_leader_epoch, no_leader_epoch, no_offset, no_offset};
    if (epoch == leader.epoch) return {epoch, epoch, leader.copyable_end, leader.copyable_end};
    const auto later =
        std::partition_point(batches_.begin(), batches_.end(), [epoch](const auto& batch) {
            return batch.facts.leader_epoch <= epoch;
        });
    Offset end = leader.epoch_start;
    if (later != batches_.end()) end = std::min(end, later->facts.base_offset);
    end = std::max(end, leader.log_start);
    if (later == batches_.begin() || std::prev(later)->facts.last_offset < leader.log_start)
        return {LeaderEpoch(0), epoch, leader.log_start, end};
    // An epoch without batches can begin in a gap.
    const log::BatchFacts& last = std::prev(later)->facts;
    const bool has_gap = last.last_offset + 1 < end;
    return {last.leader_epoch, has_gap ? epoch : last.leader_epoch, last.last_offset + 1, end};
}

Complaint ReplicaMirror::judge_served(const protocol::BatchView& served) const {
    const Offset base = served.base_offset();
    if (base < known_from_) return std::nullopt;
    const MirroredBatch* const own = at(base);
    // A segment in the store can be from a replica that has compacted less.
    const bool is_remote = base < replica_.log().local_start();
    if (own == nullptr && is_remote && is_compacted_) return std::nullopt;
    if (own == nullptr) return fmt::format("the log has no batch at {}", base);
    const bool is_same = is_compacted_ || is_remote
                             ? lasting_header(served) == lasting_header(own->view())
                             : as_text(served.bytes()) == as_text(own->bytes.view());
    if (is_same) return std::nullopt;
    return fmt::format("the log has another batch at {}", base);
}

Complaint AbortedFilter::judge(const log::BatchFacts& served, Fate fate) {
    while (!listed_.empty() && listed_.begin()->first <= served.last_offset)
        aborting_.insert(listed_.extract(listed_.begin()).value().second);
    if (served.marker && served.marker->kind == log::EndMarker::Kind::abort)
        aborting_.erase(served.producer_id);
    const bool has_records = served.size_bytes > protocol::batch_header_size;
    if (!has_records || (fate != Fate::committed && fate != Fate::aborted)) return std::nullopt;
    if (aborting_.contains(served.producer_id) == (fate == Fate::aborted)) return std::nullopt;
    return fmt::format("the list of aborted transactions makes a consumer {} batch at {}",
                       fate == Fate::aborted ? "keep the aborted" : "drop the committed",
                       served.base_offset);
}

}  // namespace glasslog::sim::servers
