#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

struct StageWire {
    const Anchor* client = nullptr;
    const BrokerPlan* card = nullptr;
    const RowPlan* row = nullptr;
    bool is_accented = false;
    bool is_written = false;  // by a client of either column
};

// Producers stay with a stale leader that has taken their records, until the new one takes some.
StageWire target_of_writes(const Plan& plan, const BrokerPlan& leader, const RowPlan& main) {
    const std::vector<Tile>& tiles = main.log->tiles;
    for (const BrokerPlan& card : plan.brokers) {
        for (const RowPlan& row : card.rows) {
            if (row.partition != main.partition || !row.log->is_stale_leader ||
                row.log->tiles.empty())
                continue;
            const Tile& newest = row.log->tiles.back();
            if (newest.state == TileState::doomed &&
                (tiles.empty() || tiles.back().epoch <= newest.epoch))
                return {nullptr, &card, &row};
        }
    }
    return {nullptr, &leader, &main};
}

// Collects the wires between clients and logs.
class WireList {
public:
    explicit WireList(const Canvas& canvas)
        : canvas_(canvas), selected_(canvas.selected_record()), aimed_(aimed_partition(canvas)) {
        for (const BrokerPlan& card : canvas.plan.brokers) {
            for (const RowPlan& row : card.rows) {
                if (row.is_main) add_wires_of(card, row);
            }
        }
    }

    std::vector<StageWire> wires;

private:
    void add_wires_of(const BrokerPlan& card, const RowPlan& row);
    void add(NodeId client, StageWire wire);
    bool is_accented(const ProducerPlan& producer, const RowPlan& row) const;

    const Canvas& canvas_;
    const RecordId* selected_;
    std::optional<PartitionName> aimed_;
};

bool WireList::is_accented(const ProducerPlan& producer, const RowPlan& row) const {
    const StageModel& model = canvas_.model;
    const PartitionName& partition = row.partition->name;
    // A tile does not say who has sent it, so its wire is known only if there is no other sender.
    if (selected_ != nullptr)
        return selected_->partition == partition &&
               std::ranges::count(model.producers, partition.topic, &StageProducer::topic) == 1;
    if (is_for_building(canvas_.view.tools)) return producer.has_form() && aimed_ == partition;
    return row.log->is_new_leader || std::ranges::any_of(model.flights, [&](const Flight& flight) {
               return flight.kind == FlightKind::produce &&
                      flight.from == producer.producer->node.id &&
                      flight.record.partition == partition;
           });
}

void WireList::add(NodeId client, StageWire wire) {
    wire.client = find_anchor(canvas_.anchors, client);
    if (wire.client == nullptr) return;
    const NodeId broker = wire.card->broker->node.id;
    const bool still_writes = wire.client->kind == Anchor::Kind::producer &&
                              is_cut_one_way(canvas_.model, broker, client);
    if (is_cut(canvas_.model, client, broker) && !still_writes) return;
    const std::string& name = wire.client->node->name;
    if (canvas_.surface.hovered == "node/" + name ||
        canvas_.view.selected == Subject{Subject::Kind::node, {}, name})
        wire.is_accented = true;
    const auto twin = std::ranges::find_if(wires, [&](const StageWire& other) {
        return canvas_.plan.density.style == RowStyle::thin && other.client == wire.client &&
               other.card == wire.card;
    });
    if (twin == wires.end()) return wires.push_back(wire);
    twin->is_accented = twin->is_accented || wire.is_accented;
}

void WireList::add_wires_of(const BrokerPlan& card, const RowPlan& row) {
    const PartitionName& partition = row.partition->name;
    StageWire written = target_of_writes(canvas_.plan, card, row);
    for (const ProducerPlan& producer : canvas_.plan.producers) {
        written.is_accented = is_accented(producer, *written.row);
        if (producer.producer->topic == partition.topic) add(producer.producer->node.id, written);
    }
    for (const auto& [node, annotation] : canvas_.model.annotations.nodes) {
        if (std::ranges::count(annotation.writes, partition.topic) > 0)
            add(node, {nullptr, &card, &row, false, true});
    }
    const bool is_followed = selected_ != nullptr && selected_->partition == partition;
    for (const GroupPlan& frame : canvas_.plan.groups) {
        for (const ConsumerPlan& one : frame.consumers) {
            if (std::ranges::count(one.consumer->partitions, partition) > 0)
                add(one.consumer->node.id, {nullptr, &card, &row, is_followed});
        }
    }
}

bool is_in_use(const StageModel& model, const StageWire& wire) {
    const NodeId client = wire.client->node->id;
    const NodeId broker = wire.card->broker->node.id;
    return wire.is_accented || std::ranges::any_of(model.flights, [&](const Flight& flight) {
               return (flight.from == client && flight.to == broker) ||
                      (flight.from == broker && flight.to == client);
           });
}

}  // namespace

void draw_route(Scene& scene, const Route& route, const Look& look, bool has_arrow) {
    for (const Curve& curve : route.curves) {
        if (has_arrow && &curve == &route.curves.back()) return draw_wire(scene, curve, look);
        scene.curve(curve, look);
    }
}

void draw_wires(const Canvas& canvas) {
    // The links of the scissors take the place of the wires.
    if (canvas.view.is_cutting) return;
    std::vector<StageWire> wires = WireList(canvas).wires;
    std::ranges::stable_partition(wires, [](const StageWire& wire) { return !wire.is_accented; });
    // Among many wires on one side of the brokers, only those in use stand out.
    const auto is_read = [](const StageWire& wire) {
        return wire.client->kind == Anchor::Kind::consumer && !wire.is_written;
    };
    const auto reading = std::size_t(std::ranges::count_if(wires, is_read));
    const double width = wires.size() > 14 ? 1.7 : canvas.plan.is_upright ? 2 : 2.5;
    const Color color =
        canvas.plan.density.style == RowStyle::story ? Color::edge_strong : Color::wire;
    for (const StageWire& wire : wires) {
        const bool is_mesh =
            !canvas.plan.is_upright && (is_read(wire) ? reading : wires.size() - reading) > 9;
        const bool is_idle = is_mesh && !is_in_use(canvas.model, wire);
        // The card of a consumer names its partitions, so its idle wires can be left out.
        if (is_idle && is_read(wire)) continue;
        const StageNode& broker = wire.card->broker->node;
        const bool is_working =
            wire.client->node->is_up() && broker.is_up() &&
            (wire.row->log->role == ReplicaRole::leader || wire.row->log->is_stale_leader);
        Look look = wire.is_accented ? Look::stroke(Color::accent, width + 0.8)
                                     : Look::stroke(color, width);
        if (!is_working) look = Look::stroke(Color::wire, std::min(width, 2.0), Dash::dashed);
        if (annotation_of(canvas.model, wire.client->node->id).wire.tone == Tone::harm)
            look = Look::stroke(Color::harm, 2, Dash::dashed);
        // What a consumer writes leaves it apart from what it reads.
        Anchor client = *wire.client;
        if (wire.is_written && client.kind == Anchor::Kind::consumer)
            client.y +=
                std::copysign(std::min(client.box.height / 4, 24.0), wire.row->strip.y - client.y);
        const Route route = route_to_log(canvas.plan, client, *wire.card, *wire.row);
        const std::size_t first = canvas.drawn_count();
        draw_route(canvas.scene, is_read(wire) ? route.reversed() : route, look, true);
        if (is_idle) canvas.scene.fade(first, 0.22);
        const bool is_shared = canvas.plan.density.style == RowStyle::thin;
        canvas.fade_in(first,
                       "wire/" + wire.client->node->name + "/" + broker.name +
                           (is_shared ? "" : "/" + wire.row->partition->name.text()));
    }
}

}  // namespace glasslog::gui::staging
