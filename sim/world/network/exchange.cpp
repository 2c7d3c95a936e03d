#include "sim/world/network/exchange.hpp"

#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t exchange_bytes_max = 8 * 1024;

}  // namespace

void Exchange::send(const std::string& text, runtime::MessageTag tag) {
    connection_->write(Payload(Bytes::copy_of(as_bytes(text))), tag, [](const auto& /*written*/) {
    });
    connection_->close();
}

void Exchange::receive(UniqueFunction<void(std::string text)> done) {
    auto arrived = [this, done = std::move(done)](Expected<Bytes, IoError> bytes) mutable {
        if (!bytes || received_.size() > exchange_bytes_max) return;
        if (bytes->empty()) return done(received_);
        received_ += as_text(bytes->view());
        receive(std::move(done));
    };
    connection_->read(exchange_bytes_max, gate_.wrap(std::move(arrived)));
}

}  // namespace glasslog::sim
