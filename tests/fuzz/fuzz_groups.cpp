// Sequences of requests to one group. Each step is four bytes (kind, version, member, length) and
// the body of a request. The lab checks the invariants after each.

#include "core/protocol/codec/codec.hpp"
#include "tests/core/coordinator/group/machine/group_lab.hpp"

#include <algorithm>

namespace glasslog::coordinator::test {
namespace {

struct FuzzStep {
    std::uint8_t kind = 0;
    std::uint8_t version = 0;
    std::uint8_t member = 0;
    Bytes body;
};

// The id and epoch of a member. A fuzzer would rarely guess them.
std::pair<std::string, std::int32_t> pick_member(const GroupLab& lab, std::size_t number) {
    std::vector<std::pair<std::string, std::int32_t>> known{{"", -1}, {"a", 0}, {"b", 0}};
    for (const auto& [name, group] : lab.state().groups) {
        for (const std::string& id : group.classic.pending)
            known.emplace_back(id, -1);
        for (const auto& [id, member] : group.classic.members)
            known.emplace_back(id, group.classic.generation);
        for (const auto& [id, current] : group.stored.assignments)
            known.emplace_back(id, current.epoch);
    }
    return known[number % known.size()];
}

// Sends the decoded body, or `usual` if it is malformed.
template <typename Message>
void send(GroupLab& lab, const FuzzStep& step, const Message& usual) {
    const protocol::Version version(std::clamp<std::int16_t>(step.version & 15,
                                                             Message::versions.first,
                                                             Message::versions.last));
    auto decoded = protocol::decode<Message>(step.body, version);
    if constexpr (requires { usual.member_id; }) {
        if (decoded && (step.version & 16) != 0) decoded->member_id = usual.member_id;
    }
    lab.send(decoded ? *decoded : usual, version);
}

void take(GroupLab& lab, const FuzzStep& step) {
    const auto [id, epoch] = pick_member(lab, step.member);
    const auto instance = (step.version & 32) != 0 ? std::optional<std::string>("i") : std::nullopt;
    const int kind = step.kind & 15;
    lab.refuse_appends(step.kind >= 224);
    if (kind == 0) send(lab, step, join_request(id, instance));
    if (kind == 1)
        send(lab,
             step,
             lab.sync_request({.generation_id = epoch, .member_id = id, .members = {{id}}}));
    if (kind == 2) send(lab, step, protocol::HeartbeatRequest{"g", epoch, id, instance});
    if (kind == 3) send(lab, step, protocol::LeaveGroupRequest{.members = {{id, instance}}});
    if (kind == 4) send(lab, step, joining_beat(id, instance));
    if (kind == 5) send(lab, step, owning_beat(id, epoch, orders({step.version % 4})));
    if (kind == 6) send(lab, step, Beat{"g", id, instance ? -2 : -1, instance});
    if (kind == 7) send(lab, step, commit_request(id, epoch, Offset(1)));
    if (kind == 8) send(lab, step, protocol::OffsetDeleteRequest{});
    if (kind == 9) lab.send(protocol::OffsetFetchRequest::Group{"g", id, epoch});
    if (kind == 10) lab.send(DescribeClassicGroup{});
    if (kind == 11) lab.send(DescribeConsumerGroup{});
    if (kind == 12) lab.send(DeleteGroup{});
    if (kind == 13) lab.run_for(Duration::seconds(step.version));
    if (kind == 14) lab.fail_over();
    if (kind == 15) lab.delete_topic("orders");
    if (kind == 15) lab.set_topic("orders", Uuid{7, step.member}, 1U + step.version % 6);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    GroupLab lab(size % 4 == 1 ? Options() : lab_options());
    ByteView rest(data, size);
    for (int count = 0; count < 64 && rest.size() >= 4; ++count) {
        const std::size_t length =
            std::min<std::size_t>(rest[3] < 128 ? 0 : rest[3] - 128U, rest.size() - 4);
        take(lab, {rest[0], rest[1], rest[2], Bytes::copy_of(rest.subspan(4, length))});
        CHECK(lab.violation().empty(), "{} in step {}", lab.violation(), count);
        rest = rest.subspan(4 + length);
    }
    return 0;
}

}  // namespace glasslog::coordinator::test
