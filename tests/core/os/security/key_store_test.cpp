#include "core/os/security/key_store.hpp"

#include "core/os/process.hpp"
#include "core/os/security/sha1.hpp"
#include "tests/core/os/security/stores.hpp"

#include <gmock/gmock.h>

namespace glasslog::os {
namespace {

TEST(KeyStoreTest, ReadsTheSameKeyAndChainFromAllFormats) {
    const KeyStore pem = *read_key_store(golden_store("server.pem"));
    for (const char* name : {"server.p12", "server.jks", "server.jceks"}) {
        const auto store = read_key_store(golden_store(name));

        ASSERT_TRUE(store) << store.error().text();
        EXPECT_EQ(EVP_PKEY_eq(store->key.get(), pem.key.get()), 1) << name;
        ASSERT_EQ(store->chain.size(), 2U) << name;
        EXPECT_EQ(X509_cmp(store->chain[0].get(), pem.chain[0].get()), 0) << name;
        EXPECT_EQ(X509_cmp(store->chain[1].get(), pem.chain[1].get()), 0) << name;
    }
}

TEST(KeyStoreTest, ReadsTheSameTrustedCertificateFromAllFormats) {
    const KeyStore pem = *read_key_store(golden_store("ca.pem"));
    for (const char* name : {"trust.p12", "trust.jks"}) {
        const auto store = read_key_store(golden_store(name));

        ASSERT_TRUE(store) << store.error().text();
        EXPECT_EQ(store->key, nullptr) << name;
        ASSERT_EQ(store->trusted.size(), 1U) << name;
        EXPECT_EQ(X509_cmp(store->trusted[0].get(), pem.trusted.at(0).get()), 0) << name;
    }
}

TEST(KeyStoreTest, ReportsAWrongPasswordWithoutPrintingIt) {
    for (const char* name : {"server.pem", "server.p12", "server.jks", "trust.p12", "trust.jks"}) {
        const auto store = read_key_store({golden_store(name).path, Secret("hunter2")});

        ASSERT_FALSE(store) << name;
        EXPECT_THAT(store.error().text(),
                    testing::HasSubstr(name + std::string(": wrong password")));
        EXPECT_THAT(store.error().text(), testing::Not(testing::HasSubstr("hunter2")));
    }
}

TEST(KeyStoreTest, JksNeedsNoPasswordForCertificatesButForAKey) {
    EXPECT_TRUE(read_key_store({golden_store("trust.jks").path}));
    EXPECT_EQ(read_key_store({golden_store("server.jks").path}).error().what,
              "wrong password for the key");
}

TEST(KeyStoreTest, RejectsEveryTruncationAndEveryChangedByteOfJks) {
    const StoreFile file = golden_store("server.jks");
    const std::string whole(as_text(read_file(file.path)->view()));
    for (std::size_t at = 0; at < whole.size(); ++at) {
        std::string changed = whole;
        changed[at] ^= 1;

        EXPECT_FALSE(parse_key_store(changed, file)) << at;
        EXPECT_FALSE(parse_key_store(whole.substr(0, at), file)) << at;
    }
}

TEST(KeyStoreTest, RejectsEveryTruncationOfJksWithoutTheChecksum) {
    const StoreFile file{golden_store("trust.jks").path};
    const std::string whole(as_text(read_file(file.path)->view()));
    for (std::size_t size = 0; size < whole.size(); ++size)
        EXPECT_FALSE(parse_key_store(whole.substr(0, size), file)) << size;
}

TEST(KeyStoreTest, NamesAMissingFile) {
    EXPECT_THAT(read_key_store(golden_store("missing")).error().text(),
                testing::ContainsRegex("security/missing: .*No such file"));
}

// The digest with which kazoo's tests start Apache ZooKeeper.
TEST(Sha1Test, GivesTheDigestOfZooKeeper) {
    EXPECT_EQ(sha1_base64("super:test"), "D/InIHSb7yEEbrWz8b9l71RjZJU=");
}

}  // namespace
}  // namespace glasslog::os
