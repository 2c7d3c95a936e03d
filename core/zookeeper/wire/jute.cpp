#include "core/zookeeper/wire/jute.hpp"

namespace glasslog::zookeeper {

void JuteWriter::put_bytes(ByteView bytes) {
    put(static_cast<std::int32_t>(bytes.size()));
    bytes_.insert(bytes_.end(), bytes.begin(), bytes.end());
}

void JuteReader::fail(const char* what) {
    if (!has_failed()) error_ = what;
}

ByteView JuteReader::take(std::size_t count) {
    if (count > bytes_.size() - at_) fail("the record is truncated");
    if (has_failed()) return {};
    at_ += count;
    return bytes_.subspan(at_ - count, count);
}

std::size_t JuteReader::take_length() {
    const auto length = number<std::int32_t>();
    if (length < -1) fail("negative length");
    return length < 0 ? 0 : static_cast<std::size_t>(length);
}

bool JuteReader::take_null() {
    const std::size_t begin = at_;
    if (number<std::int32_t>() == -1) return true;
    at_ = begin;
    return false;
}

void JuteReader::get(bool& value) {
    value = number<std::uint8_t>() != 0;
}

}  // namespace glasslog::zookeeper
