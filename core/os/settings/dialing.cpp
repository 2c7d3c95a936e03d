#include "core/os/settings/dialing.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/os/process.hpp"
#include "core/os/settings/java_options.hpp"
#include "core/os/settings/tls_settings.hpp"
#include "core/protocol/security_protocol.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <re2/re2.h>

namespace glasslog::os {

Expected<broker::Properties, InputError> read_client_file(const std::string& path) {
    const auto bytes = read_file(path, 1 << 20);
    if (bytes) return broker::parse_properties(as_text(bytes->view()), path);
    return Unexpected{InputError{bytes.error().subject,
                                 bytes.error().reason(),
                                 "a file with client settings",
                                 {}}};
}

Expected<Dialing, InputError> read_client_settings(const std::string& path) {
    return dialing_of(TRY(read_client_file(path)), path);
}

// The type of a store follows from its content.
bool is_used_by(const Dialing& dialing, std::string_view key) {
    const auto matches = [key](const char* pattern) {
        return re2::RE2::FullMatch(std::string(key), pattern);
    };
    if (key.starts_with("ssl.")) {
        return dialing.tls &&
               matches(R"(ssl\.((key|trust)store\.(type|location|password)|key\.password|)"
                       R"(keystore\.(key|certificate\.chain)|truststore\.certificates|)"
                       R"(enabled\.protocols|cipher\.suites|crl\.location|)"
                       R"(endpoint\.identification\.algorithm))");
    }
    if (!key.starts_with("sasl.")) return key == "security.protocol";
    return dialing.credentials && matches(R"(sasl\.(mechanism|jaas\.config|username|password|)"
                                          R"(oauthbearer\.token\.endpoint\.url))");
}

// If a backslash is missing, the lines of a private key or a password are read as keys.
std::string no_effect_text(const std::vector<std::string>& keys) {
    const re2::RE2 like_a_key(R"([A-Za-z_-]{1,20}|[A-Za-z][\w-]{0,30}(\.[\w-]{1,30})+)");
    std::vector<std::string> named = keys;
    const std::size_t others = std::erase_if(named, [&](const auto& key) {
        return !re2::RE2::FullMatch(key, like_a_key);
    });
    if (others > 0)
        named.push_back(fmt::format("{} malformed line{}", others, others == 1 ? "" : "s"));
    return fmt::format("{} {} no effect",
                       fmt::join(named, ", "),
                       keys.size() == 1 ? "has" : "have");
}

Expected<Dialing, InputError> dialing_of(broker::Properties settings, const std::string& where) {
    const bool wants_security = std::ranges::any_of(settings, [](const auto& one) {
        return one.first.starts_with("ssl.") || one.first.starts_with("sasl.");
    });
    const std::string named = broker::normal_name(trim(settings["security.protocol"]));
    const auto chosen = named.empty() && !wants_security ? protocol::SecurityProtocol::plaintext
                                                         : protocol::parse_security_protocol(named);
    if (!chosen) {
        return Unexpected{InputError{where,
                                     "security.protocol is not set, or not valid",
                                     protocol::security_protocol_choices,
                                     {}}};
    }
    Dialing dialing;
    if (protocol::has_tls(*chosen))
        dialing.tls = std::make_shared<const RenewableTls>(TRY(read_client_tls(settings, where)));
    if (!protocol::has_sasl(*chosen)) return dialing;
    TRY(add_jaas_file_to_client(settings));
    dialing.credentials = TRY(read_credentials(settings, where + ": sasl.mechanism"));
    return dialing;
}

DialingTransport::DialingTransport(const runtime::Runtime& plain, const Dialing& dialing)
    : plain_(plain.transport), credentials_(dialing.credentials) {
    if (dialing.tls) tls_.emplace(plain, dialing.tls);
}

}  // namespace glasslog::os
