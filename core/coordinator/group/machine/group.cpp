#include "core/coordinator/group/machine/group.hpp"

#include "core/base/check.hpp"

#include <algorithm>
#include <array>

namespace glasslog::coordinator {
namespace {

// An id counts three times, because the two indexes of the timers also hold it.
std::int64_t id_bytes(const std::string& id) {
    return row_bytes + 3 * std::ssize(id);
}

// Adds a member to the derived values (sign 1), or subtracts it (sign -1).
void count_member(ClassicGroup& group,
                  const std::string& id,
                  const ClassicMember& member,
                  std::int32_t sign) {
    std::int64_t bytes =
        id_bytes(id) + std::ssize(member.client_id) + id_bytes(member.instance_id.value_or(""));
    for (const auto& supported : member.protocols) {
        add_count(group.supporters, supported.name, sign);
        bytes += row_bytes + std::ssize(supported.name) + std::ssize(supported.metadata);
    }
    group.memory_bytes += sign * bytes;
}

std::string_view consumer_state(const StoredGroup& group) {
    if (group.members.empty()) return "Empty";
    if (group.epoch->epoch > group.assignment_epoch()) return "Assigning";
    const bool is_stable = std::ranges::all_of(group.assignments, [&](const auto& entry) {
        const CurrentAssignment& current = entry.second;
        return current.state == MemberState::stable && current.epoch == group.assignment_epoch();
    });
    return is_stable ? "Stable" : "Reconciling";
}

std::string_view streams_state(const Group& group) {
    const StreamsTables& tables = group.stored.streams;
    if (tables.members.empty()) return "Empty";
    if (group.streams.topology.problem) return "NotReady";
    if (tables.epoch->epoch > tables.assignment_epoch()) return "Assigning";
    const bool is_stable = std::ranges::all_of(tables.assignments, [&](const auto& entry) {
        return entry.second.state == streams_member_stable &&
               entry.second.member_epoch == tables.assignment_epoch();
    });
    return is_stable ? "Stable" : "Reconciling";
}

}  // namespace

Bytes ClassicMember::metadata_for(const std::optional<std::string>& name) const {
    for (const auto& supported : protocols) {
        if (supported.name == name) return supported.metadata;
    }
    return {};
}

void ClassicGroup::insert(const std::string& id, ClassicMember member) {
    CHECK(!members.contains(id));
    count_member(*this, id, member, 1);
    if (member.instance_id) static_members[*member.instance_id] = id;
    members.emplace(id, std::move(member));
}

ClassicMember ClassicGroup::extract(const std::string& id) {
    auto node = members.extract(id);
    CHECK(!node.empty());
    count_member(*this, node.key(), node.mapped(), -1);
    if (node.mapped().instance_id) static_members.erase(*node.mapped().instance_id);
    return std::move(node.mapped());
}

void ClassicGroup::add_pending(const std::string& id) {
    if (pending.insert(id).second) memory_bytes += id_bytes(id);
}

bool ClassicGroup::remove_pending(const std::string& id) {
    if (pending.erase(id) == 0) return false;
    memory_bytes -= id_bytes(id);
    return true;
}

Duration ClassicGroup::rebalance_timeout() const {
    Duration longest;
    for (const auto& [id, member] : members)
        longest = std::max(longest, member.rebalance_timeout);
    return longest;
}

std::optional<std::string> ClassicGroup::elect_protocol() const {
    NameCounts votes;
    for (const auto& [id, member] : members) {
        const auto choice = std::ranges::find_if(member.protocols, [&](const auto& supported) {
            return supporters.at(supported.name) == std::ssize(members);
        });
        if (choice != member.protocols.end()) ++votes[choice->name];
    }
    if (votes.empty()) return std::nullopt;
    return std::ranges::max_element(votes, {}, &NameCounts::value_type::second)->first;
}

GroupType Group::type() const {
    if (stored.share.epoch) return GroupType::share;
    if (stored.streams.epoch) return GroupType::streams;
    return is_consumer_group() ? GroupType::consumer : GroupType::classic;
}

bool Group::has_members() const {
    return !stored.members.empty() || !classic.members.empty() || !stored.share.members.empty() ||
           !stored.streams.members.empty();
}

GroupSummary Group::summary() const {
    if (const auto& epoch = stored.share.epoch)
        return {"share",
                has_members() ? "Stable" : "Empty",
                epoch->epoch,
                stored.share.members.size()};
    if (const auto& epoch = stored.streams.epoch)
        return {"streams", streams_state(*this), epoch->epoch, stored.streams.members.size()};
    if (is_consumer_group())
        return {"consumer", consumer_state(stored), stored.epoch->epoch, stored.members.size()};
    constexpr std::array names{"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"};
    return {"classic",
            names.at(static_cast<std::size_t>(classic.state)),
            classic.generation,
            classic.members.size()};
}

}  // namespace glasslog::coordinator
