#include "sim/language/parser/workshop_parser.hpp"

#include "core/base/text/parse.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t added_name_bytes_max = 64;

// The name becomes a host name, a folder or a part of a record, so it has the rules of all three.
Expected<std::string, InputError> take_added_name(TokenReader& line, const Vocabulary& words) {
    const TextPlace place = line.place();
    std::string name = TRY(line.take_word(phrase("a name")));
    const char first = name.front();
    const bool is_letter = (first >= 'a' && first <= 'z') || (first >= 'A' && first <= 'Z');
    if (!is_letter || name.size() > added_name_bytes_max || metadata::topic_name_complaint(name)) {
        return Unexpected{line.error_at(
            place,
            phrase("'%1' cannot be a name", name),
            phrase("a letter, then letters, digits, '.', '_' or '-', at most %1 in all",
                   added_name_bytes_max),
            {})};
    }
    if (!is_name_used(*words.setup, name) && std::ranges::count(words.lets, name) == 0) return name;
    return Unexpected{line.error_at(place,
                                    phrase("the name '%1' is already used", name),
                                    phrase("an unused name"),
                                    phrase("a name stays in use after a remove step"))};
}

Expected<LoadSpec, InputError> take_added_load(TokenReader& line, const Vocabulary& words) {
    LoadSpec load;
    load.place = line.place();
    load.client = TRY(take_added_name(line, words));
    TRY(take_load(line, *words.setup, load));
    return load;
}

Expected<Step, InputError> take_add(TokenReader& line, const Vocabulary& words) {
    const std::string what = TRY(line.take_one_of({"broker", "topic", "load"}));
    if (what == "load") return Step(AddLoadStep{TRY(take_added_load(line, words))});
    std::string name = TRY(take_added_name(line, words));
    if (what == "broker") return Step(AddBrokerStep{std::move(name)});
    return Step(AddTopicStep{TRY(take_topic_options(line, std::move(name), *words.setup))});
}

Expected<Step, InputError> take_remove(TokenReader& line, const Vocabulary& words) {
    using enum RemoveStep::What;
    const auto take = [&](RemoveStep::What what,
                          const auto& expected,
                          const auto& names) -> Expected<Step, InputError> {
        auto name = TRY(line.take_name(expected, names));
        return Step(RemoveStep{what, std::move(name)});
    };
    if (line.skip("topic")) return take(topic, phrase("a topic"), words.topics);
    if (line.skip("group")) return take(group, phrase("a group"), words.groups);
    std::vector<std::string> names = all_server_names(*words.setup);
    for (const LoadSpec& load : words.setup->loads)
        names.push_back(load.client);
    return take(node, phrase("topic, group, or a server or a load"), names);
}

Expected<Step, InputError> take_send(TokenReader& line, const Vocabulary& words) {
    SendStep step{TRY(line.take_name(phrase("a producer"), words.producers))};
    while (!line.is_at_end()) {
        const bool is_key = TRY(line.take_one_of({"key", "value"})) == "key";
        (is_key ? step.key : step.value) = TRY(take_word_or_text(line));
    }
    return Step(std::move(step));
}

Expected<Step, InputError> take_spread(TokenReader& line, const Vocabulary& words) {
    std::vector<std::string> topics = words.topics;
    topics.emplace_back(offsets_topic);
    SpreadStep step{TRY(line.take_name(phrase("a topic"), topics))};
    TRY(line.take_one_of({"replicas"}));
    step.replicas = TRY(take_replica_count(line, *words.setup));
    return Step(std::move(step));
}

Expected<Step, InputError> take_seek(TokenReader& line, const Vocabulary& words) {
    if (std::ranges::count(words.queues, line.peek().text) > 0) {
        return Unexpected{line.error_at(line.place(),
                                        phrase("the workers of a share group have no position"),
                                        phrase("a consumer group or a streams group"),
                                        phrase("use reset-offsets while the workers are stopped"))};
    }
    SeekStep step;
    step.group = TRY(line.take_name(phrase("a group"), words.groups));
    std::vector<std::string> partitions;
    for (const TopicSpec& topic : words.setup->topics) {
        const bool is_read = std::ranges::any_of(words.setup->loads, [&](const LoadSpec& load) {
            const auto* const member = std::get_if<MemberLoad>(&load.work);
            return member != nullptr && member->group == step.group && load.topic == topic.name;
        });
        for (std::int32_t i = 0; is_read && i < topic.partitions; ++i)
            partitions.push_back(fmt::format("{}-{}", topic.name, i));
    }
    const std::string partition =
        TRY(line.take_name(phrase("a partition that the group reads"), partitions));
    const std::size_t dash = partition.rfind('-');
    step.topic = partition.substr(0, dash);
    step.partition = *parse_number<std::int32_t>(partition.substr(dash + 1));
    TRY(line.take_one_of({"to"}));
    step.offset = TRY(line.take_count(0));
    return Step(std::move(step));
}

}  // namespace

Expected<Actor, InputError> take_actor(TokenReader& line) {
    std::string name = TRY(line.take_word(phrase("the name of a node, a topic or a group")));
    Actor actor = TRY(take_staged_word(line));
    actor.name = std::move(name);
    return actor;
}

Expected<Actor, InputError> take_staged_word(TokenReader& line) {
    static const std::vector<std::string> icons(trace::actor_icons.begin(),
                                                trace::actor_icons.end());
    Actor word;
    word.en = TRY(line.take_text());
    word.name = word.en;
    if (line.peek().kind == TokenKind::text) word.pt = TRY(line.take_text());
    if (line.is_at_end()) return word;
    TRY(line.take_one_of({"icon"}));
    word.icon = TRY(line.take_one_of(icons));
    TRY(line.take_end());
    return word;
}

std::string print_staging(const Scenario& scenario) {
    std::string out;
    if (scenario.stage) out += fmt::format("stage    {}\n", trace::spelling(*scenario.stage));
    const auto add_line = [&](const std::string& opening, const Actor& actor) {
        out += fmt::format("{} \"{}\"", opening, actor.en);
        if (!actor.pt.empty()) out += fmt::format(" \"{}\"", actor.pt);
        out += actor.icon.empty() ? "\n" : fmt::format(" icon {}\n", actor.icon);
    };
    for (const Actor& actor : scenario.actors)
        add_line("actor    " + actor.name, actor);
    for (const Actor& word : scenario.words)
        add_line("word    ", word);
    return out;
}

const std::vector<std::string>& workshop_words() {
    static const std::vector<std::string> words{"add", "remove", "send", "spread", "seek"};
    return words;
}

Expected<Step, InputError> take_workshop_step(TokenReader& line,
                                              const Vocabulary& words,
                                              const std::string& word) {
    if (word == "add") return take_add(line, words);
    if (word == "remove") return take_remove(line, words);
    if (word == "send") return take_send(line, words);
    return word == "spread" ? take_spread(line, words) : take_seek(line, words);
}

std::string print_workshop_step(const RemoveStep& step) {
    if (step.what == RemoveStep::What::node) return "remove " + step.name;
    return (step.what == RemoveStep::What::topic ? "remove topic " : "remove group ") + step.name;
}

std::string print_workshop_step(const SendStep& step) {
    std::string out = "send " + step.producer;
    if (step.key) out += fmt::format(" key \"{}\"", *step.key);
    if (step.value) out += fmt::format(" value \"{}\"", *step.value);
    return out;
}

}  // namespace glasslog::sim
