#include "core/coordinator/group/machine/topology.hpp"

#include "core/base/expected.hpp"
#include "core/metadata/controller/topic_name.hpp"

#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using Subtopology = Topology::Subtopology;
using Sizes = std::map<std::string, std::int32_t>;
using Resolved = Expected<void, ResolvedTopology::Problem>;

constexpr std::size_t subtopology_count_max = 1000;
constexpr std::size_t topology_topics_max = 10'000;

Unexpected<ResolvedTopology::Problem> wrongly_partitioned(std::string detail) {
    return Unexpected{ResolvedTopology::Problem{StreamsStatus::incorrectly_partitioned_topics,
                                                std::move(detail)}};
}

bool has_valid_indexes(const Subtopology& subtopology) {
    const auto are_below = [](const std::vector<std::int16_t>& indexes, std::ptrdiff_t count) {
        return std::ranges::all_of(indexes, [&](std::int16_t i) { return i >= 0 && i < count; });
    };
    return std::ranges::all_of(subtopology.copartition_groups, [&](const auto& group) {
        return are_below(group.source_topics, std::ssize(subtopology.source_topics)) &&
               are_below(group.repartition_source_topics,
                         std::ssize(subtopology.repartition_source_topics));
    });
}

std::optional<std::string> subtopology_complaint(const Subtopology& one,
                                                 const std::set<std::string>& written) {
    const std::string& id = one.subtopology_id;
    const std::vector<std::string> inputs = inputs_of(one);
    if (std::set(inputs.begin(), inputs.end()).size() < inputs.size())
        return fmt::format("Subtopology {:.100} reads a topic twice.", id);
    if (inputs.empty()) return fmt::format("Subtopology {:.100} has no source topic.", id);
    if (!has_valid_indexes(one))
        return fmt::format("A copartition group of subtopology {:.100} has an invalid index.", id);
    for (const auto& topic : one.repartition_source_topics) {
        if (topic.partitions < 0)
            return fmt::format("The topic {} has a negative number of partitions.", topic.name);
        if (topic.partitions == 0 && !written.contains(topic.name))
            return fmt::format("No subtopology writes to the repartition topic {}.", topic.name);
    }
    for (const auto& topic : one.state_changelog_topics) {
        if (topic.partitions != 0)
            return fmt::format("The changelog topic {} must not have a number of partitions.",
                               topic.name);
    }
    return std::nullopt;
}

// Returns 0 while no input of the subtopology has a size.
std::int32_t largest_input(const Subtopology& subtopology, const Sizes& sizes) {
    std::int32_t largest = 0;
    for (const std::string& name : inputs_of(subtopology))
        largest = std::max(largest, sizes.at(name));
    return largest;
}

class TopologyResolver {
public:
    TopologyResolver(const Topology& topology, const metadata::Image& image)
        : topology_(topology), image_(image) {}

    Resolved resolve(ResolvedTopology& result) {
        TRY(find_sources());
        propagate();
        for (const Subtopology& subtopology : topology_.subtopologies) {
            for (const auto& group : subtopology.copartition_groups)
                TRY(copartition(subtopology, group));
        }
        TRY(count_tasks(result));
        return find_internal_topics(result);
    }

private:
    Resolved find_sources() {
        std::set<std::string> missing;
        for (const Subtopology& subtopology : topology_.subtopologies) {
            for (const auto& topic : subtopology.repartition_source_topics) {
                sizes_[topic.name] = topic.partitions;
                if (topic.partitions == 0) flexible_.insert(topic.name);
            }
        }
        for (const Subtopology& subtopology : topology_.subtopologies) {
            for (const std::string& name : subtopology.source_topics) {
                const metadata::Topic* const topic = image_.find_topic(name);
                if (topic == nullptr) missing.insert(name);
                sizes_[name] =
                    topic == nullptr ? 0 : static_cast<std::int32_t>(topic->partitions.size());
                flexible_.erase(name);
            }
        }
        if (missing.empty()) return {};
        return Unexpected{
            ResolvedTopology::Problem{StreamsStatus::missing_source_topics,
                                      fmt::format("Source topics {:.1000} are missing.",
                                                  fmt::format("{}", fmt::join(missing, ", ")))}};
    }

    // A flexible topic gets the size of the largest input of its writers. Larger sizes spread
    // first, so each subtopology is visited once.
    void propagate() {
        std::map<std::string, std::vector<const Subtopology*>> readers;
        std::set<std::pair<std::int32_t, std::string>> waiting;
        for (const Subtopology& subtopology : topology_.subtopologies) {
            for (const std::string& name : inputs_of(subtopology)) {
                readers[name].push_back(&subtopology);
                waiting.emplace(sizes_.at(name), name);
            }
        }
        std::set<std::string_view> visited;
        while (!waiting.empty()) {
            const auto [size, name] = waiting.extract(std::prev(waiting.end())).value();
            for (const Subtopology* reader : readers.at(name)) {
                if (visited.insert(reader->subtopology_id).second)
                    grow_sinks(*reader, size, waiting);
            }
        }
    }

    void grow_sinks(const Subtopology& writer,
                    std::int32_t size,
                    std::set<std::pair<std::int32_t, std::string>>& waiting) {
        for (const std::string& sink : writer.repartition_sink_topics) {
            if (!flexible_.contains(sink) || sizes_.at(sink) >= size) continue;
            sizes_[sink] = size;
            waiting.emplace(size, sink);
        }
    }

    Resolved copartition(const Subtopology& subtopology, const Topology::CopartitionGroup& group) {
        std::set<std::string> names;
        for (const std::int16_t i : group.source_topics)
            names.insert(subtopology.source_topics[static_cast<std::size_t>(i)]);
        for (const std::int16_t i : group.repartition_source_topics)
            names.insert(subtopology.repartition_source_topics[static_cast<std::size_t>(i)].name);
        const std::string* fixed = nullptr;
        std::int32_t largest = 0;
        for (const std::string& name : names) {
            largest = std::max(largest, sizes_.at(name));
            if (flexible_.contains(name)) continue;
            // A task joins the partitions with one index. If the topics differed in size, equal
            // keys would go to different tasks, and their matches would be lost.
            if (fixed != nullptr && sizes_.at(*fixed) != sizes_.at(name)) {
                return wrongly_partitioned(
                    fmt::format("The topics {} and {} must have the same number of partitions, but "
                                "have {} and {}.",
                                *fixed,
                                name,
                                sizes_.at(*fixed),
                                sizes_.at(name)));
            }
            fixed = &name;
        }
        const std::int32_t size = fixed == nullptr ? largest : sizes_.at(*fixed);
        for (const std::string& name : names)
            sizes_[name] = size;
        return {};
    }

    Resolved count_tasks(ResolvedTopology& result) const {
        std::int64_t total = 0;
        for (const Subtopology& subtopology : topology_.subtopologies) {
            const std::int32_t count = largest_input(subtopology, sizes_);
            total += count;
            if (count == 0)
                return wrongly_partitioned(
                    "Some repartition topics have no source topic before them.");
            if (total > task_count_max)
                return wrongly_partitioned(
                    fmt::format("The topology has more than {} tasks.", task_count_max));
            result.task_counts[subtopology.subtopology_id] = count;
            for (const auto& topic : subtopology.repartition_source_topics)
                result.internal_sizes[topic.name] = sizes_.at(topic.name);
            for (const auto& topic : subtopology.state_changelog_topics)
                result.internal_sizes[topic.name] =
                    std::max(result.internal_sizes[topic.name], count);
        }
        return {};
    }

    Resolved find_internal_topics(ResolvedTopology& result) const {
        std::map<std::string, const Topology::Topic*> internal;
        for (const Subtopology& subtopology : topology_.subtopologies) {
            for (const auto& topic : subtopology.repartition_source_topics)
                internal[topic.name] = &topic;
            for (const auto& topic : subtopology.state_changelog_topics)
                internal[topic.name] = &topic;
        }
        std::vector<protocol::StreamsTopic> missing;
        for (const auto& [name, wanted] : internal) {
            // An existing topic must have exactly this size. After a source has grown, a new task
            // would have no partition for its changelog, and keys would move away from the tasks
            // that have their state.
            const std::int32_t size = result.internal_sizes.at(name);
            const metadata::Topic* const topic = image_.find_topic(name);
            if (topic == nullptr) {
                missing.push_back({name, size, wanted->replication_factor, wanted->topic_configs});
            } else if (std::ssize(topic->partitions) != size) {
                return wrongly_partitioned(fmt::format(
                    "The topic {} has {} partitions, but needs {}; reset the application.",
                    name,
                    topic->partitions.size(),
                    size));
            }
        }
        if (missing.empty()) return {};
        result.missing = std::move(missing);
        return Unexpected{ResolvedTopology::Problem{
            StreamsStatus::missing_internal_topics,
            fmt::format("{} internal topics are missing; the first is {}.",
                        result.missing.size(),
                        result.missing[0].name)}};
    }

    const Topology& topology_;
    const metadata::Image& image_;
    Sizes sizes_;                     // the number of partitions of each input
    std::set<std::string> flexible_;  // repartition topics whose size the client has left open
};

}  // namespace

std::optional<std::string> topology_complaint(const Topology& topology) {
    std::size_t topic_count = 0;
    for (const Subtopology& one : topology.subtopologies) {
        topic_count += one.source_topics.size() + one.repartition_source_topics.size() +
                       one.repartition_sink_topics.size() + one.state_changelog_topics.size();
    }
    if (topology.epoch < 0) return "The topology epoch is negative.";
    if (topology.subtopologies.size() > subtopology_count_max || topic_count > topology_topics_max)
        return fmt::format("The topology has more than {} subtopologies or {} topics.",
                           subtopology_count_max,
                           topology_topics_max);
    for (const std::string& name : topology_topics(topology)) {
        if (const auto complaint = metadata::topic_name_complaint(name))
            return fmt::format("The topology has an invalid topic name: {}", *complaint);
    }
    std::set<std::string> written;
    std::set<std::string> ids;
    for (const Subtopology& one : topology.subtopologies) {
        written.insert(one.repartition_sink_topics.begin(), one.repartition_sink_topics.end());
        if (one.subtopology_id.size() > subtopology_id_bytes_max)
            return "The id of a subtopology is longer than 255 bytes.";
        if (!ids.insert(one.subtopology_id).second) return "Two subtopologies have the same id.";
    }
    for (const Subtopology& one : topology.subtopologies) {
        if (auto complaint = subtopology_complaint(one, written)) return complaint;
    }
    return std::nullopt;
}

ResolvedTopology resolve(const Topology& topology, const metadata::Image& image) {
    ResolvedTopology result;
    if (const auto complaint = topology_complaint(topology)) {  // the log can hold any topology
        result.problem =
            ResolvedTopology::Problem{StreamsStatus::incorrectly_partitioned_topics, *complaint};
    } else if (const Resolved resolved = TopologyResolver(topology, image).resolve(result);
               !resolved) {
        result.problem = resolved.error();
    }
    return result;
}

std::vector<std::string> inputs_of(const Subtopology& subtopology) {
    std::vector<std::string> names = subtopology.source_topics;
    for (const auto& topic : subtopology.repartition_source_topics)
        names.push_back(topic.name);
    return names;
}

std::set<std::string> topology_topics(const Topology& topology) {
    std::set<std::string> names;
    for (const Subtopology& subtopology : topology.subtopologies) {
        for (std::string& name : inputs_of(subtopology))
            names.insert(std::move(name));
        for (const auto& topic : subtopology.state_changelog_topics)
            names.insert(topic.name);
    }
    return names;
}

}  // namespace glasslog::coordinator
