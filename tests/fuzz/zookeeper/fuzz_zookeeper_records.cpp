// Commands of the ensemble's log, and snapshots, applied to the Tree. No command may stop a
// replica, and every state must survive a snapshot: a replica that has loaded it gives the same
// results.

#include "core/base/check.hpp"
#include "core/zookeeper/tree/tree.hpp"
#include "tests/fuzz/zookeeper/input.hpp"

namespace glasslog::zookeeper::test {
namespace {

Command command_for(const Tree& tree, FuzzInput& input) {
    const std::uint8_t choice = input.byte();
    const std::uint8_t with = input.byte();
    Command command{.server = NodeId(1), .connection = ConnectionId(with % 3U), .timeout_ms = 4000};
    command.policy = {.allows_ttl = (with & 1) == 0,
                      .allows_reconfig = (with & 2) == 0,
                      .enforces_quota = (with & 4) == 0,
                      .skips_acl = (with & 8) != 0};
    if ((with & 16) != 0) command.identities = {input.identity()};
    if (with >= 240) command.policy.bytes_max = 2000;
    const auto& sessions = tree.state().sessions;
    if (!sessions.empty()) {
        const auto& [id, session] = *std::next(sessions.begin(), choice % std::ssize(sessions));
        command.session = id;
        command.attached_at = session.attached_at;
        command.sequence = session.next_sequence;
    }
    command.kind = sessions.empty() ? CommandKind::open_session
                   : choice < 200   ? CommandKind::request
                                    : CommandKind(choice % 6);
    std::string payload(password_bytes, 'p');
    if (command.kind == CommandKind::request) payload = as_text(input.frame().view());
    if (command.kind == CommandKind::remove_unused) payload = input.path();
    if (command.kind == CommandKind::configure) payload = input.servers();
    command.payload = Bytes::copy_of(as_bytes(payload));
    return command;
}

Bytes with_changed_bytes(const Bytes& record, FuzzInput& input) {
    std::vector<std::uint8_t> bytes(record.view().begin(), record.view().end());
    const std::size_t at = input.byte();
    const std::string other = input.text();
    for (std::size_t i = 0; i < other.size() && at + i < bytes.size(); ++i)
        bytes[at + i] = static_cast<std::uint8_t>(other[i]);
    return Bytes::from(std::move(bytes));
}

// A damaged snapshot is rejected, or gives a tree that works.
void load_damaged_snapshot(Tree& tree, FuzzInput& input) {
    std::vector<Bytes> records = tree.snapshot();
    Bytes& record = records[input.byte() % records.size()];
    record = with_changed_bytes(record, input);
    if (auto loaded = Tree::of_snapshot(records)) tree = std::move(*loaded);
}

void apply_on_two_replicas(Tree& tree, const Command& command, const Stamp& stamp) {
    auto other = Tree::of_snapshot(tree.snapshot());
    CHECK(other.has_value(), "{}", other.error().text());
    CHECK(other->state() == tree.state());
    const Outcome outcome = tree.apply(command, stamp);
    CHECK(encode(outcome.reply) == encode(other->apply(command, stamp).reply));
    CHECK(tree.state() == other->state());
    CHECK(tree.state().zxid >= Zxid(0));
    if (outcome.reply.first_error() != Error::ok) CHECK(outcome.changes.empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    FuzzInput input(data, size);
    Tree tree;
    Stamp stamp{Offset(0), LeaderEpoch(1), 1000};
    for (int count = 0; count < 48 && !input.is_empty(); ++count) {
        const std::uint8_t choice = input.byte();
        ++stamp.offset;
        stamp.time += choice % 8 - 1;  // the clock of a new leader can be behind
        if (choice == 255) ++stamp.epoch;
        if (choice == 254) load_damaged_snapshot(tree, input);
        Bytes record = encode(command_for(tree, input));
        if (choice >= 240) record = with_changed_bytes(record, input);
        const auto command = decode_command(record.view());
        CHECK(command.has_value() || choice >= 240);
        if (command) apply_on_two_replicas(tree, *command, stamp);
        for (const std::string& path : tree.unused_paths(stamp.time))
            CHECK(tree.state().znodes.find(path)->child_count == 0);
    }
    CHECK(Tree::of_snapshot(tree.snapshot()).has_value());
    return 0;
}

}  // namespace glasslog::zookeeper::test
