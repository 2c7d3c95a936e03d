#pragma once

// The conformance suite: tests of the guarantees of core/runtime, which run against each
// implementation. A test program links the suite (glasslog_conformance) and defines make_world().
//
// A test acts as the code of a node: it calls the node's Runtime between two calls of run_until(),
// when no task is running, or inside callbacks. Everything runs on the thread of the test.

#include "core/runtime/runtime.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::conformance {

struct Node {
    std::vector<runtime::Runtime> reactors;

    // The host on which this node can listen, and to which others can connect.
    std::string host;
};

class World {
public:
    virtual ~World() = default;

    // Starts a node with an empty disk. It exists until the world is destroyed.
    virtual Node& add_node(std::int32_t reactors) = 0;

    // Runs all nodes until `finished` returns true, which is checked between tasks. Returns false
    // after `limit`, which only tests that fail reach.
    virtual bool run_until(UniqueFunction<bool()> finished, Duration limit) = 0;
};

// Defined once by each test program.
std::unique_ptr<World> make_world();

// The result of one callback. Must outlive the operation or its handle.
template <typename T>
struct Answer {
    auto callback() {
        return [this](Expected<T, IoError> given) {
            ++calls;
            result.emplace(std::move(given));
        };
    }

    bool has_come() const { return result.has_value(); }

    bool is_good() const { return result && result->has_value(); }

    IoCode code() const { return result && !result->has_value() ? result->error().code : no_code; }

    // No enumerator of IoCode has this value.
    static constexpr IoCode no_code{-1};

    std::optional<Expected<T, IoError>> result;
    int calls = 0;
};

// The base of all suites. Nodes: `a` with two reactors, `b` with one. The world is destroyed in
// TearDown, after the local variables of the test, so callbacks must not use them by then.
class ConformanceTest : public testing::Test {
protected:
    void SetUp() override;
    void TearDown() override;

    // Runs until `finished` returns true. Otherwise fails the test and returns false.
    bool run_until(UniqueFunction<bool()> finished);

    template <typename T>
    bool await(Answer<T>& answer) {
        return run_until([&] { return answer.has_come(); });
    }

    // Completes all pending operations, to check that no further callback runs.
    void settle();

    runtime::Runtime& at_a() { return a_->reactors[0]; }

    runtime::Runtime& at_a2() { return a_->reactors[1]; }

    runtime::Runtime& at_b() { return b_->reactors[0]; }

    std::unique_ptr<World> world_;
    Node* a_ = nullptr;
    Node* b_ = nullptr;
};

}  // namespace glasslog::conformance
