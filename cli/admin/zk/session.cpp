#include "cli/admin/zk/session.hpp"

#include "core/os/settings/java_options.hpp"
#include "core/zookeeper/wire/codec.hpp"

#include <fmt/format.h>

#include <map>

namespace glasslog::cli::zk {
namespace {

using zookeeper::Error;
using zookeeper::OpCode;
using zookeeper::SessionState;

constexpr const char* jaas_advice =
    "put a user of the server into the section Client of a JAAS file, and set "
    "KAFKA_OPTS=-Djava.security.auth.login.config=FILE";

bool is_creation(OpCode op) {
    return op == OpCode::create || op == OpCode::create_container || op == OpCode::create_ttl;
}

// What happened, and what to do; {} is the path.
std::pair<const char*, const char*> words_for(OpCode op, Error error) {
    if (error == Error::no_node && is_creation(op))
        return {"the parent of {} does not exist", "create it too, with --parents"};
    if (error == Error::unimplemented && op == OpCode::create_ttl) {
        return {"cannot create {}: the ensemble does not allow a TTL",
                "set extendedTypesEnabled=true in the zoo.cfg of each server"};
    }
    static const std::map<Error, std::pair<const char*, const char*>> words{
        {Error::no_node, {"{} does not exist", "see all znodes with: glasslog zk ls -R /"}},
        {Error::node_exists,
         {"{} already exists", "change its data with: glasslog zk set {} DATA"}},
        {Error::not_empty, {"{} has children", "delete them too, with --recursive"}},
        {Error::bad_version, {"{} has another version", "see it with: glasslog zk stat {}"}},
        {Error::no_children_for_ephemerals,
         {"the parent of {} is ephemeral, and cannot have children", "use a persistent parent"}},
        {Error::no_auth,
         {"an ACL denies access to {}",
          "authenticate with --digest USER:PASSWORD or a JAAS file in KAFKA_OPTS; create and "
          "delete "
          "need a permission on the parent"}},
        {Error::invalid_acl,
         {"the ACL for {} is invalid", "see 'glasslog zk create --help'; auth:: needs --digest"}},
        {Error::bad_arguments,
         {"the path {} is invalid or reserved", "use a path such as /app/config"}},
        {Error::quota_exceeded, {"{} exceeds a quota", "see: glasslog zk ls -R /zookeeper/quota"}},
        {Error::unimplemented,
         {"the server does not support this request for {}", "use ZooKeeper 3.6 or later"}},
        {Error::sasl_required, {"the server requires SASL for {}", jaas_advice}},
        {Error::connection_loss,
         {"the connection was lost during the request for {}",
          "a change may have been made; check before you repeat it"}}};
    const auto found = words.find(error);
    if (found != words.end()) return found->second;
    return {"the request for {} failed", ""};
}

Failure interruption() {
    return {.code = ExitCode::interrupted};
}

}  // namespace

ExitCode report(const std::string& command, const Failure& failure) {
    std::fflush(stdout);
    if (!failure.what.empty()) fmt::print(stderr, "glasslog {}: {}\n", command, failure.what);
    if (!failure.advice.empty()) fmt::print(stderr, "  {}\n", failure.advice);
    return failure.code;
}

Failure unusable_input(const InputError& error) {
    return {.what = error.text(), .code = ExitCode::unusable};
}

Failure explain(const zookeeper::Request& request, Error error) {
    auto [what, advice] = words_for(request.op, error);
    if (error == Error::no_node && request.path == "/") {
        what = "the path in --server does not exist";
        advice = "omit it to see the whole tree";
    }
    // The server closes the connection without a reply.
    if (error == Error::connection_loss &&
        zookeeper::encode(request).size() > zookeeper::frame_bytes_usual)
        advice = "a server accepts at most 1 MiB (jute.maxbuffer); store less data in the znode";
    return {.what = fmt::format(fmt::runtime(what), request.path) + " (" + name(error) + ")",
            .advice = fmt::format(fmt::runtime(advice), request.path)};
}

Session::Session(const ConnectionFlags& flags)
    : flags_(flags), node_(os::OsNodeConfig{.reactors = 1, .worker_threads = 1}) {}

Session::~Session() {
    if (!client_ || client_->state() != SessionState::connected) return;
    bool is_closed = false;
    client_->close([&is_closed] { is_closed = true; });
    node_.run_until([&is_closed] { return is_closed; }, Duration::milliseconds(flags_.timeout_ms));
}

Result<runtime::Runtime> Session::runtime() {
    const runtime::Runtime plain = node_.runtimes().front();
    if (!flags_.has_tls && !flags_.key_store && !flags_.trust_store) return plain;
    os::TlsConfig config;
    if (flags_.key_store) config.key_store = {*flags_.key_store, Secret(flags_.store_password)};
    if (flags_.trust_store)
        config.trust_store = {*flags_.trust_store, Secret(flags_.store_password)};
    auto context = os::TlsContext::create(config);
    if (!context) return Unexpected{unusable_input(context.error())};
    return tls_.emplace(plain, tls_context_.emplace(std::move(*context))).secured_runtime();
}

Result<void> Session::connect(zookeeper::ClientListener listener) {
    auto ensemble = zookeeper::parse_ensemble(flags_.servers);
    if (!ensemble) {
        ensemble.error().where = "--server";
        return Unexpected{unusable_input(ensemble.error())};
    }
    const runtime::Runtime chosen = TRY(runtime());
    const auto login = os::read_zookeeper_login();
    if (!login) return Unexpected{unusable_input(login.error())};
    has_login_ = static_cast<bool>(*login);
    listener.on_login_failed = [this](const std::string& why) { login_failure_ = why; };
    blocker_.emplace();
    node_.on_terminate([this] { is_interrupted_ = true; });
    client_.emplace(
        chosen,
        zookeeper::ClientOptions{.ensemble = *ensemble,
                                 .session_timeout = Duration::milliseconds(flags_.timeout_ms),
                                 .digest_credentials = flags_.digests,
                                 .login = *login},
        std::move(listener));
    node_.run_until(
        [this] {
            return is_interrupted_ || login_failure_ ||
                   client_->state() != SessionState::connecting;
        },
        Duration::milliseconds(flags_.timeout_ms));
    if (is_interrupted_) return Unexpected{interruption()};
    if (client_->state() == SessionState::connected) return {};
    if (login_failure_) {
        return Unexpected{
            Failure{.what = fmt::format("cannot log in at {}: {}", flags_.servers, *login_failure_),
                    .advice = jaas_advice}};
    }
    const std::string& cause = client_->last_failure();
    return Unexpected{Failure{
        .what = fmt::format("no session with {} within {} ms{}",
                            flags_.servers,
                            flags_.timeout_ms,
                            cause.empty() ? "" : ": " + cause),
        .advice =
            tls_ ? "is it a secureClientPort, and do --trust-store and --key-store match its "
                   "stores? does a majority of the servers run?"
                 : "is it a clientPort without TLS, and does a majority of the servers run? name "
                   "all of them with --server, or start an ensemble with: glasslog up --zookeeper "
                   "3"}};
}

Result<zookeeper::Reply> Session::call(const zookeeper::Request& request) {
    zookeeper::Reply reply = std::move(TRY(call_all({request})).front());
    if (reply.error != Error::ok) return Unexpected{explain(request, reply.error)};
    return reply;
}

Result<std::vector<zookeeper::Reply>> Session::call_all(std::vector<zookeeper::Request> requests) {
    constexpr std::size_t in_flight_count_max = 500;
    std::vector<zookeeper::Reply> replies;
    const runtime::Gate gate;  // a reply can arrive after a timeout
    std::size_t sent = 0;
    while (replies.size() < requests.size()) {
        const std::size_t received = replies.size();
        for (; sent < std::min(requests.size(), received + in_flight_count_max); ++sent) {
            client_->send(std::move(requests[sent]), gate.wrap([&replies](zookeeper::Reply reply) {
                replies.push_back(std::move(reply));
            }));
        }
        TRY(wait([&] { return replies.size() > received; }));
    }
    return replies;
}

Result<void> Session::wait(UniqueFunction<bool()> finished) {
    const bool is_in_time = node_.run_until([&] { return is_interrupted_ || finished(); },
                                            Duration::milliseconds(flags_.timeout_ms));
    if (is_interrupted_) return Unexpected{interruption()};
    if (is_in_time) return {};
    return Unexpected{
        Failure{.what = fmt::format("no reply from {} within {} ms",
                                    client_->server().text(),
                                    flags_.timeout_ms),
                .advice = "a change may still be made; allow more time with --timeout MS"}};
}

Result<void> Session::hold(UniqueFunction<bool()> finished) {
    const auto is_expired = [this] { return client_->state() == SessionState::expired; };
    node_.run_until([&] { return is_interrupted_ || is_expired() || finished(); });
    if (!is_expired()) return {};
    return Unexpected{
        Failure{.what = "the session has expired, with its watches and ephemeral znodes",
                .advice = "run the command again"}};
}

}  // namespace glasslog::cli::zk
