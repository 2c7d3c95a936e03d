#include "core/coordinator/transaction/machine/log_format.hpp"

#include "core/coordinator/record_bytes.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/messages/coordinator_log/transaction_log_records.hpp"

#include <algorithm>

namespace glasslog::coordinator::transaction {
namespace {

using Key = protocol::TransactionLogKey;
using Value = protocol::TransactionLogValue;

constexpr std::int8_t dead_status = 6;
constexpr std::string_view tenant_header = "glasslog.tenant";

Bytes value_bytes(const Transaction& stored, std::int16_t feature_level) {
    Value value{.producer_id = stored.producer.id,
                .producer_epoch = stored.producer.epoch,
                .transaction_timeout_ms = stored.timeout_ms,
                .transaction_status = static_cast<std::int8_t>(stored.phase),
                .transaction_last_update_timestamp_ms = stored.updated.milliseconds(),
                .transaction_start_timestamp_ms = stored.started.milliseconds()};
    if (stored.phase != Phase::empty) value.transaction_partitions.emplace();
    for (const auto& [topic, indexes] : stored.partitions)
        value.transaction_partitions->push_back({topic, {indexes.begin(), indexes.end()}});
    // A producer can keep using EndTxn version 5 after a downgrade, and its next id must be stored.
    if (feature_level == 0 && stored.next_id == no_producer_id) return prefixed(0, value, 0);
    value.previous_producer_id = stored.previous_id;
    value.next_producer_id = stored.next_id;
    value.client_transaction_version = stored.client_version;
    return prefixed(1, value, 1);
}

// Limits a time from the log, so that differences of such times cannot overflow.
WallTime time_from(std::int64_t ms) {
    return WallTime::from_milliseconds(std::clamp<std::int64_t>(ms, -1, INT64_MAX / 2));
}

Transaction from_value(const Value& value) {
    Transaction stored{.producer = {value.producer_id, value.producer_epoch},
                       .previous_id = value.previous_producer_id,
                       .timeout_ms = std::max(value.transaction_timeout_ms, 0),
                       .phase = static_cast<Phase>(value.transaction_status),
                       .updated = time_from(value.transaction_last_update_timestamp_ms),
                       .started = time_from(value.transaction_start_timestamp_ms),
                       .client_version = value.client_transaction_version};
    if (is_prepared(stored.phase)) stored.next_id = value.next_producer_id;
    const bool is_open = stored.phase == Phase::ongoing || is_prepared(stored.phase);
    if (!is_open || !value.transaction_partitions) return stored;
    for (const auto& [topic, indexes] : *value.transaction_partitions) {
        if (!indexes.empty()) stored.partitions[topic].insert(indexes.begin(), indexes.end());
    }
    return stored;
}

Expected<void, DecodeError> apply_record(const protocol::RecordView& record,
                                         Transactions& into,
                                         Owners* owners) {
    const std::int16_t type = TRY(prefix_of(record.key.value_or(ByteView())));
    if (type != Key::key) return {};
    const Key key = TRY(after_prefix<Key>(*record.key, 0));
    Value value{.transaction_status = dead_status};
    if (record.value) {
        const std::int16_t version = TRY(prefix_of(*record.value));
        value = TRY(after_prefix<Value>(*record.value, version));
    }
    if (value.transaction_status < 0 || value.transaction_status > dead_status)
        return Unexpected{DecodeError{.what = "the state of a transaction is unknown"}};
    if (value.transaction_status == dead_status) {
        into.erase(key.transactional_id);
    } else {
        into[key.transactional_id] = from_value(value);
    }
    if (owners == nullptr) return {};
    owners->erase(key.transactional_id);
    if (protocol::HeaderView header;
        protocol::HeaderIterator(record).next(header) && header.key == tenant_header)
        (*owners)[key.transactional_id] = as_text(header.value.value_or(ByteView()));
    return {};
}

}  // namespace

Bytes encode_batch(const Record& record, std::int16_t feature_level, WallTime timestamp) {
    const Bytes key = prefixed(Key::key, Key{record.id}, 0);
    const Bytes value = record.value ? value_bytes(*record.value, feature_level) : Bytes();
    protocol::NewRecord view{.timestamp = timestamp.milliseconds(), .key = key.view()};
    if (record.value) view.value = value.view();
    const protocol::HeaderView owner{tenant_header, as_bytes(record.tenant)};
    if (record.value && !record.tenant.empty()) view.headers = {&owner, 1};
    protocol::BatchBuilder builder({.compression = protocol::Compression::none});
    builder.append(view);
    return builder.build();
}

Expected<void, DecodeError> apply_batch(const protocol::BatchView& batch,
                                        Transactions& into,
                                        Owners* owners) {
    if (batch.is_control()) return {};
    return for_each_record(batch, [&](const protocol::RecordView& record) {
        return apply_record(record, into, owners);
    });
}

}  // namespace glasslog::coordinator::transaction
