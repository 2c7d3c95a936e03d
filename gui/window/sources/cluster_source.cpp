#include "gui/window/sources/cluster_source.hpp"

#include "core/os/os_clock.hpp"
#include "core/os/trace/trace_feed.hpp"
#include "core/trace/file/merge.hpp"
#include "gui/window/sources/client_roster.hpp"
#include "gui/window/sources/observer.hpp"
#include "gui/window/sources/piece_sink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <set>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr std::size_t feed_piece_bytes = 256 * 1024;
constexpr Duration poll_interval = Duration::seconds(1);
constexpr std::int64_t partitions_per_interval = 10'000;  // larger clusters are polled less often
constexpr Duration login_pause = Duration::seconds(10);   // a cluster may lock a user out
constexpr Duration beat_interval = Duration::milliseconds(100);
constexpr Duration detection_max = Duration::milliseconds(200);  // for the end of a feed
constexpr Duration turn_length = Duration::milliseconds(20);  // for client requests and for feeds

// Only nodes on this machine can be watched.
bool is_local(const std::string& host) {
    return host == "localhost" || host == "::1" || host.starts_with("127.");
}

// No file of the merger has the number 0, so these ids are free.
trace::EventId own_event_id(trace::EventId id) {
    return trace::EventId(id.value() * 100);
}

// A client keeps the addresses with which it was made.
struct PollingClients {
    PollingClients(const runtime::Runtime& runtime, const client::ClusterConfig& config)
        : cluster(runtime, config),
          survey(cluster),
          quorum(runtime, config, client::BootstrapKind::brokers) {}

    client::Cluster cluster;
    client::Survey survey;
    client::QuorumAdmin quorum;
};

// File 0 is the trace of this source, with the answers of the cluster; each connection to a feed is
// another file.
class ClusterSource final : public AttachedSource {
public:
    explicit ClusterSource(const ClusterAccess& access)
        : access_(access),
          reactor_(access),
          roster_([this] { return own_event_id(observer_.next_id()); }, peer_process) {
        trace::ClockOrigin origin = clock_.origin();
        origin.steady_ns += begun_.nanoseconds();
        const trace::TraceHeader header{.build = "glasslog",
                                        .configuration = "attached to " + access.text(),
                                        .origin = origin,
                                        .is_attached = true};
        writer_ = std::make_unique<trace::TraceWriter>(own_, header);
        // The first event fixes time 0 of the merged trace.
        const auto number = merger_.add(watching_client_id, header);
        if (number) merger_.take(*number, observer_.make({}, no_node, kinds::TimeReached{}));
        begin();
    }

    ~ClusterSource() override { finish(); }

    bool is_live() const override { return true; }

    std::map<NodeId, runtime::Endpoint> brokers() const override {
        const std::lock_guard lock(mutex_);
        return brokers_;
    }

    std::optional<client::ClientError> error() const override {
        const std::lock_guard lock(mutex_);
        return error_;
    }

protected:
    Piece read() override;
    void place(std::size_t file, trace::Event event, std::vector<trace::Event>& out) override;

    bool is_sampled() const override { return is_sampled_; }

private:
    // `file` identifies the trace of the feed.
    struct Feed {
        NodeId node = no_node;
        os::Descriptor socket;
        std::size_t file = 0;
        bool has_sent = false;
        Instant last_event = {};
    };

    void poll();
    void connect_brokers();
    void ask_offsets_and_groups();
    void ask_details_and_quorum();
    void observe();
    void connect(NodeId node, const runtime::Endpoint& endpoint);
    void add(const trace::Event& event);
    std::optional<Piece> read_feed();
    void end_feed(std::size_t index);
    void set_error(const std::optional<client::ClientError>& error);

    const client::ClusterView& view() const { return clients_->cluster.view(); }

    // The clock counts from the start of the process, which may have shown other things for hours.
    Instant now() const { return Instant() + (clock_.now() - begun_); }

    os::OsClock clock_;
    Instant begun_ = clock_.now();
    ClusterAccess access_;
    ClientReactor reactor_;
    std::optional<PollingClients> clients_;
    PieceSink own_;
    std::unique_ptr<trace::TraceWriter> writer_;
    ClusterObserver observer_;
    ClientRoster roster_;
    trace::TraceMerger merger_;
    std::map<std::size_t, std::size_t> numbers_;  // the merger's number for each file
    std::vector<Feed> feeds_;
    std::size_t files_ = 1;
    std::size_t next_feed_ = 0;

    mutable std::mutex mutex_;  // guards the next two, which the thread of the window reads
    std::map<NodeId, runtime::Endpoint> brokers_;
    std::optional<client::ClientError> error_;

    bool is_asking_ = false;
    Instant asked_;
    Instant next_poll_;
    Instant next_beat_;
    std::set<NodeId> sampled_;  // running brokers without a feed
    std::atomic<bool> is_sampled_ = false;
    std::optional<client::QuorumView> voters_;
    std::string problem_;

    std::set<NodeId> stopped_;   // ended cleanly
    std::set<NodeId> ended_;     // and not connected again
    std::set<NodeId> refusing_;  // their feed has too many watchers, or another user
};

// Asks for metadata, then for offsets and the lists of groups, and then for the details of groups
// and the quorum. A request that fails leaves out its part.
void ClusterSource::poll() {
    client::ClusterConfig config = access_.config();
    config.request_timeout = Duration::seconds(3);
    if (!clients_ || clients_->cluster.config().bootstrap != config.bootstrap)
        clients_.emplace(reactor_.runtime(), config);
    is_asking_ = true;
    asked_ = now();
    next_poll_ = asked_ + poll_interval;
    clients_->cluster.refresh_all([this](const Expected<void, client::ClientError>& done) {
        if (!done) {
            is_asking_ = false;
            refusing_.clear();
            if (done.error().code == protocol::WireError::sasl_authentication_failed)
                next_poll_ = asked_ + login_pause;
            return set_error(done.error());
        }
        access_.learn(view().brokers());
        std::int64_t partition_count = 0;
        for (const auto& [name, topic] : view().topics())
            partition_count += std::ssize(topic.partitions);
        next_poll_ = next_poll_ + poll_interval * (partition_count / partitions_per_interval);
        connect_brokers();
        ask_offsets_and_groups();
    });
}

// Before the state is requested, so that a feed has every change after that state.
void ClusterSource::connect_brokers() {
    const auto& brokers = view().brokers();
    std::erase_if(refusing_, [&](NodeId node) {
        return !brokers.contains(node) && !(voters_ && voters_->endpoints.contains(node));
    });
    sampled_.clear();
    for (const auto& [node, endpoint] : brokers) {
        connect(node, endpoint);
        const bool has_feed = std::ranges::count(feeds_, node, &Feed::node) > 0;
        if (!has_feed && !ended_.contains(node)) sampled_.insert(node);
    }
    is_sampled_ = !sampled_.empty();
    const std::lock_guard lock(mutex_);
    brokers_ = brokers;
}

void ClusterSource::ask_offsets_and_groups() {
    clients_->survey.ask_ends(observer_.choose_partitions(view(), sampled_));
    for (const auto& [node, endpoint] : view().brokers()) {
        if (sampled_.contains(node) || !observer_.has_groups_of(node))
            clients_->survey.ask_groups(node);
    }
    clients_->survey.wait([this] { ask_details_and_quorum(); });
}

void ClusterSource::ask_details_and_quorum() {
    for (const std::string& group : observer_.choose_groups(clients_->survey.result()))
        clients_->survey.ask_details(group);
    clients_->survey.wait([this] {
        clients_->quorum.describe([this](Expected<client::QuorumView, client::ClientError> found) {
            voters_.reset();
            if (found) voters_ = std::move(*found);
            observe();
        });
    });
}

void ClusterSource::observe() {
    is_asking_ = false;
    const Observation seen{asked_, view(), clients_->survey.take(), voters_, sampled_};
    const auto& error = seen.survey.error;
    set_error(error && lacks_permission(*error) ? error : std::nullopt);
    for (const trace::Event& event : observer_.see(seen))
        add(event);
    if (!voters_) return;
    for (const auto& [node, endpoints] : voters_->endpoints) {
        if (!endpoints.empty() && !view().brokers().contains(node))
            connect(node, {.host = endpoints.front().host, .port = endpoints.front().port});
    }
}

void ClusterSource::connect(NodeId node, const runtime::Endpoint& endpoint) {
    const bool is_connected = std::ranges::count(feeds_, node, &Feed::node) > 0;
    if (refusing_.contains(node)) return;
    if (is_connected || !is_local(endpoint.host) || files_ > trace::merged_files_max) return;
    auto socket = os::watch_node(endpoint.port);
    if (!socket) return;
    stopped_.erase(node);
    if (ended_.erase(node) > 0) {
        observer_.forget(node);
        asked_ = now();  // its start must follow its crash
    }
    feeds_.push_back({.node = node, .socket = std::move(*socket), .file = files_++});
}

void ClusterSource::set_error(const std::optional<client::ClientError>& error) {
    problem_ = error ? cause_and_advice(*error).text() : std::string();
    const std::lock_guard lock(mutex_);
    error_ = error;
}

void ClusterSource::add(const trace::Event& event) {
    writer_->add(event);
}

ThreadedSource::Piece ClusterSource::read() {
    reactor_.node().run_until([] { return false; }, turn_length);
    const Instant time = now();
    if (!is_asking_ && time >= next_poll_) poll();
    if (time >= next_beat_) {  // so that time goes on in an idle cluster
        next_beat_ = time + beat_interval;
        add(observer_.make(time, no_node, kinds::TimeReached{}));
        writer_->flush();
        return {.bytes = own_.take(), .problem = problem_};
    }
    return read_feed().value_or(Piece{});
}

// Reads from one feed that has bytes, in turns.
std::optional<ThreadedSource::Piece> ClusterSource::read_feed() {
    for (std::size_t i = 0; i < feeds_.size(); ++i) {
        next_feed_ = (next_feed_ + 1) % feeds_.size();
        Feed& feed = feeds_[next_feed_];
        if (!os::wait_readable({feed.socket.get()}, Duration())) continue;
        const auto bytes = os::read_some(feed.socket.get(), feed_piece_bytes);
        if (bytes && !bytes->empty()) {
            feed.has_sent = true;
            return Piece{.bytes = *bytes, .problem = {}, .file = feed.file};
        }
        end_feed(next_feed_);
        break;
    }
    return std::nullopt;
}

// Without a clean shutdown before, the process was killed. A feed that closes before its first byte
// has rejected this window.
void ClusterSource::end_feed(std::size_t index) {
    const NodeId node = feeds_[index].node;
    const bool is_refused = !feeds_[index].has_sent;
    // The other nodes react to a crash before the end of the feed is read, and must follow it.
    const Instant crash = std::max(feeds_[index].last_event, now() - detection_max);
    feeds_.erase(feeds_.begin() + std::ptrdiff_t(index));
    if (is_refused) {
        refusing_.insert(node);
        return;
    }
    if (!stopped_.contains(node))
        add(observer_.make(crash, node, kinds::NodeCrashed{trace::CrashSort::process}));
    ended_.insert(node);
}

void ClusterSource::place(std::size_t file, trace::Event event, std::vector<trace::Event>& out) {
    if (file == 0) {
        event.id = own_event_id(event.id);
        return roster_.see(std::move(event), out);
    }
    std::size_t& number = numbers_[file];
    if (number == 0) {
        const auto added = merger_.add(fmt::format("feed {}", file), *header_of(file));
        if (!added) problem_ = added.error().text();
        if (!added) return;
        number = *added;
    }
    event = merger_.take(number, std::move(event));
    const auto feed = std::ranges::find(feeds_, file, &Feed::file);
    if (feed != feeds_.end()) feed->last_event = std::max(feed->last_event, event.time);
    if (event.kind.value() == kinds::NodeStopped::kind.number) stopped_.insert(event.node);
    roster_.see(std::move(event), out);
}

}  // namespace

std::unique_ptr<AttachedSource> attach(const ClusterAccess& access) {
    return std::make_unique<ClusterSource>(access);
}

}  // namespace glasslog::gui
