#include "sim/search/coverage.hpp"

#include <utility>

namespace glasslog::sim {
namespace {

// Events of these kinds come between any two changes, so pairs with them would say nothing.
bool is_traffic(std::uint16_t kind) {
    return kind >= trace::kinds::MessageSent::kind.number &&
           kind <= trace::kinds::RequestAnswered::kind.number;
}

}  // namespace

std::vector<Coverage::Pair> Coverage::add(const std::vector<trace::Event>& events) {
    std::map<NodeId, std::uint16_t> last;
    std::vector<Pair> added;
    for (const trace::Event& event : events) {
        const std::uint16_t kind = event.kind.value();
        if (event.node == no_node || is_traffic(kind)) continue;
        const Pair pair = Pair{std::exchange(last[event.node], kind)} << 16 | kind;
        if (seen_.insert(pair).second) added.push_back(pair);
    }
    return added;
}

}  // namespace glasslog::sim
