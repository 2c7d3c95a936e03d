// The codecs with the bytes of Confluent's serializers (tests/golden/schemas/make.py). Input that
// ends the process is in tests/system/cli/test_schemas.py.

#include "core/schema/serde/codec.hpp"

#include "core/os/process.hpp"
#include "core/schema/frame.hpp"
#include "core/schema/serde/common_types.hpp"

#include <gmock/gmock.h>

namespace glasslog::schema {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

std::string golden_file(const std::string& name) {
    const auto bytes = os::read_file(GLASSLOG_SOURCE_DIR "/tests/golden/schemas/" + name);
    return std::string(as_text(bytes->view()));
}

std::string unhex(const std::string& hex) {
    std::string bytes;
    for (std::size_t i = 0; i < hex.size(); i += 2)
        bytes += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
    return bytes;
}

// These return the result, or "error: …".
std::string text_of(const Result<std::string>& result) {
    return result ? *result : "error: " + result.error().what;
}

std::string decoded(const Schema& schema, const std::string& payload) {
    const auto codec = make_codec(schema);
    return codec ? text_of((*codec)->decode(as_bytes(payload))) : "error: " + codec.error().what;
}

std::string encoded(const Schema& schema,
                    const std::string& json,
                    const std::string& message = {}) {
    return text_of(make_codec(schema).value()->encode(json, message));
}

Schema avro(const std::string& text) {
    return {"AVRO", text, {}};
}

Schema order_in(const std::string& type, const std::string& suffix) {
    const std::string name = "address" + suffix;
    return {type, golden_file("order" + suffix), {{name, golden_file(name)}}};
}

struct Golden {
    std::string name;
    Schema schema;
    std::string message;
    std::string json;
    std::string payload;
};

// Protobuf twice: with the descriptor that Python registers, and with the text that Java does.
std::vector<Golden> goldens() {
    std::vector<Golden> all;
    for (const Json& record : Json::parse(golden_file("records.json"))) {
        Golden one{record["name"],
                   {record["type"], record["schema"], {}},
                   record["message"],
                   record["value"].dump(),
                   unhex(record["hex"]).substr(frame_bytes)};
        for (const auto& [name, text] : record["references"].items())
            one.schema.references.push_back({name, text});
        all.push_back(one);
        if (one.schema.type != "PROTOBUF") continue;
        one.name += "FromText";
        one.schema = order_in("PROTOBUF", ".proto");
        all.push_back(one);
    }
    return all;
}

class GoldenRecordTest : public ::testing::TestWithParam<Golden> {
protected:
    const Golden& golden_ = GetParam();
    const std::unique_ptr<Codec> codec_ = make_codec(golden_.schema).value();
};

TEST_P(GoldenRecordTest, IsDecoded) {
    const std::string json = text_of(codec_->decode(as_bytes(golden_.payload)));

    EXPECT_EQ(Json::parse(json, nullptr, false).dump(), golden_.json) << json;
}

TEST_P(GoldenRecordTest, IsEncodedToTheSameBytes) {
    const std::string json = golden_.schema.type == "JSON" ? golden_.payload : golden_.json;

    EXPECT_EQ(text_of(codec_->encode(json, golden_.message)), golden_.payload);
}

// A prefix of a Protobuf message can be a message, and so can a prefix of raw bytes.
TEST_P(GoldenRecordTest, EveryTruncationIsRejectedOrIsAnotherValue) {
    const bool may_be_valid = golden_.schema.type == "PROTOBUF" || golden_.name == "AvroBytes";
    for (std::size_t size = 0; size < golden_.payload.size(); ++size) {
        const auto json = codec_->decode(as_bytes(golden_.payload.substr(0, size)));

        if (!json) continue;
        EXPECT_TRUE(may_be_valid) << size << ": " << *json;
        EXPECT_NE(Json::parse(*json).dump(), golden_.json) << size;
    }
}

TEST_P(GoldenRecordTest, EveryBitFlipIsRejectedOrGivesOneLineOfJson) {
    for (std::size_t bit = 0; bit < 8 * golden_.payload.size(); ++bit) {
        std::string payload = golden_.payload;
        payload[bit / 8] ^= static_cast<char>(1 << bit % 8);

        const auto json = codec_->decode(as_bytes(payload));

        if (!json) continue;
        EXPECT_TRUE(Json::accept(*json) && json->find('\n') == json->npos) << bit << ": " << *json;
    }
}

INSTANTIATE_TEST_SUITE_P(Confluent,
                         GoldenRecordTest,
                         ::testing::ValuesIn(goldens()),
                         [](const auto& test) { return test.param.name; });

TEST(AvroCodecTest, RejectsLengthsAndCountsThatTheRecordCannotHave) {
    const std::string huge = unhex("feffffffffffffff7f");
    const std::string too_large = "error: a length or a count in it is too large";

    EXPECT_EQ(decoded(avro(R"("string")"), huge), too_large);
    EXPECT_THAT(decoded(avro(R"("string")"), "\x01"), StartsWith("error: ")) << "-1";
    EXPECT_THAT(decoded(avro(R"(["bytes"])"), unhex("0001")), StartsWith("error: ")) << "-1";
    EXPECT_EQ(decoded(avro(R"("string")"), "\x03"), too_large) << "-2";
    EXPECT_EQ(decoded(avro(R"({"type":"array","items":"null"})"), huge), too_large);
    EXPECT_EQ(decoded(avro(R"({"type":"fixed","name":"F","size":2000000000})"), ""), too_large);
}

TEST(AvroCodecTest, AcceptsAnEmptyRecordThatIsUsedByName) {
    const Schema twice = avro(R"({"type":"record","name":"R","fields":[
        {"name":"a","type":{"type":"record","name":"E","fields":[]}},{"name":"b","type":"E"}]})");

    EXPECT_EQ(decoded(twice, ""), R"({"a":{},"b":{}})");
}

TEST(AvroCodecTest, RejectsWhatJsonWouldHide) {
    EXPECT_EQ(decoded(avro(R"("int")"), "\x02\x02"), "error: it has more bytes after its value");
    EXPECT_EQ(decoded(avro(R"("string")"), "\x02\xff"), "error: a string in it is not UTF-8");
    EXPECT_EQ(decoded(avro(R"({"type":"enum","name":"E","symbols":["A"]})"), "\x02"),
              "error: enum E has no symbol with index 1");
}

TEST(AvroCodecTest, LimitsTheSizeOfJson) {
    const std::string items =
        fmt::format(R"({{"type":"record","name":"R","fields":[{{"name":"{}","type":"null"}}]}})",
                    std::string(1000, 'a'));

    EXPECT_THAT(decoded(avro(R"({"type":"array","items":)" + items + "}"), unhex("80800400")),
                StartsWith("error: its JSON has more than"));
}

TEST(AvroCodecTest, FillsInDefaultsAndAcceptsANamedBranch) {
    const Schema order = order_in("AVRO", ".avsc");

    const std::string bytes =
        encoded(order,
                R"({"id":1,"note":{"string":"a"},"price":"NaN","address":{"people.Address":{}}})");

    EXPECT_EQ(decoded(order, bytes),
              R"({"id":1,"count":1,"state":"NEW","note":"a","weight":0,"price":"NaN",)"
              R"("is_gift":false,"time":0,"photo":"","code":"--","history":[],"labels":{},)"
              R"("address":{"city":"Recife"}})");
}

TEST(AvroCodecTest, NamesTheBranchOfAnAmbiguousUnion) {
    const std::string events = R"(["null",
        {"type":"record","name":"created.Event","fields":[{"name":"id","type":"long"}]},
        {"type":"record","name":"deleted.Event","fields":[{"name":"id","type":"long"}]}])";
    const std::vector<std::pair<std::string, std::string>> cases{
        {events, R"({"created.Event":{"id":1}})"},
        {events, R"({"deleted.Event":{"id":1}})"},
        {events, "null"},
        {R"(["bytes","string"])", R"({"string":"é"})"},
        {R"(["double","string"])", R"({"string":"NaN"})"},
        {R"([{"type":"map","values":"long"},"int","long"])", R"({"long":1})"},
        {R"([{"type":"map","values":"long"},"long"])", R"({"long":1})"},
        {R"(["null","long","string"])", "1"}};

    for (const auto& [schema, json] : cases)
        EXPECT_EQ(decoded(avro(schema), encoded(avro(schema), json)), json) << schema;
    EXPECT_THAT(encoded(avro(events), R"({"Event":{"id":1}})"), StartsWith("error: "));
}

TEST(AvroCodecTest, RoundsANumberOnlyIfNoBranchCanHoldIt) {
    const auto stored = [](const char* schema, const char* json) {
        return decoded(avro(schema), encoded(avro(schema), json));
    };

    EXPECT_EQ(stored(R"(["double","long"])", "9007199254740993"), R"({"long":9007199254740993})");
    EXPECT_EQ(stored(R"(["float","double"])", "0.1234567890123"), R"({"double":0.1234567890123})");
    EXPECT_EQ(stored(R"(["double","long"])", "9007199254740993.0"), R"({"long":9007199254740993})");
    EXPECT_EQ(stored(R"(["float","double"])", "0.5"), R"({"float":0.5})");
    EXPECT_EQ(stored(R"(["float","double"])", "9007199254740993"),
              R"({"double":9007199254740992})");
    EXPECT_EQ(stored(R"(["float","null"])", "0.1"), "0.1");
    EXPECT_EQ(stored(R"("double")", "-0.0"), "-0.0");
}

TEST(AvroCodecTest, RejectsANameWithAZeroByte) {
    const Schema order = order_in("AVRO", ".avsc");

    EXPECT_THAT(encoded(order, R"({"id":1,"count\u0000":2})"), HasSubstr("is not a field"));
    EXPECT_THAT(encoded(order, R"({"id":1,"state":"PAID\u0000?"})"), HasSubstr("expected one of"));
}

TEST(AvroCodecTest, NamesTheFieldThatDoesNotFit) {
    const auto error = [](const char* json) { return encoded(order_in("AVRO", ".avsc"), json); };

    EXPECT_EQ(error("[]"), "error: the value is []; expected Order");
    EXPECT_EQ(error("{}"), "error: .id is missing, and has no default");
    EXPECT_EQ(error(R"({"id":1,"cost":2})"), "error: .cost is not a field of Order");
    EXPECT_EQ(error(R"({"id":1.5})"), "error: .id is 1.5; expected long");
    EXPECT_EQ(error(R"({"id":1,"count":2147483648})"), "error: .count is 2147483648; expected int");
    EXPECT_EQ(error(R"({"id":1,"note":2})"), "error: .note is 2; expected null or string");
    EXPECT_EQ(error(R"({"id":1,"code":"abc"})"), R"(error: .code is "abc"; expected 2 bytes)");
    EXPECT_EQ(error(R"({"id":1,"address":{"city":2}})"),
              "error: .address.city is 2; expected string");
    EXPECT_EQ(error(R"({"id":1,"history":["NEW","OLD"]})"),
              R"(error: .history[1] is "OLD"; expected one of NEW, PAID)");
}

TEST(ProtobufCodecTest, RejectsIndexesThatNameNoMessage) {
    const Schema order = order_in("PROTOBUF", ".proto");

    EXPECT_EQ(decoded(order, "\x02\x04"), "error: the schema has no message with index 2");
    EXPECT_EQ(decoded(order, "\x02\x01"), "error: its message indexes are malformed");
    EXPECT_EQ(decoded(order, unhex("feffffff0f02")), "error: its message indexes are malformed");
}

TEST(ProtobufCodecTest, InventsNoValueForAFieldOfProto2) {
    const Schema two{"PROTOBUF", "message M { optional int32 a = 1; optional int32 b = 2; }", {}};

    EXPECT_EQ(decoded(two, unhex("000800")), R"({"a":0})");
}

TEST(ProtobufCodecTest, RejectsWhatJsonWouldHide) {
    const std::string text = R"(message M {
        optional int32 a = 1; repeated string s = 2; optional M m = 3; optional group G = 4 {}
        map<string, string> labels = 5; extensions 9; } extend M { optional int32 e = 9; })";
    const auto json = [&](const char* hex) { return decoded({"PROTOBUF", text, {}}, unhex(hex)); };

    EXPECT_EQ(json("000a0161"), "error: M.a has a value that its type does not have");
    EXPECT_EQ(json("001a05120361ff62"), "error: a string in it is not UTF-8");
    EXPECT_EQ(json("002a060a01611201ff"), "error: a string in it is not UTF-8");
    EXPECT_THAT(json("002324"), HasSubstr("M.g is an extension or a group"));
    EXPECT_THAT(json("004801"), HasSubstr("e is an extension or a group"));
    EXPECT_EQ(json("0008017805"), R"({"a":1})") << "the schema has no field 15";
}

Schema proto3(const std::string& text) {
    return {"PROTOBUF", "syntax = 'proto3'; " + text, {}};
}

TEST(ProtobufCodecTest, HasTheTypesThatAreImportedWithoutAReference) {
    std::string imports;
    for (const CommonFile& file : common_files)
        imports += fmt::format("import '{}';", file.name);
    const Schema row = proto3(imports + R"(message Row {
        confluent.type.Decimal price = 1; google.type.Month month = 2;
        google.type.Color color = 3; google.type.DateTime time = 4; })");
    const std::string payload = unhex("000a070a01071004180210051a022200");
    const std::string json = R"({"price":{"value":"Bw==","precision":4,"scale":2},"month":"MAY",)"
                             R"("color":{"red":0,"green":0,"blue":0,"alpha":0}})";

    EXPECT_EQ(decoded(row, payload), json);
    EXPECT_EQ(encoded(row, json), payload);
}

TEST(ProtobufCodecTest, PrefersAReferenceToACommonFile) {
    Schema row = proto3("import 'google/type/date.proto'; message Row { google.type.Date d = 1; }");
    row.references = {{"google/type/date.proto",
                       proto3("package google.type; message Date { int32 era = 1; }").text}};

    EXPECT_EQ(decoded(row, unhex("000a020807")), R"({"d":{"era":7}})");
}

TEST(ProtobufCodecTest, CountsTheEntryTypeOfAMapOnlyIfItIsWritten) {
    const std::string note = "message Note { string text = 1; } }";
    const Schema with_map = proto3("message Order { map<string, string> labels = 1; " + note);
    const Schema with_entry = proto3(R"(message Order { repeated LabelsEntry labels = 1;
        message LabelsEntry { option map_entry = true; string key = 1; string value = 2; })" +
                                     note);
    const std::string json = R"({"text":"a"})";
    const std::string first = unhex("0400000a0161");
    const std::string second = unhex("0400020a0161");

    EXPECT_EQ(decoded(with_map, first), json);
    EXPECT_EQ(decoded(with_map, second), json) << "as the serializers of Go and Python count";
    EXPECT_EQ(encoded(with_map, json, "Order.Note"), first);
    EXPECT_EQ(decoded(with_entry, second), json);
    EXPECT_EQ(encoded(with_entry, json, "Order.Note"), second);
}

TEST(ProtobufCodecTest, NamesWhatDoesNotFit) {
    const Schema order = order_in("PROTOBUF", ".proto");

    EXPECT_THAT(encoded(order, R"({"cost":1})"), HasSubstr("not a message shop.Order: cost"));
    EXPECT_EQ(encoded(order, "{}", "Address"), "error: the schema has no message Address");
    EXPECT_THAT(decoded({"PROTOBUF", "message {", {}}, ""), StartsWith("error: line 1, column 9"));
}

TEST(ProtobufCodecTest, StoresAnIntegerExactlyOrRefusesIt) {
    const Schema schema = proto3(R"(import 'google/protobuf/wrappers.proto';
        message M { optional int64 i = 1; optional uint64 u = 2; optional sint32 s = 3;
        optional double d = 4; optional string t = 5; google.protobuf.Int64Value w = 6; N n = 7; }
        message N { repeated fixed64 r = 1; map<string, int64> m = 2; })");
    const std::vector<std::pair<std::string, std::string>> exact{
        {R"({"i":9007199254740993.0})", R"({"i":"9007199254740993"})"},
        {R"({"i":-9.007199254740993E+15})", R"({"i":"-9007199254740993"})"},
        {R"({"i":92233720368547758070e-1})", R"({"i":"9223372036854775807"})"},
        {R"({"u":0.18446744073709551615e20})", R"({"u":"18446744073709551615"})"},
        {R"({"s":1.20e1})", R"({"s":12})"},
        {R"({"w":9007199254740993.0})", R"({"w":"9007199254740993"})"},
        {R"({"n":{"r":[9007199254740993.0],"m":{"1e20":9007199254740993e0}}})",
         R"({"n":{"r":["9007199254740993"],"m":{"1e20":"9007199254740993"}}})"},
        {R"({"t":"\"9007199254740993.0"})", R"({"t":"\"9007199254740993.0"})"},
        {R"({"d":1e300})", R"({"d":1e+300})"},
        {R"({"d":1.2345678901234567e18})", R"({"d":1.2345678901234568e+18})"},
        {R"({"d":1.00000000000000000001})", R"({"d":1})"}};

    for (const auto& [json, stored] : exact)
        EXPECT_EQ(decoded(schema, encoded(schema, json)), stored) << json;
    for (const char* json : {R"({"i":9007199254740992.5})",
                             R"({"i":-9223372036854775809})",
                             R"({"i":9223372036854775808.0})",
                             R"({"i":"9007199254740993.0"})",
                             R"({"i":"9007199254740993e0"})",
                             R"({"u":18446744073709551616})",
                             R"({"s":1.00000000000000000001})",
                             R"({"s":1e-999})",
                             R"({"w":9007199254740992.5})",
                             R"({"n":{"r":[1,9007199254740992.5]}})"})
        EXPECT_THAT(encoded(schema, json), StartsWith("error: ")) << json;
}

TEST(JsonCodecTest, ValidatesWhatItEncodes) {
    const Schema order = order_in("JSON", ".json");

    EXPECT_THAT(encoded(order, R"({"id":0})"), StartsWith("error: <root>[id]: "));
    EXPECT_THAT(encoded(order, R"({"id":1,"address":{}})"), HasSubstr("required property 'city'"));
}

TEST(JsonCodecTest, NoIntegerPassesALimitByRounding) {
    const auto with = [](const std::string& rule) {
        return Schema{"JSON", R"({"items":{)" + rule + "}}", {}};
    };
    const Schema near = with(R"("maximum":9007199254740992)");

    for (const char* json : {"[9007199254740993]", "[9007199254740993.0]", "[9007199254740995]"})
        EXPECT_THAT(encoded(near, json), StartsWith("error: ")) << json;
    EXPECT_THAT(encoded(with(R"("enum":[9007199254740992])"), "[9007199254740993]"),
                StartsWith("error: "));
    EXPECT_THAT(encoded(with(R"("maximum":100)"), "[18446744073709551615]"), StartsWith("error: "));
    for (const auto& [rule, json] :
         {std::pair{R"("maximum":18446744073709551615)", "[18446744073709551616]"},
          std::pair{R"("minimum":-9223372036854775808)", "[-9223372036854775809]"},
          std::pair{R"("maximum":10000000000000000000)", "[12345678901234567890]"},
          std::pair{R"("multipleOf":2)", "[9007199254740993.0]"},
          std::pair{R"("multipleOf":2.0)", "[9007199254740993]"}})
        EXPECT_THAT(encoded(with(rule), json), StartsWith("error: ")) << rule;
    EXPECT_EQ(encoded(with(R"("type":"integer","minimum":0)"), "[12345678901234567890]"),
              "[12345678901234567890]");
    EXPECT_EQ(encoded(near, "[9007199254740992]"), "[9007199254740992]");
    EXPECT_EQ(encoded(with(R"("minimum":0)"), "[9007199254740993]"), "[9007199254740993]");
    EXPECT_EQ(encoded(with(R"("maximum":18446744073709551615)"), "[7]"), "[7]");
    EXPECT_EQ(encoded(with(R"("type":"integer")"), "[18446744073709551615]"),
              "[18446744073709551615]");
}

TEST(JsonCodecTest, JudgesDivisorsAndUniqueItemsExactlyAndOnlyWhereTheyApply) {
    struct Case {
        const char* schema;
        const char* json;
        bool is_valid;
    };

    const char* const order =
        R"({"properties":{"price":{"multipleOf":0.5},"id":{"type":"integer"}}})";
    for (const Case& one :
         {Case{R"({"multipleOf":2})", "4.5", false},
          Case{R"({"multipleOf":2})", "4.0", true},
          Case{R"({"not":{"multipleOf":2}})", "4.5", true},
          Case{R"({"multipleOf":1000})", "1700000000000001000", true},
          Case{R"({"multipleOf":1000})", "1700000000000001001", false},
          Case{R"({"not":{"uniqueItems":true}})",
               "[10000000000000000000,18000000000000000000]",
               false},
          Case{R"({"properties":{"const":{"multipleOf":2.0}}})",
               R"({"const":9007199254740993})",
               false},
          Case{R"({"properties":{"a":{"multipleOf":2.0},"b":{"$ref":"#/properties/a"}}})",
               R"({"b":9007199254740993})",
               false},
          Case{order, R"({"price":2,"id":1700000000000000001})", true},
          Case{order, R"({"price":2,"mass":5.97e24})", true}})
        EXPECT_EQ(encoded({"JSON", one.schema, {}}, one.json) == one.json, one.is_valid)
            << one.schema << one.json;
}

TEST(JsonCodecTest, KeepsTheDigitsOfNumbersAndLimitsTheDepth) {
    const Schema any{"JSON", "{}", {}};

    EXPECT_EQ(decoded(any, "[\n123456789012345678901234567890]"),
              "[123456789012345678901234567890]");
    EXPECT_EQ(encoded(any, "[9007199254740993.0]"), "[9007199254740993.0]");
    EXPECT_EQ(decoded(any, std::string(101, '[') + std::string(101, ']')),
              "error: nested more than 100 deep");
}

}  // namespace
}  // namespace glasslog::schema
