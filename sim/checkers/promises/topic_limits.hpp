#pragma once

// TopicLimits: the settings of a topic that weaken a promise, as one replica may be applying them.

#include "core/base/time.hpp"
#include "core/metadata/configs/configs.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace glasslog::sim {

// INT64_MAX stands for no limit. The initial values promise the most.
struct TopicLimits {
    std::int64_t retention_ms = INT64_MAX;  // only with cleanup.policy=delete, as the next one
    std::int64_t retention_bytes = INT64_MAX;
    std::int64_t delete_retention_ms = INT64_MAX;
    std::int64_t flush_messages = 1;
    bool is_compacting = false;
    bool is_tiered = false;
    bool allows_unclean_election = false;

    // Takes each value of `other` that promises less.
    void loosen(const TopicLimits& other);

    friend bool operator==(const TopicLimits&, const TopicLimits&) = default;
};

TopicLimits limits_of(const metadata::ConfigLayers& layers, std::string_view topic);

// A reactor gets new settings some time after its node, and a pause or a busy reactor can make that
// time arbitrarily long. So former settings count until the replica has been seen working twice
// with a second in between.
class ReplicaLimits {
public:
    void change(const TopicLimits& limits);
    void see_work(Instant now);

    // The settings that promise the least, among those that the replica may still apply.
    const TopicLimits& loosest() const { return loosest_; }

private:
    TopicLimits present_;
    TopicLimits loosest_;
    std::optional<Instant> working_since_;
};

}  // namespace glasslog::sim
