#pragma once

// Types for the fields of events that are encoded as strings, but have a structure. Only these
// types know the encoding. The code that emits or reads an event uses enumerators and vectors.

#include "core/base/check.hpp"
#include "core/base/ids.hpp"

#include <fmt/core.h>

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::trace {

// A vocabulary is an enum with a function `spellings(Enum)`, which returns the word of each
// enumerator, in their order. The words are part of the trace format.
template <typename Enum>
inline constexpr std::array spellings_of = spellings(Enum{});

template <typename Enum>
constexpr const char* spelling(Enum value) {
    return spellings_of<Enum>[static_cast<std::size_t>(value)];
}

// A word of a vocabulary. It keeps a word that this version does not know, as in the trace of a
// newer version or in the response of another broker. Such a word equals no enumerator.
template <typename Enum>
class Word {
public:
    Word() = default;

    Word(Enum value) : text_(spelling(value)) {}

    // Lets a test spell the word as a trace does.
    template <std::size_t Size>
    Word(const char (&literal)[Size]) : text_(literal) {
        CHECK(empty() || value().has_value(), "'{}' is not in the vocabulary", text_);
    }

    static Word from_text(std::string_view text) {
        Word word;
        word.text_ = text;
        return word;
    }

    // Returns nothing for an empty or unknown word.
    std::optional<Enum> value() const {
        for (std::size_t i = 0; i < spellings_of<Enum>.size(); ++i) {
            if (text_ == spellings_of<Enum>[i]) return static_cast<Enum>(i);
        }
        return std::nullopt;
    }

    template <typename... Enums>
    bool is_one_of(Enums... values) const {
        return ((*this == values) || ...);
    }

    bool empty() const { return text_.empty(); }

    const std::string& text() const { return text_; }

    friend bool operator==(const Word&, const Word&) = default;

    friend bool operator==(const Word& word, Enum value) { return word.text_ == spelling(value); }

private:
    std::string text_;
};

// The offsets from `first` to `last`, inclusive. A list writes it as "3-7", or as "3".
struct OffsetSpan {
    Offset first;
    Offset last;
};

// Items that are separated by commas. Item is NodeId, OffsetSpan, or a std::string without a comma.
template <typename Item>
class CommaList {
public:
    CommaList() = default;

    CommaList(const std::vector<Item>& items);

    // Lets a test spell the list as a trace does.
    template <std::size_t Size>
    CommaList(const char (&literal)[Size]) : text_(literal) {}

    static CommaList from_text(std::string_view text) {
        CommaList list;
        list.text_ = text;
        return list;
    }

    void add(const Item& item);

    // Skips an item that is malformed, because a trace can contain anything.
    std::vector<Item> items() const;

    bool empty() const { return text_.empty(); }

    const std::string& text() const { return text_; }

    friend bool operator==(const CommaList&, const CommaList&) = default;

private:
    std::string text_;
};

using NodeList = CommaList<NodeId>;            // "1,3,2"
using OffsetList = CommaList<OffsetSpan>;      // "0-3,7"
using PartitionList = CommaList<std::string>;  // "orders-0,orders-1"
using NameList = CommaList<std::string>;       // "b1,others"

}  // namespace glasslog::trace

template <typename Enum>
struct fmt::formatter<glasslog::trace::Word<Enum>> : fmt::formatter<fmt::string_view> {
    fmt::appender format(const glasslog::trace::Word<Enum>& word, format_context& context) const {
        return fmt::formatter<fmt::string_view>::format(word.text(), context);
    }
};
