#pragma once

// The sheet that shows the answer to an exercise before it is saved, and asks for the name of the
// student. A browser has no dialog in which a file could be named.

#include "gui/app/parts/screen.hpp"

namespace glasslog::gui {

class HandInSheet {
public:
    HandInSheet(Navigator& navigator, std::function<void(const std::string& student)> save)
        : navigator_(navigator), save_(std::move(save)) {}

    void open();

    // Returns false if it was not open.
    bool close();

    // Adds nothing while it is closed.
    void lay_out(Composer& composer, const Bilingual& answer);

private:
    void save();

    Navigator& navigator_;
    std::function<void(const std::string& student)> save_;
    bool is_open_ = false;
    std::string student_;  // It is not stored, because students share computers.
};

}  // namespace glasslog::gui
