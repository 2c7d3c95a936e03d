#include "gui/app/document/documents.hpp"

#include "core/base/text/parse.hpp"
#include "gui/app/parts/plain_text.hpp"
#include "gui/workshop/text/appendix.hpp"
#include "gui/workshop/text/rewrites.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr const char* recent_key = "recent";
constexpr std::size_t ordered_names_max = 200;  // older documents are listed by name
constexpr int namesakes_max = 10'000;

// Version 1.0 kept one scenario and one draft under the first two keys.
constexpr const char* slot_key = "workshop";
constexpr const char* slot_draft_key = "workshop-draft";
constexpr const char* adopted_slot_key = "workshop-adopted";

Bilingual written_title_of(const std::string& text) {
    const Bilingual title = workshop::title_in(text);
    if (title.en.empty()) return tr_both("Untitled");
    return {title.en, title.pt.empty() ? title.en : title.pt};
}

std::optional<int> number_in(const std::string& name, const std::string& stem) {
    if (!name.starts_with(stem + "-")) return std::nullopt;
    return parse_digits<int>(name.substr(stem.size() + 1));
}

// "My cluster" in the file my-cluster-2 is "My cluster 2".
Bilingual numbered_title_of(const StoredDocument& document) {
    const Bilingual title = written_title_of(document.text);
    for (const std::string& words : {title.en, title.pt}) {
        if (const auto number = number_in(document.name, file_name_for(words))) {
            const std::string suffix = " " + std::to_string(*number);
            return {title.en + suffix, title.pt + suffix};
        }
    }
    return title;
}

}  // namespace

std::optional<std::string> Documents::resume() {
    adopt_slot();
    if (const StoredDocument own = store().recall(); !own.text.empty()) {
        // A browser also reloads tabs by itself, which must not hide what others have saved since.
        begin(own.text);
        stored_ = own;
        title_ = numbered_title_of(own);
        if (own.name.empty()) save(own.text);
        return own.text;
    }
    const std::vector<Entry> last = recent(1);
    if (last.empty()) return std::nullopt;
    return open(last.front().document);
}

std::string Documents::open(const StoredDocument& document) {
    const std::string present = document.name.empty() ? "" : store().read(document.name);
    const std::string text = present.empty() ? document.text : present;
    begin(text);
    std::erase(refused_, text);
    if (!present.empty()) stored_ = {document.name, present};
    save(text);
    return text;
}

void Documents::begin(const std::string& text) {
    if (std::exchange(problem_, std::nullopt) && std::ranges::count(refused_, text_) == 0)
        refused_.push_back(text_);
    stored_ = {find(text), text};
    text_ = text;
    title_ = numbered_title_of(stored_);
}

void Documents::save(const std::string& text) {
    adopt_slot();
    text_ = text;
    const auto written = write(text);
    const bool had_problem = problem_.has_value();
    problem_ = written ? std::nullopt : std::optional(written.error());
    if (problem_ && !had_problem) news_ = whereabouts();
    if (written) mark_used(stored_.name);
    title_ = numbered_title_of({stored_.name, text});
    store().remember({written ? stored_.name : "", text});
}

Expected<void, Phrase> Documents::write(const std::string& text) {
    const StoredDocument old = stored_;
    const bool has_file = !old.name.empty();
    const bool is_renamed = has_file && file_name_of(old.text) != file_name_of(text);
    if (has_file && !is_renamed) {
        bool is_written = text == old.text && store().read(old.name) == text;
        if (!is_written) is_written = TRY(store().replace(old, text));
        if (is_written) {
            stored_.text = text;
            return {};
        }
    }
    stored_ = {TRY(create(text)), text};
    if (is_renamed) {
        ignore(store().replace(old, ""), "the old name then keeps the old text");
    } else if (has_file && stored_.name != old.name) {
        news_ = phrase("Another window or tab has changed this cluster. Yours is now “%1”.",
                       Translator(navigator_.appearance().language)(numbered_title_of(stored_)));
    }
    return {};
}

std::string Documents::file_name_of(const std::string& text) const {
    return file_name_for(Translator(navigator_.appearance().language)(written_title_of(text)));
}

// Returns the name of a document that has just this text and is named after its title, if any.
std::string Documents::find(const std::string& text) const {
    const std::string stem = file_name_of(text);
    for (const std::string& name : store().names()) {
        if ((name == stem || number_in(name, stem)) && store().read(name) == text) return name;
    }
    return {};
}

Expected<std::string, Phrase> Documents::create(const std::string& text) {
    if (std::string name = find(text); !name.empty()) return name;
    const std::string stem = file_name_of(text);
    const std::vector<std::string> taken = store().names();
    for (int number = 1; number <= namesakes_max; ++number) {
        const std::string name = number == 1 ? stem : stem + "-" + std::to_string(number);
        if (std::ranges::count(taken, name) > 0) continue;
        const bool is_written = TRY(store().replace({name, ""}, text));
        if (is_written) return name;
    }
    return Unexpected{phrase("too many clusters have this title")};
}

std::vector<std::string> Documents::names_by_use() {
    const std::vector<std::string> used = split(navigator_.platform().load(recent_key), '\n');
    std::vector<std::string> names = store().names();
    std::ranges::sort(names, {}, [&](const std::string& name) {
        return std::pair(std::ranges::find(used, name) - used.begin(), name);
    });
    return names;
}

void Documents::mark_used(const std::string& name) {
    if (navigator_.platform().load(recent_key).starts_with(name + '\n')) return;
    std::vector<std::string> names = names_by_use();
    std::erase(names, name);
    names.resize(std::min(names.size(), ordered_names_max));
    navigator_.platform().store(recent_key, name + '\n' + join(names, "\n"));
}

std::vector<Documents::Entry> Documents::recent(std::size_t count_max) {
    adopt_slot();
    std::vector<Entry> entries;
    for (const std::string& text : refused_)
        entries.insert(entries.begin(), {{"", text}, written_title_of(text)});
    for (const std::string& name : names_by_use()) {
        if (entries.size() >= count_max) break;
        const StoredDocument document{name, store().read(name)};
        const bool is_open = name == stored_.name && document.text == stored_.text;
        if (!is_open && !document.text.empty())
            entries.push_back({document, numbered_title_of(document)});
    }
    return entries;
}

// The slot itself stays, because an older page on the same site may still use it.
void Documents::adopt_slot() {
    if (std::exchange(has_adopted_slot_, true)) return;
    Platform& platform = navigator_.platform();
    workshop::Document slot{platform.load(slot_key)};
    if (slot.scenario.empty()) return;
    if (std::string draft = platform.load(slot_draft_key); !draft.empty())
        slot.sections.push_back({workshop::Section::Kind::draft, {}, std::move(draft)});
    const std::string text = slot.text();
    if (platform.load(adopted_slot_key) == text) return;
    const auto name = create(text);
    if (!name) return refused_.push_back(text);
    platform.store(adopted_slot_key, text);
    mark_used(*name);
}

Documents::State Documents::state() const {
    if (problem_) return State::unsaved;
    return stored_.name.empty() ? State::unchanged : State::saved;
}

Phrase Documents::whereabouts() const {
    if (problem_) {
        return phrase("Your work is not saved: %1. Choose “Save a copy…” before you leave.",
                      Translator(navigator_.appearance().language)(*problem_));
    }
    if (stored_.name.empty()) return phrase("It saves itself as soon as you change something.");
    const std::string path = store().path_of(stored_.name);
    if (path.empty()) return phrase("It saves itself after each change, on this device.");
    return phrase("It saves itself after each change, as %1", path);
}

std::optional<Phrase> Documents::take_news() {
    return std::exchange(news_, std::nullopt);
}

}  // namespace glasslog::gui
