// Knows which servers hold the state that a step changes, so that a fault can be aimed at them.

#include "core/base/overloaded.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

// Collects roles, each as often as it matters. A role can name only what the run begins with.
class HolderList {
public:
    explicit HolderList(const Scenario& scenario) : scenario_(scenario) {}

    const std::vector<std::string>& roles() const { return roles_; }

    void add_controller() {
        if (!scenario_.controllers.empty() || scenario_.is_zookeeper_mode)
            roles_.emplace_back("controller");
    }

    void add_log(const std::string& name, std::int32_t index) {
        const TopicSpec* const topic = find_topic(scenario_, name);
        if (topic == nullptr || index >= topic->partitions) return;
        roles_.insert(roles_.end(), 2, fmt::format("leader({}-{})", name, index));
        if (topic->replicas > 1) roles_.push_back(fmt::format("follower({}-{})", name, index));
    }

    // The coordinators have offsets and transactions that refer to the topic.
    void add_topic(const std::string& name) {
        add_controller();
        add_log(name, 0);
        for (const LoadSpec& load : scenario_.loads) {
            if (load.topic == name) add_coordinators(load);
        }
    }

    void add_group(const std::string& group) {
        for (const LoadSpec& load : scenario_.loads) {
            if (group_of_load(load) == group) add_load(load.client);
        }
    }

    void add_load(const std::string& name) {
        const LoadSpec* const load = find_load(scenario_, name);
        if (load == nullptr) return;
        add_coordinators(*load);
        if (std::holds_alternative<SessionLoad>(load->work)) roles_.emplace_back("ensemble-leader");
        if (!std::holds_alternative<MemberLoad>(load->work)) add_log(load->topic, 0);
    }

    void add_request(const AdminStep& step) {
        if (step.partition) add_log(step.topic, *step.partition);
        if (step.kind->operation == AdminOperation::delete_records) return;
        if (!step.subject.empty()) add_group(step.subject);
        add_load(step.subject);
        if (step.partition || roles_.empty()) add_controller();
    }

    void add_move(const ReassignStep& step) {
        add_controller();
        for (const TopicSpec& topic : scenario_.topics) {
            for (std::int32_t index = 0; index < topic.partitions; ++index) {
                if (step.partition == fmt::format("{}-{}", topic.name, index))
                    add_log(topic.name, index);
            }
        }
    }

    void add_removal(const RemoveStep& step) {
        if (step.what == RemoveStep::What::topic) return add_topic(step.name);
        if (step.what == RemoveStep::What::group) return add_group(step.name);
        find_load(scenario_, step.name) != nullptr ? add_load(step.name) : add_controller();
    }

private:
    void add_coordinators(const LoadSpec& load) {
        if (const auto* const member = std::get_if<MemberLoad>(&load.work))
            roles_.insert(roles_.end(), 2, "coordinator(" + member->group + ")");
        if (transactions_of(load) != nullptr)
            roles_.insert(roles_.end(), 2, "transaction-coordinator(" + load.client + ")");
    }

    const Scenario& scenario_;
    std::vector<std::string> roles_;
};

}  // namespace

std::vector<std::string> holders_of(const Scenario& scenario, const Step& step) {
    HolderList list(scenario);
    std::visit(overloaded{[&](const AdminStep& one) { list.add_request(one); },
                          [&](const ReassignStep& one) { list.add_move(one); },
                          [&](const RemoveStep& one) { list.add_removal(one); },
                          [&](const RecreateStep& one) { list.add_topic(one.topic); },
                          [&](const GrowStep& one) { list.add_topic(one.topic); },
                          [&](const SetTopicStep& one) { list.add_topic(one.topic); },
                          [&](const SpreadStep& one) { list.add_topic(one.topic); },
                          [&](const SeekStep& one) { list.add_group(one.group); },
                          [&](const SetLoadStep& one) { list.add_load(one.load); },
                          [&](const SendStep& one) { list.add_load(one.producer); },
                          [&](const ZnodeStep& one) { list.add_load(one.client); },
                          [&](const AddLoadStep& one) {
                              const std::string group = group_of_load(one.load);
                              group.empty() ? list.add_log(one.load.topic, 0)
                                            : list.add_group(group);
                          },
                          [&](const FaultStep& one) {
                              if (!one.nodes.empty()) list.add_load(one.nodes.front());
                          },
                          [&](const auto&) { list.add_controller(); }},
               step);
    return list.roles();
}

}  // namespace glasslog::sim::fuzz
