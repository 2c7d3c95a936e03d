#include "cli/admin/replicas/selection.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <set>

namespace glasslog::cli {
namespace {

using client::TopicPartition;
using client::TopicView;
using Partitions = std::set<TopicPartition>;

const TopicView* find_topic(const std::vector<TopicView>& topics, std::string_view name) {
    const auto found = std::ranges::find(topics, name, &TopicView::name);
    return found == topics.end() ? nullptr : &*found;
}

InputError unknown(const std::string& name, const std::string& what) {
    return {name,
            what,
            "TOPIC or TOPIC-N, for example orders-0",
            "see all topics with: glasslog topic list"};
}

Expected<void, InputError> add_named(const std::vector<TopicView>& topics,
                                     const std::string& name,
                                     Partitions& chosen) {
    const TopicView* const topic = find_topic(topics, name);
    const auto one = parse_partition(name);
    const TopicView* const parent = one ? find_topic(topics, one->topic) : nullptr;
    const bool is_partition = parent != nullptr && parent->partitions.contains(one->partition);
    if (topic != nullptr && is_partition) {
        return Unexpected{
            InputError{name,
                       fmt::format("both a topic, and a partition of topic {}", one->topic),
                       fmt::format("the name of a topic and --partition N: {} --partition {}",
                                   one->topic,
                                   one->partition),
                       {}}};
    }
    if (topic != nullptr) {
        for (const auto& [index, partition] : topic->partitions)
            chosen.insert({name, index});
        return {};
    }
    if (is_partition) {
        chosen.insert(*one);
        return {};
    }
    if (parent == nullptr) return Unexpected{unknown(name, "there is no such topic")};
    return Unexpected{unknown(
        name,
        fmt::format("topic {} has {} partitions", parent->name, parent->partitions.size()))};
}

Expected<void, InputError> add_numbered(const std::vector<TopicView>& topics,
                                        const SelectionFlags& flags,
                                        Partitions& chosen) {
    if (flags.names.size() != 1) {
        return Unexpected{InputError{"--partition",
                                     fmt::format("used with {} topics", flags.names.size()),
                                     "one topic",
                                     "name partitions of several topics like this: orders-0"}};
    }
    const std::string& name = flags.names.front();
    const TopicView* const topic = find_topic(topics, name);
    if (topic == nullptr) return Unexpected{unknown(name, "there is no such topic")};
    for (const std::int32_t index : flags.partitions) {
        if (!topic->partitions.contains(PartitionIndex(index))) {
            return Unexpected{InputError{"--partition",
                                         fmt::format("{}: topic {} has {} partitions",
                                                     index,
                                                     name,
                                                     topic->partitions.size()),
                                         fmt::format("0 to {}", topic->partitions.size() - 1),
                                         {}}};
        }
        chosen.insert({name, PartitionIndex(index)});
    }
    return {};
}

}  // namespace

std::optional<TopicPartition> parse_partition(std::string_view text) {
    const std::size_t dash = text.rfind('-');
    if (dash == std::string_view::npos || dash == 0) return std::nullopt;
    const auto index = parse_digits<std::int32_t>(text.substr(dash + 1));
    if (!index) return std::nullopt;
    return TopicPartition{std::string(text.substr(0, dash)), PartitionIndex(*index)};
}

Expected<std::vector<NodeId>, InputError> parse_nodes(std::string_view text,
                                                      const std::string& where) {
    std::vector<NodeId> nodes;
    for (const std::string_view word : split_list(text, ',')) {
        const auto id = parse_digits<std::int32_t>(word);
        if (!id || std::ranges::count(nodes, NodeId(*id)) > 0) {
            return Unexpected{InputError{where,
                                         fmt::format("'{}' is not a list of brokers", text),
                                         "different node ids, for example 1,2,3",
                                         {}}};
        }
        nodes.emplace_back(*id);
    }
    if (!nodes.empty()) return nodes;
    return Unexpected{InputError{where, "empty", "node ids, for example 1,2,3", {}}};
}

std::string nodes_text(const std::vector<NodeId>& nodes) {
    return fmt::format("{}", fmt::join(nodes, ","));
}

Expected<std::vector<TopicPartition>, InputError> select_partitions(
    const std::vector<TopicView>& topics, const SelectionFlags& flags) {
    if (flags.names.empty() == !flags.has_all) {
        return Unexpected{InputError{"PARTITIONS",
                                     flags.has_all ? "both names and --all" : "missing",
                                     "TOPIC, TOPIC-N or --all",
                                     {}}};
    }
    Partitions chosen;
    if (!flags.partitions.empty()) {
        TRY(add_numbered(topics, flags, chosen));
    } else {
        for (const std::string& name : flags.names)
            TRY(add_named(topics, name, chosen));
    }
    for (const TopicView& topic : topics) {
        if (!flags.has_all) break;
        for (const auto& [index, partition] : topic.partitions)
            chosen.insert({topic.name, index});
    }
    return std::vector<TopicPartition>(chosen.begin(), chosen.end());
}

}  // namespace glasslog::cli
