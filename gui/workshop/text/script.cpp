#include "gui/workshop/text/script.hpp"

#include "core/base/text/wording.hpp"
#include "gui/workshop/limits.hpp"
#include "gui/workshop/text/pieces.hpp"
#include "gui/workshop/text/whole_time.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/language/parser/property_parser.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <variant>

namespace glasslog::gui::workshop {
namespace {

constexpr const char* script_name = "scenario";

std::string script_time(Instant time) {
    return sim::thousandths_text((tick_at_or_after(time) - Instant()).milliseconds()) + "s";
}

// Returns the index of the first line that begins with this word, or 0.
std::size_t find_statement(std::span<const SplitLine> lines, std::string_view keyword) {
    const auto found =
        std::ranges::find_if(lines, [&](const SplitLine& line) { return line.word(0) == keyword; });
    return found == lines.end() ? 0 : std::size_t(found - lines.begin());
}

std::optional<InputError> obstacle_to_staging(const sim::Scenario& scenario,
                                              std::span<const SplitLine> lines) {
    const auto at = [&](std::string_view keyword, const Wording& what, const Wording& hint) {
        const auto number = std::int32_t(find_statement(lines, keyword) + 1);
        return InputWording{what, {}, hint}.at(script_name, number, 1);
    };
    if (!scenario.uses.empty())
        return at("use", phrase("the workshop has no extensions"), phrase("remove this line"));
    if (!scenario.branches.empty() && scenario.branches.back().time > run_max)
        return at("branch", phrase("a branch is later than a run in the workshop can last"), {});
    return std::nullopt;
}

bool is_claim_keyword(std::string_view keyword) {
    return std::ranges::count(sim::property_words(), keyword) > 0;
}

bool adds_names(const sim::Step& step) {
    return std::holds_alternative<sim::AddBrokerStep>(step) ||
           std::holds_alternative<sim::AddTopicStep>(step) ||
           std::holds_alternative<sim::AddLoadStep>(step) ||
           std::holds_alternative<sim::GrowStep>(step);
}

// Returns false, and changes nothing, unless the line with this number is an actor or a claim.
bool erase_orphan(std::string& text, std::int32_t number) {
    const std::vector<SplitLine> lines = split_lines(text);
    if (number < 1 || number > std::ssize(lines)) return false;
    const SplitLine& line = lines[std::size_t(number - 1)];
    if (line.word(0) != "actor" && !is_claim_keyword(line.word(0))) return false;
    text.erase(std::size_t(line.text.data() - text.data()), line.text.size() + 1);
    return true;
}

std::string text_with_orphans(const Script& script, Instant edge) {
    const Outline& outline = *script.outline;
    std::string out = outline.above;
    for (const MovePtr& move : script.moves)
        out += move->lines;
    const Instant time = std::max({edge, script.end, script.steps_end()});
    return out + outline.before_end + script_time(time) + outline.after_end;
}

// Separates the lines of the moves from the others. A comment belongs to the line below it.
class ScriptDivider {
public:
    explicit ScriptDivider(std::span<const SplitLine> lines) {
        const SplitLine* last_end = nullptr;
        for (const SplitLine& line : lines) {
            if (line.word(0) == "end") last_end = &line;
        }
        for (const SplitLine& line : lines)
            &line == last_end ? take_end(line) : take(line);
        rest() += std::exchange(comments_, {});
        if (last_end == nullptr) take_end(SplitLine("end      at 0s"));
        outline.above.erase(outline.above.find_last_not_of(" \t\r\n") + 1);
        outline.above += "\n\n";
    }

    Outline outline;
    std::map<Duration, Move> moves;

private:
    std::string& rest() { return outline.before_end.empty() ? outline.above : outline.after_end; }

    // A claim can name what a branch adds only if it stands below a branch.
    std::string& place_of(const SplitLine& line) {
        const std::string_view keyword = line.word(0);
        const auto time = keyword == "branch" ? sim::to_duration(line.word(2)) : std::nullopt;
        if (time) return moves[*time].lines;
        const bool is_claim = is_claim_keyword(keyword);
        return is_claim && !moves.empty() && outline.before_end.empty() ? late_claims_ : rest();
    }

    void take(const SplitLine& line) {
        comments_.append(line.text) += '\n';
        if (line.is_comment()) return;
        place_of(line) += comments_;
        comments_.clear();
    }

    void take_end(const SplitLine& line) {
        const Piece& time = line.pieces[line.word(1) == "at" ? 2 : 1];
        outline.before_end = late_claims_ + std::exchange(comments_, {});
        outline.before_end += line.text.substr(0, time.begin);
        outline.after_end = std::string(line.text.substr(time.end())) + '\n';
    }

    std::string comments_;
    std::string late_claims_;  // between the first branch and the `end` line
};

}  // namespace

std::string branch_line(Instant time, const std::string& step) {
    return fmt::format("branch   at {} {}\n", script_time(time), step);
}

Expected<Script, InputError> Script::read(const std::string& text, const GuestConsent& consent) {
    if (text.size() > scenario_bytes_max) {
        const Wording expected = phrase("at most %1 bytes", scenario_bytes_max);
        return Unexpected{
            InputWording{phrase("the text is too long"), expected, {}}.at(script_name, 1, 1)};
    }
    sim::Scenario scenario = TRY(sim::parse_scenario(text, script_name));
    TRY(consent.admit(scenario, script_name));
    const std::vector<SplitLine> lines = split_lines(text);
    if (auto obstacle = obstacle_to_staging(scenario, lines)) return Unexpected{*obstacle};
    if (!scenario.stage) {
        const auto at = lines[find_statement(lines, "cluster")].text.data() - text.data();
        return read(std::string(text).insert(std::size_t(at), "stage    replicas\n"), consent);
    }

    ScriptDivider divided(lines);
    for (sim::Branch& branch : scenario.branches)
        divided.moves[branch.time].steps.push_back(std::move(branch.step));
    scenario.branches.clear();
    Script script;
    for (auto& [time, move] : divided.moves) {
        move.time = Instant() + time;
        script.moves.push_back(std::make_shared<const Move>(std::move(move)));
    }
    std::vector<MovePtr>& needed = divided.outline.needed_moves;
    needed = script.moves;
    while (!needed.empty() && std::ranges::none_of(needed.back()->steps, adds_names))
        needed.pop_back();
    script.end = Instant() + scenario.end;
    divided.outline.consent = consent;
    divided.outline.scenario = std::move(scenario);
    script.outline = std::make_shared<const Outline>(std::move(divided.outline));
    return script;
}

Expected<Script, InputError> Script::read_without_orphans(std::string text,
                                                          const GuestConsent& consent) {
    auto script = read(text, consent);
    while (!script && erase_orphan(text, script.error().line))
        script = read(text, consent);
    return script;
}

Instant Script::last_move_time() const {
    return moves.empty() ? Instant() : tick_at_or_after(moves.back()->time);
}

// A run plans a `chaos at` line only if it lies before the end, and planning changes the trace.
Instant Script::steps_end() const {
    const bool has_steps =
        !scenario().blocks.empty() || !scenario().chaos.empty() || !scenario().eventually.empty();
    Instant time = has_steps ? end : Instant();
    for (const sim::TimedFault& fault : scenario().timed_faults)
        time = std::max(time, Instant() + fault.time);
    return time;
}

void Script::cut_after(Instant time) {
    while (!moves.empty() && moves.back()->time > time)
        moves.pop_back();
}

// The parser finds the orphans. It sees no later gesture, which may use a dropped name again.
Script Script::without_orphans() const {
    const std::vector<MovePtr>& needed = outline->needed_moves;
    const auto first_dropped = std::ranges::mismatch(needed, moves).in1;
    if (first_dropped == needed.end()) return *this;
    const std::vector<MovePtr> kept(needed.begin(), first_dropped);
    const std::string rest = text_with_orphans({outline, kept, end}, Instant());
    if (read(rest, outline->consent)) return *this;
    const auto reread = read_without_orphans(rest, outline->consent);
    if (!reread) return *this;
    Outline smaller = *reread->outline;
    smaller.needed_moves = kept;
    return {std::make_shared<const Outline>(std::move(smaller)), moves, end};
}

std::string Script::text(Instant edge) const {
    return text_with_orphans(without_orphans(), edge);
}

}  // namespace glasslog::gui::workshop
