#include "gui/scene/logs/record_rows.hpp"

#include "gui/model/partitions.hpp"
#include "gui/model/transactions.hpp"
#include "gui/scene/groups_layout.hpp"

#include <algorithm>
#include <span>

namespace glasslog::gui {
namespace {

using trace::ReplicaPicture;
using trace::TransactionalPicture;

constexpr double caption_x = 16;
constexpr double text_row_height = 15;
constexpr double value_width_max = 80;

// Returns null if no client reports records of the partition.
const trace::RecordPictures* records_of(const trace::Snapshot& snapshot,
                                        const trace::PartitionName& partition) {
    const auto found = snapshot.records->find(partition);
    return found == snapshot.records->end() ? nullptr : &*found->second;
}

// A duplicate has a frame.
double draw_values(
    Scene& scene, const View& view, const ReplicaPicture& log, const Columns& columns, double top) {
    const bool has_keys = std::ranges::any_of(*records_of(view.all, log.name), [](const auto& one) {
        return !one.second.key.empty();
    });
    const double value_top = has_keys ? top + text_row_height : top;
    const Letters caption = Letters::small(Color::secondary);
    if (has_keys) scene.text_at({caption_x, top + text_row_height / 2}, view.tr("key"), caption);
    scene.text_at({caption_x, value_top + text_row_height / 2}, view.tr("value"), caption);
    const trace::RecordPictures* const records = records_of(view.now, log.name);
    if (records == nullptr || !columns.is_by_record) return value_top + text_row_height + 3;
    for (const auto& [offset, record] : *records) {
        const bool is_shown = offset >= std::max(columns.first, log.log_start);
        if (!is_shown || offset >= log.log_end || log.is_removed(offset, offset)) continue;
        const double x = columns.x_of(offset);
        const Box box(x, top, columns.x_of(offset + 1) - x, text_row_height);
        if (has_keys) scene.text(box, record.key, Letters::small(Color::ink, true).centred());
        const Box below = box.translated(0, value_top - top);
        if (record.is_repeated) scene.rectangle(below, Look::stroke(Color::trouble, 1.4));
        const Color color = record.is_repeated ? Color::trouble : Color::ink;
        scene.text(below,
                   record.is_tombstone ? "null" : record.value,
                   Letters::small(color, record.is_repeated).centred());
    }
    return value_top + text_row_height + 3;
}

// Adjacent batches of one transaction, with its marker, are joined.
std::vector<TransactionalPicture> joined_batches(const ReplicaPicture& log, Offset first) {
    std::vector<TransactionalPicture> runs;
    for (TransactionalPicture batch : log.transactional) {
        if (batch.last < first || batch.base >= log.log_end) continue;
        batch.outcome = log.outcome_of(batch);
        const bool continues = !runs.empty() && runs.back().last + 1 == batch.base &&
                               runs.back().producer_id == batch.producer_id &&
                               runs.back().marker == batch.marker;
        if (continues) {
            runs.back().last = batch.last;
        } else {
            runs.push_back(batch);
        }
    }
    return runs;
}

void draw_bracket(Scene& scene, const TransactionalPicture& run, Box box) {
    const bool is_open = run.outcome == trace::Outcome::open;
    const Color color = run.outcome == trace::Outcome::aborted ? Color::secondary : Color::produce;
    const Look look = Look::stroke(color, 1.6, is_open ? Dash::dashed : Dash::solid);
    const double y = box.top() + 5;
    const double left = box.left() + 2;
    const double right = box.right() - 2;
    scene.line({left, y}, {right, y}, look);
    scene.line({left, y}, {left, box.top()}, Look::stroke(color, 1.6));
    if (!is_open) scene.line({right, y}, {right, box.top()}, look);
}

// The longest text that fits. An open transaction is always named, even if that needs more room.
std::string bracket_text(const View& view, const TransactionalPicture& run, double width) {
    const Letters letters = Letters::small(Color::ink);
    const std::string word = outcome_word(run.outcome, view.tr);
    const std::string named = view.now.node_name(run.writer) + ": " + word;
    if (run.writer != no_node && letters.width(named) <= width) return named;
    if (run.outcome == trace::Outcome::open || letters.width(word) <= width) return word;
    const std::string verb = run.outcome == trace::Outcome::committed ? "commit" : "abort";
    return letters.width(verb) <= width ? verb : std::string();
}

double draw_brackets(
    Scene& scene, const View& view, const ReplicaPicture& log, const Columns& columns, double top) {
    const Letters letters = Letters::small(Color::ink);
    const double y = top + 15;
    Point used =
        scene.text_at({caption_x, y}, view.tr("transaction"), Letters::small(Color::secondary));
    for (const TransactionalPicture& run : joined_batches(log, columns.first)) {
        const double x = columns.x_of(std::max(run.base, columns.first));
        const double width = columns.x_of(run.last + 1) - x;
        if (width <= 8) continue;
        draw_bracket(scene, run, {x, top + 2, width, 0});
        const std::string text = bracket_text(view, run, width);
        const double begin = x + (width - letters.width(text)) / 2;
        if (!text.empty() && begin >= used.x) used = scene.text_at({begin, y}, text, letters);
    }
    return top + text_row_height + 11;
}

// A box for each segment in the columns of its records, then their sum and the faults of the store.
double draw_store(
    Scene& scene, const View& view, const ReplicaPicture& log, const Columns& columns, double top) {
    constexpr double height = 20;
    const Letters letters = Letters::small(Color::ink);
    scene.text_at({caption_x, top + 2 + height / 2},
                  view.tr("store"),
                  Letters::strong(Color::quorum));
    const auto found = view.now.copies->find(log.name);
    std::span<const trace::CopyPicture> copies;
    if (found != view.now.copies->end()) copies = found->second;
    std::int64_t bytes = 0;
    Offset drawn = columns.first;  // copies of different leaders can overlap
    for (const trace::CopyPicture& copy : copies) {
        bytes += copy.bytes;
        const double x = columns.x_of(std::max(copy.base, drawn));
        const Box box(x + 1, top + 2, columns.x_of(copy.upto) - x - 2, height);
        if (box.width < 4) continue;
        drawn = copy.upto;
        scene.rectangle(box, stored_look(Dash::solid), event_id("event", copy.event));
        const std::string text = fmt::format("{}–{}", copy.base, copy.upto - 1);
        if (letters.width(text) < box.width - 4) scene.text(box, text, letters.centred());
    }
    const double x = columns.x_of(columns.first);
    Box line(x, top + height + 5, view.size.width - x - caption_x, 0);
    line.y =
        scene.paragraph(line,
                        view.tr("segments in the store: %1, with %2 bytes", copies.size(), bytes),
                        letters);
    const std::vector<std::string>& faults = view.now.scenario->store_faults;
    if (faults.empty()) return line.y + 4;
    return scene.paragraph(line, "✕ " + join(faults, ", "), Letters::strong(Color::trouble)) + 4;
}

}  // namespace

CellState refined_state(const ReplicaPicture& log, Offset first, Offset last, CellState plain) {
    if (plain >= CellState::unsure) return plain;
    if (last < log.local_start) return CellState::stored;
    if (log.is_removed(first, last)) return CellState::removed;
    const TransactionalPicture* const batch = log.transactional_at(first);
    if (batch == nullptr) return plain;
    const trace::Outcome outcome = log.outcome_of(*batch);
    if (batch->is_marker())
        return outcome == trace::Outcome::committed ? CellState::commit_marker
                                                    : CellState::abort_marker;
    if (plain == CellState::above || outcome == trace::Outcome::committed) return plain;
    return outcome == trace::Outcome::open ? CellState::open : CellState::aborted;
}

Offset end_of_refined_state(const ReplicaPicture& log, Offset from, Offset end) {
    if (from < log.local_start) return std::min(end, log.local_start);
    const auto limit = [&](const auto& ranges) {
        const auto next = std::ranges::partition_point(ranges, [from](const auto& range) {
            return range.last < from;
        });
        if (next == ranges.end()) return end;
        return std::min(end, next->base > from ? next->base : next->last + 1);
    };
    return std::min(limit(log.transactional), limit(log.gaps));
}

bool has_transactions(const View& view, const trace::PartitionName& partition) {
    const auto has_some = [](const ReplicaPicture* log) { return !log->transactional.empty(); };
    return std::ranges::any_of(replicas_of(view.all, partition), has_some) ||
           std::ranges::any_of(replicas_of(view.now, partition), has_some);
}

Offset consumed_end(const View& view,
                    const trace::PartitionName& partition,
                    const std::vector<const trace::ClientPicture*>& clients) {
    std::vector<Offset> positions;
    const bool needs_all = !clients.empty() && has_transactions(view, clients.front()->name);
    for (const trace::ClientPicture* client : clients) {
        if (!needs_all || (client->produced == 0 && !is_former_owner(view.now, *client)))
            positions.push_back(client->consumed_upto);
    }
    // The clients of a real cluster report nothing, so only their commits show what was read.
    for (const auto& [id, group] : *view.now.groups) {
        const auto committed = group->committed.find(partition.text());
        if (view.all.clients->empty() && committed != group->committed.end())
            positions.push_back(committed->second);
    }
    if (positions.empty()) return Offset(0);
    return needs_all ? std::ranges::min(positions) : std::ranges::max(positions);
}

bool is_tiered(const View& view, const trace::PartitionName& partition) {
    return view.all.copies->contains(partition) || view.now.copies->contains(partition);
}

bool has_values(const View& view, const trace::PartitionName& partition) {
    return view.has_values && records_of(view.all, partition) != nullptr;
}

double width_of_values(const View& view, const trace::PartitionName& partition) {
    if (!has_values(view, partition)) return 0;
    const Letters letters = Letters::small(Color::ink, true);
    double width = 0;
    for (const auto& [offset, record] : *records_of(view.all, partition))
        width = std::max({width, letters.width(record.key), letters.width(record.value)});
    return std::min(width + 3, value_width_max);
}

Box draw_last_stable(
    Scene& scene, const View& view, const ReplicaPicture& log, const Columns& columns, Box rows) {
    const Offset offset = log.last_stable();
    const bool has_cell = offset >= columns.first;
    const std::string text = (has_cell ? "" : "← ") + view.tr("LSO %1", offset);
    const Letters letters = Letters::small(Color::ink, true).centred();
    const double x = columns.x_of(std::max(offset, columns.first));
    const double width = letters.width(text) + 8;
    const Box flag(x - width - 1, rows.top() - 20, width, 16);
    scene.rectangle(flag, Look::framed(Color::ink, 1.4, Color::paper), "lso:" + log.name.text());
    scene.text(flag, text, letters);
    if (has_cell && offset < log.high_watermark) {
        const Look look = Look::stroke(Color::ink, 2, Dash::dashed);
        scene.line({x - 0.5, flag.bottom()}, {x - 0.5, rows.bottom()}, look);
    }
    return flag;
}

double draw_record_rows(
    Scene& scene, const View& view, const ReplicaPicture& log, const Columns& columns, double top) {
    if (has_values(view, log.name)) top = draw_values(scene, view, log, columns, top);
    if (has_transactions(view, log.name)) top = draw_brackets(scene, view, log, columns, top);
    if (is_tiered(view, log.name)) top = draw_store(scene, view, log, columns, top);
    return top;
}

double draw_table(Scene& scene, const View& view, const trace::ClientPicture& client, double top) {
    if (!view.has_values || !client.table) return top;
    const std::string text = view.tr("table of %1: %2",
                                     view.now.node_name(client.node),
                                     table_text(*client.table, view.tr));
    const Box line(caption_x + 6, top + 5, view.size.width - 2 * caption_x - 12, 0);
    const Letters letters = Letters::strong(Color::ink);
    const double width = std::min(letters.width(text), line.width);
    const double height = letters.line_height() * double(letters.wrap(text, line.width).size());
    scene.rectangle({caption_x, top + 2, width + 12, height + 6},
                    Look::framed(Color::consume, 1.6, Color::panel, 5),
                    node_id(client.node));
    return scene.paragraph(line, text, letters) + 10;
}

}  // namespace glasslog::gui
