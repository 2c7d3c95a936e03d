#include "gui/workshop/text/rewrites.hpp"

#include "gui/workshop/text/pieces.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::gui::workshop {
namespace {

using NameSet = std::set<std::string, std::less<>>;

// Returns the servers that are not brokers.
NameSet voters_of(const sim::Scenario& scenario) {
    NameSet names(scenario.ensemble.begin(), scenario.ensemble.end());
    if (!scenario.is_combined)
        names.insert(scenario.controllers.begin(), scenario.controllers.end());
    return names;
}

// True if this piece of a `cluster` line belongs to the old quorum.
bool is_about_quorum(const SplitLine& line,
                     std::size_t index,
                     const sim::Scenario& old,
                     const gestures::SetQuorum& quorum) {
    const auto is_option = [&](std::string_view word) {
        return word == "controllers" || word == "ensemble" || word == "coordination" ||
               (word == "release" && quorum.is_zookeeper);
    };
    const std::string_view word = line.word(index);
    if (is_option(word) || (index > 0 && is_option(line.word(index - 1)))) return true;
    if (voters_of(old).contains(word)) return true;
    return !quorum.is_zookeeper && std::ranges::any_of(old.ensemble_configs, [&](const auto& one) {
        return word.starts_with(one.first + "=");
    });
}

// Puts `words` where the old quorum began, or else behind the last word.
std::string replace_quorum(const SplitLine& line,
                           std::string words,
                           const sim::Scenario& old,
                           const gestures::SetQuorum& quorum) {
    std::string out;
    std::size_t copied = 0;
    for (std::size_t i = 0; i < line.pieces.size(); ++i) {
        const Piece& piece = line.pieces[i];
        const bool is_old = is_about_quorum(line, i, old, quorum);
        if (is_old || piece.kind == Piece::Kind::comment) out += std::exchange(words, {});
        if (!is_old) out += line.text.substr(copied, piece.end() - copied);
        copied = piece.end();
    }
    return out + words;
}

std::string replace_quorum(const Outline& outline,
                           const std::string& text,
                           const gestures::SetQuorum& quorum) {
    const std::string words =
        quorum.is_zookeeper ? fmt::format("   ensemble {}   coordination zookeeper", quorum.count)
                            : fmt::format("   controllers {}", quorum.count);
    std::string out;
    for (const SplitLine& line : split_lines(text)) {
        if (line.word(0) == "cluster") {
            out += replace_quorum(line, words, outline.scenario, quorum) + '\n';
        } else if (line.word(0) == "change" && line.word(1) == "cluster") {
            const std::string rest = replace_quorum(line, "", outline.scenario, quorum);
            if (!SplitLine(rest).word(2).empty()) out += rest + '\n';
        } else {
            out.append(line.text) += '\n';
        }
    }
    return out;
}

std::string cluster_line_in(const std::string& text) {
    for (const SplitLine& line : split_lines(text)) {
        if (line.word(0) == "cluster") return std::string(line.text);
    }
    return {};
}

// The label of a fault that is dropped vanishes too, and takes its `heal` step with it.
bool names_vanished(const Move& move, NameSet& vanished) {
    bool is_found = false;
    for (const sim::Step& step : move.steps) {
        if (const auto* heal = std::get_if<sim::HealStep>(&step))
            is_found = is_found || vanished.contains(heal->label);
        const auto* const fault = std::get_if<sim::FaultStep>(&step);
        if (fault == nullptr) continue;
        for (const std::string& node : fault->nodes)
            is_found = is_found || vanished.contains(node);
        if (is_found && !fault->label.empty()) vanished.insert(fault->label);
    }
    return is_found;
}

bool is_claim_about_end(const SplitLine& line) {
    const std::string_view keyword = line.word(0);
    return (keyword == "expect" && line.word(1) != "violation") || keyword == "eventually" ||
           keyword == "sometimes" || keyword == "measure";
}

// A line with further statements stays, because one of them may affect the run.
bool is_about_whole_story(const SplitLine& line) {
    std::string_view keyword = line.word(0);
    if (keyword.ends_with(".pt")) keyword.remove_suffix(3);
    if (keyword == "homework" || keyword == "offer") return true;
    return (keyword == "about" || keyword == "task" || keyword == "twin-of") &&
           line.word(2).empty();
}

bool is_part_of_block(const SplitLine& line) {
    const std::string_view keyword = line.word(0);
    return (line.is_indented() && keyword != "branch") || keyword == "at" || keyword == "after" ||
           keyword == "when" || keyword == "try" || keyword == "try.pt";
}

// The statements of the header may share a line, and each is a word with one value.
std::string without_titles(const SplitLine& line) {
    std::string out;
    std::size_t copied = 0;
    for (std::size_t i = 0; i + 1 < line.pieces.size(); i += 2) {
        const bool is_title = line.word(i) == "scenario" || line.word(i) == "scenario.pt";
        if (!is_title || line.pieces[i + 1].kind != Piece::Kind::quoted) continue;
        out += line.text.substr(copied, line.pieces[i].begin - copied);
        copied = i + 2 < line.pieces.size() ? line.pieces[i + 2].begin : line.text.size();
    }
    return out.append(line.text.substr(copied));
}

std::string with_guest_in(const SplitLine& line, const std::string& folder) {
    std::string text(line.text);
    const auto is_quoted = [&](std::size_t index) {
        return index < line.pieces.size() && line.pieces[index].kind == Piece::Kind::quoted;
    };
    if (line.word(0) != "guest" || !is_quoted(2)) return text;
    for (std::size_t i = 3; i < line.pieces.size(); ++i) {
        if (line.word(i) != "in" || !is_quoted(i + 1)) continue;
        const Piece& directory = line.pieces[i + 1];
        if (directory.text.starts_with("\"/")) return text;
        return text.insert(directory.begin + 1, folder + "/");
    }
    return text.insert(line.pieces[2].end(), fmt::format(" in \"{}\"", folder));
}

}  // namespace

std::string title_from(std::string typed) {
    std::ranges::replace(typed, '"', '\'');
    std::ranges::replace_if(typed, [](unsigned char c) { return c < ' '; }, ' ');
    typed.erase(typed.find_last_not_of(' ') + 1);
    return typed.erase(0, typed.find_first_not_of(' '));
}

Bilingual title_in(const std::string& scenario) {
    Bilingual title;
    for (const SplitLine& line : split_lines(scenario)) {
        for (std::size_t i = 0; i + 1 < line.pieces.size(); i += 2) {
            const std::string_view value = line.pieces[i + 1].text;
            if (line.pieces[i + 1].kind != Piece::Kind::quoted || value.size() < 2) continue;
            if (line.word(i) == "scenario") title.en = value.substr(1, value.size() - 2);
            if (line.word(i) == "scenario.pt") title.pt = value.substr(1, value.size() - 2);
        }
    }
    return title;
}

std::string with_title(const std::string& scenario, const std::string& title) {
    std::string out = fmt::format("scenario \"{}\"\n", title);
    for (const SplitLine& line : split_lines(scenario)) {
        const std::string rest = without_titles(line);
        if (!rest.empty() || line.is_blank()) out += rest + '\n';
    }
    return out;
}

std::string with_guests_in(const std::string& scenario, const std::string& folder) {
    if (folder.find('"') != folder.npos) return scenario;  // The language cannot quote it.
    std::string out;
    for (const SplitLine& line : split_lines(scenario))
        out += with_guest_in(line, folder) + '\n';
    return out;
}

Expected<Script, InputError> with_quorum(const Script& script, const gestures::SetQuorum& quorum) {
    const auto rewritten = [&](const Script& old) {
        return replace_quorum(*old.outline, old.text(old.last_move_time()), quorum);
    };
    Script kept{script.outline, {}, script.end};
    // Other lines may name what a move adds, so they cannot be read without the moves.
    const Script bare = TRY(Script::read(cluster_line_in(rewritten(kept))));
    NameSet vanished = voters_of(script.scenario());
    for (const std::string& name : voters_of(bare.scenario()))
        vanished.erase(name);
    for (const MovePtr& move : script.moves) {
        if (!names_vanished(*move, vanished)) kept.moves.push_back(move);
    }
    return Script::read(rewritten(kept), script.outline->consent);
}

Expected<Script, InputError> with_first_blocks(const Script& script, std::size_t block_count) {
    const std::string text = script.text(script.last_move_time());
    std::string out;
    std::size_t blocks_begun = 0;
    for (const SplitLine& line : split_lines(text)) {
        const std::string_view keyword = line.word(0);
        if (keyword == "at" || keyword == "after" || keyword == "when") ++blocks_begun;
        const bool is_late = blocks_begun > block_count && is_part_of_block(line);
        if (is_late || is_claim_about_end(line) || is_about_whole_story(line)) continue;
        out.append(line.text) += '\n';
    }
    return Script::read_without_orphans(std::move(out), script.outline->consent);
}

}  // namespace glasslog::gui::workshop
