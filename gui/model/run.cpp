#include "gui/model/run.hpp"

#include "core/trace/kinds/lesson.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "gui/model/faults.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/question.hpp"
#include "gui/model/text/loss.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/zookeeper/ensemble.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr std::size_t marks_max = 2'000;
constexpr std::size_t election_marks_max = 200;  // for partitions other than the focus
constexpr std::size_t stops_max = 1'000;
constexpr Duration index_delay_min = Duration::milliseconds(250);
constexpr Duration index_delay_max = Duration::seconds(4);

template <typename... Kinds>
bool is_one_of(const trace::Event& event) {
    return ((event.kind.value() == Kinds::kind.number) || ...);
}

Instant instant_or_never(std::int64_t ns) {
    return ns < 0 ? Instant::never() : Instant::from_nanoseconds(ns);
}

Head head_of(const trace::ScenarioHead& scenario) {
    Head head{.title = {scenario.title, scenario.title_pt},
              .about = {scenario.about, scenario.about_pt},
              .task = {scenario.task, scenario.task_pt},
              .settings = scenario.offers,
              .focus = scenario.focus,
              .end = instant_or_never(scenario.end_ns),
              .changed_at = instant_or_never(scenario.first_branch_ns),
              .has_narration = scenario.has_narration,
              .has_question = scenario.has_question};
    for (const trace::SettingChange& offer : scenario.offers)
        head.offers.push_back(offer.text);
    for (const trace::SettingChange& change : scenario.changes) {
        const bool is_offer = std::ranges::count(head.offers, change.text) > 0;
        head.change = (is_offer || head.change.empty() ? "" : head.change + ", ") + change.text;
        head.settings.push_back(change);
    }
    return head;
}

Bilingual step_text(const kinds::FaultInjected& fault) {
    return {fault_text(fault, Language::english), fault_text(fault, Language::portuguese)};
}

MarkKind mark_kind_of(const kinds::FaultInjected& fault) {
    using enum trace::FaultSort;
    const bool is_cure =
        fault.is_end() || fault.sort.is_one_of(start, adjustment, certificate_renewed);
    return is_cure ? MarkKind::cure : MarkKind::fault;
}

}  // namespace

void Run::set_header(const trace::TraceHeader& header) {
    if (header_) return;
    header_ = header;
    if (header.scenario) head_ = head_of(*header.scenario);
}

bool Run::append(std::vector<trace::Event> events) {
    if (events.size() > trace::Timeline::events_max - this->events().size()) return false;
    for (const trace::Event& event : events) {
        if (is_one_of<kinds::Said,
                      kinds::Asked,
                      kinds::Revealed,
                      kinds::Highlighted,
                      kinds::PanesShown,
                      kinds::Suggested>(event))
            note_lesson(event, trace::decode(event));
        if (is_one_of<kinds::FaultInjected,
                      kinds::RecoveryCut,
                      kinds::QuorumRoleChanged,
                      kinds::LeaderChanged,
                      kinds::NodeCrashed,
                      kinds::NodeStarted,
                      kinds::RoleClaimed,
                      kinds::InvariantViolated>(event))
            note_mark(event, trace::decode(event));
        if (is_one_of<kinds::TransactionalBatch>(event)) has_transactions_ = true;
        if (has_transactions_ && is_one_of<kinds::RecordConsumed>(event)) note_read(event);
        if (indexed_count_ > 0 && event.time < this->events()[indexed_count_ - 1].time)
            discard_index();
    }
    const bool has_verdict = std::ranges::any_of(events, is_one_of<kinds::Verdict>);
    std::vector<trace::Event> sessions;
    std::ranges::copy_if(events, std::back_inserter(sessions), is_one_of<kinds::SessionChanged>);
    if (!timeline_.append(std::move(events))) return false;
    for (const trace::Event& event : sessions)
        note_expiry(event);
    if (has_verdict) loss_reason_ = explain_loss(*this);
    index_until(edge() - index_delay_);
    return true;
}

// The index needs the events in order, but those of real nodes overtake each other. After a late
// one it begins again, and stays further behind the newest event so that this is rare.
void Run::discard_index() {
    traffic_ = {};
    elections_ = {};
    landmarks_ = {};
    indexed_count_ = 0;
    index_delay_ = std::clamp(index_delay_ * 2, index_delay_min, index_delay_max);
}

bool Run::index_until(Instant time) {
    const std::size_t first = indexed_count_;
    for (const std::size_t end = timeline_.count_at(time); indexed_count_ < end; ++indexed_count_) {
        const trace::Event& event = events()[indexed_count_];
        if (const Passage* const delivered = traffic_.note(event))
            elections_.note_delivery(*delivered);
        elections_.note(event);
        landmarks_.note(event);
    }
    return indexed_count_ > first;
}

void Run::expect_nodes_of(const Run& other) {
    const trace::Snapshot end = other.all();
    for (const auto& [id, node] : *end.nodes) {
        trace::NodePicture& expected = expected_nodes_.emplace_back();
        expected.id = id;
        expected.name = node->name;
        expected.role = node->role;
    }
}

trace::Snapshot Run::all() const {
    trace::Snapshot end = timeline_.after(events().size());
    for (const trace::NodePicture& node : expected_nodes_) {
        if (!end.nodes->contains(node.id)) end.nodes.edit()[node.id].edit() = node;
    }
    return end;
}

Stop& Run::stop_at(Instant time) {
    const auto at = std::ranges::lower_bound(stops_, time, {}, &Stop::time);
    return at != stops_.end() && at->time == time ? *at : *stops_.insert(at, {.time = time});
}

void Run::note_lesson(const trace::Event& event, const trace::AnyKind& kind) {
    if (stops_.size() + panes_.size() >= stops_max) return;
    const Instant time = event.time;
    kind.match(
        [&](const kinds::Said& k) {
            head_.has_narration = true;
            Bilingual& text = stop_at(time).text;
            const char* const space = text.en.empty() ? "" : " ";
            text.en += space + k.en;
            text.pt += space + (k.pt.empty() ? k.en : k.pt);
        },
        [&](const kinds::Asked& k) {
            Question question = question_of(k);
            if (question.choices.size() > 1) stop_at(time).question = std::move(question);
        },
        [&](const kinds::Revealed&) { stop_at(time).reveals = true; },
        [&](const kinds::Highlighted& k) { stop_at(time).highlights = split(k.targets, ' '); },
        [&](const kinds::Suggested& k) { stop_at(time).suggestion = {k.en, k.pt}; },
        [&](const kinds::PanesShown& k) { panes_[time] = split(k.panes, ' '); });
}

void Run::add_mark(Mark mark) {
    if (marks_.size() == marks_max) return;
    const auto place = std::ranges::upper_bound(marks_, mark.time, {}, &Mark::time);
    marks_.insert(place, std::move(mark));
}

// Every server reports an expiry; the snapshot has the first report.
void Run::note_expiry(const trace::Event& event) {
    const auto change = trace::decode<kinds::SessionChanged>(event);
    if (!change || change->change != trace::SessionChange::expired) return;
    const trace::Snapshot names = all();
    const trace::SessionPicture* const session = names.zookeeper->session(change->session);
    if (session == nullptr || session->event != event.id) return;
    const Bilingual text =
        tr_both("the session of %1 expires", session_name(names, change->session));
    add_mark({event.time, MarkKind::fault, text, event.id});
}

void Run::note_mark(const trace::Event& event, const trace::AnyKind& kind) {
    const auto mark = [&](MarkKind what, const Bilingual& text) {
        add_mark({event.time, what, text, event.id});
    };
    kind.match(
        [&](const kinds::FaultInjected& k) {
            mark(mark_kind_of(k), step_text(k));
            if (k.sort == trace::FaultSort::start) starts_[k.targets.text()] = event.id;
        },
        [&](const kinds::RecoveryCut&) { mark(MarkKind::fault, tr_both("log truncated")); },
        [&](const kinds::QuorumRoleChanged& k) {
            const bool is_about_logs =
                head_.focus.empty() ? head_.has_narration : head_.focus != trace::quorum_focus;
            if (k.role != trace::QuorumRole::leader || is_about_logs) return;
            mark(MarkKind::election,
                 tr_both("%1 is leader, epoch %2", names_[event.node], k.epoch));
        },
        [&](const kinds::LeaderChanged& k) {
            const std::string name = trace::PartitionName{k.topic, k.partition}.text();
            const bool is_wanted =
                head_.focus.empty() ? marks_.size() < election_marks_max : name == head_.focus;
            if (event.node != k.leader || !is_wanted || is_internal_topic(k.topic)) return;
            NodeId& known = leaders_.try_emplace(name, k.leader).first->second;
            if (std::exchange(known, k.leader) == k.leader) return;
            mark(MarkKind::election, tr_both("%1 leads %2", names_[event.node], name));
        },
        [&](const kinds::RoleClaimed& k) {
            if (k.state == trace::ClaimState::won && trace::is_controller_path(k.path))
                mark(MarkKind::election, tr_both("%1 is controller", names_[event.node]));
        },
        [&](const kinds::NodeCrashed&) {  // in other traces, the fault has a mark
            if (header_ && header_->is_attached)
                mark(MarkKind::fault, tr_both("%1 crashed", names_[event.node]));
        },
        [&](const kinds::NodeStarted& k) {
            if (!names_.insert_or_assign(event.node, k.name).second) return;
            // The step `restart` also starts a node for the first time.
            const auto start = starts_.find(k.name);
            if (start == starts_.end()) return;
            const auto one = std::ranges::find(marks_, start->second, &Mark::event);
            if (one != marks_.end()) one->text = tr_both("%1 starts", k.name);
        },
        [&](const kinds::InvariantViolated& k) {
            if (!violation_) violation_ = event.id;
            if (k.affected.lost_count > 0) loss_ = event.id;
            const Phrase summary = Phrase::unpack(k.summary);
            mark(MarkKind::fault, {summary.text(), Translator(Language::portuguese)(summary)});
        });
}

void Run::note_read(const trace::Event& event) {
    if (reads_.size() == reads_max) return;
    trace::decode(event).match([&](const kinds::RecordConsumed& k) {
        if (k.from < Offset(0) || k.next < k.from || k.count <= 0) return;
        const trace::ReplicaKey reader{{k.topic, k.partition}, event.node};
        reads_.push_back({event.time, reader, k.from, k.next, k.count});
    });
}

Instant Run::story_end() const {
    if (stops_.empty() || edge() < head_.end || head_.end == Instant::never()) return edge();
    return std::max(head_.end - Duration::nanoseconds(1), stops_.back().time);
}

std::uint64_t Run::hash_before(Instant time) const {
    trace::TraceHash hash;
    for (const trace::Event& event : events()) {
        if (event.time >= time) break;
        hash.add(event);
    }
    return hash.value();
}

std::size_t Run::stop_count_at(Instant time) const {
    return std::size_t(std::ranges::upper_bound(stops_, time, {}, &Stop::time) - stops_.begin());
}

std::vector<std::string> Run::panes_at(Instant time) const {
    if (panes_.empty()) return {};
    const auto after = panes_.upper_bound(time);
    return after == panes_.begin() ? after->second : std::prev(after)->second;
}

}  // namespace glasslog::gui
