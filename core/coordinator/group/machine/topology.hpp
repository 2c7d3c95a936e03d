#pragma once

// The topology of a streams group: subtopologies that read source topics and repartition topics,
// write repartition topics, and keep their state in changelog topics. Source: KIP-1071.

#include "core/coordinator/group/machine/stored_group.hpp"
#include "core/metadata/image/image.hpp"

#include <set>

namespace glasslog::coordinator {

inline constexpr std::int64_t task_count_max = 100'000;
inline constexpr std::size_t subtopology_id_bytes_max = 255;

// The numbers are those in responses to StreamsGroupHeartbeat.
enum class StreamsStatus : std::int8_t {
    missing_source_topics = 1,
    incorrectly_partitioned_topics = 2,
    missing_internal_topics = 3,
    shutdown_application = 4,
    assignment_delayed = 5,
    missing_client_tags = 6,
};

// A topology with the numbers of partitions that its topics have or need.
struct ResolvedTopology {
    struct Problem {
        StreamsStatus status;
        std::string detail;
    };

    std::optional<Problem> problem;                      // then the group has no tasks
    std::map<std::string, std::int32_t> task_counts;     // by subtopology; empty without sources
    std::map<std::string, std::int32_t> internal_sizes;  // for repartition and changelog topics
    std::vector<protocol::StreamsTopic> missing;         // internal topics, with their partitions
};

// Returns why a topology is invalid whatever topics exist, or nullopt if it is valid.
std::optional<std::string> topology_complaint(const Topology& topology);

ResolvedTopology resolve(const Topology& topology, const metadata::Image& image);

// The topics that a subtopology reads: its sources, then its repartition topics.
std::vector<std::string> inputs_of(const Topology::Subtopology& subtopology);

// Returns the inputs and the changelog topics of all subtopologies.
std::set<std::string> topology_topics(const Topology& topology);

}  // namespace glasslog::coordinator
