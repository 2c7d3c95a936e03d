#include "sim/workloads/guests/kafka_tap.hpp"

#include "core/protocol/frame.hpp"
#include "core/rpc/frame_buffer.hpp"
#include "core/runtime/gate.hpp"
#include "sim/language/server_properties.hpp"

#include <deque>
#include <utility>

namespace glasslog::sim {
namespace {

// A broker closes the connection at a larger request: socket.request.max.bytes.
constexpr std::size_t tapped_request_bytes_max = 100 << 20;

// A broker reads one request at a time, so the network holds back a guest long before this.
constexpr std::size_t open_exchanges_max = 100'000;

// TLS begins with a record of the type 22 and the version 3.x (RFC 8446, section 5.1).
bool is_tls_handshake(const rpc::BadFrameLength& bad) {
    return bad.announced_bytes >> 16 == 0x16'03;
}

Bytes with_length_prefix(const Bytes& frame) {
    std::vector<std::uint8_t> bytes;
    append_be(bytes, static_cast<std::int32_t>(frame.size()));
    bytes.insert(bytes.end(), frame.view().begin(), frame.view().end());
    return Bytes::from(std::move(bytes));
}

}  // namespace

class KafkaTap::Connection final : public LayeredConnection {
public:
    Connection(KafkaTap& tap, ConnectionPtr inner)
        : LayeredConnection(std::move(inner)), tap_(tap) {}

    ~Connection() override { abandon_all(); }

    void read(std::size_t max, ReadDone done) override {
        auto arrived = [this, done = std::move(done)](Expected<Bytes, IoError> bytes) mutable {
            bytes && !bytes->empty() ? see_received(*bytes) : abandon_all();
            done(std::move(bytes));
        };
        LayeredConnection::read(max, gate_.wrap(std::move(arrived)));
    }

    // `done` goes with the last complete request. Without one, nothing waits in the network.
    void write(Payload payload, runtime::MessageTag /*tag*/, WriteDone done) override {
        if (is_garbled_) return LayeredConnection::write(std::move(payload), {}, std::move(done));
        requests_.append(payload.flatten());
        rpc::FrameBuffer::Next next = requests_.next();
        while (const auto* const complete = std::get_if<Bytes>(&next)) {
            const Bytes frame = *complete;
            next = requests_.next();
            const bool is_last = !std::holds_alternative<Bytes>(next);
            const runtime::MessageTag tag = see_request(frame);
            WriteDone written = [](const auto&) {};
            if (is_last) std::swap(written, done);
            LayeredConnection::write(with_length_prefix(frame), tag, std::move(written));
        }
        if (const auto* const bad = std::get_if<rpc::BadFrameLength>(&next)) see_garbage(*bad);
    }

private:
    // The broker gets the length, and closes the connection as it would in reality.
    void see_garbage(const rpc::BadFrameLength& bad) {
        is_garbled_ = true;
        std::vector<std::uint8_t> length;
        append_be(length, static_cast<std::int32_t>(bad.announced_bytes));
        LayeredConnection::write(Bytes::from(std::move(length)), {}, [](const auto&) {});
        if (!is_tls_handshake(bad)) return;
        tap_.observer_.on_refusal({"begins a TLS handshake with a broker",
                                   "set its security.protocol to PLAINTEXT for this test"});
    }

    // A token of SASL, for example, is a frame but no request.
    runtime::MessageTag see_request(const Bytes& frame) {
        const auto request = protocol::decode_request_frame(frame);
        if (!request) return {};
        OpenExchange exchange = tap_.reader_.see_request(*request);
        if (exchange.expects_response && open_.size() < open_exchanges_max)
            open_.push_back(std::move(exchange));
        return {static_cast<std::int16_t>(request->header.request_api_key),
                request->header.request_api_version.value(),
                request->header.correlation_id.value()};
    }

    // A broker responds in the order of the requests.
    void see_received(const Bytes& bytes) {
        responses_.append(bytes);
        for (auto next = responses_.next(); std::holds_alternative<Bytes>(next);
             next = responses_.next()) {
            const Bytes& frame = std::get<Bytes>(next);
            const auto id = protocol::peek_response_correlation_id(frame.view());
            if (open_.empty() || id != open_.front().header.correlation_id) continue;
            tap_.reader_.see_response(open_.front(), frame);
            open_.pop_front();
        }
    }

    void abandon_all() {
        for (const OpenExchange& exchange : std::exchange(open_, {}))
            tap_.reader_.abandon(exchange);
    }

    KafkaTap& tap_;
    rpc::FrameBuffer requests_{tapped_request_bytes_max};
    rpc::FrameBuffer responses_{INT32_MAX};
    std::deque<OpenExchange> open_;
    bool is_garbled_ = false;
    runtime::Gate gate_;
};

KafkaTap::KafkaTap(runtime::Transport& inner, ExchangeReader& reader, GuestObserver& observer)
    : reader_(reader),
      observer_(observer),
      transport_(
          inner,
          [this](ConnectionPtr connection) -> ConnectionPtr {
              const std::uint16_t port = connection->peer().port;
              const bool is_opened = connection->listener().empty();
              if (!is_opened || (port != broker_port && port != plaintext_port)) return connection;
              return std::make_unique<Connection>(*this, std::move(connection));
          },
          std::nullopt) {}

}  // namespace glasslog::sim
