#include "gui/model/space_time/causes.hpp"

#include "core/timeline/query/event_index.hpp"
#include "core/timeline/query/explanation.hpp"
#include "core/timeline/query/why.hpp"

#include <set>

namespace glasslog::gui {
namespace {

// Each Fetch is the cause of the next, so a chain of messages has no natural end.
constexpr std::size_t messages_of_event_max = 6;
constexpr std::size_t messages_of_cause_max = 1;

void add_causing_messages(const Run& run,
                          std::size_t position,
                          std::size_t count_max,
                          std::set<std::size_t>& messages) {
    const trace::Event& effect = run.events()[position];
    // A fault or a check is recorded as the effect of whatever has happened last.
    if (effect.node == no_node) return;
    std::size_t count = 0;
    for (const trace::Reason& reason : trace::why(run.timeline(), effect.id)) {
        const trace::Event& cause = run.events()[reason.position];
        if (cause.node == no_node || count == count_max) return;
        if (run.traffic().find(cause) == nullptr) continue;
        messages.insert(reason.position);
        ++count;
    }
}

}  // namespace

Causes causes_of(const Run& run, trace::EventId event) {
    const trace::Timeline& timeline = run.timeline();
    const auto position = timeline.find(event);
    if (!position) return {};
    std::set<std::size_t> steps{*position};
    for (const trace::EventId cause : trace::main_causes(timeline, event))
        steps.insert(timeline.find(cause).value());
    if (trace::affected_by(trace::decode(run.events()[*position])).offset != no_offset) {
        for (const trace::Incident& incident : trace::incidents_up_to(timeline, event)) {
            if (incident.sort == trace::Incident::Sort::acknowledgement)
                steps.insert(timeline.find(incident.id).value());
        }
    }
    std::set<std::size_t> messages;
    for (const std::size_t step : steps) {
        const bool is_event = step == *position;
        add_causing_messages(run,
                             step,
                             is_event ? messages_of_event_max : messages_of_cause_max,
                             messages);
    }
    return {{steps.begin(), steps.end()}, {messages.begin(), messages.end()}};
}

}  // namespace glasslog::gui
