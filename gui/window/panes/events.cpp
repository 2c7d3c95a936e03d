#include "gui/window/panes/events.hpp"

#include "gui/model/text/sentences.hpp"

#include <QCheckBox>
#include <QElapsedTimer>
#include <QGridLayout>
#include <QHeaderView>
#include <QLineEdit>
#include <QTableView>

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr int filter_budget_ms = 3;

// The filter above the table.
class EventPane final : public Pane {
public:
    explicit EventPane(Host& host);

    void refresh() override;

    void poll() override {
        is_following_ = true;
        if (model_->update()) refresh();
        is_following_ = false;
    }

private:
    Host& host_;
    EventModel* model_;
    QTableView* table_ = new QTableView;
    bool is_following_ = false;  // the current row is changed by refresh(), not by the user
};

EventPane::EventPane(Host& host) : host_(host), model_(new EventModel(host.session(), this)) {
    table_->setModel(model_);
    table_->setAccessibleName(tr("Events"));
    table_->setSelectionBehavior(QAbstractItemView::SelectRows);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->setShowGrid(false);
    table_->setWordWrap(false);
    table_->setTabKeyNavigation(false);
    table_->verticalHeader()->hide();
    table_->horizontalHeader()->setStretchLastSection(true);
    table_->horizontalHeader()->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    auto* const filter = new QLineEdit;
    filter->setPlaceholderText(tr("Filter: b1 orders-0"));
    filter->setAccessibleName(tr("Filter the events"));
    filter->setClearButtonEnabled(true);
    auto* const all = new QCheckBox(tr("Messages"));
    auto* const grid = new QGridLayout(this);
    grid->setContentsMargins(6, 4, 6, 4);
    grid->addWidget(filter, 0, 0);
    grid->addWidget(all, 0, 1);
    grid->addWidget(table_, 1, 0, 1, 2);
    setFocusProxy(filter);
    const auto apply = [=, this] { model_->set_filter(filter->text(), all->isChecked()); };
    connect(filter, &QLineEdit::textChanged, this, apply);
    connect(filter, &QLineEdit::returnPressed, this, [this] { table_->setFocus(); });
    connect(all, &QCheckBox::toggled, this, apply);
    const auto choose = [this](const QModelIndex& row) {
        if (!row.isValid() || is_following_) return;
        Session& session = host_.session();
        session.go_to(session.run().events()[model_->position(row.row())].id);
        host_.refresh();
    };
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this, choose);
    connect(table_, &QTableView::clicked, this, choose);
}

void EventPane::refresh() {
    is_following_ = true;
    model_->update();
    table_->verticalHeader()->setDefaultSectionSize(int(20 * host_.scale()));
    table_->setColumnWidth(0, int(84 * host_.scale()));
    table_->setColumnWidth(1, int(56 * host_.scale()));
    const QModelIndex current =
        model_->index(std::max(0, model_->row_before(host_.session().count())), 0);
    if (current.row() != table_->currentIndex().row()) {
        table_->setCurrentIndex(current);
        table_->scrollTo(current, QAbstractItemView::PositionAtCenter);
        table_->viewport()->update();
    }
    is_following_ = false;
}

}  // namespace

QVariant EventModel::data(const QModelIndex& index, int role) const {
    const trace::Event& event = events()[position(index.row())];
    if (role == Qt::FontRole) {
        QFont font;
        font.setItalic(position(index.row()) >= session_.count());  // in the future
        return font;
    }
    if (role != Qt::DisplayRole && role != Qt::ToolTipRole) return {};
    const trace::Snapshot names = session_.run().all();
    if (role == Qt::ToolTipRole)
        return "<p>" + shown(event_line(event, names, session_.tr)).toHtmlEscaped() + "</p>";
    if (index.column() == 0) return shown(time_text(event.time, session_.tr));
    if (index.column() == 1) return event.node == no_node ? "" : shown(names.node_name(event.node));
    return shown(sentence(event, names, session_.tr));
}

QVariant EventModel::headerData(int section, Qt::Orientation orientation, int role) const {
    if (orientation != Qt::Horizontal || role != Qt::DisplayRole) return {};
    const QString names[] = {tr("Time, s"), tr("Node"), tr("Event")};
    return names[section];
}

bool EventModel::is_shown(const trace::Event& event, const trace::Snapshot& names) const {
    if (!with_messages_ && is_traffic(event)) return false;
    if (words_.isEmpty()) return true;
    const QString text =
        shown(event_line(event, names, session_.tr) + " " + trace::kind_name(event.kind.value()));
    return std::ranges::all_of(words_, [&](const QString& word) {
        return text.contains(word, Qt::CaseInsensitive);
    });
}

// Inserting an earlier event moves all later ones, so only rows before it are still valid.
void EventModel::remove_moved_rows() {
    const auto kept = std::ranges::partition_point(rows_, [this](const Row& row) {
        return events()[row.position].id == row.id;
    });
    const int first = int(kept - rows_.begin());
    seen_ = first == 0 ? 0 : rows_[std::size_t(first) - 1].position + 1;
    if (kept == rows_.end()) return;
    beginRemoveRows({}, first, int(rows_.size()) - 1);
    rows_.erase(kept, rows_.end());
    endRemoveRows();
}

bool EventModel::update() {
    if (branch_ != session_.current()) clear();
    if (seen_ > 0 && events()[seen_ - 1].id != last_seen_) remove_moved_rows();
    const trace::Snapshot names = session_.run().all();
    std::vector<Row> added;
    QElapsedTimer timer;
    for (timer.start(); seen_ < events().size(); ++seen_) {
        if (seen_ % 256 == 255 && timer.hasExpired(filter_budget_ms)) break;
        last_seen_ = events()[seen_].id;
        if (is_shown(events()[seen_], names)) added.push_back({seen_, last_seen_});
    }
    if (added.empty()) return false;
    beginInsertRows({}, int(rows_.size()), int(rows_.size() + added.size()) - 1);
    rows_.insert(rows_.end(), added.begin(), added.end());
    endInsertRows();
    return true;
}

void EventModel::clear() {
    beginResetModel();
    branch_ = session_.current();
    rows_.clear();
    seen_ = 0;
    endResetModel();
}

void EventModel::set_filter(const QString& text, bool with_messages) {
    words_ = text.split(' ', Qt::SkipEmptyParts);
    with_messages_ = with_messages;
    clear();
}

int EventModel::row_before(std::size_t count) const {
    return int(std::ranges::lower_bound(rows_, count, {}, &Row::position) - rows_.begin()) - 1;
}

Pane* make_event_pane(Host& host) {
    return new EventPane(host);
}

}  // namespace glasslog::gui
