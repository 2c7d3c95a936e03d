#include "tests/core/coordinator/group/machine/group_lab.hpp"

#include "core/coordinator/group/machine/subscriptions.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/codec/codec.hpp"

namespace glasslog::coordinator::test {

Options lab_options() {
    return {.classic = {.initial_rebalance_delay = Duration()}};
}

Partitions orders(const Indexes& indexes) {
    Partitions all;
    for (const std::int32_t index : indexes)
        all.insert({orders_id, PartitionIndex(index)});
    return all;
}

protocol::JoinGroupRequest join_request(const std::string& member,
                                        std::optional<std::string> instance) {
    Payload subscription(Bytes::from({0, 0}));
    subscription.append(
        protocol::encode(protocol::ConsumerProtocolSubscription{{"orders"}}, protocol::Version(0)));
    return {.session_timeout_ms = 10'000,
            .rebalance_timeout_ms = 60'000,
            .member_id = member,
            .group_instance_id = std::move(instance),
            .protocol_type = "consumer",
            .protocols = {{"range", subscription.flatten()}}};
}

Beat joining_beat(const std::string& member, std::optional<std::string> instance) {
    Beat beat = owning_beat(member, 0, {});
    beat.instance_id = std::move(instance);
    return beat;
}

Beat owning_beat(const std::string& member, std::int32_t epoch, const Partitions& owned) {
    Beat beat{.member_id = member,
              .member_epoch = epoch,
              .rebalance_timeout_ms = 60'000,
              .subscribed_topic_names = std::vector<std::string>{"orders"}};
    to_topic_list(owned, beat.topic_partitions.emplace());
    return beat;
}

protocol::OffsetCommitRequest commit_request(const std::string& member,
                                             std::int32_t generation,
                                             Offset offset) {
    return {.generation_id_or_member_epoch = generation,
            .member_id = member,
            .topics = {{.name = "orders", .partitions = {{PartitionIndex(0), offset}}}}};
}

GroupLab::GroupLab(Options options) : options_(options), coordinator_(options) {
    set_topic("orders", orders_id, 4);
}

Token GroupLab::send(Request::Body body, protocol::Version version) {
    const Token token(++last_token_);
    const State before = state();
    BatchProducer producer;
    if (const auto* commit = std::get_if<CommitInTransaction>(&body))
        producer = {commit->producer_id, commit->producer_epoch};
    take(coordinator_.handle(
             {"g",
              {.id = "app", .host = "/10.0.0.1", .version = version, .connected_at = connected_at_},
              std::move(body)},
             token,
             context()),
         before,
         producer);
    return token;
}

WireError GroupLab::error(Token token) const {
    const auto* failure = std::get_if<Failure>(&replies_.at(token));
    return failure == nullptr ? WireError::none : failure->error;
}

std::string GroupLab::new_member() {
    const auto response = result<protocol::JoinGroupResponse>(send(join_request("")));
    CHECK(response.error_code == WireError::member_id_required);
    return response.member_id;
}

void GroupLab::rebalance(const std::vector<std::string>& members) {
    std::vector<Token> joins;
    for (const std::string& member : members)
        joins.push_back(send(join_request(member)));
    for (const Token join : joins)
        send(sync_request(result<protocol::JoinGroupResponse>(join)));
}

protocol::SyncGroupRequest GroupLab::sync_request(const protocol::JoinGroupResponse& joined) const {
    protocol::SyncGroupRequest request{.generation_id = joined.generation_id,
                                       .member_id = joined.member_id};
    const std::size_t partition_count = image_.find_topic("orders")->partitions.size();
    for (std::size_t place = 0; place < joined.members.size(); ++place) {
        Indexes indexes;
        for (std::size_t index = place; index < partition_count; index += joined.members.size())
            indexes.push_back(static_cast<std::int32_t>(index));
        request.assignments.push_back(
            {joined.members[place].member_id, encode_assignment(orders(indexes), {}, image_)});
    }
    return request;
}

Partitions GroupLab::assignment(const protocol::SyncGroupResponse& synced) const {
    return existing_partitions(decode_assignment(synced.assignment)->assigned_partitions, image_);
}

Offset GroupLab::committed() {
    protocol::OffsetFetchRequest::Group request;
    request.topics.emplace().push_back({"orders", {}, {PartitionIndex(0)}});
    const auto fetched = result<protocol::OffsetFetchResponse::Group>(send(request));
    return fetched.topics.at(0).partitions.at(0).committed_offset;
}

protocol::OffsetFetchResponse::GroupPartition GroupLab::stable() {
    protocol::OffsetFetchRequest::Group request;
    request.topics.emplace().push_back({"orders", {}, {PartitionIndex(0)}});
    const Outcome outcome =
        coordinator_.handle({"g", {.requires_stable = true}, request}, Token(), context());
    const Response& response = outcome.replies.at(0).response;
    return std::get<protocol::OffsetFetchResponse::Group>(response).topics.at(0).partitions.at(0);
}

void GroupLab::end_transaction(ProducerId producer, log::EndMarker::Kind kind) {
    const std::vector<std::uint8_t> key{0, 0, 0, static_cast<std::uint8_t>(kind)};
    const Bytes batch = protocol::single_record_batch(
        {.is_transactional = true, .is_control = true, .producer_id = producer},
        {.key = ByteView(key)});
    if (!log_.add(*protocol::BatchView::read(batch.view()))) note("records-decode");
    const State before = state();
    take(coordinator_.complete({producer, ProducerEpoch(0), {kind}}, context()), before);
}

void GroupLab::run_for(Duration time) {
    const Instant end = now_ + time;
    while (coordinator_.wake_at() <= end) {
        now_ = std::max(now_, coordinator_.wake_at());
        const State before = state();
        take(coordinator_.on_timer(context()), before);
    }
    now_ = end;
}

void GroupLab::set_topic(const std::string& name, const Uuid& id, std::size_t partition_count) {
    const auto topic = std::make_shared<const metadata::Topic>(
        metadata::Topic{name, id, std::vector<metadata::PartitionState>(partition_count)});
    image_.topics = image_.topics.with(name, topic);
    image_.topics_by_id = image_.topics_by_id.with(id, topic);
    ++topics_version_;
}

void GroupLab::delete_topic(const std::string& name) {
    image_.topics_by_id = image_.topics_by_id.without(image_.find_topic(name)->id);
    image_.topics = image_.topics.without(name);
    ++topics_version_;
    coordinator_.on_topics_deleted(now_);
}

void GroupLab::configure_group(metadata::ConfigValues values) {
    image_.configs =
        image_.configs.with({metadata::ConfigResourceType::group, "g"},
                            std::make_shared<const metadata::ConfigValues>(std::move(values)));
}

void GroupLab::fail_over() {
    for (std::uint64_t token = 1; token <= last_token_; ++token)
        replies_.try_emplace(Token(token), Failure{WireError::not_coordinator});
    coordinator_ = Coordinator(options_);
    coordinator_.load_share_epoch(log_.share_epoch());
    for (auto& [id, stored] : LogReplay(log_).take_groups())
        take(coordinator_.load(id, std::move(stored), context()), {});
}

void GroupLab::fail_over_without(const std::function<bool(const Record&)>& is_lost) {
    std::erase_if(written_, is_lost);
    const std::int32_t share_epoch = std::exchange(log_, {}).share_epoch();
    for (const Record& record : written_) {
        const Bytes batch =
            *encode_batch("g", std::span(&record, 1), context().wall, {}, share_epoch);
        CHECK(log_.add(*protocol::BatchView::read(batch.view())).has_value());
    }
    fail_over();
}

Context GroupLab::context() const {
    const WallTime wall = WallTime::from_milliseconds(1'800'000'000'000) + (now_ - Instant());
    return {now_, wall, image_, topics_version_, Uuid{1, last_token_}};
}

void GroupLab::take(Outcome outcome, const State& before, const BatchProducer& producer) {
    note(check_step(before, state()));
    if (!outcome.records.empty() && refuses_) {
        for (Reply& reply : outcome.replies)
            reply.response = Failure{WireError::coordinator_not_available};
        deliver(coordinator_.roll_back(context()).replies);
    } else if (!outcome.records.empty()) {
        const Bytes batch = *encode_batch(outcome.group,
                                          outcome.records,
                                          context().wall,
                                          producer,
                                          state().share_epoch);
        if (!log_.add(*protocol::BatchView::read(batch.view()))) note("records-decode");
        for (Record& record : outcome.records)
            written_.push_back(std::move(record));
    }
    deliver(std::move(outcome.replies));
    note(check_invariants(state()));

    const Group nothing;
    const Group& now = state().groups.contains("g") ? group() : nothing;
    if (LogReplay(log_).take_groups()["g"] != now.stored) note("state-is-the-log");
    if (replies_.size() + now.classic.joining.size() + now.classic.syncing.size() != last_token_)
        note("no-request-lost");
    if (state().groups.empty() != (state().memory.total() == 0)) note("memory-released");
}

void GroupLab::deliver(std::vector<Reply> replies) {
    for (Reply& reply : replies) {
        if (!replies_.emplace(reply.token, std::move(reply.response)).second) note("one-reply");
    }
}

void GroupLab::note(std::optional<std::string_view> violated) {
    if (violated && violation_.empty()) violation_ = *violated;
}

}  // namespace glasslog::coordinator::test
