#pragma once

// What the files screen_*.cpp share.

#include "core/broker/security/screening.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

namespace glasslog::broker {

// The index in a request's or response's entry for a partition, whatever its name.
template <typename Entry>
auto& index_in(Entry& entry) {
    if constexpr (requires { entry.partition_index; }) {
        return entry.partition_index;
    } else if constexpr (requires { entry.partition; }) {
        return entry.partition;
    } else if constexpr (requires { entry.partition_id; }) {
        return entry.partition_id;
    } else {
        return entry;
    }
}

// Adds a result with this error for each requested partition.
template <typename Result, typename Asked>
void fail_partitions(const std::vector<Asked>& asked,
                     protocol::WireError error,
                     std::vector<Result>& results) {
    for (const Asked& one : asked) {
        Result& result = results.emplace_back();
        index_in(result) = index_in(one);
        result.error_code = error;
        if constexpr (requires { result.committed_offset; }) result.committed_offset = no_offset;
        if constexpr (requires { result.low_watermark; }) result.low_watermark = no_offset;
        if constexpr (requires { result.metadata; }) result.metadata = "";
    }
}

// The result for a topic with a name and a list `partitions`, or `partition_indexes`.
template <typename Result, typename Topic>
Result failed_topic(const Topic& asked, protocol::WireError error) {
    Result result;
    result.name = asked.name;
    if constexpr (requires { asked.topic_id; }) result.topic_id = asked.topic_id;
    if constexpr (requires { asked.partitions; }) {
        fail_partitions(asked.partitions, error, result.partitions);
    } else {
        fail_partitions(asked.partition_indexes, error, result.partitions);
    }
    return result;
}

// Returns the error for a topic that a request names, or identifies by its id. An unknown id must
// not reach the handler: its reactor may have newer metadata, find the topic there, and serve a
// client whose rights were never checked.
protocol::WireError topic_denial(const Access& access,
                                 AclOperation operation,
                                 const std::string& name,
                                 const Uuid& id = {});

// Stops when the request is known to be rejected: see Access::removed_count_max.
template <typename Entry, typename IsDenied>
void remove_denied(const Access& access, std::vector<Entry>& entries, IsDenied is_denied) {
    std::erase_if(entries, [&](const Entry& entry) {
        if (access.removed_count() > Access::removed_count_max) return true;
        if (!is_denied(entry)) return false;
        access.count_removed();
        return true;
    });
}

// Removes the topics on which the operation is denied, and returns their results.
template <typename Result, typename Topic>
std::vector<Result> take_denied_topics(const Access& access,
                                       AclOperation operation,
                                       std::vector<Topic>& topics) {
    std::vector<Result> denied;
    remove_denied(access, topics, [&](const Topic& topic) {
        Uuid id;
        if constexpr (requires { topic.topic_id; }) id = topic.topic_id;
        const protocol::WireError error = topic_denial(access, operation, topic.name, id);
        if (error != protocol::WireError::none)
            denied.push_back(failed_topic<Result>(topic, error));
        return error != protocol::WireError::none;
    });
    return denied;
}

// Removes the groups on which the operation is denied, and returns their results.
template <typename Result>
std::vector<Result> take_denied_groups(const Access& access,
                                       AclOperation operation,
                                       std::vector<std::string>& ids) {
    std::vector<Result> denied;
    remove_denied(access, ids, [&](const std::string& id) {
        if (access.require(operation, AclResource::group(id))) return false;
        denied.emplace_back().group_id = id;
        denied.back().error_code = protocol::WireError::group_authorization_failed;
        return true;
    });
    return denied;
}

template <typename Result>
void append_results(std::vector<Result>& results, std::vector<Result>& denied) {
    std::ranges::move(denied, std::back_inserter(results));
}

// Appends `denied` to the member `results` of the response.
template <typename Body, typename Result>
Screening<Body> appending(std::vector<Result> denied,
                          std::vector<Result> Body::Response::* results) {
    if (denied.empty()) return {};
    return {.amend = [denied = std::move(denied), results](typename Body::Response& out) mutable {
        append_results(out.*results, denied);
    }};
}

// Screens a request that, like its response, has a list `topics` of partitions.
template <typename Body>
Screening<Body> screen_topics(const Access& access, AclOperation operation, Body& body) {
    using Response = typename Body::Response;
    return appending<Body>(
        take_denied_topics<typename Response::Topic>(access, operation, body.topics),
        &Response::topics);
}

// Screens a request whose response has a top-level error code.
template <typename Body>
Screening<Body> screen_whole(const Access& access,
                             AclOperation operation,
                             const AclResource& resource) {
    if (access.require(operation, resource)) return {};
    typename Body::Response refusal;
    refusal.error_code = resource.denial();
    return {std::move(refusal)};
}

}  // namespace glasslog::broker
