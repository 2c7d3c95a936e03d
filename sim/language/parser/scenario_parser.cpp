#include "sim/language/parser/scenario_parser.hpp"

#include "core/base/overloaded.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/base/text/parse.hpp"
#include "core/base/text/phrase.hpp"
#include "sim/language/changes.hpp"
#include "sim/language/parser/chaos_parser.hpp"
#include "sim/language/parser/cluster_parser.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/parser/lesson_parser.hpp"
#include "sim/language/parser/property_parser.hpp"
#include "sim/language/parser/security_parser.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/parser/step_parser.hpp"
#include "sim/language/parser/token_reader.hpp"
#include "sim/language/parser/workshop_parser.hpp"
#include "sim/language/setup.hpp"
#include "sim/mistakes/mistakes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

bool shows_values(const Block& block) {
    return std::ranges::any_of(block.steps, [](const Step& step) {
        const auto* const show = std::get_if<ShowStep>(&step);
        return show != nullptr && std::ranges::count(show->panes, "values") > 0;
    });
}

// Key and number identify a record if each producer of the topic has its own single key.
TracedValues values_of(const Scenario& scenario, const std::string& topic, bool is_shown) {
    std::set<std::string> keys;
    std::size_t producer_count = 0;
    for (const LoadSpec& load : scenario.loads) {
        const auto* const work = std::get_if<ProduceLoad>(&load.work);
        if (work == nullptr || load.topic != topic) continue;
        is_shown = is_shown || work->key_count > 0;
        ++producer_count;
        if (!work->key.empty()) keys.insert(work->key);
    }
    if (!is_shown) return TracedValues::none;
    const bool is_unique = producer_count == 1 || keys.size() == producer_count;
    return is_unique ? TracedValues::numbers : TracedValues::names;
}

// Sets `values` of the loads of a topic that a producer writes with `keys N`, and of all loads if a
// step shows values.
void choose_traced_values(Scenario& scenario) {
    const bool is_shown = std::ranges::any_of(scenario.blocks, shows_values);
    for (LoadSpec& load : scenario.loads)
        load.values = values_of(scenario, load.topic, is_shown);
}

template <typename T>
using Read = Expected<T, InputError>;

const std::vector<std::string>& header_words() {
    static const std::vector<std::string> words{"scenario",
                                                "scenario.pt",
                                                "about",
                                                "about.pt",
                                                "task",
                                                "task.pt",
                                                "course",
                                                "level",
                                                "minutes",
                                                "model",
                                                "seed",
                                                "twin-of",
                                                "mistake",
                                                "focus",
                                                "stage"};
    return words;
}

const std::vector<std::string>& openers() {
    static const std::vector<std::string> words = [] {
        std::vector<std::string> all = header_words();
        for (const char* word : {"cluster", "net",      "disk", "topic",    "load",        "guest",
                                 "actor",   "security", "user", "login",    "plaintext",   "acl",
                                 "chaos",   "use",      "at",   "when",     "after",       "branch",
                                 "change",  "offer",    "word", "homework", "homework.pt", "end"})
            all.emplace_back(word);
        all.insert(all.end() - 1, property_words().begin(), property_words().end());
        return all;
    }();
    return words;
}

// Parses a position in the course, such as "2.3".
Read<CoursePosition> take_course(TokenReader& line) {
    const Wording expected = phrase("a session and a position in it, from 1.1 to 99.99");
    const std::string_view text = line.peek().text;
    const std::size_t dot = text.find('.');
    if (dot == std::string_view::npos) return Unexpected{line.error(expected)};
    const std::int64_t session = parse_number<std::int64_t>(text.substr(0, dot)).value_or(0);
    const std::int64_t position = parse_number<std::int64_t>(text.substr(dot + 1)).value_or(0);
    if (std::min(session, position) < 1 || std::max(session, position) > 99)
        return Unexpected{line.error(expected)};
    TRY(line.take_word(expected));
    return CoursePosition{static_cast<std::int32_t>(session), static_cast<std::int32_t>(position)};
}

Expected<std::string, InputError> take_mistake(TokenReader& line) {
    const TextPlace place = line.place();
    const std::string word = TRY(line.take_word(phrase("the name of a mistake")));
    const auto mistake = find_mistake(word, Simulation::scenario, "");
    if (mistake) return word;
    const InputError& error = mistake.error();
    return Unexpected{line.error_at(place, wording_of(error))};
}

// Takes "4s", or "4s..6s".
template <typename Trigger>
Read<Trigger> take_time(TokenReader& line) {
    if (line.peek().text.find("..") == std::string::npos) return Trigger{TRY(line.take_duration())};
    const Latency range = TRY(line.take_range());
    return Trigger{range.low, range.high - range.low};
}

class Parser {
public:
    Parser(std::string where, std::span<const ConditionFunction> functions)
        : where_(std::move(where)) {
        scenario_.functions = functions;
    }

    Read<Scenario> parse(std::vector<TokenReader> lines, std::int32_t line_count) {
        for (TokenReader line : lines) {
            if (line.skip("load") || line.skip("guest")) load_names_.insert(line.peek().text);
        }
        for (TokenReader& line : lines)
            TRY(read_line(line));
        if (all_server_names(scenario_).empty()) {
            return Unexpected{InputWording{
                phrase("the scenario has no cluster line"),
                Wording::verbatim("cluster brokers b1"),
                {}}.at(where_, line_count + 1, 1)};
        }
        TRY(check_focus());
        TRY(check_guests(scenario_, where_));
        choose_traced_values(scenario_);
        TRY(read_branches());
        for (TokenReader& line : late_lines_)
            TRY(read_property(line));
        TRY(check_named_properties(scenario_, where_));
        TRY(check_goals());
        TRY(check_actors());
        return std::move(scenario_);
    }

private:
    Read<void> read_line(TokenReader& line) {
        if (line.skip("branch")) {
            branch_lines_.push_back(line);
            return {};
        }
        const bool is_try = line.peek().text == "try" || line.peek().text == "try.pt";
        if ((line.is_indented() || is_try) && !scenario_.blocks.empty()) return read_step(line);
        const TextPlace place = line.place();
        if (std::ranges::find(step_words(), line.peek().text) != step_words().end()) {
            return Unexpected{step_without_block(line)};
        }
        if (line.skip("from")) {
            return Unexpected{
                line.error_at(place,
                              phrase("from is not allowed here"),
                              phrase("from only as the first statement of a file"),
                              phrase("the scenario that it names cannot have a from line"))};
        }
        if (line.peek().kind == TokenKind::word &&
            std::ranges::count(property_words(), line.peek().text) > 0) {
            if (branch_lines_.empty()) return read_property(line);
            late_lines_.push_back(line);
            return {};
        }
        const std::string word = TRY(line.take_one_of(openers()));
        if (word == "at" || word == "when" || word == "after") return read_block(line, word, place);
        setups_.reset();
        if (word == "actor") return read_actor(line);
        if (word == "word") return read_word(line);
        if (word == "homework") return read_homework(line);
        if (word == "homework.pt") return read_homework_translation(line, place);
        if (word == "cluster") return take_cluster(line, load_names_, names_, scenario_);
        if (word == "net") return read_net(line);
        if (word == "disk") return read_disk(line);
        if (word == "topic") return read_topic(line);
        if (word == "load") return read_load(line);
        if (word == "guest") return read_guest(line);
        if (is_security_line(word)) return take_security_line(line, word, scenario_);
        if (word == "chaos") return take_chaos(line, scenario_);
        if (word == "use") return read_use(line);
        if (word == "end") return read_end(line);
        return read_header(line, word);
    }

    Read<void> read_property(TokenReader& line) {
        const std::string word = TRY(line.take_one_of(property_words()));
        if (word == "always" && line.skip("strict")) {
            scenario_.is_always_strict = true;
            return line.take_end();
        }
        return take_property(line, word, vocabulary(), scenario_);
    }

    InputError step_without_block(const TokenReader& line) const {
        const Wording what = phrase("the step '%1' is not indented", line.peek().text);
        if (!scenario_.blocks.empty()) {
            return line.error_at(line.place(),
                                 what,
                                 phrase("a step in the block above"),
                                 phrase("indent it with at least one space"));
        }
        return line.error_at(line.place(),
                             what,
                             phrase("a block that begins with at, when or after"),
                             phrase("for example at 1s %1", line.peek().text));
    }

    // Header words may share a line: "level intermediate   seed 7".
    Read<void> read_header(TokenReader& line, std::string word) {
        while (true) {
            if (word == "scenario") scenario_.title = TRY(line.take_text());
            if (word == "about") scenario_.about = TRY(line.take_text());
            if (word == "scenario.pt") scenario_.title_pt = TRY(line.take_text());
            if (word == "about.pt") scenario_.about_pt = TRY(line.take_text());
            if (word == "task") scenario_.task = TRY(line.take_text());
            if (word == "task.pt") scenario_.task_pt = TRY(line.take_text());
            if (word == "course") scenario_.course = TRY(take_course(line));
            if (word == "twin-of") scenario_.twin_of = TRY(line.take_text());
            if (word == "level") {
                scenario_.level = TRY(line.take_one_of(
                    {tr_later("beginner"), tr_later("intermediate"), tr_later("advanced")}));
            }
            if (word == "minutes")
                scenario_.minutes = static_cast<std::int32_t>(TRY(line.take_count(0, 10'000)));
            if (word == "model") scenario_.model = TRY(line.take_one_of({"keyed/1"}));
            if (word == "seed")
                scenario_.seed = static_cast<std::uint64_t>(TRY(line.take_count(0)));
            if (word == "focus") {
                focus_place_ = line.place();
                scenario_.focus = TRY(line.take_word(phrase("a partition, or quorum")));
            }
            if (word == "stage") scenario_.stage = TRY(line.take_enum<StageLayer>());
            if (word == "mistake") scenario_.mistake = TRY(take_mistake(line));
            if (line.is_at_end()) return {};
            word = TRY(line.take_one_of(header_words()));
        }
    }

    // Called at the end, because the topics are below.
    Read<void> check_focus() const {
        std::vector<std::string> known{"quorum"};
        for (const TopicSpec& topic : scenario_.topics) {
            for (std::int32_t i = 0; i < topic.partitions; ++i)
                known.push_back(fmt::format("{}-{}", topic.name, i));
        }
        const std::string& focus = scenario_.focus;
        if (focus.empty() || std::ranges::find(known, focus) != known.end()) return {};
        const std::string meant = nearest_word(focus, known);
        return Unexpected{InputWording{phrase("there is no partition '%1'", focus),
                                       phrase("a partition of a topic of this scenario, or quorum"),
                                       meant.empty() ? Phrase() : phrase("did you mean %1?", meant)}
                              .at(where_, focus_place_.line, focus_place_.column)};
    }

    Read<void> read_actor(TokenReader& line) {
        actor_lines_.push_back(line);
        scenario_.actors.push_back(TRY(take_actor(line)));
        return {};
    }

    Read<void> read_word(TokenReader& line) {
        scenario_.words.push_back(TRY(take_staged_word(line)));
        return {};
    }

    Read<void> read_homework(TokenReader& line) {
        Homework& homework = scenario_.homework.emplace_back();
        homework.task = TRY(line.take_text());
        homework.answer = TRY(line.take_text());
        return line.take_end();
    }

    Read<void> read_homework_translation(TokenReader& line, TextPlace place) {
        if (scenario_.homework.empty() || !scenario_.homework.back().task_pt.empty()) {
            return Unexpected{line.error_at(place,
                                            phrase("homework.pt without a homework line"),
                                            phrase("a homework line before it"),
                                            {})};
        }
        scenario_.homework.back().task_pt = TRY(line.take_text());
        scenario_.homework.back().answer_pt = TRY(line.take_text());
        return line.take_end();
    }

    // Called at the end, because a step may add the actor.
    Read<void> check_actors() {
        if (actor_lines_.empty()) return {};
        const Scenario& all = setups().declared;
        const Vocabulary words = vocabulary();
        std::vector<std::string> names = all_server_names(all);
        for (const LoadSpec& load : all.loads)
            names.push_back(load.client);
        for (const auto* more : {&words.topics, &words.groups, &words.queues})
            names.insert(names.end(), more->begin(), more->end());
        for (TokenReader& line : actor_lines_)
            std::erase(
                names,
                TRY(line.take_name(phrase("a node, topic or group without an actor"), names)));
        return {};
    }

    // The run goes on until its last goal is due.
    Read<void> check_goals() const {
        for (const Eventually& goal : scenario_.eventually) {
            if (goal.from <= scenario_.end + Duration::seconds(60)) continue;
            return Unexpected{InputWording{
                phrase("this goal begins more than a minute after the end of the scenario"),
                phrase("an earlier time after of"),
                phrase("or move the line end at")}
                                  .at(where_, goal.place.line, goal.place.column)};
        }
        return {};
    }

    // --- the cluster

    Read<Latency> take_latency(TokenReader& line) {
        Latency range = TRY(line.take_range());
        if (line.skip("exp")) range.shape = Shape::exponential;
        return range;
    }

    Read<void> read_net(TokenReader& line) {
        TRY(line.take_one_of({"latency"}));
        scenario_.latency = TRY(take_latency(line));
        return line.take_end();
    }

    Read<void> read_disk(TokenReader& line) {
        static const std::vector<std::string> words{"fsync", "append", "read", "crash-model"};
        while (!line.is_at_end()) {
            const std::string word = TRY(line.take_one_of(words));
            if (word == "fsync") scenario_.disk.sync = TRY(take_latency(line));
            if (word == "append") scenario_.disk.append = TRY(take_latency(line));
            if (word == "read") scenario_.disk.read = TRY(take_latency(line));
            if (word == "crash-model") scenario_.crash_model = TRY(take_crash_model(line));
        }
        return {};
    }

    Read<void> read_topic(TokenReader& line) {
        if (scenario_.brokers.empty() && !scenario_.ensemble.empty())
            return Unexpected{cluster_lacks(line, line.place(), phrase("a topic"), "brokers")};
        std::string name = TRY(take_new_name(line, names_));
        scenario_.topics.push_back(TRY(take_topic_options(line, std::move(name), scenario_)));
        return {};
    }

    // --- load

    Read<void> read_load(TokenReader& line) {
        LoadSpec load;
        load.place = line.place();
        load.client =
            TRY((scenario_.brokers.empty() ? take_new_name : take_node_name)(line, names_));
        TRY(take_load(line, scenario_, load));
        if (std::holds_alternative<MemberLoad>(load.work)) TRY(check_session(line, load));
        scenario_.loads.push_back(std::move(load));
        return {};
    }

    Read<void> read_guest(TokenReader& line) {
        LoadSpec load;
        load.place = line.place();
        load.client = TRY(take_node_name(line, names_));
        load.work = TRY(take_guest(line));
        scenario_.loads.push_back(std::move(load));
        return {};
    }

    Read<void> check_session(const TokenReader& line, const LoadSpec& load) const {
        const auto& member = std::get<MemberLoad>(load.work);
        if (member.protocol == MemberProtocol::streams && scenario_.is_zookeeper_mode)
            return Unexpected{line.error_at(load.place,
                                            phrase("a streams group in ZooKeeper mode"),
                                            Wording::verbatim("protocol classic"),
                                            phrase("only KRaft has streams groups"))};
        const std::optional<Wording> conflict = session_conflict(scenario_, load);
        if (!conflict) return {};
        return Unexpected{line.error_at(
            load.place,
            *conflict,
            {},
            phrase("or set group.min.session.timeout.ms or group.max.session.timeout.ms in "
                   "the cluster line"))};
    }

    // --- what happens

    Read<void> read_use(TokenReader& line) {
        Use use{TRY(line.take_word(phrase("the name of an extension")))};
        while (!line.is_at_end()) {
            use.words.push_back(TRY(line.peek().kind == TokenKind::text
                                        ? line.take_text()
                                        : line.take_word(phrase("a word, a number or a time"))));
        }
        scenario_.uses.push_back(std::move(use));
        return {};
    }

    Read<void> read_block(TokenReader& line, const std::string& word, TextPlace place) {
        Block block;
        block.place = place;
        if (word == "at") {
            block.trigger = TRY(take_time<At>(line));
        } else if (word == "after") {
            block.trigger = TRY(take_time<After>(line));
        } else {
            block.trigger = TRY(read_when(line));
        }
        scenario_.blocks.push_back(std::move(block));
        if (line.is_at_end()) return {};
        return read_step(line);
    }

    Read<When> read_when(TokenReader& line) {
        When when;
        when.condition = TRY(take_condition(line, vocabulary()));
        if (line.skip("within")) when.within = TRY(line.take_duration());
        if (line.skip("else")) {
            TRY(line.take_one_of({"fail"}));
            when.fail = TRY(line.take_text());
        }
        return when;
    }

    Read<void> read_step(TokenReader& line) {
        std::vector<Step>& steps = scenario_.blocks.back().steps;
        if (TRY(take_translation(line, steps))) return line.take_end();
        const TextPlace place = line.place();
        Step step = TRY(take_fitting_step(line, vocabulary()));
        TRY(check_lesson_order(line, place, step, scenario_.blocks));
        if (const auto* let = std::get_if<LetStep>(&step)) {
            if (!names_.insert(let->name).second) {
                return Unexpected{line.error_at(line.place(),
                                                phrase("'%1' is already defined", let->name),
                                                phrase("a new name"),
                                                {})};
            }
            lets_.push_back(let->name);
        }
        if (const auto* fault = std::get_if<FaultStep>(&step);
            fault != nullptr && !fault->label.empty()) {
            labels_.push_back(fault->label);
        }
        steps.push_back(std::move(step));
        return {};
    }

    // Takes the rest of the line, and applies the step to the set-ups.
    Read<Step> take_fitting_step(TokenReader& line, const Vocabulary& words) {
        const TextPlace place = line.place();
        Step step = TRY(take_step(line, words));
        TRY(line.take_end());
        if (const auto conflict = setup_conflict(setups().present, step))
            return Unexpected{line.error_at(place, *conflict, {}, {})};
        change_setup(setups().present, step);
        extend_setup(setups().declared, step);
        if (const auto* const add = std::get_if<AddBrokerStep>(&step)) names_.insert(add->name);
        if (const auto* const add = std::get_if<AddTopicStep>(&step))
            names_.insert(add->topic.name);
        if (const auto* const add = std::get_if<AddLoadStep>(&step))
            names_.insert(add->load.client);
        return step;
    }

    // Called at the end, because a branch may use names that are defined below it. A branch may run
    // before or after a block, so it can name all that the blocks add or remove.
    Read<void> read_branches() {
        if (branch_lines_.empty()) return {};
        std::multimap<Duration, TokenReader*> by_time;
        for (TokenReader& line : branch_lines_) {
            TRY(line.take_one_of({"at"}));
            by_time.emplace(TRY(line.take_duration()), &line);
        }
        setups().present = setups().declared;
        for (const auto& [time, line] : by_time) {
            Vocabulary words = vocabulary();
            words.has_commands = true;
            auto step = TRY(take_fitting_step(*line, words));
            scenario_.branches.push_back({time, std::move(step)});
        }
        return {};
    }

    // `present` is the set-up after the steps so far, and `declared` also has what they removed.
    struct Setups {
        Scenario declared;
        Scenario present;
    };

    Setups& setups() {
        if (setups_) return *setups_;
        setups_ = Setups{with_additions(scenario_), scenario_};
        for (const Block& block : scenario_.blocks) {
            for (const Step& step : block.steps)
                change_setup(setups_->present, step);
        }
        return *setups_;
    }

    Vocabulary vocabulary() {
        Vocabulary words = vocabulary_of(setups().declared);
        words.lets = lets_;
        words.labels = labels_;
        return words;
    }

    Read<void> read_end(TokenReader& line) {
        line.skip("at");
        scenario_.end = TRY(line.take_duration());
        scenario_.is_resumed = line.skip("resume");
        return line.take_end();
    }

    std::string where_;
    TextPlace focus_place_;
    Scenario scenario_;
    std::set<std::string> names_;
    std::set<std::string> load_names_;
    std::vector<std::string> lets_;
    std::vector<std::string> labels_;
    std::optional<Setups> setups_;  // computed again after each statement
    std::vector<TokenReader> branch_lines_;
    std::vector<TokenReader> late_lines_;  // properties below a branch, which may name what it adds
    std::vector<TokenReader> actor_lines_;
};

}  // namespace

Expected<Scenario, InputError> parse_scenario(std::string_view text,
                                              const std::string& where,
                                              std::span<const ConditionFunction> functions) {
    return parse_with_changes(text, where, [&](std::vector<TokenReader> lines, std::int32_t count) {
        return Parser(where, functions).parse(std::move(lines), count);
    });
}

Expected<Step, InputError> parse_step(std::string_view text, const Scenario& declared) {
    if (text.find('\n') != std::string_view::npos)
        return Unexpected{
            InputWording{phrase("a line break"), phrase("a single line"), {}}.at("step")};
    TokenReader line = TRY(TokenReader::split(text, "step", 1));
    Vocabulary words = vocabulary_of(declared);
    words.has_commands = true;
    for (const Block& block : declared.blocks) {
        for (const Step& step : block.steps) {
            if (const auto* const let = std::get_if<LetStep>(&step))
                words.lets.push_back(let->name);
        }
    }
    Step step = TRY(take_step(line, words));
    TRY(line.take_end());
    return step;
}

Expected<Command, InputError> parse_command(std::string_view text,
                                            const Scenario& scenario,
                                            std::int32_t number) {
    TokenReader line = TRY(TokenReader::split(text, "stdin", number));
    if (line.skip("run")) {
        const std::string word = TRY(line.take_one_of({"until", "for"}));
        const Duration time = TRY(line.take_duration());
        TRY(line.take_end());
        if (word == "until") return Command(RunUntil{time});
        return Command(RunFor{time});
    }
    if (line.skip("end")) {
        TRY(line.take_end());
        return Command(Finish{});
    }
    DoAt act;
    if (line.skip("at")) act.time = TRY(line.take_duration());
    Vocabulary words = vocabulary_of(scenario);
    words.has_commands = true;
    act.steps.push_back(TRY(take_step(line, words)));
    TRY(line.take_end());
    return Command(std::move(act));
}

}  // namespace glasslog::sim
