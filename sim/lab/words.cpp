#include "sim/lab/words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::sim::lab {
namespace {

std::string log_text(const Log& log) {
    std::vector<std::string> names;
    for (const Record& record : log)
        names.push_back(name_of(record));
    return fmt::format("[{}]", fmt::join(names, " "));
}

const char* yes_or_no(bool is_true) {
    return is_true ? "yes" : "no";
}

std::string number_text(int number) {
    return number == unknown ? "-" : std::to_string(number);
}

}  // namespace

std::string name_of(Arena arena, int id) {
    if (id == nobody) return "nobody";
    return fmt::format("{}{}", arena == Arena::partition ? 'b' : 'c', id);
}

std::string name_of(const Record& record) {
    if (record.number == 0) return fmt::format("e{}", record.epoch);
    return fmt::format("r{}", record.number);
}

std::string joined(const std::vector<std::string>& words) {
    if (words.size() < 2) return words.empty() ? "" : words.front();
    return fmt::format("{} and {}", fmt::join(words.begin(), words.end() - 1, ", "), words.back());
}

std::string sentence_of(Arena arena, std::span<const Step> steps) {
    const auto written_count = std::ranges::count_if(steps, [](const Step& step) {
        return step.action == Action::write || step.action == Action::replicate;
    });
    std::vector<std::string> peers;
    for (const int id : ids_in(steps.back().peers))
        peers.push_back(name_of(arena, id));
    return fmt::format(fmt::runtime(kind_of(steps.back().action).sentence),
                       name_of(arena, steps.back().node),
                       joined(peers),
                       name_of(Record{static_cast<int>(written_count), 0}));
}

std::string state_line(Arena arena, const Cluster& cluster) {
    std::vector<std::string> parts;
    for (const Replica& replica : cluster.replicas) {
        std::vector<std::string> notes;
        if (!replica.is_alive) notes.emplace_back(replica.is_cut_off ? "cut off" : "down");
        if (replica.id == cluster.leader) {
            notes.push_back(fmt::format("leads epoch {}", cluster.epoch));
        } else if (replica.is_leading) {
            notes.emplace_back("thinks it leads");
        } else if (replica.is_alive && !replica.is_in_sync && arena == Arena::partition) {
            notes.emplace_back("out of sync");
        }
        if (replica.is_eligible) notes.emplace_back("eligible");
        parts.push_back(fmt::format("{} {}{}{}",
                                    name_of(arena, replica.id),
                                    log_text(replica.log),
                                    notes.empty() ? "" : " ",
                                    fmt::join(notes, ", ")));
    }
    return fmt::format("{}", fmt::join(parts, "   "));
}

std::vector<std::string> table_of(const Election& election) {
    std::vector<std::string> lines{
        "id  is_alive  is_in_sync  is_eligible  log_end  last_epoch  high_watermark"};
    for (const Replica& replica : election.replicas) {
        lines.push_back(fmt::format("{:<4}{:<10}{:<12}{:<13}{:<9}{:<12}{}",
                                    replica.id,
                                    yes_or_no(replica.is_alive),
                                    yes_or_no(replica.is_in_sync),
                                    yes_or_no(replica.is_eligible),
                                    number_text(replica.log_end),
                                    number_text(replica.last_epoch),
                                    number_text(replica.high_watermark)));
    }
    lines.push_back(fmt::format("last_leader {}, epoch {}, min_in_sync {}",
                                election.last_leader,
                                election.epoch,
                                election.min_in_sync));
    return lines;
}

std::vector<std::string> table_of(const Vote& vote) {
    return {fmt::format("candidate  id {}  log_end {}  last_epoch {}  {} in epoch {}",
                        vote.candidate.id,
                        vote.candidate.log_end,
                        vote.candidate.last_epoch,
                        vote.is_pre_vote ? "pre-vote" : "vote",
                        vote.epoch),
            fmt::format("voter      id {}  log_end {}  last_epoch {}  high_watermark {}",
                        vote.voter.id,
                        vote.voter.log_end,
                        vote.voter.last_epoch,
                        vote.voter.high_watermark)};
}

std::string call_text(const Probe& probe) {
    std::vector<std::string> lines;
    if (probe.call == Probe::Call::choose_leader) lines = table_of(probe.election);
    if (probe.call == Probe::Call::grant_vote) lines = table_of(probe.vote);
    if (probe.call == Probe::Call::property) {
        for (const Cluster* const cluster : {&probe.before, &probe.after}) {
            lines.push_back(fmt::format("{:<8}leader {}   {}",
                                        cluster == &probe.before ? "before" : "after",
                                        name_of(probe.arena, cluster->leader),
                                        state_line(probe.arena, *cluster)));
        }
    }
    if (lines.empty()) return {};
    std::string out = "It was called in the last of these steps:\n";
    for (const Step& step : probe.steps) {
        const std::span<const Step> taken(probe.steps.begin(), &step + 1);
        out += fmt::format("{:>3}. {}\n", taken.size(), sentence_of(probe.arena, taken));
    }
    return out + fmt::format("It was given:\n     {}\n", fmt::join(lines, "\n     "));
}

}  // namespace glasslog::sim::lab
