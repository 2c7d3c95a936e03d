#include "gui/scene/logs/replicated_log_layout.hpp"

#include "gui/model/roles.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/scene/groups_layout.hpp"
#include "gui/scene/logs/record_rows.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using trace::BatchPicture;
using trace::LogState;
using trace::ReplicaPicture;

constexpr double replicas_margin = 16;
constexpr double replica_name_width = 92;
constexpr double replica_end_width = 72;  // right of the cells: "end 1234", and "56 behind" below
constexpr double replica_line_height = 38;
constexpr double replica_cell_height = 24;
constexpr std::int64_t replica_context_cells = 4;  // shown before the high watermark

// Returns where the lost records of a log begin. `lost` has only the newest batches.
Offset first_lost(const ReplicaPicture& log) {
    return log.cut_at.value_or(log.lost.front().base);
}

// Empty if the snapshot no longer has the batch of this record.
std::string batch_id(const ReplicaPicture& log, Offset offset) {
    const auto batch = std::ranges::lower_bound(log.recent, offset, {}, &BatchPicture::last);
    const bool is_there = batch != log.recent.end() && batch->base <= offset;
    return is_there ? event_id("batch", batch->event) : std::string();
}

class ReplicatedLog {
public:
    ReplicatedLog(Scene& scene, const View& view, const Replicas& replicas, double top)
        : scene_(scene),
          view_(view),
          replicas_(replicas),
          leader_(trace::leader_of(replicas)),
          newest_(*std::ranges::max_element(replicas, {}, &ReplicaPicture::leader_epoch)),
          isr_(in_sync_replicas(replicas)),
          y_(top) {
        for (const ReplicaPicture* log : replicas) {
            if (log->is_high_watermark_known)
                committed_ = std::max(committed_, log->high_watermark);
        }
        // After an unclean election, the old leader has a higher one.
        if (leader_ != nullptr && leader_->is_high_watermark_known)
            committed_ = leader_->high_watermark;
        for (const auto& [key, client] : *view.now.clients) {
            if (key.name != newest_->name || is_hidden(view.now, key.node)) continue;
            clients_.push_back(&*client);
        }
        consumed_ = consumed_end(view, newest_->name, clients_);
        choose_columns();
    }

    double draw() {
        draw_header();
        const double rows = y_;
        for (const ReplicaPicture* log : replicas_)
            draw_row(*log);
        const ReplicaPicture& main = leader_ == nullptr ? *newest_ : *leader_;
        const Columns columns{first_, [this](Offset at) { return x_of(at); }, per_cell_ == 1};
        if (leader_ != nullptr && has_transactions(view_, main.name)) {
            const Box all(left, rows, 0, y_ - rows - 4);
            stable_flag_ = draw_last_stable(scene_, view_, main, columns, all);
        }
        draw_epochs(main, rows);
        draw_watermark(rows);
        y_ = draw_record_rows(scene_, view_, main, columns, y_);
        draw_clients();
        y_ = draw_committed_offsets(scene_, view_, newest_->name, y_, [this](Offset offset) {
            return x_of(offset);
        });
        for (const ReplicaPicture* log : replicas_)
            draw_truncation_note(*log);
        return y_ + 12;
    }

    const std::set<CellState>& states() const { return states_; }

private:
    static constexpr double left = replicas_margin + replica_name_width;

    // The offset may be in the middle of a cell.
    double x_of(Offset offset) const {
        const Offset shown = std::clamp(offset, first_, std::max(first_, end_));
        return left + cell_width_ * double(shown - first_) / double(per_cell_);
    }

    bool is_in_sync(NodeId node) const { return std::ranges::count(isr_, node) > 0; }

    // An ISR that has been reported can be empty.
    bool is_isr_known() const {
        return !isr_.empty() || std::ranges::any_of(replicas_, [](const ReplicaPicture* log) {
            return log->isr_epoch != no_leader_epoch;
        });
    }

    std::string name_of(NodeId id) const { return view_.now.node_name(id); }

    void choose_columns();
    Offset committed_in(const ReplicaPicture& log) const;
    std::string header_text() const;
    std::string role_text(const ReplicaPicture& log) const;
    CellState state_of(const ReplicaPicture& log, Offset last) const;

    void draw_header();
    void draw_row(const ReplicaPicture& log);
    void draw_name(const ReplicaPicture& log);
    Offset end_of_state(const ReplicaPicture& log, Offset from, Offset end) const;
    void draw_cells(const ReplicaPicture& log);
    void draw_truncated(const ReplicaPicture& log);
    void draw_truncation_note(const ReplicaPicture& log);
    void draw_end(const ReplicaPicture& log);
    void draw_epochs(const ReplicaPicture& log, double top);
    void draw_watermark(double top);
    void draw_clients();

    Scene& scene_;
    const View& view_;
    const Replicas& replicas_;
    const ReplicaPicture* leader_;  // null without one
    const ReplicaPicture* newest_;  // with the latest leader epoch
    std::vector<NodeId> isr_;       // empty until a leader reports it
    double y_;
    Offset committed_{0};
    Offset consumed_{0};
    std::vector<const trace::ClientPicture*> clients_;
    Offset first_{0};  // the offset of the first column
    Offset end_{0};    // the highest end of a log, with truncated records
    std::int64_t per_cell_ = 1;
    double cell_width_ = sizes::cell_width;
    std::set<CellState> states_;
    Box stable_flag_;
};

// The high watermark and the ends of all running replicas are visible, and where the disk of the
// leader begins.
void ReplicatedLog::choose_columns() {
    for (const ReplicaPicture* log : replicas_) {
        end_ = std::max(end_, log->log_end);
        if (!log->lost.empty() && log->lost.back().last + 8 > log->log_end)
            end_ = std::max(end_, log->lost.back().last + 1);
    }
    Offset interesting = std::min(committed_, end_);
    for (const ReplicaPicture* log : replicas_) {
        if (log->state == LogState::open) interesting = std::min(interesting, log->log_end);
    }
    if (newest_->local_start > newest_->log_start)
        interesting = std::min(interesting, newest_->local_start);
    const double widest = Letters::small(Color::ink).width(std::to_string(end_.value()));
    cell_width_ = std::max({cell_width_, widest + 6, width_of_values(view_, newest_->name)});
    const double width = view_.size.width - left - replica_end_width - replicas_margin;
    const auto room = std::max<std::int64_t>(6, std::int64_t(width / cell_width_));
    for (int i = 0; (end_ - interesting) / per_cell_ + replica_context_cells > room; ++i)
        per_cell_ = i % 3 == 1 ? per_cell_ / 2 * 5 : per_cell_ * 2;  // 1, 2, 5, 10, 20, …
    const std::int64_t columns = (end_.value() + per_cell_ - 1) / per_cell_;
    first_ = Offset(std::max<std::int64_t>(0, columns - room) * per_cell_);
}

// A replica that has missed an election may have other records than the leader at the same offsets,
// so only its own high watermark applies to them.
Offset ReplicatedLog::committed_in(const ReplicaPicture& log) const {
    const bool may_differ = log.leader_epoch < newest_->leader_epoch && !is_in_sync(log.node);
    return may_differ && log.is_high_watermark_known ? log.high_watermark : committed_;
}

CellState ReplicatedLog::state_of(const ReplicaPicture& log, Offset last) const {
    if (log.is_unsure && last >= log.synced) return CellState::unsure;
    if (last >= committed_in(log)) return CellState::above;
    return last < consumed_ ? CellState::consumed : CellState::committed;
}

std::string ReplicatedLog::header_text() const {
    std::string text;
    if (leader_ != nullptr) text = view_.tr("leader %1", name_of(leader_->node));
    if (newest_->leader_epoch >= LeaderEpoch(0))
        text += view_.tr(" · epoch %1", newest_->leader_epoch.value());
    if (!isr_.empty()) text += view_.tr(" · in sync: %1", names_of(view_.now, isr_));
    if (per_cell_ > 1)
        text += view_.tr(plural(" · a cell has %1 record", " · a cell has %1 records", per_cell_));
    return text;
}

void ReplicatedLog::draw_header() {
    const std::string name = newest_->name.text();
    const std::string id = log_id(newest_->name);
    const Box box(replicas_margin, y_, Letters::strong(Color::ink).width(name), 20);
    if (view_.selected == id)
        scene_.rectangle(box.adjusted(-6, 0, 6, 0), Look::solid(Color::halo, 4));
    scene_.text(box, name, Letters::strong(Color::ink), id);
    Point at(box.right() + 12, y_ + 10);
    if (leader_ == nullptr)
        at = scene_.text_at(at, view_.tr("no leader"), Letters::strong(Color::trouble));
    const Box rest{at.x, y_ + 3, view_.size.width - at.x - 6, 0};
    y_ = scene_.paragraph(rest, header_text(), Letters::small(Color::secondary));
    y_ = std::max(y_, box.bottom() - 2) + 26;  // with the flag of the high watermark
}

std::string ReplicatedLog::role_text(const ReplicaPicture& log) const {
    const auto node = view_.now.nodes->find(log.node);
    if (node != view_.now.nodes->end()) {
        const trace::NodeState state = node->second->state;
        if (state > trace::NodeState::up) return state_text(state, view_.tr);
        if (log.state == LogState::recovering) return view_.tr("↻ recovering");
        if (log.is_offline) return "✕ " + log.directory;
        if (log.leader == log.node && log.leader_epoch < newest_->leader_epoch)
            return view_.tr("old leader");
        if (node->second->is_fenced)
            return has_zookeeper(view_.all) ? view_.tr("no session") : view_.tr("⊘ fenced");
    }
    if (&log == leader_) return view_.tr("leader");
    if (!is_isr_known()) return view_.tr("follower");
    return is_in_sync(log.node) ? view_.tr("in sync") : view_.tr("not in sync");
}

void ReplicatedLog::draw_name(const ReplicaPicture& log) {
    const bool is_leader = &log == leader_;
    const bool is_bad = log.state != LogState::open || log.is_offline;
    const Color color = is_bad ? Color::trouble : Color::ink;
    const std::string name = (is_leader ? "★ " : std::string()) + name_of(log.node);
    const Box box(replicas_margin, y_ - 4, replica_name_width - 4, 16);
    const std::string id = node_id(log.node);
    const Letters letters =
        Letters{.color = color, .weight = bold_if(is_leader || is_bad)}.fitted(name, box.width);
    const Box both{box.x - 2, box.y, box.width, 30};
    scene_.rectangle(both, view_.selected == id ? Look::solid(Color::halo, 4) : Look(), id);
    scene_.text(box, name, letters);
    const bool is_out = !is_bad && is_isr_known() && !is_in_sync(log.node);
    const Color role = is_bad || is_out ? Color::trouble : Color::secondary;
    scene_.text(box.translated(0, 15), role_text(log), Letters::small(role));
}

void ReplicatedLog::draw_row(const ReplicaPicture& log) {
    draw_name(log);
    draw_cells(log);
    draw_truncated(log);
    const double bottom = y_ + replica_cell_height;
    if (log.log_end >= first_) add_bracket(scene_, x_of(log.log_end), y_, bottom);
    const double synced = x_of(std::min(log.synced, log.log_end));
    const double begin = x_of(std::max(log.log_start, log.local_start));
    if (synced > begin && view_.has_disks)
        scene_.line({begin, bottom + 5}, {synced, bottom + 5}, Look::stroke(Color::ink, 3));
    if (&log != leader_ && log.is_high_watermark_known && log.high_watermark >= first_) {
        const Point at(x_of(log.high_watermark), bottom + 2);
        scene_.polygon(Polygon({at, at + Point(-4, 7), at + Point(4, 7)}),
                       Look::framed(Color::ink, 1, Color::paper));
    }
    draw_end(log);
    y_ += replica_line_height;
}

// Returns the first offset between `from` and `end` at which the state of the records changes.
Offset ReplicatedLog::end_of_state(const ReplicaPicture& log, Offset from, Offset end) const {
    Offset upto = end_of_refined_state(log, from, end);
    for (const Offset limit : {consumed_, committed_in(log), log.is_unsure ? log.synced : end}) {
        if (from < limit) upto = std::min(upto, limit);
    }
    return upto;
}

void ReplicatedLog::draw_cells(const ReplicaPicture& log) {
    for (Offset cell = first_; cell < log.log_end; cell = cell + per_cell_) {
        const Offset end = std::min(cell + per_cell_, log.log_end);
        for (Offset from = std::max(cell, log.log_start); from < end;) {
            const Offset upto = end_of_state(log, from, end);
            const CellState state = refined_state(log, from, upto - 1, state_of(log, upto - 1));
            states_.insert(state);
            const double x = x_of(from);
            const Box box(x, y_, x_of(upto) - x, replica_cell_height);
            const bool is_wide = box.width > cell_width_ * 0.8;
            const std::string text = is_wide ? std::to_string(cell.value()) : std::string();
            const std::string id = batch_id(log, from);
            if (!id.empty() && id == view_.selected)
                scene_.rectangle(box.adjusted(-2, -5, 2, 5), Look::solid(Color::halo));
            add_cell(scene_, box, state, text, id);
            from = upto;
        }
    }
}

void ReplicatedLog::draw_truncated(const ReplicaPicture& log) {
    if (log.lost.empty()) return;
    const Offset end = log.lost.back().last + 1;
    for (Offset at = std::max({first_lost(log), log.log_end, first_}); at < end;) {
        const Offset upto = std::min(end, at + (per_cell_ - at.value() % per_cell_));
        const double x = x_of(at);
        states_.insert(CellState::lost);
        const std::string text =
            upto - at == per_cell_ ? std::to_string(at.value()) : std::string();
        add_cell(scene_, {x, y_, x_of(upto) - x, replica_cell_height}, CellState::lost, text, {});
        at = upto;
    }
}

// A follower reuses the truncated offsets within milliseconds, so this line stays.
void ReplicatedLog::draw_truncation_note(const ReplicaPicture& log) {
    if (log.lost.empty() || !log.cut_at) return;
    const std::string text = view_.tr("✕ %1 truncated its log: its records %2–%3 were removed",
                                      name_of(log.node),
                                      first_lost(log).value(),
                                      log.lost.back().last.value());
    const Box box{replicas_margin, y_ + 3, view_.size.width - 2 * replicas_margin, 0};
    y_ = scene_.paragraph(box, text, Letters::strong(Color::trouble)) + 2;
}

void ReplicatedLog::draw_end(const ReplicaPicture& log) {
    const Offset longest = leader_ == nullptr ? log.log_end : leader_->log_end;
    const bool is_behind = log.log_end < longest;
    const Point at(x_of(end_) + 12, y_ + replica_cell_height / 2 - (is_behind ? 6 : 0));
    scene_.text_at(at, view_.tr("end %1", log.log_end), Letters::small(Color::ink, true));
    if (!is_behind) return;
    const Letters letters =
        Letters::small(log.log_end < first_ ? Color::trouble : Color::secondary);
    scene_.text_at(at + Point(0, 13), view_.tr("%1 behind", longest - log.log_end), letters);
}

// A dotted line where the records of a new leader begin.
void ReplicatedLog::draw_epochs(const ReplicaPicture& log, double top) {
    const BatchPicture* before = nullptr;
    Box last_label;
    for (const BatchPicture& batch : log.recent) {
        const bool is_new = before != nullptr && before->leader_epoch != batch.leader_epoch;
        before = &batch;
        if (!is_new || batch.base <= first_) continue;
        const double x = x_of(batch.base);
        scene_.line({x, top - 6}, {x, y_ - 4}, Look::stroke(Color::quorum, 2, Dash::dotted));
        const std::string text = view_.tr("epoch %1", batch.leader_epoch.value());
        const Letters letters = Letters::small(Color::quorum, true);
        const double width = letters.width(text);
        const double flag = x_of(committed_);  // the high watermark's flag, about 70 wide
        const bool is_covered = flag < x + width + 6 && x < flag + 70;
        const Box box(is_covered ? x - width - 4 : x + 3, top - 18, width, 12);
        if (box.intersects(stable_flag_) || box.intersects(last_label)) continue;
        scene_.text_at({box.x, top - 12}, text, letters);
        last_label = box;
    }
}

void ReplicatedLog::draw_watermark(double top) {
    if (committed_ < first_) return;
    const double x = x_of(committed_);
    const std::string text = view_.tr("HW %1", committed_.value());
    const Letters letters = Letters::small(Color::paper, true);
    scene_.rectangle({x - 1, top - 20, letters.width(text) + 9, 17},
                     Look::solid(Color::ink),
                     "hw:" + newest_->name.text());
    scene_.text_at({x + 4, top - 11.5}, text, letters);
    scene_.line({x, top - 4}, {x, y_ - 4}, Look::stroke(Color::ink, sizes::leader_line));
}

void ReplicatedLog::draw_clients() {
    for (const trace::ClientPicture* client : clients_) {
        if (is_former_owner(view_.now, *client)) continue;
        const bool is_producer = client->produced > 0;
        if (is_producer && client->acked == client->unasked) continue;  // acks=0, or none yet
        const Offset at = is_producer ? client->acked_upto : client->consumed_upto;
        const Color color = is_producer ? Color::produce : Color::consume;
        add_position(scene_, {x_of(at), y_}, color, position_text(view_, *client));
        y_ = draw_table(scene_, view_, *client, y_ + 17);
    }
}

}  // namespace

double draw_replicated_log(Scene& scene,
                           const View& view,
                           const Replicas& replicas,
                           double top,
                           std::set<CellState>& states) {
    ReplicatedLog log(scene, view, replicas, top);
    const double end = log.draw();
    states = log.states();
    return end;
}

}  // namespace glasslog::gui
