#include "core/protocol/codec/writer.hpp"

#include "core/protocol/codec/limits.hpp"

namespace glasslog::protocol {
namespace {

// Enough for most trace events and requests, which would otherwise grow their buffer five times.
constexpr std::size_t usual_bytes = 64;

template <typename T>
T load_as(const void* value) {
    T number;
    std::memcpy(&number, value, sizeof number);
    return number;
}

// Cuts text to the maximum size of a string, at the end of a character. Only error messages that
// quote a request can be longer; other strings are checked before they are written.
ByteView first_of_text(ByteView text) {
    if (text.size() <= string_bytes_max) return text;
    constexpr std::size_t character_bytes_max = 4;
    const auto is_inside_character = [&](std::size_t at) { return (text[at] & 0xC0) == 0x80; };
    for (std::size_t back = 0; back < character_bytes_max; ++back) {
        if (!is_inside_character(string_bytes_max - back)) {
            return text.first(string_bytes_max - back);
        }
    }
    return text.first(string_bytes_max);  // The text is not UTF-8.
}

}  // namespace

Writer::Writer(Version version, bool is_flexible) : version_(version), is_flexible_(is_flexible) {
    buffer_.reserve(usual_bytes);
}

void Writer::put(std::string_view, const Uuid& value, const Spec&) {
    append_be(buffer_, value.high);
    append_be(buffer_, value.low);
}

void Writer::put(std::string_view, const std::string& value, const Spec& spec) {
    const ByteView text = first_of_text(as_bytes(value));
    if (is_flexible_ && !spec.is_rigid) {
        append_unsigned_varint(buffer_, text.size() + 1);
    } else {
        append_be(buffer_, static_cast<std::int16_t>(text.size()));
    }
    buffer_.insert(buffer_.end(), text.begin(), text.end());
}

void Writer::put(std::string_view name, const Bytes& value, const Spec&) {
    put_bytes_length(name, value.size());
    buffer_.insert(buffer_.end(), value.view().begin(), value.view().end());
}

void Writer::put(std::string_view name, const Payload& value, const Spec&) {
    put_bytes_length(name, value.size());
    if (!value.empty()) chained_.push_back({buffer_.size(), value});
}

void Writer::put_array_length(std::string_view name, std::size_t count) {
    CHECK(count < INT32_MAX, "{}", name);
    if (is_flexible_) {
        append_unsigned_varint(buffer_, count + 1);
    } else {
        append_be(buffer_, static_cast<std::int32_t>(count));
    }
}

void Writer::put_bytes_length(std::string_view name, std::size_t size) {
    put_array_length(name, size);
}

// Inserts the size of a tagged field before its body, when the size is known.
void Writer::put_tag_size(std::size_t body_begin) {
    CHECK(chained_.empty() || chained_.back().at <= body_begin);
    std::vector<std::uint8_t> size;
    append_unsigned_varint(size, buffer_.size() - body_begin);
    buffer_.insert(buffer_.begin() + static_cast<std::ptrdiff_t>(body_begin),
                   size.begin(),
                   size.end());
}

void Writer::structure(const FieldTable& table, const void* value) {
    for (const Field& field : table.fields) {
        if (field.spec.is_tagged() || !field.spec.exists_in(version_)) continue;
        put(*field.type, field.name, at(value, field.at), field.spec);
    }
    if (!is_flexible_) return;
    const auto travels = [&](const Field* field) {
        // Kafka would read a missing structure as an empty one, not as null.
        const Type& type = *field->type;
        const bool is_required = type.shape == Shape::optional &&
                                 type.inner->shape == Shape::structure &&
                                 field->spec.may_be_null_in(version_);
        return field->spec.exists_in(version_) &&
               (is_required || !is_tag_default(*field, at(value, field->at)));
    };
    const auto count = std::ranges::count_if(table.tagged, travels);
    append_unsigned_varint(buffer_, static_cast<std::uint64_t>(count));
    if (count == 0) return;
    for (const Field* field : table.tagged) {
        if (!travels(field)) continue;
        append_unsigned_varint(buffer_, static_cast<std::uint64_t>(field->spec.tag));
        const std::size_t body_begin = buffer_.size();
        put(*field->type, field->name, at(value, field->at), field->spec);
        put_tag_size(body_begin);
    }
}

void Writer::put(const Type& type, std::string_view name, const void* value, const Spec& spec) {
    switch (type.shape) {
        case Shape::number:
        case Shape::boolean:
        case Shape::error:
        case Shape::float64:
            switch (type.size) {
                case 1:
                    return put(name, *static_cast<const std::uint8_t*>(value), spec);
                case 2:
                    return append_be(buffer_, load_as<std::uint16_t>(value));
                case 4:
                    return append_be(buffer_, load_as<std::uint32_t>(value));
                default:
                    return append_be(buffer_, load_as<std::uint64_t>(value));
            }
        case Shape::uuid:
            return put(name, *static_cast<const Uuid*>(value), spec);
        case Shape::text:
            return put(name, *static_cast<const std::string*>(value), spec);
        case Shape::bytes:
            return put(name, *static_cast<const Bytes*>(value), spec);
        case Shape::records:
            return put(name, *static_cast<const Payload*>(value), spec);
        case Shape::structure:
            return structure(type.structure(), value);
        case Shape::array: {
            const Elements elements = type.elements(value);
            put_array_length(name, elements.count);
            for (std::size_t i = 0; i < elements.count; ++i)
                put(*type.inner, name, at(elements.first, i * type.inner->size), Spec{});
            return;
        }
        case Shape::optional:
            return put_optional(type, name, value, spec);
    }
}

void Writer::put_optional(const Type& type,
                          std::string_view name,
                          const void* value,
                          const Spec& spec) {
    const void* inner = type.elements(value).first;
    const Shape shape = type.inner->shape;
    if (inner != nullptr) {
        if (shape == Shape::structure && spec.may_be_null_in(version_)) buffer_.push_back(1);
        return put(*type.inner, name, inner, spec);
    }
    if (spec.may_be_null_in(version_)) return put_null(shape, spec);
    // In versions where the field may not be null, an absent value is written as an empty one.
    if (shape == Shape::structure) {
        const FieldTable& table = type.inner->structure();
        return structure(table, table.initial);
    }
    if (shape == Shape::text) return put(name, std::string(), spec);
    put_array_length(name, 0);
}

void Writer::put_null(Shape shape, const Spec& spec) {
    if (shape == Shape::structure) {
        append_be<std::int8_t>(buffer_, spec.is_tagged() ? 0 : -1);
    } else if (is_flexible_ && !spec.is_rigid) {
        append_unsigned_varint(buffer_, 0);
    } else if (shape == Shape::text) {
        append_be(buffer_, std::int16_t{-1});
    } else {
        append_be(buffer_, std::int32_t{-1});
    }
}

Payload Writer::finish() {
    Bytes all = Bytes::from(std::exchange(buffer_, {}));
    Payload out;
    if (chained_.empty()) {
        out.append(std::move(all));
        return out;
    }
    std::size_t begin = 0;
    for (Chained& chained : std::exchange(chained_, {})) {
        out.append(all.slice(begin, chained.at - begin));
        out.append(std::move(chained.records));
        begin = chained.at;
    }
    out.append(all.slice(begin, all.size() - begin));
    return out;
}

Bytes Writer::finish_flat() {
    return chained_.empty() ? Bytes::from(std::exchange(buffer_, {})) : finish().flatten();
}

}  // namespace glasslog::protocol
