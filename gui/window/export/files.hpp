#pragma once

// Writes pictures and parts of traces. Needs no display.

#include "core/base/expected.hpp"
#include "gui/model/run.hpp"
#include "gui/scene/page_layout.hpp"

#include <QByteArray>
#include <QSize>
#include <QString>

#include <functional>
#include <string>

namespace glasslog::gui {

inline constexpr int frames_max = 10'000;

// A pane that an export shows in place of the map and the details.
struct ExportedPane {
    PanePicture picture = {};
    Size size_min{1200, 675};  // in a smaller picture, the letters shrink
};

// What is written; the end of the path selects the format:
//   .png    the picture at `time`, with `size` pixels
//   .svg    the same as vector graphics
//   .trace  the events up to `to`; before `from`, without messages and requests
//   /       a directory with `frame_count` pictures from `from` to `to`: frame-00001.png, …
struct Export {
    std::string path;
    Instant time;
    Instant from;
    Instant to = Instant::never();
    int frame_count = 100;
    QSize size{1920, 1080};
    Theme theme = Theme::light;
    Translator tr;
    ExportedPane pane = {};
    std::string selected = {};  // an id of objects.hpp

    // It gets the number of frames so far, and returns false to stop.
    std::function<bool(int)> progress;
};

// The error is a sentence for the user.
Expected<void, std::string> write_export(const Run& run, const Export& wanted);

// Writes a scene in the colours of `theme`, as an .svg file or as a .png file that fits into
// `size`.
Expected<void, std::string> write_picture(const Scene& scene, const Export& wanted);

// Each returns the content of a file. `width` is in pixels.
QByteArray png_of(const Scene& scene, int width, Theme theme);
QByteArray svg_of(const Scene& scene, const std::string& title, Theme theme);

// Escapes a text for an element or an attribute, and drops the characters that XML forbids.
QString xml_text(const std::string& text);

// Returns the path of a frame, counted from 0, in the directory of an export.
std::string frame_path(const std::string& directory, int index);

}  // namespace glasslog::gui
