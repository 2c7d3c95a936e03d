#include "core/client/transaction/transaction.hpp"

#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/transactions/add_offsets_to_txn.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/protocol/messages/transactions/end_txn.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/protocol/messages/transactions/txn_offset_commit.hpp"
#include "core/protocol/software.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::client {
namespace {

using protocol::WireError;

template <typename Request>
using Answer = Expected<typename Request::Response, ClientError>;

// The coordinator is still writing the markers of the previous transaction, which takes a moment.
constexpr Duration marker_backoff = Duration::milliseconds(20);

bool means_fenced(const ClientError& error) {
    return error.code == WireError::producer_fenced ||
           error.code == WireError::invalid_producer_epoch;
}

const char* advice(TransactionState state) {
    switch (state) {
        case TransactionState::uninitialized:
            return "call init_transactions first";
        case TransactionState::ready:
            return "the producer is already initialized";
        case TransactionState::must_abort:
            return "the transaction has failed; abort it";
        case TransactionState::in_doubt:
            return "the transaction may be committed; repeat the commit";
        case TransactionState::fenced:
            return "another producer has started with this transactional id";
    }
    UNREACHABLE();
}

// The error that has caused those of the other partitions.
WireError first_error(const protocol::AddPartitionsToTxnResponse& response) {
    WireError found = WireError::none;
    for (const auto& topic : response.results_by_topic_v3_and_below) {
        for (const auto& partition : topic.results_by_partition) {
            const WireError code = partition.partition_error_code;
            if (code == WireError::operation_not_attempted) found = code;
            if (code != found && code != WireError::none) return code;
        }
    }
    return found;
}

WireError first_error(const protocol::TxnOffsetCommitResponse& response) {
    for (const auto& topic : response.topics) {
        for (const auto& partition : topic.partitions) {
            if (partition.error_code != WireError::none) return partition.error_code;
        }
    }
    return WireError::none;
}

}  // namespace

Transaction::Transaction(Cluster& cluster, const ProducerConfig& config, Batches batches)
    : cluster_(cluster),
      config_(config),
      batches_(std::move(batches)),
      link_(cluster, *config.transactional_id, CoordinatorType::transaction),
      retries_(cluster, config.blocking_time_max) {}

// --- calls of the application -------------------------------------------------------------------

Transaction::Result Transaction::admit(std::initializer_list<TransactionState> states) const {
    if (call_) {
        return Unexpected{
            refused(WireError::invalid_txn_state, "the previous call has not completed yet")};
    }
    if (std::ranges::find(states, state_) != states.end()) return {};
    if (failure_.has_value()) return Unexpected{*failure_};
    return Unexpected{refused(WireError::invalid_txn_state, advice(state_))};
}

bool Transaction::begin_call(std::initializer_list<TransactionState> states,
                             ClientDone<void>& done) {
    Result admitted = admit(states);
    if (admitted) {
        call_ = std::move(done);
        return true;
    }
    cluster_.runtime().executor.post(gate_.wrap(
        [error = std::move(admitted), reply = std::move(done)]() mutable { reply(error); }));
    return false;
}

void Transaction::finish_call(Result result) {
    std::exchange(call_, {})(std::move(result));
}

Transaction::Result Transaction::admit_record() {
    TRY(admit({TransactionState::ready}));
    is_open_ = true;
    return {};
}

void Transaction::fail(const ClientError& error) {
    has_gaps_ = true;
    if (failure_.has_value()) return;
    failure_ = error;
    state_ = TransactionState::must_abort;
    batches_.wake();
}

rpc::SendOptions Transaction::options(std::int16_t version_max) const {
    return {.timeout = cluster_.config().request_timeout,
            .version_max = protocol::Version(version_max)};
}

// From version 12 on, the leader adds the partition to the transaction.
rpc::SendOptions Transaction::produce_options() const {
    if (!bumps_epoch_) return options(11);
    return {.timeout = cluster_.config().request_timeout, .version_min = protocol::Version(12)};
}

// --- epochs -------------------------------------------------------------------------------------

void Transaction::init(ClientDone<void> done) {
    if (!begin_call({TransactionState::uninitialized, TransactionState::in_doubt}, done)) return;
    identity_.is_known() ? request_epoch() : read_transaction_version();
}

// Decides, after a transaction has ended, whether the producer needs a new epoch. After a batch
// that was certainly not stored, it always does: the leader would refuse every later sequence
// (KIP-360).
bool Transaction::needs_epoch() {
    if (!has_gaps_ || bumps_epoch_) return false;
    return config_.epoch_renewal != EpochRenewal::never || batches_.has_unused_sequence();
}

void Transaction::read_transaction_version() {
    using protocol::ApiVersionsRequest;
    const auto attempt = [this](ClientDone<void> done) {
        link_.send(ApiVersionsRequest{.client_software_name = protocol::software_name,
                                      .client_software_version = protocol::software_version},
                   options(ApiVersionsRequest::versions.last),
                   [this, done = std::move(done)](const Answer<ApiVersionsRequest>& got) mutable {
                       if (!got) return done(Unexpected{got.error()});
                       bumps_epoch_ = std::ranges::any_of(got->finalized_features, [](auto& one) {
                           return one.name == "transaction.version" && one.max_version_level >= 2;
                       });
                       done(link_.check(got));
                   });
    };
    retries_.run<void>(attempt, [this](Result result) {
        result ? request_epoch() : finish_call(std::move(result));
    });
}

// The request names the current epoch. Without it, a paused producer that wakes up would get the
// newest epoch, and fence the producer that has replaced it.
void Transaction::request_epoch() {
    using protocol::InitProducerIdRequest;
    const auto attempt = [this](ClientDone<ProducerIdentity> done) {
        const std::int64_t timeout_ms =
            std::min<std::int64_t>(config_.transaction_timeout.milliseconds(), INT32_MAX);
        link_.send(
            InitProducerIdRequest{.transactional_id = config_.transactional_id,
                                  .transaction_timeout_ms = static_cast<std::int32_t>(timeout_ms),
                                  .producer_id = identity_.id,
                                  .producer_epoch = identity_.epoch},
            options(InitProducerIdRequest::advertised.last),
            [this, done = std::move(done)](const Answer<InitProducerIdRequest>& got) mutable {
                if (const Result ok = link_.check(got); !ok) return done(Unexpected{ok.error()});
                done(ProducerIdentity{got->producer_id, got->producer_epoch});
            });
    };
    retries_.run<ProducerIdentity>(attempt, [this](Expected<ProducerIdentity, ClientError> got) {
        if (got) return continue_as(*got);
        ClientError error = got.error();
        if (means_fenced(error)) {
            state_ = TransactionState::fenced;
            error = refused(WireError::producer_fenced,
                            fmt::format("{}: {}", link_.subject(), advice(state_)));
            failure_ = error;
        }
        finish_call(Unexpected{std::move(error)});
    });
}

// No transaction is open any more.
void Transaction::continue_as(const ProducerIdentity& identity) {
    has_stale_requests_ =
        identity == identity_ && !bumps_epoch_ && (has_gaps_ || has_stale_requests_);
    if (identity != identity_) batches_.restart(identity);
    identity_ = identity;
    state_ = TransactionState::ready;
    is_open_ = has_gaps_ = is_adding_ = false;
    failure_.reset();
    added_.clear();
    wanted_.clear();
    add_gate_.close();
    finish_call({});
}

// --- partitions ---------------------------------------------------------------------------------

bool Transaction::may_send(const TopicPartition& partition) {
    if (failure_.has_value()) return false;
    if (bumps_epoch_ || added_.contains(partition)) return true;
    wanted_.insert(partition);
    if (!std::exchange(is_adding_, true))
        cluster_.runtime().executor.post(add_gate_.wrap([this] { add_partitions(); }));
    return false;
}

// Is repeated until the records that wait for it have expired.
void Transaction::add_partitions() {
    using protocol::AddPartitionsToTxnRequest;
    if (failure_.has_value()) return;
    AddPartitionsToTxnRequest request{.v3_and_below_transactional_id = *config_.transactional_id,
                                      .v3_and_below_producer_id = identity_.id,
                                      .v3_and_below_producer_epoch = identity_.epoch};
    auto& topics = request.v3_and_below_topics;
    for (const auto& [topic, index] : wanted_) {
        if (topics.empty() || topics.back().name != topic) topics.push_back({.name = topic});
        topics.back().partitions.push_back(index);
    }
    link_.send(
        std::move(request),
        options(3),
        add_gate_.wrap([this, asked = wanted_](const Answer<AddPartitionsToTxnRequest>& got) {
            partitions_added(asked, got ? link_.check(first_error(*got)) : Unexpected{got.error()});
        }));
}

void Transaction::partitions_added(const PartitionSet& partitions, const Result& result) {
    if (result) {
        added_.insert(partitions.begin(), partitions.end());
        wanted_.clear();
        is_adding_ = false;
        return batches_.wake();
    }
    if (!is_retriable(result.error())) return fail(result.error());
    const bool is_ending = result.error().code == WireError::concurrent_transactions;
    const Duration backoff = is_ending ? marker_backoff : cluster_.config().retry_backoff;
    add_timer_ = cluster_.runtime().executor.at(cluster_.runtime().clock.now() + backoff,
                                                add_gate_.wrap([this] { add_partitions(); }));
}

// --- offsets ------------------------------------------------------------------------------------

void Transaction::send_offsets(const GroupCommit& commit, ClientDone<void> done) {
    using protocol::AddOffsetsToTxnRequest;
    if (!begin_call({TransactionState::ready}, done)) return;
    if (commit.offsets.empty())
        return cluster_.runtime().executor.post(gate_.wrap([this] { finish_call({}); }));
    is_open_ = true;
    if (bumps_epoch_) return commit_offsets(commit);
    const AddOffsetsToTxnRequest request{*config_.transactional_id,
                                         identity_.id,
                                         identity_.epoch,
                                         commit.group_id};
    const auto attempt = [this, request](ClientDone<void> reply) {
        link_.send(
            request,
            options(4),
            [this, reply = std::move(reply)](const Answer<AddOffsetsToTxnRequest>& got) mutable {
                reply(link_.check(got));
            });
    };
    retries_.run<void>(attempt, [this, commit](const Result& result) {
        result ? commit_offsets(commit) : finish_offsets(result);
    });
}

// Only an id keeps the offset of a deleted topic from counting for a new one with its name. Version
// 6 has ids (KIP-1319), but needs transaction.version 2. A request has either names or ids, so the
// offsets without an id go first, in one of their own.
void Transaction::commit_offsets(const GroupCommit& commit) {
    using protocol::TxnOffsetCommitRequest;
    if (!group_link_ || group_link_->key() != commit.group_id)
        group_link_ = std::make_unique<CoordinatorLink>(cluster_, commit.group_id);
    TxnOffsetCommitRequest request{.transactional_id = *config_.transactional_id,
                                   .group_id = commit.group_id,
                                   .producer_id = identity_.id,
                                   .producer_epoch = identity_.epoch,
                                   .generation_id_or_member_epoch = commit.committer.generation,
                                   .member_id = commit.committer.member_id,
                                   .group_instance_id = commit.committer.instance_id};
    const auto has_id = [this](const CommittedOffset& one) {
        return bumps_epoch_ && !one.topic_id.is_zero();
    };
    const bool uses_ids =
        std::ranges::all_of(commit.offsets, has_id, &CommittedOffsets::value_type::second);
    GroupCommit rest{commit.group_id, commit.committer, {}};
    for (const auto& [partition, committed] : commit.offsets) {
        if (has_id(committed) != uses_ids) {
            rest.offsets[partition] = committed;
            continue;
        }
        if (request.topics.empty() || request.topics.back().name != partition.topic ||
            (uses_ids && request.topics.back().topic_id != committed.topic_id))
            request.topics.push_back({.name = partition.topic, .topic_id = committed.topic_id});
        request.topics.back().partitions.push_back(
            {partition.partition, committed.offset, committed.leader_epoch, std::string()});
    }
    // Versions below 3 have no member id, so they would not fence a member that was removed.
    rpc::SendOptions sending = options(bumps_epoch_ ? 5 : 4);
    sending.version_min = protocol::Version(bumps_epoch_ ? 5 : 3);
    if (uses_ids) sending.version_max = protocol::Version(6);
    const auto attempt = [this, request, sending](ClientDone<void> done) {
        group_link_->send(
            request,
            sending,
            [this, done = std::move(done)](const Answer<TxnOffsetCommitRequest>& got) mutable {
                has_gaps_ = has_gaps_ || !got;
                done(got ? group_link_->check(first_error(*got)) : Unexpected{got.error()});
            });
    };
    // Posted, because the application's next call may replace the link that has called us.
    retries_.run<void>(attempt, [this, rest](const Result& result) {
        cluster_.runtime().executor.post(gate_.wrap([this, rest, result] {
            if (result && !rest.offsets.empty()) return commit_offsets(rest);
            finish_offsets(result);
        }));
    });
}

void Transaction::finish_offsets(const Result& result) {
    if (!result) fail(result.error());
    finish_call(result);
}

// --- commit and abort ---------------------------------------------------------------------------

void Transaction::end(Decision decision, ClientDone<ProducerIdentity> done) {
    using protocol::EndTxnRequest;
    const EndTxnRequest request{*config_.transactional_id,
                                identity_.id,
                                identity_.epoch,
                                decision == Decision::commit};
    const auto attempt = [this, request](ClientDone<ProducerIdentity> reply) {
        rpc::SendOptions sending = options(bumps_epoch_ ? 5 : 4);
        if (bumps_epoch_) sending.version_min = sending.version_max;
        auto answered =
            [this, request, reply = std::move(reply)](const Answer<EndTxnRequest>& got) mutable {
                const Result ok = link_.check(got);
                has_gaps_ = has_gaps_ || !got;
                if (ok && !bumps_epoch_) return reply(identity_);
                if (ok) return reply(ProducerIdentity{got->producer_id, got->producer_epoch});
                // The request may count even after an error: a coordinator that resigns may already
                // have written its record.
                const bool may_count = !got || is_retriable(ok.error());
                if (request.committed && may_count) state_ = TransactionState::in_doubt;
                reply(Unexpected{ok.error()});
            };
        link_.send(request, sending, std::move(answered));
    };
    retries_.run<ProducerIdentity>(attempt, std::move(done));
}

void Transaction::commit(ClientDone<void> done) {
    if (!begin_call({TransactionState::ready, TransactionState::in_doubt}, done)) return;
    batches_.flush([this] { send_commit(); });
}

void Transaction::send_commit() {
    if (failure_.has_value()) return finish_call(Unexpected{*failure_});
    if (!is_open_) return finish_call({});
    end(Decision::commit, [this](Expected<ProducerIdentity, ClientError> next) {
        if (next && !needs_epoch()) return continue_as(*next);
        if (next) return renew_after_commit();
        ClientError error = next.error();
        if (state_ == TransactionState::in_doubt) {
            error.detail += "; the transaction may be committed";
        } else {
            fail(error);
        }
        finish_call(Unexpected{std::move(error)});
    });
}

// An EndTxn or an offset that arrives late would be taken for one of the next transaction. The
// commit has succeeded even if this fails; then abort() tries again.
void Transaction::renew_after_commit() {
    is_open_ = false;
    state_ = TransactionState::must_abort;
    call_ = [done = std::exchange(call_, {})](const Result&) mutable { done({}); };
    request_epoch();
}

void Transaction::abort(ClientDone<void> done) {
    if (!begin_call({TransactionState::ready, TransactionState::must_abort}, done)) return;
    state_ = TransactionState::must_abort;
    if (!failure_.has_value())
        failure_ = ClientError{.cause = Cause::closed, .detail = "the transaction was aborted"};
    batches_.flush([this] { send_abort(); });
}

// A new epoch restarts the sequences, and makes brokers reject requests that are still on their
// way. Requesting it also shows whether we were fenced by another producer, or by a timeout.
void Transaction::send_abort() {
    if (!is_open_) return has_gaps_ ? request_epoch() : continue_as(identity_);
    end(Decision::abort, [this](Expected<ProducerIdentity, ClientError> next) {
        if (next && !needs_epoch()) return continue_as(*next);
        if (!next && is_retriable(next.error())) return finish_call(Unexpected{next.error()});
        request_epoch();
    });
}

}  // namespace glasslog::client
