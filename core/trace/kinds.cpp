#include "core/trace/kinds.hpp"

#include "core/base/check.hpp"
#include "core/base/text/json.hpp"
#include "core/protocol/codec/reader.hpp"
#include "core/protocol/codec/writer.hpp"
#include "core/trace/kinds/compaction.hpp"
#include "core/trace/kinds/fencing.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/lesson.hpp"
#include "core/trace/kinds/markers.hpp"
#include "core/trace/kinds/records.hpp"
#include "core/trace/kinds/security.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/transaction_coordinator.hpp"
#include "core/trace/kinds/wire.hpp"
#include "core/trace/kinds/worker.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/trace/upgrade.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace glasslog::trace {

template <typename Kind>
const KindType& kind_type() {
    static constexpr KindType type{
        .facts = Kind::kind,
        .table = &protocol::table_of<Kind>,
        .make = [] {
            return AnyFields(new Kind, [](void* fields) { delete static_cast<Kind*>(fields); });
        }};
    return type;
}

namespace {

// The one version in which kinds are encoded. Flexible: a field of a later build is a tagged one,
// which this build skips.
constexpr protocol::Version only_version{0};
constexpr bool is_flexible = true;

}  // namespace

template <typename... Kinds>
struct KindList {
    static constexpr std::array numbers{Kinds::kind.number...};
    static_assert(std::ranges::adjacent_find(numbers, std::ranges::greater_equal()) ==
                      numbers.end(),
                  "kinds are listed in order of their numbers, each used once");
};

using AllKinds = KindList<kinds::NodeStarted,
                          kinds::NodeCrashed,
                          kinds::NodeStopped,
                          kinds::NodePaused,
                          kinds::NodeResumed,
                          kinds::ClockJumped,
                          kinds::ConnectionOpened,
                          kinds::ConnectionClosed,
                          kinds::MessageSent,
                          kinds::MessageDueMoved,
                          kinds::MessageDelivered,
                          kinds::MessageDropped,
                          kinds::LinkChanged,
                          kinds::RequestReceived,
                          kinds::RequestAnswered,
                          kinds::ClientNamed,
                          kinds::LogOpened,
                          kinds::RecoveryStarted,
                          kinds::RecoveryCut,
                          kinds::RecoveryFinished,
                          kinds::BatchAppended,
                          kinds::LogSynced,
                          kinds::HighWatermarkMoved,
                          kinds::LogStartMoved,
                          kinds::LogTruncated,
                          kinds::SegmentRolled,
                          kinds::SegmentDeleted,
                          kinds::LeaderChanged,
                          kinds::PartitionDeleted,
                          kinds::IsrChanged,
                          kinds::SegmentsCompacted,
                          kinds::TopicCreated,
                          kinds::TopicDeleted,
                          kinds::BrokerRegistered,
                          kinds::MetadataCommitted,
                          kinds::BrokerFenced,
                          kinds::ReplicaPlaced,
                          kinds::DirectoryFailed,
                          kinds::DiskSynced,
                          kinds::DiskFailed,
                          kinds::DiskState,
                          kinds::DiskCrashed,
                          kinds::RecordProduced,
                          kinds::ProduceAcked,
                          kinds::ProduceFailed,
                          kinds::RecordConsumed,
                          kinds::ValueWritten,
                          kinds::ValueRead,
                          kinds::Said,
                          kinds::FaultInjected,
                          kinds::InvariantViolated,
                          kinds::Expectation,
                          kinds::Verdict,
                          kinds::TimeReached,
                          kinds::Asked,
                          kinds::Revealed,
                          kinds::Highlighted,
                          kinds::PanesShown,
                          kinds::Suggested,
                          kinds::LogLine,
                          kinds::QuorumRoleChanged,
                          kinds::QuorumVoteAnswered,
                          kinds::QuorumCommitted,
                          kinds::QuorumVotersChanged,
                          kinds::QuorumSnapshot,
                          kinds::GroupChanged,
                          kinds::GroupLoaded,
                          kinds::MemberJoined,
                          kinds::MemberAssigned,
                          kinds::MemberRemoved,
                          kinds::OffsetCommitted,
                          kinds::CommitRefused,
                          kinds::ShareLoaded,
                          kinds::ShareChanged,
                          kinds::PartitionsChanged,
                          kinds::ReadingResumed,
                          kinds::RecordProcessed,
                          kinds::CommitAnswered,
                          kinds::WorkReported,
                          kinds::TransactionChanged,
                          kinds::TransactionRefused,
                          kinds::MarkerConfirmed,
                          kinds::TransactionalBatch,
                          kinds::MarkerAppended,
                          kinds::LastStableOffsetMoved,
                          kinds::OffsetPending,
                          kinds::ZnodeChanged,
                          kinds::ZnodeWriteRejected,
                          kinds::SessionChanged,
                          kinds::SessionRenewed,
                          kinds::WatchChanged,
                          kinds::WatchFired,
                          kinds::SessionSeen,
                          kinds::RoleClaimed,
                          kinds::TokenChecked,
                          kinds::ZnodeRead,
                          kinds::LoggedIn,
                          kinds::LoginRejected,
                          kinds::AccessDenied,
                          kinds::Overheard,
                          kinds::Meddled,
                          kinds::TlsFailed,
                          kinds::SegmentCopied,
                          kinds::RemoteSegmentDeleted,
                          kinds::LocalStartMoved,
                          kinds::RemoteRead,
                          kinds::StartedFromStore>;

template <typename... Kinds>
auto types_of(KindList<Kinds...> /*list*/) {
    return std::array{&kind_type<Kinds>...};
}

// Emits kind_type() for every kind, since its address is taken.
template auto types_of(AllKinds);

std::span<const KindType* const> all_kinds() {
    static const std::vector<const KindType*> all = [] {
        std::vector<const KindType*> types;
        for (const auto type : types_of(AllKinds()))
            types.push_back(&type());
        return types;
    }();
    return all;
}

namespace {

// Null when this build does not have the kind.
const KindType* find(std::uint16_t number) {
    static const std::vector<const KindType*> by_number = [] {
        std::vector<const KindType*> table(all_kinds().back()->facts.number + 1U);
        for (const KindType* type : all_kinds())
            table[type->facts.number] = type;
        return table;
    }();
    return number < by_number.size() ? by_number[number] : nullptr;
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

// Kinds have numbers, ids, booleans and strings.
std::string text_of(const protocol::Type& type, const void* value) {
    if (type.shape == protocol::Shape::text) return *static_cast<const std::string*>(value);
    const std::int64_t number = protocol::load_number(type, value);
    if (type.shape == protocol::Shape::boolean) return number != 0 ? "true" : "false";
    CHECK(type.shape == protocol::Shape::number);
    return std::to_string(number);
}

}  // namespace

void* AnyKind::find_field(std::string_view name, const protocol::Type& type) {
    if (type_ == nullptr) return nullptr;
    const std::vector<protocol::Field>& fields = type_->table().fields;
    const auto field = std::ranges::find(fields, name, &protocol::Field::name);
    const bool is_it = field != fields.end() && field->type == &type;
    return is_it ? protocol::at(fields_.get(), field->at) : nullptr;
}

Bytes encode_fields(const KindType& type, const void* fields) {
    protocol::Writer writer(only_version, is_flexible);
    writer.structure(type.table(), fields);
    return writer.finish().flatten();
}

bool decode_fields(const KindType& type, const Bytes& bytes, void* fields) {
    protocol::Reader reader(bytes, only_version, is_flexible);
    reader.structure(type.table(), fields);
    if (!reader.ok() || !has_plausible_offsets(type.table(), fields)) return false;
    upgrade_old_event(type.facts.number, fields);
    return true;
}

AnyKind decode_kind(std::uint16_t number, const Bytes& bytes) {
    const KindType* const type = find(number);
    if (type == nullptr) return {};
    AnyKind kind(*type);
    if (!decode_fields(*type, bytes, kind.fields())) return {};
    return kind;
}

std::string kind_name(std::uint16_t number) {
    const KindType* const type = find(number);
    return type == nullptr ? fmt::format("kind {}", number) : std::string(type->facts.name);
}

std::optional<std::uint16_t> kind_number(std::string_view name) {
    for (const KindType* type : all_kinds()) {
        if (type->facts.name == name) return type->facts.number;
    }
    return std::nullopt;
}

std::vector<Field> fields_of(std::uint16_t number, const Bytes& bytes) {
    const AnyKind kind = decode_kind(number, bytes);
    if (kind.empty()) return {{"bytes", to_hex(bytes.view()), true}};
    std::vector<Field> out;
    for (const protocol::Field& field : kind.type().table().fields) {
        const void* const value = protocol::at(kind.fields(), field.at);
        if (field.spec.is_tagged() && protocol::is_tag_default(field, value)) continue;
        const bool is_text = field.type->shape == protocol::Shape::text;
        out.push_back({std::string(field.name), text_of(*field.type, value), is_text});
    }
    return out;
}

std::string fields_json(std::uint16_t number, const Bytes& bytes) {
    std::string out;
    for (const Field& field : fields_of(number, bytes)) {
        out += fmt::format("{}\"{}\":{}",
                           out.empty() ? "" : ",",
                           field.name,
                           field.is_text ? json_string(field.value) : field.value);
    }
    return "{" + out + "}";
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
