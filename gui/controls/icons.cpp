#include "gui/controls/icons.hpp"

namespace glasslog::gui {
namespace {

struct IconOutline {
    std::string_view name;
    std::string_view outline;  // see Scene::path()
};

// In the order of Icon.
constexpr IconOutline icon_outlines[] = {
    {"server", "M-9 -9h18v7h-18zM-9 2h18v7h-18zM-5 -5.5h0.1M-5 5.5h0.1"},
    {"controller", "M-5 -9h10l5 9l-5 9h-10l-5 -9z"},
    {"shop", "M-10 -3l2 -6h16l2 6zM-8 -3v12h16v-12M-2 9v-6h4v6"},
    {"reader",
     "M0 -6c-3 -3 -7 -3 -10 -2v14c3 -1 7 -1 10 2c3 -3 7 -3 10 -2v-14c-3 -1 -7 -1 -10 2v14"},
    {"chef", "M-6 9h12v-8c6 -1 5 -9 -1 -8c-2 -5 -8 -5 -10 0c-6 -1 -7 7 -1 8zM-6 5h12"},
    {"barn", "M-10 9v-11l10 -8l10 8v11zM-4 9v-8h8v8"},
    {"milk", "M-3 -10h6v4l3 4v12h-12v-12l3 -4zM-6 2h12"},
    {"tomato", "M-5 -8.5l5 2.5l5 -2.5M0 -6v-5M0 -6l-2.5 3.5M0 -6l2.5 3.5"},
    {"cheese", "M-11 8v-8.5l15 -7.5c4 1 7 3.5 7 7.5v8.5zM-11 -0.5h22"},
    {"person", "M-4 -5c0 -5.3 8 -5.3 8 0c0 5.3 -8 5.3 -8 0zM-8 9c0 -9 16 -9 16 0"},
    {"mask",
     "M-11 -5c5 -2 8 0 11 0c3 0 6 -2 11 0c0 12 -7 13 -11 8c-4 5 -11 4 -11 -8z"
     "M-7 -1l3.5 1M7 -1l-3.5 1"},
    {"ear",
     "M-6 -3c0 -9 13 -9 13 0c0 5 -5 5 -5 9c0 5 -7 5 -7 0"
     "M3 -3c0 -4 -5 -4 -5 0c2 1 2 4 -1 5"},
    {"bank", "M-10 -4l10 -6l10 6zM-10 9h20M-6 -1v7M0 -1v7M6 -1v7"},
    {"card", "M-10 -7h20v14h-20zM-10 -2h20M-6 3h4"},
    {"cart", "M-11 -8h3l3 12h12l3 -9h-17M-4 8.5h1M5 8.5h1"},
    {"truck",
     "M-8 5h-3v-12h13v12h-4M2 -3h5l4 4v4h-2"
     "M-7.5 6c0 -3.3 5 -3.3 5 0c0 3.3 -5 3.3 -5 0z"
     "M3.5 6c0 -3.3 5 -3.3 5 0c0 3.3 -5 3.3 -5 0z"},
    {"mail", "M-10 -7h20v14h-20zM-10 -7l10 8l10 -8"},
    {"chart", "M-9 -9v18h18M-4 5v-4M1 5v-11M6 5v-7"},
    {"gear",
     "M-7 0c0 -9.3 14 -9.3 14 0c0 9.3 -14 9.3 -14 0z"
     "M-2.5 0c0 -3.3 5 -3.3 5 0c0 3.3 -5 3.3 -5 0z"
     "M0 -7v-3M0 7v3M-7 0h-3M7 0h3M5 5l2 2M-5 5l-2 2M5 -5l2 -2M-5 -5l-2 -2"},
    {"plug", "M-3 -10v5M3 -10v5M-7 -5h14v3c0 9 -14 9 -14 0zM0 5v5"},
    {"phone", "M-6 -10h12v20h-12zM-1 6.5h2"},
    {"cloud", "M-6 7c-6 0 -6 -8 -1 -8.5c0 -8 11 -8 12 -1c7 0 7 9.5 0 9.5z"},
    {"disk", "M-10 1l4 -9h12l4 9v7h-20zM-10 1h20M6 4.5h0.1M2 4.5h0.1"},
    {"key", "M-9 4.5c0 -6 9 -6 9 0c0 6 -9 6 -9 0zM-1 1l10 -10M6 -6l3 3M3 -3l2 2"},
    {"shield", "M0 -10l8 3v7c0 5 -4 8 -8 10c-4 -2 -8 -5 -8 -10v-7z"},
    {"bolt", "M2 -10l-10 12h7l-1 8l10 -12h-7z"},
    {"receipt", "M-7 -10h14v20l-3.5 -2l-3.5 2l-3.5 -2l-3.5 2zM-3 -5h6M-3 -1h6M-3 3h3"},
    {"flag", "M-7 10v-19h15l-3 5l3 5h-15"},
    {"eye", "M-11 0c5 -9 17 -9 22 0c-5 9 -17 9 -22 0zM-3 0c0 -4 6 -4 6 0c0 4 -6 4 -6 0z"},
    {"crown", "M-9 7L-10 -4L-4.5 1L0 -7L4.5 1L10 -4L9 7Z"},
    {"check", "M-7 0.5l4.5 5l9.5 -11"},
    {"cross", "M-6 -6L6 6M6 -6L-6 6"},
    {"warning", "M0 -9l10 17h-20zM0 -2v4M0 5h0.1"},
    {"question",
     "M-10 0c0 -5.52 4.48 -10 10 -10c5.52 0 10 4.48 10 10c0 5.52 -4.48 10 -10 10"
     "c-5.52 0 -10 -4.48 -10 -10zM-3 -3c0 -4 6 -4 6 0c0 2 -3 2 -3 4.5M0 5h0.1"},
    {"clock",
     "M-9 0c0 -4.97 4.03 -9 9 -9c4.97 0 9 4.03 9 9c0 4.97 -4.03 9 -9 9"
     "c-4.97 0 -9 -4.03 -9 -9zM0 -5v5l3.5 2"},
    {"plus", "M-6 0h12M0 -6v12"},
    {"minus", "M-6 0h12"},
    {"play", "M-5 -8l13 8l-13 8z"},
    {"pause", "M-6 -7h2.5v14h-2.5zM3.5 -7h2.5v14h-2.5z"},
    {"undo", "M-4 -8l-5 5l5 5M-9 -3h12c8 0 8 11 0 11h-5"},
    {"redo", "M4 -8l5 5l-5 5M9 -3h-12c-8 0 -8 11 0 11h5"},
    {"scissors",
     "M-7 -9L4 4M7 -9L-4 4M-9 6.5c0 -1.66 1.34 -3 3 -3c1.66 0 3 1.34 3 3c0 1.66 -1.34 3 -3 3"
     "c-1.66 0 -3 -1.34 -3 -3zM3 6.5c0 -1.66 1.34 -3 3 -3c1.66 0 3 1.34 3 3"
     "c0 1.66 -1.34 3 -3 3c-1.66 0 -3 -1.34 -3 -3z"},
    {"search",
     "M-8 -1.5c0 -3.59 2.91 -6.5 6.5 -6.5c3.59 0 6.5 2.91 6.5 6.5c0 3.59 -2.91 6.5 -6.5 6.5"
     "c-3.59 0 -6.5 -2.91 -6.5 -6.5zM3.5 3.5l5 5"},
    {"settings",
     "M-9 -5h9M6 -5h3M-9 5h3M0 5h9M0.2 -5c0 -1.55 1.25 -2.8 2.8 -2.8c1.55 0 2.8 1.25 2.8 2.8"
     "c0 1.55 -1.25 2.8 -2.8 2.8c-1.55 0 -2.8 -1.25 -2.8 -2.8zM-5.8 5"
     "c0 -1.55 1.25 -2.8 2.8 -2.8c1.55 0 2.8 1.25 2.8 2.8c0 1.55 -1.25 2.8 -2.8 2.8"
     "c-1.55 0 -2.8 -1.25 -2.8 -2.8z"},
    {"code", "M-5 -5l-5 5l5 5M5 -5l5 5l-5 5M2 -8l-4 16"},
    {"more",
     "M-7.9 0c0 -0.5 0.4 -0.9 0.9 -0.9c0.5 0 0.9 0.4 0.9 0.9c0 0.5 -0.4 0.9 -0.9 0.9"
     "c-0.5 0 -0.9 -0.4 -0.9 -0.9zM-0.9 0c0 -0.5 0.4 -0.9 0.9 -0.9c0.5 0 0.9 0.4 0.9 0.9"
     "c0 0.5 -0.4 0.9 -0.9 0.9c-0.5 0 -0.9 -0.4 -0.9 -0.9zM6.1 0c0 -0.5 0.4 -0.9 0.9 -0.9"
     "c0.5 0 0.9 0.4 0.9 0.9c0 0.5 -0.4 0.9 -0.9 0.9c-0.5 0 -0.9 -0.4 -0.9 -0.9z"},
    {"bin", "M-8 -5h16M-3 -5v-4h6v4M-6 -5l1 14h10l1 -14M-2 -1v6M2 -1v6"},
    {"copy", "M-3 -3h12v12h-12zM-6 3h-3v-12h12v3"},
    {"branch",
     "M-7.2 -7c0 -1.21 0.99 -2.2 2.2 -2.2c1.21 0 2.2 0.99 2.2 2.2c0 1.21 -0.99 2.2 -2.2 2.2"
     "c-1.21 0 -2.2 -0.99 -2.2 -2.2zM-7.2 7c0 -1.21 0.99 -2.2 2.2 -2.2"
     "c1.21 0 2.2 0.99 2.2 2.2c0 1.21 -0.99 2.2 -2.2 2.2c-1.21 0 -2.2 -0.99 -2.2 -2.2z"
     "M3.8 -4c0 -1.21 0.99 -2.2 2.2 -2.2c1.21 0 2.2 0.99 2.2 2.2c0 1.21 -0.99 2.2 -2.2 2.2"
     "c-1.21 0 -2.2 -0.99 -2.2 -2.2zM-5 -4.5v9M6 -1.5c0 5 -11 1 -11 6"},
    {"menu", "M-8 -6h16M-8 0h16M-8 6h16"},
    {"picture", "M-9 -8h18v16h-18zM-9 5l6 -6l5 5l3 -3l4 4M4 -3.5h0.1"},
    {"screen", "M-10 -8h20v13h-20zM0 5v4M-5 9h10"},
    {"folder", "M-9 -7h6l2 3h10v12h-18z"},
    {"save", "M0 -9v12M-5 -2l5 5l5 -5M-9 5v4h18v-4"},
    {"database", "M-8 -6c0 -4 16 -4 16 0c0 4 -16 4 -16 0v12c0 4 16 4 16 0v-12M-8 0c0 4 16 4 16 0"},
    {"lock", "M-7 -1h14v10h-14zM-4 -1v-4c0 -6 8 -6 8 0v4M0 3v2"},
    {"left", "M3 -7l-7 7l7 7"},
    {"right", "M-3 -7l7 7l-7 7"},
    {"down", "M-6 -3l6 6l6 -6"},
    {"onward", "M-8 0h16M2 -6l6 6l-6 6"},
};
static_assert(std::size(icon_outlines) == std::size_t(Icon::onward) + 1);

}  // namespace

std::optional<Icon> icon_named(std::string_view name) {
    for (std::size_t i = 0; i < std::size(icon_outlines); ++i) {
        if (icon_outlines[i].name == name) return Icon(i);
    }
    return std::nullopt;
}

void draw_icon(Scene& scene, Icon icon, Point center, Color color, double size) {
    const double unit = size / path_units;
    const auto draw_oval = [&](Point at, Size extent, Color fill) {
        scene.ellipse(Box::around(center + at * unit, {extent.width * unit, extent.height * unit}),
                      Look::solid(fill));
    };
    Look look = Look::stroke(color, icon < Icon::crown ? 1.8 : 2.1);
    if (icon == Icon::play || icon == Icon::pause) look = Look::framed(color, 2, color);
    if (icon == Icon::crown || icon == Icon::cheese)
        look = Look::framed(Color::gold_edge, 1.3, Color::gold);
    if (icon == Icon::tomato) {
        draw_oval({0, 1}, {22, 19.5}, Color::tomato);
        look = Look::stroke(Color::leaf, 2.1);
    }
    scene.path(Box::around(center, {size, size}), icon_outlines[std::size_t(icon)].outline, look);
    if (icon == Icon::cheese) {
        draw_oval({-4, 3.5}, {3.8, 3.8}, Color::gold_edge);
        draw_oval({5, 4}, {2.8, 2.8}, Color::gold_edge);
    }
}

}  // namespace glasslog::gui
