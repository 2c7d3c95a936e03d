#include "gui/model/objects.hpp"
#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>
#include <cmath>

namespace glasslog::gui::staging {
namespace {

// Returns the center of the crown of a row whose label is beside its tiles.
Point crown_place(const RowPlan& row, const Density& density) {
    const Point left(row.box.x, row.box.center().y);
    return left + (density.label_width < 120 ? Point(16, 8) : Point(20, 0));
}

// Draws the label of one log, in the style of the plan.
class LogLabel {
public:
    LogLabel(const Canvas& canvas, const BrokerPlan& card, const RowPlan& row)
        : canvas_(canvas),
          scene_(canvas.scene),
          tr_(canvas.tr),
          row_(row),
          role_(role_of(canvas, card, row)),
          number_(std::to_string(row.partition->name.partition.value())),
          has_topics_(canvas.model.topics.size() > 1),
          is_up_(card.broker->node.is_up()),
          color_(is_up_ ? Color::text : Color::text_soft) {}

    // Each returns the box of the label.
    Box draw_above() const;
    Box draw_leader() const;
    Box draw_follower() const;
    Box draw_thin() const;

private:
    void draw_sign(Point center, double size) const;
    void draw_topic_and_number(Point at, const Letters& letters, double room) const;

    Box left_of_tiles() const {
        return {row_.box.x, row_.box.y, row_.strip.x - row_.box.x - 16, row_.box.height};
    }

    const Canvas& canvas_;
    Scene& scene_;
    const Translator& tr_;
    const RowPlan& row_;
    TextRun role_;
    std::string number_;
    bool has_topics_;
    bool is_up_;
    Color color_;
};

void LogLabel::draw_sign(Point center, double size) const {
    if (row_.log->role == ReplicaRole::follower)
        return draw_icon(scene_, Icon::warning, center, Color::harm, size * 0.9);
    if (row_losing_crown(canvas_.plan, row_) != nullptr) return;
    const std::size_t first = canvas_.drawn_count();
    draw_icon(scene_, Icon::crown, center, Color::text, size * (0.4 + 0.6 * row_.growth));
    scene_.fade(first, row_.growth * (is_up_ ? 1 : 0.28));
}

// Draws "orders · 2". Only the name of the topic may be shortened.
void LogLabel::draw_topic_and_number(Point at, const Letters& letters, double room) const {
    const std::string number = "· " + number_;
    const double rest = room - letters.width(number) - 2;
    const Box name = draw_name(scene_, at, canvas_.name_of(row_.topic->name), letters, rest);
    draw_text(scene_, {name.right() + 2, at.y}, number, letters);
}

Box LogLabel::draw_above() const {
    const int pixels = std::max(canvas_.plan.density.tile_pixels - 2, 16);
    const Letters strong{color_, pixels, Weight::semibold};
    const double room = row_.box.width * (row_.box.width < 380 && !has_topics_ ? 0.7 : 0.58);
    const Point start(row_.box.x + 6, row_.box.y + 16);
    const bool is_plain = canvas_.view.layer == Layer::records &&
                          row_.topic->partitions.size() == 1 && row_.topic->replica_count == 1;
    const std::string topic = canvas_.name_of(row_.topic->name);
    double end = 0;
    if (is_plain) {
        end = draw_kind_and_name(scene_, start, tr_("topic"), {topic, strong}, room);
    } else {
        if (row_.is_large()) draw_sign(start + Point(11, -1), 23);
        const Point at = start + Point(row_.is_large() ? 29 : 0, 0);
        const std::string partition =
            has_topics_ ? tr_("partition %1", number_) : tr_("Partition %1", number_);
        end = at.x;
        if (has_topics_) end = draw_name(scene_, at, topic, strong, room / 2).right() + 4;
        const Letters letters = has_topics_ ? Letters{Color::text_soft, pixels} : strong;
        end = draw_fitting(scene_, {end, at.y}, {partition, number_}, letters, start.x + room - end)
                  .right();
        Letters role = role_.letters;
        role.pixels = pixels - 2;
        const Box drawn =
            draw_fitting(scene_, {end + 8, at.y + 1}, {role_.text}, role, start.x + room - end - 8);
        if (!drawn.empty()) end = drawn.right();
    }
    return {row_.box.x, row_.box.y + 2, end + 2 - row_.box.x, 27};
}

Box LogLabel::draw_leader() const {
    const Density& density = canvas_.plan.density;
    const bool is_narrow = density.label_width < 120;
    const int pixels = is_narrow                  ? 14
                       : density.tile_pixels > 17 ? 17
                       : density.tile_pixels > 14 ? 16
                                                  : 15;
    const double y = row_.box.center().y;
    const double x = row_.box.x + (is_narrow ? 8 : 38);
    const double room = row_.strip.x - x - 8;
    const Point upper(x, y - pixels * 0.6 * row_.growth);
    Point lower(x, y + pixels * 0.67);
    const Letters strong{color_, pixels, Weight::bold};
    if (has_topics_) {
        draw_topic_and_number(upper, strong, room);
    } else {
        draw_fitting(scene_, upper, {tr_("Partition %1", number_), number_}, strong, room);
    }
    Letters role = role_.letters;
    role.pixels = std::max(pixels - 2, type::pixels_min);
    if (!is_narrow) {
        draw_sign(crown_place(row_, density), 24);
    } else if (role.width(role_.text) <= room - 20) {
        draw_sign(lower + Point(8, -1), 18);
        lower.x += 20;
    }
    // The role appears as the row grows, since a small row has room for only one line.
    const std::size_t first = canvas_.drawn_count();
    draw_name(scene_, lower, role_.text, role, x + room + 4 - lower.x);
    if (row_.growth < 1) scene_.fade(first, row_.growth * row_.growth);
    return left_of_tiles();
}

Box LogLabel::draw_follower() const {
    const Density& density = canvas_.plan.density;
    const bool is_narrow = density.label_width < 120;
    const bool is_warned = is_up_ && row_.log->has_fallen_behind();
    const Point at(row_.box.x + (!is_narrow ? 38 : is_warned ? 24 : 8), row_.strip.center().y);
    // A full row has no room for the words "out of sync".
    if (is_warned)
        draw_icon(scene_, Icon::warning, at - Point(is_narrow ? 11 : 18, 0), Color::warning, 17);
    const double room = row_.strip.x - at.x - 6;
    const Letters letters{role_.letters.color, density.tile_pixels > 14 ? 15 : 14};
    if (has_topics_) {
        draw_topic_and_number(at, letters, room);
    } else if (!is_up_) {
        draw_fitting(scene_, at, {tr_("copy of %1", number_), number_}, letters, room);
    } else {
        draw_fitting(scene_,
                     at,
                     {tr_("follower of %1", number_), tr_("follows %1", number_), number_},
                     letters,
                     room);
    }
    return left_of_tiles();
}

Box LogLabel::draw_thin() const {
    const Point at(row_.box.x + 26, row_.box.center().y);
    const bool is_special = role_.letters.color != Color::text_soft;
    const Letters letters{is_special ? role_.letters.color : color_, 14, Weight::bold};
    draw_sign(at - Point(13, 1), 18);
    if (has_topics_) {
        draw_topic_and_number(at, letters, row_.strip.x - at.x - 6);
    } else {
        draw_fitting(scene_,
                     at - Point(2, 0),
                     {"P" + number_, number_},
                     letters,
                     row_.strip.x - at.x);
    }
    return left_of_tiles().adjusted(0, 0, 9, 0);
}

bool is_row_highlighted(const Canvas& canvas, const RowPlan& row) {
    return row.is_main && std::ranges::any_of(canvas.view.highlights, [&](const std::string& id) {
               return partition_in(id) == row.partition->name;
           });
}

}  // namespace

const RowPlan* row_losing_crown(const Plan& plan, const RowPlan& heir) {
    const RowStyle style = plan.density.style;
    if (heir.growth >= 1 || heir.log->role != ReplicaRole::leader) return nullptr;
    if (style != RowStyle::beside) return nullptr;
    for (const BrokerPlan& card : plan.brokers) {
        for (const RowPlan& row : card.rows) {
            if (row.partition == heir.partition && !row.is_large() && row.growth > 0) return &row;
        }
    }
    return nullptr;
}

void draw_gliding_crowns(const Canvas& canvas) {
    const Density& density = canvas.plan.density;
    for (const BrokerPlan& card : canvas.plan.brokers) {
        for (const RowPlan& row : card.rows) {
            const RowPlan* const former = row_losing_crown(canvas.plan, row);
            if (former == nullptr) continue;
            const Point to = crown_place(row, density);
            // A row grows fastest at first, but the eye must see the crown set off.
            const double part = ease_in_out(1 - std::cbrt(1 - row.growth));
            const double y = std::lerp(crown_place(*former, density).y, to.y, part);
            draw_icon(canvas.scene, Icon::crown, {to.x, y});
        }
    }
}

TextRun role_of(const Canvas& canvas, const BrokerPlan& card, const RowPlan& row) {
    const Translator& tr = canvas.tr;
    const auto special = [](Color color) { return Letters{color, 14, Weight::semibold}; };
    const bool is_chosen = row.partition->leader == card.broker->node.id;
    if (!card.broker->node.is_up() && !row.is_main) return {tr("offline copy"), type::note};
    if (row.log->role == ReplicaRole::follower) {
        if (row.is_main) return {tr("no leader"), special(Color::harm)};
        if (row.log->is_new_copy) return {tr("copying"), type::note};
        if (!row.log->is_in_sync) return {tr("out of sync"), special(Color::warning)};
        return {tr("follower"), type::note};
    }
    if (!card.broker->node.is_up()) return {tr("was leader"), type::note};
    if (!is_chosen) return {tr("old leader"), special(Color::warning)};
    if (row.log->is_new_leader) return {tr("new leader"), special(Color::accent)};
    return {tr("leader"), type::note};
}

Control replica_control(const Canvas& canvas, const BrokerPlan& card, const RowPlan& row, Box box) {
    const PartitionName& partition = row.partition->name;
    const std::string& broker = card.broker->node.name;
    return canvas.selecting({.id = "replica/" + broker + "/" + partition.text(),
                             .box = box,
                             .name = canvas.tr("Partition %1 of %2 on %3",
                                               partition.partition,
                                               canvas.name_of(partition.topic),
                                               canvas.name_of(broker)),
                             .value = role_of(canvas, card, row).text,
                             .corner = 8},
                            {Subject::Kind::replica, {partition, {}, {}}, broker});
}

void draw_log(const Canvas& canvas, const BrokerPlan& card, const RowPlan& row) {
    const RowStyle style = canvas.plan.density.style;
    const Box well = style == RowStyle::shelf ? row.box.adjusted(0, 32, 0, -2) : row.box;
    const double corner = style == RowStyle::shelf ? 12 : style == RowStyle::thin ? 7 : 10;
    double labels_left = row.strip.x - 12;
    if (row.is_large() || style == RowStyle::shelf) {
        const bool is_aimed = row.is_main && row.topic->partitions.size() > 1 &&
                              aimed_partition(canvas) == row.partition->name;
        const std::size_t first = canvas.drawn_count();
        canvas.scene.rectangle(well,
                               Look::solid(is_aimed ? Color::accent_pale : Color::well, corner));
        if (!card.broker->node.is_up()) canvas.scene.fade(first, 0.6);
    }
    // A halo would reach the labels above and below, so a highlighted well is tinted.
    if (is_row_highlighted(canvas, row))
        canvas.scene.rectangle(well, Look::framed(Color::accent, 2.5, Color::accent_pale, corner));

    const LogLabel label(canvas, card, row);
    const Box box = style == RowStyle::shelf  ? label.draw_above()
                    : style == RowStyle::thin ? label.draw_thin()
                    : row.is_large()          ? label.draw_leader()
                                              : label.draw_follower();
    if (canvas.surface.add(replica_control(canvas, card, row, box)).is_on)
        draw_frame(canvas.scene, well, Color::accent, 2, corner);
    if (style == RowStyle::shelf) labels_left = box.right() + 8;
    draw_tiles(canvas, card, row, labels_left);
}

}  // namespace glasslog::gui::staging
