#pragma once

// The bytes of __transaction_state, as Apache Kafka writes them. A key is the record type (int16)
// and a TransactionLogKey; a value is a version (int16) and a TransactionLogValue, or null.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/coordinator/transaction/machine/transaction.hpp"
#include "core/protocol/batch/record_batch.hpp"

namespace glasslog::coordinator::transaction {

// The latest record of each transactional id.
using Transactions = std::map<std::string, Transaction>;

// The tenant of each id that has one. It is in a header of the record, which Kafka ignores.
using Owners = std::map<std::string, std::string>;

// Returns a batch of one record, with the base offset 0. From level 1 of transaction.version on,
// values have version 1, with tagged fields.
Bytes encode_batch(const Record& record, std::int16_t feature_level, WallTime timestamp);

// Applies the records of a batch, and skips those of unknown types. After an error, a part of the
// batch may be applied.
Expected<void, DecodeError> apply_batch(const protocol::BatchView& batch,
                                        Transactions& into,
                                        Owners* owners = nullptr);

}  // namespace glasslog::coordinator::transaction
