// The input as a JAAS file, as the entries of a JKS file, and as a stranger's SASL token.

#include "core/base/bytes.hpp"
#include "core/os/security/key_store.hpp"
#include "core/os/security/sasl_server.hpp"
#include "core/os/security/sha1.hpp"

namespace glasslog::os {

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(as_text({data, size}));
    ignore(parse_jaas(text, "jaas.conf"), "it only must not crash");
    ignore(parse_jaas("Server { M required " + text + "; };", "jaas.conf"), "likewise");

    // Without a password, the checksum at the end is not verified.
    const std::string header("\xfe\xed\xfe\xed\0\0\0\2", 8);
    ignore(parse_key_store(header + text + std::string(sha1_bytes, '\0'), {}), "likewise");

    static SaslServer server({"zookeeper", "zk-sasl-md5", {{"alice", "secret"}}});
    protocol::SaslExchange exchange = server.begin(SaslMechanism::digest_md5);
    const std::string challenge = exchange("")->token;
    const std::size_t at = challenge.find("nonce=");
    const std::string usual = challenge.substr(at, challenge.find(',', at) - at) +
                              R"(,username="alice",cnonce="c",nc=00000001,digest-uri="a/b",)";
    const std::string response = "response=" + std::string(32, '0') + ",";
    const std::string beginnings[] = {"",
                                      usual + response,
                                      usual + response + "realm=zk-sasl-md5,"};
    CHECK(!exchange(beginnings[size % 3] + text).has_value());
    return 0;
}

}  // namespace glasslog::os
