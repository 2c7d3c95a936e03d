// glasslog sim play: a narrated run in the terminal.

#include "cli/common/messages.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/play/lanes.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "core/trace/kinds/lesson.hpp"
#include "sim/language/setup.hpp"
#include "sim/run/run.hpp"
#include "sim/run/spoken_name.hpp"

#include <fmt/format.h>

#include <cctype>
#include <iostream>
#include <memory>
#include <sys/ioctl.h>
#include <unistd.h>

namespace glasslog::cli {
namespace {

struct PlayFlags {
    std::string file;
    std::optional<std::uint64_t> seed;
    std::string language;
    std::string colour = "auto";
    std::optional<int> width;
    bool is_quiz = false;
};

// Prints the narration and the questions of a lesson, and counts the right answers.
class Teacher {
public:
    Teacher(Lanes& lanes, bool is_quiz) : lanes_(lanes), is_asking_(is_quiz) {}

    void see(const trace::Event& event) {
        namespace kinds = trace::kinds;
        if (event.node != no_node) return;
        now_ = event.time;
        trace::decode(event).match(
            [&](const kinds::Said& e) { say(Colour::bold, e.en, e.pt); },
            [&](const kinds::Asked& e) { ask(e); },
            [&](const kinds::Revealed&) { reveal(); },
            [&](const kinds::InvariantViolated& e) {
                const std::string what = fmt::format("{}: {}", e.name, e.text);
                say(Colour::red, "Violated property " + what, "Propriedade violada " + what);
            });
    }

    void print_score() {
        if (answered_count_ == 0) return;
        say(Colour::bold,
            fmt::format("Right answers: {} of {}", right_count_, answered_count_),
            fmt::format("Respostas certas: {} de {}", right_count_, answered_count_));
    }

private:
    void say(Colour colour, const std::string& en, const std::string& pt) {
        lanes_.say(now_, lanes_.choose(en, pt), colour);
    }

    void ask(const trace::kinds::Asked& question) {
        std::string text = lanes_.choose(question.en, question.pt);
        char letter = 'a';
        for (const auto choice :
             split_list(lanes_.choose(question.choices_en, question.choices_pt), '\n')) {
            const std::string line = fmt::format("{}) {}", letter, choice);
            if (letter++ - 'a' == question.right) right_ = line;
            text += "\n" + line;
        }
        lanes_.say(now_, text, Colour::yellow);
        answer_ = read_answer(static_cast<char>(letter - 1));
    }

    // After the end of the input, the run goes on without asking.
    std::optional<char> read_answer(char last) {
        for (std::string line; is_asking_;) {
            fmt::print("{:10}{} (a-{}): ", "", lanes_.choose("Your answer", "Sua resposta"), last);
            std::fflush(stdout);
            is_asking_ = !std::getline(std::cin, line).fail();
            if (!is_asking_ || isatty(STDIN_FILENO) == 0)
                fmt::print("{}\n", is_asking_ ? line : "");
            const std::vector<std::string_view> words = split_list(line, ' ');
            if (!is_asking_ || words.size() != 1 || words.front().size() != 1) continue;
            const auto letter =
                char(std::tolower(static_cast<unsigned char>(words.front().front())));
            if (letter >= 'a' && letter <= last) return letter;
        }
        return std::nullopt;
    }

    void reveal() {
        if (!answer_) return say(Colour::yellow, "Answer: " + right_, "Resposta: " + right_);
        ++answered_count_;
        if (*answer_ != right_.front())
            return say(Colour::red, "No, it is " + right_, "Não, é " + right_);
        ++right_count_;
        say(Colour::green, "Right: " + right_, "Certo: " + right_);
    }

    Lanes& lanes_;
    bool is_asking_;
    Instant now_;
    std::string right_;  // "b) A follower"
    std::optional<char> answer_;
    int answered_count_ = 0;
    int right_count_ = 0;
};

LaneOptions lane_options(const sim::Scenario& scenario, const PlayFlags& flags) {
    LaneOptions options{.nodes = sim::all_server_names(scenario)};
    for (const sim::LoadSpec& load : scenario.loads)
        options.nodes.push_back(load.client);
    winsize size{};
    const bool is_terminal = ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0;
    if (size.ws_col > 0) options.width = size.ws_col;
    if (flags.width) options.width = static_cast<std::size_t>(*flags.width);
    options.is_portuguese = flags.language == "pt_BR";
    std::vector<std::string> names = options.nodes;
    for (const sim::TopicSpec& topic : scenario.topics)
        names.push_back(topic.name);
    for (const std::string& name : names) {
        const sim::SpokenName spoken = sim::spoken_name(scenario, name);
        options.spoken[name] = options.is_portuguese ? spoken.pt : spoken.en;
    }
    options.has_colour = flags.colour == "auto" ? is_terminal && os::environment("NO_COLOR").empty()
                                                : flags.colour == "always";
    return options;
}

ExitCode run_play(const PlayFlags& flags) {
    const auto scenario = read_run(flags.file, "", flags.seed);
    if (!scenario) return complain("sim play", scenario.error());
    Lanes lanes(lane_options(sim::with_additions(*scenario), flags));
    Teacher teacher(lanes, flags.is_quiz);
    lanes.say(Instant(), lanes.choose(scenario->title, scenario->title_pt), Colour::bold);
    sim::RunOptions options;
    options.observe = [&](const trace::Event& event) {
        lanes.see(event);
        teacher.see(event);
    };
    options.note = [&](Instant at, const std::string& en, const std::string& pt) {
        lanes.say(at, "· " + lanes.choose(en, pt), Colour::cyan);
    };
    sim::Run run(*scenario, scenario->seed, std::move(options));
    const sim::RunReport report = run.finish();
    const bool holds = report.code == sim::RunCode::holds;
    teacher.print_score();
    lanes.say(run.world().now(),
              holds ? lanes.choose("The run went as the scenario expects.",
                                   "A execução correu como o cenário espera.")
                    : report.verdict,
              holds ? Colour::green : Colour::red);
    return static_cast<ExitCode>(report.code);
}

}  // namespace

void add_play_command(CLI::App& sim, Action& action) {
    CLI::App* command =
        sim.add_subcommand("play", "Show a run as a timeline, with a column for each node");
    auto flags = std::make_shared<PlayFlags>();
    command->add_option("scenario", flags->file, "Scenario file, or the name or number of a lesson")
        ->required();
    command->add_option("--seed N", flags->seed, "Random seed (default: the one in the scenario)");
    add_language_option(*command, flags->language);
    command->add_flag("--quiz", flags->is_quiz, "Wait for your answer to each question");
    command
        ->add_option("--color WHEN",
                     flags->colour,
                     "auto (default: on a terminal), always or never")
        ->check(CLI::IsMember({"auto", "always", "never"}));
    command
        ->add_option("--width N", flags->width, "Columns (default: those of the terminal, or 100)")
        ->check(CLI::Range(40, 1'000));
    command->footer(
        "Examples:\n"
        "  glasslog sim play leader-crash --quiz\n"
        "  glasslog sim play acks --lang pt_BR --color always | less -R\n"
        "Exit codes: those of glasslog sim run.");
    command->callback([flags, &action] { action = [flags] { return run_play(*flags); }; });
}

}  // namespace glasslog::cli
