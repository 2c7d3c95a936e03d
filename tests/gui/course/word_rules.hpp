#pragma once

// The rules for the words of a lesson, in one language.

#include "core/base/text/letter_case.hpp"
#include "gui/app/parts/composer.hpp"
#include "gui/stage/model/terms.hpp"
#include "sim/language/setup.hpp"
#include "tests/gui/course/picture_rules.hpp"

#include <set>

namespace glasslog::gui::rules {

// Both are in lower case. Most texts lack the words, which the plain search finds out sooner.
inline bool mentions(const std::string& text, const std::string& words) {
    return text.find(words) != text.npos && find_words(text, words) != text.npos;
}

// Returns all texts of a picture in one line, because a label can be wrapped.
inline std::string words_in(const Scene& picture) {
    std::string words;
    for (const Drawable& one : picture.drawables()) {
        if (is_text(one)) words += join(split(one.text, ' '), " ") + " ";
    }
    return words;
}

// What the objects of a lesson are called on the stage, and what they must not be called.
class Names {
public:
    Names(const sim::Scenario& lesson, const Cast& cast, Translator tr) : tr_(tr) {
        const sim::Scenario setup = sim::with_additions(lesson);
        const auto add_object = [&](const std::string& name) {
            add(name, cast.name_of(name, {}), cast.name_of(name, tr));
        };
        for (const auto* servers : {&setup.brokers, &setup.controllers, &setup.ensemble})
            std::ranges::for_each(*servers, add_object);
        for (const sim::LoadSpec& load : setup.loads) {
            add_object(load.client);
            add_object(sim::group_of_load(load));
        }
        for (const sim::TopicSpec& topic : setup.topics)
            add_object(topic.name);
        for (int number = 0; number < 10; ++number) {
            proper_.insert(tr("partition %1", number));
            for (const sim::TopicSpec& topic : setup.topics)
                foreign_.insert(fmt::format("{}-{}", topic.name, number));
        }
        for (const std::string& word : keys_and_values(lesson))
            add({}, word, cast.word_of(word, tr));
        std::erase_if(foreign_, [&](const std::string& name) { return is_native(name); });
    }

    // Lists what the sentence names, but the picture lacks.
    Flaws missing_objects(const std::string& sentence, const Scene& picture) const {
        const std::string said = in_lower_case(sentence);
        const std::string shown = in_lower_case(words_in(picture));
        Flaws flaws;
        for (const std::string& name : proper_) {
            if (mentions(said, name) && !mentions(shown, name))
                flaws.push_back("'" + name + "' is named, but is not on the stage");
        }
        // A tree shows only the last part of a path.
        for (std::string path : split(said, ' ')) {
            path.erase(path.find_last_not_of(".,:;?!") + 1);
            if (path.starts_with('/') && !mentions(shown, path.substr(path.rfind('/') + 1)))
                flaws.push_back("'" + path + "' is named, but is not on the stage");
        }
        return flaws;
    }

    // Lists the names of the scenario, and the untranslated ones, that a text has.
    Flaws foreign_names(const std::string& text) const {
        const std::string lower = in_lower_case(text);
        Flaws flaws;
        for (const std::string& name : foreign_) {
            if (mentions(lower, name)) flaws.push_back("'" + name + "' is a raw or English name");
        }
        return flaws;
    }

private:
    static std::set<std::string> keys_and_values(const sim::Scenario& lesson) {
        std::set<std::string> words;
        for (const sim::Actor& word : lesson.words)
            words.insert(word.name);
        for (const sim::LoadSpec& load : lesson.loads) {
            const auto* const producer = std::get_if<sim::ProduceLoad>(&load.work);
            if (producer == nullptr) continue;
            words.insert(producer->keys.begin(), producer->keys.end());
            words.insert(producer->values.begin(), producer->values.end());
        }
        for (const sim::Block& block : lesson.blocks) {
            for (const sim::Step& step : block.steps) {
                if (const auto* const send = std::get_if<sim::SendStep>(&step))
                    words.insert({send->key.value_or(""), send->value.value_or("")});
            }
        }
        return words;
    }

    // A number or a single letter in a sentence need not be a name.
    static bool is_telling(const std::string& name) {
        return name.size() > 1 && name.find_first_not_of("0123456789") != name.npos;
    }

    // In English, a raw name such as "shop" is an ordinary word, but "b1" and "old-shop" are not.
    void add(const std::string& raw, const std::string& english, const std::string& shown) {
        const bool is_english = tr_.language() == Language::english;
        if (is_telling(shown)) proper_.insert(in_lower_case(shown));
        if (!is_english) foreign_.insert(in_lower_case(english));
        if (!is_english || raw.find_first_of("-0123456789") != raw.npos) foreign_.insert(raw);
    }

    // Portuguese shares some words with English, such as "pizza" and "stream".
    bool is_native(const std::string& name) const {
        const std::vector<TermUse> uses = find_terms(name, tr_);
        if (!uses.empty() && uses[0].end - uses[0].begin == name.size()) return true;
        return !is_telling(name) || std::ranges::any_of(proper_, [&](const std::string& proper) {
            return mentions(proper, name);
        });
    }

    Translator tr_;
    std::set<std::string> proper_;
    std::set<std::string> foreign_;
};

// `later` has the names of the lessons that come after the one with this text.
inline Flaws early_terms(const std::string& text,
                         const std::set<std::string>& later,
                         Translator tr) {
    Flaws flaws;
    for (const auto& [term, begin, end] : find_terms(text, tr)) {
        if (later.contains(std::string(term->lesson)))
            flaws.push_back(fmt::format("'{}' is taught only in {}",
                                        text.substr(begin, end - begin),
                                        term->lesson));
    }
    return flaws;
}

inline Flaws untaught_terms(const std::string& lesson,
                            const std::string& sentences,
                            Translator tr) {
    const std::vector<TermUse> uses = find_terms(sentences, tr);
    Flaws flaws;
    for (const Term& term : terms()) {
        if (term.lesson == lesson && std::ranges::count(uses, &term, &TermUse::term) == 0)
            flaws.push_back("no sentence introduces '" + tr.in_context("term", term.forms) + "'");
    }
    return flaws;
}

}  // namespace glasslog::gui::rules
