#include "core/client/group/group_consumer.hpp"

#include "core/client/group/classic_protocol.hpp"
#include "core/client/group/consumer_protocol.hpp"
#include "core/client/group/membership.hpp"
#include "core/client/group/offset_sync.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <variant>

namespace glasslog::client {
namespace {

PartitionSet operator-(const PartitionSet& all, const PartitionSet& excluded) {
    PartitionSet rest;
    std::ranges::set_difference(all, excluded, std::inserter(rest, rest.end()));
    return rest;
}

}  // namespace

// The application's side of a member: polls, the listener, automatic commits, closing.
class GroupConsumer::Member {
public:
    using Records = std::vector<ConsumedRecord>;

    Member(const runtime::Runtime& runtime,
           const ClusterConfig& cluster,
           const GroupConfig& config,
           RebalanceListener listener)
        : group(runtime, cluster, config, [this] { advance(); }),
          fetcher(runtime, cluster, config.fetching),
          offsets(group, fetcher),
          state_(group.state),
          protocol_(std::in_place_type<ConsumerProtocol>, group),
          listener_(std::move(listener)) {
        if (config.protocol == GroupProtocol::classic) protocol_.emplace<ClassicProtocol>(group);
    }

    void poll(std::size_t records_max, Duration timeout, ClientDone<Records> done);
    void close(ClientDone<void> done);
    GroupOffsets positions() const;

    Membership group;
    Consumer fetcher;
    OffsetSync offsets;

private:
    struct Poll {
        std::size_t records_max = 0;
        Instant deadline;
        ClientDone<Records> done;
        bool is_fetching = false;  // the fetcher has a poll, too
    };

    void advance();
    void cancel_join();
    bool reconcile();
    void lose_partitions();
    void release(const PartitionSet& partitions);
    void commit_automatically();
    void serve_poll();
    void finish_poll(Expected<Records, ClientError> result);
    void advance_close();

    MemberState& state_;
    std::variant<ClassicProtocol, ConsumerProtocol> protocol_;
    RebalanceListener listener_;
    PartitionSet revoking_;  // still owned, until the commits have completed
    std::optional<Poll> poll_;
    Instant next_poll_deadline_ = Instant::never();
    Instant auto_commit_at_ = Instant::never();
    Expected<void, ClientError> auto_commit_result_;
    bool is_closing_ = false;
    ClientDone<void> closed_;
    runtime::Gate gate_;
};

void GroupConsumer::Member::advance() {
    if (group.is_due(next_poll_deadline_) && state_.standing == Standing::active)
        state_.standing = Standing::leaving;
    if (is_closing_ || state_.standing == Standing::leaving) cancel_join();

    const bool is_settled = (poll_.has_value() || is_closing_) && reconcile();
    if (is_settled && is_closing_) advance_close();
    if (is_settled && offsets.is_idle() && group.is_due(auto_commit_at_)) commit_automatically();

    if (!is_closing_) group.advance();
    offsets.advance();
    const Joining joining =
        is_settled && !is_closing_ && offsets.is_idle() ? Joining::allowed : Joining::deferred;
    std::visit([joining](auto& chosen) { chosen.advance(joining); }, protocol_);
    if (poll_.has_value()) serve_poll();
}

void GroupConsumer::Member::cancel_join() {
    if (auto* const classic = std::get_if<ClassicProtocol>(&protocol_)) classic->cancel_join();
}

// --- partitions ---------------------------------------------------------------------------------

// Moves the owned partitions towards the target. Returns false while it waits for requests.
bool GroupConsumer::Member::reconcile() {
    if (state_.standing == Standing::leaving) return false;
    if (!revoking_.empty() || state_.standing != Standing::active) {
        if (!offsets.is_idle()) return false;
        release(std::exchange(revoking_, {}));
        if (state_.standing != Standing::active) lose_partitions();
    }
    revoking_ = is_closing_ ? state_.owned : state_.owned - state_.target;
    if (!revoking_.empty()) {
        commit_automatically();
        if (listener_.revoked) listener_.revoked(revoking_);
        group.wake();
        return false;
    }
    if (is_closing_ || state_.owned.size() == state_.target.size()) return true;
    const PartitionSet added = state_.target - state_.owned;
    state_.owned = state_.target;
    for (const TopicPartition& partition : added)
        offsets.start_at_committed(partition);
    const Duration interval = group.config.auto_commit_interval.value_or(Duration::max());
    auto_commit_at_ = std::min(auto_commit_at_, group.now() + interval);
    if (listener_.assigned) listener_.assigned(added);
    return !is_closing_;
}

void GroupConsumer::Member::lose_partitions() {
    const PartitionSet lost = state_.owned;
    release(lost);
    state_.target.clear();
    if (listener_.lost && !lost.empty()) listener_.lost(lost);
    state_.generation = -1;
    if (is_closing_ || state_.standing == Standing::replaced) return;
    state_.standing = Standing::active;
    std::visit([](auto& chosen) { chosen.reset(); }, protocol_);
}

void GroupConsumer::Member::release(const PartitionSet& partitions) {
    for (const TopicPartition& partition : partitions) {
        offsets.stop(partition);
        state_.owned.erase(partition);
    }
    if (state_.owned.empty()) auto_commit_at_ = Instant::never();
}

GroupOffsets GroupConsumer::Member::positions() const {
    GroupOffsets known;
    for (const TopicPartition& partition : state_.owned) {
        if (const auto position = fetcher.position(partition)) known.emplace(partition, *position);
    }
    return known;
}

// Commits only while the application waits, when it has processed all records up to the positions.
// Otherwise a crash could follow the commit, and the next owner would skip unprocessed records.
void GroupConsumer::Member::commit_automatically() {
    if (!group.config.auto_commit_interval.has_value()) return;
    auto_commit_at_ = Instant::never();
    offsets.commit(positions(), [this](Expected<void, ClientError> result) {
        auto_commit_result_ = std::move(result);
        if (!state_.owned.empty())
            auto_commit_at_ = group.now() + *group.config.auto_commit_interval;
    });
}

// --- polling ------------------------------------------------------------------------------------

void GroupConsumer::Member::poll(std::size_t records_max,
                                 Duration timeout,
                                 ClientDone<Records> done) {
    CHECK(!poll_.has_value());
    poll_.emplace(Poll{records_max, group.now() + timeout, std::move(done)});
    next_poll_deadline_ = Instant::never();
    group.wake();
}

void GroupConsumer::Member::serve_poll() {
    if (is_closing_) return finish_poll(Unexpected{ClientError{.cause = Cause::closed}});
    if (state_.error.has_value())
        return finish_poll(Unexpected{*std::exchange(state_.error, std::nullopt)});
    // More records would cause more commits, for which a revocation or a join would have to wait.
    const bool is_paused = state_.standing != Standing::active || !revoking_.empty() ||
                           (state_.needs_join && !state_.is_joining);
    if (!is_paused) {
        if (std::exchange(poll_->is_fetching, true)) return;
        return fetcher.poll(
            poll_->records_max,
            poll_->deadline - group.now(),
            [this](Expected<Records, ClientError> records) { finish_poll(std::move(records)); });
    }
    fetcher.cancel_poll();
    poll_->is_fetching = false;
    if (!group.is_due(poll_->deadline)) return;
    if (state_.standing != Standing::replaced) return finish_poll(Records{});
    finish_poll(Unexpected{
        refused(protocol::WireError::fenced_instance_id, "group " + group.config.group_id)});
}

void GroupConsumer::Member::finish_poll(Expected<Records, ClientError> result) {
    fetcher.cancel_poll();
    ClientDone<Records> done = std::move(poll_->done);
    poll_.reset();
    if (!is_closing_) next_poll_deadline_ = group.now() + group.config.poll_interval_max;
    group.wake();
    done(std::move(result));
}

// --- closing ------------------------------------------------------------------------------------

void GroupConsumer::Member::close(ClientDone<void> done) {
    CHECK(!is_closing_);
    is_closing_ = true;
    closed_ = std::move(done);
    next_poll_deadline_ = Instant::never();
    auto_commit_result_ = {};
    fetcher.cancel_poll();
    group.wake();
}

// Runs after all partitions are released. The callback is posted, so it follows those of the
// commits.
void GroupConsumer::Member::advance_close() {
    if (state_.standing == Standing::active) {
        state_.standing = Standing::leaving;
    } else if (closed_) {
        group.cluster.runtime().executor.post(gate_.wrap(
            [this, done = std::exchange(closed_, {})]() mutable { done(auto_commit_result_); }));
    }
}

// --- GroupConsumer ------------------------------------------------------------------------------

GroupConsumer::GroupConsumer(const runtime::Runtime& runtime,
                             const ClusterConfig& cluster,
                             const GroupConfig& config,
                             RebalanceListener listener)
    : member_(std::make_unique<Member>(runtime, cluster, config, std::move(listener))) {}

GroupConsumer::~GroupConsumer() = default;

void GroupConsumer::subscribe(Subscription subscription) {
    member_->group.subscribe(std::move(subscription));
}

void GroupConsumer::poll(std::size_t records_max,
                         Duration timeout,
                         ClientDone<std::vector<ConsumedRecord>> done) {
    member_->poll(records_max, timeout, std::move(done));
}

void GroupConsumer::commit(const GroupOffsets& offsets, ClientDone<void> done) {
    member_->offsets.commit(offsets, std::move(done));
}

void GroupConsumer::commit(ClientDone<void> done) {
    commit(positions(), std::move(done));
}

void GroupConsumer::seek(const TopicPartition& partition, StartAt start) {
    if (assignment().contains(partition)) member_->offsets.start_at({partition, start});
}

Expected<GroupCommit, ClientError> GroupConsumer::prepare_commit(
    const GroupOffsets& offsets) const {
    return member_->offsets.prepare_commit(offsets);
}

void GroupConsumer::seek_to_committed(const GroupOffsets& lowest) {
    for (const auto& [partition, offset] : lowest) {
        if (assignment().contains(partition)) member_->offsets.rewind(partition, offset);
    }
}

void GroupConsumer::close(ClientDone<void> done) {
    member_->close(std::move(done));
}

const PartitionSet& GroupConsumer::assignment() const {
    return member_->group.state.owned;
}

GroupOffsets GroupConsumer::positions() const {
    return member_->positions();
}

const std::string& GroupConsumer::member_id() const {
    return member_->group.state.member_id;
}

std::int32_t GroupConsumer::generation() const {
    return member_->group.state.generation;
}

const std::optional<ClientError>& GroupConsumer::last_failure() const {
    return member_->group.state.last_failure;
}

const Consumer& GroupConsumer::consumer() const {
    return member_->fetcher;
}

}  // namespace glasslog::client
