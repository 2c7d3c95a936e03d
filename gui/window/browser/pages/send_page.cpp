// The tab that produces one message.

#include "core/client/producer/producer.hpp"
#include "gui/window/browser/pages/pages.hpp"

#include <QCheckBox>

namespace glasslog::gui::browser {
namespace {

Bytes bytes_of(const std::string& text) {
    return Bytes::copy_of(as_bytes(text));
}

Result<client::RecordPlace> produce_one(Link& link, const client::NewRecord& record) {
    client::Producer producer(link.cluster().runtime(),
                              link.config(sending_client_id),
                              {.linger = Duration(), .delivery_timeout = Duration::seconds(10)});
    return link.wait<client::RecordPlace>([&](auto done) {
        const Result<void> accepted = producer.produce(record, done);
        if (!accepted) done(Unexpected{accepted.error()});
    });
}

class SendPage final : public Page {
public:
    explicit SendPage(const ClusterAccess& access);

    void select_topic(const QString& topic) override { choice_->select(topic); }

protected:
    Job reading() override { return topic_listing(*choice_); }

private:
    void ask();
    void send();

    TopicChoice* choice_ = new TopicChoice(QObject::tr("automatic"));
    QLineEdit* key_ = new QLineEdit;
    QPlainTextEdit* value_ = make_editor(QObject::tr("Value"));
    QPlainTextEdit* headers_ = make_editor(QObject::tr("Headers"));
    QCheckBox* tombstone_ = new QCheckBox(QObject::tr("No value (tombstone)"));
    QPushButton* send_ = new QPushButton(QObject::tr("Send"));
    Form* confirmation_ = new Form(QObject::tr("Send a message"), this);
    bool is_sending_ = false;
};

SendPage::SendPage(const ClusterAccess& access) : Page(access) {
    auto* const fields = new QFormLayout;
    auto* const last_row = new QHBoxLayout;
    body().addWidget(choice_);
    body().addLayout(fields, 1);
    body().addLayout(last_row);
    QLabel* const note = make_sentence(QObject::tr("Note"));
    note->setText(QObject::tr(
        "The key chooses the partition as in Java (murmur2). kcat and other programs with "
        "librdkafka use another hash, unless they set partitioner=murmur2_random."));
    body().addWidget(note);
    key_->setAccessibleName(QObject::tr("Key"));
    key_->setPlaceholderText(
        QObject::tr("Optional. From here, the same key always goes to the same partition."));
    value_->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Expanding);
    headers_->setPlaceholderText(QObject::tr("Optional, one in each line: %1").arg(u"source=web"));
    headers_->setFixedHeight(4 * fontMetrics().height());
    fields->addRow(QObject::tr("Key"), key_);
    fields->addRow(QObject::tr("Value"), value_);
    fields->addRow(QObject::tr("Headers"), headers_);
    last_row->addWidget(tombstone_, 1);
    last_row->addWidget(send_);
    send_->setEnabled(false);
    choice_->on_change = [this] { send_->setEnabled(!choice_->topic().isEmpty()); };
    connect(tombstone_, &QCheckBox::toggled, value_, &QWidget::setDisabled);
    connect(send_, &QPushButton::clicked, this, [this] { ask(); });
    confirmation_->add_button(QObject::tr("Write it"), [this] { send(); });
}

void SendPage::ask() {
    if (lock().is_own()) return send();
    confirmation_->ask(
        QObject::tr(
            "Write this record to topic %1? Its consumers will read it. This cannot be undone.")
            .arg(choice_->topic()));
}

// The button stays enabled while it waits, so that it keeps the focus.
void SendPage::send() {
    if (is_sending_) return;
    const auto headers = parse_pairs(headers_->toPlainText());
    if (!headers) return announce(headers.error());
    client::NewRecord record;
    record.topic = choice_->topic().toStdString();
    record.partition = choice_->partition();
    if (!key_->text().isEmpty()) record.key = bytes_of(key_->text().toStdString());
    if (!tombstone_->isChecked()) record.value = bytes_of(value_->toPlainText().toStdString());
    for (const auto& [name, value] : *headers)
        record.headers.push_back({name, bytes_of(value)});
    is_sending_ = true;
    announce(QObject::tr("Waiting for the cluster…"));
    act([this, record](Link& link) -> Reply {
        const auto place = produce_one(link, record);
        const QString text =
            place
                ? QObject::tr("✓ The message is in %1 at offset %2.")
                      .arg(line_of(place->partition.text()), QString::number(place->offset.value()))
                : QStringLiteral("✕ ") +
                      explain(QObject::tr("Cannot send the message"), place.error());
        return [this, text] {
            is_sending_ = false;
            announce(text);
        };
    });
}

}  // namespace

Page* make_send_page(const ClusterAccess& access) {
    return new SendPage(access);
}

}  // namespace glasslog::gui::browser
