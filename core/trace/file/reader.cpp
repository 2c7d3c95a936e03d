#include "core/trace/file/reader.hpp"

#include "core/base/check.hpp"
#include "core/base/encoding/varint.hpp"
#include "core/trace/file/frame.hpp"
#include "core/trace/upgrade.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <zstd.h>

namespace glasslog::trace {
namespace {

// Limits for the memory of all events. Real traces expand to far less than expansion_max.
constexpr std::uint64_t expanded_bytes_free = std::uint64_t{32} << 20;
constexpr std::uint64_t expansion_max = 256;
constexpr std::uint64_t expanded_bytes_max = std::uint64_t{2} << 30;

struct FrameHead {
    FrameType type;
    std::size_t size;
    std::uint32_t checksum;
};

// Empty while the head is incomplete.
Expected<std::optional<FrameHead>, DecodeError> read_head(ByteView bytes) {
    if (bytes.empty()) return std::optional<FrameHead>();
    const std::uint8_t type = bytes[0];
    if (type < std::uint8_t(FrameType::header) || type > std::uint8_t(FrameType::index))
        return Unexpected{DecodeError{fmt::format("unknown frame type {}", type), 0}};
    if (bytes.size() < frame_head_bytes) return std::optional<FrameHead>();
    const FrameHead head{static_cast<FrameType>(type),
                         load_be<std::uint32_t>(bytes.data() + 1),
                         load_be<std::uint32_t>(bytes.data() + 5)};
    const bool is_block = head.type == FrameType::block;
    const std::size_t size_max = is_block ? block_body_bytes_max : frame_body_bytes_max;
    if (head.size > size_max) {
        return Unexpected{
            DecodeError{fmt::format("a frame of {} bytes is too large", head.size), 1}};
    }
    return std::optional<FrameHead>(head);
}

// The body of the frame at the start of `bytes`; empty while it is incomplete.
Expected<std::optional<ByteView>, DecodeError> read_body(ByteView bytes, const FrameHead& head) {
    if (bytes.size() - frame_head_bytes < head.size) return std::optional<ByteView>();
    const ByteView body = bytes.subspan(frame_head_bytes, head.size);
    if (frame_checksum(head.type, body) != head.checksum) {
        return Unexpected{DecodeError{"a frame has a wrong checksum", 5}};
    }
    return std::optional<ByteView>(body);
}

// Takes fixed-size fields from the front of a body.
struct Cursor {
    ByteView left;

    template <std::integral T>
    std::optional<T> take() {
        if (left.size() < sizeof(T)) return std::nullopt;
        const T value = load_be<T>(left.data());
        left = left.subspan(sizeof(T));
        return value;
    }

    std::optional<std::string> take_string() {
        const auto size = take<std::uint32_t>();
        if (!size || *size > left.size()) return std::nullopt;
        std::string text(as_text(left.first(*size)));
        left = left.subspan(*size);
        return text;
    }
};

Expected<TraceHeader, DecodeError> decode_header(ByteView body) {
    Cursor cursor{body};
    const auto version = cursor.take<std::uint16_t>();
    if (!version || *version != file_version) {
        return Unexpected{DecodeError{
            fmt::format("trace version {} is not supported; this program reads version {}",
                        version.value_or(0),
                        file_version),
            0}};
    }
    const auto seed = cursor.take<std::uint64_t>();
    auto build = cursor.take_string();
    auto configuration = cursor.take_string();
    if (!seed || !build || !configuration) {
        return Unexpected{DecodeError{"the header is too short", body.size()}};
    }
    TraceHeader header{*seed, std::move(*build), std::move(*configuration), {}};
    auto machine = cursor.take_string();
    const auto steady_ns = machine ? cursor.take<std::int64_t>() : std::nullopt;
    if (steady_ns) header.origin = {std::move(*machine), *steady_ns};
    const auto is_attached = steady_ns ? cursor.take<std::uint8_t>() : std::nullopt;
    if (!is_attached) return upgrade_old_header(std::move(header));
    header.is_attached = *is_attached != 0;
    const Bytes bytes = Bytes::copy_of(as_bytes(cursor.take_string().value_or("")));
    ScenarioHead head;
    if (decode_structure(protocol::table_of<ScenarioHead>(), bytes, &head))
        header.scenario = std::move(head);
    return header;
}

Expected<Bytes, DecodeError> inflate(ByteView body) {
    if (body.size() < block_head_bytes) return Unexpected{DecodeError{"a block is too short", 0}};
    const std::size_t size = load_be<std::uint32_t>(body.data() + 20);
    const ByteView packed = body.subspan(block_head_bytes);
    const auto announced = ZSTD_getFrameContentSize(packed.data(), packed.size());
    if (size > block_raw_bytes_max)
        return Unexpected{DecodeError{fmt::format("a block of {} bytes is too large", size), 20}};
    if (announced != size)
        return Unexpected{DecodeError{"a block and its content disagree about its size", 20}};
    std::vector<std::uint8_t> raw(size);
    const std::size_t got = ZSTD_decompress(raw.data(), raw.size(), packed.data(), packed.size());
    if (ZSTD_isError(got) != 0 || got != size) {
        return Unexpected{DecodeError{"a block cannot be decompressed", block_head_bytes}};
    }
    return Bytes::from(std::move(raw));
}

// Reads the varints of one event.
class EventCursor {
public:
    explicit EventCursor(ByteView bytes) : bytes_(bytes) {}

    std::int64_t number() {
        const auto read = read_varlong(bytes_.subspan(at_));
        is_ok_ = is_ok_ && read.has_value();
        if (!is_ok_) return 0;
        at_ += read->size;
        return read->value;
    }

    std::uint32_t count() {
        const auto read = read_unsigned_varint(bytes_.subspan(at_));
        is_ok_ = is_ok_ && read.has_value();
        if (!is_ok_) return 0;
        at_ += read->size;
        return read->value;
    }

    void skip(std::size_t size) {
        is_ok_ = is_ok_ && size <= bytes_.size() - at_;
        if (is_ok_) at_ += size;
    }

    void refuse_unless(bool is_good) { is_ok_ = is_ok_ && is_good; }

    bool is_ok() const { return is_ok_; }

    std::size_t at() const { return at_; }

private:
    ByteView bytes_;
    std::size_t at_ = 0;
    bool is_ok_ = true;
};

// It computes without a sign, so that invalid bytes cause no overflow.
std::int64_t wrapping_add(std::int64_t a, std::int64_t b) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}

EventId cause_of(EventId id, std::int64_t distance) {
    return distance == 0 ? no_event : EventId(id.value() - static_cast<std::uint64_t>(distance));
}

}  // namespace

void TraceReader::feed(ByteView bytes) {
    buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<std::ptrdiff_t>(at_));
    at_ = 0;
    buffer_.insert(buffer_.end(), bytes.begin(), bytes.end());
}

Expected<std::optional<Event>, DecodeError> TraceReader::next() {
    if (error_.has_value()) return Unexpected{*error_};
    while (block_left_ == 0) {
        auto frame = read_frame();
        if (!frame) return Unexpected{fail(std::move(frame).error())};
        if (!*frame) return std::optional<Event>();
    }
    auto event = read_event();
    if (!event) return Unexpected{fail(std::move(event).error())};
    return std::optional<Event>(std::move(*event));
}

Expected<bool, DecodeError> TraceReader::read_frame() {
    const ByteView unread = ByteView(buffer_).subspan(at_);
    if (!has_magic_) {
        const std::string_view begin = as_text(unread).substr(0, file_magic.size());
        if (begin != file_magic.substr(0, begin.size())) {
            return Unexpected{DecodeError{"not a trace: it does not begin with GLTRACE", 0}};
        }
        if (begin.size() < file_magic.size()) return false;
        has_magic_ = true;
        consume(file_magic.size());
        return true;
    }
    const auto head = TRY(read_head(unread));
    if (!head) return false;
    const auto body = TRY(read_body(unread, *head));
    if (!body) return false;
    TRY(open_frame(static_cast<std::uint8_t>(head->type), *body));
    consume(frame_head_bytes + head->size);
    return true;
}

void TraceReader::consume(std::size_t count) {
    at_ += count;
    consumed_ += count;
}

Expected<void, DecodeError> TraceReader::open_frame(std::uint8_t type, ByteView body) {
    const bool is_header = type == static_cast<std::uint8_t>(FrameType::header);
    if (is_header == header_.has_value()) {
        return Unexpected{
            DecodeError{is_header ? "the trace has a second header" : "the header is missing", 0}};
    }
    if (is_header) {
        header_ = TRY(decode_header(body));
    } else if (type == static_cast<std::uint8_t>(FrameType::index)) {
        is_finished_ = true;
    } else {
        block_ = TRY(inflate(body));
        block_at_ = 0;
        block_left_ = block_facts(body, consumed_).count;
        previous_ = {};
        expanded_ += block_.size() + std::uint64_t{block_left_} * sizeof(Event);
        const std::uint64_t limit =
            std::min(expanded_bytes_free + consumed_ * expansion_max, expanded_bytes_max);
        if (expanded_ > limit) {
            return Unexpected{DecodeError{
                fmt::format("the events need more than {} MiB, the limit for a trace of this size",
                            limit >> 20),
                0}};
        }
    }
    return {};
}

Expected<Event, DecodeError> TraceReader::read_event() {
    EventCursor cursor(block_.view().subspan(block_at_));
    Event event;
    const std::int64_t time = wrapping_add(previous_.time.nanoseconds(), cursor.number());
    event.time = Instant::from_nanoseconds(time);
    event.id = EventId(previous_.id.value() + static_cast<std::uint64_t>(cursor.number()));
    const std::int64_t node = cursor.number();
    cursor.refuse_unless(node >= INT32_MIN && node <= INT32_MAX);
    event.node = NodeId(static_cast<std::int32_t>(node));
    const std::int64_t cause = cursor.number();
    event.cause = cause_of(event.id, cause);
    const std::int64_t second = cursor.number();
    event.second_cause = cause_of(event.id, second);
    const std::uint32_t kind = cursor.count();
    cursor.refuse_unless(kind <= UINT16_MAX);
    event.kind = EventKind(static_cast<std::uint16_t>(kind));
    const std::uint32_t size = cursor.count();
    const std::size_t payload_at = block_at_ + cursor.at();
    cursor.skip(size);
    if (!cursor.is_ok()) {
        return Unexpected{
            DecodeError{fmt::format("invalid event at byte {} of a block", block_at_), 0}};
    }
    event.payload = block_.slice(payload_at, size);
    block_at_ += cursor.at();
    --block_left_;
    previous_.time = event.time;
    previous_.id = event.id;
    return event;
}

DecodeError TraceReader::fail(DecodeError error) {
    error.at += consumed_;
    error_ = std::move(error);
    return *error_;
}

Expected<TraceFile, DecodeError> read_trace(ByteView file) {
    TraceReader reader;
    reader.feed(file);
    TraceFile out;
    while (true) {
        auto event = reader.next();
        if (!event) out.error = event.error();
        if (out.error || !*event) break;
        out.events.push_back(std::move(**event));
    }
    if (!reader.header() && !out.error)
        out.error = DecodeError{"the header is missing", file.size()};
    if (!reader.header()) return Unexpected{*out.error};
    const auto is_earlier = [](const Event& a, const Event& b) { return a.time < b.time; };
    std::stable_sort(out.events.begin(), out.events.end(), is_earlier);
    out.header = *reader.header();
    out.torn_bytes = reader.pending_bytes();
    return out;
}

}  // namespace glasslog::trace
