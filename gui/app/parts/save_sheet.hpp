#pragma once

// The sheet that asks for one line of text before a scenario is saved: the name of the student for
// an answer, or a title for a workshop. A browser has no dialog in which a file could be named.

#include "gui/app/parts/screen.hpp"

#include <optional>

namespace glasslog::gui {

class SaveSheet {
public:
    struct Request {
        std::string id;     // The ids of the controls begin with it.
        std::string field;  // The id of the field ends with it.
        Bilingual heading;
        Bilingual sentence;
        Bilingual label;
        Bilingual placeholder;
        std::string typed;
        std::function<void(const std::string& typed)> save;
    };

    explicit SaveSheet(Navigator& navigator) : navigator_(navigator) {}

    // If it is open already, it keeps what was typed.
    void open(Request request);

    bool is_open() const { return request_.has_value(); }

    // Returns false if it was not open.
    bool close();

    // Adds nothing while it is closed.
    void lay_out(Composer& composer);

private:
    double add_content(Surface& surface, Box box);
    void save();

    Navigator& navigator_;
    std::optional<Request> request_;
};

}  // namespace glasslog::gui
