#include "sim/exploration/draft.hpp"

#include "sim/scenario/parser/token_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

// A simulated cluster needs this long for its first election, and for its topics.
constexpr Duration draft_head_start = Duration::seconds(3);

// Beyond these, a draft would run for too long to be edited.
constexpr std::int64_t drafted_rate_max = 1'000;
constexpr std::int64_t drafted_size_max = 10'000;
constexpr std::size_t drafted_partitions_max = 100;

class Draft {
public:
    void see(const trace::Event& event) {
        namespace kinds = trace::kinds;
        end_ = event.time;
        trace::decode(event).match(
            [&](const kinds::NodeStarted& e) { see_start(event, e.role); },
            [&](const kinds::NodeCrashed&) { see_end(event.node, "crash", event.time); },
            [&](const kinds::NodeStopped&) { see_end(event.node, "stop", event.time); },
            [&](const kinds::NodePaused&) {
                steps_.push_back({event.time, "pause", event.node});
            },
            [&](const kinds::NodeResumed&) {
                steps_.push_back({event.time, "resume", event.node});
            },
            [&](const kinds::LogOpened& e) {
                topics_[e.topic].replicas[e.partition].insert(event.node);
            },
            [&](const kinds::BatchAppended& e) { see_batch(e, event.time); });
        if (const auto server = servers_.find(event.node); server != servers_.end())
            server->second.seen_at = event.time;
    }

    std::optional<std::string> text() {
        if (names_of('b').empty()) return std::nullopt;
        std::erase_if(topics_, [](const auto& one) { return one.first.starts_with("__"); });
        return "# Drafted from a trace, which has no settings, no consumers and no faults of "
               "links.\n"
               "# Add those that matter. The times are 3 s later than in the trace.\n\n"
               "scenario \"What a real cluster went through\"\n" +
               cluster_line() + topic_lines() + "\n" + step_lines() +
               fmt::format("\nalways   acked-records-kept\nend      at {}\n",
                           time_text(end_ + Duration::seconds(1)));
    }

private:
    struct Server {
        std::string name;
        bool is_running = false;
        Instant seen_at;
    };

    struct Topic {
        std::map<PartitionIndex, std::set<NodeId>> replicas;
        std::map<PartitionIndex, Offset> ends;  // so that a batch counts on one replica only
        std::int64_t record_count = 0;
        std::int64_t bytes = 0;
        Instant first_batch_at;
    };

    struct Happened {
        Instant time;
        const char* verb;
        NodeId node;
    };

    void see_start(const trace::Event& event, const std::string& role) {
        const bool is_broker = role == "broker";
        if (!is_broker && role != "controller" && role != "zookeeper") return;
        const char letter = is_broker ? 'b' : role.front();
        const std::string name = fmt::format("{}{}", letter, names_of(letter).size() + 1);
        const auto [at, is_new] = servers_.try_emplace(event.node, Server{.name = name});
        Server& server = at->second;
        // A process that is killed cannot report it.
        see_end(event.node, "crash", server.seen_at);
        if (!is_new) steps_.push_back({event.time, "restart", event.node});
        server.is_running = true;
    }

    void see_end(NodeId node, const char* verb, Instant time) {
        const auto server = servers_.find(node);
        if (server != servers_.end() && std::exchange(server->second.is_running, false))
            steps_.push_back({time, verb, node});
    }

    void see_batch(const trace::kinds::BatchAppended& batch, Instant time) {
        Topic& topic = topics_[batch.topic];
        Offset& end = topic.ends.try_emplace(batch.partition, 0).first->second;
        if (batch.is_control || batch.last < end) return;
        end = batch.last + 1;
        if (topic.record_count == 0) topic.first_batch_at = time;
        topic.record_count += batch.records;
        topic.bytes += batch.bytes;
    }

    std::vector<std::string> names_of(char letter) const {
        std::vector<std::string> names;
        for (const auto& [node, server] : servers_) {
            if (server.name.front() == letter) names.push_back(server.name);
        }
        std::ranges::sort(names);
        return names;
    }

    static std::string time_text(Instant time) {
        return duration_text(Duration::milliseconds((time - Instant()).milliseconds()) +
                             draft_head_start);
    }

    std::string cluster_line() const {
        std::string rest;
        if (!names_of('z').empty()) {
            rest = fmt::format("   ensemble {}   coordination zookeeper",
                               fmt::join(names_of('z'), " "));
        } else if (!names_of('c').empty()) {
            rest = fmt::format("   controllers {}", fmt::join(names_of('c'), " "));
        } else if (names_of('b').size() > 1) {
            rest = "   controllers combined";
        }
        return fmt::format("cluster  brokers {}{}\n", fmt::join(names_of('b'), " "), rest);
    }

    std::string topic_lines() const {
        std::string topics;
        std::string loads;
        int load_count = 0;
        for (const auto& [name, topic] : topics_) {
            if (topic.replicas.empty()) continue;
            topics += fmt::format("topic    {} partitions {} replicas {}\n",
                                  name,
                                  std::min(topic.replicas.size(), drafted_partitions_max),
                                  topic.replicas.begin()->second.size());
            if (topic.record_count <= 0) continue;
            const std::int64_t ms =
                std::max<std::int64_t>((end_ - topic.first_batch_at).milliseconds(), 1);
            loads += fmt::format(
                "load     p{} produce {} rate {}/s size {} acks=all idempotent\n",
                ++load_count,
                name,
                std::clamp<std::int64_t>(topic.record_count * 1'000 / ms, 1, drafted_rate_max),
                std::clamp<std::int64_t>(topic.bytes / topic.record_count, 10, drafted_size_max));
        }
        return topics + loads;
    }

    // The last stop of each server is the end of the trace, not a fault.
    std::string step_lines() {
        std::ranges::stable_sort(steps_, {}, &Happened::time);
        while (!steps_.empty() && std::string_view(steps_.back().verb) == "stop")
            steps_.pop_back();
        std::string lines;
        for (const Happened& step : steps_) {
            const auto server = servers_.find(step.node);
            if (server == servers_.end()) continue;
            lines +=
                fmt::format("at {} {} {}\n", time_text(step.time), step.verb, server->second.name);
        }
        return lines;
    }

    std::map<NodeId, Server> servers_;
    std::map<std::string, Topic> topics_;
    std::vector<Happened> steps_;
    Instant end_;
};

}  // namespace

std::optional<std::string> draft_scenario(std::span<const trace::Event> events) {
    Draft draft;
    for (const trace::Event& event : events)
        draft.see(event);
    return draft.text();
}

}  // namespace glasslog::sim
