// Parses and prints the conditions of a scenario; declared in step_parser.hpp, scenario.hpp and
// condition_function.hpp.

#include "core/base/overloaded.hpp"
#include "core/base/text/parse.hpp"
#include "sim/language/parser/step_parser.hpp"
#include "sim/language/parser/zookeeper_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

struct SubjectNames {
    Subject subject;
    const char* text;
    std::vector<std::string> Vocabulary::* names;  // null if any path is allowed
};

constexpr SubjectNames subject_names[]{
    {Subject::partition, tr_later("a partition"), &Vocabulary::partitions},
    {Subject::producer, tr_later("a producer"), &Vocabulary::producers},
    {Subject::consumer, tr_later("a consumer"), &Vocabulary::consumers},
    {Subject::writer, tr_later("a load with transactions"), &Vocabulary::writers},
    {Subject::member, tr_later("a consumer in a group"), &Vocabulary::members},
    {Subject::group, tr_later("a group"), &Vocabulary::groups},
    {Subject::queue, tr_later("a share group"), &Vocabulary::queues},
    {Subject::creator, tr_later("a load that creates topics"), &Vocabulary::creators},
    {Subject::changer, tr_later("a load that changes the voters"), &Vocabulary::changers},
    {Subject::mover, tr_later("a load that reassigns replicas"), &Vocabulary::movers},
    {Subject::pipeline, tr_later("a load that pipelines requests"), &Vocabulary::pipelines},
    {Subject::resumer, tr_later("a source or a job"), &Vocabulary::resumers},
    {Subject::registry, tr_later("a registry"), &Vocabulary::registries},
    {Subject::guest, tr_later("a guest"), &Vocabulary::guests},
    {Subject::server, tr_later("a broker or controller"), &Vocabulary::servers},
    {Subject::zookeeper_client, tr_later("a client of ZooKeeper"), &Vocabulary::nodes},
    {Subject::znode, tr_later("a znode"), nullptr},
    {Subject::opener, tr_later("a node that opens connections"), &Vocabulary::nodes},
    {Subject::node, tr_later("a node"), &Vocabulary::nodes},
};

const SubjectNames& names_of_subject(Subject subject) {
    return *std::ranges::find(subject_names, subject, &SubjectNames::subject);
}

Expected<std::string, InputError> take_subject(TokenReader& line,
                                               const Vocabulary& words,
                                               Subject subject) {
    const SubjectNames& choice = names_of_subject(subject);
    if (choice.names == nullptr) return take_znode_path(line);
    const bool is_node = choice.names == &Vocabulary::nodes || choice.names == &Vocabulary::servers;
    if (is_node && line.skip("{")) {
        const std::string let =
            TRY(line.take_name(phrase("a name defined by a let above"), words.lets));
        TRY(line.take_sign("}"));
        return "{" + let + "}";
    }
    return line.take_name(phrase(choice.text), words.*choice.names);
}

// Parses "(billing)" or "(billing, "ready")".
Expected<Term, InputError> take_call_of_guest(TokenReader& line,
                                              const Vocabulary& words,
                                              const std::string& function,
                                              TextPlace place) {
    TRY(line.take_sign("("));
    auto guest = TRY(take_subject(line, words, Subject::guest));
    ::glasslog::sim::Call call{function, std::move(guest), place};
    if (line.skip(",")) call.text = TRY(line.take_text());
    TRY(line.take_sign(")"));
    return Term(std::move(call));
}

std::string print_call(const ::glasslog::sim::Call& call) {
    if (call.text.empty()) return fmt::format("{}({})", call.function, call.argument);
    return fmt::format("{}({}, \"{}\")", call.function, call.argument, call.text);
}

constexpr std::array<std::pair<std::string_view, Relation>, 8> relations{
    {{"in", Relation::in},
     {"not in", Relation::not_in},
     {"==", Relation::equal},
     {"!=", Relation::unequal},
     {"<=", Relation::at_most},
     {">=", Relation::at_least},
     {"<", Relation::less},
     {">", Relation::more}}};

Expected<Relation, InputError> take_relation(TokenReader& line) {
    if (line.skip("not")) {
        TRY(line.take_one_of({"in"}));
        return Relation::not_in;
    }
    for (const auto& [sign, relation] : relations) {
        if (line.skip(sign)) return relation;
    }
    return Unexpected{line.error(phrase("==, !=, <, <=, >, >=, in or not in"))};
}

bool takes_set(const Comparison& comparison, const TokenReader& line, const Vocabulary& words) {
    const Relation relation = comparison.relation;
    if (relation == Relation::in || relation == Relation::not_in) return true;
    const auto* const call = std::get_if<::glasslog::sim::Call>(&comparison.left);
    if (call == nullptr) return false;
    const auto function =
        std::ranges::find(words.functions, call->function, &ConditionFunction::name);
    return function->yields == Yields::isr && line.peek().text == "{" &&
           (relation == Relation::equal || relation == Relation::unequal);
}

Expected<std::vector<Term>, InputError> take_set(TokenReader& line, const Vocabulary& words) {
    std::vector<Term> set;
    TRY(line.take_sign("{"));
    do {
        set.emplace_back(TRY(take_term(line, words)));
    } while (line.skip(","));
    TRY(line.take_sign("}"));
    return set;
}

std::string print_right(const Comparison& comparison) {
    if (comparison.set.empty()) return print(comparison.right);
    std::string out;
    for (const Term& term : comparison.set)
        out += (out.empty() ? "{" : ", ") + print(term);
    return out + "}";
}

}  // namespace

const char* subject_text(Subject subject) {
    return names_of_subject(subject).text;
}

Expected<std::string, InputError> take_argument(TokenReader& line,
                                                const Vocabulary& words,
                                                Subject subject) {
    TRY(line.take_sign("("));
    std::string argument = TRY(take_subject(line, words, subject));
    TRY(line.take_sign(")"));
    return argument;
}

Expected<Term, InputError> take_term(TokenReader& line, const Vocabulary& words) {
    const TextPlace place = line.place();
    if (line.peek().kind == TokenKind::word) {
        if (const auto number = parse_number<std::int64_t>(line.peek().text)) {
            TRY(line.take_word(phrase("a number")));
            return Term(Number{*number});
        }
    }
    std::vector<std::string> all;
    for (const ConditionFunction& function : words.functions)
        all.emplace_back(function.name);
    all.emplace_back("none");
    all.insert(all.end(), words.lets.begin(), words.lets.end());
    all.insert(all.end(), words.nodes.begin(), words.nodes.end());
    if (line.skip("{")) {
        const std::string let =
            TRY(line.take_name(phrase("a name defined by a let above"), words.lets));
        TRY(line.take_sign("}"));
        return Term(Name{"{" + let + "}", place});
    }
    const bool is_call = line.is_at_call();
    const std::string word = TRY(line.take_one_of(all));
    const bool is_node = std::ranges::find(words.nodes, word) != words.nodes.end();
    if (is_node && !is_call) return Term(Name{word, place});  // "follower" is also a function
    const auto function = std::ranges::find(words.functions, word, &ConditionFunction::name);
    if (function == words.functions.end()) return Term(Name{word, place});
    if (function->subject == Subject::guest) return take_call_of_guest(line, words, word, place);
    const std::string argument = TRY(take_argument(line, words, function->subject));
    return Term(::glasslog::sim::Call{word, argument, place});
}

Expected<Condition, InputError> take_condition(TokenReader& line, const Vocabulary& words) {
    Condition condition;
    while (true) {
        Comparison comparison;
        comparison.left = TRY(take_term(line, words));
        comparison.relation = TRY(take_relation(line));
        if (takes_set(comparison, line, words)) {
            comparison.set = TRY(take_set(line, words));
        } else {
            comparison.right = TRY(take_term(line, words));
        }
        condition.push_back(std::move(comparison));
        if (!line.skip("and")) return condition;
    }
}

std::string print(const Term& term) {
    return std::visit(overloaded{[](const Number& n) { return std::to_string(n.value); },
                                 [](const Name& n) { return n.name; },
                                 [](const ::glasslog::sim::Call& c) { return print_call(c); }},
                      term);
}

std::string print(const Condition& condition) {
    std::string out;
    for (const Comparison& comparison : condition) {
        if (!out.empty()) out += " and ";
        const auto sign = std::ranges::find_if(relations, [&](const auto& r) {
            return r.second == comparison.relation;
        });
        out +=
            fmt::format("{} {} {}", print(comparison.left), sign->first, print_right(comparison));
    }
    return out;
}

}  // namespace glasslog::sim
