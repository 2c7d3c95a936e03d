#pragma once

// The state of a class: students, their votes, what they have handed in, and what their phones
// show. It uses no Qt, does no I/O and reads no clock. classroom.js in gui/page has the
// protocol.

#include "core/os/http/web_server.hpp"
#include "gui/classroom/hand_in.hpp"
#include "gui/model/ballot.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::gui {

// A router can give a whole class one address, but no address can take all places.
inline constexpr std::size_t students_max = 400;
inline constexpr std::size_t address_students_max = 300;

// Phones either follow what the teacher shows, or students are free to play on their own.
enum class ClassMode : std::uint8_t { follow, free };

// What the teacher's window shows.
struct TeacherView {
    std::shared_ptr<const SharedRun> run;
    std::size_t lesson = 0;  // changes when the teacher opens something else
    Instant time;
    std::int64_t speed = 0;  // see Session::speed(); 0 while paused
    std::string selected;
    std::string question;  // identifies it; empty if there is no question
    std::size_t choice_count = 0;
    bool is_revealed = false;
    std::optional<ClassBallot> ballot = {};  // for the voting page, which simulates nothing
};

// A hand-in, and the number of students who have sent exactly this one.
struct HandInGroup {
    HandIn hand_in;
    std::size_t count = 0;
};

// For each frame, the window calls show(), receive() for some events, and take_messages().
class Room {
public:
    // `now` is a real time. If only the time of the view changes, phones get it five times a
    // second.
    void show(const TeacherView& view, Instant now);

    // A connection that violates the protocol is closed.
    void receive(const os::WebEvent& event);

    // In ClassMode::free, phones keep the last view, paused.
    void set_mode(ClassMode mode);

    // Notifies all phones that the class has ended, and closes their connections.
    void end();

    // For each phone, what has changed since the last call.
    std::vector<os::WebMessage> take_messages();

    ClassMode mode() const { return mode_; }

    // Students who are connected now.
    std::size_t phone_count() const { return connected_students().size(); }

    // The votes for each choice of the question that the teacher shows; empty without a question.
    std::vector<int> tally() const { return tally_of(teacher_); }

    std::size_t hand_in_count() const;

    // The most frequent first.
    std::vector<HandInGroup> hand_ins() const;

private:
    using Text = std::shared_ptr<const std::string>;

    // A student stays in the room when their phone disconnects.
    struct Student {
        std::string address;                        // where its first connection came from
        std::map<std::int64_t, std::size_t> votes;  // the choice, by question
        std::optional<HandIn> hand_in;
        const char* reply = "none";  // to its last hand-in for the run that phones show
    };

    // A connection after its hello, and the last messages that it was sent.
    struct Phone {
        Student* student = nullptr;
        Text run;
        Text view;
        bool is_reply_due = true;
    };

    std::set<const Student*> connected_students() const;
    bool has_room_for(const std::string& address);
    void greet(const os::WebEvent& event, const std::string& id);
    void vote(Student& student, std::int64_t question, std::int64_t choice) const;
    void hand_in(Student& student, std::int64_t run, const std::vector<std::string>& lines) const;
    void close(os::WebConnection connection, const char* last_type = nullptr);
    void follow_teacher();
    void write_view();
    std::int64_t number_of(const TeacherView& view) const;
    std::vector<int> tally_of(const TeacherView& view) const;
    Text status_of(const Student& student) const;

    std::map<std::string, Student> students_;  // by id
    std::map<os::WebConnection, Phone> phones_;
    std::map<std::string, std::int64_t> questions_;  // their numbers, from 1
    std::set<std::string> revealed_;                 // these stay closed when the teacher goes back
    ClassMode mode_ = ClassMode::follow;

    TeacherView teacher_;
    TeacherView shown_;  // on the phones
    Instant shown_at_;
    std::int64_t run_number_ = 0;
    Text run_;
    Text view_;
    std::vector<os::WebMessage> messages_;
};

}  // namespace glasslog::gui
