// Protobuf, with libprotobuf and its JSON mapping. The payload begins with the message indexes: the
// path to the type of the message among the nested types of the schema, as zigzag varints after
// their count. The path [0] is written as the single byte 0.

#include "core/base/encoding/varint.hpp"
#include "core/schema/serde/codec.hpp"
#include "core/schema/serde/common_types.hpp"

#include <algorithm>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/descriptor_database.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/stubs/strutil.h>
#include <google/protobuf/util/json_util.h>

namespace glasslog::schema {
namespace {

namespace pb = google::protobuf;

// Keeps the first error of the parser, or of the pool that resolves the names.
class FirstError final : public pb::io::ErrorCollector, public pb::DescriptorPool::ErrorCollector {
public:
    void AddError(int line, pb::io::ColumnNumber column, const std::string& what) override {
        if (text.empty()) text = fmt::format("line {}, column {}: {}", line + 1, column + 1, what);
    }

    void AddError(const std::string&,
                  const std::string& element,
                  const pb::Message*,
                  ErrorLocation,
                  const std::string& what) override {
        if (text.empty()) text = fmt::format("{}: {}", element, what);
    }

    std::string text;
};

// Java's serializer registers .proto text, Python's a FileDescriptorProto in base64.
Result<pb::FileDescriptorProto> parse_file(const NamedSchema& schema) {
    pb::FileDescriptorProto file;
    std::string binary;
    if (!pb::Base64Unescape(schema.text, &binary) || !file.ParseFromString(binary)) {
        file.Clear();
        FirstError error;
        pb::io::ArrayInputStream input(schema.text.data(), static_cast<int>(schema.text.size()));
        pb::io::Tokenizer tokenizer(&input, &error);
        pb::compiler::Parser parser;
        parser.RecordErrorsTo(&error);
        if (!parser.Parse(&tokenizer, &file) || !error.text.empty())
            return invalid("{}", error.text);
    }
    file.set_name(schema.name);
    return file;
}

NamedSchema schema_of(const CommonFile& file) {
    std::string package(file.name.substr(0, file.name.rfind('/')));
    std::ranges::replace(package, '/', '.');
    return {std::string(file.name),
            fmt::format("syntax = 'proto3'; package {}; {}", package, file.definitions)};
}

// The nested types that are written in a .proto text. Java's serializer counts only these, and not
// the entry type that the parser adds for a map field. Empty for a schema in base64.
std::vector<const pb::Descriptor*> written_types(const pb::Descriptor& parent) {
    std::vector<const pb::Descriptor*> types;
    pb::SourceLocation location;
    for (int i = 0; i < parent.nested_type_count(); ++i) {
        const pb::Descriptor* const type = parent.nested_type(i);
        if (type->GetSourceLocation(&location)) types.push_back(type);
    }
    return types;
}

// Other serializers count the entry types, too. That shows only in an index that Java cannot write.
const pb::Descriptor* nested_type(const pb::Descriptor& parent, int index) {
    const auto written = written_types(parent);
    return index < std::ssize(written) ? written[static_cast<std::size_t>(index)]
                                       : parent.nested_type(index);
}

int index_of(const pb::Descriptor& type) {
    if (type.containing_type() == nullptr) return type.index();
    const auto written = written_types(*type.containing_type());
    const auto found = std::ranges::find(written, &type);
    return found == written.end() ? type.index() : static_cast<int>(found - written.begin());
}

// Removes a number from the front of `bytes`.
Result<int> take_index(ByteView& bytes) {
    const auto number = read_varint(bytes);
    if (!number || number->value < 0) return invalid("its message indexes are malformed");
    bytes = bytes.subspan(number->size);
    return number->value;
}

std::string indexes_of(const pb::Descriptor& type) {
    std::vector<int> path;
    for (const pb::Descriptor* at = &type; at != nullptr; at = at->containing_type())
        path.insert(path.begin(), index_of(*at));
    if (path == std::vector{0}) path.clear();
    std::vector<std::uint8_t> bytes;
    append_varint(bytes, std::ssize(path));
    for (const int index : path)
        append_varint(bytes, index);
    return std::string(as_text(bytes));
}

Result<void> check_shown(const pb::Message& message);

// `index` selects the item if the field is repeated.
Result<void> check_shown(const pb::Message& message, const pb::FieldDescriptor* field, int index) {
    const pb::Reflection& values = *message.GetReflection();
    const bool is_item = field->is_repeated();
    if (field->is_extension() || field->type() == pb::FieldDescriptor::TYPE_GROUP)
        return invalid("{} is an extension or a group, which JSON cannot show", field->full_name());
    if (field->type() == pb::FieldDescriptor::TYPE_MESSAGE) {
        return check_shown(is_item ? values.GetRepeatedMessage(message, field, index)
                                   : values.GetMessage(message, field));
    }
    if (field->type() != pb::FieldDescriptor::TYPE_STRING) return {};
    TRY(string_json(is_item ? values.GetRepeatedString(message, field, index)
                            : values.GetString(message, field)));
    return {};
}

// Finds what the library would silently leave out of the JSON, although the schema has it.
Result<void> check_shown(const pb::Message& message) {
    const pb::Reflection& values = *message.GetReflection();
    const pb::UnknownFieldSet& unknown = values.GetUnknownFields(message);
    for (int i = 0; i < unknown.field_count(); ++i) {
        const auto* const field =
            message.GetDescriptor()->FindFieldByNumber(unknown.field(i).number());
        if (field != nullptr)
            return invalid("{} has a value that its type does not have", field->full_name());
    }
    std::vector<const pb::FieldDescriptor*> fields;
    values.ListFields(message, &fields);
    for (const pb::FieldDescriptor* const field : fields) {
        const int count = field->is_repeated() ? values.FieldSize(message, field) : 1;
        for (int i = 0; i < count; ++i)
            TRY(check_shown(message, field, i));
    }
    return {};
}

class ProtobufCodec final : public Codec {
public:
    // Serializers register no references for Google's well-known types, for the common files, or
    // for imports that only define options, such as confluent/meta.proto.
    Result<void> load(const Schema& schema) {
        const std::string name = "<schema>";
        for (const NamedSchema& reference : schema.references)
            TRY(add_file(reference));
        TRY(add_file({name, schema.text}));
        for (const CommonFile& file : common_files)
            common_.Add(TRY(parse_file(schema_of(file))));
        pool_.AllowUnknownDependencies();
        file_ = pool_.FindFileByName(name);
        if (file_ == nullptr) return invalid("{}", error_.text);
        if (file_->message_type_count() == 0) return invalid("it defines no message");
        return {};
    }

    Result<std::string> decode(ByteView payload) override {
        const pb::Descriptor* const type = TRY(take_type(payload));
        const auto message = make_message(*type);
        if (!message->ParseFromArray(payload.data(), static_cast<int>(payload.size())))
            return invalid("its bytes are not a message {}", type->full_name());
        TRY(check_shown(*message));
        pb::util::JsonPrintOptions options;
        // In proto2, a field that is not set differs from one that has its default.
        options.always_print_primitive_fields =
            file_->syntax() == pb::FileDescriptor::SYNTAX_PROTO3;
        options.preserve_proto_field_names = true;
        std::string json;
        const auto status = pb::util::MessageToJsonString(*message, &json, options);
        if (!status.ok()) return invalid("{}", status.message().ToString());
        TRY(parse_json(json));  // limits the depth, also inside an Any
        return json;
    }

    Result<std::string> encode(std::string_view json, const std::string& name) override {
        const pb::Descriptor* const type = TRY(find_type(name));
        TRY(parse_json(json));  // the library also accepts single quotes and trailing commas
        const auto message = make_message(*type);
        const auto status = pb::util::JsonStringToMessage(with_exact_integers(json), message.get());
        if (!status.ok())
            return invalid("not a message {}: {}", type->full_name(), status.message().ToString());
        // The library takes each whole double for an integer, whatever digits it has lost.
        const std::string probe = with_plain_fractions(json);
        if (probe != json &&
            !pb::util::JsonStringToMessage(with_exact_integers(probe), make_message(*type).get())
                 .ok()) {
            return invalid(
                "not a message {}: a number for an integer has a fraction, or is too large",
                type->full_name());
        }
        return indexes_of(*type) + message->SerializeAsString();
    }

private:
    Result<void> add_file(const NamedSchema& schema) {
        const pb::FileDescriptorProto file = TRY(parse_file(schema));
        if (files_.Add(file)) return {};
        return invalid("{} has an invalid name, or one that is defined twice", schema.name);
    }

    // Removes the message indexes from the front of `payload`.
    Result<const pb::Descriptor*> take_type(ByteView& payload) const {
        const int count = TRY(take_index(payload));
        const pb::Descriptor* type = file_->message_type(0);
        for (int level = 0; level < count; ++level) {
            const int index = TRY(take_index(payload));
            if (index >= (level == 0 ? file_->message_type_count() : type->nested_type_count()))
                return invalid("the schema has no message with index {}", index);
            type = level == 0 ? file_->message_type(index) : nested_type(*type, index);
        }
        return type;
    }

    // name: with or without the package.
    Result<const pb::Descriptor*> find_type(const std::string& name) const {
        if (name.empty()) return file_->message_type(0);
        for (const std::string& full : {file_->package() + "." + name, name}) {
            const pb::Descriptor* const type = pool_.FindMessageTypeByName(full);
            if (type != nullptr && type->file() == file_) return type;
        }
        std::vector<std::string> names;
        for (int i = 0; i < file_->message_type_count(); ++i)
            names.push_back(file_->message_type(i)->name());
        return Unexpected{SchemaError{"the schema has no message " + name,
                                      fmt::format("choose one of {}", fmt::join(names, ", "))}};
    }

    std::unique_ptr<pb::Message> make_message(const pb::Descriptor& type) {
        return std::unique_ptr<pb::Message>(factory_.GetPrototype(&type)->New());
    }

    FirstError error_;
    pb::SimpleDescriptorDatabase files_;
    pb::SimpleDescriptorDatabase common_;
    pb::DescriptorPoolDatabase well_known_{*pb::DescriptorPool::generated_pool()};
    pb::MergedDescriptorDatabase all_files_{{&well_known_, &files_, &common_}};
    pb::DescriptorPool pool_{&all_files_, &error_};
    pb::DynamicMessageFactory factory_{&pool_};
    const pb::FileDescriptor* file_ = nullptr;
};

}  // namespace

Result<std::unique_ptr<Codec>> make_protobuf_codec(const Schema& schema) {
    pb::SetLogHandler(nullptr);  // errors are returned
    auto codec = std::make_unique<ProtobufCodec>();
    TRY(codec->load(schema));
    return {std::move(codec)};
}

}  // namespace glasslog::schema
