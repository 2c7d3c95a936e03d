// Tells a run of the laboratory: each step, its election, and what has changed in the logs.

#include "core/trace/kinds/lesson.hpp"
#include "sim/direct/exhibits/stage.hpp"
#include "sim/lab/laboratory.hpp"
#include "sim/lab/words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace glasslog::sim::lab {
namespace {

// The names of the records of `log` that `other` lacks.
std::vector<std::string> only_in(const Log& log, const Log& other) {
    std::vector<std::string> names;
    for (const Record& record : log) {
        if (!other.contains(record)) names.push_back(name_of(record));
    }
    return names;
}

// The controller asks the rule while a broker starts, before that broker counts as alive.
std::string registration_sentence(const Rulings::Choice& choice, const Step& step) {
    if (step.action != Action::restart || choice.election.replica(step.node).is_alive) return {};
    return fmt::format("{} registers, so it is not eligible, but it is not alive yet.",
                       name_of(Arena::partition, step.node));
}

std::string choice_sentence(const Rulings::Choice& choice, bool has_rule) {
    const auto& [election, id, state] = choice;
    const bool is_replica = id >= 1 && id <= election.replicas.size();
    if (!is_replica && id != nobody) return fmt::format("The rule returns {}.", id);
    const std::string rule = has_rule ? "The rule" : "Kafka's rule";
    const std::string own = id == nobody ? rule + " waits, so nobody leads"
                                         : rule + " elects " + name_of(Arena::partition, id);
    if (id == election.kafka_choice) return own + ".";
    if (election.kafka_choice == nobody) return own + "; Kafka would elect nobody yet.";
    return fmt::format("{}; Kafka would elect {}.",
                       own,
                       name_of(Arena::partition, election.kafka_choice));
}

std::string answer_sentence(const Rulings::Answer& answer) {
    const char* const difference = answer.is_granted ? "; Raft would refuse" : "; Raft would agree";
    return fmt::format("{} {} {}{}.",
                       name_of(Arena::quorum, answer.vote.voter.id),
                       answer.is_granted ? "votes for" : "refuses",
                       name_of(Arena::quorum, answer.vote.candidate.id),
                       answer.is_granted == answer.vote.raft_answer ? "" : difference);
}

std::string clock_line(const RuleState& state) {
    std::span<const std::int64_t> used = state.memory;
    while (used.size() > 1 && used.back() == 0)
        used = used.first(used.size() - 1);
    return fmt::format("now_ms {}, memory {}", state.now_ms, fmt::join(used, " "));
}

std::vector<std::string> election_lines(const Rulings& rulings, const Step& step, bool has_rule) {
    std::vector<std::string> lines;
    if (rulings.choice) {
        lines = table_of(rulings.choice->election);
        if (rulings.choice->state) lines.push_back(clock_line(*rulings.choice->state));
        if (std::string note = registration_sentence(*rulings.choice, step); !note.empty())
            lines.push_back(std::move(note));
        lines.push_back(choice_sentence(*rulings.choice, has_rule));
    }
    for (const Rulings::Answer& answer : rulings.answers) {
        for (const std::string& line : table_of(answer.vote))
            lines.push_back(line);
        if (answer.state) lines.push_back(clock_line(*answer.state));
        lines.push_back(answer_sentence(answer));
    }
    return lines;
}

// What a step has done, in the order in which it has happened.
std::string consequences(Arena arena,
                         const Cluster& before,
                         const Rulings& rulings,
                         const Cluster& after,
                         bool has_rule) {
    std::string out;
    for (const Replica& replica : after.replicas) {
        const Replica& earlier = before.replica(replica.id);
        const std::string name = name_of(arena, replica.id);
        const std::vector<std::string> lost = only_in(earlier.log, replica.log);
        if (!lost.empty() && !replica.is_alive)
            out += fmt::format(" It loses {}, which it had not synced.", joined(lost));
        if (!lost.empty() && replica.is_alive)
            out += fmt::format(" {} drops {}, which its leader lacks.", name, joined(lost));
        if (replica.is_in_sync && !earlier.is_in_sync && replica.id != after.leader)
            out += fmt::format(" {} is in sync again.", name);
    }
    const std::vector<std::string> committed = only_in(after.committed, before.committed);
    if (!committed.empty()) {
        out += fmt::format(" {} {} committed.",
                           joined(committed),
                           committed.size() == 1 ? "is" : "are");
    }
    if (rulings.choice) out += " " + choice_sentence(*rulings.choice, has_rule);
    for (const Rulings::Answer& answer : rulings.answers)
        out += " " + answer_sentence(answer);
    if (rulings.answers.empty()) return out;
    if (after.epoch == before.epoch) return out + " Nobody wins.";
    return out + fmt::format(" {0} wins, and opens epoch {1} with the record e{1}.",
                             name_of(arena, after.leader),
                             after.epoch);
}

// The window labels a record with its offset, not with its name. So each caption ends with the
// offsets of the records that it names, and its picture can be read alone.
class RecordKey {
public:
    explicit RecordKey(const Cluster& start) {
        mention_changes(start, start);
        mentioned_.clear();
    }

    // Mentions the records that a step has added, removed or committed.
    void mention_changes(const Cluster& before, const Cluster& after) {
        for (const Replica& replica : after.replicas) {
            for (int offset = 0; offset < replica.log.size(); ++offset) {
                const std::string name = name_of(replica.log[offset]);
                if (offsets_.try_emplace(name, offset).second) mention({name});
            }
            mention(only_in(before.replica(replica.id).log, replica.log));
        }
        mention(only_in(after.committed, before.committed));
    }

    int offset_of(const Record& record) const { return offsets_.at(name_of(record)); }

    // Returns a text such as " r2 has the offset 1." for the mentions since the last call.
    std::string take() {
        std::vector<std::string> names;
        std::vector<std::string> offsets;
        for (const auto& [offset, name] : std::exchange(mentioned_, {})) {
            names.push_back(name);
            offsets.push_back(std::to_string(offset));
        }
        if (names.empty()) return {};
        return fmt::format(" {} {} {}.",
                           joined(names),
                           names.size() == 1 ? "has the offset" : "have the offsets",
                           joined(offsets));
    }

private:
    void mention(const std::vector<std::string>& names) {
        for (const std::string& name : names)
            mentioned_.emplace(offsets_.at(name), name);
    }

    std::map<std::string, int> offsets_;  // also of records that no log has any longer
    std::set<std::pair<int, std::string>> mentioned_;
};

// The picture has no mark for a replica that is eligible.
std::string eligibility_sentence(Arena arena, const Cluster& cluster) {
    std::vector<std::string> names;
    for (const Replica& replica : cluster.replicas) {
        if (replica.is_eligible) names.push_back(name_of(arena, replica.id));
    }
    if (names.empty()) return {};
    return fmt::format(" {} {} eligible.", joined(names), names.size() == 1 ? "is" : "are");
}

// Rings the first committed record that the leader lacks, and returns words that say where it is.
// The picture goes by the new leader's high watermark, so it may not draw that record as committed.
std::string show_loss(Stage& stage, Arena arena, const Cluster& cluster, const RecordKey& key) {
    const Log& log = cluster.replica(cluster.leader).log;
    const Record& lost = *std::ranges::find_if(cluster.committed, [&](const Record& record) {
        return !log.contains(record);
    });
    const int offset = key.offset_of(lost);
    std::string place = fmt::format(" at the offset {}", offset);
    if (offset < log.size())
        place +=
            fmt::format("; {} has {} there", name_of(arena, cluster.leader), name_of(log[offset]));
    std::vector<NodeId> holders;
    for (const Replica& replica : cluster.replicas) {
        if (replica.log.contains(lost)) holders.emplace_back(replica.id);
    }
    if (holders.empty()) return place;
    stage.ring_batches(holders, PartitionIndex(0), Offset(offset));
    place += fmt::format(". In the logs, a ring marks each copy of {}", name_of(lost));
    if (cluster.replica(cluster.leader).high_watermark > offset) return place;
    return place + ", which the new leader's high watermark no longer covers";
}

Expected<void, IoError> close_stage(Stage& stage,
                                    Arena arena,
                                    const Trial& trial,
                                    const RecordKey& key) {
    std::optional<Finding> finding = trial.finding();
    stage.pass_time();
    if (finding && finding->property == &property::leader_completeness)
        finding->text += show_loss(stage, arena, trial.cluster(), key);
    stage.judge(finding);
    return stage.finish();
}

// Breaks a text into lines that begin with `first`, and then with as many spaces.
std::string wrapped(std::string first, std::string_view words) {
    constexpr std::size_t columns_max = 80;
    const std::size_t width = columns_max - first.size();
    std::string out;
    while (!words.empty()) {
        const std::size_t end = words.size() <= width ? words.size() : words.rfind(' ', width);
        out += fmt::format("{}{}\n", first, words.substr(0, end));
        words.remove_prefix(end < words.size() ? end + 1 : words.size());
        first.assign(first.size(), ' ');
    }
    return out;
}

}  // namespace

Expected<Story, IoError> Laboratory::tell(std::span<const Step> steps,
                                          trace::Sink* sink,
                                          const trace::TraceHeader& header) {
    const Arena arena = probe_.arena;
    const bool has_rule = static_cast<bool>(experiment_.choose_leader);
    Trial trial = start_;
    Story story;
    story.opening = {fmt::format("At first {} leads, and all logs are equal.", name_of(arena, 1)),
                     state_line(arena, trial.cluster())};
    RecordKey key(trial.cluster());
    std::optional<Stage> stage;
    if (sink != nullptr) {
        // The opening has no caption, so that the stops of the window have the steps' numbers.
        trial.show_on(stage.emplace(*sink, header));
        stage->emit(no_node,
                    trace::kinds::PanesShown{arena == Arena::quorum ? "map quorum" : "map logs"});
    }
    for (const Step& step : steps) {
        if (trial.finding()) break;
        if (const std::string_view reason = trial.obstacle_to(step); !reason.empty()) {
            story.skipped.push_back({step, reason});
            continue;
        }
        // The picture of a caption shows all events of its time, so the next step begins later.
        if (stage) stage->pass_time();
        const Cluster before = trial.cluster();
        trial.take(step);
        const Rulings& rulings = referee_.rulings();
        const std::string note = rulings.choice ? registration_sentence(*rulings.choice, step) : "";
        story.steps.push_back({sentence_of(arena, trial.steps()) +
                                   (note.empty() ? "" : " " + note) +
                                   consequences(arena, before, rulings, trial.cluster(), has_rule),
                               state_line(arena, trial.cluster())});
        if (stage) {
            key.mention_changes(before, trial.cluster());
            const std::string caption = fmt::format("Step {}: {}{}{}",
                                                    story.steps.size(),
                                                    story.steps.back().text,
                                                    eligibility_sentence(arena, trial.cluster()),
                                                    key.take());
            stage->emit(no_node, trace::kinds::Said{caption, {}});
        }
        if (rulings.empty()) continue;
        story.election_step = story.steps.size();
        story.election = election_lines(rulings, step, has_rule);
    }
    story.finding = trial.finding();
    if (stage) TRY(close_stage(*stage, arena, trial, key));
    return story;
}

std::string text(const Story& story) {
    const auto scene_text = [](const std::string& label, const Story::Scene& scene) {
        return fmt::format("{}         {}\n", wrapped(label, scene.text), scene.state);
    };
    std::string out = scene_text("     ", story.opening);
    for (std::size_t at = 0; at < story.steps.size(); ++at)
        out += scene_text(fmt::format("{:>3}. ", at + 1), story.steps[at]);
    if (!story.skipped.empty()) out += "\nThese steps were not possible, and were skipped:\n";
    for (const auto& [step, reason] : story.skipped)
        out += wrapped(fmt::format("     {:<14} ", name_of(step)), reason);
    if (story.election_step > 0) {
        out += fmt::format("\nThe election in step {}, as the rule saw it:\n     {}\n",
                           story.election_step,
                           fmt::join(story.election, "\n     "));
    }
    if (!story.finding) return out;
    return out +
           fmt::format("\nviolated: {}: {}\n", story.finding->property->name, story.finding->text);
}

}  // namespace glasslog::sim::lab
