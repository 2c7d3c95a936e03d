// The input as changes to a key store of each format, and as a store by itself.

#include "core/base/check.hpp"
#include "core/os/process.hpp"
#include "core/os/security/key_store.hpp"

namespace glasslog::os {
namespace {

std::string golden_bytes(const std::string& name) {
    return std::string(
        as_text(read_file(GLASSLOG_SOURCE_DIR "/tests/golden/security/" + name, 1 << 20)->view()));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const std::string stores[] = {golden_bytes("server.pem"),
                                         golden_bytes("server.p12"),
                                         golden_bytes("server.jks"),
                                         golden_bytes("trust.jks"),
                                         ""};
    if (size == 0) return 0;
    std::string bytes = stores[data[0] % 5];
    for (std::size_t at = 1; at + 2 < size && !bytes.empty(); at += 3)
        bytes[load_be<std::uint16_t>(data + at) % bytes.size()] = static_cast<char>(data[at + 2]);
    if (bytes.empty()) bytes = as_text({data + 1, size - 1});

    // Without a password, the checksum of JKS is not verified.
    const auto store = parse_key_store(bytes, {"store", Secret(data[0] % 5 == 1 ? "secret" : "")});
    for (std::size_t i = 0; store && i < store->trusted.size(); ++i)
        ignore(subject_of(*store->trusted[i]), "it only must not crash");
    return 0;
}

}  // namespace glasslog::os
