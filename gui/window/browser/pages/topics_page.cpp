// The tab with all topics, and the partitions and settings of the selected one.

#include "gui/window/browser/pages/pages.hpp"
#include "gui/window/browser/settings_panel.hpp"

#include <QCheckBox>
#include <QSpinBox>
#include <QSplitter>
#include <QTabBar>
#include <QTabWidget>

#include <algorithm>

namespace glasslog::gui::browser {
namespace {

// The offsets of at most this many partitions are requested for the list of topics.
constexpr std::size_t counted_partitions_max = 10'000;

struct TopicsQuery {
    QString filter;
    bool has_internal = false;
    bool has_settings = false;
    std::string selected;
};

struct TopicsReading {
    Rows topics;
    std::size_t match_count = 0;
    Rows partitions;
    Settings settings;
    std::optional<client::ClientError> error;
};

bool is_under_replicated(const client::PartitionView& partition) {
    return partition.isr.size() < partition.replicas.size();
}

Row topic_row(const client::TopicView& topic, const client::SurveyResult& offsets) {
    std::size_t replica_count = 0;
    std::size_t short_count = 0;
    std::uint64_t message_count = 0;
    bool is_counted = true;
    for (const auto& [index, partition] : topic.partitions) {
        replica_count = std::max(replica_count, partition.replicas.size());
        short_count += is_under_replicated(partition) ? 1U : 0U;
        const auto ends = offsets.ends_of({topic.name, index});
        is_counted = is_counted && ends;
        if (ends) message_count += std::uint64_t(ends->end - ends->start);
    }
    const QString name = line_of(topic.name);
    return {name,
            {name,
             number(topic.partitions.size()),
             number(replica_count),
             number(short_count),
             is_counted ? number(message_count) : QVariant()}};
}

QString partition_state(const client::PartitionView& partition) {
    if (partition.leader == no_node) return QStringLiteral("✕ ") + QObject::tr("no leader");
    if (is_under_replicated(partition)) return QObject::tr("✕ under-replicated");
    const bool is_preferred =
        partition.replicas.empty() || partition.replicas.front() == partition.leader;
    return is_preferred ? QObject::tr("in sync") : QObject::tr("leader not preferred");
}

Rows partition_rows(const client::TopicView& topic, const client::SurveyResult& offsets) {
    Rows rows;
    for (const auto& [index, partition] : topic.partitions) {
        const auto ends = offsets.ends_of({topic.name, index});
        rows.push_back(
            {QString::number(index.value()),
             {number(index.value()),
              partition.leader == no_node ? QVariant() : number(partition.leader.value()),
              partition.replicas.empty() ? QVariant() : number(partition.replicas.front().value()),
              list_of(partition.replicas),
              list_of(partition.isr),
              ends ? number(ends->start.value()) : QVariant(),
              ends ? number(ends->end.value()) : QVariant(),
              ends ? number(ends->end - ends->start) : QVariant(),
              partition_state(partition)}});
    }
    return rows;
}

Result<TopicsReading> read_topics(Link& link, const TopicsQuery& query) {
    TRY(link.refresh());
    TopicsReading out;
    std::vector<client::TopicView> topics;
    for (const auto& [name, topic] : link.view().topics()) {
        if (topic.is_internal && !query.has_internal) continue;
        if (!line_of(name).contains(query.filter, Qt::CaseInsensitive)) continue;
        if (++out.match_count <= rows_max) topics.push_back(topic);
    }
    client::PartitionSet counted;
    const auto count = [&counted](const client::TopicView& topic) {
        for (const auto& [index, partition] : topic.partitions) {
            if (counted.size() < counted_partitions_max) counted.insert({topic.name, index});
        }
    };
    const auto selected = std::ranges::find(topics, query.selected, &client::TopicView::name);
    if (selected != topics.end()) count(*selected);
    std::ranges::for_each(topics, count);
    client::Survey survey(link.cluster());
    survey.ask_ends(counted);
    TRY(link.finish(survey));
    out.error = survey.result().error;
    for (const client::TopicView& topic : topics)
        out.topics.push_back(topic_row(topic, survey.result()));
    if (selected == topics.end()) return out;
    out.partitions = partition_rows(*selected, survey.result());
    if (query.has_settings) out.settings = read_settings(link, {.name = query.selected});
    if (out.settings.error) out.error = out.settings.error;
    return out;
}

class TopicsPage final : public Page {
public:
    TopicsPage(const ClusterAccess& access, const TopicLinks& links);

protected:
    Job reading() override;

private:
    void build_forms();
    void show_reading(const TopicsQuery& query, const TopicsReading& found);
    void create_topic();
    void delete_topic();

    QLineEdit* filter_ = make_filter(QObject::tr("Filter topics"));
    QCheckBox* internal_ = new QCheckBox(QObject::tr("Internal topics"));
    Table* topics_ = new Table(QObject::tr("Topics"),
                               {QObject::tr("Topic"),
                                QObject::tr("Partitions"),
                                QObject::tr("Replicas"),
                                QObject::tr("Under-replicated"),
                                QObject::tr("Messages (at most)")});
    QTabWidget* details_ = new QTabWidget;
    Table* partitions_ = new Table(QObject::tr("Partitions"),
                                   {QObject::tr("Partition"),
                                    QObject::tr("Leader"),
                                    QObject::tr("Preferred"),
                                    QObject::tr("Replicas"),
                                    QObject::tr("ISR"),
                                    QObject::tr("First offset"),
                                    QObject::tr("Next offset"),
                                    QObject::tr("Messages (at most)"),
                                    QObject::tr("State")});
    SettingsPanel* settings_ = new SettingsPanel(*this);

    Form* creation_ = new Form(QObject::tr("New topic"), this);
    QLineEdit* name_ = new QLineEdit;
    QSpinBox* partition_count_ = new QSpinBox;
    QSpinBox* replica_count_ = new QSpinBox;
    QPlainTextEdit* configs_ = make_editor({});
    QString created_;  // is selected when the list has it

    Form* deletion_ = new Form(QObject::tr("Delete a topic"), this);
    QString doomed_;  // the topic that deletion_ is about
};

TopicsPage::TopicsPage(const ClusterAccess& access, const TopicLinks& links) : Page(access) {
    auto* const open = new QPushButton(QObject::tr("Show messages"));
    auto* const add = new QPushButton(QObject::tr("New topic…"));
    auto* const remove = new QPushButton(QObject::tr("Delete…"));
    auto* const tools = new QHBoxLayout;
    body().addLayout(tools);
    for (QWidget* const tool :
         std::initializer_list<QWidget*>{filter_, internal_, open, add, remove})
        tools->addWidget(tool);
    auto* const halves = new QSplitter(Qt::Vertical);
    body().addWidget(halves, 1);
    halves->addWidget(topics_);
    halves->addWidget(details_);
    halves->setChildrenCollapsible(false);
    halves->setSizes({800, 1000});
    details_->setDocumentMode(true);
    details_->tabBar()->setAccessibleName(QObject::tr("Details"));
    details_->addTab(partitions_, QObject::tr("Partitions"));
    details_->addTab(settings_, QObject::tr("Settings"));
    build_forms();

    topics_->on_select = [this, open, remove, links] {
        const QString topic = topics_->selected();
        open->setEnabled(!topic.isEmpty());
        remove->setEnabled(!topic.isEmpty());
        partitions_->set_rows({});
        settings_->set_settings({});
        if (!topic.isEmpty()) links.select(topic);
        refresh();
    };
    topics_->on_select();
    const auto show_messages = [this, links] {
        links.select(topics_->selected());
        links.show_messages();
    };
    connect(open, &QPushButton::clicked, this, show_messages);
    connect(topics_, &Table::activated, this, show_messages);
    connect(filter_, &QLineEdit::textChanged, this, [this] { refresh(); });
    connect(internal_, &QCheckBox::toggled, this, [this] { refresh(); });
    connect(details_, &QTabWidget::currentChanged, this, [this] { refresh(); });
    connect(add, &QPushButton::clicked, this, [this] {
        name_->selectAll();
        creation_->ask({});
    });
    connect(remove, &QPushButton::clicked, this, [this] {
        doomed_ = topics_->selected();
        deletion_->ask(QObject::tr("Delete topic %1 and all its messages? This cannot be undone.")
                           .arg(doomed_));
    });
}

void TopicsPage::build_forms() {
    name_->setMaxLength(249);
    partition_count_->setRange(0, 10'000);
    replica_count_->setRange(0, 100);
    for (QSpinBox* const count : {partition_count_, replica_count_})
        count->setSpecialValueText(QObject::tr("default of the cluster"));
    configs_->setPlaceholderText(
        QObject::tr("Optional, one in each line: %1").arg(u"retention.ms=60000"));
    configs_->setMaximumHeight(5 * fontMetrics().height());
    creation_->add_field(QObject::tr("Name"), name_);
    creation_->add_field(QObject::tr("Partitions"), partition_count_);
    creation_->add_field(QObject::tr("Replicas"), replica_count_);
    creation_->add_field(QObject::tr("Settings"), configs_);
    QPushButton* const confirm =
        creation_->add_button(QObject::tr("Create"), [this] { create_topic(); });
    confirm->setDefault(true);
    confirm->setEnabled(false);
    connect(name_, &QLineEdit::textChanged, this, [confirm](const QString& name) {
        confirm->setEnabled(!name.trimmed().isEmpty());
    });
    deletion_->add_button(QObject::tr("Delete"), [this] { delete_topic(); });
}

Job TopicsPage::reading() {
    const TopicsQuery query{.filter = filter_->text().trimmed(),
                            .has_internal = internal_->isChecked(),
                            .has_settings = details_->currentWidget() == settings_,
                            .selected = topics_->selected().toStdString()};
    return [this, query](Link& link) -> Reply {
        auto found = read_topics(link, query);
        if (!found) return failed_reading(found.error());
        return [this, query, all = std::move(*found)] { show_reading(query, all); };
    };
}

void TopicsPage::show_reading(const TopicsQuery& query, const TopicsReading& found) {
    topics_->set_rows(found.topics,
                      query.filter.isEmpty() ? QObject::tr("This cluster has no topics yet.")
                                             : QObject::tr("Nothing matches the filter."));
    if (!created_.isEmpty() && topics_->select(created_)) created_.clear();
    show_problem(found.error, limit_note(std::max(found.match_count, found.partitions.size())));
    if (topics_->selected().toStdString() != query.selected) return;
    partitions_->set_rows(found.partitions);
    if (query.has_settings && !found.settings.error) settings_->set_settings(found.settings);
}

void TopicsPage::create_topic() {
    const auto configs = parse_pairs(configs_->toPlainText());
    if (!configs) return announce(configs.error());
    const QString name = name_->text().trimmed();
    const auto count_of = [](const QSpinBox* box) { return box->value() == 0 ? -1 : box->value(); };
    const client::NewTopic topic{.name = name.toStdString(),
                                 .partition_count = count_of(partition_count_),
                                 .replication_factor = std::int16_t(count_of(replica_count_)),
                                 .assignment = {},
                                 .configs = {configs->begin(), configs->end()}};
    const Outcomes outcomes{QObject::tr("Topic %1 was created.").arg(name),
                            QObject::tr("Cannot create topic %1").arg(name)};
    created_ = name;
    if (!name.contains(filter_->text().trimmed(), Qt::CaseInsensitive)) filter_->clear();
    announce(QObject::tr("Waiting for the cluster…"));
    act([this, topic, outcomes](Link& link) {
        const auto created = link.wait<client::CreatedTopic>(
            [&](auto done) { link.admin().create_topic(topic, std::move(done)); });
        return outcome_of(created ? Result<void>() : Unexpected{created.error()}, outcomes);
    });
}

void TopicsPage::delete_topic() {
    const Outcomes outcomes{QObject::tr("Topic %1 was deleted.").arg(doomed_),
                            QObject::tr("Cannot delete topic %1").arg(doomed_)};
    announce(QObject::tr("Waiting for the cluster…"));
    act([this, name = doomed_.toStdString(), outcomes](Link& link) {
        const auto ask = [&](auto done) { link.admin().delete_topic(name, std::move(done)); };
        return outcome_of(link.wait<void>(ask), outcomes);
    });
}

}  // namespace

Page* make_topics_page(const ClusterAccess& access, const TopicLinks& links) {
    return new TopicsPage(access, links);
}

}  // namespace glasslog::gui::browser
