#include "gui/window/sources/cluster_source.hpp"

#include "core/os/os_clock.hpp"
#include "core/os/os_node.hpp"
#include "core/os/trace/trace_feed.hpp"
#include "core/trace/file/merge.hpp"
#include "gui/window/sources/observer.hpp"
#include "gui/window/sources/piece_sink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <deque>
#include <mutex>
#include <set>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr const char* client_id = "glasslog-gui";
constexpr std::size_t feed_piece_bytes = 256 * 1024;
constexpr Duration poll_interval = Duration::seconds(1);
constexpr std::int64_t partitions_per_interval = 10'000;  // larger clusters are polled less often
constexpr Duration beat_interval = Duration::milliseconds(100);
constexpr Duration turn_length = Duration::milliseconds(20);  // for client requests and for feeds

// The node whose client has that id: "raft-client-2", "broker-2-to-controller",
// "broker-2-fetcher-0".
NodeId node_of_client(std::string_view name) {
    for (const std::string_view begin : {"raft-client-", "broker-"}) {
        if (!name.starts_with(begin)) continue;
        std::int32_t id = 0;
        const char* const end = name.data() + name.size();
        const auto read = std::from_chars(name.data() + begin.size(), end, id);
        if (read.ec == std::errc() && (read.ptr == end || *read.ptr == '-')) return NodeId(id);
    }
    return no_node;
}

// Only nodes on this machine can be watched.
bool is_local(const std::string& host) {
    return host == "localhost" || host == "::1" || host.starts_with("127.");
}

// File 0 is the trace of this source, with the answers of the cluster; each connection to a feed is
// another file.
class ClusterSource final : public ThreadedSource {
public:
    explicit ClusterSource(const runtime::Endpoint& endpoint)
        : node_({.reactors = 1, .worker_threads = 1}),
          runtime_(node_.runtimes().front()),
          config_({.bootstrap = {endpoint},
                   .client_id = client_id,
                   .request_timeout = Duration::seconds(3)}),
          cluster_(runtime_, config_),
          survey_(cluster_),
          quorum_(runtime_, config_, client::BootstrapKind::brokers) {
        const trace::TraceHeader header{.build = "glasslog",
                                        .configuration = "attached to " + endpoint.text(),
                                        .origin = clock_.origin(),
                                        .is_attached = true};
        writer_ = std::make_unique<trace::TraceWriter>(own_, header);
        // The first event fixes time 0 of the merged trace.
        const auto number = merger_.add(client_id, header);
        if (number) merger_.take(*number, observer_.make({}, no_node, kinds::TimeReached{}));
        begin();
    }

    ~ClusterSource() override { finish(); }

    bool is_live() const override { return true; }

    std::map<NodeId, runtime::Endpoint> brokers() const override {
        const std::lock_guard lock(brokers_mutex_);
        return brokers_;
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
    bool is_own(const trace::AnyKind& kind, trace::Event& event, std::vector<trace::Event>& out);

    os::OsClock clock_;
    os::OsNode node_;
    runtime::Runtime runtime_;
    client::ClusterConfig config_;
    client::Cluster cluster_;
    client::Survey survey_;
    client::QuorumAdmin quorum_;
    PieceSink own_;
    std::unique_ptr<trace::TraceWriter> writer_;
    ClusterObserver observer_;
    trace::TraceMerger merger_;
    std::map<std::size_t, std::size_t> numbers_;  // the merger's number for each file
    std::vector<Feed> feeds_;
    std::size_t files_ = 1;
    std::size_t next_feed_ = 0;

    mutable std::mutex brokers_mutex_;  // the thread of the window reads them
    std::map<NodeId, runtime::Endpoint> brokers_;

    bool is_asking_ = false;
    Instant asked_;
    Instant next_poll_;
    Instant next_beat_;
    std::set<NodeId> sampled_;  // running brokers without a feed
    std::atomic<bool> is_sampled_ = false;
    std::optional<client::QuorumView> voters_;
    std::string problem_;

    std::set<NodeId> stopped_;                // ended cleanly
    std::set<NodeId> ended_;                  // and not connected again
    std::set<NodeId> refusing_;               // their feed has too many watchers, or another user
    std::set<std::int64_t> connections_;      // open, of the merged trace
    std::set<std::int64_t> own_connections_;  // this client's, which are not shown
};

// Asks for metadata, then for offsets and the lists of groups, and then for the details of groups
// and the quorum. A request that fails leaves out its part.
void ClusterSource::poll() {
    is_asking_ = true;
    asked_ = clock_.now();
    next_poll_ = asked_ + poll_interval;
    cluster_.refresh_all([this](const Expected<void, client::ClientError>& done) {
        problem_ = done ? std::string() : done.error().text();
        if (!done) {
            is_asking_ = false;
            refusing_.clear();
            return;
        }
        std::int64_t partition_count = 0;
        for (const auto& [name, topic] : cluster_.view().topics())
            partition_count += std::ssize(topic.partitions);
        next_poll_ = next_poll_ + poll_interval * (partition_count / partitions_per_interval);
        connect_brokers();
        ask_offsets_and_groups();
    });
}

// Before the state is requested, so that a feed has every change after that state.
void ClusterSource::connect_brokers() {
    const auto& brokers = cluster_.view().brokers();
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
    const std::lock_guard lock(brokers_mutex_);
    brokers_ = brokers;
}

void ClusterSource::ask_offsets_and_groups() {
    survey_.ask_ends(observer_.choose_partitions(cluster_.view(), sampled_));
    for (const auto& [node, endpoint] : cluster_.view().brokers()) {
        if (sampled_.contains(node) || !observer_.has_groups_of(node)) survey_.ask_groups(node);
    }
    survey_.wait([this] { ask_details_and_quorum(); });
}

void ClusterSource::ask_details_and_quorum() {
    for (const std::string& group : observer_.choose_groups(survey_.result()))
        survey_.ask_details(group);
    survey_.wait([this] {
        quorum_.describe([this](Expected<client::QuorumView, client::ClientError> view) {
            voters_.reset();
            if (view) voters_ = std::move(*view);
            observe();
        });
    });
}

void ClusterSource::observe() {
    is_asking_ = false;
    const Observation seen{asked_, cluster_.view(), survey_.take(), voters_, sampled_};
    for (const trace::Event& event : observer_.see(seen))
        add(event);
    if (!voters_) return;
    for (const auto& [node, endpoints] : voters_->endpoints) {
        if (!endpoints.empty() && !cluster_.view().brokers().contains(node))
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
        asked_ = clock_.now();  // its start must follow its crash
    }
    feeds_.push_back({.node = node, .socket = std::move(*socket), .file = files_++});
}

void ClusterSource::add(const trace::Event& event) {
    writer_->add(event);
}

ThreadedSource::Piece ClusterSource::read() {
    node_.run_until([] { return false; }, turn_length);
    const Instant now = clock_.now();
    if (!is_asking_ && now >= next_poll_) poll();
    if (now >= next_beat_) {  // so that time goes on in an idle cluster
        next_beat_ = now + beat_interval;
        add(observer_.make(now, no_node, kinds::TimeReached{}));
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
    feeds_.erase(feeds_.begin() + std::ptrdiff_t(index));
    if (is_refused) {
        refusing_.insert(node);
        return;
    }
    if (!stopped_.contains(node))
        add(observer_.make(clock_.now(), node, kinds::NodeCrashed{trace::CrashSort::process}));
    ended_.insert(node);
}

void ClusterSource::place(std::size_t file, trace::Event event, std::vector<trace::Event>& out) {
    if (file == 0) {
        event.id = trace::EventId(event.id.value() * 100);  // no file of the merger has number 0
        return out.push_back(std::move(event));
    }
    std::size_t& number = numbers_[file];
    if (number == 0) {
        const auto added = merger_.add(fmt::format("feed {}", file), *header_of(file));
        if (!added) problem_ = added.error().text();
        if (!added) return;
        number = *added;
    }
    event = merger_.take(number, std::move(event));
    if (event.kind.value() == kinds::NodeStopped::kind.number) stopped_.insert(event.node);
    const trace::AnyKind kind = trace::decode(event);
    if (!is_own(kind, event, out)) out.push_back(std::move(event));
}

// True for the requests of this window. Also reports a connection that is older than the feed, and
// the node at the other end of a connection within the cluster.
bool ClusterSource::is_own(const trace::AnyKind& kind,
                           trace::Event& event,
                           std::vector<trace::Event>& out) {
    trace::AnyKind copy = trace::decode(event);
    const auto* const connection = copy.field<std::int64_t>("connection");
    if (connection == nullptr) return false;
    if (kind.is<kinds::ConnectionClosed>()) connections_.erase(*connection);
    if (kind.is<kinds::ConnectionClosed>()) return own_connections_.erase(*connection) > 0;
    const auto* const named = kind.as<kinds::ClientNamed>();
    if (named != nullptr && named->name == client_id) own_connections_.insert(*connection);
    if (own_connections_.contains(*connection)) return true;
    // The request is older than the feed. The next request brings the name of the client.
    if (kind.is<kinds::RequestAnswered>() && !connections_.contains(*connection)) return false;
    const NodeId from = named == nullptr ? no_node : node_of_client(named->name);
    const bool is_new = connections_.insert(*connection).second;
    if (kind.is<kinds::ConnectionOpened>() || (!is_new && from == no_node)) return false;
    const auto add_before = [&](const auto& fields) {
        trace::Event before = observer_.make(event.time, event.node, fields);
        before.id = trace::EventId(before.id.value() * 100);
        out.push_back(std::move(before));
    };
    add_before(kinds::ConnectionOpened{.connection = *connection, .from = from, .to = event.node});
    if (named == nullptr) add_before(kinds::ClientNamed{*connection, "client"});
    return false;
}

}  // namespace

Expected<runtime::Endpoint, InputError> parse_address(const std::string& address) {
    const std::size_t colon = address.rfind(':');
    const std::string host = address.substr(0, std::min(colon, address.size()));
    std::uint16_t port = 0;
    if (colon != std::string::npos) {
        const char* const end = address.data() + address.size();
        const auto read = std::from_chars(address.data() + colon + 1, end, port);
        if (read.ptr != end) port = 0;
    }
    if (port == 0) {
        return Unexpected{InputError{"--attach",
                                     fmt::format("'{}' is not an address", address),
                                     "HOST:PORT of a broker",
                                     "for example 127.0.0.1:9092"}};
    }
    return runtime::Endpoint{.host = host.empty() ? "127.0.0.1" : host, .port = port};
}

Expected<std::unique_ptr<Source>, InputError> attach(const std::string& address) {
    const runtime::Endpoint endpoint = TRY(parse_address(address));
    return std::unique_ptr<Source>(std::make_unique<ClusterSource>(endpoint));
}

}  // namespace glasslog::gui
