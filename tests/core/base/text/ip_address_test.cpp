#include "core/base/text/ip_address.hpp"

#include <gtest/gtest.h>

namespace glasslog {
namespace {

TEST(IpAddressTest, AllFormsOfAnAddressHaveOneText) {
    EXPECT_EQ(ip_address_text(parse_ip_address("10.0.0.255").value()), "10.0.0.255");
    EXPECT_EQ(ip_address_text(parse_ip_address("::").value()), "0:0:0:0:0:0:0:0");
    EXPECT_EQ(ip_address_text(parse_ip_address("FE80::0a:1%eth0").value()), "fe80:0:0:0:0:0:a:1");
}

TEST(IpAddressTest, RejectsAllElse) {
    for (const char* text : {"",
                             "host",
                             "1.2.3",
                             "1.2.3.4.",
                             "1.2.3.256",
                             "10.0.0.0/8",
                             ":::",
                             "1::2::3",
                             "1:2:3:4:5:6:7",
                             "1:2:3:4::5:6:7:8",
                             "10000::"})
        EXPECT_FALSE(parse_ip_address(text)) << text;
}

}  // namespace
}  // namespace glasslog
