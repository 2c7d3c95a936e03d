#include "core/os/security/tls_transport.hpp"

#include "core/os/os_node.hpp"
#include "tests/core/os/security/stores.hpp"

#include <gmock/gmock.h>

namespace glasslog::os {
namespace {

using testing::HasSubstr;

class TlsTransportTest : public testing::Test {
protected:
    using Handle = std::unique_ptr<runtime::Connection>;

    enum class Client : std::uint8_t { with_tls, without_tls };

    void connect(Client kind = Client::with_tls, const std::string& host = "127.0.0.1") {
        client_.reset();
        server_.reset();
        listener_.reset();
        server_tls_.emplace(runtime_, server_context_.emplace(*TlsContext::create(server_config_)));
        client_tls_.emplace(runtime_, client_context_.emplace(*TlsContext::create(client_config_)));
        listener_ = *server_tls_->listen({"SSL", {host, 0}});
        listener_->accept([this](auto accepted) { server_ = std::move(*accepted); });
        (kind == Client::with_tls ? *client_tls_ : runtime_.transport)
            .connect(listener_->endpoint(), [this](auto made) { client_ = std::move(*made); });
        run_until([this] { return client_ && server_; });
    }

    void run_until(UniqueFunction<bool()> finished) {
        const bool has_finished = node_.run_until(std::move(finished), Duration::seconds(120));
        CHECK(has_finished);
    }

    static void write(const Handle& to, const std::string& text) {
        to->write(Bytes::copy_of(as_bytes(text)), {}, [](auto) {});
    }

    // The bytes, or the text of the error.
    std::string read(const Handle& from, std::size_t max = 100) {
        std::optional<std::string> got;
        from->read(max, [&got](Expected<Bytes, IoError> bytes) {
            got = bytes ? std::string(as_text(bytes->view())) : bytes.error().text();
        });
        EXPECT_FALSE(got) << "completed inside the call";
        run_until([&got] { return got.has_value(); });
        return *got;
    }

    std::string greeting() {
        write(client_, "hello");
        return read(server_);
    }

    TlsConfig server_config_{.key_store = golden_store("server.jks"),
                             .trust_store = golden_store("trust.p12"),
                             .client_auth = ClientAuth::need,
                             .handshake_timeout = Duration::seconds(100)};
    TlsConfig client_config_{.key_store = golden_store("alice.pem"),
                             .trust_store = golden_store("ca.pem"),
                             .handshake_timeout = Duration::seconds(100)};
    OsNode node_{OsNodeConfig{}};
    runtime::Runtime runtime_ = node_.runtimes().front();
    std::optional<TlsContext> server_context_;
    std::optional<TlsContext> client_context_;
    std::optional<TlsTransport> server_tls_;
    std::optional<TlsTransport> client_tls_;
    std::unique_ptr<runtime::Listener> listener_;
    Handle server_;
    Handle client_;
};

TEST_F(TlsTransportTest, BothVersionsTransferBytesAndReportTheSubjects) {
    for (const char* version : {"TLSv1.2", "TLSv1.3"}) {
        client_config_.protocols = {version};
        connect();

        write(server_, "welcome");

        EXPECT_EQ(greeting(), "hello");
        EXPECT_EQ(read(client_, 3), "wel");
        EXPECT_EQ(read(client_), "come");
        EXPECT_EQ(server_->peer_subject(), "CN=alice,O=example");
        EXPECT_EQ(client_->peer_subject(), "CN=localhost");
    }
}

TEST_F(TlsTransportTest, NeedRejectsAClientWithoutCertificate) {
    client_config_.key_store.reset();
    connect();

    EXPECT_THAT(greeting(), HasSubstr("TLS handshake failed: peer did not return a certificate"));
    EXPECT_THAT(read(client_), HasSubstr("certificate required"));
}

TEST_F(TlsTransportTest, WantAcceptsAClientWithoutCertificate) {
    server_config_.client_auth = ClientAuth::want;
    client_config_.key_store.reset();
    connect();

    EXPECT_EQ(greeting(), "hello");
    EXPECT_EQ(server_->peer_subject(), std::nullopt);
}

TEST_F(TlsTransportTest, WantRejectsAnInvalidCertificate) {
    server_config_.client_auth = ClientAuth::want;
    for (const auto& [name, reason] : {std::pair{"stranger.pem", "unable to get local issuer"},
                                       std::pair{"expired.pem", "certificate has expired"}}) {
        client_config_.key_store = golden_store(name);
        connect();

        EXPECT_THAT(greeting(), HasSubstr(reason));
        EXPECT_EQ(server_->peer_subject(), std::nullopt);
    }
}

TEST_F(TlsTransportTest, NoneDoesNotAskForACertificate) {
    server_config_.client_auth = ClientAuth::none;
    connect();

    EXPECT_EQ(greeting(), "hello");
    EXPECT_EQ(server_->peer_subject(), std::nullopt);
}

TEST_F(TlsTransportTest, AClientRejectsAnUntrustedServer) {
    server_config_.key_store = golden_store("stranger.pem");
    connect();

    EXPECT_THAT(read(client_), HasSubstr("certificate verify failed"));
}

TEST_F(TlsTransportTest, AClientRejectsTheCertificateOfAnotherHost) {
    connect(Client::with_tls, "127.0.0.2");

    EXPECT_THAT(read(client_), HasSubstr("IP address mismatch"));
}

TEST_F(TlsTransportTest, UsesOnlyTheListedProtocols) {
    server_config_.protocols = {"TLSv1.3"};
    client_config_.protocols = {"TLSv1.1", "TLSv1.2"};
    connect();

    EXPECT_THAT(greeting(), HasSubstr("unsupported protocol"));
}

TEST_F(TlsTransportTest, UsesOnlyTheListedCipherSuites) {
    server_config_.cipher_suites = {"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"};
    connect();
    EXPECT_EQ(greeting(), "hello");

    client_config_.cipher_suites = {"TLS_AES_256_GCM_SHA384",
                                    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"};
    connect();

    EXPECT_THAT(greeting(), HasSubstr("no shared cipher"));
}

TEST_F(TlsTransportTest, RejectsPlainText) {
    connect(Client::without_tls);

    EXPECT_THAT(greeting(), HasSubstr("TLS handshake failed"));
}

TEST_F(TlsTransportTest, EndsAHandshakeThatTakesTooLong) {
    server_config_.handshake_timeout = Duration::milliseconds(1);
    connect(Client::without_tls);

    EXPECT_THAT(read(server_), HasSubstr("TLS handshake timed out"));
    EXPECT_EQ(read(client_), "");
}

TEST_F(TlsTransportTest, CloseSendsWhatWasWrittenAndReadsContinue) {
    connect();

    write(client_, "last");
    client_->close();

    EXPECT_EQ(read(server_), "last");
    EXPECT_EQ(read(server_), "");
    EXPECT_EQ(read(server_), "");
    write(server_, "answer");
    EXPECT_EQ(read(client_), "answer");
}

TEST_F(TlsTransportTest, AConnectionMayBeDestroyedInItsCallback) {
    connect();
    write(client_, "hello");

    server_->read(2, [this](auto) { server_.reset(); });
    run_until([this] { return server_ == nullptr; });

    EXPECT_THAT(read(client_), HasSubstr("reset"));
}

TEST_F(TlsTransportTest, AReaderThatDoesNotReadBlocksTheWriterAndLosesNothing) {
    connect();
    ASSERT_EQ(greeting(), "hello");
    std::string sent(32U << 20, 'x');
    for (std::size_t at = 0; at < sent.size(); at += 1001)
        sent[at] = static_cast<char>(at);

    write(client_, sent);
    node_.run_until([] { return false; }, Duration::milliseconds(100));

    EXPECT_GT(client_->write_queue_bytes(), sent.size() / 2);
    std::string received;
    while (received.size() < sent.size())
        received += read(server_, 50'000);
    EXPECT_TRUE(received == sent);
}

TEST(TlsContextTest, RefusesAnUnusableConfiguration) {
    const std::pair<TlsConfig, const char*> cases[] = {
        {{.key_store = golden_store("trust.jks")}, "trust.jks: it has no private key"},
        {{.client_auth = ClientAuth::want}, "without a trust store"},
        {{.protocols = {"TLSv1.1"}}, "expected TLSv1.2 or TLSv1.3"},
        {{.cipher_suites = {"ROT13"}}, "'ROT13' is not supported"}};
    for (const auto& [config, message] : cases)
        EXPECT_THAT(TlsContext::create(config).error().text(), HasSubstr(message));
}

}  // namespace
}  // namespace glasslog::os
