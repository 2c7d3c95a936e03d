#include "core/replication/partition/producer_admission.hpp"

#include "core/log/elapsed.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::replication {
namespace {

constexpr Duration recount_interval = Duration::seconds(1);

// The batches that a producer has in flight together arrive within this time.
constexpr Duration in_flight_time_max = Duration::seconds(30);

}  // namespace

bool LedProducers::has_written(const log::ProducerState::Producer& producer, WallTime now) const {
    if (!producer.is_active(now) || producer.batch_count == 0) return false;
    return producer.batches().back().last_offset >= epoch_start ||
           log::elapsed_ms(producer.last_timestamp, now) < log::retry_time_max.milliseconds();
}

std::int64_t LedProducers::count_writers(WallTime now) const {
    return std::ranges::count_if(table.producers(),
                                 [&](const auto& one) { return has_written(one.second, now); });
}

bool ProducerAdmission::admit(LedProducers producers,
                              const log::BatchFacts& facts,
                              const std::string& tenant,
                              Instant now) {
    const std::int64_t active_max = producers.active_max();
    const WallTime wall = facts.appended_at;
    if (std::ssize(producers.table.producers()) < active_max / 2) {
        if (active_count_ > 0) *this = {};
        return true;
    }
    const auto* const known = producers.table.find(facts.producer_id);
    const bool is_arrival = facts.producer_id != no_producer_id &&
                            (known == nullptr || !producers.has_written(*known, wall));
    if (now >= next_count_at_ + (is_arrival ? Duration() : log::retry_time_max))
        recount(producers, wall, now);
    if (!is_arrival) return true;
    if (known == nullptr && would_overtake(facts, now)) return false;

    const bool is_active = known != nullptr && known->is_active(wall);
    const bool is_crowded = (is_active ? writer_count_ : active_count_) >= active_max;
    if (is_crowded && !take_share(facts.producer_id, tenant, active_max)) {
        if (known == nullptr) remember(facts, now, active_max);
        return false;
    }
    ++writer_count_;
    if (!is_active) ++active_count_;
    return true;
}

bool ProducerAdmission::take_share(ProducerId producer,
                                   const std::string& tenant,
                                   std::int64_t active_max) {
    const std::int64_t place_count = 2 * active_max - active_max / 4 - 1;
    const std::int64_t taken = std::max(writer_count_, active_max + admitted_.total());
    if (admitted_.use_of(tenant).own >= (place_count - taken) / 4) return false;
    if (tenants_.try_emplace(producer, tenant).second) admitted_.add(tenant, 1);
    return true;
}

// Suppose that a producer's first batch was refused, and its second one finds room. The first could
// then never be stored, because it would be out of order.
bool ProducerAdmission::would_overtake(const log::BatchFacts& facts, Instant now) const {
    const auto found = refusals_.find(facts.producer_id);
    return found != refusals_.end() && found->second.epoch == facts.producer_epoch &&
           found->second.sequence < facts.base_sequence &&
           now - found->second.at < in_flight_time_max;
}

void ProducerAdmission::remember(const log::BatchFacts& refused,
                                 Instant now,
                                 std::int64_t count_max) {
    const Refusal refusal{refused.producer_epoch, refused.base_sequence, now};
    if (!refusals_.insert_or_assign(refused.producer_id, refusal).second) return;
    if (std::ssize(refusal_order_) < count_max)
        return refusal_order_.push_back(refused.producer_id);
    refusals_.erase(std::exchange(refusal_order_[oldest_refusal_], refused.producer_id));
    oldest_refusal_ = (oldest_refusal_ + 1) % refusal_order_.size();
}

void ProducerAdmission::recount(LedProducers producers, WallTime wall, Instant now) {
    next_count_at_ = now + recount_interval;
    writer_count_ = producers.count_writers(wall);
    active_count_ = std::ranges::count_if(producers.table.producers(), [&](const auto& one) {
        return one.second.is_active(wall);
    });
    std::erase_if(tenants_, [&](const auto& one) {
        const auto* const producer = producers.table.find(one.first);
        const bool has_left = producer == nullptr || !producer->is_active(wall);
        if (has_left) admitted_.add(one.second, -1);
        return has_left;
    });
}

}  // namespace glasslog::replication
