#include "sim/search/guest_story.hpp"

#include "core/base/text/parse.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/timeline/query/event_index.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/guest.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t deeds_before_fault = 4;
constexpr std::size_t deeds_after_start = 3;
constexpr std::size_t lines_before_failure = 6;

// The connection and the position of a request.
using RequestPlace = std::pair<std::int64_t, std::int64_t>;

// Returns the requests that were dropped, and that no retransmission has delivered.
std::set<RequestPlace> lost_requests(const trace::Timeline& timeline) {
    std::set<RequestPlace> lost;
    for (const trace::Event& event : timeline.events()) {
        const auto dropped = trace::decode<trace::kinds::MessageDropped>(event);
        if (dropped && dropped->is_from_opener)
            lost.emplace(dropped->connection, dropped->position);
        const auto arrived = trace::decode<trace::kinds::MessageDelivered>(event);
        if (arrived && arrived->is_from_opener)
            lost.erase({arrived->connection, arrived->position});
    }
    return lost;
}

// The frames of a stack trace would crowd out its message.
std::string deed_of_line(const std::string& line) {
    const std::string_view text = trim(line);
    if (text.empty() || (text.starts_with("at ") && !line.starts_with("at "))) return {};
    const std::string shown = fmt::format("{:.160}", line);
    return fmt::format("printed \"{}{}\"", shown, shown == line ? "" : "…");
}

// Continues a sentence that begins with the guest. It is empty for an event without interest.
std::string deed_of_guest(const trace::Event& event) {
    if (const auto line = trace::decode<trace::kinds::GuestPrinted>(event))
        return deed_of_line(line->text);
    if (const auto read = trace::decode<trace::kinds::RecordConsumed>(event)) {
        return fmt::format("fetched {} of {}-{}",
                           read->count == 1
                               ? fmt::format("offset {}", read->from)
                               : fmt::format("offsets {} to {}", read->from, read->next - 1),
                           read->topic,
                           read->partition);
    }
    return {};
}

class GuestChronicle {
public:
    GuestChronicle(const trace::Snapshot& names, std::set<RequestPlace> lost)
        : names_(names), lost_(std::move(lost)) {}

    void see(const trace::Event& event) {
        const auto start = trace::decode<trace::kinds::NodeStarted>(event);
        if (start && start->role == trace::NodeRole::guest) {
            const bool is_restart = guests_.contains(start->name);
            guests_[start->name] = {.owed_count = is_restart ? deeds_after_start : 0};
        }
        const std::string name = names_.node_name(event.node);
        if (const auto role = trace::decode<trace::kinds::GuestRecognized>(event);
            role && !role->member.empty())
            members_[role->member] = name;
        if (const auto commit = trace::decode<trace::kinds::OffsetCommitted>(event);
            commit && members_.contains(commit->member)) {
            note(members_[commit->member],
                 event,
                 fmt::format("committed that it goes on at offset {} of {}-{}",
                             commit->offset,
                             commit->topic,
                             commit->partition));
        }
        if (const auto removed = trace::decode<trace::kinds::MemberRemoved>(event))
            see_removal(event, *removed);
        if (!guests_.contains(name)) return;
        if (event.kind.value() == trace::kinds::NodeCrashed::kind.number) see_crash(name);
        if (const auto exit = trace::decode<trace::kinds::GuestExited>(event))
            see_exit(name, event, exit->cause);
        if (const auto batch = trace::decode<trace::kinds::RecordProduced>(event))
            guests_[name].written.insert(fmt::format("{}-{}", batch->topic, batch->partition));
        if (const auto sent = trace::decode<trace::kinds::MessageSent>(event))
            see_request(name, event, *sent);
        note(name, event, deed_of_guest(event));
    }

    void see_fault(const trace::Event& event) {
        std::vector<std::string> struck{names_.node_name(event.node)};
        if (const auto fault = trace::decode<trace::kinds::FaultInjected>(event))
            struck = fault->targets.items();
        for (auto& [name, guest] : guests_) {
            if (std::ranges::count(struck, name) == 0) continue;
            keep(guest.deeds);
            guest.is_struck = true;
        }
    }

    std::vector<trace::Incident> finish(const std::string& failed_guest) && {
        if (guests_.contains(failed_guest)) keep(guests_[failed_guest].lines);
        return std::move(found_);
    }

private:
    struct Guest {
        std::deque<trace::Incident> deeds;
        std::deque<trace::Incident> lines;
        std::set<std::string> written;  // the partitions of its next Produce request
        std::size_t owed_count = 0;     // The first deeds after a restart are shown.
        bool is_struck = false;         // by a fault that this process has survived
    };

    void note(const std::string& name, const trace::Event& event, const std::string& deed) {
        if (deed.empty()) return;
        const trace::Incident incident{event.time, event.id, name + " " + deed};
        Guest& own = guests_[name];
        if (own.owed_count > 0) {
            --own.owed_count;
            return found_.push_back(incident);
        }
        remember(own.deeds, incident, deeds_before_fault);
        if (event.kind.value() == trace::kinds::GuestPrinted::kind.number)
            remember(own.lines, incident, lines_before_failure);
    }

    // A retransmission is no deed of the guest.
    void see_request(const std::string& name,
                     const trace::Event& event,
                     const trace::kinds::MessageSent& sent) {
        const protocol::ApiKey key{sent.api_key};
        const std::string api = protocol::api_name(key);
        const RequestPlace place{sent.connection, sent.position};
        if (std::ranges::count(changing_apis, api) == 0 || !sent_.insert(place).second) return;
        std::set<std::string> partitions;
        if (key == protocol::ProduceRequest::key) partitions.swap(guests_[name].written);
        note(name,
             event,
             fmt::format("sent {}{}{} to {}{}",
                         api,
                         partitions.empty() ? "" : " for ",
                         fmt::join(partitions, ", "),
                         names_.node_name(sent.to),
                         lost_.contains(place) ? ", but it never arrived" : ""));
    }

    void see_crash(const std::string& name) {
        for (const auto& [member, guest] : members_) {
            if (guest == name) crashed_members_.insert(member);
        }
    }

    // A restarted guest seems to be idle for as long as its group waits for the earlier process.
    void see_removal(const trace::Event& event, const trace::kinds::MemberRemoved& removed) {
        if (crashed_members_.erase(removed.member) == 0) return;
        found_.push_back(
            {event.time,
             event.id,
             fmt::format("The group {} has waited until now for the crashed process of {}: {}",
                         removed.group,
                         members_[removed.member],
                         removed.reason)});
    }

    // The time of its last deed shows whether a guest was still at work, or stuck.
    void see_exit(const std::string& name,
                  const trace::Event& event,
                  trace::Word<trace::GuestEnd> cause) {
        const Guest& own = guests_[name];
        if (cause == trace::GuestEnd::own && own.is_struck) keep(own.deeds);
        if (cause != trace::GuestEnd::dismissed) return;
        if (!own.deeds.empty()) found_.push_back(own.deeds.back());
        found_.push_back({event.time, event.id, name + " was stopped, because the run was over"});
    }

    static void remember(std::deque<trace::Incident>& last,
                         const trace::Incident& incident,
                         std::size_t count) {
        last.push_back(incident);
        if (last.size() > count) last.pop_front();
    }

    void keep(const std::deque<trace::Incident>& incidents) {
        found_.insert(found_.end(), incidents.begin(), incidents.end());
    }

    const trace::Snapshot& names_;
    std::set<RequestPlace> lost_;
    std::set<RequestPlace> sent_;
    std::map<std::string, Guest> guests_;
    std::map<std::string, std::string> members_;  // the guest of each member id
    std::set<std::string> crashed_members_;
    std::vector<trace::Incident> found_;
};

}  // namespace

std::vector<trace::Incident> guest_incidents(const trace::Timeline& timeline,
                                             const std::vector<trace::Incident>& incidents,
                                             const trace::Incident& symptom) {
    const std::size_t end = timeline.find(symptom.id).value();
    const trace::Snapshot names = timeline.after(end);
    const auto is_guest = [](const auto& node) {
        return node.second->role == trace::NodeRole::guest;
    };
    if (std::ranges::none_of(*names.nodes, is_guest)) return {};
    std::set<trace::EventId> faults;
    for (const trace::Incident& one : incidents) {
        if (one.sort == trace::Incident::Sort::fault) faults.insert(one.id);
    }
    GuestChronicle chronicle(names, lost_requests(timeline));
    for (const trace::Event& event : std::span(timeline.events()).first(end)) {
        chronicle.see(event);
        if (faults.contains(event.id)) chronicle.see_fault(event);
    }
    const trace::AnyKind violation = trace::decode(timeline.events()[end]);
    return std::move(chronicle).finish(trace::affected_by(violation).client);
}

}  // namespace glasslog::sim
