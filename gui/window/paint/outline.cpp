#include "gui/window/paint/outline.hpp"

#include "core/base/check.hpp"

#include <cctype>
#include <charconv>

namespace glasslog::gui {
namespace {

double take_coordinate(std::string_view& rest) {
    if (rest.starts_with(' ')) rest.remove_prefix(1);
    double number = 0;
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), number);
    CHECK(error == std::errc());
    rest.remove_prefix(std::size_t(end - rest.data()));
    return number;
}

QPointF take_point(std::string_view& rest, QPointF origin) {
    const double x = take_coordinate(rest);
    return origin + QPointF(x, take_coordinate(rest));
}

}  // namespace

QPainterPath path_of(std::string_view outline) {
    QPainterPath path;
    while (!outline.empty()) {
        const auto letter = static_cast<unsigned char>(outline.front());
        outline.remove_prefix(1);
        const QPointF at = path.currentPosition();
        const QPointF origin = std::islower(letter) != 0 ? at : QPointF();
        switch (std::toupper(letter)) {
            case 'M':
                path.moveTo(take_point(outline, origin));
                break;
            case 'L':
                path.lineTo(take_point(outline, origin));
                break;
            case 'H':
                path.lineTo(origin.x() + take_coordinate(outline), at.y());
                break;
            case 'V':
                path.lineTo(at.x(), origin.y() + take_coordinate(outline));
                break;
            case 'C': {
                const QPointF first = take_point(outline, origin);
                const QPointF second = take_point(outline, origin);
                path.cubicTo(first, second, take_point(outline, origin));
                break;
            }
            default:
                CHECK(std::toupper(letter) == 'Z');
                path.closeSubpath();
        }
    }
    return path;
}

}  // namespace glasslog::gui
