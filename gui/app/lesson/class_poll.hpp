#pragma once

// The class of the lesson screen: its invitation, and the rounds in which it votes. The tally of a
// round stays hidden until the answer is revealed or the teacher asks for it, which ends the round.

#include "gui/app/audience.hpp"
#include "gui/app/lesson/band.hpp"
#include "gui/app/parts/screen.hpp"

#include <map>
#include <memory>

namespace glasslog::gui {

class ClassPoll {
public:
    explicit ClassPoll(Navigator& navigator) : navigator_(navigator) {}

    bool is_open() const { return audience_ != nullptr; }

    void open(std::unique_ptr<Audience> audience) { audience_ = std::move(audience); }

    void end();

    std::size_t phone_count() const { return turnout_.phone_count; }

    // Opens the class first, if there is no such one.
    void toggle_invitation();

    bool is_inviting() const { return !invitations_.empty(); }

    // Fills the room of the composer with the QR code and the address.
    void lay_out_invitation(Composer& composer);

    // Shows the ballot on the phones, in its present round. Returns true if the turnout is new.
    bool follow(ClassBallot ballot);

    // Ends the round, or else begins the next one.
    void toggle_round();

    // Adds the votes to a band that has the choices of the ballot.
    void complete(LessonBand& band, const Translator& tr);

private:
    struct Round {
        std::size_t number = 0;
        bool is_closed = false;
        std::vector<int> earlier_votes = {};
    };

    Round& present_round() { return rounds_[{ballot_.title.en, ballot_.question.en}]; }

    double add_directions(Surface& surface, Box box, bool is_large);
    double add_networks(Surface& surface, Box box);

    Navigator& navigator_;
    std::unique_ptr<Audience> audience_;
    std::vector<Invitation> invitations_;  // empty unless one is shown
    std::size_t network_ = 0;
    ClassBallot ballot_;
    Turnout turnout_;
    // They outlast a lesson, because the teacher may come back. The keys are in English.
    std::map<std::pair<std::string, std::string>, Round> rounds_;  // by title and question
};

}  // namespace glasslog::gui
