#include "sim/workloads/strays/decoys.hpp"

#include "core/base/check.hpp"
#include "core/base/encoding/crc32c.hpp"
#include "core/base/random.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/protocol/api_list.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/frame.hpp"
#include "core/protocol/message.hpp"
#include "sim/workloads/response_filter.hpp"

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace decoy_rows {
namespace {

constexpr const char* unknown = "no-such-name";
constexpr std::int32_t far = 1'000'000;  // beyond each epoch, generation and partition of a run
constexpr std::int64_t foreign_producer = std::int64_t{1} << 40;

// A row that leaves a request as it is, or changes only fields that its version lacks, gives no
// decoy.
struct Spoilers {
    const protocol::MessageFacts* facts = nullptr;
    std::vector<std::function<void(void*)>> rows;
};

using Table = std::map<protocol::ApiKey, Spoilers>;

template <typename Request>
void add(Table& table, std::initializer_list<void (*)(Request&)> rows) {
    Spoilers& own = table[Request::key];
    own.facts = &protocol::MessageCodec<Request>::facts();
    for (const auto row : rows)
        own.rows.emplace_back([row](void* request) { row(*static_cast<Request*>(request)); });
}

// --- batches ------------------------------------------------------------------------------------

using BatchBytes = std::vector<std::uint8_t>;

// These are the positions of fields in the header of a batch.
constexpr std::size_t length_at = 8;
constexpr std::size_t magic_at = 16;
constexpr std::size_t crc_at = 17;
constexpr std::size_t attributes_at = 22;  // their lower byte
constexpr std::size_t last_delta_at = 23;
constexpr std::size_t producer_at = 43;
constexpr std::size_t sequence_at = 53;
constexpr std::size_t count_at = 57;

void increment(BatchBytes& batch, std::size_t at) {
    store_be(&batch[at], load_be<std::int32_t>(&batch[at]) + 1);
}

void seal(BatchBytes& batch) {
    store_be(&batch[crc_at], crc32c(ByteView(batch).subspan(protocol::batch_crc_begin)));
}

void for_each_partition(protocol::ProduceRequest& request,
                        const std::function<void(protocol::ProduceRequest::Partition&)>& change) {
    for (auto& topic : request.topic_data)
        std::ranges::for_each(topic.partition_data, change);
}

void add_damage(Table& table, std::initializer_list<void (*)(BatchBytes&)> rows) {
    for (const auto row : rows) {
        const auto damage = [row](protocol::ProduceRequest::Partition& partition) {
            const Bytes sent = partition.records->flatten();
            BatchBytes batch(sent.view().begin(), sent.view().end());
            row(batch);
            partition.records = Payload(Bytes::from(std::move(batch)));
        };
        table[protocol::ProduceRequest::key].rows.emplace_back([damage](void* request) {
            for_each_partition(*static_cast<protocol::ProduceRequest*>(request), damage);
        });
    }
}

// clang-format off
void add_record_rows(Table& t) {
    add<protocol::ProduceRequest>(t, {
        [](auto& r) { r.acks = 2; },
        [](auto& r) { r.transactional_id.reset(); },
        [](auto& r) { for (auto& topic : r.topic_data) topic.name = offsets_topic; },
        [](auto& r) { for_each_partition(r, [](auto& one) { one.index = PartitionIndex(far); }); },
        [](auto& r) { for_each_partition(r, [](auto& one) { one.records.reset(); }); }});
    add_damage(t, {
        [](BatchBytes& b) { b.clear(); },
        [](BatchBytes& b) { b.pop_back(); },
        [](BatchBytes& b) { b.back() ^= 1; },
        [](BatchBytes& b) { b.resize(b.size() + protocol::batch_header_size); },
        [](BatchBytes& b) { const BatchBytes c = b; b.insert(b.end(), c.begin(), c.end()); },
        [](BatchBytes& b) { store_be(b.data(), std::int64_t{far}); },  // the base offset
        [](BatchBytes& b) { store_be(&b[length_at], std::int32_t{0}); },
        [](BatchBytes& b) { b[magic_at] = 1; },
        [](BatchBytes& b) { b[magic_at] = 3; },
        [](BatchBytes& b) { b[attributes_at] |= 0x20; seal(b); },  // a control batch
        [](BatchBytes& b) { b[attributes_at] |= 0x07; seal(b); },  // an unknown codec
        [](BatchBytes& b) { increment(b, last_delta_at); seal(b); },
        [](BatchBytes& b) { increment(b, last_delta_at); increment(b, count_at); seal(b); },
        [](BatchBytes& b) { store_be(&b[producer_at], foreign_producer);
                            store_be(&b[sequence_at], std::int32_t{-1}); seal(b); }});
    add<protocol::ListOffsetsRequest>(t, {
        [](auto& r) { r.isolation_level = protocol::IsolationLevel{2}; },
        [](auto& r) { r.topics = {r.topics.front(), r.topics.front()}; }});
}

// --- groups -------------------------------------------------------------------------------------

template <typename Request>
void add_generation_rows(Table& t) {
    add<Request>(t, {
        [](auto& r) { r.generation_id += far; },
        [](auto& r) { r.member_id = unknown; },
        [](auto& r) { r.group_instance_id = unknown; },
        [](auto& r) { r.group_id = unknown; },
        [](auto& r) { r.group_id.clear(); }});
}

// Without a generation, anybody may commit to an empty group.
template <typename Request>
void add_commit_rows(Table& t) {
    add<Request>(t, {
        [](auto& r) { r.generation_id_or_member_epoch += far; },
        [](auto& r) { if (r.generation_id_or_member_epoch >= 0) r.member_id = unknown; },
        [](auto& r) { if (r.generation_id_or_member_epoch >= 0) r.group_instance_id = unknown; }});
}

void add_classic_rows(Table& t) {
    add<protocol::FindCoordinatorRequest>(t, {[](auto& r) { r.key_type = 9; }});
    add<protocol::JoinGroupRequest>(t, {
        [](auto& r) { r.session_timeout_ms = -1; },
        [](auto& r) { r.session_timeout_ms = INT32_MAX; },
        [](auto& r) { r.protocols.clear(); },
        [](auto& r) { r.protocol_type.clear(); },
        [](auto& r) { r.group_id.clear(); }});
    add_generation_rows<protocol::HeartbeatRequest>(t);
    add_generation_rows<protocol::SyncGroupRequest>(t);
    add<protocol::SyncGroupRequest>(t, {
        [](auto& r) { r.protocol_type = unknown; },
        [](auto& r) { r.protocol_name = unknown; }});
    add<protocol::LeaveGroupRequest>(t, {
        [](auto& r) { r.member_id = unknown; r.members = {{unknown, {}, {}}}; },
        [](auto& r) { r.group_id.clear(); }});
    add_commit_rows<protocol::OffsetCommitRequest>(t);
    add_commit_rows<protocol::TxnOffsetCommitRequest>(t);
}

template <typename Request>
void add_beat_rows(Table& t) {
    add<Request>(t, {
        [](auto& r) { r.member_epoch += far; },
        [](auto& r) { r.member_epoch = -3; },
        [](auto& r) { if (r.member_epoch != 0) r.member_id = unknown; },
        [](auto& r) { if (r.member_epoch != 0) r.member_id = " "; },
        [](auto& r) { if (r.member_epoch != 0) r.group_id = unknown; },
        [](auto& r) { r.group_id.clear(); },
        [](auto& r) { r.rack_id = " "; }});
}

template <typename Request>
void add_instance_rows(Table& t) {
    add<Request>(t, {
        [](auto& r) { if (r.member_epoch != 0) r.instance_id = unknown; },
        [](auto& r) { r.instance_id = " "; },
        [](auto& r) { r.member_epoch = -2; r.instance_id.reset(); },
        [](auto& r) { r.member_epoch = 0; r.rebalance_timeout_ms = -1; }});
}

void add_consumer_rows(Table& t) {
    add_beat_rows<protocol::ConsumerGroupHeartbeatRequest>(t);
    add_instance_rows<protocol::ConsumerGroupHeartbeatRequest>(t);
    add<protocol::ConsumerGroupHeartbeatRequest>(t, {
        [](auto& r) { r.member_epoch = 0; r.topic_partitions.reset(); },
        [](auto& r) { r.member_epoch = 0; r.subscribed_topic_names.reset();
                      r.subscribed_topic_regex.reset(); },
        [](auto& r) { r.subscribed_topic_regex = "("; },
        [](auto& r) { r.server_assignor = unknown; }});
}

// A member that does not join must not send a topology at all.
auto& first_subtopology(protocol::StreamsGroupHeartbeatRequest& request) {
    if (!request.topology) request.topology = protocol::StreamsGroupHeartbeatRequest::Topology{};
    auto& all = request.topology->subtopologies;
    return all.empty() ? all.emplace_back() : all.front();
}

void add_streams_rows(Table& t) {
    add_beat_rows<protocol::StreamsGroupHeartbeatRequest>(t);
    add_instance_rows<protocol::StreamsGroupHeartbeatRequest>(t);
    add<protocol::StreamsGroupHeartbeatRequest>(t, {
        [](auto& r) { r.active_tasks.emplace(); r.standby_tasks.reset(); },
        [](auto& r) { r.member_epoch = 0; r.topology.reset(); },
        [](auto& r) { first_subtopology(r) = {}; },
        [](auto& r) { first_subtopology(r).source_topics = {unknown, unknown}; },
        [](auto& r) { first_subtopology(r).source_topics = {"/"}; },
        [](auto& r) { first_subtopology(r).source_topic_regex = {".*"}; },
        [](auto& r) { first_subtopology(r).copartition_groups = {{{99}, {}, {}}}; },
        [](auto& r) { first_subtopology(r).state_changelog_topics = {{unknown, 1, 1, {}}}; },
        [](auto& r) { first_subtopology(r).repartition_source_topics = {{unknown, 0, 1, {}}}; }});
}

template <typename Request>
void add_share_session_rows(Table& t) {
    add<Request>(t, {
        [](auto& r) { r.share_session_epoch += far; },
        [](auto& r) { if (r.share_session_epoch != 0) r.member_id = unknown; },
        [](auto& r) { r.group_id = ""; }});
}

void add_share_rows(Table& t) {
    add_beat_rows<protocol::ShareGroupHeartbeatRequest>(t);
    add<protocol::ShareGroupHeartbeatRequest>(t, {
        [](auto& r) { r.member_epoch = 0; r.subscribed_topic_names.reset(); }});
    add_share_session_rows<protocol::ShareFetchRequest>(t);
    add<protocol::ShareFetchRequest>(t, {[](auto& r) { r.share_acquire_mode = 2; }});
    add_share_session_rows<protocol::ShareAcknowledgeRequest>(t);
    add<protocol::ShareAcknowledgeRequest>(t, {[](auto& r) { r.share_session_epoch = 0; }});
}

// --- transactions -------------------------------------------------------------------------------

// The result is a future epoch, or a long outdated one for a producer near its last.
void move_far(ProducerEpoch& epoch) {
    epoch = ProducerEpoch(static_cast<std::int16_t>(epoch.value() ^ 0x4000));
}

template <typename Request>
void add_producer_rows(Table& t) {
    add<Request>(t, {
        [](auto& r) { move_far(r.producer_epoch); },
        [](auto& r) { r.producer_id = ProducerId(foreign_producer); },
        [](auto& r) { r.transactional_id = unknown; },
        [](auto& r) { r.transactional_id.clear(); }});
}

void add_transaction_rows(Table& t) {
    add<protocol::InitProducerIdRequest>(t, {
        [](auto& r) { r.producer_id = ProducerId(1); r.producer_epoch = no_producer_epoch; },
        [](auto& r) { r.transactional_id = ""; },
        [](auto& r) { if (r.transactional_id) r.transaction_timeout_ms = 0; },
        [](auto& r) { if (r.transactional_id) r.transaction_timeout_ms = INT32_MAX; }});
    add<protocol::AddPartitionsToTxnRequest>(t, {
        [](auto& r) { move_far(r.v3_and_below_producer_epoch); },
        [](auto& r) { r.v3_and_below_producer_id = ProducerId(foreign_producer); },
        [](auto& r) { r.v3_and_below_topics.push_back({unknown, {PartitionIndex(0)}}); },
        [](auto& r) { r.v3_and_below_topics.push_back(
                          {std::string(offsets_topic), {PartitionIndex(0)}}); }});
    add_producer_rows<protocol::AddOffsetsToTxnRequest>(t);
    add_producer_rows<protocol::EndTxnRequest>(t);
}

// clang-format on

// Returns nullptr for an API without decoys.
const Spoilers* find(protocol::ApiKey key) {
    static const Table all = [] {
        Table table;
        for (const auto add_rows : {add_record_rows,
                                    add_classic_rows,
                                    add_consumer_rows,
                                    add_streams_rows,
                                    add_share_rows,
                                    add_transaction_rows})
            add_rows(table);
        return table;
    }();
    const auto found = all.find(key);
    return found == all.end() ? nullptr : &found->second;
}

}  // namespace
}  // namespace decoy_rows

namespace {

class DecoyLayer final : public ResponseFilter {
public:
    DecoyLayer(ConnectionPtr inner, const runtime::Runtime& runtime, std::int64_t weight)
        : ResponseFilter(std::move(inner), runtime.executor),
          random_(runtime.random),
          weight_(weight) {}

    void write(Payload payload, runtime::MessageTag tag, WriteDone done) override {
        const protocol::ApiKey key{tag.api_key};
        const decoy_rows::Spoilers* const spoilers = decoy_rows::find(key);
        if (spoilers != nullptr && draw(weight_ + ++counts_[key]) < weight_)
            send_decoy(payload.flatten(), tag, *spoilers);
        LayeredConnection::write(std::move(payload), tag, std::move(done));
    }

private:
    std::int64_t draw(std::int64_t limit) {
        return between(random_.draw("decoy", ""), 0, limit - 1);
    }

    void send_decoy(const Bytes& sent,
                    runtime::MessageTag tag,
                    const decoy_rows::Spoilers& spoilers) {
        constexpr std::size_t prefix = protocol::length_prefix_size;
        auto [header, body] =
            *protocol::decode_request_frame(sent.slice(prefix, sent.size() - prefix));
        const protocol::Version version = header.request_api_version;
        const protocol::AnyMessage request = spoilers.facts->make();
        std::size_t size = 0;
        const auto error = decode_message(*spoilers.facts, body, version, request.get(), size);
        CHECK(!error);
        // A Produce that expects no response is refused by closing its connection.
        if (header.request_api_key == protocol::ProduceRequest::key &&
            static_cast<const protocol::ProduceRequest*>(request.get())->acks == 0)
            return;
        const auto row = static_cast<std::ptrdiff_t>(draw(std::ssize(spoilers.rows)));
        (*std::next(spoilers.rows.begin(), row))(request.get());
        const Bytes spoiled = encode_message(*spoilers.facts, request.get(), version).flatten();
        if (as_text(spoiled.view()) == as_text(body.view())) return;
        tag.correlation_id = ~tag.correlation_id;
        header.correlation_id = CorrelationId(tag.correlation_id);
        // If this write fails, that of the original does too.
        LayeredConnection::write(protocol::encode_request_frame(header, Payload(spoiled)),
                                 tag,
                                 [](const Expected<void, IoError>&) {});
    }

    std::optional<Bytes> replace(const Bytes& frame) override {
        const auto id = protocol::peek_response_correlation_id(frame.view());
        return id && is_decoy({.correlation_id = *id}) ? std::optional(Bytes()) : std::nullopt;
    }

    runtime::Random& random_;
    std::int64_t weight_;
    std::map<protocol::ApiKey, std::int64_t> counts_;
};

}  // namespace

ConnectionPtr add_decoys(ConnectionPtr inner,
                         const runtime::Runtime& runtime,
                         std::int64_t weight) {
    return std::make_unique<DecoyLayer>(std::move(inner), runtime, weight);
}

}  // namespace glasslog::sim
