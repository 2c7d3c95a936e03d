#pragma once

// FieldTable: the fields of a message as data. Reader, writer, printer and schema dump loop over
// this table, so their code is compiled once and not for every message. The table is built when a
// message is first used, from its `walk` function and a message with initial values.

#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

struct FieldTable;

enum class Shape : std::uint8_t {
    number,
    boolean,
    error,
    float64,
    uuid,
    text,
    bytes,
    records,
    structure,
    array,
    optional,
};

struct Elements {
    const void* first;
    std::size_t count;
};

// The type of a field. Arrays and optionals are containers.
struct Type {
    Shape shape;
    bool is_signed = false;
    std::size_t size = 0;  // sizeof
    // Only for containers: the type of an element, access to the elements, and a function that
    // replaces them by `count` elements with initial values and returns the first.
    const Type* inner = nullptr;
    Elements (*elements)(const void* container) = nullptr;
    void* (*reset)(void* container, std::size_t count) = nullptr;
    const FieldTable& (*structure)() = nullptr;  // only for Shape::structure
};

struct Field {
    std::string_view name;
    std::size_t at;  // offset in the struct, in bytes
    const Type* type;
    Spec spec;
    bool (*is_initial)(const void*);  // only for Shape::structure
};

struct FieldTable {
    const void* initial;                    // a struct with initial values
    std::vector<Field> fields = {};         // in wire order, with the tagged ones
    std::vector<const Field*> tagged = {};  // sorted by tag
};

template <Walkable T>
const FieldTable& table_of();

template <typename T>
constexpr Type make_type();

template <typename T>
inline constexpr Type type_of = make_type<T>();

template <typename C>
Elements elements_of(const void* container) {
    const C& from = *static_cast<const C*>(container);
    if constexpr (is_optional<C>) {
        return {from.has_value() ? &*from : nullptr, from.has_value() ? 1U : 0U};
    } else {
        return {from.data(), from.size()};
    }
}

template <typename C>
void* reset(void* container, std::size_t count) {
    C& to = *static_cast<C*>(container);
    if constexpr (is_optional<C>) {
        to.reset();
        // Clang rejects emplace() without an argument for a nested struct with default member
        // values.
        return count == 0 ? nullptr : &to.emplace(typename C::value_type{});
    } else {
        C(count).swap(to);
        return to.data();
    }
}

template <typename T>
constexpr Type make_type() {
    Type type{.shape = Shape::number, .size = sizeof(T)};
    if constexpr (Number<T>) {
        type.is_signed = std::is_signed_v<NumberOnWire<T>>;
        if (std::is_same_v<T, bool>) type.shape = Shape::boolean;
        if (std::is_same_v<T, WireError>) type.shape = Shape::error;
        if (std::is_same_v<T, Float64>) type.shape = Shape::float64;
    } else if constexpr (std::is_same_v<T, Uuid>) {
        type.shape = Shape::uuid;
    } else if constexpr (std::is_same_v<T, std::string>) {
        type.shape = Shape::text;
    } else if constexpr (std::is_same_v<T, Bytes>) {
        type.shape = Shape::bytes;
    } else if constexpr (std::is_same_v<T, Payload>) {
        type.shape = Shape::records;
    } else if constexpr (Walkable<T>) {
        type.shape = Shape::structure;
        type.structure = &table_of<T>;
    } else {
        type.shape = is_optional<T> ? Shape::optional : Shape::array;
        type.inner = &type_of<typename T::value_type>;
        type.elements = &elements_of<T>;
        type.reset = &reset<T>;
    }
    return type;
}

// Passed to `walk` to collect the fields of a struct.
class TableBuilder {
public:
    explicit TableBuilder(const void* initial) : out_{.initial = initial} {}

    template <typename T>
    void field(std::string_view name, const T& value, const Spec& spec = {}) {
        bool (*is_initial)(const void*) = nullptr;
        if constexpr (Walkable<T>) {
            is_initial = [](const void* at) { return *static_cast<const T*>(at) == T{}; };
        }
        add(name, &value, type_of<T>, spec, is_initial);
    }

    template <typename T>
    void array(std::string_view name, const T& value, const Spec& spec = {}) {
        add(name, &value, type_of<T>, spec, nullptr);
    }

    FieldTable finish();

private:
    void add(std::string_view name,
             const void* value,
             const Type& type,
             const Spec& spec,
             bool (*is_initial)(const void*));

    FieldTable out_;
};

template <Walkable T>
const FieldTable& table_of() {
    static const T initial;
    static const FieldTable table = [] {
        TableBuilder describer(&initial);
        T::walk(initial, describer);
        return describer.finish();
    }();
    return table;
}

// The integer at `value`, extended to 64 bits.
std::int64_t load_number(const Type& type, const void* value);

// True if a tagged field has its default value and is not written.
bool is_tag_default(const Field& field, const void* value);

inline const void* at(const void* base, std::size_t offset) {
    return static_cast<const char*>(base) + offset;
}

inline void* at(void* base, std::size_t offset) {
    return static_cast<char*>(base) + offset;
}

}  // namespace glasslog::protocol
