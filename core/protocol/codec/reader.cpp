#include "core/protocol/codec/reader.hpp"

#include "core/base/encoding/varint.hpp"
#include "core/protocol/codec/limits.hpp"

namespace glasslog::protocol {
namespace {

// The fewest bytes that a value can take: bounds a count before memory is reserved for it.
std::size_t size_floor(const Type& type, Version version, bool is_flexible) {
    switch (type.shape) {
        case Shape::number:
        case Shape::boolean:
        case Shape::error:
        case Shape::float64:
            return type.size;
        case Shape::uuid:
            return 16;
        case Shape::structure: {
            std::size_t sum = is_flexible ? 1 : 0;
            for (const Field& field : type.structure().fields) {
                if (field.spec.is_tagged() || !field.spec.exists_in(version)) continue;
                sum += size_floor(*field.type, version, is_flexible);
            }
            return std::max(sum, std::size_t{1});
        }
        case Shape::array:
            return is_flexible ? 1 : 4;
        case Shape::optional:
            return type.inner->shape == Shape::array && !is_flexible ? 4 : 1;
        default:
            return is_flexible ? 1 : 2;
    }
}

template <typename T>
void store_as(void* value, const std::uint8_t* at) {
    const T number = load_be<T>(at);
    std::memcpy(value, &number, sizeof number);
}

}  // namespace

void Reader::structure(const FieldTable& table, void* value) {
    for (const Field& field : table.fields) {
        if (error_.has_value()) return;
        if (field.spec.is_tagged() || !field.spec.exists_in(version_)) continue;
        get(*field.type, field.name, at(value, field.at), field.spec);
    }
    if (is_flexible_) tag_buffer(table, value);
}

void Reader::tag_buffer(const FieldTable& table, void* value) {
    for_each_tag([&](std::int32_t tag) {
        const auto field = std::ranges::find_if(table.tagged, [&](const Field* known) {
            return known->spec.tag == tag && known->spec.exists_in(version_);
        });
        if (field == table.tagged.end()) return false;
        get(*(*field)->type, (*field)->name, at(value, (*field)->at), (*field)->spec);
        return true;
    });
}

void Reader::get(const Type& type, std::string_view name, void* value, const Spec& spec) {
    switch (type.shape) {
        case Shape::number:
        case Shape::error:
        case Shape::float64: {
            const std::uint8_t* from = take(name, type.size);
            if (from == nullptr) return;
            switch (type.size) {
                case 1:
                    return store_as<std::uint8_t>(value, from);
                case 2:
                    return store_as<std::uint16_t>(value, from);
                case 4:
                    return store_as<std::uint32_t>(value, from);
                default:
                    return store_as<std::uint64_t>(value, from);
            }
        }
        case Shape::boolean:
            return get(name, *static_cast<bool*>(value), spec);
        case Shape::uuid:
            return get(name, *static_cast<Uuid*>(value), spec);
        case Shape::text:
            return get(name, *static_cast<std::string*>(value), spec);
        case Shape::bytes:
            return get(name, *static_cast<Bytes*>(value), spec);
        case Shape::records:
            return get(name, *static_cast<Payload*>(value), spec);
        case Shape::structure:
            return structure(type.structure(), value);
        case Shape::array:
            return get_elements(type, name, value, array_length(name, spec));
        case Shape::optional:
            return get_optional(type, name, value, spec);
    }
}

void Reader::get_optional(const Type& type, std::string_view name, void* value, const Spec& spec) {
    const Shape shape = type.inner->shape;
    std::int64_t length = 0;
    if (shape == Shape::structure) {
        std::int8_t mark = 1;
        if (spec.may_be_null_in(version_)) get(name, mark, spec);
        length = mark < (spec.is_tagged() ? 1 : 0) ? null_length : 0;
    } else if (shape == Shape::text) {
        length = string_length(name, spec);
    } else {
        length = array_length(name, spec);
    }
    if (!ok()) return;
    void* inner = type.reset(value, length == null_length ? 0 : 1);
    if (inner == nullptr) return;
    if (shape == Shape::structure) {
        structure(type.inner->structure(), inner);
    } else if (shape == Shape::text) {
        get_text(name, length, *static_cast<std::string*>(inner));
    } else if (shape == Shape::array) {
        get_elements(*type.inner, name, inner, length);
    } else {
        Bytes bytes;
        get_slice(name, length, bytes);
        if (shape == Shape::bytes) {
            *static_cast<Bytes*>(inner) = std::move(bytes);
        } else {
            static_cast<Payload*>(inner)->append(std::move(bytes));
        }
    }
}

void Reader::get_elements(const Type& type,
                          std::string_view name,
                          void* value,
                          std::int64_t count) {
    if (!ok()) return;
    const auto wanted = static_cast<std::size_t>(count);
    constexpr std::size_t harmless = 8;  // a shorter list is not worth computing the floor
    if (wanted > left() ||
        (wanted > harmless && wanted > left() / size_floor(*type.inner, version_, is_flexible_))) {
        return fail(fmt::format("{}: {} elements do not fit into {} bytes", name, wanted, left()));
    }
    if (!reserve_elements(name, wanted, type.inner->size)) return;
    void* first = type.reset(value, wanted);
    for (std::size_t i = 0; i < wanted && ok(); ++i)
        get(*type.inner, name, at(first, i * type.inner->size), Spec{});
}

void Reader::get(std::string_view name, Uuid& value, const Spec&) {
    const std::uint8_t* at = take(name, 16);
    if (at != nullptr) value = {load_be<std::uint64_t>(at), load_be<std::uint64_t>(at + 8)};
}

void Reader::get(std::string_view name, std::string& value, const Spec& spec) {
    get_text(name, string_length(name, spec), value);
}

void Reader::get(std::string_view name, Bytes& value, const Spec& spec) {
    get_slice(name, array_length(name, spec), value);
}

void Reader::get(std::string_view name, Payload& value, const Spec& spec) {
    Bytes bytes;
    get_slice(name, array_length(name, spec), bytes);
    value = Payload(std::move(bytes));
}

std::int64_t Reader::string_length(std::string_view name, const Spec& spec) {
    if (!is_flexible_ || spec.is_rigid) {
        std::int16_t length = 0;
        get(name, length, spec);
        return checked_length(name, length, spec);
    }
    const std::int64_t length = std::int64_t{unsigned_varint(name)} - 1;
    if (length > std::int64_t{string_bytes_max}) {
        fail(fmt::format("{}: a string of {} bytes is too long", name, length));
        return 0;
    }
    return checked_length(name, length, spec);
}

std::int64_t Reader::array_length(std::string_view name, const Spec& spec) {
    if (is_flexible_) return checked_length(name, std::int64_t{unsigned_varint(name)} - 1, spec);
    std::int32_t length = 0;
    get(name, length, spec);
    return checked_length(name, length, spec);
}

std::int64_t Reader::checked_length(std::string_view name, std::int64_t length, const Spec& spec) {
    if (!ok() || length >= 0) return length;
    // Kafka takes every negative length for null where null is legal.
    if (spec.may_be_null_in(version_)) return null_length;
    fail(length == null_length ? fmt::format("{} is null", name)
                               : fmt::format("{}: invalid length {}", name, length));
    return 0;
}

std::uint32_t Reader::unsigned_varint(std::string_view name) {
    if (!ok()) return 1;  // as a compact length: empty
    if (at_ < end_ && bytes_.data()[at_] < 0x80) return bytes_.data()[at_++];
    const auto number = read_unsigned_varint(bytes_.view().subspan(at_, left()));
    if (!number) {
        fail(fmt::format("{}: not a valid 32-bit varint", name));
        return 1;
    }
    at_ += number->size;
    return number->value;
}

bool Reader::reserve_elements(std::string_view name, std::size_t count, std::size_t element_size) {
    const std::size_t bytes = count * element_size;
    if (bytes > element_bytes_left_) {
        fail(fmt::format("{}: {} elements need too much memory", name, count));
        return false;
    }
    element_bytes_left_ -= bytes;
    return true;
}

const std::uint8_t* Reader::take(std::string_view name, std::size_t size) {
    if (!ok()) return nullptr;
    if (size > left()) {
        fail_as_short(name, size);
        return nullptr;
    }
    const std::uint8_t* at = bytes_.data() + at_;
    at_ += size;
    return at;
}

void Reader::get_text(std::string_view name, std::int64_t length, std::string& value) {
    const auto size = static_cast<std::size_t>(length);
    const std::uint8_t* at = take(name, size);
    if (at != nullptr) value.assign(as_text({at, size}));
}

void Reader::get_slice(std::string_view name, std::int64_t length, Bytes& value) {
    const auto size = static_cast<std::size_t>(length);
    const std::size_t begin = at_;
    if (take(name, size) != nullptr) value = bytes_.slice(begin, size);
}

void Reader::fail(std::string what) {
    if (!error_.has_value()) error_ = DecodeError{std::move(what), at_};
}

void Reader::fail_as_short(std::string_view name, std::size_t size) {
    fail(fmt::format("{}: {} bytes expected, {} left", name, size, left()));
}

}  // namespace glasslog::protocol
