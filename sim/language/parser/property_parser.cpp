#include "sim/language/parser/property_parser.hpp"

#include "core/base/overloaded.hpp"
#include "core/base/text/parse.hpp"
#include "core/trace/marks.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/applicability.hpp"
#include "sim/language/event_words.hpp"
#include "sim/language/setup.hpp"
#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace glasslog::sim {
namespace {

template <typename T>
using Read = Expected<T, InputError>;

constexpr std::array direct_simulations{
    Simulation::raft, Simulation::partitions, Simulation::zookeeper};

// A property about one partition, as a sentence. "*" stands for the partition.
struct Sentence {
    const Property& property;
    std::string_view words;
};

constexpr std::array sentences{
    Sentence{property::one_leader_per_epoch, "one leader per epoch of *"},
    Sentence{property::committed_records_same, "committed prefix of * is immutable"}};

constexpr std::string_view all_replicas_equal = "all replicas of * equal";

// Returns the partition.
Read<std::string> take_sentence(TokenReader& line,
                                std::string_view sentence,
                                const Vocabulary& words) {
    std::string partition;
    for (const std::string_view word : split_list(sentence, ' ')) {
        if (word == "*") {
            partition = TRY(line.take_name(phrase("a partition"), words.partitions));
        } else {
            TRY(line.take_one_of({std::string(word)}));
        }
    }
    return partition;
}

bool begins_sentence(const TokenReader& line, std::string_view sentence) {
    return sentence.starts_with(line.peek().text + " ");
}

std::string print_sentence(std::string_view sentence, const std::string& partition) {
    return std::string(sentence).replace(sentence.find('*'), 1, partition);
}

// The names that can follow `always no`, or else `always`. The whole history has a line of its own.
std::vector<std::string> names_after_always(bool has_no) {
    std::vector<std::string> names = property_names(Simulation::scenario);
    std::erase_if(names, [has_no](const std::string& name) {
        return is_anomaly(name) != has_no || name == property::history.name;
    });
    return names;
}

// Takes one of `names`. They are too many for an error to list.
Read<std::string> take_property(TokenReader& line, const std::vector<std::string>& names) {
    for (const std::string& name : names) {
        if (line.skip(name)) return name;
    }
    Wording hint;
    const InputError error =
        line.error(phrase("a property from 'glasslog reference properties'"), names);
    const std::string& word = line.peek().text;
    const auto has_word = [&word](Simulation simulation) {
        return std::ranges::count(property_names(simulation), word) > 0;
    };
    if (word == property::history.name) {
        hint = phrase("name one of its anomalies, or write the line 'history kafka'");
    } else if (has_word(Simulation::scenario)) {
        hint = phrase("write 'always %1%2'", is_anomaly(word) ? "no " : "", word);
    } else if (std::ranges::any_of(direct_simulations, has_word)) {
        hint = phrase("only 'glasslog sim direct' checks this one");
    }
    return Unexpected{with_hint(error, hint)};
}

std::vector<std::string> marked_events() {
    std::vector<std::string> events = event_words();
    events.emplace_back(unclean_election_word);
    events.insert(events.end(), trace::mark_words.begin(), trace::mark_words.end());
    return events;
}

// "of p1", after an anomaly; may be missing.
Read<std::string> take_owner(TokenReader& line,
                             const std::string& anomaly,
                             const Vocabulary& words) {
    if (!line.skip("of")) return std::string();
    const bool is_of_polls =
        std::ranges::count(property::poll_anomaly_list, anomaly, &Property::name) > 0;
    std::vector<std::string> loads = is_of_polls ? words.consumers : words.producers;
    const std::vector<std::string>& more = is_of_polls ? words.members : words.writers;
    loads.insert(loads.end(), more.begin(), more.end());
    return line.take_name(is_of_polls ? phrase("a consumer") : phrase("a producer"), loads);
}

std::string print_owner(const std::string& load) {
    return load.empty() ? "" : " of " + load;
}

Read<Always> take_always(TokenReader& line, const Vocabulary& words) {
    Always always;
    always.place = line.place();
    const auto sentence = std::ranges::find_if(sentences, [&](const Sentence& one) {
        return begins_sentence(line, one.words);
    });
    if (line.skip("no")) {
        always.name = TRY(take_property(line, names_after_always(true)));
        always.subject = TRY(take_owner(line, always.name, words));
    } else if (sentence == sentences.end()) {
        always.name = TRY(take_property(line, names_after_always(false)));
    } else {
        always.name = sentence->property.name;
        always.subject = TRY(take_sentence(line, sentence->words, words));
    }
    if (line.skip("unless")) always.unless = TRY(line.take_one_of(marked_events()));
    return always;
}

Read<Always> take_history(TokenReader& line) {
    Always always{std::string(property::history.name), line.place()};
    TRY(line.take_one_of({"kafka"}));
    if (line.skip("unless")) always.unless = TRY(line.take_one_of(marked_events()));
    return always;
}

Read<Waiver> take_waiver(TokenReader& line) {
    Waiver waiver;
    waiver.place = line.place();
    waiver.name = TRY(take_property(line, property_names(Simulation::scenario)));
    const TextPlace place = line.place();
    if (!line.is_at_end()) waiver.reason = TRY(line.take_text());
    if (waiver.reason.find_first_not_of(' ') != std::string::npos) return waiver;
    return Unexpected{
        line.error_at(place,
                      phrase("a waiver needs a reason"),
                      phrase("the reason in quotes"),
                      phrase("for example waive %1 \"why it need not hold\"", waiver.name))};
}

// A line that names a property.
struct Naming {
    const Property& property;
    TextPlace place;
    bool is_waiver = false;
};

std::vector<Naming> namings_in(const Scenario& scenario) {
    std::vector<Naming> namings;
    const auto add = [&](const auto& line, bool is_waiver) {
        namings.push_back({*find_property(line.name, Simulation::scenario), line.place, is_waiver});
    };
    for (const Always& always : scenario.always)
        add(always, false);
    for (const Expect& expect : scenario.expects) {
        if (const auto* const violation = std::get_if<ExpectViolation>(&expect))
            add(*violation, false);
    }
    for (const Waiver& waiver : scenario.waivers)
        add(waiver, true);
    return namings;
}

Read<Sometimes> take_sometimes(TokenReader& line, const Vocabulary& words) {
    Sometimes mark;
    const std::string& first = line.peek().text;
    const bool is_name =
        std::ranges::count(words.nodes, first) + std::ranges::count(words.lets, first) > 0;
    if (line.is_at_call() || is_name || first == "{") {
        mark.condition = TRY(take_condition(line, words));
        return mark;
    }
    mark.event = TRY(line.take_one_of(marked_events()));
    if (mark.event == unclean_election_word || !line.skip("on")) return mark;
    if (line.is_at_call())
        return Unexpected{line.error(phrase("a node, or a name defined by a let above"))};
    mark.node = TRY(take_node(line, words));
    return mark;
}

Read<Eventually> take_eventually(TokenReader& line, const Vocabulary& words) {
    Eventually goal;
    goal.place = line.place();
    TRY(line.take_one_of({"within"}));
    goal.within = TRY(line.take_timeout());
    if (line.skip("of")) goal.from = TRY(line.take_duration());
    if (begins_sentence(line, all_replicas_equal)) {
        goal.equal_partition = TRY(take_sentence(line, all_replicas_equal, words));
    } else {
        goal.condition = TRY(take_condition(line, words));
    }
    return goal;
}

Read<Measure> take_measure(TokenReader& line, const Vocabulary& words, const Scenario& above) {
    Measure measure;
    const TextPlace place = line.place();
    measure.name = TRY(line.take_word(phrase("a name")));
    if (std::ranges::count(above.measures, measure.name, &Measure::name) > 0) {
        return Unexpected{line.error_at(place,
                                        phrase("'%1' is already defined", measure.name),
                                        phrase("a new name"),
                                        {})};
    }
    TRY(line.take_one_of({"from"}));
    measure.from = TRY(take_condition(line, words));
    TRY(line.take_one_of({"to"}));
    measure.to = TRY(take_condition(line, words));
    return measure;
}

Read<void> take_expect(TokenReader& line, const Vocabulary& words, std::vector<Expect>& expects) {
    const TextPlace place = line.place();
    if (line.skip("violation")) {
        std::vector<std::string> names = property_names(Simulation::scenario);
        std::erase(names, property::history.name);
        ExpectViolation violation{TRY(take_property(line, names)), place};
        if (is_anomaly(violation.name))
            violation.load = TRY(take_owner(line, violation.name, words));
        expects.emplace_back(std::move(violation));
    } else {
        expects.emplace_back(ExpectCondition{TRY(take_condition(line, words)), place});
    }
    return {};
}

std::string print_always(const Always& always) {
    std::string text = always.name;
    for (const Sentence& one : sentences) {
        if (one.property.name == always.name && !always.subject.empty())
            text = print_sentence(one.words, always.subject);
    }
    if (is_anomaly(always.name)) text = "no " + text + print_owner(always.subject);
    text = always.name == property::history.name ? "history  kafka" : "always   " + text;
    return always.unless.empty() ? text : text + " unless " + always.unless;
}

}  // namespace

const std::vector<std::string>& property_words() {
    static const std::vector<std::string>
        words{"always", "waive", "sometimes", "eventually", "measure", "history", "expect"};
    return words;
}

Read<void> take_property(TokenReader& line,
                         const std::string& word,
                         const Vocabulary& words,
                         Scenario& scenario) {
    if (word == "always") scenario.always.push_back(TRY(take_always(line, words)));
    if (word == "waive") scenario.waivers.push_back(TRY(take_waiver(line)));
    if (word == "sometimes") scenario.sometimes.push_back(TRY(take_sometimes(line, words)));
    if (word == "eventually") scenario.eventually.push_back(TRY(take_eventually(line, words)));
    if (word == "measure") scenario.measures.push_back(TRY(take_measure(line, words, scenario)));
    if (word == "history") scenario.always.push_back(TRY(take_history(line)));
    if (word == "expect") TRY(take_expect(line, words, scenario.expects));
    return line.take_end();
}

Read<void> check_named_properties(const Scenario& scenario, const std::string& where) {
    const std::vector<Naming> namings = namings_in(scenario);
    if (namings.empty()) return {};
    const Scenario setup = with_additions(scenario);
    for (const Naming& naming : namings) {
        const auto refuse = [&](const Wording& what, const Wording& hint) {
            return Unexpected{
                InputWording{what, {}, hint}.at(where, naming.place.line, naming.place.column)};
        };
        const std::string_view name = naming.property.name;
        // On the stage, a gesture can still add what the file lacks.
        const std::optional<Lack> lack = lack_for(naming.property, setup);
        if (lack && !(scenario.stage && lack->can_be_added)) {
            return refuse(Wording(tr_later("%1 cannot apply: %2"),
                                  {Wording::verbatim(std::string(name)), phrase(lack->reason)}),
                          phrase("remove this line, or add what the property is about"));
        }
        const auto names = names_for(naming.property, scenario.is_zookeeper_mode);
        const bool is_waived = std::ranges::any_of(scenario.waivers, [&](const Waiver& waiver) {
            return std::ranges::count(names, waiver.name, &Property::name) > 0;
        });
        if (is_waived && !naming.is_waiver)
            return refuse(phrase("%1 is waived, so it is not checked", name),
                          phrase("remove this line, or the waiver"));
    }
    return {};
}

std::string print(const Sometimes& mark) {
    if (mark.event.empty()) return print(mark.condition);
    return mark.node.empty() ? mark.event : mark.event + " on " + mark.node;
}

std::string print(const Eventually& goal) {
    return fmt::format("within {} of {} {}",
                       duration_text(goal.within),
                       duration_text(goal.from),
                       goal.equal_partition.empty()
                           ? print(goal.condition)
                           : print_sentence(all_replicas_equal, goal.equal_partition));
}

std::string print_properties(const Scenario& scenario) {
    std::string out;
    for (const Always& always : scenario.always)
        out += print_always(always) + "\n";
    for (const Waiver& waiver : scenario.waivers)
        out += fmt::format("waive    {} \"{}\"\n", waiver.name, waiver.reason);
    for (const Sometimes& mark : scenario.sometimes)
        out += fmt::format("sometimes {}\n", print(mark));
    for (const Eventually& goal : scenario.eventually)
        out += fmt::format("eventually {}\n", print(goal));
    for (const Measure& one : scenario.measures)
        out += fmt::format("measure  {} from {} to {}\n", one.name, print(one.from), print(one.to));
    for (const Expect& expect : scenario.expects) {
        out += fmt::format(
            "expect   {}\n",
            std::visit(overloaded{[](const ExpectViolation& e) {
                                      return "violation " + e.name + print_owner(e.load);
                                  },
                                  [](const ExpectCondition& e) { return print(e.condition); }},
                       expect));
    }
    return out;
}

}  // namespace glasslog::sim
