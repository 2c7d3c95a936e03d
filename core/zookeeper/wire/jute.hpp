#pragma once

// Jute, ZooKeeper's encoding: big-endian numbers; strings, buffers and lists after an int32 length,
// which is -1 for null. Frames, log records and snapshots use it. JuteReader and JuteWriter have
// the same members, so one function `walk(value, io)` describes a record for both.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/zookeeper/wire/types.hpp"

#include <concepts>
#include <type_traits>

namespace glasslog::zookeeper {

template <typename T, typename Record>
concept MaybeConst = std::same_as<std::remove_const_t<T>, Record>;

void walk(MaybeConst<Identity> auto& identity, auto& io) {
    io(identity.scheme, identity.id);
}

void walk(MaybeConst<Acl> auto& acl, auto& io) {
    io(acl.permissions, acl.identity);
}

void walk(MaybeConst<Stat> auto& stat, auto& io) {
    io(stat.czxid, stat.mzxid, stat.ctime, stat.mtime, stat.version, stat.cversion, stat.aversion);
    io(stat.ephemeral_owner, stat.data_length, stat.child_count, stat.pzxid);
}

class JuteWriter {
public:
    JuteWriter() { bytes_.reserve(128); }

    // Appends the values in order.
    void operator()(const auto&... values) { (put(values), ...); }

    Bytes finish() { return Bytes::from(std::move(bytes_)); }

private:
    void put(bool value) { bytes_.push_back(value ? 1 : 0); }

    void put(const std::string& text) { put_bytes(as_bytes(text)); }

    void put(const Bytes& bytes) { put_bytes(bytes.view()); }

    void put_bytes(ByteView bytes);

    template <typename T>
    void put(const std::optional<T>& value) {
        if (value) return put(*value);
        put(std::int32_t{-1});
    }

    template <typename T>
    void put(const std::vector<T>& list) {
        put(static_cast<std::int32_t>(list.size()));
        for (const T& one : list)
            put(one);
    }

    template <typename T>
    void put(const T& value) {
        if constexpr (std::is_integral_v<T>) {
            append_be(bytes_, value);
        } else if constexpr (std::is_enum_v<T>) {
            put(static_cast<std::underlying_type_t<T>>(value));
        } else if constexpr (is_strong<T>) {
            put(value.value());
        } else {
            walk(value, *this);
        }
    }

    std::vector<std::uint8_t> bytes_;
};

// After the first error it reads nothing more. Null is read as empty unless the type is optional.
class JuteReader {
public:
    explicit JuteReader(ByteView bytes) : bytes_(bytes) {}

    // Reads the values in order.
    void operator()(auto&... values) { (get(values), ...); }

    void fail(const char* what);

    bool has_failed() const { return error_ != nullptr; }

    bool is_at_end() const { return at_ == bytes_.size(); }

    // `value`, or the first error.
    template <typename T>
    Expected<T, DecodeError> finish(T value) const {
        if (has_failed()) return Unexpected{DecodeError{error_, at_}};
        return value;
    }

private:
    // Empty after an error.
    ByteView take(std::size_t count);

    // Reads a length; 0 for null.
    std::size_t take_length();

    // Skips the length if it is -1.
    bool take_null();

    void get(bool& value);

    void get(std::string& text) { text = as_text(take(take_length())); }

    void get(Bytes& bytes) { bytes = Bytes::copy_of(take(take_length())); }

    template <typename T>
    void get(std::optional<T>& value) {
        if (take_null()) return value.reset();
        get(value.emplace());
    }

    template <typename T>
    void get(std::vector<T>& list) {
        for (std::size_t left = take_length(); left > 0 && !has_failed(); --left)
            get(list.emplace_back());
    }

    template <typename T>
    void get(T& value) {
        if constexpr (std::is_integral_v<T>) {
            const ByteView bytes = take(sizeof(T));
            value = bytes.empty() ? T{0} : load_be<T>(bytes.data());
        } else if constexpr (std::is_enum_v<T>) {
            value = static_cast<T>(number<std::underlying_type_t<T>>());
        } else if constexpr (is_strong<T>) {
            value = T(number<typename T::Representation>());
        } else {
            walk(value, *this);
        }
    }

    template <typename T>
    T number() {
        T value = 0;
        get(value);
        return value;
    }

    ByteView bytes_;
    std::size_t at_ = 0;
    const char* error_ = nullptr;
};

}  // namespace glasslog::zookeeper
