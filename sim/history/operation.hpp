#pragma once

// One entry of a history of Jepsen's Kafka workload: a client invokes or completes an operation.
// A key stands for a partition. A value is sent to a key at most once. docs/reference/histories.md
// has the rules.

#include "core/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::sim::jepsen {

using Key = std::int64_t;
using Value = std::int64_t;

// A process has one operation at a time. A client that crashes continues with another number.
using Process = std::int64_t;

// fail: the operation has not happened. info: it may have happened, or may still happen.
enum class Type : std::uint8_t { invoke, ok, fail, info };

enum class Function : std::uint8_t { send, poll, txn, assign, subscribe, crash };

struct Send {
    Key key = 0;
    Value value = 0;
    std::optional<std::int64_t> offset;  // from the acknowledgement

    friend bool operator==(const Send&, const Send&) = default;
};

struct Polled {
    Key key = 0;
    std::int64_t offset = 0;
    Value value = 0;

    friend bool operator==(const Polled&, const Polled&) = default;
};

// The records of each key are in the order in which they were received. Empty in an invocation.
using Poll = std::vector<Polled>;

using MicroOperation = std::variant<Send, Poll>;

struct Operation {
    Instant time;
    Process process = 0;
    Type type = Type::invoke;
    Function function = Function::send;
    std::vector<MicroOperation> parts;  // for send, poll and txn
    std::vector<Key> keys;              // for assign and subscribe
    std::vector<Key> rebalanced_keys;   // were assigned or revoked during the operation
    std::string error;                  // for fail and info; may be empty

    friend bool operator==(const Operation&, const Operation&) = default;
};

}  // namespace glasslog::sim::jepsen
