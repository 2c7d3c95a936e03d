#include "core/raft/quorum_memory.hpp"

#include "core/base/payload.hpp"
#include "core/raft/quorum_state.hpp"
#include "core/raft/snapshot_file.hpp"

#include <utility>

namespace glasslog::raft {

namespace {

constexpr std::size_t memory_number_count = 13;

}  // namespace

Bytes encode_quorum_memory(const QuorumMemory& memory) {
    const SnapshotSum snapshot = memory.snapshot.value_or(SnapshotSum{{no_offset, {}}, {}});
    const LogTail lost = memory.lost.value_or(LogTail{no_leader_epoch, no_offset});
    std::vector<std::uint8_t> numbers;
    const auto add = [&](auto number) { append_be(numbers, static_cast<std::int64_t>(number)); };
    add(memory.write_count);
    add(memory.directory.high);
    add(memory.directory.low);
    add(memory.committed_end.value());
    add(snapshot.id.end.value());
    add(snapshot.id.epoch.value());
    add(snapshot.sum.size_bytes);
    add(snapshot.sum.crc);
    add(memory.voters.offset.value());
    add(memory.partner.value());
    add(lost.epoch.value());
    add(lost.end.value());
    add(memory.has_bootstrap_snapshot);
    Snapshot content{.kraft_version = memory.voters.kraft_version};
    const auto voters = memory.voters.voters.all();
    content.voters.voters.assign(voters.begin(), voters.end());
    content.records = {Bytes::from(std::move(numbers)),
                       Bytes::copy_of(as_bytes(encode_quorum_state(memory.state)))};
    Payload file;
    for (Bytes& batch : encode_snapshot(content, {}))
        file.append(std::move(batch));
    return file.flatten();
}

std::optional<QuorumMemory> decode_quorum_memory(const Bytes& content) {
    auto file = decode_snapshot(content, LeaderEpoch(0));
    if (!file || file->records.size() < 2) return std::nullopt;
    const Bytes& numbers = file->records[0];
    const auto state = decode_quorum_state(as_text(file->records[1].view()));
    if (!state || numbers.size() < memory_number_count * sizeof(std::int64_t)) return std::nullopt;
    std::size_t index = 0;
    const auto next = [&] {
        return load_be<std::int64_t>(numbers.data() + sizeof(std::int64_t) * index++);
    };
    QuorumMemory memory;
    memory.state = *state;
    memory.write_count = next();
    memory.directory.high = static_cast<std::uint64_t>(next());
    memory.directory.low = static_cast<std::uint64_t>(next());
    memory.committed_end = Offset(next());
    SnapshotSum snapshot;
    snapshot.id.end = Offset(next());
    snapshot.id.epoch = LeaderEpoch(static_cast<std::int32_t>(next()));
    snapshot.sum.size_bytes = static_cast<std::uint64_t>(next());
    snapshot.sum.crc = static_cast<std::uint32_t>(next());
    if (snapshot.id.end != no_offset) memory.snapshot = snapshot;
    memory.voters = {Offset(next()), VoterSet(std::move(file->voters.voters)), file->kraft_version};
    memory.partner = NodeId(static_cast<std::int32_t>(next()));
    LogTail lost;
    lost.epoch = LeaderEpoch(static_cast<std::int32_t>(next()));
    lost.end = Offset(next());
    if (lost.end != no_offset) memory.lost = lost;
    memory.has_bootstrap_snapshot = next() != 0;
    return memory;
}

QuorumState later_of(const QuorumState& one, const QuorumState& other) {
    if (one.epoch != other.epoch) return one.epoch > other.epoch ? one : other;
    return {one.epoch,
            one.leader != no_node ? one.leader : other.leader,
            one.voted.id != no_node ? one.voted : other.voted};
}

}  // namespace glasslog::raft
