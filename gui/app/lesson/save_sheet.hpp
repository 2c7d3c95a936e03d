#pragma once

// The sheet with which a student saves the answer to an exercise. The file has the names of both,
// so that a teacher can collect the answers of a class in one folder.

#include "gui/app/parts/screen.hpp"

#include <optional>

namespace glasslog::gui {

class SaveSheet {
public:
    struct Answer {
        std::string exercise;  // begins the name of the file
        std::string scenario;
        Bilingual change;
    };

    explicit SaveSheet(Navigator& navigator) : navigator_(navigator) {}

    void open(Answer answer);

    // Returns false if it was not open.
    bool close();

    // Adds nothing while it is closed.
    void lay_out(Composer& composer);

private:
    double add_content(Surface& surface, Box box);
    void save();

    Navigator& navigator_;
    std::optional<Answer> answer_;
    std::string student_;  // It is not stored, because students share computers.
};

}  // namespace glasslog::gui
