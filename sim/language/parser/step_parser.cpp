#include "sim/language/parser/step_parser.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/metadata/image/releases.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/admin_parser.hpp"
#include "sim/language/parser/fault_parser.hpp"
#include "sim/language/parser/lesson_parser.hpp"
#include "sim/language/parser/scenario_parser.hpp"
#include "sim/language/parser/security_parser.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/parser/workshop_parser.hpp"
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

// Takes a call that yields a node, such as "leader(orders-0)", or "followers(orders-0)".
Read<std::string> take_role(TokenReader& line, const Vocabulary& words) {
    std::vector<std::string> roles;
    for (const ConditionFunction& function : words.functions) {
        if (function.yields == Yields::node) roles.emplace_back(function.name);
    }
    roles.emplace_back("followers");
    const std::string role = TRY(line.take_one_of(roles));
    const auto function = std::ranges::find(words.functions, role, &ConditionFunction::name);
    const Subject subject =
        function == words.functions.end() ? Subject::partition : function->subject;
    return role + "(" + TRY(take_argument(line, words, subject)) + ")";
}

Read<Step> take_reassign(TokenReader& line, const Vocabulary& words) {
    ReassignStep step;
    step.place = line.place();
    step.partition = TRY(line.take_name(phrase("a partition"), words.partitions));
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
        words.insert(words.end(), workshop_words().begin(), workshop_words().end());
        for (const AdminKind& kind : admin_kinds())
            words.emplace_back(kind.name);
        for (std::string& word : fault_words())
            words.push_back(std::move(word));
        return words;
    }();
    return list;
}

Expected<std::string, InputError> take_node(TokenReader& line, const Vocabulary& words) {
    if (line.skip("{")) {
        const std::string name =
            TRY(line.take_name(phrase("a name defined by a let above"), words.lets));
        TRY(line.take_sign("}"));
        return "{" + name + "}";
    }
    if (line.is_at_call()) return take_role(line, words);
    if (std::ranges::count(words.lets, line.peek().text) > 0)
        return "{" + TRY(line.take_word(phrase("a node"))) + "}";
    return line.take_name(phrase("a node"), words.nodes);
}

Expected<std::string, InputError> take_server(TokenReader& line, const Vocabulary& words) {
    const std::string& word = line.peek().text;
    if (word == "{" || line.is_at_call() || std::ranges::count(words.lets, word) > 0)
        return take_node(line, words);
    return line.take_name(phrase("a broker or controller"), words.servers);
}

Expected<Step, InputError> take_step(TokenReader& line, const Vocabulary& words) {
    const TextPlace place = line.place();
    const std::string word = TRY(line.take_one_of(step_words()));
    if (std::ranges::count(lesson_words(), word) > 0)
        return take_lesson_step(line, words, word, place);
    if (std::ranges::count(workshop_words(), word) > 0)
        return take_workshop_step(line, words, word);
    if (find_fault_kind(word) != nullptr) return Step(TRY(take_fault(line, words, word)));
    if (const AdminKind* const kind = find_admin_kind(word))
        return Step(TRY(take_admin_step(line, words, *kind)));
    TRY(require_security(line, word, words.security));
    if (word == "add-acl" || word == "remove-acl")
        return Step(AclStep{TRY(take_acl(line, words.security)), word == "add-acl"});
    if (word == "set") return take_set_step(line, words);
    if (word == "reassign") return take_reassign(line, words);
    if (word == "zk") return take_znode_step(line, words);
    if (word == "let") {
        LetStep let;
        let.place = place;
        let.name = TRY(line.take_word(phrase("a name")));
        TRY(line.take_sign("="));
        let.value = TRY(take_term(line, words));
        return Step(std::move(let));
    }
    if (word == "check") return Step(CheckStep{TRY(take_condition(line, words)), place});
    if (word == "finalize" && !words.has_brokers)
        return Unexpected{
            line.error_at(place, phrase("finalize, but the cluster has no brokers"), {}, {})};
    if (word == "finalize") return Step(FinalizeStep{});
    if (word == "recreate")
        return Step(RecreateStep{TRY(line.take_name(phrase("a topic"), words.topics))});
    if (word == "grow") {
        const std::string topic = TRY(line.take_name(phrase("a topic"), words.topics));
        TRY(line.take_one_of({"to"}));
        const std::int64_t total = TRY(line.take_count(2, 1'000));
        return Step(GrowStep{topic, static_cast<std::int32_t>(total)});
    }
    CHECK(word == "heal", "{}", word);
    const TextPlace label_place = line.place();
    const std::string label = TRY(
        words.has_commands ? line.take_word(phrase("a fault's name"))
                           : line.take_name(phrase("a fault named above (as NAME)"), words.labels));
    return Step(HealStep{label, label_place});
}

Expected<std::string, InputError> take_release(TokenReader& line) {
    const Wording expected = phrase("a release from %1 to %2",
                                    fmt::format("{:.3}", metadata::releases().front().name),
                                    fmt::format("{:.3}", metadata::releases().back().name));
    if (metadata::find_release(line.peek().text) == nullptr)
        return Unexpected{line.error(expected)};
    return line.take_word(expected);
}

// A crash model is written as "lose-unsynced+tear+names-keep".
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
    const Wording expected = phrase("a crash model such as lose-unsynced+tear");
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

std::string print(const Step& step) {
    return std::visit(
        overloaded{
            [](const FaultStep& s) { return print_fault(s); },
            [](const FinalizeStep&) { return std::string("finalize"); },
            [](const RecreateStep& s) { return "recreate " + s.topic; },
            [](const GrowStep& s) { return fmt::format("grow {} to {}", s.topic, s.partitions); },
            [](const SetTopicStep& s) { return "set " + s.topic + print_settings(s.configs); },
            [](const SetLoadStep& s) { return "set " + s.load + print_settings(s.options); },
            [](const SetBrokerStep& s) {
                return "set " + (s.broker.empty() ? "cluster" : s.broker) +
                       print_settings(s.configs);
            },
            [](const AddBrokerStep& s) { return "add broker " + s.name; },
            [](const AddTopicStep& s) { return "add topic " + print(s.topic); },
            [](const AddLoadStep& s) { return "add load " + print(s.load); },
            [](const RemoveStep& s) { return print_workshop_step(s); },
            [](const SendStep& s) { return print_workshop_step(s); },
            [](const SpreadStep& s) {
                return fmt::format("spread {} replicas {}", s.topic, s.replicas);
            },
            [](const SeekStep& s) {
                return fmt::format("seek {} {}-{} to {}", s.group, s.topic, s.partition, s.offset);
            },
            [](const ReassignStep& s) {
                return fmt::format("reassign {} to {}", s.partition, fmt::join(s.brokers, " "));
            },
            [](const AdminStep& s) { return print_admin_step(s); },
            [](const ZnodeStep& s) { return print_znode_step(s); },
            [](const AclStep& s) { return print_acl_step(s); },
            [](const HealStep& s) { return "heal " + s.label; },
            [](const LetStep& s) { return fmt::format("let {} = {}", s.name, print(s.value)); },
            [](const CheckStep& s) { return "check " + print(s.condition); },
            [](const auto& s) { return print_lesson_step(s); }},
        step);
}

}  // namespace glasslog::sim
