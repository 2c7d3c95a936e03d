#include "sim/run/guest_ending.hpp"

#include "sim/checkers/guests/guest_checks.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/workloads/guests/guest_program.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr Duration writers_time = Duration::seconds(20);

// A guest that has just started again may have work in its own files, which we do not see, or may
// find there why it cannot start.
constexpr Duration recovery_time = Duration::seconds(5);

// Readers that have committed everything are done after this much silence.
constexpr Duration guest_silence = Duration::seconds(3);

// A reader may never commit its last records. It is done when it has fetched everything, and made
// no progress for this long. That outlasts the lock of a share group. One that still prints may be
// working through what it has fetched, or may print for ever.
constexpr Duration guest_idleness = Duration::seconds(35);
constexpr Duration guest_chatter_max = Duration::seconds(120);

// A JoinGroup that a power failure has swallowed ends only after max.poll.interval.ms, which is
// five minutes by default.
constexpr Duration guest_stall_max = Duration::seconds(360);

// The default transaction.timeout.ms is a minute.
constexpr Duration open_transaction_time_max = Duration::seconds(80);

constexpr Duration readers_time_max = Duration::seconds(1'800);
constexpr Duration recoveries_time_max = Duration::seconds(1'800);
constexpr Duration checker_time_max = Duration::seconds(600);
constexpr Duration dismissal_time = guest_grace_time + Duration::seconds(1);

// A connection outlives the fault that has misdirected it, and its broker answers every Metadata
// request correctly. So nothing tells the client to open another one.
void mention_wrong_hosts(const World& world, Evidence& lag) {
    const auto has_misdirected = [](const FaultReport& report) {
        return std::holds_alternative<WrongHost>(report.fault) && report.effects > 0;
    };
    if (std::ranges::none_of(world.faults(), has_misdirected)) return;
    lag.text +=
        "; wrong-host may have led it to the wrong broker, which clients notice only from Kafka "
        "4.4 on (KIP-1242)";
    lag.variant = "after wrong-host";
}

}  // namespace

GuestEnding::GuestEnding(Context context)
    : context_(std::move(context)),
      world_(context_.cluster.world()),
      history_(context_.conditions.history().guests()),
      promises_(context_.conditions.history().promises()) {}

bool GuestEnding::wait(const std::function<bool()>& is_done, Duration limit) {
    const std::vector<std::string> names = guest_names(context_.cluster.setup());
    const Instant deadline = world_.now() + limit;
    auto looping = names.end();
    const auto needs_attention = [&] {
        looping = std::ranges::find_if(names, [this](const std::string& name) {
            return context_.cluster.guests().is_in_crash_loop(name);
        });
        return looping != names.end() || is_done();
    };
    while (context_.wait(needs_attention, deadline - std::min(deadline, world_.now()))) {
        if (looping == names.end()) return true;
        end_crash_loop(*looping);
    }
    return false;
}

void GuestEnding::wait_for_recoveries() {
    const std::vector<std::string> names = guest_names(context_.cluster.setup());
    const auto is_recovering = [this](const std::string& name) {
        return context_.cluster.guests().is_recovering(name);
    };
    wait([&] { return std::ranges::none_of(names, is_recovering); }, recoveries_time_max);
}

void GuestEnding::end_crash_loop(const std::string& name) {
    const GuestActivity& guest = history_.guests.at(name);
    Evidence loop = evidence_of_failure(name, guest, guest.failures.back(), GuestRole::application);
    loop.text = fmt::format("after {} failures in a row, and with all faults healed, {}",
                            guest.failures.size() - 1,
                            loop.text);
    loop.excuse = context_.obstacle();
    context_.report(property::guest_survives, loop);
    context_.cluster.guests().dismiss(name);
}

void GuestEnding::drain_applications() {
    const Scenario& setup = context_.cluster.setup();
    ScenarioGuests& guests = context_.cluster.guests();
    guests.begin_ending();
    std::vector<std::string> draining;
    bool may_begin_to_fail = false;
    for (const std::string& name : guest_names(setup)) {
        const GuestLoad& guest = *find_guest(setup, name);
        const NodeId node = *world_.find_node(name);
        const bool is_wanted = !guest.starts_later || history_.guests.contains(name);
        if (guest.role == GuestRole::checker || !is_wanted || guests.is_over(node)) continue;
        may_begin_to_fail |= guest.restart && !world_.is_running(node);
        world_.restart(node);
        if (guest.drain) draining.push_back(name);
    }
    if (may_begin_to_fail) wait([] { return false; }, recovery_time);
    wait_for_recoveries();
    Instant last_dismissal = world_.now();
    for (const std::string& name : draining) {
        const Instant dismissal = world_.now() + *find_guest(setup, name)->drain;
        last_dismissal = std::max(last_dismissal, dismissal);
        world_.at(dismissal, [&guests, name] {
            if (!guests.is_recovering(name)) guests.dismiss(name);
        });
    }
    const auto have_writers_ended = [this] { return undismissed(false).empty(); };
    wait(have_writers_ended, writers_time);
    const Instant due = world_.now();
    wait_for_recoveries();
    if (world_.now() > due) wait(have_writers_ended, writers_time);
    dismiss(undismissed(false));
    const auto is_over = [&](const std::string& name) {
        return guests.is_over(*world_.find_node(name));
    };
    wait([&] { return std::ranges::all_of(draining, is_over); },
         last_dismissal - std::min(last_dismissal, world_.now()));
    drain_readers();
    wait_for_recoveries();
    dismiss(guest_names(setup, GuestRole::application));
}

void GuestEnding::drain_readers() {
    for (const auto& [name, partition] : context_.model.partitions())
        ends_[name] = partition.records.end();
    Progress now = progress();
    const Instant begin = world_.now();
    Instant progress_at = begin;
    const auto is_done = [&] {
        const std::int64_t sum_before = std::exchange(now, progress()).sum;
        if (now.sum > sum_before) progress_at = world_.now();
        if (now.lag) return world_.now() >= progress_at + guest_stall_max;
        if (world_.now() < begin + recovery_time) return false;
        const bool is_silent = world_.now() >= now.active_at + guest_silence;
        const Duration patience = is_silent ? guest_idleness : guest_chatter_max;
        return (now.is_all_committed && is_silent) || world_.now() >= progress_at + patience;
    };
    const std::size_t reader_count = undismissed(true).size();
    if (reader_count == 0) return;
    if (!wait(is_done, readers_time_max)) return;
    if (now.lag) {
        now.lag->excuse = context_.obstacle();
        mention_wrong_hosts(world_, *now.lag);
    }
    context_.report(property::guest_catches_up, now.lag);
}

GuestEnding::Progress GuestEnding::progress() const {
    Progress progress;
    for (const std::string& name : undismissed(true)) {
        const GuestActivity& guest = history_.guests.at(name);
        progress.active_at = std::max(progress.active_at, guest.active_at);
        progress.is_all_committed &= !guest.reads_queue;
        for (const std::string& group : guest.groups)
            add_group(name, group, progress);
        if (!guest.groups.empty()) continue;
        progress.is_all_committed = false;
        for (const auto& [partition, reading] : guest.readings) {
            const auto end = ends_.find(partition);
            if (end == ends_.end()) continue;
            const Offset position = std::clamp(reading.position, Offset(0), end->second);
            progress.sum += position.value();
        }
    }
    return progress;
}

// A guest can also read topics outside its group, as Kafka Streams does to restore its state. So
// the topics of a group are those for which it has committed, if there are any.
void GuestEnding::add_group(const std::string& reader,
                            const std::string& group,
                            Progress& progress) const {
    std::set<std::string> topics;
    std::map<TopicPartition, Offset> committed;
    std::map<TopicPartition, Offset> finished;  // An aborted transaction leaves work to do again.
    if (const auto commits = history_.commits.find(group); commits != history_.commits.end()) {
        for (const auto& [partition, own] : commits->second) {
            topics.insert(partition.topic);
            committed[partition] = own.highest;
            finished[partition] = own.highest_final;
        }
    }
    std::map<TopicPartition, Offset> fetched = committed;
    for (const auto& [name, guest] : history_.guests) {
        if (!guest.groups.contains(group)) continue;
        for (const auto& [partition, reading] : guest.readings) {
            if (committed.empty()) topics.insert(partition.topic);
            if (!guest.is_over) fetched[partition] = std::max(fetched[partition], reading.position);
        }
    }
    if (topics.empty()) topics = history_.guests.at(reader).wanted_topics;
    for (const auto& [partition, end] : ends_) {
        const bool is_assigned =
            history_.joined_groups.contains(group) || fetched.contains(partition);
        if (!topics.contains(partition.topic) || !is_assigned) continue;
        const Offset commit = std::clamp(committed[partition], Offset(0), end);
        const Offset position = std::clamp(fetched[partition], Offset(0), end);
        progress.sum += commit.value() + position.value();
        const Offset done = std::clamp(finished[partition], Offset(0), end);
        progress.is_all_committed &= !promises_.first_due(partition, done, end, true);
        const auto due = promises_.first_due(partition, position, end, true);
        if (!due || progress.lag) continue;
        progress.lag = {fmt::format("{} of the group {} has not got past {} offset {} within {}",
                                    reader,
                                    group,
                                    partition.text(),
                                    *due,
                                    guest_stall_max),
                        {partition.text(), *due, group, reader}};
    }
}

// A checker with read_committed would stop at the transaction of a killed application.
void GuestEnding::run_checkers() {
    const Scenario& setup = context_.cluster.setup();
    const auto are_stable = [this] {
        return std::ranges::all_of(context_.conditions.partitions(), [this](const auto& entry) {
            const PartitionValues log = context_.conditions.partition(entry.first);
            return log.last_stable() >= log.high_watermark;
        });
    };
    for (const std::string& name : guest_names(setup, GuestRole::checker)) {
        wait(are_stable, open_transaction_time_max);
        const Instant deadline = world_.now() + checker_time_max;
        world_.restart(*world_.find_node(name));
        if (wait([&] { return are_down({name}); }, checker_time_max)) continue;
        const std::string excuse = context_.obstacle();
        if (world_.now() >= deadline || !excuse.empty()) {
            context_.report(property::checker_passes,
                            Evidence{.text = name + " has not ended",
                                     .affected = {.client = name},
                                     .excuse = excuse,
                                     .variant = name + " does not end"});
        }
        dismiss({name});
    }
    dismiss(guest_names(setup, GuestRole::service));
}

// Returns the applications without a `drain` time that still work, or are about to start again.
std::vector<std::string> GuestEnding::undismissed(bool are_readers) const {
    std::vector<std::string> names;
    for (const auto& [name, activity] : history_.guests) {
        const GuestLoad* const guest = find_guest(context_.cluster.setup(), name);
        if (guest != nullptr && guest->role == GuestRole::application && !guest->drain &&
            !activity.is_over && activity.is_reader() == are_readers)
            names.push_back(name);
    }
    return names;
}

bool GuestEnding::are_down(const std::vector<std::string>& names) const {
    return std::ranges::none_of(names, [this](const std::string& name) {
        return world_.is_running(*world_.find_node(name));
    });
}

void GuestEnding::dismiss(const std::vector<std::string>& names) {
    for (const std::string& name : names)
        context_.cluster.guests().dismiss(name);
    wait([&] { return are_down(names); }, dismissal_time);
}

}  // namespace glasslog::sim
