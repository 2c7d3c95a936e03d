#pragma once

// Reads a trace from a file that may still be written, from several files, or from a simulator.
// Each source has a thread that reads and decodes; the window takes the new events as one batch
// each frame.

#include "core/trace/file/reader.hpp"
#include "gui/session/source.hpp"

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace glasslog::gui {

// A Source whose subclass provides the bytes of one or several trace files.
class ThreadedSource : public Source {
public:
    Batch take() override;
    void wait(Duration longest) final;

protected:
    // The result of read(): some bytes, no bytes yet, or the end of the file with or without a
    // problem. file: index of the file, when there are several.
    struct Piece {
        Bytes bytes;
        bool is_end = false;
        std::string problem;
        std::size_t file = 0;
    };

    // Called by the thread in a loop; must return within 0.1 s.
    virtual Piece read() = 0;

    // take() calls it, in the thread of the window.
    virtual bool is_sampled() const { return false; }

    // Converts an event of one file to the events of the merged trace, and adds them to `out`.
    virtual void place(std::size_t, trace::Event event, std::vector<trace::Event>& out) {
        out.push_back(std::move(event));
    }

    // The header is empty before the first event of the file.
    const std::optional<trace::TraceHeader>& header_of(std::size_t file) const {
        return readings_[file].reader.header();
    }

    // These start and end the thread. The constructor and the destructor of a subclass call them.
    void begin();
    void finish();

    // True at the end of the file.
    bool has_ended(std::size_t file) const {
        return file < readings_.size() && readings_[file].is_over;
    }

    // Waits for 0.1 s, or until finish() is called.
    void pause();

private:
    void run();
    void deliver(const Piece& piece);
    bool is_over() const;

    // The state of reading one file.
    struct Reading {
        trace::TraceReader reader;
        bool is_over = false;
    };

    std::vector<Reading> readings_;  // used only by the thread
    std::mutex mutex_;
    std::condition_variable changed_;
    Batch pending_;
    bool is_stopping_ = false;
    std::thread thread_;
};

std::unique_ptr<Source> open_file(const std::string& path);

// Merges several traces (core/trace/file/merge.hpp). paths: files, or directories, whose traces and
// those of their subdirectories are read, also traces that are created later.
std::unique_ptr<Source> open_merged(std::vector<std::string> paths);

}  // namespace glasslog::gui
