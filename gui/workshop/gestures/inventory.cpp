#include "gui/workshop/gestures/inventory.hpp"

#include "core/config/settings/groups.hpp"
#include "core/config/values.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>

namespace glasslog::gui::workshop {
namespace {

bool has_name(const std::vector<std::string>& names, const std::string& name) {
    return std::ranges::find(names, name) != names.end();
}

// Returns the step if it is a fault of a link that can be healed by its name.
const sim::FaultStep* as_named_cut(const sim::Step& step) {
    const auto* const fault = std::get_if<sim::FaultStep>(&step);
    const bool is_cut = fault != nullptr && fault->kind->has_two_nodes() && !fault->label.empty();
    return is_cut ? fault : nullptr;
}

int configured_offsets_replicas(const sim::Scenario& scenario) {
    if (scenario.brokers.empty()) return 0;
    return config::value_in(sim::server_properties(scenario, scenario.brokers.front()),
                            settings::offsets_topic_replication_factor);
}

}  // namespace

const std::string* group_of(const sim::LoadSpec& load) {
    if (const auto* member = std::get_if<sim::MemberLoad>(&load.work)) return &member->group;
    const auto* const worker = std::get_if<sim::WorkerLoad>(&load.work);
    return worker == nullptr ? nullptr : &worker->group;
}

bool is_producer(const sim::LoadSpec& load) {
    return std::holds_alternative<sim::ProduceLoad>(load.work);
}

bool is_consumer(const sim::LoadSpec& load) {
    return group_of(load) != nullptr || std::holds_alternative<sim::ConsumeLoad>(load.work);
}

Inventory::Inventory(sim::Run& run, const sim::Scenario& written)
    : run_(run),
      written_(written),
      planned_(sim::with_additions(written)),
      offsets_replica_count_(configured_offsets_replicas(written)) {
    refresh();
}

void Inventory::note(const sim::Step& step) {
    if (const sim::FaultStep* const cut = as_named_cut(step)) {
        cuts_.push_back(*cut);
        used_labels_.insert(cut->label);
    }
    if (const auto* heal = std::get_if<sim::HealStep>(&step))
        std::erase_if(cuts_, [&](const sim::FaultStep& cut) { return cut.label == heal->label; });
    const auto* const spread = std::get_if<sim::SpreadStep>(&step);
    if (spread != nullptr && spread->topic == offsets_topic)
        offsets_replica_count_ = spread->replicas;
}

void Inventory::refresh() {
    for (const sim::LoadSpec& load : setup().loads) {
        const std::string* const group = group_of(load);
        if (group != nullptr && find_group(*group) == nullptr) groups_.push_back({*group, load});
    }
    std::erase_if(groups_, [&](const KnownGroup& group) {
        return has_name(setup().removed_groups, group.name) ||
               sim::find_topic(setup(), group.first_member.topic) == nullptr;
    });
    offsets_replica_count_ = std::min(offsets_replica_count_, int(setup().brokers.size()));
}

bool Inventory::is_added(const std::string& name) const {
    return sim::find_topic(written_, name) == nullptr && sim::find_load(written_, name) == nullptr;
}

const KnownGroup* Inventory::find_group(const std::string& name) const {
    const auto found = std::ranges::find(groups_, name, &KnownGroup::name);
    return found == groups_.end() ? nullptr : &*found;
}

bool Inventory::has_node(const std::string& name) const {
    return has_name(setup().brokers, name) || sim::find_load(setup(), name) != nullptr ||
           has_name(setup().controllers, name) || has_name(setup().ensemble, name);
}

NodeId Inventory::id_of(const std::string& node) const {
    return run_.world().find_node(node).value_or(no_node);
}

bool Inventory::is_running(const std::string& node) const {
    const NodeId id = id_of(node);
    return id != no_node && run_.world().is_running(id);
}

bool Inventory::is_paused(const std::string& node) const {
    const NodeId id = id_of(node);
    return id != no_node && run_.world().is_paused(id);
}

int Inventory::running_broker_count() const {
    return int(std::ranges::count_if(setup().brokers,
                                     [&](const std::string& name) { return is_running(name); }));
}

std::optional<std::string> Inventory::own_cut(const std::string& one,
                                              const std::string& other) const {
    for (const sim::FaultStep& cut : cuts_) {
        if (has_name(cut.nodes, one) && has_name(cut.nodes, other)) return cut.label;
    }
    return std::nullopt;
}

// A role, such as `others` or `leader(orders-0)`, may stand for either end.
std::optional<std::string> Inventory::cut_to_heal(const std::string& one,
                                                  const std::string& other) const {
    std::optional<std::string> label = own_cut(one, other);
    if (label) return label;
    const auto may_be_end = [&](const std::string& name) {
        return name == one || name == other || !has_node(name);
    };
    const auto consider = [&](const sim::FaultStep* cut) {
        if (cut == nullptr || !std::ranges::all_of(cut->nodes, may_be_end)) return;
        if (!run_.refusal_of(sim::HealStep{cut->label, {}})) label = cut->label;
    };
    for (const sim::Block& block : written_.blocks) {
        for (const sim::Step& step : block.steps)
            consider(as_named_cut(step));
    }
    return label;
}

std::string Inventory::new_cut_label() const {
    for (std::size_t number = used_labels_.size() + 1;; ++number) {
        const std::string label = "link-" + std::to_string(number);
        if (!used_labels_.contains(label)) return label;
    }
}

bool Inventory::is_taken(const std::string& name) const {
    const bool is_planned_group = std::ranges::any_of(planned_.loads, [&](const auto& load) {
        return group_of(load) != nullptr && *group_of(load) == name;
    });
    return is_planned_group || find_group(name) != nullptr ||
           has_name(setup().removed_groups, name) || sim::is_name_used(setup(), name) ||
           sim::is_name_used(planned_, name);
}

std::string Inventory::new_name(std::span<const char* const> usual,
                                const char* prefix,
                                int first) const {
    for (const char* const name : usual) {
        if (!is_taken(name)) return name;
    }
    while (is_taken(prefix + std::to_string(first)))
        ++first;
    return prefix + std::to_string(first);
}

}  // namespace glasslog::gui::workshop
