#pragma once

// What the stage calls the nodes, topics and groups of a run, and which icons they have.

#include "gui/controls/icons.hpp"
#include "gui/model/text/language.hpp"

#include <map>
#include <optional>
#include <string>

namespace glasslog::gui {

// An `actor` line of a scenario. The records of a topic with an icon show it in place of their key.
struct Actor {
    Bilingual name;
    std::optional<Icon> icon;
};

struct Cast {
    // Returns the name of the actor. Without one, "b2" is "Broker 2", "c1" is "Controller 1", "z1"
    // is "ZooKeeper 1", "consumer-3" is "consumer 3", and any other name stays as it is.
    std::string name_of(const std::string& name, const Translator& tr) const;

    std::optional<Icon> icon_of(const std::string& name) const;

    // Translates a key or a value by the `word` lines: as a whole, or else word by word.
    std::string word_of(const std::string& text, const Translator& tr) const;

    // Translates a phrase whose arguments may be the names of actors, keys or values.
    std::string text_of(Phrase text, const Translator& tr) const;

    std::map<std::string, Actor> actors;
    std::map<std::string, Actor>
        words;  // a record with such a key or value has the icon as a badge
};

}  // namespace glasslog::gui
