#include "cli/common/frame_json.hpp"

#include "core/base/text/json.hpp"
#include "core/zookeeper/wire/operations.hpp"

#include <algorithm>
#include <span>

namespace glasslog::cli {
namespace {

// A JSON object with the fields that one operation has on the wire.
class OperationJson {
public:
    OperationJson(zookeeper::OpCode op, zookeeper::Sender sender) {
        object_.text("op", name(op));
        const zookeeper::Operation* const known = zookeeper::find_operation(op);
        if (known == nullptr) return;
        fields_ = known->request;
        if (sender == zookeeper::Sender::server) fields_ = known->reply;
    }

    void add(std::string_view key, const std::string& json) { object_.json(key, json); }

    // Does nothing if the operation does not have the field.
    void add(zookeeper::Field field, std::string_view key, const std::string& json) {
        if (std::ranges::count(fields_, field) > 0) add(key, json);
    }

    std::string text() const { return object_.done(); }

private:
    std::span<const zookeeper::Field> fields_;
    JsonObject object_;
};

std::string znode_names_json(const std::vector<std::string>& names) {
    return json_array(names, [](const std::string& one) { return json_string(one); });
}

std::string znode_request_json(const zookeeper::Request& request) {
    using zookeeper::Field;
    OperationJson out(request.op, zookeeper::Sender::client);
    out.add(Field::path, "path", json_string(request.path));
    if (request.op != zookeeper::OpCode::auth && request.op != zookeeper::OpCode::sasl)
        out.add(Field::data, "data", request.data ? json_string(*request.data) : "null");
    out.add(Field::version, "version", std::to_string(request.version));
    out.add(Field::mode, "flags", std::to_string(request.mode));
    out.add(Field::watch, "watch", request.watch ? "true" : "false");
    out.add(Field::ttl, "ttl", std::to_string(request.ttl_ms));
    out.add(Field::watches, "watches", json_array(request.watches, znode_names_json));
    out.add(Field::parts, "parts", json_array(request.parts, znode_request_json));
    return out.text();
}

std::string znode_reply_json(const zookeeper::Reply& reply) {
    using zookeeper::Field;
    OperationJson out(reply.op, zookeeper::Sender::server);
    if (reply.error != zookeeper::Error::ok) {
        out.add("error", json_string(name(reply.error)));
        return out.text();
    }
    if (reply.op == zookeeper::OpCode::notification) {
        out.add("type", json_string(name(zookeeper::EventType(reply.number))));
    } else {
        out.add(Field::number, "number", std::to_string(reply.number));
    }
    out.add(Field::path, "path", json_string(reply.path));
    out.add(Field::data, "data", reply.data ? json_string(*reply.data) : "null");
    out.add(Field::names, "names", znode_names_json(reply.names));
    out.add(Field::stat, "version", std::to_string(reply.stat.version));
    out.add(Field::stat, "ephemeralOwner", json_string(hex(reply.stat.ephemeral_owner)));
    out.add(Field::parts, "parts", json_array(reply.parts, znode_reply_json));
    return out.text();
}

DecodedMessage describe_connect(const auto& frame) {
    return {"{}",
            JsonObject()
                .text("sessionId", hex(frame.session))
                .value("timeOut", frame.timeout_ms)
                .done()};
}

}  // namespace

Expected<DecodedMessage, DecodeError> describe_zookeeper_frame(ByteView frame,
                                                               zookeeper::OpCode op,
                                                               zookeeper::Sender sender) {
    const bool is_connect = op == zookeeper::OpCode::connect;
    if (sender == zookeeper::Sender::client) {
        if (is_connect) return describe_connect(TRY(zookeeper::decode_connect_request(frame)));
        const zookeeper::Request request = TRY(zookeeper::decode_request(frame));
        return DecodedMessage{JsonObject().value("xid", request.xid).done(),
                              znode_request_json(request)};
    }
    if (is_connect) return describe_connect(TRY(zookeeper::decode_connect_response(frame)));
    const zookeeper::Reply reply = TRY(zookeeper::decode_reply(frame, op));
    return DecodedMessage{JsonObject().value("xid", reply.xid).text("zxid", hex(reply.zxid)).done(),
                          znode_reply_json(reply)};
}

}  // namespace glasslog::cli
