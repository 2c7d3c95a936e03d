#include "gui/window/browser/table.hpp"

#include <QClipboard>
#include <QGuiApplication>
#include <QHeaderView>
#include <QKeyEvent>
#include <QPainter>
#include <QScrollBar>

#include <algorithm>

namespace glasslog::gui::browser {

namespace {

constexpr QKeyCombination sort_key = Qt::CTRL | Qt::Key_S;

}  // namespace

class Table::Model final : public QAbstractTableModel {
public:
    Model(QStringList columns, QObject* owner)
        : QAbstractTableModel(owner), columns_(std::move(columns)) {}

    int rowCount(const QModelIndex& above) const override {
        return above.isValid() ? 0 : int(rows_.size());
    }

    int columnCount(const QModelIndex& above) const override {
        return above.isValid() ? 0 : int(columns_.size());
    }

    QVariant data(const QModelIndex& at, int role) const override {
        if (role != Qt::DisplayRole) return {};
        const QVariant cell = rows_[std::size_t(at.row())].cells.value(at.column());
        return cell.isValid() ? cell.toString() : QStringLiteral("–");
    }

    QVariant headerData(int section, Qt::Orientation orientation, int role) const override {
        if (role != Qt::DisplayRole || orientation != Qt::Horizontal) return {};
        return columns_.value(section);
    }

    // A reset would move the focus of screen readers, so it is only for other keys.
    void replace(Rows rows) {
        const bool is_same = std::ranges::equal(rows, rows_, {}, &Row::key, &Row::key);
        if (!is_same) beginResetModel();
        rows_ = std::move(rows);
        if (!is_same) return endResetModel();
        if (!rows_.empty()) dataChanged(index(0, 0), index(rowCount({}) - 1, columnCount({}) - 1));
    }

    const Rows& rows() const { return rows_; }

private:
    QStringList columns_;
    Rows rows_;
};

Table::Table(const QString& name, const QStringList& columns)
    : model_(new Model(columns, this)), if_empty_(QObject::tr("Loading…")) {
    setAccessibleName(name);
    setAccessibleDescription(QObject::tr("Ctrl+S sorts by the current column."));
    setModel(model_);
    setSelectionBehavior(SelectRows);
    setSelectionMode(SingleSelection);
    setTabKeyNavigation(false);
    setWordWrap(false);
    setShowGrid(false);
    setAlternatingRowColors(true);
    setHorizontalScrollMode(ScrollPerPixel);
    verticalHeader()->hide();
    QHeaderView* const header = horizontalHeader();
    header->setStretchLastSection(true);
    header->setHighlightSections(false);
    header->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    header->setResizeContentsPrecision(30);
    header->setDefaultSectionSize(header->minimumSectionSize());
    header->setSortIndicator(-1, Qt::AscendingOrder);
    header->setSortIndicatorClearable(true);
    connect(header, &QHeaderView::sortIndicatorChanged, this, [this] { show_rows(); });
    widen_columns();
}

void Table::set_rows(Rows rows, const QString& if_empty) {
    if (rows.size() > rows_max) rows.resize(rows_max);
    rows_ = std::move(rows);
    if_empty_ = if_empty;
    show_rows();
}

void Table::stop_loading() {
    if (if_empty_ == QObject::tr("Loading…")) if_empty_.clear();
    viewport()->update();
}

void Table::show_rows() {
    Rows rows = rows_;
    const int column = horizontalHeader()->sortIndicatorSection();
    const bool is_ascending = horizontalHeader()->sortIndicatorOrder() == Qt::AscendingOrder;
    const auto is_less = [column](const Row& left, const Row& right) {
        const QVariant a = left.cells.value(column);
        const QVariant b = right.cells.value(column);
        if (a.typeId() != b.typeId()) return a.typeId() < b.typeId();
        return QVariant::compare(a, b) == QPartialOrdering::Less;
    };
    if (column >= 0) std::ranges::stable_sort(rows, is_less);
    if (column >= 0 && !is_ascending) std::ranges::reverse(rows);
    horizontalHeader()->setSortIndicatorShown(column >= 0);  // it needs room in every column

    const QPoint scrolled(horizontalScrollBar()->value(), verticalScrollBar()->value());
    const int current_column = std::max(0, currentIndex().column());
    is_updating_ = true;
    model_->replace(std::move(rows));
    const auto kept = std::ranges::find(model_->rows(), selected_, &Row::key);
    const bool is_kept = kept != model_->rows().end();
    const int row = is_kept ? int(kept - model_->rows().begin()) : 0;
    selectionModel()->setCurrentIndex(
        model_->index(row, current_column),
        QItemSelectionModel::ClearAndSelect | QItemSelectionModel::Rows);
    is_updating_ = false;
    widen_columns();
    horizontalScrollBar()->setValue(scrolled.x());
    verticalScrollBar()->setValue(is_kept ? scrolled.y() : 0);
    viewport()->update();
    note_selection();
}

// Columns never become narrower, so that they stay in place while numbers change.
void Table::widen_columns() {
    const int digit = fontMetrics().horizontalAdvance(u'0');
    verticalHeader()->setMinimumSectionSize(0);
    verticalHeader()->setDefaultSectionSize(fontMetrics().height() + 6);
    QHeaderView* const header = horizontalHeader();
    header->setStretchLastSection(false);
    for (int column = 0; column < header->count(); ++column) {
        const bool is_last = column + 1 == header->count();
        const int contents = std::min(sizeHintForColumn(column), (is_last ? 12 : 30) * digit);
        const int wanted = std::max(header->sectionSizeHint(column), contents) + digit / 2;
        if (is_last || wanted > columnWidth(column)) setColumnWidth(column, wanted);
    }
    header->setStretchLastSection(true);
}

bool Table::select(const QString& key) {
    const auto found = std::ranges::find(model_->rows(), key, &Row::key);
    if (found == model_->rows().end()) return false;
    setCurrentIndex(model_->index(int(found - model_->rows().begin()), 0));
    return true;
}

void Table::currentChanged(const QModelIndex& current, const QModelIndex& previous) {
    QTableView::currentChanged(current, previous);
    if (!is_updating_) note_selection();
}

void Table::note_selection() {
    const QModelIndex at = currentIndex();
    const QString key = at.isValid() ? model_->rows()[std::size_t(at.row())].key : QString();
    if (std::exchange(selected_, key) != key && on_select) on_select();
}

// The keys of the table take precedence over shortcuts of the window.
bool Table::event(QEvent* event) {
    if (event->type() != QEvent::ShortcutOverride) return QTableView::event(event);
    const auto* const key = static_cast<QKeyEvent*>(event);
    event->setAccepted(key->keyCombination() == sort_key || key->matches(QKeySequence::Copy));
    return event->isAccepted();
}

void Table::keyPressEvent(QKeyEvent* event) {
    const QModelIndex at = currentIndex();
    if (at.isValid() && event->keyCombination() == sort_key) {
        QHeaderView* const header = horizontalHeader();
        const bool is_again = header->sortIndicatorSection() == at.column() &&
                              header->sortIndicatorOrder() == Qt::AscendingOrder;
        return header->setSortIndicator(at.column(),
                                        is_again ? Qt::DescendingOrder : Qt::AscendingOrder);
    }
    if (!at.isValid() || !event->matches(QKeySequence::Copy))
        return QTableView::keyPressEvent(event);
    QStringList texts;
    for (const QVariant& cell : model_->rows()[std::size_t(at.row())].cells)
        texts << cell.toString();
    QGuiApplication::clipboard()->setText(texts.join(u'\t'));
}

void Table::paintEvent(QPaintEvent* event) {
    QTableView::paintEvent(event);
    if (!rows_.empty()) return;
    QPainter painter(viewport());
    painter.setPen(palette().color(QPalette::Text));
    painter.drawText(viewport()->rect(), Qt::AlignCenter | Qt::TextWordWrap, if_empty_);
}

}  // namespace glasslog::gui::browser
