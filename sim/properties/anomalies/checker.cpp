#include "sim/properties/anomalies/checker.hpp"

#include "sim/properties/anomalies/facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::sim::jepsen {
namespace {

constexpr std::size_t error_kinds_max = 100;

// The last version of each key that a process or an operation has sent or polled.
using Cursors = std::map<Key, Id>;

std::vector<std::pair<Key, Value>> sends_of(const Operation& operation) {
    std::vector<std::pair<Key, Value>> sends;
    for (const MicroOperation& part : operation.parts) {
        if (const auto* const send = std::get_if<Send>(&part))
            sends.emplace_back(send->key, send->value);
    }
    return sends;
}

}  // namespace

bool Judgement::is_valid() const {
    return std::ranges::all_of(tallies, [](const auto& one) { return one.second.is_allowed; });
}

// Turns operations into Facts.
class Checker::Reader {
public:
    explicit Reader(CheckerOptions options) : options_(options) {}

    std::int64_t next_index() const { return last_index_ + 1; }

    Expected<void, std::string> add(const Operation& operation, std::int64_t index) {
        last_index_ = index;
        TRY(count_entries(operation));
        Client& client = clients_[operation.process];
        if (operation.type != Type::invoke) return complete(client, operation, index);
        if (client.invocation)
            return Unexpected{
                fmt::format("process {} invokes an operation before its previous one "
                            "is complete",
                            operation.process)};
        client.invocation = {operation, index, static_cast<Id>(facts_.completions.size())};
        return {};
    }

    Expected<Judgement, std::string> finish(
        const std::function<void(const Anomaly&, bool)>& on_anomaly,
        const ComparisonCounter& on_compared) {
        for (auto& [process, client] : clients_) {
            if (!client.invocation) continue;
            Operation unknown = client.invocation->operation;
            unknown.type = Type::info;
            TRY(complete(client, unknown, client.invocation->index));
        }
        clients_.clear();
        keys_.clear();
        Judgement judgement{.statistics = std::move(statistics_)};
        judgement.statistics.operation_count = std::ssize(facts_.completions);
        judgement.statistics.repeated_poll_count = count_repeated_polls();
        judgement.statistics.known_value_count =
            std::ranges::count_if(facts_.versions, [this](const Version& one) {
                return one.is_read ||
                       (one.writer != no_id && facts_.completions[one.writer].type == Type::ok);
            });
        find_anomalies(std::move(facts_), options_, on_compared, [&](const Anomaly& anomaly) {
            Tally& tally = judgement.tallies[anomaly.kind];
            if (tally.count == 0) tally = {0, is_allowed(anomaly.kind), anomaly};
            ++tally.count;
            if (on_anomaly) on_anomaly(anomaly, tally.is_allowed);
        });
        return judgement;
    }

private:
    struct Invocation {
        Operation operation;
        std::int64_t index = 0;
        Id completed_count = 0;
    };

    struct Client {
        std::optional<Invocation> invocation;
        Id previous = no_id;
        bool has_subscription = false;
        Cursors sent;
        Cursors polled;
    };

    struct Log {
        std::map<Value, Id> versions;
        std::map<std::int64_t, Instant> known_since;  // each offset that was the highest one
    };

    bool is_allowed(AnomalyKind kind) const {
        using enum AnomalyKind;
        if (kind == poll_skip || kind == nonmonotonic_poll) return has_subscriptions_;
        return kind == int_send_skip || (kind >= g0 && options_.infers_write_order);
    }

    Expected<void, std::string> count_entries(const Operation& operation) {
        entry_count_ += 1 + operation.parts.size();
        for (const MicroOperation& part : operation.parts) {
            if (const auto* const poll = std::get_if<Poll>(&part)) entry_count_ += poll->size();
        }
        if (entry_count_ <= options_.entry_count_max) return {};
        return Unexpected{fmt::format("the history has more than {} operations and records",
                                      options_.entry_count_max)};
    }

    Expected<void, std::string> complete(Client& client,
                                         const Operation& operation,
                                         std::int64_t index) {
        if (!client.invocation)
            return Unexpected{
                fmt::format("process {} completes an operation that it has not "
                            "invoked",
                            operation.process)};
        const Invocation invocation = *std::exchange(client.invocation, {});
        if (!operation.parts.empty() && sends_of(operation) != sends_of(invocation.operation))
            return Unexpected{fmt::format("process {} completes other sends than it has invoked",
                                          operation.process)};
        if (operation.function >= Function::assign) change_keys(client, operation);
        facts_.completions.push_back({index,
                                      operation.process,
                                      operation.type,
                                      client.has_subscription,
                                      client.previous,
                                      invocation.completed_count});
        if (operation.type != Type::info) client.previous = current();
        const std::int64_t unseen_before = unseen_count_;
        // A completion without a result need not repeat what was invoked.
        TRY(add_sends(client, operation.parts.empty() ? invocation.operation : operation));
        add_polls(client, operation, invocation.operation.time);
        if (unseen_count_ != unseen_before)
            statistics_.unseen_by_second[operation.time.nanoseconds() / 1'000'000'000] =
                unseen_count_;
        std::map<std::string, std::int64_t>& unknown = statistics_.unknown_outcomes;
        const bool is_unknown = operation.type == Type::info && operation.function == Function::txn;
        if (is_unknown && (unknown.size() < error_kinds_max || unknown.contains(operation.error)))
            ++unknown[operation.error];
        return {};
    }

    // A consumer keeps its position only in the keys that it still has.
    void change_keys(Client& client, const Operation& operation) {
        if (operation.type == Type::fail) return;
        client.has_subscription = operation.function == Function::subscribe;
        has_subscriptions_ |= client.has_subscription;
        const std::set<Key> kept(operation.keys.begin(), operation.keys.end());
        std::erase_if(client.polled, [&](const auto& one) { return !kept.contains(one.first); });
    }

    Id current() const { return static_cast<Id>(facts_.completions.size() - 1); }

    Id version_of(Key key, Value value) {
        std::map<Value, Id>& versions = keys_[key].versions;
        const auto next = static_cast<Id>(facts_.versions.size());
        // Values mostly grow, so the end is a good hint.
        const auto at = versions.try_emplace(versions.end(), value, next);
        if (at->second == next) facts_.versions.push_back({key, value});
        return at->second;
    }

    // own: the cursors of this operation. before: those of its process.
    void follow(Cursors& own, const Cursors& before, Succession step) {
        const Key key = facts_.versions[step.later].key;
        const auto [at, is_first] = own.try_emplace(key, step.later);
        if (!is_first) {
            step.earlier = std::exchange(at->second, step.later);
            if (step.is_internal) facts_.successions.push_back(step);
        } else if (const auto last = before.find(key); last != before.end()) {
            facts_.successions.push_back({last->second, step.later, step.completion, step.is_send});
        }
    }

    Expected<void, std::string> add_sends(Client& client, const Operation& operation) {
        const Type type = facts_.completions.back().type;
        const Cursors none;
        Cursors own;
        for (const MicroOperation& part : operation.parts) {
            const auto* const send = std::get_if<Send>(&part);
            if (send == nullptr) continue;
            const Id id = version_of(send->key, send->value);
            Version& version = facts_.versions[id];
            if (version.writer != no_id)
                return Unexpected{
                    fmt::format("value {} is sent to key {} twice", send->value, send->key)};
            version.writer = current();
            version.sent_offset = send->offset.value_or(-1);
            follow(own, type == Type::fail ? none : client.sent, {0, id, current(), true, true});
            if (type != Type::ok) continue;
            unseen_count_ += version.is_read ? 0 : 1;
            note_offset(send->key, version.sent_offset, operation.time);
        }
        if (type != Type::fail) move_cursors(client.sent, own);
        return {};
    }

    // A transaction that is not ok must be read again, so it leaves the cursors.
    void add_polls(Client& client, const Operation& operation, Instant invoked_at) {
        const std::set<Key> rebalanced(operation.rebalanced_keys.begin(),
                                       operation.rebalanced_keys.end());
        Cursors own;
        for (const MicroOperation& part : operation.parts) {
            const auto* const poll = std::get_if<Poll>(&part);
            for (std::size_t at = 0; poll != nullptr && at < poll->size(); ++at) {
                const Polled& record = (*poll)[at];
                const Id id = add_reading(record, operation.type);
                const bool is_checked = !rebalanced.contains(record.key);
                follow(own, client.polled, {0, id, current(), false, is_checked});
            }
        }
        if (operation.type != Type::ok) return;
        move_cursors(client.polled, own);
        for (const auto& [key, id] : own) {
            const std::int64_t offset = facts_.versions[id].polled_offset;
            const auto& known = keys_[key].known_since;
            Duration& worst = statistics_.worst_realtime_lag;
            const auto newer = known.upper_bound(offset);
            if (newer != known.end()) worst = std::max(worst, invoked_at - newer->second);
            note_offset(key, offset, operation.time);
        }
    }

    Id add_reading(const Polled& record, Type type) {
        const Id id = version_of(record.key, record.value);
        Version& version = facts_.versions[id];
        if (std::exchange(version.polled_offset, record.offset) != record.offset)
            facts_.placements.push_back({record.key, record.offset, id});
        facts_.readings.push_back({id, current()});
        if (type != Type::ok || std::exchange(version.is_read, true)) return id;
        const bool is_acked =
            version.writer != no_id && facts_.completions[version.writer].type == Type::ok;
        unseen_count_ -= is_acked ? 1 : 0;
        return id;
    }

    static void move_cursors(Cursors& cursors, const Cursors& own) {
        for (const auto& [key, id] : own)
            cursors[key] = id;
    }

    void note_offset(Key key, std::int64_t offset, Instant time) {
        auto& known = keys_[key].known_since;
        if (known.empty() || known.rbegin()->first < offset)
            known.emplace_hint(known.end(), offset, time);
    }

    std::int64_t count_repeated_polls() const {
        std::vector<Placement> polls;  // with the process in place of the key
        for (const auto [version, reader] : facts_.readings) {
            const Completion& completion = facts_.completions[reader];
            if (completion.has_subscription && completion.type == Type::ok)
                polls.push_back({completion.process, 0, version});
        }
        std::sort(polls.begin(), polls.end());
        return polls.end() - std::unique(polls.begin(), polls.end());
    }

    CheckerOptions options_;
    Facts facts_;
    Statistics statistics_;
    std::map<Process, Client> clients_;
    std::map<Key, Log> keys_;
    std::int64_t last_index_ = -1;
    std::uint64_t entry_count_ = 0;
    std::int64_t unseen_count_ = 0;
    bool has_subscriptions_ = false;
};

Checker::Checker(CheckerOptions options) : reader_(std::make_unique<Reader>(options)) {}

Checker::~Checker() = default;

Expected<void, std::string> Checker::add(const Operation& operation) {
    return reader_->add(operation, reader_->next_index());
}

Expected<void, std::string> Checker::add(const Operation& operation, std::int64_t index) {
    return reader_->add(operation, index);
}

Expected<Judgement, std::string> Checker::finish(
    const std::function<void(const Anomaly&, bool)>& on_anomaly,
    const ComparisonCounter& on_compared) {
    return reader_->finish(on_anomaly, on_compared);
}

}  // namespace glasslog::sim::jepsen
