#include "gui/model/text/sentences.hpp"
#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace glasslog::gui::staging {
namespace {

constexpr const char* flight_id = "flight";
constexpr double flight_fading = 0.12;  // the part of a flight in which it appears or vanishes

// The place of a record on a broker.
struct Berth {
    const BrokerPlan* card = nullptr;
    const RowPlan* row = nullptr;
    Box box;
};

std::optional<Berth> berth_of(const Plan& plan, NodeId broker, const RecordId& record) {
    const auto card = std::ranges::find_if(plan.brokers, [&](const BrokerPlan& one) {
        return one.broker->node.id == broker;
    });
    if (card == plan.brokers.end()) return std::nullopt;
    for (const RowPlan& row : card->rows) {
        if (row.partition->name == record.partition)
            return Berth{&*card, &row, row.place_near(record.offset)};
    }
    for (const RowPlan& square : card->squares) {
        if (square.partition->name == record.partition) return Berth{&*card, &square, square.box};
    }
    return std::nullopt;
}

// A tile in the air is smaller than a stored one, and casts a shadow. `height` is 0 where it lands,
// and 1 in the air.
void draw_flying_tile(
    const Canvas& canvas, Scene& sky, const Flight& flight, Box box, double height) {
    const double scale = 1 - 0.2 * height;
    box = Box::around(box.center(),
                      {std::max(box.width * scale, std::min(box.width, 38.0)),
                       std::max(box.height * scale, std::min(box.height, 22.0))});
    const int pixels = box.height < 34 ? type::pixels_min : canvas.plan.density.tile_pixels;
    const TileFace face{canvas.model.cast.icon_of(flight.record.partition.topic),
                        TileStyle::solid,
                        pixels};
    box.x = std::clamp(box.x, canvas.plan.room.x + 3, canvas.plan.room.right() - box.width - 3);
    for (const double spread : {3 * height, height}) {
        sky.rectangle(box.grown(spread).translated(0, 5 * height),
                      Look::solid(Color::shadow, 8 + spread));
        sky.fade(sky.drawables().size() - 1, 0.09 * height);
    }
    canvas.sketcher.draw_chip(sky, box, {flight.content}, face);
    if (face.icon) draw_frame(sky, box, Color::accent, 2, 8);
    const RecordId* const selected = canvas.selected_record();
    if (selected != nullptr && *selected == flight.record) draw_selection_ring(sky, box);
}

// A copy swings out to the right, so that it does not hide the tiles between its ends.
void fly_copy(const Canvas& canvas, Scene& sky, const Flight& flight) {
    const auto from = berth_of(canvas.plan, flight.from, flight.record);
    const auto to = berth_of(canvas.plan, flight.to, flight.record);
    if (!from || !to) return;
    const double part = ease_in_out(flight.progress);
    // A curve reaches three quarters of the way to its handles.
    const double middle = (from->box.center().x + to->box.center().x) / 2;
    const Point swing(std::max(canvas.plan.copy_lane - middle, 30.0) / 0.75, 0);
    const Curve curve{from->box.center(),
                      from->box.center() + swing,
                      to->box.center() + swing,
                      to->box.center()};
    const Size size{std::lerp(from->box.width, to->box.width, part),
                    std::lerp(from->box.height, to->box.height, part)};
    draw_flying_tile(canvas,
                     sky,
                     flight,
                     Box::around(curve.at(part), size),
                     std::min(5 * std::min(part, 1 - part), 1.0));
}

// Returns the opacity of the tile. It appears at its producer, and vanishes into its consumer.
double fly_record(const Canvas& canvas, Scene& sky, const Flight& flight) {
    const bool is_read = flight.kind == FlightKind::consume;
    const auto berth = berth_of(canvas.plan, is_read ? flight.from : flight.to, flight.record);
    if (!berth) return 0;
    const Point place = berth->box.center();
    const Box card = berth->card->box;
    Route route;
    if (const Anchor* const client =
            find_anchor(canvas.anchors, is_read ? flight.to : flight.from)) {
        route = route_to_log(canvas.plan, *client, *berth->card, *berth->row);
        route.extend_to(place);
    } else {
        route = {{Curve::across({is_read ? card.right() + 40 : card.x - 40, place.y}, place)}};
    }
    const double from_client = is_read ? 1 - flight.progress : flight.progress;
    Point at = route.at(ease_in_out(from_client));
    // Inside the card it flies above the row, so that it does not look like one of the log's tiles.
    const double height = std::min(Line{at, place}.length() / 40, 1.0);
    const double depth =
        std::min({at.x - card.x, card.right() - at.x, at.y - card.y, card.bottom() - at.y});
    at.y -= height * std::clamp(depth / 30, 0.0, 1.0) * berth->box.height * 0.45;
    draw_flying_tile(canvas, sky, flight, Box::around(at, berth->box.size()), height);
    return std::min(from_client / flight_fading, 1.0);
}

// A request is a solid pill, and a response an outlined one.
void fly_message(const Canvas& canvas, Scene& sky, const Flight& flight) {
    const Anchor* const from = find_anchor(canvas.anchors, flight.from);
    const Anchor* const to = find_anchor(canvas.anchors, flight.to);
    if (canvas.view.layer != Layer::protocol || from == nullptr || to == nullptr || from == to)
        return;
    const double part = ease_in_out(flight.progress) * (flight.is_dropped ? 0.5 : 1);
    const bool is_request = flight.kind == FlightKind::request;
    const Color color = flight.is_dropped ? Color::harm : Color::text_soft;
    const Letters letters{is_request ? Color::card : color, 14, Weight::semibold, Align::centre};
    const std::string text = api_name(flight.api_key);
    const Route route = route_between(canvas.plan, *from, *to);
    draw_route(canvas.scene, route, Look::stroke(Color::wire, 1.2), true);
    Box box = Box::around(route.at(part), {letters.width(text) + 16, 22});
    if (!canvas.plan.is_upright && !canvas.plan.brokers.empty()) {
        const Box brokers = canvas.plan.brokers.front().box;
        box.x = box.center().x < brokers.center().x ? std::min(box.x, brokers.x - box.width - 3)
                                                    : std::max(box.x, brokers.right() + 3);
    }
    box.x =
        std::max(std::min(box.x, canvas.plan.room.right() - box.width - 2), canvas.plan.room.x + 2);
    Look look = Look::framed(color, 1.3, is_request ? color : Color::card, 11);
    if (flight.is_dropped) look.dash = Dash::dashed;
    sky.rectangle(box, look);
    draw_text(sky, box.center(), text, letters);
}

// Copies the drawables of a flight with the id that marks them as moving over the others.
void add_flight(Scene& scene, const Scene& sky, double opacity) {
    const std::string id = flight_id;
    for (const Drawable& one : sky.drawables()) {
        if (one.shape == Shape::text) {
            scene.text(one.box, one.text, one.letters, id);
        } else if (one.shape == Shape::path) {
            scene.path(one.box, one.text, one.look, id);
        } else if (one.shape == Shape::ellipse) {
            scene.ellipse(one.box, one.look, id);
        } else {
            scene.rectangle(one.box, one.look, id);
        }
        scene.fade(scene.drawables().size() - 1, one.opacity * opacity);
    }
}

}  // namespace

void draw_flights(const Canvas& canvas) {
    if (canvas.surface.easing.is_reduced) return;
    // A message draws its way, so the flights are added last, above all ways.
    std::vector<std::pair<Scene, double>> skies;
    for (const Flight& flight : canvas.model.flights) {
        auto& [sky, opacity] = skies.emplace_back(Scene(), 1.0);
        if (flight.kind == FlightKind::replicate) {
            fly_copy(canvas, sky, flight);
        } else if (flight.kind == FlightKind::produce || flight.kind == FlightKind::consume) {
            opacity = fly_record(canvas, sky, flight);
        } else {
            fly_message(canvas, sky, flight);
        }
    }
    for (const auto& [sky, opacity] : skies) {
        if (opacity > 0) add_flight(canvas.scene, sky, opacity);
    }
}

}  // namespace glasslog::gui::staging
