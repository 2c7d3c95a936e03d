// The database of a source connector, the counts of a job, and the table of a consumer without a
// group. With `checkpoints`, also what the first two have stored, and what they have sent twice.

#include "gui/stage/details/clients.hpp"
#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>
#include <set>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t shown_table_rows_max = 8;

using KeyedRows = std::vector<std::pair<std::string, std::string>>;

void upsert_row(KeyedRows& rows, const std::string& key, const std::string& value) {
    const auto row = std::ranges::find(rows, key, &KeyedRows::value_type::first);
    if (row == rows.end()) return append_within(rows, shown_table_rows_max, {key, value});
    row->second = value;
}

Tray tray_of_rows(Caption title, const KeyedRows& rows) {
    Tray tray{std::move(title)};
    for (const auto& [key, value] : rows)
        tray.rows.push_back({{cast_word(key)}, {cast_word(value)}, key});
    return tray;
}

// Only for connectors and jobs does the same key with the same value mean a repeat.
void mark_resent_records(const Facts& facts, const ShownLog& shown, const Caption& caption) {
    std::set<std::pair<std::string, std::string>> seen;
    Offset repeats_end = no_offset;
    for (const Tile& tile : shown.log.tiles) {
        const RecordFacts* const record = shown.partition.find({tile.offset, tile.epoch});
        const NodeFacts* const writer = record == nullptr ? nullptr : facts.node(record->producer);
        if (writer == nullptr || writer->role == trace::NodeRole::producer) continue;
        if (tile.state == TileState::arriving) continue;
        if (seen.emplace(tile.content.key, tile.content.value).second) continue;
        shown.annotation.tiles[tile.offset].mark.frame = caption.tone;
        if (std::exchange(repeats_end, tile.offset + 1) != tile.offset)
            shown.add_span(tile.offset, repeats_end, caption);
        shown.annotation.spans.back().end = repeats_end;
    }
}

class TablesAnnotator final : public AnnotatorOf<TablesAnnotator,
                                                 kinds::ClientConfigured,
                                                 kinds::RowFound,
                                                 kinds::PositionChanged,
                                                 kinds::ValueRead,
                                                 kinds::ValueWritten,
                                                 kinds::NodeCrashed,
                                                 kinds::NodeStopped> {
public:
    bool on(const Facts& facts, Origin at, const kinds::ClientConfigured& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            client.output = k.output;
            client.database.clear();
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::RowFound& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            if (client.database.size() < shown_table_rows_max)
                client.database.emplace_back(k.key, k.value);
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::PositionChanged& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            client.position = k.position;
            if (k.step == trace::PositionStep::reached) return;
            client.stored_position = k.position;
            if (k.step == trace::PositionStep::restored) {
                client.table = client.stored_table;
                if (facts.node(at.node)->role == trace::NodeRole::job)
                    has_lost_counts_ = k.position > 0 && !k.has_counts;
            } else if (k.has_counts) {
                client.stored_table = client.table;
            }
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::ValueRead& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            client.is_in_memory = k.is_in_memory;
            if (!k.is_tombstone) return upsert_row(client.table, k.key, k.value);
            std::erase_if(client.table, [&](const auto& row) { return row.first == k.key; });
        });
    }

    // A job writes each new count.
    bool on(const Facts& facts, Origin at, const kinds::ValueWritten& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            upsert_row(client.table, k.key, k.value);
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::NodeCrashed& /*k*/) {
        return end_process(facts, at.node);
    }

    bool on(const Facts& facts, Origin at, const kinds::NodeStopped& /*k*/) {
        return end_process(facts, at.node);
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::tables)) return;
        std::map<KeyedRows, Board> databases;  // connectors with the same rows share one
        clients_.for_each(facts, [&](const NodeFacts& node, const Client& client) {
            NodeAnnotation& card = model.annotations.nodes[node.node.id];
            if (!client.output.empty()) card.writes.push_back(client.output);
            if (node.role == trace::NodeRole::connector) {
                describe_source(client, model.draws(StageDetail::checkpoints), card);
                fill_database(node.node, client, databases[client.database]);
            } else if (node.role == trace::NodeRole::job) {
                card.kind = phrase("counts by key");
                card.trays.push_back(table_tray(phrase("counts in memory"), client.table));
                if (model.draws(StageDetail::checkpoints))
                    add_checkpoint(facts, node, client, model);
            } else if (node.role == trace::NodeRole::consumer && node.consumer.group.empty()) {
                card.trays.push_back(table_tray(phrase("table"), client.table));
            }
        });
        for (auto& [rows, board] : databases)
            model.annotations.boards.push_back(std::move(board));
        if (!model.draws(StageDetail::checkpoints)) return;
        const Caption repeat = has_lost_counts_ ? Caption{phrase("counted from zero"), Tone::harm}
                                                : Caption{phrase("written again"), Tone::warning};
        for (const ShownLog& shown : shown_logs(facts, model))
            mark_resent_records(facts, shown, repeat);
    }

private:
    struct Client {
        std::string output;
        KeyedRows database;
        KeyedRows table;
        bool is_in_memory = true;  // the table ends with the process
        std::int64_t position = 0;
        std::int64_t stored_position = 0;
        KeyedRows stored_table;
    };

    bool end_process(const Facts& facts, NodeId node) {
        return clients_.edit(facts, node, [](Client& client) {
            if (client.is_in_memory) client.table.clear();
        });
    }

    static Tray table_tray(Phrase title, const KeyedRows& rows) {
        Tray tray = tray_of_rows({std::move(title)}, rows);
        if (rows.empty()) tray.rows.push_back({{phrase("no rows"), Tone::muted}});
        return tray;
    }

    static void describe_source(const Client& client, bool has_position, NodeAnnotation& card) {
        card.kind = phrase("source connector");
        card.status = {plural("has copied %1 row", "has copied %1 rows", client.position)};
        if (has_position && client.stored_position > 0)
            card.trays.push_back({{phrase("stored position: %1", client.stored_position),
                                   Tone::accent,
                                   Icon::save}});
    }

    static void fill_database(const StageNode& node, const Client& client, Board& board) {
        Tray tray = tray_of_rows({}, client.database);
        for (std::size_t i = 0; i < tray.rows.size() && std::cmp_less(i, client.position); ++i) {
            tray.rows[i].right.tone = Tone::good;
            tray.rows[i].right.icon = Icon::check;
        }
        board.id = "database/" + node.name;
        board.title = {phrase("Database"), Tone::plain, Icon::database};
        board.column = Board::Column::producers;
        board.trays = {std::move(tray)};
        board.ties.push_back({node.id, Board::Tie::Kind::to_node});
    }

    // The position is the sum of the offsets, so it has a place only in a single partition.
    static void add_checkpoint(const Facts& facts,
                               const NodeFacts& node,
                               const Client& client,
                               StageModel& model) {
        if (client.stored_position <= 0) return;
        Tray tray{{phrase("resume at offset %1", client.stored_position), Tone::accent}};
        Tray counts;
        for (const auto& [key, value] : client.stored_table)
            counts.chips.push_back({{key, value, true}});
        if (counts.chips.empty()) counts.title = {phrase("without the counts"), Tone::warning};
        model.annotations.boards.push_back(
            {.id = "checkpoint/" + node.node.name,
             .title = {phrase("Checkpoint, outside Kafka"), Tone::plain, Icon::save},
             .trays = {tray, counts},
             .ties = {{node.node.id, Board::Tie::Kind::from_node}}});
        const std::vector<PartitionName> inputs = facts.partitions_of(node.topic);
        if (inputs.size() != 1) return;
        model.annotations.logs[{facts.partition(inputs[0])->leader, inputs[0]}]
            .boundaries.push_back(
                {Offset(client.stored_position), {phrase("checkpoint"), Tone::accent}});
    }

    ClientStates<Client> clients_;
    bool has_lost_counts_ = false;  // a job has restored only its position
};

}  // namespace

std::unique_ptr<Annotator> make_tables() {
    return std::make_unique<TablesAnnotator>();
}

}  // namespace glasslog::gui::pace
