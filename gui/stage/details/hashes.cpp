// The detail `hashes`: a table in each producer, with the partition that each key has gone to.
// Together with `progress`, it also has the order of sending, to compare with that of reading.

#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

class HashAnnotator final : public Annotator {
public:
    bool takes(trace::EventKind kind) const override {
        return KindSet<kinds::RecordStored>::contains(kind);
    }

    bool see(const Facts& facts, Origin /*at*/, const trace::AnyKind& kind) override {
        return kind.match([&](const kinds::RecordStored& k) {
            if (const NodeFacts* const producer = facts.node_named(k.producer))
                note(routes_[producer->node.id], k);
        });
    }

    void annotate(const Facts& /*facts*/, StageModel& model) const override {
        if (!model.draws(StageDetail::hashes)) return;
        for (const auto& [producer, routes] : routes_) {
            Tray table{{phrase("where each key went")}};
            for (const Route& route : routes)
                table.rows.push_back(row_of(route));
            model.annotations.nodes[producer].trays.push_back(std::move(table));
        }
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

    static void note(std::vector<Route>& routes, const kinds::RecordStored& k) {
        const auto route = std::ranges::find(routes, k.key, &Route::key);
        if (route == routes.end()) {
            if (routes.size() == routes_max) routes.erase(routes.begin());
            routes.push_back({k.key, k.partition});
        } else if (route->partition != k.partition) {
            route->former = std::exchange(route->partition, k.partition);
        }
    }

    static TrayRow row_of(const Route& route) {
        Caption target{phrase("→ partition %1", route.partition)};
        if (route.key.empty()) return {{phrase("no key")}, target};
        if (route.former)
            target = {phrase("→ %1, was %2", route.partition, *route.former), Tone::warning};
        return {{Phrase{"%1", {route.key}}}, target, route.key};
    }

    std::map<NodeId, std::vector<Route>> routes_;  // by producer, oldest first
};

}  // namespace

std::unique_ptr<Annotator> make_hashes() {
    return std::make_unique<HashAnnotator>();
}

}  // namespace glasslog::gui::pace
