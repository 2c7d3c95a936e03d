#include "cli/client/consume/reading.hpp"

#include "cli/admin/group/report.hpp"
#include "core/base/text/parse.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/group/assignors.hpp"
#include "core/client/group/group_consumer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::cli {
namespace {

constexpr Duration poll_wait = Duration::milliseconds(200);
constexpr Duration notice_delay = Duration::seconds(1);  // shorter waits are not reported

Expected<client::StartAt, InputError> start_of(const ReadFlags& flags) {
    if (flags.from_time_ms.has_value())
        return client::StartAt(WallTime::from_milliseconds(*flags.from_time_ms));
    if (flags.is_from_beginning || flags.offset == "earliest")
        return client::StartAt(client::Earliest{});
    if (flags.offset.empty() || flags.offset == "latest") return client::StartAt(client::Latest{});
    if (const auto number = parse_digits<std::int64_t>(flags.offset))
        return client::StartAt(Offset{*number});
    return Unexpected{InputError{"--offset",
                                 fmt::format("'{}' is not an offset", flags.offset),
                                 "a number from 0 on, earliest or latest",
                                 {}}};
}

Expected<void, InputError> check_member_flags(const ReadFlags& flags) {
    const MemberFlags& member = flags.member;
    const auto reject = [](const char* flag, const char* what, const char* hint) {
        return Unexpected{InputError{flag, what, {}, hint}};
    };
    if (!member.group.has_value()) {
        if (member == MemberFlags{}) return {};
        return reject("--group", "missing, but another option needs it", "add --group NAME");
    }
    if (member.group->empty()) return reject("--group", "empty", "give the group a name");
    if (!flags.partitions.empty() || !flags.offset.empty() || flags.from_time_ms.has_value()) {
        return reject("--group",
                      "cannot be used with --partition, --offset or --from-time",
                      "move the offsets of a group with: glasslog group reset");
    }
    if (member.is_regex && flags.stops_at_end)
        return reject("--regex", "a pattern has no last record", "use --max-messages or --timeout");
    if (member.protocol == "consumer" && member.session_timeout_ms.has_value()) {
        return reject("--session-timeout",
                      "the coordinator sets it in the consumer protocol",
                      "use: glasslog config set --group NAME consumer.session.timeout.ms=MS");
    }
    return {};
}

client::Isolation isolation_of(const ReadFlags& flags) {
    return flags.isolation == "read_committed" ? client::Isolation::read_committed
                                               : client::Isolation::read_uncommitted;
}

class Consumption {
public:
    using Records = std::vector<client::ConsumedRecord>;

    Consumption(Session& session,
                std::string command,
                const ReadFlags& flags,
                const RecordSink& sink)
        : session_(session), command_(std::move(command)), flags_(flags), sink_(sink) {}

    ExitCode run_alone(const client::StartAt& start) {
        const auto partitions = prepare();
        if (!partitions) return fail(command_, partitions.error(), flags_.client);
        client::ConsumerConfig config{.isolation = isolation_of(flags_),
                                      .detects_truncation = true};
        if (std::holds_alternative<Offset>(start)) config.out_of_range = client::OutOfRange::fail;
        alone_.emplace(session_.runtime(), session_.config(), config);
        for (const client::TopicPartition& partition : *partitions) {
            if (const auto inside = check_start(partition, start); !inside)
                return fail(command_, inside.error(), flags_.client);
            if (!unavailable_.contains(partition)) alone_->add({partition, start});
        }
        started_at_ = refreshed_at_ = now();
        partition_count_ = partitions->size();
        return loop();
    }

    ExitCode run_in_group(const client::GroupConfig& config) {
        if (const auto ready = prepare(); !ready)
            return fail(command_, ready.error(), flags_.client);
        member_.emplace(
            session_.runtime(),
            session_.config(),
            config,
            client::RebalanceListener{listen("assigned"), listen("revoked"), listen("lost")});
        member_->subscribe(flags_.member.is_regex ? client::Subscription{.pattern = flags_.topic}
                                                  : client::Subscription{.topics = {flags_.topic}});
        const ExitCode code = loop();
        const bool is_keeping = config.instance_id && !member_->assignment().empty();
        const auto closed =
            session_.wait<void>([&](auto done) { member_->close(std::move(done)); });
        if (is_keeping) explain_static_member();
        if (closed) return code;
        print_notice("glasslog {}: the last commit failed; the group may read records again\n",
                     command_);
        return fail(command_, closed.error(), flags_.client);
    }

private:
    Instant now() const { return session_.runtime().clock.now(); }

    const client::Consumer& consumer() const { return member_ ? member_->consumer() : *alone_; }

    // Returns the partitions of the topic. For a pattern, only checks that the cluster responds.
    Expected<std::vector<client::TopicPartition>, client::ClientError> prepare() {
        if (flags_.member.is_regex) {
            client::Cluster cluster(session_.runtime(), session_.config());
            TRY(session_.wait<void>([&](auto done) { cluster.refresh(std::move(done)); }));
            return std::vector<client::TopicPartition>{};
        }
        if (flags_.creates_topic) TRY(session_.request_topic(flags_.topic));
        auto partitions = TRY(find_partitions());
        if (flags_.stops_at_end) TRY(find_ends(partitions));
        partitions_ = partitions;
        return partitions;
    }

    Expected<std::vector<client::TopicPartition>, client::ClientError> find_partitions() {
        client::Admin admin(session_.runtime(), session_.config());
        const auto topic = session_.wait<client::TopicView>(
            [&](auto done) { admin.describe_topic(flags_.topic, std::move(done)); });
        if (!topic) return Unexpected{topic.error()};
        std::vector<client::TopicPartition> partitions;
        for (const auto& [index, view] : topic->partitions) {
            if (flags_.partitions.empty()) partitions.push_back({flags_.topic, index});
        }
        for (const std::int32_t index : flags_.partitions) {
            if (!topic->partitions.contains(PartitionIndex{index})) {
                return Unexpected{
                    client::refused(protocol::WireError::unknown_topic_or_partition,
                                    fmt::format("{} has {}",
                                                flags_.topic,
                                                counted(topic->partitions.size(), "partition")))};
            }
            partitions.push_back({flags_.topic, PartitionIndex{index}});
        }
        return partitions;
    }

    // Fails only if no partition is available; the others are still read.
    Expected<void, client::ClientError> find_ends(
        const std::vector<client::TopicPartition>& partitions) {
        client::Admin admin(session_.runtime(), session_.config());
        const auto all = list_ends(admin, partitions);
        if (all || all.error().cause == client::Cause::closed) return all;
        std::map<NodeId, std::vector<client::TopicPartition>> by_leader;
        for (const client::TopicPartition& one : partitions)
            by_leader[admin.cluster().view().leader_of(one).value_or(no_node)].push_back(one);
        if (by_leader.size() == 1) return all;
        for (const auto& [leader, led] : by_leader) {
            if (leader == no_node || !list_ends(admin, led))
                unavailable_.insert(led.begin(), led.end());
        }
        if (ends_.empty()) return all;
        unavailable_error_ = all.error();
        return {};
    }

    Expected<void, client::ClientError> list_ends(
        client::Admin& admin, const std::vector<client::TopicPartition>& partitions) {
        const auto ends = session_.wait<std::vector<client::ListedOffset>>([&](auto done) {
            admin.list_offsets(partitions, client::latest_timestamp, std::move(done));
        });
        if (!ends) return Unexpected{ends.error()};
        auto readable = *ends;
        if (isolation_of(flags_) == client::Isolation::read_committed) {
            readable = TRY(session_.wait<std::vector<client::ListedOffset>>(
                [&](auto done) { admin.list_stable_offsets(partitions, std::move(done)); }));
        }
        lower_ends(high_watermarks_, *ends);
        lower_ends(ends_, readable);
        return {};
    }

    // With --exit-at-end no Fetch would be sent, so no broker would report this.
    Expected<void, client::ClientError> check_start(const client::TopicPartition& partition,
                                                    const client::StartAt& start) const {
        const Offset* const offset = std::get_if<Offset>(&start);
        const auto end = high_watermarks_.find(partition);
        if (offset == nullptr || end == high_watermarks_.end() || *offset <= end->second) return {};
        return Unexpected{client::ClientError{
            .cause = client::Cause::out_of_range,
            .code = protocol::WireError::offset_out_of_range,
            .detail = fmt::format("{} at offset {}; the partition ends at offset {}",
                                  partition.text(),
                                  *offset,
                                  end->second)}};
    }

    UniqueFunction<void(const client::PartitionSet&)> listen(const char* change) {
        return [this, change](const client::PartitionSet& partitions) {
            progress_at_ = now();
            started_at_ = std::min(started_at_, progress_at_);
            if (flags_.member.prints_rebalances)
                print_notice("{} {}\n", change, partition_set_text(partitions));
        };
    }

    // Without a group and without --partition, reads added partitions from their first record.
    void follow_added_partitions() {
        if (!alone_ || !flags_.partitions.empty() || flags_.stops_at_end) return;
        if (now() - refreshed_at_ >= session_.config().metadata_age_max) {
            refreshed_at_ = now();
            alone_->cluster().refresh({});
        }
        const client::TopicView* const topic = alone_->cluster().view().find_topic(flags_.topic);
        while (topic != nullptr && partition_count_ < topic->partitions.size()) {
            const PartitionIndex index{static_cast<std::int32_t>(partition_count_++)};
            alone_->add({{flags_.topic, index}, client::Earliest{}});
        }
    }

    bool is_at_end() const {
        if (!flags_.stops_at_end || (member_ && member_->assignment().empty())) return false;
        for (const auto& [partition, end] : ends_) {
            if (member_ && !member_->assignment().contains(partition)) continue;
            if (consumer().position(partition).value_or(no_offset) < end) return false;
        }
        return true;
    }

    std::size_t records_wanted() const {
        if (!flags_.messages_max.has_value()) return flags_.poll_records_max;
        return std::min<std::size_t>(flags_.poll_records_max, *flags_.messages_max - count_);
    }

    ExitCode loop() {
        session_.node().on_terminate([this] { is_interrupted_ = true; });
        progress_at_ = now();
        while (!is_interrupted_ && records_wanted() > 0 && !is_at_end()) {
            const auto records = session_.wait<Records>([this](auto done) {
                if (member_) return member_->poll(records_wanted(), poll_wait, std::move(done));
                alone_->poll(records_wanted(), poll_wait, std::move(done));
            });
            if (!records) return fail(command_, records.error(), flags_.client);
            report_resets();
            if (!deliver(*records)) return ExitCode::failed;
            if (truncation_notice_.check(command_, consumer()) && flags_.stops_at_end)
                ignore(find_ends(partitions_), "the ends stay as they are");
            follow_added_partitions();
            if (alone_) throttle_notice_.check(command_, alone_->cluster());
            const std::int64_t idle_ms = (now() - progress_at_).milliseconds();
            if (idle_ms >= flags_.timeout_ms.value_or(INT64_MAX)) return give_up();
            report_outage(notice_delay);
            if (idle_ms >= notice_delay.milliseconds()) {
                explain_first_join();
                explain_start();
                explain_open_transactions();
                report_storage_error();
            }
            if (idle_ms >= 2 * flags_.client.timeout_ms) warn_if_not_joined();
        }
        if (is_interrupted_) return ExitCode::interrupted;
        return records_wanted() > 0 ? report_unread() : ExitCode::done;
    }

    // Fails if --exit-at-end has not reached the end of a partition.
    ExitCode report_unread() {
        client::PartitionSet unread = unavailable_;
        for (const auto& [partition, end] : ends_) {
            if (consumer().position(partition).value_or(no_offset) < end) unread.insert(partition);
        }
        std::erase_if(unread, [this](const client::TopicPartition& partition) {
            return member_ && !member_->assignment().contains(partition);
        });
        explain_start();
        explain_open_transactions();
        if (unread.empty()) return ExitCode::done;
        print_notice("glasslog {}: not read to the end: {}\n",
                     command_,
                     partition_set_text(unread));
        if (unavailable_.empty()) return ExitCode::failed;
        return fail(command_, *unavailable_error_, flags_.client);
    }

    bool is_hidden(const client::TopicPartition& partition) const {
        const std::optional<Offset> position = consumer().position(partition);
        const auto end = ends_.find(partition);
        if (!position) return false;
        if (end != ends_.end())
            return *position >= end->second && *position < high_watermarks_.at(partition);
        return position >= consumer().last_stable_offset(partition) &&
               position < consumer().high_watermark(partition);
    }

    void explain_open_transactions() {
        if (isolation_of(flags_) != client::Isolation::read_committed) return;
        client::PartitionSet hidden(partitions_.begin(), partitions_.end());
        if (member_) hidden = member_->assignment();
        std::erase_if(hidden, [this](const auto& partition) { return !is_hidden(partition); });
        if (hidden.empty() || std::exchange(has_explained_transaction_, true)) return;
        print_notice(
            "glasslog {}: an open transaction hides the last records of {}\n"
            "  see: glasslog txn describe --topic {}\n",
            command_,
            partition_set_text(hidden),
            hidden.begin()->topic);
    }

    bool deliver(const Records& records) {
        if (records.empty()) return true;
        if (sink_(records, now() - started_at_)) {
            count_ += records.size();
            progress_at_ = now();
            return true;
        }
        // Rewinds each partition to its first record, so that the last commit leaves them out.
        for (auto record = records.rbegin(); member_ && record != records.rend(); ++record)
            member_->seek(record->partition, record->offset);
        return false;
    }

    bool is_outside_group() const { return member_ && member_->generation() < 0; }

    // Reports an outage once it has lasted for `delay`, and its end.
    void report_outage(Duration delay) {
        const std::optional<std::string> outage = consumer().outage();
        if (!outage) {
            outage_since_ = Instant::never();
            if (std::exchange(has_reported_outage_, false))
                print_notice("glasslog {}: reading continues\n", command_);
            return;
        }
        outage_since_ = std::min(outage_since_, now());
        if (now() - outage_since_ < delay || std::exchange(has_reported_outage_, true)) return;
        print_notice(
            "glasslog {}: {}\n  restart the nodes that are down; if none is, see: glasslog "
            "status\n",
            command_,
            *outage);
    }

    void report_storage_error() {
        const std::optional<client::ClientError> error = consumer().storage_error();
        if (!error || std::exchange(has_reported_storage_, true)) return;
        print_notice(
            "glasslog {}: {}\n  its leader could not read its disk, or the store of a "
            "tiered topic; the log of that broker has the cause\n",
            command_,
            error->text());
    }

    void report_resets() {
        const std::uint64_t count = consumer().counters().reset_count;
        if (std::exchange(reset_count_, count) >= count) return;
        const bool skips = member_ && !flags_.is_from_beginning;
        print_notice(
            "glasslog {}: the next offset of a partition is not in the log; records were "
            "deleted or lost\n  reading continues at its {}\n",
            command_,
            skips ? "end; with --from-beginning it would be its first record" : "first record");
    }

    void explain_first_join() {
        const bool is_first = is_outside_group() && started_at_ == Instant::never();
        if (!is_first || flags_.member.protocol == "consumer") return;
        if (std::exchange(has_explained_join_, true)) return;
        print_notice(
            "glasslog {}: joining group {}; an empty group first waits for more members "
            "(group.initial.rebalance.delay.ms, 3 s by default)\n",
            command_,
            *flags_.member.group);
    }

    void explain_start() {
        const bool has_start =
            member_ || flags_.is_from_beginning || flags_.from_time_ms || !flags_.offset.empty();
        if (has_start || count_ > 0 || std::exchange(has_explained_start_, true)) return;
        print_notice(
            "glasslog {}: only new records are read; for the existing ones, add "
            "--from-beginning\n",
            command_);
    }

    void explain_static_member() const {
        print_notice(
            "glasslog {}: static member {} keeps its partitions until its session expires; "
            "no other member reads them before that\n",
            command_,
            *flags_.member.instance_id);
    }

    void warn_if_not_joined() {
        if (!is_outside_group() || std::exchange(has_warned_, true)) return;
        const std::optional<client::ClientError>& error = member_->last_failure();
        print_notice(
            "glasslog {0}: has not joined group {1} yet{2}\n"
            "  a rebalance waits for all members, also for crashed ones until their sessions "
            "expire; see: glasslog group describe {1}{3}\n",
            command_,
            *flags_.member.group,
            error ? "; last error: " + error->text() : "",
            error && error->code == protocol::WireError::coordinator_not_available
                ? "\n  if the group stays without a coordinator, see: glasslog status"
                : "");
    }

    ExitCode give_up() {
        report_outage(Duration());
        report_storage_error();
        explain_open_transactions();
        warn_if_not_joined();
        if (is_outside_group()) return ExitCode::failed;
        if (!flags_.messages_max.has_value() && flags_.stops_at_end) return report_unread();
        if (!flags_.messages_max.has_value() || flags_.accepts_fewer) {
            const bool may_miss_records = consumer().outage() || consumer().storage_error();
            return may_miss_records ? ExitCode::failed : ExitCode::done;
        }
        print_notice("glasslog {}: received {} of {} records, then none for {} ms (--timeout)\n",
                     command_,
                     count_,
                     *flags_.messages_max,
                     *flags_.timeout_ms);
        return ExitCode::failed;
    }

    Session& session_;
    std::string command_;
    const ReadFlags& flags_;
    const RecordSink& sink_;
    std::optional<client::Consumer> alone_;  // one of these two
    std::optional<client::GroupConsumer> member_;
    std::vector<client::TopicPartition> partitions_;  // those at the start
    client::GroupOffsets ends_;  // with read_committed, the last stable offsets
    client::GroupOffsets high_watermarks_;
    client::PartitionSet unavailable_;  // their ends could not be listed
    std::optional<client::ClientError> unavailable_error_;
    ThrottleNotice throttle_notice_;
    TruncationNotice truncation_notice_;
    Instant started_at_ = Instant::never();
    Instant progress_at_;  // when the last record or rebalance arrived
    Instant outage_since_ = Instant::never();
    Instant refreshed_at_;
    // How many partitions alone_ has started with or added.
    std::size_t partition_count_ = 0;
    std::uint64_t count_ = 0;
    std::uint64_t reset_count_ = 0;  // resets that were already reported
    bool has_reported_outage_ = false;
    bool has_reported_storage_ = false;
    bool has_explained_join_ = false;
    bool has_explained_start_ = false;
    bool has_explained_transaction_ = false;
    bool has_warned_ = false;
    bool is_interrupted_ = false;
};

}  // namespace

void lower_ends(client::GroupOffsets& ends, const std::vector<client::ListedOffset>& listed) {
    for (const client::ListedOffset& one : listed) {
        Offset& end = ends.try_emplace(one.partition, one.offset).first->second;
        end = std::min(end, one.offset);
    }
}

bool TruncationNotice::check(std::string_view command, const client::Consumer& consumer) {
    const auto& truncations = consumer.counters().last_truncations;
    if (printed_ == truncations) return false;
    for (const auto& [partition, lost] : truncations) {
        if (printed_[partition] == lost) continue;
        print_notice(
            "glasslog {}: {} was truncated, and has lost the records at offsets {} to {}\n"
            "  reading continues at offset {}\n",
            command,
            partition.text(),
            lost.first,
            lost.end - 1,
            lost.first);
    }
    printed_ = truncations;
    return true;
}

void add_member_flags(CLI::App& command, MemberFlags& flags) {
    command.add_option("--group,-g NAME",
                       flags.group,
                       "Share the partitions with the other members of this consumer group, and "
                       "continue at its committed offsets");
    add_protocol_flags(command, flags);
    command.add_flag("--regex",
                     flags.is_regex,
                     "With --group: read all topics whose whole name matches the given expression");
    command.add_flag("--no-commit", flags.skips_commits, "Do not commit offsets for the group");
    command.add_flag("--print-rebalances",
                     flags.prints_rebalances,
                     "Print assigned, revoked and lost partitions to standard error");
}

void add_protocol_flags(CLI::App& command, MemberFlags& flags) {
    command
        .add_option("--group-protocol NAME",
                    flags.protocol,
                    "classic (default) or consumer (KIP-848)")
        ->check(CLI::IsMember({"classic", "consumer"}));
    command.add_option(
        "--assignor NAME",
        flags.assignor,
        "Classic protocol: range (default), roundrobin, sticky or cooperative-sticky. "
        "Consumer protocol: uniform or range");
    command.add_option(
        "--instance-id NAME",
        flags.instance_id,
        "Be a static member, which can restart without a rebalance: after its exit it "
        "keeps its partitions for the session timeout");
    command
        .add_option("--session-timeout MS",
                    flags.session_timeout_ms,
                    fmt::format("Time without heartbeats after which a classic group removes the "
                                "member (default: {})",
                                client::GroupConfig().session_timeout.milliseconds()))
        ->check(CLI::Range(100, 3'600'000));
}

Expected<client::GroupConfig, InputError> member_config(const ReadFlags& flags) {
    TRY(check_member_flags(flags));
    const MemberFlags& member = flags.member;
    client::GroupConfig config{.group_id = member.group.value_or(""),
                               .instance_id = member.instance_id};
    if (!flags.is_from_beginning) config.fetching.out_of_range = client::OutOfRange::latest;
    config.fetching.isolation = isolation_of(flags);
    config.fetching.detects_truncation = true;
    if (member.skips_commits) config.auto_commit_interval.reset();
    if (member.session_timeout_ms.has_value()) {
        config.session_timeout = Duration::milliseconds(*member.session_timeout_ms);
        config.heartbeat_interval = std::min(config.heartbeat_interval, config.session_timeout / 4);
    }
    if (member.protocol == "consumer") {
        config.protocol = client::GroupProtocol::consumer;
        config.server_assignor = member.assignor;
    } else if (const auto assignor = client::assignor_named(member.assignor.value_or("range"))) {
        config.assignors.front() = *assignor;
    } else {
        return Unexpected{InputError{
            "--assignor",
            fmt::format("'{}' is not an assignor of the classic protocol", *member.assignor),
            "range, roundrobin, sticky or cooperative-sticky",
            "uniform needs --group-protocol consumer"}};
    }
    return config;
}

ExitCode read_records(const std::string& command, const ReadFlags& flags, const RecordSink& sink) {
    auto cluster = cluster_config(flags.client);
    if (!cluster) return complain(command, cluster.error());
    const auto start = start_of(flags);
    if (!start) return complain(command, start.error());
    const auto group = member_config(flags);
    if (!group) return complain(command, group.error());
    cluster->client_id = flags.client.client_id.value_or("console-consumer");
    // Only the consumer protocol finds new topics and partitions without the metadata.
    cluster->metadata_age_max = Duration::seconds(10);
    Session session(*cluster);
    Consumption consumption(session, command, flags, sink);
    return flags.member.group ? consumption.run_in_group(*group) : consumption.run_alone(*start);
}

}  // namespace glasslog::cli
