#pragma once

// What the parser must know about a function of conditions, such as log-end(orders-0). The
// functions are declared in sim/checkers/conditions/condition_table.cpp, together with the code
// that computes them, and reach the parser as a parameter.

#include <cstdint>
#include <string_view>

namespace glasslog::sim {

// What the argument of a function names.
enum class Subject : std::uint8_t {
    partition,
    producer,
    consumer,
    writer,  // a load with transactions
    member,
    group,
    queue,  // a share group
    creator,
    changer,
    mover,
    pipeline,
    resumer,
    registry,
    guest,  // A text may follow it: printed(billing, "ready").
    server,
    zookeeper_client,
    znode,
    opener,  // a node that opens connections
    node,
};

// Every value is an integer, but some can be used in further ways.
enum class Yields : std::uint8_t {
    number,
    node,  // the id of a node, or -1; a step may write the call where it expects a node
    isr,   // the size of the ISR; a comparison with a set compares its members
};

struct ConditionFunction {
    std::string_view name;
    Subject subject = Subject::node;
    Yields yields = Yields::number;
};

// Returns "a partition", "a load with transactions" and so on.
const char* subject_text(Subject subject);

}  // namespace glasslog::sim
