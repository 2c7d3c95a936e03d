// The input as a token of each SASL mechanism, for a broker and for a client. None may log in.

#include "core/broker/security/mechanisms.hpp"
#include "core/metadata/access/scram.hpp"
#include "core/rpc/client_login.hpp"

namespace glasslog::broker {
namespace {

struct FixedRandom final : runtime::Random {
    std::uint64_t draw(std::string_view, std::string_view) override { return 0; }
};

metadata::Security users() {
    metadata::Security security;
    security.apply(
        *metadata::scram_credential("SCRAM-SHA-256=[name=a,password=x]", Bytes::from({1})));
    security.apply(protocol::DelegationTokenRecord{.owner = "User:a",
                                                   .expiration_timestamp = 1,
                                                   .token_id = "t"});
    return security;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const metadata::Security security = users();
    static const metadata::TokenOptions tokens{Secret("key")};
    static const ListenerSecurity listener{
        .passwords = {{"a", Secret("only its hash is compared")}},
        .check_bearer = [](std::string_view, WallTime) -> Expected<Identity, std::string> {
            return Unexpected{"no"};
        }};
    static TokenCredentials cache;
    const LoginContext context{listener, security, tokens, cache, {}};
    const std::string text(as_text({data, size}));
    const std::string last = "c=biws,r=c" + std::string(32, '0');
    const std::vector<std::string> logins[] = {
        {"PLAIN", text},
        {"OAUTHBEARER", text, text},
        {"SCRAM-SHA-512", text, text},
        {"SCRAM-SHA-256", "n,,n=a,r=c", last + text},
        {"SCRAM-SHA-256", "n,,n=t,r=c,tokenauth=true", text}};
    FixedRandom random;
    for (const std::vector<std::string>& login : logins) {
        LoginExchange exchange = begin_exchange(login[0], random);
        LoginStep step;
        for (std::size_t i = 1; i < login.size() && !step.failure; ++i)
            step = exchange(login[i], context);
        CHECK(step.failure.has_value());
    }

    // A valid challenge takes milliseconds, so only short ones are tried.
    rpc::ClientLogin client({"SCRAM-SHA-256", "a", Secret("x")}, "c");
    if (size < 20) ignore(client.answer("r=c" + text), "it only must not crash");
    return 0;
}

}  // namespace glasslog::broker
