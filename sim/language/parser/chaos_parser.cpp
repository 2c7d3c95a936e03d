#include "sim/language/parser/chaos_parser.hpp"

#include "core/base/text/parse.hpp"
#include "core/protocol/api.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/event_words.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/parser/security_parser.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

template <typename T>
using Read = Expected<T, InputError>;

constexpr std::int64_t fault_rate_max = 1'000'000;  // in a thousand seconds

// Returns the names of the faults that a chaos line may choose.
std::vector<std::string> chaos_words() {
    std::vector<std::string> words;
    for (const FaultKind& kind : fault_kinds()) {
        if (kind.in_chaos != nullptr) words.emplace_back(kind.name);
    }
    return words;
}

// Parses "..2s", "50ms..2s" or "past-timeout".
Read<void> take_lasting(TokenReader& line, ChaosKind& kind) {
    kind.is_past_timeout = line.skip("past-timeout");
    if (kind.is_past_timeout) return {};
    const Wording expected =
        phrase("the maximum duration, such as ..2s, a range such as 50ms..2s, or past-timeout");
    const std::string_view text = line.peek().text;
    const std::size_t dots = text.find("..");
    if (dots == text.npos) return Unexpected{line.error(expected)};
    const auto low = dots == 0 ? Duration() : to_duration(text.substr(0, dots));
    const auto high = to_duration(text.substr(dots + 2));
    if (!low || !high || *low < Duration() || *low >= *high || *high > Duration::seconds(3'600))
        return Unexpected{line.error(expected)};
    kind.lasting_min = *low;
    kind.lasting_max = *high;
    TRY(line.take_word(expected));
    return {};
}

Read<ChaosKind> take_kind(TokenReader& line) {
    ChaosKind kind;
    kind.fault = find_fault_kind(TRY(line.take_one_of(chaos_words())));
    const Wording rate = phrase("a rate such as 0.2/s, at most 1000/s");
    const std::string& text = line.peek().text;
    const bool is_rate = text.ends_with("/s");
    const auto value =
        is_rate ? to_thousandths(std::string_view(text).substr(0, text.size() - 2)) : std::nullopt;
    if (!value || *value < 1 || *value > fault_rate_max) return Unexpected{line.error(rate)};
    kind.per_thousand_seconds = *value;
    TRY(line.take_word(rate));
    if (line.peek().kind == TokenKind::word) TRY(take_lasting(line, kind));
    return kind;
}

// Parses what follows the word "from".
Read<void> take_period(TokenReader& line, Chaos& chaos) {
    chaos.from = TRY(line.take_duration());
    TRY(line.take_one_of({"to"}));
    const TextPlace end = line.place();
    chaos.to = TRY(line.take_duration());
    if (chaos.to > chaos.from) return {};
    return Unexpected{
        line.error_at(end, phrase("chaos ends before it begins"), phrase("a later time"), {})};
}

Read<void> take_random_times(TokenReader& line, Chaos& chaos) {
    TRY(take_period(line, chaos));
    chaos.is_swarm = line.skip("swarm");
    chaos.is_paired = line.skip("paired");
    chaos.is_together = line.skip("together");
    chaos.is_varied = line.skip("varied");
    TRY(line.take_sign("{"));
    do {
        chaos.kinds.push_back(TRY(take_kind(line)));
    } while (line.skip(","));
    TRY(line.take_sign("}"));
    TRY(line.take_one_of({"on"}));
    chaos.targets = TRY(line.take_enum<ChaosTargets>());
    return {};
}

Read<std::int64_t> take_percent(TokenReader& line) {
    const Wording expected = phrase("a chance from 1% to 100%");
    const std::string_view text = line.peek().text;
    const auto value = text.ends_with('%')
                           ? parse_number<std::int64_t>(text.substr(0, text.size() - 1))
                           : std::nullopt;
    if (!value || *value < 1 || *value > 100) return Unexpected{line.error(expected)};
    TRY(line.take_word(expected));
    return *value;
}

// Parses "{ crash ..50ms, pause }".
Read<void> take_kinds_without_rates(TokenReader& line, Chaos& chaos) {
    TRY(line.take_sign("{"));
    do {
        ChaosKind& kind = chaos.kinds.emplace_back();
        kind.fault = find_fault_kind(TRY(line.take_one_of(chaos_words())));
        if (line.peek().kind == TokenKind::word) TRY(take_lasting(line, kind));
    } while (line.skip(","));
    TRY(line.take_sign("}"));
    return {};
}

// Parses "crash node for ..50ms".
Read<void> take_kind_of_event(TokenReader& line, Chaos& chaos) {
    ChaosKind& kind = chaos.kinds.emplace_back();
    kind.fault = find_fault_kind(TRY(line.take_one_of(chaos_words())));
    if (chaos.event != "vote-granted" || !line.skip("voter")) TRY(line.take_one_of({"node"}));
    if (line.skip("for")) TRY(take_lasting(line, kind));
    return {};
}

// Parses "event truncation", "request Produce", "response Produce" or "receipt Produce".
Read<void> take_occasion(TokenReader& line, Chaos& chaos) {
    chaos.event = TRY(line.take_one_of({"event",
                                        std::string(request_word),
                                        std::string(response_word),
                                        std::string(receipt_word)}));
    std::vector<std::string> names;
    if (chaos.event == "event") {
        names = event_words();
        names.emplace_back(rare_event_word);
        chaos.event = TRY(line.take_one_of(names));
        return {};
    }
    for (const protocol::Api& api : protocol::apis())
        names.emplace_back(api.name);
    const std::string name = TRY(line.take_name(phrase("an API, such as Produce"), names));
    const auto api = std::ranges::find(protocol::apis(), name, &protocol::Api::name);
    chaos.api_key = static_cast<std::int16_t>(api->key);
    chaos.targets = ChaosTargets::clients;
    return {};
}

Read<void> take_on_event(TokenReader& line, Chaos& chaos) {
    TRY(take_occasion(line, chaos));
    TRY(line.take_one_of({"chance"}));
    chaos.percent = TRY(take_percent(line));
    chaos.is_once = chaos.api_key >= 0 && line.skip("once");
    chaos.is_swarm = chaos.api_key >= 0 && line.skip("swarm");
    const bool is_rare = chaos.event == rare_event_word;
    chaos.is_varied = is_rare || line.skip("varied");
    TRY(is_rare ? take_kinds_without_rates(line, chaos) : take_kind_of_event(line, chaos));
    while (chaos.api_key >= 0 && line.skip(","))
        TRY(take_kind_of_event(line, chaos));
    if (line.skip("from")) TRY(take_period(line, chaos));
    if (line.skip("on")) chaos.targets = TRY(line.take_enum<ChaosTargets>());
    return {};
}

Read<FaultStep> take_single_fault(TokenReader& line,
                                  const Scenario& scenario,
                                  const char* example) {
    const TextPlace place = line.place();
    if (std::ranges::count(chaos_words(), line.peek().text) == 0)
        return Unexpected{line.error(phrase("a kind of random fault"), chaos_words())};
    FaultStep step = std::get<FaultStep>(TRY(take_step(line, vocabulary_of(scenario))));
    const auto is_many = [](const std::string& node) { return node.starts_with("followers("); };
    const bool begins_with_others = !step.nodes.empty() && step.nodes.front() == other_nodes_word;
    if (begins_with_others || std::ranges::any_of(step.nodes, is_many)) {
        return Unexpected{
            line.error_at(place,
                          phrase("a random fault of several nodes"),
                          phrase("one node first, and one node or others second"),
                          phrase("write a line for each node, or a step: at 3s cut …"))};
    }
    if (const auto conflict = setup_conflict(scenario, Step(step)))
        return Unexpected{line.error_at(place, *conflict, {}, {})};
    if (step.lasting && step.label.empty()) return step;
    return Unexpected{line.error_at(place,
                                    phrase("a random fault that does not end by itself"),
                                    phrase("for TIME, and no name"),
                                    phrase("for example %1", example))};
}

// What takes data is over at once, so it cannot last. The clients must run, to be served.
Read<FaultStep> take_frozen_fault(TokenReader& line, const Scenario& scenario) {
    constexpr const char* example = "chaos frozen crash b1 for 5s";
    const TextPlace place = line.place();
    FaultStep step = TRY(take_single_fault(line, scenario, example));
    const FaultKind& kind = *step.kind;
    const bool takes_data = kind.harm == FaultHarm::data_loss || kind.is_damage() ||
                            kind.operation == FaultOperation::clone;
    const auto is_client = [&](const std::string& name) { return find_load(scenario, name); };
    if (!takes_data && !std::ranges::all_of(step.nodes, is_client)) return step;
    return Unexpected{line.error_at(place,
                                    phrase("%1 cannot be frozen", kind.name),
                                    phrase("a fault of a server that takes no data"),
                                    phrase("for example %1", example))};
}

Read<void> check_chaos_on_guests(const TokenReader& line,
                                 TextPlace place,
                                 const Chaos& chaos,
                                 const Scenario& scenario) {
    if (targets_of(chaos, scenario).empty()) {
        return Unexpected{line.error_at(place,
                                        phrase("chaos on guests, but no guest can be struck"),
                                        phrase("a guest line above, without last or service"),
                                        {})};
    }
    for (const ChaosKind& kind : chaos.kinds) {
        if (can_strike_guest(*kind.fault)) continue;
        const Wording what =
            phrase("%1 cannot strike a guest, which has no simulated disk", kind.fault->name);
        return Unexpected{line.error_at(place, what, {}, {})};
    }
    return {};
}

std::string print_lasting(const ChaosKind& kind) {
    if (kind.is_past_timeout) return "past-timeout";
    const std::string low = kind.lasting_min == Duration() ? "" : duration_text(kind.lasting_min);
    return low + ".." + duration_text(kind.lasting_max);
}

// The shrinker can leave a line without kinds. Its text then does not parse.
std::string print_kinds_of_event(const Chaos& chaos) {
    const bool is_rare = chaos.event == rare_event_word;
    std::vector<std::string> kinds;
    for (const ChaosKind& kind : chaos.kinds) {
        kinds.push_back(fmt::format("{} {}{}",
                                    kind.fault->name,
                                    is_rare ? "" : "node for ",
                                    print_lasting(kind)));
    }
    if (is_rare) return fmt::format("{{ {} }}", fmt::join(kinds, ", "));
    return fmt::format("{}{}", chaos.is_varied ? "varied " : "", fmt::join(kinds, ", "));
}

}  // namespace

Read<void> take_chaos(TokenReader& line, Scenario& scenario) {
    const TextPlace place = line.place();
    const std::string form = TRY(line.take_one_of({"from", "on", "at", "frozen", "strict"}));
    if (form == "at") {
        const Duration time = TRY(line.take_duration());
        FaultStep step = TRY(take_single_fault(line, scenario, "chaos at 3s crash b1 for 1s"));
        scenario.timed_faults.push_back({time, std::move(step)});
    }
    if (form == "frozen") scenario.frozen_faults.push_back(TRY(take_frozen_fault(line, scenario)));
    if (form == "strict") scenario.has_gate = true;
    if (form != "from" && form != "on") return line.take_end();
    Chaos chaos;
    TRY(form == "on" ? take_on_event(line, chaos) : take_random_times(line, chaos));
    for (const ChaosKind& kind : chaos.kinds)
        TRY(require_security(line, *kind.fault, scenario.security));
    if (line.skip("at-most")) chaos.at_most = TRY(line.take_count(1, 100));
    if (chaos.targets == ChaosTargets::controllers && scenario.is_zookeeper_mode)
        chaos.targets = ChaosTargets::ensemble;
    if (chaos.targets == ChaosTargets::guests)
        TRY(check_chaos_on_guests(line, place, chaos, scenario));
    const bool is_of_all =
        chaos.targets == ChaosTargets::servers || chaos.targets == ChaosTargets::all;
    if (!are_loads(chaos.targets) && !is_of_all && targets_of(chaos, scenario).empty()) {
        const char* const word = trace::spelling(chaos.targets);
        return Unexpected{line.error_at(
            place,
            phrase("chaos on %1, but the cluster has no %1", word),
            phrase("%1 in the cluster line", word),
            phrase("for example %1",
                   chaos.targets == ChaosTargets::controllers ? "cluster brokers b1 controllers 3"
                                                              : "cluster brokers b1 ensemble 3"))};
    }
    scenario.chaos.push_back(std::move(chaos));
    return line.take_end();
}

std::string print(const Chaos& chaos) {
    const std::string period =
        chaos.to == Duration::max()
            ? ""
            : fmt::format("from {} to {} ", duration_text(chaos.from), duration_text(chaos.to));
    const std::string targets =
        fmt::format("on {} at-most {}", trace::spelling(chaos.targets), chaos.at_most);
    if (chaos.api_key >= 0) {
        return fmt::format("chaos    on {} {} chance {}% {}{}{} {}{}",
                           chaos.event,
                           protocol::api_name(protocol::ApiKey{chaos.api_key}),
                           chaos.percent,
                           chaos.is_once ? "once " : "",
                           chaos.is_swarm ? "swarm " : "",
                           print_kinds_of_event(chaos),
                           period,
                           targets);
    }
    if (!chaos.event.empty()) {
        return fmt::format("chaos    on event {} chance {}% {} {}{}",
                           chaos.event,
                           chaos.percent,
                           print_kinds_of_event(chaos),
                           period,
                           targets);
    }
    std::vector<std::string> kinds;
    for (const ChaosKind& kind : chaos.kinds) {
        kinds.push_back(fmt::format("{} {}/s {}",
                                    kind.fault->name,
                                    thousandths_text(kind.per_thousand_seconds),
                                    print_lasting(kind)));
    }
    return fmt::format("chaos    {}{}{}{}{}{{ {} }} {}",
                       period,
                       chaos.is_swarm ? "swarm " : "",
                       chaos.is_paired ? "paired " : "",
                       chaos.is_together ? "together " : "",
                       chaos.is_varied ? "varied " : "",
                       fmt::join(kinds, ", "),
                       targets);
}

std::string print(const TimedFault& fault) {
    return fmt::format("chaos    at {} {}", duration_text(fault.time), print(Step(fault.step)));
}

}  // namespace glasslog::sim
