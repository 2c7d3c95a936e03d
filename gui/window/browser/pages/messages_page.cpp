// The tab that reads and searches the messages of a topic.

#include "gui/window/browser/formats.hpp"
#include "gui/window/browser/pages/pages.hpp"
#include "gui/window/browser/scan.hpp"

#include <QCheckBox>
#include <QDateTimeEdit>
#include <QProgressBar>
#include <QRegularExpressionValidator>
#include <QSpinBox>
#include <QSplitter>

namespace glasslog::gui::browser {
namespace {

constexpr int progress_steps = 1000;
constexpr int key_column = 3;

QComboBox* make_format_choice() {
    auto* const choice = new QComboBox;  // in the order of Format
    choice->addItems({QObject::tr("automatic"),
                      QObject::tr("text"),
                      QStringLiteral("JSON"),
                      QObject::tr("hex")});
    return choice;
}

Format format_in(const QComboBox* choice) {
    return Format(choice->currentIndex());
}

QVariant time_text(WallTime time) {
    if (time.milliseconds() < 0) return {};
    return QDateTime::fromMSecsSinceEpoch(time.milliseconds()).toString(u"yyyy-MM-dd HH:mm:ss.zzz");
}

// A key or a value, as it is shown. size: before the bytes were shortened.
struct RecordPart {
    const std::optional<Bytes>& bytes;
    const std::optional<Decoding>& decoding;
    std::size_t size;
    Format format;

    // Text and hex show the bytes of the record.
    bool is_decoded() const {
        return decoding && !decoding->type.empty() &&
               (format == Format::automatic || format == Format::json);
    }

    ByteView shown() const { return is_decoded() ? as_bytes(decoding->json) : bytes->view(); }

    Format shown_format() const { return is_decoded() ? Format::json : format; }
};

QString cell_of(const RecordPart& part) {
    if (!part.bytes) return QObject::tr("(null)");
    const QString preview = preview_of(part.shown(), part.shown_format());
    if (!part.decoding) return preview;
    const QString mark = part.decoding->error.empty() ? QString() : QStringLiteral("✕ ");
    return mark + QObject::tr("[schema %1]").arg(part.decoding->id.value()) + u' ' + preview;
}

// Returns a prefix such as "Avro schema 7, " or "schema 7, ".
QString schema_text(const std::optional<Decoding>& decoding) {
    if (!decoding) return {};
    const QString id = QString::number(decoding->id.value());
    return (decoding->type.empty() ? QObject::tr("schema %1").arg(id)
                                   : QObject::tr("%1 schema %2").arg(line_of(decoding->type), id)) +
           QStringLiteral(", ");
}

// A title with the schema and the size, then the content.
QString section_of(const QString& title, const RecordPart& part) {
    if (!part.bytes) return title + QStringLiteral(": ") + QObject::tr("(null)");
    const QString size =
        part.size == part.bytes->size() || part.is_decoded()
            ? translated(plural("%1 byte", "%1 bytes", part.size))
            : QObject::tr("the first %1 of %2 bytes").arg(part.bytes->size()).arg(part.size);
    const QString head = QStringLiteral("%1 (%2):").arg(title, schema_text(part.decoding) + size);
    QString text = document_of(part.shown(), part.shown_format());
    if (part.decoding && !part.decoding->error.empty())
        text.prepend(QObject::tr("✕ Cannot decode: %1").arg(line_of(part.decoding->error)) + u'\n');
    return head + (text.size() < 40 && !text.contains(u'\n') ? u' ' : u'\n') + text;
}

// A further line for the summary, if messages with a schema id were not decoded.
QString registry_note(const ScanQuery& query, const ScanResult& result) {
    if (const auto& error = result.registry_error) {
        return u'\n' +
               QObject::tr("✕ Cannot decode: %1").arg(line_of(error->what + "; " + error->fix));
    }
    const bool has_ids = std::ranges::any_of(result.messages, [](const Message& message) {
        return message.key_decoding || message.value_decoding;
    });
    if (!has_ids || !query.registry.empty()) return {};
    return u'\n' +
           QObject::tr(
               "To decode messages with a schema id, enter the URL of the schema registry.");
}

QString summary_of(const ScanQuery& query, const ScanResult& result) {
    if (result.error)
        return QStringLiteral("✕ ") +
               explain(QObject::tr("Cannot read all messages"), *result.error);
    // Compaction and the markers of transactions leave fewer messages than offsets.
    const bool is_complete = result.end == ScanEnd::complete;
    const auto& [read_count, total_count] = result.progress;
    const std::size_t count = result.messages.size();
    QString text = is_complete
                       ? QObject::tr("All messages are shown: %1.").arg(count)
                       : QObject::tr("Shown: %1 of about %2 messages.").arg(count).arg(total_count);
    if (!query.text.isEmpty()) {
        text = QObject::tr("Matches: %1.").arg(count) + u' ' +
               (is_complete ? QObject::tr("All messages were searched: %1.").arg(read_count)
                            : QObject::tr("Searched: %1 of about %2 messages.")
                                  .arg(read_count)
                                  .arg(total_count));
    }
    if (result.end == ScanEnd::enough)
        text += u' ' + QObject::tr("For more, raise the limit, or start at an offset or a time.");
    if (result.end == ScanEnd::limit)
        text += u' ' + QObject::tr(
                           "One search reads no further: choose a partition, an offset or a time.");
    if (result.end == ScanEnd::stopped) text += u' ' + QObject::tr("Stopped.");
    return text;
}

QString tail_summary(const ScanResult& result) {
    if (result.error)
        return QStringLiteral("✕ ") +
               explain(QObject::tr("Cannot read all messages"), *result.error);
    return result.end == ScanEnd::stopped ? QObject::tr("Stopped.")
                                          : QObject::tr("Live: new messages appear at the top.");
}

// It identifies the row of a message, so that the selection stays while new ones arrive.
QString row_key(const Message& message) {
    return QStringLiteral("%1 %2")
        .arg(message.record.partition.partition.value())
        .arg(message.record.offset.value());
}

class MessagesPage final : public Page {
public:
    MessagesPage(const ClusterAccess& access, const QString& registry);

    void select_topic(const QString& topic) override { choice_->select(topic); }

protected:
    Job reading() override { return topic_listing(*choice_); }

    // The newest messages are read again, so that one that was just sent is there. A search stays.
    void showEvent(QShowEvent* event) override {
        Page::showEvent(event);
        const bool is_plain = from() == From::newest && text_->text().isEmpty();
        if (is_outdated_ || (is_plain && !event->spontaneous())) read();
    }

    // Only the visible tab sends requests.
    void hideEvent(QHideEvent* /*event*/) override {
        if (!live_->isChecked()) return;
        is_outdated_ = true;
        ++scan_number_;
        cancel_actions();
    }

    void resizeEvent(QResizeEvent* /*event*/) override {
        const bool is_wide = width() > 140 * fontMetrics().horizontalAdvance(u'0');
        halves_->setOrientation(is_wide ? Qt::Horizontal : Qt::Vertical);
    }

private:
    From from() const { return From(from_->currentIndex()); }

    RecordPart key_of(const Message& message) const {
        return {message.record.key,
                message.key_decoding,
                message.key_bytes,
                format_in(key_format_)};
    }

    RecordPart value_of(const Message& message) const {
        return {message.record.value,
                message.value_decoding,
                message.value_bytes,
                format_in(value_format_)};
    }

    void build_tools();
    void build_details();
    void show_start();
    void read();
    void follow(const ScanQuery& query);
    void show_progress(const ScanProgress& progress);
    void set_running(bool is_running);
    void list(const QString& if_empty);
    void show_message();

    TopicChoice* choice_ = new TopicChoice(QObject::tr("all"));
    QComboBox* from_ = new QComboBox;
    QCheckBox* live_ = new QCheckBox(QObject::tr("Live"));
    QLineEdit* offset_ = new QLineEdit(QStringLiteral("0"));
    QDateTimeEdit* time_ = new QDateTimeEdit(QDateTime::currentDateTime().addSecs(-3600));
    QLineEdit* text_ = make_filter(QObject::tr("Search in keys, values and headers"));
    QLineEdit* registry_ = make_filter(QStringLiteral("http://host:8081"));
    QSpinBox* count_ = new QSpinBox;
    QPushButton* read_ = new QPushButton(QObject::tr("Read"));
    QPushButton* stop_ = new QPushButton(QObject::tr("Stop"));
    QProgressBar* progress_ = new QProgressBar;
    QSplitter* halves_ = new QSplitter(Qt::Vertical);
    Table* table_ = new Table(QObject::tr("Messages"),
                              {QObject::tr("Partition"),
                               QObject::tr("Offset"),
                               QObject::tr("Timestamp"),
                               QObject::tr("Key"),
                               QObject::tr("Value")});
    QComboBox* key_format_ = make_format_choice();
    QComboBox* value_format_ = make_format_choice();
    QPlainTextEdit* details_ = make_editor(QObject::tr("Selected message"));

    std::string listed_topic_;
    std::vector<Message> messages_;
    std::uint64_t scan_number_ = 0;  // replies of earlier scans are ignored
    bool is_outdated_ = true;        // the query has changed while the page was hidden
};

MessagesPage::MessagesPage(const ClusterAccess& access, const QString& registry) : Page(access) {
    registry_->setText(registry);
    build_tools();
    build_details();
    show_start();
    set_running(false);
    list(QObject::tr("Choose a topic."));
    choice_->on_change = [this] { read(); };
    table_->on_select = [this] { show_message(); };
    connect(from_, &QComboBox::currentIndexChanged, this, [this] {
        live_->setChecked(live_->isChecked() && from() == From::newest);
        show_start();
        read();
    });
    connect(live_, &QCheckBox::clicked, this, [this](bool is_live) {
        if (is_live) return read();
        stop_->click();
    });
    connect(read_, &QPushButton::clicked, this, [this] { read(); });
    for (QLineEdit* const field : {text_,
                                   registry_,
                                   offset_,
                                   time_->findChild<QLineEdit*>(),
                                   count_->findChild<QLineEdit*>()})
        connect(field, &QLineEdit::returnPressed, this, [this] { read(); });
    connect(stop_, &QPushButton::clicked, this, [this] {
        live_->setChecked(false);
        if (!cancel_actions()) return;
        set_running(false);  // the scan has not begun, so there will be no reply
        list(QObject::tr("Stopped."));
    });
    for (QComboBox* const format : {key_format_, value_format_})
        connect(format, &QComboBox::currentIndexChanged, this, [this] { list({}); });
}

void MessagesPage::build_tools() {
    auto* const where = new QHBoxLayout;
    auto* const what = new QHBoxLayout;
    body().addLayout(where);
    body().addLayout(what);
    from_->addItems(
        {QObject::tr("newest"), QObject::tr("oldest"), QObject::tr("offset"), QObject::tr("time")});
    offset_->setAccessibleName(QObject::tr("Offset"));
    offset_->setValidator(
        new QRegularExpressionValidator(QRegularExpression(QStringLiteral("[0-9]{0,18}")), this));
    offset_->setMaximumWidth(16 * fontMetrics().horizontalAdvance(u'0'));
    live_->setToolTip(QObject::tr("Show new messages as they arrive"));
    time_->setAccessibleName(QObject::tr("Timestamp"));
    time_->setDisplayFormat(QStringLiteral("yyyy-MM-dd HH:mm:ss"));
    count_->setRange(1, 1000);
    count_->setValue(100);
    progress_->setAccessibleName(QObject::tr("Progress"));
    progress_->setRange(0, progress_steps);
    where->addWidget(choice_, 1);
    add_labelled(*where, QObject::tr("From"), from_);
    where->addWidget(live_);
    where->addWidget(offset_);
    where->addWidget(time_);
    what->addWidget(text_, 3);
    add_labelled(*what, QObject::tr("Schema registry"), registry_, 2);
    add_labelled(*what, QObject::tr("Limit"), count_);
    what->addWidget(read_);
    what->addWidget(stop_);
}

void MessagesPage::build_details() {
    auto* const lower = new QWidget;
    auto* const column = new QVBoxLayout(lower);
    auto* const formats = new QHBoxLayout;
    column->setContentsMargins(0, 0, 0, 0);
    column->addLayout(formats);
    add_labelled(*formats, QObject::tr("Key as"), key_format_);
    add_labelled(*formats, QObject::tr("Value as"), value_format_);
    formats->addStretch();
    column->addWidget(details_);
    details_->setReadOnly(true);
    details_->setWordWrapMode(QTextOption::WrapAnywhere);  // by words is slow for one long word
    details_->setTextInteractionFlags(Qt::TextSelectableByMouse | Qt::TextSelectableByKeyboard);
    body().addWidget(halves_, 1);
    body().addWidget(progress_);
    halves_->addWidget(table_);
    halves_->addWidget(lower);
    halves_->setChildrenCollapsible(false);
    halves_->setSizes({1100, 1000});
}

void MessagesPage::show_start() {
    live_->setVisible(from() == From::newest);
    offset_->setVisible(from() == From::offset);
    time_->setVisible(from() == From::time);
}

void MessagesPage::read() {
    is_outdated_ = !isVisible() || choice_->topic().isEmpty();
    if (is_outdated_) return;
    const std::int64_t time_ms = std::max<qint64>(0, time_->dateTime().toSecsSinceEpoch()) * 1000;
    const ScanQuery query{.topic = choice_->topic().toStdString(),
                          .partition = choice_->partition(),
                          .from = from(),
                          .offset = Offset(offset_->text().toLongLong()),
                          .time = WallTime::from_milliseconds(time_ms),
                          .text = text_->text(),
                          .count_max = std::size_t(count_->value()),
                          .registry = registry_->text().trimmed().toStdString(),
                          .is_live = live_->isChecked()};
    cancel_actions();
    messages_.clear();
    // A table only widens its columns, so an earlier topic's long keys would hide the values.
    if (query.topic != listed_topic_) table_->setColumnWidth(key_column, 1);
    listed_topic_ = query.topic;
    list(QObject::tr("Loading…"));
    announce({});
    set_running(true);
    if (query.is_live) return follow(query);
    act([this, query, scan_number = ++scan_number_](Link& link) -> Reply {
        ScanResult result = scan(link, query, [&](const ScanProgress& progress) {
            if (query.text.isEmpty()) return;
            link.report([this, scan_number, progress] {
                if (scan_number == scan_number_) show_progress(progress);
            });
        });
        return [this, query, scan_number, found = std::move(result)] {
            if (scan_number != scan_number_) return;
            messages_ = found.messages;
            set_running(false);
            list(QObject::tr("No messages were found."));
            announce(summary_of(query, found) + registry_note(query, found));
        };
    });
}

void MessagesPage::follow(const ScanQuery& query) {
    const auto showing = [this, query, scan_number = ++scan_number_](const ScanResult& result) {
        return Reply([this, query, scan_number, result] {
            if (scan_number != scan_number_) return;
            messages_ = result.messages;
            list(QObject::tr("No messages yet."));
            announce(tail_summary(result) + registry_note(query, result));
            if (result.end != ScanEnd::stopped) return;
            live_->setChecked(false);
            set_running(false);
        });
    };
    act([query, showing](Link& link) {
        return showing(
            tail(link, query, [&](const ScanResult& news) { link.report(showing(news)); }));
    });
}

void MessagesPage::show_progress(const ScanProgress& progress) {
    const std::int64_t total =
        std::clamp<std::int64_t>(progress.total_count, 1, scanned_records_max);
    progress_->setValue(int(std::min(progress.read_count, total) * progress_steps / total));
    progress_->show();
    announce(QObject::tr("Searched: %1 of about %2 messages.")
                 .arg(progress.read_count)
                 .arg(progress.total_count));
}

void MessagesPage::set_running(bool is_running) {
    if (!is_running && stop_->hasFocus()) read_->setFocus();
    stop_->setEnabled(is_running);
    progress_->hide();
}

void MessagesPage::list(const QString& if_empty) {
    Rows rows;
    for (const Message& message : messages_) {
        const client::ConsumedRecord& record = message.record;
        rows.push_back({row_key(message),
                        {number(record.partition.partition.value()),
                         number(record.offset.value()),
                         time_text(record.timestamp),
                         cell_of(key_of(message)),
                         cell_of(value_of(message))}});
    }
    table_->set_rows(std::move(rows), if_empty);
    show_message();
}

void MessagesPage::show_message() {
    const auto selected = std::ranges::find(messages_, table_->selected(), row_key);
    if (selected == messages_.end()) return details_->clear();
    const Message& message = *selected;
    const client::ConsumedRecord& record = message.record;
    QStringList lines{section_of(QObject::tr("Key"), key_of(message))};
    for (const client::Header& header : record.headers)
        lines << QObject::tr("Header %1: %2")
                     .arg(line_of(header.key),
                          header.value ? document_of(header.value->view(), Format::automatic)
                                       : QObject::tr("(null)"));
    if (message.header_count > record.headers.size())
        lines << QObject::tr("Headers that are not shown: %1")
                     .arg(message.header_count - record.headers.size());
    lines << section_of(QObject::tr("Value"), value_of(message));
    details_->setTabStopDistance(3 * fontMetrics().horizontalAdvance(u'0'));
    const QString text = lines.join(u'\n');
    if (text != details_->toPlainText()) details_->setPlainText(text);  // keeps its scroll position
}

}  // namespace

Page* make_messages_page(const ClusterAccess& access, const QString& registry) {
    return new MessagesPage(access, registry);
}

}  // namespace glasslog::gui::browser
