#include "core/os/settings/dialing.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/os/process.hpp"
#include "core/os/settings/java_options.hpp"
#include "core/os/settings/tls_settings.hpp"

#include <algorithm>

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

Expected<Dialing, InputError> dialing_of(broker::Properties settings, const std::string& where) {
    const bool wants_security = std::ranges::any_of(settings, [](const auto& one) {
        return one.first.starts_with("ssl.") || one.first.starts_with("sasl.");
    });
    const std::string protocol = broker::normal_name(trim(settings["security.protocol"]));
    const bool has_tls = protocol == "SSL" || protocol == "SASL_SSL";
    const bool has_sasl = protocol == "SASL_PLAINTEXT" || protocol == "SASL_SSL";
    if (!has_tls && !has_sasl && protocol != "PLAINTEXT" && (!protocol.empty() || wants_security)) {
        return Unexpected{InputError{where,
                                     "security.protocol is not set, or not valid",
                                     "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
                                     {}}};
    }
    Dialing dialing;
    if (has_tls)
        dialing.tls = std::make_shared<const RenewableTls>(TRY(read_client_tls(settings, where)));
    if (!has_sasl) return dialing;
    TRY(add_jaas_file_to_client(settings));
    dialing.credentials = TRY(read_credentials(settings, where + ": sasl.mechanism"));
    return dialing;
}

DialingTransport::DialingTransport(const runtime::Runtime& plain, const Dialing& dialing)
    : plain_(plain.transport), credentials_(dialing.credentials) {
    if (dialing.tls) tls_.emplace(plain, dialing.tls);
}

}  // namespace glasslog::os
