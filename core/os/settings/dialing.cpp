#include "core/os/settings/dialing.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/os/process.hpp"
#include "core/os/settings/tls_settings.hpp"

#include <algorithm>

namespace glasslog::os {

Expected<Dialing, InputError> read_client_settings(const std::string& path) {
    const auto bytes = read_file(path, 1 << 20);
    if (!bytes) {
        return Unexpected{InputError{bytes.error().subject,
                                     bytes.error().reason(),
                                     "a file with client settings",
                                     {}}};
    }
    broker::Properties settings = TRY(broker::parse_properties(as_text(bytes->view()), path));
    const bool wants_security = std::ranges::any_of(settings, [](const auto& one) {
        return one.first.starts_with("ssl.") || one.first.starts_with("sasl.");
    });
    const std::string protocol = broker::normal_name(trim(settings["security.protocol"]));
    const bool has_tls = protocol == "SSL" || protocol == "SASL_SSL";
    const bool has_sasl = protocol == "SASL_PLAINTEXT" || protocol == "SASL_SSL";
    if (!has_tls && !has_sasl && protocol != "PLAINTEXT" && (!protocol.empty() || wants_security)) {
        return Unexpected{InputError{path,
                                     "security.protocol is not set, or not valid",
                                     "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
                                     {}}};
    }
    Dialing dialing;
    if (has_tls)
        dialing.tls = std::make_shared<const RenewableTls>(TRY(read_client_tls(settings, path)));
    if (has_sasl) dialing.credentials = TRY(read_credentials(settings, path + ": sasl.mechanism"));
    return dialing;
}

DialingTransport::DialingTransport(const runtime::Runtime& plain, const Dialing& dialing)
    : plain_(plain.transport), credentials_(dialing.credentials) {
    if (dialing.tls) tls_.emplace(plain, dialing.tls);
}

}  // namespace glasslog::os
