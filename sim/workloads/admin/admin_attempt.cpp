#include "sim/workloads/admin/admin_attempt.hpp"

#include "core/client/admin/access.hpp"
#include "core/client/admin/quotas.hpp"
#include "core/client/operations/rebalance.hpp"
#include "core/client/operations/rolling_restart.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/access/scram.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/cluster/update_features.hpp"
#include "core/protocol/messages/groups/leave_group.hpp"
#include "core/protocol/messages/partitions/alter_replica_log_dirs.hpp"
#include "core/protocol/messages/tokens/create_delegation_token.hpp"
#include "core/protocol/messages/tokens/expire_delegation_token.hpp"
#include "core/protocol/messages/tokens/renew_delegation_token.hpp"
#include "core/protocol/software.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"
#include "sim/workloads/changes/change_queue.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace glasslog::sim {
namespace {

namespace operations = client::operations;

constexpr Duration attempt_timeout = Duration::seconds(2);
constexpr Duration operation_interval = Duration::milliseconds(100);

// An interrupted rebalance leaves its throttle behind, so this is above any simulated load.
constexpr std::int64_t rebalance_throttle = 50'000'000;

// The clients repeat a call only if their pause ends before their timeout.
client::ClusterConfig single_try_config(const runtime::Endpoint& broker) {
    return {.bootstrap = {broker},
            .request_timeout = attempt_timeout,
            .retry_backoff = attempt_timeout};
}

AdminAttempt::Result result_of_code(protocol::WireError code, const std::string& detail = {}) {
    if (code == protocol::WireError::none) return {};
    return Unexpected{client::refused(code, detail)};
}

// After any other error, the request may still take effect. A change of a share group has several
// steps, and can fail after the first.
bool has_had_no_effect(const client::ClientError& error) {
    return error.cause == client::Cause::refused && !client::is_retriable(error) &&
           error.code != protocol::WireError::group_deletion_failed &&
           error.code != protocol::WireError::fenced_state_epoch;
}

// Returns the bits of the float64 that equals a number from 1 to 2^53.
protocol::Float64 float64_of(std::int64_t number) {
    constexpr int mantissa_bits = 52;
    const auto value = static_cast<std::uint64_t>(number);
    const int exponent = static_cast<int>(std::bit_width(value)) - 1;
    const std::uint64_t mantissa = (value - (std::uint64_t{1} << exponent))
                                   << (mantissa_bits - exponent);
    return protocol::Float64(static_cast<std::uint64_t>(1023 + exponent) << mantissa_bits |
                             mantissa);
}

client::QuotaEntity quota_entity_of(const Scenario& setup, const std::string& owner) {
    if (find_load(setup, owner) != nullptr) return {{"client-id", owner}};
    if (owner == all_clients_word) return {{"client-id", std::nullopt}};
    if (owner == all_users_word) return {{"user", std::nullopt}};
    if (owner == all_addresses_word) return {{"ip", std::nullopt}};
    return {{"user", owner}};
}

}  // namespace

template <typename Next>
auto AdminAttempt::then(Next next) {
    return [this, next = std::move(next)](const auto& result) {
        if (!result) return done_(Unexpected{result.error()});
        if constexpr (requires { next(); }) {
            next();
        } else {
            next(*result);
        }
    };
}

template <typename Request, typename Next>
void AdminAttempt::ask(const Request& request, Next next) {
    using Response = typename Request::Response;
    const auto read = [](const Response& response) -> Expected<Response, client::ClientError> {
        if constexpr (requires { response.error_message; })
            TRY(result_of_code(response.error_code, response.error_message.value_or("")));
        TRY(result_of_code(response.error_code));
        return response;
    };
    retries_.ask<Response, Response>(request, read, then(std::move(next)));
}

AdminAttempt::AdminAttempt(const runtime::Runtime& runtime,
                           const runtime::Endpoint& broker,
                           AdminOrder order,
                           AdminContext& context,
                           client::ClientDone<void> done)
    : runtime_(runtime),
      step_(std::move(order.step)),
      node_(order.node),
      context_(context),
      done_(std::move(done)),
      admin_(runtime, single_try_config(broker)),
      retries_(admin_.cluster()) {
    admin_.cluster().refresh_all(then([this] { send(); }));
}

void AdminAttempt::send() {
    if (const auto conflict = setup_conflict(context_.setup, step_))
        return done_(Unexpected{client::ClientError{client::Cause::closed, {}, conflict->text()}});
    if (!step_.topic.empty() && partitions().empty())
        return done_(result_of_code(protocol::WireError::unknown_topic_or_partition, step_.topic));
    const bool adds_user = step_.kind->operation == AdminOperation::add_user;
    switch (step_.kind->operation) {
        case AdminOperation::delete_records:
            return delete_records();
        case AdminOperation::delete_group:
            return group().delete_group(end_offset_change({step_.subject}));
        case AdminOperation::delete_offsets:
            return delete_offsets();
        case AdminOperation::reset_offsets:
            return find_offsets();
        case AdminOperation::remove_member:
            return remove_member();
        case AdminOperation::set_group:
            return set_group();
        case AdminOperation::fence:
            return fence();
        case AdminOperation::abort_hanging:
            return find_open_transactions();
        case AdminOperation::quota:
            return set_quota();
        case AdminOperation::throttle:
            return throttle();
        case AdminOperation::move_replica:
            return move_replica();
        case AdminOperation::cancel_reassignment:
            replicas_.emplace(runtime_, admin_.cluster().config());
            return replicas_->reassign({{partition(), std::nullopt}}, end_by_partition());
        case AdminOperation::elect_preferred:
            return elect(protocol::ElectionType::preferred);
        case AdminOperation::elect_unclean:
            return elect(protocol::ElectionType::unclean);
        case AdminOperation::add_voter:
        case AdminOperation::remove_voter:
            return change_voter();
        case AdminOperation::feature:
            return read_feature();
        case AdminOperation::add_user:
        case AdminOperation::remove_user:
            return client::alter_user(retries_,
                                      {"SCRAM-SHA-256",
                                       step_.subject,
                                       Secret(adds_user ? step_.subject + "-secret" : "")},
                                      metadata::scram_iterations_min,
                                      runtime_.random,
                                      end());
        case AdminOperation::issue_token:
            return issue_token();
        case AdminOperation::rebalance:
            return operate(std::make_unique<operations::Rebalance>(
                operations::RebalanceWish{.throttle = rebalance_throttle}));
        case AdminOperation::drain:
            return operate(std::make_unique<operations::Rebalance>(
                operations::RebalanceWish{{node_}, false, rebalance_throttle}));
        case AdminOperation::uncordon:
            return operate(std::make_unique<operations::Uncordon>(std::set{node_}));
        case AdminOperation::rolling_restart:
            return operate(std::make_unique<operations::RollingRestart>());
    }
}

// --- what the requests share --------------------------------------------------------------------

client::TopicPartition AdminAttempt::partition() const {
    return {step_.topic, PartitionIndex(*step_.partition)};
}

std::vector<client::TopicPartition> AdminAttempt::partitions() {
    std::vector<client::TopicPartition> all;
    for (const auto& [name, topic] : view().topics()) {
        if (!step_.topic.empty() && name != step_.topic) continue;
        for (const auto& entry : topic.partitions)
            all.push_back({name, entry.first});
    }
    return all;
}

client::GroupAdmin& AdminAttempt::group() {
    return group_ ? *group_ : group_.emplace(admin_.cluster(), step_.subject);
}

bool AdminAttempt::is_share_group() const {
    return std::ranges::any_of(context_.setup.loads, [this](const LoadSpec& load) {
        return std::holds_alternative<WorkerLoad>(load.work) &&
               group_of_load(load) == step_.subject;
    });
}

client::ClientDone<void> AdminAttempt::end() {
    return [this](const Result& result) { done_(result); };
}

client::ClientDone<client::PartitionResults> AdminAttempt::end_by_partition() {
    return then([this](const client::PartitionResults& results) {
        for (const auto& [name, result] : results) {
            const bool is_fine = result.error == protocol::WireError::none ||
                                 result.error == protocol::WireError::election_not_needed;
            if (!is_fine) return done_(result_of_code(result.error, name.text()));
        }
        done_(Result());
    });
}

client::ClientDone<void> AdminAttempt::end_offset_change(OffsetChange change) {
    const std::size_t index = context_.history.changing_offsets(std::move(change));
    return [this, index](const Result& result) {
        if (result) context_.history.confirm_offset_change(index);
        if (!result && has_had_no_effect(result.error()))
            context_.history.refuse_offset_change(index);
        done_(result);
    };
}

// --- partitions ---------------------------------------------------------------------------------

void AdminAttempt::delete_records() {
    if (!step_.number) return delete_records_before(no_offset);
    if (*step_.number >= 0) return delete_records_before(Offset(*step_.number));
    admin_.list_offsets({partition()}, client::latest_timestamp, then([this](const auto& ends) {
                            const Offset kept = ends.front().offset + *step_.number;
                            this->delete_records_before(std::max(kept, Offset(0)));
                        }));
}

void AdminAttempt::delete_records_before(Offset before) {
    context_.history.deleting_records(partition(), before);
    const auto answered = [this, before](const Expected<Offset, client::ClientError>& start) {
        if (start) {
            context_.history.deleted_records(partition(), before, *start);
            return done_(Result());
        }
        if (has_had_no_effect(start.error())) context_.history.refuse_deletion(partition(), before);
        done_(Unexpected{start.error()});
    };
    admin_.delete_records(partition(), before, answered);
}

void AdminAttempt::move_replica() {
    using Response = protocol::AlterReplicaLogDirsResponse;
    if (view().find_broker(node_) == nullptr)
        return done_(result_of_code(protocol::WireError::replica_not_available, step_.subject));
    protocol::AlterReplicaLogDirsRequest request;
    request.dirs.push_back({step_.word, {{step_.topic, {partition().partition}}}});
    const auto read = [](const Response& response) {
        return result_of_code(response.results.at(0).partitions.at(0).error_code);
    };
    retries_.ask<Response, void>(node_, request, read, end());
}

// An unclean election always names its partitions, so that the history has all of them.
void AdminAttempt::elect(protocol::ElectionType type) {
    std::optional<std::vector<client::TopicPartition>> chosen;
    if (step_.partition) chosen = std::vector{partition()};
    if (type == protocol::ElectionType::unclean) {
        if (!chosen) chosen = partitions();
        for (const client::TopicPartition& one : *chosen)
            context_.history.electing_uncleanly(one);
    }
    replicas_.emplace(runtime_, admin_.cluster().config());
    auto answered = [this, type](const client::PartitionResults& results) {
        for (const auto& [name, result] : results) {
            if (type == protocol::ElectionType::unclean &&
                result.error == protocol::WireError::election_not_needed)
                context_.history.end_election_request(name);
        }
        end_by_partition()(results);
    };
    replicas_->elect_leaders(type, chosen, then(answered));
}

// The rate applies to all throttled topics together, so it stays when one is released. It is
// removed at the end of the run, because it also slows down topics whose own settings list
// replicas.
void AdminAttempt::throttle() {
    const auto mark_replicas = [this] {
        std::optional<std::string> replicas;
        if (step_.number) replicas = "*";
        admin_.alter_configs({.name = step_.topic},
                             {{settings::leader_replication_throttled_replicas.key, replicas},
                              {settings::follower_replication_throttled_replicas.key, replicas}},
                             end());
    };
    if (!step_.number && !context_.is_finished) return mark_replicas();
    std::optional<std::string> rate;
    if (step_.number) rate = std::to_string(*step_.number);
    admin_.alter_configs({.name = "", .type = protocol::ConfigResourceType::broker},
                         {{settings::leader_replication_throttled_rate.key, rate},
                          {settings::follower_replication_throttled_rate.key, rate},
                          {settings::replica_alter_log_dirs_io_max_bytes_per_second.key, rate}},
                         then(mark_replicas));
}

// --- groups -------------------------------------------------------------------------------------

void AdminAttempt::delete_offsets() {
    client::ClientDone<void> deleted = end_offset_change({step_.subject, step_.topic});
    if (is_share_group()) return group().delete_share_offsets({step_.topic}, std::move(deleted));
    const std::vector<client::TopicPartition> all = partitions();
    group().delete_offsets({all.begin(), all.end()}, std::move(deleted));
}

// A partition without a record of that age gets its end, as with kafka-consumer-groups.
void AdminAttempt::find_offsets() {
    using Listed = std::vector<client::ListedOffset>;
    const auto reset = [this](const Listed& listed) { reset_offsets(listed); };
    if (!step_.time) return admin_.list_offsets(partitions(), *step_.number, then(reset));
    const std::int64_t time = (runtime_.clock.wall() - *step_.time).milliseconds();
    const auto search = [this, time](const Listed& ends) {
        admin_.list_offsets(partitions(), time, then([this, ends](Listed found) {
                                for (std::size_t i = 0; i < found.size() && i < ends.size(); ++i) {
                                    if (found[i].offset == no_offset) found[i] = ends[i];
                                }
                                reset_offsets(found);
                            }));
    };
    admin_.list_offsets(partitions(), client::latest_timestamp, then(search));
}

void AdminAttempt::reset_offsets(const std::vector<client::ListedOffset>& listed) {
    OffsetChange change{step_.subject, step_.topic};
    client::CommittedOffsets offsets;
    for (const client::ListedOffset& one : listed) {
        if (one.offset == no_offset) continue;
        change.offsets[one.partition.partition] = one.offset;
        offsets[one.partition] = {one.offset};
    }
    if (offsets.empty()) return done_(result_of_code(protocol::WireError::offset_not_available));
    client::ClientDone<void> altered = end_offset_change(std::move(change));
    if (is_share_group()) return group().alter_share_offsets(offsets, std::move(altered));
    group().alter_offsets(offsets, std::move(altered));
}

// Source: KIP-345.
void AdminAttempt::remove_member() {
    protocol::LeaveGroupRequest request;
    request.group_id = group_of_load(*find_load(context_.setup, step_.subject));
    request.members.push_back({.group_instance_id = step_.subject});
    const auto read = [](const protocol::LeaveGroupResponse& response) -> Result {
        TRY(result_of_code(response.error_code));
        return result_of_code(response.members.at(0).error_code);
    };
    link_.emplace(admin_.cluster(), request.group_id).ask<void>(retries_, request, read, end());
}

void AdminAttempt::set_group() {
    const std::size_t equals = step_.word.find('=');
    admin_.alter_configs({.name = step_.subject, .type = protocol::ConfigResourceType::group},
                         {{step_.word.substr(0, equals), step_.word.substr(equals + 1)}},
                         end());
}

// --- transactions -------------------------------------------------------------------------------

void AdminAttempt::fence() {
    const LoadSpec& load = *find_load(context_.setup, step_.subject);
    coordinators_.emplace_back(admin_.cluster(), transactional_id_of(load))
        .fence(transactions_of(load)->timeout, end());
}

// A transaction hangs if it is open for longer than any timeout, and no coordinator knows of it.
// Source: KIP-664.
void AdminAttempt::find_open_transactions() {
    const std::optional<NodeId> leader = view().leader_of(partition());
    if (!leader) return done_(result_of_code(protocol::WireError::leader_not_available));
    node_ = *leader;
    Duration timeout;
    for (const LoadSpec& load : context_.setup.loads) {
        if (const TransactionOptions* const own = transactions_of(load))
            timeout = std::max(timeout, own->timeout);
    }
    const auto keep_old_ones = [this, timeout](Producers producers) {
        std::erase_if(producers, [&](const client::PartitionProducer& one) {
            return !one.open_from || runtime_.clock.wall() - one.last_write <= timeout;
        });
        ask_coordinators(std::move(producers), 0);
    };
    client::describe_producers(retries_, node_, {partition()}, then(keep_old_ones));
}

void AdminAttempt::ask_coordinators(Producers open, std::size_t load_index) {
    const std::vector<LoadSpec>& loads = context_.setup.loads;
    while (load_index < loads.size() && transactions_of(loads[load_index]) == nullptr)
        ++load_index;
    if (open.empty() || load_index >= loads.size()) return abort_if_still_open(open);
    auto described = [this, open, load_index](const auto& known) mutable {
        if (!known && known.error().code != protocol::WireError::transactional_id_not_found)
            return done_(Unexpected{known.error()});
        std::erase_if(open, [&](const client::PartitionProducer& one) {
            return known && known->summary.producer_id == one.producer_id &&
                   known->partitions.contains(one.partition);
        });
        this->ask_coordinators(std::move(open), load_index + 1);
    };
    coordinators_.emplace_back(admin_.cluster(), transactional_id_of(loads[load_index]))
        .describe(std::move(described));
}

// A coordinator also knows nothing of a transaction that has just ended.
void AdminAttempt::abort_if_still_open(const Producers& hanging) {
    if (hanging.empty()) return done_(Result());
    const auto abort_first = [this, hanging](const Producers& present) {
        for (const client::PartitionProducer& one : present) {
            const bool is_hanging = std::ranges::any_of(hanging, [&](const auto& earlier) {
                return earlier.producer_id == one.producer_id && earlier.open_from == one.open_from;
            });
            if (!is_hanging) continue;
            context_.history.aborting(one.partition, one.producer_id);
            const auto go_on = [this, hanging] { abort_if_still_open(hanging); };
            return client::abort_in_partition(retries_, node_, one, then(go_on));
        }
        done_(Result());
    };
    client::describe_producers(retries_, node_, {partition()}, then(abort_first));
}

// --- the cluster --------------------------------------------------------------------------------

void AdminAttempt::set_quota() {
    std::optional<protocol::Float64> value;
    if (step_.number) value = float64_of(*step_.number);
    const client::QuotaEntity entity = quota_entity_of(context_.setup, step_.subject);
    client::alter_quotas(retries_, entity, {{step_.word, value}}, end());
}

void AdminAttempt::change_voter() {
    client::ClusterConfig config = admin_.cluster().config();
    config.retry_backoff = client::ClusterConfig().retry_backoff;
    quorum_.emplace(runtime_, config, client::BootstrapKind::brokers);
    quorum_->describe(then([this](const client::QuorumView& quorum) {
        const client::QuorumReplica* const voter = quorum.find_voter(node_);
        const bool adds = step_.kind->operation == AdminOperation::add_voter;
        if (adds == (voter != nullptr)) return done_(Result());
        if (!adds) return quorum_->remove_voter(node_, voter->directory_id, end());
        const client::QuorumReplica* const observer = quorum.find_observer(node_);
        if (observer == nullptr)
            return done_(result_of_code(protocol::WireError::replica_not_available, step_.subject));
        const protocol::VoterEndpoint listener{"CONTROLLER", step_.subject, controller_port};
        quorum_->add_voter({node_, observer->directory_id, {listener}}, end());
    }));
}

void AdminAttempt::read_feature() {
    ask(protocol::ApiVersionsRequest{protocol::software_name, protocol::software_version},
        [this](const protocol::ApiVersionsResponse& response) {
            std::int16_t present = 0;
            for (const auto& feature : response.finalized_features) {
                if (feature.name == step_.subject) present = feature.max_version_level;
            }
            set_feature(present);
        });
}

void AdminAttempt::set_feature(std::int16_t present) {
    using protocol::FeatureUpgradeType;
    const auto level = static_cast<std::int16_t>(*step_.number);
    const bool lowers = level < present;
    if (lowers) {
        std::int16_t& highest = context_.highest_levels[step_.subject];
        highest = std::max(highest, present);
    }
    protocol::UpdateFeaturesRequest request;
    request.feature_updates.push_back({.feature = step_.subject,
                                       .max_version_level = level,
                                       .upgrade_type = lowers ? FeatureUpgradeType::safe_downgrade
                                                              : FeatureUpgradeType::upgrade});
    ask(request, [this, level] {
        const auto highest = context_.highest_levels.find(step_.subject);
        if (highest != context_.highest_levels.end())
            highest->second = std::max(highest->second, level);
        done_(Result());
    });
}

// Creates a delegation token, renews it, and then shortens its life. Source: KIP-48.
void AdminAttempt::issue_token() {
    ask(protocol::CreateDelegationTokenRequest{.max_lifetime_ms = -1},
        [this](const protocol::CreateDelegationTokenResponse& token) { renew_token(token.hmac); });
}

void AdminAttempt::renew_token(const Bytes& hmac) {
    ask(protocol::RenewDelegationTokenRequest{hmac, -1}, [this, hmac] {
        ask(protocol::ExpireDelegationTokenRequest{hmac, step_.time->milliseconds()},
            [this] { done_(Result()); });
    });
}

// --- long operations ----------------------------------------------------------------------------

void AdminAttempt::operate(std::unique_ptr<operations::Operation> operation) {
    is_operating_ = true;
    operations::RunnerOptions options{.interval = operation_interval,
                                      .patience = Duration::seconds(20)};
    options.restart = [this](const operations::actions::Restart& order,
                             client::ClientDone<void> done) {
        if (context_.machines->begin_restart(order.node))
            return await_stop(order.node, std::move(done));
        done(Unexpected{
            client::ClientError{client::Cause::closed, {}, order.host + " cannot be restarted"}});
    };
    operation_ = std::move(operation);
    runner_.emplace(runtime_, admin_.cluster().config(), *operation_, std::move(options));
    runner_->run([this](const Result& result) {
        is_operating_ = false;
        done_(result);
    });
    if (step_.time)
        interruption_ =
            runtime_.executor.at(runtime_.clock.now() + *step_.time, [this] { interrupt(); });
    if (context_.is_finished) interrupt();
}

void AdminAttempt::await_stop(NodeId node, client::ClientDone<void> done) {
    if (!context_.machines->is_stopping(node)) return done(Result());
    stop_check_ = runtime_.executor.at(
        runtime_.clock.now() + operation_interval,
        [this, node, done = std::move(done)]() mutable { await_stop(node, std::move(done)); });
}

void AdminAttempt::interrupt() {
    if (step_.kind->operation == AdminOperation::uncordon || !std::exchange(is_operating_, false))
        return;
    stop_check_.cancel();
    runner_.reset();
    done_(Unexpected{client::ClientError{client::Cause::closed, {}, "interrupted"}});
}

}  // namespace glasslog::sim
