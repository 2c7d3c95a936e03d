#pragma once

// GuestEnding: the part of Settling that ends the guests. A checker may judge only when the
// applications have had every chance to finish their work, so they end in this order:
//
// 1. Applications that are down start again.
// 2. Those that only write get 20 seconds, and then SIGTERM.
// 3. Those that read get SIGTERM when they have caught up and are quiet.
// 4. The `last` guests run, one after the other.
// 5. The services get SIGTERM.
//
// An application with a `drain` time gets SIGTERM after just that time, unless it has ended.
//
// No guest is dismissed while it keeps failing and starting again, because that would hide a
// program that never works. It either recovers, or is reported for its crash loop.

#include "sim/checkers/checkers.hpp"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace glasslog::sim {

class GuestEnding {
public:
    struct Context {
        ScenarioCluster& cluster;
        const ConditionEvaluator& conditions;
        const PromiseModel& model;
        Reporter report;

        // Runs the world until the condition holds. Returns false if it gives up first.
        std::function<bool(const std::function<bool()>&, Duration limit)> wait;

        // Says why Kafka allows that readers never catch up; empty if it does not.
        std::function<std::string()> obstacle;
    };

    explicit GuestEnding(Context context);

    // Steps 1 to 3.
    void drain_applications();

    // Steps 4 and 5.
    void run_checkers();

private:
    // How far the readers are on their way to `ends_`.
    struct Progress {
        std::int64_t sum = 0;          // grows with each fetch and commit before the ends
        bool is_all_committed = true;  // so the applications have confirmed their work
        Instant active_at;
        std::optional<Evidence> lag;  // a group has not even fetched everything
    };

    // Works like Context::wait, and meanwhile reports and dismisses the guests in a crash loop.
    bool wait(const std::function<bool()>& is_done, Duration limit);
    void wait_for_recoveries();
    void end_crash_loop(const std::string& name);

    void drain_readers();
    Progress progress() const;
    void add_group(const std::string& reader, const std::string& group, Progress& progress) const;
    std::vector<std::string> undismissed(bool are_readers) const;
    bool are_down(const std::vector<std::string>& names) const;
    void dismiss(const std::vector<std::string>& names);

    Context context_;
    World& world_;
    const GuestHistory& history_;
    const Promises& promises_;
    std::map<TopicPartition, Offset> ends_;  // when the writers had ended
};

}  // namespace glasslog::sim
