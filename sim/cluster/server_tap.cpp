#include "sim/cluster/server_tap.hpp"

#include "core/protocol/frame.hpp"
#include "core/rpc/frame_buffer.hpp"
#include "core/runtime/gate.hpp"

#include <utility>
#include <variant>

namespace glasslog::sim {

class ServerTap::Connection final : public LayeredConnection {
public:
    Connection(const ServerTap& tap, ServerLine line, ConnectionPtr inner)
        : LayeredConnection(std::move(inner),
                            [this](Bytes& message, const runtime::MessageTag&) { sent(message); }),
          tap_(tap),
          line_(std::move(line)) {}

    ~Connection() override {
        if (ServerObserver* const observer = tap_.observer()) observer->on_closed(line_);
    }

    void read(std::size_t max, ReadDone done) override {
        auto arrived = [this, done = std::move(done)](Expected<Bytes, IoError> bytes) mutable {
            if (bytes && !bytes->empty()) received(*bytes);
            done(std::move(bytes));
        };
        LayeredConnection::read(max, gate_.wrap(std::move(arrived)));
    }

private:
    void received(const Bytes& bytes) {
        ServerObserver* const observer = tap_.observer();
        if (observer == nullptr) return;
        frames_.append(bytes);
        for (auto next = frames_.next(); std::holds_alternative<Bytes>(next); next = frames_.next())
            observer->on_request(line_, std::get<Bytes>(next));
    }

    // A server writes one frame at a time.
    void sent(const Bytes& message) {
        constexpr std::size_t prefix = protocol::length_prefix_size;
        if (ServerObserver* const observer = tap_.observer())
            observer->on_response(line_, message.slice(prefix, message.size() - prefix));
    }

    const ServerTap& tap_;
    ServerLine line_;
    rpc::FrameBuffer frames_{INT32_MAX};
    runtime::Gate gate_;
};

runtime::Runtime ServerTap::tapped(const runtime::Runtime& runtime) {
    const auto wrap = [this, reactor = runtime.reactor](ConnectionPtr inner) -> ConnectionPtr {
        if (inner->listener().empty()) return inner;  // the server is the client here
        ServerLine line{inner->id(), reactor, inner->listener()};
        return std::make_unique<Connection>(*this, std::move(line), std::move(inner));
    };
    runtime::Transport& inner = runtime.transport;
    return runtime.with(transports_.emplace_back(inner, wrap, inner.credentials()));
}

void ServerTap::attach(broker::BrokerRules& rules) {
    rules.replica_observer = this;
    rules.on_metadata_fold = [this](const metadata::Image& image,
                                    const raft::CommittedBatch* batch) {
        if (ServerObserver* const found = observer()) found->on_fold(image, batch);
    };
}

void ServerTap::begin(const Program& program, std::unique_ptr<ServerObserver> observer) {
    program_ = &program;
    observer_ = std::move(observer);
}

ServerObserver* ServerTap::observer() const {
    return observer_ != nullptr && world_.program(node_) == program_ ? observer_.get() : nullptr;
}

void ServerTap::on_recovered(const replication::Replica& replica) {
    if (ServerObserver* const found = observer()) found->on_recovered(replica);
}

void ServerTap::on_step(const replication::Replica& replica) {
    if (ServerObserver* const found = observer()) found->on_step(replica);
}

void ServerTap::on_append(const replication::Replica& replica, const Bytes& batches) {
    if (ServerObserver* const found = observer()) found->on_append(replica, batches);
}

void ServerTap::on_copies(const replication::Replica& replica, const replication::Chain& chain) {
    if (ServerObserver* const found = observer()) found->on_copies(replica, chain);
}

void ServerTap::on_gone(const replication::Replica& replica) {
    if (ServerObserver* const found = observer()) found->on_gone(replica);
}

}  // namespace glasslog::sim
