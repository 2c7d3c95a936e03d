// The input as bytes to a simulated broker with SASL and ACLs: from a stranger, from a user without
// rights, or as an ACL request of a super user. Only the last may change the metadata.

#include "core/broker/broker.hpp"
#include "core/metadata/image/image.hpp"
#include "sim/world/world.hpp"

namespace glasslog::broker {
namespace {

std::string framed(const std::string& body) {
    std::vector<std::uint8_t> length;
    append_be(length, static_cast<std::int32_t>(body.size()));
    return std::string(as_text(length)) + body;
}

std::string request(char key, char version, const std::string& body) {
    return framed(std::string{0, key, 0, version, 0, 0, 0, 1, 0, 0} + body);
}

std::string login(const std::string& user) {
    return request(17, 1, std::string("\0\5PLAIN", 7)) +
           request(36, 0, framed('\0' + user + '\0' + user));
}

class SecureNode final : public sim::Program {
public:
    explicit SecureNode(std::vector<runtime::Runtime> runtimes)
        : runtime_(runtimes.front()), broker_(runtimes, config()) {}

    void start() override {
        broker_.start([](const auto& started) { CHECK(started.has_value()); });
    }

    // On a new connection, whose responses are not read.
    void send(const std::string& bytes) {
        runtime_.transport.connect({"broker", 9092}, [this, bytes](auto connected) {
            connection_ = std::move(connected).value();
            connection_->write(Bytes::copy_of(as_bytes(bytes)), {}, [](const auto&) {});
        });
    }

    metadata::ImagePtr image() const { return broker_.image(); }

private:
    static Config config() {
        Config config = *config_from(
            {{"listeners", "SASL_PLAINTEXT://broker:9092"},
             {"log.dirs", "data"},
             {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
             {"super.users", "User:admin"}},
            "fuzzer");
        config.security.listeners["SASL_PLAINTEXT"] = {
            {"PLAIN", "SCRAM-SHA-256", "OAUTHBEARER"},
            {{"admin", Secret("admin")}, {"bob", Secret("bob")}}};
        return config;
    }

    runtime::Runtime runtime_;
    Broker broker_;
    std::unique_ptr<runtime::Connection> connection_;
};

// Replaced now and then, because ACLs and time add up.
struct SecureWorld {
    SecureWorld() {
        world.start(
            world.add_node({.name = "broker"}, [this](std::vector<runtime::Runtime> runtimes) {
                auto made = std::make_unique<SecureNode>(std::move(runtimes));
                node = made.get();
                return made;
            }));
        world.run_for(Duration::seconds(5));
    }

    sim::World world{{.seed = 1}};
    SecureNode* node = nullptr;
    int input_count = 0;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static std::optional<SecureWorld> lab;
    if (size < 3) return 0;
    if (!lab || ++lab->input_count == 1'000) lab.emplace();
    const std::string rest(as_text({data + 3, size - 3}));
    const auto key = static_cast<char>(data[1] % 96);
    const auto version = static_cast<char>(data[2] % 19);
    const std::string inputs[] = {
        login("admin") +
            request(static_cast<char>(29 + key % 3), static_cast<char>(1 + version % 3), rest),
        login("bob") + request(key, version, rest),
        request(key, version, rest),
        request(17, version == 0, std::string("\0\5PLAIN", 7)) + rest,
        rest};
    const metadata::ImagePtr before = lab->node->image();
    lab->node->send(inputs[data[0] % 5]);
    lab->world.run_for(Duration::milliseconds(200));
    const bool may_change = data[0] % 5 == 0 || !before->security.access_rules.empty();
    CHECK(may_change || lab->node->image()->offset == before->offset);
    return 0;
}

}  // namespace glasslog::broker
