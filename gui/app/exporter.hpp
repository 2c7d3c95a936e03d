#pragma once

// What the screens can order for a talk, and who writes the files.

#include "gui/stage/model/stage_model.hpp"

namespace glasslog::gui {

enum class ExportFormat : std::uint8_t { deck, gif, video, png, svg, handout, text };

// Returns the end of a file's name, without the dot.
constexpr const char* suffix_of(ExportFormat format) {
    constexpr const char* suffixes[] = {"pptx", "gif", "mp4", "png", "svg", "pdf", "txt"};
    return suffixes[std::size_t(format)];
}

// A lesson or a run of the workshop. An export plays it again, so the one on the screen goes on.
struct ExportedRun {
    std::string scenario;
    std::optional<Layer> layer = {};       // that of the `stage` line, unless this is set
    std::optional<std::size_t> stop = {};  // only this one, counted from 0, and the way to it
    bool is_from_last_gesture = false;
};

struct ExportOrder {
    ExportFormat format = ExportFormat::deck;
    std::vector<ExportedRun> runs = {};
    std::optional<Scene> picture = {};  // for PNG and SVG, in place of the runs
    std::string name = {};              // is suggested for the file
    Language language = Language::english;
    Theme theme = Theme::light;
};

struct ExportStatus {
    enum class State : std::uint8_t { idle, working, saved, failed };

    State state = State::idle;
    int percent = 0;
    std::string message = {};  // where the result is, or what has failed
    int number = 0;            // counts the orders, so that two equal results differ

    friend bool operator==(const ExportStatus&, const ExportStatus&) = default;
};

// Writes one order at a time, in the background.
class Exporter {
public:
    // Returns what the user has to install for a format, or nothing if it can be written.
    virtual std::optional<Phrase> refusal_of(ExportFormat format) const = 0;

    // Asks the user where to save it, and begins.
    virtual void begin(const ExportOrder& order) = 0;

    virtual ExportStatus status() const = 0;
    virtual void cancel() = 0;

    // Shows what was saved last in the program that the desktop has for it.
    virtual void open_result() = 0;

protected:
    ~Exporter() = default;
};

}  // namespace glasslog::gui
