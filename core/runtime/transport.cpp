#include "core/runtime/transport.hpp"

#include <algorithm>

namespace glasslog::runtime {

std::string Endpoint::text() const {
    const bool is_ipv6 = host.find(':') != std::string::npos;
    return is_ipv6 ? fmt::format("[{}]:{}", host, port) : fmt::format("{}:{}", host, port);
}

void Connection::read_into(ReadBuffer buffer, ReadDone done) {
    const std::size_t max = buffer.room.size();
    read(max,
         [buffer = std::move(buffer),
          done = std::move(done)](Expected<Bytes, IoError> chunk) mutable {
             if (!chunk) return done(std::move(chunk));
             CHECK(chunk->size() <= buffer.room.size());
             std::ranges::copy(chunk->view(), buffer.room.begin());
             done(Bytes::sharing(std::move(buffer.owner), buffer.room.first(chunk->size())));
         });
}

}  // namespace glasslog::runtime
