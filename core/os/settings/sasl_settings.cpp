#include "core/os/settings/sasl_settings.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/broker/security/mechanisms.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/values.hpp"
#include "core/os/process.hpp"
#include "core/os/security/jaas.hpp"
#include "core/os/security/jwt_key_source.hpp"

#include <tuple>

namespace glasslog::os {
namespace {

constexpr const char* all_mechanisms = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER";
constexpr const char* bearer_handler_key = "oauthbearer.sasl.server.callback.handler.class";

Unexpected<InputError> sasl_error(const std::string& where, std::string what, std::string hint) {
    return Unexpected{InputError{where, std::move(what), {}, std::move(hint)}};
}

// An empty text is a module without options.
Expected<LoginModule, InputError> read_login_module(const std::string& text,
                                                    const std::string& where) {
    auto sections = TRY(parse_jaas("Server { " + text + " };", where));
    std::vector<LoginModule>& modules = sections["Server"];
    if (modules.size() > 1) return sasl_error(where, "it has several login modules", "keep one");
    return modules.empty() ? LoginModule() : std::move(modules.front());
}

Expected<void, InputError> read_plain_users(broker::Properties& file,
                                            const std::string& where,
                                            broker::ListenerSecurity& listener) {
    const std::string key = "plain.sasl.jaas.config";
    const LoginModule module = TRY(read_login_module(file[key], where + ": " + key));
    for (const auto& [user, password] : module.users())
        listener.passwords.emplace(user, password);
    // Many files enable PLAIN beside SCRAM, and have users only for the latter.
    const bool admits_somebody =
        !listener.passwords.empty() ||
        split_list(file[settings::sasl_enabled_mechanisms.key], ',').size() > 1;
    if (module.name.ends_with(".PlainLoginModule") && admits_somebody) return {};
    return sasl_error(
        where,
        "PLAIN has no users",
        "list them as user_NAME=\"PASSWORD\" in listener.name.LISTENER.plain.sasl.jaas.config, "
        "with the listener in lower case, or in the section KafkaServer of a JAAS file; see "
        "docs/how-to/secure.md");
}

// unit_ms is the unit of the setting, in milliseconds.
Expected<void, InputError> read_sasl_time(broker::Properties& file,
                                          const std::string& key,
                                          std::int64_t unit_ms,
                                          Duration& time) {
    if (file[key].empty()) return {};
    const auto number = parse_digits<std::int64_t>(trim(file[key]));
    if (!number) return sasl_error(key, "it is not valid", "set a number that is not negative");
    time = Duration::milliseconds(std::min<std::int64_t>(*number, INT32_MAX / unit_ms) * unit_ms);
    return {};
}

Expected<std::shared_ptr<JwtKeySource>, InputError> read_key_source(broker::Properties& file,
                                                                    const std::string& where) {
    const std::string url(trim(file[settings::sasl_oauthbearer_jwks_endpoint_url.key]));
    if (url.empty())
        return sasl_error(where,
                          "OAUTHBEARER has no keys",
                          "set sasl.oauthbearer.jwks.endpoint.url");
    // An issuer signs the tokens of many services with the same keys.
    constexpr std::tuple<const char*, const char*, const char*> claims[] = {
        {"audience",
         settings::sasl_oauthbearer_expected_audience.key,
         settings::sasl_oauthbearer_allow_unverified_audience.key},
        {"issuer",
         settings::sasl_oauthbearer_expected_issuer.key,
         settings::sasl_oauthbearer_allow_unverified_issuer.key}};
    for (const auto& [claim, expected, waiver] : claims) {
        if (!trim(file[expected]).empty() || config::is_true(file[waiver])) continue;
        return sasl_error(where,
                          fmt::format("OAUTHBEARER would not check the {} of tokens", claim),
                          fmt::format("set {}, or {}=true", expected, waiver));
    }
    Duration interval = settings::sasl_oauthbearer_jwks_endpoint_refresh.default_value;
    TRY(read_sasl_time(file, settings::sasl_oauthbearer_jwks_endpoint_refresh.key, 1, interval));
    auto keys = fetch_jwt_keys(url);
    const std::string failure = "cannot read the keys of sasl.oauthbearer.jwks.endpoint.url: ";
    if (!keys) return sasl_error(where, failure + keys.error(), {});
    return std::make_shared<JwtKeySource>(
        url,
        std::move(*keys),
        interval,
        [failure](const std::string& why) {
            std::fputs(
                fmt::format("glasslog broker: {}{}; the old keys stay\n", failure, why).c_str(),
                stderr);
        });
}

Expected<void, InputError> read_bearer(broker::Properties& file,
                                       const std::string& where,
                                       broker::ListenerSecurity& listener) {
    JwtRules rules{.issuer = file[settings::sasl_oauthbearer_expected_issuer.key]};
    for (const auto audience :
         split_list(file[settings::sasl_oauthbearer_expected_audience.key], ','))
        rules.audiences.emplace(audience);
    rules.ignores_audience =
        rules.audiences.empty() &&
        config::is_true(file[settings::sasl_oauthbearer_allow_unverified_audience.key]);
    rules.subject_claim = file[settings::sasl_oauthbearer_sub_claim_name.key];
    if (rules.subject_claim.empty())
        rules.subject_claim = settings::sasl_oauthbearer_sub_claim_name.default_value;
    TRY(read_sasl_time(file,
                       settings::sasl_oauthbearer_clock_skew_seconds.key,
                       1'000,
                       rules.clock_skew));
    std::shared_ptr<JwtKeySource> source;
    if (!accepts_unsigned_tokens(file)) source = TRY(read_key_source(file, where));
    listener.check_bearer = [rules, source](
                                std::string_view token,
                                WallTime now) -> Expected<broker::Identity, std::string> {
        const auto keys = source ? source->keys() : nullptr;
        const auto claims = check_jwt(token, rules, keys.get(), now);
        if (claims) return broker::Identity{claims->subject, claims->expires_at};
        if (claims.error().is_key_unknown) source->refresh_soon();
        return Unexpected{claims.error().reason};
    };
    return {};
}

Expected<CredentialSource, InputError> read_bearer_file(const std::string& url,
                                                        const std::string& where) {
    const auto read = [path = url.substr(
                           std::min<std::size_t>(url.size(), url.starts_with("file://") ? 7 : 5))] {
        const auto bytes = read_file(path, 1 << 20);
        return runtime::Credentials{"OAUTHBEARER",
                                    {},
                                    Secret(bytes ? std::string(trim(as_text(bytes->view()))) : "")};
    };
    if (url.starts_with("file:") && !read().password.empty()) return CredentialSource(read);
    return sasl_error(where,
                      "OAUTHBEARER needs a file with a token",
                      "set sasl.oauthbearer.token.endpoint.url=file:PATH");
}

}  // namespace

bool accepts_unsigned_tokens(const broker::Properties& file) {
    const auto handler = file.find(bearer_handler_key);
    return handler != file.end() &&
           trim(handler->second).ends_with(".OAuthBearerUnsecuredValidatorCallbackHandler");
}

Expected<broker::ListenerSecurity, InputError> read_sasl_listener(broker::Properties file,
                                                                  const std::string& where) {
    for (const auto& [key, value] : file) {
        if (key.starts_with(config::listener_prefix) || value.empty()) continue;
        const bool is_known = key == bearer_handler_key &&
                              (accepts_unsigned_tokens(file) ||
                               trim(value).ends_with(".OAuthBearerValidatorCallbackHandler"));
        const bool is_own_validator =
            key.ends_with("jwt.validator.class") && !value.starts_with("org.apache.kafka.");
        if ((key.ends_with(settings::sasl_server_callback_handler_class.key) && !is_known) ||
            is_own_validator)
            return sasl_error(where,
                              key + " is not supported",
                              "remove it if you can do without it");
        if (key.ends_with(".connections.max.reauth.ms"))
            return sasl_error(where, key + " is not supported", "set it for the whole listener");
    }
    broker::ListenerSecurity listener;
    const std::string choose =
        fmt::format("set sasl.enabled.mechanisms to some of {}", all_mechanisms);
    for (const std::string_view name :
         split_list(file[settings::sasl_enabled_mechanisms.key], ',')) {
        if (!broker::is_supported_mechanism(name))
            return sasl_error(where,
                              fmt::format("the mechanism {} is not supported", name),
                              choose);
        listener.mechanisms.emplace_back(name);
        if (name == "PLAIN") TRY(read_plain_users(file, where, listener));
        if (name == "OAUTHBEARER") TRY(read_bearer(file, where, listener));
    }
    if (listener.mechanisms.empty()) return sasl_error(where, "SASL has no mechanism", choose);
    TRY(read_sasl_time(file,
                       settings::connection_failed_authentication_delay.key,
                       1,
                       listener.failure_delay));
    TRY(read_sasl_time(file, settings::connections_max_reauth.key, 1, listener.session_max));
    return listener;
}

Expected<CredentialSource, InputError> read_credentials(broker::Properties file,
                                                        const std::string& where) {
    const std::string mechanism(trim(file["sasl.mechanism"]));
    if (!broker::is_supported_mechanism(mechanism))
        return sasl_error(where,
                          "the mechanism is not set, or not supported",
                          fmt::format("set it to {}", all_mechanisms));
    if (mechanism == "OAUTHBEARER")
        return read_bearer_file(
            std::string(trim(file[settings::sasl_oauthbearer_token_endpoint_url.key])),
            where);
    auto options =
        TRY(read_login_module(file[settings::sasl_jaas_config.key], where + ": sasl.jaas.config"))
            .options;
    options.try_emplace("username", file["sasl.username"]);
    options.try_emplace("password", file["sasl.password"]);
    const runtime::Credentials credentials{mechanism,
                                           options["username"],
                                           Secret(options["password"]),
                                           config::is_true(options["tokenauth"])};
    if (credentials.user.empty() || credentials.password.empty())
        return sasl_error(where,
                          "sasl.jaas.config has no username and password",
                          "see docs/how-to/secure.md");
    return CredentialSource([credentials] { return credentials; });
}

}  // namespace glasslog::os
