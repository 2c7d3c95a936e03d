#include "sim/language/drawing.hpp"

#include "core/base/random.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

namespace glasslog::sim {
namespace {

const auto& drawn_element(const auto& list, const Draw& draw) {
    return list[below(draw(), std::size(list))];
}

// Each order of magnitude is equally likely, and so is each sign.
std::int64_t drawn_magnitude(NumberRange range, const Draw& draw) {
    if (range.low < 0) {
        return draw() % 2 == 0 ? -drawn_magnitude({1, -range.low}, draw)
                               : drawn_magnitude({0, range.high}, draw);
    }
    const auto width = [](std::int64_t n) {
        return std::int64_t(std::bit_width(std::uint64_t(n)));
    };
    const std::int64_t limit = std::int64_t{1}
                               << between(draw(), width(range.low), width(range.high));
    return between(draw(), std::max(range.low, limit / 2), std::min(range.high, limit - 1));
}

Duration drawn_milliseconds(NumberRange range, const Draw& draw) {
    return Duration::milliseconds(drawn_magnitude(range, draw));
}

std::vector<const LoadSpec*> loads_in_group(const Scenario& setup, const std::string& group) {
    std::vector<const LoadSpec*> members;
    for (const LoadSpec& load : setup.loads) {
        if (group_of_load(load) == group) members.push_back(&load);
    }
    return members;
}

// A broker mutes a client until its average is within the quota. That takes minutes if one batch is
// far above the quota, and lifting the quota does not end it.
std::int64_t drawn_quota(const std::string& key, const Scenario& setup, const Draw& draw) {
    if (!key.ends_with("byte_rate")) return drawn_magnitude({5, 100}, draw);
    std::int64_t low = 4'000;
    for (const LoadSpec& load : setup.loads) {
        if (const auto* const producer = std::get_if<ProduceLoad>(&load.work))
            low = std::max({low, producer->size_bytes, load.tuning.size_bytes_max});
        low = std::max(low, load.tuning.batch_bytes / 4);
    }
    return drawn_magnitude({low, 16 * low}, draw);
}

const metadata::SupportedFeature& supported_feature(const std::string& name) {
    return *std::ranges::find(metadata::supported_feature_table,
                              name,
                              &metadata::SupportedFeature::name);
}

// Makes arguments that were drawn one by one fit each other.
void match_admin_arguments(AdminStep& step, const Scenario& setup, const Draw& draw) {
    const AdminOperation operation = step.kind->operation;
    if (step.kind->preparation == AdminPreparation::stop_members && !step.topic.empty())
        step.topic = drawn_element(loads_in_group(setup, step.subject), draw)->topic;
    if (operation == AdminOperation::feature) {
        const metadata::FeatureRange levels = supported_feature(step.subject).levels;
        step.number = between(draw(), levels.first, levels.last);
    }
    if (operation != AdminOperation::quota) return;
    if (step.subject == all_addresses_word) step.word = address_quota_key;
    if (step.word == address_quota_key) step.subject = all_addresses_word;
    step.number = drawn_quota(step.word, setup, draw);
}

std::optional<AdminStep> drawn_admin_step(const AdminKind& kind,
                                          const Scenario& setup,
                                          const Draw& draw) {
    using Type = AdminParameter::Type;
    AdminStep step{&kind};
    for (const AdminParameter& parameter : kind.parameters) {
        const bool may_be_left_out = parameter.is_optional && !kind.is_hindrance;
        if (parameter.type == Type::absent || (may_be_left_out && draw() % 4 == 0)) break;
        if (parameter.type == Type::number) {
            step.number = drawn_magnitude(parameter.drawn, draw);
        } else if (parameter.type == Type::position && draw() % 2 == 0) {
            step.number = between(draw(), protocol::earliest_timestamp, protocol::latest_timestamp);
        } else if (parameter.type == Type::position || parameter.type == Type::time) {
            step.time = drawn_milliseconds(parameter.drawn, draw);
        } else {
            const std::vector<std::string> words = admin_words(parameter.type, setup);
            if (words.empty()) return std::nullopt;
            set_admin_word(parameter.type, drawn_element(words, draw), step);
        }
    }
    match_admin_arguments(step, setup, draw);
    return step;
}

std::vector<Branch> drawn_preparation(const AdminStep& step,
                                      const Scenario& setup,
                                      const Draw& draw) {
    std::vector<Branch> steps;
    if (step.kind->preparation == AdminPreparation::stop_members) {
        const Duration absence = drawn_milliseconds({1'000, 6'000}, draw);
        for (const LoadSpec* const member : loads_in_group(setup, step.subject)) {
            steps.push_back({Duration(),
                             FaultStep{.kind = &kind_of(FaultOperation::stop),
                                       .nodes = {member->client},
                                       .lasting = absence}});
        }
    }
    if (step.kind->preparation == AdminPreparation::reassign) {
        std::vector<std::string> brokers = setup.brokers;
        for (std::size_t left = brokers.size(); left > 1; --left)
            std::swap(brokers[left - 1], brokers[below(draw(), left)]);
        brokers.resize(static_cast<std::size_t>(find_topic(setup, step.topic)->replicas));
        const std::string partition = fmt::format("{}-{}", step.topic, *step.partition);
        steps.push_back({Duration(), ReassignStep{partition, std::move(brokers), {}}});
    }
    return steps;
}

AdminStep drawn_undoing(AdminStep step, const Scenario& setup, const Draw& draw) {
    step.kind = &kind_of(*step.kind->undone_by);
    step.number.reset();
    step.time.reset();
    if (step.kind->operation == AdminOperation::feature)
        step.number = metadata::default_level(supported_feature(step.subject));
    if (step.kind->operation == AdminOperation::move_replica)
        step.word = drawn_element(admin_words(AdminParameter::Type::directory, setup), draw);
    return step;
}

}  // namespace

std::vector<Branch> draw_admin_episode(const AdminKind& kind,
                                       const Scenario& setup,
                                       const Draw& draw) {
    const std::optional<AdminStep> step = drawn_admin_step(kind, setup, draw);
    if (!step || setup_conflict(setup, *step)) return {};
    std::vector<Branch> episode;
    // Without its preparation, a step shows that the brokers refuse it.
    if (draw() % 5 != 0) episode = drawn_preparation(*step, setup, draw);
    const Duration time = episode.empty() ? Duration() : drawn_milliseconds({1, 900}, draw);
    episode.push_back({time, *step});
    if (!kind.undone_by || draw() % 3 == 0) return episode;
    const Duration later = time + drawn_milliseconds({1, 5'000}, draw);
    episode.push_back({later, drawn_undoing(*step, setup, draw)});
    return episode;
}

void draw_tuning(const TuningOption& option, LoadSpec& load, const Draw& draw) {
    if (!fits(option, load)) return;
    if (option.word != nullptr)
        option.word->set(load.tuning, drawn_element(option.word->choices, draw));
    if (option.count != nullptr) load.tuning.*option.count = drawn_magnitude(option.drawn, draw);
    if (option.time != nullptr) load.tuning.*option.time = drawn_milliseconds(option.drawn, draw);
}

}  // namespace glasslog::sim
