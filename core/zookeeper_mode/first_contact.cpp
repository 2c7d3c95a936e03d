#include "core/zookeeper_mode/first_contact.hpp"

#include "core/base/text/parse.hpp"
#include "core/trace/log.hpp"
#include "core/zookeeper_mode/acl_znodes.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

constexpr const char* login_advice =
    "give this broker the login of the others, in the section Client of the JAAS file in "
    "KAFKA_OPTS";

}  // namespace

std::string subject_of(const Ensemble& ensemble) {
    std::vector<std::string> servers;
    for (const runtime::Endpoint& server : ensemble.servers)
        servers.push_back(server.text());
    return fmt::format("ZooKeeper at {}{}", fmt::join(servers, ","), ensemble.chroot);
}

FirstContact::FirstContact(const runtime::Runtime& runtime,
                           BrokerSession& session,
                           const ModeOptions& options,
                           Done done)
    : runtime_(runtime), session_(session), options_(options), done_(std::move(done)) {
    const Duration timeout = options.connection_timeout;
    timer_ = runtime_.executor.at(runtime_.clock.now() + timeout, gate_.wrap([this, timeout] {
        fail(fmt::format(
            "no server has responded within {} (zookeeper.connection.timeout.ms); start ZooKeeper "
            "first, for example with glasslog zookeeper zoo.cfg, or correct zookeeper.connect",
            timeout));
    }));
    session_.on_login_failure(gate_.wrap([this](std::string why) { fail(std::move(why)); }));
    session_.send_until_answered({exists("/")}, gate_.wrap([this](const Replies& root) {
        timer_.cancel();
        if (root.front().error == Error::sasl_required) {
            return fail(fmt::format("the server requires SASL; {}", login_advice));
        }
        if (root.front().error == Error::no_node) return create_chroot();
        create_first_znodes();
    }));
}

void FirstContact::create_chroot() {
    std::vector<Request> creations;
    std::string path;
    for (const std::string_view part : split_list(options_.client.ensemble.chroot, '/')) {
        path += fmt::format("/{}", part);
        creations.push_back(create(path, std::nullopt));
    }
    ClientOptions of_root = options_.client;
    of_root.ensemble.chroot.clear();
    root_session_.emplace(runtime_, std::move(of_root), [] {}, [](const WatchEvent&) {});
    create_missing(*root_session_, std::move(creations), [this] {
        root_session_->close([] {});
        create_first_znodes();
    });
}

void FirstContact::create_missing(BrokerSession& session,
                                  std::vector<Request> creations,
                                  runtime::Task done) {
    std::vector<Request> reads;
    for (const Request& creation : creations)
        reads.push_back(exists(creation.path));
    auto create_rest = [this, &session, creations = std::move(creations), done = std::move(done)](
                           const Replies& found) mutable {
        std::vector<Request> missing;
        for (std::size_t at = 0; at < found.size(); ++at) {
            if (found[at].error != Error::ok) missing.push_back(creations[at]);
        }
        session.send_until_answered(
            missing,
            gate_.wrap([this, missing, done = std::move(done)](const Replies& made) mutable {
                for (std::size_t at = 0; at < made.size(); ++at) {
                    if (made[at].error == Error::ok || made[at].error == Error::node_exists)
                        continue;
                    return fail(
                        fmt::format("cannot create the znode {}: {}; check the ACL of its parent, "
                                    "or {}",
                                    missing[at].path,
                                    name(made[at].error),
                                    login_advice));
                }
                done();
            }));
    };
    session.send_until_answered(std::move(reads), gate_.wrap(std::move(create_rest)));
}

void FirstContact::create_first_znodes() {
    std::vector<Request> creations = first_znodes(runtime_.random.draw_uuid("uuid", "cluster"));
    // A stranger must not be the first to create the folders of ACLs.
    if (options_.controller.has_authorizer || options_.protects_znodes())
        std::ranges::move(first_acl_znodes(), std::back_inserter(creations));
    create_missing(session_, std::move(creations), [this] { protect_znodes(); });
}

void FirstContact::protect_znodes() {
    if (!options_.protects_znodes()) return read_cluster_id();
    const bool has_chroot = !options_.client.ensemble.chroot.empty();
    protection_.emplace(session_, has_chroot, [this](Expected<std::size_t, std::string> changed) {
        if (!changed) return fail(std::move(changed).error());
        if (*changed > 0) {
            trace::log(
                runtime_.trace,
                trace::LogLevel::info,
                "broker",
                fmt::format("protected {} open znodes; only clients with this broker's login "
                            "can change them (zookeeper.set.acl)",
                            *changed));
        }
        read_cluster_id();
    });
}

void FirstContact::read_cluster_id() {
    auto read = [this](const Replies& replies) {
        if (const auto id = parse_cluster_id(replies.front().data)) return done_(*id);
        fail(
            fmt::format("cannot read the cluster id in the znode {}; restore it from cluster.id in "
                        "meta.properties",
                        paths::cluster_id));
    };
    session_.send_until_answered({get_data(paths::cluster_id)}, gate_.wrap(std::move(read)));
}

void FirstContact::fail(std::string why) {
    gate_.close();
    done_(Unexpected{
        IoError{.subject = subject_of(options_.client.ensemble), .detail = std::move(why)}});
}

}  // namespace glasslog::zookeeper::kafka
