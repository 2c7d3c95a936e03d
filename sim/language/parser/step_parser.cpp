#include "sim/language/parser/step_parser.hpp"

#include "core/base/overloaded.hpp"
#include "core/base/text/parse.hpp"
#include "core/metadata/image/releases.hpp"
#include "sim/language/parser/lesson_parser.hpp"
#include "sim/language/parser/scenario_parser.hpp"
#include "sim/language/parser/security_parser.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/parser/transaction_parser.hpp"
#include "sim/language/parser/zookeeper_parser.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

template <typename T>
using Read = Expected<T, InputError>;

// The arguments of a verb, each with an example.

enum class Object : std::uint8_t {
    node,       // crash b1
    server,     // wipe c1: a broker or controller
    release,    // upgrade b1 to 4.0
    machine,    // power-loss b1 lose-unsynced
    pair,       // cut b1 | p1
    cut,        // like pair, or cut b1 -> p1
    arrow,      // half-open b1 -> p1
    pair_time,  // slow-link b1 | p1 by 5ms
    pair_rate,  // throttle b1 | p1 to 1000/s
    factor,     // slow-disk b1 x10
    bytes,      // full-disk b1 after 1000
    path,       // fail-sync b1 data/orders-0
    bit,        // bit-rot b1 data/x byte 100 bit 3
    node_time,  // clock-skew b1 by 5s
    drift,      // clock-drift b1 by 100ppm
    jump,       // clock-jump b1 by 5s wall 3s
    store,      // dead-store, slow-store by 1s, flaky-store every 3
};

struct Verb {
    const char* name;
    Object object;
};

constexpr std::array verbs{Verb{"crash", Object::node},
                           Verb{"power-loss", Object::machine},
                           Verb{"bounce", Object::node},
                           Verb{"restart", Object::node},
                           Verb{"stop", Object::node},
                           Verb{"pause", Object::node},
                           Verb{"resume", Object::node},
                           Verb{"cut", Object::cut},
                           Verb{"clog", Object::pair},
                           Verb{"slow-link", Object::pair_time},
                           Verb{"throttle", Object::pair_rate},
                           Verb{"reset", Object::pair},
                           Verb{"half-open", Object::arrow},
                           Verb{"refuse-connects", Object::node},
                           Verb{"hang-connects", Object::node},
                           Verb{"slow-disk", Object::factor},
                           Verb{"stall-disk", Object::node},
                           Verb{"full-disk", Object::bytes},
                           Verb{"fail-sync", Object::path},
                           Verb{"bit-rot", Object::bit},
                           Verb{"dead-disk", Object::node},
                           Verb{"clock-skew", Object::node_time},
                           Verb{"clock-drift", Object::drift},
                           Verb{"clock-jump", Object::jump},
                           Verb{"busy", Object::node},
                           Verb{"wrong-host", Object::arrow},
                           Verb{"clone", Object::server},
                           Verb{"wipe", Object::server},
                           Verb{"backup", Object::server},
                           Verb{"restore", Object::server},
                           Verb{"fail-read", Object::path},
                           Verb{"no-descriptors", Object::node},
                           Verb{"upgrade", Object::release},
                           Verb{"stall-connections", Object::pair},
                           Verb{"eavesdrop", Object::pair},
                           Verb{"meddle", Object::pair},
                           Verb{"expire-certificate", Object::node},
                           Verb{"renew-certificate", Object::node},
                           Verb{"change-acl", Object::node},
                           Verb{"dead-directory", Object::path},
                           Verb{"move-replicas", Object::node},
                           Verb{"slow-store", Object::store},
                           Verb{"flaky-store", Object::store},
                           Verb{"dead-store", Object::store},
                           Verb{"stale-store", Object::store}};

const Verb* find_verb(const std::string& word) {
    const auto found =
        std::ranges::find_if(verbs, [&](const Verb& verb) { return verb.name == word; });
    return found == verbs.end() ? nullptr : &*found;
}

// Of a node such as "leader(orders-0)".
Read<std::string> take_argument_of(const std::string& role,
                                   TokenReader& line,
                                   const Vocabulary& words) {
    if (role == "owner" || role == "holder") return take_znode_path(line);
    if (role == "server") return line.take_name("a node", words.nodes);
    if (role == "coordinator") return line.take_name("a group", words.groups);
    if (role == "transaction-coordinator")
        return line.take_name("a load with transactions", words.writers);
    return line.take_name("a partition", words.partitions);
}

Read<std::string> take_server(TokenReader& line, const Vocabulary& words) {
    const std::string& word = line.peek().text;
    if (word == "{" || line.is_at_call() || std::ranges::count(words.lets, word) > 0)
        return take_node(line, words);
    return line.take_name("a broker or controller", words.servers);
}

// The second node of a pair: a connection of a node to itself never fails.
Read<void> take_second(TokenReader& line, const Vocabulary& words, FaultStep& step) {
    Vocabulary other = words;
    std::erase(other.nodes, step.first);
    step.second = TRY(take_node(line, other));
    return {};
}

Read<void> take_pair(TokenReader& line, const Vocabulary& words, FaultStep& step) {
    step.first = TRY(take_node(line, words));
    TRY(line.take_sign("|"));
    Vocabulary other = words;
    other.nodes.emplace_back("others");
    return take_second(line, other, step);
}

// A number with a fixed beginning or end: "x10", "100ppm", "1000/s".
struct Affixed {
    std::string_view before;
    std::string_view after;
    std::int64_t low = 0;
    std::int64_t high = 0;
};

constexpr Affixed factor_form{"x", "", 1, 100'000};
constexpr Affixed drift_form{"", "ppm", -900'000, 1'000'000};
constexpr Affixed rate_form{"", "/s", 1, 1'000'000'000'000};

Read<std::int64_t> take_affixed(TokenReader& line, const Affixed& form) {
    const auto [before, after, low, high] = form;
    const std::string expected =
        fmt::format("a number from {0}{2}{1} to {0}{3}{1}", before, after, low, high);
    const std::string& text = line.peek().text;
    std::optional<std::int64_t> value;
    if (text.starts_with(before) && text.ends_with(after) &&
        text.size() > before.size() + after.size()) {
        value = parse_number<std::int64_t>(
            std::string_view(text).substr(before.size(),
                                          text.size() - before.size() - after.size()));
    }
    if (!value || *value < low || *value > high) return Unexpected{line.error(expected)};
    TRY(line.take_word(expected));
    return *value;
}

// A path on the disk of a simulated node, whose log.dirs are "data", "data2", ….
Read<std::string> take_path(TokenReader& line) {
    const std::string expected = "a path in the data directory, such as data/orders-0/";
    const std::string& text = line.peek().text;
    const std::string first = text.substr(0, text.find('/'));
    const bool is_further = first.size() == 5 && first.back() >= '2' && first.back() <= '9';
    if (first.substr(0, is_further ? 4 : first.size()) != "data")
        return Unexpected{line.error(expected)};
    return line.take_word(expected);
}

Read<void> take_bit(TokenReader& line, FaultStep& step) {
    step.path = TRY(take_path(line));
    TRY(line.take_one_of({"byte"}));
    step.number = TRY(line.take_count(0));
    TRY(line.take_one_of({"bit"}));
    const std::int64_t bit = TRY(line.take_count(0, 7));
    step.second = std::to_string(bit);
    return {};
}

Read<void> take_jump(TokenReader& line, FaultStep& step) {
    TRY(line.take_one_of({"by"}));
    step.time = TRY(line.take_duration());
    if (line.skip("wall")) {
        const Duration wall = TRY(line.take_signed_duration());
        step.number = wall.nanoseconds();
    }
    return {};
}

Read<void> take_cut(TokenReader& line, const Vocabulary& words, FaultStep& step) {
    Vocabulary other = words;
    other.nodes.emplace_back("others");
    step.first = TRY(take_node(line, other));
    if (line.skip("->")) {
        step.verb = "cut-one-way";
    } else if (!line.skip("|")) {
        return Unexpected{line.error("| (both ways) or -> (one way)")};
    }
    return take_second(line, other, step);
}

Read<void> take_store(TokenReader& line, FaultStep& step) {
    step.first = "others";
    if (step.verb == "dead-store") return {};
    const bool is_flaky = step.verb == "flaky-store";
    TRY(line.take_one_of({is_flaky ? "every" : "by"}));
    if (is_flaky) step.number = TRY(line.take_count(1));
    if (!is_flaky) step.time = TRY(line.take_duration());
    return {};
}

// After the node.
Read<void> take_rest(TokenReader& line, Object object, FaultStep& step) {
    switch (object) {
        case Object::machine:
            if (line.is_at_end() || line.peek().text == "for" || line.peek().text == "as")
                return {};
            step.model = TRY(take_crash_model(line));
            return {};
        case Object::factor:
            step.number = TRY(take_affixed(line, factor_form));
            return {};
        case Object::bytes:
            TRY(line.take_one_of({"after"}));
            step.number = TRY(line.take_count(0));
            return {};
        case Object::path:
            step.path = TRY(take_path(line));
            return {};
        case Object::bit:
            return take_bit(line, step);
        case Object::node_time:
            TRY(line.take_one_of({"by"}));
            step.time = TRY(line.take_signed_duration());
            return {};
        case Object::drift:
            TRY(line.take_one_of({"by"}));
            step.number = TRY(take_affixed(line, drift_form));
            return {};
        case Object::jump:
            return take_jump(line, step);
        case Object::node:
        case Object::server:
        case Object::release:
        case Object::pair:
        case Object::cut:
        case Object::arrow:
        case Object::pair_time:
        case Object::pair_rate:
        case Object::store:
            return {};
    }
    return {};
}

Read<void> take_object(TokenReader& line, const Vocabulary& words, Object object, FaultStep& step) {
    switch (object) {
        case Object::pair:
            return take_pair(line, words, step);
        case Object::store:
            return take_store(line, step);
        case Object::cut:
            return take_cut(line, words, step);
        case Object::arrow:
            step.first = TRY(take_node(line, words));
            TRY(line.take_sign("->"));
            if (step.verb == "half-open" && line.skip("others")) {
                step.second = "others";
                return {};
            }
            return take_second(line, words, step);
        case Object::server:
            step.first = TRY(take_server(line, words));
            return {};
        case Object::release:
            step.first = TRY(take_server(line, words));
            if (line.skip("to")) step.release = TRY(take_release(line));
            return {};
        case Object::pair_time:
            TRY(take_pair(line, words, step));
            TRY(line.take_one_of({"by"}));
            step.time = TRY(line.take_duration());
            return {};
        case Object::pair_rate:
            TRY(take_pair(line, words, step));
            TRY(line.take_one_of({"to"}));
            step.number = TRY(take_affixed(line, rate_form));
            return {};
        case Object::node:
        case Object::machine:
        case Object::factor:
        case Object::bytes:
        case Object::path:
        case Object::bit:
        case Object::node_time:
        case Object::drift:
        case Object::jump:
            break;
    }
    step.first = TRY(take_node(line, words));
    return take_rest(line, object, step);
}

Read<Step> take_fault(TokenReader& line, const Vocabulary& words, const Verb& verb) {
    FaultStep step;
    step.place = line.place();
    step.verb = verb.name;
    TRY(take_object(line, words, verb.object, step));
    while (!line.is_at_end()) {
        if (!step.lasting && line.skip("for")) {
            step.lasting = TRY(line.take_duration());
        } else if (step.label.empty() && line.skip("as")) {
            step.label = TRY(line.take_word("a name for this fault"));
        } else {
            return Unexpected{line.error("for TIME, as NAME, or the end of the line")};
        }
    }
    return Step(std::move(step));
}

Read<Step> take_reassign(TokenReader& line, const Vocabulary& words) {
    ReassignStep step;
    step.place = line.place();
    step.partition = TRY(line.take_name("a partition", words.partitions));
    TRY(line.take_one_of({"to"}));
    do {
        step.brokers.push_back(TRY(take_server(line, words)));
    } while (!line.is_at_end());
    return Step(std::move(step));
}

constexpr std::array<std::pair<const char*, Unsynced>, 5> fates{
    {{"keep", Unsynced::kept},
     {"lose-unsynced", Unsynced::lost},
     {"lose-suffix", Unsynced::suffix_lost},
     {"lose-subset", Unsynced::subset_lost},
     {"lose-mixed", Unsynced::mixed}}};

}  // namespace

const std::vector<std::string>& step_words() {
    static const std::vector<std::string> list = [] {
        std::vector<std::string> words = lesson_words();
        words.insert(
            words.end(),
            {"let", "heal", "check", "finalize", "recreate", "grow", "set", "reassign", "zk"});
        words.insert(words.end(), {"add-acl", "remove-acl"});
        for (const Verb& verb : verbs)
            words.emplace_back(verb.name);
        return words;
    }();
    return list;
}

Expected<std::string, InputError> take_node(TokenReader& line, const Vocabulary& words) {
    if (line.skip("{")) {
        const std::string name = TRY(line.take_name("a name defined by a let above", words.lets));
        TRY(line.take_sign("}"));
        return "{" + name + "}";
    }
    if (line.is_at_call()) {
        const std::string role = TRY(line.take_one_of({"leader",
                                                       "follower",
                                                       "followers",
                                                       "coordinator",
                                                       "transaction-coordinator",
                                                       "owner",
                                                       "holder",
                                                       "server"}));
        TRY(line.take_sign("("));
        const std::string of = TRY(take_argument_of(role, line, words));
        TRY(line.take_sign(")"));
        return role + "(" + of + ")";
    }
    if (std::ranges::count(words.lets, line.peek().text) > 0)
        return "{" + TRY(line.take_word("a node")) + "}";
    return line.take_name("a node", words.nodes);
}

Expected<Step, InputError> take_step(TokenReader& line, const Vocabulary& words) {
    const TextPlace place = line.place();
    const std::string word = TRY(line.take_one_of(step_words()));
    if (std::ranges::count(lesson_words(), word) > 0)
        return take_lesson_step(line, words, word, place);
    TRY(require_security(line, word, words.security));
    if (word == "add-acl" || word == "remove-acl")
        return Step(AclStep{TRY(take_acl(line, words.security)), word == "add-acl"});
    if (word == "set") return take_set_step(line, words);
    if (word == "reassign") return take_reassign(line, words);
    if (word == "zk") return take_znode_step(line, words);
    if (word == "let") {
        LetStep let;
        let.place = place;
        let.name = TRY(line.take_word("a name"));
        TRY(line.take_sign("="));
        let.value = TRY(take_term(line, words));
        return Step(std::move(let));
    }
    if (word == "check") return Step(CheckStep{TRY(take_condition(line, words)), place});
    if (word == "finalize" && !words.has_brokers)
        return Unexpected{line.error_at(place, "finalize, but the cluster has no brokers", {}, {})};
    if (word == "finalize") return Step(FinalizeStep{});
    if (word == "recreate") return Step(RecreateStep{TRY(line.take_name("a topic", words.topics))});
    if (word == "grow") {
        const std::string topic = TRY(line.take_name("a topic", words.topics));
        TRY(line.take_one_of({"to"}));
        const std::int64_t total = TRY(line.take_count(2, 1'000));
        return Step(GrowStep{topic, static_cast<std::int32_t>(total)});
    }
    if (word == "heal") {
        const TextPlace label_place = line.place();
        const std::string label =
            TRY(words.has_commands ? line.take_word("a fault's name")
                                   : line.take_name("a fault named above (as NAME)", words.labels));
        return Step(HealStep{label, label_place});
    }
    return take_fault(line, words, *find_verb(word));
}

Expected<std::string, InputError> take_release(TokenReader& line) {
    const std::string expected = fmt::format("a release from {:.3} to {:.3}",
                                             metadata::releases().front().name,
                                             metadata::releases().back().name);
    if (metadata::find_release(line.peek().text) == nullptr)
        return Unexpected{line.error(expected)};
    return line.take_word(expected);
}

// "lose-unsynced+tear+names-keep".
Expected<CrashModel, InputError> take_crash_model(TokenReader& line) {
    static const std::vector<std::string> words{"keep",
                                                "lose-unsynced",
                                                "lose-suffix",
                                                "lose-subset",
                                                "lose-mixed",
                                                "lose-mixed+tear",
                                                "lose-unsynced+tear",
                                                "lose-suffix+tear",
                                                "lose-unsynced+names-keep",
                                                "lose-unsynced+tear+names-keep"};
    const std::string expected = "a crash model such as lose-unsynced+tear";
    const InputError error = line.error(expected, words);
    const std::string text = TRY(line.take_word(expected));
    CrashModel model;
    bool has_names = false;
    bool is_first = true;
    std::string_view rest = text;
    while (!rest.empty()) {
        const std::size_t end = std::min(rest.find('+'), rest.size());
        std::string_view part = rest.substr(0, end);
        rest.remove_prefix(std::min(end + 1, rest.size()));
        const bool is_name = part.starts_with("names-");
        if (is_name) part.remove_prefix(6);
        const auto fate =
            std::ranges::find_if(fates, [&](const auto& f) { return f.first == part; });
        if (fate != fates.end() && (is_first || is_name)) {
            (is_name ? model.names : model.contents) = fate->second;
            has_names = has_names || is_name;
        } else if (!is_first && (part == "tear" || part == "tear-4096")) {
            model.sector_bytes = part == "tear" ? 512 : 4096;
        } else {
            return Unexpected{error};
        }
        is_first = false;
    }
    if (!has_names) model.names = model.contents;
    return model;
}

// --- text ---------------------------------------------------------------------------------------

namespace {

std::string print_object(const FaultStep& step, Object object) {
    const std::string pair = fmt::format("{} | {}", step.first, step.second);
    switch (object) {
        case Object::node:
        case Object::server:
            return step.first;
        case Object::release:
            return step.release.empty() ? step.first : step.first + " to " + step.release;
        case Object::machine:
            return step.model ? fmt::format("{} {}", step.first, text(*step.model)) : step.first;
        case Object::pair:
            return pair;
        case Object::cut:
            return pair;
        case Object::arrow:
            return fmt::format("{} -> {}", step.first, step.second);
        case Object::pair_time:
            return fmt::format("{} by {}", pair, duration_text(step.time));
        case Object::pair_rate:
            return fmt::format("{} to {}/s", pair, step.number);
        case Object::factor:
            return fmt::format("{} x{}", step.first, step.number);
        case Object::bytes:
            return fmt::format("{} after {}", step.first, step.number);
        case Object::path:
            return fmt::format("{} {}", step.first, step.path);
        case Object::bit:
            return fmt::format("{} {} byte {} bit {}",
                               step.first,
                               step.path,
                               step.number,
                               step.second);
        case Object::node_time:
            return fmt::format("{} by {}", step.first, duration_text(step.time));
        case Object::store:
            if (step.verb == "flaky-store") return fmt::format("every {}", step.number);
            return "by " + duration_text(step.time);
        case Object::drift:
            return fmt::format("{} by {}ppm", step.first, step.number);
        case Object::jump:
            return fmt::format("{} by {} wall {}",
                               step.first,
                               duration_text(step.time),
                               duration_text(Duration::nanoseconds(step.number)));
    }
    return {};
}

std::string print_fault(const FaultStep& step) {
    std::string out;
    if (step.verb == "cut-one-way") {
        out = fmt::format("cut {} -> {}", step.first, step.second);
    } else if (step.verb == "dead-store") {
        out = step.verb;
    } else {
        out = step.verb + " " + print_object(step, find_verb(step.verb)->object);
    }
    if (step.lasting) out += " for " + duration_text(*step.lasting);
    if (!step.label.empty()) out += " as " + step.label;
    return out;
}

std::string print_set(const SetTopicStep& step) {
    std::string out = "set " + step.topic;
    for (const auto& [key, value] : step.configs)
        out += fmt::format(" {}={}", key, value);
    return out;
}

std::string print_set(const SetProducerStep& step) {
    std::string out = "set " + step.producer;
    if (!step.acks.empty()) out += " acks=" + step.acks;
    if (step.rate_per_second) out += fmt::format(" rate={}/s", *step.rate_per_second);
    return out;
}

}  // namespace

std::string print(const Step& step) {
    return std::visit(
        overloaded{
            [](const FaultStep& s) { return print_fault(s); },
            [](const FinalizeStep&) { return std::string("finalize"); },
            [](const RecreateStep& s) { return "recreate " + s.topic; },
            [](const GrowStep& s) { return fmt::format("grow {} to {}", s.topic, s.partitions); },
            [](const SetTopicStep& s) { return print_set(s); },
            [](const SetProducerStep& s) { return print_set(s); },
            [](const ReassignStep& s) {
                return fmt::format("reassign {} to {}", s.partition, fmt::join(s.brokers, " "));
            },
            [](const ZnodeStep& s) { return print_znode_step(s); },
            [](const AclStep& s) { return print_acl_step(s); },
            [](const HealStep& s) { return "heal " + s.label; },
            [](const LetStep& s) { return fmt::format("let {} = {}", s.name, print(s.value)); },
            [](const CheckStep& s) { return "check " + print(s.condition); },
            [](const auto& s) { return print_lesson_step(s); }},
        step);
}

}  // namespace glasslog::sim
