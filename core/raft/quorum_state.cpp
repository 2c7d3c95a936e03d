#include "core/raft/quorum_state.hpp"

#include "core/base/check.hpp"
#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace glasslog::raft {

namespace {

DecodeError broken(const char* what) {
    return {fmt::format("quorum-state: {}", what), 0};
}

// Empty if the key is missing, or its value is not an integer from `low` to 2147483647.
std::optional<std::int32_t> int32_in(const JsonMembers& object, const char* key, std::int32_t low) {
    const auto value = object.integer(key);
    if (!value || *value < low || *value > INT32_MAX) return std::nullopt;
    return static_cast<std::int32_t>(*value);
}

Expected<Uuid, DecodeError> read_directory(const JsonMembers& object) {
    const auto text = object.strings.find("votedDirectoryId");
    const auto id = text == object.strings.end() ? std::nullopt : Uuid::parse(text->second);
    if (!id) return Unexpected{broken("votedDirectoryId is not a directory id")};
    return *id;
}

// A state that decode_quorum_state() rejects must never be written: the node could not start again.
void check_state(const QuorumState& state) {
    CHECK(state.epoch >= LeaderEpoch(0), "{}", state.epoch);
    CHECK(state.leader >= no_node, "{}", state.leader);
    CHECK(state.voted.id != no_node || state.voted.directory.is_zero(), "a directory without vote");
}

}  // namespace

std::string encode_quorum_state(const QuorumState& state) {
    check_state(state);
    return fmt::format(R"({{"leaderId":{},"leaderEpoch":{},"votedId":{},"votedDirectoryId":"{}",)"
                       R"("data_version":1}})",
                       state.leader,
                       state.epoch,
                       state.voted.id,
                       state.voted.directory);
}

std::string encode_quorum_state_with_voters(const QuorumState& state,
                                            std::span<const NodeId> voters) {
    check_state(state);
    std::string list;
    for (const NodeId voter : voters)
        list += fmt::format(R"({}{{"voterId":{}}})", list.empty() ? "" : ",", voter);
    return fmt::format(R"({{"clusterId":"","leaderId":{},"leaderEpoch":{},"votedId":{},)"
                       R"("appliedOffset":0,"currentVoters":[{}],"data_version":0}})",
                       state.leader,
                       state.epoch,
                       state.voted.id,
                       list);
}

Expected<QuorumState, DecodeError> decode_quorum_state(std::string_view text) {
    const auto object = parse_json_object(text);
    if (!object) return Unexpected{broken("not a JSON object")};
    const auto version = int32_in(*object, "data_version", 0);
    if (!version || *version > 1) return Unexpected{broken("data_version is not 0 or 1")};
    const auto leader = int32_in(*object, "leaderId", -1);
    const auto epoch = int32_in(*object, "leaderEpoch", 0);
    const auto voted = int32_in(*object, "votedId", -1);
    if (!leader) return Unexpected{broken("leaderId is not a node id")};
    if (!epoch || LeaderEpoch(*epoch) > epoch_max)
        return Unexpected{broken("leaderEpoch is not an epoch")};
    if (!voted) return Unexpected{broken("votedId is not a node id")};
    QuorumState state{LeaderEpoch(*epoch), NodeId(*leader), {NodeId(*voted), {}}};
    if (*version == 0) return state;
    state.voted.directory = TRY(read_directory(*object));
    if (state.voted.id == no_node && !state.voted.directory.is_zero()) {
        return Unexpected{broken("votedDirectoryId is set without votedId")};
    }
    return state;
}

std::vector<NodeId> voters_in_quorum_state(std::string_view text) {
    JsonMembers object = parse_json_object(text).value_or(JsonMembers());
    std::vector<NodeId> voters;
    for (const JsonMembers& voter : object.arrays_of_objects["currentVoters"]) {
        if (const auto id = int32_in(voter, "voterId", 0)) voters.emplace_back(*id);
    }
    return voters;
}

}  // namespace glasslog::raft
