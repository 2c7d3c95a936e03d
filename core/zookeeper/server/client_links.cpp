#include "core/zookeeper/server/client_links.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"
#include "core/zookeeper/client/message_tag.hpp"
#include "core/zookeeper/server/four_letter_words.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper {
namespace {

constexpr std::size_t word_bytes = 4;

// While more is unsent, the requests of a connection wait.
constexpr std::size_t unsent_bytes_max = 256U << 10;

// The buffers of all connections share this limit. Beyond it, the connection with the largest ones
// is closed.
constexpr std::size_t link_bytes_max = 256U << 20;

// One connection may pass this much to the member before the others have their turn.
constexpr int frames_per_turn_max = 256;

// How long a closed connection stays, so that its client can read the last reply.
constexpr Duration linger_time = Duration::seconds(5);
constexpr Duration accept_backoff = Duration::milliseconds(100);

std::string random_password(runtime::Random& random) {
    std::vector<std::uint8_t> bytes;
    while (bytes.size() < password_bytes)
        append_be(bytes, random.draw("zookeeper-password", ""));
    return std::string(as_text(bytes));
}

// Such a request has a few bytes, but can cost as much as a snapshot.
bool walks_a_subtree(const Bytes& frame) {
    const auto header = peek_request(frame.view());
    return header && header->op == OpCode::get_all_children_number;
}

}  // namespace

ClientLinks::ClientLinks(const runtime::Runtime& runtime,
                         const Config& config,
                         Member& member,
                         Owner owner)
    : runtime_(runtime), config_(config), member_(member), owner_(std::move(owner)) {}

ClientLinks::~ClientLinks() {
    stop();
}

void ClientLinks::stop() {
    gate_.close();
    clear_in_order(ports_);
    for (auto& [id, link] : links_)
        link.connection.reset();
    links_.clear();
}

ClientLinks::Link* ClientLinks::find(ConnectionId id) {
    const auto found = links_.find(id);
    return found == links_.end() ? nullptr : &found->second;
}

// ------------------------------------------------------------------------------------ accepting

Expected<runtime::Endpoint, IoError> ClientLinks::listen(const runtime::Endpoint& endpoint,
                                                         runtime::Transport* secure) {
    runtime::Transport& transport = secure ? *secure : runtime_.transport;
    auto listener = TRY(transport.listen({secure ? "SECURE_CLIENT" : "CLIENT", endpoint}));
    Port& port = ports_.emplace_back(Port{std::move(listener)});
    accept(port);
    return port.listener->endpoint();
}

void ClientLinks::accept(Port& port) {
    using Accepted = Expected<std::unique_ptr<runtime::Connection>, IoError>;
    port.listener->accept(gate_.wrap([this, &port](Accepted accepted) {
        if (!accepted) {
            port.retry = runtime_.executor.at(runtime_.clock.now() + accept_backoff,
                                              [this, &port] { accept(port); });
            return;
        }
        admit(std::move(*accepted));
        accept(port);
    }));
}

void ClientLinks::admit(std::unique_ptr<runtime::Connection> connection) {
    const std::string host = connection->peer().host;
    const std::size_t host_max = config_.host_connection_count_max;
    const bool is_full = links_.size() >= config_.connection_count_max;
    if (is_full || (host_max > 0 && count_by_host_[host] >= host_max)) {
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "zookeeper",
                   fmt::format("rejected a connection from {}: too many connections; raise {}",
                               host,
                               is_full ? "maxCnxns" : "maxClientCnxns"));
        return;
    }
    ++count_by_host_[host];
    // The id is random, because a command outlives a restart. Suppose that this server forwards an
    // open_session and restarts before that is committed. With a counter, a new connection could
    // get the same id, and be given the answer: another client's session and password.
    const ConnectionId id(runtime_.random.draw("zookeeper-connection", "") | 1);
    Link made{id, std::move(connection), rpc::FrameBuffer(config_.frame_bytes_max)};
    Link& link = links_.emplace(id, std::move(made)).first->second;
    link.timer = runtime_.executor.at(runtime_.clock.now() + config_.member.greeting_timeout,
                                      gate_.wrap([this, id] { drop(id, ""); }));
    read(link);
}

// -------------------------------------------------------------------------------------- reading

void ClientLinks::read(Link& link) {
    if (std::exchange(link.is_reading, true)) return;
    link.frames.read_from(*link.connection,
                          0,
                          gate_.wrap([this, id = link.id](Expected<Bytes, IoError> chunk) {
                              received(id, std::move(chunk));
                          }));
}

void ClientLinks::received(ConnectionId id, Expected<Bytes, IoError> chunk) {
    Link* const link = find(id);
    if (link == nullptr) return;
    link->is_reading = false;
    if (!chunk) return drop(id, chunk.error().code == IoCode::failed ? chunk.error().text() : "");
    // `echo dump | nc` ends its stream before it has read the text.
    const bool is_sending =
        link->phase == Phase::closing && link->connection->write_queue_bytes() > 0;
    if (chunk->empty()) return is_sending ? void() : drop(id, "");
    if (link->phase == Phase::first_bytes) {
        begin(*link, *chunk);
    } else if (link->phase != Phase::closing) {
        link->frames.append(std::move(*chunk));
    }
    advance(id);
}

// The first four bytes are a word, or the length of the ConnectRequest.
void ClientLinks::begin(Link& link, const Bytes& chunk) {
    std::vector<std::uint8_t>& bytes = link.first_bytes;
    bytes.insert(bytes.end(), chunk.view().begin(), chunk.view().end());
    if (bytes.size() < word_bytes) return;
    const runtime::Endpoint& from = link.connection->peer();
    Peer peer{from.host, from.port};
    peer.certificate = link.connection->peer_subject();
    member_.open(runtime_.clock.now(), link.id, std::move(peer));
    const std::string_view word = as_text(bytes).substr(0, word_bytes);
    if (is_four_letter_word(word)) {
        const std::string text = owner_.answer_word(word);
        link.unsent.assign(text.begin(), text.end());
        owner_.execute(member_.disconnect(link.id));
        return close(link, "");
    }
    link.timer.cancel();
    link.phase = Phase::greeting;
    link.frames.append(Bytes::from(std::exchange(bytes, {})));
}

// Passes the received frames to the member as far as possible, and reads on if none is left.
void ClientLinks::advance(ConnectionId id) {
    Link* const link = find(id);
    if (link == nullptr) return;
    int count = 0;
    while (link->phase != Phase::closing && count < frames_per_turn_max) {
        const auto frame = pass_frame(*link);
        if (!frame) break;
        count = walks_a_subtree(*frame) ? frames_per_turn_max : count + 1;
    }
    if (count == frames_per_turn_max) {
        settle_soon(id);
    } else if (!link->waiting || link->phase == Phase::closing) {
        read(*link);
    }
    count_bytes(*link);
    limit_memory();
    if (count > 0 && is_forced(runtime_, runtime::RarePath::dropped_zookeeper_client)) drop(id, "");
}

// Returns the frame, if one was passed.
std::optional<Bytes> ClientLinks::pass_frame(Link& link) {
    if (!link.waiting) {
        auto next = link.frames.next();
        if (const auto* bad = std::get_if<rpc::BadFrameLength>(&next)) {
            owner_.execute(member_.disconnect(link.id));
            close(link,
                  fmt::format("a frame has the length {}, and jute.maxbuffer is {}",
                              bad->announced_bytes,
                              config_.frame_bytes_max));
        }
        if (!std::holds_alternative<Bytes>(next)) return std::nullopt;
        link.waiting = std::get<Bytes>(std::move(next));
    }
    if (link.unsent.size() + link.connection->write_queue_bytes() > unsent_bytes_max)
        return std::nullopt;
    if (!member_.is_ready_for(link.id, link.waiting->view())) {
        if (member_.state().connections.at(link.id).unanswered.empty()) blocked_.insert(link.id);
        return std::nullopt;
    }
    Bytes frame = *std::exchange(link.waiting, std::nullopt);
    const Instant now = runtime_.clock.now();
    member_.set_traced(runtime_.trace.wants(runtime::TraceLevel::state));
    if (std::exchange(link.phase, Phase::requests) == Phase::requests) {
        owner_.execute(member_.receive(now, link.id, frame));
    } else {
        owner_.execute(member_.greet(now, link.id, frame.view(), random_password(runtime_.random)));
    }
    return frame;
}

// -------------------------------------------------------------------------------------- writing

void ClientLinks::write(MemberEffects& effects) {
    for (const Output& output : effects.outputs) {
        Link* const link = find(output.connection);
        if (link == nullptr || link->phase == Phase::closing) continue;
        // One batch of the log can have gigabytes of events, for many connections. Frames are
        // dropped only together with their connection: a client that missed an event and read on
        // would trust outdated data, whereas one that reconnects restores its watches.
        if (bytes_ > link_bytes_max && !link->unsent.empty()) {
            link->unsent = std::vector<std::uint8_t>();
            count_bytes(*link);
            close(*link, "the buffers of all clients are full");
            owner_.execute(member_.disconnect(link->id));
            continue;
        }
        if (link->unsent.empty()) {
            link->tag = tag_of(output.header, Sender::server);
            settle_soon(link->id);
        }
        append_frame(link->unsent, output.frame.view());
        count_bytes(*link);
        if (output.header.op != OpCode::reconfig) continue;
        held_.insert(link->id);
        held_at_ = runtime_.clock.now();
    }
    for (const Closing& closing : effects.closings) {
        if (Link* const link = find(closing.connection)) close(*link, closing.reason);
    }
}

void ClientLinks::release() {
    held_at_.reset();
    for (const ConnectionId id : std::exchange(held_, {}))
        settle_soon(id);
}

void ClientLinks::flush(Link& link) {
    if (link.unsent.empty() || held_.contains(link.id)) return;
    auto written = [this, id = link.id](const Expected<void, IoError>& result) {
        Link* const same = find(id);
        if (same == nullptr) return;
        if (!result) return drop(id, "");
        count_bytes(*same);
        if (same->waiting || same->phase == Phase::closing) advance(id);
    };
    link.connection->write(Bytes::from(std::exchange(link.unsent, {})),
                           link.tag,
                           gate_.wrap(written));
}

void ClientLinks::settle_soon(ConnectionId id) {
    unsettled_.insert(id);
    if (!std::exchange(is_settling_, true))
        runtime_.executor.post(gate_.wrap([this] { settle(); }));
}

void ClientLinks::settle() {
    is_settling_ = false;
    for (const ConnectionId id : std::exchange(blocked_, {}))
        advance(id);
    for (const ConnectionId id : std::exchange(unsettled_, {})) {
        advance(id);
        if (Link* const link = find(id)) flush(*link);
    }
}

void ClientLinks::count_bytes(Link& link) {
    const std::size_t now = link.frames.held_bytes() + (link.waiting ? link.waiting->size() : 0) +
                            link.unsent.size() + link.connection->write_queue_bytes();
    bytes_ = bytes_ - std::exchange(link.counted_bytes, now) + now;
}

void ClientLinks::limit_memory() {
    while (bytes_ > link_bytes_max) {
        const auto largest = std::ranges::max_element(links_, {}, [](const auto& one) {
            return one.second.counted_bytes;
        });
        drop(largest->first, "the buffers of all clients are full, and this one has the largest");
    }
}

// -------------------------------------------------------------------------------------- closing

// Sends what is left. The member has already removed the connection.
void ClientLinks::close(Link& link, const std::string& reason) {
    if (std::exchange(link.phase, Phase::closing) == Phase::closing) return;
    // A held reply confirms a reconfig whose removed servers may still be voters. If it left with
    // the connection, the operator could stop them and take away the majority.
    if (held_.contains(link.id)) link.unsent.clear();
    flush(link);
    link.connection->close();
    link.waiting.reset();
    link.timer = runtime_.executor.at(runtime_.clock.now() + linger_time,
                                      [this, id = link.id] { drop(id, ""); });
    settle_soon(link.id);
    if (reason.empty()) return;
    trace::log(
        runtime_.trace,
        trace::LogLevel::warning,
        "zookeeper",
        fmt::format("closed the connection from {}: {}", link.connection->peer().text(), reason));
}

void ClientLinks::drop(ConnectionId id, const std::string& reason) {
    if (!links_.contains(id)) return;
    Link& link = links_.at(id);
    if (!reason.empty()) close(link, reason);
    bytes_ -= link.counted_bytes;
    const std::string host = link.connection->peer().host;
    if (--count_by_host_[host] == 0) count_by_host_.erase(host);
    // The socket is destroyed later, because its callback may be running.
    runtime_.executor.post([connection = std::move(link.connection)] {});
    links_.erase(id);
    held_.erase(id);
    owner_.execute(member_.disconnect(id));
    if (!blocked_.empty()) settle_soon(id);
}

}  // namespace glasslog::zookeeper
