// Draws routines: an operator does the same to one partition again and again, often before the
// cluster has finished the last round. A race that one step loses once in fifty tries then shows.

#include "core/config/settings/topics.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/fuzz/stages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

class RoutineDrawer {
public:
    RoutineDrawer(const Plan& plan, Dice& dice, const Scenario& setup, const TopicSpec& topic)
        : plan_(plan), dice_(dice), setup_(setup), topic_(topic) {
        index_ = dice.percent(70) ? 0 : std::int32_t(dice.between(0, topic.partitions - 1));
        replicas_ = dice.some(setup.brokers, std::size_t(topic.replicas));
        gap_ = dice.magnitude(plan.patience / 32, plan.patience / 3);
    }

    std::vector<Branch> draw() {
        const std::vector<Round> rounds = dice_.some(fitting_rounds(), 1 + dice_.below(2));
        if (rounds.empty()) return {};
        for (std::int64_t left = dice_.between(4, 12); left > 0; --left) {
            (this->*dice_.pick(rounds))();
            time_ = time_ + dice_.between(gap_ / 4, gap_ * 3 / 2);
            if (time_ >= plan_.routine_time_max()) break;
        }
        if (dice_.percent(30)) shorten_segments();
        if (dice_.percent(25)) rest_producers();
        return std::move(steps_);
    }

private:
    using Round = void (RoutineDrawer::*)();

    std::vector<Round> fitting_rounds() const {
        std::vector<Round> rounds;
        if (replicas_.size() > 1) rounds.push_back(&RoutineDrawer::pass_leadership);
        if (plan_.has(Feature::reassignment)) rounds.insert(rounds.end(), 2, &RoutineDrawer::move);
        if (plan_.has(Feature::deleted_records))
            rounds.insert(rounds.end(), 2, &RoutineDrawer::trim);
        if (plan_.has(Feature::topic_changes)) rounds.push_back(&RoutineDrawer::recreate);
        return rounds;
    }

    // A new order of the same replicas copies nothing, so many leader epochs get no record.
    void pass_leadership() {
        std::ranges::rotate(replicas_, replicas_.begin() + 1);
        reassign(replicas_);
        add(time_ + gap_ / 4, request(AdminOperation::elect_preferred));
    }

    // A replica often returns to a broker that is still deleting it.
    void move() {
        const std::int64_t count = topic_.replicas + dice_.pick({-1, -1, 0, 0, 1});
        reassign(dice_.some(setup_.brokers, std::size_t(std::max<std::int64_t>(count, 1))));
        const Duration delay = dice_.between(Duration(), gap_ / 4);
        if (dice_.percent(25)) add(time_ + delay, request(AdminOperation::cancel_reassignment));
    }

    // Without a number, the log becomes empty. With one, it may start inside a batch.
    void trim() {
        AdminStep step = request(AdminOperation::delete_records);
        if (dice_.percent(60)) step.number = -dice_.magnitude(1, 8);
        add(time_, std::move(step));
    }

    void recreate() { add(time_, RecreateStep{topic_.name}); }

    // Nearly every batch then has its own segment, so that a truncation crosses several.
    void shorten_segments() {
        const std::string age = std::to_string(dice_.magnitude(1, plan_.gap.milliseconds()));
        add(Duration(), SetTopicStep{topic_.name, {{settings::segment_ms.key, age}}});
    }

    // No record then covers what a round has left at the end of the log.
    void rest_producers() {
        const Duration end = std::min(time_, plan_.routine_time_max());
        for (const LoadSpec& load : setup_.loads) {
            const auto* const producer = std::get_if<ProduceLoad>(&load.work);
            if (producer == nullptr || !producer->is_automatic() || load.topic != topic_.name)
                continue;
            add(Duration(), SetLoadStep{load.client, {{"rate", "0/s"}}});
            add(end, SetLoadStep{load.client, {{"every", duration_text(producer->gap())}}});
        }
    }

    void reassign(std::vector<std::string> brokers) {
        add(time_, ReassignStep{fmt::format("{}-{}", topic_.name, index_), std::move(brokers), {}});
    }

    AdminStep request(AdminOperation operation) const {
        return {.kind = &sim::kind_of(operation), .topic = topic_.name, .partition = index_};
    }

    void add(Duration time, Step step) { steps_.push_back({time, std::move(step)}); }

    const Plan& plan_;
    Dice& dice_;
    const Scenario& setup_;
    const TopicSpec& topic_;
    std::int32_t index_ = 0;
    std::vector<std::string> replicas_;
    Duration gap_;   // about the time between two rounds
    Duration time_;  // when the present round begins
    std::vector<Branch> steps_;
};

}  // namespace

std::vector<Branch> draw_routine(const Plan& plan,
                                 Dice& dice,
                                 const Scenario& setup,
                                 const TopicSpec& topic) {
    return RoutineDrawer(plan, dice, setup, topic).draw();
}

}  // namespace glasslog::sim::fuzz
