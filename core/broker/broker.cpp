#include "core/broker/broker.hpp"

#include "core/broker/cluster/controlled_shutdown.hpp"
#include "core/broker/cluster/controller_registrar.hpp"
#include "core/broker/cluster/directory_assignments.hpp"
#include "core/broker/cluster/growth_requests.hpp"
#include "core/broker/cluster/isr_changes.hpp"
#include "core/broker/cluster/log_reports.hpp"
#include "core/broker/cluster/outage_watch.hpp"
#include "core/broker/cluster/registrar.hpp"
#include "core/broker/config/node_directories.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/disks/cordons.hpp"
#include "core/broker/disks/disk_watch.hpp"
#include "core/broker/reactor.hpp"
#include "core/broker/start_watch.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/configs/written_numbers.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/features.hpp"
#include "core/replication/directories/directory_set.hpp"
#include "core/replication/directories/lost_folders.hpp"
#include "core/replication/partition/fetch_proof.hpp"
#include "core/rpc/time_shares.hpp"
#include "core/trace/log.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace glasslog::broker {
namespace {

constexpr ReactorId first_reactor(0);

}  // namespace

// Holds the steps of start() and stop(), in their order. It runs on reactor 0. A stop can come
// between any two steps of the start, so each step returns if one has: nothing would stop what it
// begins.
class Broker::Life {
public:
    Life(std::vector<runtime::Runtime> runtimes, Config config, BrokerRules rules)
        : config_(std::move(config)),
          rules_(std::move(rules)),
          runtimes_(std::move(runtimes)),
          control_(
              runtimes_.front().with(runtimes_.front().transport.to_controllers(), metadata_disk_)),
          directories_(runtimes_.front(), log_directories(config_)) {
        CHECK(static_cast<std::int64_t>(runtimes_.size()) == config_.reactor_count);
        table_.directories = [this] { return directories(); };
        config_.groups.rules = rules_.groups;
        config_.groups.on_share_step = rules_.on_share_step;
        config_.transactions.rules = rules_.transactions;
        config_.transactions.on_step = rules_.on_transaction_step;
        for (const runtime::Runtime& runtime : runtimes_) {
            table_.reactors.push_back(std::make_unique<Reactor>(runtime, config_, table_));
        }
    }

    void start(UniqueFunction<void(Expected<Started, IoError>)> done) {
        started_ = std::move(done);
        if (!config_.zookeeper) return open_directory(std::nullopt);
        start_watch_.enter(StartStep::zookeeper);
        zookeeper_.emplace(runtimes_.front(),
                           zookeeper_options(config_, rules_),
                           [this](IoError error) { fail(std::move(error)); });
        zookeeper_->connect(
            [this](std::string cluster_id) { open_directory(std::move(cluster_id)); });
    }

    void stop(UniqueFunction<void()> done) {
        if (is_stopping_) return;
        is_stopping_ = true;
        stopped_ = std::move(done);
        start_watch_.end();
        if (log_reports_) log_reports_->stop();
        log(trace::LogLevel::info, "stopping");
        if (zookeeper_) return leave_zookeeper();
        // In a controlled shutdown the controller first moves the leadership of partitions to
        // others.
        const bool is_member = registrar_ && registrar_->stage() != LifeStage::gone;
        if (!is_member || has_lost_disk_) return stop_reactors();
        registrar_->leave();
    }

    void on_failure(UniqueFunction<void(IoError)> report) { failed_ = std::move(report); }

    Reactor& reactor(std::size_t index) { return *table_.reactors.at(index); }

    metadata::Service* metadata() { return service_.get(); }

    zookeeper::kafka::Coordination* zookeeper_mode() { return zookeeper_ ? &*zookeeper_ : nullptr; }

    metadata::ImagePtr image() const {
        if (zookeeper_) return zookeeper_->image();
        return service_ ? service_->image() : nullptr;
    }

    std::optional<protocol::WireError> rejection() const { return rejection_; }

    std::vector<DirectoryHealth> directories() const {
        return disks_ ? disks_->directories() : std::vector<DirectoryHealth>();
    }

    void subscribe(ReactorId reactor, metadata::MetadataFeed feed) {
        if (zookeeper_) return zookeeper_->subscribe(reactor, std::move(feed));
        service_->subscribe(reactor, std::move(feed));
    }

private:
    Reactor& reactor0() { return *table_.reactors.front(); }

    runtime::Random& random() { return runtimes_.front().random; }

    void log(trace::LogLevel level, std::string text) {
        trace::log(runtimes_.front().trace, level, "broker", std::move(text));
    }

    void fail(IoError error) {
        if (!started_ || is_stopping_) return;  // stop() may be called during the start
        std::exchange(started_, {})(Unexpected{std::move(error)});
    }

    // Nothing was appended, so the last stop still counts as clean. Without its marker, the next
    // start would take damage for a torn write, and cut the metadata log with all later topics.
    void refuse_log(IoError error) {
        if (!opened_->clean_shutdown || is_stopping_) return fail(std::move(error));
        directories_.close_clean(*opened_->clean_shutdown,
                                 gate_.wrap([this, error](const auto&) { fail(error); }));
    }

    // The disk has failed: no further data may be written to it.
    void lose(IoError error) {
        if (std::exchange(has_lost_disk_, true)) return;
        log(trace::LogLevel::error,
            "stopping the broker, because its log directory has failed: " + error.text());
        if (started_) return fail(std::move(error));
        if (failed_) failed_(std::move(error));
    }

    // Each reactor responds to pending requests and closes its logs.
    void stop_reactors() {
        if (disks_) disks_->stop();
        metadata_disk_.give_up();
        stopping_left_ = table_.reactors.size();
        for (std::size_t i = 0; i < table_.reactors.size(); ++i) {
            reactor0().tell(ReactorId(static_cast<std::int32_t>(i)), [this](Reactor& there) {
                there.stop([this, &there](bool is_clean) {
                    there.tell(first_reactor,
                               [this, is_clean](Reactor&) { reactor_stopped(is_clean); });
                });
            });
        }
    }

    // cluster_id is set only in ZooKeeper mode.
    void open_directory(std::optional<std::string> cluster_id) {
        if (is_stopping_) return;
        start_watch_.enter(StartStep::logs);
        storage::OpenDirectory how = how_to_open(config_, cluster_id, random());
        if (rules_.storage.integrity == storage::IntegrityRule::trusts_disk)
            how.writers = storage::Writers::unchecked;
        directories_.open(how,
                          gate_.wrap([this](Expected<storage::OpenedDirectory, IoError> opened) {
                              if (!opened) return fail(std::move(opened).error());
                              take_directory(std::move(*opened));
                          }));
    }

    void take_directory(storage::OpenedDirectory opened) {
        if (is_stopping_) return;
        opened_ = std::make_shared<const storage::OpenedDirectory>(std::move(opened));
        if (auto error = unusable_directories(config_, *opened_))
            return refuse_log(std::move(*error));
        replication::DirectorySet::Hooks hooks{
            .placed = [this](const auto& id, const Uuid& in) { assignments_->report(id, in); },
            .failed = [this](const Uuid& directory) { report_failed(directory); }};
        places_.emplace(runtimes_.front(),
                        directories_,
                        std::move(hooks),
                        config_.is_metadata_apart);
        const auto stop_node = [this](IoError error) { lose(std::move(error)); };
        const auto looked = [this](Duration interval) { outages_->look(interval); };
        disks_.emplace(
            runtimes_.front(),
            config_,
            DiskWatch::Parts{table_, directories_, *places_, metadata_disk_, stop_node, looked});
        log(trace::LogLevel::info, opened_text(config_, *opened_));
        listen_here();
    }

    // Reactor 0 binds the ports; then the others listen on the same ports.
    void listen_here() {
        for (const ListenerAddress& listener : config_.listeners) {
            auto bound = reactor0().server().listen(listener.bind);
            if (!bound) return fail(std::move(bound).error());
            result_.listening.push_back(*bound);
        }
        for (ListenerAddress& listener : config_.quorum.listeners) {
            auto bound = reactor0().server().listen(listener.bind);
            if (!bound) return fail(std::move(bound).error());
            if (listener.advertised.port == 0) listener.advertised.port = bound->port;
            result_.controllers_listening.push_back(*bound);
        }
        listening_left_ = table_.reactors.size() - 1;
        if (listening_left_ == 0) return start_metadata();
        for (std::size_t i = 1; i < table_.reactors.size(); ++i) {
            reactor0().tell(ReactorId(static_cast<std::int32_t>(i)),
                            [this, bound = result_.listening](Reactor& there) {
                                auto error = listen_on(there, bound);
                                there.tell(first_reactor,
                                           [this, error = std::move(error)](Reactor&) mutable {
                                               if (error) return fail(std::move(*error));
                                               if (--listening_left_ == 0) start_metadata();
                                           });
                            });
        }
    }

    std::optional<IoError> listen_on(Reactor& there,
                                     const std::vector<runtime::Endpoint>& bound) const {
        for (std::size_t i = 0; i < bound.size(); ++i) {
            runtime::ListenerConfig listener = config_.listeners[i].bind;
            listener.endpoint.port = bound[i].port;
            auto same = there.server().listen(listener);
            if (!same) return std::move(same).error();
        }
        return std::nullopt;
    }

    void start_metadata() {
        if (is_stopping_) return;
        result_.cluster_id = opened_->meta.cluster_id;
        if (zookeeper_) return load_from_zookeeper();
        metadata::ServiceOptions options = service_options(config_, *opened_, rules_);
        options.quorum.answer_bytes_left = [this] {
            return reactor0().server().answer_bytes_left();
        };
        service_ =
            std::make_unique<metadata::Service>(control_, directories_.at(0), std::move(options));
        apis_ = std::make_unique<ControllerApis>(control_,
                                                 *service_,
                                                 config_,
                                                 opened_->meta.cluster_id);
        channel_ = std::make_unique<ControllerChannel>(control_, *service_, *apis_, config_);
        service_->on_failure([this](IoError error) { lose(std::move(error)); });
        service_->on_controller_change([this] {
            const bool was_active = std::exchange(is_active_, service_->is_active());
            if (was_active != is_active_) {
                log(trace::LogLevel::info,
                    is_active_ ? "this node is the active controller"
                               : "this node is no longer the active controller");
            }
            channel_->controller_changed();
            if (watch_) watch_->controller_changed();
            if (registrar_) registrar_->controller_changed();
            if (controller_registrar_) controller_registrar_->send();
        });
        service_->start(gate_.wrap([this](Expected<void, IoError> started) {
            if (!started) return refuse_log(std::move(started).error());
            if (is_stopping_) return;
            watch_for_acls();
            start_watch_.set_metadata(*service_);
            disks_->attach(*service_);
            start_watch_.enter(StartStep::controller);
            if (config_.get(settings::glasslog_fast_fence)) {
                watch_ = std::make_unique<BrokerWatch>(runtimes_.front(), *service_);
            }
            reactor0().attach_control(channel_.get(), apis_.get(), watch_.get());
            if (config_.roles.is_controller && !config_.quorum.listeners.empty()) {
                register_controller();
            }
            if (config_.roles.is_broker) return join_cluster();
            become_started();
        }));
    }

    // Ends a node that cannot be a member of its cluster, during its start or later.
    void reject(protocol::WireError why) {
        if (!is_stopping_) rejection_ = why;
        IoError error{.subject = config_.log_directory,
                      .detail = registration_failure(why, config_, opened_->meta.directory_id)};
        if (started_ || is_stopping_) return fail(std::move(error));
        log(trace::LogLevel::error, "stopping: " + error.text());
        if (failed_) std::exchange(failed_, {})(std::move(error));
    }

    // Stops a node that would ignore the cluster's ACLs, during its start or later. A node that has
    // not caught up may know only of ACLs that have since been deleted.
    void watch_for_acls() {
        if (!is_authorizer_undecided(config_)) return;
        subscribe(first_reactor, [this](const metadata::ImagePtr& image) {
            if (is_stopping_ || !would_ignore_acls(config_, *image)) return;
            if (!zookeeper_ && !service_->has_caught_up()) return;
            runtimes_.front().executor.post(gate_.wrap([this] { stop_for_acls(); }));
        });
    }

    void stop_for_acls() {
        stop([this] {
            IoError error = ignored_acls_error(config_);
            if (started_) return std::exchange(started_, {})(Unexpected{std::move(error)});
            if (failed_) std::exchange(failed_, {})(std::move(error));
        });
    }

    std::int16_t protocol_number(const ListenerAddress& listener) const {
        return static_cast<std::int16_t>(protocol_of(config_, listener.bind.name));
    }

    void register_controller() {
        protocol::ControllerRegistrationRequest request;
        request.controller_id = config_.node_id;
        request.incarnation_id = random_id(random(), "controller-incarnation");
        for (const ListenerAddress& listener : config_.quorum.listeners) {
            const runtime::Endpoint& advertised = listener.advertised;
            request.listeners.push_back(
                {listener.bind.name, advertised.host, advertised.port, protocol_number(listener)});
        }
        request.features = registered_features(rules_);
        controller_registrar_ = std::make_unique<ControllerRegistrar>(
            runtimes_.front(),
            *channel_,
            *service_,
            std::move(request),
            [this] { reject(protocol::WireError::unsupported_version); });
        controller_registrar_->send();
    }

    void join_cluster() {
        protocol::BrokerRegistrationRequest request = registration();
        incarnation_ = request.incarnation_id;
        registrar_ = std::make_unique<Registrar>(runtimes_.front(),
                                                 *channel_,
                                                 *service_,
                                                 std::move(request),
                                                 config_.life);
        open_controller_clients(registrar_->epoch());
        registrar_->start([this](LifeStage stage) { enter(stage); },
                          [this](protocol::WireError error) { reject(error); });
    }

    void open_controller_clients(const BrokerEpoch& epoch) {
        producer_ids_ =
            std::make_unique<ProducerIds>(runtimes_.front(), *channel_, epoch, config_.node_id);
        reactor0().attach_producer_ids(producer_ids_.get());
        isr_changes_ = std::make_unique<IsrChanges>(
            runtimes_.front(),
            *channel_,
            epoch,
            config_.node_id,
            [this](const replication::PartitionId& id, replication::IsrAltered answer) {
                const ReactorId owner =
                    replication::reactor_of(id, static_cast<std::int32_t>(config_.reactor_count));
                reactor0().tell(owner, [id, answer = std::move(answer)](Reactor& there) {
                    there.replicas().isr_altered(id, answer);
                });
            });
        LogReports::Hooks hooks{
            .describe = [this](auto ids, auto done) { describe_logs(ids, std::move(done)); },
            .withdrawal_ignored = [this] { leave_for_withdrawal(); }};
        log_reports_.emplace(runtimes_.front(),
                             *channel_,
                             epoch,
                             config_.node_id,
                             std::move(hooks));
    }

    void describe_logs(const std::vector<replication::PartitionId>& ids,
                       UniqueFunction<void(LogReports::Reports)> done) {
        const std::size_t count = table_.reactors.size();
        std::vector<std::vector<replication::PartitionId>> shares(count);
        for (const replication::PartitionId& id : ids) {
            const ReactorId owner = replication::reactor_of(id, static_cast<std::int32_t>(count));
            shares[static_cast<std::size_t>(owner.value())].push_back(id);
        }
        describing_ = {count, {}, std::move(done)};
        for (std::size_t i = 0; i < count; ++i) {
            auto describe = [this, share = std::move(shares[i])](Reactor& there) {
                LogReports::Reports reports;
                for (const replication::PartitionId& id : share)
                    reports.push_back(there.replicas().describe_log(id));
                there.tell(first_reactor,
                           [this, reports = std::move(reports)](Reactor&) { described(reports); });
            };
            reactor0().tell(ReactorId(static_cast<std::int32_t>(i)), std::move(describe));
        }
    }

    void described(const LogReports::Reports& reports) {
        describing_.reports.insert(describing_.reports.end(), reports.begin(), reports.end());
        if (--describing_.left == 0)
            std::exchange(describing_.done, {})(std::move(describing_.reports));
    }

    void load_from_zookeeper() {
        start_watch_.enter(StartStep::zookeeper);
        const auto locate = [this]() -> std::optional<runtime::Endpoint> {
            const metadata::ImagePtr now = image();
            const metadata::Broker* const controller = now->find_broker(now->controller);
            const auto* const at = controller == nullptr
                                       ? nullptr
                                       : controller->find_endpoint(config_.replication_listener);
            if (at == nullptr) return std::nullopt;
            return runtime::Endpoint{at->host, at->port};
        };
        channel_ = std::make_unique<ControllerChannel>(runtimes_.front(), locate, config_);
        reactor0().attach_control(channel_.get(), nullptr, nullptr);
        reactor0().attach_zookeeper_mode(&*zookeeper_);
        open_controller_clients(zookeeper_->epoch());
        const protocol::BrokerRegistrationRequest advertised = registration();
        metadata::Broker self{.id = config_.node_id, .rack = advertised.rack};
        self.previous_epoch = opened_->partitions.empty() ? zookeeper::kafka::epoch_without_replicas
                                                          : advertised.previous_broker_epoch;
        // A directory without an id can get one later, and would then look like another.
        if (std::ranges::none_of(advertised.log_dirs, &Uuid::is_zero))
            self.log_directories = advertised.log_dirs;
        for (const auto& one : advertised.listeners)
            self.endpoints.push_back({one.name, one.host, one.port, one.security_protocol});
        zookeeper::kafka::TopicIds on_disk;
        for (const storage::FoundPartition& found : opened_->partitions) {
            Uuid& id = on_disk[found.name.topic];
            id = found.topic_id.value_or(id);
        }
        zookeeper_->load(std::move(self), std::move(on_disk), [this] {
            watch_for_acls();
            report_missing_folders(*opened_, *image(), runtimes_.front().trace);
            open_logs();
        });
    }

    // The controller sends UpdateMetadata to a broker that serves, and then the start is complete.
    void join_zookeeper() {
        start_watch_.enter(StartStep::zookeeper_id);
        zookeeper_->join({.on_registered =
                              [this] {
                                  start_watch_.enter(StartStep::update_metadata);
                                  serve();
                              },
                          .on_metadata =
                              [this] {
                                  channel_->controller_changed();
                                  become_started();
                              }});
    }

    // Closing the session removes the broker's ephemeral znodes at once.
    void leave_zookeeper() {
        auto close = [this] { zookeeper_->close([this] { stop_reactors(); }); };
        if (!is_serving_ || has_lost_disk_) return close();
        const protocol::ControlledShutdownRequest request{config_.node_id, zookeeper_->epoch()};
        shutdown_.emplace(runtimes_.front(), *channel_, request, config_.life, std::move(close));
    }

    protocol::BrokerRegistrationRequest registration() {
        protocol::BrokerRegistrationRequest request;
        request.broker_id = config_.node_id;
        request.cluster_id = opened_->meta.cluster_id;
        request.incarnation_id =
            replication::proving_incarnation(random_id(random(), "incarnation"));
        request.log_dirs = directory_ids(directories_);
        if (config_.is_metadata_apart) request.log_dirs.erase(request.log_dirs.begin());
        request.previous_broker_epoch = epoch_of_complete_logs(*opened_, runtimes_.front().trace);
        for (std::size_t i = 0; i < config_.listeners.size(); ++i) {
            runtime::Endpoint advertised = config_.listeners[i].advertised;
            if (advertised.port == 0) advertised.port = result_.listening[i].port;
            request.listeners.push_back({config_.listeners[i].bind.name,
                                         advertised.host,
                                         advertised.port,
                                         protocol_number(config_.listeners[i])});
        }
        request.features = registered_features(rules_);
        if (runtimes_.front().store != nullptr)
            request.features.push_back({std::string(metadata::cleaned_remote_metadata), 0, 1});
        for (const auto& [name, number] : metadata::numbers_for_controller(config_.properties))
            request.features.push_back({name, 0, number});
        if (const std::string* rack = config_.find(settings::broker_rack)) request.rack = *rack;
        return request;
    }

    void enter(LifeStage stage) {
        if (is_stopping_) {
            if (stage == LifeStage::gone) stop_reactors();
            return;
        }
        if (stage == LifeStage::recovery) {
            if (auto warning = ignored_min_isr_warning(config_, *image()))
                log(trace::LogLevel::warning, std::move(*warning));
            assignments_.emplace(runtimes_.front(),
                                 *channel_,
                                 *registrar_,
                                 *service_,
                                 directories_,
                                 config_.properties);
            follow_cordons(*image());
            places_->fail_unopened();
            if (has_lost_disk_) return;
            assignments_->report_missing(*opened_, [this] { open_logs(); });
        }
        if (stage != LifeStage::running) return;
        serve();
        become_started();
    }

    void open_logs() {
        if (is_stopping_) return;
        start_watch_.enter(StartStep::logs);
        const auto found = without_cordoned_moves(opened_,
                                                  cordoned_directories(config_, *image()),
                                                  runtimes_.front().trace);
        if (rules_.storage.integrity != storage::IntegrityRule::checks) return open_logs_in(found);
        replication::LostFolders lost = replication::find_lost_folders(found,
                                                                       directories_,
                                                                       *image(),
                                                                       config_.node_id,
                                                                       config_.is_metadata_apart);
        if (!lost.sealing) return open_logs_in(lost.opened);
        runner_.run(std::move(lost.sealing),
                    [this, opened = lost.opened](const Expected<void, IoError>& sealed) {
                        ignore(sealed, "recovery writes the seal, too, or its replica fails");
                        open_logs_in(opened);
                    });
    }

    void open_logs_in(const std::shared_ptr<const storage::OpenedDirectory>& opened) {
        if (is_stopping_) return;
        opening_left_ = table_.reactors.size();
        for (std::size_t i = 0; i < table_.reactors.size(); ++i) {
            reactor0().tell(ReactorId(static_cast<std::int32_t>(i)),
                            [this, image = image(), opened](Reactor& there) {
                                open_logs_on(there, image, opened);
                            });
        }
    }

    // Runs on that reactor.
    void open_logs_on(Reactor& there,
                      const metadata::ImagePtr& image,
                      std::shared_ptr<const storage::OpenedDirectory> opened) {
        there.set_cluster_id(opened->meta.cluster_id);
        replication::ReplicaOptions options = replica_options(config_, rules_);
        options.opened = std::move(opened);
        options.fetcher.incarnation = incarnation_;
        there.set_image(image);
        there.open_replicas(*places_, std::move(options));
        there.replicas().on_failure([this, &there](IoError error) {
            there.tell(first_reactor, [this, error = std::move(error)](Reactor&) mutable {
                lose(std::move(error));
            });
        });
        there.replicas().on_offline([this, &there](const replication::PartitionId& id) {
            there.tell(first_reactor, [this, id](Reactor&) { report_lost(id); });
        });
        there.replicas().on_online([this, &there](const replication::PartitionId& id) {
            there.tell(first_reactor, [this, id](Reactor&) { report_back(id); });
        });
        there.replicas().on_late_append(
            [&there](std::string_view tenant, Instant began, std::size_t bytes) {
                there.server().time_shares().charge(tenant, began, bytes);
            });
        there.replicas().on_alter_isr(
            [this, &there](const replication::PartitionId& id, replication::AlterIsr change) {
                there.tell(first_reactor, [this, id, change = std::move(change)](Reactor&) mutable {
                    isr_changes_->ask(id, std::move(change));
                });
            });
        there.replicas().start(image, [this, &there] {
            std::vector<replication::PartitionId> intact;
            for (const replication::LogSize& log : there.replicas().log_sizes()) {
                if (log.size_bytes > 0) intact.push_back(log.partition);
            }
            there.tell(first_reactor, [this, intact = std::move(intact)](Reactor&) {
                if (assignments_) assignments_->note_intact(intact);
                if (--opening_left_ > 0 || is_stopping_) return;
                if (zookeeper_) return join_zookeeper();
                start_watch_.enter(StartStep::controller);
                registrar_->logs_ready();
            });
        });
    }

    // The controller takes a replica that leaves a failed directory for a new, empty one. So it
    // must first hear of the replicas that have left before, or they would lose their place in the
    // ELR. The scenario `moved-from-a-failed-directory` checks it.
    void report_failed(const Uuid& directory) {
        if (places_->have_all_failed()) {
            return lose({.subject = settings::log_dirs.key,
                         .detail = "all directories have failed; repair their disks, or replace "
                                   "and format them; then restart the broker"});
        }
        const metadata::ImagePtr now = image();
        const metadata::Broker* const self = now->find_broker(config_.node_id);
        if (metadata::has_directory_ids(*now) && self != nullptr &&
            !self->log_directories.empty()) {
            const auto report = [this, directory] { registrar_->report_failed(directory); };
            return assignments_ ? assignments_->await_moves(report) : report();
        }
        lose({.subject = settings::log_dirs.key,
              .detail = "the broker has registered with a metadata.version below 3.7, so only its "
                        "end moves the leadership; remove the cause, then restart the broker"});
    }

    void report_lost(const replication::PartitionId& id) {
        if (assignments_) assignments_->report_lost(id);
        log_reports_->set_withdrawn(id, true);
    }

    void leave_for_withdrawal() {
        if (!zookeeper_) return;
        lose({.subject = config_.log_directory,
              .detail = "a partition has failed, and Kafka's controller moves its leadership only "
                        "when this broker ends; remove the cause, then restart the broker"});
    }

    void report_back(const replication::PartitionId& id) {
        log_reports_->set_withdrawn(id, false);
        if (!assignments_) return;
        assignments_->report_back(id);
        places_->report_place(id);
    }

    void serve() {
        if (is_stopping_ || has_lost_disk_ || is_serving_) return;
        is_serving_ = true;
        growth_.emplace(runtimes_.front(), *channel_, config_);
        const BrokerEpoch& epoch = zookeeper_ ? zookeeper_->epoch() : registrar_->epoch();
        outages_.emplace(reactor0(), *channel_, epoch);
        disks_->serve(*channel_, epoch);
        for (std::size_t i = 0; i < table_.reactors.size(); ++i) {
            const ReactorId id(static_cast<std::int32_t>(i));
            reactor0().tell(id, [this](Reactor& there) {
                outages_->renew_lease(there);
                there.become_ready();
            });
            subscribe(id, [this, id](metadata::ImagePtr image) {
                const bool is_tended = id == first_reactor && !is_stopping_;
                if (is_tended) apply_delete_delay(*image);
                if (is_tended && assignments_) assignments_->follow_image();
                if (is_tended && registrar_) follow_cordons(*image);
                if (is_tended) follow_logs(image);
                if (is_tended) growth_->follow_image(image);
                table_.at(id).set_image(std::move(image));
            });
        }
    }

    void follow_cordons(const metadata::Image& image) {
        const std::set<std::size_t> cordoned = cordoned_directories(config_, image);
        std::vector<Uuid> ids;
        for (const std::size_t index : cordoned)
            ids.push_back(directories_.opened(index).meta.directory_id);
        places_->set_cordoned(cordoned);
        registrar_->report_cordoned(std::move(ids));
    }

    void follow_logs(const metadata::ImagePtr& image) {
        log_reports_->follow_image(image);
        if (zookeeper_ && !log_reports_->has_unproven_logs()) zookeeper_->vouch_for_logs();
    }

    void apply_delete_delay(const metadata::Image& image) {
        const std::int64_t delay_ms =
            metadata::topic_value({image, config_.properties, config_.node_id},
                                  "",
                                  settings::file_delete_delay_ms);
        disks_->set_delete_delay(
            Duration::milliseconds(std::min<std::int64_t>(delay_ms, INT32_MAX)));
    }

    void become_started() {
        if (is_stopping_ || !started_) return;
        directories_.end_adoption();
        if (config_.roles.is_broker) start_watch_.end();  // a controller still needs a leader
        for (const auto* group : {&result_.listening, &result_.controllers_listening}) {
            for (const runtime::Endpoint& endpoint : *group)
                log(trace::LogLevel::info, fmt::format("listening on {}", endpoint.text()));
        }
        std::exchange(started_, {})(result_);
    }

    void reactor_stopped(bool is_clean) {
        is_clean_ = is_clean_ && is_clean;
        if (--stopping_left_ > 0) return;
        if (zookeeper_ && opened_) return close_directory(true);
        if (!service_) return finish();
        service_->stop(gate_.wrap([this](bool is_log_clean) { close_directory(is_log_clean); }));
    }

    // The clean-shutdown marker is written last, and only if every log was closed. With a marker,
    // the controller trusts this broker to have all its records, and could elect it although the
    // unsynced end of a log is lost.
    void close_directory(bool is_log_clean) {
        if (!is_clean_ || !is_log_clean || has_lost_disk_) {
            log(trace::LogLevel::warning,
                "unclean shutdown: some logs could not be closed; they will be recovered at "
                "the next start");
            return finish();
        }
        BrokerEpoch epoch = registrar_ ? registrar_->epoch() : no_broker_epoch;
        if (zookeeper_) epoch = zookeeper_->complete_epoch();
        directories_.close_clean(epoch, gate_.wrap([this](Expected<void, IoError> closed) {
            if (!closed) log(trace::LogLevel::error, closed.error().text());
            finish();
        }));
    }

    void finish() {
        log(trace::LogLevel::info, "stopped");
        stopped_();
    }

    Config config_;
    BrokerRules rules_;
    std::vector<runtime::Runtime> runtimes_;
    storage::PatientDisk metadata_disk_{runtimes_.front()};
    runtime::Runtime control_;  // reactor 0's runtime, for the metadata log and the controllers
    ReactorTable table_;
    storage::LogDirectories directories_;
    storage::JobRunner runner_{runtimes_.front().executor, runtimes_.front().disk};
    std::optional<replication::DirectorySet> places_;         // set when the directories are open
    std::shared_ptr<const storage::OpenedDirectory> opened_;  // read by all reactors, never changed
    std::optional<zookeeper::kafka::Coordination> zookeeper_;  // instead of service_ and registrar_
    std::unique_ptr<metadata::Service> service_;
    std::unique_ptr<ControllerApis> apis_;
    std::unique_ptr<ControllerChannel> channel_;
    std::unique_ptr<BrokerWatch> watch_;
    std::unique_ptr<ControllerRegistrar>
        // Only a controller with listeners has this.
        controller_registrar_;
    Uuid incarnation_;                      // set before any reactor opens its logs
    std::unique_ptr<Registrar> registrar_;  // only a broker has this
    std::unique_ptr<ProducerIds> producer_ids_;
    std::unique_ptr<IsrChanges> isr_changes_;
    std::optional<DirectoryAssignments> assignments_;
    std::optional<LogReports> log_reports_;
    std::optional<GrowthRequests> growth_;

    struct Describing {
        std::size_t left = 0;  // reactors
        LogReports::Reports reports;
        UniqueFunction<void(LogReports::Reports)> done;
    };

    Describing describing_;
    std::optional<ControlledShutdown> shutdown_;
    std::optional<OutageWatch> outages_;
    std::optional<DiskWatch> disks_;
    StartWatch start_watch_{runtimes_.front(), config_};
    Started result_;
    std::size_t listening_left_ = 0;
    std::size_t opening_left_ = 0;
    std::size_t stopping_left_ = 0;
    bool is_active_ = false;  // whether this node was the active controller at the last change
    bool is_stopping_ = false;
    bool is_serving_ = false;
    bool is_clean_ = true;  // all reactors that have stopped closed their logs cleanly
    bool has_lost_disk_ = false;
    std::optional<protocol::WireError> rejection_;
    UniqueFunction<void(IoError)> failed_;
    UniqueFunction<void(Expected<Started, IoError>)> started_;
    UniqueFunction<void()> stopped_;
    runtime::Gate gate_;
};

Broker::Broker(std::vector<runtime::Runtime> runtimes, Config config, BrokerRules rules)
    : life_(std::make_unique<Life>(std::move(runtimes), std::move(config), std::move(rules))) {}

Broker::~Broker() = default;

void Broker::start(UniqueFunction<void(Expected<Started, IoError>)> done) {
    life_->start(std::move(done));
}

void Broker::on_failure(UniqueFunction<void(IoError)> report) {
    life_->on_failure(std::move(report));
}

void Broker::stop(UniqueFunction<void()> done) {
    life_->stop(std::move(done));
}

Reactor& Broker::reactor(std::size_t index) {
    return life_->reactor(index);
}

metadata::Service* Broker::metadata() {
    return life_->metadata();
}

zookeeper::kafka::Coordination* Broker::zookeeper_mode() {
    return life_->zookeeper_mode();
}

metadata::ImagePtr Broker::image() const {
    return life_->image();
}

std::optional<protocol::WireError> Broker::rejection() const {
    return life_->rejection();
}

std::vector<DirectoryHealth> Broker::directories() const {
    return life_->directories();
}

void Broker::subscribe(metadata::MetadataFeed feed) {
    life_->subscribe(first_reactor, std::move(feed));
}

}  // namespace glasslog::broker
