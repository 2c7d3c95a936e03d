#include "sim/run/narrator.hpp"

#include "core/trace/kinds/lesson.hpp"
#include "sim/checkers/conditions/condition_table.hpp"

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

}  // namespace

void Narrator::define(const LetStep& let, std::int64_t value) {
    const auto* const name = std::get_if<Name>(&let.value);
    const auto* const call = std::get_if<Call>(&let.value);
    const bool is_role =
        call != nullptr && find_condition_row(call->function)->function.yields == Yields::node;
    std::string text = std::to_string(value);
    if (name != nullptr || is_role) {
        const bool exists = value >= 1 && value <= world_.node_count();
        text = exists ? world_.name_of(NodeId(static_cast<std::int32_t>(value))) : "?";
    }
    if (name != nullptr) {
        const auto other =
            values_.find(name->name.starts_with('{') ? name->name : "{" + name->name + "}");
        if (other != values_.end()) text = other->second;
    }
    values_.emplace("{" + let.name + "}", text);
}

std::string Narrator::filled(std::string text) const {
    for (const auto& [name, value] : values_) {
        for (auto at = text.find(name); at != std::string::npos; at = text.find(name, at))
            text.replace(at, name.size(), value);
    }
    return text;
}

Question Narrator::filled(Question question) const {
    question.text = filled(question.text);
    for (std::string& choice : question.choices)
        choice = filled(choice);
    return question;
}

void Narrator::narrate(const std::string& en, const std::string& pt) {
    if (listener_) listener_(en, pt);
}

void Narrator::perform(const SayStep& step) {
    const trace::kinds::Said said{filled(step.en), filled(step.pt)};
    world_.emit(no_node, said);
    narrate(said.en, said.pt);
}

void Narrator::perform(const AskStep& step) {
    question_ = AskStep{filled(step.en), filled(step.pt), step.right};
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

void Narrator::perform(const TryStep& step) {
    const trace::kinds::Suggested suggested{filled(step.en), filled(step.pt)};
    world_.emit(no_node, suggested);
    narrate("Try in the GUI: " + suggested.en, labelled("Experimente na janela: ", suggested.pt));
}

}  // namespace glasslog::sim
