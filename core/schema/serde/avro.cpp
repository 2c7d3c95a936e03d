// Avro, with avro-c, which parses schemas and reads and writes the binary encoding. It cannot read
// JSON, so both directions of that are here. They follow Avro's JSON encoding, in which each byte
// of `bytes` and `fixed` is one character. But the value of a union is printed without the object
// that names its branch, unless the union is ambiguous; it is accepted with or without it. Logical
// types are their underlying types.

#include "core/schema/pipe.hpp"
#include "core/schema/serde/codec.hpp"

#include <algorithm>
#include <avro.h>
#include <cmath>
#include <cstddef>
#include <limits>
#include <map>
#include <memory_resource>

namespace glasslog::schema {
namespace {

// avro-c returns an errno, and keeps the text.
Result<void> checked(int code) {
    if (code == 0) return {};
    if (code == ENOMEM) return invalid("a length or a count in it is too large");
    if (code == ENOSPC) return invalid("it ends in the middle of a value");
    return invalid("{}", avro_strerror());
}

// While it exists, avro-c gets its memory here. The library allocates whatever a length or a count
// in a record demands, and leaks that if the record then ends.
class Arena {
public:
    explicit Arena(std::size_t input_bytes)
        : bytes_left_(std::min<std::size_t>((16 << 20) + 64 * input_bytes, 256 << 20)) {
        avro_set_allocator(reallocate, this);
    }

    Arena(const Arena&) = delete;
    Arena& operator=(const Arena&) = delete;

    ~Arena() { AVRO_CURRENT_ALLOCATOR = before_; }

private:
    // Each block has this margin before it: for a string of length -1, avro-c writes the final zero
    // there.
    static constexpr std::size_t margin = alignof(std::max_align_t);

    static void* reallocate(void* self, void* old, std::size_t old_size, std::size_t size) {
        Arena& arena = *static_cast<Arena*>(self);
        if (size > arena.bytes_left_ || size + margin > arena.bytes_left_) return nullptr;
        arena.bytes_left_ -= size + margin;
        void* const block = static_cast<char*>(arena.memory_.allocate(size + margin)) + margin;
        if (old != nullptr) std::memcpy(block, old, std::min(old_size, size));
        return block;
    }

    const avro_allocator_state before_ = AVRO_CURRENT_ALLOCATOR;
    std::pmr::monotonic_buffer_resource memory_;
    std::size_t bytes_left_;
};

// --- unions

// A type that is used by its name is a link to its definition.
avro_schema_t branch_of(avro_schema_t schema, int index) {
    const avro_schema_t branch = avro_schema_union_branch(schema, index);
    return is_avro_link(branch) ? avro_schema_link_target(branch) : branch;
}

int branch_count(avro_schema_t schema) {
    return static_cast<int>(avro_schema_union_size(schema));
}

// "long", "shop.Order".
std::string full_name(avro_schema_t schema) {
    const char* const space = is_avro_named_type(schema) ? avro_schema_namespace(schema) : nullptr;
    const std::string name = avro_schema_type_name(schema);
    return space == nullptr || *space == '\0' ? name : fmt::format("{}.{}", space, name);
}

// True if two branches can have the same JSON, so that a plain value does not show its branch.
bool is_ambiguous(avro_schema_t schema) {
    int numbers = 0;
    int strings = 0;
    int objects = 0;
    for (int i = 0; i < branch_count(schema); ++i) {
        const avro_schema_t type = branch_of(schema, i);
        const bool is_real = is_avro_float(type) || is_avro_double(type);  // NaN is a string
        numbers += is_real || is_avro_int32(type) || is_avro_int64(type);
        strings += is_real || is_avro_string(type) || is_avro_bytes(type) || is_avro_fixed(type) ||
                   is_avro_enum(type);
        objects += is_avro_record(type) || is_avro_map(type);
    }
    return std::max({numbers, strings, objects}) > 1;
}

// The branch that JSON such as {"string": "a"} names. The namespace can be left out, if only one
// branch has that name.
std::optional<int> named_branch(avro_schema_t schema, const Json& json) {
    if (!json.is_object() || json.size() != 1) return std::nullopt;
    std::vector<int> namesakes;
    for (int i = 0; i < branch_count(schema); ++i) {
        if (json.contains(full_name(branch_of(schema, i)))) return i;
        if (json.contains(avro_schema_type_name(branch_of(schema, i)))) namesakes.push_back(i);
    }
    return namesakes.size() == 1 ? std::optional(namesakes.front()) : std::nullopt;
}

// --- to JSON

std::string bytes_json(const void* bytes, std::size_t size) {
    std::string json = "\"";
    for (const std::uint8_t byte : ByteView(static_cast<const std::uint8_t*>(bytes), size)) {
        const bool is_plain = byte >= ' ' && byte <= '~' && byte != '"' && byte != '\\';
        json += is_plain ? std::string(1, static_cast<char>(byte)) : fmt::format("\\u{:04x}", byte);
    }
    return json + '"';
}

template <typename Number>
Result<std::string> number_json(const avro_value_t& value,
                                int (*get)(const avro_value_iface_t*, const void*, Number*)) {
    Number number{};
    TRY(checked(get(value.iface, value.self, &number)));
    if (number == 0 && std::signbit(number)) return std::string("-0.0");  // -0 is read as 0
    if (std::isfinite(number)) return fmt::format("{}", number);
    return std::string(std::isnan(number) ? "\"NaN\""
                       : number > 0       ? "\"Infinity\""
                                          : "\"-Infinity\"");
}

Result<std::string> symbol_json(const avro_value_t& value) {
    const avro_schema_t schema = avro_value_get_schema(&value);
    int index = 0;
    TRY(checked(avro_value_get_enum(&value, &index)));
    if (index < 0 || index >= avro_schema_enum_number_of_symbols(schema))
        return invalid("enum {} has no symbol with index {}", avro_schema_name(schema), index);
    return string_json(avro_schema_enum_get(schema, index));
}

avro_type_t type_of(const avro_value_t& value) {
    return value.iface->get_type(value.iface, value.self);
}

Result<std::string> scalar_json(const avro_value_t& value) {
    const void* bytes = nullptr;
    const char* text = nullptr;
    std::size_t size = 0;
    int truth = 0;
    switch (type_of(value)) {
        case AVRO_INT32:
            return number_json(value, value.iface->get_int);
        case AVRO_INT64:
            return number_json(value, value.iface->get_long);
        case AVRO_FLOAT:
            return number_json(value, value.iface->get_float);
        case AVRO_DOUBLE:
            return number_json(value, value.iface->get_double);
        case AVRO_ENUM:
            return symbol_json(value);
        case AVRO_BOOLEAN:
            TRY(checked(avro_value_get_boolean(&value, &truth)));
            return fmt::format("{}", truth != 0);
        case AVRO_STRING:
            TRY(checked(avro_value_get_string(&value, &text, &size)));
            return string_json({text, size - 1});  // the size includes a final zero
        case AVRO_BYTES:
            TRY(checked(avro_value_get_bytes(&value, &bytes, &size)));
            return bytes_json(bytes, size);
        case AVRO_FIXED:
            TRY(checked(avro_value_get_fixed(&value, &bytes, &size)));
            return bytes_json(bytes, size);
        default:
            return std::string("null");
    }
}

Result<void> append_json(avro_value_t value, int depth, std::string& out);

Result<void> append_union(avro_value_t value, int depth, std::string& out) {
    const avro_schema_t schema = avro_value_get_schema(&value);
    avro_value_t branch;
    int index = 0;
    TRY(checked(avro_value_get_current_branch(&value, &branch)));
    TRY(checked(avro_value_get_discriminant(&value, &index)));
    if (type_of(branch) == AVRO_NULL || !is_ambiguous(schema))
        return append_json(branch, depth, out);
    if (depth == depth_max) return invalid("nested more than {} deep", depth_max);
    out += '{' + TRY(string_json(full_name(branch_of(schema, index)))) + ':';
    TRY(append_json(branch, depth + 1, out));
    out += '}';
    return {};
}

// A short record can have a long JSON text, because names are repeated.
Result<void> append_json(avro_value_t value, int depth, std::string& out) {
    if (out.size() > field_bytes_max)
        return invalid("its JSON has more than {} bytes", field_bytes_max);
    const avro_type_t type = type_of(value);
    if (type == AVRO_UNION) return append_union(value, depth, out);
    if (type != AVRO_ARRAY && type != AVRO_MAP && type != AVRO_RECORD) {
        out += TRY(scalar_json(value));
        return {};
    }
    if (depth == depth_max) return invalid("nested more than {} deep", depth_max);
    std::size_t count = 0;
    TRY(checked(avro_value_get_size(&value, &count)));
    out += type == AVRO_ARRAY ? '[' : '{';
    for (std::size_t i = 0; i < count; ++i) {
        avro_value_t child;
        const char* name = nullptr;
        TRY(checked(avro_value_get_by_index(&value, i, &child, &name)));
        if (i > 0) out += ',';
        if (type != AVRO_ARRAY) out += TRY(string_json(name)) + ':';
        TRY(append_json(child, depth + 1, out));
    }
    out += type == AVRO_ARRAY ? ']' : '}';
    return {};
}

// --- from JSON

// Empty unless it is a string whose characters are at most U+00FF.
std::optional<std::string> bytes_in(const Json& json) {
    if (!json.is_string()) return std::nullopt;
    const ByteView text = as_bytes(json.get_ref<const std::string&>());
    std::string bytes;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const unsigned first = text[i];
        if (first > 0xc3) return std::nullopt;
        bytes += static_cast<char>(first < 0x80 ? first : first << 6 | (text[++i] & 0x3fU));
    }
    return bytes;
}

template <typename Integer>
bool is_integer(const Json& json) {
    if (json.is_number_unsigned()) return std::in_range<Integer>(json.get<std::uint64_t>());
    return json.is_number_integer() && std::in_range<Integer>(json.get<std::int64_t>());
}

template <typename Real>
std::optional<Real> real_in(const Json& json) {
    using Limits = std::numeric_limits<Real>;
    if (json == "NaN") return Limits::quiet_NaN();
    if (json == "Infinity") return Limits::infinity();
    if (json == "-Infinity") return -Limits::infinity();
    if (!json.is_number() || std::isinf(json.get<Real>())) return std::nullopt;
    return json.get<Real>();
}

// True if it is a number that this type can only approximate.
bool is_rounded(avro_schema_t type, const Json& json) {
    if (!json.is_number()) return false;
    if (is_avro_float(type)) return json.get<float>() != json.get<long double>();
    return is_avro_double(type) && json.get<double>() != json.get<long double>();
}

// avro-c would ignore the rest of a name after a zero byte.
bool has_zero(std::string_view name) {
    return name.find('\0') != name.npos;
}

// False if the JSON value does not have the type of `value`.
bool set_scalar(avro_value_t value, const Json& json) {
    const avro_type_t type = type_of(value);
    if (type == AVRO_NULL) return json.is_null();
    if (type == AVRO_BOOLEAN)
        return json.is_boolean() && avro_value_set_boolean(&value, json.get<bool>()) == 0;
    if (type == AVRO_INT32)
        return is_integer<std::int32_t>(json) && avro_value_set_int(&value, json) == 0;
    if (type == AVRO_INT64)
        return is_integer<std::int64_t>(json) && avro_value_set_long(&value, json) == 0;
    if (type == AVRO_FLOAT)
        return real_in<float>(json) && avro_value_set_float(&value, *real_in<float>(json)) == 0;
    if (type == AVRO_DOUBLE)
        return real_in<double>(json) && avro_value_set_double(&value, *real_in<double>(json)) == 0;
    if (!json.is_string()) return false;
    const auto& text = json.get_ref<const std::string&>();
    if (type == AVRO_STRING)
        return avro_value_set_string_len(&value, text.c_str(), text.size() + 1) == 0;
    if (type == AVRO_ENUM) {
        const int index = avro_schema_enum_get_by_name(avro_value_get_schema(&value), text.c_str());
        return index >= 0 && !has_zero(text) && avro_value_set_enum(&value, index) == 0;
    }
    auto bytes = bytes_in(json);
    const auto set = type == AVRO_BYTES ? value.iface->set_bytes : value.iface->set_fixed;
    const bool is_bytes = type == AVRO_BYTES || type == AVRO_FIXED;
    return is_bytes && bytes && set(value.iface, value.self, bytes->data(), bytes->size()) == 0;
}

// "long", "null or string", "one of NEW, PAID".
std::string type_text(avro_schema_t schema) {
    std::vector<std::string> parts;
    if (is_avro_union(schema)) {
        for (int i = 0; i < branch_count(schema); ++i)
            parts.push_back(type_text(branch_of(schema, i)));
        return fmt::format("{}", fmt::join(parts, " or "));
    }
    if (is_avro_fixed(schema)) return fmt::format("{} bytes", avro_schema_fixed_size(schema));
    if (!is_avro_enum(schema)) return avro_schema_type_name(schema);
    for (int i = 0; i < avro_schema_enum_number_of_symbols(schema); ++i)
        parts.emplace_back(avro_schema_enum_get(schema, i));
    return fmt::format("one of {}", fmt::join(parts, ", "));
}

// Where a value is in its JSON text, as jq writes it: .items[2].price
struct Place {
    std::string path;
    int depth = 0;

    Place child(const std::string& step) const { return {path + step, depth + 1}; }

    std::string text() const { return path.empty() ? "the value" : path; }
};

// Sets Avro values from JSON.
class Filler {
public:
    // avro-c drops the defaults of fields, so they are taken from the JSON of the schema.
    void note_defaults(avro_schema_t schema, const Json& json) {
        if (is_avro_array(schema)) note_defaults(avro_schema_array_items(schema), json.at("items"));
        if (is_avro_map(schema)) note_defaults(avro_schema_map_values(schema), json.at("values"));
        int index = 0;
        if (is_avro_union(schema)) {
            for (const Json& branch : json)
                note_defaults(avro_schema_union_branch(schema, index++), branch);
        }
        if (!is_avro_record(schema)) return;
        for (const Json& field : json.at("fields")) {
            if (field.contains("default")) defaults_[schema][field.at("name")] = field["default"];
            note_defaults(avro_schema_record_field_get_by_index(schema, index++), field.at("type"));
        }
    }

    Result<void> fill(avro_value_t value, const Json& json, const Place& place) const {
        if (place.depth > depth_max) return invalid("nested more than {} deep", depth_max);
        const avro_type_t type = type_of(value);
        if (type == AVRO_UNION) return fill_union(value, json, place);
        if (type == AVRO_RECORD && json.is_object()) return fill_record(value, json, place);
        if ((type == AVRO_MAP && json.is_object()) || (type == AVRO_ARRAY && json.is_array()))
            return fill_items(value, json, place);
        if (set_scalar(value, json)) return {};
        return mismatch(value, json, place);
    }

private:
    static Unexpected<SchemaError> mismatch(avro_value_t value, const Json& json, const Place& at) {
        return invalid("{} is {:.40}; expected {}",
                       at.text(),
                       json.dump(-1, ' ', true),
                       type_text(avro_value_get_schema(&value)));
    }

    Result<void> fill_items(avro_value_t value, const Json& json, const Place& place) const {
        for (const auto& [key, item] : json.items()) {
            if (has_zero(key)) return invalid("{} has a zero in a key", place.text());
            avro_value_t child;
            TRY(checked(json.is_array()
                            ? avro_value_append(&value, &child, nullptr)
                            : avro_value_add(&value, key.c_str(), &child, nullptr, nullptr)));
            TRY(fill(child, item, place.child(json.is_array() ? "[" + key + "]" : "." + key)));
        }
        return {};
    }

    Result<void> fill_record(avro_value_t value, const Json& json, const Place& place) const {
        const avro_schema_t schema = avro_value_get_schema(&value);
        for (const auto& [key, item] : json.items()) {
            if (has_zero(key) || avro_schema_record_field_get_index(schema, key.c_str()) < 0)
                return invalid("{}.{} is not a field of {}", place.path, key, type_text(schema));
        }
        const auto defaults = defaults_.find(schema);
        for (std::size_t i = 0; i < avro_schema_record_size(schema); ++i) {
            avro_value_t child;
            const char* name = nullptr;
            TRY(checked(avro_value_get_by_index(&value, i, &child, &name)));
            const bool is_given = json.contains(name) || defaults == defaults_.end();
            const Json& source = is_given ? json : defaults->second;
            if (!source.contains(name))
                return invalid("{}.{} is missing, and has no default", place.path, name);
            TRY(fill(child, source[name], place.child(fmt::format(".{}", name))));
        }
        return {};
    }

    // An object can be a plain value or name a branch. What append_union() prints comes first.
    Result<void> fill_union(avro_value_t value, const Json& json, const Place& place) const {
        const avro_schema_t schema = avro_value_get_schema(&value);
        const std::optional<int> named = named_branch(schema, json);
        if (!named) return fill_first_branch(value, json, place);
        if (!is_ambiguous(schema) && fill_first_branch(value, json, place)) return {};
        return fill_branch(value, *named, json.front(), place);
    }

    // Takes the first branch that fits. A number is rounded only if no branch can hold it.
    Result<void> fill_first_branch(avro_value_t value, const Json& json, const Place& place) const {
        const avro_schema_t schema = avro_value_get_schema(&value);
        Result<void> result = mismatch(value, json, place);
        std::optional<int> nearest;
        for (int i = 0; i < branch_count(schema); ++i) {
            const avro_schema_t type = branch_of(schema, i);
            const Result<void> filled = fill_branch(value, i, json, place);
            if (filled && !is_rounded(type, json)) return {};
            if (filled && (!nearest || is_avro_double(type))) nearest = i;
            if (json.is_array() ? is_avro_array(type)
                                : json.is_object() && (is_avro_record(type) || is_avro_map(type)))
                result = filled;  // names the field inside
        }
        return nearest ? fill_branch(value, *nearest, json, place) : result;
    }

    Result<void> fill_branch(avro_value_t value, int at, const Json& json, const Place& in) const {
        avro_value_t branch;
        TRY(checked(avro_value_set_branch(&value, at, &branch)));
        TRY(checked(avro_value_reset(&branch)));  // an earlier attempt may have filled a part
        return fill(branch, json, in);
    }

    std::map<avro_schema_t, Json> defaults_;  // for each record type, an object
};

// --- the codec

// avro-c parses one text. So the schema becomes the last field of a record, whose other fields
// define the references as arrays that stay empty.
Result<Json> with_references(const Schema& schema) {
    Json fields = Json::array();
    for (const NamedSchema& reference : schema.references) {
        const Json items = TRY(parse_json(reference.text));
        fields.push_back({{"name", fmt::format("reference{}", fields.size())},
                          {"type", {{"type", "array"}, {"items", items}}}});
    }
    const Json type = TRY(parse_json(schema.text));
    fields.push_back({{"name", "value"}, {"type", type}});
    return Json{{"type", "record"}, {"name", "GlasslogRoot"}, {"fields", fields}};
}

class AvroCodec final : public Codec {
public:
    Result<void> load(const Schema& schema) {
        const Json json = TRY(with_references(schema));
        const std::string text = json.dump();
        avro_schema_t parsed = nullptr;
        if (avro_schema_from_json_length(text.data(), text.size(), &parsed) != 0)
            return invalid("{}", avro_strerror());
        schema_.reset(parsed);
        class_.reset(avro_generic_class_from_schema(parsed));
        if (!class_) return invalid("{}", avro_strerror());
        filler_.note_defaults(parsed, json);
        is_raw_ = is_avro_bytes(avro_schema_record_field_get(parsed, "value"));
        return {};
    }

    Result<std::string> decode(ByteView payload) override {
        if (is_raw_) return bytes_json(payload.data(), payload.size());
        const Arena arena(payload.size());
        avro_value_t value = TRY(make_value());
        const avro_reader_t reader =
            avro_reader_memory(as_text(payload).data(), std::ssize(payload));
        avro_set_error("malformed");  // some failures leave the last text
        TRY(checked(avro_value_read(reader, &value)));
        if (avro_skip(reader, 1) == 0) return invalid("it has more bytes after its value");
        std::string json;
        TRY(append_json(value, 0, json));
        return json;
    }

    Result<std::string> encode(std::string_view text, const std::string&) override {
        Json json = TRY(parse_json(text));
        if (const std::string exact = with_exact_integers(text); exact != text)
            json = TRY(parse_json(exact));
        const Arena arena(text.size());
        avro_value_t value = TRY(make_value());
        TRY(filler_.fill(value, json, {}));
        if (is_raw_) return *bytes_in(json);
        std::size_t size = 0;
        TRY(checked(avro_value_sizeof(&value, &size)));
        std::string bytes(size, '\0');
        TRY(checked(avro_value_write(avro_writer_memory(bytes.data(), std::ssize(bytes)), &value)));
        return bytes;
    }

private:
    // Its memory belongs to the Arena, like that of readers and writers.
    Result<avro_value_t> make_value() {
        avro_value_t root;
        avro_value_t value;
        TRY(checked(avro_generic_value_new(class_.get(), &root)));
        avro_value_iface_decref(class_.get());  // the reference of `root`, which is never released
        TRY(checked(avro_value_get_by_name(&root, "value", &value, nullptr)));
        return value;
    }

    static void release_class(avro_value_iface_t* type) { avro_value_iface_decref(type); }

    std::unique_ptr<avro_obj_t, int (*)(avro_schema_t)> schema_{nullptr, avro_schema_decref};
    std::unique_ptr<avro_value_iface_t, decltype(&release_class)> class_{nullptr, release_class};
    Filler filler_;
    bool is_raw_ = false;  // for the schema "bytes", serializers write no length
};

}  // namespace

Result<std::unique_ptr<Codec>> make_avro_codec(const Schema& schema) {
    auto codec = std::make_unique<AvroCodec>();
    TRY(codec->load(schema));
    return {std::move(codec)};
}

}  // namespace glasslog::schema
