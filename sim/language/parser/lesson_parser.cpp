#include "sim/language/parser/lesson_parser.hpp"

#include "core/trace/kinds/field_types.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t choices_min = 2;
constexpr std::size_t choices_max = 4;

// A question as it is written, and the indexes of the choices that have a star.
struct StarredQuestion {
    Question question;
    std::vector<std::size_t> stars;
    TextPlace choices_place;
};

Expected<StarredQuestion, InputError> take_question(TokenReader& line) {
    StarredQuestion out;
    out.question.text = TRY(line.take_text());
    out.choices_place = line.place();
    std::vector<std::string>& choices = out.question.choices;
    while (!line.is_at_end()) {
        const TextPlace place = line.place();
        std::string choice = TRY(line.take_text());
        if (choice.starts_with('*')) {
            out.stars.push_back(choices.size());
            choice.erase(0, choice.find_first_not_of("* "));
        }
        if (choice.empty())
            return Unexpected{line.error_at(place,
                                            phrase("an empty choice"),
                                            phrase("a text"),
                                            phrase("remove it"))};
        choices.push_back(std::move(choice));
    }
    return out;
}

Expected<Step, InputError> take_ask(TokenReader& line) {
    StarredQuestion read = TRY(take_question(line));
    const std::size_t count = read.question.choices.size();
    if (count < choices_min || count > choices_max) {
        return Unexpected{line.error_at(read.choices_place,
                                        phrase("the number of choices is %1", count),
                                        phrase("%1 to %2 choices", choices_min, choices_max),
                                        phrase(R"(for example ask "Who leads?" "b1" "* b2")"))};
    }
    if (read.stars.size() != 1) {
        return Unexpected{
            line.error_at(read.choices_place,
                          phrase("%1 choices have a star", read.stars.size()),
                          phrase("exactly one right choice"),
                          phrase(R"(begin the right choice with a star, as in "* b2")"))};
    }
    return Step(AskStep{std::move(read.question), {}, read.stars.front()});
}

Expected<void, InputError> take_ask_translation(TokenReader& line, AskStep& ask) {
    StarredQuestion read = TRY(take_question(line));
    const std::size_t count = read.question.choices.size();
    const Wording hint = phrase("translate each choice, in the same order");
    if (count != ask.en.choices.size()) {
        return Unexpected{line.error_at(read.choices_place,
                                        phrase("the number of choices is %1", count),
                                        phrase("%1, as in ask", ask.en.choices.size()),
                                        hint)};
    }
    if (!read.stars.empty() && read.stars != std::vector{ask.right}) {
        return Unexpected{line.error_at(read.choices_place,
                                        phrase("another choice than in ask has a star"),
                                        phrase("no star, or the same one"),
                                        hint)};
    }
    ask.pt = std::move(read.question);
    return {};
}

Expected<Step, InputError> take_beat(TokenReader& line) {
    BeatStep step{TRY(line.take_text()), {}};
    if (!line.is_at_end()) step.pt = TRY(line.take_text());
    return Step(std::move(step));
}

Expected<Step, InputError> take_details(TokenReader& line, bool is_drawn) {
    DrawStep step{{}, is_drawn};
    do {
        step.details.push_back(TRY(line.take_enum<trace::StageDetail>()));
    } while (!line.is_at_end());
    return Step(std::move(step));
}

Expected<Highlight, InputError> take_highlight(TokenReader& line, const Vocabulary& words) {
    if (line.peek().kind == TokenKind::text && line.peek().text.starts_with('/') &&
        line.peek().text.find(' ') == std::string::npos) {
        auto path = TRY(line.take_text());
        return Highlight{HighlightKind::znode, std::move(path)};
    }
    for (const auto& [function, kind] : {std::pair{"high-watermark", HighlightKind::high_watermark},
                                         std::pair{"last-stable", HighlightKind::last_stable},
                                         std::pair{"offsets", HighlightKind::log}}) {
        if (!line.is_at_call() || !line.skip(function)) continue;
        TRY(line.take_sign("("));
        std::string partition = TRY(line.take_name(phrase("a partition"), words.partitions));
        TRY(line.take_sign(")"));
        if (kind == HighlightKind::log) line.skip("from");  // a mark follows
        return Highlight{kind, std::move(partition)};
    }
    const std::string word = line.peek().text;
    const bool is_name =
        std::ranges::count(words.nodes, word) + std::ranges::count(words.lets, word) > 0;
    if (word == "{" || line.is_at_call() || is_name) {
        auto node = TRY(take_node(line, words));
        return Highlight{HighlightKind::node, std::move(node)};
    }
    std::vector<std::string> names = words.nodes;
    names.insert(names.end(), words.partitions.begin(), words.partitions.end());
    names.insert(names.end(), words.groups.begin(), words.groups.end());
    names.insert(names.end(), words.queues.begin(), words.queues.end());
    TRY(line.take_name(
        phrase("high-watermark(PARTITION), last-stable(PARTITION), or a node, partition or group"),
        names));
    const bool is_group =
        std::ranges::count(words.groups, word) + std::ranges::count(words.queues, word) > 0;
    return Highlight{is_group ? HighlightKind::group : HighlightKind::log, word};
}

template <typename T>
bool has_step(const Block& block) {
    return std::ranges::any_of(block.steps,
                               [](const Step& step) { return std::holds_alternative<T>(step); });
}

bool has_open_question(const std::vector<Block>& blocks) {
    bool is_open = false;
    for (const Block& block : blocks) {
        for (const Step& step : block.steps) {
            if (std::holds_alternative<AskStep>(step)) is_open = true;
            if (std::holds_alternative<RevealStep>(step)) is_open = false;
        }
    }
    return is_open;
}

std::string with_translation(const char* word, const std::string& en, const std::string& pt) {
    if (pt.empty()) return fmt::format("{} \"{}\"", word, en);
    return fmt::format("{0} \"{1}\"\n         {0}.pt \"{2}\"", word, en, pt);
}

}  // namespace

const std::vector<std::string>& lesson_words() {
    static const std::vector<std::string> words{"say",
                                                "say.pt",
                                                "beat",
                                                "note",
                                                "note.pt",
                                                "draw",
                                                "hide",
                                                "ask",
                                                "ask.pt",
                                                "reveal",
                                                "highlight",
                                                "show",
                                                "try",
                                                "try.pt"};
    return words;
}

Expected<Step, InputError> take_lesson_step(TokenReader& line,
                                            const Vocabulary& words,
                                            const std::string& word,
                                            TextPlace place) {
    if (word == "say") return Step(SayStep{TRY(line.take_text()), {}});
    if (word == "try") return Step(TryStep{TRY(line.take_text()), {}});
    if (word == "note") return Step(NoteStep{TRY(line.take_text()), {}});
    if (word == "draw" || word == "hide") return take_details(line, word == "draw");
    if (word == "ask") return take_ask(line);
    if (word == "beat") return take_beat(line);
    if (word == "reveal") return Step(RevealStep{});
    if (word == "highlight") {
        HighlightStep step;
        do {
            step.targets.push_back(TRY(take_highlight(line, words)));
        } while (!line.is_at_end());
        return Step(std::move(step));
    }
    if (word == "show") {
        static const std::vector<std::string> panes{"map",
                                                    "logs",
                                                    "groups",
                                                    "transactions",
                                                    "quorum",
                                                    "zookeeper",
                                                    "failover",
                                                    "metrics",
                                                    "disk",
                                                    "values"};
        ShowStep step;
        do {
            step.panes.push_back(TRY(line.take_one_of(panes)));
        } while (!line.is_at_end());
        return Step(std::move(step));
    }
    const std::string english = word.substr(0, word.find('.'));
    const std::string step = fmt::format("{} {} step", english == "ask" ? "an" : "a", english);
    return Unexpected{line.error_at(place,
                                    phrase("%1 without %2", word, step),
                                    phrase("%1 directly before it", step),
                                    {})};
}

Expected<bool, InputError> take_translation(TokenReader& line, std::vector<Step>& steps) {
    if (steps.empty()) return false;
    auto* const say = std::get_if<SayStep>(&steps.back());
    auto* const ask = std::get_if<AskStep>(&steps.back());
    auto* const suggestion = std::get_if<TryStep>(&steps.back());
    auto* const note = std::get_if<NoteStep>(&steps.back());
    if (say != nullptr && line.skip("say.pt")) {
        say->pt = TRY(line.take_text());
    } else if (note != nullptr && line.skip("note.pt")) {
        note->pt = TRY(line.take_text());
    } else if (ask != nullptr && line.skip("ask.pt")) {
        TRY(take_ask_translation(line, *ask));
    } else if (suggestion != nullptr && line.skip("try.pt")) {
        suggestion->pt = TRY(line.take_text());
    } else {
        return false;
    }
    return true;
}

Expected<void, InputError> check_lesson_order(const TokenReader& line,
                                              TextPlace place,
                                              const Step& step,
                                              const std::vector<Block>& blocks) {
    const bool is_reveal = std::holds_alternative<RevealStep>(step);
    const bool is_ask = std::holds_alternative<AskStep>(step);
    if (is_reveal && !has_open_question(blocks)) {
        return Unexpected{line.error_at(place,
                                        phrase("reveal without an open question"),
                                        phrase("an ask step above"),
                                        phrase("each reveal answers the last ask before it"))};
    }
    if (is_ask && has_step<RevealStep>(blocks.back())) {
        return Unexpected{line.error_at(place,
                                        phrase("ask after reveal in one block"),
                                        phrase("one question at each stop"),
                                        phrase("begin a new block, as in after 100ms say"))};
    }
    const bool needs_say = is_reveal || is_ask || std::holds_alternative<HighlightStep>(step);
    if (!needs_say || has_step<SayStep>(blocks.back())) return {};
    const char* const word = is_reveal ? "reveal" : (is_ask ? "ask" : "highlight");
    return Unexpected{line.error_at(place,
                                    phrase("%1 without a say step", word),
                                    phrase("a say step before it, in the same block"),
                                    phrase("a lesson stops only at a say step"))};
}

std::string print_lesson_step(const SayStep& step) {
    return with_translation("say", step.en, step.pt);
}

std::string print_lesson_step(const BeatStep& step) {
    const std::string out = fmt::format("beat \"{}\"", step.en);
    return step.pt.empty() ? out : fmt::format("{} \"{}\"", out, step.pt);
}

std::string print_lesson_step(const NoteStep& step) {
    return with_translation("note", step.en, step.pt);
}

std::string print_lesson_step(const DrawStep& step) {
    std::string out = step.is_drawn ? "draw" : "hide";
    for (const trace::StageDetail detail : step.details)
        out += fmt::format(" {}", trace::spelling(detail));
    return out;
}

std::string print_lesson_step(const AskStep& step) {
    std::string out = fmt::format("ask \"{}\"", step.en.text);
    for (std::size_t i = 0; i < step.en.choices.size(); ++i)
        out += fmt::format(" \"{}{}\"", i == step.right ? "* " : "", step.en.choices[i]);
    if (step.pt.choices.empty()) return out;
    out += fmt::format("\n         ask.pt \"{}\"", step.pt.text);
    for (const std::string& choice : step.pt.choices)
        out += fmt::format(" \"{}\"", choice);
    return out;
}

std::string print_lesson_step(const RevealStep& /*step*/) {
    return "reveal";
}

std::string print_lesson_step(const HighlightStep& step) {
    std::string out = "highlight";
    for (const Highlight& target : step.targets) {
        if (target.kind == HighlightKind::high_watermark) {
            out += fmt::format(" high-watermark({})", target.name);
        } else if (target.kind == HighlightKind::last_stable) {
            out += fmt::format(" last-stable({})", target.name);
        } else if (target.kind == HighlightKind::znode) {
            out += fmt::format(" \"{}\"", target.name);
        } else {
            out += " " + target.name;
        }
    }
    return out;
}

std::string print_lesson_step(const ShowStep& step) {
    return fmt::format("show {}", fmt::join(step.panes, " "));
}

std::string print_lesson_step(const TryStep& step) {
    return with_translation("try", step.en, step.pt);
}

}  // namespace glasslog::sim
