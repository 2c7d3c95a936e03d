#include "cli/node/broker/redacted_properties.hpp"

#include <gtest/gtest.h>

namespace glasslog::cli {
namespace {

TEST(RedactedPropertiesTest, HidesOnlyValuesThatMayBeSecret) {
    EXPECT_EQ(redacted_text({{"log.dirs", "/data"},
                             {"ssl.keystore.password", "p1"},
                             {"listener.name.a.PLAIN.sasl.jaas.config", "p2"},
                             {"ssl.keystore.key", "p3"},
                             {"delegation.token.secret", "p4"},
                             {"Custom.Password", "p5"}}),
              "Custom.Password=[hidden]\n"
              "delegation.token.secret=[hidden]\n"
              "listener.name.a.PLAIN.sasl.jaas.config=[hidden]\n"
              "log.dirs=/data\n"
              "ssl.keystore.key=[hidden]\n"
              "ssl.keystore.password=[hidden]\n");
}

TEST(RedactedPropertiesTest, HidesUnknownKeysAndFreeTexts) {
    EXPECT_EQ(redacted_text({{"num.partitions", "3"},
                             {"plugin.credential", "p1"},
                             {"sasl.oauthbearer.jwks.endpoint.url", "https://a:p2@host"}}),
              "num.partitions=3\n"
              "plugin.credential=[hidden]\n"
              "sasl.oauthbearer.jwks.endpoint.url=[hidden]\n");
}

}  // namespace
}  // namespace glasslog::cli
