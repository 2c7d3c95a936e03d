#pragma once

// The features that a generated scenario can combine, and how a run shows that it has really used
// one. Bugs hide where two features meet, so a campaign counts the pairs that have met.

#include "core/trace/event.hpp"
#include "sim/run/run.hpp"

#include <array>
#include <cstdint>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::sim::fuzz {

// Each has a row in feature.cpp, in this order.
enum class Feature : std::uint8_t {
    replication,
    transactions,
    compaction,
    retention,
    tiers,
    classic_groups,
    consumer_groups,
    streams_groups,
    share_groups,
    reassignment,
    directories,
    security,
    voters,
    upgrades,
    combined_nodes,
    snapshots,
    zookeeper_mode,
    zookeeper_clients,
    topic_changes,
    broker_changes,
    setting_changes,
    deleted_records,
    quotas,
    old_clients,
    rare_paths,
    storms,
    damage,
    durable_acks,
    quiet,
};

using Features = std::set<Feature>;

// What must keep the metadata of a cluster that has the feature.
enum class Coordination : std::uint8_t { any, kraft, zookeeper };

struct FeatureKind {
    Feature feature;
    std::string_view name;
    std::string_view about;    // what a run must have done, so that the feature counts
    std::size_t percent = 20;  // the usual chance that a scenario has it
    Coordination needs = Coordination::any;
    std::string_view since = {};                  // the oldest release that has it; empty: all
    std::array<std::string_view, 4> events = {};  // event words after which a fault hurts it most
};

std::span<const FeatureKind> feature_kinds();
const FeatureKind& kind_of(Feature feature);

// Returns null for an unknown name.
const FeatureKind* find_feature(std::string_view name);

bool can_meet(Feature one, Feature other);

// The first is below the second.
using FeaturePair = std::pair<Feature, Feature>;

// Returns the pairs among these features that can meet.
std::vector<FeaturePair> pairs_among(const Features& features);

Features all_features();

// Returns the features that the run has used, whatever its scenario has asked for.
Features features_in(const Scenario& scenario,
                     const RunReport& report,
                     std::span<const trace::Event> events);

std::vector<std::string> feature_names();

}  // namespace glasslog::sim::fuzz
