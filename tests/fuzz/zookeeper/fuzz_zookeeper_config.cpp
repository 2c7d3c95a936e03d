// zoo.cfg: a file is rejected with a reason, or a server can start with it.

#include "core/base/check.hpp"
#include "core/broker/config/config.hpp"
#include "core/zookeeper/server/four_letter_words.hpp"
#include "tests/fuzz/zookeeper/input.hpp"

namespace glasslog::zookeeper::test {
namespace {

std::string zoo_cfg(FuzzInput& input) {
    std::string text = "dataDir=d\nclientPort=2181\n";
    while (!input.is_empty()) {
        text += input.text({"tickTime=",
                            "initLimit=",
                            "syncLimit=",
                            "minSessionTimeout=",
                            "maxSessionTimeout=",
                            "clientPort=",
                            "secureClientPort=",
                            "dataDir=",
                            "server.1=",
                            "server.2=",
                            "server.",
                            "group.1=",
                            "jute.maxbuffer=",
                            "snapCount=",
                            "snapSizeLimitInKb=",
                            "maxCnxns=",
                            "reconfigEnabled=",
                            "znode.container.checkIntervalMs=",
                            "4lw.commands.whitelist="});
        text += input.text({"-1",
                            "0",
                            "10",
                            "10000",
                            "107374182",
                            "2147483647",
                            "0x7fffffffffffffff",
                            "true",
                            "*",
                            "a:1:2",
                            "[::1]:1:2:observer;[::]:3",
                            "a:1:2:participant;3"});
        text += input.text({"\n", "\n", "\n", "\\\n", "\r\n", ""});
    }
    return text;
}

void start_with(std::string_view text, std::optional<NodeId> id) {
    auto properties = broker::parse_properties(text, "zoo.cfg");
    if (!properties) return;
    const auto config = config_from(std::move(*properties), id, "zoo.cfg");
    CHECK(config.has_value() || !config.error().what.empty());
    if (!config) return;
    CHECK(config->timing().fetch_wait_max > Duration());
    CHECK(config->member.session_timeout_max.milliseconds() <= INT32_MAX);
    CHECK(parse_servers(config_text(config->servers, Zxid(1)), '\n') == config->servers);
    config_warnings(*config);
    Member member(config->member);
    CHECK(member.timer_interval() > Duration());
    member.enter(Instant(), Role::leader);
    member.on_timer(Instant() + member.timer_interval(), WallTime());
    answer_word("conf", member, *config, {});
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    start_with(as_text({data, size}), NodeId(1));
    FuzzInput input(data, size);
    const std::uint8_t id = input.byte() % 4;
    start_with(zoo_cfg(input), id == 3 ? std::nullopt : std::optional(NodeId(id)));
    return 0;
}

}  // namespace glasslog::zookeeper::test
