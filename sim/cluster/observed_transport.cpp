#include "sim/cluster/observed_transport.hpp"

#include "core/base/check.hpp"
#include "core/rpc/frame_buffer.hpp"
#include "core/runtime/gate.hpp"
#include "core/zookeeper/wire/codec.hpp"

#include <map>
#include <utility>

namespace glasslog::sim {

class ObservedTransport::Connection final : public runtime::Connection {
public:
    Connection(ObservedTransport& owner, std::unique_ptr<runtime::Connection> inner)
        : owner_(owner), inner_(std::move(inner)), link_(inner_->id() + 1) {}

    void read(std::size_t max, ReadDone done) override {
        auto arrived = [this, done = std::move(done)](Expected<Bytes, IoError> bytes) mutable {
            if (bytes) see_received(*bytes);
            done(std::move(bytes));
        };
        inner_->read(max, gate_.wrap(std::move(arrived)));
    }

    // The client writes one frame at a time.
    void write(Payload payload, runtime::MessageTag tag, WriteDone done) override {
        const Bytes bytes = payload.flatten();
        see_sent(bytes.view().subspan(sizeof(std::int32_t)));
        inner_->write(std::move(payload), tag, std::move(done));
    }

    void close() override { inner_->close(); }

    std::size_t write_queue_bytes() const override { return inner_->write_queue_bytes(); }

    std::uint64_t id() const override { return inner_->id(); }

    const std::string& listener() const override { return inner_->listener(); }

    const runtime::Endpoint& local() const override { return inner_->local(); }

    const runtime::Endpoint& peer() const override { return inner_->peer(); }

private:
    void see_sent(ByteView frame) {
        if (!std::exchange(has_sent_, true))
            return owner_.checks_.see_connect(link_, *zookeeper::decode_connect_request(frame));
        const auto request = zookeeper::decode_request(frame);
        CHECK(request.has_value(), "the client has sent an invalid request");
        operations_[request->xid] = request->op;
        owner_.checks_.see_request(link_, *request);
    }

    void see_received(const Bytes& bytes) {
        frames_.append(bytes);
        for (auto next = frames_.next(); std::holds_alternative<Bytes>(next); next = frames_.next())
            see_frame(std::get<Bytes>(next).view());
    }

    void see_frame(ByteView frame) {
        if (!std::exchange(has_received_, true)) {
            const auto response = zookeeper::decode_connect_response(frame);
            CHECK(response.has_value(), "the server has sent an invalid ConnectResponse");
            return owner_.checks_.see_connected(link_, *response);
        }
        const std::int32_t xid = zookeeper::peek_xid(frame).value_or(0);
        const auto reply = zookeeper::decode_reply(frame, operations_[xid]);
        CHECK(reply.has_value(), "the server has sent an invalid reply to request {}", xid);
        if (xid > 0) operations_.erase(xid);
        owner_.checks_.see_reply(link_, *reply);
        std::optional<std::string> stuck;
        if (reply->error == zookeeper::Error::session_moved && std::exchange(has_moved_, true))
            stuck = "a connection stays open, and rejects write after write with SessionMoved";
        if (xid > 0) owner_.checks_.report(property::ensemble_serves, stuck);
    }

    ObservedTransport& owner_;
    std::unique_ptr<runtime::Connection> inner_;
    zk::Link link_;
    bool has_sent_ = false;
    bool has_received_ = false;
    bool has_moved_ = false;
    std::map<std::int32_t, zookeeper::OpCode> operations_;  // by xid; notification by default
    rpc::FrameBuffer frames_{INT32_MAX};
    runtime::Gate gate_;
};

void ObservedTransport::connect(const runtime::Endpoint& endpoint, ConnectDone done) {
    if (endpoint.port != ensemble_port) return inner_.connect(endpoint, std::move(done));
    using Connected = Expected<std::unique_ptr<runtime::Connection>, IoError>;
    inner_.connect(endpoint, [this, done = std::move(done)](Connected connected) mutable {
        if (connected) *connected = std::make_unique<Connection>(*this, std::move(*connected));
        done(std::move(connected));
    });
}

}  // namespace glasslog::sim
