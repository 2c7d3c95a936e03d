// Parses and prints the conditions of a scenario; declared in step_parser.hpp and scenario.hpp.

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

// The argument of the function must be of the right kind: a producer, a consumer, a partition, …
Expected<std::string, InputError> take_subject(TokenReader& line,
                                               const Vocabulary& words,
                                               const ConditionFunction& function) {
    if (function.subject == Subject::znode) return take_znode_path(line);

    struct Choice {
        const char* kind;
        const std::vector<std::string>* names;
    };

    const auto choose = [&]() -> Choice {
        switch (function.subject) {
            case Subject::producer:
                return {"a producer", &words.producers};
            case Subject::consumer:
                return {"a consumer", &words.consumers};
            case Subject::member:
                return {"a consumer in a group", &words.members};
            case Subject::writer:
                return {"a load with transactions", &words.writers};
            case Subject::group:
                return {"a group", &words.groups};
            case Subject::queue:
                return {"a share group", &words.queues};
            case Subject::partition:
                return {"a partition", &words.partitions};
            case Subject::creator:
                return {"a load that creates topics", &words.creators};
            case Subject::changer:
                return {"a load that changes the voters", &words.changers};
            case Subject::mover:
                return {"a load that reassigns replicas", &words.movers};
            case Subject::pipeline:
                return {"a load that pipelines requests", &words.pipelines};
            case Subject::resumer:
                return {"a source or a job", &words.resumers};
            case Subject::registry:
                return {"a registry", &words.registries};
            case Subject::server:
                return {"a broker or controller", &words.servers};
            case Subject::node:
            case Subject::zookeeper_client:
            case Subject::znode:
            case Subject::opener:
                break;
        }
        return {"a node", &words.nodes};
    };
    const Choice choice = choose();
    const bool is_node = choice.names == &words.nodes || choice.names == &words.servers;
    if (is_node && line.peek().text == "{") {
        line.skip("{");
        const std::string let = TRY(line.take_name("a name defined by a let above", words.lets));
        TRY(line.take_sign("}"));
        return "{" + let + "}";
    }
    return line.take_name(choice.kind, *choice.names);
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
    return Unexpected{line.error("==, !=, <, <=, >, >=, in or not in")};
}

bool takes_set(const Comparison& comparison, const TokenReader& line) {
    const Relation relation = comparison.relation;
    if (relation == Relation::in || relation == Relation::not_in) return true;
    const auto* const call = std::get_if<::glasslog::sim::Call>(&comparison.left);
    return call != nullptr && call->function == "isr" && line.peek().text == "{" &&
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

Expected<Term, InputError> take_term(TokenReader& line, const Vocabulary& words) {
    const TextPlace place = line.place();
    if (line.peek().kind == TokenKind::word) {
        if (const auto number = parse_number<std::int64_t>(line.peek().text)) {
            TRY(line.take_word("a number"));
            return Term(Number{*number});
        }
    }
    std::vector<std::string> names;
    for (const ConditionFunction& function : condition_functions())
        names.emplace_back(function.name);
    std::vector<std::string> all = names;
    all.emplace_back("none");
    all.insert(all.end(), words.lets.begin(), words.lets.end());
    all.insert(all.end(), words.nodes.begin(), words.nodes.end());
    if (line.skip("{")) {
        const std::string let = TRY(line.take_name("a name defined by a let above", words.lets));
        TRY(line.take_sign("}"));
        return Term(Name{"{" + let + "}", place});
    }
    const bool is_call = line.is_at_call();
    const std::string word = TRY(line.take_one_of(all));
    const bool is_node = std::ranges::find(words.nodes, word) != words.nodes.end();
    if (is_node && !is_call) return Term(Name{word, place});  // "follower" is also a function
    const auto function =
        std::ranges::find_if(condition_functions(),
                             [&](const ConditionFunction& f) { return f.name == word; });
    if (function == condition_functions().end()) return Term(Name{word, place});
    TRY(line.take_sign("("));
    const std::string argument = TRY(take_subject(line, words, *function));
    TRY(line.take_sign(")"));
    return Term(::glasslog::sim::Call{word, argument, place});
}

Expected<Condition, InputError> take_condition(TokenReader& line, const Vocabulary& words) {
    Condition condition;
    while (true) {
        Comparison comparison;
        comparison.left = TRY(take_term(line, words));
        comparison.relation = TRY(take_relation(line));
        if (takes_set(comparison, line)) {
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
                                 [](const ::glasslog::sim::Call& c) {
                                     return fmt::format("{}({})", c.function, c.argument);
                                 }},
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
