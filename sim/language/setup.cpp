#include "sim/language/setup.hpp"

#include "core/base/overloaded.hpp"
#include "core/config/advice.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/metadata/configs/configs.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setting_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

using Conflict = std::optional<Wording>;

constexpr std::size_t brokers_max = 32;

// Counts loads, topics and all that was removed. It keeps broker ids below reserved.broker.max.id.
constexpr std::size_t names_max = 900;

bool lists_name(const std::vector<std::string>& names, const std::string& name) {
    return std::ranges::find(names, name) != names.end();
}

void overwrite(Settings& settings, const Settings& changes) {
    for (const auto& change : changes) {
        std::erase_if(settings, [&](const auto& one) { return one.first == change.first; });
        settings.push_back(change);
    }
}

// --- conflicts

Phrase absence_of(const Scenario& setup, const std::string& name) {
    return lists_name(setup.removed_names, name) ? phrase("%1 has been removed", name)
                                                 : phrase("%1 is not added yet", name);
}

Conflict missing_topic(const Scenario& setup, const std::string& name) {
    return find_topic(setup, name) == nullptr ? Conflict(absence_of(setup, name)) : std::nullopt;
}

Conflict removed_node(const Scenario& setup, const std::vector<std::string>& names) {
    for (const std::string& name : names) {
        if (lists_name(setup.removed_names, name)) return absence_of(setup, name);
    }
    return std::nullopt;
}

Conflict removed_group(const Scenario& setup, const std::string& group) {
    if (!lists_name(setup.removed_groups, group)) return std::nullopt;
    return phrase("the group %1 has been removed", group);
}

Conflict name_conflict(const Scenario& setup, const std::string& name) {
    if (is_name_used(setup, name)) return phrase("the name '%1' is already used", name);
    if (setup.loads.size() + setup.topics.size() + setup.removed_names.size() < names_max)
        return std::nullopt;
    return phrase("a scenario can use at most %1 names", names_max);
}

Conflict replicas_conflict(const Scenario& setup, std::int32_t replicas) {
    if (replicas <= std::ssize(setup.brokers)) return std::nullopt;
    return phrase("%1 replicas need %1 brokers, but the cluster has %2",
                  replicas,
                  setup.brokers.size());
}

Conflict configs_conflict(const Scenario& setup, const Settings& configs) {
    const metadata::ConfigValues values(configs.begin(), configs.end());
    if (config::value_in(values, settings::remote_storage_enable) && !has_store(setup))
        return phrase("the cluster has no tiered storage");
    return topic_settings_error({values.begin(), values.end()});
}

// Reads the files that these servers would have after the step.
Conflict files_conflict(Scenario setup, const Step& step, const std::vector<std::string>& servers) {
    change_setup(setup, step);
    for (const std::string& name : servers) {
        const broker::Properties file = server_properties(setup, name);
        const auto config = broker::config_from(file, "");
        if (config) continue;
        InputError error = config.error();
        error.hint.clear();  // it is about a file, and not about a step
        return server_file_error(error, file).message();
    }
    return std::nullopt;
}

Conflict step_conflict(const Scenario& setup, const AddBrokerStep& step) {
    if (setup.controllers.empty() && !setup.is_zookeeper_mode)
        return phrase(
            "a second broker needs controllers in the cluster line, or it finds no listener to "
            "register at");
    if (setup.brokers.size() >= brokers_max)
        return phrase("a cluster can have at most %1 brokers", brokers_max);
    if (auto conflict = name_conflict(setup, step.name)) return conflict;
    // The settings of the cluster may be valid only together with a broker's own ones.
    return setup.own_configs.empty() ? std::nullopt : files_conflict(setup, step, {step.name});
}

Conflict step_conflict(const Scenario& setup, const AddTopicStep& step) {
    const auto is_alike = [](char a, char b) {
        return (a == '.' ? '_' : a) == (b == '.' ? '_' : b);
    };
    if (auto conflict = name_conflict(setup, step.topic.name)) return conflict;
    for (const TopicSpec& other : setup.topics) {
        if (std::ranges::equal(other.name, step.topic.name, is_alike))
            return phrase("Kafka cannot tell this name from %1", other.name);
    }
    if (auto conflict = replicas_conflict(setup, step.topic.replicas)) return conflict;
    return configs_conflict(setup, step.topic.configs);
}

// The classic and the consumer protocol mix, but share groups and streams groups stand alone.
bool may_share_group(const LoadSpec& one, const LoadSpec& other) {
    const auto* const first = std::get_if<MemberLoad>(&one.work);
    const auto* const second = std::get_if<MemberLoad>(&other.work);
    if (first == nullptr || second == nullptr) return first == second;
    return (first->protocol == MemberProtocol::streams) ==
           (second->protocol == MemberProtocol::streams);
}

// Returns the topics and loads that a load names. An empty name stands for an option without one.
std::vector<std::string> names_used_by(const LoadSpec& load) {
    std::vector<std::string> names{load.topic};
    const auto add_names = [&](const auto& work) {
        if constexpr (requires { work.output; }) names.push_back(work.output);
        if constexpr (requires { work.positions; }) names.push_back(work.positions);
        if constexpr (requires { work.schema; }) names.push_back(work.schema.registry);
    };
    std::visit(add_names, load.work);
    const auto* const session = std::get_if<SessionLoad>(&load.work);
    if (const auto* const lock = session ? std::get_if<LockWork>(&session->work) : nullptr)
        names.push_back(lock->resource);
    return names;
}

Conflict step_conflict(const Scenario& setup, const AddLoadStep& step) {
    const LoadSpec& load = step.load;
    if (auto conflict = name_conflict(setup, load.client)) return conflict;
    for (const std::string& name : names_used_by(load)) {
        if (!name.empty() && !find_topic(setup, name) && !find_load(setup, name))
            return absence_of(setup, name);
    }
    // The brokers may create a topic for dead letters, so it need not be declared.
    const auto* const worker = std::get_if<WorkerLoad>(&load.work);
    if (worker != nullptr && lists_name(setup.removed_names, worker->dead_letters))
        return absence_of(setup, worker->dead_letters);
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    const std::string group = group_of_load(load);
    if (group.empty()) return std::nullopt;
    if (auto conflict = removed_group(setup, group))
        return Wording(tr_later("%1 for good; delete-group lets members return"), {*conflict});
    if (setup.is_zookeeper_mode && member != nullptr && member->protocol != MemberProtocol::classic)
        return phrase("ZooKeeper mode has only the classic protocol");
    const bool is_of_other_kind = std::ranges::any_of(setup.loads, [&](const LoadSpec& other) {
        return group_of_load(other) == group && !may_share_group(load, other);
    });
    if (is_of_other_kind) return phrase("%1 is a group of another kind", group);
    return session_conflict(setup, load);
}

Conflict step_conflict(const Scenario& setup, const RemoveStep& step) {
    if (step.what == RemoveStep::What::group) return removed_group(setup, step.name);
    if (step.what == RemoveStep::What::topic) return missing_topic(setup, step.name);
    if (find_load(setup, step.name) != nullptr) return std::nullopt;
    if (lists_name(setup.ensemble, step.name))
        return phrase("%1 belongs to the ensemble, which no step can reconfigure", step.name);
    if (lists_name(setup.controllers, step.name)) {
        if (setup.controllers.size() == 1) return phrase("%1 is the last controller", step.name);
        if (setup.is_quorum_static) return phrase("%1 cannot leave a static quorum", step.name);
        if (!lists_name(setup.brokers, step.name)) return std::nullopt;
    }
    if (!lists_name(setup.brokers, step.name)) return absence_of(setup, step.name);
    return setup.brokers.size() == 1 ? Conflict(phrase("%1 is the last broker", step.name))
                                     : std::nullopt;
}

Conflict step_conflict(const Scenario& setup, const SetTopicStep& step) {
    const TopicSpec* const topic = find_topic(setup, step.topic);
    if (topic == nullptr) return absence_of(setup, step.topic);
    Settings configs = topic->configs;
    overwrite(configs, step.configs);
    return configs_conflict(setup, configs);
}

Conflict step_conflict(const Scenario& setup, const SetLoadStep& step) {
    const LoadSpec* const found = find_load(setup, step.load);
    if (found == nullptr) return absence_of(setup, step.load);
    LoadSpec load = *found;
    for (const auto& [key, value] : step.options) {
        if (const auto set = set_option(load, key, value); !set)
            return Wording(tr_later("%1: expected %2"),
                           {Wording::verbatim(key + "=" + value), set.error()});
    }
    if (const auto* const producer = std::get_if<ProduceLoad>(&load.work))
        return in_flight_conflict(*producer);
    return session_conflict(setup, load);
}

// On the stage, a new rate lifts the `count`. The producer of a lesson would otherwise stay silent.
void change_load(Scenario& setup, const SetLoadStep& step) {
    LoadSpec& load = *std::ranges::find(setup.loads, step.load, &LoadSpec::client);
    auto* const producer = std::get_if<ProduceLoad>(&load.work);
    for (const auto& [key, value] : step.options) {
        ignore(set_option(load, key, value), "the step has no conflict");
        if (setup.stage && producer != nullptr && (key == "rate" || key == "every"))
            producer->count.reset();
    }
}

Conflict step_conflict(const Scenario& setup, const SetBrokerStep& step) {
    if (setup.brokers.empty()) return phrase("the cluster has no brokers");
    if (!step.broker.empty() && !lists_name(setup.brokers, step.broker))
        return absence_of(setup, step.broker);
    for (const auto& [key, value] : step.configs) {
        if (is_fixed_setting(key))
            return phrase(
                "%1 cannot change in a simulation, whose nodes and checkers are built on it",
                key);
    }
    return files_conflict(setup, step, servers_of(setup, step));
}

Conflict step_conflict(const Scenario& setup, const SendStep& step) {
    if (find_load(setup, step.producer) != nullptr) return std::nullopt;
    return absence_of(setup, step.producer);
}

Conflict step_conflict(const Scenario& setup, const SpreadStep& step) {
    if (auto conflict = replicas_conflict(setup, step.replicas)) return conflict;
    return step.topic == offsets_topic ? std::nullopt : missing_topic(setup, step.topic);
}

Conflict step_conflict(const Scenario& setup, const SeekStep& step) {
    if (auto conflict = missing_topic(setup, step.topic)) return conflict;
    if (step.partition >= find_topic(setup, step.topic)->partitions)
        return phrase("%1-%2 is not added yet", step.topic, step.partition);
    return removed_group(setup, step.group);
}

Conflict step_conflict(const Scenario& setup, const GrowStep& step) {
    return missing_topic(setup, step.topic);
}

Conflict step_conflict(const Scenario& setup, const RecreateStep& step) {
    return missing_topic(setup, step.topic);
}

Conflict step_conflict(const Scenario& setup, const ReassignStep& step) {
    if (auto conflict = missing_topic(setup, step.partition.substr(0, step.partition.rfind('-'))))
        return conflict;
    return removed_node(setup, step.brokers);
}

Conflict step_conflict(const Scenario& setup, const AdminStep& step) {
    if (setup.brokers.empty()) return phrase("the cluster has no brokers");
    if (!step.topic.empty()) {
        if (auto conflict = missing_topic(setup, step.topic)) return conflict;
        if (step.partition >= find_topic(setup, step.topic)->partitions)
            return phrase("%1-%2 is not added yet", step.topic, *step.partition);
    }
    const bool is_for_addresses = step.subject == all_addresses_word;
    if (step.kind->operation == AdminOperation::quota &&
        is_for_addresses != (step.word == address_quota_key))
        return phrase("%1 and %2 go only with each other, as in Kafka",
                      all_addresses_word,
                      address_quota_key);
    const LoadSpec* const load = find_load(setup, step.subject);
    if (step.kind->operation == AdminOperation::remove_member && load != nullptr) {
        const auto* const member = std::get_if<MemberLoad>(&load->work);
        if (member == nullptr || !member->is_static)
            return phrase("%1 is not a static member; add 'static' to its load", step.subject);
    }
    using enum AdminParameter::Type;
    const AdminParameter::Type type = step.kind->parameters.front().type;
    if (type == group) return removed_group(setup, step.subject);
    // A branch can name a load that a block adds only later.
    const bool is_missing = type == quota_owner
                                ? !lists_name(admin_words(type, setup), step.subject)
                                : (type == writer || type == static_member) && load == nullptr;
    if (is_missing) return absence_of(setup, step.subject);
    return removed_node(setup, {step.subject});
}

Conflict step_conflict(const Scenario& setup, const ZnodeStep& step) {
    if (find_load(setup, step.client) != nullptr) return std::nullopt;
    return absence_of(setup, step.client);
}

Conflict step_conflict(const Scenario& setup, const FaultStep& step) {
    if (!step.nodes.empty() && find_guest(setup, step.nodes.front()) != nullptr &&
        !can_strike_guest(*step.kind))
        return phrase("%1 cannot strike a guest, which has no simulated disk", step.kind->name);
    return removed_node(setup, step.nodes);
}

Conflict step_conflict(const Scenario& /*setup*/, const auto& /*step*/) {
    return std::nullopt;
}

// --- changes

// Returns null for an unknown name, and for the internal topics.
TopicSpec* topic_in(Scenario& setup, const std::string& name) {
    const auto found = std::ranges::find(setup.topics, name, &TopicSpec::name);
    return found == setup.topics.end() ? nullptr : &*found;
}

void remove_from(Scenario& setup, const RemoveStep& step) {
    for (const std::string& name : loads_removed_by(setup, step)) {
        std::erase_if(setup.loads, [&](const LoadSpec& load) { return load.client == name; });
        if (name != step.name || step.what != RemoveStep::What::node)
            setup.removed_names.push_back(name);
    }
    if (step.what == RemoveStep::What::group) return setup.removed_groups.push_back(step.name);
    setup.removed_names.push_back(step.name);
    std::erase_if(setup.topics, [&](const TopicSpec& topic) { return topic.name == step.name; });
    std::erase(setup.controllers, step.name);
    if (std::erase(setup.brokers, step.name) == 0) return;
    for (TopicSpec& topic : setup.topics)
        topic.replicas = std::min(topic.replicas, static_cast<std::int32_t>(setup.brokers.size()));
}

}  // namespace

std::optional<Wording> setup_conflict(const Scenario& setup, const Step& step) {
    return std::visit([&](const auto& one) { return step_conflict(setup, one); }, step);
}

void change_setup(Scenario& setup, const Step& step) {
    std::visit(
        overloaded{
            [&](const RemoveStep& s) { remove_from(setup, s); },
            [&](const SetTopicStep& s) { overwrite(topic_in(setup, s.topic)->configs, s.configs); },
            [&](const SetBrokerStep& s) {
                overwrite(s.broker.empty() ? setup.broker_configs : setup.own_configs[s.broker],
                          s.configs);
            },
            [&](const SetLoadStep& s) { change_load(setup, s); },
            [&](const SpreadStep& s) {
                if (TopicSpec* const topic = topic_in(setup, s.topic)) topic->replicas = s.replicas;
            },
            [&](const auto&) { extend_setup(setup, step); }},
        step);
}

void extend_setup(Scenario& setup, const Step& step) {
    const auto raise = [&](const std::string& name, auto field, std::int32_t count) {
        if (TopicSpec* const topic = topic_in(setup, name))
            topic->*field = std::max(topic->*field, count);
    };
    std::visit(
        overloaded{[&](const AddBrokerStep& s) { setup.brokers.push_back(s.name); },
                   [&](const AddTopicStep& s) { setup.topics.push_back(s.topic); },
                   [&](const AddLoadStep& s) { setup.loads.push_back(s.load); },
                   [&](const GrowStep& s) { raise(s.topic, &TopicSpec::partitions, s.partitions); },
                   [&](const SpreadStep& s) { raise(s.topic, &TopicSpec::replicas, s.replicas); },
                   [](const auto&) {}},
        step);
}

Scenario with_additions(const Scenario& scenario) {
    Scenario setup = scenario;
    setup.branches.clear();
    for (const Block& block : scenario.blocks) {
        for (const Step& step : block.steps)
            extend_setup(setup, step);
    }
    for (const Branch& branch : scenario.branches)
        extend_setup(setup, branch.step);
    return setup;
}

bool is_name_used(const Scenario& setup, const std::string& name) {
    static const std::vector<std::string> reserved{"admin",
                                                   "auditor",
                                                   "operator",
                                                   "cluster",
                                                   "topic",
                                                   "group",
                                                   "none",
                                                   "localhost",
                                                   any_broker_host};
    return lists_name(reserved, name) || lists_name(role_words(), name) ||
           name.ends_with(copy_suffix) || lists_name(all_server_names(setup), name) ||
           lists_name(setup.removed_names, name) || find_topic(setup, name) != nullptr ||
           find_load(setup, name) != nullptr;
}

const std::vector<std::string>& role_words() {
    static const std::vector<std::string> words{"controller",
                                                "follower",
                                                "others",
                                                "leader",
                                                "followers",
                                                "operator",
                                                "ensemble-leader",
                                                "ensemble-follower"};
    return words;
}

const TopicSpec* find_topic(const Scenario& setup, const std::string& name) {
    const auto found = std::ranges::find(setup.topics, name, &TopicSpec::name);
    return found == setup.topics.end() ? nullptr : &*found;
}

const LoadSpec* find_load(const Scenario& setup, const std::string& name) {
    const auto found = std::ranges::find(setup.loads, name, &LoadSpec::client);
    return found == setup.loads.end() ? nullptr : &*found;
}

bool starts_later(const LoadSpec& load) {
    const auto is_late = [](const auto& work) {
        if constexpr (requires { work.starts_later; }) return work.starts_later;
        return false;
    };
    const auto* const guest = std::get_if<GuestLoad>(&load.work);
    if (guest != nullptr && guest->role == GuestRole::checker) return true;
    return std::visit(is_late, load.work);
}

std::string group_of_load(const LoadSpec& load) {
    if (const auto* const member = std::get_if<MemberLoad>(&load.work)) return member->group;
    const auto* const worker = std::get_if<WorkerLoad>(&load.work);
    return worker == nullptr ? "" : worker->group;
}

bool feeds_itself(const Scenario& setup, const LoadSpec& load) {
    const auto output_of = [](const LoadSpec& one) {
        const auto* const member = std::get_if<MemberLoad>(&one.work);
        return member == nullptr ? "" : member->output;
    };
    std::vector<std::string> reached{output_of(load)};
    if (reached.front().empty()) return false;
    for (std::size_t i = 0; i < reached.size(); ++i) {
        for (const LoadSpec& other : setup.loads) {
            const std::string output = output_of(other);
            if (other.topic == reached[i] && !output.empty() && !lists_name(reached, output))
                reached.push_back(output);
        }
    }
    return lists_name(reached, load.topic);
}

std::vector<std::string> loads_removed_by(const Scenario& setup, const RemoveStep& step) {
    std::vector<std::string> names;
    for (const LoadSpec& load : setup.loads) {
        const auto is_removed = [&](const auto& work) {
            if (step.what == RemoveStep::What::node) return load.client == step.name;
            if (step.what == RemoveStep::What::group) return group_of_load(load) == step.name;
            if constexpr (requires { work.output; }) {
                if (work.output == step.name) return true;
            }
            return load.topic == step.name;
        };
        if (std::visit(is_removed, load.work)) names.push_back(load.client);
    }
    return names;
}

std::vector<std::string> servers_of(const Scenario& setup, const SetBrokerStep& step) {
    return step.broker.empty() ? server_names(setup) : std::vector{step.broker};
}

bool is_fixed_setting(const std::string& key) {
    static const std::vector<std::string> keys{
        settings::node_id.key,
        settings::broker_id.key,
        settings::process_roles.key,
        settings::log_dirs.key,
        settings::log_dir.key,
        settings::metadata_log_dir.key,
        settings::glasslog_reactors.key,
        settings::listeners.key,
        settings::advertised_listeners.key,
        settings::listener_security_protocol_map.key,
        settings::inter_broker_listener_name.key,
        settings::security_inter_broker_protocol.key,
        settings::controller_listener_names.key,
        settings::controller_quorum_bootstrap_servers.key,
        settings::controller_quorum_voters.key,
        settings::zookeeper_connect.key,
        settings::reserved_broker_max_id.key,
        settings::authorizer_class_name.key,
        settings::remote_log_storage_system_enable.key,
        settings::offsets_topic_num_partitions.key,
        settings::transaction_state_log_num_partitions.key,
        settings::share_coordinator_state_topic_num_partitions.key};
    return lists_name(keys, key);
}

bool is_dynamic_setting(const SetBrokerStep& step, const std::string& key) {
    const config::Definition* const setting = config::find_alterable(config::Resource::broker, key);
    return setting != nullptr && config::applies_at_run_time(*setting) &&
           (setting->scope != config::Scope::per_broker || !step.broker.empty());
}

// The coordinator would refuse the member, and every property about its group would hold.
std::optional<Wording> session_conflict(const Scenario& setup, const LoadSpec& load) {
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    if (member == nullptr || member->protocol != MemberProtocol::classic || setup.brokers.empty())
        return std::nullopt;
    const broker::Properties file = server_properties(setup, setup.brokers.front());
    const Duration low = config::value_in(file, settings::group_min_session_timeout);
    const Duration high = config::value_in(file, settings::group_max_session_timeout);
    if (low <= member->session_timeout && member->session_timeout <= high) return std::nullopt;
    return phrase("the brokers refuse the session timeout of this member: they accept %1 to %2",
                  duration_text(low),
                  duration_text(high));
}

}  // namespace glasslog::sim
