#pragma once

// Connects a Room with the web server and with the session of the teacher. It uses no Qt, and
// outlives sessions.

#include "gui/classroom/room.hpp"
#include "gui/session/session.hpp"

#include <memory>
#include <optional>
#include <string>
#include <tuple>

namespace glasslog::gui {

inline constexpr std::uint16_t usual_class_port = 8092;

// The class of one window; closed at first.
class Classroom {
public:
    ~Classroom() { close(); }

    // Serves the page on all IPv4 interfaces. Without `port`: the usual one, or else any free one.
    Expected<void, IoError> open(const std::string& page, std::optional<std::uint16_t> port);

    // Closes the port, and discards all that the class has sent.
    void close();

    // Call it when the window replaces its session.
    void begin_lesson() { ++lesson_; }

    // Call it for each frame. It sends the state of the session, handles a bounded number of
    // messages, and stores the votes in the session. Returns true if the window must be drawn
    // again.
    bool poll(Session& session);

    // A lesson on the stage has no session, and calls these two in place of poll().
    void show(const ClassBallot& ballot);
    void serve();

    // Shows a hand-in beside the run that it came from, and lets the phones follow again. Returns
    // why that is not possible now, or an empty text.
    std::string show(const HandIn& hand_in, Session& session);

    bool is_open() const { return server_ != nullptr; }

    // What students open. host: an address of this machine.
    std::string url(const std::string& host) const;

    // "Phones: 23 · votes: 17"
    std::string summary(Translator tr) const;

    Room& room() { return room_; }

    const Room& room() const { return room_; }

private:
    TeacherView view_of(const Session& session);

    std::unique_ptr<os::WebServer> server_;
    Room room_;
    std::size_t lesson_ = 0;
    std::shared_ptr<const SharedRun> run_;
    std::tuple<std::size_t, std::size_t, bool> run_key_;  // lesson, branch, whether it has ended
    std::string summary_;                                 // at the last poll()
};

}  // namespace glasslog::gui
