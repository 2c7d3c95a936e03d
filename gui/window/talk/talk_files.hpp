#pragma once

// Writes what an ExportOrder asks for. It needs no display, and may run on any thread.

#include "gui/app/exporter.hpp"
#include "gui/window/talk/meter.hpp"

#include <QStringList>

namespace glasslog::gui::talk {

// Returns the format that the end of a path selects.
std::optional<ExportFormat> format_of(const QString& path);

struct Destination {
    QString path;
    std::optional<int> width = {};   // in pixels, for pictures and films
    bool may_replace_others = true;  // files other than `path`; if not, it finds a free name
};

// Returns the paths that it has written. Several pictures get numbers: stage-01.png for stage.png.
// A path without the suffix of the format gets it. The path is tried before the work, and no file
// changes until all are made.
Expected<QStringList, Phrase> write_files(const ExportOrder& order,
                                          const Destination& destination,
                                          const Meter& meter);

}  // namespace glasslog::gui::talk
