#include "cli/sim/guests/test_plan.hpp"

#include "core/base/check.hpp"
#include "core/base/text/parse.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/protocol/api.hpp"
#include "core/trace/kinds/client.hpp"
#include "core/trace/kinds/node.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/setup.hpp"
#include "sim/search/guest_story.hpp"
#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <filesystem>

namespace glasslog::cli {
namespace {

constexpr const char* tested_cluster = "cluster  brokers 3   controllers 1";
constexpr Duration survey_time = Duration::seconds(6);
constexpr Duration search_time_min = Duration::seconds(4);
constexpr std::size_t guest_name_bytes_max = 20;

// The faults begin when the cluster has had time to create the topics.
constexpr const char* first_fault_time = "500ms";

// Without `once`, a line would strike this often in a hundred runs.
constexpr std::int64_t line_strikes_max = 150;

// This is the same limit for all lines that kill one program. A consumer that has died is often
// idle until the faults end, so with more deaths, the early ones would hide all later requests.
constexpr std::int64_t program_deaths_max = 500;

struct AimedFault {
    std::string_view api;
    const char* occasion;
    const char* fault;
    const char* targets;
    const char* question;
};

constexpr const char* death = "crash node for 500ms..1s";

// These are aimed at each of sim::changing_apis. What a process has sent still arrives after its
// crash, unless the connection is reset as well.
constexpr AimedFault deaths_at_request[]{
    {{},
     "request",
     "reset node, crash node for 500ms..1s",
     "guests",
     "it dies before the request arrives"},
    {{}, "response", death, "guests", "it dies after the request has arrived"},
    {{}, "receipt", death, "guests", "it dies after the response"}};

constexpr AimedFault death_after_records{
    "Fetch", "receipt", death, "guests", "it dies after it has received records"};

constexpr AimedFault other_aimed_faults[]{
    {"Produce", "response", "reset node", "guests", "an acknowledgement is lost"},
    {"Produce", "request", "cut node for 1s..4s", "guests", "a write is delayed"},
    {"Produce", "response", "crash node for 1s..2s", "brokers", "a leader dies after a write"},
    {"OffsetCommit", "request", "reset node", "guests", "a commit is lost"},
    {"EndTxn", "response", "reset node", "guests", "the end of a transaction is in doubt"}};

// Returns "shop" and "sell" for "python3 -u bin/shop.py sell", and "Billing" for "java -cp lib/*
// com.example.Billing".
std::vector<std::string> telling_words(const std::string& command) {
    constexpr std::string_view
        launchers[]{"python", "node", "java", "sh", "bash", "env", "ruby", "dotnet"};
    constexpr std::string_view options_with_path[]{"-cp", "-classpath", "--class-path"};
    std::vector<std::string> words;
    std::string_view before;
    for (const std::string_view word : split_list(command, ' ')) {
        if (std::ranges::count(options_with_path, std::exchange(before, word)) > 0) continue;
        if (word.starts_with('-') || word.find('=') != word.npos) continue;
        const std::filesystem::path path(word);
        const std::string extension = path.extension();
        const bool is_class = extension.size() > 1 && std::isupper(std::uint8_t(extension[1])) != 0;
        std::string name = is_class ? extension.substr(1) : path.stem().string();
        const std::string unversioned = name.substr(0, name.find_last_not_of("0123456789") + 1);
        const auto is_odd = [](unsigned char c) {
            return std::isalnum(c) == 0 && c != '_' && c != '-';
        };
        if (name.empty() || std::isalpha(std::uint8_t(name[0])) == 0 ||
            std::ranges::any_of(name, is_odd) || std::ranges::count(launchers, unversioned) > 0)
            continue;
        for (char& c : name)
            c = c == '_' ? '-' : static_cast<char>(std::tolower(std::uint8_t(c)));
        words.push_back(name.substr(0, guest_name_bytes_max));
    }
    return words;
}

// A program is named by the first word that tells it from the others.
std::vector<std::string> names_of_programs(const TestPlan& plan) {
    const sim::Scenario cluster = *sim::parse_scenario(tested_cluster, "cluster");
    std::set<std::string> taken{"others"};
    for (const auto& [topic, partition_count] : plan.topics)
        taken.insert(topic);
    std::vector<std::vector<std::string>> words;
    for (const TestedProgram& program : plan.programs)
        words.push_back(telling_words(program.command));
    std::vector<std::string> names;
    for (const std::vector<std::string>& own : words) {
        const auto telling = std::ranges::find_if(own, [&](const std::string& word) {
            const auto has_it = [&](const auto& some) {
                return std::ranges::count(some, word) > 0;
            };
            return !taken.contains(word) && !sim::is_name_used(cluster, word) &&
                   std::ranges::count_if(words, has_it) == 1;
        });
        const std::string stem = telling != own.end() ? *telling
                                 : own.empty()        ? "app"
                                                      : own.front();
        std::string name = stem;
        for (int number = 2; sim::is_name_used(cluster, name) || !taken.insert(name).second;
             ++number)
            name = fmt::format("{}{}", stem, number);
        names.push_back(name);
    }
    return names;
}

std::string guest_line(const TestPlan& plan,
                       const TestedProgram& program,
                       const std::string& name) {
    const bool has_quotes = program.command.find('"') != std::string::npos;
    std::string line =
        fmt::format("guest    {} \"{}\"",
                    name,
                    has_quotes ? "eval " + quoted_for_shell(program.command) : program.command);
    if (!plan.environment.empty()) line += " env";
    for (const auto& [variable, value] : plan.environment)
        line += fmt::format(" {}=\"{}\"", variable, value);
    if (program.role == sim::GuestRole::checker) return line + " last";
    if (plan.restarts_after_failure) line += " retries 1s";
    if (program.role == sim::GuestRole::service) return line + " service";
    return line;
}

// `options_of` returns what follows the command of the application with a name.
std::string setup_text(const TestPlan& plan,
                       const std::function<std::string(const std::string&)>& options_of) {
    const std::vector<std::string> names = names_of_programs(plan);
    std::string text = fmt::format(
        "scenario \"{} under faults\"\n"
        "{}   auto.create.topics.enable=true default.replication.factor=3 min.insync.replicas=2\n"
        "stage    replicas\n",
        names.front(),
        tested_cluster);
    for (const auto& [topic, partition_count] : plan.topics)
        text += fmt::format("topic    {} partitions {} replicas 3\n", topic, partition_count);
    for (std::size_t at = 0; at < names.size(); ++at) {
        const bool is_application = plan.programs[at].role == sim::GuestRole::application;
        text += guest_line(plan, plan.programs[at], names[at]) +
                (is_application ? options_of(names[at]) : "") + "\n";
    }
    return text;
}

// Counts the occasions for a fault at this API. Services and checkers get no faults.
std::int64_t count_occasions(const Rehearsal& rehearsal,
                             const sim::GuestSummary& guest,
                             std::string_view api) {
    if (guest.role != sim::GuestRole::application) return 0;
    const auto count_in = [](const auto& counts, const auto& key) {
        return counts.contains(key) ? counts.at(key) : 0;
    };
    if (api == death_after_records.api) return count_in(rehearsal.receipt_counts, guest.name);
    const auto found = std::ranges::find(protocol::apis(), api, &protocol::Api::name);
    CHECK(found != protocol::apis().end(), "unknown API {}", api);
    return count_in(guest.request_counts, static_cast<std::int16_t>(found->key));
}

// The chance lets the line strike at any of the requests, and leaves room for the other deaths.
std::string aimed_line(const Rehearsal& rehearsal,
                       const AimedFault& aim,
                       std::span<const AimedFault> rivals) {
    std::int64_t count = 0;
    std::int64_t strikes = line_strikes_max;
    for (const sim::GuestSummary& guest : rehearsal.report.guests) {
        const auto occasions = [&](const AimedFault& one) {
            return count_occasions(rehearsal, guest, one.api);
        };
        if (occasions(aim) == 0) continue;
        count += occasions(aim);
        const std::int64_t rival_count = std::ranges::count_if(rivals, occasions);
        if (rival_count > 0) strikes = std::min(strikes, program_deaths_max / rival_count);
    }
    if (count == 0) return {};
    return fmt::format("chaos    on {} {} chance {}% once swarm {} on {}   # {}\n",
                       aim.occasion,
                       aim.api,
                       std::clamp<std::int64_t>((strikes + count - 1) / count, 1, 60),
                       aim.fault,
                       aim.targets,
                       aim.question);
}

std::string aimed_lines(const Rehearsal& rehearsal) {
    std::vector<AimedFault> deaths;
    for (const std::string_view api : sim::changing_apis) {
        for (const AimedFault& aim : deaths_at_request)
            deaths.emplace_back(aim).api = api;
    }
    deaths.push_back(death_after_records);
    std::string text;
    for (const AimedFault& aim : deaths)
        text += aimed_line(rehearsal, aim, deaths);
    for (const AimedFault& aim : other_aimed_faults)
        text += aimed_line(rehearsal, aim, {});
    return text;
}

// The rates give about one fault of each line in a run.
std::string random_lines(Duration end) {
    const std::int64_t thousandths = std::max<std::int64_t>(400'000 / end.milliseconds(), 1);
    return fmt::format(
        "chaos    from {0} to {1} swarm {{ crash {2} ..{3}, stop {2} ..{3}, pause {2} ..{3}, cut "
        "{2} ..{3} }} on guests\n"
        "chaos    from {0} to {1} swarm {{ crash {2} ..{3}, stop {2} ..{3}, pause {2} ..{3}, cut "
        "{2} ..{3} }} on brokers\n",
        first_fault_time,
        sim::duration_text(end),
        fmt::format("0.{:03}/s", thousandths),
        sim::duration_text(end / 2));
}

}  // namespace

// A text of a scenario cannot contain a double quote, so the shell has to make it.
std::string quoted_for_shell(const std::string& word) {
    const auto is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 ||
               std::string_view("_-+=.,/:@%").find(char(c)) != std::string::npos;
    };
    if (!word.empty() && std::ranges::all_of(word, is_plain)) return word;
    std::string text = "'";
    for (const char c : word)
        text += c == '\'' ? R"('\'')" : c == '"' ? R"('$(printf '\42')')" : std::string(1, c);
    return text + "'";
}

bool can_declare_topic(const std::string& name) {
    const auto scenario =
        sim::parse_scenario(fmt::format("{}\ntopic {}\n", tested_cluster, name), "topic");
    return !metadata::topic_name_complaint(name) && scenario && !scenario->topics.empty() &&
           scenario->topics.front().name == name;
}

std::string command_line_of(const std::vector<std::string>& words) {
    if (words.size() == 1) return words.front();
    std::vector<std::string> quoted;
    std::ranges::transform(words, std::back_inserter(quoted), quoted_for_shell);
    return fmt::format("{}", fmt::join(quoted, " "));
}

std::string survey_text(TestPlan plan) {
    std::erase_if(plan.programs,
                  [](const TestedProgram& one) { return one.role == sim::GuestRole::checker; });
    return setup_text(plan, [](const std::string&) { return " drain 10ms"; }) +
           fmt::format("end      at {}\n", sim::duration_text(survey_time));
}

bool add_wanted_topics(TestPlan& plan, std::span<const sim::GuestSummary> guests) {
    const std::size_t count_before = plan.topics.size();
    for (const sim::GuestSummary& guest : guests) {
        for (const std::string& topic : guest.wanted_topics) {
            const auto has_created = [&](const auto& one) {
                return one.created_topics.contains(topic);
            };
            if (!topic.starts_with("__") && can_declare_topic(topic) &&
                std::ranges::none_of(guests, has_created))
                plan.topics.try_emplace(topic, 1);
        }
    }
    return plan.topics.size() > count_before;
}

std::string rehearsal_text(const TestPlan& plan) {
    return setup_text(plan, [](const std::string&) { return ""; }) +
           (plan.demands_exactly_once ? "always   written-once\n" : "") +
           fmt::format("end      at {}\n", sim::duration_text(plan.duration_max));
}

Rehearsal rehearse(const sim::Scenario& scenario) {
    Rehearsal rehearsal;
    std::map<NodeId, std::string> names;
    sim::RunOptions options;
    options.observe = [&](const trace::Event& event) {
        if (const auto start = trace::decode<trace::kinds::NodeStarted>(event))
            names[event.node] = start->name;
        if (event.kind.value() == trace::kinds::RecordConsumed::kind.number)
            ++rehearsal.receipt_counts[names[event.node]];
    };
    rehearsal.report = sim::run_scenario(scenario, scenario.seed, std::move(options));
    return rehearsal;
}

std::string search_text(const TestPlan& plan, const Rehearsal& rehearsal) {
    const std::span<const sim::GuestSummary> guests = rehearsal.report.guests;
    Duration end = search_time_min;
    bool has_acked = false;
    for (const sim::GuestSummary& guest : guests) {
        if (guest.role != sim::GuestRole::application) continue;
        end = std::max(end,
                       Duration::seconds((guest.active_at - Instant()).milliseconds() / 1'000 + 2));
        has_acked |= guest.acked > 0;
    }
    end = std::min(end, plan.duration_max);
    // Faults delay a writer that ends by itself, and a checker would miss the rest of its work.
    const auto options_of = [&](const std::string& name) {
        const auto guest = std::ranges::find(guests, name, &sim::GuestSummary::name);
        const bool is_finite = guest != guests.end() && !guest->is_reader && guest->own_exit_code;
        return is_finite ? " drain 10min" : "";
    };
    // A program that skips records without any fault means to do so.
    const bool reads_everything =
        std::ranges::any_of(rehearsal.report.properties, [](const sim::PropertyResult& one) {
            return one.property == &sim::property::at_least_once &&
                   one.standing == sim::Standing::held;
        });
    std::string text = setup_text(plan, options_of) + aimed_lines(rehearsal) + random_lines(end);
    if (has_acked && !plan.is_lenient) text += "always   acked-records-kept\n";
    if (reads_everything && !plan.is_lenient) text += "always   at-least-once\n";
    if (plan.demands_exactly_once) text += "always   written-once\n";
    return text + fmt::format("end      at {}\n", sim::duration_text(end));
}

}  // namespace glasslog::cli
