#pragma once

// The catalogue of event kinds, and AnyKind, which holds the fields of an event of any kind.
// kinds/kind.hpp shows how to declare a kind. Its effect on snapshots, if it has one, is a rule in
// core/timeline/fold.

#include "core/base/bytes.hpp"
#include "core/protocol/codec/fields.hpp"
#include "core/trace/kinds/client.hpp"
#include "core/trace/kinds/disk.hpp"
#include "core/trace/kinds/metadata.hpp"
#include "core/trace/kinds/network.hpp"
#include "core/trace/kinds/node.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/quorum.hpp"
#include "core/trace/kinds/scenario.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::trace {

using AnyFields = std::unique_ptr<void, void (*)(void*)>;

// What the value of a field stands for. The last four are the types of kinds/field_types.hpp.
enum class FieldSort : std::uint8_t {
    number,
    boolean,
    text,
    node,
    offset,
    word,
    node_list,
    offset_list,
    name_list
};

struct FieldMeaning {
    FieldSort sort = FieldSort::number;
    std::span<const char* const> words = {};  // the vocabulary of a word
};

struct KindFields {
    protocol::FieldTable encoding;
    std::vector<FieldMeaning> meanings;  // one for each of encoding.fields
};

// The declaration of a kind as data, so that code for all kinds is compiled only once.
struct KindType {
    KindFacts facts;
    const KindFields& (*fields)();
    AnyFields (*make)();  // with initial values
    Sentence (*sentence)(const void* fields);

    const protocol::FieldTable& table() const { return fields().encoding; }
};

// The linker misses this function if the kind is not in the KindList of its header.
template <typename Kind>
const KindType& kind_type();

// Returns the kinds in the order of their numbers.
std::span<const KindType* const> all_kinds();

// Returns null if this build does not have the kind.
const KindType* find_kind(std::uint16_t number);

// The kinds of one header, with their descriptions. Only the reference refers to these texts, so
// that the linker leaves them out of the page.
struct KindFamily {
    std::string_view title;
    std::string_view about;
    std::vector<std::pair<const KindType*, std::string_view>> kinds;
};

std::vector<KindFamily> kind_families();

// The fields of one event. Empty if this build does not have the kind, or cannot decode the
// payload.
class AnyKind {
public:
    AnyKind() = default;

    explicit AnyKind(const KindType& type) : type_(&type), fields_(type.make()) {}

    // It is implicit, like the constructor of std::any.
    template <typename Kind>
        requires requires { Kind::kind.number; }
    AnyKind(Kind kind) : AnyKind(kind_type<Kind>()) {
        *as<Kind>() = std::move(kind);
    }

    bool empty() const { return type_ == nullptr; }

    template <typename Kind>
    bool is() const {
        return type_ != nullptr && type_->facts.number == Kind::kind.number;
    }

    // Null if the event has a different kind.
    template <typename Kind>
    const Kind* as() const {
        return is<Kind>() ? static_cast<const Kind*>(fields_.get()) : nullptr;
    }

    template <typename Kind>
    Kind* as() {
        return is<Kind>() ? static_cast<Kind*>(fields_.get()) : nullptr;
    }

    // Calls the function whose parameter is this kind: match([](const kinds::LogSynced&) {…}, …).
    // False when no function matches.
    template <typename... Functions>
    bool match(const Functions&... functions) const {
        return (call(functions, &Functions::operator()) || ...);
    }

    // Null if this kind has no field with that name and type.
    template <typename T>
    T* field(std::string_view name) {
        return static_cast<T*>(find_field(name, protocol::type_of<T>));
    }

    // This and sentence() must not be called if it is empty.
    const KindType& type() const { return *type_; }

    Sentence sentence() const { return type_->sentence(fields_.get()); }

    void* fields() { return fields_.get(); }

    const void* fields() const { return fields_.get(); }

private:
    template <typename Function, typename Kind>
    bool call(const Function& function, void (Function::*)(const Kind&) const) const {
        const Kind* const fields = as<Kind>();
        if (fields != nullptr) function(*fields);
        return fields != nullptr;
    }

    void* find_field(std::string_view name, const protocol::Type& type);

    const KindType* type_ = nullptr;
    AnyFields fields_{nullptr, nullptr};
};

// The encoding of all structures in a trace is version 0 of a flexible message. Decoding returns
// false if the bytes are malformed.
Bytes encode_structure(const protocol::FieldTable& table, const void* fields);
bool decode_structure(const protocol::FieldTable& table, const Bytes& bytes, void* fields);

Bytes encode_fields(const KindType& type, const void* fields);

// Skips tagged fields of later builds. Returns false if the bytes are not valid for this kind; some
// fields may have been changed.
bool decode_fields(const KindType& type, const Bytes& bytes, void* fields);

template <typename Kind>
Bytes encode(const Kind& fields) {
    return encode_fields(kind_type<Kind>(), &fields);
}

// Empty if the bytes are not valid for this kind.
template <typename Kind>
std::optional<Kind> decode(const Bytes& bytes) {
    std::optional<Kind> fields(std::in_place);
    if (!decode_fields(kind_type<Kind>(), bytes, &*fields)) fields.reset();
    return fields;
}

AnyKind decode_kind(std::uint16_t number, const Bytes& bytes);

// Returns a name such as "batch_appended", or "kind 999" for an unknown kind.
std::string kind_name(std::uint16_t number);

// The inverse; empty when there is no such kind.
std::optional<std::uint16_t> kind_number(std::string_view name);

// One field as text: "52", "true", "orders".
struct Field {
    std::string name;
    std::string value;
    FieldSort sort = FieldSort::text;
    bool is_text = true;  // JSON needs quotes around it
};

// Returns the field with this name, also if it is tagged and has its default value.
std::optional<Field> field_of(const AnyKind& kind, std::string_view name);

// Returns the fields in the order of their declaration. An unknown kind, or one with unreadable
// bytes, has the one field "bytes" in hex.
std::vector<Field> fields_of(std::uint16_t number, const Bytes& bytes);

// The fields as one JSON object, in declaration order: {"topic":"orders","partition":0,…}. Unknown
// kinds and unreadable bytes: {"bytes":"00ff…"}.
std::string fields_json(std::uint16_t number, const Bytes& bytes);

// The fields as text: "topic=orders partition=0 upto=52".
std::string fields_text(std::uint16_t number, const Bytes& bytes);

}  // namespace glasslog::trace
