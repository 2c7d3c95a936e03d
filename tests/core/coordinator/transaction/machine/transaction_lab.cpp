#include "tests/core/coordinator/transaction/machine/transaction_lab.hpp"

#include "core/coordinator/transaction/machine/log_format.hpp"

#include <algorithm>

namespace glasslog::coordinator::transaction {
namespace {

Offset offset_of(std::size_t index) {
    return Offset(static_cast<std::int64_t>(index));
}

}  // namespace

Partitions orders(std::initializer_list<std::int32_t> indexes) {
    Partitions partitions;
    for (const std::int32_t index : indexes)
        partitions["orders"].emplace(index);
    return partitions;
}

TransactionLab::TransactionLab(const Options& options, std::int16_t feature_level)
    : options_(options), coordinator_(options) {
    const metadata::Topic topic{"orders", Uuid{1, 1}, std::vector<metadata::PartitionState>(3)};
    image_.topics = image_.topics.with("orders", std::make_shared<const metadata::Topic>(topic));
    if (feature_level > 0) image_.features["transaction.version"] = feature_level;
}

void TransactionLab::preload(const std::string& id, const Transaction& stored) {
    const Record record{id, stored};
    log_.push_back({record, encode_batch(record, 2, context().wall)});
    committed_count_ = log_.size();
    fail_over(0);
}

Response TransactionLab::ask(Request request) {
    Outcome outcome = coordinator_.handle(request, context());
    if (std::holds_alternative<NeedsProducerId>(outcome.response)) {
        request.unused_id = ++last_id_;
        outcome = coordinator_.handle(request, context());
    }
    if (!outcome.record) return outcome.response;
    if (refuses_appends) return WireError::coordinator_not_available;
    std::optional<Producer> fenced;
    const auto* init = std::get_if<InitProducer>(&request.body);
    if (const Logged* last = last_of(request.id); init && last && last->record.value) {
        const Producer before = last->record.value->producer;
        if (init->current.value_or(before) == before) fenced = before;
    }
    if (const auto* add = std::get_if<AddPartitions>(&request.body))
        check_not_fenced(add->producer);
    // After a timeout, a producer's abort returns its next epoch. A new id needs a record for that.
    const Transaction& next = *outcome.record->value;
    const bool only_renews = next.next_id != no_producer_id && next.partitions.empty();
    if (const auto* end = std::get_if<EndTransaction>(&request.body); end && !only_renews)
        check_not_fenced(end->producer);
    append(*outcome.record, fenced);
    return outcome.response;
}

void TransactionLab::pass(Duration time) {
    now_ = now_ + time;
    while (const std::optional<Record> record = coordinator_.on_timer(context())) {
        if (refuses_appends) continue;
        const Transaction before = *last_of(record->id)->record.value;
        const bool is_timeout = before.phase == Phase::ongoing;
        const Duration age = context().wall - before.started;
        if (is_timeout && age.milliseconds() < before.timeout_ms) report("NoEarlyTimeout");
        append(*record, is_timeout ? std::optional(before.producer) : std::nullopt);
    }
}

void TransactionLab::commit() {
    committed_count_ = log_.size();
    take_markers();
}

void TransactionLab::mark(std::size_t nth) {
    if (due_.empty()) return;
    const auto place = due_.begin() + static_cast<std::ptrdiff_t>(nth % due_.size());
    const Markers one = *place;
    due_.erase(place);
    Logged& decision = *last_of(one.id);
    const std::optional<Transaction>& decided = decision.record.value;
    const Phase phase = one.commits ? Phase::prepare_commit : Phase::prepare_abort;
    if (!decided || decided->phase != phase || decided->producer != one.producer)
        return report("MarkerMatchesDecision");
    decision.marked["orders"].insert(*one.partitions.at("orders").begin());
    coordinator_.on_marked(one.id, one.partitions, now_);
    report(check_invariants(state()));
    report(check_producer_ids(state()));
}

void TransactionLab::settle() {
    commit();
    while (!due_.empty())
        mark(0);
    pass(Duration());
    commit();
}

void TransactionLab::fail_over(std::size_t kept) {
    for (; log_.size() > committed_count_ + kept; log_.pop_back()) {
        if (!log_.back().marked.empty()) report("DecisionDurable");
    }
    Transactions loaded;
    for (const Logged& one : log_) {
        if (!apply_batch(*protocol::BatchView::read(one.batch.view()), loaded))
            report("LogReadable");
    }
    due_.clear();
    coordinator_ = Coordinator(options_);
    for (const auto& [id, stored] : loaded)
        coordinator_.load({id, stored}, offset_of(log_.size() - 1), context());
    take_markers();
}

Context TransactionLab::context() const {
    return {now_, WallTime::from_milliseconds(1'000'000) + (now_ - Instant()), image_};
}

TransactionLab::Logged* TransactionLab::last_of(const std::string& id) {
    const auto found = std::find_if(log_.rbegin(), log_.rend(), [&](const Logged& one) {
        return one.record.id == id;
    });
    return found == log_.rend() ? nullptr : &*found;
}

void TransactionLab::append(const Record& record, std::optional<Producer> fenced) {
    if (const Logged* last = last_of(record.id); last && last->record.value) {
        const Transaction& decided = *last->record.value;
        if (is_prepared(decided.phase) && last->marked != decided.partitions)
            report("AllOrNothing");
    }
    const State before = state();
    coordinator_.replay(record, offset_of(log_.size()), context());
    log_.push_back({record, encode_batch(record, feature_level(image_), context().wall), fenced});
    report(check_step(before, state()));
    take_markers();
}

void TransactionLab::check_not_fenced(Producer producer) {
    if (std::ranges::count(log_, std::optional(producer), &Logged::fenced) > 0)
        report("ZombieFenced");
}

void TransactionLab::take_markers() {
    for (const Markers& markers : coordinator_.on_committed(offset_of(committed_count_), now_)) {
        for (const PartitionIndex index : markers.partitions.at("orders")) {
            due_.push_back(markers);
            due_.back().partitions = orders({index.value()});
        }
    }
    report(check_invariants(state()));
    report(check_producer_ids(state()));
}

void TransactionLab::report(std::optional<std::string_view> violation) {
    if (violation && violation_.empty()) violation_ = *violation;
}

}  // namespace glasslog::coordinator::transaction
