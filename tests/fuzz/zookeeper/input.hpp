#pragma once

// Turns a fuzzer's bytes into ZooKeeper requests. Most get paths, ACLs and texts from short lists,
// so that they meet each other; a fuzzer would rarely guess those. Past its end it returns zeros.

#include "core/zookeeper/wire/codec.hpp"

#include <algorithm>

namespace glasslog::zookeeper::test {

class FuzzInput {
public:
    FuzzInput(const std::uint8_t* data, std::size_t size) : rest_(data, size) {}

    bool is_empty() const { return rest_.empty(); }

    std::uint8_t byte() { return rest_.empty() ? 0 : take(1).front(); }

    // A length, and as many bytes.
    std::string text() { return std::string(as_text(take(byte()))); }

    // One of the usual texts, or any.
    std::string text(std::initializer_list<const char*> usual) {
        const std::uint8_t choice = byte();
        return choice >= 240 ? text() : usual.begin()[choice % usual.size()];
    }

    // Usually -1 to 6.
    template <typename Number>
    Number number() {
        const std::uint8_t choice = byte();
        if (choice < 240) return static_cast<Number>(choice % 8 - 1);
        if (choice == 240) return std::numeric_limits<Number>::max();
        if (choice == 241) return std::numeric_limits<Number>::min();
        const ByteView bytes = take(sizeof(Number));
        return bytes.size() == sizeof(Number) ? load_be<Number>(bytes.data()) : Number{0};
    }

    std::string path() {
        return text({"/a",
                     "/a/b",
                     "/a/b/c",
                     "/a/",
                     "/b",
                     "/",
                     "",
                     "/a/0000000000",
                     "/zookeeper",
                     "/zookeeper/config",
                     "/zookeeper/quota",
                     "/zookeeper/quota/a",
                     "/zookeeper/quota/a/zookeeper_limits",
                     "/zookeeper/quota/a/zookeeper_stats"});
    }

    Identity identity() {
        const std::string scheme = text({"world", "auth", "digest", "ip", "sasl", "x509", "super"});
        return {scheme,
                text({"anyone", "", "alice:x", "10.0.0.1", "10.0.0.0/8", "::1/64", "CN=a"})};
    }

    std::string servers() {
        return text({"server.1=a:1:2", "server.2=b:1:2:observer;3", "1", "2,3", ""});
    }

    // An encoded request, perhaps truncated; or any bytes.
    Bytes frame() {
        const std::uint8_t choice = byte();
        if (choice >= 240) return Bytes::copy_of(as_bytes(text()));
        const Bytes whole = encode(request(pick(operations)));
        return choice < 230 ? whole : whole.slice(0, byte() % whole.size());
    }

private:
    static constexpr std::array operations{1,  1,   2,   3,   4,   5,   6,   7,   8,   9,
                                           11, 12,  13,  14,  15,  16,  17,  18,  19,  21,
                                           22, -11, 100, 101, 102, 103, 104, 105, 106, 107};
    static constexpr std::array parts{1, 2, 5, 13, 15, 19, 21, 4, 8};

    OpCode pick(const auto& codes) { return OpCode(codes[byte() % codes.size()]); }

    Request request(OpCode op) {
        Request made{.op = op, .xid = ++xid_, .path = path(), .acl = open_acl()};
        const std::uint8_t with = byte();
        made.watch = (with & 1) != 0;
        if ((with & 2) != 0) made.data = text({"", "x", "count=1,bytes=2", "alice:secret", "/a"});
        if ((with & 4) != 0) made.acl = {{byte(), identity()}};
        if ((with & 8) != 0) made.version = number<std::int32_t>();
        if ((with & 16) != 0) made.mode = number<std::int32_t>();
        if ((with & 32) != 0) made.ttl_ms = number<std::int64_t>();
        made.zxid = Zxid((with & 64) != 0 ? number<std::int64_t>() : -1);
        add_lists(made);
        return made;
    }

    void add_lists(Request& to) {
        if (to.op == OpCode::auth) to.texts = {text({"digest", "ip", "x509", "sasl"})};
        for (int i = 0; to.op == OpCode::reconfig && i < 3; ++i)
            to.texts.push_back(byte() % 2 == 0 ? Buffer() : servers());
        const bool has_parts = to.op == OpCode::multi || to.op == OpCode::multi_read;
        for (int left = has_parts ? byte() % 6 : 0; left > 0; --left)
            to.parts.push_back(request(pick(parts)));
        if (to.op != OpCode::set_watches && to.op != OpCode::set_watches2) return;
        to.watches.resize(to.op == OpCode::set_watches ? 3 : watch_type_count);
        for (int left = byte() % 6; left > 0; --left) {
            std::vector<std::string>& list = to.watches[byte() % to.watches.size()];
            list.push_back(path());
        }
    }

    ByteView take(std::size_t count) {
        const ByteView taken = rest_.first(std::min(count, rest_.size()));
        rest_ = rest_.subspan(taken.size());
        return taken;
    }

    ByteView rest_;
    std::int32_t xid_ = 0;
};

}  // namespace glasslog::zookeeper::test
