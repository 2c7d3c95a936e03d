#include "sim/run/narrator.hpp"

#include "core/trace/kinds/lesson.hpp"
#include "core/trace/kinds/stage.hpp"
#include "sim/checkers/conditions/condition_table.hpp"
#include "sim/run/spoken_name.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace glasslog::sim {
namespace {

// Empty if the text is empty: a label is not a translation.
std::string labelled(const std::string& label, const std::string& text) {
    return text.empty() ? text : label + text;
}

// "b) a follower"; empty without such a choice.
std::string choice_text(const Question& question, std::size_t index) {
    if (index >= question.choices.size()) return {};
    return fmt::format("{}) {}", static_cast<char>('a' + index), question.choices[index]);
}

std::string with_values(std::string text, const std::map<std::string, std::string>& values) {
    for (const auto& [name, value] : values) {
        for (auto at = text.find(name); at != std::string::npos;
             at = text.find(name, at + value.size()))
            text.replace(at, name.size(), value);
    }
    return text;
}

Question with_values(Question question, const std::map<std::string, std::string>& values) {
    question.text = with_values(question.text, values);
    for (std::string& choice : question.choices)
        choice = with_values(choice, values);
    return question;
}

// Removes the stars of each *stress* from a sentence, and returns the words of the first one.
std::string take_stress(std::string& sentence) {
    std::string first;
    for (auto open = sentence.find('*'); open != std::string::npos;
         open = sentence.find('*', open)) {
        const std::size_t close = sentence.find('*', open + 1);
        if (close == std::string::npos) break;
        if (first.empty()) first = sentence.substr(open + 1, close - open - 1);
        sentence.erase(close, 1).erase(open, 1);
    }
    return first;
}

}  // namespace

void Narrator::define(const LetStep& let, std::int64_t value) {
    const auto* const name = std::get_if<Name>(&let.value);
    const auto* const call = std::get_if<Call>(&let.value);
    const bool is_role =
        call != nullptr && find_condition_row(call->function)->function.yields == Yields::node;
    SpokenName spoken{std::to_string(value), std::to_string(value)};
    if (name != nullptr || is_role) {
        const bool exists = value >= 1 && value <= world_.node_count();
        spoken =
            spoken_name(scenario_,
                        exists ? world_.name_of(NodeId(static_cast<std::int32_t>(value))) : "?");
    }
    if (name != nullptr) {
        const std::string other = name->name.starts_with('{') ? name->name : "{" + name->name + "}";
        if (english_.contains(other)) spoken = {english_.at(other), portuguese_.at(other)};
    }
    english_.emplace("{" + let.name + "}", spoken.en);
    portuguese_.emplace("{" + let.name + "}", spoken.pt);
}

void Narrator::narrate(const std::string& en, const std::string& pt) {
    if (listener_) listener_(en, pt);
}

void Narrator::perform(const SayStep& step) {
    trace::kinds::Said said{with_values(step.en, english_), with_values(step.pt, portuguese_)};
    trace::kinds::Stressed stressed;
    if (scenario_.stage) stressed = {take_stress(said.en), take_stress(said.pt)};
    world_.emit(no_node, said);
    if (!stressed.en.empty() || !stressed.pt.empty()) world_.emit(no_node, stressed);
    narrate(said.en, said.pt);
}

void Narrator::perform(const AskStep& step) {
    question_ =
        AskStep{with_values(step.en, english_), with_values(step.pt, portuguese_), step.right};
    const auto& [en, pt, right] = *question_;
    world_.emit(no_node,
                trace::kinds::Asked{en.text,
                                    pt.text,
                                    fmt::format("{}", fmt::join(en.choices, "\n")),
                                    fmt::format("{}", fmt::join(pt.choices, "\n")),
                                    static_cast<std::int32_t>(right)});
    narrate("Question: " + en.text, labelled("Pergunta: ", pt.text));
    for (std::size_t i = 0; i < en.choices.size(); ++i)
        narrate("  " + choice_text(en, i), labelled("  ", choice_text(pt, i)));
}

void Narrator::perform(const RevealStep& /*step*/) {
    if (!question_) return;
    const AskStep ask = *std::exchange(question_, std::nullopt);
    world_.emit(no_node, trace::kinds::Revealed{});
    narrate("Answer: " + choice_text(ask.en, ask.right),
            labelled("Resposta: ", choice_text(ask.pt, ask.right)));
}

void Narrator::perform(const HighlightStep& step) {
    std::vector<std::string> targets;
    for (const auto& [kind, name] : step.targets) {
        if (kind == HighlightKind::log) targets.push_back("log:" + name);
        if (kind == HighlightKind::high_watermark) targets.push_back("hw:" + name);
        if (kind == HighlightKind::last_stable) targets.push_back("lso:" + name);
        if (kind == HighlightKind::group) targets.push_back("group:" + name);
        if (kind == HighlightKind::znode) targets.push_back("znode:" + name);
        if (kind != HighlightKind::node) continue;
        for (const NodeId node : find_nodes_(name))
            targets.push_back(fmt::format("node:{}", node.value()));
    }
    world_.emit(no_node, trace::kinds::Highlighted{fmt::format("{}", fmt::join(targets, " "))});
}

void Narrator::perform(const ShowStep& step) {
    world_.emit(no_node, trace::kinds::PanesShown{fmt::format("{}", fmt::join(step.panes, " "))});
}

void Narrator::perform(const DrawStep& step) {
    for (const trace::StageDetail detail : step.details)
        world_.emit(no_node, trace::kinds::DetailChanged{detail, step.is_drawn});
}

void Narrator::perform(const TryStep& step) {
    const trace::kinds::Suggested suggested{with_values(step.en, english_),
                                            with_values(step.pt, portuguese_)};
    world_.emit(no_node, suggested);
    narrate("Try in the GUI: " + suggested.en, labelled("Experimente na janela: ", suggested.pt));
}

}  // namespace glasslog::sim
