#pragma once

// Where the fields of a batch's header begin; record_batch.hpp has the layout. They are for code
// that cannot use a BatchView, because it writes a header, or has only a part of a batch.

#include <cstddef>

namespace glasslog::protocol {

inline constexpr std::size_t batch_length_at = 8;
inline constexpr std::size_t batch_leader_epoch_at = 12;
inline constexpr std::size_t batch_magic_at = 16;
inline constexpr std::size_t batch_crc_at = 17;
inline constexpr std::size_t batch_attributes_at = 21;
inline constexpr std::size_t batch_last_offset_delta_at = 23;
inline constexpr std::size_t batch_base_timestamp_at = 27;
inline constexpr std::size_t batch_max_timestamp_at = 35;
inline constexpr std::size_t batch_producer_id_at = 43;
inline constexpr std::size_t batch_producer_epoch_at = 51;
inline constexpr std::size_t batch_base_sequence_at = 53;
inline constexpr std::size_t batch_record_count_at = 57;

}  // namespace glasslog::protocol
