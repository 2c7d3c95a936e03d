#include "core/protocol/messages/transaction_log_records.hpp"

#include "core/protocol/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<TransactionLogKey>;
template struct MessageCodec<TransactionLogValue>;

}  // namespace glasslog::protocol
