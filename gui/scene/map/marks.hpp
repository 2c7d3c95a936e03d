#pragma once

// The marks of messages on the map of the cluster.

#include "gui/scene/scene.hpp"

#include <cstdint>

namespace glasslog::gui {

// Families of APIs, drawn as circle, square, triangle, diamond, hexagon, pentagon, a triangle that
// points down, an octagon, and an envelope.
enum class Family : std::uint8_t {
    produce,
    consume,
    replicate,
    quorum,
    group,
    other,
    transaction,
    zookeeper,
    watch
};

// A Fetch from a broker or controller replicates a log; one from a client consumes records.
Family family_of(std::int16_t api_key, bool is_of_client);

Color family_color(Family family);

// A request is filled, a response hollow.
void add_mark(Scene& scene, Family family, Point at, bool is_hollow, const std::string& id = {});

// Places the parts of a legend one after another, and begins a new line when one is full.
class Legend {
public:
    // `top` is the middle of the first line.
    Legend(Scene& scene, double left, double top) : scene_(scene), left_(left), at_(left, top) {}

    // The place of a mark of that width, followed by `text`.
    Point add(double mark_width, const std::string& text);

private:
    Scene& scene_;
    double left_;
    Point at_;
};

}  // namespace glasslog::gui
