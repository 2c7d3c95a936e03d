#pragma once

// The terms that the course teaches. Each explains itself on a click, and no lesson uses one before
// the lesson that introduces it.

#include "gui/stage/model/subject.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::gui {

struct Term {
    std::string_view lesson;  // the file that introduces it, without ".scenario"

    // Separated by "|", with its name first. A translation can have any number of them.
    std::string_view forms;
    std::string_view meaning;

    // Returns the first English form, which identifies the term.
    std::string_view name() const { return forms.substr(0, forms.find('|')); }

    Subject subject() const { return {Subject::Kind::term, {}, std::string(name())}; }

    Explanation explanation(const Translator& tr) const;
};

// They are in the order of the course.
std::span<const Term> terms();

// Returns null unless the subject is a term.
const Term* term_of(const Subject& subject);

// The bytes of a text from `begin` up to `end`, exclusive.
struct TermUse {
    const Term* term = nullptr;
    std::size_t begin = 0;
    std::size_t end = 0;
};

// Finds the terms in a text in the language of `tr`, from left to right. The longest form wins:
// "share group" is not a use of "group".
std::vector<TermUse> find_terms(std::string_view text, const Translator& tr);

// Returns where `words` first stand in the text as whole words, or npos. A small letter of `words`
// also matches its capital. The name of a setting, such as "retention.ms", is one word.
std::size_t find_words(std::string_view text, std::string_view words);

}  // namespace glasslog::gui
