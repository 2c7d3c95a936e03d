// The input as one frame for each decoder, and then as the connections of a server.

#include "tests/fuzz/zookeeper/server_lab.hpp"
#include "tests/support/allocations.hpp"

namespace glasslog::zookeeper::test {
namespace {

// Memory is bounded by the size of the frame, and what is decoded survives a round trip.
void check_decoder(ByteView frame, auto decode) {
    const support::Allocations before = support::allocations();
    const auto value = decode(frame);
    CHECK((support::allocations() - before).bytes <= 4096 + 200 * frame.size());
    if (!value) return;
    const Bytes encoded = encode(*value);
    const auto again = decode(encoded.view());
    CHECK(again.has_value());
    CHECK(encode(*again) == encoded);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const ByteView frame(data, size);
    check_decoder(frame, decode_connect_request);
    check_decoder(frame, decode_connect_response);
    check_decoder(frame, decode_request);
    const OpCode op = size == 0 ? OpCode::ping : OpCode(static_cast<std::int8_t>(frame.back()));
    if (is_known(op) || op == OpCode::notification)
        check_decoder(frame, [op](ByteView bytes) { return decode_reply(bytes, op); });

    FuzzInput input(data, size);
    ServerLab lab(input);
    for (int count = 0; count < 64 && !input.is_empty(); ++count)
        lab.step();
    return 0;
}

}  // namespace glasslog::zookeeper::test
