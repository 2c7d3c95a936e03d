#pragma once

// The list of events.

#include "gui/window/panes/pane.hpp"

#include <QAbstractTableModel>

namespace glasslog::gui {

// The events of the current run as rows; messages and requests are optional.
class EventModel final : public QAbstractTableModel {
public:
    EventModel(const Session& session, QObject* parent)
        : QAbstractTableModel(parent), session_(session), branch_(session.current()) {}

    int rowCount(const QModelIndex& parent = {}) const override {
        return parent.isValid() ? 0 : int(rows_.size());
    }

    int columnCount(const QModelIndex& = {}) const override { return 3; }

    QVariant data(const QModelIndex& index, int role) const override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;

    // Adds rows for new events, for a few milliseconds; true if it has added any. If events were
    // inserted before others, the rows after them are created again.
    bool update();

    // Lists only the events whose node, kind or sentence has all words of `text`.
    void set_filter(const QString& text, bool with_messages);

    // The last row among the first `count` events; -1 without one.
    int row_before(std::size_t count) const;

    std::size_t position(int row) const { return rows_[std::size_t(row)].position; }

private:
    const std::vector<trace::Event>& events() const {
        return session_.branches()[branch_].run().events();
    }

    bool is_shown(const trace::Event& event, const trace::Snapshot& names) const;
    void remove_moved_rows();
    void clear();

    struct Row {
        std::size_t position;
        trace::EventId id;
    };

    const Session& session_;
    std::size_t branch_;
    std::vector<Row> rows_;
    std::size_t seen_ = 0;  // number of events handled, and the id of the last
    trace::EventId last_seen_;
    QStringList words_;
    bool with_messages_ = false;
};

// Its current row follows the time shown. Choosing a row shows that event.
Pane* make_event_pane(Host& host);

}  // namespace glasslog::gui
