#include "gui/window/browser/settings_panel.hpp"

#include <algorithm>

namespace glasslog::gui::browser {
namespace {

QString source_text(const client::ConfigEntry& entry) {
    using protocol::ConfigSource;
    QString text = QObject::tr("unknown");
    if (entry.source == ConfigSource::dynamic_topic) text = QObject::tr("set for this topic");
    if (entry.source == ConfigSource::dynamic_broker) text = QObject::tr("set for this broker");
    if (entry.source == ConfigSource::dynamic_default_broker)
        text = QObject::tr("set for all brokers");
    if (entry.source == ConfigSource::static_broker) text = QObject::tr("file of the broker");
    if (entry.source == ConfigSource::default_value) text = QObject::tr("default");
    return entry.is_read_only ? QObject::tr("%1, read-only").arg(text) : text;
}

}  // namespace

Settings read_settings(Link& link, const client::ConfigResource& subject) {
    auto entries = link.wait<std::vector<client::ConfigEntry>>(
        [&](auto done) { link.admin().describe_configs(subject, std::move(done)); });
    if (!entries) return {.subject = subject, .error = entries.error()};
    std::ranges::sort(*entries, {}, [](const client::ConfigEntry& entry) {
        return std::tie(entry.source,
                        entry.name);  // the most specific source has the lowest number
    });
    if (entries->size() > rows_max) entries->resize(rows_max);
    return {.subject = subject, .entries = std::move(*entries)};
}

SettingsPanel::SettingsPanel(Page& page)
    : page_(page),
      filter_(make_filter(QObject::tr("Filter settings"))),
      change_(new QPushButton(QObject::tr("Change…"))),
      table_(new Table(QObject::tr("Settings"),
                       {QObject::tr("Setting"), QObject::tr("Value"), QObject::tr("Source")})),
      form_(new Form(QObject::tr("Change a setting"), &page)),
      value_(new QLineEdit) {
    auto* const all = new QVBoxLayout(this);
    all->setContentsMargins(0, 4, 0, 0);
    auto* const tools = new QHBoxLayout;
    all->addLayout(tools);
    tools->addWidget(filter_);
    tools->addWidget(change_);
    all->addWidget(table_);
    form_->add_field(QObject::tr("New value"), value_);
    form_->add_button(QObject::tr("Reset to default"), [this] { change(std::nullopt); });
    form_->add_button(QObject::tr("Change"), [this] { change(value_->text().toStdString()); })
        ->setDefault(true);
    change_->setEnabled(false);
    table_->on_select = [this] { change_->setEnabled(selected() != nullptr); };
    connect(filter_, &QLineEdit::textChanged, this, [this] { list(); });
    connect(change_, &QPushButton::clicked, this, [this] { ask(); });
    connect(table_, &Table::activated, this, [this] { ask(); });
}

void SettingsPanel::set_settings(Settings settings) {
    settings_ = std::move(settings);
    list();
}

const client::ConfigEntry* SettingsPanel::selected() const {
    const auto found = std::ranges::find(settings_.entries,
                                         table_->selected().toStdString(),
                                         &client::ConfigEntry::name);
    return found == settings_.entries.end() ? nullptr : &*found;
}

void SettingsPanel::list() {
    Rows rows;
    for (const client::ConfigEntry& entry : settings_.entries) {
        const QString name = line_of(entry.name);
        if (!name.contains(filter_->text().trimmed(), Qt::CaseInsensitive)) continue;
        QVariant value;
        if (entry.value) value = line_of(*entry.value);
        if (entry.is_sensitive) value = QObject::tr("(secret)");
        rows.push_back({name, {name, value, source_text(entry)}});
    }
    table_->set_rows(
        std::move(rows),
        settings_.entries.empty() ? QString() : QObject::tr("Nothing matches the filter."));
}

void SettingsPanel::ask() {
    const client::ConfigEntry* const entry = selected();
    if (entry == nullptr) return;
    const QString name = line_of(entry->name);
    if (entry->is_read_only) {
        return page_.announce(
            QObject::tr(
                "✕ %1 is read-only. Change it in the file of the broker, and restart the broker.")
                .arg(name));
    }
    asked_subject_ = settings_.subject;
    asked_name_ = entry->name;
    value_->setEchoMode(entry->is_sensitive ? QLineEdit::Password : QLineEdit::Normal);
    value_->setText(QString::fromStdString(entry->value.value_or("")));
    value_->selectAll();
    const bool is_topic = asked_subject_.type == protocol::ConfigResourceType::topic;
    const QString question =
        is_topic ? QObject::tr("%1 of topic %2") : QObject::tr("%1 of broker %2");
    form_->ask(
        question.arg(name, line_of(asked_subject_.name)) + u'\n' +
        QObject::tr("If the new value makes the cluster delete messages, that cannot be undone."));
}

void SettingsPanel::change(const std::optional<std::string>& value) {
    const Page::Outcomes outcomes{QObject::tr("%1 was changed.").arg(line_of(asked_name_)),
                                  QObject::tr("Cannot change %1").arg(line_of(asked_name_))};
    page_.announce(QObject::tr("Waiting for the cluster…"));
    page_.act(
        [&page = page_, subject = asked_subject_, name = asked_name_, value, outcomes](Link& link) {
            const Result<void> known = link.refresh();  // the address of the broker
            if (!known) return page.outcome_of(known, outcomes);
            const auto alter = [&](auto done) {
                link.admin().alter_configs(subject, {{name, value}}, std::move(done));
            };
            return page.outcome_of(link.wait<void>(alter), outcomes);
        });
}

}  // namespace glasslog::gui::browser
