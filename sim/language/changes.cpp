#include "sim/language/changes.hpp"

#include "sim/language/parser/security_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

namespace glasslog::sim {
namespace {

template <typename T>
using Read = Expected<T, InputError>;

// Limits both changes and offers, because each one can cause another pass over the setup.
constexpr std::size_t changes_max = 100;

// The lines of a file that are not empty. Changes and offers are read up to their names.
struct Lines {
    std::vector<TokenReader> changes;
    std::vector<TokenReader> offers;
    std::vector<TokenReader> others;
    std::vector<TokenReader> setup;  // those among `others` that print_setup() writes
    std::int32_t count = 0;
};

bool is_setup(const TokenReader& line) {
    const std::string& word = line.peek().text;
    return word == "cluster" || word == "net" || word == "disk" || word == "topic" ||
           word == "load" || word == "guest" || is_security_line(word);
}

Read<Lines> split_lines(std::string_view text, const std::string& where) {
    Lines lines;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        TokenReader line = TRY(TokenReader::split(text.substr(0, end), where, ++lines.count));
        text.remove_prefix(std::min(end + 1, text.size()));
        if (line.skip("change")) {
            lines.changes.push_back(line);
        } else if (line.skip("offer")) {
            lines.offers.push_back(line);
        } else if (!line.is_empty()) {
            lines.others.push_back(line);
            if (is_setup(line)) lines.setup.push_back(line);
        }
        if (std::max(lines.changes.size(), lines.offers.size()) > changes_max) {
            return Unexpected{line.error_at(line.place(),
                                            phrase("too many changes or offers"),
                                            phrase("at most %1 of each", changes_max),
                                            {})};
        }
    }
    return lines;
}

// The name by which a change refers to this line; empty if the line cannot be changed.
std::string name_of(TokenReader line) {
    if (line.skip("cluster")) return "cluster";
    return line.skip("topic") || line.skip("load") || line.skip("guest") ? line.peek().text : "";
}

Read<std::vector<TokenReader>> changed(std::vector<TokenReader> lines,
                                       std::span<const TokenReader> changes) {
    if (changes.empty()) return lines;
    std::vector<std::string> names;
    std::vector<std::size_t> indexes;
    for (std::size_t i = 0; i < lines.size(); ++i) {
        std::string name = name_of(lines[i]);
        if (name.empty()) continue;
        names.push_back(std::move(name));
        indexes.push_back(i);
    }
    for (TokenReader change : changes) {
        const std::string name = TRY(change.take_name(phrase("cluster, a topic or a load"), names));
        const auto found = std::ranges::find(names, name) - names.begin();
        lines[indexes[static_cast<std::size_t>(found)]].append(change);
    }
    return lines;
}

Read<Scenario> parse_setup(const Lines& lines,
                           std::span<const TokenReader> changes,
                           const LineParser& parse) {
    std::vector<TokenReader> setup = TRY(changed(lines.setup, changes));
    return parse(std::move(setup), lines.count);
}

// Some errors are found only after a whole line, such as an unknown setting of the brokers.
InputError moved_to(const TokenReader& change, InputError error) {
    if (error.line == change.place().line) return error;
    return change.error_at(change.place(), wording_of(error));
}

// Reports the first change after which the setup stays invalid. Earlier ones can be invalid for a
// while: `idempotent` before `acks=all`.
Read<void> check_changes(const Lines& lines, const LineParser& parse) {
    const std::span<const TokenReader> changes = lines.changes;
    Read<void> result;
    for (std::size_t count = changes.size(); count > 0; --count) {
        const auto setup = parse_setup(lines, changes.first(count), parse);
        if (setup) break;
        result = Unexpected{moved_to(changes[count - 1], setup.error())};
    }
    return result;
}

Read<std::vector<Change>> take_changes(std::vector<TokenReader> lines) {
    std::vector<Change> changes;
    for (TokenReader& line : lines)
        changes.push_back(TRY(take_change(line)));
    return changes;
}

}  // namespace

Expected<Scenario, InputError> parse_with_changes(std::string_view text,
                                                  const std::string& where,
                                                  const LineParser& parse) {
    Lines lines = TRY(split_lines(text, where));
    if (lines.changes.empty() && lines.offers.empty())
        return parse(std::move(lines.others), lines.count);
    const auto unchanged = parse_setup(lines, {}, parse);
    if (!unchanged) {
        // The cause can be in another line, such as a misspelled `cluster`.
        TRY(parse(std::move(lines.others), lines.count));
        return Unexpected{unchanged.error()};
    }
    std::vector<Change> changes = TRY(take_changes(lines.changes));
    std::vector<Change> offers = TRY(take_changes(lines.offers));
    TRY(check_changes(lines, parse));
    for (const TokenReader& offer : lines.offers) {
        const auto setup = parse_setup(lines, std::span(&offer, 1), parse);
        if (!setup) return Unexpected{moved_to(offer, setup.error())};
    }
    std::vector<TokenReader> all = TRY(changed(std::move(lines.others), lines.changes));
    Scenario scenario = TRY(parse(std::move(all), lines.count));
    if (!changes.empty()) scenario.unchanged_setup = print_setup(*unchanged);
    scenario.changes = std::move(changes);
    scenario.offers = std::move(offers);
    return scenario;
}

Expected<Change, InputError> take_change(TokenReader& line) {
    Change change;
    change.name = TRY(line.take_word(phrase("cluster, a topic or a load")));
    if (line.is_at_end()) return Unexpected{line.error(phrase("a setting, such as acks=all"))};
    while (!line.is_at_end()) {
        const Token token = line.peek();
        const bool is_attached =
            token.kind == TokenKind::text ? change.words.ends_with('=') : token.text == ",";
        if (!change.words.empty() && !is_attached) change.words += ' ';
        if (token.kind == TokenKind::text) {
            change.words += '"' + TRY(line.take_text()) + '"';
        } else {
            change.words += token.text;
            line.skip(token.text);
        }
    }
    return change;
}

}  // namespace glasslog::sim
