#include "core/coordinator/transaction/machine/coordinator.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/coordinator/transaction/machine/step.hpp"
#include "core/log/elapsed.hpp"
#include "core/log/producer_state.hpp"
#include "core/metadata/image/features.hpp"

#include <algorithm>

namespace glasslog::coordinator::transaction {
namespace {

// A timer whose record the log has refused fires again after this time. Meanwhile, the timers of
// other ids can fire.
constexpr Duration timer_retry = Duration::seconds(1);

// Returns the instant at which `period` has passed. `since` is from the log, and possibly from the
// clock of another node. If that clock was ahead, the wait is still at most one period.
Instant deadline(WallTime since, Duration period, const Context& context) {
    const std::int64_t passed_ms = context.wall.milliseconds() - since.milliseconds();
    return context.now +
           (period -
            Duration::milliseconds(std::clamp<std::int64_t>(passed_ms, 0, period.milliseconds())));
}

Response describe(const Step& step) {
    if (step.id.empty()) return WireError::invalid_request;
    if (step.entry == nullptr) return WireError::transactional_id_not_found;
    Transaction described = step.entry->stored;
    if (step.entry->unmarked) described.partitions = *step.entry->unmarked;
    return described;
}

Listing list(const State& state, WallTime wall) {
    Listing listing;
    for (const auto& [id, entry] : state.entries) {
        const Transaction& stored = entry.stored;
        const std::int64_t age_ms = wall.milliseconds() - stored.started.milliseconds();
        listing.push_back({id, stored.producer.id, stored.phase, age_ms});
    }
    return listing;
}

auto oldest_idle_from(const State& state, const std::string& tenant) {
    return state.idle.lower_bound({tenant, WallTime::from_milliseconds(INT64_MIN), ""});
}

// The ids that Kafka has written name no tenant, and may belong to many light ones. If they use
// most, this returns the heaviest tenant beyond its share that has an idle id, or "".
std::string tenant_to_shrink(const State& state, std::int64_t limit) {
    std::string chosen(state.memory.heaviest());
    if (!chosen.empty()) return chosen;
    std::int64_t most = 0;
    for (auto at = state.idle.begin(); at != state.idle.end();) {
        const std::string& tenant = std::get<0>(*at);
        const TenantUse use = state.memory.use_of(tenant);
        if (!tenant.empty() && !use.may_grow(limit) && use.own > most) {
            chosen = tenant;
            most = use.own;
        }
        at = oldest_idle_from(state, tenant + '\0');
    }
    return chosen;
}

// The oldest idle id of the tenant that uses most memory, or nullptr. No other tenant loses an id:
// its producer, if it still runs, would fail as after transactional.id.expiration.ms. Nor is a
// recent one evicted, or the retry of an EndTxn would fail although its transaction has committed.
// An id without a transaction has nothing to retry, and goes once its tenant has thousands of newer
// ones.
const std::string* id_to_evict(const State& state, std::int64_t limit, WallTime now) {
    const std::string tenant = tenant_to_shrink(state, limit);
    if (tenant.empty()) return nullptr;
    const auto oldest = oldest_idle_from(state, tenant);
    if (oldest == state.idle.end() || std::get<0>(*oldest) != tenant) return nullptr;
    constexpr std::int64_t flood_bytes = 1 << 20;
    const std::string& id = std::get<2>(*oldest);
    if (state.entries.at(id).stored.phase == Phase::empty &&
        state.memory.use_of(tenant).own >= flood_bytes)
        return &id;
    const std::int64_t idle_ms = log::elapsed_ms(std::get<WallTime>(*oldest), now);
    return idle_ms < log::retry_time_max.milliseconds() ? nullptr : &id;
}

}  // namespace

// The id counts four times, because the two indexes of the timers and that of idle ids hold it too.
std::int64_t bytes_of(const std::string& id, const Transaction& stored) {
    std::int64_t bytes = 500 + 4 * std::ssize(id);
    for (const auto& [topic, indexes] : stored.partitions)
        bytes += 100 + std::ssize(topic) + 40 * std::ssize(indexes);
    return bytes;
}

std::int16_t feature_level(const metadata::Image& image) {
    return metadata::finalized_level(image, metadata::transaction_version);
}

// A loaded decision is treated like a new one: it waits for the commit, and then all its markers
// are sent. The log does not say which of them the previous coordinator had written before it
// failed. A second marker finds nothing to end, because the next transaction begins only after the
// completion. A missing one leaves the transaction open in that partition, and blocks its
// read_committed consumers forever. The property `no-hanging-transaction` checks it.
void Coordinator::load(const Record& record, Offset position, const Context& context) {
    apply(record, position, context);
    if (options_.rules.resumption == Resumption::send_markers) return;
    // The rest is a planted mistake.
    if (!is_prepared(record.value->phase)) return;
    state_.uncommitted.pop_back();
    state_.entries.at(record.id).unmarked.emplace();
    state_.timers.set(record.id, context.now);
}

Outcome Coordinator::handle(const Request& request, const Context& context) const {
    const auto found = state_.entries.find(request.id);
    const Entry* const entry = found == state_.entries.end() ? nullptr : &found->second;
    const std::string& tenant = request.tenant.empty() && entry ? entry->tenant : request.tenant;
    const bool is_full = state_.memory.total() >= options_.memory_bytes_max;
    const Step step{options_,
                    context,
                    request.id,
                    entry,
                    request.unused_id,
                    state_.memory.use_of(tenant),
                    is_full && !entry &&
                        id_to_evict(state_, options_.memory_bytes_max, context.wall) != nullptr};
    Outcome outcome =
        std::visit(overloaded{[&](const Describe&) { return Outcome{describe(step)}; },
                              [&](const List&) { return Outcome{list(state_, context.wall)}; },
                              [&](const auto& body) { return decide(step, body); }},
                   request.body);
    if (outcome.record) outcome.record->tenant = tenant;
    return outcome;
}

std::optional<Record> Coordinator::on_timer(const Context& context) {
    if (state_.evict_at <= context.now) {
        const std::string* const victim =
            id_to_evict(state_, options_.memory_bytes_max, context.wall);
        state_.evict_at = victim ? context.now + timer_retry : Instant::never();
        if (victim)
            return Record{*victim, {}, {}, Cause::evicted, state_.entries.at(*victim).tenant};
        state_.owed_bytes = 0;
    }
    const std::optional<std::string> id = state_.timers.take_due(context.now);
    if (!id) return std::nullopt;
    state_.timers.set(*id, context.now + timer_retry);
    const Entry& entry = state_.entries.at(*id);
    Record record = decide_on_timer({options_, context, *id, &entry});
    // Compaction keeps only the last record of an id, so the coordinator's own records name
    // the tenant, too.
    record.tenant = entry.tenant;
    return record;
}

// Only as much is evicted as new ids take. Open transactions can keep the memory above the limit,
// and would otherwise cost all idle ids.
void Coordinator::settle_eviction(const Record& record, Instant now) {
    const auto entry = state_.entries.find(record.id);
    if (record.cause == Cause::evicted) {
        state_.owed_bytes -= std::min(state_.owed_bytes, bytes_of(record.id, entry->second.stored));
    } else if (record.value && entry == state_.entries.end() &&
               state_.memory.total() >= options_.memory_bytes_max) {
        state_.owed_bytes += bytes_of(record.id, *record.value);
    }
    state_.evict_at = state_.owed_bytes > 0 ? now : Instant::never();
}

void Coordinator::store(const Record& record) {
    std::string tenant = record.tenant;
    if (const auto before = state_.entries.extract(record.id)) {
        const Entry& former = before.mapped();
        state_.memory.add(former.tenant, -bytes_of(record.id, former.stored));
        state_.idle.erase({former.tenant, former.stored.updated, record.id});
        if (tenant.empty()) tenant = former.tenant;
    }
    if (!record.value) return;
    const Transaction& stored = *record.value;
    state_.memory.add(tenant, bytes_of(record.id, stored));
    if (!is_open(stored.phase)) state_.idle.emplace(tenant, stored.updated, record.id);
    state_.entries.emplace(record.id, Entry{stored, record.replaced, {}, std::move(tenant)});
}

void Coordinator::replay(const Record& record, Offset position, const Context& context) {
    settle_eviction(record, context.now);
    apply(record, position, context);
}

void Coordinator::apply(const Record& record, Offset position, const Context& context) {
    const auto before = state_.entries.find(record.id);
    const bool was_ongoing =
        before != state_.entries.end() && before->second.stored.phase == Phase::ongoing;
    store(record);
    if (!record.value) return state_.timers.cancel(record.id);
    const Transaction& stored = *record.value;
    if (is_prepared(stored.phase)) {
        // The timer of a prepared transaction completes it. If the timeout still ran, it would do
        // so before the markers are written. completion() asserts it.
        state_.timers.cancel(record.id);
        // on_committed() relies on this order.
        CHECK(state_.uncommitted.empty() || state_.uncommitted.back().first <= position);
        state_.uncommitted.emplace_back(position, record.id);
    } else if (stored.phase != Phase::ongoing) {
        state_.timers.set(record.id, deadline(stored.updated, options_.id_expiration, context));
    } else if (!was_ongoing) {
        // This also runs for a loaded transaction. Its producer may have died, and then only the
        // timeout can end it. The invariant `EveryStateEnds` checks it.
        const Duration timeout = Duration::milliseconds(stored.timeout_ms);
        state_.timers.set(record.id, deadline(stored.started, timeout, context));
    }
}

// Suppose that markers were sent as soon as prepare_commit is appended. Partition A gets its commit
// marker, the coordinator crashes, and the record is lost. The next coordinator finds the
// transaction ongoing, aborts it at its timeout, and partition B gets an abort marker. Once the
// record is committed, every later coordinator loads the same decision. The property
// `decision-durable` checks it.
std::vector<Markers> Coordinator::on_committed(Offset end, Instant now) {
    // `after_append` is that planted mistake.
    if (options_.rules.marker_start == MarkerStart::after_append) end = Offset(INT64_MAX);
    std::vector<Markers> due;
    while (!state_.uncommitted.empty() && state_.uncommitted.front().first < end) {
        const std::string id = std::move(state_.uncommitted.front().second);
        state_.uncommitted.pop_front();
        Entry& entry = state_.entries.at(id);
        const Transaction& stored = entry.stored;
        CHECK(is_prepared(stored.phase));
        entry.unmarked = stored.partitions;
        if (stored.partitions.empty()) {
            state_.timers.set(id, now);
            continue;
        }
        const bool commits = stored.phase == Phase::prepare_commit;
        due.push_back({id, stored.producer, commits, stored.client_version, stored.partitions});
    }
    return due;
}

// The completion erases the list of partitions from the log. If it were written after the first
// marker and the coordinator then crashed, its successor would never send the other markers. The
// transaction would stay open in those partitions forever. completion() asserts it.
void Coordinator::on_marked(const std::string& id, const Partitions& partitions, Instant now) {
    const auto entry = state_.entries.find(id);
    // `first_marker` is that planted mistake.
    const bool is_hasty = options_.rules.completion == Completion::first_marker;
    if (entry == state_.entries.end() || !entry->second.unmarked) {
        CHECK(is_hasty, "a transaction is complete only after all its markers");
        return;
    }
    Partitions& unmarked = *entry->second.unmarked;
    for (const auto& [topic, indexes] : partitions) {
        auto& left = unmarked[topic];
        for (const PartitionIndex index : indexes)
            left.erase(index);
        if (left.empty()) unmarked.erase(topic);
    }
    if (unmarked.empty() || is_hasty) state_.timers.set(id, now);
}

}  // namespace glasslog::coordinator::transaction
