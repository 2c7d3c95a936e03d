#pragma once

// Where the events of a run come from. gui/window/sources implements it for the window, gui/page
// for the browser.

#include "core/base/text/wording.hpp"
#include "core/runtime/transport.hpp"
#include "core/trace/event.hpp"
#include "core/trace/file/writer.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::gui {

// `problem` says why reading stopped early. With `is_ended`, there will be no further events. With
// `is_sampled`, a running broker sends no trace events, so its state comes from polling.
struct Batch {
    std::vector<trace::Event> events;
    std::optional<trace::TraceHeader> header;
    std::string problem;
    bool is_ended = false;
    bool is_sampled = false;
    Wording gist = {};  // the problem in translatable words; it may be empty
};

// A trace that may still grow.
class Source {
public:
    virtual ~Source() = default;

    // The events since the last call. Does not wait.
    virtual Batch take() = 0;

    // Waits for new events, at most for this time.
    virtual void wait(Duration) {}

    // False for a simulator, whose trace always gets an end.
    virtual bool may_be_endless() const { return true; }

    // True for a running cluster: the window follows it.
    virtual bool is_live() const { return false; }

    // The addresses that a running Kafka cluster has reported last.
    virtual std::map<NodeId, runtime::Endpoint> brokers() const { return {}; }
};

// Starts to simulate the text of a scenario.
using Simulate = std::function<std::unique_ptr<Source>(const std::string& scenario)>;

}  // namespace glasslog::gui
