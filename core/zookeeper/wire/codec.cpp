#include "core/zookeeper/wire/codec.hpp"

#include "core/base/check.hpp"
#include "core/zookeeper/wire/jute.hpp"
#include "core/zookeeper/wire/operations.hpp"

namespace glasslog::zookeeper {
namespace {

constexpr std::int32_t protocol_version = 0;
constexpr std::int32_t connected_state = 3;

// Precedes each part of a multi, and ends the list.
struct MultiHeader {
    OpCode op = OpCode::error;
    bool is_end = true;
    Error error{-1};
};

void walk(MaybeConst<MultiHeader> auto& header, auto& io) {
    io(header.op, header.is_end, header.error);
}

// A writer takes the element at `index`, and a reader appends it.
template <typename T>
const T& element(const std::vector<T>& list, std::size_t index) {
    static const T absent{};
    return index < list.size() ? list[index] : absent;
}

template <typename T>
T& element(std::vector<T>& list, std::size_t /*index*/) {
    return list.emplace_back();
}

void walk_parts(const Request& request, JuteWriter& out);
void walk_parts(Request& request, JuteReader& in);
void walk_parts(const Reply& reply, JuteWriter& out);
void walk_parts(Reply& reply, JuteReader& in);

void walk_body(MaybeConst<Request> auto& request, auto& io) {
    std::size_t index = 0;
    for (const Field field : find_operation(request.op)->request) {
        if (field == Field::path) io(request.path);
        if (field == Field::data) io(request.data);
        if (field == Field::acl) io(request.acl);
        if (field == Field::version) io(request.version);
        if (field == Field::mode) io(request.mode);
        if (field == Field::watch) io(request.watch);
        if (field == Field::ttl) io(request.ttl_ms);
        if (field == Field::zxid) io(request.zxid);
        if (field == Field::watches) io(element(request.watches, index++));
        if (field == Field::text) io(element(request.texts, index++));
        if (field == Field::parts) walk_parts(request, io);
    }
}

void walk_body(MaybeConst<Reply> auto& reply, auto& io) {
    std::int32_t state = connected_state;
    for (const Field field : find_operation(reply.op)->reply) {
        if (field == Field::path) io(reply.path);
        if (field == Field::data) io(reply.data);
        if (field == Field::stat) io(reply.stat);
        if (field == Field::names) io(reply.names);
        if (field == Field::acl) io(reply.acl);
        if (field == Field::identities) io(reply.identities);
        if (field == Field::number) io(reply.number);
        if (field == Field::state) io(state);
        if (field == Field::parts) walk_parts(reply, io);
    }
}

// Parts have a path, which keeps their decoded size in proportion, and no parts of their own.
bool can_be_part(OpCode op) {
    const Operation* const operation = find_operation(op);
    return operation != nullptr && operation->request.front() == Field::path;
}

void walk_parts(const Request& request, JuteWriter& out) {
    for (const Request& part : request.parts) {
        out(MultiHeader{.op = part.op, .is_end = false});
        walk_body(part, out);
    }
    out(MultiHeader{});
}

void walk_parts(Request& request, JuteReader& in) {
    MultiHeader header;
    for (in(header); !header.is_end && !in.has_failed(); in(header)) {
        if (!can_be_part(header.op)) return in.fail("this operation cannot be part of a multi");
        walk_body(request.parts.emplace_back(Request{.op = header.op}), in);
    }
}

void walk_parts(const Reply& reply, JuteWriter& out) {
    for (const Reply& part : reply.parts) {
        out(MultiHeader{part.op, false, part.error});
        if (part.op == OpCode::error) {
            out(part.error);
        } else {
            walk_body(part, out);
        }
    }
    out(MultiHeader{});
}

void walk_parts(Reply& reply, JuteReader& in) {
    MultiHeader header;
    for (in(header); !header.is_end && !in.has_failed(); in(header)) {
        Reply& part = reply.parts.emplace_back(Reply{.op = header.op});
        if (header.op == OpCode::error) {
            in(part.error);
        } else if (can_be_part(header.op)) {
            walk_body(part, in);
        } else {
            in.fail("this operation cannot be part of a multi");
        }
    }
}

std::optional<bool> last_flag(JuteReader& in) {
    if (in.is_at_end()) return std::nullopt;
    bool flag = false;
    in(flag);
    return flag;
}

}  // namespace

bool is_known(OpCode op) {
    return op != OpCode::notification && find_operation(op) != nullptr;
}

bool is_logged(OpCode op) {
    const Operation* const operation = find_operation(op);
    return operation != nullptr && operation->is_logged;
}

Bytes encode(const ConnectRequest& request) {
    JuteWriter out;
    out(protocol_version, request.last_zxid_seen, request.timeout_ms);
    out(request.session, request.password);
    if (request.accepts_read_only) out(*request.accepts_read_only);
    return out.finish();
}

Bytes encode(const ConnectResponse& response) {
    JuteWriter out;
    out(protocol_version, response.timeout_ms, response.session, response.password);
    if (response.is_read_only) out(*response.is_read_only);
    return out.finish();
}

Bytes encode(const Request& request) {
    CHECK(is_known(request.op));
    JuteWriter out;
    out(request.xid, request.op);
    walk_body(request, out);
    return out.finish();
}

Bytes encode(const Reply& reply) {
    JuteWriter out;
    out(reply.xid, reply.zxid, reply.error);
    if (reply.error == Error::ok) walk_body(reply, out);
    return out.finish();
}

void append_frame(std::vector<std::uint8_t>& out, ByteView frame) {
    append_be(out, static_cast<std::int32_t>(frame.size()));
    out.insert(out.end(), frame.begin(), frame.end());
}

Expected<ConnectRequest, DecodeError> decode_connect_request(ByteView frame) {
    JuteReader in(frame);
    ConnectRequest request;
    std::int32_t version = 0;
    in(version, request.last_zxid_seen, request.timeout_ms, request.session, request.password);
    request.accepts_read_only = last_flag(in);
    return in.finish(std::move(request));
}

Expected<ConnectResponse, DecodeError> decode_connect_response(ByteView frame) {
    JuteReader in(frame);
    ConnectResponse response;
    std::int32_t version = 0;
    in(version, response.timeout_ms, response.session, response.password);
    response.is_read_only = last_flag(in);
    return in.finish(std::move(response));
}

std::optional<RequestHeader> peek_request(ByteView frame) {
    JuteReader in(frame);
    RequestHeader header;
    in(header.xid, header.op);
    return in.has_failed() ? std::nullopt : std::optional(header);
}

std::optional<std::int32_t> peek_xid(ByteView frame) {
    if (frame.size() < sizeof(std::int32_t)) return std::nullopt;
    return load_be<std::int32_t>(frame.data());
}

Expected<Request, DecodeError> decode_request(ByteView frame) {
    JuteReader in(frame);
    Request request;
    in(request.xid, request.op);
    if (!is_known(request.op)) in.fail("unknown opcode");
    if (!in.has_failed()) walk_body(request, in);
    return in.finish(std::move(request));
}

Expected<Reply, DecodeError> decode_reply(ByteView frame, OpCode op) {
    JuteReader in(frame);
    Reply reply{.op = op};
    in(reply.xid, reply.zxid, reply.error);
    if (reply.error != Error::ok) return in.finish(std::move(reply));
    if (find_operation(op) == nullptr) in.fail("unknown opcode");
    if (!in.has_failed()) walk_body(reply, in);
    return in.finish(std::move(reply));
}

Reply notification(const WatchEvent& event) {
    return {.op = OpCode::notification,
            .xid = notification_xid,
            .zxid = event.zxid,
            .path = event.path,
            .number = static_cast<std::int32_t>(event.type)};
}

}  // namespace glasslog::zookeeper
