#include "gui/scene/logs/partition_logs_layout.hpp"

#include "core/base/internal_topics.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/roles.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/scene/groups_layout.hpp"
#include "gui/scene/logs/cells.hpp"
#include "gui/scene/logs/record_rows.hpp"
#include "gui/scene/logs/replicated_log_layout.hpp"
#include "gui/scene/quorum_layout.hpp"

#include <algorithm>
#include <ranges>
#include <set>

namespace glasslog::gui {
namespace {

using trace::BatchFate;
using trace::BatchPicture;
using trace::ClientPicture;
using trace::LogState;
using trace::ReplicaPicture;

constexpr double lanes_margin = 16;
constexpr double lane_label_width = 84;
constexpr double lane_end_width = 64;  // right of the cells: "end 1234"
constexpr double legend_height_min = 54;
constexpr std::int64_t lane_context_cells =
    4;  // shown before the high watermark and the synced offset

// The records of one cell; last is inclusive. batch: null when the trace does not have its append.
struct Cell {
    Offset first;
    Offset last;
    const BatchPicture* batch = nullptr;
};

// Draws one replica, from `top` downwards.
class Lane {
public:
    Lane(Scene& scene, const View& view, const ReplicaPicture& log, double top)
        : scene_(scene), view_(view), log_(log), y_(top) {
        for (const auto& [key, client] : *view.now.clients) {
            if (key.name == log.name && !is_hidden(view.now, key.node))
                clients_.push_back(&*client);
        }
        consumed_upto_ = consumed_end(view, log.name, clients_);
        choose_cells();
    }

    // Returns the y below the lane.
    double draw() {
        draw_header();
        draw_flag();
        draw_row();
        if (has_transactions(view_, log_.name) && log_.is_high_watermark_known) {
            const Box row(left(), y_ - sizes::cell_height, 0, sizes::cell_height + 4);
            draw_last_stable(scene_, view_, log_, columns(), row);
        }
        y_ = draw_record_rows(scene_, view_, log_, columns(), y_ + 4) - 4;
        if (!view_.has_disks) {
            y_ += 8;
        } else {
            draw_synced();
        }
        draw_lost();
        for (const ClientPicture* client : clients_)
            draw_client(*client);
        y_ = draw_committed_offsets(scene_, view_, log_.name, y_, [this](Offset offset) {
            return mark_x(offset);
        });
        return y_ + 16;
    }

    // The states of its cells, for the legend.
    const std::set<CellState>& states() const { return states_; }

private:
    double left() const { return lanes_margin + lane_label_width; }

    std::int64_t room() const {
        const double width = view_.size.width - left() - lane_end_width - lanes_margin;
        return std::max<std::int64_t>(4, static_cast<std::int64_t>(width / cell_width_));
    }

    // The left edge of the cell of `offset`, in the row or in the lost records after its end.
    double x_of(Offset offset) const {
        const auto is_below = [offset](const Cell& cell) { return cell.last < offset; };
        const auto below = std::count_if(cells_.begin(), cells_.end(), is_below);
        const auto lost = std::count_if(lost_.begin(), lost_.end(), [&](const Cell& cell) {
            return is_below(cell) && cell.first >= log_.log_end;
        });
        return left() + cell_width_ * static_cast<double>(below + (is_aligned() ? lost : 0));
    }

    Columns columns() const {
        return {.first = cells_.empty() ? log_.log_end : cells_.front().first,
                .x_of = [this](Offset offset) { return x_of(offset); },
                .is_by_record = !is_by_batch_};
    }

    bool has_tail() const { return log_.synced < log_.log_end; }

    bool is_shown(Offset offset) const { return cells_.empty() || offset >= cells_.front().first; }

    // The mark of an offset that is too old to have a cell is left of the row.
    double mark_x(Offset offset) const { return is_shown(offset) ? x_of(offset) : left() - 10; }

    // Whether lost records are drawn below the same offsets of the row.
    bool is_aligned() const {
        const Offset first = lost_.empty() ? log_.log_end : lost_.front().first;
        return is_by_batch_ ? first >= log_.log_end : is_shown(first);
    }

    void choose_cells();
    CellState state_of(const Cell& cell) const;
    std::string header_text() const;
    std::string state_text() const;

    void draw_header();
    void draw_flag();
    void draw_row();
    void draw_cell(const Cell& cell, double x, CellState state);
    void draw_synced();
    void draw_lost();
    void draw_client(const ClientPicture& client);

    Scene& scene_;
    const View& view_;
    const ReplicaPicture& log_;
    double y_;
    double cell_width_ = sizes::cell_width;
    Offset consumed_upto_;
    std::vector<const ClientPicture*> clients_;
    std::vector<Cell> cells_;  // the row's cells
    std::vector<Cell> lost_;   // the cells of the row below
    bool is_by_batch_ = false;
    std::set<CellState> states_;
};

// Chooses the newest records, or batches when the high watermark or the synced offset is too far
// back for one cell a record.
void Lane::choose_cells() {
    Offset end = log_.log_end;
    if (!log_.lost.empty()) end = std::max(end, log_.lost.back().last + 1);
    const double widest = Letters::small(Color::ink).width(std::to_string(end.value()));
    cell_width_ = std::max({cell_width_, widest + 6, width_of_values(view_, log_.name)});
    Offset interesting = view_.has_disks ? std::min(log_.synced, log_.log_end) : log_.log_end;
    if (log_.is_high_watermark_known) interesting = std::min(interesting, log_.high_watermark);
    is_by_batch_ = end - interesting + lane_context_cells > room();
    const Offset begin = std::max(log_.log_start, end - room());
    const auto add = [&](const BatchPicture& batch, Offset from, std::vector<Cell>& cells) {
        if (is_by_batch_) return cells.push_back({batch.base, batch.last, &batch});
        for (Offset at = std::max(batch.base, from); at <= batch.last && ssize(cells) < room();
             ++at)
            cells.push_back({at, at, &batch});
    };
    const Offset seen = log_.recent.empty() ? log_.log_end : log_.recent.front().base;
    for (Offset at = begin; !is_by_batch_ && at < seen; ++at)
        cells_.push_back({at, at, nullptr});
    for (const BatchPicture& batch : log_.recent)
        add(batch, begin, cells_);
    for (const BatchPicture& batch : log_.lost)
        add(batch, batch.base, lost_);
    const auto is_beyond = [&](const Cell& cell) { return cell.first >= log_.log_end; };
    const auto all = ssize(cells_) + std::count_if(lost_.begin(), lost_.end(), is_beyond);
    const auto spare = std::max(ssize(cells_) - lane_context_cells, std::int64_t(0));
    cells_.erase(cells_.begin(),
                 cells_.begin() + std::ptrdiff_t(std::clamp(all - room(), std::int64_t(0), spare)));
}

CellState Lane::state_of(const Cell& cell) const {
    if (log_.is_unsure && cell.last >= log_.synced) return CellState::unsure;
    if (cell.last < consumed_upto_) return CellState::consumed;
    if (!log_.is_high_watermark_known) return CellState::unknown;
    return cell.last < log_.high_watermark ? CellState::committed : CellState::above;
}

std::string Lane::header_text() const {
    const std::string unit = view_.tr("each cell is a batch");
    if (log_.state != LogState::open) return is_by_batch_ ? unit : std::string();
    std::vector<std::string> parts;
    if (!view_.is_lesson && log_.leader != no_node)
        parts.push_back(view_.tr("epoch %1", log_.leader_epoch));
    if (log_.log_start > Offset(0)) parts.push_back(view_.tr("log start %1", log_.log_start));
    if (is_by_batch_) parts.push_back(unit);
    return join(parts, " · ");
}

std::string Lane::state_text() const {
    if (log_.state == LogState::open) return {};
    const std::string words = state_words(log_, view_.tr);
    if (log_.state == LogState::recovering) return view_.tr("↻ %1: every batch is checked", words);
    if (log_.state == LogState::closed)
        return view_.tr("■ %1: the process ended, its writes are kept", words);
    const std::string text = view_.tr("✕ power lost · %1", words);
    return has_tail() ? text + view_.tr(": unsynced records may be lost") : text;
}

void Lane::draw_header() {
    const std::string name = log_.name.text();
    const std::string id = log_id(log_.name);
    const Box box(lanes_margin, y_, Letters::strong(Color::ink).width(name), 20);
    if (view_.selected == id)
        scene_.rectangle(box.adjusted(-6, 0, 6, 0), Look::solid(Color::halo, 4));
    scene_.text(box, name, Letters::strong(Color::ink), id);
    Point at(box.right() + 12, y_ + 10);
    const std::string state = state_text();
    if (!state.empty()) {
        const Color color = log_.state == LogState::uncertain ? Color::trouble : Color::ink;
        Look look = Look::stroke(color, 1.4, Dash::dashed);
        look.corner = 4;
        const Letters strong = Letters::strong(color).fitted(state, view_.size.width - at.x - 24);
        scene_.rectangle({at.x, y_ - 1, strong.width(state) + 16, 22}, look);
        at = scene_.text_at(at + Point(8, 0), state, strong) + Point(20, 0);
    }
    const Letters letters = Letters::small(Color::secondary);
    const std::string text = header_text();
    if (at.x + letters.width(text) > view_.size.width - lanes_margin) {
        y_ += 20;
        at = {lanes_margin, y_ + 10};
    }
    scene_.text_at(at, text, letters);
    y_ += 24;
}

void Lane::draw_flag() {
    const std::string text = view_.tr("HW %1", watermark_text(log_));
    const Letters letters = Letters::small(Color::paper, true);
    if (!log_.is_high_watermark_known) {  // it has no position
        scene_.text_at({lanes_margin, y_ + 11.5}, text, Letters::small(Color::secondary, true));
    } else if (is_shown(log_.high_watermark)) {
        const double x = x_of(log_.high_watermark);
        scene_.rectangle({x - 1, y_ + 3, letters.width(text) + 9, 17},
                         Look::solid(Color::ink),
                         "hw:" + log_.name.text());
        scene_.text_at({x + 4, y_ + 11.5}, text, letters);
        const Look pole = Look::stroke(Color::ink, sizes::leader_line);
        scene_.line({x, y_ + 18}, {x, y_ + sizes::cell_height + 28}, pole);
    }
    y_ += 24;
}

void Lane::draw_cell(const Cell& cell, double x, CellState state) {
    states_.insert(state);
    std::string id;
    if (cell.batch != nullptr) id = event_id("batch", cell.batch->event);
    const Box box(x, y_, cell_width_, sizes::cell_height);
    const bool is_selected = !id.empty() && view_.selected == id;
    if (is_selected) scene_.rectangle(box.adjusted(-2, -5, 2, 5), Look::solid(Color::halo));
    const bool is_control = cell.batch != nullptr && cell.batch->is_control;
    const std::string text = is_control ? "◆" : std::to_string(cell.first.value());
    add_cell(scene_, box, state, text, id);
}

void Lane::draw_row() {
    const bool is_leader = log_.leader == log_.node;
    const std::string name = (is_leader ? "★ " : "") + view_.now.node_name(log_.node);
    const std::string end = view_.tr("end %1", log_.log_end.value());
    const double middle = y_ + sizes::cell_height / 2;
    const Box box(lanes_margin, y_, lane_label_width - 14, sizes::cell_height);
    scene_.text(box, name, Letters::strong(Color::ink).fitted(name, box.width));
    if (!cells_.empty() && cells_.front().first > log_.log_start)
        scene_.text_at({left() - 14, middle}, "…", Letters::strong(Color::secondary));
    double x = left();
    for (const Cell& cell : cells_) {
        draw_cell(cell, x, refined_state(log_, cell.first, cell.last, state_of(cell)));
        x += cell_width_;
    }
    add_bracket(scene_, x, y_, y_ + sizes::cell_height);
    scene_.text_at({x + 10, middle}, end, Letters::small(Color::ink, true));
    y_ += sizes::cell_height;
}

void Lane::draw_synced() {
    const double y = y_ + 10;
    const double end = x_of(log_.log_end);
    const double synced = x_of(std::min(log_.synced, log_.log_end));
    const Color tail = log_.is_unsure ? Color::trouble : Color::secondary;
    scene_.text_at({lanes_margin, y}, view_.tr("disk"), Letters::small(Color::secondary));
    scene_.line({std::min(x_of(log_.local_start), synced), y},
                {synced, y},
                Look::stroke(Color::ink, 4));
    scene_.line({synced, y - 5}, {synced, y + 5}, Look::stroke(Color::ink, 2));
    if (has_tail()) scene_.line({synced + 3, y}, {end, y}, Look::stroke(tail, 2, Dash::dashed));
    const std::string text =
        has_tail() ? view_.tr("synced to %1", log_.synced.value()) : view_.tr("all synced");
    const double begin = std::max(left(), synced - Letters::small(Color::ink).width(text) - 6);
    const Point next = scene_.text_at({begin, y + 12}, text, Letters::small(Color::ink));
    const std::string cache =
        log_.is_unsure ? view_.tr("was in the page cache only") : view_.tr("page cache only");
    const double last = view_.size.width - 4 - Letters::small(tail).width(cache);
    const double x = std::max(next.x + 8, std::min(synced + 8, last));
    if (has_tail() && x <= last) scene_.text_at({x, y + 12}, cache, Letters::small(tail));
    y_ += 34;
}

void Lane::draw_lost() {
    if (log_.lost.empty()) return;
    const Offset first = log_.lost.front().base;
    const Offset last = log_.lost.back().last;
    const std::int64_t records = last - first + 1;
    std::string label = view_.tr("lost");
    // The lost records do not fit the columns of the row above.
    if (!is_aligned()) {
        y_ += 6;
        label += fmt::format(" {}–{}", first.value(), last.value());
    }
    const Letters letters = Letters::small(Color::trouble, true);
    const double middle = y_ + sizes::cell_height / 2;
    const double next =
        scene_.text_at({lanes_margin, middle}, label, Letters::strong(Color::trouble)).x;
    double x = is_aligned() ? x_of(first) : next + 10;
    std::int64_t hidden = is_by_batch_ ? ssize(log_.lost) : records;
    for (const Cell& cell : lost_) {
        const double more = hidden > 1 ? 46 : 0;  // "… +12"
        if (x + cell_width_ + more > view_.size.width - lanes_margin) break;
        const bool is_torn = cell.batch->fate == BatchFate::torn;
        draw_cell(cell, x, is_torn ? CellState::torn : CellState::lost);
        x += cell_width_;
        --hidden;
    }
    if (hidden > 0) scene_.text_at({x + 6, middle}, view_.tr("… +%1", hidden), letters);
    std::string text = view_.tr(plural("%1 record lost", "%1 records lost", records));
    if (log_.acked_lost > 0)
        text += view_.tr(
            plural(", %1 of them acknowledged", ", %1 of them acknowledged", log_.acked_lost));
    if (log_.cut_bytes > 0)
        text += view_.tr(plural(" · an incomplete batch of %1 byte was removed",
                                " · an incomplete batch of %1 bytes was removed",
                                log_.cut_bytes));
    const Box below{left(),
                    y_ + sizes::cell_height + 3,
                    view_.size.width - left() - lanes_margin,
                    0};
    y_ = scene_.paragraph(below, text, letters) + 8;
}

void Lane::draw_client(const ClientPicture& client) {
    if (is_former_owner(view_.now, client)) return;
    const bool is_producer = client.produced > 0;
    const Offset at = is_producer ? client.acked_upto : client.consumed_upto;
    if (is_producer && client.acked == client.unasked) return;  // acks=0, or nothing acknowledged
    const Color color = is_producer ? Color::produce : Color::consume;
    add_position(scene_, {mark_x(at), y_}, color, position_text(view_, client));
    y_ = draw_table(scene_, view_, client, y_ + 19);
}

// Returns the y below the lanes of its replicas.
double draw_partition(Scene& scene,
                      const View& view,
                      const Replicas& replicas,
                      double top,
                      std::set<CellState>& states) {
    if (replicas.size() > 1) return draw_replicated_log(scene, view, replicas, top, states);
    Lane lane(scene, view, *replicas.front(), top);
    const double end = lane.draw();
    states = lane.states();
    return end;
}

bool has_tombstone(const View& view) {
    return view.has_values && std::ranges::any_of(*view.now.records, [](const auto& partition) {
               return std::ranges::any_of(*partition.second,
                                          [](const auto& one) { return one.second.is_tombstone; });
           });
}

// Transactions and tiers have more states of cells, which need another line or two.
double legend_height_of(const View& view) {
    if (view.all.transactions->empty() && view.all.copies->empty()) return legend_height_min;
    return legend_height_min + (view.size.width < 640 ? 34 : 0);
}

void draw_legend(Scene& scene, const View& view, std::set<CellState> states, bool has_more) {
    Legend legend(scene, lanes_margin, scene.size().height - legend_height_of(view) + 12);
    const bool has_ids = !view.all.transactions->empty();
    const bool has_table = std::ranges::any_of(*view.all.clients, [](const auto& entry) {
        return entry.second->table.has_value();
    });
    // Beside committed offsets, transactions or tables, "committed" records would be misunderstood.
    const bool is_ambiguous =
        !view.now.groups->empty() || has_ids || (has_table && view.has_values);
    if (is_ambiguous && states.erase(CellState::committed) > 0) {
        const Point at =
            legend.add(24, has_ids ? view.tr("not consumed by all") : view.tr("not consumed yet"));
        add_cell(scene, {at.x, at.y - 8, 20, 16}, CellState::committed, {}, {});
    }
    explain_cells(scene, legend, states, view.tr);
    legend.add(0, view.tr("HW = high watermark"));
    if (has_ids) legend.add(0, view.tr("LSO = last stable offset"));
    legend.add(0, view.tr("] = log end"));
    if (has_tombstone(view)) legend.add(0, view.tr("null = tombstone"));
    bool has_follower = false;
    bool has_synced = false;
    for (const auto& [key, log] : *view.now.replicas) {
        if (is_internal_topic(key.name.topic)) continue;
        // After a change of leader, the rows have pointers even if no replica follows anybody.
        has_follower =
            has_follower || (log->leader != no_node && log->leader != key.node) ||
            (log->leader_epoch > LeaderEpoch(0) && replicas_of(view.now, key.name).size() > 1);
        has_synced = has_synced || log->synced > log->log_start;
    }
    if (has_follower) {
        const Point at = legend.add(16, view.tr("HW of a follower"));
        scene.polygon(pointer(at + Point(6, -5)), Look::framed(Color::ink, 1, Color::paper));
    }
    if (has_synced && view.has_disks) legend.add(0, view.tr("thick bar = synced to disk"));
    if (has_more) legend.add(0, view.tr("scroll for more logs"));
}

}  // namespace

std::string position_text(const View& view, const ClientPicture& client) {
    const std::string name = view.now.node_name(client.node);
    const std::int64_t last =
        (client.produced > 0 ? client.acked_upto : client.consumed_upto).value() - 1;
    if (last < 0) return view.tr("%1: nothing yet", name);
    return client.produced > 0 ? view.tr("%1: acknowledged up to %2", name, last)
                               : view.tr("%1: consumed up to %2", name, last);
}

std::vector<Replicas> partitions_in_order(const View& view) {
    const bool has_own_pane = has_quorum(view.all) || has_zookeeper(view.all);
    std::set<trace::PartitionName> seen;
    std::vector<Replicas> out;
    for (const ReplicaPicture* log : logs_in_order(view.now, view.focus)) {
        if (view.is_lesson && is_internal_topic(log->name.topic)) continue;
        if (has_own_pane && log->name.topic == metadata_topic) continue;
        if (seen.insert(log->name).second) out.push_back(replicas_of(view.now, log->name));
    }
    return out;
}

std::string state_words(const ReplicaPicture& log, Translator tr) {
    if (log.state != LogState::uncertain) return tr(trace::name(log.state));
    if (log.synced < log.log_end) return tr("tail uncertain");
    // Next to a tail that is drawn as lost, "all synced" would deny the loss.
    const bool shows_loss = !log.lost.empty() && log.lost.back().last >= log.log_end;
    return shows_loss ? tr(trace::name(LogState::closed)) : tr("all synced");
}

std::string watermark_text(const ReplicaPicture& log) {
    return log.is_high_watermark_known ? std::to_string(log.high_watermark.value()) : "?";
}

double lanes_height(const View& view) {
    Scene scene(view.size);
    std::set<CellState> states;
    const std::vector<Replicas> logs = partitions_in_order(view);
    double y = 4;
    for (const Replicas& replicas : logs | std::views::take(8))
        y = draw_partition(scene, view, replicas, y, states);
    return std::max(y + legend_height_of(view), lanes_height_min);
}

Scene layout_lanes(const View& view) {
    Scene scene(view.size);
    std::set<CellState> states;
    const std::vector<Replicas> logs = partitions_in_order(view);
    const double bottom = view.size.height - legend_height_of(view);
    double y = 4;
    std::size_t at = std::min(view.skipped, logs.size());
    for (; at < logs.size(); ++at) {
        Scene one(view.size);
        std::set<CellState> used;
        const double end = draw_partition(one, view, logs[at], y, used);
        if (end > bottom && at > view.skipped) break;  // only complete lanes are drawn
        y = end;
        scene.add(std::move(one));
        states.merge(used);
    }
    if (logs.empty()) {
        scene.text_at({lanes_margin, 20},
                      view.tr("No partitions yet."),
                      Letters::small(Color::secondary));
    }
    if (y <= bottom) draw_legend(scene, view, states, at < logs.size() || view.skipped > 0);
    const auto is_highlighted = [&](const Replicas& replicas) {
        return std::ranges::count(view.highlights, replicas.front()->name, partition_in) > 0;
    };
    const auto first = std::size_t(std::ranges::find_if(logs, is_highlighted) - logs.begin());
    if (view.skipped == 0 && first >= at && first < logs.size()) {
        View scrolled = view;
        scrolled.skipped = first;
        return layout_lanes(scrolled);
    }
    scene.highlight(view.highlights);
    return scene;
}

}  // namespace glasslog::gui
