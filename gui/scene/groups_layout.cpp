#include "gui/scene/groups_layout.hpp"

#include "gui/model/roles.hpp"
#include "gui/model/sentences.hpp"
#include "gui/scene/theme.hpp"

#include <QStringList>

#include <algorithm>
#include <map>

namespace glasslog::gui {
namespace {

using trace::GroupPicture;
using trace::MemberPicture;
using trace::NodePicture;

constexpr qreal margin = 16;
constexpr qreal padding = 10;
constexpr qreal group_height = 102;  // with the gap below
constexpr qreal member_height = 40;
constexpr qreal member_width_min = 96;
constexpr qreal member_width_max = 220;
constexpr qreal more_width = 76;  // "+12 more"
constexpr qreal line_height = 19;
constexpr std::size_t shown_groups_max = 3;

// The offsets that consumers can read: [start, end).
struct Readable {
    Offset start{0};
    Offset end{0};
};

using Readables = std::map<std::string, Readable>;

Readable readable_of(const trace::Snapshot& now, const trace::PartitionName& partition) {
    Readable out;
    auto at = now.replicas->lower_bound({partition, no_node});
    for (; at != now.replicas->end() && at->first.name == partition; ++at) {
        out.start = std::max(out.start, at->second->log_start);
        out.end = std::max(out.end, at->second->high_watermark);
    }
    return out;
}

std::int64_t lag_at(Offset committed, const Readable& readable) {
    return readable.end - std::min(std::max(committed, readable.start), readable.end);
}

// An assigned partition without a committed offset counts from its start.
std::int64_t lag_of(const GroupPicture& group, const Readables& readables) {
    std::map<std::string, Offset> offsets = group.committed;
    for (const auto& [id, member] : group.members) {
        for (const std::string& partition : member.partitions)
            offsets.try_emplace(partition, 0);
    }
    std::int64_t lag = 0;
    for (const auto& [partition, offset] : offsets) {
        const auto readable = readables.find(partition);
        if (readable != readables.end()) lag += lag_at(offset, readable->second);
    }
    return lag;
}

bool is_rebalancing(const GroupPicture& group) {
    return !group.state.empty() && group.state != "Stable" && group.state != "Empty";
}

// Draws one group into its box.
class GroupBox {
public:
    GroupBox(Scene& scene, const trace::Snapshot& now, const GroupPicture& group, QRectF box)
        : scene_(scene), now_(now), group_(group), box_(box) {}

    void draw(const QString& name, std::int64_t lag) {
        const bool is_moving = is_rebalancing(group_);
        Look look = Look::framed(is_moving ? theme::quorum : theme::outline,
                                 is_moving ? 2.4 : 1,
                                 theme::panel,
                                 8);
        if (is_moving) look.dash = Qt::DotLine;
        scene_.rectangle(box_, look, QStringLiteral("group:") + name);
        draw_header(name, lag);
        draw_members();
        draw_notes();
    }

private:
    qreal left() const { return box_.left() + padding; }

    qreal right() const { return box_.right() - padding; }

    QPointF add_text(QPointF at, qreal limit, const QString& text, const Letters& letters);
    const NodePicture* node_named(const std::string& name) const;
    QString partitions_text(const MemberPicture& member) const;
    void draw_header(const QString& name, std::int64_t lag);
    void draw_members();
    void draw_member(const MemberPicture& member, QRectF box);
    void draw_notes();

    Scene& scene_;
    const trace::Snapshot& now_;
    const GroupPicture& group_;
    QRectF box_;
};

// The text is shortened at the x `limit`. Returns where the next one begins.
QPointF GroupBox::add_text(QPointF at, qreal limit, const QString& text, const Letters& letters) {
    const qreal width = std::min(letters.width(text), limit - at.x());
    if (width <= 0) return at;
    scene_.text({at.x(), at.y() - 9, width, 18}, text, letters);
    return at + QPointF(width + padding, 0);
}

const NodePicture* GroupBox::node_named(const std::string& name) const {
    for (const auto& [id, node] : *now_.nodes) {
        if (node->name == name) return &*node;
    }
    return nullptr;
}

void GroupBox::draw_header(const QString& name, std::int64_t lag) {
    const Letters strong = Letters::strong(theme::ink);
    const QString lag_text = tr("lag %1").arg(lag);
    const qreal limit = right() - strong.width(lag_text) - padding;
    QPointF at(left(), box_.top() + 15);
    scene_.text_at({limit + padding, at.y()}, lag_text, strong);
    at = add_text(at, box_.center().x(), name, strong);
    if (is_rebalancing(group_))
        at = add_text(at, limit, tr("↻ rebalance"), Letters::strong(theme::quorum));
    QStringList facts;
    if (!group_.state.empty()) {
        const QString number = group_.protocol == "classic" ? tr("generation %1") : tr("epoch %1");
        facts << shown(group_.state) << number.arg(group_.generation);
    }
    facts << tr("coordinator %1").arg(shown(now_.node_name(group_.coordinator)));
    add_text(at, limit, facts.join(QStringLiteral(" · ")), Letters::small(theme::secondary));
}

void GroupBox::draw_members() {
    std::vector<const MemberPicture*> members;
    for (const auto& [id, member] : group_.members)
        members.push_back(&member);
    std::ranges::stable_sort(members, {}, &MemberPicture::client);
    const qreal room = right() - left() - more_width;
    const qreal slot =
        std::clamp(room / std::max(1.0, qreal(members.size())), member_width_min, member_width_max);
    QRectF box(left(), box_.top() + 30, slot - padding, member_height);
    std::size_t drawn = 0;
    for (; drawn < members.size() && box.right() <= left() + room; box.translate(slot, 0))
        draw_member(*members[drawn++], box);
    const QPointF rest(box.left(), box.center().y());
    const Letters letters = Letters::small(theme::secondary);
    if (group_.state == "Empty" && members.empty()) scene_.text_at(rest, tr("no members"), letters);
    if (drawn < members.size())
        scene_.text_at(rest, tr("+%1 more").arg(members.size() - drawn), letters);
}

QString GroupBox::partitions_text(const MemberPicture& member) const {
    if (member.partitions.empty()) return is_rebalancing(group_) ? tr("waiting") : tr("idle");
    QStringList names;
    for (const std::string& partition : member.partitions)
        names << shown(partition);
    return names.join(QStringLiteral(", "));
}

// A member whose process has crashed keeps its partitions until its session ends.
void GroupBox::draw_member(const MemberPicture& member, QRectF box) {
    const NodePicture* const node = node_named(member.client);
    QString fault;
    if (node != nullptr && has_crashed(*node)) fault = tr("✕ crashed");
    if (node != nullptr && node->state == trace::NodeState::paused) fault = tr("❚❚ paused");
    const QColor color = fault.isEmpty() ? theme::ink : theme::trouble;
    const QColor fill = member.partitions.empty() ? theme::paper : theme::owning;
    Look look = Look::framed(color, 1.6, fill, member_height / 2);
    if (!fault.isEmpty()) look.dash = Qt::DashLine;
    scene_.rectangle(box,
                     look,
                     node == nullptr ? QString() : QStringLiteral("node:%1").arg(node->id.value()));
    const QRectF line(box.left() + 8, box.top() + 3, box.width() - 16, 18);
    const QString title = shown(member.client) + QLatin1Char(' ') + fault;
    scene_.text(line, title.trimmed(), Letters::strong(color).aligned(Qt::AlignHCenter));
    const Letters letters = Letters::small(theme::ink).aligned(Qt::AlignHCenter);
    QString text = partitions_text(member);
    if (member.partitions.size() > 1 && letters.width(text) > line.width())
        text = tr("%1 partitions").arg(member.partitions.size());
    scene_.text(line.translated(0, 16), text, letters);
}

void GroupBox::draw_notes() {
    QPointF at(left(), box_.bottom() - 13);
    const trace::ProcessingPicture& work = group_.processing;
    const Letters bad = Letters::small(theme::trouble, true);
    if (work.count > 0)
        at = add_text(at, right(), tr("processed: %1").arg(work.count), Letters::small(theme::ink));
    if (work.repeated > 0) at = add_text(at, right(), tr("twice: %1").arg(work.repeated), bad);
    if (work.skipped > 0) at = add_text(at, right(), tr("skipped: %1").arg(work.skipped), bad);
    if (!group_.refusal) return;
    const QString text = tr("last refused commit: %1, %2")
                             .arg(shown(group_.refusal->client), error_name(group_.refusal->error));
    add_text(at, right(), text, bad);
}

}  // namespace

qreal groups_height(std::size_t group_count) {
    const qreal boxes = qreal(std::clamp<std::size_t>(group_count, 1, shown_groups_max));
    return boxes * group_height + (group_count > shown_groups_max ? line_height : 0);
}

Scene layout_groups(const trace::Snapshot& now, QSizeF size) {
    Scene scene(size);
    const Letters letters = Letters::small(theme::secondary);
    if (now.groups->empty()) {
        scene.text_at({margin, 20}, tr("No groups yet."), letters);
        return scene;
    }
    Readables readables;
    for (const auto& [key, log] : *now.replicas)
        readables[key.name.text()] = readable_of(now, key.name);
    std::vector<std::string> names;
    for (const auto& [name, group] : *now.groups)
        names.push_back(name);
    std::ranges::stable_partition(names, [&](const std::string& name) {
        return names.size() <= shown_groups_max || !now.groups->at(name)->members.empty();
    });
    QRectF box(margin, 2, size.width() - 2 * margin, group_height - 6);
    std::size_t drawn = 0;
    for (; drawn < std::min(names.size(), shown_groups_max); ++drawn) {
        const GroupPicture& group = *now.groups->at(names[drawn]);
        GroupBox(scene, now, group, box).draw(shown(names[drawn]), lag_of(group, readables));
        box.translate(0, group_height);
    }
    if (drawn < names.size())
        scene.text_at({margin, box.top() + 6}, tr("+%1 more").arg(names.size() - drawn), letters);
    return scene;
}

qreal draw_committed_offsets(Scene& scene,
                             const trace::Snapshot& now,
                             const trace::PartitionName& partition,
                             qreal top,
                             const std::function<qreal(Offset)>& x_of) {
    const Letters letters = Letters::small(theme::ink, true);
    std::size_t drawn = 0;
    for (const auto& [name, group] : *now.groups) {
        const auto committed = group->committed.find(partition.text());
        if (committed == group->committed.end()) continue;
        if (++drawn > shown_groups_max) break;
        const Offset offset = committed->second;
        const QString text = tr("%1: committed offset %2 · lag %3")
                                 .arg(shown(name),
                                      QString::number(offset.value()),
                                      QString::number(lag_at(offset, readable_of(now, partition))));
        const QPointF at(x_of(offset), top + 5);
        const QPointF across(6, 0);
        const QPointF down(0, 7);
        scene.polygon(QPolygonF({at - down, at + across, at + down, at - across}),
                      Look::framed(theme::ink, 1.6, theme::owning));
        const qreal width = letters.width(text);
        const bool fits = at.x() + 12 + width < scene.size().width() - margin;
        scene.text_at(at + QPointF(fits ? 11 : -11 - width, 0), text, letters);
        top += line_height;
    }
    return top;
}

bool is_former_owner(const trace::Snapshot& now, const trace::ClientPicture& client) {
    const std::string name = now.node_name(client.node);
    bool was_member = false;
    for (const auto& [group_id, group] : *now.groups) {
        if (std::ranges::count(group->removed, name, &trace::RemovalPicture::client) > 0)
            was_member = true;
        for (const auto& [id, member] : group->members) {
            if (member.client != name) continue;
            if (std::ranges::count(member.partitions, client.name.text()) > 0) return false;
            was_member = true;
        }
    }
    return was_member && client.produced == 0;
}

}  // namespace glasslog::gui
