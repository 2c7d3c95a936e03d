#include "sim/properties/anomalies/facts.hpp"

#include "sim/properties/anomalies/cycles.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace glasslog::sim::jepsen {
namespace {

class Analysis {
public:
    Analysis(Facts facts,
             const ComparisonCounter& on_compared,
             const std::function<void(const Anomaly&)>& report)
        : facts_(std::move(facts)),
          on_compared_(on_compared),
          report_(report),
          ranks_(facts_.versions.size()) {}

    void run(const CheckerOptions& options) {
        find_committed();
        order_versions();
        check_offsets();
        check_losses();
        check_readings();
        if (on_compared_) {
            count_readings();
            count_passed_aborts();
        }
        for (const Succession& succession : facts_.successions)
            check(succession);
        facts_.successions = {};
        check_cycles(options);
    }

private:
    // The place of a version in the order of its key. Offsets without a known value do not count,
    // because markers and aborted records leave gaps. A duplicate has several places.
    struct Ranks {
        Id first = no_id;
        Id last = no_id;
        std::int64_t first_offset = -1;
        std::int64_t last_offset = -1;
    };

    // One visible value proves that all of its transaction is committed.
    void find_committed() {
        for (const Completion& completion : facts_.completions)
            is_committed_.push_back(completion.type == Type::ok);
        for (const Version& version : facts_.versions) {
            if (version.is_read && type_of_writer(version) == Type::info)
                is_committed_[version.writer] = true;
        }
    }

    Type type_of_writer(const Version& version) const {
        return version.writer == no_id ? Type::invoke : facts_.completions[version.writer].type;
    }

    bool is_committed(const Version& version) const {
        return version.writer != no_id && is_committed_[version.writer];
    }

    void order_versions() {
        std::vector<Placement>& log = facts_.placements;
        for (Id id = 0; id < facts_.versions.size(); ++id) {
            const Version& version = facts_.versions[id];
            const bool is_new = version.sent_offset != version.polled_offset;
            if (is_committed(version) && version.sent_offset >= 0 && is_new)
                log.push_back({version.key, version.sent_offset, id});
        }
        std::sort(log.begin(), log.end());
        log.erase(std::unique(log.begin(), log.end()), log.end());
        Id rank = 0;
        for (std::size_t at = 0; at < log.size(); ++at) {
            if (at > 0 && !is_same_offset(log[at - 1], log[at])) ++rank;
            Ranks& ranks = ranks_[log[at].version];
            if (ranks.first == no_id) ranks = {.first = rank, .first_offset = log[at].offset};
            ranks.last = rank;
            ranks.last_offset = log[at].offset;
        }
    }

    static bool is_same_offset(const Placement& a, const Placement& b) {
        return a.key == b.key && a.offset == b.offset;
    }

    // by: the operation that has the anomaly; may be no_id.
    Anomaly anomaly(AnomalyKind kind, Id id, Id by) const {
        const Version& version = facts_.versions[id];
        Anomaly found{kind, version.key, version.value, version.value, ranks_[id].first_offset};
        found.other_offset = ranks_[id].last_offset;
        if (by == no_id) return found;
        found.process = facts_.completions[by].process;
        found.operations = {facts_.completions[by].index};
        return found;
    }

    // by: the operation that would have had the anomaly; may be no_id.
    void compared(AnomalyKind kind, Id by) const {
        if (on_compared_ && by != no_id) on_compared_(kind, facts_.completions[by].process, 1);
    }

    void blame_writer(AnomalyKind kind, Id id) {
        report_(anomaly(kind, id, facts_.versions[id].writer));
    }

    void check_offsets() {
        const std::vector<Placement>& log = facts_.placements;
        for (std::size_t at = 1; at < log.size(); ++at) {
            if (!is_same_offset(log[at - 1], log[at])) continue;
            if (at > 1 && is_same_offset(log[at - 2], log[at])) continue;
            const Id id = log[at - 1].version;
            Anomaly found =
                anomaly(AnomalyKind::inconsistent_offsets, id, facts_.versions[id].writer);
            found.other = facts_.versions[log[at].version].value;
            found.offset = found.other_offset = log[at].offset;
            report_(found);
        }
        for (Id id = 0; id < ranks_.size(); ++id) {
            const Version& version = facts_.versions[id];
            if (version.polled_offset >= 0) compared(AnomalyKind::duplicate, version.writer);
            if (ranks_[id].first != ranks_[id].last) blame_writer(AnomalyKind::duplicate, id);
        }
    }

    // Above the highest value that was read, a loss cannot be distinguished from a delay.
    void check_losses() {
        std::map<Key, Id> reached;
        for (Id id = 0; id < ranks_.size(); ++id) {
            if (!facts_.versions[id].is_read) continue;
            Id& highest = reached[facts_.versions[id].key];
            highest = std::max(highest, ranks_[id].first);
        }
        for (Id id = 0; id < ranks_.size(); ++id) {
            const Version& version = facts_.versions[id];
            const bool is_acked = type_of_writer(version) == Type::ok;
            if (is_acked) compared(AnomalyKind::unseen, version.writer);
            if (is_acked && version.is_read) compared(AnomalyKind::lost_write, version.writer);
            if (version.is_read || !is_committed(version)) continue;
            const auto highest = reached.find(version.key);
            if (highest != reached.end() && ranks_[id].last <= highest->second) {
                compared(AnomalyKind::lost_write, version.writer);
                blame_writer(AnomalyKind::lost_write, id);
            }
            if (is_acked) blame_writer(AnomalyKind::unseen, id);
        }
    }

    void check_readings() {
        for (const auto [id, reader] : facts_.readings) {
            const Version& version = facts_.versions[id];
            if (version.writer == no_id) report_(anomaly(AnomalyKind::never_sent, id, reader));
            if (version.writer == reader)
                report_(anomaly(AnomalyKind::precommitted_read, id, reader));
            const bool is_ok = facts_.completions[reader].type == Type::ok;
            if (is_ok && type_of_writer(version) == Type::fail)
                report_(anomaly(AnomalyKind::aborted_read, id, reader));
        }
    }

    // Returns the number of values that each completion has sent.
    std::vector<Id> send_counts() const {
        std::vector<Id> counts(facts_.completions.size());
        for (const Version& version : facts_.versions) {
            if (version.writer != no_id) ++counts[version.writer];
        }
        return counts;
    }

    // An offset can be contradicted only if it is known already. A cycle can go on from a reader
    // only to a send: its own, one of its process, or one that begins after it.
    void count_readings() const {
        using enum AnomalyKind;
        const std::vector<Id> sends = send_counts();
        std::set<Process> senders;
        std::vector<bool> has_offset;
        Id before_last_send = 0;  // the completions before the last invocation of a send
        for (const Version& version : facts_.versions) {
            has_offset.push_back(is_committed(version) && version.sent_offset >= 0);
            if (version.writer == no_id) continue;
            const Completion& send = facts_.completions[version.writer];
            senders.insert(send.process);
            before_last_send = std::max(before_last_send, send.completed_count);
        }
        for (const auto [id, reader] : facts_.readings) {
            const Id writer = facts_.versions[id].writer;
            compared(never_sent, reader);
            if (has_offset[id]) compared(inconsistent_offsets, writer);
            has_offset[id] = true;
            if (writer == no_id) continue;
            if (reader < before_last_send) compared(g1c_realtime, writer);
            if (senders.contains(facts_.completions[reader].process)) compared(g1c_process, reader);
            if (sends[reader] == 0) continue;
            compared(precommitted_read, reader);
            compared(g1c, reader);
        }
    }

    // A process has had the chance to read a failed send if it has polled up to its offset. One
    // with a subscription may have begun in the middle of the log.
    void count_passed_aborts() const {
        std::map<Key, std::vector<std::int64_t>> aborted;
        for (const Version& version : facts_.versions) {
            const std::int64_t offset = std::max(version.sent_offset, version.polled_offset);
            if (type_of_writer(version) == Type::fail && offset >= 0)
                aborted[version.key].push_back(offset);
        }
        std::map<std::pair<Process, Key>, std::pair<std::int64_t, std::int64_t>> polled;
        for (const auto [id, reader] : facts_.readings) {
            const Version& version = facts_.versions[id];
            const Completion& poll = facts_.completions[reader];
            if (poll.type != Type::ok || !aborted.contains(version.key)) continue;
            const std::int64_t start = poll.has_subscription ? version.polled_offset : 0;
            auto& range = polled.try_emplace({poll.process, version.key}, start, 0).first->second;
            range = {std::min(range.first, start), std::max(range.second, version.polled_offset)};
        }
        for (auto& [key, offsets] : aborted)
            std::ranges::sort(offsets);
        for (const auto& [poller, range] : polled) {
            const std::vector<std::int64_t>& offsets = aborted.at(poller.second);
            const std::int64_t count = std::ranges::upper_bound(offsets, range.second) -
                                       std::ranges::lower_bound(offsets, range.first);
            if (count > 0) on_compared_(AnomalyKind::aborted_read, poller.first, count);
        }
    }

    static std::optional<AnomalyKind> kind_of(const Succession& step, bool is_skip) {
        using enum AnomalyKind;
        if (step.is_internal && step.is_send)
            return is_skip ? int_send_skip : int_nonmonotonic_send;
        if (step.is_internal) return is_skip ? int_poll_skip : int_nonmonotonic_poll;
        if (!step.is_send) return is_skip ? poll_skip : nonmonotonic_poll;
        return is_skip ? std::nullopt : std::optional(nonmonotonic_send);
    }

    void check(const Succession& step) {
        const Id earlier = ranks_[step.earlier].last;
        const Id later = ranks_[step.later].last;
        if (earlier == no_id || later == no_id) return;
        for (const bool is_skip : {false, true}) {
            if (const auto possible = kind_of(step, is_skip)) compared(*possible, step.completion);
        }
        if (later == earlier + 1) return;
        const auto kind = kind_of(step, later > earlier);
        if (!kind) return;
        Anomaly found = anomaly(*kind, step.later, step.completion);
        found.other = facts_.versions[step.earlier].value;
        found.other_offset = ranks_[step.earlier].last_offset;
        report_(found);
    }

    void depend(Id from, Id to, Dependency dependency) {
        if (from == no_id || to == no_id || from == to) return;
        const bool is_repeated = !edges_.empty() && edges_.back().from == from &&
                                 edges_.back().to == to && edges_.back().dependency == dependency;
        if (!is_repeated) edges_.push_back({from, to, dependency});
    }

    // Real time is a chain of additional nodes, one for the moment after each completion. That
    // takes three edges for each operation, however many run at once.
    void order_by_time() {
        const auto count = static_cast<Id>(facts_.completions.size());
        for (Id id = 0; id < count; ++id) {
            const Completion& completion = facts_.completions[id];
            depend(completion.previous, id, Dependency::process);
            if (completion.type != Type::info) depend(id, count + id, Dependency::realtime);
            if (id > 0) depend(count + id - 1, count + id, Dependency::realtime);
            if (completion.completed_count > 0)
                depend(count + completion.completed_count - 1, id, Dependency::realtime);
        }
    }

    // Writes alone form a cycle only among operations that send several values.
    void order_by_writes() {
        const std::vector<Id> sends = send_counts();
        const std::vector<Placement>& log = facts_.placements;
        for (std::size_t at = 1; at < log.size(); ++at) {
            if (log[at - 1].key != log[at].key || is_same_offset(log[at - 1], log[at])) continue;
            const Id earlier = facts_.versions[log[at - 1].version].writer;
            const Id later = facts_.versions[log[at].version].writer;
            if (earlier == no_id || later == no_id || earlier == later) continue;
            depend(earlier, later, Dependency::write_write);
            if (sends[earlier] > 1 && sends[later] > 1) compared(AnomalyKind::g0, earlier);
            compared(AnomalyKind::g0_process, earlier);
            compared(AnomalyKind::g0_realtime, earlier);
        }
    }

    void check_cycles(const CheckerOptions& options) {
        for (const auto [id, reader] : facts_.readings)
            depend(facts_.versions[id].writer, reader, Dependency::write_read);
        if (options.infers_write_order) order_by_writes();
        order_by_time();
        const std::vector<Completion>& completions = facts_.completions;
        for (const Cycle& cycle : find_cycles(2 * completions.size(), std::move(edges_))) {
            Anomaly found{.kind = cycle.kind, .process = completions[cycle.nodes[0]].process};
            for (const Id id : cycle.nodes) {
                if (id < completions.size()) found.operations.push_back(completions[id].index);
            }
            report_(found);
        }
    }

    Facts facts_;
    const ComparisonCounter& on_compared_;
    const std::function<void(const Anomaly&)>& report_;
    std::vector<bool> is_committed_;  // by completion
    std::vector<Ranks> ranks_;        // by version
    std::vector<Edge> edges_;
};

}  // namespace

void find_anomalies(Facts facts,
                    const CheckerOptions& options,
                    const ComparisonCounter& on_compared,
                    const std::function<void(const Anomaly&)>& report) {
    Analysis(std::move(facts), on_compared, report).run(options);
}

}  // namespace glasslog::sim::jepsen
