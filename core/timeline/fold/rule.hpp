#pragma once

// A rule: how one kind of event changes a snapshot. Each family of kinds lists its rules in its own
// file in this folder; fold.cpp lists the families.

#include "core/timeline/fold/step.hpp"

#include <cstdint>
#include <span>

namespace glasslog::trace {

struct Rule {
    std::uint16_t kind;
    void (*apply)(const Step& step);
};

template <auto function>
struct RuleOf;

template <typename Kind, void (*function)(const Step&, const Kind&)>
struct RuleOf<function> {
    static void apply(const Step& step) {
        const auto fields = decode<Kind>(step.event);
        if (fields) function(step, *fields);
    }

    static constexpr Rule value{Kind::kind.number, &apply};
};

// rule<node_started> is the rule for `void node_started(const Step&, const kinds::NodeStarted&)`.
// It skips an event whose bytes cannot be read.
template <auto function>
inline constexpr Rule rule = RuleOf<function>::value;

std::span<const Rule> client_rules();
std::span<const Rule> connection_rules();
std::span<const Rule> group_rules();
std::span<const Rule> message_rules();
std::span<const Rule> node_rules();
std::span<const Rule> partition_rules();
std::span<const Rule> quorum_rules();
std::span<const Rule> scenario_rules();
std::span<const Rule> security_rules();
std::span<const Rule> transaction_rules();
std::span<const Rule> zookeeper_rules();

// Notes the beginning or the end of an attack, if this fault is one.
void note_attack(const Step& step, const kinds::FaultInjected& fault);

// Adds the event to the history of ZooKeeper, if it is that of a server or of a client.
void note_for_zookeeper(const Step& step);

// Removes what the process of the event had in memory: a server's watches, a client's roles.
void end_zookeeper_process(const Step& step);

}  // namespace glasslog::trace
