#pragma once

// The documents of the workshop, of which one is open. No text is written over one that this App
// has not read or written itself: it gets a name of its own instead.

#include "gui/app/parts/screen.hpp"

#include <optional>

namespace glasslog::gui {

class Documents {
public:
    // A document that the user has only looked at is `unchanged`, and is not in the store.
    enum class State : std::uint8_t { unchanged, saved, unsaved };

    struct Entry {
        StoredDocument document;  // without a name if the store has refused it
        Bilingual title;
    };

    explicit Documents(Navigator& navigator) : navigator_(navigator) {}

    // Opens the document of this tab, or else the last one, and returns its text, if there is one.
    std::optional<std::string> resume();

    // Opens an entry of recent(), and returns its present text.
    std::string open(const StoredDocument& document);

    // Opens a new document, which the first save() puts into the store unless it is there already.
    void begin(const std::string& text);

    // A new title also renames the file.
    void save(const std::string& text);

    // Returns some of the other documents, beginning with the one that was used last.
    std::vector<Entry> recent(std::size_t count_max);

    State state() const;

    // True if closing the window or the tab would lose something.
    bool has_unsaved_work() const { return problem_ || !refused_.empty(); }

    // A number distinguishes documents with the same title.
    const Bilingual& title() const { return title_; }

    // Says where the open document is kept, or why it is not.
    Phrase whereabouts() const;

    // Returns a notice for the user, once.
    std::optional<Phrase> take_news();

private:
    DocumentStore& store() const { return navigator_.platform().documents(); }

    std::string file_name_of(const std::string& text) const;
    std::string find(const std::string& text) const;
    Expected<std::string, Phrase> create(const std::string& text);
    Expected<void, Phrase> write(const std::string& text);
    std::vector<std::string> names_by_use();
    void mark_used(const std::string& name);
    void adopt_slot();

    Navigator& navigator_;
    StoredDocument stored_;  // the open document, as it was last read or written
    std::string text_;       // differs from that while there is a problem
    Bilingual title_;
    std::optional<Phrase> problem_;
    std::optional<Phrase> news_;
    std::vector<std::string> refused_;  // documents that were left while they could not be saved
    bool has_adopted_slot_ = false;
};

}  // namespace glasslog::gui
