#include "sim/run/rarity.hpp"

#include "core/base/random.hpp"

#include <algorithm>
#include <string>

namespace glasslog::sim {
namespace {

// An event that follows its like sooner than this loses weight in proportion.
constexpr Duration rare_gap = Duration::milliseconds(500);

// Events that are closer than this count once, such as those of all partitions of a broker.
constexpr Duration burst_gap = Duration::milliseconds(2);

// After this many events of a sort, its weight is halved.
constexpr std::int64_t halving_count = 8;

// The events of links only repeat the faults, which would then cause each other.
bool is_transition(const trace::KindFacts& facts) {
    return facts.level <= trace::Level::state && facts.interest == trace::Interest::notable &&
           facts.number != trace::kinds::LinkChanged::kind.number;
}

void add_words_and_flags(trace::AnyKind kind, StableHash& sort) {
    if (kind.empty()) return;
    const trace::KindFields& fields = kind.type().fields();
    for (std::size_t at = 0; at < fields.meanings.size(); ++at) {
        const trace::FieldSort meaning = fields.meanings[at].sort;
        if (meaning == trace::FieldSort::word || meaning == trace::FieldSort::boolean)
            sort.add(trace::field_of(kind, fields.encoding.fields[at].name)->value);
    }
    // A change means something else in the log of a coordinator or of the quorum.
    const std::string* const topic = kind.field<std::string>("topic");
    if (topic != nullptr && topic->starts_with("__")) sort.add(*topic);
}

}  // namespace

RatedEvent Rarity::see(const trace::Event& event) {
    const trace::KindType* const type = trace::find_kind(event.kind.value());
    if (type == nullptr || event.node == no_node) return {};
    StableHash sort;
    sort.add(std::uint64_t{type->facts.number}).add(std::uint64_t(event.node.value()));
    NodeId peer = no_node;
    if (const auto sent = trace::decode<trace::kinds::MessageSent>(event)) {
        sort.add(std::uint64_t(sent->api_key)).add(std::uint64_t{sent->is_response});
        peer = sent->to;
    } else if (const auto answer = trace::decode<trace::kinds::RequestAnswered>(event)) {
        if (answer->error == 0) return {};
        sort.add(std::uint64_t(answer->api_key)).add(std::uint64_t(answer->error));
    } else if (is_transition(type->facts)) {
        add_words_and_flags(trace::decode(event), sort);
    } else {
        return {};
    }
    return {weigh(sort.value(), event.time), peer};
}

std::uint64_t Rarity::weigh(std::uint64_t sort, Instant time) {
    Sightings& seen = sightings_[sort];
    const Duration gap = seen.count == 0 ? rare_gap : std::min(time - seen.last, rare_gap);
    const std::int64_t share = gap.nanoseconds() * halving_count / (halving_count + seen.count);
    if (gap >= burst_gap) ++seen.count;
    seen.last = time;
    return rarity_weight_max * std::uint64_t(share) / std::uint64_t(rare_gap.nanoseconds());
}

}  // namespace glasslog::sim
