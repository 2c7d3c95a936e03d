// The detail `hashes`: a table in each producer, with the partition that each key has gone to.
// Together with `progress`, it also has the order of sending, to compare with that of reading.

#include "gui/stage/details/clients.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

class HashAnnotator final : public AnnotatorOf<HashAnnotator, kinds::RecordStored> {
public:
    bool on(const Facts& facts, Origin /*at*/, const kinds::RecordStored& k) {
        const NodeFacts* const producer = facts.node_named(k.producer);
        const auto add = [&](Routes& routes) { note(routes, k); };
        return producer != nullptr && routes_.edit(facts, producer->node.id, add);
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::hashes)) return;
        routes_.for_each(facts, [&](const NodeFacts& producer, const Routes& routes) {
            Tray table{{phrase("where each key went")}};
            for (const Route& route : routes)
                table.rows.push_back(row_of(route));
            model.annotations.nodes[producer.node.id].trays.push_back(std::move(table));
        });
        if (!model.draws(StageDetail::progress)) return;
        for (const StageProducer& producer : model.producers) {
            Tray sent{{phrase("has sent, in this order")}};
            for (const Content& content : producer.confirmed)
                sent.chips.push_back({content});
            model.annotations.nodes[producer.node.id].trays.push_back(std::move(sent));
        }
    }

private:
    static constexpr std::size_t routes_max = 6;

    struct Route {
        std::string key;
        PartitionIndex partition;
        std::optional<PartitionIndex> former = {};  // before partitions were added
    };

    using Routes = std::vector<Route>;  // oldest first

    static void note(Routes& routes, const kinds::RecordStored& k) {
        const auto route = std::ranges::find(routes, k.key, &Route::key);
        if (route == routes.end()) {
            append_within(routes, routes_max, {k.key, k.partition});
        } else if (route->partition != k.partition) {
            route->former = std::exchange(route->partition, k.partition);
        }
    }

    static TrayRow row_of(const Route& route) {
        Caption target{phrase("→ partition %1", route.partition)};
        if (route.key.empty()) return {{phrase("no key")}, target};
        if (route.former)
            target = {phrase("→ %1, was %2", route.partition, *route.former), Tone::warning};
        return {{cast_word(route.key)}, target, route.key};
    }

    ClientStates<Routes> routes_;
};

}  // namespace

std::unique_ptr<Annotator> make_hashes() {
    return std::make_unique<HashAnnotator>();
}

}  // namespace glasslog::gui::pace
