#include "gui/window/browser/page.hpp"

#include "gui/window/browser/table.hpp"

#include <QAbstractItemView>

#include <algorithm>

namespace glasslog::gui::browser {
namespace {

void show_sentence(QLabel& label, const QString& text) {
    if (label.text() != text) label.setText(text);
    label.setAccessibleDescription(text);
    label.setHidden(text.isEmpty());
}

PartitionCounts partition_counts(const client::ClusterView& view) {
    PartitionCounts counts;
    for (const auto& [name, topic] : view.topics()) {
        if (counts.size() < rows_max) counts[line_of(name)] = int(topic.partitions.size());
    }
    return counts;
}

}  // namespace

Page::Page(const ClusterAccess& access)
    : lock_(access.lock),
      body_(new QVBoxLayout),
      outcome_(make_sentence(QObject::tr("Outcome"))),
      problem_(make_sentence(QObject::tr("Problem"))),
      worker_(access) {
    auto* const all = new QVBoxLayout(this);
    all->setContentsMargins(6, 6, 6, 6);
    all->addLayout(body_, 1);
    for (QLabel* const label : {outcome_, problem_}) {
        all->addWidget(label);
        label->hide();
    }
}

void Page::act(Job action) {
    constexpr std::size_t actions_max = 8;
    if (actions_.size() == actions_max)
        return announce(QObject::tr("Earlier changes are still waiting. Try again later."));
    if (reading_time_.isValid()) worker_.cancel();
    actions_.push_back(std::move(action));
    start_ticking();
}

bool Page::cancel_actions() {
    worker_.cancel();
    return !std::exchange(actions_, {}).empty();
}

void Page::announce(const QString& outcome) {
    show_sentence(*outcome_, outcome);
}

Reply Page::outcome_of(const Result<void>& result, const Outcomes& outcomes) {
    const QString text = result ? QStringLiteral("✓ ") + outcomes.success
                                : QStringLiteral("✕ ") + explain(outcomes.failure, result.error());
    return [this, text] { announce(text); };
}

Job Page::topic_listing(TopicChoice& choice) {
    return [this, &choice](Link& link) -> Reply {
        const Result<void> known = link.refresh();
        if (!known) return failed_reading(known.error());
        return [this, &choice, counts = partition_counts(link.view())] {
            choice.set_topics(counts);
            show_problem(std::nullopt);
        };
    };
}

Reply Page::failed_reading(const client::ClientError& error) {
    if (error.cause == client::Cause::closed) return {};
    return [this, error] {
        for (QTableView* const view : findChildren<QTableView*>()) {
            if (auto* const table = dynamic_cast<Table*>(view)) table->stop_loading();
        }
        show_sentence(
            *problem_,
            QStringLiteral("✕ ") + explain(QObject::tr("Cannot read the cluster"), error));
    };
}

void Page::show_problem(const std::optional<client::ClientError>& error, const QString& note) {
    const QString text =
        error ? explain(QObject::tr("Some values are missing"), *error) : QString();
    show_sentence(*problem_, text.isEmpty() ? note : QStringLiteral("✕ ") + text);
}

void Page::start_ticking() {
    constexpr int tick_ms = 30;
    if (timer_ == 0) timer_ = startTimer(tick_ms);
}

void Page::showEvent(QShowEvent* /*event*/) {
    start_ticking();
    refresh();
}

void Page::timerEvent(QTimerEvent* /*event*/) {
    constexpr qint64 interval_ms = 2000;
    constexpr qint64 interval_ms_max = 10'000;
    constexpr qint64 settling_ms = 300;  // brokers learn of a change after the controller
    const bool was_busy = worker_.is_busy();
    worker_.deliver();
    if (worker_.is_busy()) return;
    if (was_busy && !reading_time_.isValid()) next_reading_ = QDeadlineTimer(settling_ms);
    if (reading_time_.isValid() && next_reading_.isForever()) {
        // A large or slow cluster is read less often.
        const qint64 pause_ms =
            std::clamp(3 * reading_time_.elapsed(), interval_ms, interval_ms_max);
        next_reading_ = QDeadlineTimer(pause_ms);
    }
    reading_time_.invalidate();
    if (!actions_.empty()) {
        worker_.start(std::move(actions_.front()));
        actions_.pop_front();
    } else if (!isVisible()) {
        killTimer(std::exchange(timer_, 0));
    } else if (next_reading_.hasExpired()) {
        next_reading_ = QDeadlineTimer(QDeadlineTimer::Forever);
        reading_time_.start();
        worker_.start(reading());
    }
}

Form::Form(const QString& title, Page* page)
    : QDialog(page),
      page_(page),
      question_(make_sentence({})),
      fields_(new QFormLayout),
      buttons_(new QHBoxLayout) {
    setWindowTitle(title);
    setAccessibleName(title);
    setMinimumWidth(55 * fontMetrics().horizontalAdvance(u'0'));
    auto* const all = new QVBoxLayout(this);
    all->addWidget(question_);
    all->addLayout(fields_);
    all->addLayout(buttons_);
    auto* const cancel = new QPushButton(QObject::tr("Cancel"));
    buttons_->addStretch();
    buttons_->addWidget(cancel);
    cancel->setDefault(true);
    connect(cancel, &QPushButton::clicked, this, &QDialog::reject);
}

void Form::add_field(const QString& name, QWidget* field) {
    field->setAccessibleName(name);
    fields_->addRow(name, field);
}

QPushButton* Form::add_button(const QString& text, std::function<void()> action) {
    auto* const button = new QPushButton(text);
    buttons_->addWidget(button);
    connect(button, &QPushButton::clicked, this, [this, call = std::move(action)] {
        accept();
        call();
    });
    return button;
}

void Form::ask(const QString& question) {
    if (page_->lock().is_locked()) {
        return page_->announce(QStringLiteral("✕ ") +
                               QObject::tr("This cluster is read-only. Unlock it first."));
    }
    show_sentence(*question_, question);
    std::vector<QWidget*> order;
    for (int row = 0; row < fields_->rowCount(); ++row)
        order.push_back(fields_->itemAt(row, QFormLayout::FieldRole)->widget());
    for (int i = 1; i < buttons_->count(); ++i)
        order.push_back(buttons_->itemAt(i)->widget());
    for (std::size_t i = 1; i < order.size(); ++i)
        setTabOrder(order[i - 1], order[i]);
    order.front()->setFocus();
    open();
}

TopicChoice::TopicChoice(const QString& any_partition)
    : topics_(new QComboBox), partitions_(new QComboBox) {
    auto* const row = new QHBoxLayout(this);
    row->setContentsMargins(0, 0, 0, 0);
    topics_->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    topics_->setMinimumContentsLength(8);
    partitions_->addItem(any_partition);
    add_labelled(*row, QObject::tr("Topic"), topics_, 1);
    add_labelled(*row, QObject::tr("Partition"), partitions_);
    connect(topics_, &QComboBox::currentTextChanged, this, [this] {
        const QSignalBlocker quiet(partitions_);
        partitions_->setCurrentIndex(0);
        list_partitions();
        if (on_change) on_change();
    });
    connect(partitions_, &QComboBox::currentIndexChanged, this, [this] {
        if (on_change) on_change();
    });
}

// The selected topic stays selected, even if it is gone: a message must not go to another one.
void TopicChoice::set_topics(PartitionCounts topics) {
    if (topics == counts_ || topics_->view()->isVisible()) return;
    counts_ = std::move(topics);
    const QString before = topic();
    QStringList names;
    for (const auto& [name, count] : counts_)
        names << name;
    std::stable_partition(names.begin(), names.end(), [](const QString& name) {
        return !name.startsWith(u"__");
    });
    {
        const QSignalBlocker quiet(topics_);
        topics_->clear();
        topics_->addItems(names);
        if (!before.isEmpty()) select(before);
    }
    list_partitions();
    if (topic() != before && on_change) on_change();
}

void TopicChoice::select(const QString& topic) {
    if (topics_->findText(topic) < 0) {
        if (std::size_t(topics_->count()) > rows_max) topics_->removeItem(topics_->count() - 1);
        topics_->addItem(topic);
    }
    topics_->setCurrentIndex(topics_->findText(topic));
}

std::optional<PartitionIndex> TopicChoice::partition() const {
    if (partitions_->currentIndex() <= 0) return std::nullopt;
    return PartitionIndex(partitions_->currentIndex() - 1);
}

void TopicChoice::list_partitions() {
    const auto found = counts_.find(topic());
    const int count = found == counts_.end() ? 0 : std::min(found->second, int(rows_max));
    while (partitions_->count() > count + 1)
        partitions_->removeItem(partitions_->count() - 1);
    QStringList added;
    for (int index = partitions_->count() - 1; index < count; ++index)
        added << QString::number(index);
    partitions_->addItems(added);
}

QLabel* make_sentence(const QString& name) {
    auto* const label = new QLabel;
    label->setAccessibleName(name);
    label->setTextFormat(Qt::PlainText);
    label->setWordWrap(true);
    label->setTextInteractionFlags(Qt::TextSelectableByMouse);
    label->setMinimumWidth(1);  // a long word must not widen the window
    return label;
}

QLineEdit* make_filter(const QString& name) {
    auto* const filter = new QLineEdit;
    filter->setAccessibleName(name);
    filter->setPlaceholderText(name);
    filter->setMaxLength(1000);
    return filter;
}

QPlainTextEdit* make_editor(const QString& name) {
    auto* const editor = new QPlainTextEdit;
    editor->setAccessibleName(name);
    editor->setTabChangesFocus(true);
    return editor;
}

void add_labelled(QBoxLayout& row, const QString& name, QWidget* field, int stretch) {
    auto* const label = new QLabel(name);
    label->setBuddy(field);
    field->setAccessibleName(name);
    row.addWidget(label);
    row.addWidget(field, stretch);
}

Expected<std::vector<std::pair<std::string, std::string>>, QString> parse_pairs(
    const QString& text) {
    std::vector<std::pair<std::string, std::string>> pairs;
    for (const QString& line : text.split(u'\n')) {
        if (line.trimmed().isEmpty()) continue;
        const qsizetype equals = line.indexOf(u'=');
        const QString name = line.left(equals).trimmed();
        if (equals < 0 || name.isEmpty()) {
            return Unexpected{
                QObject::tr("✕ Cannot use the line '%1'. Write each line as name=value.")
                    .arg(line_of(line.toStdString()))};
        }
        pairs.emplace_back(name.toStdString(), line.mid(equals + 1).trimmed().toStdString());
    }
    return pairs;
}

QString limit_note(std::size_t count) {
    if (count <= rows_max) return {};
    return QObject::tr("Only the first %1 of %2 rows are shown.").arg(rows_max).arg(count);
}

}  // namespace glasslog::gui::browser
