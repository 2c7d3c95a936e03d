#pragma once

// Eased motion for pictures that are laid out again in each frame.

#include "core/base/time.hpp"

#include <map>
#include <string>

namespace glasslog::gui {

// Maps 0..1 to 0..1, slowly at both ends.
double ease_in_out(double part);

// Remembers numbers by name, such as the position of a card, and lets each glide to its new value.
class Easing {
public:
    static constexpr Duration glide = Duration::milliseconds(260);

    // Returns the number to draw. A name that the last frame did not use begins at `target`.
    double of(const std::string& name, double target) { return of(name, target, target); }

    // As above, but a new name begins at `first`. This lets a thing fade in.
    double of(const std::string& name, double first, double target);

    void advance(Duration elapsed) { now_ = now_ + elapsed; }

    // Forgets the names that the frame has not used.
    void end_frame();

    // True if the last frame has drawn a number that had not arrived.
    bool is_moving() const { return is_moving_; }

    bool is_reduced = false;  // the setting for reduced motion: all numbers arrive at once

private:
    struct Glide {
        double from = 0;
        double to = 0;
        Instant began;
        double drawn = 0;
        bool is_used = false;
    };

    std::map<std::string, Glide> glides_;
    Instant now_;
    bool is_moving_ = false;
};

}  // namespace glasslog::gui
