#pragma once

// TopicChanges: carries out the steps `recreate` and `grow` of a scenario, one after the other. It
// repeats each request until the step is complete.

#include "core/client/admin/admin.hpp"
#include "core/client/retries.hpp"
#include "core/runtime/gate.hpp"
#include "core/trace/log.hpp"
#include "sim/language/steps.hpp"
#include "sim/workloads/changes/change_queue.hpp"

#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

class TopicChanges {
public:
    TopicChanges(const runtime::Runtime& runtime, client::Admin& admin, Machines& machines)
        : runtime_(runtime), admin_(admin), retries_(admin.cluster()), machines_(machines) {}

    // Deletes the topic, and creates it again with the same replicas and the settings of `topic`.
    void recreate(const TopicSpec& topic);

    // `done` is called when the topic has at least this many partitions.
    void grow(const GrowStep& step, std::function<void()> done);

    std::size_t open_count() const { return open_.size(); }

    bool is_changing(const std::string& topic) const;

    // Describes the oldest open step, with its last error. There must be one.
    std::string oldest_text() const;

private:
    struct Open {
        std::string text;
        TopicSpec topic;
        std::function<void()> grown;  // empty for `recreate`
        std::string error = {};

        // These describe the topic that `recreate` deletes, once a broker has described it.
        std::optional<Uuid> id = {};
        Placement placement = {};
    };

    void push(Open step);
    void attempt();
    void add_partitions();
    void describe();
    void remove();
    void create();
    Placement next_placement() const;
    void retry(const client::ClientError& error);
    void end(trace::LogLevel level, const std::string& result);

    runtime::Runtime runtime_;
    client::Admin& admin_;
    client::Retries retries_;
    Machines& machines_;
    std::deque<Open> open_;
    std::set<Uuid> former_ids_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
