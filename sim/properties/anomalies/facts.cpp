#include "sim/properties/anomalies/facts.hpp"

#include "sim/properties/anomalies/cycles.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::jepsen {
namespace {

class Analysis {
public:
    Analysis(Facts facts, const std::function<void(const Anomaly&)>& report)
        : facts_(std::move(facts)), report_(report), ranks_(facts_.versions.size()) {}

    void run(const CheckerOptions& options) {
        find_committed();
        order_versions();
        check_offsets();
        check_losses();
        check_readings();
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
            if (version.is_read || !is_committed(version)) continue;
            const auto highest = reached.find(version.key);
            if (highest != reached.end() && ranks_[id].last <= highest->second)
                blame_writer(AnomalyKind::lost_write, id);
            if (type_of_writer(version) == Type::ok) blame_writer(AnomalyKind::unseen, id);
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
        if (earlier == no_id || later == no_id || later == earlier + 1) return;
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

    void check_cycles(const CheckerOptions& options) {
        const auto writer_of = [this](Id id) { return facts_.versions[id].writer; };
        for (const auto [id, reader] : facts_.readings)
            depend(writer_of(id), reader, Dependency::write_read);
        const std::vector<Placement>& log = facts_.placements;
        for (std::size_t at = 1; options.infers_write_order && at < log.size(); ++at) {
            if (log[at - 1].key != log[at].key || is_same_offset(log[at - 1], log[at])) continue;
            depend(writer_of(log[at - 1].version),
                   writer_of(log[at].version),
                   Dependency::write_write);
        }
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
    const std::function<void(const Anomaly&)>& report_;
    std::vector<bool> is_committed_;  // by completion
    std::vector<Ranks> ranks_;        // by version
    std::vector<Edge> edges_;
};

}  // namespace

void find_anomalies(Facts facts,
                    const CheckerOptions& options,
                    const std::function<void(const Anomaly&)>& report) {
    Analysis(std::move(facts), report).run(options);
}

}  // namespace glasslog::sim::jepsen
