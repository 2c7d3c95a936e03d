#include "core/protocol/codec/first_error.hpp"

#include "core/protocol/codec/fields.hpp"

namespace glasslog::protocol {
namespace {

WireError first_error_in(const FieldTable& table, const void* value);

WireError first_error_in(const Type& type, const void* value) {
    if (type.shape == Shape::error) return *static_cast<const WireError*>(value);
    if (type.shape == Shape::structure) return first_error_in(type.structure(), value);
    if (type.inner == nullptr || type.inner->shape == Shape::number) return WireError::none;
    const Elements elements = type.elements(value);
    WireError error = WireError::none;
    for (std::size_t i = 0; i < elements.count && error == WireError::none; ++i)
        error = first_error_in(*type.inner, at(elements.first, i * type.inner->size));
    return error;
}

WireError first_error_in(const FieldTable& table, const void* value) {
    for (const Field& field : table.fields) {
        if (field.type->shape == Shape::number) continue;
        const WireError error = first_error_in(*field.type, at(value, field.at));
        if (error != WireError::none) return error;
    }
    return WireError::none;
}

}  // namespace

WireError first_error(const MessageFacts& facts, const void* message) {
    return first_error_in(facts.table(), message);
}

}  // namespace glasslog::protocol
