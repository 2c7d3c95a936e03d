#pragma once

// The phones of a class, as the screen of a lesson sees them.

#include "gui/model/ballot.hpp"

#include <string>
#include <vector>

namespace glasslog::gui {

// How students join through one network of this computer.
struct Invitation {
    std::string network;  // such as "wlan0"; empty if the computer is in no network
    std::string url;
    std::vector<std::vector<bool>> code = {};  // the rows of its QR code; true is dark
};

struct Turnout {
    std::size_t phone_count = 0;
    std::vector<int> votes = {};  // for each choice of the last ballot

    friend bool operator==(const Turnout&, const Turnout&) = default;
};

// The class ends when this is destroyed.
class Audience {
public:
    virtual ~Audience() = default;

    // There is at least one. Phones are most likely to reach the first.
    virtual std::vector<Invitation> invitations() const = 0;

    // The votes of each round of each question stay until the class ends.
    virtual void show(const ClassBallot& ballot) = 0;

    virtual Turnout turnout() const = 0;
};

}  // namespace glasslog::gui
