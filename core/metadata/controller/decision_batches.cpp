#include "core/metadata/controller/decision_batches.hpp"

#include "core/base/check.hpp"
#include "core/metadata/image/image_records.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::metadata {

namespace {

class Cutter {
public:
    Cutter(std::int16_t level, const BatchLimits& limits) : level_(level), limits_(limits) {}

    void add(Record record) {
        Bytes value = protocol::encode_metadata_record({record, version_at(record, level_)});
        const bool is_full =
            !batches_.empty() && (batches_.back().records.size() >= limits_.records_max ||
                                  bytes_ + value.size() > limits_.bytes_max);
        if (batches_.empty() || is_full) {
            batches_.emplace_back();
            bytes_ = 0;
        }
        bytes_ += value.size();
        batches_.back().records.push_back(std::move(record));
        batches_.back().values.push_back(std::move(value));
    }

    std::vector<DecisionBatch> finish() {
        for (const DecisionBatch& batch : batches_) {
            CHECK(!batch.values.empty(), "a batch has records");
            CHECK(batch.values.size() == batch.records.size());
            CHECK(batch.values.size() <= limits_.records_max);
            CHECK(batch.values.size() == 1 || batch.size_bytes() <= limits_.bytes_max,
                  "only a single record can exceed the size of a batch");
        }
        return std::exchange(batches_, {});
    }

private:
    std::int16_t level_;
    BatchLimits limits_;
    std::vector<DecisionBatch> batches_;
    std::size_t bytes_ = 0;  // in the last batch
};

}  // namespace

std::size_t DecisionBatch::size_bytes() const {
    std::size_t sum = 0;
    for (const Bytes& value : values)
        sum += value.size();
    return sum;
}

std::vector<DecisionBatch> batches_of(std::vector<Record> records,
                                      std::int16_t level,
                                      const BatchLimits& limits) {
    Cutter cutter(level, limits);
    for (Record& record : records)
        cutter.add(std::move(record));
    std::vector<DecisionBatch> plain = cutter.finish();
    // A controller can fail between two batches. Without a transaction, a broker could then be
    // unfenced but lead only some of its partitions, and no later decision would elect the rest.
    if (plain.size() <= 1 || level < transactions_since) return plain;
    cutter.add(
        protocol::BeginTransactionRecord{fmt::format("a decision of {} records", records.size())});
    for (DecisionBatch& batch : plain) {
        for (Record& record : batch.records)
            cutter.add(std::move(record));
    }
    cutter.add(protocol::EndTransactionRecord{});
    return cutter.finish();
}

}  // namespace glasslog::metadata
