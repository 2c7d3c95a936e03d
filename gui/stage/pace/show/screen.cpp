#include "gui/stage/pace/show/screen.hpp"

#include "core/base/overloaded.hpp"
#include "gui/stage/pace/show/model_builder.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t listed_moments_max = 200;

// The sentence of a moment stays long enough to be read, unless the next one replaces it.
constexpr Duration moment_sentence_length = Duration::milliseconds(2'500);

// A tile whose producer becomes known later than this would jump.
constexpr Duration late_sender_max = Duration::milliseconds(120);

// A node stops before it is removed, which the timeline does not list.
bool is_replaced_by(const Moment& last, const Moment& next) {
    return next.kind == MomentKind::removed && last.kind == MomentKind::switched_off &&
           last.node == next.node && last.time == next.time;
}

}  // namespace

Screen::Screen(Cast cast, Timing timing, const StageDetails& details)
    : annotators_(annotators_of(details)) {
    model_.cast = std::move(cast);
    facts_.timing = timing;
}

void Screen::introduce(const std::string& client, const ClientPlan& plan) {
    pace::introduce(facts_, client, plan);
    is_stale_ = is_stale_ || facts_.node_named(client) != nullptr;
}

void Screen::show(const Cue& cue, ScreenTime now) {
    const auto happen = [this](const Happening& happening) {
        FoldedKinds::visit(happening.kind, [&](const auto& k) {
            if (fold(facts_, happening.origin, k)) is_stale_ = true;
        });
        model_.time = std::max(model_.time, happening.origin.time);
    };
    const auto review = [this](const LossReview& losses) {
        review_losses(facts_, losses.time);
        is_stale_ = true;
    };
    std::visit(overloaded{happen,
                          review,
                          [this](const Observation& observation) { observe(observation); },
                          [this](const Launch& launch) { show_launch(launch.flight); },
                          [this](const Lingering& lingering) { show_lingering(lingering); },
                          [this](const LagMark& mark) { show_lag(mark); },
                          [&](const Moment& moment) { show_moment(moment, now); },
                          [this](const LessonStop&) { show_stop(); }},
               cue);
}

bool Screen::observes(trace::EventKind kind) const {
    return KindSet<kinds::DetailChanged, kinds::FaultInjected, kinds::Said>::contains(kind) ||
           std::ranges::any_of(annotators_, [kind](const auto& one) { return one->takes(kind); });
}

void Screen::observe(const Observation& observation) {
    observation.kind.match(
        [&](const kinds::Said&) { model_.time = std::max(model_.time, observation.origin.time); });
    observation.kind.match([this](const kinds::FaultInjected& k) {
        if (k.sort != trace::FaultSort::disk_replaced) return;
        for (const std::string& name : k.targets.items()) {
            if (NodeFacts* const node = facts_.node_named(name)) node->node.has_new_disk = true;
        }
        is_stale_ = true;
    });
    observation.kind.match([this](const kinds::DetailChanged& k) {
        const std::optional<StageDetail> detail = k.detail.value();
        if (!detail) return;
        model_.details.erase(*detail);
        if (k.is_drawn) model_.details.insert(*detail);
        is_stale_ = true;
    });
    for (const std::unique_ptr<Annotator>& annotator : annotators_) {
        if (!annotator->takes(observation.number)) continue;
        if (annotator->see(facts_, observation.origin, observation.kind)) is_stale_ = true;
    }
}

void Screen::annotate() {
    model_.annotations = {};
    model_.coordination.reset();
    for (const std::unique_ptr<Annotator>& annotator : annotators_)
        annotator->annotate(facts_, model_);
}

// The news of a stop stays until the next tile flies, or the next moment comes.
void Screen::show_stop() {
    model_.previous_stop = std::exchange(last_stop_, model_.time);
    model_.moment.reset();
    is_stale_ = true;
}

void Screen::show_moment(Moment moment, ScreenTime now) {
    model_.previous_stop = last_stop_;
    if (!moments_.empty() && is_replaced_by(moments_.back(), moment)) moments_.pop_back();
    if (moments_.size() == listed_moments_max) moments_.erase(moments_.begin());
    moments_.push_back(moment);
    model_.moment = std::move(moment);
    moment_end_ = now + moment_sentence_length;
    is_stale_ = true;
}

void Screen::end_moment() {
    is_stale_ = is_stale_ || model_.moment;
    model_.moment.reset();
}

void Screen::show_launch(const Flight& flight) {
    if (flight.kind != FlightKind::produce && flight.kind != FlightKind::replicate) return;
    model_.previous_stop = last_stop_;
    PartitionFacts* const partition = facts_.edit(flight.record.partition);
    if (partition != nullptr && flight.kind == FlightKind::produce)
        send_off(facts_, *partition, {flight.record.offset, flight.record.epoch});
    is_stale_ = true;
}

void Screen::show_lingering(const Lingering& lingering) {
    NodeFacts* const node = facts_.node(lingering.producer);
    if (node == nullptr) return;
    const auto offer = node->producer.offers.find(lingering.number);
    if (offer == node->producer.offers.end() || offer->second.has_left) return;
    offer->second.is_queued = true;
    is_stale_ = true;
}

void Screen::show_lag(const LagMark& mark) {
    const auto partition = facts_.partitions.find(mark.partition);
    if (partition == facts_.partitions.end()) return;
    partition->second.lag_end = std::max(partition->second.lag_end, mark.end);
    is_stale_ = true;
}

// The content and the producer of a tile can become known after its flight was planned.
void Screen::complete(Launch& launch, ScreenTime now) const {
    Flight& flight = launch.flight;
    if (flight.content.is_known || flight.record.partition.topic.empty()) return;
    const PartitionFacts* const partition = facts_.partition(flight.record.partition);
    if (partition == nullptr) return;
    const RecordFacts* const record = partition->find({flight.record.offset, flight.record.epoch});
    if (record == nullptr) return;
    flight.content = record->content;
    const bool is_fresh = flight.progress == 0 || now - launch.start <= late_sender_max;
    if (flight.kind == FlightKind::produce && is_fresh && facts_.is_visible(record->producer))
        flight.from = record->producer;
}

bool Screen::refresh(std::vector<Launch>& airborne, ScreenTime now) {
    if (now >= moment_end_) end_moment();
    if (!is_stale_ && airborne.empty() && model_.flights.empty()) return false;
    model_.flights.clear();
    model_.flights.reserve(airborne.size());
    for (Launch& launch : airborne) {
        complete(launch, now);
        const Duration length = std::max(launch.landing - launch.start, Duration::nanoseconds(1));
        launch.flight.progress =
            double((now - launch.start).nanoseconds()) / double(length.nanoseconds());
        model_.flights.push_back(launch.flight);
    }
    if (std::exchange(is_stale_, false)) {
        rebuild_model(model_, facts_, revisions_);
        annotate();
    }
    return true;
}

}  // namespace glasslog::gui::pace
