#pragma once

// A model of TLS, and no cryptography: the real library is not deterministic, and the page does not
// have it. Each side sends one hello with its certificate, the client first; then each write is one
// record. The key is a hash of both nonces, which the simulator's attackers do not compute.
//
//   record   length of the rest i32, type u8, body
//   hello    type 22: nonce u64, end of the certificate i64, its subject (empty: no certificate)
//   data     type 23: the bytes XOR a stream from key, sender and record number; then a tag u64

#include "core/runtime/runtime.hpp"
#include "sim/workloads/layers.hpp"

namespace glasslog::sim {

inline constexpr std::size_t tls_header_bytes = 5;

struct Certificate {
    std::string subject;
    std::int64_t ends_at_ms = INT64_MAX;  // compared with the wall clock of the peer
};

// Reads fail with IoCode::failed, and the trace gets a TlsFailed, if the peer's certificate has
// ended at the time of the handshake, or if a record was changed.
ConnectionPtr with_tls(ConnectionPtr inner, const runtime::Runtime& runtime, Certificate own);

// True for a whole record of the type data. No message of Kafka has this byte after its length.
bool is_tls_data(ByteView message);

}  // namespace glasslog::sim
