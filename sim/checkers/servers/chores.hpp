#pragma once

// Lists the chores of one server. The rules that make a chore due are written here a second time,
// with the settings of the metadata, so that they can judge the schedules and the rules of core.

#include "core/metadata/configs/configs.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/servers/server_view.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim::servers {

// The server must be running.
void list_chores_of(const ServerView& server, std::vector<Chore>& into);

// Converts a setting in milliseconds, for which INT64_MAX means never.
Duration chore_delay(std::int64_t ms);

Chore server_chore(const ServerView& server,
                   const Property& property,
                   Duration within,
                   const std::string& what);

Chore done_chore(const Property& property, Duration within);

// A follower keeps its last record until a leader has compared it, as in the scenario
// `retention-without-a-leader`. Only the segment with that record may stay.
bool has_uncompared_record(const replication::State& state, Offset segment_end);

// An open replica that the metadata assigns to its broker.
struct KeptReplica {
    const ServerView& server;
    const ReplicaMirror& mirror;
    const broker::Config& config;
    metadata::ConfigLayers layers;
    metadata::TopicSettings settings;  // from `layers`, which the replica may have failed to apply
    std::vector<storage::SegmentSummary> segments;

    // It is empty after a jump of the clock that retention may ignore for an hour.
    std::optional<WallTime> now;

    const replication::State& state() const { return *mirror.replica().state(); }

    const storage::PartitionLog& log() const { return mirror.replica().log(); }

    template <typename T>
    config::Value<T> value_of(const settings::TopicSetting<T>& setting) const {
        return metadata::topic_value(layers, mirror.replica().name().topic, setting);
    }

    // A negative age stands for no limit.
    bool is_older(WallTime time, std::int64_t age_ms) const;

    // True if the oldest segment is committed, and exceeds one of these limits of retention.
    bool exceeds(std::int64_t retention_ms, std::int64_t retention_bytes) const;

    Chore chore(const Property& property, Duration within, const std::string& what) const;

    Chore done(const Property& property, Duration within) const;
};

// --- log_chores.cpp
void list_log_chores(const KeptReplica& kept, std::vector<Chore>& into);

// --- tier_chores.cpp
void list_tier_chores(const KeptReplica& kept, std::vector<Chore>& into);

// --- metadata_chores.cpp
void list_assignment_chores(const KeptReplica& kept, std::vector<Chore>& into);
void list_metadata_chores(const ServerView& server, std::vector<Chore>& into);

// --- expiry_chores.cpp
void list_coordinator_chores(const KeptReplica& kept, std::vector<Chore>& into);
void list_leaks(const ServerView& server, std::vector<Chore>& into);

}  // namespace glasslog::sim::servers
