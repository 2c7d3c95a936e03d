#include "gui/app/course/course.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr const char* finished_key = "finished";

// Returns the text in lower case, with the letters of Latin-1 without their accents.
std::string folded_for_search(std::string_view text) {
    // These stand for the letters from U+00C0 on, and again from U+00E0 on.
    constexpr std::string_view plain = "aaaaaaaceeeeiiiidnooooo-ouuuuyty";
    std::string folded;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char letter = text[i];
        if (letter == '\xC3' && i + 1 < text.size())
            folded += plain[static_cast<unsigned char>(text[++i]) % plain.size()];
        else
            folded += letter >= 'A' && letter <= 'Z' ? char(letter - 'A' + 'a') : letter;
    }
    return folded;
}

std::string searched_text_of(const CourseEntry& entry) {
    const Bilingual about = entry.description();
    std::vector<std::string> texts{entry.name, entry.title.en, entry.title.pt, about.en, about.pt};
    if (const CoursePart* const part = course_part(part_of(entry))) {
        const Translator portuguese(Language::portuguese);
        texts.insert(texts.end(),
                     {part->name, part->topics, portuguese(part->name), portuguese(part->topics)});
    }
    return folded_for_search(join(texts, " "));
}

}  // namespace

int part_of(const CourseEntry& entry) {
    const auto last = int(course_parts().size());
    if (entry.is_exercise) return last;
    return entry.part >= 1 && entry.part < last ? entry.part : no_part;
}

Course::Course(Platform& platform) : platform_(platform) {
    read_marks();
}

void Course::read_marks() {
    for (std::string& name : split(platform_.load(finished_key), ' '))
        finished_.insert(std::move(name));
}

const CourseEntry* Course::find(const std::string& name) const {
    const auto found = std::ranges::find(entries(), name, &CourseEntry::name);
    return found == entries().end() ? nullptr : &*found;
}

const CourseEntry* Course::after(const std::string& name) const {
    const CourseEntry* const entry = find(name);
    return entry == nullptr || entry == &entries().back() ? nullptr : entry + 1;
}

const CourseEntry* Course::first_unfinished() const {
    const auto found = std::ranges::find_if(entries(), [&](const CourseEntry& entry) {
        return !is_finished(entry.name);
    });
    return found == entries().end() ? nullptr : &*found;
}

std::vector<const CourseEntry*> Course::in_part(int number) const {
    std::vector<const CourseEntry*> found;
    for (const CourseEntry& entry : entries()) {
        if (part_of(entry) == number) found.push_back(&entry);
    }
    return found;
}

bool Course::is_selection() const {
    for (int number = 1; number <= std::ssize(course_parts()); ++number) {
        if (in_part(number).empty()) return true;
    }
    return std::ranges::count(in_part(1), 1, &CourseEntry::position) == 0;
}

std::vector<const CourseEntry*> Course::search(const std::string& query) const {
    const std::vector<std::string> words = split(folded_for_search(query), ' ');
    std::vector<const CourseEntry*> found;
    for (const CourseEntry& entry : entries()) {
        const std::string text = searched_text_of(entry);
        if (std::ranges::all_of(words, [&](const std::string& word) {
                return text.find(word) != text.npos;
            }))
            found.push_back(&entry);
    }
    return found;
}

bool Course::mark_finished(const std::string& name) {
    if (find(name) == nullptr || !finished_.insert(name).second) return true;
    read_marks();  // Another window or tab may have added some.
    return platform_.store(finished_key, join({finished_.begin(), finished_.end()}, " "));
}

}  // namespace glasslog::gui
