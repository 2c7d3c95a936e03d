#pragma once

// The menu of the workshop's document: its commands, a field for its title, and the recent ones.

#include "gui/app/document/documents.hpp"

namespace glasslog::gui {

class DocumentSheet {
public:
    struct Actions {
        std::function<std::vector<MenuEntry>(const Translator& tr)> commands;
        std::function<void(const StoredDocument& document)> open;
        std::function<void(const std::string& title)> rename;
    };

    DocumentSheet(Navigator& navigator, Documents& documents, Actions actions)
        : navigator_(navigator), documents_(documents), actions_(std::move(actions)) {}

    void open();

    bool is_open() const { return is_open_; }

    // Returns false if it was not open.
    bool close();

    void lay_out(Composer& composer);

private:
    double add_commands(Surface& surface, Box box);
    double add_title_field(Surface& surface, Box box);
    double add_recent(Surface& surface, Box box);
    void list_more();
    void rename();

    Navigator& navigator_;
    Documents& documents_;
    Actions actions_;
    bool is_open_ = false;
    std::optional<std::string> typed_title_;  // present while the user renames the document
    std::vector<Documents::Entry> recent_;    // may have one more than is shown
    std::size_t shown_max_ = 0;
};

}  // namespace glasslog::gui
