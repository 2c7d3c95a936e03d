#include "gui/scene/replicated_log_layout.hpp"

#include "gui/model/roles.hpp"
#include "gui/model/sentences.hpp"
#include "gui/scene/groups_layout.hpp"
#include "gui/scene/theme.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using trace::BatchPicture;
using trace::LogState;
using trace::ReplicaPicture;

constexpr qreal margin = 16;
constexpr qreal name_width = 92;
constexpr qreal end_width = 128;  // right of the cells: "end 1234 · 56 behind"
constexpr qreal row_height = 35;
constexpr qreal cell_height = 22;
constexpr std::int64_t context_cells = 4;  // shown before the high watermark

// Of a log with lost records. `lost` has only the newest batches.
Offset first_lost(const ReplicaPicture& log) {
    return log.cut_at.value_or(log.lost.front().base);
}

class ReplicatedLog {
public:
    ReplicatedLog(Scene& scene, const LaneInput& in, const Replicas& replicas, qreal top)
        : scene_(scene),
          in_(in),
          replicas_(replicas),
          leader_(trace::leader_of(replicas)),
          newest_(*std::ranges::max_element(replicas, {}, &ReplicaPicture::leader_epoch)),
          y_(top) {
        for (const ReplicaPicture* log : replicas) {
            const bool is_newer = isr_of_ == nullptr || isr_of_->isr_epoch < log->isr_epoch;
            if (!log->isr.empty() && is_newer) isr_of_ = log;
            if (log->is_high_watermark_known)
                committed_ = std::max(committed_, log->high_watermark);
        }
        // After an unclean election, the old leader has a higher one.
        if (leader_ != nullptr && leader_->is_high_watermark_known)
            committed_ = leader_->high_watermark;
        for (const auto& [key, client] : *in.now.clients) {
            if (key.name != newest_->name || is_hidden(in.now, key.node)) continue;
            clients_.push_back(&*client);
            consumed_ = std::max(consumed_, client->consumed_upto);
        }
        choose_columns();
    }

    qreal draw() {
        draw_header();
        const qreal rows = y_;
        for (const ReplicaPicture* log : replicas_)
            draw_row(*log);
        draw_epochs(rows);
        draw_watermark(rows);
        draw_clients();
        y_ = draw_committed_offsets(scene_, in_.now, newest_->name, y_, [this](Offset offset) {
            return x_of(offset);
        });
        for (const ReplicaPicture* log : replicas_)
            draw_truncation_note(*log);
        return y_ + 12;
    }

    const std::set<CellState>& states() const { return states_; }

private:
    static constexpr qreal left = margin + name_width;

    // Also in the middle of a cell.
    qreal x_of(Offset offset) const {
        const Offset shown = std::clamp(offset, first_, std::max(first_, end_));
        return left + cell_width_ * qreal(shown - first_) / qreal(per_cell_);
    }

    bool is_in_sync(NodeId node) const {
        return isr_of_ != nullptr && std::ranges::count(isr_of_->isr, node) > 0;
    }

    QString name_of(NodeId id) const { return shown(in_.now.node_name(id)); }

    void choose_columns();
    Offset committed_in(const ReplicaPicture& log) const;
    QString header_text() const;
    QString role_text(const ReplicaPicture& log) const;
    CellState state_of(const ReplicaPicture& log, Offset last) const;

    void draw_header();
    void draw_row(const ReplicaPicture& log);
    void draw_name(const ReplicaPicture& log);
    Offset end_of_state(const ReplicaPicture& log, Offset from, Offset end) const;
    void draw_cells(const ReplicaPicture& log);
    void draw_truncated(const ReplicaPicture& log);
    void draw_truncation_note(const ReplicaPicture& log);
    void draw_end(const ReplicaPicture& log);
    void draw_epochs(qreal top);
    void draw_watermark(qreal top);
    void draw_clients();

    Scene& scene_;
    const LaneInput& in_;
    const Replicas& replicas_;
    const ReplicaPicture* leader_;            // null without one
    const ReplicaPicture* newest_;            // with the latest leader epoch
    const ReplicaPicture* isr_of_ = nullptr;  // the last leader that reported the ISR
    qreal y_;
    Offset committed_{0};
    Offset consumed_{0};
    std::vector<const trace::ClientPicture*> clients_;
    Offset first_{0};  // of the first column
    Offset end_{0};    // of all logs, including truncated records
    std::int64_t per_cell_ = 1;
    qreal cell_width_ = theme::cell_width;
    std::set<CellState> states_;
};

// The high watermark and the ends of all running replicas are visible.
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
    const qreal widest = Letters::small(theme::ink).width(QString::number(end_.value()));
    cell_width_ = std::max(cell_width_, widest + 6);
    const qreal width = in_.size.width() - left - end_width - margin;
    const auto room = std::max<std::int64_t>(6, std::int64_t(width / cell_width_));
    for (int i = 0; (end_ - interesting) / per_cell_ + context_cells > room; ++i)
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

QString ReplicatedLog::header_text() const {
    QString text;
    if (leader_ != nullptr) text = tr("leader %1").arg(name_of(leader_->node));
    if (newest_->leader_epoch >= LeaderEpoch(0))
        text += tr(" · epoch %1").arg(newest_->leader_epoch.value());
    QStringList isr;
    for (const NodeId id : isr_of_ == nullptr ? std::vector<NodeId>() : isr_of_->isr)
        isr += name_of(id);
    if (!isr.isEmpty()) text += tr(" · in sync: %1").arg(isr.join(QStringLiteral(", ")));
    if (per_cell_ > 1) text += tr(" · a cell has %1 records").arg(per_cell_);
    return text;
}

void ReplicatedLog::draw_header() {
    const QString name = shown(newest_->name.text());
    const QString id = QStringLiteral("log:") + name;
    const QRectF box(margin, y_, Letters::strong(theme::ink).width(name), 20);
    if (in_.selected == id)
        scene_.rectangle(box.adjusted(-6, 0, 6, 0), Look::solid(theme::halo, 4));
    scene_.text(box, name, Letters::strong(theme::ink), id);
    QPointF at(box.right() + 12, y_ + 10);
    if (leader_ == nullptr)
        at = scene_.text_at(at, tr("no leader"), Letters::strong(theme::trouble));
    scene_.text_at(at, header_text(), Letters::small(theme::secondary));
    y_ += 42;  // with the flag of the high watermark
}

QString ReplicatedLog::role_text(const ReplicaPicture& log) const {
    const auto node = in_.now.nodes->find(log.node);
    if (node != in_.now.nodes->end()) {
        const char* const texts[] = {"", "", "❚❚ paused", "✕ crashed", "✕ power lost", "■ stopped"};
        const int state = int(node->second->state);
        if (*texts[state] != '\0') return tr(texts[state]);
        if (log.state == LogState::recovering) return tr("↻ recovering");
        if (log.leader == log.node && log.leader_epoch < newest_->leader_epoch)
            return tr("old leader");
        if (node->second->is_fenced) return tr("⊘ fenced");
    }
    if (&log == leader_) return tr("leader");
    if (isr_of_ == nullptr) return tr("follower");
    return is_in_sync(log.node) ? tr("in sync") : tr("not in sync");
}

void ReplicatedLog::draw_name(const ReplicaPicture& log) {
    const bool is_leader = &log == leader_;
    const bool is_bad = log.state != LogState::open;
    const QColor color = is_bad ? theme::trouble : theme::ink;
    const QString name = (is_leader ? QStringLiteral("★ ") : QString()) + name_of(log.node);
    const QRectF box(margin, y_ - 4, name_width - 8, 16);
    const QString id = QStringLiteral("node:%1").arg(log.node.value());
    scene_.text(box, name, {.color = color, .is_bold = is_leader || is_bad}, id);
    const bool is_out = !is_bad && isr_of_ != nullptr && !is_in_sync(log.node);
    const QColor role = is_bad || is_out ? theme::trouble : theme::secondary;
    scene_.text(box.translated(0, 15), role_text(log), Letters::small(role));
}

void ReplicatedLog::draw_row(const ReplicaPicture& log) {
    draw_name(log);
    draw_cells(log);
    draw_truncated(log);
    const qreal bottom = y_ + cell_height;
    if (log.log_end >= first_) add_bracket(scene_, x_of(log.log_end), y_, bottom);
    const qreal synced = x_of(std::min(log.synced, log.log_end));
    const qreal begin = x_of(log.log_start);
    if (synced > begin)
        scene_.line({begin, bottom + 5}, {synced, bottom + 5}, Look::stroke(theme::ink, 3));
    if (&log != leader_ && log.is_high_watermark_known && log.high_watermark >= first_) {
        const QPointF at(x_of(log.high_watermark), bottom + 2);
        scene_.polygon(QPolygonF({at, at + QPointF(-4, 7), at + QPointF(4, 7)}),
                       Look::framed(theme::ink, 1, theme::paper));
    }
    draw_end(log);
    y_ += row_height;
}

// Where the records from `from` to `end` change their state first.
Offset ReplicatedLog::end_of_state(const ReplicaPicture& log, Offset from, Offset end) const {
    Offset upto = end;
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
            const CellState state = state_of(log, upto - 1);
            states_.insert(state);
            const qreal x = x_of(from);
            const QRectF box(x, y_, x_of(upto) - x, cell_height);
            const bool is_wide = box.width() > cell_width_ * 0.8;
            const QString text = is_wide ? QString::number(cell.value()) : QString();
            add_cell(scene_, box, state, text, {});
            from = upto;
        }
    }
}

void ReplicatedLog::draw_truncated(const ReplicaPicture& log) {
    if (log.lost.empty()) return;
    const Offset end = log.lost.back().last + 1;
    for (Offset at = std::max({first_lost(log), log.log_end, first_}); at < end;) {
        const Offset upto = std::min(end, at + (per_cell_ - at.value() % per_cell_));
        const qreal x = x_of(at);
        states_.insert(CellState::lost);
        const QString text = upto - at == per_cell_ ? QString::number(at.value()) : QString();
        add_cell(scene_, {x, y_, x_of(upto) - x, cell_height}, CellState::lost, text, {});
        at = upto;
    }
}

// A follower reuses the truncated offsets within milliseconds, so this line stays.
void ReplicatedLog::draw_truncation_note(const ReplicaPicture& log) {
    if (log.lost.empty() || !log.cut_at) return;
    const QString text = tr("✕ %1 truncated its log: its records %2–%3 were removed")
                             .arg(name_of(log.node))
                             .arg(first_lost(log).value())
                             .arg(log.lost.back().last.value());
    scene_.text_at({margin, y_ + 12}, text, Letters::strong(theme::trouble));
    y_ += 22;
}

void ReplicatedLog::draw_end(const ReplicaPicture& log) {
    const Offset longest = leader_ == nullptr ? log.log_end : leader_->log_end;
    const QPointF at(x_of(end_) + 12, y_ + cell_height / 2);
    const QPointF next =
        scene_.text_at(at, tr("end %1").arg(log.log_end.value()), Letters::small(theme::ink, true));
    const bool is_far = log.log_end < first_;
    if (log.log_end < longest) {
        const Letters letters = Letters::small(is_far ? theme::trouble : theme::secondary);
        scene_.text_at(next, tr(" · %1 behind").arg(longest - log.log_end), letters);
    }
}

// A dotted line where the records of a new leader begin.
void ReplicatedLog::draw_epochs(qreal top) {
    const ReplicaPicture& log = leader_ == nullptr ? *newest_ : *leader_;
    const BatchPicture* before = nullptr;
    for (const BatchPicture& batch : log.recent) {
        const bool is_new = before != nullptr && before->leader_epoch != batch.leader_epoch;
        before = &batch;
        if (!is_new || batch.base <= first_) continue;
        const qreal x = x_of(batch.base);
        scene_.line({x, top - 6}, {x, y_ - 4}, Look::stroke(theme::quorum, 2, Qt::DotLine));
        const QString text = tr("epoch %1").arg(batch.leader_epoch.value());
        const Letters letters = Letters::small(theme::quorum, true);
        const qreal width = letters.width(text);
        const qreal flag = x_of(committed_);  // of the high watermark, about 70 wide
        const bool is_covered = flag < x + width + 6 && x < flag + 70;
        scene_.text_at({is_covered ? x - width - 4 : x + 3, top - 12}, text, letters);
    }
}

void ReplicatedLog::draw_watermark(qreal top) {
    if (committed_ < first_) return;
    const qreal x = x_of(committed_);
    const QString text = tr("HW %1").arg(committed_.value());
    const Letters letters = Letters::small(theme::paper, true);
    scene_.rectangle({x - 1, top - 20, letters.width(text) + 9, 17}, Look::solid(theme::ink));
    scene_.text_at({x + 4, top - 11.5}, text, letters);
    scene_.line({x, top - 4}, {x, y_ - 4}, Look::stroke(theme::ink, theme::leader_line));
}

void ReplicatedLog::draw_clients() {
    qreal free_from = 0;
    for (const trace::ClientPicture* client : clients_) {
        if (is_former_owner(in_.now, *client)) continue;
        const bool is_producer = client->produced > 0;
        if (is_producer && client->acked == client->unasked) continue;  // acks=0, or none yet
        const Offset at = is_producer ? client->acked_upto : client->consumed_upto;
        QString text = is_producer ? tr("%1: acknowledged below %2") : tr("%1: consumed below %2");
        text = text.arg(name_of(client->node)).arg(at.value());
        const Letters letters = Letters::small(theme::ink);
        const qreal width = letters.width(text);
        const qreal x = x_of(at);
        const bool fits = x + 12 + width < in_.size.width() - margin;
        const qreal begin = fits ? x + 9 : x - 9 - width;
        if (std::min(begin, x - 6) < free_from) y_ += 17;
        scene_.polygon(
            QPolygonF({QPointF(x, y_), QPointF(x - 6, y_ + 10), QPointF(x + 6, y_ + 10)}),
            Look::framed(theme::ink, 1, is_producer ? theme::produce : theme::consume));
        scene_.text_at({begin, y_ + 6}, text, letters);
        free_from = std::max(begin + width, x + 6) + 8;
    }
    if (free_from > 0) y_ += 17;
}

}  // namespace

qreal draw_replicated_log(Scene& scene,
                          const LaneInput& input,
                          const Replicas& replicas,
                          qreal top,
                          std::set<CellState>& states) {
    ReplicatedLog log(scene, input, replicas, top);
    const qreal end = log.draw();
    states = log.states();
    return end;
}

}  // namespace glasslog::gui
