// The driver of a Member. Raft (core/raft) elects the leader, brings followers up to date and
// commits; this file moves commands into that log and out of it, and derives the member's role.
//
//   Member ──submit──> Forwarder ──> the leader's propose ──> Raft ──commit──> apply ──> Member
//      └──propose (on the leader only)──────^
//
// Safety: the member must be given exactly the committed history of its own ensemble.
//
// 1. Records of two histories are never mixed (directory_complaint, join).
// 2. Nothing is applied after a record that could not be applied (apply).
// 3. A client's command is submitted until it is applied, but a leader's own decision is lost with
//    its leadership (submit, resubmit).
// 4. A reconfig needs a live majority of its participants (judge_reconfig), and is confirmed only
//    when the removed servers have ceased to be voters (answer_reconfigs).

#include "core/zookeeper/server/server.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/raft/driver/snapshot_schedule.hpp"
#include "core/storage/patient_disk.hpp"
#include "core/trace/log.hpp"
#include "core/trace/marks.hpp"
#include "core/zookeeper/server/client_links.hpp"
#include "core/zookeeper/server/four_letter_words.hpp"
#include "core/zookeeper/server/quorum_port.hpp"
#include "core/zookeeper/server/voters.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper {
namespace {

// A batch ends with the command that reaches this size.
constexpr std::size_t proposal_bytes_max = 512U << 10;

// The leader refuses forwarded commands while this many records are not committed.
constexpr std::int64_t uncommitted_count_max = 100'000;

// Clients keep their connections during an election of at most half a tick.
constexpr int leaderless_count_max = 3;

constexpr Duration resubmit_backoff = Duration::milliseconds(50);

// The cluster id in meta.properties.
std::string directory_kind(const Config& config) {
    return fmt::format("{}{}", ensemble_cluster_id, config.servers.empty() ? "-standalone" : "");
}

// Suppose that a server of an ensemble is started without the lines server.N. It elects itself, and
// confirms writes alone, in epochs that the others use for different records. When it returns, Raft
// either drops those writes, or lets its log replace what the others have committed, or takes
// different records with the same epoch and offset for equal. `join` would not notice, because the
// ensemble's id is unchanged. In the other direction, `join` notices a standalone server's data
// only when records are applied, after its log may have won an election and replaced the others.
// The test `TheDataOfAStandaloneServerCannotJoinAnEnsemble` checks that direction.
std::optional<std::string> directory_complaint(const Config& config,
                                               const storage::MetaProperties& meta) {
    if (meta.cluster_id != directory_kind(config)) {
        return config.servers.empty() ? "the data is not that of a standalone server; restore the "
                                        "lines server.N, or use another dataDir"
                                      : "the data is not that of an ensemble; remove the lines "
                                        "server.N, or use another dataDir";
    }
    // Suppose that server 2 has voted for 3 in epoch 5, and restarts with a copy of the directory
    // of server 1. It has forgotten that vote and its own records, so it could vote again in epoch
    // 5, or help to elect a leader that lacks a committed write. A directory gets its server's id
    // before any vote or record. The test `AServerRefusesTheDataOfAnotherId` checks it. A server
    // with an empty directory has forgotten as much, but knows it, and asks the others
    // (raft::Inquiry).
    if (meta.node_id == config.member.id) return std::nullopt;
    return fmt::format(
        "the data belongs to server {}, but myid is {}; correct myid, or use another dataDir",
        meta.node_id,
        config.member.id);
}

// The first record of each batch, and the last of a snapshot: 'E' and the random id that the first
// leader has chosen. See `join` for its purpose.
Bytes ensemble_record(std::uint64_t id) {
    std::vector<std::uint8_t> bytes{'E'};
    append_be(bytes, id);
    return Bytes::from(std::move(bytes));
}

std::optional<std::uint64_t> ensemble_in(ByteView record) {
    if (record.size() != 1 + sizeof(std::uint64_t) || record.front() != 'E') return std::nullopt;
    return load_be<std::uint64_t>(record.data() + 1);
}

bool is_reconfig(const Command& command) {
    const auto header = peek_request(command.payload.view());
    return command.kind == CommandKind::request && header && header->op == OpCode::reconfig;
}

}  // namespace

class Server::Core {
public:
    Core(const runtime::Runtime& runtime,
         Config config,
         ServerRules rules,
         runtime::Transport* secure)
        : runtime_(runtime),
          config_(std::move(config)),
          rules_(std::move(rules)),
          secure_(secure),
          member_(config_.member),
          directory_(runtime_, config_.directory + "/glasslog"),
          forwarder_(runtime_, config_.timing().request_timeout, [this] { resubmit_soon(); }),
          links_(runtime_,
                 config_,
                 member_,
                 {[this](MemberEffects effects) { execute(std::move(effects)); },
                  [this](std::string_view word) {
                      return answer_word(word, member_, config_, facts());
                  }}) {}

    void start(UniqueFunction<void(Expected<Listening, IoError>)> done) {
        started_ = std::move(done);
        const NodeId id = config_.member.id;
        storage::OpenDirectory how;
        how.format = storage::MetaProperties{directory_kind(config_), id, directory_id_of(id)};
        how.writers = storage::Writers::only_glasslog;
        directory_.open(how, gate_.wrap([this](Expected<storage::OpenedDirectory, IoError> opened) {
            if (is_stopping_) return;
            if (!opened) return fail(std::move(opened).error());
            open_log(*opened);
        }));
    }

    void stop(UniqueFunction<void()> done) {
        // As with a broker, a second call is ignored: the log can be closed only once.
        if (std::exchange(is_stopping_, true)) return;
        timer_.cancel();
        resubmit_timer_.cancel();
        forwarder_.reset();
        links_.stop();
        log_disk_.give_up();
        if (!log_) return runtime_.executor.post(std::move(done));
        log_->stop(gate_.wrap([this, done = std::move(done)](bool is_clean) mutable {
            // The marker tells the next start that the whole log is on the disk, so that it needs
            // no recovery. Suppose that a sync has failed, and left a hole among records that were
            // never acknowledged. With the marker, that start would take the hole for damage and
            // refuse the log, instead of cutting it there. The test
            // `OnlyAServerThatHasNotFailedMarksItsStopAsClean` checks it.
            if (!is_clean || has_failed_) return done();
            directory_.close_clean(
                no_broker_epoch,
                [done = std::move(done)](const Expected<void, IoError>&) mutable { done(); });
        }));
    }

    void on_failure(UniqueFunction<void(IoError)> report) { failed_ = std::move(report); }

    const Member& member() const { return member_; }

    const raft::ReplicatedLog* log() const { return log_.get(); }

private:
    Instant now() const { return runtime_.clock.now(); }

    // --- start

    void open_log(const storage::OpenedDirectory& opened) {
        if (const auto complaint = directory_complaint(config_, opened.meta))
            return fail({.subject = directory_.path(), .detail = *complaint});
        raft::QuorumOptions options = quorum_options(config_, opened);
        options.machine.rules = rules_.quorum;
        options.on_step = rules_.on_quorum_step;
        log_ = std::make_unique<raft::ReplicatedLog>(log_runtime_, directory_, std::move(options));
        snapshots_.emplace(runtime_, *log_);
        raft::LogListener listener;
        listener.on_snapshot = [this](raft::LoadedSnapshot snapshot) { load(snapshot); };
        listener.on_batch = [this](const raft::CommittedBatch& batch) { apply(batch); };
        listener.on_leadership = [this](LeaderEpoch) { lead(); };
        listener.on_leadership_lost = [this](LeaderEpoch) { enter(Role::follower); };
        listener.on_failure = [this](IoError error) { fail(std::move(error)); };
        listener.on_snapshot_wanted = [this] { snapshot_if_due(); };
        was_clean_ = opened.clean_shutdown.has_value();
        log_->start(std::move(listener), gate_.wrap([this](Expected<void, IoError> started) {
            if (is_stopping_) return;
            if (!started) return refuse_log(std::move(started).error());
            auto listening = listen();
            if (!listening) return fail(std::move(listening).error());
            arm_timer();
            std::exchange(started_, {})(std::move(*listening));
        }));
    }

    Expected<Listening, IoError> listen() {
        Listening bound;
        if (!config_.servers.empty()) {
            const ServerAddress& own = config_.servers.at(config_.member.id);
            quorum_port_.emplace(runtime_, *log_, [this](Forwarded what) {
                return receive(std::move(what));
            });
            const std::string host = config_.listens_on_all_addresses ? "0.0.0.0" : own.host;
            bound.quorum = TRY(quorum_port_->listen({host, own.quorum_port}));
        }
        if (config_.client_endpoint)
            bound.client = TRY(links_.listen(*config_.client_endpoint, nullptr));
        if (config_.secure_endpoint && secure_)
            bound.secure = TRY(links_.listen(*config_.secure_endpoint, secure_));
        return bound;
    }

    // Suppose that a bit of the log flips while the server is stopped. This start refuses the log,
    // but has already removed the marker of the clean stop. The next one would take the damage for
    // a torn write, and cut the log there, with all later znodes. Nothing was appended, so the
    // marker can be put back. The system test
    // `test_a_changed_bit_in_the_log_of_zookeeper_stops_every_start` checks it.
    void refuse_log(IoError error) {
        if (!was_clean_) return fail(std::move(error));
        directory_.close_clean(no_broker_epoch,
                               gate_.wrap([this, error](const auto&) { fail(error); }));
    }

    void fail(IoError error) {
        if (std::exchange(has_failed_, true)) return;
        if (started_) return std::exchange(started_, {})(Unexpected{std::move(error)});
        if (failed_) failed_(std::move(error));
    }

    // --- effects, and the way to the log

    void execute(MemberEffects effects) {
        for (const MemberEvent& event : effects.events)
            std::visit([this](const auto& fields) { trace::emit(runtime_.trace, fields); }, event);
        links_.write(effects);
        for (const Command& command : effects.submit)
            submit(command);
        for (const Command& command : effects.propose)
            propose(encode(command));
        if (!effects.renew.empty() && find_leader()) forwarder_.add(effects.renew);
    }

    void submit(const Command& command) {
        CHECK(command.kind <= CommandKind::request, "a leader's decision is never passed on");
        // This only saves work. An earlier command may be lost, and the tree would skip this one
        // for overtaking it. The member keeps both as unanswered, and the timer submits them in
        // order.
        if (resubmit_timer_.is_armed()) return;
        if (log_->is_active()) return propose(encode(command));
        if (find_leader()) return forwarder_.add(encode(command));
        resubmit_soon();
    }

    // False unless another server is known to be the leader.
    bool find_leader() {
        const raft::State& quorum = log_->state();
        if (quorum.role != raft::Role::follower || quorum.leader_endpoints.empty()) return false;
        const raft::Endpoint& leader = quorum.leader_endpoints.front();
        if (!is_stopping_) forwarder_.set_leader({leader.host, leader.port});
        return !is_stopping_;
    }

    void resubmit_soon() {
        if (resubmit_timer_.is_armed() || is_stopping_) return;
        resubmit_timer_ = runtime_.executor.at(now() + resubmit_backoff, [this] { resubmit(); });
    }

    // A server cannot know whether a command that it sent to a failed leader was committed. If it
    // did not send it again, the client could wait forever, and all its later writes would be
    // skipped. Sending it again is safe, because the tree skips the copies (Tree::execute). The
    // test `WritesAtAFollowerSurviveTheLeaderExactlyOnceOnTheSameConnection` checks it.
    void resubmit() {
        resubmit_timer_.cancel();
        forwarder_.reset();
        for (const Command& command : member_.unanswered())
            submit(command);
    }

    bool receive(Forwarded forwarded) {
        // Suppose that an old DNS entry leads a follower to a server that is not the leader. If
        // that server confirmed what it cannot append, the clients would wait for replies that
        // never come, and their sessions would expire without renewals. The epoch has not changed,
        // so `apply` would not submit the commands again. A refusal makes the sender reconnect and
        // do so. The scenario `wrong-ensemble-leader` checks it.
        if (!log_->is_active() || member_.state().role != Role::leader) return false;
        // Sessions are renewed even if the commands are refused, or a long backlog would expire the
        // sessions of healthy clients.
        execute(member_.renew(now(), forwarded.active_sessions));
        if (log_->end() - log_->committed_end() > uncommitted_count_max) return false;
        for (Bytes& command : forwarded.commands)
            propose(std::move(command));
        return true;
    }

    // The commands of one turn of the executor become one batch. If this server is no longer the
    // leader by then, their servers submit them again in the next epoch.
    void propose(Bytes record) {
        if (!log_->is_active()) return;
        if (config_.member.policy.allows_reconfig) record = judge_reconfig(std::move(record));
        proposal_bytes_ += record.size();
        proposal_.push_back(std::move(record));
        if (proposal_bytes_ >= proposal_bytes_max) return append_proposal();
        if (proposal_.size() == 1)
            runtime_.executor.post(gate_.wrap([this] { append_proposal(); }));
    }

    void append_proposal() {
        proposal_bytes_ = 0;
        std::vector<Bytes> records = std::exchange(proposal_, {});
        if (records.empty()) return;
        // A leader proposes only after it has applied all earlier epochs. So it uses its own id
        // only if the log has none, and a change of the leader does not look like another ensemble
        // (`join`).
        records.insert(records.begin(), ensemble_record(ensemble_id_.value_or(own_ensemble_id_)));
        if (!log_->propose(records)) resubmit_soon();
    }

    // --- committed records

    void load(const raft::LoadedSnapshot& snapshot) {
        std::span<const Bytes> records = snapshot.values;
        if (const auto id = records.empty() ? std::nullopt : ensemble_in(records.back().view())) {
            if (!join(*id)) return;
            records = records.first(records.size() - 1);
        }
        auto tree = Tree::of_snapshot(records, config_.member.rules);
        if (!tree) {
            return fail(
                {.subject = fmt::format("{}, snapshot {}", directory_.path(), snapshot.id.end),
                 .detail = tree.error().text()});
        }
        snapshots_->loaded(snapshot.id);
        execute(member_.load(now(), std::move(*tree)));
        applied_epoch_ = snapshot.id.epoch;
        follow_if_current();
    }

    // Raft passes only committed batches, so no client sees a write that a new leader could drop.
    // If a record cannot be decoded, for example because a newer release has written it, the server
    // fails and applies nothing further. If it skipped the record and went on, it would serve a
    // tree that lacks a confirmed write, and save that tree in its next snapshot. `apply_records`
    // asserts it. `load` needs no such guard, because a snapshot replaces the whole tree, and so
    // leaves no gap.
    void apply(const raft::CommittedBatch& batch) {
        if (has_failed_) return;
        const auto view = protocol::BatchView::read(batch.bytes.view());
        member_.enter_epoch(batch.epoch);
        member_.set_traced(runtime_.trace.wants(runtime::TraceLevel::state));
        if (const auto applied = apply_records(*view); !applied) {
            return fail({.subject = fmt::format("{}, offset {}", directory_.path(), batch.base),
                         .detail = applied.error().text()});
        }
        if (has_failed_) return;
        snapshots_->applied(*view);
        // Nothing of an earlier epoch can follow in the log, so what was sent to an earlier leader
        // and is still unanswered is lost, even if that leader has confirmed its receipt. The
        // forwarder reports no loss then, so without this its client would wait forever. A new
        // leader submits its own commands again in `lead`.
        if (std::exchange(applied_epoch_, batch.epoch) != batch.epoch && !is_own_epoch())
            resubmit();
        follow_if_current();
        answer_reconfigs();
        snapshot_if_due();
    }

    void snapshot_if_due() {
        if (has_failed_) return;
        const std::int64_t tree_bytes = member_.tree().state().znodes.bytes();
        snapshots_->take_if_due(
            {.bytes = std::max(config_.snapshot_after_bytes, tree_bytes),
             .record_count = config_.snapshot_after_count},
            [this] { return snapshot_records(); },
            [this](IoError error) { fail(std::move(error)); });
    }

    Expected<void, DecodeError> apply_records(const protocol::BatchView& batch) {
        if (batch.is_control()) return {};
        const auto section = protocol::RecordSection::open(batch, batch.size());
        if (!section) return Unexpected{DecodeError{"the batch cannot be decompressed"}};
        protocol::RecordIterator records = section->records();
        while (records.next()) {
            const ByteView value = records.record().value.value_or(ByteView());
            if (const auto id = ensemble_in(value); id && !join(*id)) return {};
            if (!is_command(value)) continue;
            const Command command = TRY(decode_command(value));
            const Stamp stamp{batch.base_offset() + records.record().offset_delta,
                              batch.leader_epoch(),
                              batch.max_timestamp()};
            CHECK(!has_failed_, "the applied commands have no gap");
            execute(member_.apply(now(), command, stamp));
            if (command.kind == CommandKind::remove_unused &&
                member_.tree().state().znodes.find(std::string(as_text(command.payload.view()))) !=
                    nullptr)
                trace::mark(runtime_.trace, trace::Mark::znode_used_again);
            if (rules_.on_applied) rules_.on_applied(command, stamp, member_);
        }
        if (records.error()) return Unexpected{*records.error()};
        return {};
    }

    std::vector<Bytes> snapshot_records() const {
        std::vector<Bytes> records = member_.tree().snapshot();
        if (ensemble_id_) records.push_back(ensemble_record(*ensemble_id_));
        return records;
    }

    // Suppose that two of three servers lose their data, elect a leader and count epochs from 1
    // again. Raft takes records with the same epoch and offset for equal, so the third would keep
    // its old records and append the new ones: a tree that no other server has. Each batch begins
    // with the id of its ensemble, so the mixture shows before any command of the other history is
    // applied. The server then fails, and this returns false. `apply_records` asserts that nothing
    // is applied afterwards.
    bool join(std::uint64_t ensemble_id) {
        if (std::exchange(ensemble_id_, ensemble_id).value_or(ensemble_id) == ensemble_id)
            return true;
        enter(Role::looking);
        links_.stop();
        fail({.subject = directory_.path(),
              .detail = "this server and the leader have the data of different ensembles, probably "
                        "because a majority of the servers began with an empty dataDir; stop all "
                        "servers, and restore one ensemble from a backup, or empty this dataDir"});
        return false;
    }

    // --- roles

    bool is_own_epoch() const { return log_->state().role == raft::Role::leader; }

    // A follower counts its leader only when it has applied a record of that leader's epoch. Until
    // then the leader may lack a majority, and a server that kept its clients through a series of
    // such leaders would answer their pings without being able to renew their sessions.
    bool has_leader() const {
        const raft::State& quorum = log_->state();
        const bool follows =
            quorum.role == raft::Role::follower && quorum.has_fetched && !quorum.is_leader_gone;
        return log_->is_active() || (follows && applied_epoch_ == quorum.epoch);
    }

    // A server admits clients only when it has applied all that it knows to be committed. While it
    // replays its log, their greetings would wait behind that, and their sessions could expire.
    // This is not what prevents stale reads: a greeting passes through the log (Member::greet).
    void follow_if_current() {
        const bool is_current = snapshots_->applied_end() >= log_->committed_end();
        if (member_.state().role < Role::follower && !is_own_epoch() && has_leader() && is_current)
            enter(Role::follower);
    }

    // Raft calls this after the first record of the new epoch is applied. So the tree has every
    // session that an earlier leader has opened, and `enter` gives each of them a whole timeout.
    void lead() {
        enter(Role::leader);
        reconfig_end_ = Offset(0);
        // With reconfigEnabled the log has the servers, once the first leader has written them. If
        // each leader wrote its zoo.cfg, which is never updated, an election would undo every
        // reconfig.
        const std::string own = config_text(config_.servers, Zxid(0));
        const std::string logged = member_.tree().config();
        if (own != logged &&
            (logged.empty() || log_->state().kraft_version() < raft::dynamic_voters))
            propose(encode(
                Command{.kind = CommandKind::configure, .payload = Bytes::copy_of(as_bytes(own))}));
        resubmit();
    }

    void enter(Role role) {
        const Role before = member_.state().role;
        if (role >= Role::follower) leaderless_count_ = 0;
        member_.set_traced(runtime_.trace.wants(runtime::TraceLevel::state));
        execute(member_.enter(now(), role));
        if (role == before) return;
        constexpr std::array texts{"not serving clients: no majority of the servers can be reached",
                                   "serving reads only: no majority of the servers can be reached",
                                   "serving clients as a follower",
                                   "serving clients as the leader"};
        const auto level = role < Role::follower ? trace::LogLevel::warning : trace::LogLevel::info;
        trace::log(runtime_.trace, level, "zookeeper", texts.at(static_cast<std::size_t>(role)));
    }

    void arm_timer() {
        const Duration interval = member_.timer_interval();
        const std::int64_t count = now().nanoseconds() / interval.nanoseconds() + 1;
        timer_ = runtime_.executor.at(Instant() + interval * count, [this] { on_timer(); });
    }

    void on_timer() {
        arm_timer();
        if (log_disk_.is_waiting()) log_->resign();
        leaderless_count_ =
            has_leader() ? 0 : std::min(leaderless_count_ + 1, leaderless_count_max);
        const Role without_quorum = config_.has_read_only_mode ? Role::read_only : Role::looking;
        if (leaderless_count_ == leaderless_count_max && member_.state().role != without_quorum)
            enter(without_quorum);
        follow_if_current();
        execute(member_.on_timer(now(), runtime_.clock.wall()));
        if (log_->is_active()) change_voters();
        answer_reconfigs();
    }

    // --- reconfiguration

    Liveness liveness() const { return {log_->state(), now() - config_.timing().fetch_timeout}; }

    // Suppose that an operator replaces 2 and 3 of {1,2,3} with 4 and 5, which are down.
    // `next_voter_change` would remove 2 and 3, but add neither of the others. The operator would
    // get a confirmation and count on three copies, while server 1 commits alone, and its disk is
    // the only one that must have a write. Only the leader can tell which servers are running, so
    // it writes its refusal into the command. The test
    // `ReconfigReplacesVotersButNotWithServersThatAreDown` checks it.
    Bytes judge_reconfig(Bytes record) {
        auto command = decode_command(record.view());
        if (!command || !is_reconfig(*command)) return record;
        const auto request = decode_request(command->payload.view());
        if (!request) return record;
        const auto servers = reconfigured(member_.tree().config(), *request);
        // The leader judges by the applied configuration. Suppose that 4 and 5 are down, and one
        // reconfig replaces 1 of {1,2,3} with 4, and another 2 with 5. Each alone keeps a live
        // majority, but together they leave {3,4,5}, and so server 3 as the only voter. So none is
        // accepted until the previous one is applied. The test
        // `AReconfigIsRefusedWhileAnotherIsOnItsWay` checks it.
        if (snapshots_->applied_end() < reconfig_end_) {
            command->refusal = Error::reconfig_in_progress;
        } else if (servers && !has_quorum(*servers, liveness())) {
            command->refusal = Error::new_config_no_quorum;
        }
        // The batch will have the ensemble's record, the waiting commands and this one.
        reconfig_end_ = log_->end() + std::ssize(proposal_) + 2;
        return encode(*command);
    }

    void change_voters() {
        const raft::State& quorum = log_->state();
        // One voter changes at a time. If {1,2,3} became {3,4,5} in one step, 1 and 2 could elect a
        // leader by the old list while 4 and 5 elect another by the new one. Majorities of lists
        // that differ by one server always overlap. Raft itself refuses a second change while one
        // is under way, and its `append_voters` asserts that; this guard only saves the request.
        if (quorum.kraft_version() < raft::dynamic_voters || quorum.leading.change) return;
        const auto wanted = parse_servers(member_.tree().config(), '\n');
        if (!wanted || wanted->empty()) return;
        // After a failure, the next timer tries again.
        std::visit(overloaded{[](std::monostate) {},
                              [this]<typename Change>(const Change& change) {
                                  log_->handle(change, [](typename Change::Response) {});
                              }},
                   next_voter_change(*wanted, liveness()));
    }

    // Suppose that a reconfig shrinks {1,2,3} to {1}, and the operator stops 2 and 3 as soon as it
    // is confirmed. If they were still voters, server 1 would have no majority, not even to remove
    // them. So ClientLinks holds the reply until every removal is committed. A new participant that
    // is down cannot become a voter, so the wait for additions is limited. The test
    // `ReconfigReplacesVotersButNotWithServersThatAreDown` checks that the reply is held: it stops
    // the old voters as soon as the reply arrives.
    void answer_reconfigs() {
        const auto held_at = links_.held_at();
        if (!held_at) return;
        const auto wanted = parse_servers(member_.tree().config(), '\n');
        const VoterProgress progress = voter_progress(wanted.value_or(Servers()), *log_);
        const bool is_overdue = now() - *held_at > config_.member.tick * 2;
        if (progress == VoterProgress::changing) return;
        if (progress == VoterProgress::complete || is_overdue) links_.release();
    }

    ServerFacts facts() const {
        const raft::State& quorum = log_->state();
        ServerFacts result{now(), runtime_.clock.wall(), !quorum.is_voter()};
        result.damage = runtime_.trace.damage_counters();
        result.log_bytes = snapshots_->bytes_since_snapshot();
        const auto is_live = [this](const raft::Progress& one) {
            return liveness().is_live(one.key.id);
        };
        result.synced_follower_count = std::ranges::count_if(quorum.leading.voters, is_live);
        result.learner_count =
            result.synced_follower_count + std::ranges::count_if(quorum.leading.observers, is_live);
        return result;
    }

    runtime::Runtime runtime_;
    storage::PatientDisk log_disk_{runtime_};
    runtime::Runtime log_runtime_ = runtime_.with(runtime_.transport, log_disk_);
    Config config_;
    ServerRules rules_;
    runtime::Transport* secure_;
    Member member_;
    storage::LogDirectory directory_;
    std::unique_ptr<raft::ReplicatedLog> log_;  // set when the directory is open
    std::optional<raft::SnapshotSchedule> snapshots_;
    std::optional<QuorumPort> quorum_port_;
    Forwarder forwarder_;
    ClientLinks links_;

    std::optional<std::uint64_t> ensemble_id_;  // from the applied records
    std::uint64_t own_ensemble_id_ = runtime_.random.draw("zookeeper-ensemble", "");

    std::vector<Bytes> proposal_;
    std::size_t proposal_bytes_ = 0;
    LeaderEpoch applied_epoch_ = no_leader_epoch;
    Offset reconfig_end_{0};    // after the last reconfig that this leader has proposed
    int leaderless_count_ = 0;  // timers in a row without a leader

    UniqueFunction<void(Expected<Listening, IoError>)> started_;
    UniqueFunction<void(IoError)> failed_;
    bool is_stopping_ = false;
    bool has_failed_ = false;
    bool was_clean_ = false;  // the last stop
    runtime::Timer timer_;
    runtime::Timer resubmit_timer_;  // armed while commands may be lost; none is submitted then
    runtime::Gate gate_;
};

Server::Server(const runtime::Runtime& runtime,
               Config config,
               ServerRules rules,
               runtime::Transport* secure)
    : core_(std::make_unique<Core>(runtime, std::move(config), std::move(rules), secure)) {}

Server::~Server() = default;

void Server::start(UniqueFunction<void(Expected<Listening, IoError>)> done) {
    core_->start(std::move(done));
}

void Server::on_failure(UniqueFunction<void(IoError)> report) {
    core_->on_failure(std::move(report));
}

void Server::stop(UniqueFunction<void()> done) {
    core_->stop(std::move(done));
}

const Member& Server::member() const {
    return core_->member();
}

const raft::ReplicatedLog* Server::log() const {
    return core_->log();
}

}  // namespace glasslog::zookeeper
