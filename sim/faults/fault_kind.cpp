#include "sim/faults/fault_kind.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/faults/duration_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <type_traits>
#include <utility>

namespace glasslog::sim {
namespace {

template <typename T>
FaultArgument to_fault_argument(const T& member) {
    if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
        return static_cast<std::int64_t>(member);
    } else {
        return member;
    }
}

// Takes a copy, because arguments() gives access for writing.
std::vector<FaultArgument> arguments_of(Fault fault) {
    const auto collect = [](const auto&... members) {
        return std::vector<FaultArgument>{to_fault_argument(members)...};
    };
    return std::visit([&](auto& one) { return std::apply(collect, one.arguments()); }, fault);
}

std::vector<NodeId> nodes_among(std::span<const FaultArgument> arguments) {
    std::vector<NodeId> nodes;
    for (const FaultArgument& argument : arguments) {
        if (const auto* node = std::get_if<NodeId>(&argument)) nodes.push_back(*node);
    }
    return nodes;
}

std::string struck_node_name(NodeId node, const std::vector<std::string>& names) {
    if (node == no_node) return other_nodes_word;
    const auto index = static_cast<std::size_t>(node.value()) - 1;
    return index < names.size() ? names[index] : fmt::format("node-{}", node);
}

std::string whole_milliseconds(Duration time) {
    return fmt::format("{}ms", time.milliseconds());
}

// Returns what follows the first word of a fault, with a leading space.
std::string arguments_text(const FaultKind& kind,
                           std::span<const std::string> nodes,
                           std::span<const FaultArgument> values,
                           std::string (*time_text)(Duration)) {
    std::string out;
    if (kind.nodes != FaultNodes::none) out += " " + nodes[0];
    if (kind.has_two_nodes()) out += (kind.nodes == FaultNodes::link ? " | " : " -> ") + nodes[1];
    for (std::size_t at = 0; at < values.size(); ++at) {
        const FaultParameter& parameter = kind.parameters.at(at);
        const auto number_text = [&](std::int64_t number) {
            if (parameter.words == nullptr) return std::to_string(number);
            return std::string(parameter.words().at(static_cast<std::size_t>(number)));
        };
        const std::string value =
            std::visit(overloaded{[](std::monostate) { return std::string(); },
                                  number_text,
                                  [&](Duration time) { return time_text(time); },
                                  [](const CrashModel& model) { return text(model); },
                                  [](const FileChoice& choice) { return choice.text(); },
                                  [](const auto& plain) { return fmt::format("{}", plain); }},
                       values[at]);
        if (value.empty()) continue;
        if (!parameter.keyword.empty()) out += fmt::format(" {}", parameter.keyword);
        out += fmt::format(" {}{}{}", parameter.prefix, value, parameter.suffix);
    }
    return out;
}

}  // namespace

const FaultKind* find_fault_kind(std::string_view name) {
    for (const FaultKind& kind : fault_kinds()) {
        if (kind.name == name || (kind.alias == name && !name.empty())) return &kind;
    }
    return nullptr;
}

const FaultKind& kind_of(const Fault& fault) {
    const std::span<const FaultKind> kinds = fault_kinds();
    const auto found = std::ranges::find_if(kinds, [&](const FaultKind& kind) {
        return kind.is_in_world() && kind.world.is(fault);
    });
    CHECK(found != kinds.end(), "alternative {} has no row in fault_table.cpp", fault.index());
    return *found;
}

const FaultKind& kind_of(FaultOperation operation) {
    return *std::ranges::find(fault_kinds(), operation, &FaultKind::operation);
}

std::string_view reported_name(const FaultKind& kind) {
    if (!kind.is_in_world()) return kind.name;
    const auto test_of = [](const FaultKind& one) { return one.world.is; };
    return std::ranges::find(fault_kinds(), kind.world.is, test_of)->name;
}

bool heals(const Fault& fault) {
    const FaultEnding ending = kind_of(fault).ends_by;
    return ending == FaultEnding::healing || ending == FaultEnding::disarming;
}

std::vector<NodeId> nodes_of(const Fault& fault) {
    return nodes_among(arguments_of(fault));
}

std::string damaged_path_of(const Fault& fault) {
    return kind_of(fault).is_damage() ? std::get<std::string>(arguments_of(fault).at(1)) : "";
}

std::string fault_step_text(const FaultKind& kind,
                            std::span<const std::string> nodes,
                            std::span<const FaultArgument> values) {
    return std::string(kind.first_word()) + arguments_text(kind, nodes, values, duration_text);
}

trace::kinds::FaultInjected fault_event(const FaultKind& kind,
                                        std::span<const FaultArgument> arguments,
                                        const std::vector<std::string>& names) {
    std::vector<std::string> nodes;
    for (const NodeId node : nodes_among(arguments))
        nodes.push_back(struck_node_name(node, names));
    const std::string name(kind.name);
    const std::span<const FaultArgument> values = arguments.subspan(nodes.size());
    return {.text = name + arguments_text(kind, nodes, values, whole_milliseconds),
            .name = name,
            .targets = nodes,
            .sort = kind.sort};
}

trace::kinds::FaultInjected fault_event(const Fault& fault, const std::vector<std::string>& names) {
    return fault_event(kind_of(fault), arguments_of(fault), names);
}

trace::kinds::FaultInjected healing_event(trace::kinds::FaultInjected beginning) {
    trace::kinds::FaultInjected end = std::move(beginning);
    end.ended = end.text;
    end.text = "heal " + end.ended;
    return end;
}

}  // namespace glasslog::sim
