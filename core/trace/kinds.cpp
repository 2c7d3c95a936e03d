#include "core/trace/kinds.hpp"

#include "core/base/check.hpp"
#include "core/base/text/json.hpp"
#include "core/protocol/codec/reader.hpp"
#include "core/protocol/codec/writer.hpp"
#include "core/trace/kinds/application.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/guest.hpp"
#include "core/trace/kinds/lesson.hpp"
#include "core/trace/kinds/security.hpp"
#include "core/trace/kinds/stage.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/trace/upgrade.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::trace {

namespace {

template <typename... Families>
struct FamilyList {};

using AllFamilies = FamilyList<kinds::NodeKinds,
                               kinds::NetworkKinds,
                               kinds::PartitionKinds,
                               kinds::MetadataKinds,
                               kinds::DiskKinds,
                               kinds::ClientKinds,
                               kinds::ScenarioKinds,
                               kinds::LessonKinds,
                               kinds::StageKinds,
                               kinds::ApplicationKinds,
                               kinds::GuestKinds,
                               kinds::QuorumKinds,
                               kinds::GroupKinds,
                               kinds::TransactionKinds,
                               kinds::ZookeeperKinds,
                               kinds::SecurityKinds,
                               kinds::TieredKinds>;

// Kinds are encoded in this one version. It is flexible, so that a later build can add tagged
// fields, which this build skips.
constexpr protocol::Version only_version{0};
constexpr bool is_flexible = true;

template <typename T>
constexpr FieldMeaning meaning_of{};
template <>
constexpr FieldMeaning meaning_of<bool>{FieldSort::boolean};
template <>
constexpr FieldMeaning meaning_of<std::string>{FieldSort::text};
template <>
constexpr FieldMeaning meaning_of<NodeId>{FieldSort::node};
template <>
constexpr FieldMeaning meaning_of<Offset>{FieldSort::offset};
template <typename Enum>
constexpr FieldMeaning meaning_of<Word<Enum>>{FieldSort::word, spellings_of<Enum>};
template <>
constexpr FieldMeaning meaning_of<NodeList>{FieldSort::node_list};
template <>
constexpr FieldMeaning meaning_of<OffsetList>{FieldSort::offset_list};
template <>
constexpr FieldMeaning meaning_of<NameList>{FieldSort::name_list};

// A kind's `walk` passes its fields to this. The codec sees a word or a list as its string.
class KindFieldsBuilder {
public:
    explicit KindFieldsBuilder(const void* initial) : encoding_(initial) {}

    template <typename T>
    void field(std::string_view name, const T& value, const protocol::Spec& spec = {}) {
        if constexpr (requires { value.text(); })
            encoding_.field(name, value.text(), spec);
        else
            encoding_.field(name, value, spec);
        meanings_.push_back(meaning_of<T>);
    }

    KindFields finish() { return {encoding_.finish(), std::move(meanings_)}; }

private:
    protocol::TableBuilder encoding_;
    std::vector<FieldMeaning> meanings_;
};

template <typename Kind>
const KindFields& kind_fields() {
    static const Kind initial;
    static const KindFields fields = [] {
        KindFieldsBuilder builder(&initial);
        Kind::walk(initial, builder);
        return builder.finish();
    }();
    return fields;
}

}  // namespace

template <typename Kind>
const KindType& kind_type() {
    static constexpr KindType type{
        .facts = Kind::kind,
        .fields = &kind_fields<Kind>,
        .make =
            [] {
                return AnyFields(new Kind, [](void* fields) { delete static_cast<Kind*>(fields); });
            },
        .sentence =
            [](const void* fields) { return static_cast<const Kind*>(fields)->sentence(); }};
    return type;
}

namespace {

using KindTypeFunction = const KindType& (*)();

template <typename... Kinds>
void add_kinds(KindList<Kinds...> /*family*/, std::vector<KindTypeFunction>& functions) {
    functions.insert(functions.end(), {&kind_type<Kinds>...});
}

template <typename... Families>
std::vector<KindTypeFunction> kinds_of_families(FamilyList<Families...> /*all*/) {
    std::vector<KindTypeFunction> functions;
    (add_kinds(Families(), functions), ...);
    return functions;
}

template <typename... Kinds>
auto described_kinds(KindList<Kinds...> /*family*/) {
    return decltype(KindFamily::kinds){{&kind_type<Kinds>(), Kinds::about}...};
}

template <typename... Families>
std::vector<KindFamily> described_families(FamilyList<Families...> /*all*/) {
    return {KindFamily{Families::title, Families::about, described_kinds(Families())}...};
}

// Readers add and subtract offsets, which must not overflow.
bool has_plausible_offsets(const protocol::FieldTable& table, const void* fields) {
    return std::ranges::all_of(table.fields, [fields](const protocol::Field& field) {
        constexpr std::int64_t limit = std::int64_t{1} << 60;
        if (field.type != &protocol::type_of<Offset>) return true;
        const std::int64_t offset =
            protocol::load_number(*field.type, protocol::at(fields, field.at));
        return offset > -limit && offset < limit;
    });
}

Field field_at(const AnyKind& kind, std::size_t index) {
    const protocol::Field& field = kind.type().table().fields[index];
    const protocol::Shape shape = field.type->shape;
    const void* const value = protocol::at(kind.fields(), field.at);
    Field out{.name = std::string(field.name),
              .sort = kind.type().fields().meanings[index].sort,
              .is_text = shape == protocol::Shape::text};
    if (out.is_text) {
        out.value = *static_cast<const std::string*>(value);
    } else if (shape == protocol::Shape::boolean) {
        out.value = *static_cast<const bool*>(value) ? "true" : "false";
    } else {
        CHECK(shape == protocol::Shape::number);
        out.value = std::to_string(protocol::load_number(*field.type, value));
    }
    return out;
}

}  // namespace

// Other files see only the declaration of kind_type(). This function has external linkage and takes
// the addresses, so the compiler must emit kind_type() for every kind, even if it inlines each
// call.
std::vector<KindTypeFunction> kind_type_functions() {
    return kinds_of_families(AllFamilies());
}

std::span<const KindType* const> all_kinds() {
    static const std::vector<const KindType*> all = [] {
        std::vector<const KindType*> types;
        for (const KindTypeFunction function : kind_type_functions())
            types.push_back(&function());
        const auto number_of = [](const KindType* type) { return type->facts.number; };
        std::ranges::sort(types, {}, number_of);
        const auto twice = std::ranges::adjacent_find(types, {}, number_of);
        CHECK(twice == types.end(), "two kinds of events have the number {}", number_of(*twice));
        return types;
    }();
    return all;
}

const KindType* find_kind(std::uint16_t number) {
    static const std::vector<const KindType*> by_number = [] {
        std::vector<const KindType*> table(all_kinds().back()->facts.number + 1U);
        for (const KindType* type : all_kinds())
            table[type->facts.number] = type;
        return table;
    }();
    return number < by_number.size() ? by_number[number] : nullptr;
}

std::vector<KindFamily> kind_families() {
    return described_families(AllFamilies());
}

void* AnyKind::find_field(std::string_view name, const protocol::Type& type) {
    if (type_ == nullptr) return nullptr;
    const std::vector<protocol::Field>& fields = type_->table().fields;
    const auto field = std::ranges::find(fields, name, &protocol::Field::name);
    const bool is_it = field != fields.end() && field->type == &type;
    return is_it ? protocol::at(fields_.get(), field->at) : nullptr;
}

Bytes encode_structure(const protocol::FieldTable& table, const void* fields) {
    protocol::Writer writer(only_version, is_flexible);
    writer.structure(table, fields);
    return writer.finish_flat();
}

bool decode_structure(const protocol::FieldTable& table, const Bytes& bytes, void* fields) {
    protocol::Reader reader(bytes, only_version, is_flexible);
    reader.structure(table, fields);
    return reader.ok();
}

Bytes encode_fields(const KindType& type, const void* fields) {
    return encode_structure(type.table(), fields);
}

bool decode_fields(const KindType& type, const Bytes& bytes, void* fields) {
    const protocol::FieldTable& table = type.table();
    if (!decode_structure(table, bytes, fields) || !has_plausible_offsets(table, fields))
        return false;
    upgrade_old_event(type.facts.number, fields);
    return true;
}

AnyKind decode_kind(std::uint16_t number, const Bytes& bytes) {
    const KindType* const type = find_kind(number);
    if (type == nullptr) return {};
    AnyKind kind(*type);
    if (!decode_fields(*type, bytes, kind.fields())) return {};
    return kind;
}

std::string kind_name(std::uint16_t number) {
    const KindType* const type = find_kind(number);
    return type == nullptr ? fmt::format("kind {}", number) : std::string(type->facts.name);
}

std::optional<std::uint16_t> kind_number(std::string_view name) {
    for (const KindType* type : all_kinds()) {
        if (type->facts.name == name) return type->facts.number;
    }
    return std::nullopt;
}

std::optional<Field> field_of(const AnyKind& kind, std::string_view name) {
    const std::vector<protocol::Field>& fields = kind.type().table().fields;
    const auto field = std::ranges::find(fields, name, &protocol::Field::name);
    if (field == fields.end()) return std::nullopt;
    return field_at(kind, static_cast<std::size_t>(field - fields.begin()));
}

std::vector<Field> fields_of(std::uint16_t number, const Bytes& bytes) {
    const AnyKind kind = decode_kind(number, bytes);
    if (kind.empty()) return {{"bytes", to_hex(bytes.view())}};
    const std::vector<protocol::Field>& fields = kind.type().table().fields;
    std::vector<Field> out;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const void* const value = protocol::at(kind.fields(), fields[i].at);
        if (fields[i].spec.is_tagged() && protocol::is_tag_default(fields[i], value)) continue;
        out.push_back(field_at(kind, i));
    }
    return out;
}

std::string fields_json(std::uint16_t number, const Bytes& bytes) {
    JsonObject object;
    for (const Field& field : fields_of(number, bytes))
        object.json(field.name, field.is_text ? json_string(field.value) : field.value);
    return object.done();
}

std::string fields_text(std::uint16_t number, const Bytes& bytes) {
    std::string out;
    for (const Field& field : fields_of(number, bytes)) {
        const bool is_word =
            !field.value.empty() && field.value.find_first_of(" \"=\n") == std::string::npos;
        out += fmt::format("{}{}={}",
                           out.empty() ? "" : " ",
                           field.name,
                           is_word ? field.value : json_string(field.value));
    }
    return out;
}

}  // namespace glasslog::trace
