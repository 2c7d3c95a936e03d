#include "cli/common/sasl_settings.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/broker/security/mechanisms.hpp"
#include "core/metadata/configs/values.hpp"
#include "core/os/process.hpp"
#include "core/os/security/jaas.hpp"
#include "core/os/security/jwt_key_source.hpp"

namespace glasslog::cli {
namespace {

constexpr const char* all_mechanisms = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER";
constexpr const char* bearer_handler_key = "oauthbearer.sasl.server.callback.handler.class";

Unexpected<InputError> sasl_error(const std::string& where, std::string what, std::string hint) {
    return Unexpected{InputError{where, std::move(what), {}, std::move(hint)}};
}

// An empty text is a module without options.
Expected<os::LoginModule, InputError> read_login_module(const std::string& text,
                                                        const std::string& where) {
    auto sections = TRY(os::parse_jaas("Server { " + text + " };", where));
    std::vector<os::LoginModule>& modules = sections["Server"];
    if (modules.size() > 1) return sasl_error(where, "it has several login modules", "keep one");
    return modules.empty() ? os::LoginModule() : std::move(modules.front());
}

Expected<void, InputError> read_plain_users(broker::Properties& settings,
                                            const std::string& where,
                                            broker::ListenerSecurity& listener) {
    const std::string key = "plain.sasl.jaas.config";
    const os::LoginModule module = TRY(read_login_module(settings[key], where + ": " + key));
    for (const auto& [user, password] : module.users())
        listener.passwords.emplace(user, password);
    if (module.name.ends_with(".PlainLoginModule") && !listener.passwords.empty()) return {};
    return sasl_error(
        where,
        "PLAIN has no users",
        "list them as user_NAME=\"PASSWORD\" in listener.name.LISTENER.plain.sasl.jaas.config, "
        "with the listener in lower case; see docs/how-to/secure.md");
}

// unit_ms: of the setting.
Expected<void, InputError> read_sasl_time(broker::Properties& settings,
                                          const std::string& key,
                                          std::int64_t unit_ms,
                                          Duration& time) {
    if (settings[key].empty()) return {};
    const auto number = parse_digits<std::int64_t>(trim(settings[key]));
    if (!number) return sasl_error(key, "it is not valid", "set a number that is not negative");
    time = Duration::milliseconds(std::min<std::int64_t>(*number, INT32_MAX / unit_ms) * unit_ms);
    return {};
}

Expected<std::shared_ptr<os::JwtKeySource>, InputError> read_key_source(
    broker::Properties& settings, const std::string& where) {
    const std::string url(trim(settings["sasl.oauthbearer.jwks.endpoint.url"]));
    if (url.empty())
        return sasl_error(where,
                          "OAUTHBEARER has no keys",
                          "set sasl.oauthbearer.jwks.endpoint.url");
    // An issuer signs the tokens of many services with the same keys.
    for (const std::string claim : {"audience", "issuer"}) {
        const std::string expected = "sasl.oauthbearer.expected." + claim;
        const std::string waiver = "sasl.oauthbearer.allow.unverified." + claim;
        if (!trim(settings[expected]).empty() || metadata::is_true(settings[waiver])) continue;
        return sasl_error(where,
                          "OAUTHBEARER would not check the " + claim + " of tokens",
                          fmt::format("set {}, or {}=true", expected, waiver));
    }
    Duration interval = Duration::seconds(3'600);
    TRY(read_sasl_time(settings, "sasl.oauthbearer.jwks.endpoint.refresh.ms", 1, interval));
    auto keys = os::fetch_jwt_keys(url);
    const std::string failure = "cannot read the keys of sasl.oauthbearer.jwks.endpoint.url: ";
    if (!keys) return sasl_error(where, failure + keys.error(), {});
    return std::make_shared<os::JwtKeySource>(
        url,
        std::move(*keys),
        interval,
        [failure](const std::string& why) {
            std::fputs(
                fmt::format("glasslog broker: {}{}; the old keys stay\n", failure, why).c_str(),
                stderr);
        });
}

Expected<void, InputError> read_bearer(broker::Properties& settings,
                                       const std::string& where,
                                       broker::ListenerSecurity& listener) {
    os::JwtRules rules{.issuer = settings["sasl.oauthbearer.expected.issuer"]};
    for (const auto audience : split_list(settings["sasl.oauthbearer.expected.audience"], ','))
        rules.audiences.emplace(audience);
    rules.ignores_audience =
        rules.audiences.empty() &&
        metadata::is_true(settings["sasl.oauthbearer.allow.unverified.audience"]);
    if (const std::string& claim = settings["sasl.oauthbearer.sub.claim.name"]; !claim.empty())
        rules.subject_claim = claim;
    TRY(read_sasl_time(settings, "sasl.oauthbearer.clock.skew.seconds", 1'000, rules.clock_skew));
    std::shared_ptr<os::JwtKeySource> source;
    if (!accepts_unsigned_tokens(settings)) source = TRY(read_key_source(settings, where));
    listener.check_bearer = [rules, source](
                                std::string_view token,
                                WallTime now) -> Expected<broker::Identity, std::string> {
        const auto keys = source ? source->keys() : nullptr;
        const auto claims = os::check_jwt(token, rules, keys.get(), now);
        if (claims) return broker::Identity{claims->subject, claims->expires_at};
        if (claims.error() == os::unknown_jwt_key) source->refresh_soon();
        return Unexpected{claims.error()};
    };
    return {};
}

Expected<CredentialSource, InputError> read_bearer_file(const std::string& url,
                                                        const std::string& where) {
    const auto read = [path = url.substr(
                           std::min<std::size_t>(url.size(), url.starts_with("file://") ? 7 : 5))] {
        const auto bytes = os::read_file(path, 1 << 20);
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

bool accepts_unsigned_tokens(const broker::Properties& settings) {
    const auto handler = settings.find(bearer_handler_key);
    return handler != settings.end() &&
           trim(handler->second).ends_with(".OAuthBearerUnsecuredValidatorCallbackHandler");
}

Expected<broker::ListenerSecurity, InputError> read_sasl_listener(broker::Properties settings,
                                                                  const std::string& where) {
    for (const auto& [key, value] : settings) {
        if (key.starts_with("listener.name.") || value.empty()) continue;
        const bool is_known = key == bearer_handler_key &&
                              (accepts_unsigned_tokens(settings) ||
                               trim(value).ends_with(".OAuthBearerValidatorCallbackHandler"));
        const bool is_own_validator =
            key.ends_with("jwt.validator.class") && !value.starts_with("org.apache.kafka.");
        if ((key.ends_with("sasl.server.callback.handler.class") && !is_known) || is_own_validator)
            return sasl_error(where,
                              key + " is not supported",
                              "remove it if you can do without it");
        if (key.ends_with(".connections.max.reauth.ms"))
            return sasl_error(where, key + " is not supported", "set it for the whole listener");
    }
    broker::ListenerSecurity listener;
    const std::string choose =
        fmt::format("set sasl.enabled.mechanisms to some of {}", all_mechanisms);
    for (const std::string_view name : split_list(settings["sasl.enabled.mechanisms"], ',')) {
        if (!broker::is_supported_mechanism(name))
            return sasl_error(where,
                              fmt::format("the mechanism {} is not supported", name),
                              choose);
        listener.mechanisms.emplace_back(name);
        if (name == "PLAIN") TRY(read_plain_users(settings, where, listener));
        if (name == "OAUTHBEARER") TRY(read_bearer(settings, where, listener));
    }
    if (listener.mechanisms.empty()) return sasl_error(where, "SASL has no mechanism", choose);
    TRY(read_sasl_time(settings,
                       "connection.failed.authentication.delay.ms",
                       1,
                       listener.failure_delay));
    TRY(read_sasl_time(settings, "connections.max.reauth.ms", 1, listener.session_max));
    return listener;
}

Expected<CredentialSource, InputError> read_credentials(broker::Properties settings,
                                                        const std::string& where) {
    const std::string mechanism(trim(settings["sasl.mechanism"]));
    if (!broker::is_supported_mechanism(mechanism))
        return sasl_error(where,
                          "the mechanism is not set, or not supported",
                          fmt::format("set it to {}", all_mechanisms));
    if (mechanism == "OAUTHBEARER")
        return read_bearer_file(std::string(trim(settings["sasl.oauthbearer.token.endpoint.url"])),
                                where);
    auto options =
        TRY(read_login_module(settings["sasl.jaas.config"], where + ": sasl.jaas.config")).options;
    options.try_emplace("username", settings["sasl.username"]);
    options.try_emplace("password", settings["sasl.password"]);
    const runtime::Credentials credentials{mechanism,
                                           options["username"],
                                           Secret(options["password"]),
                                           options["tokenauth"] == "true"};
    if (credentials.user.empty() || credentials.password.empty())
        return sasl_error(where,
                          "sasl.jaas.config has no username and password",
                          "see docs/how-to/secure.md");
    return CredentialSource([credentials] { return credentials; });
}

}  // namespace glasslog::cli
