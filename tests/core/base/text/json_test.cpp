#include "core/base/text/json.hpp"

#include <gtest/gtest.h>

namespace glasslog {
namespace {

TEST(JsonTest, JsonStringsReplaceInvalidUtf8) {
    EXPECT_EQ(json_string("caf\xC3\xA9"), "\"caf\xC3\xA9\"");
    EXPECT_EQ(json_string("\xC0\x80 \xED\xA0\x80 \xFF"),
              "\"\ufffd\ufffd \ufffd\ufffd\ufffd \ufffd\"");
    EXPECT_EQ(json_string("\xE2\x82"), "\"\ufffd\"");
}

TEST(JsonTest, SortsTheMembersOfAnObjectByType) {
    const auto object =
        parse_json_object(R"({"a":-1,"b":"\u0041","c":[{"d":2},3],"e":9223372036854775808})");

    ASSERT_TRUE(object);
    EXPECT_EQ(object->integer("a"), -1);
    EXPECT_EQ(object->strings.at("b"), "A");
    EXPECT_EQ(object->arrays_of_objects.at("c").at(0).integer("d"), 2);
    EXPECT_EQ(object->integer("b"), std::nullopt);
    EXPECT_EQ(object->integer("e"), std::nullopt);
}

TEST(JsonTest, RejectsAnythingButOneFlatObject) {
    for (const char* text :
         {"", "[]", "{}}", R"({"a":1,"a":1})", R"({"a":[[[[1]]]]})", R"({"a":1e999})"})
        EXPECT_FALSE(parse_json_object(text)) << text;
    EXPECT_FALSE(parse_json_object(std::string_view("{}\0x", 4)));
}

TEST(JsonTest, WritesObjectsAndArraysInTheOrderOfTheCalls) {
    const std::vector<std::string> names{"a", "b\"\n"};

    EXPECT_EQ(JsonObject()
                  .value("z", true)
                  .value("y\"", -1)
                  .json("x", json_array(names, json_string))
                  .done(),
              R"({"z":true,"y\"":-1,"x":["a","b\"\n"]})");
    EXPECT_EQ(JsonObject().json("none", json_array({})).done(), R"({"none":[]})");
}

}  // namespace
}  // namespace glasslog
