#include "core/timeline/query/event_index.hpp"

namespace glasslog::trace {
namespace {

template <typename Key>
const EventIndex::Positions& look_up(const std::map<Key, EventIndex::Positions>& map,
                                     const Key& key) {
    static const EventIndex::Positions none;
    const auto found = map.find(key);
    return found == map.end() ? none : found->second;
}

}  // namespace

std::optional<PartitionName> partition_of(const Event& event) {
    AnyKind kind = decode(event);
    const auto* const topic = kind.field<std::string>("topic");
    const auto* const partition = kind.field<PartitionIndex>("partition");
    if (topic == nullptr || partition == nullptr) return std::nullopt;
    return PartitionName{*topic, *partition};
}

kinds::Affected affected_by(const AnyKind& kind) {
    if (const auto* const violation = kind.as<kinds::InvariantViolated>())
        return violation->affected;
    if (const auto* const expectation = kind.as<kinds::Expectation>()) return expectation->affected;
    const auto* const verdict = kind.as<kinds::Verdict>();
    return verdict == nullptr ? kinds::Affected{} : verdict->affected;
}

void EventIndex::update(const Timeline& timeline) {
    for (; seen_ < timeline.events().size(); ++seen_) {
        const Event& event = timeline.events()[seen_];
        nodes_[event.node].push_back(seen_);
        kinds_[event.kind.value()].push_back(seen_);
        if (event.cause != no_event) effects_[event.cause].push_back(seen_);
        if (event.second_cause != no_event) effects_[event.second_cause].push_back(seen_);
        const auto partition = partition_of(event);
        if (partition) partitions_[*partition].push_back(seen_);
    }
}

const EventIndex::Positions& EventIndex::of_node(NodeId node) const {
    return look_up(nodes_, node);
}

const EventIndex::Positions& EventIndex::of_partition(const PartitionName& name) const {
    return look_up(partitions_, name);
}

const EventIndex::Positions& EventIndex::of_kind(std::uint16_t number) const {
    return look_up(kinds_, number);
}

const EventIndex::Positions& EventIndex::effects_of(EventId cause) const {
    return look_up(effects_, cause);
}

}  // namespace glasslog::trace
