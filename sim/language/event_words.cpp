#include "sim/language/event_words.hpp"

#include "core/trace/kinds/disk.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/trace/marks.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

template <typename Kind>
bool has_kind(const trace::Event& event) {
    return event.kind.value() == Kind::kind.number;
}

// A new directory has no clean-shutdown marker either, but its logs are empty.
bool is_recovery(const trace::Event& event) {
    const auto recovery = trace::decode<kinds::RecoveryFinished>(event);
    return (recovery && recovery->log_end > Offset(0)) || has_kind<kinds::RecoveryCut>(event);
}

bool is_granted_vote(const trace::Event& event) {
    const auto vote = trace::decode<kinds::QuorumVoteAnswered>(event);
    return vote && vote->is_granted && !vote->is_pre_vote;
}

bool is_new_quorum_leader(const trace::Event& event) {
    const auto change = trace::decode<kinds::QuorumRoleChanged>(event);
    return change && change->role == trace::QuorumRole::leader;
}

bool is_new_leader(const trace::Event& event) {
    const auto change = trace::decode<kinds::LeaderChanged>(event);
    return change && change->leader == event.node;
}

bool is_expired_session(const trace::Event& event) {
    const auto session = trace::decode<kinds::SessionChanged>(event);
    return session && session->change == trace::SessionChange::expired;
}

bool is_won_role(const trace::Event& event) {
    const auto role = trace::decode<kinds::RoleClaimed>(event);
    return role && role->state == trace::ClaimState::won;
}

constexpr std::array named_events{
    EventWord{"node-started", has_kind<kinds::NodeStarted>, 40},
    EventWord{"vote-granted", is_granted_vote},
    EventWord{"quorum-leader-elected", is_new_quorum_leader},
    EventWord{"quorum-committed", has_kind<kinds::QuorumCommitted>},
    EventWord{"quorum-snapshot", has_kind<kinds::QuorumSnapshot>, 12},
    EventWord{"leader-elected", is_new_leader},
    EventWord{"leader-changed", has_kind<kinds::LeaderChanged>, 16},
    EventWord{"isr-changed", has_kind<kinds::IsrChanged>},
    EventWord{"batch-appended", has_kind<kinds::BatchAppended>},
    EventWord{"high-watermark-moved", has_kind<kinds::HighWatermarkMoved>},
    EventWord{"truncation", has_kind<kinds::LogTruncated>},
    EventWord{"segment-rolled", has_kind<kinds::SegmentRolled>, 16},
    EventWord{"segment-deleted", has_kind<kinds::SegmentDeleted>, 12},
    EventWord{"compaction", has_kind<kinds::SegmentsCompacted>, 24},
    EventWord{"segment-copied", has_kind<kinds::SegmentCopied>},
    EventWord{"remote-segment-deleted", has_kind<kinds::RemoteSegmentDeleted>},
    EventWord{"remote-read", has_kind<kinds::RemoteRead>},
    EventWord{"started-from-store", has_kind<kinds::StartedFromStore>},
    EventWord{"recovery", is_recovery},
    EventWord{"torn-tail", has_kind<kinds::RecoveryCut>},
    EventWord{"group-changed", has_kind<kinds::GroupChanged>},
    EventWord{"offset-committed", has_kind<kinds::OffsetCommitted>},
    EventWord{"transaction-changed", has_kind<kinds::TransactionChanged>},
    EventWord{"marker-appended", has_kind<kinds::MarkerAppended>},
    EventWord{"session-expired", is_expired_session},
    EventWord{"lock-won", is_won_role}};

template <std::size_t Index>
bool is_mark(const trace::Event& event) {
    const auto line = trace::decode<kinds::LogLine>(event);
    return line && line->room == trace::mark_room && line->text == trace::mark_words[Index];
}

template <std::size_t... Index>
constexpr auto events_of_marks(std::index_sequence<Index...> /*indexes*/) {
    return std::array{EventWord{trace::mark_words[Index], is_mark<Index>}...};
}

constexpr auto mark_events = events_of_marks(std::make_index_sequence<trace::mark_words.size()>());

}  // namespace

const std::vector<std::string>& event_words() {
    static const std::vector<std::string> words = [] {
        std::vector<std::string> all;
        for (const EventWord& one : named_events)
            all.emplace_back(one.word);
        return all;
    }();
    return words;
}

const EventWord* find_event_word(std::string_view word) {
    const auto found = std::ranges::find(named_events, word, &EventWord::word);
    if (found != named_events.end()) return &*found;
    const auto marked = std::ranges::find(mark_events, word, &EventWord::word);
    return marked == mark_events.end() ? nullptr : &*marked;
}

std::vector<std::string> event_words_in(std::span<const trace::Event> events) {
    std::vector<std::string> words;
    for (const EventWord& one : named_events) {
        if (std::ranges::any_of(events, one.matches)) words.emplace_back(one.word);
    }
    return words;
}

}  // namespace glasslog::sim
