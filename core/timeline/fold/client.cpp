// What clients have produced and consumed.

#include "core/trace/kinds/client.hpp"

#include "core/timeline/fold/rule.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace glasslog::trace {
namespace {

template <typename Kind>
ClientPicture& client(const Step& step, const Kind& k) {
    const ReplicaKey key{{k.topic, k.partition}, step.event.node};
    ClientPicture& picture = step.snapshot.clients.edit()[key].edit();
    picture.node = key.node;
    picture.name = key.name;
    return picture;
}

void record_produced(const Step& step, const kinds::RecordProduced& k) {
    client(step, k).produced += k.records;
}

// The events of brokers have only the producer id.
void name_writer(const Step& step, const PartitionName& name, Offset base) {
    std::vector<ReplicaKey> keys;
    auto at = step.snapshot.replicas->lower_bound({name, no_node});
    for (; at != step.snapshot.replicas->end() && at->first.name == name; ++at) {
        if (at->second->transactional_at(base) != nullptr) keys.push_back(at->first);
    }
    for (const ReplicaKey& key : keys) {
        auto& batches = step.snapshot.replicas.edit()[key].edit().transactional;
        std::ranges::lower_bound(batches, base, {}, &TransactionalPicture::last)->writer =
            step.event.node;
    }
}

void produce_acked(const Step& step, const kinds::ProduceAcked& k) {
    ClientPicture& picture = client(step, k);
    picture.acked += k.count;
    const bool has_offset = k.base >= Offset(0);
    if (!has_offset) picture.unasked += k.count;
    if (has_offset) picture.acked_upto = std::max(picture.acked_upto, k.base + k.count);
    picture.acked_event = step.event.id;
    name_writer(step, picture.name, k.base);
}

void produce_failed(const Step& step, const kinds::ProduceFailed& k) {
    client(step, k).failed += k.count;
}

void record_consumed(const Step& step, const kinds::RecordConsumed& k) {
    ClientPicture& picture = client(step, k);
    picture.consumed += k.count;
    picture.consumed_upto = k.next;
    picture.consumed_event = step.event.id;
}

// A simulated producer never repeats a value, so the same content at a lower offset is a duplicate.
template <typename Kind>
void note_content(const Step& step, const Kind& k) {
    RecordPictures& records = step.snapshot.records.edit()[{k.topic, k.partition}].edit();
    records[k.offset] = {k.key, k.value, k.is_tombstone};
    bool is_repeated = false;
    for (auto& [offset, record] : records) {
        if (record.is_tombstone || record.key != k.key || record.value != k.value) continue;
        record.is_repeated = std::exchange(is_repeated, true);
    }
    if (records.size() > pictured_records_max) records.erase(records.begin());
}

void value_written(const Step& step, const kinds::ValueWritten& k) {
    note_content(step, k);
}

void value_read(const Step& step, const kinds::ValueRead& k) {
    note_content(step, k);
    if (k.key.empty()) return;
    std::optional<TablePicture>& table = client(step, k).table;
    if (!table) table = TablePicture{.values = {}, .is_in_memory = k.is_in_memory};
    if (k.is_tombstone) {
        table->values.erase(k.key);
    } else if (table->values.size() < table_keys_max || table->values.contains(k.key)) {
        table->values[k.key] = k.value;
    }
}

}  // namespace

std::span<const Rule> client_rules() {
    static constexpr std::array rules{rule<record_produced>,
                                      rule<produce_acked>,
                                      rule<produce_failed>,
                                      rule<record_consumed>,
                                      rule<value_written>,
                                      rule<value_read>};
    return rules;
}

}  // namespace glasslog::trace
