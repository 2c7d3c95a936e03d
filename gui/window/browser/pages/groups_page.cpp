// The tab with the consumer groups, and the offsets and members of the selected one.

#include "gui/window/browser/offset_reset.hpp"
#include "gui/window/browser/pages/pages.hpp"

#include <QDateTimeEdit>
#include <QRegularExpressionValidator>
#include <QSplitter>
#include <QTabBar>
#include <QTabWidget>

#include <algorithm>

namespace glasslog::gui::browser {
namespace {

// Members and lag cost two requests for each group.
constexpr std::size_t described_groups_max = 200;
constexpr std::size_t lagging_partitions_max = 10'000;

struct GroupsQuery {
    QString filter;
    std::string selected;
};

struct GroupsReading {
    Rows groups;
    Rows offsets;
    Rows members;
    PartitionCounts topics;  // those of the selected group
    QString note;
    std::optional<client::ClientError> error;
};

// Returns the partitions with a committed offset or an owner, and the client id of each owner.
std::map<client::TopicPartition, QVariant> owners_of(const client::SurveyedGroup& group) {
    std::map<client::TopicPartition, QVariant> owners;
    for (const auto& [partition, committed] : group.offsets)
        owners[partition] = {};
    for (const client::MemberDescription& member : group.description.members) {
        for (const client::TopicPartition& partition : member.partitions)
            owners[partition] = line_of(member.client_id);
    }
    return owners;
}

// The records that the group has yet to read; without a commit, from the log start on.
QVariant partition_lag(const client::SurveyedGroup& group,
                       const client::TopicPartition& partition,
                       const client::SurveyResult& survey) {
    const auto ends = survey.ends_of(partition);
    if (!ends) return {};
    const auto committed = group.offsets.find(partition);
    const Offset next = committed == group.offsets.end() ? ends->start : committed->second.offset;
    return number(ends->end - std::clamp(next, ends->start, ends->end));
}

Row group_row(const client::SurveyedGroup& group, const client::SurveyResult& survey) {
    std::uint64_t lag = 0;
    bool is_known = group.is_described;
    std::string topics;
    std::string last_topic;
    for (const auto& [partition, owner] : owners_of(group)) {
        const QVariant one = partition_lag(group, partition, survey);
        is_known = is_known && one.isValid();
        lag += one.toULongLong();
        if (std::exchange(last_topic, partition.topic) != partition.topic)
            topics += (topics.empty() ? "" : ", ") + partition.topic;
    }
    const client::GroupDescription& about = group.description;
    return {QString::fromStdString(about.summary.group_id),
            {line_of(about.summary.group_id),
             line_of(about.summary.state),
             group.is_described ? number(about.members.size()) : QVariant(),
             is_known ? number(lag) : QVariant(),
             line_of(about.summary.type),
             number(about.coordinator.node.value()),
             line_of(topics)}};
}

Rows offset_rows(const client::SurveyedGroup& group, const client::SurveyResult& survey) {
    Rows rows;
    for (const auto& [partition, owner] : owners_of(group)) {
        const auto committed = group.offsets.find(partition);
        const auto ends = survey.ends_of(partition);
        rows.push_back(
            {line_of(partition.text()),
             {line_of(partition.topic),
              number(partition.partition.value()),
              committed == group.offsets.end() ? QVariant()
                                               : number(committed->second.offset.value()),
              ends ? number(ends->end.value()) : QVariant(),
              partition_lag(group, partition, survey),
              owner}});
    }
    return rows;
}

Rows member_rows(const client::SurveyedGroup& group) {
    Rows rows;
    for (const client::MemberDescription& member : group.description.members) {
        std::string owned;
        for (const client::TopicPartition& partition : member.partitions)
            owned += (owned.empty() ? "" : ", ") + partition.text();
        const QString id = line_of(member.member_id);
        rows.push_back({id,
                        {line_of(member.client_id),
                         line_of(member.host),
                         line_of(owned),
                         member.instance_id ? line_of(*member.instance_id) : QVariant(),
                         id}});
    }
    std::ranges::sort(rows, std::less(), &Row::key);
    return rows;
}

// The selected group, then those whose name matches, then the others, whose topics may match.
std::vector<std::string> groups_to_describe(const client::SurveyResult& survey,
                                            const GroupsQuery& query) {
    std::vector<std::string> ids;
    for (const auto& [id, group] : survey.groups)
        ids.push_back(id);
    std::ranges::stable_partition(ids, [&](const std::string& id) {
        return line_of(id).contains(query.filter, Qt::CaseInsensitive);
    });
    std::ranges::stable_partition(ids, [&](const std::string& id) { return id == query.selected; });
    ids.resize(std::min(ids.size(), described_groups_max));
    return ids;
}

Result<client::SurveyResult> survey_groups(Link& link, const GroupsQuery& query) {
    TRY(link.refresh());
    client::Survey survey(link.cluster());
    for (const auto& [node, endpoint] : link.view().brokers())
        survey.ask_groups(node);
    TRY(link.finish(survey));
    const std::vector<std::string> ids = groups_to_describe(survey.result(), query);
    for (const std::string& id : ids)
        survey.ask_details(id);
    TRY(link.finish(survey));
    client::PartitionSet partitions;
    for (const std::string& id : ids) {
        for (const auto& [partition, owner] : owners_of(survey.result().groups.at(id))) {
            if (partitions.size() < lagging_partitions_max) partitions.insert(partition);
        }
    }
    survey.ask_ends(partitions);
    TRY(link.finish(survey));
    return survey.take();
}

Result<GroupsReading> read_groups(Link& link, const GroupsQuery& query) {
    const client::SurveyResult survey = TRY(survey_groups(link, query));
    GroupsReading out;
    out.error = survey.error;
    std::size_t match_count = 0;
    for (const auto& [id, group] : survey.groups) {
        Row row = group_row(group, survey);
        const QString words = row.key + u' ' + row.cells.back().toString();
        if (!words.contains(query.filter, Qt::CaseInsensitive)) continue;
        if (++match_count <= rows_max) out.groups.push_back(std::move(row));
        if (id != query.selected) continue;
        out.offsets = offset_rows(group, survey);
        out.members = member_rows(group);
        for (const auto& [partition, owner] : owners_of(group)) {
            if (const client::TopicView* const topic = link.view().find_topic(partition.topic))
                out.topics[line_of(partition.topic)] = int(topic->partitions.size());
        }
    }
    out.note = limit_note(std::max({match_count, out.offsets.size(), out.members.size()}));
    if (out.note.isEmpty() && survey.groups.size() > described_groups_max) {
        out.note =
            QObject::tr(
                "Only %1 groups have members, lag and topics here. Select or filter to see others.")
                .arg(described_groups_max);
    }
    return out;
}

// The fields of a Form that say where the offsets of a group go.
class ResetFields {
public:
    explicit ResetFields(Form& form) {
        to_->addItems({QObject::tr("earliest"),
                       QObject::tr("latest"),
                       QObject::tr("offset"),
                       QObject::tr("time")});
        offset_->setValidator(
            new QRegularExpressionValidator(QRegularExpression(QStringLiteral("[0-9]{0,18}")),
                                            offset_));
        time_->setDisplayFormat(QStringLiteral("yyyy-MM-dd HH:mm:ss"));
        form.add_field(QObject::tr("Where"), choice_);
        form.add_field(QObject::tr("Reset to"), to_);
        form.add_field(QObject::tr("Offset"), offset_);
        form.add_field(QObject::tr("Timestamp"), time_);
        QObject::connect(to_, &QComboBox::currentIndexChanged, &form, [this] { enable(); });
        enable();
    }

    // There must be a topic. The one that was chosen for another group must not stay selected.
    void set_topics(const PartitionCounts& topics) {
        if (!topics.contains(choice_->topic())) choice_->select(topics.begin()->first);
        choice_->set_topics(topics);
    }

    OffsetReset reset_of(const QString& group) const {
        const std::int64_t time_ms =
            std::max<qint64>(0, time_->dateTime().toSecsSinceEpoch()) * 1000;
        const client::StartAt targets[] = {client::Earliest{},
                                           client::Latest{},
                                           Offset(offset_->text().toLongLong()),
                                           WallTime::from_milliseconds(time_ms)};
        return {group.toStdString(),
                choice_->topic().toStdString(),
                choice_->partition(),
                targets[to_->currentIndex()]};
    }

private:
    enum class To : std::uint8_t { earliest, latest, offset, time };

    void enable() {
        offset_->setEnabled(To(to_->currentIndex()) == To::offset);
        time_->setEnabled(To(to_->currentIndex()) == To::time);
    }

    TopicChoice* choice_ = new TopicChoice(QObject::tr("all"));
    QComboBox* to_ = new QComboBox;
    QLineEdit* offset_ = new QLineEdit(QStringLiteral("0"));
    QDateTimeEdit* time_ = new QDateTimeEdit(QDateTime::currentDateTime().addSecs(-3600));
};

class GroupsPage final : public Page {
public:
    explicit GroupsPage(const ClusterAccess& access) : Page(access) {
        auto* const halves = new QSplitter(Qt::Vertical);
        auto* const details = new QTabWidget;
        auto* const tools = new QHBoxLayout;
        tools->addWidget(filter_, 1);
        tools->addWidget(reset_);
        body().addLayout(tools);
        body().addWidget(halves, 1);
        halves->addWidget(groups_);
        halves->addWidget(details);
        halves->setChildrenCollapsible(false);
        halves->setSizes({700, 1000});
        details->setDocumentMode(true);
        details->tabBar()->setAccessibleName(QObject::tr("Details"));
        details->addTab(offsets_, QObject::tr("Offsets and lag"));
        details->addTab(members_, QObject::tr("Members"));
        groups_->on_select = [this] {
            offsets_->set_rows({});
            members_->set_rows({});
            reset_->setEnabled(false);
            refresh();
        };
        reset_->setEnabled(false);
        connect(reset_, &QPushButton::clicked, this, [this] { ask_for_reset(); });
        reset_form_->add_button(QObject::tr("Reset"), [this] { reset(); });
        connect(filter_, &QLineEdit::textChanged, this, [this] { refresh(); });
    }

protected:
    Job reading() override {
        const GroupsQuery query{filter_->text().trimmed(), groups_->selected().toStdString()};
        return [this, query](Link& link) -> Reply {
            auto found = read_groups(link, query);
            if (!found) return failed_reading(found.error());
            return [this, query, all = std::move(*found)] { show_reading(query, all); };
        };
    }

private:
    void ask_for_reset() {
        if (has_members_) {
            return announce(
                QObject::tr("✕ The group has members, which would overwrite the new offsets. Stop "
                            "its consumers first."));
        }
        reset_group_ = groups_->selected();
        reset_fields_.set_topics(topics_);
        reset_form_->ask(QObject::tr("Where should group %1 go on reading? It will repeat or skip "
                                     "messages. This cannot be undone.")
                             .arg(line_of(reset_group_.toStdString())));
    }

    void reset() {
        const Outcomes outcomes{QObject::tr("The offsets were reset."),
                                QObject::tr("Cannot reset the offsets")};
        act([this, outcomes, wanted = reset_fields_.reset_of(reset_group_)](Link& link) {
            return outcome_of(reset_offsets(link, wanted), outcomes);
        });
    }

    void show_reading(const GroupsQuery& query, const GroupsReading& found) {
        groups_->set_rows(found.groups,
                          query.filter.isEmpty() ? QObject::tr("No groups yet.")
                                                 : QObject::tr("Nothing matches the filter."));
        show_problem(found.error, found.note);
        if (groups_->selected().toStdString() != query.selected) return;
        topics_ = found.topics;
        has_members_ = !found.members.empty();
        reset_->setEnabled(!topics_.empty());
        const bool has_group = !found.groups.empty();
        offsets_->set_rows(found.offsets,
                           has_group ? QObject::tr("No committed offsets were found.") : QString());
        members_->set_rows(found.members,
                           has_group ? QObject::tr("No members were found.") : QString());
    }

    QLineEdit* filter_ = make_filter(QObject::tr("Filter by group or topic"));
    QPushButton* reset_ = new QPushButton(QObject::tr("Reset offsets…"));
    Form* reset_form_ = new Form(QObject::tr("Reset offsets"), this);
    ResetFields reset_fields_{*reset_form_};
    QString reset_group_;     // the selection can change while the form is open
    PartitionCounts topics_;  // those of the selected group
    bool has_members_ = false;
    Table* groups_ = new Table(QObject::tr("Consumer groups"),
                               {QObject::tr("Group"),
                                QObject::tr("State"),
                                QObject::tr("Members"),
                                QObject::tr("Lag"),
                                QObject::tr("Protocol"),
                                QObject::tr("Coordinator"),
                                QObject::tr("Topics")});
    Table* offsets_ = new Table(QObject::tr("Offsets and lag"),
                                {QObject::tr("Topic"),
                                 QObject::tr("Partition"),
                                 QObject::tr("Committed offset"),
                                 QObject::tr("Next offset"),
                                 QObject::tr("Lag"),
                                 QObject::tr("Client")});
    Table* members_ = new Table(QObject::tr("Members"),
                                {QObject::tr("Client"),
                                 QObject::tr("Host"),
                                 QObject::tr("Partitions"),
                                 QObject::tr("Instance id"),
                                 QObject::tr("Member id")});
};

}  // namespace

Page* make_groups_page(const ClusterAccess& access) {
    return new GroupsPage(access);
}

}  // namespace glasslog::gui::browser
