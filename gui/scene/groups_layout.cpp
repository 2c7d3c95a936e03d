#include "gui/scene/groups_layout.hpp"

#include "gui/model/partitions.hpp"
#include "gui/model/roles.hpp"
#include "gui/model/text/sentences.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using trace::GroupPicture;
using trace::MemberPicture;
using trace::NodePicture;

constexpr double groups_margin = 16;
constexpr double group_padding = 10;
constexpr double group_height = 106;  // with the gap below
constexpr double member_height = 40;
constexpr double member_width_min = 96;
constexpr double member_width_max = 220;
constexpr double more_members_width = 76;  // "+12 more"
constexpr double offset_line_height = 19;
constexpr double group_name_width_min = 90;  // for a group's name beside its offset
constexpr std::size_t shown_groups_max = 3;
constexpr std::size_t shown_offsets_max = 4;  // under one log
constexpr double queue_height = 46;
constexpr double queued_width = 78;
constexpr std::size_t shown_queues_max = 2;  // for each share group

bool is_rebalancing(const GroupPicture& group) {
    return !group.state.empty() && group.state != trace::GroupState::stable &&
           group.state != trace::GroupState::empty;
}

// Draws one group into its box.
class GroupBox {
public:
    GroupBox(Scene& scene, const View& view, const GroupPicture& group, Box box)
        : scene_(scene), view_(view), group_(group), box_(box) {}

    void draw(const std::string& name, std::int64_t lag) {
        const bool is_moving = is_rebalancing(group_);
        Look look = Look::framed(is_moving ? Color::quorum : Color::outline,
                                 is_moving ? 2.4 : 1,
                                 Color::panel,
                                 8);
        if (is_moving) look.dash = Dash::dotted;
        const std::string id = "group:" + name;
        if (view_.selected == id) scene_.rectangle(box_.grown(4), Look::solid(Color::halo, 10));
        scene_.rectangle(box_, look, id);
        draw_header(name, lag);
        draw_members();
        draw_notes();
    }

private:
    double left() const { return box_.left() + group_padding; }

    double right() const { return box_.right() - group_padding; }

    Point add_text(Point at, double limit, const std::string& text, const Letters& letters);
    const NodePicture* node_named(const std::string& name) const;
    std::string partitions_text(const MemberPicture& member) const;
    std::string count_text(const MemberPicture& member) const;
    void draw_header(const std::string& name, std::int64_t lag);
    void draw_members();
    void draw_member(const MemberPicture& member, Box box);
    void draw_notes();

    Scene& scene_;
    const View& view_;
    const GroupPicture& group_;
    Box box_;
};

// The text is shortened at the x `limit`. Returns where the next one begins.
Point GroupBox::add_text(Point at, double limit, const std::string& text, const Letters& letters) {
    const double width = std::min(letters.width(text), limit - at.x);
    if (width <= 0) return at;
    scene_.text({at.x, at.y - 9, width, 18}, text, letters);
    return at + Point(width + group_padding, 0);
}

const NodePicture* GroupBox::node_named(const std::string& name) const {
    for (const auto& [id, node] : *view_.now.nodes) {
        if (node->name == name) return &*node;
    }
    return nullptr;
}

void GroupBox::draw_header(const std::string& name, std::int64_t lag) {
    const Letters strong = Letters::strong(Color::ink);
    const std::string lag_text = view_.tr("lag %1", lag);
    const double limit = right() - strong.width(lag_text) - group_padding;
    Point at(left(), box_.top() + 15);
    scene_.text_at({limit + group_padding, at.y}, lag_text, strong);
    at = add_text(at, box_.center().x, name, strong);
    if (is_rebalancing(group_))
        at = add_text(at, limit, view_.tr("↻ rebalance"), Letters::strong(Color::quorum));
    std::vector<std::string> facts;
    if (!group_.state.empty()) {
        facts.push_back(group_.state.text());
    }
    if (!group_.state.empty() && group_.generation >= 0) {  // no API has that of a classic group
        facts.push_back(group_.protocol == trace::GroupProtocol::classic
                            ? view_.tr("generation %1", group_.generation)
                            : view_.tr("epoch %1", group_.generation));
    }
    facts.push_back(view_.tr("coordinator %1", view_.now.node_name(group_.coordinator)));
    const Letters letters = Letters::small(Color::secondary);
    while (!facts.empty() && at.x + letters.width(join(facts, " · ")) > limit)
        facts.pop_back();  // the inspector has them all
    add_text(at, limit, join(facts, " · "), letters);
}

void GroupBox::draw_members() {
    std::vector<const MemberPicture*> members;
    for (const auto& [id, member] : group_.members)
        members.push_back(&member);
    std::ranges::stable_sort(members, {}, &MemberPicture::client);
    const bool is_full = member_width_min * double(members.size()) > right() - left();
    const double room = right() - left() - (is_full ? more_members_width : 0);
    const double slot = std::clamp(room / std::max(1.0, double(members.size())),
                                   member_width_min,
                                   member_width_max);
    Box box(left(), box_.top() + 30, slot - group_padding, member_height);
    std::size_t drawn = 0;
    for (; drawn < members.size() && box.right() <= left() + room; box.translate(slot, 0))
        draw_member(*members[drawn++], box);
    const Point rest(box.left(), box.center().y);
    const Letters letters = Letters::small(Color::secondary);
    if (group_.state == trace::GroupState::empty && members.empty())
        scene_.text_at(rest, view_.tr("no members"), letters);
    if (drawn < members.size())
        scene_.text_at(rest, view_.tr("+%1 more", members.size() - drawn), letters);
}

std::string GroupBox::partitions_text(const MemberPicture& member) const {
    if (member.partitions.empty())
        return is_rebalancing(group_) ? view_.tr("waiting") : view_.tr("idle");
    return join(member.partitions, ", ");
}

std::string GroupBox::count_text(const MemberPicture& member) const {
    if (group_.protocol != trace::GroupProtocol::streams)
        return view_.tr(plural("%1 partition", "%1 partitions", member.partitions.size()));
    const auto standby = std::ranges::count_if(member.partitions, [](const std::string& task) {
        return task.ends_with(trace::standby_suffix);
    });
    return view_.tr("%1 active, %2 standby", std::ssize(member.partitions) - standby, standby);
}

// A member whose process has crashed keeps its partitions until its session ends.
void GroupBox::draw_member(const MemberPicture& member, Box box) {
    const NodePicture* const node = node_named(member.client);
    std::string fault;
    if (node != nullptr && has_crashed(*node)) fault = view_.tr("✕ crashed");
    if (node != nullptr && node->state == trace::NodeState::paused) fault = view_.tr("❚❚ paused");
    const Color color = fault.empty() ? Color::ink : Color::trouble;
    const Color fill = member.partitions.empty() ? Color::paper : Color::owning;
    Look look = Look::framed(color, 1.6, fill, member_height / 2);
    if (!fault.empty()) look.dash = Dash::dashed;
    const std::string id = node == nullptr ? std::string() : node_id(node->id);
    if (!id.empty() && id == view_.selected)
        scene_.rectangle(box.grown(4), Look::solid(Color::halo, box.height / 2));
    scene_.rectangle(box, look, id);
    const Box line(box.left() + 8, box.top() + 3, box.width - 16, 18);
    const std::string title = fault.empty() ? member.client : member.client + ' ' + fault;
    scene_.text(line, title, Letters::strong(color).centred().fitted(title, line.width));
    const Letters letters = Letters::small(Color::ink).centred();
    std::string text = partitions_text(member);
    if (member.partitions.size() > 1 && letters.width(text) > line.width) text = count_text(member);
    scene_.text(line.translated(0, 16), text, letters);
}

void GroupBox::draw_notes() {
    Point at(left(), box_.bottom() - 13);
    const trace::ProcessingPicture& work = group_.processing;
    const Letters bad = Letters::small(Color::trouble, true);
    if (work.count > 0)
        at = add_text(at,
                      right(),
                      view_.tr("processed: %1", work.count),
                      Letters::small(Color::ink));
    if (work.repeated > 0) at = add_text(at, right(), view_.tr("twice: %1", work.repeated), bad);
    if (work.skipped > 0) at = add_text(at, right(), view_.tr("skipped: %1", work.skipped), bad);
    if (!group_.refusal) return;
    const std::string text = view_.tr("last refused commit: %1, %2",
                                      group_.refusal->client,
                                      error_name(group_.refusal->error));
    add_text(at, right(), text, bad);
}

// The height of the rows under a share group.
double queues_height(const GroupPicture& group) {
    return queue_height * double(std::min(group.queues.size(), shown_queues_max));
}

// Its offset and delivery count, and below them its state, or its member with the time that is
// left.
void draw_queued(
    Scene& scene, const View& view, Offset offset, const trace::QueuedPicture& record, Box box) {
    Look look = Look::framed(Color::outline, 1, Color::paper, 4);
    Color color = Color::ink;
    std::string state = view.tr("available");
    if (record.state == trace::ShareState::acquired) {
        const std::int64_t tenths =
            std::max<std::int64_t>((record.lock_end - view.time).milliseconds() + 99, 0) / 100;
        look = Look::framed(Color::ink, 2, Color::owning, 4);
        state = record.member + ' ' +
                (tenths < 100 ? view.tr("%1.%2 s", tenths / 10, tenths % 10)
                              : std::to_string(tenths / 10) + " s");
    } else if (record.state == trace::ShareState::acknowledged) {
        look.color = Color::consumed;
        state = view.tr("accepted");
    } else if (record.state == trace::ShareState::archived ||
               record.state == trace::ShareState::archiving) {
        color = Color::trouble;
        look = Look::framed(color, 1.6, Color::trouble_pale, 4);
        look.dash = Dash::dashed;
        state = record.state == trace::ShareState::archived ? view.tr("archived")
                                                            : view.tr("archiving");
    }
    scene.rectangle(box, look);
    const Box line(box.left() + 2, box.top() + 2, box.width - 4, 18);
    const std::string title =
        std::to_string(offset.value()) +
        (record.deliveries > 0 ? " · " + std::to_string(record.deliveries) + "x" : "");
    scene.text(line, title, Letters::strong(color).centred().fitted(title, line.width));
    scene.text(line.translated(0, 17),
               state,
               Letters::small(color).centred().fitted(state, line.width));
}

// The records around the start offset, as far as they are committed.
void draw_queue(Scene& scene,
                const View& view,
                const std::string& name,
                const trace::QueuePicture& queue,
                Box row) {
    const auto partition = partition_named(name);
    const Offset end =
        queue.start + (partition ? lag_at(queue.start, replicas_of(view.now, *partition)) : 0);
    scene.text({row.left(), row.top() + 2, queued_width - 6, 18},
               name,
               Letters::strong(Color::ink).fitted(name, queued_width - 6));
    scene.text({row.left(), row.top() + 19, queued_width - 6, 18},
               view.tr("start %1", queue.start),
               Letters::small(Color::secondary));
    const auto count = static_cast<std::int64_t>(row.width / queued_width) - 1;
    const std::int64_t before = std::min(
        std::max({count / 4, std::min<std::int64_t>(3, count - 2), count - (end - queue.start)}),
        trace::queued_before_count);
    Offset offset = std::max({queue.start - before, queue.first, Offset(0)});
    for (std::int64_t i = 1; i <= count && offset < end; ++i, offset = offset + 1) {
        const auto found = queue.records.find(offset);
        if (found == queue.records.end() && offset < queue.start) continue;
        const Box box(row.left() + double(i) * queued_width,
                      row.top(),
                      queued_width - 4,
                      queue_height - 7);
        draw_queued(scene,
                    view,
                    offset,
                    found == queue.records.end() ? trace::QueuedPicture() : found->second,
                    box);
    }
}

}  // namespace

double groups_height(const trace::Snapshot& all) {
    const std::size_t count = all.groups->size();
    const double boxes = double(std::clamp<std::size_t>(count, 1, shown_groups_max));
    double queues = 0;
    for (const auto& [name, group] : *all.groups)
        queues = std::min(queues + queues_height(*group), 2 * shown_queues_max * queue_height);
    return boxes * group_height + queues + (count > shown_groups_max ? offset_line_height : 0);
}

Scene layout_groups(const View& view) {
    const trace::Snapshot& now = view.now;
    Scene scene(view.size);
    const Letters letters = Letters::small(Color::secondary);
    if (now.groups->empty()) {
        scene.text_at({groups_margin, 20}, view.tr("No groups yet."), letters);
        return scene;
    }
    std::vector<std::string> names;
    for (const auto& [name, group] : *now.groups)
        names.push_back(name);
    std::ranges::stable_partition(names, [&](const std::string& name) {
        return names.size() <= shown_groups_max || !now.groups->at(name)->members.empty();
    });
    std::ranges::stable_partition(names, [&](const std::string& name) {
        return names.size() <= shown_groups_max ||
               std::ranges::count(view.highlights, "group:" + name) > 0;
    });
    Box box(groups_margin, 6, view.size.width - 2 * groups_margin, group_height - 10);
    std::size_t drawn = 0;
    for (; drawn < std::min(names.size(), shown_groups_max); ++drawn) {
        const GroupPicture& group = *now.groups->at(names[drawn]);
        GroupBox(scene, view, group, box).draw(names[drawn], lag_of(now, group));
        Box row(box.left(), box.bottom() + 10, box.width, queue_height);
        auto queue = group.queues.begin();
        for (std::size_t i = 0; i < std::min(group.queues.size(), shown_queues_max);
             ++i, ++queue, row.translate(0, queue_height))
            draw_queue(scene, view, queue->first, queue->second, row);
        box.translate(0, group_height + queues_height(group));
    }
    if (drawn < names.size())
        scene.text_at({groups_margin, box.top() + 6},
                      view.tr("+%1 more", names.size() - drawn),
                      letters);
    scene.highlight(view.highlights);
    return scene;
}

double draw_committed_offsets(Scene& scene,
                              const View& view,
                              const trace::PartitionName& partition,
                              double top,
                              const std::function<double(Offset)>& x_of) {
    const Letters letters = Letters::small(Color::ink, true);
    std::size_t drawn = 0;
    for (const auto& [name, group] : *view.now.groups) {
        const auto committed = group->committed.find(partition.text());
        if (committed == group->committed.end()) continue;
        if (++drawn > shown_offsets_max) break;
        const Offset offset = committed->second;
        const auto lag = lag_at(offset, replicas_of(view.now, partition));
        const auto label = [&](const std::string& shown) {
            return view.tr("%1: committed offset %2 · lag %3", shown, offset, lag);
        };
        const Point at(x_of(offset), top + 5);
        const double room = std::max(at.x, scene.size().width - groups_margin - at.x) - 14;
        const std::string text = label(
            letters.elide(name, std::max(group_name_width_min, room - letters.width(label("")))));
        const Point across(6, 0);
        const Point down(0, 7);
        scene.polygon(Polygon({at - down, at + across, at + down, at - across}),
                      Look::framed(Color::ink, 1.6, Color::owning));
        const double width = letters.width(text);
        const bool fits = at.x + 12 + width < scene.size().width - groups_margin;
        scene.text_at({fits ? at.x + 11 : std::max(2.0, at.x - 11 - width), at.y}, text, letters);
        top += offset_line_height;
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
