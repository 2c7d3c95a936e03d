#pragma once

// A sortable, read-only table of plain texts and numbers.

#include <QTableView>

#include <functional>
#include <vector>

namespace glasslog::gui::browser {

inline constexpr std::size_t rows_max = 5000;

// `key` identifies the row across refreshes. A cell is a QString, a qlonglong, or null if it is
// unknown.
struct Row {
    QString key;
    QVariantList cells;
};

using Rows = std::vector<Row>;

// A cell that is sorted as a number.
QVariant number(std::integral auto value) {
    return static_cast<qlonglong>(value);
}

// Ctrl+C copies the selected row; Ctrl+S sorts by the current column.
class Table final : public QTableView {
public:
    // Screen readers announce `name`.
    Table(const QString& name, const QStringList& columns);

    // Shows the first rows_max rows, or the sentence `if_empty`. Keeps the order that the user has
    // chosen, the scroll position and the selected row; selects the first row if that one is gone.
    void set_rows(Rows rows, const QString& if_empty = {});

    // Removes the sentence "Loading…", after the reading has failed.
    void stop_loading();

    // False if no row has that key.
    bool select(const QString& key);

    // Returns "" if there are no rows.
    QString selected() const { return selected_; }

    // Called when selected() has changed.
    std::function<void()> on_select;

protected:
    void currentChanged(const QModelIndex& current, const QModelIndex& previous) override;
    bool event(QEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

private:
    class Model;

    void show_rows();
    void widen_columns();
    void note_selection();

    Model* model_;
    Rows rows_;  // in the order of set_rows()
    QString selected_;
    QString if_empty_;
    bool is_updating_ = false;
};

}  // namespace glasslog::gui::browser
