#include "core/zookeeper/tree/command.hpp"

#include "core/zookeeper/wire/jute.hpp"

namespace glasslog::zookeeper {
namespace {

constexpr std::uint8_t command_mark = 'Z';
constexpr std::uint8_t command_format = 1;

void walk_command(MaybeConst<Command> auto& command, auto& io) {
    io(command.kind, command.server, command.connection, command.session, command.timeout_ms);
    io(command.attached_at, command.sequence, command.identities);
    auto& policy = command.policy;
    io(policy.allows_ttl, policy.allows_reconfig, policy.enforces_quota, policy.skips_acl);
    io(policy.bytes_max, policy.session_count_max, command.refusal, command.payload);
}

}  // namespace

Bytes encode(const Command& command) {
    JuteWriter out;
    out(command_mark, command_format);
    walk_command(command, out);
    return out.finish();
}

bool is_command(ByteView record) {
    return !record.empty() && record.front() == command_mark;
}

Expected<Command, DecodeError> decode_command(ByteView record) {
    JuteReader in(record);
    std::uint8_t mark = 0;
    std::uint8_t format = 0;
    in(mark, format);
    if (mark != command_mark || format != command_format)
        in.fail("unknown format; a newer release may have written it");
    Command command;
    walk_command(command, in);
    if (command.kind < CommandKind::open_session || command.kind > CommandKind::configure)
        in.fail("unknown command");
    return in.finish(std::move(command));
}

}  // namespace glasslog::zookeeper
