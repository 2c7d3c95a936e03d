#include "sim/search/draft.hpp"

#include "sim/faults/duration_text.hpp"
#include "sim/language/parser/token_reader.hpp"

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

// A trace does not have the delay of a slow link.
constexpr Duration drafted_link_delay = Duration::milliseconds(100);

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
            [&](const kinds::NodeCrashed& e) { see_crash(event.node, e.how, event.time); },
            [&](const kinds::NodeStopped&) {
                see_end(event.node, kind_of(FaultOperation::stop), event.time);
            },
            [&](const kinds::NodePaused&) {
                steps_.push_back({event.time, &kind_of(Pause{}), event.node});
            },
            [&](const kinds::NodeResumed&) {
                steps_.push_back({event.time, &kind_of(FaultOperation::resume), event.node});
            },
            [&](const kinds::LinkChanged& e) { see_link(e, event.time); },
            [&](const kinds::LogOpened& e) {
                topics_[e.topic].replicas[e.partition].insert(event.node);
            },
            [&](const kinds::BatchAppended& e) { see_batch(e, event.time); });
        if (const auto server = servers_.find(event.node); server != servers_.end())
            server->second.seen_at = event.time;
    }

    std::optional<std::string> text() {
        number_servers();
        if (names_of('b').empty()) return std::nullopt;
        std::erase_if(topics_, [](const auto& one) { return one.first.starts_with("__"); });
        // A scenario must not name a property that cannot apply.
        const bool has_load =
            std::ranges::any_of(topics_, [](const auto& one) { return one.second.has_load(); });
        return "# Drafted from a trace. It lacks settings, consumers, faults of disks and crash "
               "models, and guesses\n"
               "# the acks of producers and the delay of a slow link. Correct those that matter.\n"
               "# The times are 3 s later than in the trace.\n\n"
               "scenario \"What a real cluster went through\"\n" +
               cluster_line() + topic_lines() + "\n" + step_lines() +
               fmt::format("\n{}end      at {}\n",
                           has_load ? "always   acked-records-kept\n" : "",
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

        bool has_load() const { return !replicas.empty() && record_count > 0; }
    };

    struct Happened {
        Instant time;
        const FaultKind* kind;
        NodeId node;
        NodeId peer = no_node;  // the other end, if the step is about a link
        std::optional<Instant> until;
        bool has_both_directions = false;
    };

    // The two directions of a link are one step if they fail together.
    void see_link(const trace::kinds::LinkChanged& link, Instant time) {
        const auto earlier = broken_links_.extract({link.from, link.to});
        if (!earlier.empty()) steps_[earlier.mapped()].until = time;
        if (link.state == trace::LinkState::up) return;
        const FaultKind* const kind =
            link.state == trace::LinkState::slow ? &kind_of(SlowLink{}) : &kind_of(Cut{});
        const auto back = broken_links_.find({link.to, link.from});
        Happened* const twin = back == broken_links_.end() ? nullptr : &steps_[back->second];
        if (twin != nullptr && twin->kind == kind &&
            time - twin->time < Duration::milliseconds(10)) {
            twin->has_both_directions = true;
            return;
        }
        broken_links_[{link.from, link.to}] = steps_.size();
        steps_.push_back({time, kind, link.from, link.to});
    }

    void see_start(const trace::Event& event, const trace::Word<trace::NodeRole>& role) {
        const bool is_broker = role == trace::NodeRole::broker;
        if (!trace::is_server(role)) return;
        const char letter = is_broker ? 'b' : role.text().front();
        const auto [at, is_new] = servers_.try_emplace(event.node, Server{.name = {letter}});
        Server& server = at->second;
        // A process that is killed cannot report it.
        see_end(event.node, kind_of(Crash{}), server.seen_at);
        if (!is_new) steps_.push_back({event.time, &kind_of(Restart{}), event.node});
        server.is_running = true;
    }

    // A power loss counts on a stopped node, too, because it erases the page cache.
    void see_crash(NodeId node, const trace::Word<trace::CrashSort>& how, Instant time) {
        const auto server = servers_.find(node);
        if (server == servers_.end() || how != trace::CrashSort::power)
            return see_end(node, kind_of(Crash{}), time);
        server->second.is_running = false;
        steps_.push_back({time, &kind_of(PowerLoss{}), node});
    }

    void see_end(NodeId node, const FaultKind& kind, Instant time) {
        const auto server = servers_.find(node);
        if (server != servers_.end() && std::exchange(server->second.is_running, false))
            steps_.push_back({time, &kind, node});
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

    // Numbers the servers in the order of their ids, whichever has started first.
    void number_servers() {
        std::map<char, int> counts;
        for (auto& [node, server] : servers_)
            server.name += std::to_string(++counts[server.name.front()]);
    }

    std::vector<std::string> names_of(char letter) const {
        std::vector<std::string> names;
        for (const auto& [node, server] : servers_) {
            if (server.name.front() == letter) names.push_back(server.name);
        }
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
            if (!topic.has_load()) continue;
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

    void complete_link_fault(FaultStep& fault, const Happened& step) const {
        const std::int64_t ms = (step.until.value_or(end_) - step.time).milliseconds();
        fault.lasting = Duration::milliseconds(std::max<std::int64_t>(ms, 1));
        if (step.kind == &kind_of(SlowLink{})) {
            fault.values = {drafted_link_delay};
        } else if (!step.has_both_directions) {
            fault.kind = &kind_of(CutOneWay{});
        }
    }

    // The last stop of each server is the end of the trace, not a fault.
    std::string step_lines() {
        std::ranges::stable_sort(steps_, {}, &Happened::time);
        while (!steps_.empty() && steps_.back().kind->operation == FaultOperation::stop)
            steps_.pop_back();
        std::string lines;
        for (const Happened& step : steps_) {
            const auto server = servers_.find(step.node);
            if (server == servers_.end()) continue;
            const auto peer = servers_.find(step.peer);
            if (step.peer != no_node && peer == servers_.end()) continue;
            FaultStep fault{.kind = step.kind, .nodes = {server->second.name}};
            if (step.peer != no_node) {
                fault.nodes.push_back(peer->second.name);
                complete_link_fault(fault, step);
                // A link may be idle in the simulator, and a step without an effect is
                // inconclusive.
                lines += "chaos ";
            }
            lines += fmt::format("at {} {}\n", time_text(step.time), print(Step(fault)));
        }
        return lines;
    }

    std::map<NodeId, Server> servers_;
    std::map<std::string, Topic> topics_;
    std::vector<Happened> steps_;
    std::map<std::pair<NodeId, NodeId>, std::size_t> broken_links_;  // the index of their step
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
