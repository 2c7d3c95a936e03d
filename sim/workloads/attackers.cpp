#include "sim/workloads/attackers.hpp"

#include "core/base/encoding/crc32c.hpp"
#include "core/base/text/parse.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/frame.hpp"
#include "core/protocol/messages/security/sasl_authenticate.hpp"
#include "sim/workloads/tls_model.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

using protocol::BatchView;
using trace::MessagePart;
using trace::kinds::Overheard;

constexpr std::size_t quoted_bytes_max = 16;

std::string quoted_text(ByteView bytes) {
    std::string text(as_text(bytes).substr(0, quoted_bytes_max));
    std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '.');
    return text;
}

std::string quoted_ciphertext(ByteView message) {
    return to_hex(message.subspan(tls_header_bytes, quoted_bytes_max / 4));
}

std::vector<BatchView> batches_in(ByteView bytes) {
    std::vector<BatchView> found;
    while (bytes.size() >= protocol::batch_header_size) {
        const auto batch = BatchView::read(bytes);
        const bool is_batch = batch && batch->is_crc_right();
        if (is_batch && !batch->is_control()) found.push_back(*batch);
        bytes = bytes.subspan(is_batch ? batch->size() : 1);
    }
    return found;
}

void add_values(const BatchView& batch, std::vector<ByteView>& values) {
    protocol::RecordIterator records(batch.record_bytes(), batch.record_count());
    while (records.next()) {
        if (records.record().value) values.push_back(*records.record().value);
    }
}

// PLAIN: NUL user NUL password. SCRAM: "n,,n=user,r=…", and then "c=…,r=…,p=proof".
std::vector<Overheard> overhear_login(const Bytes& message) {
    using Request = protocol::SaslAuthenticateRequest;
    constexpr std::size_t skipped = protocol::length_prefix_size;
    const auto frame =
        protocol::decode_request_frame(message.slice(skipped, message.size() - skipped));
    if (!frame || frame->header.request_api_key != Request::key) return {};
    const protocol::Version version = frame->header.request_api_version;
    if (!Request::versions.contains(version)) return {};
    const auto request = protocol::decode<Request>(frame->body, version);
    if (!request) return {};
    const std::string token(as_text(request->auth_bytes.view()));
    if (const std::size_t nul = token.rfind('\0'); nul != token.npos)
        return {{0, MessagePart::name, token.substr(1, nul - 1)},
                {0, MessagePart::password, token.substr(nul + 1)}};
    if (token.starts_with("n,,n="))
        return {{0, MessagePart::name, token.substr(5, token.find(",r=") - 5)}};
    const std::size_t proof = token.find(",p=");
    if (proof == token.npos) return {};
    return {{0, MessagePart::proof, token.substr(proof + 3, quoted_bytes_max / 2)}};
}

}  // namespace

std::vector<ByteView> record_values_in(ByteView bytes) {
    std::vector<ByteView> values;
    for (const BatchView& batch : batches_in(bytes))
        add_values(batch, values);
    return values;
}

std::vector<Overheard> overhear(const Bytes& message) {
    if (message.size() < tls_header_bytes) return {};
    std::vector<Overheard> found = overhear_login(message);
    for (const ByteView value : record_values_in(message.view()))
        found.push_back({0, MessagePart::record, quoted_text(value)});
    if (is_tls_data(message.view()))
        found.push_back({0, MessagePart::ciphertext, quoted_ciphertext(message.view())});
    return found;
}

std::vector<trace::kinds::Meddled> meddle(Bytes& message) {
    std::vector<trace::kinds::Meddled> changes;
    const ByteView before = message.view();
    std::vector<std::uint8_t> after(before.begin(), before.end());
    const auto place_of = [&](ByteView part) {
        return std::span(after).subspan(std::size_t(part.data() - before.data()), part.size());
    };
    for (const BatchView& batch : batches_in(before)) {
        std::vector<ByteView> values;
        add_values(batch, values);
        for (const ByteView value : values) {
            const std::size_t at = as_text(value).find_first_of("0123456789");
            if (at == std::string_view::npos) continue;
            place_of(value)[at] = value[at] == '9' ? '1' : '9';
            changes.push_back(
                {0, MessagePart::record, quoted_text(value), quoted_text(place_of(value))});
        }
        const std::span<std::uint8_t> covered =
            place_of(batch.bytes()).subspan(protocol::batch_crc_begin);
        store_be(covered.data() - sizeof(std::uint32_t), crc32c(covered));
    }
    if (is_tls_data(before)) {
        after[tls_header_bytes] ^= 0x80;
        changes.push_back(
            {0, MessagePart::ciphertext, quoted_ciphertext(before), quoted_ciphertext(after)});
    }
    message = Bytes::from(std::move(after));
    return changes;
}

}  // namespace glasslog::sim
