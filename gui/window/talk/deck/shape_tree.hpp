#pragma once

// The shapes of one slide, as PresentationML (ECMA-376 part 1). Boxes and letters have the units of
// slide_extent.

#include "gui/controls/shapes.hpp"
#include "gui/model/text/language.hpp"

#include <QString>

namespace glasslog::gui::talk {

// The text of a placeholder appears in the outline of a deck, and follows a change of its design.
enum class Placeholder : std::uint8_t { none, title, body };

using Paragraph = std::vector<TextRun>;

// A rectangle, with a text in the middle of its height.
struct DeckShape {
    std::string name;
    Box box;
    Look look = {};
    std::vector<Paragraph> paragraphs = {};
    Placeholder placeholder = Placeholder::none;
    double padding = 0;  // at both sides of the text
};

class ShapeTree {
public:
    ShapeTree(Theme theme, Language language) : theme_(theme), language_(language) {}

    void add(const DeckShape& shape);

    // `image` is the id of the relationship to its file.
    void add_picture(const QString& image, Box box, const std::string& description);

    // Returns the whole part of a slide with these shapes.
    QString slide(Color background) const;

    // Returns the part with the speaker's notes.
    QString notes(const std::vector<std::string>& paragraphs) const;

private:
    QString fill(Color color) const;
    QString paragraph(const Paragraph& runs) const;
    QString language_tag() const;

    Theme theme_;
    Language language_;
    QString xml_;
    int last_id_ = 1;  // the tree itself has the first
};

}  // namespace glasslog::gui::talk
